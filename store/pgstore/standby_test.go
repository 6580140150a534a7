package pgstore_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

func writing(key, value string) kv.Txn { return kv.Txn{Ops: []kv.Op{{Key: key, Value: []byte(value)}}} }

// configure changes a setting of a server, and waits until its sessions have it.
func configure(t *testing.T, admin *pgxpool.Pool, name, value string) {
	t.Helper()
	ctx := context.Background() // also for cleanups
	for _, statement := range []string{"alter system set " + name + " = '" + value + "'", "select pg_reload_conf()"} {
		_, err := admin.Exec(ctx, statement)
		must(t, err)
	}
	eventually(t, "the server reads its settings", func() bool {
		var got string
		must(t, admin.QueryRow(ctx, "show "+name).Scan(&got))
		return got == value
	})
}

// sessions returns the number of the server's sessions that meet a condition.
func sessions(t *testing.T, admin *pgxpool.Pool, condition string) int64 {
	t.Helper()
	return number(t, admin, "select count(*) from pg_stat_activity where "+condition)
}

// loseStandby makes the commits of the shared server wait for a standby that does not exist, until the function is
// called or the test ends.
func loseStandby(t *testing.T, admin *pgxpool.Pool) (answer func()) {
	answer = sync.OnceFunc(func() { configure(t, admin, "synchronous_standby_names", "") })
	t.Cleanup(answer)
	configure(t, admin, "synchronous_standby_names", "standby")
	// The checkpointer decides whether commits wait, and it may get the setting later than the sessions.
	eventually(t, "commits wait for the standby", func() bool { return commitWaits(t, admin) })
	return answer
}

// commitWaits reports whether a commit of its own waits for a standby. It ends that wait.
func commitWaits(t *testing.T, admin *pgxpool.Pool) (waits bool) {
	conn, err := pgconn.Connect(t.Context(), admin.Config().ConnString())
	must(t, err)
	defer conn.Close(context.Background())
	cancelWait := fmt.Sprintf("select count(pg_cancel_backend(pid)) from pg_stat_activity where pid = %d and wait_event = 'SyncRep'", conn.PID())

	ended := make(chan error, 1)
	go func() {
		ended <- conn.Exec(t.Context(), "set synchronous_commit = on; select pg_logical_emit_message(true, 'test', '')").Close()
	}()
	eventually(t, "the commit ends", func() bool {
		waits = waits || number(t, admin, cancelWait) > 0
		return len(ended) > 0
	})
	must(t, <-ended)
	return waits
}

// A server that is asked to cancel a commit stops waiting for the standby, and shows what only the primary has.
func TestCommitIsNotShownBeforeTheStandbyHasIt(t *testing.T) {
	pg := server(t)
	admin := newPool(t, pg)
	var connections sync.Map
	remembering := wrapping(func(c net.Conn) net.Conn {
		connections.Store(c, nil)
		return c
	})
	cancelling := func(c *pgxpool.Config) {
		c.ConnConfig.BuildContextWatcherHandler = func(conn *pgconn.PgConn) ctxwatch.Handler {
			return &pgconn.CancelRequestContextWatcherHandler{Conn: conn, DeadlineDelay: 500 * time.Millisecond}
		}
	}
	local := func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["synchronous_commit"] = "local" }
	limited := func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["statement_timeout"] = "2500ms" }
	patient := &pgstore.Options{Timeout: patience}
	stores := map[string]*pgstore.Store{
		"the time is up":          openImpatient(t, newPool(t, pg), 3*time.Second),
		"the pool cancels":        openImpatient(t, newPool(t, pg, cancelling), 3*time.Second),
		"the default is local":    openImpatient(t, newPool(t, pg, local), 3*time.Second),
		"statements have a limit": openImpatient(t, newPool(t, pg, limited), 3*time.Second),
		"the connection breaks":   open(t, newPool(t, pg, remembering), newSchema(), patient),
		"the store is closed":     open(t, newPool(t, pg), newSchema(), patient),
		"the caller has given up": open(t, newPool(t, pg), newSchema(), patient),
	}
	readers := map[string]*pgstore.Store{}
	for name, s := range stores {
		readers[name] = open(t, admin, s.Schema(), patient)
	}
	answer := loseStandby(t, admin)

	impatient, giveUp := context.WithCancel(t.Context())
	var commits sync.WaitGroup
	for name, s := range stores {
		commits.Go(func() {
			ctx := t.Context()
			if name == "the caller has given up" {
				ctx = impatient
			}
			if _, err := s.Commit(ctx, writing("key", "value")); !errors.Is(err, kv.ErrUnknownOutcome) {
				t.Errorf("%s: a commit without the standby returns error %v", name, err)
			}
		})
	}
	// None waits for the lock of NOTIFY, so commits to different schemas run side by side.
	eventually(t, "all commits wait for the standby", func() bool { return t.Failed() || sessions(t, admin, "wait_event = 'SyncRep'") == int64(len(stores)) })
	giveUp()
	must(t, stores["the store is closed"].Close())
	for c := range connections.Range {
		c.(net.Conn).Close()
	}
	commits.Wait()

	time.Sleep(500 * time.Millisecond) // for requests to cancel
	for name, s := range readers {
		if r, err := s.Get(t.Context(), "key"); err != nil || r.Revision != 0 {
			t.Errorf("%s: Get returns revision %d, which no standby has, and error %v", name, r.Revision, err)
		}
	}
	answer()
	eventually(t, "the commits end", func() bool { return sessions(t, admin, "wait_event = 'SyncRep'") == 0 })
}

