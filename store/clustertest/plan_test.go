package clustertest_test

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// plannedTopic is the topic orders on two clusters with the bidirectional link dr.
type plannedTopic struct {
	*clustertest.T
	t rapid.TB
}

// operate does what an operator does for an event, and returns the cluster's refusal.
func (p plannedTopic) operate(cluster string, e fsm.Event) (err error) {
	ctx := context.Background()
	switch e {
	case fsm.EventCreate:
		_, err = p.Cluster(cluster).CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	case fsm.EventDeleteTopic:
		err = p.World.DeleteTopic(ctx, cluster, "orders")
	default:
		_, err = p.Cluster(cluster).AlterMirror(ctx, "dr", "orders", link.Verb(e), nil)
	}
	return err
}

func (p plannedTopic) state(cluster string) fsm.MirrorState {
	ctx, c := context.Background(), p.Cluster(cluster)
	m, err := c.GetMirror(ctx, "dr", "orders")
	if err == nil {
		return m.State
	}
	if !errors.Is(err, store.ErrMirrorNotFound) && !errors.Is(err, store.ErrLinkNotFound) {
		p.t.Fatal(err)
	}

	l, err := p.Cluster("west").GetLink(ctx, "dr") // east has no half of a one-way link
	if err != nil {
		p.t.Fatal(err)
	}
	topic, err := c.PeerTopic(ctx, l.ID, "orders")
	if err != nil {
		p.t.Fatal(err)
	}
	return fsm.MirrorState{Status: topic.Status, Sequence: topic.Sequence, Attempt: topic.HighSequence}
}

// produce writes a record to each topic that accepts one, and lets mirror topics copy it.
func (p plannedTopic) produce(clusters []string) {
	for _, cluster := range clusters {
		if fsm.Writable(p.state(cluster).Status) {
			p.Produce(cluster, "orders", 1)
		}
	}
	p.Settle()
}

// beingTheSourceCostsThePeer reports whether the plan that makes the local topic the source loses records of the peer.
func beingTheSourceCostsThePeer(from fsm.TopicPair, conditions fsm.Conditions) bool {
	steps, err := fsm.Plan(from, fsm.GoalSource, conditions)
	return err == nil && slices.ContainsFunc(steps, func(s fsm.PlanStep) bool { return s.Side == fsm.Peer && s.LosesRecords })
}

