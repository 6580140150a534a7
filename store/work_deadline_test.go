package store_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// timed is a cluster with a clock of its own and the topics T0, T1, … of b as
// mirrors of the link L.
func timed(t testing.TB, topics int, configs ...string) (c *store.Cluster, now *time.Time) {
	t.Helper()
	w := newWorld(t, nil)
	clock := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	c, _ = standalone(t, store.Options{Now: func() time.Time { return clock }}, w.b)
	w.link(c, "L", fromB(configs...))
	for i := range topics {
		w.must(w.sim.CreateTopic("b", fmt.Sprint("T", i), 1))
		_, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", i)}, nil)
		w.must(err)
	}
	return c, &clock
}

func tick(t testing.TB, c *store.Cluster, now time.Time, failed int) seam.TickResult {
	t.Helper()
	r, err := seam.Of(c).Tick(t.Context(), now)
	if err != nil || r.Failed != failed {
		t.Fatalf("at %s: %+v and %v, want %d failed", now, r, err, failed)
	}
	return r
}

func missing(t testing.TB, c *store.Cluster, topic string) store.Mirror {
	t.Helper()
	m, err := seam.Of(c).SourceMissing(t.Context(), "L", topic, nil)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestMissingSource(t *testing.T) {
	c, now := timed(t, 3)
	if next := tick(t, c, *now, 0).Next; !next.IsZero() {
		t.Errorf("nothing is missing, but %s is due", next)
	}
	first := missing(t, c, "T0")
	*now = now.Add(time.Minute)
	if again := missing(t, c, "T0"); again.Revision != first.Revision {
		t.Error("saying it again wrote the mirror")
	}
	missing(t, c, "T1")
	if next := tick(t, c, *now, 0).Next; !next.Equal(now.Add(4 * time.Minute)) {
		t.Errorf("the next is due at %s", next)
	}
	if _, err := seam.Of(c).Report(t.Context(), "L", "T1", fsm.MirrorEvent{Name: fsm.EventSourceBack}, nil); err != nil {
		t.Fatal(err)
	}
	tick(t, c, now.Add(4*time.Minute-time.Millisecond), 0)
	tick(t, c, now.Add(4*time.Minute), 1)
	tick(t, c, now.Add(time.Hour), 0)
	for topic, want := range map[string]link.MirrorStatus{"T0": link.MirrorFailed, "T1": link.MirrorActive} {
		m, err := c.GetMirror(t.Context(), "L", topic)
		if err != nil || m.Status != want || want == link.MirrorFailed && m.State.Error != link.MirrorSourceTopicMayBeDeleted {
			t.Errorf("%s: %+v, %v", topic, m, err)
		}
	}
	if _, err := c.CreateLink(t.Context(), "M", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := seam.Of(c).SourceMissing(t.Context(), "M", "T0", nil); !errors.Is(err, store.ErrMirrorNotFound) {
		t.Errorf("another link's topic: %v", err)
	}
	if _, err := seam.Of(c).SourceMissing(t.Context(), "L", "none", nil); !errors.Is(err, store.ErrMirrorNotFound) {
		t.Error(err)
	}
	if m := missing(t, c, "T0"); m.Status != link.MirrorFailed {
		t.Errorf("a failed mirror became %s", m.Status)
	}
}

// Each source that is missing has one deadline in the store, wherever it moves, and a
// key there that is none is told of.
func TestDeadlinesAreKeptOnce(t *testing.T) {
	w := newWorld(t, nil)
	w.must(w.sim.CreateTopic("b", "T", 1))
	clock := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	c, b := standalone(t, store.Options{Now: func() time.Time { return clock }}, w.b)
	w.link(c, "L", fromB("cluster.link.retry.timeout.ms", "60000"))
	_, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
	kept := func(when string, want int) {
		t.Helper()
		n := 0
		for key := range dump(t, b) {
			if strings.HasPrefix(key, "c/a/t/") {
				n++
			}
		}
		if n != want {
			t.Errorf("%s: %d deadlines, want %d", when, n, want)
		}
	}
	missing(t, c, "T")
	kept("missing", 1)
	_, err = c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig("cluster.link.retry.timeout.ms", "120000")), nil)
	w.must(err)
	clock = clock.Add(time.Minute)
	if next := tick(t, c, clock, 0).Next; !next.Equal(clock.Add(time.Minute)) {
		t.Errorf("the next is due at %s", next)
	}
	kept("moved", 1)
	l, err := c.GetLink(t.Context(), "L")
	w.must(err)
	_, err = b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: fmt.Sprintf("c/a/t/%s/%016x/T", l.ID, 1), Value: []byte{1}}}})
	w.must(err)
	tick(t, c, clock, 0)
	kept("left over", 1)
	_, err = seam.Of(c).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventSourceBack}, nil)
	w.must(err)
	kept("back", 0)
	missing(t, c, "T")
	clock = clock.Add(2 * time.Minute)
	tick(t, c, clock, 1)
	kept("failed", 0)
	for _, key := range []string{"c/a/t/x", "c/a/t/x/0/T", "c/a/t/AAECAwQFBgcICQoLDA0ODw/x/T"} {
		rev, err := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: []byte{1}}}})
		w.must(err)
		if _, err := seam.Of(c).Tick(t.Context(), clock); !errors.Is(err, store.ErrRecord) {
			t.Errorf("%s: %v", key, err)
		}
		_, err = b.Commit(t.Context(), kv.Txn{If: []kv.Condition{{Key: key, Revision: rev}}, Ops: []kv.Op{{Key: key, Delete: true}}})
		w.must(err)
	}
}

