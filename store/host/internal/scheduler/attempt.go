package scheduler

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// Attempt is one call of an [Action]. Its methods are safe for concurrent use.
type Attempt struct {
	scheduler *Scheduler
	task      *Task
	subject   *subject
	cancel    context.CancelFunc
	began     time.Time
	lane      *lane // nil once it has left the lane

	// These are set once, when its task is replaced. The timer logs that the attempt does not return.
	canceled time.Time
	overdue  *time.Timer
	returned chan struct{}
	// delaysSubject is set if the subject's new tasks wait for this canceled attempt; see subject.stopping. It is not
	// set for a stand-in that was canceled because its own task begins.
	delaysSubject bool

	// callDeadline is set during a Call.
	callDeadline atomic.Pointer[time.Time]
	// callFailure is the error of the last Call that has failed.
	callFailure atomic.Pointer[error]

	hasWaker  atomic.Bool
	works     atomic.Bool // an endless attempt has shown that it succeeds, so earlier failures are over
	hasFailed atomic.Bool // Do has returned an error, and the attempt only lasts to explain it
	explained bool        // the reason of its failure is stored, if there is one to store
}

// Task returns the task of the attempt.
func (a *Attempt) Task() *Task { return a.task }

// IsReplaced reports whether the task of the attempt has ended for good.
func (a *Attempt) IsReplaced() bool {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()
	return a.task.subject == nil
}

// Began returns the time when the attempt began.
func (a *Attempt) Began() time.Time { return a.began }

// DueSince returns the time when the task was passed to [Scheduler.Replace]. It is only for a task with a topic.
func (a *Attempt) DueSince() time.Time { return a.scheduler.began.Add(a.task.due) }

// Waker returns a function that calls [Scheduler.Wake] for the task.
func (a *Attempt) Waker() func() {
	a.hasWaker.Store(true)
	s, t := a.scheduler, a.task
	return func() { s.Wake(t) }
}

// HasWaker reports whether Waker was called.
func (a *Attempt) HasWaker() bool { return a.hasWaker.Load() }

// SetWorks notes whether an endless attempt succeeds at present. If it does, its earlier failures are over.
func (a *Attempt) SetWorks(works bool) {
	if worked := a.works.Swap(works); works && !worked {
		a.logRecovery()
	}
}

// NoteProgress notes that a step has succeeded. Long after the begin of an endless attempt, that shows that it works.
func (a *Attempt) NoteProgress() {
	if a.task.Action.Describe().Endless && time.Since(a.began) >= recoveredAfter {
		a.works.Store(true)
		a.logRecovery()
	}
}

// logRecovery logs that an endless task succeeds after a warning. The success of other work shows in what it stores.
func (a *Attempt) logRecovery() {
	a.scheduler.mu.Lock()
	recovers := a.task.hasWarned && a.task.subject != nil
	if recovers {
		a.scheduler.endWarning(a.task)
	}
	a.scheduler.mu.Unlock()

	if recovers && a.task.isEndless {
		a.Log(a.scheduler.ctx, slog.LevelInfo, "work of the host succeeds again")
	}
}

// LeaveLane lets the next task of the lane begin.
func (a *Attempt) LeaveLane() {
	a.scheduler.mu.Lock()
	defer a.scheduler.mu.Unlock()
	a.scheduler.releaseLane(a)
}

// reaction is what an attempt does about its error.
type reaction struct {
	class           Class
	failures        int // in a row
	warns, explains bool
}

// run is the goroutine of an attempt. It first waits for the attempt of the stand-in, which may be nil.
func (a *Attempt) run(ctx context.Context, standIn *Attempt) {
	next, err := Pause(0), errGoexit
	defer func() { a.scheduler.endAttempt(a, next, err) }()

	if !a.task.Action.Describe().Endless {
		growStack(false)
	}
	if standIn != nil {
		// A stand-in that hangs must not keep the other tasks of the lane waiting.
		overdue := time.AfterFunc(pacing.Stop, a.LeaveLane)
		<-standIn.returned
		overdue.Stop()
	}

	err = a.CatchPanic(ctx, func() (err error) {
		next, err = a.task.Action.Do(ctx, a)
		return err
	})
	switch {
	case ctx.Err() != nil:
	case err != nil:
		a.hasFailed.Store(true)
		a.ShowFailure(ctx, err)
	case next != NextLane && next != UntilAdmitted:
		a.logRecovery()
	}
}

// growStack makes room for a call of the store. A stack is copied whenever it doubles, at a cost for each of its
// frames, so one step at the beginning saves a tenth of the CPU time of a failover. The frame has the room even if
// it is not used, and only then is there no cost for clearing it. If calls outgrow the room, only that saving is lost.
//
//go:noinline
func growStack(use bool) {
	if use {
		var room [10 << 10]byte
		runtime.KeepAlive(&room)
	}
}

// ShowFailure counts, logs and explains an error as if the attempt had returned it. An attempt that goes on for long
// after a failure calls it meanwhile.
func (a *Attempt) ShowFailure(ctx context.Context, err error) {
	err = a.redact(err) // the setback may pass to another action
	r := a.scheduler.recordSetback(a, err)
	switch {
	case !r.warns:
	case r.class == Final:
		a.Log(ctx, slog.LevelWarn, "work of the host can never succeed", slog.Any("error", err))
	case r.class.isOfPeer():
		a.Log(ctx, slog.LevelWarn, "work of a link waits for the other cluster", slog.Any("error", err))
	default:
		a.Log(ctx, slog.LevelWarn, "work of the host has failed and is repeated while it is due", slog.Any("error", err), slog.Int("failures", r.failures))
	}

	e, ok := a.task.Action.(Explainer)
	if !ok || !r.explains {
		return
	}
	unexplained := a.CatchPanic(ctx, func() error { return e.Explain(ctx, a, err, r.failures) })
	if unexplained != nil && ctx.Err() == nil {
		a.Warn(ctx, "the reason of a failure was not stored", unexplained)
	}
	a.explained = unexplained == nil
}

var errGoexit = errors.New("host: the call has ended its goroutine")

// Warn logs an error that each attempt or each topic of a link may meet. It omits most repetitions.
func (a *Attempt) Warn(ctx context.Context, message string, err error) {
	if a.mayWarn(message, err) {
		a.Log(ctx, slog.LevelWarn, message, slog.Any("error", err))
	}
}

func (a *Attempt) mayWarn(message string, err error) bool {
	about := a.task.Action.Describe()
	kind := warningKind{link: about.Link, what: about.What, message: message}
	return a.scheduler.warnings.Allow(kind, pacing.CauseOf(err, about.Topic), time.Now())
}

// Log logs a message with the description of the action. [Options].Redact gets the errors among attrs first.
func (a *Attempt) Log(ctx context.Context, level slog.Level, message string, attrs ...slog.Attr) {
	for i, attr := range attrs {
		if err, isError := attr.Value.Any().(error); isError {
			attrs[i] = slog.Any(attr.Key, a.redact(err))
		}
	}

	about := a.task.Action.Describe()
	attrs = append(attrs, slog.String("what", about.What), slog.String("link", about.Link), slog.String("topic", about.Topic))
	a.scheduler.opts.Logger.LogAttrs(ctx, level, message, attrs...)
}

func (a *Attempt) redact(err error) error {
	if redact := a.scheduler.opts.Redact; redact != nil {
		return redact(a.task.Action, err)
	}
	return err
}
