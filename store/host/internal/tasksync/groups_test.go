package tasksync_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/tasksync"
)

// hide gives the other cluster offsets that only a read by name returns.
func (p *process) hide(hidden ...tasksync.GroupOffset) {
	p.cfg.Server.NamedOffsets = func(ctx context.Context, _ *store.Link, groups []string) (tasksync.Offsets, error) {
		return read(ctx, p, "names", true, groups, func(*cluster) offsets { return hidden })
	}
}

func TestGroupsThatAListLacks(t *testing.T) {
	run(t, offsetTask, "a round asks for those of earlier rounds", func(_ *testing.T, p *process) {
		p.hide(offset{Offset: 4}.complete())
		p.remote.commit("g", "a", 3)
		p.remote.commit("listed", "a", 3)
		p.settle()
		delete(p.remote.offsets, "g/a")
		p.pass(period)
		p.wantCalls("remote names", "g")
		p.wantCalls("commit", "g/a=4")
	})
	run(t, offsetTask, "none is asked for after a failed list", func(_ *testing.T, p *process) {
		p.hide()
		p.remote.commit("g", "a", 3)
		p.settle()
		clear(p.remote.offsets)
		p.fail("remote offsets", errDenied)
		p.pass(period)
		p.wantCalls("remote names")
		p.wantTask(offsetTask, link.TaskAuthorizationError, "")
	})
	run(t, offsetTask, "a reversal waits for one of an earlier round", func(_ *testing.T, p *process) {
		p.hide(offset{Offset: 3}.complete())
		p.remote.commit("g", "a", 3)
		p.settle()
		clear(p.remote.offsets)
		p.wantResult(p.syncLast("a", fsm.ReversingToStart), store.ErrNotYet)
	})
	run(t, offsetTask, "a reversal waits for one of an earlier process", func(_ *testing.T, p *process) {
		p.hide(offset{Offset: 3}.complete())
		p.local.commit("g", "a", 3)
		p.settle()
		p.wantResult(p.syncLast("a", fsm.ReversingToStart), store.ErrNotYet)
	})
	for name, c := range map[string]struct {
		age  time.Duration
		want []string
	}{"a new process asks for those with copies": {0, []string{"g"}}, "an old process does not": {period, nil}} {
		run(t, offsetTask, name, func(_ *testing.T, p *process) {
			p.hide()
			p.settle()
			p.pass(c.age)
			p.remote.commit("listed", "a", 3)
			for group, topic := range map[string]string{"g": "a", "listed": "a", "excluded": "a", "unrelated": "b"} {
				p.local.commit(group, topic, 3)
			}
			p.wantResult(p.syncLast("a", fsm.Promoting), nil)
			p.wantCalls("remote names", c.want...)
		})
	}
}

func TestALastSyncReadsEachPartition(t *testing.T) {
	for name, c := range map[string]struct {
		listed, second offset
		want           []string
		waits          bool
	}{
		"the newer offset counts":     {offset{Offset: 3}, offset{Offset: 0}, []string{"g/a=0"}, false},
		"a missing offset does not":   {offset{Offset: 3}, offset{Offset: -1}, []string{"g/a=3"}, false},
		"it finds a transaction":      {offset{Offset: 3}, offset{Offset: -1, Pending: true}, nil, true},
		"the list tells of consumers": {offset{Offset: 3, Active: true}, offset{Offset: 4}, []string{"g/a=4"}, true},
	} {
		run(t, offsetTask, name, func(_ *testing.T, p *process) {
			p.cfg.Server.PartitionOffsets = func(ctx context.Context, _ *store.Link, topicsOf func(string) []string) (tasksync.Offsets, error) {
				asked := fmt.Sprint(topicsOf("g"), topicsOf("unrelated"), topicsOf("new"), topicsOf("excluded"))
				return read(ctx, p, "partitions", true, []string{asked}, func(*cluster) offsets { return offsets{c.second.complete()} })
			}
			p.settle()
			p.remote.put(c.listed.complete())
			p.remote.commit("unrelated", "b", 3)
			if result := p.syncLast("a", fsm.ReversingToStart); c.waits {
				p.wantStalled(result, link.TaskConsumerGroupInUse)
			} else {
				p.wantResult(result, nil)
			}
			p.wantCalls("commit", c.want...)
			p.pass(period) // a round does not ask
			p.wantCalls("remote partitions", "[a] [a] [a] []")
		})
	}
}

func TestGroupsThatARoundIgnores(t *testing.T) {
	run(t, offsetTask, "it reads no excluded one", func(_ *testing.T, p *process) {
		p.cfg.Server.GroupOffsets = func(_ context.Context, _ *store.Link, selects func(string) bool) (tasksync.Offsets, error) {
			if selects("excluded") {
				return offsets{}, errDenied
			}
			return offsets{}, nil
		}
		p.settle()
		p.wantTask(offsetTask, "", "")
	})
	run(t, offsetTask, "it waits for no deleted one", func(_ *testing.T, p *process) {
		p.remote.commit("g", "a", 3)
		p.settle()
		clear(p.remote.offsets)
		p.pass(period)
		p.wantCount("remote offsets", 1)
	})
}
