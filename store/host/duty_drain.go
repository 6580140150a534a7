package host

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// briefWait is how long something that usually ends within seconds may hold up a promotion or a reversal before the API
// shows it as the reason. [logcheck.Cause].Brief marks such causes.
const briefWait = 5 * time.Second

// drain calls Drain of the data plane, and returns the end offsets. Even if Drain succeeds, it returns an error while
// anything holds up the promotion or the reversal, such as a loss or records that are still missing, because the report
// of a finished drain can't be undone.
func (d *duty) drain(ctx context.Context, job *Job) ([]int64, error) {
	returned, err := d.host.plane.Drain(ctx, job)
	if err != nil {
		return nil, d.explainStall(err)
	}

	c := logcheck.Case{Verb: d.mirror.State.Verb, Copy: d.mirror.Copy, FollowsStart: logcheck.FollowsStart(d.link, &d.mirror), Ends: returned}
	if c.Ends == nil {
		if c.Ends, err = d.localEnds(ctx); err != nil {
			return nil, err
		}
	}
	job.checks.mu.Lock()
	c.Logs = job.checks.logs
	job.checks.mu.Unlock()
	c.Targets = d.observed.lastDraining().targets

	held := logcheck.Decide(&c)
	switch lasted := d.observed.noteHoldUp(held); {
	case held == nil:
		return returned, nil
	case held.Cause.Brief && lasted < briefWait:
		return nil, fmt.Errorf("%w: %v", store.ErrNotYet, held.Reason)
	}
	return nil, stalledBy(held.Reason)
}

// warnOfGrowth logs a warning at the end of a promotion if the source topic got records during it. A promotion does not
// fence the source, so only this warning tells of a producer that was not stopped.
func (d *duty) warnOfGrowth(ctx context.Context, a *scheduler.Attempt) {
	if d.mirror.State.Verb == fsm.Promoting && d.observed.lastDraining().targets.Grew {
		a.Log(ctx, slog.LevelWarn, "the source topic has grown during its promotion; stop its producers, because their later records are not copied")
	}
}

// draining is what the host remembers between the calls of Drain for one promotion or reversal.
type draining struct {
	// requested is the StateTime of the mirror topic, which is when it got its present status. It distinguishes this
	// verb from a later one.
	requested time.Time
	began     time.Time
	targets   logcheck.Targets
	// cause is what has held up the verb in each attempt since heldSince, or nil.
	cause     *logcheck.Cause
	heldSince time.Time
}

// beginDrain notes that an attempt to drain the topic m begins. It starts a new [draining] if the verb is a new one,
// and forgets the targets, the offsets that the drain must reach, that were valid only for the last attempt.
func (o *observation) beginDrain(m *store.Mirror) {
	o.lock()
	defer o.mu.Unlock()

	if o.draining == nil || !o.draining.requested.Equal(m.StateTime) {
		o.draining = &draining{requested: m.StateTime, began: time.Now()}
	}
	if m.State.Verb == fsm.Promoting {
		o.draining.targets.NextAttempt()
	} else {
		// A reversal forgets all targets, and reads the source's ends anew in each attempt. Its source is fenced, so
		// they change only if the fence was lost and set again.
		o.draining.targets = logcheck.Targets{}
	}
}

func (o *observation) noteTargets(source *store.TopicInfo) {
	o.lock()
	defer o.mu.Unlock()

	if o.draining != nil {
		o.draining.targets.Note(source)
	}
}

// noteHoldUp notes held, which is what keeps the promotion or the reversal from ending, or nil if nothing does. If held
// is not nil, it returns for how long each attempt has had that same cause.
func (o *observation) noteHoldUp(held *logcheck.HoldUp) time.Duration {
	o.lock()
	defer o.mu.Unlock()

	d := o.draining
	switch {
	case d == nil:
		return 0
	case held == nil:
		d.cause = nil
	case held.Cause != d.cause:
		d.cause, d.heldSince = held.Cause, time.Now()
	}
	return time.Since(d.heldSince)
}

// lastDraining returns a copy of the topic's [draining], or the zero value if no verb drains the topic.
func (o *observation) lastDraining() draining {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.findings == nil || o.draining == nil {
		return draining{}
	}
	return *o.draining
}