// openImpatient opens a new schema, whose creation may last longer than the timeout of the store.
func openImpatient(t *testing.T, pool *pgxpool.Pool, timeout time.Duration) *pgstore.Store {
	t.Helper()
	return open(t, pool, open(t, pool, newSchema(), &pgstore.Options{Timeout: patience}).Schema(), &pgstore.Options{Timeout: timeout})
}

// Commits behind one that waits for the standby leave the server by themselves, so they don't use up its connections.
func TestAbandonedCommitsLeaveTheServer(t *testing.T) {
	pg := server(t)
	admin := newPool(t, pg)
	s := openImpatient(t, newPool(t, pg), time.Second)
	lock, err := admin.Begin(t.Context())
	must(t, err)
	defer lock.Rollback(context.Background())
	_, err = lock.Exec(t.Context(), "select from "+s.Schema()+".clusterlink_head for update")
	must(t, err)

	if _, err := s.Commit(t.Context(), writing("key", "")); err == nil {
		t.Fatal("a commit succeeds without the lock")
	}
	eventually(t, "no session waits", func() bool { return sessions(t, admin, "wait_event_type = 'Lock'") == 0 })
}

// pair is a primary with a streaming standby, and the name by which clients reach the primary.
type pair struct {
	primary, standby           *postgres.Server
	primaryAdmin, standbyAdmin *pgxpool.Pool
	name                       *postgres.Name
}

func newPair(t *testing.T) *pair {
	p := &pair{primary: postgres.NewForTest(t, "fsync=off")}
	var err error
	p.standby, err = p.primary.NewStandby()
	must(t, err)
	t.Cleanup(func() { must(t, p.standby.Close()) })
	p.name = newName(t, p.primary)

	p.primaryAdmin, p.standbyAdmin = newPool(t, p.primary), newPool(t, p.standby)
	return p
}

func newName(t *testing.T, s *postgres.Server) *postgres.Name {
	name, err := postgres.NewName(s)
	must(t, err)
	t.Cleanup(func() { must(t, name.Close()) })
	return name
}

// catchUp waits until the standby has all that the primary has now.
func (p *pair) catchUp(t *testing.T) {
	const bytes = " - '0/0')::bigint"
	written := number(t, p.primaryAdmin, "select (pg_current_wal_flush_lsn()"+bytes)
	eventually(t, "the standby catches up", func() bool { return number(t, p.standbyAdmin, "select (pg_last_wal_replay_lsn()"+bytes) >= written })
}

// cutOff ends the replication.
func (p *pair) cutOff(t *testing.T) {
	configure(t, p.standbyAdmin, "primary_conninfo", "")
	eventually(t, "the replication ends", func() bool { return number(t, p.standbyAdmin, "select count(*) from pg_stat_wal_receiver") == 0 })
}

func (p *pair) promote(t *testing.T) { execute(t, p.standbyAdmin, "select pg_promote()") }

// replacePrimary kills the primary, and gives its name to the standby.
func (p *pair) replacePrimary(t *testing.T) {
	must(t, p.primary.Kill())
	must(t, p.name.MoveTo(p.standby))
}

// firstNews returns the first change or error of a watch.
func firstNews(t *testing.T, b kv.Backend, prefix string, from kv.Revision) (kv.Change, error) {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for c, err := range b.Watch(ctx, prefix, from) {
		return c, err
	}
	return kv.Change{}, ctx.Err()
}

