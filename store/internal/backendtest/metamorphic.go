// Package backendtest compares the backends of this repository with each other, and measures them.
package backendtest

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/internal/soundness"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// patience ends a watch that would hang. No test depends on its exact value.
const patience = 10 * time.Second

// Metamorphic runs the same random operations, see [clustertest.World.Walk], on a cluster on
// each of the backends and on memstore, and checks that all have the same results and the
// same state in the end. It also rebuilds that state from the changes that the watch of the
// backend yields, and from an export. Failures name the backend. Each backend must be new and
// empty, and keep a few thousand changes for its watch.
func Metamorphic(t *testing.T, backends map[string]func(tb kvtest.TB) kv.Backend) {
	t.Helper()
	if len(backends) == 0 {
		t.Fatal("nothing was checked: there are no backends")
	}
	rapid.Check(t, func(rt *rapid.T) {
		seed, steps := rapid.Uint64().Draw(rt, "seed"), rapid.IntRange(1, 150).Draw(rt, "steps")
		happened, want := walk(rt, "memstore", memstore.New(nil), seed, steps)
		for _, name := range slices.Sorted(maps.Keys(backends)) {
			b := backends[name](rt)
			gotHappened, got := walk(rt, name, b, seed, steps)
			if gotHappened != happened {
				rt.Fatalf("events on %s:\n%s\non memstore:\n%s", name, gotHappened, happened)
			}
			if got != want {
				rt.Fatalf("state on %s:\n%s\non memstore:\n%s", name, got, want)
			}
			if replayed := export(rt, name, replay(rt, name, b)); replayed != want {
				rt.Fatalf("state after a replay of the changes of %s:\n%s\nwant:\n%s", name, replayed, want)
			}
			if imported := export(rt, name, reimport(rt, name, want)); imported != want {
				rt.Fatalf("state on %s:\n%s\nafter export and import:\n%s", name, want, imported)
			}
		}
	})
}

// walk returns the trace of clusters a and b on a backend, and the state of a in the end.
func walk(t *rapid.T, name string, b kv.Backend, seed uint64, steps int) (happened, world string) {
	t.Logf("on %s:", name)
	w := clustertest.NewOn(b).For(t, "a", "b")
	w.Seed(seed)
	w.Record(1 << 20)
	w.Link("L", "b", "a")
	w.Link("M", "b", "a", "link.mode", "DESTINATION", "cluster.link.prefix", "p.")
	w.Walk(steps, nil)
	w.Mend()
	return w.Trace().Text(), export(t, name, w.Cluster("a"))
}

func export(t *rapid.T, name string, c *store.Cluster) string {
	var doc bytes.Buffer
	if err := c.Export(t.Context(), &doc, nil); err != nil {
		t.Fatalf("%s: Export: %v", name, err)
	}
	return doc.String()
}

func replay(t *rapid.T, name string, b kv.Backend) *store.Cluster {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	of := kv.Range{From: "c/a/", To: "c/a/~", Limit: 1 << 20}
	want, err := recordsIn(ctx, b, of)
	end, endErr := b.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: of.To, Value: []byte("end")}}})
	err = errors.Join(err, endErr)
	copied := memstore.New(nil)
	for c, watchErr := range b.Watch(ctx, "c/a/", 0) {
		if err = errors.Join(err, watchErr); err != nil || c.Revision == end {
			break
		}
		_, err = copied.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: c.Key, Value: c.Value, Delete: c.Deleted}}})
	}
	got, scanErr := recordsIn(ctx, copied, of)
	c, newErr := soundness.Open(copied)
	if err := errors.Join(err, scanErr, newErr); err != nil || !slices.EqualFunc(got, want, func(x, y kv.Record) bool {
		return x.Key == y.Key && bytes.Equal(x.Value, y.Value)
	}) {
		t.Fatalf("the watch of %s yields %d records, want %d, or their contents differ; error %v", name, len(got), len(want), err)
	}
	return c
}

func recordsIn(ctx context.Context, b kv.Backend, r kv.Range) (records []kv.Record, err error) {
	for page, err := range kvutil.Pages(ctx, b, r, r.Limit) {
		if err != nil {
			return nil, err
		}
		records = append(records, page.Records...)
	}
	return records, nil
}

func reimport(t *rapid.T, name, doc string) *store.Cluster {
	c, err := store.New("a", memstore.New(nil), nil)
	if err == nil {
		err = c.Import(t.Context(), strings.NewReader(doc))
	}
	if err != nil {
		t.Fatalf("import of the export of %s: %v", name, err)
	}
	return c
}
