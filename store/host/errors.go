package host

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// classify tells the scheduler what an error of an action means: a failure with a reason for users, a mere wait, a
// rejected login or an outage of the other cluster, or any other failure.
func classify(err error) scheduler.Class {
	switch {
	case shared.HasReason(err):
		return scheduler.HasReason
	case shared.IsExpected(err):
		return scheduler.Waits
	case errors.Is(err, store.ErrPeerRefused):
		return scheduler.PeerRefused
	case errors.Is(err, store.ErrPeerUnreachable):
		return scheduler.PeerUnreachable
	}
	return scheduler.Fails
}
