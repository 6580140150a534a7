package hosttest

import (
	"context"
	"errors"
	"iter"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// lateBackend can hold back everything that a server learns from the store. A read that is held back
// returns the data of the time when it began.
type lateBackend struct {
	*memstore.Store
	delay atomic.Pointer[delay]
}

// delay is one period in which a lateBackend holds back results.
type delay struct {
	readHeld chan struct{} // closed when the first read waits
	noteRead func()
	over     chan struct{}
	end      func()
}

func newDelay() *delay {
	d := &delay{readHeld: make(chan struct{}), over: make(chan struct{})}
	d.noteRead = sync.OnceFunc(func() { close(d.readHeld) })
	d.end = sync.OnceFunc(func() { close(d.over) })
	return d
}

func (b *lateBackend) beginDelay() *delay {
	d := newDelay()
	b.delay.Store(d)
	return d
}

func (b *lateBackend) holdRead(ctx context.Context) {
	if d := b.delay.Load(); d != nil {
		d.hold(ctx)
	}
}

func (d *delay) hold(ctx context.Context) {
	d.noteRead()
	happens(ctx.Done(), d.over)
}

// These keys of a context concern only the reads of one call. They have no effect on a server that reads with another
// context.
type (
	failsKey struct{}
	heldKey  struct{}
)

var errStoreDown = errors.New("hosttest: the store is down")

func withFailingStore(ctx context.Context) context.Context {
	return context.WithValue(ctx, failsKey{}, true)
}

// heldRead holds back the record of a mirror topic, which is the last one that [host.Job.Check] reads.
type heldRead struct {
	topic string
	delay *delay
}

func (b *lateBackend) Get(ctx context.Context, key string) (kv.Record, error) {
	if ctx.Value(failsKey{}) != nil {
		return kv.Record{}, errStoreDown
	}
	if h, ok := ctx.Value(heldKey{}).(heldRead); ok && strings.HasSuffix(key, h.topic) {
		defer h.delay.hold(ctx)
	}

	defer b.holdRead(ctx)
	return b.Store.Get(ctx, key)
}

func (b *lateBackend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if ctx.Value(failsKey{}) != nil {
		return kv.Page{}, errStoreDown
	}

	defer b.holdRead(ctx)
	return b.Store.Scan(ctx, r)
}

func (b *lateBackend) Watch(ctx context.Context, prefix string, after kv.Revision) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for change, err := range b.Store.Watch(ctx, prefix, after) {
			if d := b.delay.Load(); d != nil {
				happens(ctx.Done(), d.over)
			}
			if !yield(change, err) {
				return
			}
		}
	}
}
