package pgstore_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/internal/testutil/postgres"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// durablePool returns a pool of a new server with PostgreSQL's defaults, so it syncs its log.
func durablePool(b *testing.B, settings ...string) *pgxpool.Pool {
	pg := postgres.NewForTest(b, settings...)
	return newPool(b, pg, func(c *pgxpool.Config) { c.MaxConns = 16 })
}

func BenchmarkStore(b *testing.B) {
	pool := durablePool(b)
	backendtest.Bench(b, func(tb kvtest.TB) kv.Backend { return open(tb, pool, newSchema(), nil) })
}

// BenchmarkSchemas has one client for each schema, on a server whose flush lasts 10 ms. An iteration is one commit.
func BenchmarkSchemas(b *testing.B) {
	pool := durablePool(b, "commit_delay=10000", "commit_siblings=0")
	for _, schemas := range []int{1, 16} {
		b.Run(fmt.Sprint("schemas=", schemas), func(b *testing.B) {
			var stores []kv.Backend
			for range schemas {
				stores = append(stores, open(b, pool, newSchema(), nil))
			}

			var calls atomic.Int64
			var clients sync.WaitGroup
			b.ResetTimer()
			for _, s := range stores {
				clients.Go(func() {
					for int(calls.Add(1)) <= b.N {
						if _, err := s.Commit(b.Context(), writing("key", "value")); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			clients.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "commits/s")
		})
	}
}

// BenchmarkCommit compares a commit with a transaction of pgx that writes the same rows to a plain table in one
// statement, without conditions, revisions or history. A verb for one topic writes about 4 rows, a batch up to 400.
func BenchmarkCommit(b *testing.B) {
	pool := durablePool(b)
	value := make([]byte, 300)
	writers := map[string]func(b *testing.B) func(keys [][]byte) error{
		"pgx": func(b *testing.B) func([][]byte) error {
			table := newSchema()
			execute(b, pool, "create table "+table+" (key bytea primary key, value bytea not null)")
			return func(keys [][]byte) error {
				values := slices.Repeat([][]byte{value}, len(keys))
				return pgx.BeginFunc(b.Context(), pool, func(tx pgx.Tx) error {
					_, err := tx.Exec(b.Context(), "insert into "+table+
						" select * from unnest($1::bytea[], $2::bytea[]) on conflict (key) do update set value = excluded.value", keys, values)
					return err
				})
			}
		},
		"pgstore": func(b *testing.B) func([][]byte) error {
			s := open(b, pool, newSchema(), nil)
			return func(keys [][]byte) error {
				t := kv.Txn{If: []kv.Condition{{Key: "absent"}}}
				for _, key := range keys {
					t.Ops = append(t.Ops, kv.Op{Key: string(key), Value: value})
				}
				_, err := s.Commit(b.Context(), t)
				return err
			}
		},
	}

	for _, size := range []struct{ rows, clients int }{{1, 1}, {4, 1}, {8, 1}, {100, 1}, {4, 16}} {
		for _, name := range []string{"pgx", "pgstore"} {
			b.Run(fmt.Sprintf("rows=%d/clients=%d/%s", size.rows, size.clients, name), func(b *testing.B) {
				write := writers[name](b)
				var calls atomic.Int64
				var clients sync.WaitGroup
				b.ResetTimer()
				for range size.clients {
					clients.Go(func() {
						for n := int(calls.Add(1)); n <= b.N; n = int(calls.Add(1)) {
							keys := make([][]byte, size.rows)
							for i := range keys {
								keys[i] = fmt.Appendf(nil, "key/%06d", (n*size.rows+i)%4000)
							}
							if err := write(keys); err != nil {
								b.Error(err)
								return
							}
						}
					})
				}
				clients.Wait()
			})
		}
	}
}
