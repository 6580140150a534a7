package etcdstore_test

import (
	"context"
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
	// newest is the revision that reads and watches see; compacted is the oldest at which a watch can begin.
	newest, compacted atomic.Int64
	// leaseTTL is what the leader says about any lease.
	leaseTTL atomic.Int64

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

	// stalledAt is the revision at which its disk has stalled, or 0. It then answers no reads and commits, but begins
	// watches. It is also a leader that was replaced, and has missed all renewals.
	stalledAt atomic.Int64

	ignoresWatches atomic.Bool  // it confirms new watches only when this has ended
	watchStreams   atomic.Int64 // that are open
	// These count the requests for a watch: from the first revision, from a later one, and without one.
	watches, moves, questions atomic.Int64
}

// header has the revision and the term of Raft that the member knows.
func (m *fakeMember) header() *etcdserverpb.ResponseHeader {
	if revision := m.stalledAt.Load(); revision != 0 {
		return &etcdserverpb.ResponseHeader{Revision: revision, RaftTerm: 2}
	}
	return &etcdserverpb.ResponseHeader{Revision: m.log.newest.Load(), RaftTerm: 3}
}

const never = int64(24 * time.Hour)

var firstRevision = &etcdserverpb.ResponseHeader{Revision: 1}

// changeAt returns the change that a watch gets if it begins at a revision.
func changeAt(revision int64) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{Key: []byte("clusterlink/r/k"), ModRevision: revision}
}

func (m *fakeMember) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	if m.lacksLeader.Load() {
		return nil, rpctypes.ErrGRPCNoLeader
	}
	delay := m.delay.Load()
	if strings.HasPrefix(info.FullMethod, "/etcdserverpb.KV/") {
		m.requests.Add(1)
		if m.stalledAt.Load() != 0 {
			delay = never
		}
	}

	answer, err := m.log.workOff(ctx, request, handle)
	if err := sleep.For(ctx, time.Duration(delay)); err != nil {
		sleep.For(context.Background(), time.Millisecond) // a real server does not hear of the deadline before its client
		return nil, err
	}
	return answer, err
}

func (*fakeMember) Authenticate(context.Context, *etcdserverpb.AuthenticateRequest) (*etcdserverpb.AuthenticateResponse, error) {
	return &etcdserverpb.AuthenticateResponse{Header: firstRevision, Token: "token"}, nil
}

func (m *fakeMember) Range(_ context.Context, r *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	answer := &etcdserverpb.RangeResponse{Header: m.header()}
	if r.Revision != 0 { // a watch checks the history
		answer.Kvs = []*mvccpb.KeyValue{changeAt(r.Revision)}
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

func (m *fakeMember) LeaseTimeToLive(_ context.Context, r *etcdserverpb.LeaseTimeToLiveRequest) (*etcdserverpb.LeaseTimeToLiveResponse, error) {
	answer := &etcdserverpb.LeaseTimeToLiveResponse{Header: m.header(), ID: r.ID, TTL: m.log.leaseTTL.Load()}
	if m.stalledAt.Load() != 0 {
		answer.TTL = -4
	}
	return answer, nil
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

// Watch rejects new watches once the token of the stream has expired.
func (m *fakeMember) Watch(stream etcdserverpb.Watch_WatchServer) error {
	m.watchStreams.Add(1)
	defer m.watchStreams.Add(-1)

	expiries := m.log.expiries.Load()
	for id := int64(0); ; id++ {
		r, err := stream.Recv()
		if err != nil {
			return err
		}
		switch {
		case r.GetCreateRequest() == nil:
			continue
		case r.GetCreateRequest().StartRevision == 0:
			m.questions.Add(1)
		case r.GetCreateRequest().StartRevision == 1:
			m.watches.Add(1)
		default:
			m.moves.Add(1)
		}
		for m.ignoresWatches.Load() && stream.Context().Err() == nil {
			time.Sleep(10 * time.Millisecond)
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
			err = m.beginWatch(stream, id, r.GetCreateRequest())
		}
		if err != nil {
			return err
		}
	}
}

// beginWatch confirms a watch. If the member has the watch's first revision, it sends the change at that revision, and
// the progress that the watch has asked for. The later revisions are of other keys.
func (m *fakeMember) beginWatch(stream etcdserverpb.Watch_WatchServer, id int64, r *etcdserverpb.WatchCreateRequest) error {
	header := m.header()
	responses := []*etcdserverpb.WatchResponse{{Created: true}}
	switch compacted := m.log.compacted.Load(); {
	case r.StartRevision == 0 || r.StartRevision > header.Revision:
	case r.StartRevision < compacted:
		responses = append(responses, &etcdserverpb.WatchResponse{Canceled: true, CompactRevision: compacted})
	default:
		responses = append(responses, &etcdserverpb.WatchResponse{Events: []*mvccpb.Event{{Kv: changeAt(r.StartRevision)}}})
		if r.ProgressNotify {
			responses = append(responses, &etcdserverpb.WatchResponse{})
		}
	}

	for _, response := range responses {
		response.Header, response.WatchId = header, id
		if err := stream.Send(response); err != nil {
			return err
		}
	}
	return nil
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
	log.newest.Store(1)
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
