package bench

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// world is a cluster with one link and many mirrors, and the other cluster,
// which is in the process too.
type world struct {
	east    *store.Cluster
	backend kv.Backend
	mirrors int
	// bytesPerMirror is what one mirror keeps on the heap beyond its two names.
	bytesPerMirror float64
}

const (
	linkName = "from-west"
	// pausedMirrors of a world are paused, spread over all of them.
	pausedMirrors = 100
	// fewMirrors are in the world that a large one is compared with.
	fewMirrors = 1000
)

// worlds are the sizes that stores are compared at.
func worlds() iter.Seq2[string, int] {
	return func(yield func(string, int) bool) { _ = yield("few", fewMirrors) && yield("many", *manyMirrors) }
}

// paused returns which mirrors are.
func paused(mirrors int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; mirrors >= pausedMirrors && i < pausedMirrors; i++ {
			if !yield(i * (mirrors / pausedMirrors)) {
				return
			}
		}
	}
}

// dialer knows the one other cluster.
type dialer struct{ west *store.Cluster }

func (d dialer) Dial(context.Context, store.Link) (store.Peer, error) { return d.west, nil }

// topicName is the i-th topic.
func topicName(i int) string { return fmt.Sprintf("topic-%07d", i) }

// open makes a cluster on a backend whose peer is in memory.
func open(b *testing.B, on kv.Backend) *store.Cluster {
	b.Helper()
	west, err := store.New("west", memstore.New(nil), nil)
	must(b, err)
	east, err := store.New("east", on, &store.Options{Unencrypted: true, Dialer: dialer{west}})
	must(b, err)
	return east
}

// newWorld makes a world with that many mirrors on an empty backend.
func newWorld(b *testing.B, on kv.Backend, mirrors int) *world {
	b.Helper()
	w, ctx := &world{east: open(b, on), backend: on, mirrors: mirrors}, b.Context()
	_, err := w.east.CreateLink(ctx, linkName, newLink(), nil)
	must(b, err)
	before := heap()
	for i := range mirrors {
		_, err := w.east.CreateMirror(ctx, linkName, &link.CreateMirrorRequest{SourceTopicName: topicName(i)}, nil)
		must(b, err)
	}
	w.bytesPerMirror = perMirror(heap()-before, mirrors)
	for i := range paused(mirrors) {
		_, err := w.east.AlterMirror(ctx, linkName, topicName(i), link.Pause, nil)
		must(b, err)
	}
	return w
}

// newWorldOn makes a world on another backend by copying every record of one in memory:
// a million requests would take long where each is synced.
func newWorldOn(b *testing.B, to kv.Backend, mirrors int) *world {
	b.Helper()
	from := newWorld(b, memstore.New(nil), mirrors)
	r := kv.Range{Limit: to.MaxOps() - 1} // room for what a backend adds
	for more := true; more; {
		page, err := from.backend.Scan(b.Context(), r)
		must(b, err)
		var t kv.Txn
		for _, rec := range page.Records {
			t.Ops = append(t.Ops, kv.Op{Key: rec.Key, Value: rec.Value})
		}
		_, err = to.Commit(b.Context(), t)
		must(b, err)
		more, r.From, r.At = page.More, page.Records[len(page.Records)-1].Key+"\x00", page.At
	}
	return &world{east: open(b, to), backend: to, mirrors: mirrors}
}

func heap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// perMirror is what each takes of grown bytes, less its name and its source's,
// which are the same.
func perMirror(grown int64, mirrors int) float64 {
	return float64(grown)/float64(max(mirrors, 1)) - 2*float64(len(topicName(0)))
}

// verb pauses and resumes the i-th of the topics from base on, in turns.
func (w *world) verb(ctx context.Context, base, topics, i int) error {
	verb := link.Pause
	if i/topics&1 == 1 {
		verb = link.Resume
	}
	_, err := w.east.AlterMirror(ctx, linkName, topicName(base+i%topics), verb, nil)
	return err
}

// settle brings topics back to where the first verb finds them.
func (w *world) settle(b *testing.B, base, topics int) {
	b.Helper()
	for i := range topics {
		m, err := w.east.GetMirror(b.Context(), linkName, topicName(base+i))
		must(b, err)
		if m.Status == link.MirrorPaused {
			must(b, w.verb(b.Context(), base, topics, topics+i))
		}
	}
}

