package host_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// drill lets the group g read the topic a up to an offset, and stop.
func (b *broker) drill(offset int64) {
	b.setActive("g", true)
	b.commit("g", "a", offset)
	time.Sleep(time.Minute)
	b.setActive("g", false)
	time.Sleep(2 * time.Minute)
}

func (b *broker) failOver(topic string) {
	b.t.Helper()
	b.alter(link.Failover, topic)
	time.Sleep(time.Minute)
	b.wantStatusAndReason(topic, link.MirrorStopped, "")
}

func TestAStoppedGroupThatIsAheadIsAnAlarm(t *testing.T) {
	for name, c := range map[string]struct {
		remedy func(east, west *broker)
		want   int64
	}{
		"until it is excluded":           {func(_, west *broker) { west.excludeGroup("g") }, 8},
		"until it is rewound":            {func(_, west *broker) { west.commit("g", "a", 0) }, 3},
		"until it is deleted":            {func(_, west *broker) { west.with(func() { clear(west.Named("a").Offsets) }) }, 3},
		"until it commits on the source": {func(east, _ *broker) { east.commit("g", "a", 4) }, 4},
		"until a failover":               {func(_, west *broker) { west.failOver("a") }, 3},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := movedGroup(t)
			west.wantTask(link.TaskConsumerOffsetSync, link.TaskActive, link.TaskConsumerGroupInUse)
			west.must(west.monitor.Status().Err())

			east.commit("another", "a", 1) // a running group whose name sorts first hides no alarm
			west.setActive("another", true)
			west.setActive("g", false)
			time.Sleep(2 * time.Minute)
			west.wantTask(link.TaskConsumerOffsetSync, link.TaskInError, link.TaskInvalidRequest)
			west.wantMessage(link.TaskConsumerOffsetSync, "'g' is further here", "topic 'a'", "exclude 'g'", "rewind its offsets")
			if west.monitor.Status().Err() == nil {
				t.Error("the health check passes")
			}

			c.remedy(east, west)
			time.Sleep(2 * time.Minute)
			west.wantOffset("g", "a", c.want)
			west.must(west.monitor.Status().Err())
		})
	}
}

func TestAVerbThatWaitsForAGroupHasWaysOut(t *testing.T) {
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		for name, wayOut := range map[string]func(west *broker){
			"rewind": func(west *broker) { west.commit("g", "a", 0) },
			"failover": func(west *broker) {
				if verb == link.ReverseAndStart {
					west.alter(link.Pause, "a")
					settle()
				}
				west.alter(link.Failover, "a")
			},
		} {
			t.Run(fmt.Sprint(verb, "/", name), func(t *testing.T) {
				withGroup(t, func(t *testing.T, _ *broker, west *likeKafka) {
					west.drill(8)
					west.alter(verb, "a")
					time.Sleep(2 * time.Minute)
					west.wantStatusAndReason("a", link.MirrorPendingStopped, link.TaskConsumerGroupInUse)
					west.wantOffset("g", "a", 8)

					wayOut(west.broker)
					time.Sleep(time.Minute)
					west.wantStatusAndReason("a", link.MirrorStopped, "")
					west.wantOffset("g", "a", 3)
				})
			})
		}
	}
}

