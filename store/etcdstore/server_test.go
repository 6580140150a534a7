package etcdstore_test

import (
	"errors"
	"fmt"
	"net/url"
	"sync"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

// bcryptCost is the least that etcd accepts. With the default, a login under the race detector takes seconds, and on a
// busy machine longer than an attempt may last.
const bcryptCost = 4

// startServer runs an etcd in this process and returns the URL for clients.
func startServer(t testing.TB) string {
	t.Helper()
	cfg := serverConfig(t)
	runServer(t, cfg)
	return cfg.ListenClientUrls[0].String()
}

func serverConfig(t testing.TB) *embed.Config {
	t.Helper()
	cfg := embed.NewConfig()
	cfg.Name = "one"
	cfg.BcryptCost = bcryptCost
	cfg.Dir = t.TempDir()
	_, bench := t.(*testing.B)
	cfg.UnsafeNoFsync = !bench // nothing here outlives the machine
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	client, peer := testutil.FreeURL(t), testutil.FreeURL(t)
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.InitialCluster = fmt.Sprintf("%s=%s", cfg.Name, peer.String())
	return cfg
}

// runServer runs an etcd until stop is called or the test ends.
func runServer(t testing.TB, cfg *embed.Config) (stop func()) {
	t.Helper()
	_, stop = runEmbedded(t, cfg)
	return stop
}

func runEmbedded(t testing.TB, cfg *embed.Config) (_ *embed.Etcd, stop func()) {
	t.Helper()
	server, err := embed.StartEtcd(cfg)
	// A child process that another test is starting has the closed listeners of this one for a moment.
	for attempt := 0; errors.Is(err, syscall.EADDRINUSE) && attempt < 200; attempt++ {
		time.Sleep(50 * time.Millisecond)
		server, err = embed.StartEtcd(cfg)
	}
	if err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(server.Close)
	t.Cleanup(stop)
	select {
	case <-server.Server.ReadyNotify():
	case <-time.After(30 * time.Second):
		t.Fatal("the server does not start")
	}
	return server, stop
}

func newClient(t testing.TB, endpoints ...string) *clientv3.Client {
	t.Helper()
	c, err := clientv3.New(clientv3.Config{
		Endpoints: endpoints, Logger: zap.NewNop(), DialTimeout: 10 * time.Second,
		DialKeepAliveTime: time.Second, DialKeepAliveTimeout: time.Second,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}
