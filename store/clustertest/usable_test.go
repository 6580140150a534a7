package clustertest_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// countdown is a context that is cancelled when it has been asked for its error often enough.
type countdown struct {
	context.Context
	cancel context.CancelFunc
	left   atomic.Int64
}

func cancelAfter(parent context.Context, checks int) *countdown {
	c := &countdown{}
	c.Context, c.cancel = context.WithCancel(parent)
	c.left.Store(int64(checks))
	return c
}

func (c *countdown) Err() error {
	if c.left.Add(-1) < 0 {
		c.cancel()
	}
	return c.Context.Err()
}

var errCallback = errors.New("a callback panics")

// callbacks are all functions that a test can give to a world. They panic when left reaches 0.
type callbacks struct{ left atomic.Int64 }

func (c *callbacks) call() {
	if c.left.Add(-1) == 0 {
		panic(errCallback)
	}
}

func (c *callbacks) Authorize(context.Context, store.Action) error {
	c.call()
	return nil
}

func (c *callbacks) Start(ctx context.Context, _ store.Action) (context.Context, func(error)) {
	c.call()
	return ctx, func(error) { c.call() }
}

func (c *callbacks) clock() time.Time {
	c.call()
	return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
}

func (c *callbacks) newWorld(t clustertest.TB, host string) *clustertest.T {
	w := clustertest.NewT(t)
	for _, id := range []string{"east", "west"} {
		w.AddCluster(id, &clustertest.ClusterOptions{Store: store.Options{
			Host: host, Authorizer: c, Tracer: c, Changed: func(context.Context, store.WatchEvent) { c.call() },
		}})
	}
	w.SetPace(clustertest.Pace{Clock: c.clock, Reads: 3})
	return mirror(w)
}

// calls returns the calls of a world that take a context or reach a callback.
func (c *callbacks) calls(w *clustertest.World, saved []byte) map[string]func(context.Context) error {
	alter := func(cluster string, verb link.Verb) func(context.Context) error {
		return func(ctx context.Context) error {
			return errorOf(w.Cluster(cluster).AlterMirror(ctx, "dr", "orders", verb, nil))
		}
	}
	return map[string]func(context.Context) error{
		"Snapshot":    func(ctx context.Context) error { return errorOf(w.Snapshot(ctx)) },
		"Restore":     func(ctx context.Context) error { return w.Restore(ctx, saved) },
		"Step":        func(ctx context.Context) error { return errorOf(w.Step(ctx)) },
		"Advance":     func(ctx context.Context) error { return errorOf(w.Advance(ctx, 150*time.Second)) },
		"Settle":      func(ctx context.Context) error { return errorOf(w.Settle(ctx)) },
		"Until":       func(ctx context.Context) error { return w.Until(ctx, func() bool { c.call(); return true }) },
		"Eventually":  func(ctx context.Context) error { return w.Eventually(ctx, "west", "orders", link.MirrorActive) },
		"Link":        func(ctx context.Context) error { return w.Link(ctx, "other", "west", "east") },
		"Produce":     func(ctx context.Context) error { return w.Produce(ctx, "east", "orders", 3) },
		"Writable":    func(ctx context.Context) error { return errorOf(w.Writable(ctx, "west", "orders")) },
		"DeleteTopic": func(ctx context.Context) error { return w.DeleteTopic(ctx, "west", "orders") },
		"Restart":     func(ctx context.Context) error { return errors.Join(w.Crash("west"), w.Restart(ctx, "west")) },
		"Mend":        w.Mend,
		"Check":       w.Check,
		"Walk":        func(ctx context.Context) error { return w.Walk(ctx, 10, nil) },
		"Play":        func(ctx context.Context) error { return w.Play(ctx, onTopicB("produce cut wait heal pause")) },
		"SetPace":     func(context.Context) error { return w.SetPace(clustertest.Pace{Clock: c.clock, Reads: 3}) },
		"Request": func(ctx context.Context) error {
			return w.Request(ctx, clustertest.Action{Cluster: "east"}, func(context.Context) error { c.call(); return nil })
		},
		"Fault": func(context.Context) error {
			return errorOf(w.Fault(clustertest.Fault{
				On: clustertest.Match{When: func(clustertest.Action) bool { c.call(); return true }}, Count: 20, Chance: 0.2,
				Do: func(context.Context) error { c.call(); return nil },
			}))
		},
		"read":     func(ctx context.Context) error { return errorOf(w.Cluster("west").GetMirror(ctx, "dr", "orders")) },
		"failover": alter("west", link.Failover),
		"reverse":  alter("west", link.ReverseAndStart),
		"restore":  alter("east", link.TruncateAndRestore),
	}
}

func errorOf[T any](_ T, err error) error { return err }

