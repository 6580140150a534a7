package clustertest_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// anHourLater returns a world whose clock has gone on for an hour since it got 100 records to copy.
func anHourLater(t *testing.T) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.SetPace(clustertest.Pace{Clock: time.Now})
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 100)
	w.Mirror("west", "dr", "orders")
	time.Sleep(time.Hour)
	return w
}

func TestChangesAreNotBackdated(t *testing.T) {
	for name, change := range map[string]func(*clustertest.T){
		"Cut":         func(w *clustertest.T) { w.Cut("east", "west") },
		"Crash":       func(w *clustertest.T) { w.Crash("east") },
		"DeleteTopic": func(w *clustertest.T) { w.DeleteTopic("east", "orders") },
		"Produce":     func(w *clustertest.T) { w.Produce("east", "orders", 5) },
		"SetFetchMax": func(w *clustertest.T) { w.SetFetchMax(1) },
		"SetPace":     func(w *clustertest.T) { w.SetPace(clustertest.Pace{}) },
		"Snapshot":    func(w *clustertest.T) { w.Restore(w.Snapshot()) },
		"Fault":       func(w *clustertest.T) { w.Fault(clustertest.Fault{On: clustertest.Match{What: "fetch"}, Count: -1}) },
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := anHourLater(t)
				change(w)
				w.Alter("west", "dr", "orders", link.Failover)
				w.Eventually("west", "orders", link.MirrorStopped)
				if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{100}) {
					t.Errorf("west ends at %v, want the 100 records that were written an hour before the change", got)
				}
			})
		})
	}
}

func TestConcurrentReadersCatchUpOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := anHourLater(t)
		var readers sync.WaitGroup
		for range 4 {
			readers.Go(func() {
				if got := w.EndOffsets("west", "orders"); got[0] != 100 || !w.Now().Equal(time.Now()) {
					t.Errorf("at %v, west ends at %v and the world has %v", time.Now(), got, w.Now())
				}
			})
		}
		readers.Wait()
	})
}

func TestCatchingUpIsNoRead(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := anHourLater(t)
		w.SetPace(clustertest.Pace{Clock: time.Now, Reads: 1})
		time.Sleep(time.Second)
		must(t, w.Request(t.Context(), clustertest.Action{Cluster: "west"}, func(context.Context) error { return nil }))
		w.Topics("west")
		if ahead := time.Until(w.Now()); ahead != 0 {
			t.Errorf("the world is %v ahead of its clock", ahead)
		}
	})
}

// The clock moves at each reading, so that the world is behind it in each callback.
func TestCallbacksMayCallAWorldWithAClock(t *testing.T) {
	w := clustertest.NewT(t, "east")
	w.AddCluster("west", &clustertest.ClusterOptions{Store: store.Options{Changed: func(context.Context, store.WatchEvent) { w.Topics("west") }}})
	now := w.Now()
	w.SetPace(clustertest.Pace{Clock: func() time.Time {
		now = now.Add(time.Second)
		return now
	}})
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Fault(clustertest.Fault{On: clustertest.Match{What: "fetch"}, Do: func(context.Context) error { return w.World.Cut("east", "west") }})
	w.Mirror("west", "dr", "orders")
	w.Eventually("west", "orders", link.MirrorSourceUnavailable)
}
