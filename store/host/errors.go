package host

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// classify tells the scheduler what an error of an action means: a final failure, one with a reason for users, a mere
// wait, a rejected login or an outage of the other cluster, or any other failure.
func classify(err error) scheduler.Class {
	_, isFinal := errors.AsType[*shared.FailedError](err)
	switch {
	case isFinal:
		return scheduler.Final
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

// redact returns the error of an action without the secrets of its link.
func (h *host) redact(action scheduler.Action, err error) error {
	if a, ok := action.(shared.LinkAction); ok {
		return h.seam.WithoutSecrets(err, a.OpenedLink())
	}
	return err
}
