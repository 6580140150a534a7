package pgstore_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// overdue is a context whose deadline has passed, but whose timer has not fired yet.
type overdue struct{ context.Context }

func (overdue) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }

func TestAPingThatTimesOutBeforeItsCallerIsNoLastingError(t *testing.T) {
	pg := server(t)
	t.Parallel()
	s := open(t, newPool(t, pg, func(config *pgxpool.Config) {
		config.MaxConns = 1
		config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return true }
	}), newSchema(), nil)

	ctx, cancel := context.WithCancel(t.Context())
	defer time.AfterFunc(500*time.Millisecond, cancel).Stop()
	if _, err := s.Get(overdue{ctx}, "key"); err != nil && !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// All connections of a pool become silent, as when the machine of the primary fails, while new ones work.
func TestSilentConnectionsAreReplaced(t *testing.T) {
	pg := server(t)
	t.Parallel()
	for _, c := range []struct {
		name        string
		connections int32
		pinged      bool
	}{{"a full pool", 4, false}, {"a full pool that pings", 4, true}, {"a pool of one", 1, false}, {"a pool of one that pings", 1, true}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			network := &silentNetwork{ctx: t.Context()}
			pool := newPool(t, pg, wrapping(network.wrap), func(config *pgxpool.Config) {
				config.MaxConns = c.connections
				config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return c.pinged }
			})
			s := open(t, pool, newSchema(), nil)
			fill(t, pool)

			network.losses.Add(1)
			rev := put(t, s, "key", "value")
			network.losses.Add(1)
			if r, err := s.Get(t.Context(), "key"); err != nil || r.Revision != rev {
				t.Errorf("Get returns %+v and error %v", r, err)
			}
		})
	}
}

// A query that lasts longer than the first attempt waits still succeeds.
func TestSlowServerIsNotGivenUp(t *testing.T) {
	pg := server(t)
	t.Parallel()
	pool := newPool(t, pg)
	s := open(t, pool, newSchema(), &pgstore.Options{Timeout: patience})
	execute(t, pool, fmt.Sprintf(`create or replace function %s.clusterlink_get(keys bytea[])
		returns table (key bytea, revision bigint, value bytea) language sql
		as 'select null::bytea, 0::bigint, null::bytea from pg_sleep(1.2), generate_series(1, 2)'`, s.Schema()))

	_, err := s.Get(t.Context(), "key")
	must(t, err)
}

// While the application uses all connections of the pool, calls and watches go on.
func TestBusyPool(t *testing.T) {
	pg := server(t)
	t.Parallel()
	pool := newPool(t, pg)
	s := open(t, pool, newSchema(), nil)
	for _, conn := range acquireAll(t, pool) {
		defer conn.Release()
	}

	lease, err := s.Grant(t.Context(), time.Hour)
	must(t, err)
	must(t, s.Renew(t.Context(), lease))
	wantWoken(t, s, s, func() {})
}

// vanishingConn loses the last bytes of the request that has a marker, and all later ones, without closing anything.
type vanishingConn struct {
	net.Conn
	marker string
	lost   int
	armed  *atomic.Bool
	gone   *atomic.Bool
}

func (c vanishingConn) Write(p []byte) (int, error) {
	switch {
	case c.gone.Load():
		return len(p), nil
	case c.armed.Load() && bytes.Contains(p, []byte(c.marker)):
		c.gone.Store(true)
		_, err := c.Conn.Write(p[:len(p)-c.lost])
		return len(p), err
	}
	return c.Conn.Write(p)
}

func (c vanishingConn) Close() error {
	if c.gone.Load() {
		return nil
	}
	return c.Conn.Close()
}

// The machine of a client fails within a request. Nothing that another process needs stays locked.
func TestLostClientDoesNotKeepTheLock(t *testing.T) {
	pg := server(t)
	t.Parallel()
	for _, marker := range []string{"the key", "fetch all", "set expires", "set compacted"} {
		for _, lost := range []int{1, 20} {
			t.Run(fmt.Sprint(lost, " bytes after ", marker), func(t *testing.T) {
				t.Parallel()
				var armed, gone atomic.Bool
				admin := newPool(t, pg)
				other := open(t, admin, newSchema(), &pgstore.Options{Timeout: patience})
				vanishing := open(t, newPool(t, pg, wrapping(func(c net.Conn) net.Conn {
					context.AfterFunc(t.Context(), func() { c.Close() })
					return vanishingConn{c, marker, lost, &armed, &gone}
				})), other.Schema(), &pgstore.Options{Timeout: 2 * patience})
				put(t, other, "key", "")
				lease, err := other.Grant(t.Context(), time.Hour)
				must(t, err)

				armed.Store(true)
				go func() { // the errors come only after the test
					_, _ = vanishing.Commit(t.Context(), writing("the key", ""))
					_ = vanishing.Renew(t.Context(), lease)
					_ = vanishing.Compact(t.Context())
				}()
				eventually(t, "the client vanishes", gone.Load)
				time.Sleep(100 * time.Millisecond) // the server runs what it has got

				put(t, other, "key", "")
				must(t, other.Renew(t.Context(), lease))
			})
		}
	}
}