// pause pauses the link, or resumes it.
func (w *world) pause(ctx context.Context, yes bool) error {
	req := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", strconv.FormatBool(yes)))
	_, err := w.east.AlterLinkConfigs(ctx, linkName, req, nil)
	return err
}

func (w *world) pauseLink(b *testing.B) {
	repeat(b, func(i int) error { return w.pause(b.Context(), i&1 == 0) })
	must(b, w.pause(b.Context(), false))
}

// measure has the operations that are compared between worlds.
func (w *world) measure(b *testing.B) {
	b.Run("pause-link", w.pauseLink)
	b.Run("verb", func(b *testing.B) {
		base := w.mirrors/2 + 1
		w.settle(b, base, 1)
		repeat(b, func(i int) error { return w.verb(b.Context(), base, 1, i) })
	})
	b.Run("100-by-status", w.hundred)
	page := func(name string, status link.MirrorStatus) {
		measure(b, name, func(int) error {
			page, err := w.east.ListMirrors(b.Context(), store.MirrorQuery{Link: linkName, Status: status, Limit: 100})
			if err == nil && len(page.Mirrors) < 100 {
				err = fmt.Errorf("bench: a page of %d mirrors", len(page.Mirrors))
			}
			return err
		})
	}
	page("page-of-active", link.MirrorActive)
	page("page-of-paused", link.MirrorPaused)
	must(b, w.pause(b.Context(), true))
	page("page-of-link-paused", link.MirrorLinkPaused)
	must(b, w.pause(b.Context(), false))
	measure(b, "category-counts", func(int) error {
		counts, err := w.east.CategoryCounts(b.Context(), linkName)
		if err == nil && len(counts) < 2 {
			err = fmt.Errorf("bench: counts %v", counts)
		}
		return err
	})
	w.bare(b)
}

// hundred renders the paused mirrors as the API lists them.
func (w *world) hundred(b *testing.B) {
	repeat(b, func(int) error {
		var n count
		err := w.east.Do(b.Context(), store.Call{
			Operation: link.OpListMirrors, Link: linkName, Query: map[string][]string{link.ParamStatus: {string(link.MirrorPaused)}}, To: &n,
		}).Err
		if n < 100*pausedMirrors {
			err = errors.Join(err, fmt.Errorf("bench: a list of %d bytes", n))
		}
		return err
	})
}

// bare has transactions of the world's backend, without the cluster: what the
// operations come down to.
func (w *world) bare(b *testing.B) {
	value := make([]byte, 100)
	put := func(i int) error {
		_, err := w.backend.Commit(b.Context(), kv.Txn{Ops: []kv.Op{{Key: bareKey(i), Value: value}}})
		return err
	}
	for i := range 200 {
		must(b, put(i))
	}
	measure(b, "backend-get", func(int) error {
		_, err := w.backend.Get(b.Context(), bareKey(0))
		return err
	})
	measure(b, "backend-put", func(i int) error { return put(i % 100) })
	measure(b, "backend-page", func(int) error {
		page, err := w.backend.Scan(b.Context(), kv.Range{From: bareKey(0), To: kv.PrefixEnd(bareKey(0)[:2]), Limit: 100})
		if err == nil && len(page.Records) != 100 {
			err = fmt.Errorf("bench: a page of %d records", len(page.Records))
		}
		return err
	})
}

// bareKey is the i-th key that no cluster uses.
func bareKey(i int) string { return "z/" + topicName(i) }

// count counts the bytes that are written to it.
type count int

func (c *count) Write(p []byte) (int, error) {
	*c += count(len(p))
	return len(p), nil
}

// BenchmarkMemstore has worlds in memory with one mirror, few, and many.
func BenchmarkMemstore(b *testing.B) {
	b.Run("one/pause-link", newWorld(b, memstore.New(nil), 1).pauseLink)
	for size, n := range worlds() {
		b.Run(size, func(b *testing.B) {
			// Without the changes that are kept for watches: they are limited, not one per mirror.
			records := newWorld(b, memstore.New(&memstore.Options{MaxHistory: 1}), n).bytesPerMirror
			once(b, "memory", records, "mirror-bytes")
			newWorld(b, memstore.New(nil), n).measure(b)
			benchmarkMemDB(b, n)
		})
	}
}
