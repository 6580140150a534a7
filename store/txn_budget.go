package store

import (
	"context"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// These are the budgets of a backend whose requests are slow, a [kv.BatchGetter], and of any other.
const (
	slowBudget  = 4 * maxFlights
	quickBudget = kvutil.MostCalls
)

// budgeted is a backend with a limit on the calls that run at one time. A backend has few connections and
// serves its callers in turn, so a confirmation of the membership, which is exempt, waits for at most that
// many calls. Further calls wait here. There is no limit in a process that has never begun [hostSeam.Work].
type budgeted struct {
	observed
	// running has a place for each call.
	running atomic.Pointer[pacing.Semaphore]
}

// budgetOf returns how many calls a backend gets at a time.
func budgetOf(b kv.Backend) int {
	if _, slow := b.(kv.BatchGetter); slow {
		return slowBudget
	}
	return quickBudget
}

// enforce limits the calls from now on.
func (b *budgeted) enforce() {
	b.running.CompareAndSwap(nil, new(pacing.NewSemaphore(budgetOf(b.Backend))))
}

// withinBudget makes a call when it is its turn.
func withinBudget[T any](ctx context.Context, b *budgeted, call func() (T, error)) (none T, _ error) {
	running := b.running.Load()
	if running == nil {
		return call()
	}

	if err := running.Acquire(ctx); err != nil {
		return none, err
	}
	defer running.Release()
	return call()
}

// Get implements [kv.Backend].
func (b *budgeted) Get(ctx context.Context, key string) (kv.Record, error) {
	return withinBudget(ctx, b, func() (kv.Record, error) { return b.observed.Get(ctx, key) })
}

// GetAll implements [kv.BatchGetter].
func (b *budgeted) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	return withinBudget(ctx, b, func() ([]kv.Record, error) { return b.observed.GetAll(ctx, keys) })
}

// Scan implements [kv.Backend].
func (b *budgeted) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return withinBudget(ctx, b, func() (kv.Page, error) { return b.observed.Scan(ctx, r) })
}

// Commit implements [kv.Backend].
func (b *budgeted) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	return withinBudget(ctx, b, func() (kv.Revision, error) { return b.observed.Commit(ctx, t) })
}
