package pgstore_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// unpolled are the options of a store whose watches depend on notifications.
var unpolled = &pgstore.Options{Poll: 24 * time.Hour, Timeout: patience}

// The stores of a pool have one listener, which serves those that come later and outlasts those that leave.
func TestStoresShareOneListener(t *testing.T) {
	pg := server(t)
	t.Parallel()
	admin, name := newPool(t, pg), newSchema()
	pool := newPool(t, pg, func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["application_name"] = name })
	listeners := func() int64 { return sessions(t, admin, "query like 'listen %' and application_name = '"+name+"'") }

	var stores []*pgstore.Store
	for range 6 {
		s := open(t, pool, newSchema(), unpolled)
		stores = append(stores, s)
		wantWoken(t, s, open(t, admin, s.Schema(), nil), func() {})
	}
	if n := listeners(); n != 1 {
		t.Errorf("6 stores have %d listeners", n)
	}

	last := open(t, pool, stores[0].Schema(), unpolled)
	wantWoken(t, last, stores[0], func() {})
	for _, s := range stores {
		must(t, s.Close())
	}
	wantWoken(t, last, open(t, admin, last.Schema(), nil), func() {})
	must(t, last.Close())
	eventually(t, "the listener ends", func() bool { return listeners() == 0 })
}

// watchQueries counts the queries of a pool that read changes.
type watchQueries struct{ atomic.Int64 }

func (w *watchQueries) TraceQueryStart(ctx context.Context, _ *pgx.Conn, query pgx.TraceQueryStartData) context.Context {
	if strings.Contains(query.SQL, ".clusterlink_watch") {
		w.Add(1)
	}
	return ctx
}

func (*watchQueries) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// A commit wakes only the watches that it concerns. The others keep up without a query, so no compaction ends them.
func TestCommitDoesNotMakeEveryWatchAsk(t *testing.T) {
	pg := server(t)
	t.Parallel()
	var queries watchQueries
	s := open(t, newPool(t, pg, func(c *pgxpool.Config) { c.ConnConfig.Tracer = &queries }), newSchema(), unpolled)
	other := open(t, newPool(t, pg), s.Schema(), nil)

	const watches, commits = 30, 10
	key := func(watch int) string { return fmt.Sprint("cluster-", watch, "/key") }
	var running sync.WaitGroup
	defer running.Wait()
	for i := range watches {
		running.Go(func() {
			if c, err := firstNews(t, s, strings.TrimSuffix(key(i), "key"), 0); err != nil || c.Key != key(i) {
				t.Errorf("watch %d yields %+v and error %v", i, c, err)
			}
		})
	}
	eventually(t, "all watches wait", func() bool { return s.WaitingAt(0) == watches })

	queries.Store(0)
	for i := range commits {
		rev, err := []kv.Backend{s, other}[i%2].Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "a"}, {Key: "cluster-1"}, {Key: "cluster-100/key"}, {Key: "z"}}})
		must(t, err)
		eventually(t, "all watches keep up", func() bool { return s.WaitingAt(rev) == watches })
	}
	if n := queries.Load(); n < commits || n > 2*commits {
		t.Errorf("%d commits that concern none of %d watches cause %d queries", commits, watches, n)
	}

	must(t, other.Compact(t.Context()))
	for i := range watches {
		put(t, other, key(i), "")
	}
}
