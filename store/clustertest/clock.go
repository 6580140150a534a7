package clustertest

import (
	"context"
	"errors"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

// This file keeps a world level with its [Pace].Clock.

// behindClock returns how much time the world has yet to play.
func (w *World) behindClock() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.pace.Clock == nil {
		return 0
	}
	return w.pace.Clock().Add(w.ahead).Sub(w.now)
}

// followClock plays that time. It also returns the error that catchUp has kept. The caller must hold w.stepping.
func (w *World) followClock(ctx context.Context) error {
	if err := w.checkNotRestored(ctx); err != nil {
		return err
	}

	kept := w.catchUpErr
	w.catchUpErr = nil
	if behind := w.behindClock(); behind > 0 {
		if _, err := w.advance(ctx, behind, true); err != nil {
			return errors.Join(kept, err)
		}
	}
	return kept
}

// waitAndFollowClock is followClock after the running step.
func (w *World) waitAndFollowClock(ctx context.Context) error {
	if err := w.stopTime(ctx); err != nil {
		return err
	}
	defer w.stepping.Unlock()
	return w.followClock(ctx)
}

// catchUp is followClock for the exported methods; the world's own work must not call it. Many of those methods return
// no error, so it keeps one for the next request or step that lets time pass.
func (w *World) catchUp() {
	switch {
	case !w.hasClock.Load():
		return
	case !w.hasCallbacks.Load():
		w.stepping.Lock()
	case w.isInStore() || !w.stepping.TryLock(): // the caller may be a callback, for which that work waits
		return
	}
	defer w.stepping.Unlock()
	w.catchUpErr = w.followClock(context.Background())
}

// isInStore reports whether a store waits for the backend or for [store.Options].Changed. It may hold locks then.
func (w *World) isInStore() bool {
	if w.inChanged.Load() > 0 || !w.using.TryLock() {
		return true
	}
	w.using.Unlock()
	return false
}

// hasCallback reports whether a store with these options runs code of the test.
func hasCallback(o *store.Options) bool {
	return o.Dialer != nil || o.Authorizer != nil || o.Lags != nil || o.Rand != nil || o.Logger != nil ||
		o.Keyring != nil || o.Metrics != nil || o.Tracer != nil || o.Changed != nil
}
