package pglog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

func TestLog(t *testing.T) {
	runAll(t, map[string]func(*fixture){
		"a replaced owner can do nothing":           testReplacedOwner,
		"a change that waits for a takeover fails":  testChangeBehindTakeover,
		"a lease keeps standbys out":                testLease,
		"one of many new processes wins":            testOneWins,
		"an abandoned change is not applied later":  testAbandonedChange,
		"commits are synchronous":                   testSynchronousCommits,
		"a read stops at its limit":                 testReadLimit,
		"a read of a table that has grown is cheap": testReadAfterGrowth,
		"a silent connection costs no lease":        testLeaseBesideMutedConnection,
		"a deletion outlasts a statement_timeout":   testDeletionUnderStatementTimeout,
	})
}

func errorOf[T any](_ T, err error) error { return err }

func testReplacedOwner(f *fixture) {
	f.check(f.produce("one"))
	f.setLease(0)
	ctx, old, successor := f.ctx, f.log, f.takeOver()

	for _, topic := range []string{"t", "missing"} { // an empty answer would be as wrong as an old one
		for method, err := range map[string]error{
			"ACLs":          errorOf(old.ACLs(ctx)),
			"Configs":       errorOf(old.Configs(ctx, []string{topic})),
			"Describe":      errorOf(old.Describe(ctx, topic)),
			"EndOffsets":    errorOf(old.EndOffsets(ctx, []string{topic})),
			"GroupOffsets":  errorOf(old.GroupOffsets(ctx, []string{"g"})),
			"Groups":        errorOf(old.Groups(ctx)),
			"OffsetsAt":     errorOf(old.OffsetsAt(ctx, topic, time.Now())),
			"Read":          errorOf(old.Read(ctx, topic, 0, 0, 100)),
			"State":         errorOf(old.State(ctx, topic)),
			"Topics":        errorOf(old.Topics(ctx)),
			"AlterACLs":     old.AlterACLs(ctx, nil, nil),
			"AlterConfigs":  old.AlterConfigs(ctx, topic, nil),
			"Append":        old.Append(ctx, topic, 0, entries("late", 1), 2),
			"CommitOffsets": old.CommitOffsets(ctx, topic, nil),
			"Cut":           old.Cut(ctx, topic, 0, 0),
			"DeleteTopic":   old.DeleteTopic(ctx, topic),
			"Grow":          old.Grow(ctx, topic, 2, nil),
			"LowerOffsets":  old.LowerOffsets(ctx, topic, []int64{0}),
			"Produce":       old.Produce(ctx, topic, 0, nil, []byte("late")),
			"SaveState":     old.SaveState(ctx, topic, nil),
			"Trim":          old.Trim(ctx, topic, 0, 1),
			"the release":   old.change(ctx, `call pglog.release($1)`),
		} {
			if !errors.Is(err, ErrNotOwner) {
				f.Fatalf("%s for the topic %q returns %v, want ErrNotOwner", method, topic, err)
			}
		}
	}

	if err := old.Keep(ctx); !errors.Is(err, ErrNotOwner) || old.IsActive() {
		f.Errorf("Keep returns %v, and IsActive %t; want ErrNotOwner and false", err, old.IsActive())
	}
	f.has(successor, "one")
}

func testChangeBehindTakeover(f *fixture) {
	f.setLease(0)
	takeover, err := f.open(f.config).lease.Begin(f.ctx)
	f.check(err)
	defer takeover.Rollback(f.ctx)
	f.check(errorOf(takeover.Exec(f.ctx, `select pglog.take_over('1 hour')`)))

	produced := make(chan error, 1)
	go func() { produced <- f.produce("late") }()
	f.finds(`select from pg_locks where locktype = 'advisory' and not granted`)
	f.has(f.log) // a read does not wait
	f.check(takeover.Commit(f.ctx))
	if err := <-produced; !errors.Is(err, ErrNotOwner) {
		f.Errorf("Produce returns %v, want ErrNotOwner", err)
	}
}

func testLease(f *fixture) {
	s := standby{db: f.open(f.config)}
	waits := func(when string, polls int) {
		for range polls {
			if log, _ := s.poll(f.ctx); log != nil {
				f.Fatalf("the standby takes over %s", when)
			}
		}
	}
	for range 2 {
		f.setLease(0)
		waits("before the owner had time to renew", gracePolls)
		f.setLease(time.Hour)
		waits("a lease that lasts", 2*gracePolls)
	}

	stopped, stop := context.WithCancel(f.ctx)
	stop()
	f.check(f.log.Keep(stopped))
	f.setLease(time.Hour) // a late renewal
	if log, err := s.poll(f.ctx); log == nil {
		f.Errorf("the standby does not take over at once after a release: %v", err)
	}
}

