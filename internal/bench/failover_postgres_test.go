package bench

import (
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

func init() { failoverBackends = append(failoverBackends, failoverBackend{"postgres", openPostgres}) }

// openPostgres starts a server with the default settings, so it syncs its log. Unlike etcd, it is another process,
// whose CPU time the benchmark does not report.
func openPostgres(b *testing.B) kv.Backend {
	server := postgres.NewForTest(b)

	pool, err := pgxpool.New(b.Context(), server.ConnString())
	must(b, err)
	b.Cleanup(pool.Close)

	backend, err := pgstore.Open(b.Context(), pool, "links", nil)
	must(b, err)
	b.Cleanup(func() { must(b, backend.Close()) })
	return backend
}
