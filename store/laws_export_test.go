package store_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// After each call, the export of each cluster can be imported, and the import has the same export. The histories change
// the prefixes of the link, and go on with the topics that have stopped under a former one.
func TestEachExportCanBeImported(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 2000)
	rapid.Check(t, func(t *rapid.T) {
		h := newPrefixHistory(t)
		t.Repeat(map[string]func(*rapid.T){
			"": h.checkExports, "verb": h.alter, "verb 2": h.alter, "mirror": h.mirror, "mirror 2": h.mirror,
			"prefix": h.changePrefix, "step": h.step, "settle": h.settle, "settle 2": h.settle,
		})
	})
}

// prefixHistory begins when b has failed over its mirror p.T, and has removed that prefix. Often a mirrors p.T already.
type prefixHistory struct{ *history }

func newPrefixHistory(t *rapid.T) prefixHistory {
	h := prefixHistory{&history{t: t, World: clustertest.New()}}
	t.Cleanup(h.Close)
	h.opts = store.Options{Keyring: newRing("one")}
	for _, id := range []string{"a", "b"} {
		h.must(second(h.AddCluster(id, &clustertest.ClusterOptions{Store: h.opts})))
	}
	h.must(h.Link(t.Context(), "L", "a", "b", plainLoginWith(secretMark)...))
	h.must(h.CreateTopic("a", "T", 1))
	h.must(h.Produce(t.Context(), "a", "T", 3))

	h.must(h.setPrefix("b", "p."))
	h.must(second(h.Cluster("b").CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)))
	h.settle(t)
	h.must(second(h.Cluster("b").AlterMirror(t.Context(), "L", "p.T", link.Failover, nil)))
	h.settle(t)
	h.must(h.setPrefix("b", ""))
	if !rapid.Bool().Draw(t, "without a way back") {
		h.must(second(h.Cluster("a").CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "p.T"}, nil)))
		h.settle(t)
	}
	return h
}

func (h prefixHistory) setPrefix(id, prefix string) error {
	request := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.prefix", prefix))
	return second(h.Cluster(id).AlterLinkConfigs(h.t.Context(), "L", request, nil))
}

func (h prefixHistory) changePrefix(t *rapid.T) {
	t.Log(h.setPrefix(eitherCluster.Draw(t, "cluster"), rapid.SampledFrom([]string{"", "", "", "p.", "q."}).Draw(t, "prefix")))
}

func (h prefixHistory) mirror(t *rapid.T) {
	request := &link.CreateMirrorRequest{SourceTopicName: rapid.SampledFrom([]string{"p.T", "p.T", "T", "q.T"}).Draw(t, "source")}
	t.Log(second(h.Cluster(eitherCluster.Draw(t, "cluster")).CreateMirror(t.Context(), "L", request, nil)))
}

// alter requests a verb for all mirror topics of a cluster.
func (h prefixHistory) alter(t *rapid.T) {
	c := h.Cluster(eitherCluster.Draw(t, "cluster"))
	verbs := append([]link.Verb{link.ReverseAndStart, link.ReverseAndStart, link.TruncateAndRestore, link.Failover}, link.Verbs()...)
	h.send(c, store.Call{Operation: link.Operation(rapid.SampledFrom(verbs).Draw(t, "verb")), Link: "L", Body: []byte(`{"mirror_topic_name_pattern":".*"}`)})
}

func (h prefixHistory) checkExports(t *rapid.T) {
	h.must(h.Check(t.Context()))
	for _, id := range []string{"a", "b"} {
		l, err := h.Cluster(id).GetLink(t.Context(), "L")
		h.must(err)
		for _, m := range h.mirrors(h.Cluster(id), store.MirrorQuery{}) { // Import accepts such a topic of an earlier version
			if m.State.NeedsLink() && m.Topic != l.Prefix+m.SourceTopic {
				t.Fatalf("topic %s of %s is %s with the source %s and the prefix %q", m.Topic, id, m.Status, m.SourceTopic, l.Prefix)
			}
		}

		imported, err := store.New(id, memstore.New(nil), &h.opts)
		h.must(err)
		exported := h.sealedExport(h.Cluster(id))
		h.must(imported.Import(t.Context(), strings.NewReader(exported)))
		if again := h.sealedExport(imported); again != exported {
			t.Fatalf("the import of %s has another export:\n%s", id, cmp.Diff(exported, again))
		}
	}
}

// afterPrefix returns clusters in which west has failed over its mirror east.orders, and has removed that prefix.
func afterPrefix(t *testing.T) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.SetLinkConfig("west", "dr", "cluster.link.prefix", "east.")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 10)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.Alter("west", "dr", "east.orders", link.Failover)
	w.Settle()
	w.SetLinkConfig("west", "dr", "cluster.link.prefix", "")
	return w
}

// loadedTopic returns the status and the source of east.orders after the import of an export of west.
func loadedTopic(t *testing.T, exported string) string {
	t.Helper()
	loaded, err := store.New("west", memstore.New(nil), nil)
	wantErrorIs(t, err, nil)
	wantErrorIs(t, loaded.Import(t.Context(), strings.NewReader(exported)), nil)
	wantValue(t, "the next export", export(t, loaded, nil), exported)

	m, err := loaded.GetMirror(t.Context(), "dr", "east.orders")
	wantErrorIs(t, err, nil)
	return fmt.Sprint(m.Status, " of ", m.SourceTopic)
}

func TestATopicMirrorsAgainAfterTheRemovalOfItsPrefix(t *testing.T) {
	const topic = "east.orders"
	for name, failBack := range map[string]func(*clustertest.T){
		"by a reversal": func(w *clustertest.T) { w.Alter("east", "dr", topic, link.ReverseAndStart) },
		"by a restore": func(w *clustertest.T) {
			w.Alter("east", "dr", topic, link.Failover)
			w.Settle()
			w.Produce("west", topic, 2)
			w.Alter("west", "dr", topic, link.TruncateAndRestore)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := afterPrefix(t)
			w.Mirror("east", "dr", topic)
			w.Settle()
			failBack(w)
			w.Settle()
			w.Produce("east", topic, 5)
			w.Settle()

			wantValue(t, "the topic", loadedTopic(t, export(t, w.Cluster("west"), nil)), "ACTIVE of east.orders")
			wantValue(t, "west has 15 records", slices.Equal(w.EndOffsets("west", topic), []int64{15}), true)
		})
	}
}

func TestAStoppedTopicKeepsItsSource(t *testing.T) {
	w := afterPrefix(t)
	wantValue(t, "a restore without a source is rejected", second(w.Cluster("west").AlterMirror(t.Context(), "dr", "east.orders", link.TruncateAndRestore, nil)) != nil, true)
	w.Settle()
	wantValue(t, "the topic", loadedTopic(t, export(t, w.Cluster("west"), nil)), "STOPPED of orders")
}

// An earlier version kept the former source at a reversal.
func TestATopicWithTheSourceOfAFormerPrefixIsImported(t *testing.T) {
	w := afterPrefix(t)
	w.Mirror("east", "dr", "east.orders")
	w.Settle()
	w.Alter("east", "dr", "east.orders", link.ReverseAndStart)
	w.Settle()

	exported := strings.Replace(export(t, w.Cluster("west"), nil), `"source":"east.orders"`, `"source":"orders"`, 1)
	wantValue(t, "the topic", loadedTopic(t, exported), "ACTIVE of orders")
}
