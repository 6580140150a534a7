package host_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/validate"
)

// callCost is the time of a call of a task: once for the call, and once for each offset, group, topic or ACL in it.
type callCost struct {
	call, unit time.Duration
	hang       *hang // replaces the time, unless it is nil
}

// slowTasks has all four tasks of a server on a Copier. A call that runs out of time does nothing.
type slowTasks struct {
	fakeplane.Admin
	of *copying
	// costs is by the name of a call; see readsOfTasks and writesOfTasks.
	costs atomic.Pointer[map[string]callCost]

	mu         sync.Mutex
	acls       []validate.ACL
	remoteACLs []validate.ACL
}

var (
	readsOfTasks  = []string{"topics", "configs", "offsets", "partitions", "ends", "acls"}
	writesOfTasks = []string{"alter configs", "commit", "alter acls"}
)

func newSlowTasks(of *copying, costs map[string]callCost) *slowTasks {
	s := &slowTasks{of: of, Admin: fakeplane.Admin{
		ReadLogs: func(_ context.Context, remote *store.Link, read func(*fakeplane.Logs)) error {
			logs := of.logs
			if remote != nil {
				logs = of.other.logs
			}
			logs.Lock()
			defer logs.Unlock()
			read(logs)
			return nil
		},
		EditTopic: func(ctx context.Context, _, topic string, edit func(*fakeplane.Topic)) error {
			return of.source.Load().WriteTask(ctx, topic, func() error {
				if err := of.callHook(ctx, "WriteTask", topic); err != nil {
					return err
				}
				return of.edit(topic, edit)()
			})
		},
	}}
	s.costs.Store(&costs)
	of.tasks = &host.Tasks{SourceTopics: s.sourceTopics, Offsets: s, PartitionOffsets: s.partitionOffsets, ACLs: s}
	of.tasks.SetConfigs(s.ReadConfigs, s.AlterTopicConfigs)
	return s
}

func (s *slowTasks) pay(ctx context.Context, call string, units int) error {
	cost := (*s.costs.Load())[call]
	if cost.hang != nil {
		return cost.hang.wait(ctx)
	}
	return wait(ctx, cost.call+time.Duration(units)*cost.unit)
}

func (s *slowTasks) sourceTopics(ctx context.Context, remote *store.Link) (names []string, err error) {
	if err := s.pay(ctx, "topics", 1); err != nil {
		return nil, err
	}
	err = s.ReadLogs(ctx, remote, func(l *fakeplane.Logs) {
		for t := range l.All() {
			names = append(names, t.Name)
		}
	})
	return names, err
}

func (s *slowTasks) ReadConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	if err := s.pay(ctx, "configs", len(topics)); err != nil {
		return nil, err
	}
	for _, topic := range topics {
		if remote != nil {
			break
		}
		if err := s.of.callHook(ctx, "ReadConfigs", topic); err != nil {
			return nil, err
		}
	}
	return s.Admin.ReadConfigs(ctx, remote, topics)
}

func (s *slowTasks) AlterTopicConfigs(ctx context.Context, changes map[string]map[string]*string) error {
	if err := s.pay(ctx, "alter configs", len(changes)); err != nil {
		return err
	}
	return s.Admin.AlterTopicConfigs(ctx, changes)
}

func (s *slowTasks) readOffsets(ctx context.Context, call string, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	offsets, err := s.Admin.GroupOffsets(ctx, remote, selects)
	groups := map[string]bool{}
	for _, o := range offsets {
		groups[o.Group] = true
	}
	if err := s.pay(ctx, call, len(groups)); err != nil {
		return nil, err
	}
	return offsets, err
}

func (s *slowTasks) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	return s.readOffsets(ctx, "offsets", remote, selects)
}

func (s *slowTasks) partitionOffsets(ctx context.Context, remote *store.Link, topicsOf func(string) []string) ([]host.GroupOffset, error) {
	return s.readOffsets(ctx, "partitions", remote, func(group string) bool { return len(topicsOf(group)) > 0 })
}

func (s *slowTasks) EndOffsets(ctx context.Context, topics []string) (map[string][]int64, error) {
	if err := s.pay(ctx, "ends", len(topics)); err != nil {
		return nil, err
	}
	for _, topic := range topics { // as in the tutorial, it uses the log without the Copier
		if err := s.of.callHook(ctx, "Describe", topic); err != nil {
			return nil, err
		}
	}
	return s.Admin.EndOffsets(ctx, topics)
}

func (s *slowTasks) CommitOffsets(ctx context.Context, offsets []host.GroupOffset) error {
	if err := s.pay(ctx, "commit", len(offsets)); err != nil {
		return err
	}
	return s.Admin.CommitOffsets(ctx, offsets)
}

