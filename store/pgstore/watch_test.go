package pgstore_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// wantWoken requires that a watch yields a commit of writer. before is called after the watch has begun to wait.
func wantWoken(t *testing.T, watcher, writer kv.Backend, before func()) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	start := put(t, writer, "key", "first")
	seen := make(chan kv.Change)
	go func() {
		defer close(seen)
		for c, err := range watcher.Watch(ctx, "key", start-1) {
			if err != nil {
				t.Error(err)
			}
			seen <- c
		}
	}()
	<-seen
	time.Sleep(100 * time.Millisecond)

	before()
	rev := put(t, writer, "key", "second")
	if c := <-seen; c.Revision != rev {
		t.Errorf("the watch yields %+v, want revision %d", c, rev)
	}
	cancel()
	<-seen
}

// silentNetwork loses the connections that it has, without closing them.
type silentNetwork struct {
	losses atomic.Int64
	ctx    context.Context // all connections are closed when it is done, so that a pool can close at once
}

type silentConn struct {
	net.Conn
	network *silentNetwork
	losses  int64 // before the connection was made
}

func (n *silentNetwork) wrap(c net.Conn) net.Conn {
	context.AfterFunc(n.ctx, func() { c.Close() })
	return &silentConn{c, n, n.losses.Load()}
}

func (c *silentConn) Write(p []byte) (int, error) {
	if c.network.losses.Load() > c.losses {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

func (c *silentConn) Read(p []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(p); err != nil || c.network.losses.Load() == c.losses {
			return n, err
		}
	}
}

func TestWatchMakesProgress(t *testing.T) {
	pg := server(t)
	pool := newPool(t, pg)
	const never = 24 * time.Hour
	listeners := func() int64 {
		return number(t, pool, "select count(*) from pg_stat_activity where query like 'listen clusterlink%'")
	}

	t.Run("by a notification", func(t *testing.T) {
		watcher := open(t, pool, newSchema(), &pgstore.Options{Poll: never, Timeout: never})
		wantWoken(t, watcher, open(t, pool, watcher.Schema(), nil), func() {
			eventually(t, "the store listens", func() bool { return listeners() > 0 })
			time.Sleep(50 * time.Millisecond)
		})
	})
	t.Run("without a notification", func(t *testing.T) {
		watcher := open(t, pool, newSchema(), &pgstore.Options{Poll: 20 * time.Millisecond, Timeout: never})
		wantWoken(t, watcher, open(t, pool, watcher.Schema(), &pgstore.Options{NoListen: true}), func() {})
	})
	t.Run("without LISTEN", func(t *testing.T) {
		watcher := open(t, pool, newSchema(), &pgstore.Options{Poll: 20 * time.Millisecond, NoListen: true})
		wantWoken(t, watcher, open(t, pool, watcher.Schema(), nil), func() {
			eventually(t, "nobody listens", func() bool { return listeners() == 0 })
		})
	})
	t.Run("after the server was killed", func(t *testing.T) {
		watcher := open(t, newPool(t, pg), newSchema(), &pgstore.Options{Poll: never, Timeout: never})
		wantWoken(t, watcher, open(t, pool, watcher.Schema(), nil), func() {
			must(t, errors.Join(pg.Kill(), pg.Start()))
			pool.Reset()
		})
	})
	t.Run("after the network lost its connections silently", func(t *testing.T) {
		network, writer := &silentNetwork{ctx: t.Context()}, open(t, pool, newSchema(), nil)
		lossy := newPool(t, pg, wrapping(network.wrap))
		var watcher *pgstore.Store
		eventually(t, "the store opens in time", func() bool {
			watcher, _ = pgstore.Open(t.Context(), lossy, writer.Schema(), &pgstore.Options{Poll: never, Timeout: 500 * time.Millisecond})
			return watcher != nil
		})
		defer watcher.Close()
		wantWoken(t, watcher, writer, func() { network.losses.Add(1) })
	})
}

// While a commit waits for the lock, reads go on, and a commit behind it can be cancelled without a doubt.
func TestCancelledCommits(t *testing.T) {
	pool := newPool(t, server(t))
	s := open(t, pool, newSchema(), &pgstore.Options{Timeout: patience})
	lock, err := pool.Begin(t.Context())
	must(t, err)
	_, err = lock.Exec(t.Context(), "select from "+s.Schema()+".clusterlink_head for update")
	must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	var sent, behind error
	var calls sync.WaitGroup
	calls.Go(func() { _, sent = s.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: "sent"}}}) })
	eventually(t, "the commit waits", func() bool { return number(t, pool, "select count(*) from pg_locks where not granted") > 0 })
	calls.Go(func() { _, behind = s.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: "behind"}}}) })
	_, err = s.Commit(t.Context(), kv.Txn{If: []kv.Condition{{Key: "sent"}}})
	must(t, err)
	cancel()
	calls.Wait()
	must(t, lock.Rollback(t.Context()))

	if !errors.Is(sent, kv.ErrUnknownOutcome) || !errors.Is(sent, context.Canceled) {
		t.Errorf("the commit that was sent returns %v", sent)
	}
	if errors.Is(behind, kv.ErrUnknownOutcome) || !errors.Is(behind, context.Canceled) {
		t.Errorf("the commit behind it returns %v", behind)
	}
	if rev := put(t, s, "next", ""); rev != 2 {
		t.Errorf("the next revision is %d, want 2", rev)
	}
}

// Without a server, calls end in time and say why. A commit that was never sent has a known outcome.
func TestServerIsDown(t *testing.T) {
	pg := server(t)
	pool := newPool(t, pg)
	s := open(t, pool, newSchema(), &pgstore.Options{Timeout: 2 * time.Second})
	must(t, pg.Stop())
	defer func() { must(t, pg.Start()) }()
	pool.Reset()

	var read, written error
	var calls sync.WaitGroup
	calls.Go(func() { _, read = s.Get(t.Context(), "key") })
	calls.Go(func() { _, written = s.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "key"}}}) })
	calls.Wait()
	for _, err := range []error{read, written} {
		if err == nil || !strings.Contains(err.Error(), "failed to connect") || errors.Is(err, kv.ErrUnknownOutcome) || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("error %v", err)
		}
	}
}
