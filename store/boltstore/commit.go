package boltstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"go.etcd.io/bbolt"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// syncGrace is how long a caller whose context is done still waits for a sync, so that only a slow disk leaves an
// outcome unknown.
const syncGrace = 250 * time.Millisecond

// Commit implements [kv.Backend]. The transaction is on disk when it returns a
// revision. If ctx ends while it is being written, and that lasts another quarter of a second,
// the error matches both the error of ctx and [kv.ErrUnknownOutcome].
func (s *Store) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if err := t.Check(maxOps); err != nil {
		return 0, err
	}
	return s.do(newWork(ctx, t))
}

// Compact deletes the history of changes. Then watches from an older revision, and scans that
// need more pages, get ErrCompacted. The file does not get smaller, but its free pages are
// used again. Compact returns the same errors as Commit.
func (s *Store) Compact(ctx context.Context) error {
	w := newWork(ctx, kv.Txn{})
	w.compact = true
	_, err := s.do(w)
	return err
}

// do queues w and waits until it is done. Another goroutine commits it, so the caller can leave while a sync blocks.
func (s *Store) do(w *work) (kv.Revision, error) {
	if err := s.checkCall(w.ctx); err != nil {
		return 0, err
	}
	if !s.queue.add(w, s.commitAll) {
		return 0, kv.ErrClosed
	}

	select {
	case <-w.done:
		return w.revision, w.err
	case <-w.ctx.Done():
	}

	if s.queue.remove(w) {
		return 0, w.ctx.Err()
	}
	select {
	case <-w.done:
		return w.revision, w.err
	case <-time.After(syncGrace):
		return 0, fmt.Errorf("%w: %w while the transaction was being written", kv.ErrUnknownOutcome, w.ctx.Err())
	}
}

// maxGathering limits the wait for the works of the next batch, which is otherwise a quarter of the last commit's time.
const maxGathering = 2 * time.Millisecond

// commitAll commits the waiting works, each batch in one transaction of bbolt, until the queue is empty.
func (s *Store) commitAll() {
	for ended := false; !ended; {
		// Let the callers of the last batch join this one. Otherwise busy writers form two groups that take turns, and
		// need twice as many syncs.
		s.queue.await(min(s.callers, maxBatch), min(time.Until(s.gatherUntil), maxGathering))
		batch := s.queue.take()

		begin := time.Now()
		results, err := s.apply(batch)
		s.callers = len(batch) + s.queue.len()
		s.gatherUntil = time.Now().Add(min(time.Since(begin)/4, maxGathering))

		// End before a caller returns: its next work may be in another bubble of testing/synctest.
		ended = s.queue.endTakerIfEmpty()
		for i, w := range batch {
			if err != nil {
				w.finish(0, err)
			} else {
				w.finish(results[i].revision, results[i].err)
			}
		}
	}
}

// result is the result of one work in a batch. It is valid only if the batch gets to disk.
type result struct {
	revision kv.Revision
	err      error
}

// apply commits a batch. If it returns an error, no work of the batch was applied, unless the
// error matches ErrUnknownOutcome.
func (s *Store) apply(batch []*work) ([]result, error) {
	if err := s.failed.Load(); err != nil {
		return nil, *err
	}
	if err := s.checkFile(); err != nil {
		return nil, err
	}
	tx, err := s.db.Begin(true)
	if err != nil {
		return nil, readError(err)
	}
	w := writer{durable: kv.Revision(s.newest.Load()), logBytes: s.logBytes}
	results, err := w.batch(s, tx, batch)
	if err != nil || !w.changed {
		return results, errors.Join(err, tx.Rollback())
	}
	if err := s.commit(tx); err != nil {
		return nil, s.notCommitted(err, w.newest)
	}
	s.logBytes = w.logBytes
	s.newest.Store(uint64(w.newest))
	s.watches.Wake()
	return results, nil
}

// checkFile returns an error if the file was deleted or replaced: later writes would be
// lost at Close. The file may be renamed.
func (s *Store) checkFile() error {
	info, err := s.file.Stat()
	if err != nil {
		return readError(err)
	}
	if deleted(info) {
		return fmt.Errorf("boltstore: %q was deleted or replaced while in use, so nothing was written; its records can be read and exported until Close: %w", s.path, fs.ErrNotExist)
	}
	return nil
}

