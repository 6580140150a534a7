package etcdstore_test

import (
	"os"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

var crash = storetest.Crash{Late: true, Open: func(endpoint string) (kv.Backend, error) {
	return dial([]string{endpoint}, &etcdstore.Options{Prefix: "crash/"})
}}

// TestCrash kills a writing process again and again and looks at the records
// each time. CRASH_KILLS says how often.
func TestCrash(t *testing.T) {
	if testing.Short() && os.Getenv("CRASH_KILLS") == "" {
		must(t, os.Setenv("CRASH_KILLS", "5")) // a parallel test can't call t.Setenv
	}
	t.Parallel()
	crash.Run(t, startServer(t))
}
