package replicator

import (
	"net/url"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

// etcdServer is an etcd in the test's process.
type etcdServer struct {
	t      *testing.T
	config *embed.Config
	stop   func()
}

func startEtcd(t *testing.T) *etcdServer {
	client, peer := testutil.FreeURL(t), testutil.FreeURL(t)
	cfg := embed.NewConfig()
	cfg.Dir, cfg.UnsafeNoFsync, cfg.ZapLoggerBuilder = t.TempDir(), true, embed.NewZapLoggerBuilder(zap.NewNop())
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.InitialCluster = cfg.Name + "=" + peer.String()

	s := &etcdServer{t: t, config: cfg}
	s.start()
	t.Cleanup(func() { s.stop() })
	return s
}

func (s *etcdServer) start() {
	services := make(chan *grpc.Server, 1)
	s.config.ServiceRegister = func(service *grpc.Server) { services <- service }
	server, err := embed.StartEtcd(s.config)
	must(s.t, err)
	<-server.Server.ReadyNotify()

	service := <-services
	s.stop = sync.OnceFunc(func() {
		service.Stop() // or Close would wait seconds for the clients
		server.Close()
	})
}

func (s *etcdServer) endpoint() string { return s.config.ListenClientUrls[0].String() }

// backUp is etcdctl snapshot save. load replaces the server by one that etcdutl snapshot restore has made.
func (s *etcdServer) backUp() (load func()) {
	snapshots, file := snapshot.NewV3(zap.NewNop()), filepath.Join(s.config.Dir, "backup")
	_, err := snapshots.Save(s.t.Context(), etcdClientConfig(s.endpoint()), file)
	must(s.t, err)

	return func() {
		s.stop()
		s.config.Dir = filepath.Join(s.config.Dir, "restored")
		must(s.t, snapshots.Restore(snapshot.RestoreConfig{
			SnapshotPath: file, OutputDataDir: s.config.Dir, Name: s.config.Name, PeerURLs: []string{s.config.AdvertisePeerUrls[0].String()},
			InitialCluster: s.config.InitialCluster, InitialClusterToken: s.config.InitialClusterToken,
		}))
		s.start()
	}
}

func etcdClientConfig(endpoint string) clientv3.Config {
	return clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop(), DialTimeout: 10 * time.Second}
}

func openEtcd(endpoint string) (kv.Backend, error) {
	client, err := clientv3.New(etcdClientConfig(endpoint))
	if err != nil {
		return nil, err
	}
	return etcdstore.Open(client, nil)
}
