// Package faultkv wraps a backend so that a test can count, delay, fail and intercept its calls.
//
// A call passes these stages in order:
//
//  1. It is counted: [Backend.Count].
//  2. It waits: [Backend.Delay].
//  3. It may fail: [Backend.Fail].
//  4. The hook of its method runs: [Backend.Around], [Backend.Before] or [Backend.Once].
//  5. The inner backend answers, or a replacement such as that of [Backend.ReplaceCommit].
//
// A test may change each stage at any time, also from a hook. Nil or zero ends a fault.
//
// The store behaves differently on a [kv.BatchGetter] and on a [kv.Leaser]. So the constructor decides
// which of them a wrapper is, whatever the inner backend implements.
package faultkv

import (
	"cmp"
	"context"
	"iter"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Backend is a [kv.Backend] without optional interfaces. It is safe for concurrent use, and holds no lock
// while a hook or a replacement runs.
type Backend struct {
	calls   [methodCount]atomic.Int64
	scanned atomic.Int64

	mu     sync.Mutex // for writers of faults
	faults atomic.Pointer[faults]
}

// New returns a backend that passes all calls to inner until a test sets a fault.
func New(inner kv.Backend) *Backend {
	b := &Backend{}
	b.faults.Store(&faults{inner: inner})
	return b
}

// Count returns how many calls of the methods have begun.
func (b *Backend) Count(methods Methods) int {
	n := 0
	for i := range methods.indexes() {
		n += int(b.calls[i].Load())
	}
	return n
}

// Scanned returns how many records the scans have read.
func (b *Backend) Scanned() int { return int(b.scanned.Load()) }

// ResetCounts sets [Backend.Count] and [Backend.Scanned] to zero.
func (b *Backend) ResetCounts() {
	for i := range b.calls {
		b.calls[i].Store(0)
	}
	b.scanned.Store(0)
}

// run passes a call through the stages, of which answer is the last.
func (b *Backend) run(ctx context.Context, c Call, answer func() error) error {
	i := c.Method.index()
	c.N = int(b.calls[i].Add(1))
	time.Sleep(b.faults.Load().methods[i].delay)

	switch fault := b.faults.Load().methods[i]; { // it may have changed during the delay
	case fault.err != nil:
		return fault.err
	case fault.hook != nil:
		return fault.hook(ctx, c, answer)
	}
	return answer()
}

// runForResult is [Backend.run] for a call with a result, which an error discards.
func runForResult[T any](ctx context.Context, b *Backend, c Call, answer func() (T, error)) (T, error) {
	var result, none T
	err := b.run(ctx, c, func() (err error) {
		result, err = answer()
		return err
	})
	if err != nil {
		return none, err
	}
	return result, nil
}

// Get implements [kv.Backend].
func (b *Backend) Get(ctx context.Context, key string) (kv.Record, error) {
	return runForResult(ctx, b, Call{Method: Get, Key: key}, func() (kv.Record, error) {
		if get := b.faults.Load().get; get != nil {
			return get(ctx, key)
		}
		return b.Inner().Get(ctx, key)
	})
}

// Scan implements [kv.Backend].
func (b *Backend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return runForResult(ctx, b, Call{Method: Scan, Key: r.From, Limit: r.Limit}, func() (kv.Page, error) {
		page, err := b.Inner().Scan(ctx, r)
		b.scanned.Add(int64(len(page.Records)))
		return page, err
	})
}

// Commit implements [kv.Backend].
func (b *Backend) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if maxOps := b.faults.Load().maxOps; maxOps > 0 {
		if err := t.Check(maxOps); err != nil {
			return 0, err
		}
	}

	return runForResult(ctx, b, Call{Method: Commit, Txn: t}, func() (kv.Revision, error) {
		if commit := b.faults.Load().commit; commit != nil {
			return commit(ctx, t)
		}
		return b.Inner().Commit(ctx, t)
	})
}

// Watch implements [kv.Backend]. Each use of the sequence is a call.
func (b *Backend) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		changes, err := runForResult(ctx, b, Call{Method: Watch, Key: prefix}, func() (iter.Seq2[kv.Change, error], error) {
			if watch := b.faults.Load().watch; watch != nil {
				return watch(ctx, prefix, from), nil
			}
			return b.Inner().Watch(ctx, prefix, from), nil
		})
		if err != nil {
			yield(kv.Change{}, err)
			return
		}

		changes(func(change kv.Change, err error) bool {
			if hook := b.faults.Load().changeHook; hook != nil {
				return hook(ctx, change, func() bool { return yield(change, err) })
			}
			return yield(change, err)
		})
	}
}

// MaxOps implements [kv.Backend].
func (b *Backend) MaxOps() int { return cmp.Or(b.faults.Load().maxOps, b.Inner().MaxOps()) }

// Close closes the inner backend.
func (b *Backend) Close() error { return b.Inner().Close() }