func TestAFailoverAfterARestartSkipsNoRecordOfADrill(t *testing.T) {
	type step func(east, west *broker)
	var (
		joins   step = func(_, west *broker) { west.setActive("g", true) }
		stops   step = func(_, west *broker) { west.setActive("g", false) }
		reads   step = func(_, west *broker) { west.commit("g", "a", 8) }
		goesOn  step = func(east, _ *broker) { east.commit("g", "a", 5) }
		rewinds step = func(east, _ *broker) { east.commit("g", "a", 1) }
		undoes  step = func(_, west *broker) { west.commit("g", "a", 2) }
		deletes step = func(_, west *broker) { west.with(func() { clear(west.Named("a").Offsets) }) }
		pause   step = func(_, west *broker) { west.alter(link.Pause, "a") }
		promote step = func(_, west *broker) { west.alter(link.Promote, "a") }
		exclude step = func(_, west *broker) { west.excludeGroup("g") }
	)
	for name, c := range map[string]struct {
		before, after []step
		want          int64
	}{
		"it has stopped":                          {before: []step{joins, reads, stops}, want: 3},
		"it has run between two rounds":           {before: []step{reads}, want: 3},
		"it stops in the outage":                  {before: []step{joins, reads}, after: []step{stops}, want: 3},
		"it still runs":                           {before: []step{joins, reads}, want: 8},
		"the topic is paused":                     {before: []step{reads, pause}, want: 3},
		"a promotion waits":                       {before: []step{reads, promote}, want: 3},
		"the source goes on while it runs":        {before: []step{joins, reads, goesOn}, after: []step{stops}, want: 3},
		"the source is rewound while it runs":     {before: []step{joins, reads, rewinds}, after: []step{stops}, want: 1},
		"it stops after the source has gone on":   {before: []step{joins, goesOn, reads, stops}, want: 5},
		"it follows the source again":             {before: []step{reads, undoes, goesOn}, want: 5},
		"it is deleted in the outage":             {before: []step{reads}, after: []step{deletes}, want: 3},
		"it is rewound in the outage":             {before: []step{reads}, after: []step{undoes}, want: 2},
		"it is excluded before the outage":        {before: []step{reads, exclude}, want: 8},
		"it is excluded just before the failover": {before: []step{reads}, after: []step{exclude}, want: 8},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west, restart := beforeRestart(t)
			play := func(steps []step) {
				for _, do := range steps {
					do(east, west)
					time.Sleep(time.Minute)
				}
			}
			play(c.before)
			restart(west.loseSource)
			restart(func() {})
			play(c.after)
			west.failOver("a")
			west.wantOffset("g", "a", c.want)
		})
	}
}

func TestAMarkKeepsAPartitionThatTheSourceOmits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, restart := beforeRestart(t)
		east.produce("a", 10, 10)
		east.commit("g", "a", 3, 4)
		time.Sleep(10 * time.Minute)
		west.commit("g", "a", 3, 8)
		time.Sleep(time.Minute)

		restart(func() {
			east.with(func() { clear(east.Named("a").Offsets) })
			east.commit("g", "a", 3)
		})
		restart(west.loseSource)
		west.failOver("a")
		if got, want := west.committed("g", "a"), []int64{3, 4}; !slices.Equal(got, want) {
			t.Errorf("the offsets are %v, want %v", got, want)
		}
	})
}

func TestAFailoverLowersACommitThatNoRoundHasSeenButRaisesNone(t *testing.T) {
	for offset, want := range map[int64]int64{8: 3, 2: 2} {
		bubbleRun(t, fmt.Sprint(offset), func(t *testing.T) {
			_, west, _ := beforeRestart(t)
			west.alter(link.Pause, "a")
			settle()
			west.commit("g", "a", offset)
			west.loseSource()
			west.failOver("a")
			west.wantOffset("g", "a", want)
		})
	}
}

func TestAGroupThatMovesInAPauseKeepsItsProgressAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west, restart := beforeRestart(t)
		west.alter(link.Pause, "a")
		west.drill(8)
		restart(func() {})
		west.alter(link.Resume, "a")
		time.Sleep(10 * time.Minute)
		west.wantOffset("g", "a", 8)
		west.wantTask(link.TaskConsumerOffsetSync, link.TaskInError, link.TaskInvalidRequest)
	})
}

func TestCommitsCostNoWriteOfTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, _ := beforeRestart(t)
		east.produce("a", 1000)
		revision := func() kv.Revision {
			m, err := west.cluster.FindMirror(t.Context(), "a")
			west.must(err)
			return m.Revision
		}

		offset := int64(10)
		for _, c := range []struct {
			name     string
			isActive bool
			on       []*broker // in turns
		}{
			{"on the source", false, []*broker{east}},
			{"on both", true, []*broker{east, west}},
			{"here", true, []*broker{west}},
			{"here, without members", false, []*broker{west}},
		} {
			west.setActive("g", c.isActive)
			var settled kv.Revision
			for i := range 20 {
				offset++
				c.on[i%len(c.on)].commit("g", "a", offset)
				time.Sleep(time.Minute)
				if i == 3 {
					settled = revision()
				}
			}
			if revision() != settled {
				t.Errorf("commits %s keep changing the mirror topic's record", c.name)
			}
		}
	})
}

func TestAMarkThatCannotBeStoredIsShownAndRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west, restart := beforeRestart(t)
		allowMarks := west.rejectWritesOf("/m/")
		west.drill(8)
		west.wantTask(link.TaskConsumerOffsetSync, link.TaskInError, link.TaskInternalError)

		allowMarks()
		time.Sleep(2 * time.Minute)
		restart(west.loseSource)
		west.failOver("a")
		west.wantOffset("g", "a", 3)
	})
}

