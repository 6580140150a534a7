package pgstore_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// exercise uses each statement of a store once.
func exercise(t *testing.T, s *pgstore.Store) {
	t.Helper()
	ctx := t.Context()
	first := put(t, s, "a\x00'\\\xff", "")
	second, err := s.Commit(ctx, kv.Txn{
		If:  []kv.Condition{{Key: "a\x00'\\\xff", Revision: first}},
		Ops: []kv.Op{{Key: "a\x00'\\\xff", Delete: true}, {Key: "b", Value: []byte("NULL")}},
	})
	must(t, err)
	if r, err := s.Get(ctx, "b"); err != nil || string(r.Value) != "NULL" || r.Revision != second {
		t.Errorf("Get returns %+v, %v", r, err)
	}
	if p, err := s.Scan(ctx, kv.Range{Limit: 5, At: first}); err != nil || len(p.Records) != 1 || p.Records[0].Value == nil {
		t.Errorf("Scan returns %+v, %v", p, err)
	}
	for c, err := range s.Watch(ctx, "a", first) {
		if err != nil || !c.Deleted {
			t.Errorf("Watch yields %+v, %v", c, err)
		}
		break
	}

	lease, err := s.Grant(ctx, time.Hour)
	must(t, err)
	must(t, s.Renew(ctx, lease))
	must(t, s.Compact(ctx))
	if alive, err := s.Alive(ctx, lease); !alive || err != nil {
		t.Errorf("Alive returns %t, %v", alive, err)
	}
}

func TestOpenAtOnce(t *testing.T) {
	pool, schema := newPool(t, server(t), func(c *pgxpool.Config) { c.MaxConns = 12 }), newSchema()
	var wg sync.WaitGroup
	for range 12 {
		wg.Go(func() {
			s, err := pgstore.Open(t.Context(), pool, schema, nil)
			if err == nil {
				_, err = s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "key"}}})
				s.Close()
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if rev := put(t, open(t, pool, schema, nil), "key", ""); rev != 13 {
		t.Errorf("the revision after 12 commits is %d", rev)
	}
}

func TestNamesOfSchemas(t *testing.T) {
	pool := newPool(t, server(t))
	for _, name := range []string{"Upper", "upper", `a"; drop schema public; --`, "it's @schema", "back\\slash\nü", strings.Repeat("x", 63)} {
		t.Run(name, func(t *testing.T) {
			// Afterwards, the queries of the open store could deadlock with this.
			execute(t, pool, "drop schema if exists "+pgx.Identifier{name}.Sanitize()+" cascade")
			exercise(t, open(t, pool, name, nil))
			execute(t, pool, "select from "+pgx.Identifier{name, "clusterlink_head"}.Sanitize())
		})
	}
}

func TestWrongArguments(t *testing.T) {
	pool := &pgxpool.Pool{} // it is not used
	for _, tt := range []struct {
		name, schema string
		pool         *pgxpool.Pool
		opts         pgstore.Options
	}{
		{name: "no pool", schema: "a"},
		{name: "no schema", pool: pool},
		{name: "a long schema", pool: pool, schema: strings.Repeat("x", 64)},
		{name: "the end of a function in the schema", pool: pool, schema: "$body$"},
		{name: "a negative duration", pool: pool, schema: "a", opts: pgstore.Options{History: -1}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := pgstore.Open(t.Context(), tt.pool, tt.schema, &tt.opts); !errors.Is(err, kv.ErrMisuse) {
				t.Errorf("error %v", err)
			}
		})
	}
}

// Poolers need one of the modes without prepared statements.
func TestSettingsOfPools(t *testing.T) {
	pg := server(t)
	for name, change := range map[string]func(*pgxpool.Config){
		"exec":            func(c *pgxpool.Config) { c.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec },
		"simple protocol": func(c *pgxpool.Config) { c.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeSimpleProtocol },
		"cache describe":  func(c *pgxpool.Config) { c.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe },
		"escaped bytea": func(c *pgxpool.Config) {
			c.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec
			c.ConnConfig.RuntimeParams["bytea_output"] = "escape"
		},
		"one connection": func(c *pgxpool.Config) { c.MaxConns = 1 },
		"serializable":   func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["default_transaction_isolation"] = "serializable" },
		"no search path": func(c *pgxpool.Config) { c.ConnConfig.RuntimeParams["search_path"] = "" },
	} {
		t.Run(name, func(t *testing.T) { exercise(t, open(t, newPool(t, pg, change), newSchema(), nil)) })
	}
}

