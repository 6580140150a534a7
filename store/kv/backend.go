package kv

import (
	"context"
	"fmt"
	"hash/maphash"
	"iter"
	"slices"
)

// Sizes in bytes that every [Backend] must accept and none may exceed, so that each
// backend can store the records of any other.
const (
	// MaxKeyBytes bounds one key.
	MaxKeyBytes = 1 << 10
	// MaxTxnBytes bounds the keys and values of one transaction together.
	MaxTxnBytes = 1 << 20
)

// Revision numbers the transactions of a [Backend] that changed something; the first is
// 1. Zero is not a revision: it means an absent record or the start.
type Revision uint64

// Backend keeps records: an ordered map from keys to values with transactions, scans
// from a snapshot and a watch. The clauses in the package documentation are
// the requirements for an implementation; package kvtest checks each of them.
// Implementations are safe for concurrent use. The caller keeps the slices that it
// passes; results belong to the caller, but may share memory with other readers and
// must not be modified.
type Backend interface {
	// Get reads one record from the newest revision. A key that is absent
	// returns a Record with revision 0 and no error.
	Get(ctx context.Context, key string) (Record, error)

	// Scan reads a page of the records with From <= key < To in key order, at
	// most Limit of them, from the snapshot that r names.
	Scan(ctx context.Context, r Range) (Page, error)

	// Commit applies t in full or not at all and returns the new revision, or the
	// newest one if t changes nothing. It fails with an error that matches ErrConflict
	// when a condition is not met, ErrTooLarge when t exceeds MaxOps or a size limit,
	// ErrMisuse when t is ill-formed (see [Txn.Check]), and ErrUnknownOutcome when t
	// may have been applied or not.
	Commit(ctx context.Context, t Txn) (Revision, error)

	// Watch yields the changes under a key prefix that were committed after revision
	// from, in revision order, and waits for more. It ends without an error when ctx is
	// done, and after the first error that it yields. An error that matches
	// ErrCompacted means that changes after from are no longer kept, or that from was
	// never reached: begin again with a scan. Each use of the sequence starts at from.
	Watch(ctx context.Context, prefix string, from Revision) iter.Seq2[Change, error]

	// MaxOps is the number of conditions and operations, together, in one Txn; at least
	// 64.
	MaxOps() int

	// Close releases the backend's resources and ends every watch. Other calls after it
	// fail with an error that matches ErrClosed; closing again does nothing.
	Close() error
}

// Record is a key with its value. Revision is the revision of the key's last write; 0
// means that the key is absent, and Value is then nil.
type Record struct {
	Key      string
	Value    []byte
	Revision Revision
}

// Range names part of the key space for a scan. To is exclusive; an empty To
// means to the end. Limit must be positive.
type Range struct {
	From, To string
	Limit    int
	// At is the snapshot to read: the At of an earlier page that had More. 0 is the
	// newest. Scan returns ErrCompacted if the snapshot is not kept; a first page
	// without More keeps none.
	At Revision
}

// Check returns an error that matches [ErrMisuse] if r is ill-formed: Limit is
// not positive. Backends call it first.
func (r Range) Check() error {
	if r.Limit <= 0 {
		return fmt.Errorf("%w: scan: limit %d is not positive", ErrMisuse, r.Limit)
	}
	return nil
}

// Page is the result of a scan.
type Page struct {
	Records []Record
	// More is true if records of the range are left; the next page begins after the
	// last key of this one.
	More bool
	// At is the snapshot that was read.
	At Revision
}

// Txn is a transaction: it is applied only if all conditions are met. The zero Txn does
// nothing.
type Txn struct {
	If  []Condition
	Ops []Op
}

// Condition demands that a key was last written at Revision; revision 0
// demands that the key is absent.
type Condition struct {
	Key      string
	Revision Revision
}

// Op writes a key, or deletes it where Delete is set. Deleting an absent key
// does nothing. A Txn must not name one key in two operations.
type Op struct {
	Key    string
	Value  []byte
	Delete bool
}

