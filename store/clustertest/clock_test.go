package clustertest_test

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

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
			synctest.Test(t, func(t *testing.T) {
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
	synctest.Test(t, func(t *testing.T) {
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
	synctest.Test(t, func(t *testing.T) {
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

// withRunningClock returns a world with 5 copied records, whose clock is a microsecond later at each reading.
func withRunningClock(t *testing.T) *clustertest.T {
	var readings atomic.Int64
	w := clustertest.NewT(t, "east", "west")
	w.SetPace(clustertest.Pace{Clock: func() time.Time { return time.UnixMicro(1_800_000_000_000_000 + readings.Add(1)) }})
	w.Link("dr", "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 5)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	return w
}

func TestAnOutageLosesTheLastRecordsUnderARunningClock(t *testing.T) {
	w := withRunningClock(t)
	w.Produce("east", "orders", 7)
	w.Cut("east", "west")
	w.Alter("west", "dr", "orders", link.Failover)
	w.Settle()
	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{5}) {
		t.Errorf("west ends at %v, want 5: Cut has first copied the records that the outage should lose", got)
	}
}

func TestOnlyAClientCatchesUpByLessThanASecond(t *testing.T) {
	for name, c := range map[string]struct {
		call func(context.Context, *clustertest.T) error
		want int64
	}{
		"a look": {func(_ context.Context, w *clustertest.T) error { w.Topics("west"); return nil }, 5},
		"an onlooker": {func(ctx context.Context, w *clustertest.T) error {
			_, err := w.Cluster("west").GetMirror(clustertest.Onlooker(ctx), "dr", "orders")
			return err
		}, 5},
		"an operation of the API": {func(ctx context.Context, w *clustertest.T) error {
			_, err := w.Cluster("west").GetMirror(ctx, "dr", "orders")
			return err
		}, 12},
		"another request": {func(ctx context.Context, w *clustertest.T) error {
			return w.Request(ctx, clustertest.Action{Cluster: "west"}, func(context.Context) error { return nil })
		}, 12},
	} {
		t.Run(name, func(t *testing.T) {
			w := withRunningClock(t)
			w.Produce("east", "orders", 7)
			must(t, c.call(t.Context(), w))
			if got := w.EndOffsets("west", "orders")[0]; got != c.want {
				t.Errorf("west ends at %d, want %d", got, c.want)
			}
		})
	}
}

func TestFetchMaxIsARateUnderAClock(t *testing.T) {
	for name, c := range map[string]struct {
		rate        int
		poll, lasts time.Duration
		kafkaLogs   bool
		want        int64
	}{
		"whole minutes":             {100, time.Minute, 2 * time.Minute, false, 200},
		"across their ends":         {100, 45 * time.Second, 3 * time.Minute, false, 300},
		"longer than a minute":      {100, 90 * time.Second, 3 * time.Minute, false, 300},
		"shares of less than one":   {7, time.Second, 2 * time.Minute, false, 14},
		"the same with Kafka's log": {7, time.Second, 2 * time.Minute, true, 14},
		"less than a second":        {60, 100 * time.Millisecond, 5 * time.Second, false, 5},
		"the greatest rate":         {math.MaxInt, 59 * time.Second, 118 * time.Second, false, 1000},
		"no limit":                  {0, time.Millisecond, time.Millisecond, false, 1000},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := clustertest.NewT(t, "east", "west")
				if c.kafkaLogs {
					w.UseKafkaLogs()
				}
				w.SetPace(clustertest.Pace{Clock: time.Now})
				w.Link("dr", "east", "west")
				w.CreateTopic("east", "orders", 1)
				w.Mirror("west", "dr", "orders")
				w.Settle()
				w.SetFetchMax(c.rate)
				w.Produce("east", "orders", 1000)

				for range c.lasts / c.poll {
					time.Sleep(c.poll)
					_, err := w.Cluster("west").GetMirror(t.Context(), "dr", "orders")
					must(t, err)
				}
				if got := w.EndOffsets("west", "orders")[0]; got != c.want {
					t.Errorf("west ends at %d, want %d", got, c.want)
				}

				w.Advance(time.Second)
				if got := w.EndOffsets("west", "orders")[0]; c.want < 1000 && got != c.want+int64(c.rate) {
					t.Errorf("after a short step west ends at %d, want %d more", got, c.rate)
				}
			})
		})
	}
}

func TestAReversalBehindABacklogDoesNotDependOnPolling(t *testing.T) {
	for _, poll := range []time.Duration{time.Minute, 5 * time.Second, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			w := anHourLater(t)
			w.SetFetchMax(10_000)
			w.Produce("east", "orders", 100_000)
			w.Alter("west", "dr", "orders", link.ReverseAndStart)

			began := time.Now()
			for !w.Writable("west", "orders") && time.Since(began) < time.Hour {
				time.Sleep(poll)
			}
			if took := time.Since(began); took < 10*time.Minute || took > 12*time.Minute {
				t.Errorf("with a look every %v the reversal takes %v of virtual time, want about 10m", poll, took)
			}
		})
	}
}

