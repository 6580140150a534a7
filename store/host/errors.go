package host

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// classify returns what an error means to the scheduler.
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
