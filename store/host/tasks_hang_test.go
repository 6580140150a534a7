package host_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// withHookedTasks is newSlowTasks with two more calls of the hook, both outside the Copier.
func withHookedTasks(_, west *copying) {
	tasks := newSlowTasks(west, nil)
	hook := func(ctx context.Context, method string, topics []string) error {
		for _, topic := range topics {
			if err := west.callHook(ctx, method, topic); err != nil {
				return err
			}
		}
		return nil
	}
	west.tasks.SetConfigs(func(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
		if remote != nil {
			if err := hook(ctx, "SourceConfigs", topics); err != nil {
				return nil, err
			}
		}
		return tasks.ReadConfigs(ctx, remote, topics)
	}, func(ctx context.Context, changes map[string]map[string]*string) error {
		if err := hook(ctx, "AlterConfigs", slices.Sorted(maps.Keys(changes))); err != nil {
			return err
		}
		return tasks.AlterTopicConfigs(ctx, changes)
	})
}

func TestTasksOfOthersGoOnHoweverManyTopicsHang(t *testing.T) {
	t.Parallel()
	for _, n := range testsize.Of([]int{4}, []int{1, 40}) {
		for _, method := range []string{"SourceConfigs", "ReadConfigs", "Describe", "WriteTask"} {
			bothHangs(t, fmt.Sprint(method, "/", n), func(t *testing.T, isDeaf bool) { checkOthersGoOn(t, method, n, isDeaf) })
		}
		bubbleRun(t, fmt.Sprint("AlterConfigs/", n), func(t *testing.T) { checkOthersGoOn(t, "AlterConfigs", n, false) })
	}
}

// checkOthersGoOn lets n topics hang in a method, first in rounds, and then in their promotions.
func checkOthersGoOn(t *testing.T, method string, n int, isDeaf bool) {
	east, west := newCopying(t, withHookedTasks, syncAllGroups...)
	verbs := map[string]link.Verb{"a": link.Promote, "y": link.ReverseAndStart, "z": link.Failover}
	good, hanging := slices.Sorted(maps.Keys(verbs)), []string{}
	for i := range n {
		hanging = append(hanging, fmt.Sprint("t", i))
	}
	all := slices.Concat(good, hanging)
	for _, topic := range append(all, "new") {
		east.fill(topic, 0, 3, 100)
	}
	west.createMirrors(all...)
	time.Sleep(25 * time.Second) // the next round of offsets is 6 seconds away

	h := newHang(t, isDeaf)
	west.setHook(h.in(method))
	for _, topic := range all {
		east.commitGroups(topic, 2, 1)
	}
	west.await("the others are synced", 30*time.Second, func() bool {
		return !slices.ContainsFunc(good, func(topic string) bool { return !west.isSynced(topic, 2, 1) })
	})

	for _, topic := range hanging {
		west.alter(link.Promote, topic)
	}
	time.Sleep(time.Second)
	west.createMirrors("new")
	west.awaitEnd("new", 0, 3, 45*time.Second)
	for _, topic := range good {
		east.commitGroups(topic, 2, 2)
		west.alter(verbs[topic], topic)
		west.awaitStatus(topic, link.MirrorStopped, 45*time.Second)
		if verbs[topic] != link.Failover && !west.isSynced(topic, 2, 2) {
			t.Errorf("%s has stopped without its last configs or offsets", topic)
		}
	}

	time.Sleep(2 * time.Minute)
	if m := west.mirror("t0"); m.Status != link.MirrorPendingStopped || m.Reason.ErrorMessage == "" || west.health() == nil {
		t.Errorf("t0 is %s with the reason %v and the health %v, want it to wait with an alarm", m.Status, m.Reason, west.health())
	}
	if waiting := int(h.waiting.Load()); waiting > 3*n+2 {
		t.Errorf("%d calls wait for %d topics", waiting, n)
	}
	h.end()
	for _, topic := range hanging {
		west.awaitStatus(topic, link.MirrorStopped, 2*time.Minute)
		if !west.isSynced(topic, 2, 1) {
			t.Errorf("%s has stopped without its last configs or offsets", topic)
		}
	}
}

func TestFirstConfigsBesideTopicsThatHangOrAreSlow(t *testing.T) {
	bothHangs(t, "ReadConfigs", func(t *testing.T, isDeaf bool) {
		east, west := newCopying(t, withHookedTasks)
		hang := newHang(t, isDeaf).in("ReadConfigs")
		west.setHook(func(ctx context.Context, method, topic string) error {
			if method == "ReadConfigs" && topic == "slow" {
				return wait(ctx, 20*time.Second)
			}
			return hang(ctx, method, topic)
		})
		for _, topic := range []string{"slow", "t1", "t2", "t3", "z"} {
			east.produce(topic, 0, "a")
			west.createMirrors(topic)
		}
		west.awaitEnd("z", 0, 1, 15*time.Second)
		west.awaitEnd("slow", 0, 1, 3*time.Minute)
		west.awaitEnd("t1", 0, 0, 0)
	})
}

