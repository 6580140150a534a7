package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// These tests are about what operators do to an etcd, or let happen.

func openOn(t *testing.T, cfg *embed.Config) *etcdstore.Store {
	t.Helper()
	b, err := etcdstore.Open(newClient(t, cfg.ListenClientUrls[0].String()), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	return b
}

func putValues(t *testing.T, b kv.Backend, value string, n int) (last kv.Revision) {
	t.Helper()
	for range n {
		var err error
		if last, err = b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "k", Value: []byte(value)}}}); err != nil {
			t.Fatal(err)
		}
	}
	return last
}

// etcd applies the transactions that cross its quota, although it answers them with an error.
func TestCommitsAtTheQuota(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t)
	cfg.QuotaBackendBytes = 2 << 20
	runServer(t, cfg)
	b := openOn(t, cfg)

	var writers sync.WaitGroup
	for writer := range 16 {
		writers.Go(func() {
			for i := range 1000 {
				key := fmt.Sprint(writer, "/", i)
				rev, failure := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Value: make([]byte, 20_000)}}})
				rec, err := b.Get(t.Context(), key)
				if err != nil || rec.Revision != rev && !errors.Is(failure, kv.ErrUnknownOutcome) {
					t.Errorf("Commit returns revision %d and error %v, but Get revision %d and error %v", rev, failure, rec.Revision, err)
				}
				if failure != nil {
					return
				}
			}
			t.Error("the quota was never reached")
		})
	}
	writers.Wait()
}

// replaceable is a server that a copy of its files can replace.
type replaceable struct {
	t      *testing.T
	cfg    *embed.Config
	stop   func()
	client *clientv3.Client
}

func startReplaceable(t *testing.T) *replaceable {
	cfg := serverConfig(t)
	cfg.TickMs, cfg.ElectionMs = 10, 100
	return &replaceable{t: t, cfg: cfg, stop: runServer(t, cfg), client: newClient(t, cfg.ListenClientUrls[0].String())}
}

// fork is Caps.Fork of kvtest. The copy runs at another address until it is promoted.
func (r *replaceable) fork(tb kvtest.TB, prefix string) (kv.Backend, func()) {
	r.stop()
	backup := *r.cfg
	backup.Dir = filepath.Join(r.t.TempDir(), "backup")
	if err := os.CopyFS(backup.Dir, os.DirFS(r.cfg.Dir)); err != nil {
		tb.Fatalf("%v", err)
	}
	r.stop = runServer(r.t, r.cfg)

	elsewhere := backup
	elsewhere.ListenClientUrls, elsewhere.ListenPeerUrls = []url.URL{testutil.FreeURL(r.t)}, []url.URL{testutil.FreeURL(r.t)}
	stopCopy := runServer(r.t, &elsewhere)
	client := newClient(r.t, elsewhere.ListenClientUrls[0].String())
	fork := open(tb, client, prefix)

	return fork, func() {
		fork.Close()
		client.Close()
		stopCopy()
		r.stop()
		time.Sleep(time.Second) // no operator is faster
		r.cfg = &backup
		r.stop = runServer(r.t, r.cfg)
		r.t.Cleanup(func() { r.client.Close() }) // a server that stops waits for its clients
	}
}

func TestWatchAcrossRestart(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		restore bool
		// offline is the number of commits that the restored server gets before the watch can reach it.
		offline int
	}{
		{name: "the same data"},
		{name: "a backup with a lower revision", restore: true},
		{name: "a backup whose revision has overtaken the watch", restore: true, offline: 30},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			cfg := serverConfig(t)
			cfg.TickMs, cfg.ElectionMs = 10, 100
			stop := runServer(t, cfg)
			b := openOn(t, cfg)
			from := putValues(t, b, "first", 1)
			stop()

			backup := *cfg
			backup.Dir = filepath.Join(t.TempDir(), "backup")
			if err := os.CopyFS(backup.Dir, os.DirFS(cfg.Dir)); err != nil {
				t.Fatal(err)
			}
			stop = runServer(t, cfg)

			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			news := make(chan error, 100)
			go func() {
				for _, err := range b.Watch(ctx, "", from) {
					news <- err
				}
				news <- errors.New("neither a change nor an error")
			}()
			for range 20 {
				putValues(t, b, "before", 1)
				if err := <-news; err != nil {
					t.Fatal(err)
				}
			}
			stop()

			if c.offline > 0 {
				elsewhere := backup
				elsewhere.ListenClientUrls = []url.URL{testutil.FreeURL(t)}
				stop := runServer(t, &elsewhere)
				other := openOn(t, &elsewhere)
				putValues(t, other, "offline", c.offline)
				other.Close()
				stop()
			}
			time.Sleep(time.Second) // no operator is faster
			if c.restore {
				cfg = &backup
			}
			runServer(t, cfg)
			putValues(t, b, "after", 1)

			if err := <-news; c.restore != errors.Is(err, kv.ErrCompacted) || !c.restore && err != nil {
				t.Errorf("the watch yields error %v", err)
			}
			b.Close() // while its server runs
		})
	}
}
