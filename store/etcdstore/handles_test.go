package etcdstore_test

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// wrappedClient returns a new client whose connections are wrapped.
func wrappedClient(tb kvtest.TB, endpoint string, wrap func(net.Conn) net.Conn) *clientv3.Client {
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return nil, err
		}
		return wrap(conn), nil
	}
	c, err := clientv3.New(clientv3.Config{
		Endpoints: []string{endpoint}, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial)},
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 3 * time.Second,
	})
	if err != nil {
		tb.Fatalf("%v", err)
	}
	tb.Cleanup(func() { c.Close() })
	return c
}

func TestClusterOnHandles(t *testing.T) {
	t.Parallel()
	endpoint, n := startServer(t), 0
	storetest.RunHandles(t, func(tb kvtest.TB) (handles []kv.Backend) {
		n++
		for range 3 {
			handles = append(handles, open(tb, newClient(t, endpoint), fmt.Sprintf("cluster %d/", n)))
		}
		return handles
	})
}