// Check returns an error that matches [ErrTooLarge] if t has more than maxOps
// conditions and operations or exceeds [MaxKeyBytes] or [MaxTxnBytes], and one that
// matches [ErrMisuse] if t has an empty key, or the same key in two operations.
// Backends call it first.
func (t Txn) Check(maxOps int) error {
	if n := len(t.If) + len(t.Ops); n > maxOps {
		return fmt.Errorf("%w: transaction: %d conditions and operations, at most %d", ErrTooLarge, n, maxOps)
	}
	size := 0
	for i := range t.If {
		if err := CheckKey(t.If[i].Key); err != nil {
			return err
		}
		size += len(t.If[i].Key)
	}
	for i := range t.Ops {
		if err := CheckKey(t.Ops[i].Key); err != nil {
			return err
		}
		size += len(t.Ops[i].Key) + len(t.Ops[i].Value)
	}
	if size > MaxTxnBytes {
		return fmt.Errorf("%w: transaction: %d bytes, at most %d", ErrTooLarge, size, MaxTxnBytes)
	}
	if key := repeatedKey(t.Ops); key != "" {
		return fmt.Errorf("%w: transaction: key %q in two operations", ErrMisuse, key)
	}
	return nil
}

var keySeed = maphash.MakeSeed()

// repeatedKey returns a key that two operations have, or "". Its hash table is on the stack for a usual limit.
func repeatedKey(ops []Op) string {
	slots := slices.Grow(make([]int32, 0, 256), 2*len(ops))[:2*len(ops)] // the index of an operation, plus one
	for i := range ops {
		at := int(maphash.String(keySeed, ops[i].Key) % uint64(len(slots)))
		for ; slots[at] != 0; at = (at + 1) % len(slots) {
			if ops[slots[at]-1].Key == ops[i].Key {
				return ops[i].Key
			}
		}
		slots[at] = int32(i + 1)
	}
	return ""
}

// CheckKey returns an error that matches [ErrMisuse] if key is empty and one
// that matches [ErrTooLarge] if it is longer than [MaxKeyBytes].
func CheckKey(key string) error {
	switch {
	case key == "":
		return fmt.Errorf("%w: the key is empty", ErrMisuse)
	case len(key) > MaxKeyBytes:
		return fmt.Errorf("%w: key: %d bytes, at most %d", ErrTooLarge, len(key), MaxKeyBytes)
	}
	return nil
}

// Change is one key's change as a watch reports it. Value is nil after a delete.
type Change struct {
	Key      string
	Value    []byte
	Deleted  bool
	Revision Revision
}

// PrefixEnd returns the smallest key greater than all keys that begin with
// prefix, for use as [Range].To; it is empty, the end, if there is none.
func PrefixEnd(prefix string) string {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] < 0xff {
			return prefix[:i] + string([]byte{prefix[i] + 1})
		}
	}
	return ""
}

// BatchGetter is an optional interface of a [Backend] that reads several records in one
// request. Implement it if each request is slow, as over a network. Package kvtest
// checks that GetAll returns the same records as Get.
type BatchGetter interface {
	// GetAll returns a record for each key, in the order of keys. They need not be of one
	// revision, but none is read at an older revision than the one before it.
	GetAll(ctx context.Context, keys []string) ([]Record, error)
}

// GetAll returns a record for each key: from one request if b is a [BatchGetter], else
// from one call of Get for each. A Backend that wraps another one can implement
// BatchGetter with it. The error is the one of b, or reports that b returned too few or
// too many records.
func GetAll(ctx context.Context, b Backend, keys []string) ([]Record, error) {
	if batch, ok := b.(BatchGetter); ok {
		records, err := batch.GetAll(ctx, keys)
		if err == nil && len(records) != len(keys) {
			return nil, fmt.Errorf("kv: the backend returns %d records for %d keys", len(records), len(keys))
		}
		return records, err
	}
	records := make([]Record, len(keys))
	for i, key := range keys {
		var err error
		if records[i], err = b.Get(ctx, key); err != nil {
			return nil, err
		}
	}
	return records, nil
}
