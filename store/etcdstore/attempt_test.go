package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// fakeMember is a server without records. It is in memory, so that it runs in virtual time.
type fakeMember struct {
	etcdserverpb.UnimplementedKVServer
	etcdserverpb.UnimplementedLeaseServer
	etcdserverpb.UnimplementedAuthServer
	etcdserverpb.UnimplementedWatchServer

	delay, commitDelay atomic.Int64 // of each answer; a commit has both
	lacksLeader        atomic.Bool
	requests           atomic.Int64 // reads, commits and renewals of the lease 1
}

const never = int64(24 * time.Hour)

var firstRevision = &etcdserverpb.ResponseHeader{Revision: 1}

func (m *fakeMember) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if m.lacksLeader.Load() {
		return nil, rpctypes.ErrGRPCNoLeader
	}
	delay := m.delay.Load()
	if info.FullMethod == txnMethod {
		delay += m.commitDelay.Load()
	}
	if strings.HasPrefix(info.FullMethod, "/etcdserverpb.KV/") {
		m.requests.Add(1)
	}
	if err := sleep.For(ctx, time.Duration(delay)); err != nil {
		sleep.For(context.Background(), time.Millisecond) // a real server does not hear of the deadline before its client
		return nil, err
	}
	return handle(ctx, request)
}

func (*fakeMember) Authenticate(context.Context, *etcdserverpb.AuthenticateRequest) (*etcdserverpb.AuthenticateResponse, error) {
	return &etcdserverpb.AuthenticateResponse{Header: firstRevision, Token: "token"}, nil
}

func (*fakeMember) Range(context.Context, *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	return &etcdserverpb.RangeResponse{Header: firstRevision}, nil
}

func (*fakeMember) Txn(context.Context, *etcdserverpb.TxnRequest) (*etcdserverpb.TxnResponse, error) {
	return &etcdserverpb.TxnResponse{Header: firstRevision, Succeeded: true}, nil
}

func (*fakeMember) LeaseGrant(_ context.Context, r *etcdserverpb.LeaseGrantRequest) (*etcdserverpb.LeaseGrantResponse, error) {
	return &etcdserverpb.LeaseGrantResponse{Header: firstRevision, ID: 2, TTL: r.TTL}, nil
}

func (m *fakeMember) LeaseKeepAlive(stream etcdserverpb.Lease_LeaseKeepAliveServer) error {
	for {
		r, err := stream.Recv()
		if err != nil {
			return err
		}
		if r.ID == 1 {
			m.requests.Add(1)
		}
		if err := sleep.For(stream.Context(), time.Duration(m.delay.Load())); err != nil {
			return err
		}
		if err := stream.Send(&etcdserverpb.LeaseKeepAliveResponse{Header: firstRevision, ID: r.ID, TTL: 60}); err != nil {
			return err
		}
	}
}

// Watch begins one watch, and sends it one change.
func (m *fakeMember) Watch(stream etcdserverpb.Watch_WatchServer) error {
	if _, err := stream.Recv(); err != nil {
		return err
	}
	if err := sleep.For(stream.Context(), time.Duration(m.delay.Load())); err != nil {
		return err
	}
	change := &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte("clusterlink/r/k"), ModRevision: 1}}
	err := errors.Join(
		stream.Send(&etcdserverpb.WatchResponse{Header: firstRevision, Created: true}),
		stream.Send(&etcdserverpb.WatchResponse{Header: firstRevision, Events: []*mvccpb.Event{change}}))
	<-stream.Context().Done()
	return err
}

// fakeCluster is a store whose client is connected to some members.
type fakeCluster struct {
	*etcdstore.Store
	members []*fakeMember

	mu      sync.Mutex
	refusal error // of each dial
	conns   []net.Conn
}

