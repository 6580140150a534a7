package boltstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// readError converts an error of bbolt to one of this package.
func readError(err error) error {
	if errors.Is(err, bolterrors.ErrDatabaseNotOpen) {
		return kv.ErrClosed
	}
	return fmt.Errorf("boltstore: read: %w", err)
}

// view calls f with the content of the file and the newest revision that is on disk. The file
// may already contain later revisions, which f must ignore.
func (s *Store) view(ctx context.Context, f func(b buckets, durable kv.Revision) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := s.usable(); err != nil {
		return err
	}
	durable := kv.Revision(s.newest.Load()) // must be loaded before the file is read
	tx, err := s.db.Begin(false)
	if err != nil {
		return readError(err)
	}
	b, err := open(tx)
	if err == nil {
		err = f(b, durable)
	}
	return errors.Join(err, tx.Rollback())
}

// Get implements [kv.Backend].
func (s *Store) Get(ctx context.Context, key string) (rec kv.Record, err error) {
	if key == "" {
		return kv.Record{}, kv.CheckKey(key)
	}
	err = s.view(ctx, func(b buckets, durable kv.Revision) (err error) {
		rec, err = b.get(key, durable)
		return err
	})
	return rec, err
}

// get returns a record as it was at a revision that is on disk.
func (b buckets) get(key string, durable kv.Revision) (kv.Record, error) {
	k := []byte(key)
	r, err := decodeRecord(k, b.records.Get(k))
	if err != nil {
		return kv.Record{}, err
	}
	mayHaveChanged := r.revision == 0 || r.revision > durable
	if mayHaveChanged && kv.Revision(b.records.Sequence()) > durable {
		past, err := b.pastRecords(durable, key, key+"\x00")
		if err != nil {
			return kv.Record{}, err
		}
		if len(past) > 0 {
			r = past[0].record
		}
	}
	rec := kv.Record{Key: key, Revision: r.revision}
	if rec.Revision != 0 {
		rec.Value = copyOf(r.value)
	}
	return rec, nil
}

// copyOf returns a copy of a value in the file. It is never nil, because nil means an absent
// record.
func copyOf(value []byte) []byte {
	c := make([]byte, len(value))
	copy(c, value)
	return c
}

// Scan implements [kv.Backend]. A snapshot needs no memory: its pages are read from the
// newest records, with the changes since then undone. It lasts as long as these changes
// are kept, see [Options], and the time for a page grows with their number.
func (s *Store) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if err := r.Check(); err != nil {
		return kv.Page{}, err
	}
	var p kv.Page
	err := s.view(ctx, func(b buckets, durable kv.Revision) (err error) {
		at := r.At
		switch {
		case at == 0:
			at = durable
		case at > durable:
			return fmt.Errorf("%w: scan: revision %d does not exist yet, the newest is %d", kv.ErrCompacted, at, durable)
		case at < b.gone():
			return fmt.Errorf("%w: scan: the history up to revision %d was deleted, so revision %d can't be read", kv.ErrCompacted, b.gone(), at)
		}
		p, err = b.page(r, at)
		return err
	})
	if err != nil {
		return kv.Page{}, err
	}
	return p, nil
}

// pastRecord is an earlier state of a record. If rev is 0, the record was absent.
type pastRecord struct {
	key string
	record
}

// pastRecords returns the records of a range that changed after a revision, in key order, each with
// its state at that revision.
func (b buckets) pastRecords(at kv.Revision, from, to string) ([]pastRecord, error) {
	newest := kv.Revision(b.records.Sequence())
	if at == newest {
		return nil, nil
	}
	var list []pastRecord
	seen := map[string]struct{}{}
	for changes, err := range b.entries(at, newest) {
		if err != nil {
			return nil, err
		}
		for _, c := range changes {
			if string(c.key) < from || to != "" && string(c.key) >= to {
				continue
			}
			if _, again := seen[string(c.key)]; again {
				continue
			}
			u := pastRecord{key: string(c.key), record: record{revision: c.oldSince, value: c.old}}
			seen[u.key] = struct{}{}
			list = append(list, u)
		}
	}
	slices.SortFunc(list, func(a, b pastRecord) int { return strings.Compare(a.key, b.key) })
	return list, nil
}

// page reads a page as it was at a revision. All changes since then must still be in the log.
func (b buckets) page(r kv.Range, at kv.Revision) (kv.Page, error) {
	p := kv.Page{At: at}
	past, err := b.pastRecords(at, r.From, r.To)
	if err != nil {
		return p, err
	}
	// add reports whether the page has room for more.
	add := func(key string, rec record) bool {
		if rec.revision == 0 {
			return true
		}
		if len(p.Records) == r.Limit {
			p.More = true
			return false
		}
		if p.Records == nil {
			p.Records = make([]kv.Record, 0, min(r.Limit, 128))
		}
		p.Records = append(p.Records, kv.Record{Key: key, Value: copyOf(rec.value), Revision: rec.revision})
		return true
	}
	c := b.records.Cursor()
	k, v := c.Seek([]byte(r.From))
	for {
		if k != nil && r.To != "" && string(k) >= r.To {
			k = nil
		}
		switch {
		case len(past) > 0 && (k == nil || past[0].key <= string(k)):
			if !add(past[0].key, past[0].record) {
				return p, nil
			}
			if k != nil && past[0].key == string(k) {
				k, v = c.Next()
			}
			past = past[1:]
		case k == nil:
			return p, nil
		default:
			rec, err := decodeRecord(k, v)
			if err != nil || !add(string(k), rec) {
				return p, err
			}
			k, v = c.Next()
		}
	}
}

// batch is how many changes a watch reads at a time; it reads the last transaction to its end.
const batch = 256

// read appends the changes under prefix after a revision to dst. It also returns the revision up
// to which it read.
func (s *Store) read(ctx context.Context, dst []kv.Change, prefix string, after kv.Revision) (_ []kv.Change, upTo kv.Revision, err error) {
	upTo = after
	under := []byte(prefix)
	err = s.view(ctx, func(b buckets, durable kv.Revision) error {
		switch gone := b.gone(); {
		case after < gone:
			return fmt.Errorf("%w: watch: the history up to revision %d was deleted, so revision %d can't be read", kv.ErrCompacted, gone, after)
		case after > durable:
			return fmt.Errorf("%w: watch: revision %d does not exist yet, the newest is %d", kv.ErrCompacted, after, durable)
		}
		for changes, err := range b.entries(after, durable) {
			if err != nil {
				return err
			}
			upTo++
			for _, c := range changes {
				if !bytes.HasPrefix(c.key, under) {
					continue
				}
				change := kv.Change{Key: string(c.key), Deleted: c.deleted, Revision: upTo}
				if !c.deleted {
					change.Value = copyOf(c.value)
				}
				dst = append(dst, change)
			}
			if len(dst) >= batch {
				break
			}
		}
		return nil
	})
	return dst, upTo, err
}