func testOneWins(f *fixture) {
	f.check(errorOf(f.log.db.data.Exec(f.ctx, `drop schema pglog cascade`)))

	var winners atomic.Int32
	var processes sync.WaitGroup
	for range 6 {
		processes.Go(func() {
			db, err := Open(f.ctx, f.config, "east")
			if err != nil {
				f.Error(err)
				return
			}
			defer db.Close()

			var hasWon bool
			if err := db.lease.QueryRow(f.ctx, `select pglog.take_over('1 hour') is not null`).Scan(&hasWon); err != nil {
				f.Error(err)
			}
			if hasWon {
				winners.Add(1)
			}
		})
	}
	processes.Wait()
	if n := winners.Load(); n != 1 {
		f.Errorf("%d processes own the log, want 1", n)
	}
}

func testAbandonedChange(f *fixture) {
	f.check(f.produce("one"))
	conn, result := f.freezeIn(half, func() error { return f.produce("late") })
	conn.breakOff()
	if <-result == nil {
		f.Fatal("Produce succeeds without an answer")
	}

	f.has(f.log, "one")
	conn.deliver()
	f.has(f.log, "one")
}

func testSynchronousCommits(f *fixture) {
	for _, pool := range []*pgxpool.Pool{f.log.db.data, f.log.db.lease} {
		var setting string
		f.check(pool.QueryRow(f.ctx, `show synchronous_commit`).Scan(&setting))
		if setting != "on" {
			f.Errorf("synchronous_commit is %s, want on", setting)
		}
	}
}

func testReadLimit(f *fixture) {
	stored := entries("value", 3, 4, 9, 1<<40)
	f.check(f.log.Append(f.ctx, "t", 0, stored, 1<<41))
	size := len(stored[0].Data)

	for _, c := range []struct {
		from     int64
		maxBytes int
		want     []int64
	}{{0, 0, []int64{3}}, {4, size, []int64{4}}, {4, size + 1, []int64{4, 9}}, {5, 9 * size, []int64{9, 1 << 40}}, {1<<40 + 1, size, nil}} {
		read, err := f.log.Read(f.ctx, "t", 0, c.from, c.maxBytes)
		f.check(err)
		var got []int64
		for _, e := range read {
			got = append(got, e.Offset)
		}
		if !slices.Equal(got, c.want) {
			f.Errorf("a read of %d bytes from %d returns the offsets %v, want %v", c.maxBytes, c.from, got, c.want)
		}
	}
}

// PostgreSQL keeps the plan that it has made for a small table until it analyzes that table again.
func testReadAfterGrowth(f *fixture) {
	conn := f.log.db.data // one call at a time, so the pool has one connection
	scannedRows := func() (n int) {
		f.check(errorOf(conn.Exec(f.ctx, `select pg_stat_force_next_flush()`)))
		f.check(conn.QueryRow(f.ctx, `select seq_tup_read + idx_tup_fetch from pg_stat_user_tables where relname = 'records'`).Scan(&n))
		return n
	}
	f.check(f.produce("one"))
	f.check(errorOf(conn.Exec(f.ctx, `analyze pglog.records`)))
	for range 10 {
		f.has(f.log, "one")
	}
	for range 299 {
		f.check(f.produce("more"))
	}

	before := scannedRows()
	f.values(f.log)
	if n := scannedRows() - before; n < 300 || n > 600 {
		f.Errorf("a read of 300 records scans %d rows", n)
	}
}

// The trigger makes ten records as slow to delete as very many.
func testDeletionUnderStatementTimeout(f *fixture) {
	f.check(errorOf(f.log.db.data.Exec(f.ctx, `
		create function pglog.pause() returns trigger language plpgsql as 'begin perform pg_sleep(0.015); return old; end';
		create trigger pause before delete on pglog.records for each row execute function pglog.pause();
		alter role current_user set statement_timeout = '100ms'`)))
	log := &Log{db: f.open(f.config), owner: f.log.owner} // its connections get the role's new setting

	for n := range 30 {
		f.check(f.produce(fmt.Sprint(n)))
	}
	if err := log.Trim(f.ctx, "t", 0, 10); err != nil {
		f.Errorf("Trim returns %v", err)
	}
	if err := log.Cut(f.ctx, "t", 0, 20); err != nil {
		f.Errorf("Cut returns %v", err)
	}
	f.has(f.log, "10", "11", "12", "13", "14", "15", "16", "17", "18", "19")

	f.check(log.DeleteTopic(f.ctx, "t"))
	if topics, err := f.log.Topics(f.ctx); err != nil || len(topics) > 0 {
		f.Errorf("after DeleteTopic, the topics are %q, %v; want none", topics, err)
	}
}

