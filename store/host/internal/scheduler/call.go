package scheduler

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// Call makes a call with a timeout; an earlier deadline of ctx stays. The [Status] shows a call that outlasts its
// context, and [Attempt.FailureOfCalls] also one that fails. An attempt makes one such call at a time.
//
// A panic passes through Call and ends the attempt, like any other panic of an action.
func (a *Attempt) Call(ctx context.Context, timeout time.Duration, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	deadline, _ := ctx.Deadline()
	a.callDeadline.Store(&deadline)
	defer a.callDeadline.Store(nil)

	err := call(ctx)
	if err != nil && a.isFailureOfCall(ctx, err) {
		a.callFailure.Store(new(err))
	}
	return err
}

// Result is [Attempt.Call] for a call with a result.
func Result[T any](ctx context.Context, a *Attempt, timeout time.Duration, call func(context.Context) (T, error)) (result T, err error) {
	err = a.Call(ctx, timeout, func(ctx context.Context) (err error) {
		result, err = call(ctx)
		return err
	})
	return result, err
}

// ForEach calls do with each number below n, at most width at a time. It returns the error or panic of each call.
func (a *Attempt) ForEach(ctx context.Context, n, width int, do func(i int) error) []error {
	errs := make([]error, n)
	pacing.ForEach(n, width, func(i int) {
		errs[i] = a.CatchPanic(ctx, func() error { return do(i) })
	})
	return errs
}

var errPanic = errors.New("host: panic")

// CatchPanic makes a call, and returns its panic as an error after logging the stack.
func (a *Attempt) CatchPanic(ctx context.Context, call func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("%w: %v", errPanic, value)
			a.Log(ctx, slog.LevelError, "work of the host has panicked", slog.Any("error", err), slog.String("stack", string(debug.Stack())))
		}
	}()
	return call()
}

// isFailureOfCall reports whether an error is neither an answer nor the result of canceling a call that is no longer due.
func (a *Attempt) isFailureOfCall(ctx context.Context, err error) bool {
	classify, cause := a.scheduler.opts.Classify, context.Cause(ctx)
	if class := classify(err); class == HasReason || class == Final {
		return false
	}
	return cause == nil || classify(cause) != Waits
}

// FailureOfCalls returns an error if an [Attempt.Call] hangs or has failed.
func (a *Attempt) FailureOfCalls() error {
	if deadline := a.callDeadline.Load(); deadline != nil && time.Since(*deadline) >= pacing.HangsAfter {
		return errHangs
	}
	if err := a.callFailure.Load(); err != nil {
		return *err
	}
	return nil
}
