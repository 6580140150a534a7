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
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/validate"
)

// callCost is the time of a call of a task: once for the call, and once for each offset, group, topic or ACL in it.
type callCost struct{ call, unit time.Duration }

// slowTasks has all four tasks of a server on a Copier. A call that runs out of time does nothing.
type slowTasks struct {
	fakeplane.Admin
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
	s := &slowTasks{Admin: fakeplane.Admin{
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
			return of.source.Load().WriteTask(ctx, topic, of.edit(topic, edit))
		},
	}}
	s.costs.Store(&costs)
	of.tasks = &host.Tasks{SourceTopics: s.sourceTopics, Offsets: s, PartitionOffsets: s.partitionOffsets, ACLs: s}
	of.tasks.SetConfigs(s.ReadConfigs, s.AlterTopicConfigs)
	return s
}

func (s *slowTasks) pay(ctx context.Context, call string, units int) error {
	cost := (*s.costs.Load())[call]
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
	bubble.Test(t, func(t *testing.T) {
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

// Each call of a task gets a drawn cost, with which one unit fits into its limit.
func TestSlowTasksEnd(t *testing.T) {
	for seed := range uint64(testsize.Of(1, 40)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) { checkSlowTasksEnd(t, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func drawCostsOfTasks(r *rand.Rand) map[string]callCost {
	costs := map[string]callCost{}
	for _, call := range slices.Concat(readsOfTasks, writesOfTasks) {
		limit := time.Minute
		if slices.Contains(writesOfTasks, call) {
			limit = 5 * time.Second
		}
		ofOne := r.Int64N(int64(limit))
		unit := r.Int64N(ofOne + 1)
		costs[call] = callCost{call: time.Duration(ofOne - unit), unit: time.Duration(unit)}
	}
	return costs
}

func checkSlowTasksEnd(t *testing.T, r *rand.Rand) {
	costs, groups, acls := drawCostsOfTasks(r), 1+r.IntN(8), 1+r.IntN(30)
	verbs := map[string]link.Verb{"a": link.Promote, "b": link.Promote, "c": link.ReverseAndStart, "d": link.Failover}
	topics := slices.Sorted(maps.Keys(verbs))
	var tasks *slowTasks
	east, west := newCopying(t, func(_, west *copying) {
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
				t.Fatalf("%s: not within two hours, with the costs %v; the health is %v", what, costs, west.health())
			}
		}
	}

	for _, topic := range append(topics, "early") {
		east.fill(topic, 0, 3, 100)
		east.commitGroups(topic, groups, 1)
	}
	west.createMirrors("early")
	west.alter(link.Promote, "early") // its Drain waits for the first configs
	await("early is promoted", func() bool {
		return west.mirror("early").Status == link.MirrorStopped && west.isSynced("early", groups, 1)
	})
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
}

func TestATaskNamesTheLimitThatOneUnitMisses(t *testing.T) {
	for call, c := range map[string]struct {
		task link.TaskName
		want string
	}{
		"configs":       {link.TaskTopicConfigsSync, "within 1m0s; if it is that slow, raise host.Options.Timeout"},
		"offsets":       {link.TaskConsumerOffsetSync, "within 1m0s; if it is that slow, raise host.Options.Timeout"},
		"alter configs": {link.TaskTopicConfigsSync, "within 5s; no option raises that limit"},
		"commit":        {link.TaskConsumerOffsetSync, "within 5s; no option raises that limit"},
	} {
		t.Run(call, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var tasks *slowTasks
				east, west := newCopying(t, func(_, west *copying) { tasks = newSlowTasks(west, nil) }, syncAllGroups...)
				east.fill("t", 0, 3, 100)
				west.createMirrors("t")
				time.Sleep(time.Minute)

				tasks.costs.Store(&map[string]callCost{call: {unit: 61 * time.Second}})
				east.commitGroups("t", 3, 1)
				time.Sleep(5 * time.Minute)
				l, err := west.host.Cluster().GetLink(t.Context(), "dr")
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
