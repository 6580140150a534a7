package etcdstore_test

import (
	"context"
	"errors"
	"iter"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// TestDenied: a server that refuses the user says so at once, and what it refused is
// known not to have happened.
func TestDenied(t *testing.T) {
	t.Parallel()
	endpoint := startServer(t)
	root := newClient(t, endpoint)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(root.UserAdd(ctx, "root", "r"))
	must(root.UserGrantRole(ctx, "root", "root"))
	must(root.RoleAdd(ctx, "reader"))
	must(root.RoleGrantPermission(ctx, "reader", "denied/", clientv3.GetPrefixRangeEnd("denied/"), clientv3.PermissionType(clientv3.PermRead)))
	for _, user := range []string{"reader", "nobody"} {
		must(root.UserAdd(ctx, user, "p"))
	}
	must(root.UserGrantRole(ctx, "reader", "reader"))
	must(root.AuthEnable(ctx))
	as := func(user, password string) *clientv3.Client {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Username: user, Password: password, Logger: zap.NewNop(), DialTimeout: 10 * time.Second})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	owner := open(t, as("root", "r"), "denied/")
	if _, err := owner.Commit(ctx, put("a", "1")); err != nil {
		t.Fatal(err)
	}
	for _, user := range []string{"reader", "nobody"} {
		s := open(t, as(user, "p"), "denied/")
		began := time.Now()
		_, err := s.Commit(ctx, put("a", "2"))
		if !errors.Is(err, rpctypes.ErrPermissionDenied) || errors.Is(err, kv.ErrUnknownOutcome) {
			t.Errorf("%s writes: %v after %v", user, err, time.Since(began))
		}
		_, err = s.Get(ctx, "a")
		if allowed := user == "reader"; (err == nil) != allowed {
			t.Errorf("%s reads: %v", user, err)
		}
	}
	if r, err := owner.Get(ctx, "a"); err != nil || string(r.Value) != "1" {
		t.Errorf("afterwards %q, %v", r.Value, err)
	}
}

// A host always has a watch. When the token with which that began has expired, a further watch of the client must work.
func TestSecondWatchAfterTheTokenHasExpired(t *testing.T) {
	t.Parallel()
	for name, token := range shortTokens(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := serverConfig(t)
			cfg.AuthToken, cfg.AuthTokenTTL = token, 3
			runServer(t, cfg)
			client, _ := requirePasswords(t, cfg.ListenClientUrls[0].String())
			s := open(t, client, "")
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			write := func(value string) kv.Revision {
				rev, err := s.Commit(ctx, put("k", value))
				must(t, err)
				return rev
			}
			wantNext := func(which string, next func() (kv.Change, error, bool), want string) {
				if change, err, _ := next(); err != nil || string(change.Value) != want {
					t.Fatalf("the %s watch yields %q and error %v, want %q", which, change.Value, err, want)
				}
			}

			first, stop := iter.Pull2(s.Watch(ctx, "", write("0")))
			defer stop()
			from := write("1")
			wantNext("first", first, "1")
			if created := <-client.Watch(clientv3.WithRequireLeader(ctx), "clusterlink/own", clientv3.WithCreatedNotify()); !created.Created {
				t.Fatalf("the application's watch begins with error %v", created.Err())
			}

			// A simple token lives as long as it is used. The stream of renewals logs in again.
			lease, err := s.Grant(ctx, time.Hour)
			must(t, err)
			must(t, s.Renew(ctx, lease))
			time.Sleep(5 * time.Second)

			write("2")
			second, stop := iter.Pull2(s.Watch(ctx, "", from))
			defer stop()
			wantNext("second", second, "2")
			wantNext("first", first, "2")
		})
	}
}
