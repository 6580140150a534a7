package pgstore_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// shared is the server of most tests. The first one starts it. Tests that stop it or change its settings are not parallel.
var shared *postgres.Server

func TestMain(m *testing.M) {
	crash.Child()
	mixAsChild()
	slog.SetDefault(slog.New(slog.DiscardHandler)) // tests cut connections on purpose
	if os.Getenv("RAPID_CHECKS") == "" {
		if err := flag.Set("rapid.checks", "15"); err != nil {
			panic(err)
		}
	}

	if err := flag.Set("test.parallel", "8"); err != nil { // unless the command line says otherwise; they mostly wait
		panic(err)
	}

	code := m.Run()
	if shared != nil {
		if err := shared.Close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// server returns the shared server. With its defaults, a store that relied on them would lose acknowledged commits in
// a kill, and fail under contention. It does not sync its files: no test ends the machine.
func server(t *testing.T) *postgres.Server {
	t.Helper()
	postgres.SkipIfMissing(t)
	if shared == nil {
		var err error
		shared, err = postgres.New("fsync=off", "synchronous_commit=off", "default_transaction_isolation=repeatable read")
		must(t, err)
	}
	return shared
}

func must(tb kvtest.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatalf("%v", err)
	}
}

// newPool returns a pool whose settings were changed by the functions.
func newPool(tb kvtest.TB, s interface{ ConnString() string }, changes ...func(*pgxpool.Config)) *pgxpool.Pool {
	tb.Helper()
	config, err := pgxpool.ParseConfig(s.ConnString())
	must(tb, err)
	for _, change := range changes {
		change(config)
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	must(tb, err)
	tb.Cleanup(pool.Close)
	return pool
}

// wrapping makes a pool wrap its connections.
func wrapping(wrap func(net.Conn) net.Conn) func(*pgxpool.Config) {
	return func(c *pgxpool.Config) {
		c.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return wrap(conn), nil
		}
	}
}

var schemas atomic.Int64

func newSchema() string { return fmt.Sprint("test_", schemas.Add(1)) }

func open(tb kvtest.TB, pool *pgxpool.Pool, schema string, opts *pgstore.Options) *pgstore.Store {
	tb.Helper()
	s, err := pgstore.Open(context.Background(), pool, schema, opts)
	must(tb, err)
	tb.Cleanup(func() { s.Close() })
	return s
}

// owner is a store with a pool of its own.
type owner struct {
	*pgstore.Store
	pool *pgxpool.Pool
}

func (o owner) Close() error {
	defer o.pool.Close()
	return o.Store.Close()
}

// dial opens a store as a process does.
func dial(connString, schema string) (kv.Backend, error) {
	pool, err := pgxpool.New(context.Background(), connString)
	if err != nil {
		return nil, err
	}
	s, err := pgstore.Open(context.Background(), pool, schema, &pgstore.Options{Timeout: patience})
	if err != nil {
		pool.Close()
		return nil, err
	}
	return owner{s, pool}, nil
}

func put(tb kvtest.TB, b kv.Backend, key, value string) kv.Revision {
	tb.Helper()
	rev, err := b.Commit(tb.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: []byte(value)}}})
	must(tb, err)
	return rev
}

func execute(tb kvtest.TB, pool *pgxpool.Pool, statement string) {
	tb.Helper()
	_, err := pool.Exec(tb.Context(), statement)
	must(tb, err)
}

func number(tb kvtest.TB, pool *pgxpool.Pool, query string) int64 {
	tb.Helper()
	rows, err := pool.Query(tb.Context(), query)
	must(tb, err)
	n, err := pgx.CollectExactlyOneRow(rows, pgx.RowTo[int64])
	must(tb, err)
	return n
}

// patience ends tests that would hang.
const patience = 2 * time.Minute

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("it does not happen that %s", what)
		}
	}
}
