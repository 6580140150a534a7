package kvtest_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// frugal is a right backend that does no more than the contract demands. It has short pages, the lowest MaxOps, nil for
// an empty value, errors that only match, and neither GetAll nor leases. Its store keeps a short history.
type frugal struct {
	kv.Backend
	// pageLength returns how many of the first records fit into a page.
	pageLength func([]kv.Record) int
}

func (frugal) MaxOps() int { return 64 }

func (f frugal) Compact() { f.Backend.(*memstore.Store).Compact() }

func (f frugal) Get(ctx context.Context, key string) (kv.Record, error) {
	r, err := f.Backend.Get(ctx, key)
	if len(r.Value) == 0 {
		r.Value = nil
	}
	return r, wrapped(err)
}

func (f frugal) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	r.Limit = min(r.Limit, 20)
	p, err := f.Backend.Scan(ctx, r)
	if err != nil || len(p.Records) == 0 {
		return p, wrapped(err)
	}
	r.Limit = f.pageLength(p.Records)
	p, err = f.Backend.Scan(ctx, r)
	return p, wrapped(err)
}

func (f frugal) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if err := t.Check(f.MaxOps()); err != nil && ctx.Err() == nil {
		return 0, wrapped(err)
	}
	rev, err := f.Backend.Commit(ctx, t)
	return rev, wrapped(err)
}

func wrapped(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("frugal: %w", err)
}

// pageLengths has the ways in which an engine ends a page early.
var pageLengths = map[string]func([]kv.Record) int{
	"one record": func([]kv.Record) int { return 1 },
	"at a shard": func(records []kv.Record) int {
		if i := slices.IndexFunc(records, func(r kv.Record) bool { return r.Key[0] != records[0].Key[0] }); i > 0 {
			return i
		}
		return len(records)
	},
}

func openFrugal(pageLength func([]kv.Record) int) func(kvtest.TB) kv.Backend {
	return func(tb kvtest.TB) kv.Backend {
		s := memstore.New(&memstore.Options{MaxHistory: 1200, MaxSnapshots: 8})
		tb.Cleanup(func() { s.Close() })
		return frugal{Backend: s, pageLength: pageLength}
	}
}

func TestEachFreedomOfTheContractIsAccepted(t *testing.T) {
	for name, pageLength := range pageLengths {
		t.Run(name, func(t *testing.T) {
			caps := kvtest.Caps{Compact: compact, Reopen: same, Skipped: func(string) {}}
			if err := checkSome(t, openFrugal(pageLength), caps, "C1", "C5", "C8", "scan-limit-more", "snapshot-pages"); err != nil {
				t.Error(err)
			}
		})
		t.Run(name+", without what Caps can declare", func(t *testing.T) {
			caps := kvtest.Caps{NoSnapshots: true, NoWatch: true, SharedRevisions: true, Skipped: func(string) {}}
			open := func(tb kvtest.TB) kv.Backend { return frugal{&poor{open(tb)}, pageLength} }
			if err := checkSome(t, open, caps, "C5", "scan-limit-more"); err != nil {
				t.Error(err)
			}
		})
	}
}

// Following More must not hide a fault.
func TestFaultsBehindShortPagesAreFound(t *testing.T) {
	for _, c := range brokenScans() {
		if c.name == "unordered" { // a page of one record has no order
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			short := func(tb kvtest.TB) kv.Backend {
				b := opener(c.make)(tb).(*broken)
				scan := b.scan
				b.scan = func(s *memstore.Store, ctx context.Context, r kv.Range) (kv.Page, error) {
					r.Limit = min(r.Limit, 1)
					return scan(s, ctx, r)
				}
				return b
			}
			synctest.Test(t, func(t *testing.T) {
				if firstFailure(c.clause, short, kvtest.Caps{Compact: compact}) == nil {
					t.Errorf("the suite finds that %s holds", c.clause)
				}
			})
		})
	}
}