// survive makes a call that may fail, and whose callbacks may panic.
func survive(ctx context.Context, call func(context.Context) error) {
	defer func() {
		if p := recover(); p != nil && p != errCallback { //nolint:errorlint // it is the value of the panic
			panic(p)
		}
	}()
	_ = call(ctx)
}

// After calls that were cancelled at any point or whose callbacks panicked, a world still works, and after a reset
// it equals a new one.
func TestWorldStaysUsable(t *testing.T) {
	testsize.Soak(t, 5000)
	story := func(w *clustertest.T) string {
		w.Record(1000)
		before := w.Snapshot()
		w.Produce("east", "orders", 3)
		w.Alter("west", "dr", "orders", link.ReverseAndStart)
		w.Settle()
		w.Check()
		return string(before) + "\n" + w.Trace().Text() + string(w.Snapshot())
	}
	ofNewWorld := map[string]string{}
	for _, host := range []string{"", "h"} {
		ofNewWorld[host] = story(new(callbacks).newWorld(t, host))
	}

	rapid.Check(t, func(t *rapid.T) {
		c, host := &callbacks{}, rapid.SampledFrom([]string{"", "h"}).Draw(t, "host")
		w := c.newWorld(t, host)
		beginning := w.Snapshot()
		calls := c.calls(w.World, beginning)
		names := rapid.SampledFrom(slices.Sorted(maps.Keys(calls)))
		for range rapid.IntRange(1, 5).Draw(t, "calls") {
			call, ctx := calls[names.Draw(t, "call")], cancelAfter(t.Context(), 1<<30)
			if rapid.Bool().Draw(t, "cancel") {
				ctx.left.Store(rapid.Int64Range(0, 40).Draw(t, "checks"))
			} else {
				c.left.Store(rapid.Int64Range(1, 8).Draw(t, "callbacks"))
			}
			var both sync.WaitGroup
			if other := names.Draw(t, "other"); other != "Walk" && rapid.Bool().Draw(t, "concurrently") {
				both.Go(func() { survive(t.Context(), calls[other]) })
			}
			survive(ctx, call)
			both.Wait()
			ctx.cancel()
			c.left.Store(0)
		}

		w.Mend()
		w.Settle()
		w.Restore(beginning)
		if got := story(w); got != ofNewWorld[host] {
			t.Fatalf("after a reset:\n%s", difference(ofNewWorld[host], got))
		}
	})
}

// The context of a test is done in its cleanup, where it would reset a shared world.
func TestSnapshotWithContextThatIsDone(t *testing.T) {
	done, cancel := context.WithCancel(t.Context())
	cancel()
	w := mirrored(t)
	saved := w.Snapshot()
	w.Produce("east", "orders", 2)

	if _, err := w.World.Snapshot(done); !errors.Is(err, context.Canceled) {
		t.Errorf("Snapshot: %v", err)
	}
	if err := w.World.Restore(done, saved); !errors.Is(err, context.Canceled) {
		t.Errorf("Restore: %v", err)
	}
	w.Settle()
	if got := w.EndOffsets("west", "orders"); !slices.Equal(got, []int64{6, 6}) {
		t.Errorf("the mirror topic has the ends %v, want [6 6]", got)
	}
}

// A request from before a restore has no effect after it, wherever it was blocked.
func TestRestoreEndsRunningRequests(t *testing.T) {
	failover := func(ctx context.Context, w *clustertest.T) error {
		return errorOf(w.Cluster("west").AlterMirror(ctx, "dr", "orders", link.Failover, nil))
	}
	for _, tt := range []struct {
		name    string
		what    string
		hang    bool
		request func(context.Context, *clustertest.T) error
	}{
		{"a verb that hangs", clustertest.Request, true, failover},
		{"a verb before its commit", clustertest.Commit, false, failover},
		{"a request about a topic", clustertest.Request, true, func(ctx context.Context, w *clustertest.T) error {
			return w.Request(ctx, clustertest.Action{Cluster: "west"}, func(context.Context) error { return w.World.CreateTopic("west", "old", 1) })
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := mirrored(t)
			beginning, restored := w.Snapshot(), make(chan struct{})
			f := clustertest.Fault{On: clustertest.Match{What: tt.what}, Hang: tt.hang}
			if !tt.hang {
				f.Do = func(context.Context) error { <-restored; return nil }
			}
			h, answer := w.Fault(f), make(chan error)
			go func() { answer <- tt.request(t.Context(), w) }()
			must(t, h.Wait(t.Context(), 1))
			w.Restore(beginning)
			close(restored)

			if err := <-answer; store.APIError(err, link.Edition{}).Status != 409 {
				t.Errorf("the request got %v, want status 409", err)
			}
			if string(w.Snapshot()) != string(beginning) {
				t.Error("the request has changed the restored state")
			}
		})
	}
}