// While a link is paused, its deadlines are none that come next.
func TestNextDeadlineOfPausedLinks(t *testing.T) {
	c, now := timed(t, 2)
	missing(t, c, "T0")
	*now = now.Add(time.Minute)
	missing(t, c, "T1")
	if next := tick(t, c, *now, 0).Next; !next.Equal(now.Add(4 * time.Minute)) {
		t.Errorf("the next is due at %s", next)
	}
	if _, err := c.AlterLinkConfigs(t.Context(), "L", pausing(true), nil); err != nil {
		t.Fatal(err)
	}
	if next := tick(t, c, *now, 0).Next; !next.IsZero() {
		t.Errorf("the link is paused, and the next is due at %s", next)
	}
}

// A failover needs no source: it ends the wait, and none begins under it. A record
// in which it runs all the same, as an older program left it, is put right.
func TestFailoverEndsTheWait(t *testing.T) {
	for _, old := range []bool{false, true} {
		c, now := timed(t, 1)
		missing(t, c, "T0")
		failingOver, err := c.AlterMirror(t.Context(), "L", "T0", link.Failover, nil)
		if err != nil || failingOver.Status != link.MirrorPendingStopped {
			t.Fatalf("%+v, %v", failingOver, err)
		}
		if old {
			c = withDeadline(t, c, now)
		}
		if again := missing(t, c, "T0"); !old && again.Revision != failingOver.Revision {
			t.Error("a missing source was noted under a failover")
		}
		tick(t, c, now.Add(time.Hour), 0)
		if r := tick(t, c, *now, 0); !r.Next.IsZero() {
			t.Errorf("a deadline is left: %+v", r)
		}
		if m, err := c.GetMirror(t.Context(), "L", "T0"); err != nil || m.Status != link.MirrorPendingStopped {
			t.Errorf("%+v, %v", m, err)
		}
	}
}

// withDeadline returns the cluster with a deadline of its mirror, whatever that does.
func withDeadline(t testing.TB, c *store.Cluster, now *time.Time) *store.Cluster {
	t.Helper()
	due := now.Add(5 * time.Minute).UnixMilli()
	doc := export(t, c, nil)
	with := strings.Replace(doc, `"status":"PENDING_STOPPED"`, `"status":"PENDING_STOPPED","missing_ms":1,"due_ms":`+fmt.Sprint(due+1), 1)
	b := memstore.New(nil)
	c, err := store.New(idOf(c), b, &store.Options{Now: func() time.Time { return *now }})
	if err == nil {
		err = c.Import(t.Context(), strings.NewReader(with))
	}
	if err != nil || with == doc {
		t.Fatalf("%s: %v", with, err)
	}
	return c
}

