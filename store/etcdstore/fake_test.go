package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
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
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
)

// fakeLog is what the members of a cluster share. Like etcd, they work off one request after the other, and finish a request
// even if its caller has left.
type fakeLog struct {
	syncTime, loginTime atomic.Int64 // how long a write and a login occupy the queue
	writes, logins      atomic.Int64
	// expiries counts how often the tokens of all open streams have expired.
	expiries atomic.Int64

	// turn has an element while a request is worked on. It guards the fields below.
	turn                chan struct{}
	revision, lastLease int64
	records             map[string]*mvccpb.KeyValue
}

// workOff handles a request after all earlier ones.
func (l *fakeLog) workOff(ctx context.Context, request any, handle grpc.UnaryHandler) (any, error) {
	var cost int64
	switch request.(type) {
	case *etcdserverpb.TxnRequest, *etcdserverpb.LeaseGrantRequest:
		l.writes.Add(1)
		cost = l.syncTime.Load()
	case *etcdserverpb.AuthenticateRequest:
		l.logins.Add(1)
		cost = l.loginTime.Load()
	}

	l.turn <- struct{}{}
	defer func() { <-l.turn }()
	time.Sleep(time.Duration(cost))
	return handle(ctx, request)
}

// fakeMember is a server in memory, so that it runs in virtual time. Only transactions see what was written.
type fakeMember struct {
	etcdserverpb.UnimplementedKVServer
	etcdserverpb.UnimplementedLeaseServer
	etcdserverpb.UnimplementedAuthServer
	etcdserverpb.UnimplementedWatchServer

	log         *fakeLog
	delay       atomic.Int64 // of each answer, after the work is done
	lacksLeader atomic.Bool
	requests    atomic.Int64 // reads, commits and renewals of the lease 1
}

const never = int64(24 * time.Hour)

var firstRevision = &etcdserverpb.ResponseHeader{Revision: 1}

// firstRecord is the change that each watch gets.
var firstRecord = &mvccpb.KeyValue{Key: []byte("clusterlink/r/k"), ModRevision: 1}

func (m *fakeMember) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if m.lacksLeader.Load() {
		return nil, rpctypes.ErrGRPCNoLeader
	}
	if strings.HasPrefix(info.FullMethod, "/etcdserverpb.KV/") {
		m.requests.Add(1)
	}

	answer, err := m.log.workOff(ctx, request, handle)
	if err := sleep.For(ctx, time.Duration(m.delay.Load())); err != nil {
		sleep.For(context.Background(), time.Millisecond) // a real server does not hear of the deadline before its client
		return nil, err
	}
	return answer, err
}

func (*fakeMember) Authenticate(context.Context, *etcdserverpb.AuthenticateRequest) (*etcdserverpb.AuthenticateResponse, error) {
	return &etcdserverpb.AuthenticateResponse{Header: firstRevision, Token: "token"}, nil
}

func (*fakeMember) Range(_ context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	answer := &etcdserverpb.RangeResponse{Header: firstRevision}
	if r.Revision == firstRecord.ModRevision { // a watch checks the history
		answer.Kvs = []*mvccpb.KeyValue{firstRecord}
	}
	return answer, nil
}

// Txn compares revisions, and puts and reads single keys.
func (m *fakeMember) Txn(_ context.Context, r *etcdserverpb.TxnRequest) (*etcdserverpb.TxnResponse, error) {
	answer, ops := &etcdserverpb.TxnResponse{Succeeded: true}, r.Success
	for _, c := range r.Compare {
		if m.log.records[string(c.Key)].GetModRevision() != c.GetModRevision() {
			answer.Succeeded = false
			ops = r.Failure
		}
	}

	next := m.log.revision + 1
	for _, op := range ops {
		found := &etcdserverpb.RangeResponse{}
		if put := op.GetRequestPut(); put != nil {
			m.log.revision = next
			m.log.records[string(put.Key)] = &mvccpb.KeyValue{Key: put.Key, Value: put.Value, ModRevision: next}
		} else if record := m.log.records[string(op.GetRequestRange().GetKey())]; record != nil {
			found.Kvs = []*mvccpb.KeyValue{record}
		}
		answer.Responses = append(answer.Responses, &etcdserverpb.ResponseOp{Response: &etcdserverpb.ResponseOp_ResponseRange{ResponseRange: found}})
	}
	answer.Header = &etcdserverpb.ResponseHeader{Revision: m.log.revision}
	return answer, nil
}

func (m *fakeMember) LeaseGrant(_ context.Context, r *etcdserverpb.LeaseGrantRequest) (*etcdserverpb.LeaseGrantResponse, error) {
	m.log.lastLease++
	return &etcdserverpb.LeaseGrantResponse{Header: firstRevision, ID: m.log.lastLease, TTL: r.TTL}, nil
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

// Watch sends one change to each watch. It rejects new watches once the token of the stream has expired.
func (m *fakeMember) Watch(stream etcdserverpb.Watch_WatchServer) error {
	expiries := m.log.expiries.Load()
	for id := int64(0); ; id++ {
		r, err := stream.Recv()
		if err != nil {
			return err
		}
		if r.GetCreateRequest() == nil {
			continue
		}
		if err := sleep.For(stream.Context(), time.Duration(m.delay.Load())); err != nil {
			return err
		}

		if m.log.expiries.Load() > expiries {
			err = stream.Send(&etcdserverpb.WatchResponse{
				Header: firstRevision, WatchId: clientv3.InvalidWatchID, Created: true,
				Canceled: true, CancelReason: rpctypes.ErrGRPCInvalidAuthToken.Error(),
			})
		} else {
			err = errors.Join(
				stream.Send(&etcdserverpb.WatchResponse{Header: firstRevision, WatchId: id, Created: true}),
				stream.Send(&etcdserverpb.WatchResponse{Header: firstRevision, WatchId: id, Events: []*mvccpb.Event{{Kv: firstRecord}}}))
		}
		if err != nil {
			return err
		}
	}
}

// fakeCluster is a store whose client is connected to some members.
type fakeCluster struct {
	*etcdstore.Store
	client  *clientv3.Client
	members []*fakeMember
	log     *fakeLog

	mu      sync.Mutex
	refusal error // of each dial
	conns   []net.Conn
}

func newFakeCluster(t *testing.T, members int, opts *etcdstore.Options, changes ...func(*clientv3.Config)) *fakeCluster {
	log := &fakeLog{turn: make(chan struct{}, 1), revision: 1, lastLease: 1, records: map[string]*mvccpb.KeyValue{}}
	c, listeners := &fakeCluster{log: log}, map[string]*bufconn.Listener{}
	var endpoints []string
	for i := range members {
		m, listener := &fakeMember{log: log}, bufconn.Listen(1<<16)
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
	c.client = client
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
