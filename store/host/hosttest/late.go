package hosttest

import (
	"context"
	"iter"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// lateBackend can hold back everything that a server learns from the store. A read that is held back
// returns the data of the time when it began.
type lateBackend struct {
	kv.Backend
	delay atomic.Pointer[delay]
}

// delay is one period in which a lateBackend holds back results.
type delay struct {
	readHeld chan struct{} // closed when the first read waits
	noteRead func()
	over     chan struct{}
	end      func()
}

func (b *lateBackend) beginDelay() *delay {
	d := &delay{readHeld: make(chan struct{}), over: make(chan struct{})}
	d.noteRead = sync.OnceFunc(func() { close(d.readHeld) })
	d.end = sync.OnceFunc(func() {
		b.delay.Store(nil)
		close(d.over)
	})
	b.delay.Store(d)
	return d
}

func (b *lateBackend) holdRead(ctx context.Context) {
	if d := b.delay.Load(); d != nil {
		d.noteRead()
		d.wait(ctx)
	}
}

func (d *delay) wait(ctx context.Context) {
	select {
	case <-d.over:
	case <-ctx.Done():
	}
}

func (b *lateBackend) Get(ctx context.Context, key string) (kv.Record, error) {
	defer b.holdRead(ctx)
	return b.Backend.Get(ctx, key)
}

func (b *lateBackend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	defer b.holdRead(ctx)
	return b.Backend.Scan(ctx, r)
}

func (b *lateBackend) Watch(ctx context.Context, prefix string, after kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for change, err := range b.Backend.Watch(ctx, prefix, after) {
			if d := b.delay.Load(); d != nil {
				d.wait(ctx)
			}
			if !yield(change, err) {
				return
			}
		}
	}
}