func TestTimeoutChanges(t *testing.T) {
	c, now := timed(t, 1, "cluster.link.retry.timeout.ms", "60000")
	missing(t, c, "T0")
	changes := []link.ConfigChange{link.SetConfig("cluster.link.retry.timeout.ms", "180000")}
	if _, err := c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(changes...), nil); err != nil {
		t.Fatal(err)
	}
	for _, at := range []time.Duration{time.Minute, 3*time.Minute - time.Millisecond} {
		if next := tick(t, c, now.Add(at), 0).Next; !next.Equal(now.Add(3 * time.Minute)) {
			t.Errorf("after %s the next is due at %s", at, next)
		}
	}
	tick(t, c, now.Add(3*time.Minute), 1)
}

// A link that goes takes its deadlines along.
func TestDeadlinesOfDeletedLink(t *testing.T) {
	c, b := some(t)
	missing(t, c, "T3")
	for _, name := range []string{"L", "M"} {
		if err := c.DeleteLink(t.Context(), name, &store.DeleteLinkOptions{Force: true}); err != nil {
			t.Fatal(err)
		}
	}
	if r := tick(t, c, time.Now(), 0); !r.Next.IsZero() {
		t.Errorf("%+v", r)
	}
	for key := range dump(t, b) {
		if strings.HasPrefix(key, "c/a/t/") {
			t.Errorf("left over: %s", key)
		}
	}
}

// The deadline comes when the source has been missing for five minutes in which
// the link was neither paused nor unavailable nor failed, whatever else happens.
func TestDeadlinesFreeze(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		c, now := timed(t, 1)
		missing(t, c, "T0")
		ticks := []*time.Time{now}
		if rapid.Bool().Draw(rt, "guarded") {
			ticks = []*time.Time{{}, {}} // the second confirms a deadline that passed more than a second ago
		}
		running, paused, down, failed := time.Duration(0), false, false, false
		report := func(name fsm.Event) {
			if _, err := c.ReportLink(t.Context(), "L", fsm.LinkEvent{Name: name, Error: link.LinkAuthenticationError}, nil); err != nil {
				rt.Fatal(err)
			}
		}
		rt.Repeat(map[string]func(*rapid.T){
			"": func(rt *rapid.T) {
				for _, at := range ticks {
					if _, err := seam.Of(c).Tick(t.Context(), *at); err != nil {
						rt.Fatal(err)
					}
				}
				m, err := c.GetMirror(t.Context(), "L", "T0")
				if err != nil {
					rt.Fatal(err)
				}
				if want := running >= 5*time.Minute; want != (m.Status == link.MirrorFailed) {
					rt.Fatalf("after %s of running time the mirror is %s", running, m.Status)
				}
			},
			"wait": func(rt *rapid.T) {
				d := time.Duration(rapid.Int64Range(0, 120_000).Draw(rt, "ms")) * time.Millisecond
				if *now = now.Add(d); !paused && !down && !failed {
					running += d
				}
			},
			"pause": func(rt *rapid.T) {
				paused = !paused
				if _, err := c.AlterLinkConfigs(t.Context(), "L", pausing(paused), nil); err != nil {
					rt.Fatal(err)
				}
			},
			"down": func(*rapid.T) {
				report(fsm.EventRemoteError)
				down = down || !failed
			},
			"up": func(*rapid.T) {
				report(fsm.EventProbeOK)
				down = down && failed
			},
			"fail":   func(*rapid.T) { report(fsm.EventLinkFailed); failed = true },
			"repair": func(*rapid.T) { report(fsm.EventRepaired); failed, down = false, false },
		})
	})
}