func TestTheHintsNameTheGroupOfTheFilters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		west.createLink("dr", "east", append([]string{"cluster.link.prefix", "east.", "consumer.group.prefix.enable", "true"}, syncAllGroups...)...)
		east.produce("a", 10)
		east.commit("g", "a", 3)
		west.createMirror("dr", &link.CreateMirrorRequest{SourceTopicName: "a", MirrorTopicName: "east.a"})
		stop := west.run()
		time.Sleep(time.Minute)

		west.setActive("east.g", true)
		west.commit("east.g", "east.a", 8)
		time.Sleep(time.Minute)
		west.wantMessage(link.TaskConsumerOffsetSync, "'east.g' is in use", "know it as 'g'")
		west.setActive("east.g", false)
		time.Sleep(time.Minute)
		west.wantMessage(link.TaskConsumerOffsetSync, "'east.g' is further here", "exclude 'g'")

		west.must(stop())
		west.loseSource()
		west.run()
		west.failOver("east.a")
		west.wantOffset("east.g", "east.a", 3)
	})
}

// partlyReadable is a destination whose every read of offsets has an error beside its result.
type partlyReadable struct{ *broker }

func (p partlyReadable) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	list, err := p.broker.GroupOffsets(ctx, remote, selects)
	if remote == nil {
		err = errors.Join(err, errBackendDown)
	}
	return list, err
}

func TestANewGroupIsCopiedBesideAnUnreadableOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		west.createLink("dr", "east", syncAllGroups...)
		west.createMirrors("a")
		opts := west.options()
		opts.Tasks.Offsets = partlyReadable{west}
		west.runWith(west, opts)

		for _, offset := range []int64{2, 3} {
			east.commit("new", "a", offset)
			time.Sleep(2 * time.Minute)
		}
		west.wantOffset("new", "a", 3)
	})
}

func TestAFailbackWaitsForNoGroup(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		bubbleRun(t, fmt.Sprint("restarts: ", restarts), func(t *testing.T) {
			east, west := newBrokers(t)
			stops := map[*broker]func() error{}
			for _, b := range []*broker{east, west} {
				b.createLink("dr", b.other.id, append([]string{"link.mode", "BIDIRECTIONAL"}, syncAllGroups...)...)
				stops[b] = b.run()
			}
			west.createMirrors("a")
			east.commit("g", "a", 3)
			time.Sleep(time.Minute)
			west.failOver("a")
			east.produce("a", 20)
			east.commit("g", "a", 15)

			request := func(on *broker, verb link.Verb) {
				on.alter(verb, "a")
				time.Sleep(time.Minute)
				for b, stop := range stops {
					if restarts {
						b.must(stop())
						stops[b] = b.run()
					}
				}
				time.Sleep(time.Minute)
			}
			request(east, link.TruncateAndRestore)
			request(east, link.ReverseAndStart)
			east.wantStatusAndReason("a", link.MirrorStopped, "")
			east.wantOffset("g", "a", 3)
			west.must(errors.Join(east.monitor.Status().Err(), west.monitor.Status().Err()))
		})
	}
}

func TestLastSyncFindsAnOpenCommitAmongManyGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, b := newBrokers(t)
		topics := numberedTopics("t", 100)
		b.createLink("dr", b.other.id, syncAllGroups...)
		b.createMirrors(topics...)
		east.produce("other", 10)
		for _, group := range numberedTopics("g", 1100) {
			east.commit(group, "other", 1)
		}
		east.commit("g", "other", 1)
		west := b.likeKafka()
		west.first = []host.GroupOffset{{Group: "g", Topic: topics[0], Offset: -1, Pending: true}}
		west.run()
		settle()

		west.alter(link.Promote, topics...)
		time.Sleep(20 * time.Second)
		west.wantStatusAndReason(topics[0], link.MirrorPendingStopped, link.TaskConsumerGroupInUse)
		west.wantStatusAndReason(topics[1], link.MirrorStopped, "")
	})
}

// rejectWritesOf lets each commit fail that writes a key with this part, until allow is called.
func (b *broker) rejectWritesOf(part string) (allow func()) {
	var isAllowed atomic.Bool
	b.backend.Before(faultkv.Commit, func(_ context.Context, c faultkv.Call) error {
		if !isAllowed.Load() && slices.ContainsFunc(c.Txn.Ops, func(op kv.Op) bool { return strings.Contains(op.Key, part) }) {
			return errBackendDown
		}
		return nil
	})
	return func() { isAllowed.Store(true) }
}