// The server reads one topic at a time, so reads at the same time make it no quicker.
func TestASerialServerEndsItsLastSyncs(t *testing.T) {
	for i, c := range []struct {
		topics      int
		read, limit time.Duration
	}{{30, 3 * time.Second, 10 * time.Minute}, {12, 10 * time.Second, 20 * time.Minute}} {
		if i > 0 && !testsize.Full() {
			continue
		}
		bubbleRun(t, fmt.Sprint(c), func(t *testing.T) {
			topics := numberedTopics("t", c.topics)
			west := newMirroredWithTasks(t, topics...)
			west.setHook(inTurn("ReadConfigs", c.read))
			for _, topic := range topics {
				west.alter(link.Promote, topic)
			}
			west.await("all are promoted", c.limit, func() bool {
				time.Sleep(time.Second)
				return !slices.ContainsFunc(topics, func(topic string) bool { return west.mirror(topic).Status != link.MirrorStopped })
			})
		})
	}
}

// The log of t begins to hang during the last sync that it shares with z.
func TestASecondDrainThatHangsHoldsUpNoOther(t *testing.T) {
	bothHangs(t, "z needs one too", func(t *testing.T, isDeaf bool) { checkSecondDrain(t, isDeaf, 1) })
	bubbleRun(t, "z has no group", func(t *testing.T) { checkSecondDrain(t, true, 0) })
}

func checkSecondDrain(t *testing.T, isDeaf bool, groupsOfZ int) {
	var tasks *slowTasks
	east, west := newCopying(t, func(_, west *copying) { tasks = newSlowTasks(west, nil) }, syncAllGroups...)
	for _, topic := range []string{"t", "z"} {
		east.fill(topic, 0, 3, 100)
		west.createMirrors(topic)
	}
	time.Sleep(10 * time.Second)
	tasks.costs.Store(&map[string]callCost{"offsets": {call: time.Second}})
	for topic, groups := range map[string]int{"t": 1, "z": groupsOfZ} {
		east.commitGroups(topic, groups, 1)
		west.alter(link.Promote, topic)
	}
	time.Sleep(time.Second)
	h := newHang(t, isDeaf)
	west.setHook(h.in("Describe"))

	west.awaitStatus("z", link.MirrorStopped, 10*time.Second)
	west.awaitStatus("t", link.MirrorPendingStopped, 0)
	h.end()
	west.await("t is promoted", time.Minute, func() bool { return west.mirror("t").Status == link.MirrorStopped && west.isSynced("t", 1, 1) })
}

// configsError returns the errors of the task that copies configs.
func (s *copying) configsError() string {
	l, err := s.host.Cluster().GetLink(asAdmin(s.t.Context()), "dr")
	s.must(err)
	return l.Tasks[slices.Index(link.TaskNames(), link.TaskTopicConfigsSync)].Message
}

// inTurn returns a hook that lets one call of a method at a time last so long.
func inTurn(method string, lasts time.Duration) logHook {
	turn := make(chan struct{}, 1)
	return func(ctx context.Context, called, _ string) error {
		if called != method {
			return nil
		}
		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
			return wait(ctx, lasts)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func newMirroredWithTasks(t *testing.T, topics ...string) (west *copying) {
	east, west := newCopying(t, withHookedTasks)
	for _, topic := range topics {
		east.produce(topic, 0, "a")
	}
	west.createMirrors(topics...)
	time.Sleep(10 * time.Second)
	return west
}

func TestARoundSkipsNoTopicOfAServerThatIsOnlySlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west := newMirroredWithTasks(t, numberedTopics("t", 6)...)
		west.setHook(inTurn("ReadConfigs", 3*time.Second))
		for range 60 {
			time.Sleep(time.Second)
			if text := west.configsError(); text != "" {
				t.Fatalf("the task shows %q", text)
			}
		}
	})
}

func TestASlowSharedReadIsRacedOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west := newMirroredWithTasks(t, "t", "z")
		var canceled atomic.Int32
		west.setHook(func(ctx context.Context, method, _ string) error {
			if method != "ReadConfigs" {
				return nil
			}
			err := wait(ctx, 3*time.Second)
			if err != nil {
				canceled.Add(1)
			}
			return err
		})
		time.Sleep(time.Minute)
		if n := canceled.Load(); n != 2 {
			t.Errorf("%d reads of a single topic have lost their race, want one for each topic", n)
		}
	})
}

func TestAReadThatWasLeftKeepsItsLimitAndEndsWithRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west := newMirroredWithTasks(t, "t", "z")
		h := newHang(t, false)
		west.setHook(h.in("ReadConfigs"))
		time.Sleep(90 * time.Second)
		if text := west.configsError(); !strings.Contains(text, `"t" is skipped`) || !strings.Contains(text, "raise host.Options.Timeout") {
			t.Errorf("the task shows %q, want the skipped topic and the limit", text)
		}

		go west.stop()
		time.Sleep(time.Second)
		if waiting := h.waiting.Load(); waiting > 0 {
			t.Errorf("%d reads go on after the end of Run", waiting)
		}
	})
}