func newFakeCluster(t *testing.T, members int, opts *etcdstore.Options, changes ...func(*clientv3.Config)) *fakeCluster {
	c, listeners := &fakeCluster{}, map[string]*bufconn.Listener{}
	var endpoints []string
	for i := range members {
		m, listener := &fakeMember{}, bufconn.Listen(1<<16)
		server := grpc.NewServer(grpc.UnaryInterceptor(m.intercept))
		etcdserverpb.RegisterKVServer(server, m)
		etcdserverpb.RegisterLeaseServer(server, m)
		etcdserverpb.RegisterAuthServer(server, m)
		etcdserverpb.RegisterWatchServer(server, m)
		etcdserverpb.RegisterMaintenanceServer(server, etcdserverpb.UnimplementedMaintenanceServer{})
		go server.Serve(listener)
		t.Cleanup(server.Stop)

		name := fmt.Sprintf("member%d.invalid:2379", i)
		listeners[name] = listener
		endpoints = append(endpoints, name)
		c.members = append(c.members, m)
	}
	dial := func(ctx context.Context, name string) (net.Conn, error) {
		c.mu.Lock()
		refusal := c.refusal
		c.mu.Unlock()
		if refusal != nil {
			return nil, refusal
		}
		conn, err := listeners[name].DialContext(ctx)
		if err == nil {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.conns = append(c.conns, conn)
		}
		return conn, err
	}

	config := clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial)}}
	for _, change := range changes {
		change(&config)
	}
	client, err := clientv3.New(config)
	must(t, err)
	t.Cleanup(func() { client.Close() })
	c.Store, err = etcdstore.Open(client, opts)
	must(t, err)
	t.Cleanup(func() { c.Close() })
	must(t, calls["Commit"](t.Context(), c.Store)) // it has a marker now
	time.Sleep(time.Second)                        // all members are connected
	return c
}

// refuse cuts all connections, and lets further dials fail with err. Nil ends that.
func (c *fakeCluster) refuse(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refusal = err
	for _, conn := range c.conns {
		conn.Close()
	}
	c.conns = nil
}

// calls has one call for each way in which a store sends requests.
var calls = map[string]func(context.Context, *etcdstore.Store) error{
	"Scan": func(ctx context.Context, s *etcdstore.Store) error {
		_, err := s.Scan(ctx, kv.Range{Limit: 1})
		return err
	},
	"Commit": func(ctx context.Context, s *etcdstore.Store) error {
		_, err := s.Commit(ctx, put("k", "v"))
		return err
	},
	"Renew": func(ctx context.Context, s *etcdstore.Store) error { return s.Renew(ctx, "1") },
}

func inBubble(t *testing.T, test func(*testing.T)) {
	bubble.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // the goroutines of the client end
		test(t)
	})
}

// caller makes one of the calls under a time limit.
type caller func(s *etcdstore.Store, limit time.Duration) error

func forEachCall(t *testing.T, test func(t *testing.T, call caller)) {
	for name, call := range calls {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				test(t, func(s *etcdstore.Store, limit time.Duration) error {
					ctx, cancel := context.WithTimeout(t.Context(), limit)
					defer cancel()
					return call(ctx, s)
				})
			})
		})
	}
}

// A host has 2 seconds for the calls that confirm its membership.
func TestCallsPassAStalledMemberInTime(t *testing.T) {
	for _, delay := range []time.Duration{2500 * time.Millisecond, time.Duration(never)} {
		t.Run(delay.String(), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 3, nil)
				for i, m := range c.members { // one of them has the stream of renewals
					m.delay.Store(int64(delay))
					for range 6 {
						if err := call(c.Store, 2*time.Second); err != nil {
							t.Fatalf("with member %d stalled, the error is %v", i, err)
						}
						time.Sleep(time.Second)
					}
					m.delay.Store(0)
				}
			})
		})
	}
}

func TestAttemptsFollowASlowServer(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 1, nil)
		m := c.members[0]
		for _, delay := range []time.Duration{900 * time.Millisecond, 2900 * time.Millisecond} {
			m.delay.Store(int64(delay))
			for range 2 {
				must(t, call(c.Store, time.Minute))
			}

			m.requests.Store(0)
			for range 5 {
				must(t, call(c.Store, time.Minute))
			}
			if n := m.requests.Load(); n != 5 {
				t.Errorf("at %v for an answer, 5 calls send %d requests", delay, n)
			}
		}
	})
}

func TestSlowCommitsAreNotRepeatedBesideQuickReads(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := newFakeCluster(t, 1, nil)
		m := c.members[0]
		m.commitDelay.Store(int64(800 * time.Millisecond))
		for round := range 4 {
			m.requests.Store(0)
			for _, name := range []string{"Scan", "Scan", "Scan", "Commit"} {
				must(t, calls[name](t.Context(), c.Store))
			}
			if n := m.requests.Load(); round >= 2 && n != 4 {
				t.Errorf("in round %d, 4 calls send %d requests", round, n)
			}
		}
	})
}

