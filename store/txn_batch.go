package store

import (
	"bytes"
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"strconv"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Changes of several mirror topics are committed in one transaction, a batch. It has the same
// effect as their own transactions would have, one after the other:
//
//   - Each change keeps its conditions. It joins a batch only if no earlier change of the batch
//     writes what it has read.
//   - Each change is followed by its own note, so a watch of any version yields an event for each.
//   - The steps of a counter are added up. Counters are no part of any decision, so a batch that
//     loses the race for one is committed again, as often as necessary.
//   - If a condition fails, only the changes that have it get the conflict.

// mirrorWrite is a change of a mirror topic that was decided on.
type mirrorWrite struct {
	txn   kv.Txn // without the counter and the note
	note  []byte
	count counterStep
	// last makes the write end its batch, and alone also begin it.
	last, alone bool
	// announce is called after a successful commit, by the goroutine that made the write unless that has given up.
	announce func()

	revision kv.Revision
	err      error
}

// errAgain is the result of a write that was not committed because of others, and is still valid.
var errAgain = errors.New("store: commit again")

// counterRoom is how many bytes a batch reserves for the value of a counter.
const counterRoom = 64

// batch is the transaction of one or more writes.
type batch struct {
	c      *Cluster
	writes []*mirrorWrite
	txn    kv.Txn // without the counters and the last note
	counts []counterStep
	// written has the keys of the operations of the writes.
	written keyFilter
	// entries and size are the conditions and operations of the whole transaction, and their bytes.
	entries, size int
}

// keyFilter is a set of keys that may seem to have others too. It spares a batch the search for most keys.
type keyFilter [16]uint64

var keyFilterSeed = maphash.MakeSeed()

func (f *keyFilter) bitOf(key string) (word *uint64, bit uint64) {
	hash := maphash.String(keyFilterSeed, key)
	return &f[hash/64%uint64(len(f))], 1 << (hash % 64)
}

func (f *keyFilter) add(key string) {
	word, bit := f.bitOf(key)
	*word |= bit
}

func (f *keyFilter) mayHave(key string) bool {
	word, bit := f.bitOf(key)
	return *word&bit != 0
}

// add adds w unless it does not fit. An empty batch accepts any write.
func (b *batch) add(w *mirrorWrite) bool {
	n := len(b.writes)
	entries, size, ok := b.cost(w)
	if n > 0 && (!ok || !b.hasRoom(w, entries, size)) {
		return false
	}

	switch n { // few allocations for both a single write and a full batch
	case 0:
		b.txn = kv.Txn{If: make([]kv.Condition, 0, len(w.txn.If)+1), Ops: make([]kv.Op, 0, len(w.txn.Ops)+2)}
	case 2:
		b.txn.If, b.txn.Ops = slices.Grow(b.txn.If, 32), slices.Grow(b.txn.Ops, 88)
	}
	if n > 0 {
		b.txn.Ops = append(b.txn.Ops, kv.Op{Key: b.c.key(keyNote, strconv.Itoa(n-1)), Value: b.writes[n-1].note})
	}
	for _, condition := range w.txn.If {
		if !slices.Contains(b.txn.If, condition) {
			b.txn.If = append(b.txn.If, condition)
		}
	}
	for _, op := range w.txn.Ops {
		if b.opOn(op.Key) == nil {
			b.txn.Ops = append(b.txn.Ops, op)
			b.written.add(op.Key)
		}
	}
	b.addCount(w.count)

	b.writes = append(b.writes, w)
	b.entries += entries
	b.size += size
	return true
}

// cost returns the entries and bytes that w would add; false if it depends on a write of the batch.
func (b *batch) cost(w *mirrorWrite) (entries, size int, ok bool) {
	entries, size = 1, len(b.c.keys)+len("w/000")+len(w.note)
	for _, condition := range w.txn.If {
		if b.opOn(condition.Key) != nil {
			return 0, 0, false
		}
		if !slices.Contains(b.txn.If, condition) {
			entries++
			size += len(condition.Key)
		}
	}

	for _, op := range w.txn.Ops {
		switch same := b.opOn(op.Key); {
		case same == nil:
			entries++
			size += len(op.Key) + len(op.Value)
		case same.Delete != op.Delete || !bytes.Equal(same.Value, op.Value):
			return 0, 0, false
		}
	}

	if w.count.key != "" && b.countOf(w.count.key) == nil {
		entries += 2
		size += 2*len(w.count.key) + counterRoom
	}
	return entries, size, true
}

func (b *batch) hasRoom(w *mirrorWrite, entries, size int) bool {
	if w.alone || b.closed() {
		return false
	}
	return b.entries+entries <= b.c.backend.MaxOps() && b.size+size <= kv.MaxTxnBytes
}

// closed reports whether the batch accepts no further write, however small.
func (b *batch) closed() bool {
	n := len(b.writes)
	return n > 0 && (b.writes[n-1].last || b.writes[n-1].alone || n >= b.c.maxBatch())
}

// opOn returns the operation of a write on a key, or nil.
func (b *batch) opOn(key string) *kv.Op {
	if !b.written.mayHave(key) {
		return nil
	}
	for i := range b.txn.Ops {
		if b.txn.Ops[i].Key == key {
			return &b.txn.Ops[i]
		}
	}
	return nil
}

func (b *batch) countOf(key string) *counterStep {
	for i := range b.counts {
		if b.counts[i].key == key {
			return &b.counts[i]
		}
	}
	return nil
}

func (b *batch) addCount(step counterStep) {
	if step.key == "" {
		return
	}
	sum := b.countOf(step.key)
	if sum == nil {
		b.counts = append(b.counts, step)
		return
	}
	sum.total += step.total
	sum.live += step.live
}

// commit commits the batch once by send, and sets the result of each write.
func (b *batch) commit(ctx context.Context, send func(context.Context, kv.Txn) (kv.Revision, error)) {
	var rev kv.Revision
	err := b.c.count(ctx, b.counts, &b.txn)
	if err == nil {
		b.txn.Ops = append(b.txn.Ops, kv.Op{Key: b.c.lastNoteKey, Value: b.writes[len(b.writes)-1].note})
		rev, err = send(ctx, b.txn)
	}
	b.setResult(rev, err)

	several := len(b.writes) > 1
	switch {
	case errors.Is(err, kv.ErrUnknownOutcome):
	case errors.Is(err, kv.ErrConflict) && (several || len(b.counts) > 0):
		b.attributeConflict(ctx)
	case errors.Is(err, kv.ErrTooLarge) && several: // the server's limits are lower than those of package kv
		for _, w := range b.writes {
			w.alone, w.err = true, errAgain
		}
	}
}

func (b *batch) setResult(rev kv.Revision, err error) {
	for _, w := range b.writes {
		w.revision, w.err = rev, err
	}
}

// attributeConflict leaves the conflict of the batch to the writes whose own conditions have
// failed. If it finds no failed condition, all keep it.
func (b *batch) attributeConflict(ctx context.Context) {
	keys := make([]string, len(b.txn.If))
	for i, condition := range b.txn.If {
		keys[i] = condition.Key
	}
	records, err := kv.GetAll(ctx, b.c.backend, keys)
	if err != nil {
		b.setResult(0, err)
		return
	}

	failed := map[kv.Condition]bool{}
	for i, condition := range b.txn.If {
		if records[i].Revision != condition.Revision {
			failed[condition] = true
		}
	}
	for _, w := range b.writes {
		if len(failed) > 0 && !slices.ContainsFunc(w.txn.If, func(c kv.Condition) bool { return failed[c] }) {
			w.err = errAgain
		}
	}
}
