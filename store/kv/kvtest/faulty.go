package kvtest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ErrInjected is an error for a [Fault], if it does not matter which one.
var ErrInjected = errors.New("kvtest: injected fault")

// Call describes a call to a [FaultyBackend] for its plan.
type Call struct {
	// Method is Get, Scan, Commit, or Watch for each change that a watch is
	// about to yield.
	Method string
	// N numbers the calls of this method; the first is 1.
	N int
	// Key is the key of Get, the From of Scan and the changed key of Watch.
	Key string
	// Txn is the argument of Commit; a plan must not change it.
	Txn kv.Txn
}

// Fault is the failure of a call. The zero Fault means none.
type Fault struct {
	_ struct{}
	// Err is the error that the call returns; nil means no fault.
	Err error
	// After means that a Commit is applied, but its answer is lost: the error matches
	// [kv.ErrUnknownOutcome] as well as Err. Other calls only fail.
	After bool
}

// FaultyBackend is a backend that fails on demand; see [Faulty]. It is safe for concurrent use
// if the wrapped backend is.
type FaultyBackend struct {
	kv.Backend
	plan     func(Call) Fault
	injected atomic.Int64

	mu    sync.Mutex
	calls map[string]int
}

var _ kv.Backend = (*FaultyBackend)(nil)

// Faulty returns a backend that passes calls on to b, except for the faults that plan
// returns. Several goroutines may call plan at once; a nil plan injects nothing. To test
// every step of something, let the first Commit fail, then the second, and so on until
// nothing is injected any more.
func Faulty(b kv.Backend, plan func(Call) Fault) *FaultyBackend {
	if plan == nil {
		plan = func(Call) Fault { return Fault{} }
	}
	return &FaultyBackend{Backend: b, plan: plan, calls: map[string]int{}}
}

// Injected returns the number of faults so far.
func (b *FaultyBackend) Injected() int {
	return int(b.injected.Load())
}

// ask numbers the call and asks the plan, outside of the lock.
func (b *FaultyBackend) ask(c Call) Fault {
	b.mu.Lock()
	b.calls[c.Method]++
	c.N = b.calls[c.Method]
	b.mu.Unlock()
	f := b.plan(c)
	if f.Err != nil {
		b.injected.Add(1)
	}
	return f
}

// Get implements [kv.Backend].
func (b *FaultyBackend) Get(ctx context.Context, key string) (kv.Record, error) {
	if f := b.ask(Call{Method: "Get", Key: key}); f.Err != nil {
		return kv.Record{}, f.Err
	}
	return b.Backend.Get(ctx, key)
}

// Scan implements [kv.Backend].
func (b *FaultyBackend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if f := b.ask(Call{Method: "Scan", Key: r.From}); f.Err != nil {
		return kv.Page{}, f.Err
	}
	return b.Backend.Scan(ctx, r)
}

// Commit implements [kv.Backend].
func (b *FaultyBackend) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	f := b.ask(Call{Method: "Commit", Txn: t})
	if f.Err == nil {
		return b.Backend.Commit(ctx, t)
	}
	if !f.After {
		return 0, f.Err
	}
	// Ignore the result: the caller must not learn whether the transaction was applied.
	_, _ = b.Backend.Commit(ctx, t)
	return 0, fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, f.Err)
}

// Watch implements [kv.Backend].
func (b *FaultyBackend) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for c, err := range b.Backend.Watch(ctx, prefix, from) {
			if err == nil {
				if f := b.ask(Call{Method: "Watch", Key: c.Key}); f.Err != nil {
					yield(kv.Change{}, f.Err)
					return
				}
			}
			if !yield(c, err) {
				return
			}
		}
	}
}