// The privileges are those that README.md names.
func TestPrivileges(t *testing.T) {
	pg, role := server(t), newSchema()
	admin := newPool(t, pg)
	execute(t, admin, "create role "+role+" login")
	pool := newPool(t, pg, func(c *pgxpool.Config) { c.ConnConfig.User = role })

	t.Run("none", func(t *testing.T) {
		if _, err := pgstore.Open(t.Context(), pool, newSchema(), nil); err == nil || !strings.Contains(err.Error(), "permission denied") {
			t.Errorf("error %v", err)
		}
	})
	t.Run("an empty schema", func(t *testing.T) {
		schema := newSchema()
		execute(t, admin, "create schema "+schema+" authorization "+role)
		exercise(t, open(t, pool, schema, nil))
	})
	t.Run("existing tables", func(t *testing.T) {
		schema := open(t, admin, newSchema(), nil).Schema()
		execute(t, admin, "grant usage on schema "+schema+" to "+role)
		execute(t, admin, "grant select, insert, update, delete on all tables in schema "+schema+" to "+role)
		exercise(t, open(t, pool, schema, nil))

		execute(t, admin, "revoke execute on all functions in schema "+schema+" from public")
		if _, err := pgstore.Open(t.Context(), pool, schema, nil); err == nil || !strings.Contains(err.Error(), "permission denied for function") {
			t.Errorf("without EXECUTE, Open returns error %v", err)
		}
		execute(t, admin, "grant execute on all functions in schema "+schema+" to "+role)
		put(t, open(t, pool, schema, nil), "key", "")
	})
}

// The fixtures are dumps of stores of format 1, with their functions. They never change.
func TestFormat1(t *testing.T) {
	for _, fixture := range []string{"format-1.sql", "format-1-ids.sql"} {
		t.Run(fixture, func(t *testing.T) { checkFixture(t, fixture) })
	}
}

func checkFixture(t *testing.T, fixture string) {
	s := open(t, newPool(t, server(t)), restore(t, fixture), &pgstore.Options{History: 100 * 365 * 24 * time.Hour})

	for at, want := range map[kv.Revision]string{1: "[{a [49] 1} {b [] 1}]", 0: "[{a [50] 2} {c [255] 2}]"} {
		if page, err := s.Scan(t.Context(), kv.Range{Limit: 9, At: at}); err != nil || fmt.Sprint(page.Records) != want {
			t.Errorf("revision %d has %v, error %v; want %s", at, page.Records, err, want)
		}
	}
	if rev := put(t, s, "d", ""); rev != 3 {
		t.Errorf("the next revision is %d", rev)
	}
	must(t, s.Compact(t.Context()))
}

func TestLaterFormat(t *testing.T) {
	pool := newPool(t, server(t))
	schema := open(t, pool, newSchema(), nil).Schema()
	execute(t, pool, "update "+schema+".clusterlink_head set format = 2")
	if _, err := pgstore.Open(t.Context(), pool, schema, nil); !errors.Is(err, pgstore.ErrFormat) || !strings.Contains(err.Error(), "format 2") {
		t.Errorf("error %v", err)
	}
}

// A replica is rejected by Open, and also by a store whose pool connects to one later.
func TestReplica(t *testing.T) {
	pg := server(t)
	pool := newPool(t, pg)
	s := open(t, pool, newSchema(), &pgstore.Options{Timeout: patience})
	impatient := open(t, pool, s.Schema(), &pgstore.Options{Timeout: 2 * time.Second})
	put(t, s, "key", "value")
	must(t, pg.Stop())
	must(t, os.WriteFile(filepath.Join(pg.DataDir(), "standby.signal"), nil, 0o644))
	must(t, pg.Start())
	pool.Reset()

	if _, err := pgstore.Open(t.Context(), pool, s.Schema(), nil); err == nil || !strings.Contains(err.Error(), "is a replica") {
		t.Errorf("Open returns error %v", err)
	}
	if r, err := impatient.Get(t.Context(), "key"); err == nil {
		t.Errorf("Get returns %+v from a replica", r)
	}
	var waiting sync.WaitGroup
	waiting.Go(func() {
		if _, err := s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "key"}}}); err != nil {
			t.Errorf("a commit that waits for the promotion: %v", err)
		}
	})
	execute(t, pool, "select pg_promote()")
	waiting.Wait()
}
