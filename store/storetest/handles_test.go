package storetest

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestRunHandles(t *testing.T) {
	RunHandles(t, func(kvtest.TB) []kv.Backend {
		s := memstore.New(nil)
		return []kv.Backend{s, s, s}
	})
}

func TestHandlesOfDifferentStores(t *testing.T) {
	if operationsOnHandles(t.Context(), []kv.Backend{memstore.New(nil), memstore.New(nil)}) == nil {
		t.Error("two stores pass as one")
	}
}
