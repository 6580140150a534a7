package pgstore_test

import (
	"fmt"
	"net"
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// opener returns a function that opens new stores on one pool.
func opener(t *testing.T) func(kvtest.TB) kv.Backend {
	pool := newPool(t, server(t))
	return func(tb kvtest.TB) kv.Backend { return open(tb, pool, newSchema(), nil) }
}

func TestContract(t *testing.T) {
	pg := server(t)
	kvtest.Run(t, opener(t), kvtest.Caps{
		Compact: func(tb kvtest.TB, b kv.Backend) { must(tb, b.(*pgstore.Store).Compact(tb.Context())) },
		Reopen: func(tb kvtest.TB, b kv.Backend) kv.Backend {
			must(tb, b.Close())
			must(tb, pg.Kill())
			must(tb, pg.Start())
			return open(tb, newPool(tb, pg), b.(*pgstore.Store).Schema(), nil)
		},
		OpenAgain: func(tb kvtest.TB, b kv.Backend, wrap func(net.Conn) net.Conn) kv.Backend {
			return open(tb, newPool(tb, pg, wrapping(wrap)), b.(*pgstore.Store).Schema(), nil)
		},
		Fork:         forkSchema(newPool(t, pg)),
		SilenceLimit: patience,
	})
}

// forkSchema returns a Fork that copies the tables to another schema and back, like a dump and its restore.
func forkSchema(pool *pgxpool.Pool) func(kvtest.TB, kv.Backend) (kv.Backend, func()) {
	return func(tb kvtest.TB, b kv.Backend) (kv.Backend, func()) {
		schema, fork := b.(*pgstore.Store).Schema(), open(tb, pool, newSchema(), nil)
		copyTables(tb, pool, schema, fork.Schema())
		return fork, func() { copyTables(tb, pool, fork.Schema(), schema) }
	}
}

// copyTables replaces the rows of a store in one transaction.
func copyTables(tb kvtest.TB, pool *pgxpool.Pool, from, to string) {
	tb.Helper()
	statements := "begin isolation level read committed;"
	for _, table := range []string{"head", "records", "changes"} {
		statements += fmt.Sprintf("delete from %[2]s.clusterlink_%[3]s; insert into %[2]s.clusterlink_%[3]s table %[1]s.clusterlink_%[3]s;", from, to, table)
	}
	execute(tb, pool, statements+"commit")
}

func TestCluster(t *testing.T) { storetest.Run(t, opener(t)) }

func TestClusterOnHandles(t *testing.T) {
	pg := server(t)
	storetest.RunHandles(t, func(tb kvtest.TB) (handles []kv.Backend) {
		schema := newSchema()
		for range 3 {
			handles = append(handles, open(tb, newPool(tb, pg), schema, nil))
		}
		return handles
	})
}

// A cluster in PostgreSQL answers as one in memory does.
func TestMetamorphic(t *testing.T) {
	if testing.Short() {
		t.Skip("it is long, and not concurrent")
	}
	testsize.Checks(t, 20)
	backendtest.Metamorphic(t, map[string]func(kvtest.TB) kv.Backend{"pgstore": opener(t)})
}

var crash = storetest.Crash{Late: true, Open: func(connString string) (kv.Backend, error) { return dial(connString, "crash") }}

// TestCrash kills a writing process again and again. CRASH_KILLS says how often.
func TestCrash(t *testing.T) {
	pg := server(t)
	if os.Getenv("CRASH_KILLS") == "" {
		t.Setenv("CRASH_KILLS", map[bool]string{false: "10", true: "3"}[testing.Short()])
	}
	execute(t, newPool(t, pg), "drop schema if exists crash cascade")
	crash.Run(t, pg.ConnString())
}