func TestDeepPostgresTakeover(t *testing.T) {
	postgres.SkipUnlessDeep(t)
	runAll(t, map[string]func(*fixture){
		"beside eight producers":              testBesideProducers,
		"beside an unread answer of 1 MiB":    testBesideUnreadAnswer,
		"beside half an append":               testBesideHalfAnAppend,
		"beside an append without its commit": testBesideUncommittedAppend,
		"beside a renewal without its commit": testBesideUncommittedRenewal,
	})
}

func testBesideProducers(f *fixture) {
	var acknowledged sync.Map
	var producers sync.WaitGroup
	for p := range 8 {
		producers.Go(func() {
			var err error
			for n := 0; !errors.Is(err, ErrNotOwner) && f.ctx.Err() == nil; n++ {
				err = f.produce(fmt.Sprint(p, "-", n))
				if err == nil {
					acknowledged.Store(fmt.Sprint(p, "-", n), true)
				}
			}
		})
	}
	f.finds(`select from pglog.partitions where end_offset > 500`)

	f.setLease(0)
	successor := f.takeOver()
	inherited := f.values(successor)
	producers.Wait()

	f.has(successor, inherited...)
	for record := range acknowledged.Range {
		if !slices.Contains(inherited, record.(string)) {
			f.Errorf("the successor lacks the acknowledged record %s", record)
		}
	}
}

var mebibyte = strings.Repeat("x", 1<<20)

func testBesideUnreadAnswer(f *fixture) {
	f.check(f.produce(mebibyte))
	f.has(f.log, mebibyte)
	f.setLease(0)
	f.freezeIn(whole, func() error { return errorOf(f.log.Read(f.ctx, "t", 0, 0, 1<<20)) })
	f.finds(`select from pg_stat_activity where wait_event = 'ClientWrite'`)

	successor := f.takeOver()
	f.check(successor.Cut(f.ctx, "t", 0, 0))
	f.has(successor)
}

// freezeInAppend appends "one", and freezes the owner within the next append.
func (f *fixture) freezeInAppend(part func([]byte) int) *freezableConn {
	f.check(f.log.Append(f.ctx, "t", 0, entries("one", 0), 1))
	f.setLease(0)
	conn, _ := f.freezeIn(part, func() error { return f.log.Append(f.ctx, "t", 0, entries(mebibyte, 5), 6) })
	return conn
}

// goesOnWithout takes over and appends. Then the old owner wakes.
func (f *fixture) goesOnWithout(frozen *freezableConn) {
	successor := f.takeOver()
	f.check(successor.Produce(f.ctx, "t", 0, nil, []byte("two")))
	frozen.deliver()
	f.has(successor, "one", "two")
}

func testBesideHalfAnAppend(f *fixture) { f.goesOnWithout(f.freezeInAppend(half)) }

const waitsWithLock = `select from pg_locks join pg_stat_activity using (pid) where locktype = 'advisory' and wait_event = 'ClientRead'`

func testBesideUncommittedAppend(f *fixture) {
	frozen := f.freezeInAppend(withoutSync)
	f.finds(waitsWithLock)

	pool, err := pgxpool.NewWithConfig(f.ctx, f.config)
	f.check(err)
	defer pool.Close()
	links, err := pgstore.Open(f.ctx, pool, "links", nil)
	f.check(err)
	defer links.Close()
	bystander, err := pool.Acquire(f.ctx)
	f.check(err)
	defer bystander.Release()
	f.check(errorOf(bystander.Exec(f.ctx, `select pg_advisory_lock_shared(1)`)))

	f.goesOnWithout(frozen)
	if err := bystander.Ping(f.ctx); err != nil {
		f.Errorf("the takeover has ended a connection of pgstore: %v", err)
	}
}

func testBesideUncommittedRenewal(f *fixture) {
	f.check(f.produce("one"))
	f.setLease(0)
	frozen, _ := f.freezeIn(withoutSync, func() error { return f.log.change(f.ctx, `call pglog.renew($1, $2)`, time.Hour) })
	f.finds(waitsWithLock)
	f.goesOnWithout(frozen)
}
