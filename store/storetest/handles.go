package storetest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/soundness"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// RunHandles is [Run] for a backend that several processes can share: each handle has a cluster of its own. open
// returns at least two handles of one new, empty store, which share nothing but that store.
func RunHandles(t *testing.T, open func(tb kvtest.TB) []kv.Backend) {
	several := func(t *testing.T) []kv.Backend {
		handles := open(t)
		if len(handles) < 2 {
			t.Fatalf("open returns %d handles, want at least 2", len(handles))
		}
		return handles
	}

	t.Run("operations", func(t *testing.T) {
		if err := operationsOnHandles(t.Context(), several(t)); err != nil {
			t.Error(err)
		}
	})
	for _, what := range soundness.Races() {
		t.Run("race for one "+what, func(t *testing.T) {
			var winners atomic.Int64
			handles := several(t)
			err := inParallel(len(handles), func(i int) error {
				won, err := soundness.Race(t.Context(), handles[i], what, fmt.Sprint(i), 16)
				winners.Add(int64(won))
				return err
			})
			if winners.Load() != 1 || err != nil {
				t.Errorf("%d succeed, want 1; wrong errors: %v", winners.Load(), err)
			}
		})
	}
}

// inParallel calls do for 0 to n-1 at once, and joins the errors.
func inParallel(n int, do func(i int) error) error {
	errs := make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { errs[i] = do(i) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// operationsOnHandles runs a Mix on each handle, and checks their calls as one history.
func operationsOnHandles(ctx context.Context, handles []kv.Backend) error {
	const links, clients = 2, 2
	before, err := handles[0].Scan(ctx, kv.Range{Limit: 1})
	if err != nil {
		return err
	}

	var mu sync.Mutex
	var calls []LinkCall
	told := func(c LinkCall) {
		mu.Lock()
		defer mu.Unlock()
		calls = append(calls, c)
	}
	err = inParallel(len(handles), func(i int) error {
		return Mix{Links: links, Clients: clients, Calls: 40, First: i * clients}.Run(ctx, handles[i], told)
	})
	if err != nil {
		return err
	}

	last := Mix{Links: links, First: len(handles) * clients}
	if err := last.Look(ctx, handles[0], told); err != nil {
		return err
	}
	return errors.Join(last.Check(calls, time.Minute), soundness.Check(ctx, handles[1], before.At))
}
