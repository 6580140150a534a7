package store_test

import (
	"context"
	"iter"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/bubble"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// restorableBackend is a store whose records can be replaced by those of a backup.
type restorableBackend struct {
	kv.Backend
	now *atomic.Pointer[memstore.Store]
}

func (b restorableBackend) Get(ctx context.Context, key string) (kv.Record, error) {
	return b.now.Load().Get(ctx, key)
}

func (b restorableBackend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return b.now.Load().Scan(ctx, r)
}

func (b restorableBackend) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	return b.now.Load().Commit(ctx, t)
}

func (b restorableBackend) Watch(ctx context.Context, prefix string, from kv.Revision) iter.Seq2[kv.Change, error] {
	return b.now.Load().Watch(ctx, prefix, from)
}

// The roster of a backup names processes that have ended long ago. They must not pass for later ones.
func TestHostsOutlastABackupWithEarlierProcesses(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil)}
		write := func(s *memstore.Store, times int) {
			for range times {
				r.check(s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "other", Value: []byte("program")}}}))
			}
		}

		backup := memstore.New(nil)
		r.fill(r.open(backup, store.Options{}), 20)
		for _, name := range []string{"a", "b"} {
			for range r.open(backup, store.Options{Host: name}).Work(t.Context()) {
				break // like a killed process
			}
		}

		r.fill(r.open(r.store, store.Options{}), 20)
		write(r.store, 100)
		b := restorableBackend{Backend: r.store, now: &atomic.Pointer[memstore.Store]{}}
		b.now.Store(r.store)
		first := r.run(r.open(b, store.Options{Host: "a"}), nil)
		time.Sleep(500 * time.Millisecond)
		second := r.run(r.open(b, store.Options{Host: "b"}), nil)
		time.Sleep(2200 * time.Millisecond)

		write(backup, 1000) // as etcd's --bump-revision does
		b.now.Store(backup)
		one, other := first.after(20*time.Second), second.after(0)
		if one.err != nil || other.err != nil || len(one.has)+len(other.has) != 21 {
			t.Errorf("the hosts have %d and %d works, and the errors %v and %v", len(one.has), len(other.has), one.err, other.err)
		}
	})
}
