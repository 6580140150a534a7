package host

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"log/slog"
	"math/bits"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
)

// action is work that the scheduler repeats.
type action interface {
	describe() description
	// do makes one attempt. The pause counts only if there is no error.
	do(ctx context.Context, a *attempt) (pause, error)
}

// explainer is an action that does something about each of its failures.
type explainer interface {
	explain(ctx context.Context, a *attempt, err error, failures int) error
}

type description struct {
	what, link, topic string
	// lane names the limit of concurrency within the link. It is empty if there is none.
	lane fsm.DutyKind
	// endless is set if an attempt may last until its context is done.
	endless bool
}

// pause is the time until the next attempt, or one of the constants.
type pause time.Duration

const (
	untilWoken pause = -1
	finished   pause = -2
)

// task is an action with its state in the scheduler, whose lock guards the fields. A task has a goroutine
// only during an attempt.
type task struct {
	action  action
	subject *subject // nil once the task is replaced

	// At most one of these is set: the task runs, waits for its lane, or pauses.
	attempt *attempt
	queued  *list.Element
	timer   *time.Timer

	asleep  bool // it pauses after a success, so a wake ends the pause
	woken   bool // during the attempt
	setback *setback
}

// attempt is one call of an action.
type attempt struct {
	scheduler *scheduler
	task      *task
	subject   *subject
	cancel    context.CancelFunc
	began     time.Time
	canceled  time.Time // when its task was replaced
	lane      *lane     // nil once it has left the lane
	hasWaker  atomic.Bool
	works     atomic.Bool // an endless attempt has shown that it succeeds, so the status omits earlier failures
}

func (a *attempt) waker() func() {
	a.hasWaker.Store(true)
	s, t := a.scheduler, a.task
	return func() { s.wake(t) }
}

// leaveLane lets the next task of the lane begin.
func (a *attempt) leaveLane() {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()
	a.scheduler.releaseLane(a)
}

// run is the goroutine of an attempt.
func (a *attempt) run(ctx context.Context) {
	next, err := pause(0), errGoexit
	defer func() { a.scheduler.endAttempt(a, next, err) }()

	err = a.catchPanic(ctx, func() (err error) {
		next, err = a.task.action.do(ctx, a)
		return err
	})
	if err == nil || ctx.Err() != nil {
		return
	}

	failures := a.scheduler.recordSetback(a, err)
	if bits.OnesCount(uint(failures)) == 1 { // the 1st, 2nd, 4th and so on
		a.log(ctx, slog.LevelWarn, "work of the host has failed and is repeated", slog.Any("error", err), slog.Int("failures", failures))
	}
	if e, ok := a.task.action.(explainer); ok && failures > 0 {
		unexplained := a.catchPanic(ctx, func() error { return e.explain(ctx, a, err, failures) })
		if unexplained != nil && ctx.Err() == nil {
			a.log(ctx, slog.LevelWarn, "the reason of a failure was not stored", slog.Any("error", unexplained))
		}
	}
}

var errGoexit = errors.New("host: the call has ended its goroutine")

func (a *attempt) catchPanic(ctx context.Context, call func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("host: panic: %v", value)
			a.log(ctx, slog.LevelError, "work of the host has panicked", slog.Any("error", err), slog.String("stack", string(debug.Stack())))
		}
	}()
	return call()
}

func (a *attempt) log(ctx context.Context, level slog.Level, message string, attrs ...slog.Attr) {
	about := a.task.action.describe()
	attrs = append(attrs, slog.String("what", about.what), slog.String("link", about.link), slog.String("topic", about.topic))
	a.scheduler.opts.Logger.LogAttrs(ctx, level, message, attrs...)
}

// deadline returns the time by which the context of the attempt is done, or zero if there is none.
func (a *attempt) deadline() time.Time {
	if !a.canceled.IsZero() || a.task.action.describe().endless {
		return a.canceled
	}
	// An attempt may call the data plane, wait for its turn to report, and call the store.
	return a.began.Add(a.scheduler.opts.Timeout + 2*a.scheduler.opts.storeTimeout())
}

// recoveredAfter is how long an endless attempt must last to count as a success.
const recoveredAfter = 10 * time.Second

func (a *attempt) hasRecovered(now time.Time) bool {
	return a.task.action.describe().endless && now.Sub(a.began) >= recoveredAfter
}

const (
	minBackoff = 10 * time.Millisecond
	maxBackoff = 5 * time.Second
	// maxWait is the longest pause of a task that waits for something, and has not failed.
	maxWait = time.Second
)

// setback describes the attempts of a task since its last success.
type setback struct {
	err      error // of the last attempt
	since    time.Time
	attempts int
	failures int // the last attempts whose errors were not expected
	retryAt  time.Time
}

// isExpected reports whether an error only means that the task must wait.
func isExpected(err error) bool {
	_, stalled := errors.AsType[*stalledError](err)
	_, failed := errors.AsType[*failedError](err)
	return !stalled && !failed && (errors.Is(err, store.ErrNotYet) || errors.Is(err, ErrOvertaken))
}

func (b *setback) add(err error, topic string, now time.Time) {
	b.err = err
	b.attempts++

	limit := maxBackoff
	if isExpected(err) {
		b.failures, limit = 0, maxWait
	} else {
		b.failures++
	}

	// The pause is shorter by up to a quarter, so that topics which failed together don't stay together.
	backoff := min(minBackoff<<min(b.attempts-1, 16), limit)
	hash := fnv.New32a()
	hash.Write([]byte(topic))
	b.retryAt = now.Add(backoff - backoff/1024*time.Duration(hash.Sum32()%256))
}