func (s *slowTasks) ACLs(ctx context.Context, remote *store.Link) ([]validate.ACL, error) {
	if err := s.pay(ctx, "acls", 1); err != nil {
		return nil, err
	}
	if remote != nil {
		return slices.Clone(s.remoteACLs), nil
	}
	return s.ownACLs(), nil
}

func (s *slowTasks) ownACLs() []validate.ACL {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.acls)
}

func (s *slowTasks) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	if err := s.pay(ctx, "alter acls", len(create)+len(remove)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acls = slices.DeleteFunc(append(s.acls, create...), func(a validate.ACL) bool { return slices.Contains(remove, a) })
	return nil
}

// commitGroups gives so many groups an offset in each partition of a topic, and sets its retention to as many days.
func (s *copying) commitGroups(topic string, groups int, offset int64) {
	s.change(topic, func(t *fakeplane.Topic) {
		t.AlterConfigs(map[string]*string{"retention.ms": new(fmt.Sprint(offset * 86_400_000))})
		for g := range groups {
			for p := range t.Partitions {
				t.Commit(host.GroupOffset{Group: fmt.Sprint("g", g), Topic: topic, Partition: p, Offset: offset})
			}
		}
	})
}

// countCommits returns how many commits for a topic are at an offset or beyond.
func (s *copying) countCommits(topic string, offset int64) (n int) {
	s.logs.Lock()
	defer s.logs.Unlock()
	for _, o := range s.logs.OffsetsOf(func(string) bool { return true }) {
		if o.Topic == topic && o.Offset >= offset {
			n++
		}
	}
	return n
}

// isSynced reports whether a topic with one partition has the result of commitGroups.
func (s *copying) isSynced(topic string, groups int, offset int64) (is bool) {
	s.must(s.edit(topic, func(t *fakeplane.Topic) { is = t.Configs["retention.ms"] == fmt.Sprint(offset*86_400_000) })())
	return is && s.countCommits(topic, offset) == groups
}

// All offsets need 6.4 seconds, and the consumers keep committing.
func TestEveryGroupGetsItsOffsetsOnADisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const groups, partitions = 40, 32
		east, west := newCopying(t, func(_, west *copying) {
			newSlowTasks(west, map[string]callCost{"commit": {unit: 5 * time.Millisecond}})
		}, syncAllGroups...)
		for p := range partitions {
			east.fill("t", p, 20, 100)
		}
		west.createMirrors("t")

		for n := range int64(40) {
			east.commitGroups("t", groups, min(n+1, 20))
			time.Sleep(5 * time.Second)
			west.must(west.health())
			if want := min(n-10, 20); want > 0 && west.countCommits("t", want) != groups*partitions {
				t.Fatalf("only %d offsets have reached %d after 55 seconds", west.countCommits("t", want), want)
			}
		}
	})
}

