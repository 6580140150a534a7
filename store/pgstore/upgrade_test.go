package pgstore_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// restore loads a dump from testdata into a new schema, as if it had been made under that name.
func restore(t *testing.T, fixture string) (schema string) {
	t.Helper()
	dump, err := os.ReadFile(filepath.Join("testdata", fixture))
	must(t, err)
	schema = newSchema()
	execute(t, newPool(t, server(t)), strings.ReplaceAll(string(dump), "format_1", schema)) // it changes the session
	return schema
}

// earlierProcess sends the statements of a version that does not upgrade the schema.
type earlierProcess struct {
	pool   *pgxpool.Pool
	schema string
}

func (p earlierProcess) sql(statement string) string {
	return strings.ReplaceAll(statement, "@schema", p.schema)
}

// write repeats a transaction after a deadlock, as that version does.
func (p earlierProcess) write(ctx context.Context, statement string, args ...any) error {
	for {
		var b pgx.Batch
		b.Queue(`begin isolation level read committed`)
		b.Queue(p.sql(statement), args...)
		b.Queue(`commit`)
		err := p.pool.SendBatch(ctx, &b).Close()
		if answer, ok := errors.AsType[*pgconn.PgError](err); !ok || answer.Code != "40P01" {
			return err
		}
	}
}

func (p earlierProcess) put(ctx context.Context, key string) error {
	return p.write(ctx, `select @schema.clusterlink_commit($1::integer[], $2::bytea[], $3::bigint[], $4::integer[], $5::bytea[], $6::bytea[], ''),
		pg_notify($7::text, '')`,
		[]int32{0}, [][]byte(nil), []int64(nil), []int32{1}, [][]byte{[]byte(key)}, [][]byte{{}}, p.channel())
}

func (p earlierProcess) channel() string {
	return fmt.Sprintf("clusterlink_%.16x", sha256.Sum256([]byte(p.schema)))
}

// compact removes all changes.
func (p earlierProcess) compact(t *testing.T) {
	for range 2 {
		must(t, p.write(t.Context(), `update @schema.clusterlink_head set compacted = marked, marked = revision, marked_at = clock_timestamp()`))
	}
	must(t, p.write(t.Context(), `delete from @schema.clusterlink_changes where revision <= (select compacted from @schema.clusterlink_head)`))
}

// read returns the revision in the first row of a function, and the number of the other rows.
func (p earlierProcess) read(ctx context.Context, function string, args ...any) (revision int64, records int, err error) {
	rows, err := p.pool.Query(ctx, p.sql(`select key, revision, value from @schema.`+function), args...)
	if err != nil {
		return 0, 0, err
	}
	all, err := pgx.CollectRows(rows, pgx.RowToStructByPos[struct {
		Key      []byte
		Revision int64
		Value    []byte
	}])
	if len(all) == 0 {
		return 0, 0, errors.Join(err, kv.ErrCompacted)
	}
	return all[0].Revision, len(all) - 1, err
}

// work commits a key, and checks that each function that reads has it.
func (p earlierProcess) work(ctx context.Context, key string) error {
	if err := p.put(ctx, key); err != nil {
		return err
	}
	from, to := []byte(key), []byte(key+"\x00")
	newest, gotten, getErr := p.read(ctx, `clusterlink_get($1::bytea[])`, [][]byte{from})
	_, scanned, scanErr := p.read(ctx, `clusterlink_scan($1::bytea, $2::bytea, $3::bigint, $4::bigint)`, from, to, 9, newest)
	_, watched, watchErr := p.read(ctx, `clusterlink_watch($1::bytea, $2::bytea, $3::bigint)`, from, to, newest-1)
	if err := errors.Join(getErr, scanErr, watchErr); err != nil || gotten != 1 || scanned != 1 || watched != 1 {
		return fmt.Errorf("%d, %d and %d records, want 1 each; error %w", gotten, scanned, watched, err)
	}
	return nil
}

// grantUse returns a pool of a new role that may use a schema, but does not own it.
func grantUse(t *testing.T, admin *pgxpool.Pool, schema string) *pgxpool.Pool {
	role := newSchema()
	execute(t, admin, fmt.Sprintf(`create role %[1]s login; grant usage on schema %[2]s to %[1]s;
		grant select, insert, update, delete on all tables in schema %[2]s to %[1]s;
		revoke execute on all functions in schema %[2]s from public; grant execute on all functions in schema %[2]s to %[1]s`, role, schema))
	return newPool(t, server(t), func(c *pgxpool.Config) { c.ConnConfig.User = role })
}

