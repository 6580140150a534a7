package clustertest

import (
	"context"
	"errors"
	"math/bits"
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

// presentTime returns the time that a test sees, and that a new record gets. It is the clock's time, even if the world's
// work is a little behind. But a callback that runs while the world catches up belongs to the time of its round. The caller
// must hold the lock.
func (w *World) presentTime() time.Time {
	if w.pace.Clock == nil || w.isCatchingUp {
		return w.now
	}
	behind := w.pace.Clock().Add(w.ahead).Sub(w.now)
	return w.now.Add(max(behind, 0))
}

// followClock plays the time by which the world is behind. It also returns the error that catchUp has kept. The caller must
// hold w.stepping.
func (w *World) followClock(ctx context.Context) error {
	if err := w.checkNotRestored(ctx); err != nil {
		return err
	}

	kept := w.catchUpErr
	w.catchUpErr = nil
	if behind := w.behindClock(); behind > 0 {
		defer w.endCatchingUp()
		if _, err := w.advance(ctx, behind, true); err != nil {
			return errors.Join(kept, err)
		}
	}
	return kept
}

func (w *World) endCatchingUp() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.isCatchingUp = false
}

// waitAndFollowClock is followClock after the running step.
func (w *World) waitAndFollowClock(ctx context.Context) error {
	if err := w.stopTime(ctx); err != nil {
		return err
	}
	defer w.stepping.Unlock()
	return w.followClock(ctx)
}

// catchUp is followClock for the methods of a test. Under a running clock, a little time passes between any two of them,
// and a round for that would copy the records that the test has just written in order to lose them.
func (w *World) catchUp() { w.catchUpFrom(time.Second) }

// catchUpFrom follows the clock if the world is that far behind; the world's own work must not call it. Many of its
// callers return no error, so it keeps one for the next request or step that lets time pass.
func (w *World) catchUpFrom(least time.Duration) {
	switch {
	case !w.hasClock.Load():
		return
	case !w.hasCallbacks.Load():
		w.stepping.Lock()
	case w.isInStore() || !w.stepping.TryLock(): // the caller may be a callback, for which that work waits
		return
	}
	defer w.stepping.Unlock()
	if w.behindClock() >= least {
		w.catchUpErr = w.followClock(context.Background())
	}
}

// fetchLimit returns how many records of a partition the round may copy. The caller must hold the lock.
func (s *stepper) fetchLimit() int64 {
	rate := s.w.fetchMax
	switch {
	case rate <= 0:
		return noLimit
	case s.byClock == 0:
		return int64(rate)
	}

	// The differences of these sums add up to the rate in each minute, however the rounds divide it.
	copiedAfter := func(d time.Duration) uint64 {
		high, low := bits.Mul64(uint64(rate), uint64(d))
		records, _ := bits.Div64(high, low, uint64(stepTime))
		return records
	}
	began := s.w.now.Add(-s.byClock)
	inMinute := began.Sub(began.Truncate(stepTime))
	return int64(copiedAfter(inMinute+s.byClock) - copiedAfter(inMinute))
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