// notCommitted returns the error for a failed commit. bbolt writes last the page that makes a
// transaction valid. If that page is not in the file, the transaction was not applied; if it is,
// the outcome is unknown, because the page may not be on disk yet.
func (s *Store) notCommitted(cause error, newest kv.Revision) error {
	seen := newest
	err := s.db.View(func(tx *bbolt.Tx) error {
		b, err := open(tx)
		if err == nil {
			seen = kv.Revision(b.records.Sequence())
		}
		return err
	})
	if err == nil && seen != newest {
		return fmt.Errorf("boltstore: write: %w", cause)
	}
	failed := fmt.Errorf("%w: %q: %w", ErrFailed, s.path, cause)
	s.failed.Store(&failed)
	s.watches.Wake()
	return fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, failed)
}

// writer applies a batch to a transaction of bbolt.
type writer struct {
	buckets
	cursor *bbolt.Cursor // of records
	// durable is the newest revision on disk, newest the last revision of the batch so
	// far.
	durable, newest kv.Revision
	sum             uint64
	logBytes        int64
	changed         bool
}

func (w *writer) batch(s *Store, tx *bbolt.Tx, batch []*work) (results []result, err error) {
	if w.buckets, err = open(tx); err != nil {
		return nil, err
	}
	w.cursor = w.records.Cursor()
	w.changes.FillPercent = 1 // entries are only added at the end
	txid := uint64(tx.ID())
	w.newest, w.sum = kv.Revision(w.records.Sequence()), unsealed(w.meta.Sequence(), txid-1)
	start, compact := w.newest, false
	results = make([]result, len(batch))
	for i, work := range batch {
		compact = compact || work.compact
		if results[i].err = work.ctx.Err(); results[i].err != nil {
			continue
		}
		if results[i].err, err = w.conflict(work.txn.If); err != nil {
			return nil, err
		}
		if results[i].err != nil {
			continue
		}
		if err := w.write(work); err != nil {
			return nil, err
		}
		results[i].revision = w.newest
	}
	w.changed = w.newest != start || compact
	if !w.changed {
		return results, nil
	}
	// Keep the revisions of this batch: readers need their changes until they are on disk.
	if w.logBytes, err = s.trim(w.buckets, w.newest, w.durable, w.logBytes, compact); err != nil {
		return nil, err
	}
	return results, errors.Join(w.records.SetSequence(uint64(w.newest)), w.meta.SetSequence(sealed(w.sum, txid)))
}

// record reads a record with the batch's cursor, because Bucket.Get allocates a new one for each key.
func (w *writer) record(key []byte) (record, error) {
	found, raw := w.cursor.Seek(key)
	if !bytes.Equal(found, key) {
		return record{}, nil
	}
	return decodeRecord(key, raw)
}

// conflict checks the conditions of a transaction. The first result is the conflict, if there is
// one; the second is an error that ends the whole batch.
func (w *writer) conflict(conditions []kv.Condition) (conflict, err error) {
	for _, c := range conditions {
		key := []byte(c.Key)
		r, err := w.record(key)
		if err != nil {
			return nil, err
		}
		if r.revision != c.Revision {
			return fmt.Errorf("%w: key %q is at revision %d, not %d", kv.ErrConflict, c.Key, r.revision, c.Revision), nil
		}
	}
	return nil, nil
}

// usualChangeBytes is the room for a change in an entry, without its values.
const usualChangeBytes = 64

// write applies the operations of one transaction. If they change something, it gets the next
// revision.
func (w *writer) write(work *work) error {
	next := w.newest + 1
	logged := make([]byte, checksumBytes, checksumBytes+2*work.bytes+usualChangeBytes*len(work.txn.Ops)) // new and old values
	for _, op := range work.txn.Ops {
		key := []byte(op.Key)
		old, err := w.record(key)
		if err != nil {
			return err
		}
		if op.Delete && old.revision == 0 {
			continue
		}
		logged = appendChange(logged, op, old)
		w.sum -= uint64(old.sum)
		if op.Delete {
			err = w.cursor.Delete() // record has moved it to the key
		} else {
			raw, sum := encodeRecord(key, next, op.Value)
			w.sum += uint64(sum)
			err = w.records.Put(key, raw)
		}
		if err != nil {
			return err
		}
	}
	if len(logged) == checksumBytes {
		return nil
	}
	binary.BigEndian.PutUint32(logged, checksum(entryKey(next), logged[checksumBytes:]))
	w.newest = next
	w.logBytes += entryBytes(logged)
	return w.changes.Put(entryKey(next), logged)
}
