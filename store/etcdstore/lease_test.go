package etcdstore_test

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// requirePasswords turns on authentication, and returns a client of a user who may use the default prefix, with the
// number of its logins.
func requirePasswords(tb testing.TB, endpoints ...string) (*clientv3.Client, *atomic.Int64) {
	ctx, root := tb.Context(), newClient(tb, endpoints...)
	check := func(_ any, err error) {
		tb.Helper()
		must(tb, err)
	}
	check(root.UserAdd(ctx, "root", "first"))
	check(root.UserGrantRole(ctx, "root", "root"))
	check(root.RoleAdd(ctx, "links"))
	check(root.RoleGrantPermission(ctx, "links", "clusterlink/", "clusterlink0", clientv3.PermissionType(clientv3.PermReadWrite)))
	check(root.UserAdd(ctx, "links", "second"))
	check(root.UserGrantRole(ctx, "links", "links"))
	check(root.AuthEnable(ctx))
	return login(tb, endpoints...)
}

func login(tb testing.TB, endpoints ...string) (*clientv3.Client, *atomic.Int64) {
	var logins atomic.Int64
	count := func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		err := invoke(ctx, method, req, reply, cc, opts...)
		if err == nil && strings.HasSuffix(method, "/Authenticate") {
			logins.Add(1)
		}
		return err
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: endpoints, Username: "links", Password: "second", Logger: zap.NewNop(), DialTimeout: time.Minute,
		DialOptions: []grpc.DialOption{grpc.WithChainUnaryInterceptor(count)},
	})
	must(tb, err)
	tb.Cleanup(func() { client.Close() })
	return client, &logins
}

// renewed returns a store with a lease that it has renewed once.
func renewed(t *testing.T, client *clientv3.Client, attemptTimeout time.Duration) (*etcdstore.Store, kv.Lease) {
	s, err := etcdstore.Open(client, &etcdstore.Options{AttemptTimeout: attemptTimeout, MaxAttempts: 200})
	must(t, err)
	t.Cleanup(func() { s.Close() })
	lease, err := s.Grant(t.Context(), time.Hour)
	must(t, err)
	must(t, s.Renew(t.Context(), lease))
	return s, lease
}

// A login costs the server a bcrypt and an entry in its log.
func TestRenewDoesNotLogInEachTime(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t)
	server, _ := runEmbedded(t, cfg)
	client, logins := requirePasswords(t, cfg.ListenClientUrls[0].String())
	s, lease := renewed(t, client, time.Minute)

	loginsBefore, entriesBefore := logins.Load(), server.Server.CommittedIndex()
	var renewals sync.WaitGroup
	for range 20 {
		renewals.Go(func() {
			if err := s.Renew(t.Context(), lease); err != nil {
				t.Error(err)
			}
		})
		renewals.Go(func() {
			if err := s.Renew(t.Context(), "123"); !errors.Is(err, kv.ErrExpired) {
				t.Errorf("the renewal of an unknown lease returns error %v", err)
			}
		})
	}
	renewals.Wait()
	if n, entries := logins.Load()-loginsBefore, server.Server.CommittedIndex()-entriesBefore; n > 0 || entries > 1 {
		t.Errorf("40 renewals log in %d times, and add %d entries to the log", n, entries)
	}
}

// shortTokens returns, by name, the settings for both kinds of token. With an AuthTokenTTL of 3, both live for 3 seconds.
func shortTokens(t *testing.T) map[string]string {
	key := filepath.Join(t.TempDir(), "key")
	must(t, os.WriteFile(key, []byte(rand.Text()), 0o600))
	return map[string]string{"simple": "simple", "jwt": "jwt,sign-method=HS256,ttl=3s,priv-key=" + key}
}

func TestRenewWithExpiredToken(t *testing.T) {
	t.Parallel()
	for name, token := range shortTokens(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := serverConfig(t)
			cfg.AuthToken, cfg.AuthTokenTTL = token, 3
			runServer(t, cfg)
			client, logins := requirePasswords(t, cfg.ListenClientUrls[0].String())
			s, lease := renewed(t, client, time.Minute)

			time.Sleep(5 * time.Second)
			before := logins.Load()
			for range 20 {
				must(t, s.Renew(t.Context(), lease))
			}
			if n := logins.Load() - before; n > 3 {
				t.Errorf("20 renewals log in %d times", n)
			}
		})
	}
}

// A server can reject the token of a new stream, which the client has just got.
func TestRenewWithRejectedToken(t *testing.T) {
	t.Parallel()
	cfg := serverConfig(t)
	runServer(t, cfg)
	endpoint := cfg.ListenClientUrls[0].String()
	requirePasswords(t, endpoint)

	var spoiled atomic.Int64
	spoil := func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		err := invoke(ctx, method, req, reply, cc, opts...)
		if answer, ok := reply.(*etcdserverpb.AuthenticateResponse); ok && spoiled.Add(-1) >= 0 {
			answer.Token = "unknown.1"
		}
		return err
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{endpoint}, Username: "links", Password: "second", Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithChainUnaryInterceptor(spoil)},
	})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	s := open(t, client, "")
	lease, err := s.Grant(t.Context(), time.Hour)
	must(t, err)

	spoiled.Store(4) // more than one attempt tries
	must(t, s.Renew(t.Context(), lease))
	if spoiled.Load() >= 0 {
		t.Error("the renewal succeeds without a valid token")
	}
}

// The leader, which has the stream, is killed.
func TestRenewAcrossChangeOfLeader(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	leader := c.leader(t, nil)
	client, logins := requirePasswords(t, leader.Client.String())
	s, lease := renewed(t, client, 5*time.Second)
	client.SetEndpoints(c.endpoints()...)

	leader.kill(t)
	must(t, s.Renew(t.Context(), lease))
	before := logins.Load()
	for range 20 {
		must(t, s.Renew(t.Context(), lease))
	}
	if n := logins.Load() - before; n > 3 {
		t.Errorf("with a new leader, 20 renewals log in %d times", n)
	}
}

// A client of a server in the same process has no connection.
func TestRenewInProcess(t *testing.T) {
	t.Parallel()
	server, _ := runEmbedded(t, serverConfig(t))
	client := v3client.New(server.Server)
	t.Cleanup(func() { client.Close() })
	renewed(t, client, time.Minute)
}