// A mirror topic that starts at a timestamp has exactly the later records, although all were written within a second.
func TestRecordsGetTheTimeOfTheClock(t *testing.T) {
	for name, c := range map[string]struct {
		appends, asksWorld bool
		between            func(*testing.T, *clustertest.T)
	}{
		"Produce":              {},
		"Append":               {appends: true},
		"a timestamp from Now": {asksWorld: true},
		"ahead of the clock":   {asksWorld: true, between: func(_ *testing.T, w *clustertest.T) { w.Step() }},
		"the pace is set again": {between: func(_ *testing.T, w *clustertest.T) {
			w.SetPace(clustertest.Pace{Clock: time.Now})
		}},
		"a snapshot is restored": {between: func(t *testing.T, w *clustertest.T) {
			snapshot, err := w.World.Snapshot(t.Context())
			must(t, err)
			must(t, w.World.Restore(t.Context(), snapshot))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := clustertest.NewT(t, "east", "west")
				w.SetPace(clustertest.Pace{Clock: time.Now})
				write := func(records int) { w.Produce("east", "orders", records) }
				if c.appends {
					w.UseKafkaLogs()
					write = func(records int) { w.Append("east", "orders", clustertest.Batch{Records: records}) }
				}
				w.CreateTopic("east", "orders", 1)
				time.Sleep(time.Minute)
				write(4) // the world catches up
				time.Sleep(500 * time.Millisecond)
				write(6)
				if c.between != nil {
					c.between(t, w)
				}

				time.Sleep(10 * time.Millisecond)
				since := time.Now()
				if c.asksWorld {
					since = w.Now()
				}
				time.Sleep(10 * time.Millisecond)
				write(5)

				w.Link("dr", "east", "west", "mirror.start.offset.spec", since.UTC().Format("2006-01-02T15:04:05.000"))
				w.Mirror("west", "dr", "orders")
				time.Sleep(time.Minute)
				if p := w.Partitions("west", "orders")[0]; p.Start != 10 || p.End != 15 {
					t.Errorf("the mirror topic is %+v, want the offsets from 10 to 15", p)
				}
			})
		})
	}
}

func TestACallbackHasTheTimeOfItsRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := anHourLater(t)
		began := w.Now()
		var seen time.Time
		w.Produce("east", "orders", 1)
		w.Fault(clustertest.Fault{On: clustertest.Match{What: "fetch"}, Do: func(context.Context) error {
			seen = w.Now()
			return nil
		}})

		time.Sleep(time.Hour)
		w.Topics("west")
		if got := seen.Sub(began); got != time.Minute {
			t.Errorf("in the first round of an hour, a callback sees that %v have passed, want a minute", got)
		}
	})
}
