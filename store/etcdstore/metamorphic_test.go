package etcdstore_test

import (
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// TestMetamorphic: a cluster on etcd answers as one in memory does, and ends in
// the same world.
func TestMetamorphic(t *testing.T) {
	testsize.Checks(t, 20)
	c := newClient(t, startServer(t))
	n := 0
	backendtest.Metamorphic(t, map[string]func(tb kvtest.TB) kv.Backend{
		"etcdstore": func(tb kvtest.TB) kv.Backend {
			n++
			return open(tb, c, fmt.Sprintf("metamorphic %d/", n))
		},
	})
}
