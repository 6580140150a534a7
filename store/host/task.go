package host

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
)

// action is work that the scheduler repeats.
type action interface {
	describe() description
	// do makes one attempt. The pause counts only if there is no error.
	do(ctx context.Context, a *attempt) (pause, error)
}

// explainer is an action that does something about each of its failures. It is also told, with 0 failures,
// when it only waits but may have failed before.
type explainer interface {
	explain(ctx context.Context, a *attempt, err error, failures int) error
}

// represented is an action for which another one can run while it waits for its lane.
type represented interface {
	// standIn returns that action, or nil.
	standIn() action
}

type description struct {
	what, link, topic string
	// lane names the limit of concurrency within the link. It is empty if there is none.
	lane fsm.DutyKind
	// endless is set if an attempt may last until its context is done.
	endless bool
	// limitsCalls is set if an attempt has no timeout, because each of its calls has one. Unlike an endless one,
	// it has not succeeded before it returns.
	limitsCalls bool
	// fallback is set if the action asks for news that usually arrives by itself.
	fallback bool
	// linkActive is set if the link was ACTIVE when the action became due.
	linkActive bool
}

// pause is the time until the next attempt, or one of the constants.
type pause time.Duration

const (
	untilWoken pause = -1
	finished   pause = -2
	// nextLane is no success yet: the action goes on in the lane that it describes now.
	nextLane pause = -3
	// untilAdmitted is no success either: the action may begin only when it is woken.
	untilAdmitted pause = -4
)

// task is an action with its state in the scheduler, whose lock guards the fields. A task has a goroutine
// only during an attempt.
type task struct {
	action  action
	delay   time.Duration // before the first attempt
	subject *subject      // nil once the task is replaced

	// At most one of these is set: the task runs, waits for its lane, or pauses.
	attempt *attempt
	queued  *list.Element
	timer   *time.Timer

	standIn *task // only while it is queued

	undone *list.Element // in scheduler.undone
	due    time.Time     // since when it is there

	asleep  bool // it pauses after a success, so a wake ends the pause
	woken   bool // during the attempt
	setback *setback
	// mayShowOldReason is set if the work has failed, or comes from another process where it may have.
	mayShowOldReason bool

	outage *outage // set while awaitsPeer is true
	held   *list.Element
}

// attempt is one call of an action.
type attempt struct {
	scheduler *scheduler
	task      *task
	subject   *subject
	cancel    context.CancelFunc
	began     time.Time
	lane      *lane // nil once it has left the lane

	// These are set once, when its task is replaced. The timer logs that the attempt does not return.
	canceled time.Time
	overdue  *time.Timer
	returned chan struct{}

	// callDeadline is set during a call of the server that has a timeout of its own.
	callDeadline atomic.Pointer[time.Time]
	// callFailure is the error of the last such call that has failed.
	callFailure atomic.Pointer[error]

	hasWaker  atomic.Bool
	works     atomic.Bool // an endless attempt has shown that it succeeds, so earlier failures are over
	explained bool        // the reason of its failure is stored, if there is one to store
}

func (a *attempt) waker() func() {
	a.hasWaker.Store(true)
	s, t := a.scheduler, a.task
	return func() { s.wake(t) }
}

// noteSourceRead notes that the data plane has read the source topic. Long after its begin, that shows that
// a Fetch goes round.
func (a *attempt) noteSourceRead() {
	if a.task.action.describe().endless && time.Since(a.began) >= recoveredAfter {
		a.works.Store(true)
	}
}

// leaveLane lets the next task of the lane begin.
func (a *attempt) leaveLane() {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()
	a.scheduler.releaseLane(a)
}

// reaction is what an attempt does about its error.
type reaction struct {
	failures        int // in a row
	warns, explains bool
}

// run is the goroutine of an attempt. It first waits for the attempt of the stand-in, which may be nil.
func (a *attempt) run(ctx context.Context, standIn *attempt) {
	next, err := pause(0), errGoexit
	defer func() { a.scheduler.endAttempt(a, next, err) }()

	if !a.task.action.describe().endless {
		growStack(false)
	}
	if standIn != nil {
		// A stand-in that hangs must not keep the other tasks of the lane waiting.
		overdue := time.AfterFunc(stopTimeout, a.leaveLane)
		<-standIn.returned
		overdue.Stop()
	}

	err = a.catchPanic(ctx, func() (err error) {
		next, err = a.task.action.do(ctx, a)
		return err
	})
	if err != nil && ctx.Err() == nil {
		a.react(ctx, err)
	}
}

// growStack makes room for a call of the store. A stack is copied whenever it doubles, at a cost for each of its
// frames, so one step at the beginning saves a tenth of the CPU time of a failover. The frame has the room even if
// it is not used, and only then is there no cost for clearing it. If calls outgrow the room, only that saving is lost.
//
//go:noinline
func growStack(use bool) {
	if use {
		var room [20 << 10]byte
		runtime.KeepAlive(&room)
	}
}

func (a *attempt) react(ctx context.Context, err error) {
	r := a.scheduler.recordSetback(a, err)
	switch {
	case !r.warns:
	case isPeerError(err):
		a.log(ctx, slog.LevelWarn, "work of a link waits for the other cluster", slog.Any("error", err))
	default:
		a.log(ctx, slog.LevelWarn, "work of the host has failed and is repeated", slog.Any("error", err), slog.Int("failures", r.failures))
	}

	e, ok := a.task.action.(explainer)
	if !ok || !r.explains {
		return
	}
	unexplained := a.catchPanic(ctx, func() error { return e.explain(ctx, a, err, r.failures) })
	if unexplained != nil && ctx.Err() == nil {
		a.log(ctx, slog.LevelWarn, "the reason of a failure was not stored", slog.Any("error", unexplained))
	}
	a.explained = unexplained == nil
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

// limitCall returns the context for a call with a timeout. The status shows the call if it outlasts that.
func (a *attempt) limitCall(ctx context.Context, timeout time.Duration) (_ context.Context, returned func()) {
	deadline := time.Now().Add(timeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	a.callDeadline.Store(&deadline)

	return ctx, func() {
		a.callDeadline.Store(nil)
		cancel()
	}
}

// deadline returns the time by which the context of the attempt is done, or zero if there is none.
func (a *attempt) deadline() time.Time {
	if call := a.callDeadline.Load(); call != nil && (a.canceled.IsZero() || call.Before(a.canceled)) {
		return *call
	}
	if about := a.task.action.describe(); !a.canceled.IsZero() || about.endless || about.limitsCalls {
		return a.canceled
	}
	// An attempt may call the data plane, wait for its turn to report, and call the store.
	return a.began.Add(a.scheduler.opts.Timeout + 2*a.scheduler.opts.storeTimeout())
}
