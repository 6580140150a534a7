package clustertest_test

import (
	"errors"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// ledger counts the records of a topic that producers have an acknowledgement for, while its
// mirror changes sides. The hosts fence late, sleep, and are overtaken.
type ledger struct {
	*clustertest.T
	t      *testing.T
	random *rand.Rand
	acked  int64
	// lost is a cluster whose new records are given up by a failover.
	lost string
}

// TestLedger holds that each acknowledged record is on both sides in the end, once. With -soak it
// goes on for that long.
func TestLedger(t *testing.T) {
	reverses, restores, hits := 0, 0, 0
	seeds := testsize.Of(10, 40)
	end := time.Now().Add(*soak)
	for seed := *soakSeed; seed < *soakSeed+uint64(seeds) || time.Now().Before(end); seed++ {
		l := &ledger{T: clustertest.NewT(t), t: t, random: rand.New(rand.NewPCG(seed, 1))}
		for _, id := range []string{"east", "west"} {
			l.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: "h"}})
		}
		l.Seed(seed)
		l.SetFetchMax(l.random.IntN(3))
		l.World.CreateTopic("east", "orders", 2)
		l.Link("both", "east", "west")
		l.Mirror("west", "both", "orders")
		mirror, source := "west", "east"
		var faults []*clustertest.Handle
		for range 8 {
			faults = append(faults, l.faults()...)
			if l.random.IntN(3) > 0 {
				l.alter(mirror, link.ReverseAndStart)
				reverses++
			} else {
				l.alter(mirror, link.Failover)
				l.until(mirror, link.MirrorStopped)
				l.acked, l.lost = sum(l.EndOffsets(mirror, "orders")), source
				l.alter(source, link.TruncateAndRestore)
				restores++
			}
			l.until(source, link.MirrorActive)
			l.lost = ""
			mirror, source = source, mirror
		}
		for _, f := range faults {
			hits += f.Hits()
		}
		l.Mend()
		l.Settle()
		l.Check()
		for _, id := range []string{"east", "west"} {
			if got := sum(l.EndOffsets(id, "orders")); got != l.acked {
				t.Errorf("seed %d: %s has %d records, %d were acknowledged", seed, id, got, l.acked)
			}
		}
		if !l.Prefix("east", "orders", "west", "orders") {
			t.Errorf("seed %d: the records differ", seed)
		}
		if t.Failed() {
			return
		}
	}
	t.Logf("%d reverses and %d restores met %d faults", reverses, restores, hits)
	if reverses < seeds*5/2 || restores < seeds*5/4 || hits < seeds*15/2 {
		t.Error("too little happened")
	}
}

func sum(ends []int64) (n int64) {
	for _, end := range ends {
		n += end
	}
	return n
}

// faults makes hosts fence late and be overtaken in the middle of some duties.
func (l *ledger) faults() []*clustertest.Handle {
	list := []*clustertest.Handle{l.Fault(clustertest.Fault{
		On: clustertest.Match{What: string(fsm.Fence)}, Delay: time.Duration(l.random.IntN(4)) * time.Minute, Skip: l.random.IntN(2), Twice: true,
	})}
	for _, kind := range fsm.DutyKinds() {
		list = append(list, l.Fault(clustertest.Fault{
			On: clustertest.Match{What: string(kind)}, Overtaken: true, Delay: time.Duration(1+l.random.IntN(30)) * time.Minute, Chance: 0.3, Count: 2,
		}))
	}
	return list
}

// alter requests a verb as soon as it is accepted.
func (l *ledger) alter(cluster string, verb link.Verb) {
	l.t.Helper()
	l.try(func() bool {
		_, err := l.Cluster(cluster).AlterMirror(l.t.Context(), "both", "orders", verb, nil)
		return err == nil
	})
}

// until lets time pass until a mirror topic has a status.
func (l *ledger) until(cluster string, want link.MirrorStatus) {
	l.t.Helper()
	l.try(func() bool {
		m, err := l.Cluster(cluster).FindMirror(l.t.Context(), "orders")
		return err == nil && m.Status == want
	})
}

func (l *ledger) try(done func() bool) {
	l.t.Helper()
	for range 100 {
		if done() {
			return
		}
		l.produce()
		l.Step()
	}
	l.t.Fatal("it did not come to pass")
}

// produce writes to both sides, and counts what they acknowledge.
func (l *ledger) produce() {
	for _, id := range []string{"east", "west"} {
		n := 1 + l.random.IntN(3)
		err := l.World.Produce(l.t.Context(), id, "orders", n)
		switch {
		case err == nil && id != l.lost:
			l.acked += int64(n)
		case err != nil && !errors.Is(err, clustertest.ErrReadOnly):
			l.t.Fatal(err)
		}
	}
}

// A host that reports a fence before the brokers know of it loses records: a reverse copies
// everything too early.
func TestFenceReportedTooEarly(t *testing.T) {
	for _, early := range []bool{false, true} {
		w := clustertest.NewT(t)
		for _, id := range []string{"east", "west"} {
			w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: "h"}})
		}
		mirror(w)
		w.Fault(clustertest.Fault{On: clustertest.Match{What: string(fsm.Fence)}, Delay: 10 * time.Minute})
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		w.Eventually("east", "orders", link.MirrorPendingMirror)
		if early {
			_, err := seam.Of(w.Cluster("east")).Report(t.Context(), "dr", "orders", fsm.MirrorEvent{Name: fsm.EventFenced}, nil)
			must(t, err)
			w.Eventually("west", "orders", link.MirrorStopped)
		}
		w.Produce("east", "orders", 2) // the brokers accept them
		w.Settle()
		kept := w.Prefix("east", "orders", "west", "orders") && sum(w.EndOffsets("west", "orders")) == 12
		if kept == early {
			t.Errorf("reported too early: %t, the records are on both sides: %t", early, kept)
		}
	}
}

// The loops of hosts end with the test, also where time is that of package synctest.
func TestHostsInABubble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := clustertest.NewT(t)
		for _, id := range []string{"east", "west"} {
			w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{Host: "h"}})
		}
		w.SetPace(clustertest.Pace{Clock: time.Now})
		mirror(w)
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		for range 10 {
			time.Sleep(time.Minute)                                            // longer than a host may be silent
			_, err := w.Cluster("west").GetMirror(t.Context(), "dr", "orders") // lets the world's time pass
			must(t, err)
			if status(t, w, "east") == link.MirrorActive {
				return
			}
		}
		t.Errorf("the reverse ended with %s", status(t, w, "east"))
	})
}