func TestSwitchover(t *testing.T) {
	t.Parallel()
	p := newPair(t)
	patient := &pgstore.Options{Timeout: patience}
	pool := newPool(t, p.name)
	s := open(t, pool, "links", patient)
	common := put(t, s, "common", "")
	p.catchUp(t)

	t.Run("connections to a replica are dropped", func(t *testing.T) {
		for name, call := range map[string]func() error{
			"Get": func() error { _, err := s.Get(t.Context(), "key"); return err },
			"Commit": func() error {
				_, err := s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "key", Delete: true}}})
				return err
			},
			"Grant": func() error { _, err := s.Grant(t.Context(), time.Hour); return err },
			"Open":  func() error { return open(t, pool, "links", patient).Close() },
		} {
			must(t, p.name.MoveTo(p.standby))
			pool.Reset()
			fill(t, pool)
			must(t, p.name.MoveTo(p.primary))
			if err := call(); err != nil {
				t.Errorf("%s returns error %v", name, err)
			}
		}
	})

	t.Run("target_session_attrs finds the primary", func(t *testing.T) {
		both := newPool(t, p.standby, func(c *pgxpool.Config) {
			c.ConnConfig.Fallbacks = []*pgconn.FallbackConfig{{Host: p.primaryAdmin.Config().ConnConfig.Host, Port: c.ConnConfig.Port}}
			c.ConnConfig.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
		})
		open(t, both, "links", patient)
	})

	t.Run("another history is noticed", func(t *testing.T) {
		p.cutOff(t)
		lost := put(t, s, "same", "")
		scanner, resumer, untouched := open(t, pool, "links", patient), open(t, pool, "links", patient), open(t, pool, "links", patient)
		page, err := scanner.Scan(t.Context(), kv.Range{Limit: 1})
		must(t, err)
		_, err = firstNews(t, resumer, "", common)
		must(t, err)

		var watches sync.WaitGroup
		for _, prefix := range []string{"same", "idle/", "also idle/"} {
			watches.Go(func() {
				if c, err := firstNews(t, s, prefix, lost); !errors.Is(err, kv.ErrCompacted) {
					t.Errorf("the watch of %q yields %+v and error %v", prefix, c, err)
				}
			})
		}
		eventually(t, "the watches wait", func() bool { return s.WaitingAt(lost) == 3 })

		// The other history has even the same change at that revision.
		p.promote(t)
		other := open(t, p.standbyAdmin, "links", patient)
		put(t, other, "same", "")
		put(t, other, "same", "later")
		p.replacePrimary(t)
		watches.Wait()

		if _, err := scanner.Scan(t.Context(), kv.Range{Limit: 1, At: page.At}); !errors.Is(err, kv.ErrCompacted) {
			t.Errorf("the next page of a scan returns error %v", err)
		}
		for name, b := range map[string]kv.Backend{"scan": scanner, "watch": resumer} {
			if c, err := firstNews(t, b, "", lost); !errors.Is(err, kv.ErrCompacted) {
				t.Errorf("a watch from the revision of an earlier %s yields %+v and error %v", name, c, err)
			}
		}
		if c, err := firstNews(t, untouched, "", common); err != nil || c.Revision != lost {
			t.Errorf("a watch from a common revision yields %+v and error %v", c, err)
		}

		page, err = scanner.Scan(t.Context(), kv.Range{Limit: 1})
		must(t, err)
		next := put(t, other, "next", "")
		if c, err := firstNews(t, scanner, "", page.At); err != nil || c.Revision != next {
			t.Errorf("a watch from a new scan yields %+v and error %v", c, err)
		}
	})
}

// A standby rejects a serializable query before the store's own check runs.
func TestCallsLeaveAReplicaIfTheDefaultIsSerializable(t *testing.T) {
	t.Parallel()
	p := newPair(t)
	patient := &pgstore.Options{Timeout: patience}
	serializable := func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["default_transaction_isolation"] = "serializable" }
	pool := newPool(t, p.name, serializable)
	s := open(t, pool, "links", patient)
	first := put(t, s, "key", "first")
	put(t, s, "key", "second")
	p.catchUp(t)

	for name, call := range map[string]func() error{
		"Get":   func() error { _, err := s.Get(t.Context(), "key"); return err },
		"Scan":  func() error { _, err := s.Scan(t.Context(), kv.Range{Limit: 1}); return err },
		"Watch": func() error { _, err := firstNews(t, s, "", first); return err },
		"Commit": func() error {
			_, err := s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "key", Delete: true}}})
			return err
		},
		"Open": func() error { return open(t, pool, "links", patient).Close() },
	} {
		must(t, p.name.MoveTo(p.standby))
		pool.Reset()
		fill(t, pool)
		must(t, p.name.MoveTo(p.primary))
		if err := call(); err != nil {
			t.Errorf("%s returns error %v", name, err)
		}
	}

	_, err := pgstore.Open(t.Context(), newPool(t, p.standby, serializable), "links", patient)
	if err == nil || !strings.Contains(err.Error(), "the server is a replica") {
		t.Errorf("Open on the standby returns error %v, want that it is a replica", err)
	}
}

// fill makes a pool open all its connections.
func fill(t *testing.T, pool *pgxpool.Pool) {
	for _, conn := range acquireAll(t, pool) {
		conn.Release()
	}
}

func acquireAll(t *testing.T, pool *pgxpool.Pool) (all []*pgxpool.Conn) {
	for range pool.Config().MaxConns {
		conn, err := pool.Acquire(t.Context())
		must(t, err)
		all = append(all, conn)
	}
	return all
}

// The error of a database that rejects writes does not claim that it is silent.
func TestReadOnlyDatabase(t *testing.T) {
	pg := server(t)
	t.Parallel()
	schema := open(t, newPool(t, pg), newSchema(), nil).Schema()
	readOnly := newPool(t, pg, func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["default_transaction_read_only"] = "on" })

	_, err := open(t, readOnly, schema, &pgstore.Options{Timeout: 2 * time.Second}).Grant(t.Context(), time.Hour)
	if err == nil || !strings.Contains(err.Error(), "read-only transaction") || strings.Contains(err.Error(), "no answer") {
		t.Errorf("error %v", err)
	}
}
