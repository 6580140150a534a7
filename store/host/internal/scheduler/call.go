package scheduler

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/timing"
)

// CatchPanic makes a call, and returns its panic as an error after logging the stack.
func (a *Attempt) CatchPanic(ctx context.Context, call func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("host: panic: %v", value)
			a.Log(ctx, slog.LevelError, "work of the host has panicked", slog.Any("error", err), slog.String("stack", string(debug.Stack())))
		}
	}()
	return call()
}

// LimitCall returns the context for a call with a timeout. The status shows the call if it outlasts that.
func (a *Attempt) LimitCall(ctx context.Context, timeout time.Duration) (_ context.Context, returned func()) {
	deadline := time.Now().Add(timeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	a.callDeadline.Store(&deadline)

	return ctx, func() {
		a.callDeadline.Store(nil)
		cancel()
	}
}

// deadline returns the time by which the context of the attempt is done, or zero if there is none.
func (a *Attempt) deadline() time.Time {
	if call := a.callDeadline.Load(); call != nil && (a.canceled.IsZero() || call.Before(a.canceled)) {
		return *call
	}
	if about := a.task.Action.Describe(); !a.canceled.IsZero() || about.Endless || about.LimitsCalls {
		return a.canceled
	}
	return a.began.Add(a.scheduler.opts.LongestAttempt)
}

// WatchCall makes a call of the server, and lets the attempt show that it fails or outlasts the deadline of ctx.
func (a *Attempt) WatchCall(ctx context.Context, call func() error) error {
	deadline, _ := ctx.Deadline()
	a.callDeadline.Store(&deadline)
	defer a.callDeadline.Store(nil)

	err := call()
	if err != nil && a.isFailureOfCall(ctx, err) {
		a.callFailure.Store(new(err))
	}
	return err
}

// isFailureOfCall reports whether an error is neither an answer nor the result of canceling a call that is no longer due.
func (a *Attempt) isFailureOfCall(ctx context.Context, err error) bool {
	classify, cause := a.scheduler.opts.Classify, context.Cause(ctx)
	return classify(err) != HasReason && (cause == nil || classify(cause) != Waits)
}

// FailureOfCalls returns an error if a call of WatchCall hangs or has failed.
func (a *Attempt) FailureOfCalls() error {
	if deadline := a.callDeadline.Load(); deadline != nil && time.Since(*deadline) >= timing.HangsAfter {
		return errHangs
	}
	if err := a.callFailure.Load(); err != nil {
		return *err
	}
	return nil
}
