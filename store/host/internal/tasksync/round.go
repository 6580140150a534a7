package tasksync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

const (
	// maxTopics is the greatest number of topics in one call of the server.
	maxTopics = hostcall.MaxTopics
	// minPeriod is the shortest pause between two rounds. The first one waits as long, for the first probe and for
	// the link's other topics.
	minPeriod = time.Second
	// maxMessage is shorter than the message that the store keeps, so that a process knows its own again.
	maxMessage = 900
	// maxTaskConflicts allows two reports of each of a link's four tasks.
	maxTaskConflicts = 8
)

// errTooEarly is the result of a round that has done nothing, and so leaves the state of its task as it is.
var errTooEarly = errors.New("host: no topic is ready for the task")

// rounds is the action that does one task of a link once in each period, and stores its state.
type rounds struct {
	*Engine
	link  *store.Link
	rules *linktask.Rules
	name  link.TaskName
	work  func(context.Context, *scheduler.Attempt) error
	// topics is nil if this process does the whole task. Otherwise each process does it for its own topics.
	topics *topicSync

	failures     int // in a row
	failingSince time.Time
	shown        string // the message that this process has stored
	gains        int    // of topics, when it last stored or cleared an error
	// unsure is set from a failure to store an error, which may be stored all the same, until one is replaced.
	unsure bool
}

var _ scheduler.Explainer = (*rounds)(nil)

func (r *rounds) task() *scheduler.Task { return &scheduler.Task{Action: r, Delay: minPeriod} }

func (r *rounds) Describe() scheduler.Description {
	return scheduler.Description{What: string(r.name), Link: r.link.Name, LimitsCalls: true}
}

func (r *rounds) Do(ctx context.Context, a *scheduler.Attempt) (scheduler.Pause, error) {
	if r.topics == nil {
		return r.round(ctx, a, 0)
	}

	n, gains := r.topics.size()
	if n > 0 {
		return r.round(ctx, a, gains)
	}
	if r.shown != "" || r.unsure || gains != r.gains {
		if err := r.clear(ctx, gains); err != nil || r.unsure { // no other process would remove an error that arrives late
			return r.period(), err
		}
	}
	r.topics.noteUnused(r.name, gains)
	return r.period(), nil
}

func (r *rounds) period() scheduler.Pause {
	_, key := linktask.Keys(r.name)
	return scheduler.Pause(max(r.link.Duration(key), minPeriod))
}

func (r *rounds) round(ctx context.Context, a *scheduler.Attempt, gains int) (scheduler.Pause, error) {
	soon := min(r.period(), scheduler.Pause(scheduler.MaxBackoff))
	now, stored, err := r.readTask(ctx, r.link, r.name)
	switch {
	case err != nil:
		return soon, shared.IgnoreOvertaken(err)
	case stored.Error == link.TaskRemoteLinkNotFound: // the probe clears that error (K5)
		return soon, nil
	case shared.LacksOtherHalf(&now): // the probe has skipped this task, because it had another error
		return soon, r.show(ctx, link.TaskRemoteLinkNotFound, "", gains)
	}

	if r.failures == 0 {
		r.failingSince = time.Now()
	}
	r.failures++ // also if the work panics
	if unreadable := r.rules.Err(r.name); unreadable != nil {
		err = shared.Stalled(link.TaskMisconfigurationError, unreadable)
	} else {
		err = r.workWatched(ctx, a)
	}

	stalled, isStalled := errors.AsType[*shared.StalledError](err)
	switch {
	case errors.Is(err, errTooEarly):
		r.failures--
		return soon, nil
	case err == nil:
		r.failures = 0
		if stored.Error == "" && r.shown == "" {
			r.gains = gains
			return r.period(), nil
		}
		return r.period(), r.clear(ctx, gains)
	case !isStalled && errors.Is(err, shared.ErrOvertaken): // the link has changed, and the round begins again
		r.failures = 0
	case isStalled && stalled.Reason == link.TaskRemoteLinkNotFound:
		r.failures = 0
		return soon, r.show(ctx, stalled.Reason, "", gains)
	case isStalled && stalled.Reason != "": // a matter for users, and no failure of the host
		r.failures = 0
		return r.period(), r.show(ctx, stalled.Reason, stalled.Text(), gains)
	case shared.IsExpected(err) && time.Since(r.failingSince) >= r.cfg.Timeout: // it no longer counts as waiting
		return 0, fmt.Errorf("host: no round has succeeded for %v: %s", r.cfg.Timeout, err.Error())
	}
	return 0, err
}

// workWatched does the work of a round. If that lasts longer than [Config].Timeout and a call has failed or hangs,
// it shows this meanwhile: the round may have many more calls to wait for.
func (r *rounds) workWatched(ctx context.Context, a *scheduler.Attempt) error {
	watching, stop := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer stop()

	period := r.cfg.Timeout + pacing.HangsAfter
	first := period - time.Since(r.failingSince)%period // the time of the rounds that have just failed counts too
	watcher.Go(func() {
		for pause := first; sleep.For(watching, pause) == nil; {
			pause = pacing.HangsAfter
			if err := a.FailureOfCalls(); err != nil {
				a.ShowFailure(ctx, err)
				pause = period
			}
		}
	})
	return r.work(ctx, a)
}

