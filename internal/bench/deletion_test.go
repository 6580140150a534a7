package bench

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// stopwatch notes when the first commit after arming has come back.
type stopwatch struct {
	kv.Backend
	armed atomic.Bool
	first time.Time
}

func (s *stopwatch) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	rev, err := s.Backend.Commit(ctx, t)
	if s.armed.CompareAndSwap(true, false) {
		s.first = time.Now()
	}
	return rev, err
}

// BenchmarkDeletion deletes a link with stopped mirrors, once with few and once with
// many: how long it takes until the link is gone, which the first transaction
// does, and then to collect each mirror.
func BenchmarkDeletion(b *testing.B) {
	for size, n := range worlds() {
		watch := &stopwatch{Backend: memstore.New(nil)}
		w := newWorld(b, watch, n)
		for i := range n {
			_, err := w.east.AlterMirror(b.Context(), linkName, topicName(i), link.Failover, nil)
			must(b, err)
			_, err = seam.Of(w.east).Report(b.Context(), linkName, topicName(i), fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{1}}, nil)
			must(b, err)
		}
		start := time.Now()
		_, err := w.east.CategoryCounts(b.Context(), linkName)
		must(b, err)
		counted := time.Since(start)
		watch.armed.Store(true)
		start = time.Now()
		must(b, w.east.DeleteLink(b.Context(), linkName, nil))
		collected := time.Since(watch.first)
		once(b, size+"/category-counts", float64(counted.Nanoseconds())/float64(n), "mirror-ns")
		once(b, size+"/link-gone", float64(watch.first.Sub(start).Nanoseconds()), "link-ns")
		once(b, size+"/collect", float64(collected.Nanoseconds())/float64(n), "mirror-ns")
	}
}
