package clustertest_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// afterFailover returns clusters whose topic orders was mirrored from east to west, and failed over.
func afterFailover(t *testing.T) *clustertest.T {
	t.Helper()
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 2)
	w.Produce("east", "orders", 4)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	w.Alter("west", "dr", "orders", link.Failover)
	w.Settle()
	return w
}

// A failback by mirroring again ends with a mirror of the new topic.
func TestFailBackByMirroringAgain(t *testing.T) {
	for name, failBack := range map[string]func(*clustertest.T){
		"reverse": func(w *clustertest.T) { w.Alter("east", "dr", "orders", link.ReverseAndStart) },
		"restore": func(w *clustertest.T) {
			w.Alter("east", "dr", "orders", link.Promote)
			w.Settle()
			w.Alter("west", "dr", "orders", link.TruncateAndRestore)
		},
		"reverse, after a snapshot": func(w *clustertest.T) {
			w.Restore(w.Snapshot())
			w.Alter("east", "dr", "orders", link.ReverseAndStart)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := afterFailover(t)
			w.DeleteTopic("east", "orders")
			w.Mirror("east", "dr", "orders")
			w.Settle()
			failBack(w)
			w.Settle()
			w.Produce("east", "orders", 2)
			w.Settle()

			want(t, w, link.MirrorStopped, link.MirrorActive)
			if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{3, 3}) {
				t.Errorf("west has the ends %v, want [3 3]", got)
			}
			w.Check()
		})
	}
}

func TestSourceRecreatedBeforeTheFirstFetch(t *testing.T) {
	for name, between := range map[string]func(*clustertest.T){
		"at once":          func(*clustertest.T) {},
		"after a snapshot": func(w *clustertest.T) { w.Restore(w.Snapshot()) },
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.Link("dr", "east", "west")
			w.CreateTopic("east", "orders", 1)
			w.Mirror("west", "dr", "orders")
			w.RecreateTopic("east", "orders")
			between(w)

			w.Eventually("west", "orders", link.MirrorFailed)
			if got := find(t, w, "west").State.Error; got != link.MirrorSourceTopicIDChanged {
				t.Errorf("the error is %s", got)
			}
		})
	}
}

// An imported mirror topic has the id of a topic of other clusters. The test's topic stands for that one.
func TestImportedMirrorFollowsItsFirstSource(t *testing.T) {
	var export bytes.Buffer
	must(t, mirrored(t).Cluster("west").Export(t.Context(), &export, nil))
	w := clustertest.NewT(t, "east", "west")
	w.CreateTopic("east", "takes-the-first-id", 1)
	w.CreateTopic("east", "orders", 2)
	err := w.Cluster("west").Import(t.Context(), &export)
	must(t, err)

	w.Settle()
	w.Restore(w.Snapshot())
	w.Settle()
	if got := find(t, w, "west"); got.Status != link.MirrorActive {
		t.Fatalf("it is %s: %s", got.Status, got.State.Error)
	}

	w.RecreateTopic("east", "orders")
	w.Eventually("west", "orders", link.MirrorFailed)
}

// A dry run has the lags that the request itself has: the confluent command prints one row for each.
func TestDryRunHasLags(t *testing.T) {
	restore := func(t *testing.T, w *clustertest.T, cluster, dry string) []link.MirrorLag {
		t.Helper()
		list, err := read[link.List[link.AlterMirrorData]](t.Context(), w.Cluster(cluster), store.Call{
			Operation: link.Operation(link.TruncateAndRestore), Link: "dr",
			Query: map[string][]string{"validate_only": {dry}}, Body: []byte(`{"mirror_topic_names":["orders"]}`),
		})
		if err != nil || list.Data[0].Failed() {
			t.Fatalf("%+v, %v", list, err)
		}
		return list.Data[0].MirrorLags
	}
	check := func(t *testing.T, w *clustertest.T, cluster string, want [][3]int64) {
		t.Helper()
		for _, dry := range []string{"true", "false"} {
			var got [][3]int64
			for _, l := range restore(t, w, cluster, dry) {
				got = append(got, [3]int64{int64(l.Partition), l.Lag, l.LastSourceFetchOffset})
			}
			if !slices.Equal(got, want) {
				t.Errorf("validate_only=%s: partition, lag and offset are %v, want %v", dry, got, want)
			}
		}
	}
	t.Run("an ordinary topic", func(t *testing.T) {
		w := afterFailover(t)
		w.Produce("east", "orders", 6)
		check(t, w, "east", [][3]int64{{0, 0, 5}, {1, 0, 5}})
	})
	t.Run("a stopped mirror topic", func(t *testing.T) {
		w := afterFailover(t)
		w.Alter("east", "dr", "orders", link.TruncateAndRestore)
		w.Settle()
		w.Alter("east", "dr", "orders", link.Failover)
		w.Settle()
		w.Produce("east", "orders", 3)
		check(t, w, "west", [][3]int64{{0, 2, 2}, {1, 1, 2}})
	})
}