// Explain implements [scheduler.Explainer]: it shows that the task fails, with a text that contains nothing of the error.
func (r *rounds) Explain(ctx context.Context, _ *scheduler.Attempt, err error, _ int) error {
	gains := 0
	if r.topics != nil {
		_, gains = r.topics.size()
	}

	var limit string
	if late, ok := errors.AsType[*lateError](err); ok {
		limit = fmt.Sprintf(" Timeout: %v.", late.limit)
	}

	failing := time.Since(r.failingSince)
	switch {
	case r.failures == 0: // the work has not failed
	case errors.Is(err, store.ErrPeerRefused):
		return r.show(ctx, link.TaskAuthenticationError, "The remote cluster rejects the login.", gains)
	case errors.Is(err, store.ErrPeerUnreachable) && failing < 2*min(shared.ProbePeriod(r.link), time.Minute): // the probe may find that too
	case errors.Is(err, store.ErrPeerUnreachable):
		now, _, err := r.readTask(ctx, r.link, r.name)
		if err != nil || now.State.Failures > 0 { // the state of the link will show it
			return shared.IgnoreOvertaken(err)
		}
		return r.show(ctx, link.TaskInternalError, "The task can't reach the remote cluster."+limit, gains)
	case shared.IsExpected(err) && failing < r.cfg.Timeout:
	case r.failures >= scheduler.FailuresBeforeReason, failing >= r.cfg.Timeout:
		what := "The task fails."
		if failed, ok := errors.AsType[*aclError](err); ok {
			what = failed.message + "."
		}
		return r.show(ctx, link.TaskInternalError, what+" The server's log has the reason."+limit, gains)
	}
	return nil
}

// owns reports whether this process may replace or remove a stored error. If processes share a task, each owns the
// error that it has stored, or they would overwrite each other in every period. One that has gained topics owns any
// error, because that may be of their last host, and so does one that is unsure of what it has stored. If the error
// is of another process, that stores it again in the next round.
func (r *rounds) owns(stored fsm.TaskStatus, gains int) bool {
	return r.topics == nil || r.unsure || gains != r.gains || stored.Message == r.shown
}

func (r *rounds) show(ctx context.Context, code link.TaskErrorCode, message string, gains int) error {
	message = strings.ToValidUTF8(message[:min(len(message), maxMessage)], "")
	err := r.changeTask(ctx, r.link, r.name, func(stored fsm.TaskStatus) (link.TaskErrorCode, string) {
		isWorse := stored.State == link.TaskActive && code != link.TaskConsumerGroupInUse
		if stored.Error == "" || isWorse || r.owns(stored, gains) {
			return code, message
		}
		return stored.Error, stored.Message
	})
	if err == nil {
		r.shown, r.gains = message, gains
	}
	r.unsure = err != nil
	return err
}

func (r *rounds) clear(ctx context.Context, gains int) error {
	// An unanswered report can't arrive once the task is no longer due: the store rejects its old revision of the link.
	mayArrive := false
	err := r.changeTask(ctx, r.link, r.name, func(stored fsm.TaskStatus) (link.TaskErrorCode, string) {
		if r.owns(stored, gains) {
			mayArrive = stored.Error == ""
			return "", ""
		}
		return stored.Error, stored.Message
	})
	if err == nil {
		r.shown, r.gains, r.unsure = "", gains, r.unsure && mayArrive
	}
	return err
}

// readTask returns a link and the stored state of its task. The error matches ErrOvertaken unless l is still ACTIVE
// with the same filters.
func (e *Engine) readTask(ctx context.Context, l *store.Link, name link.TaskName) (store.Link, fsm.TaskStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, e.cfg.StoreTimeout)
	defer cancel()

	now, err := e.cfg.Seam.GetLink(ctx, l.Name)
	if err != nil {
		return now, fsm.TaskStatus{}, shared.MarkOvertaken(err)
	}

	filters, _ := linktask.Keys(name)
	if now.ID != l.ID || now.Displayed() != link.LinkActive || now.Value(filters) != l.Value(filters) || !isOn(&now, name) {
		return now, fsm.TaskStatus{}, shared.ErrOvertaken
	}
	return now, taskOf(&now, name), nil
}

// changeTask gives a task the error that want returns for its stored state, or none. It never replaces the error of
// the probe, and does nothing if the task is no longer due.
func (e *Engine) changeTask(ctx context.Context, l *store.Link, name link.TaskName, want func(fsm.TaskStatus) (link.TaskErrorCode, string)) (err error) {
	// The tasks of a link share its record and often fail together, and the next failure may be a timeout away.
	for range maxTaskConflicts {
		if err = e.changeTaskOnce(ctx, l, name, want); !errors.Is(err, shared.ErrOvertaken) {
			break
		}
	}
	return err
}

func (e *Engine) changeTaskOnce(ctx context.Context, l *store.Link, name link.TaskName, want func(fsm.TaskStatus) (link.TaskErrorCode, string)) error {
	now, stored, err := e.readTask(ctx, l, name)
	if err != nil || stored.Error == link.TaskRemoteLinkNotFound {
		return shared.IgnoreOvertaken(err)
	}

	ctx, cancel := context.WithTimeout(ctx, e.cfg.StoreTimeout)
	defer cancel()
	code, message := want(stored)
	for _, event := range linktask.Events(stored, code, message) {
		report := store.TaskReport{Task: name, Event: event, Error: code, Message: message}
		now, err = e.cfg.Cluster.ReportTask(ctx, l.Name, report, &store.WriteOptions{IfRevision: now.Revision})
		if err != nil {
			return shared.MarkOvertaken(err)
		}
	}
	return nil
}

func taskOf(l *store.Link, name link.TaskName) fsm.TaskStatus {
	return l.Tasks[slices.Index(link.TaskNames(), name)]
}

func isOn(l *store.Link, name link.TaskName) bool { return linktask.IsOn(l, name, taskOf(l, name)) }
