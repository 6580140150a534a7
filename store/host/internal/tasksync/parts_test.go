package tasksync_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/tasksync"
)

// slowCommits delays each commit before it is recorded, so the recorded calls are those that end in time.
func (p *process) slowCommits(lasts func([]tasksync.GroupOffset) time.Duration) {
	p.cfg.Server.CommitOffsets = func(ctx context.Context, offsets []tasksync.GroupOffset) error {
		if err := sleep.For(ctx, lasts(offsets)); err != nil {
			return err
		}
		return p.commitOffsets(ctx, offsets)
	}
}

func eachOffset(lasts time.Duration) func([]tasksync.GroupOffset) time.Duration {
	return func(offsets []tasksync.GroupOffset) time.Duration { return time.Duration(len(offsets)) * lasts }
}

func (p *process) wantCopies(want int) {
	p.t.Helper()
	if got := len(p.local.offsets); got != want {
		p.t.Errorf("%d offsets are copied, want %d", got, want)
	}
}

func TestCallsInParts(t *testing.T) {
	run(t, offsetTask, "parts grow while there is time", func(_ *testing.T, p *process) {
		p.slowCommits(eachOffset(100 * time.Millisecond))
		p.consume(60, "a")
		p.fetch("a")
		p.pass(20 * time.Second)
		p.wantSizes("commit", 1, 2, 4, 8, 16, 16, 13)
		p.wantFailing()
	})
	run(t, offsetTask, "a long round trip does not keep them small", func(_ *testing.T, p *process) {
		p.delays["commit"] = time.Hour
		p.consume(31, "a")
		p.fetch("a")
		p.pass(2 * time.Second)
		p.delays["commit"] = 4 * time.Second
		p.pass(period)
		p.wantSizes("commit", 31, 1, 2, 4, 8, 16)
	})
	run(t, offsetTask, "a group that hangs starves no other", func(_ *testing.T, p *process) {
		p.slowCommits(func(offsets []tasksync.GroupOffset) time.Duration {
			if slices.ContainsFunc(offsets, func(o tasksync.GroupOffset) bool { return o.Group == "g0000" }) {
				return time.Hour
			}
			return 0
		})
		p.consume(60, "a")
		p.fetch("a")
		p.pass(5 * time.Minute)
		p.wantCopies(59)
		p.wantFailing(offsetTask)
	})
	run(t, offsetTask, "sources are confirmed in several calls", func(_ *testing.T, p *process) {
		p.cfg.AskSourceCluster = func(ctx context.Context, a *scheduler.Attempt, l *store.Link, ask func(context.Context, store.Peer) error) error {
			return a.Call(ctx, time.Minute, func(ctx context.Context) error { return p.askSourceCluster(ctx, a, l, ask) })
		}
		p.Engine = tasksync.New(p.cfg)
		p.delays["remote PeerTopic"] = 9 * time.Second
		for _, topic := range numbered("t", 30) {
			p.consume(1, topic)
			p.fetch(topic)
		}
		p.pass(150 * time.Second)
		p.wantCopies(30)
		p.wantLogged("has failed", 0)
	})
}

func TestSlowCommitsOfAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		groups         int
		each, within   time.Duration
		copies, errors int
	}{
		"parts commit all that are missing":       {60, 100 * time.Millisecond, 12 * time.Second, 60, 0},
		"whole calls commit all that are missing": {500, 40 * time.Millisecond, 21 * time.Second, 500, 0},
		"it ends in time and names the rest":      {60, 1100 * time.Millisecond, 15 * time.Second, 9, 1},
		"more groups get no more time":            {500, 1100 * time.Millisecond, 15 * time.Second, 9, 1},
	} {
		run(t, offsetTask, name, func(_ *testing.T, p *process) {
			p.expireOffsets(c.groups)
			p.slowCommits(eachOffset(c.each))
			result := p.failOver()
			p.pass(c.within)
			p.wantResult(result, nil)
			p.wantCopies(c.copies)
			p.wantLogged(fmt.Sprintf("check the offsets of %d groups", c.groups-c.copies), c.errors)
		})
	}
	run(t, offsetTask, "slow reads end in time", func(_ *testing.T, p *process) {
		p.consume(60, "a")
		p.settle()
		p.delays["offsets"] = time.Hour
		result := p.failOver()
		p.pass(time.Second)
		p.delays["offsets"] = 9 * time.Second
		p.pass(29 * time.Second)
		p.wantResult(result, nil)
		p.wantLogged("ends without the last offsets", 1)
	})
	run(t, offsetTask, "it does not wait for all renewals", func(_ *testing.T, p *process) {
		p.consume(60, "a")
		p.settle()
		p.pass(20 * time.Second)
		p.slowCommits(eachOffset(time.Second))
		result := p.failOver()
		p.pass(10 * time.Second)
		p.wantResult(result, nil)
		p.wantLogged("no time to renew", 1)
	})
	run(t, offsetTask, "the time for renewals ends in a read of the store", func(_ *testing.T, p *process) {
		p.consume(60, "a")
		p.settle()
		p.pass(20 * time.Second)
		p.slowCommits(eachOffset(time.Second))
		result := p.failOver()
		p.pass(4 * time.Second)
		p.delays["Due"] = 2200 * time.Millisecond
		p.pass(6 * time.Second)
		p.wantResult(result, nil)
		p.wantLogged("no time to renew", 1)
	})
	run(t, offsetTask, "it ends after three timeouts", func(_ *testing.T, p *process) {
		p.expireOffsets(160)
		p.delays["commit"] = time.Hour
		result := p.failOver()
		p.pass(15 * time.Second)
		p.wantResult(result, nil)
		p.wantLogged("ends without the last offsets", 1)
	})
}
