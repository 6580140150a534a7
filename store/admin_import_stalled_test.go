package store_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// exportOfTopics returns an export whose import needs several transactions.
func (r *workRig) exportOfTopics() string {
	from := r.open(memstore.New(nil), store.Options{})
	r.fill(from, 400)
	return export(r.t, from, nil)
}

func TestTickUndoesAnImportThatHasStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &workRig{t: t, store: memstore.New(nil)}
		ticking := r.open(r.store, store.Options{})
		crashing := r.open(failingAfter(r.store, 2, errNoRoute), store.Options{})
		if err := crashing.Import(t.Context(), strings.NewReader(r.exportOfTopics())); !errors.Is(err, errNoRoute) {
			t.Fatalf("the error is %v", err)
		}

		r.check(seam.Of(ticking).Tick(t.Context(), time.Time{}))
		if len(dump(t, r.store)) == 0 {
			t.Error("the first Tick has undone an import that might have gone on")
		}
		time.Sleep(time.Minute)
		r.check(seam.Of(ticking).Tick(t.Context(), time.Time{}))
		if left := dump(t, r.store); len(left) > 0 {
			t.Errorf("%d records are left", len(left))
		}
	})
}

// Another process deletes a part of the records. The import must not succeed without them.
func TestImportFailsIfItIsPartlyUndone(t *testing.T) {
	r := &workRig{t: t, store: memstore.New(nil)}
	other := r.open(failingAfter(r.store, 1, errNoRoute), store.Options{})
	b := faultkv.New(r.store)
	b.Before(faultkv.Commit, func(_ context.Context, c faultkv.Call) error {
		if c.N == 4 {
			if err := other.Collect(t.Context()); !errors.Is(err, errNoRoute) {
				t.Errorf("Collect returns %v", err)
			}
		}
		return nil
	})
	importing := r.open(b, store.Options{})

	err := importing.Import(t.Context(), strings.NewReader(r.exportOfTopics()))
	if left := dump(t, r.store); !errors.Is(err, kv.ErrConflict) || len(left) > 0 {
		t.Errorf("the error is %v, and %d records are left", err, len(left))
	}
}
