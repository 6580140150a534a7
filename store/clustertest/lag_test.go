package clustertest_test

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// lagging is a world in which west mirrors orders, of two partitions, from east.
func lagging(t *testing.T, b kv.Backend) (*clustertest.World, *store.Cluster) {
	t.Helper()
	w := clustertest.NewOn(b).For(t, "east", "west")
	w.Link("L", "east", "west", "link.mode", "DESTINATION")
	w.CreateTopic("east", "orders", 2)
	w.Produce("east", "orders", 5)
	w.Mirror("west", "L", "orders")
	return w.World, w.Cluster("west")
}

// The lag is what the source has and the mirror has not, and a tool that waits
// for it to become 0 waits for the records.
func TestLags(t *testing.T) {
	w, west := lagging(t, memstore.New(nil))
	w.SetFetchMax(2)
	show := func() []link.MirrorLag {
		t.Helper()
		m, err := read[link.MirrorData](t.Context(), west, store.Call{Operation: link.OpGetMirror, Link: "L", Topic: "orders"})
		if err != nil {
			t.Fatal(err)
		}
		return m.MirrorLags
	}
	step := func() {
		t.Helper()
		if _, err := w.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	want := func(want ...link.MirrorLag) {
		t.Helper()
		if got := show(); !slices.Equal(got, want) {
			t.Errorf("lags are %+v, want %+v", got, want)
		}
	}
	want(link.MirrorLag{Partition: 0, Lag: 3, LastSourceFetchOffset: -1}, link.MirrorLag{Partition: 1, Lag: 2, LastSourceFetchOffset: -1})
	step()
	want(link.MirrorLag{Partition: 0, Lag: 1, LastSourceFetchOffset: 2}, link.MirrorLag{Partition: 1, Lag: 0, LastSourceFetchOffset: 2})
	step()
	want(link.MirrorLag{Partition: 0, Lag: 0, LastSourceFetchOffset: 3}, link.MirrorLag{Partition: 1, Lag: 0, LastSourceFetchOffset: 2})
	must(t, w.Produce(t.Context(), "east", "orders", 4))
	last := []link.MirrorLag{{Partition: 0, Lag: 2, LastSourceFetchOffset: 3}, {Partition: 1, Lag: 2, LastSourceFetchOffset: 2}}
	must(t, w.Cut("west", "east")) // nobody has read it until now
	must(t, w.Produce(t.Context(), "east", "orders", 4))
	want(last...)
	if got := w.Partitions("west", "orders"); got[0].Lag != -1 {
		t.Errorf("the lag of a partition is %d, which nobody can see", got[0].Lag)
	}
	_, err := west.AlterMirror(t.Context(), "L", "orders", link.Failover, nil)
	must(t, err)
	step()
	must(t, w.Heal("west", "east"))
	must(t, w.Produce(t.Context(), "west", "orders", 10))
	want(last...) // it has stopped, and has records of its own
	must(t, w.DeleteTopic(t.Context(), "east", "orders"))
	want(last...)
}

// The known lags are in a snapshot: after a restart, a source that can't be reached does not tell them.
func TestLagsInSnapshots(t *testing.T) {
	w, west := lagging(t, memstore.New(nil))
	_, err := w.Settle(t.Context())
	must(t, err)
	must(t, w.Produce(t.Context(), "east", "orders", 4))
	must(t, w.Cut("west", "east"))
	before, err := read[link.MirrorData](t.Context(), west, store.Call{Operation: link.OpGetMirror, Link: "L", Topic: "orders"})
	must(t, err)
	saved, err := w.Snapshot(t.Context())
	must(t, err)
	later := clustertest.NewT(t, "east", "west")
	must(t, later.World.Restore(t.Context(), saved))
	after, err := read[link.MirrorData](t.Context(), later.Cluster("west"), store.Call{Operation: link.OpGetMirror, Link: "L", Topic: "orders"})
	must(t, err)
	if want := (link.MirrorLag{Partition: 0, Lag: 2, LastSourceFetchOffset: 3}); before.MirrorLags[0] != want || !slices.Equal(after.MirrorLags, before.MirrorLags) {
		t.Errorf("lags are %+v, and %+v after a restart; the first is %+v", before.MirrorLags, after.MirrorLags, want)
	}
}

// A source that is deleted or unreadable leaves the last known lags.
func TestLagsOfLostSources(t *testing.T) {
	for name, lose := range map[string]func(w *clustertest.T){
		"deleted":    func(w *clustertest.T) { w.DeleteTopic("east", "orders") },
		"unreadable": func(w *clustertest.T) { w.SetReadable("east", "orders", false) },
		"crashed":    func(w *clustertest.T) { w.Crash("east") },
		"refused":    func(w *clustertest.T) { w.SetRefused("west", "east", true) },
		"recreated":  func(w *clustertest.T) { w.DeleteTopic("east", "orders"); w.CreateTopic("east", "orders", 1) },
		"smaller":    func(w *clustertest.T) { w.SetPartitions("east", "orders", 1) },
		"moved":      func(w *clustertest.T) { w.AddCluster("other", nil); w.MoveAddress("east.example.com:9092", "other") },
	} {
		w := mirrored(t)
		w.Produce("east", "orders", 3)
		lose(w)
		m, err := read[link.MirrorData](t.Context(), w.Cluster("west"), store.Call{Operation: link.OpGetMirror, Link: "dr", Topic: "orders"})
		if err != nil || len(m.MirrorLags) != 2 || m.MirrorLags[0].Lag != 2 || m.MirrorLags[1].Lag != 1 {
			t.Errorf("%s: %+v, %v", name, m.MirrorLags, err)
		}
	}
}

func TestTopics(t *testing.T) {
	w, west := lagging(t, memstore.New(nil))
	if got := w.Topics("west"); !slices.Equal(got, []string{"orders"}) {
		t.Errorf("west has %q", got)
	}
	must(t, w.DeleteTopic(t.Context(), "west", "orders")) // before the first step
	must(t, west.DeleteLink(t.Context(), "L", nil))
	if got := w.Topics("nowhere"); got != nil {
		t.Errorf("nowhere has %q", got)
	}
}

// What a backend holds is there in the world that is made on it next.
func TestNewOn(t *testing.T) {
	b := memstore.New(nil)
	lagging(t, b)
	again := clustertest.NewOn(b)
	west, err := again.AddCluster("west", nil)
	if err != nil {
		t.Fatal(err)
	}
	if m, err := west.GetMirror(t.Context(), "L", "orders"); err != nil || m.Partitions != 2 {
		t.Errorf("%+v, %v", m, err)
	}
}

// A stopped mirror topic of another world begins where it was stopped: its records are
// in that one's memory.
func TestNewOnStoppedMirrors(t *testing.T) {
	b := memstore.New(nil)
	w, west := lagging(t, b)
	_, err := w.Settle(t.Context())
	must(t, err)
	_, err = west.AlterMirror(t.Context(), "L", "orders", link.Failover, nil)
	must(t, err)
	_, err = w.Settle(t.Context())
	must(t, err)
	again := clustertest.NewOn(b)
	_, err = again.AddCluster("west", nil)
	must(t, err)
	for i, p := range again.Partitions("west", "orders") {
		if want := []int64{3, 2}[i]; p.Start != want || p.End != want {
			t.Errorf("partition %d is %+v, want it to begin and end at %d", i, p, want)
		}
	}
	must(t, again.Produce(t.Context(), "west", "orders", 1))
}

// What somebody writes to the backend past the world shows in it with the next step.
func TestWritesPastTheWorld(t *testing.T) {
	b := memstore.New(nil)
	w, _ := lagging(t, b)
	must(t, w.CreateTopic("east", "bills", 1))
	outside, err := store.New("west", b, nil)
	must(t, err)
	w.Record(1000)
	for _, row := range []struct {
		do   func() error
		want []string
	}{
		{func() error { _, err := outside.AlterMirror(t.Context(), "L", "orders", link.Pause, nil); return err }, []string{"orders PAUSED"}},
		{func() error { return seam.Of(outside).TopicDeleted(t.Context(), "orders") }, []string{"orders REGULAR"}},
		{func() error { return outside.DeleteLink(t.Context(), "L", nil) }, []string{" ABSENT"}},
		{func() error {
			_, err := outside.CreateLink(t.Context(), "L", link.NewCreateRequest("bootstrap.servers", "east.example.com:9092"), &store.CreateLinkOptions{SkipRemote: true})
			return err
		}, []string{" ACTIVE"}},
	} {
		before := len(w.Trace().Actions)
		must(t, row.do())
		_, err := w.Step(t.Context())
		must(t, err)
		var got []string
		for _, a := range w.Trace().Actions[before:] {
			if a.What == clustertest.Becomes {
				got = append(got, a.Topic+" "+a.Status)
			}
		}
		if !slices.Equal(got, row.want) {
			t.Errorf("got %q, want %q", got, row.want)
		}
	}
}

// Several callers may let time pass; each step is a whole one.
func TestStepFromSeveralGoroutines(t *testing.T) {
	w, _ := lagging(t, memstore.New(nil))
	start := w.Now()
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() {
			if _, err := w.Step(context.Background()); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	if got := w.Now().Sub(start).Minutes(); got != 8 {
		t.Errorf("%v minutes passed, want 8", got)
	}
	if !w.Prefix("east", "orders", "west", "orders") {
		t.Error("the mirror lacks records")
	}
}
