package boltstore_test

import (
	"path/filepath"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

func BenchmarkStore(b *testing.B) {
	backendtest.Bench(b, func(tb kvtest.TB) kv.Backend {
		s, err := boltstore.Open(filepath.Join(b.TempDir(), "store"), nil)
		if err != nil {
			tb.Fatalf("%v", err)
		}
		tb.Cleanup(func() { s.Close() })
		return s
	})
}
