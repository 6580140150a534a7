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

// briefWait is how long a verb waits without a reason for a cause that usually ends by then.
const briefWait = 5 * time.Second

// drain calls Drain, and returns an error while anything holds up the verb: its report can't be undone.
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

// warnOfGrowth is for a duty whose work is done. Nothing fences the source of a promotion, so only this warning tells of
// a producer that was forgotten.
func (d *duty) warnOfGrowth(ctx context.Context, a *scheduler.Attempt) {
	if d.mirror.State.Verb == fsm.Promoting && d.observed.lastDraining().targets.Grew {
		a.Log(ctx, slog.LevelWarn, "the source topic has grown during its promotion; stop its producers, because their later records are not copied")
	}
}

// draining is what the attempts of one verb have seen of the source.
type draining struct {
	// requested is the StateTime of the mirror topic, which tells the verb from a later one.
	requested time.Time
	began     time.Time
	targets   logcheck.Targets
	// cause is nil, or has held up each attempt since heldSince.
	cause     *logcheck.Cause
	heldSince time.Time
}

// beginDrain notes that an attempt to drain begins.
func (o *observation) beginDrain(m *store.Mirror) {
	o.lock()
	defer o.mu.Unlock()

	if o.draining == nil || !o.draining.requested.Equal(m.StateTime) {
		o.draining = &draining{requested: m.StateTime, began: time.Now()}
	}
	if m.State.Verb == fsm.Promoting {
		o.draining.targets.NextAttempt()
	} else { // the source is fenced, unless a reversal has lost the fence and got it again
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

// noteHoldUp takes nil if nothing holds the verb up, and returns for how long the cause has.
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

// lastDraining returns the zero value if no verb drains the topic.
func (o *observation) lastDraining() draining {
	o.mu.Lock()
	defer o.mu.Unlock()

	if o.findings == nil || o.draining == nil {
		return draining{}
	}
	return *o.draining
}
