package etcdstore

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

var _ kv.Leaser = (*Store)(nil)

// Grant implements [kv.Leaser] with a lease of etcd, whose ttl is a whole number of seconds.
// Leases last longer if etcd elects a new leader.
func (s *Store) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	seconds := int64((ttl + time.Second - 1) / time.Second)
	resp, err := s.grant(ctx, seconds)
	if err != nil {
		return "", err
	}
	return kv.Lease(strconv.FormatInt(int64(resp.ID), 16)), nil
}

// grant creates a lease. If the request is sent twice, one of the leases is not used and expires by itself.
func (s *Store) grant(ctx context.Context, seconds int64) (*clientv3.LeaseGrantResponse, error) {
	return repeat(ctx, s.fullAttempts(), func(ctx context.Context) (*clientv3.LeaseGrantResponse, error) {
		return s.client.Grant(ctx, seconds)
	})
}

// Renew implements [kv.Leaser]. All renewals of a store share a stream, so the client logs in again
// only if that fails, for example because its token has expired.
func (s *Store) Renew(ctx context.Context, l kv.Lease) error {
	_, err := ask(ctx, s, func(ctx context.Context) (*struct{}, error) { return nil, s.renew(ctx, leaseID(l)) })
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return fmt.Errorf("%w: %w", kv.ErrExpired, err)
	}
	return err
}

// Alive implements [kv.Leaser]. Before it returns false, it reads one key, to check that the answer
// came from etcd's present leader.
func (s *Store) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	// A leader whose disk stalls still answers after it was replaced, though it misses grants and renewals. Only the
	// term of its answer shows that. It answers no read, so a read has the present term.
	for term := uint64(0); ; {
		answer, err := s.timeToLive(ctx, leaseID(l), term)
		if err != nil {
			return false, err
		}
		if answer.TTL >= 0 { // 0 in the last second, -1 afterwards
			return true, nil
		}

		// The read has attempts of its own: one attempt may be too short for two round trips.
		read, err := ask(ctx, s, func(ctx context.Context) (*clientv3.GetResponse, error) { return s.client.Get(ctx, s.recordKey("")) })
		if err != nil {
			return false, err
		}
		term = read.Header.GetRaftTerm()
		if answer.GetRaftTerm() >= term {
			return false, nil
		}
	}
}

// timeToLive asks for a lease until the answer is from the given term of Raft, or a later one.
func (s *Store) timeToLive(ctx context.Context, lease clientv3.LeaseID, term uint64) (*clientv3.LeaseTimeToLiveResponse, error) {
	return ask(ctx, s, func(ctx context.Context) (*clientv3.LeaseTimeToLiveResponse, error) {
		answer, err := s.client.TimeToLive(ctx, lease)
		if err == nil && answer.GetRaftTerm() < term {
			return nil, rpctypes.ErrLeaderChanged
		}
		return answer, err
	})
}

// leaseID returns etcd's id of a lease. A lease that Grant did not return, such as one of another
// kind of backend whose records were copied, has an id that etcd never grants.
func leaseID(l kv.Lease) clientv3.LeaseID {
	id, err := strconv.ParseInt(string(l), 16, 64)
	if err != nil {
		return clientv3.NoLease
	}
	return clientv3.LeaseID(id)
}