// Each call of the logs, the sources and the tasks gets a drawn cost, with which one unit of work fits into its limit.
func TestSlowWorkEnds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testsize.Of(1, 40)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { checkSlowWorkEnds(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

// drawCostsOfLog returns the durations of the methods of a log. Another cluster's read includes a Read and two calls of
// Describe.
func drawCostsOfLog(r *rand.Rand) map[string]time.Duration {
	costs := map[string]time.Duration{"Describe": drawBelow(r, 2*time.Second), "State": drawBelow(r, 2*time.Second)}
	for _, method := range []string{"Read", "Append", "Grow", "Trim", "Cut", "SaveState", "LowerOffsets"} {
		costs[method] = drawBelow(r, 10*time.Second)
	}
	return costs
}

func drawBelow(r *rand.Rand, limit time.Duration) time.Duration {
	return time.Duration(r.Int64N(int64(limit)))
}

func drawCostsOfTasks(r *rand.Rand, describe time.Duration) map[string]callCost {
	costs := map[string]callCost{}
	for _, call := range slices.Concat(readsOfTasks, writesOfTasks) {
		limit := time.Minute
		if slices.Contains(writesOfTasks, call) {
			limit = 5 * time.Second
		}
		ofOne := r.Int64N(int64(limit - describe))
		unit := r.Int64N(ofOne + 1)
		costs[call] = callCost{call: time.Duration(ofOne - unit), unit: time.Duration(unit)}
	}
	return costs
}

func checkSlowWorkEnds(t *testing.T, r *rand.Rand) {
	ofLog, describe, read := drawCostsOfLog(r), drawBelow(r, 25*time.Second), drawBelow(r, 15*time.Second)
	t.Logf("the logs need %v, a description %v, and a read %v", ofLog, describe, read)
	costs, groups, acls := drawCostsOfTasks(r, ofLog["Describe"]), 1+r.IntN(8), 1+r.IntN(30)
	verbs := map[string]link.Verb{"a": link.Promote, "b": link.Promote, "c": link.ReverseAndStart, "d": link.Failover}
	topics := slices.Sorted(maps.Keys(verbs))
	var tasks *slowTasks
	east, west := newCopying(t, func(east, west *copying) {
		east.line.slowDown(describe, 0, read)
		west.line.slowDown(describe, 0, read)
		tasks = newSlowTasks(west, costs)
		for i := range acls {
			tasks.remoteACLs = append(tasks.remoteACLs, validate.ACL{
				ResourceType: "TOPIC", PatternType: "LITERAL", Name: fmt.Sprint("t", i), Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW",
			})
		}
	}, slices.Concat(autoCreateAll, syncAllGroups, syncACLsOfAnn)...)
	await := func(what string, holds func() bool) {
		t.Helper()
		for began := time.Now(); !holds(); time.Sleep(10 * time.Second) {
			if time.Since(began) > 2*time.Hour {
				t.Fatalf("%s: not within two hours, with the costs %v; the health is %v and %v", what, costs, west.health(), east.health())
			}
		}
	}

	for _, topic := range append(topics, "early") {
		east.fill(topic, 0, 3, 100)
		east.commitGroups(topic, groups, 1)
	}
	west.createMirrors("early")
	west.alter(link.Promote, "early") // its Drain waits for the first configs
	for _, s := range []*copying{east, west} {
		s.setHook(func(ctx context.Context, method, _ string) error { return wait(ctx, ofLog[method]) })
	}
	await("early is promoted", func() bool {
		return west.mirror("early").Status == link.MirrorStopped && west.isSynced("early", groups, 1)
	})
	west.must(west.Delete(t.Context(), "early", west.edit("early", (*fakeplane.Topic).Delete))) // a STOPPED topic holds all ACLs
	await("the ACLs are copied", func() bool { return len(tasks.ownACLs()) == acls })
	for _, topic := range topics {
		await(topic+" is copied", func() bool { return west.end(topic, 0) == 3 && west.isSynced(topic, groups, 1) })
	}

	for _, topic := range topics {
		east.commitGroups(topic, groups, 2)
		west.alter(verbs[topic], topic)
	}
	for _, topic := range topics {
		await(topic+" stops", func() bool { return west.mirror(topic).Status == link.MirrorStopped })
		if verbs[topic] != link.Failover && !west.isSynced(topic, groups, 2) {
			t.Errorf("%s has stopped without its last configs or offsets, with the costs %v", topic, costs)
		}
	}

	east.produce("d", 0, "lost")
	east.alter(link.TruncateAndRestore, "d")
	for _, topic := range []string{"c", "d"} {
		west.produce(topic, 0, "new", "newer")
		await(topic+" is copied back", func() bool { return slices.Equal(east.logs.Values(topic, 0), west.logs.Values(topic, 0)) })
	}
}

func TestATaskNamesTheLimitThatOneUnitMisses(t *testing.T) {
	t.Parallel()
	for call, c := range map[string]struct {
		task link.TaskName
		want string
	}{
		"configs":       {link.TaskTopicConfigsSync, "within 1m0s; if it is that slow, raise host.Options.Timeout"},
		"offsets":       {link.TaskConsumerOffsetSync, "within 1m0s; if it is that slow, raise host.Options.Timeout"},
		"alter configs": {link.TaskTopicConfigsSync, "within 5s; no option raises that limit"},
		"commit":        {link.TaskConsumerOffsetSync, "within 5s; no option raises that limit"},
	} {
		if !testsize.Full() && c.task != link.TaskConsumerOffsetSync {
			continue
		}
		t.Run(call, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var tasks *slowTasks
				east, west := newCopying(t, func(_, west *copying) { tasks = newSlowTasks(west, nil) }, syncAllGroups...)
				east.fill("t", 0, 3, 100)
				west.createMirrors("t")
				time.Sleep(time.Minute)

				tasks.costs.Store(&map[string]callCost{call: {unit: 61 * time.Second}})
				east.commitGroups("t", 3, 1)
				time.Sleep(5 * time.Minute)
				l, err := west.host.Cluster().GetLink(asAdmin(t.Context()), "dr")
				west.must(err)
				if got := l.Tasks[slices.Index(link.TaskNames(), c.task)].Message; !strings.Contains(got, c.want) {
					t.Errorf("the task shows %q, want %q", got, c.want)
				}

				west.alter(link.Promote, "t")
				time.Sleep(5 * time.Minute)
				if got := west.mirror("t").Reason.ErrorMessage; !strings.Contains(got, c.want) {
					t.Errorf("the promotion shows %q, want %q", got, c.want)
				}
			})
		})
	}
}

