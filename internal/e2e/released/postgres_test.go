package released

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startPostgres returns a pool of a new server.
func startPostgres(t *testing.T) *pgxpool.Pool {
	server := postgres.NewForTest(t, "fsync=off")

	pool, err := pgxpool.New(t.Context(), server.ConnString())
	must(t, err)
	t.Cleanup(pool.Close)
	return pool
}

// Each released dump of PostgreSQL opens, and has the answers of the program that stored it.
func TestReleasedDumps(t *testing.T) {
	pool := startPostgres(t)
	dumps, err := filepath.Glob("*/postgres.sql")
	if err != nil || len(dumps) < 2 {
		t.Fatal(dumps, err)
	}

	for _, dump := range dumps {
		version := filepath.Dir(dump)
		for schema, keys := range map[string]store.Keyring{"clear": nil, "sealed": ring{"k2"}} {
			t.Run(version+"/"+schema, func(t *testing.T) {
				want := readExpected(t, version)
				load := func() kv.Backend {
					b, err := pgstore.Open(t.Context(), restore(t, pool, dump), schema, nil)
					must(t, err)
					t.Cleanup(func() { b.Close() })
					return b
				}
				check(t, want, keys, true, load)
				checkTaskShares(t, want, keys, load)
			})
		}
	}
}

// Open does not replace the functions of a complete schema, so those that a release has created must still do their work.
func TestReleasedEmptySchemas(t *testing.T) {
	const dump, version = "7bb8dc0a/postgres-empty.sql", "f3b813fa"
	pool := startPostgres(t)

	for _, tc := range []struct {
		schema, export string
		keys           store.Keyring
	}{
		{"clear", "export.json", nil},
		{"sealed", "export-sealed.json", ring{"k2"}},
	} {
		t.Run(tc.schema, func(t *testing.T) {
			want := readExpected(t, version)
			check(t, want, tc.keys, tc.keys != nil, func() kv.Backend {
				b, err := pgstore.Open(t.Context(), restore(t, pool, dump), tc.schema, nil)
				must(t, err)
				t.Cleanup(func() { b.Close() })

				importExports(t, opened(t, b, want, tc.keys), version, tc.export)
				return b
			})
		})
	}
}

var (
	// copyBlock matches the statement that fills a table in a dump, and the rows.
	copyBlock = regexp.MustCompile(`(?ms)^(COPY [^\n]* FROM stdin);\n(.*?)^\\\.\n`)
	// psqlCommand matches a line that only psql understands.
	psqlCommand = regexp.MustCompile(`(?m)^\\(un)?restrict .*$`)
)

// restore loads a file of pg_dump into a new database, and returns a pool of that.
func restore(t *testing.T, server *pgxpool.Pool, file string) *pgxpool.Pool {
	t.Helper()
	ctx := t.Context()
	dump, err := os.ReadFile(file)
	must(t, err)
	dump = psqlCommand.ReplaceAll(dump, nil)

	config := server.Config()
	config.ConnConfig.Database = "restored_" + strings.ToLower(rand.Text())
	_, err = server.Exec(ctx, "create database "+config.ConnConfig.Database)
	must(t, err)
	conn, err := pgx.ConnectConfig(ctx, config.ConnConfig)
	must(t, err)
	defer conn.Close(ctx)

	done := 0
	for _, at := range copyBlock.FindAllSubmatchIndex(dump, -1) {
		must(t, conn.PgConn().Exec(ctx, string(dump[done:at[0]])).Close())
		_, err := conn.PgConn().CopyFrom(ctx, bytes.NewReader(dump[at[4]:at[5]]), string(dump[at[2]:at[3]]))
		must(t, err)
		done = at[1]
	}
	must(t, conn.PgConn().Exec(ctx, string(dump[done:])).Close())

	pool, err := pgxpool.NewWithConfig(ctx, config)
	must(t, err)
	t.Cleanup(pool.Close)
	return pool
}

// Each released file of bolt is exported, with its sealed secrets, and imported into PostgreSQL. There it has the
// answers of the program that stored it.
func TestFromBoltToPostgres(t *testing.T) {
	pool := startPostgres(t)

	schemas := 0
	for _, version := range versions(t) {
		t.Run(version, func(t *testing.T) {
			want, keys := readExpected(t, version), ring{"k2"}
			from := opened(t, openFile(t, filepath.Join(version, "sealed.db")), want, keys)
			check(t, want, keys, true, func() kv.Backend {
				schemas++
				b, err := pgstore.Open(t.Context(), pool, fmt.Sprint("links_", schemas), nil)
				must(t, err)
				t.Cleanup(func() { b.Close() })

				for id, c := range opened(t, b, want, keys).clusters {
					var export bytes.Buffer
					must(t, from.clusters[id].Export(t.Context(), &export, &store.ExportOptions{Sealed: true}))
					must(t, c.Import(t.Context(), &export))
				}
				return b
			})
		})
	}
}
