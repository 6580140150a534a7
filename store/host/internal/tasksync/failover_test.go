package tasksync_test

import (
	"context"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// expireOffsets lets a round copy the offsets of n groups for the topic a, and removes the copies.
func (p *process) expireOffsets(n int) {
	p.consume(n, "a")
	p.settle()
	clear(p.local.offsets)
}

func (p *process) failOver() *error {
	d := p.assign(fsm.StopLocally, stoppingMirror("a", fsm.FailingOver))
	return p.attempt(func(ctx context.Context, a *scheduler.Attempt) error { return d.CommitLastRead(ctx, a, []int64{10}) })
}

func TestCommitOfAFailover(t *testing.T) {
	startConsumer := func(p *process) { p.local.put(offset{Group: "g0000", Active: true}.complete()) }
	failAfter := func(change func(*process)) func(*process) {
		return func(p *process) {
			p.faults["commit"] = func([]string) error { change(p); return errBroken }
		}
	}
	for name, c := range map[string]struct {
		prepare func(*process)
		commits int
		want    error
	}{
		"it needs no other cluster":     {func(p *process) { p.fail("Dial", errBroken) }, 1, nil},
		"the task is off":               {func(p *process) { p.task(offsetTask).State = link.TaskNotConfigured }, 0, nil},
		"the group has moved":           {startConsumer, 0, nil},
		"the read fails":                {func(p *process) { p.fail("offsets", errBroken) }, 0, errBroken},
		"it fails":                      {func(p *process) { p.fail("commit", errBroken) }, 1, errBroken},
		"it finds consumers":            {func(p *process) { p.fail("commit", shared.Stalled(link.TaskConsumerGroupInUse, nil)) }, 1, nil},
		"it fails, and consumers start": {failAfter(startConsumer), 1, nil},
		"only its answer is lost":       {failAfter(func(p *process) { p.local.commit("g0000", "a", 3) }), 1, nil},
	} {
		run(t, offsetTask, name, func(_ *testing.T, p *process) {
			p.expireOffsets(1)
			c.prepare(p)
			p.wantResult(p.failOver(), c.want)
			p.wantCount("commit", c.commits)
			p.wantLogged("has not read", 0)
		})
	}
	run(t, offsetTask, "no call follows a timeout", func(_ *testing.T, p *process) {
		p.expireOffsets(101)
		p.fail("commit", context.DeadlineExceeded)
		p.wantResult(p.failOver(), context.DeadlineExceeded)
		p.wantSizes("commit", 100)
	})
	run(t, offsetTask, "slow calls are no failure", func(_ *testing.T, p *process) {
		p.expireOffsets(101)
		p.delays["offsets"], p.delays["commit"] = 9*time.Second, 4*time.Second
		p.failOver()
		p.pass(16 * time.Second)
		p.wantFailing()
	})
	run(t, offsetTask, "unread offsets cause a warning", func(_ *testing.T, p *process) {
		p.fail("remote offsets", errDenied)
		p.settle()
		p.wantResult(p.failOver(), nil)
		p.wantLogged("has not read", 1)
	})
}

func TestWhenAFailoverGivesItsOffsetsUp(t *testing.T) {
	for name, c := range map[string]struct {
		err      error
		every    time.Duration
		failures int
		last     error
	}{
		"after three attempts":   {errBroken, time.Minute, 2, nil},
		"after 10 seconds":       {errBroken, 2 * time.Second, 5, nil},
		"not if it is overtaken": {shared.ErrOvertaken, time.Minute, 2, shared.ErrOvertaken},
	} {
		run(t, offsetTask, name, func(_ *testing.T, p *process) {
			p.expireOffsets(1)
			p.fail("Due", c.err)
			for range c.failures {
				p.wantResult(p.failOver(), c.err)
				p.pass(c.every - 100*time.Millisecond)
			}
			p.wantResult(p.failOver(), c.last)
		})
	}
}
