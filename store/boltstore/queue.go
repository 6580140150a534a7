package boltstore

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Limits for the works of one sync, so that a caller need not wait for all the others.
const (
	maxBatch      = 256
	maxBatchBytes = 4 << 20
)

// work is a transaction that is waiting to be committed, with its result.
type work struct {
	ctx     context.Context
	txn     kv.Txn
	bytes   int
	compact bool // it has no operations, but deletes the history

	// revision and err are set before done is closed.
	revision kv.Revision
	err      error
	done     chan struct{}
}

// newWork copies the transaction, because its caller may return while it is still being
// applied.
func newWork(ctx context.Context, t kv.Txn) *work {
	w := &work{ctx: ctx, txn: kv.Txn{If: slices.Clone(t.If), Ops: slices.Clone(t.Ops)}, done: make(chan struct{})}
	for i := range w.txn.Ops {
		op := &w.txn.Ops[i]
		op.Value = bytes.Clone(op.Value)
		w.bytes += len(op.Value)
	}
	return w
}

// finish passes the result to the caller.
func (w *work) finish(rev kv.Revision, err error) {
	w.revision, w.err = rev, err
	close(w.done)
}

// queue has the works that were not started yet. The zero value is empty.
type queue struct {
	closed atomic.Bool // mu must be locked to write it

	mu   sync.Mutex
	list []*work
	// takerEnded is closed when the goroutine that takes the works ends. It is nil if there is none.
	takerEnded chan struct{}
	// gathered is closed when list has awaited works. It is nil unless the taker waits for that.
	gathered chan struct{}
	awaited  int
}

// add adds w, and starts taker in a goroutine unless one runs. A taker must take works until endTakerIfEmpty
// returns true. add returns false if the queue is closed.
func (q *queue) add(w *work, taker func()) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed.Load() {
		return false
	}
	q.list = append(q.list, w)
	if q.gathered != nil && len(q.list) >= q.awaited {
		close(q.gathered)
		q.gathered = nil
	}
	if q.takerEnded == nil {
		q.takerEnded = make(chan struct{})
		go taker()
	}
	return true
}

// remove removes w, and reports whether it was still waiting.
func (q *queue) remove(w *work) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	i := slices.Index(q.list, w)
	if i >= 0 {
		q.list = slices.Delete(q.list, i, i+1)
	}
	return i >= 0
}

// await lets the taker wait until the queue has n works, for a limited time.
func (q *queue) await(n int, limit time.Duration) {
	gathered := make(chan struct{})
	q.mu.Lock()
	q.gathered, q.awaited = gathered, n
	hasEnough := len(q.list) >= n
	q.mu.Unlock()
	if hasEnough || limit <= 0 {
		return
	}

	select {
	case <-gathered:
	case <-time.After(limit):
	}
}

// take removes and returns the works for one sync, the oldest first.
func (q *queue) take() []*work {
	q.mu.Lock()
	defer q.mu.Unlock()
	n, bytes := 0, 0
	for n < len(q.list) && n < maxBatch && bytes < maxBatchBytes {
		bytes += q.list[n].bytes
		n++
	}
	batch := slices.Clone(q.list[:n])
	q.list = slices.Delete(q.list, 0, n)
	q.gathered = nil
	return batch
}

// endTakerIfEmpty reports whether no work waits. The next one then starts a new taker.
func (q *queue) endTakerIfEmpty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.list) > 0 {
		return false
	}
	close(q.takerEnded)
	q.takerEnded = nil
	return true
}

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.list)
}

// close closes the queue, rejects the works in it, and waits until the taker has ended.
func (q *queue) close() {
	q.mu.Lock()
	q.closed.Store(true)
	left, takerEnded := q.list, q.takerEnded
	q.list = nil
	q.mu.Unlock()

	for _, w := range left {
		w.finish(0, kv.ErrClosed)
	}
	if takerEnded != nil {
		<-takerEnded
	}
}