func TestShortAttemptsDoNotShortenACall(t *testing.T) {
	for _, attempts := range []int{1, 2, 5} {
		t.Run(fmt.Sprint(attempts, " attempts"), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 1, &etcdstore.Options{MaxAttempts: attempts, Patience: -1})
				m := c.members[0]
				m.delay.Store(never)
				m.requests.Store(0)
				began := time.Now()
				err := call(c.Store, time.Hour)

				lasted, sent := time.Since(began), m.requests.Load()
				if want := time.Duration(attempts) * 3 * time.Second; err == nil || lasted < want || lasted > want+time.Second || sent != int64(attempts) {
					t.Errorf("the call returns %v after %v and %d requests", err, lasted, sent)
				}
			})
		})
	}
}

func TestErrorSaysWhyEtcdDoesNotAnswer(t *testing.T) {
	for want, fail := range map[string]func(*fakeCluster){
		"connection refused": func(c *fakeCluster) { c.refuse(errors.New("connection refused")) },
		"no leader":          func(c *fakeCluster) { c.members[0].lacksLeader.Store(true) },
		"no answer in time":  func(c *fakeCluster) { c.members[0].delay.Store(never) },
	} {
		t.Run(want, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, 1, nil)
				fail(c)
				for name, call := range calls {
					if name == "Renew" && want == "no leader" { // the fake rejects only single requests
						continue
					}
					if err := call(t.Context(), c.Store); err == nil || !strings.Contains(err.Error(), want) || errors.Is(err, context.DeadlineExceeded) {
						t.Errorf("without a deadline, %s returns %q", name, err)
					}
				}

				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				if _, err := c.Get(ctx, "k"); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "etcd") {
					t.Errorf("with a deadline, Get returns %q", err)
				}
			})
		})
	}
}

func TestShortCallSaysWhyEtcdIsUnreachable(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 3, nil)
		c.refuse(errors.New("connection refused"))
		time.Sleep(time.Second)
		if err := call(c.Store, 100*time.Millisecond); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "connection refused") {
			t.Errorf("the error is %q", err)
		}
	})
}

// An operator is waiting to fail over when etcd comes back.
func TestCallsWorkSoonAfterALongOutage(t *testing.T) {
	forEachCall(t, func(t *testing.T, call caller) {
		c := newFakeCluster(t, 3, nil)
		for round := range testsize.Of(4, 20) { // the pauses of gRPC are random
			c.refuse(errors.New("connection refused"))
			outage := 10*time.Minute + time.Duration(round)*7*time.Second
			back := time.Now().Add(outage)
			time.AfterFunc(outage, func() { c.refuse(nil) })
			if round > 0 { // only the first round has calls throughout
				time.Sleep(9 * time.Minute)
			}

			for call(c.Store, time.Hour) != nil {
				time.Sleep(100 * time.Millisecond)
			}
			if waited := time.Since(back); waited > 10*time.Second {
				t.Errorf("the first call succeeds %v after etcd is back", waited)
			}
		}
	})
}

// With two other calls between its attempts, the client's next server is the silent one again.
func TestSecondAttemptAvoidsAStalledMemberBesideOtherCalls(t *testing.T) {
	for others := range 3 {
		t.Run(fmt.Sprint(others, " other calls"), func(t *testing.T) {
			forEachCall(t, func(t *testing.T, call caller) {
				c := newFakeCluster(t, 3, nil)
				c.members[0].delay.Store(never)
				for range 6 {
					for range others {
						time.AfterFunc(100*time.Millisecond, func() { _ = calls["Scan"](t.Context(), c.Store) })
					}
					must(t, call(c.Store, 1400*time.Millisecond))
					time.Sleep(5 * time.Second)
				}
			})
		})
	}
}

func withPassword(c *clientv3.Config) { c.Username, c.Password = "links", "second" }

// A new stream needs a login first, and each of the two can go to the member that is stalled.
func TestFirstRenewalPassesAStalledMember(t *testing.T) {
	for i := range 9 { // the client begins at a random member
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, 3, nil, withPassword)
				c.members[i%3].delay.Store(never)
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				must(t, c.Renew(ctx, "1"))
			})
		})
	}
}

// It runs in real time, because the watches of etcd's client wait on a global channel.
func TestNewWatchPassesAStalledMember(t *testing.T) {
	t.Parallel()
	c := newFakeCluster(t, 3, nil, withPassword)
	for i, m := range c.members {
		m.delay.Store(never)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		next, stop := iter.Pull2(c.Watch(ctx, "", 0))
		if change, err, _ := next(); change.Key != "k" {
			t.Errorf("with member %d stalled, the watch yields %+v and error %v", i, change, err)
		}
		stop()
		cancel()
		m.delay.Store(0)
	}
}
