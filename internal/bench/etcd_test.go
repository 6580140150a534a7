package bench

import (
	"fmt"
	"net/url"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
)

// BenchmarkEtcd has worlds with few and with many mirrors on one node of etcd, in
// this process but over loopback, that syncs as etcd does.
func BenchmarkEtcd(b *testing.B) {
	client := startEtcd(b)
	for size, n := range worlds() {
		b.Run(size, func(b *testing.B) {
			on, err := etcdstore.Open(client, &etcdstore.Options{Prefix: size + "/"})
			must(b, err)
			defer on.Close()
			newWorldOn(b, on, n).measure(b)
		})
	}
	// Requests to etcd without this project: one key, a transaction of the shape of a
	// verb's, and a range of a hundred.
	value := string(make([]byte, 100))
	key := func(i int) string { return "bare/" + topicName(i%1000) }
	put := func(i int) error {
		_, err := client.Put(b.Context(), key(i), value)
		return err
	}
	for i := range 1000 {
		must(b, put(i))
	}
	measure(b, "bare-put", put)
	measure(b, "bare-get", func(i int) error {
		_, err := client.Get(b.Context(), key(i))
		return err
	})
	measure(b, "bare-txn", func(i int) error {
		absent := func(s string) clientv3.Cmp { return clientv3.Compare(clientv3.ModRevision(s), "=", 0) }
		_, err := client.Txn(b.Context()).If(absent("no-a"), absent("no-b")).
			Then(clientv3.OpPut(key(i), value), clientv3.OpPut(key(i+1), value), clientv3.OpPut(key(i+2), value)).Commit()
		return err
	})
	measure(b, "bare-range", func(int) error {
		resp, err := client.Get(b.Context(), key(0), clientv3.WithRange(key(100)))
		if err == nil && len(resp.Kvs) != 100 {
			err = fmt.Errorf("bench: a range of %d", len(resp.Kvs))
		}
		return err
	})
}

// startEtcd runs one node of etcd in this process, until b ends.
func startEtcd(b *testing.B) *clientv3.Client {
	b.Helper()
	cfg := embed.NewConfig()
	cfg.Name, cfg.Dir = "one", b.TempDir()
	cfg.QuotaBackendBytes = 8 << 30
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	client, peer := testutil.FreeURL(b), testutil.FreeURL(b)
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.InitialCluster = cfg.Name + "=" + peer.String()
	server, err := embed.StartEtcd(cfg)
	must(b, err)
	b.Cleanup(server.Close)
	select {
	case <-server.Server.ReadyNotify():
	case <-time.After(time.Minute):
		b.Fatal("etcd does not start")
	}
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{client.String()}, Logger: zap.NewNop(), DialTimeout: 10 * time.Second})
	must(b, err)
	b.Cleanup(func() { _ = c.Close() })
	return c
}
