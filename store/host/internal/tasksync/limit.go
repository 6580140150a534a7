package tasksync

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// limit is the time that one call may need, with the words that tell users about a call that needs more.
type limit struct {
	time         time.Duration
	call, remedy string
	// isTrial is set for a call that may well be too large. If it is late, the attempt shows no failure, because smaller
	// calls follow.
	isTrial bool
	// isApart is set for the write of a single topic that may hang; see [writeInParts].
	isApart bool
}

func (e *Engine) readLimit(of string) limit {
	return limit{time: e.cfg.Timeout, call: "a read of " + of, remedy: "if it is that slow, raise host.Options.Timeout"}
}

// writeLimit can't be an option: the next host of a topic relies on it.
func writeLimit(of string) limit {
	return limit{time: pacing.TaskWrite, call: "a write of " + of, remedy: "no option raises that limit, so check this cluster's storage"}
}

func (l limit) String() string {
	return fmt.Sprintf("%s has not ended within %v; %s", l.call, l.time, l.remedy)
}

// lateError is the error of a call that has reached its limit. The API may show the limit, but not the cause.
type lateError struct {
	limit limit
	cause error
}

func (e *lateError) Error() string { return fmt.Sprintf("%v: %v", e.limit, e.cause) }
func (e *lateError) Unwrap() error { return e.cause }

// markLate returns the error of a call whose ctx has this limit, as a [lateError] if the time is up.
func (l limit) markLate(ctx context.Context, err error) error {
	if err == nil || !isPastDeadline(ctx) {
		return err
	}
	return &lateError{l, err}
}

// isPastDeadline does not rely on the timer of ctx, which may fire after that of a connection.
func isPastDeadline(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ok && !time.Now().Before(deadline)
}

func isLate(err error) bool {
	_, is := errors.AsType[*lateError](err)
	return is
}

// isMissed reports whether a call has failed for lack of time, by this limit or by a shorter one of the server.
func (l limit) isMissed(err error, took time.Duration) bool {
	var ofNetwork interface{ Timeout() bool }
	isTimeout := errors.Is(err, context.DeadlineExceeded) || errors.As(err, &ofNetwork) && ofNetwork.Timeout()
	return isLate(err) || isTimeout && took >= l.time/10
}

// explainLate gives a [lateError] the reason that a mirror topic shows. It returns other errors as they are.
func explainLate(err error) error {
	if late, ok := errors.AsType[*lateError](err); ok && !shared.HasReason(err) {
		return fmt.Errorf("%w: %w", shared.Stalled(link.TaskInternalError, errors.New(late.limit.String())), late.cause)
	}
	return err
}

// callWithin makes one call of the server.
func callWithin(ctx context.Context, a *scheduler.Attempt, l limit, call func(context.Context) error) (err error) {
	began := time.Now()
	_ = a.Call(ctx, l.time, func(ctx context.Context) error { // err has the result
		err = l.markLate(ctx, call(ctx))
		if l.isTrial && l.isMissed(err, time.Since(began)) {
			return nil
		}
		return err
	})
	return err
}

// readWithin is callWithin for a call with a result.
func readWithin[T any](ctx context.Context, a *scheduler.Attempt, l limit, read func(context.Context) (T, error)) (result T, err error) {
	err = callWithin(ctx, a, l, func(ctx context.Context) (err error) {
		result, err = read(ctx)
		return err
	})
	return result, err
}