// An earlier version keeps working during and after an upgrade, with its prepared statements and its privileges.
func TestUpgradeBesideEarlierVersion(t *testing.T) {
	admin, schema := newPool(t, server(t)), restore(t, "format-1.sql")
	t.Parallel()
	earlier := earlierProcess{grantUse(t, admin, schema), schema}

	var rounds atomic.Int64
	var stop atomic.Bool
	var working sync.WaitGroup
	working.Go(func() {
		for !stop.Load() {
			if err := earlier.work(t.Context(), fmt.Sprint("key ", rounds.Add(1))); err != nil {
				t.Error(err)
			}
		}
	})
	eventually(t, "the earlier version works", func() bool { return rounds.Load() > 5 })
	s := open(t, admin, schema, unpolled)
	upgraded := rounds.Load()
	eventually(t, "it goes on", func() bool { return rounds.Load() > upgraded+5 })
	stop.Store(true)
	working.Wait()

	if format := number(t, earlier.pool, earlier.sql(`select format from @schema.clusterlink_head`)); format != 1 {
		t.Errorf("the earlier version can't open format %d", format)
	}
	if rev := put(t, s, "newest", ""); int64(rev) != 2+rounds.Load()+1 {
		t.Errorf("the revision after 2 and %d commits is %d", rounds.Load(), rev)
	}

	t.Run("it gets notifications", func(t *testing.T) {
		conn, err := pgx.ConnectConfig(t.Context(), earlier.pool.Config().ConnConfig)
		must(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), "listen "+earlier.channel())
		must(t, err)

		put(t, s, "newest", "")
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err = conn.WaitForNotification(ctx)
		must(t, err)
	})

	t.Run("its commits and compactions keep the histories apart", func(t *testing.T) {
		fork, promote := forkSchema(admin)(t, s)
		page, err := s.Scan(t.Context(), kv.Range{Limit: 1})
		must(t, err)
		news := make(chan error, 2)
		go func() {
			for _, err := range s.Watch(t.Context(), "", page.At) {
				news <- err
			}
		}()
		eventually(t, "the watch waits", func() bool { return s.WaitingAt(page.At) == 1 })

		earlier.compact(t)
		must(t, earlier.put(t.Context(), "same"))
		must(t, <-news)
		must(t, earlierProcess{admin, fork.(*pgstore.Store).Schema()}.put(t.Context(), "same"))
		promote()
		earlier.compact(t)
		must(t, earlier.put(t.Context(), "later"))
		if err := <-news; !errors.Is(err, kv.ErrCompacted) {
			t.Errorf("the watch yields error %v", err)
		}
	})
}

// warnings is a log that may be read while it is written.
type warnings struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (w *warnings) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.Write(p)
}

func (w *warnings) contain(text string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Contains(w.text.String(), text)
}

func isUpgraded(t *testing.T, admin *pgxpool.Pool, schema string) bool {
	return number(t, admin, "select count(*) from "+schema+".clusterlink_head h where to_jsonb(h) ? 'id'") == 1
}

// A store that can't upgrade its schema warns, and works as the earlier version did.
func TestUpgradeIsNotPossible(t *testing.T) {
	pg := server(t)
	t.Parallel()
	admin := newPool(t, pg)

	t.Run("for a role that does not own the tables", func(t *testing.T) {
		schema, log := restore(t, "format-1.sql"), &warnings{}
		s := open(t, grantUse(t, admin, schema), schema, &pgstore.Options{Logger: slog.New(slog.NewTextHandler(log, nil))})
		if !log.contain("not upgraded") || !log.contain("must be owner") {
			t.Errorf("the log is %q", &log.text)
		}
		wantWoken(t, s, s, func() {})

		open(t, admin, schema, nil)
		wantWoken(t, s, s, func() {})
	})

	t.Run("during a backup", func(t *testing.T) {
		schema := restore(t, "format-1.sql")
		backup, err := admin.Begin(t.Context())
		must(t, err)
		defer backup.Rollback(context.Background())
		_, err = backup.Exec(t.Context(), "lock table "+schema+".clusterlink_changes in access share mode")
		must(t, err)

		s := open(t, admin, schema, &pgstore.Options{Timeout: 3 * time.Second, History: 4 * time.Second})
		put(t, s, "key", "")
		if isUpgraded(t, admin, schema) {
			t.Error("the backup does not block the upgrade")
		}
		must(t, backup.Rollback(t.Context()))
		eventually(t, "the store upgrades the schema later", func() bool { return isUpgraded(t, admin, schema) })
	})
}

// To restore a dump beside the old data, an administrator renames the schema.
func TestRenamedSchemaKeepsItsOwnTables(t *testing.T) {
	pg := server(t)
	t.Parallel()
	admin := newPool(t, pg)
	for name, create := range map[string]func() string{
		"today's schema": func() string { return open(t, admin, newSchema(), nil).Schema() },
		"an earlier one": func() string { return restore(t, "format-1.sql") },
	} {
		t.Run(name, func(t *testing.T) {
			first, second := create(), newSchema()
			must(t, earlierProcess{admin, first}.put(t.Context(), "old"))
			running := open(t, admin, second, nil)
			// The drop can deadlock with the first compaction of the running store, and write repeats it then.
			rename := "do 'begin drop schema @schema cascade; alter schema " + first + " rename to @schema; end'"
			must(t, earlierProcess{admin, second}.write(t.Context(), rename))
			live := open(t, admin, first, nil)
			rev := put(t, live, "live", "")

			_, opened := pgstore.Open(t.Context(), grantUse(t, admin, second), second, nil)
			_, read := running.Get(t.Context(), "live")
			_, scanned := running.Scan(t.Context(), kv.Range{Limit: 1})
			_, watched := firstNews(t, running, "", 0)
			_, written := running.Commit(t.Context(), writing("live", "overwritten"))
			for _, err := range []error{opened, read, scanned, watched, written} {
				if err == nil || !strings.Contains(err.Error(), "was renamed") || errors.Is(err, kv.ErrUnknownOutcome) {
					t.Errorf("before the owner has opened the schema, a call returns error %v", err)
				}
			}

			for _, s := range []*pgstore.Store{open(t, admin, second, nil), running} {
				if r, err := s.Get(t.Context(), "old"); err != nil || r.Revision == 0 {
					t.Errorf("the renamed schema has %+v, error %v", r, err)
				}
				put(t, s, "live", "overwritten")
			}
			if r, err := live.Get(t.Context(), "live"); err != nil || r.Revision != rev || len(r.Value) > 0 {
				t.Errorf("the schema with the old name has %+v, error %v", r, err)
			}
		})
	}
}
