package host

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// classify tells the scheduler whether an error is a failure, only a wait, or an outage of the other cluster.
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
