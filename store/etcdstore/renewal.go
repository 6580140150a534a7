package etcdstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// renewalStream is the stream on which a store renews all its leases. The client's KeepAliveOnce opens a stream each
// time, and logs in for it, which costs the server a bcrypt and an entry in its log.
type renewalStream struct {
	// life is done when the stream has failed; its cause says why.
	life context.Context
	fail context.CancelCauseFunc

	requests chan renewal
	// worked is set by the first answer.
	worked atomic.Bool

	mu   sync.Mutex
	sent []renewal // without an answer yet, the oldest first
}

// renewal is a request that waits for the ttl of its lease.
type renewal struct {
	lease clientv3.LeaseID
	ttl   chan int64 // has room for the answer
	// overdue ends the stream if the answer is late, even if the caller has left.
	overdue *time.Timer
}

// immediateLogins is how often a renewal logs in again within one attempt, after its new token was rejected. The next
// attempt can be too late for a host: it begins only when the request to the other server has timed out.
const immediateLogins = 2

// renew renews a lease once.
func (s *Store) renew(ctx context.Context, lease clientv3.LeaseID) error {
	if s.client.ActiveConnection() == nil { // a server in this process, without logins
		_, err := s.client.KeepAliveOnce(ctx, lease)
		return err
	}

	deadline, _ := ctx.Deadline() // the last attempt may be longer than the others
	for rejections := 0; ; {
		stream := s.currentRenewals()
		ttl, err := stream.renew(ctx, lease, max(s.attemptTimeout, time.Until(deadline)))
		switch {
		case err == nil && ttl <= 0:
			return rpctypes.ErrLeaseNotFound
		case err == nil || ctx.Err() != nil:
			return err
		case s.life.Err() != nil:
			return s.usable(ctx)
		case stream.worked.Load():
			continue // its server is gone, or its token has expired; the next stream chooses a server and logs in
		case s.client.Username != "" && needsLogin(err):
			// A server can reject a new token, for example if it has not yet heard of it, or after a change of leader.
			rejections++
			if rejections <= immediateLogins {
				continue
			}
			return fmt.Errorf("the login is not valid: %v", err) // unwrapped, this is repeated
		}
		return err
	}
}

// needsLogin reports whether the client would log in and send a single request again after an error.
func needsLogin(err error) bool {
	return errors.Is(err, rpctypes.ErrInvalidAuthToken) || errors.Is(err, rpctypes.ErrAuthOldRevision) || errors.Is(err, rpctypes.ErrUserEmpty)
}

// currentRenewals returns the stream of renewals, or a new one if it has failed. Until one has answered, there may be
// two, so that a renewal can go to two servers: its login and its stream can each meet a slow one.
func (s *Store) currentRenewals() *renewalStream {
	s.renewalsMu.Lock()
	defer s.renewalsMu.Unlock()

	s.renewals = slices.DeleteFunc(s.renewals, func(r *renewalStream) bool { return r.life.Err() != nil })
	working := slices.IndexFunc(s.renewals, func(r *renewalStream) bool { return r.worked.Load() })
	if working >= 0 || len(s.renewals) == 2 {
		return s.renewals[max(working, 0)]
	}

	stream := &renewalStream{requests: make(chan renewal)}
	stream.life, stream.fail = context.WithCancelCause(s.life)
	go stream.send(s.client.ActiveConnection())
	s.renewals = append(s.renewals, stream)
	return stream
}

// renew returns the ttl of a lease in seconds, 0 if it has expired.
func (r *renewalStream) renew(ctx context.Context, lease clientv3.LeaseID, timeout time.Duration) (int64, error) {
	request := renewal{lease: lease, ttl: make(chan int64, 1), overdue: time.AfterFunc(timeout, func() { r.fail(errNoAnswer) })}
	for requests := r.requests; ; {
		select {
		case requests <- request:
			requests = nil
		case ttl := <-request.ttl:
			return ttl, nil
		case <-r.life.Done():
			request.overdue.Stop()
			return 0, context.Cause(r.life)
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				r.fail(errNoAnswer) // the next renewal goes to another server, if there is one
			}
			if requests != nil {
				request.overdue.Stop()
			}
			return 0, ctx.Err()
		}
	}
}

// send opens the stream, and sends requests until it fails.
func (r *renewalStream) send(conn *grpc.ClientConn) {
	stream, err := etcdserverpb.NewLeaseClient(conn).LeaseKeepAlive(clientv3.WithRequireLeader(r.life), grpc.WaitForReady(true))
	if err != nil {
		r.fail(rpctypes.Error(err))
		return
	}
	go func() { r.fail(rpctypes.Error(r.receive(stream))) }()

	for {
		select {
		case <-r.life.Done():
			return
		case request := <-r.requests:
			r.mu.Lock()
			r.sent = append(r.sent, request)
			r.mu.Unlock()
			if stream.Send(&etcdserverpb.LeaseKeepAliveRequest{ID: int64(request.lease)}) != nil {
				return // receive gets the reason
			}
		}
	}
}

// receive passes on answers, and returns why the stream has ended.
func (r *renewalStream) receive(stream etcdserverpb.Lease_LeaseKeepAliveClient) error {
	for {
		answer, err := stream.Recv()
		if err != nil {
			return err
		}
		r.worked.Store(true)
		r.deliver(answer)
	}
}

// deliver gives an answer to the oldest request for its lease.
func (r *renewalStream) deliver(answer *etcdserverpb.LeaseKeepAliveResponse) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.sent, func(request renewal) bool { return int64(request.lease) == answer.ID })
	if i < 0 {
		return // nobody waits for it
	}

	r.sent[i].overdue.Stop()
	r.sent[i].ttl <- answer.TTL
	r.sent = slices.Delete(r.sent, i, i+1)
}
