package clustertest_test

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A pair and changes of package linktest get no warning, and make a link that works: it copies, no task is in error, and
// a promotion, failover or reversal ends.
func TestADrawnLinkWorks(t *testing.T) {
	testsize.Checks(t, 100)
	testsize.Soak(t, 2000)
	rapid.Check(t, func(t *rapid.T) {
		l := createDrawnLink(t)
		for range rapid.IntRange(0, 3).Draw(t, "changes") {
			l.change(rapid.SampledFrom(l.halves).Draw(t, "half"))
		}
		l.resume()

		// The drawn filters select this topic, and one of these groups.
		w, from, to := l.world, l.source.cluster, l.destination.cluster
		w.CreateTopic(from, "orders", 1)
		mirror := w.Mirror(to, l.name, "orders").Topic
		l.run()
		w.Produce(from, "orders", 5)
		w.CommitOffsets(from, "east-app", "orders", 3)
		w.CommitOffsets(from, "west-app", "orders", 3)
		l.run()
		l.wantEnd(to, mirror, 5)

		verb := rapid.SampledFrom(l.verbs()).Draw(t, "verb")
		if verb == link.ReverseAndStart && l.source.syncsOffsets() && !l.destination.syncsOffsets() {
			if _, err := w.Cluster(to).AlterMirror(t.Context(), l.name, mirror, verb, nil); !errors.Is(err, store.ErrInvalidRequest) {
				t.Fatalf("a reversal that would set the consumers back has the error %v, want a rejection", err)
			}
			w.SetLinkConfig(from, l.name, "consumer.offset.sync.enable", "false") // as the error advises
		}
		w.Alter(to, l.name, mirror, verb)
		l.run()
		if !w.Writable(to, mirror) {
			m, err := w.Cluster(to).GetMirror(t.Context(), l.name, mirror)
			t.Fatalf("after %s, the topic is %s, not writable: %v, %v", verb, m.Status, m.Reason, err)
		}

		syncsOffsets := l.destination.syncsOffsets()
		if groups := w.Groups(to); verb != link.Failover && len(groups) > 0 != syncsOffsets {
			t.Fatalf("after %s, the destination has the groups %v, but the sync is enabled: %t", verb, groups, syncsOffsets)
		}
		if verb == link.ReverseAndStart {
			w.Produce(to, mirror, 2)
			l.run()
			l.wantEnd(from, "orders", 7)
		}
		w.Check()
	})
}

// drawnLink is a link of package linktest between two simulated clusters.
type drawnLink struct {
	t     *rapid.T
	world *clustertest.T
	name  string
	// halves are in the order of their creation. They lack the source if that has no request.
	halves              []*drawnHalf
	source, destination *drawnHalf
}

type drawnHalf struct {
	cluster string
	request *link.CreateRequest // with the changes
}

func (h *drawnHalf) syncsOffsets() bool {
	return fsm.DeriveTaskFacts(link.TaskConsumerOffsetSync, h.request.Configs).Has(fsm.Enabled)
}

func createDrawnLink(t *rapid.T) *drawnLink {
	pair := linktest.Pair().Draw(t, "pair")
	a, b := &drawnHalf{pair.ClusterA, pair.A}, &drawnHalf{pair.ClusterB, pair.B}
	l := &drawnLink{t: t, world: clustertest.NewT(t), name: pair.Name, halves: []*drawnHalf{a, b}, destination: a, source: b}
	if pair.Shape == linktest.SourceInitiated {
		l.destination, l.source = b, a
	}
	for _, h := range l.halves {
		l.world.AddCluster(h.cluster, &clustertest.ClusterOptions{AnyAddress: true}) // a change may draw another address
	}

	switch {
	case pair.B == nil:
		l.halves = l.halves[:1]
	case pair.B.ConnectionMode() == link.ConnectionInbound:
		slices.Reverse(l.halves)
	}
	id := ""
	for _, h := range l.halves {
		if h.request.ClusterLinkID != "" && id != "" {
			h.request.ClusterLinkID = id
		}
		created, err := l.world.Cluster(h.cluster).CreateLink(t.Context(), l.name, h.request, nil)
		l.wantNoWarning(created, err)
		id = created.ID.String()
	}
	return l
}

func (l *drawnLink) change(h *drawnHalf) {
	change := linktest.Changes(h.request).Draw(l.t, "change")
	l.wantNoWarning(l.world.Cluster(h.cluster).AlterLinkConfigs(l.t.Context(), l.name, change, nil))
	h.request.Configs = validate.ApplyChanges(h.request.Configs, change.Changes)
}

func (l *drawnLink) wantNoWarning(result store.LinkResult, err error) {
	if err != nil || len(warningCodes(result.Problems)) > 0 {
		l.t.Fatalf("the request has the error %v and the problems %v, want only infos", err, result.Problems)
	}
}

// resume resumes the halves that are paused.
func (l *drawnLink) resume() {
	for _, h := range l.halves {
		if fsm.HalfConfigOf(h.request.Configs).Paused {
			l.world.SetLinkConfig(h.cluster, l.name, "cluster.link.paused", "false")
		}
	}
}

// run makes a few steps, after which no task may be in error. Settle would wait out the longest drawn period.
func (l *drawnLink) run() {
	for range 4 {
		l.world.Step()
	}

	for _, h := range l.halves {
		stored, err := l.world.Cluster(h.cluster).GetLink(l.t.Context(), l.name)
		if err != nil {
			l.t.Fatal(err)
		}
		for _, task := range stored.TaskList() {
			if task.State == link.TaskInError {
				l.t.Fatalf("%s of %s is in error: %v", task.TaskName, h.cluster, task.Errors)
			}
		}
	}
}

// verbs returns the verbs that can make the mirror topic writable. A reversal needs a bidirectional link without a prefix.
func (l *drawnLink) verbs() []link.Verb {
	forbidsReversal := func(h *drawnHalf) bool {
		config := fsm.HalfConfigOf(h.request.Configs)
		return config.Mode != link.ModeBidirectional || config.Prefix != ""
	}
	if slices.ContainsFunc(l.halves, forbidsReversal) {
		return []link.Verb{link.Promote, link.Failover}
	}
	return []link.Verb{link.Promote, link.Failover, link.ReverseAndStart}
}

func (l *drawnLink) wantEnd(cluster, topic string, want int64) {
	if ends := l.world.EndOffsets(cluster, topic); !slices.Equal(ends, []int64{want}) {
		l.t.Fatalf("%s of %s ends at %v, want %d", topic, cluster, ends, want)
	}
}
