package clustertest_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Everything may be used by several goroutines at once, and the world is sound after it.
func TestConcurrentUse(t *testing.T) {
	w := mirrored(t)
	ctx, world := t.Context(), w.World
	var group sync.WaitGroup
	use := func(do func(i int) error) {
		group.Go(func() {
			for i := range 100 {
				if err := do(i); err != nil && store.APIError(err, link.Edition{}).Status >= 500 && !errors.Is(err, clustertest.ErrReadOnly) && !errors.Is(err, clustertest.ErrFault) {
					t.Error(err)
				}
			}
		})
	}
	verbs := []link.Verb{link.Pause, link.Resume, link.ReverseAndStart, link.ReverseAndPause}
	use(func(int) error { _, err := world.Step(ctx); return err })
	use(func(int) error { _, err := world.Advance(ctx, time.Second); return err })
	use(func(int) error { return world.Produce(ctx, "east", "orders", 1) })
	use(func(int) error { return world.Produce(ctx, "west", "orders", 1) })
	use(func(i int) error {
		_, err := w.Cluster("west").AlterMirror(ctx, "dr", "orders", verbs[i%4], nil)
		return err
	})
	use(func(i int) error {
		_, err := w.Cluster("east").AlterMirror(ctx, "dr", "orders", verbs[i%4], nil)
		return err
	})
	use(func(int) error { _, err := w.Cluster("west").GetMirror(ctx, "dr", "orders"); return err })
	use(func(i int) error {
		_, err := w.Cluster("west").AlterLinkConfigs(ctx, "dr", pausing(i%2 == 0), nil)
		return err
	})
	use(func(i int) error {
		h, err := world.Fault(clustertest.Fault{On: clustertest.Match{What: clustertest.Whats()[i%40]}, Count: 2, Do: func(context.Context) error { return nil }})
		defer h.Remove()
		return err
	})
	use(func(int) error { world.Trace().HTML(); world.Partitions("west", "orders"); return nil })
	group.Wait()
	w.Mend()
	if _, err := w.Cluster("west").AlterLinkConfigs(ctx, "dr", pausing(false), nil); err != nil {
		t.Fatal(err)
	}
	w.Settle()
	w.Check()
	if !w.Prefix("east", "orders", "west", "orders") && !w.Prefix("west", "orders", "east", "orders") {
		t.Error("the logs differ")
	}
}

// A producer's call reads the links again, and a whole reversal passes before it has the answer.
func TestASlowProducerCannotWriteToTheNewMirrorTopic(t *testing.T) {
	ctx, backend := t.Context(), faultkv.New(memstore.New(nil))
	w := mirror(clustertest.NewOn(backend).For(t, "east", "west"))
	outside, err := store.New("east", backend.Inner(), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, paused := range []bool{true, false} {
		if _, err := outside.AlterLinkConfigs(ctx, "dr", pausing(paused), nil); err != nil {
			t.Fatal(err)
		}
	}

	backend.Around(faultkv.Scan, func(_ context.Context, _ faultkv.Call, send func() error) error {
		backend.Around(faultkv.Scan, nil)
		err := send()
		if _, err := w.Cluster("west").AlterMirror(ctx, "dr", "orders", link.ReverseAndStart, nil); err != nil {
			t.Error(err)
		}
		w.Eventually("east", "orders", link.MirrorActive)
		return err
	})
	if err := w.World.Produce(ctx, "east", "orders", 1); !errors.Is(err, clustertest.ErrReadOnly) {
		t.Errorf("Produce returns %v while the topic is %s", err, status(t, w, "east"))
	}
}