func TestLivenessFailsWhileRunCannotEndForACallThatWasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west := newMirroredWithTasks(t, "t", "z")
		h := newHang(t, true)
		defer h.end()
		west.setHook(h.in("ReadConfigs"))
		time.Sleep(90 * time.Second)

		monitor := west.host.Monitor()
		go west.stop()
		time.Sleep(59 * time.Second)
		if err := monitor.Status().Liveness(); err != nil {
			t.Errorf("within the first minute: %v", err)
		}
		time.Sleep(2 * time.Second)
		if status := monitor.Status(); !status.Running || status.Liveness() == nil || status.Err() == nil {
			t.Errorf("after a minute, the status is %+v", status)
		}
	})
}

// newSyncedTopics returns when the topics have the offset 40 of one group. The next round of offsets is 20 seconds away.
func newSyncedTopics(t *testing.T, topics ...string) (west *copying, tasks *slowTasks, logged *lockedLog) {
	logged = &lockedLog{}
	east, west := newCopying(t, func(east, west *copying) {
		newSlowTasks(east, nil)
		tasks, west.logger = newSlowTasks(west, nil), slog.New(slog.NewTextHandler(logged, nil))
	}, syncAllGroups...)
	for _, topic := range topics {
		east.fill(topic, 0, 100, 100)
		east.commitGroups(topic, 1, 40)
	}
	west.createMirrors(topics...)
	time.Sleep(40 * time.Second)
	return west, tasks, logged
}

// The verb only renews the offset, so a read finds the value although the write has not returned.
func TestAVerbWaitsForALateWriteOfItsOffsets(t *testing.T) {
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart, link.Failover} {
		for _, stall := range []time.Duration{20 * time.Second, 3 * time.Minute} {
			if stall > time.Minute && verb != link.Failover && !testsize.Full() {
				continue
			}
			bubbleRun(t, fmt.Sprint(verb, "/", stall), func(t *testing.T) {
				west, _, _ := newSyncedTopics(t, "t")
				h := newHang(t, true)
				west.setHook(h.in("WriteTask"))
				west.alter(verb, "t")
				time.Sleep(stall)
				if stall > time.Minute {
					west.wantReason("t", "Copier.WriteTask")
					west.must(west.host.Monitor().Status().Liveness())
				}
				if m := west.mirror("t"); m.Writable() || h.waiting.Load() != 1 {
					t.Errorf("the topic is %s while %d writes have not returned, want it to wait for one", m.Status, h.waiting.Load())
				}

				h.end()
				west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
				west.must(west.edit("t", func(t *fakeplane.Topic) { t.Commit(host.GroupOffset{Group: "g0", Topic: "t", Offset: 100}) })())
				time.Sleep(time.Minute)
				if west.countCommits("t", 100) != 1 {
					t.Error("the offset that a consumer has committed after the verb was set back")
				}
			})
		}
	}
}

// The shared writes honour their timeout. Those for each topic alone then ignore it, outside WriteTask.
func TestAPromotionNamesALateWriteOfItsTopicAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topics := []string{"t1", "t2", "t3"}
		west, tasks, _ := newSyncedTopics(t, topics...)
		shared, alone := newHang(t, false), newHang(t, true)
		tasks.costs.Store(&map[string]callCost{"commit": {hang: shared}})
		for _, topic := range topics {
			west.alter(link.Promote, topic)
		}
		time.Sleep(7 * time.Second)
		tasks.costs.Store(&map[string]callCost{"commit": {hang: alone}})
		time.Sleep(2 * time.Minute)

		waiting := slices.DeleteFunc(topics, func(topic string) bool { return west.mirror(topic).Status == link.MirrorStopped })
		if writes := int(alone.waiting.Load()); writes < 2 || len(waiting) != writes {
			t.Fatalf("%q wait for %d writes, want one topic for each of several writes", waiting, writes)
		}
		for _, topic := range waiting {
			west.wantReason(topic, "CommitOffsets of Tasks", `"west"`)
		}
		alone.end()
		for _, topic := range waiting {
			west.awaitStatus(topic, link.MirrorStopped, 20*time.Second)
		}
	})
}

func TestAFailoverEndsWhileItsReadOfOffsetsHangs(t *testing.T) {
	t.Parallel()
	bothHangs(t, "GroupOffsets", func(t *testing.T, isDeaf bool) {
		west, tasks, logged := newSyncedTopics(t, "t", "t2")
		tasks.costs.Store(&map[string]callCost{"offsets": {hang: newHang(t, isDeaf)}})
		for i, topic := range []string{"t", "t2"} { // the call that the first has left is not one of the second
			west.alter(link.Failover, topic)
			west.await(topic+" is failed over", 41*time.Second, func() bool {
				if reason := west.mirror(topic).Reason.ErrorMessage; strings.Contains(reason, "has not returned") {
					t.Fatalf("%s shows %q", topic, reason)
				}
				return west.mirror(topic).Status == link.MirrorStopped
			})
			if got := strings.Count(logged.String(), "a failover ends without the last offsets"); got != i+1 {
				t.Errorf("%d failovers have logged their error, want %d", got, i+1)
			}
			time.Sleep(time.Minute)
		}
	})
}
