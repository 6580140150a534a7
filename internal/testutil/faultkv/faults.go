package faultkv

import (
	"context"
	"iter"
	"strings"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// faults contains everything that a test has set. Calls read it without a lock, so a change makes a copy.
type faults struct {
	inner   kv.Backend
	maxOps  int
	methods [methodCount]methodFault

	get        func(context.Context, string) (kv.Record, error)
	commit     func(context.Context, kv.Txn) (kv.Revision, error)
	watch      func(context.Context, string, kv.Revision) iter.Seq2[kv.Change, error]
	changeHook func(context.Context, kv.Change, func() bool) bool
}

type methodFault struct {
	delay time.Duration
	err   error
	hook  func(context.Context, Call, func() error) error
}

func (b *Backend) set(edit func(*faults)) {
	b.mu.Lock()
	defer b.mu.Unlock()

	f := *b.faults.Load()
	edit(&f)
	b.faults.Store(&f)
}

func (b *Backend) setEach(methods Methods, edit func(*methodFault)) {
	b.set(func(f *faults) {
		for i := range methods.indexes() {
			edit(&f.methods[i])
		}
	})
}

// Inner returns the wrapped backend. Direct calls of it have no faults and are not counted.
func (b *Backend) Inner() kv.Backend { return b.faults.Load().inner }

// SetInner replaces the wrapped backend, as loading a backup does. Running watches stay on the old one.
func (b *Backend) SetInner(inner kv.Backend) { b.set(func(f *faults) { f.inner = inner }) }

// SetMaxOps sets the result of MaxOps. Commit rejects a larger transaction before the first stage.
func (b *Backend) SetMaxOps(n int) { b.set(func(f *faults) { f.maxOps = n }) }

// Delay makes each call of the methods wait for d, even if its context ends.
func (b *Backend) Delay(methods Methods, d time.Duration) {
	b.setEach(methods, func(f *methodFault) { f.delay = d })
}

// Fail makes each call of the methods fail with err, without an effect.
func (b *Backend) Fail(methods Methods, err error) {
	b.setEach(methods, func(f *methodFault) { f.err = err })
}

// Around sets the hook of the methods, in place of an earlier one. The hook must call send, which performs
// the call, or return an error. An error after send is a lost answer.
func (b *Backend) Around(methods Methods, hook func(ctx context.Context, c Call, send func() error) error) {
	b.setEach(methods, func(f *methodFault) { f.hook = hook })
}

// Before is [Backend.Around] for a hook that precedes the call. Its error prevents the call.
func (b *Backend) Before(methods Methods, hook func(ctx context.Context, c Call) error) {
	if hook == nil {
		b.Around(methods, nil)
		return
	}

	b.Around(methods, func(ctx context.Context, c Call, send func() error) error {
		if err := hook(ctx, c); err != nil {
			return err
		}
		return send()
	})
}

// Once is [Backend.Before] for the next call whose [Call].Key has the prefix. The result reports whether
// that call has come.
func (b *Backend) Once(methods Methods, prefix string, do func()) (done func() bool) {
	var called atomic.Bool
	b.Before(methods, func(_ context.Context, c Call) error {
		if strings.HasPrefix(c.Key, prefix) && !called.Swap(true) {
			do()
		}
		return nil
	})
	return called.Load
}

// AroundChange sets the hook for each change or error of all watches, running ones included. The hook calls
// deliver to yield it. The hook returns false to end the watch, and must do so if deliver returns false.
func (b *Backend) AroundChange(hook func(ctx context.Context, c kv.Change, deliver func() bool) bool) {
	b.set(func(f *faults) { f.changeHook = hook })
}

// ReplaceGet makes get answer in place of the inner backend. It does not affect GetAll.
func (b *Backend) ReplaceGet(get func(ctx context.Context, key string) (kv.Record, error)) {
	b.set(func(f *faults) { f.get = get })
}

// ReplaceCommit makes commit answer in place of the inner backend.
func (b *Backend) ReplaceCommit(commit func(ctx context.Context, t kv.Txn) (kv.Revision, error)) {
	b.set(func(f *faults) { f.commit = commit })
}

// ReplaceWatch makes watch answer in place of the inner backend.
func (b *Backend) ReplaceWatch(watch func(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error]) {
	b.set(func(f *faults) { f.watch = watch })
}