// Under every policy, and after any history, the clusters accept the steps of a plan and reach its goal.
func TestPlansReachTheirGoal(t *testing.T) {
	testsize.Soak(t, 10000)
	events := []fsm.Event{fsm.EventCreate, fsm.EventDeleteTopic}
	for _, verb := range link.Verbs() {
		events = append(events, fsm.Event(verb))
	}

	// Hosts wait in real time unless they are in a bubble; see package bubble for the single processor.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	check := func(t *rapid.T) {
		policy := fsm.Policy{
			MidReverseFailover: fsm.MidReverse(rapid.IntRange(0, 2).Draw(t, "mid-reverse")),
			RepeatIsError:      rapid.Bool().Draw(t, "repeat is an error"),
			AwaitFence:         rapid.Bool().Draw(t, "await fence"),
			Strict:             rapid.Bool().Draw(t, "strict"),
		}
		options := &clustertest.ClusterOptions{Store: store.Options{Policy: policy}}
		if policy.AwaitFence {
			options.Store.Host = "host"
		}
		w := plannedTopic{clustertest.New().For(t), t}
		defer w.Close()
		clusters := rapid.Permutation([]string{"east", "west"}).Draw(t, "local and peer")
		w.AddCluster("east", options)
		w.AddCluster("west", options)
		conditions := fsm.Conditions{Policy: policy, AcceptLoss: true}
		if rapid.IntRange(0, 3).Draw(t, "kind of link") == 3 {
			w.Link("dr", "east", "west", "link.mode", "DESTINATION")
			conditions.Never, clusters = fsm.Bidirectional, []string{"west", "east"}
		} else {
			w.Link("dr", "east", "west")
		}
		w.CreateTopic("east", "orders", 1)
		w.Produce("east", "orders", 3)
		w.Mirror("west", "dr", "orders")
		w.Settle()

		for range rapid.IntRange(0, 8).Draw(t, "length of the history") {
			event := rapid.SampledFrom(events).Draw(t, "event")
			for _, cluster := range rapid.Permutation(clusters).Draw(t, "clusters to try") {
				if w.operate(cluster, event) == nil {
					break
				}
			}
			if rapid.IntRange(0, 3).Draw(t, "pace") < 3 {
				w.Settle()
				w.produce(clusters)
			}
		}

		for range rapid.IntRange(0, 3).Draw(t, "steps of pending verbs") {
			w.Step()
		}

		lasting := append(fsm.Goals()[:4], "PAUSED", "STOPPED")
		goal := rapid.SampledFrom(lasting).Draw(t, "goal")
		plan := func() (fsm.TopicPair, []fsm.PlanStep, error) {
			pair := fsm.TopicPair{Local: w.state(clusters[0]), Peer: w.state(clusters[1])}
			steps, err := fsm.Plan(pair, goal, conditions)
			return pair, steps, err
		}
		from, steps, err := plan()
		if err != nil {
			if conditions.Never != 0 {
				return // a one-way link can't reach every goal
			}
			if !fsm.Writable(from.Local.Status) && !fsm.Writable(from.Peer.Status) {
				return // no topic with records is left, or the strict policy rejects its failover
			}
			if goal == "STOPPED" && beingTheSourceCostsThePeer(from, conditions) {
				return // only a goal that makes a topic a mirror may cost records of the peer
			}
			t.Fatal(err)
		}

		for _, s := range steps {
			cluster := clusters[0]
			if s.Side == fsm.Peer {
				cluster = clusters[1]
			}
			if s.Wait {
				w.Settle()
				continue
			}
			if err := w.operate(cluster, s.Event); err != nil {
				t.Fatalf("from %+v: %s: %v\nplan: %v", from, s, err, steps)
			}
		}
		// The goal must also last, unless the topic was there already and the peer is about to fence it.
		if len(steps) > 0 || from.Peer.Status != link.MirrorPendingSynchronize {
			w.Settle()
			w.produce(clusters)
		}
		if end, left, err := plan(); err != nil || len(left) > 0 {
			t.Fatalf("from %+v to %+v, which is not %s: %v\nplan: %v", from, end, goal, err, steps)
		}
		w.Check()
	}
	rapid.Check(t, func(t *rapid.T) { rapid.SyncTest(t, check) })
}

// A healthy reversal ends by itself, so a plan from any statuses that the API shows meanwhile only waits.
func TestPlansOnlyWaitForAHealthyReversal(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 10)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	onlyWaits := func(local, peer link.MirrorStatus, goal fsm.Goal) {
		for _, c := range []fsm.Conditions{{}, {NoDeletion: true}, {AcceptLoss: true}, {Policy: fsm.SafePolicy()}} {
			steps, err := fsm.Plan(fsm.LikelyPair(local, peer), goal, c)
			if err != nil || slices.ContainsFunc(steps, func(s fsm.PlanStep) bool { return !s.Wait }) {
				t.Errorf("%s:%s to %s with %+v: %v, %v; want only waits", local, peer, goal, c, steps, err)
			}
		}
	}
	seen := map[string]bool{}
	for _, roles := range [][2]string{{"west", "east"}, {"east", "west"}} {
		w.Alter(roles[0], "dr", "orders", link.ReverseAndStart)
		for range 20 {
			mirror, source := plannedTopic{w, t}.state(roles[0]).Status, plannedTopic{w, t}.state(roles[1]).Status
			seen[string(mirror+":"+source)] = true
			onlyWaits(mirror, source, fsm.GoalSource)
			onlyWaits(source, mirror, fsm.GoalMirror)
			w.Step()
		}
	}

	for _, pair := range []string{"PENDING_SYNCHRONIZE:REGULAR", "PENDING_SYNCHRONIZE:STOPPED", "PENDING_STOPPED:PENDING_MIRROR", "STOPPED:ACTIVE"} {
		if !seen[pair] {
			t.Errorf("the reversals passed through %v, want %s too", seen, pair)
		}
	}
}
