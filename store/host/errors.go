package host

import (
	"errors"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
)

// hasReason reports whether an error is one of [Stalled] or [Failed].
func hasReason(err error) bool {
	_, stalled := errors.AsType[*stalledError](err)
	_, failed := errors.AsType[*failedError](err)
	return stalled || failed
}

// isExpected reports whether an error only means that the task must wait.
func isExpected(err error) bool {
	return !hasReason(err) && (errors.Is(err, store.ErrNotYet) || errors.Is(err, ErrOvertaken))
}

func isPeerError(err error) bool {
	return !hasReason(err) && (errors.Is(err, store.ErrPeerUnreachable) || errors.Is(err, store.ErrPeerRefused))
}

// classify returns what an error means to the scheduler.
func classify(err error) scheduler.Class {
	switch {
	case hasReason(err):
		return scheduler.HasReason
	case isExpected(err):
		return scheduler.Waits
	case errors.Is(err, store.ErrPeerRefused):
		return scheduler.PeerRefused
	case errors.Is(err, store.ErrPeerUnreachable):
		return scheduler.PeerUnreachable
	}
	return scheduler.Fails
}
