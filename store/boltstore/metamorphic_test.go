package boltstore_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// TestMetamorphic: a cluster on a file answers as one in memory does, and ends in
// the same world.
func TestMetamorphic(t *testing.T) {
	dir, n := t.TempDir(), 0
	backendtest.Metamorphic(t, map[string]func(tb kvtest.TB) kv.Backend{
		"boltstore": func(tb kvtest.TB) kv.Backend {
			n++
			s, err := boltstore.Open(filepath.Join(dir, fmt.Sprint(n)), boltstore.NoSync()) // nothing is killed here
			if err != nil {
				tb.Fatalf("%v", err)
			}
			tb.Cleanup(func() { s.Close() })
			return s
		},
	})
}
