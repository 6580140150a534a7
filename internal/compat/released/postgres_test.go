package released

import (
	"bytes"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/postgres"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// Each released file of bolt is exported, with its sealed secrets, and imported into PostgreSQL. There it has the
// answers of the program that stored it.
func TestFromBoltToPostgres(t *testing.T) {
	postgres.SkipIfMissing(t)
	must := func(t *testing.T, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server, err := postgres.New("fsync=off")
	must(t, err)
	t.Cleanup(func() { must(t, server.Close()) })
	pool, err := pgxpool.New(t.Context(), server.ConnString())
	must(t, err)
	t.Cleanup(pool.Close)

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
