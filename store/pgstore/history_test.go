package pgstore_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// The tables of a store that is written steadily don't grow, and an idle store ends with nothing but its records.
func TestHistoryIsCompacted(t *testing.T) {
	pool := newPool(t, server(t))
	s := open(t, pool, newSchema(), &pgstore.Options{History: 40 * time.Millisecond})
	count := func(table string) int64 {
		return number(t, pool, "select count(*) from "+s.Schema()+".clusterlink_"+table)
	}
	_, err := s.Grant(t.Context(), time.Millisecond)
	must(t, err)

	var newest kv.Revision
	eventually(t, "most changes are removed while others are written", func() bool {
		for i := range 5 {
			newest = put(t, s, fmt.Sprint("key ", i), "value")
		}
		return count("changes")*4 < int64(newest)
	})
	eventually(t, "all changes and leases are removed", func() bool { return count("changes")+count("leases") == 0 })

	if got := count("records"); got != 5 {
		t.Errorf("%d records, want 5", got)
	}
	if _, err := s.Scan(t.Context(), kv.Range{Limit: 1, At: newest - 1}); !errors.Is(err, kv.ErrCompacted) {
		t.Errorf("a scan of an old revision returns error %v", err)
	}
	writer := func() int64 { return number(t, pool, "select xmin::text::bigint from "+s.Schema()+".clusterlink_head") }
	before := writer()
	time.Sleep(150 * time.Millisecond)
	if writer() != before {
		t.Error("an idle store writes")
	}
}

// A process that starts does not remove recent changes.
func TestRecentHistoryStays(t *testing.T) {
	pool, schema := newPool(t, server(t)), newSchema()
	for range 3 {
		put(t, open(t, pool, schema, nil), "key", "")
		time.Sleep(30 * time.Millisecond)
	}
	if got := number(t, pool, "select count(*) from "+schema+".clusterlink_changes"); got != 3 {
		t.Errorf("%d of 3 changes are kept", got)
	}
}

// Pages of an earlier revision are right after long stretches of keys were created, changed and deleted.
func TestSnapshotsAfterManyChanges(t *testing.T) {
	s := open(t, newPool(t, server(t)), newSchema(), nil)
	random := rand.New(rand.NewPCG(1, 2))
	var states []kv.Page
	for round := range 10 {
		var txn kv.Txn
		from, deletes := random.IntN(600), round%3 == 2
		for i := range 100 + random.IntN(300) {
			txn.Ops = append(txn.Ops, kv.Op{Key: fmt.Sprintf("key %04d", from+i), Value: []byte{byte(round)}, Delete: deletes})
		}
		_, err := s.Commit(t.Context(), txn)
		must(t, err)
		state, err := s.Scan(t.Context(), kv.Range{Limit: 1000})
		must(t, err)
		states = append(states, state)
	}

	for _, want := range states {
		for _, limit := range []int{30, 250} {
			var got []kv.Record
			for r, more := (kv.Range{Limit: limit, At: want.At}), true; more; {
				page, err := s.Scan(t.Context(), r)
				must(t, err)
				got = slices.Concat(got, page.Records)
				more = page.More
				r.From = got[len(got)-1].Key + "\x00"
			}
			if !reflect.DeepEqual(got, want.Records) {
				t.Errorf("revision %d in pages of %d has %d records, want %d", want.At, limit, len(got), len(want.Records))
			}
		}
	}
}

// Plans that were made while the tables were almost empty must not read whole tables later.
func TestCallsReadFewRows(t *testing.T) {
	pool := newPool(t, server(t), func(c *pgxpool.Config) { c.MaxConns = 1 })
	s := open(t, pool, newSchema(), &pgstore.Options{NoListen: true})
	calls := func() {
		before := put(t, s, "key 0 0", "")
		_, err := s.Commit(t.Context(), kv.Txn{If: []kv.Condition{{Key: "absent"}}, Ops: []kv.Op{{Key: "key 0 0", Delete: true}, {Key: "key 0 1"}}})
		must(t, err)
		_, err = s.Get(t.Context(), "key 0 1")
		must(t, err)
		for _, at := range []kv.Revision{0, before} {
			_, err = s.Scan(t.Context(), kv.Range{Limit: 2, At: at})
			must(t, err)
		}
		for _, err := range s.Watch(t.Context(), "key", before) {
			must(t, err)
			break
		}
	}
	rowsRead := func() int64 {
		if _, err := pool.Exec(t.Context(), "select pg_stat_force_next_flush()"); err != nil {
			t.Skip("the test needs PostgreSQL 15: ", err)
		}
		return number(t, pool, fmt.Sprintf(`select ((select sum(seq_tup_read) from pg_stat_user_tables where schemaname = '%s') +
			(select sum(idx_tup_read) from pg_stat_user_indexes where schemaname = '%[1]s'))::bigint`, s.Schema()))
	}

	calls()
	execute(t, pool, fmt.Sprintf("analyze %s.clusterlink_records, %[1]s.clusterlink_changes", s.Schema()))
	calls()
	for i := range 20 {
		txn := kv.Txn{Ops: make([]kv.Op, 500)}
		for j := range txn.Ops {
			txn.Ops[j].Key = fmt.Sprint("key ", i/2, " ", j)
		}
		_, err := s.Commit(t.Context(), txn)
		must(t, err)
	}

	before := rowsRead()
	calls()
	if n := rowsRead() - before; n > 500 || n == 0 {
		t.Errorf("six small calls read %d rows of a store with 5000 records", n)
	}

	execute(t, pool, fmt.Sprintf(`insert into %s.clusterlink_changes select n, 1, 'key' from generate_series(101, 10000) n;
		update %[1]s.clusterlink_head set revision = 10000`, s.Schema()))
	before = rowsRead()
	must(t, s.Compact(t.Context()))
	if n := rowsRead() - before; n > 100_000 {
		t.Errorf("removing 20 000 changes reads %d rows", n)
	}
}

// A read that waits for a restore sees the new tables empty, because its snapshot is older than their rows.
func TestWatchThatWaitsForRestore(t *testing.T) {
	pg := server(t)
	t.Parallel()
	pool := newPool(t, pg)
	s := open(t, newPool(t, pg), newSchema(), &pgstore.Options{Timeout: patience})
	head := s.Schema() + ".clusterlink_head"
	execute(t, pool, fmt.Sprintf("create table %s.backup as table %s", s.Schema(), head))
	lost := put(t, s, "key", "value")

	restore, err := pool.Acquire(t.Context())
	must(t, err)
	defer restore.Release()
	_, err = restore.Exec(t.Context(), fmt.Sprintf("begin; truncate %[2]s; insert into %[2]s table %[1]s.backup", s.Schema(), head))
	must(t, err)

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		defer close(ended)
		for _, err := range s.Watch(ctx, "", lost) {
			ended <- err
			return
		}
	}()
	eventually(t, "the watch waits", func() bool {
		return number(t, pool, fmt.Sprintf("select count(*) from pg_locks where relation = '%s'::regclass and mode = 'AccessShareLock' and not granted", head)) > 0
	})
	_, err = restore.Exec(t.Context(), "commit")
	must(t, err)

	if err := <-ended; !errors.Is(err, kv.ErrCompacted) {
		t.Errorf("the watch ends with %v", err)
	}
}