func TestATopicThatHangsHoldsUpNoTaskOfOthers(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		cluster, method string
		// within has the period of 30 seconds, and the limit of the calls that find the hang.
		within time.Duration
	}{{"west", "Append", 45 * time.Second}, {"west", "WriteTask", time.Minute}, {"west", "Describe", 100 * time.Second}, {"east", "Describe", 100 * time.Second}} {
		if !testsize.Includes(i, 3) {
			continue
		}
		bothHangs(t, c.cluster+"/"+c.method, func(t *testing.T, isDeaf bool) {
			east, west := newCopying(t, func(_, west *copying) { newSlowTasks(west, nil) }, syncAllGroups...)
			good, all := []string{"a", "z"}, []string{"a", "t1", "t2", "z"}
			for _, topic := range all {
				east.fill(topic, 0, 9, 100)
			}
			west.createMirrors(all...)
			time.Sleep(45 * time.Second)
			for _, topic := range all {
				east.commitGroups(topic, 3, 1)
			}

			h := newHang(t, isDeaf)
			map[string]*copying{"east": east, "west": west}[c.cluster].setHook(h.in(c.method))
			if c.method == "Append" {
				east.produce("t1", 0, "b")
			}
			for offset := range int64(testsize.Of(2, 3)) {
				for _, topic := range good {
					east.commitGroups(topic, 3, offset+1)
				}
				west.await("the others are synced", c.within, func() bool { return west.isSynced("a", 3, offset+1) && west.isSynced("z", 3, offset+1) })
			}
			for _, f := range west.host.Monitor().Status().Failures {
				if slices.Contains(good, f.Topic) {
					t.Errorf("the health has %+v", f)
				}
			}
			if waiting := h.waiting.Load(); waiting > 8 {
				t.Errorf("%d calls wait", waiting)
			}

			west.alter(link.Promote, "a")
			west.alter(link.Failover, "z")
			for _, topic := range good {
				west.awaitStatus(topic, link.MirrorStopped, 15*time.Second)
			}
			h.end()
			west.await("all is well", 2*time.Minute, func() bool { return west.isSynced("t1", 3, 1) && west.isSynced("t2", 3, 1) && west.health() == nil })
		})
	}
}

// A commit for t and z hangs in t. When it goes on, z has newer offsets.
func TestAWriteThatWasLeftChangesNoOtherTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { newSlowTasks(west, nil) }, syncAllGroups...)
		for _, topic := range []string{"t", "z"} {
			east.fill(topic, 0, 9, 100)
			east.commitGroups(topic, 0, 1)
			west.createMirrors(topic)
		}
		time.Sleep(10 * time.Second)
		h := newHang(t, true)
		west.setHook(h.in("WriteTask"))
		east.commitGroups("t", 1, 1)
		east.commitGroups("z", 1, 1)
		west.await("the commit hangs", time.Minute, func() bool { return h.waiting.Load() == 1 })
		west.alter(link.Failover, "t")
		east.commitGroups("z", 1, 2)
		west.await("z is synced", time.Minute, func() bool { return west.isSynced("z", 1, 2) })
		west.awaitStatus("t", link.MirrorPendingStopped, 0)

		h.end()
		west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
		if !west.isSynced("z", 1, 2) {
			t.Error("the late commit has set z back")
		}
	})
}

func TestALastSyncOnASlowLog(t *testing.T) {
	promote := func(t *testing.T, slow string, lasts time.Duration) (west *copying) {
		east, west := newCopying(t, func(_, west *copying) { newSlowTasks(west, nil) }, syncAllGroups...)
		east.fill("t", 0, 3, 100)
		west.createMirrors("t")
		time.Sleep(12 * time.Second)
		west.setHook(func(ctx context.Context, method, _ string) error {
			return wait(ctx, map[string]time.Duration{slow: lasts}[method])
		})
		east.commitGroups("t", 1, 1)
		west.alter(link.Promote, "t")
		return west
	}

	bubbleRun(t, "a description takes no time of a write", func(t *testing.T) {
		promote(t, "Describe", 6*time.Second).awaitStatus("t", link.MirrorStopped, 5*time.Minute)
	})
	bubbleRun(t, "a write that always times out stays an alarm", func(t *testing.T) {
		west := promote(t, "WriteTask", time.Hour)
		time.Sleep(time.Minute)
		for range 60 {
			west.wantReason("t", "Copier.WriteTask")
			west.await("an alarm", 0, func() bool { return west.health() != nil })
			time.Sleep(2 * time.Second)
		}
	})
}

func TestANewTopicGetsItsConfigsBesideOneWhoseReadTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { newSlowTasks(west, nil) })
		west.setHook(newHang(t, false).in("ReadConfigs"))
		for _, topic := range []string{"t", "z"} {
			east.produce(topic, 0, "a")
			west.createMirrors(topic)
		}
		west.awaitEnd("z", 0, 1, 10*time.Minute)
	})
}
