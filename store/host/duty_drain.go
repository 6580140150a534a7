package host

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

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
	c.Targets = view(d.observed, condition.View.Targets)

	held := logcheck.Decide(&c)
	d.observed.step(condition.Drained{Held: held})
	switch {
	case held == nil:
		return returned, nil
	case held.Cause.Brief && view(d.observed, condition.View.IsHeldBriefly):
		return nil, fmt.Errorf("%w: %v", store.ErrNotYet, held.Reason)
	}
	return nil, stalledBy(held.Reason)
}

// warnOfGrowth logs a warning at the end of a promotion if the source topic got records during it. A promotion does not
// fence the source, so only this warning tells of a producer that was not stopped.
func (d *duty) warnOfGrowth(ctx context.Context, a *scheduler.Attempt) {
	if d.mirror.State.Verb == fsm.Promoting && view(d.observed, condition.View.Targets).Grew {
		a.Log(ctx, slog.LevelWarn, "the source topic has grown during its promotion; stop its producers, because their later records are not copied")
	}
}
