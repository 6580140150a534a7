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

// Alive implements [kv.Leaser].
func (s *Store) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	resp, err := ask(ctx, s, func(ctx context.Context) (*clientv3.LeaseTimeToLiveResponse, error) {
		return s.client.TimeToLive(ctx, leaseID(l))
	})
	if err != nil {
		return false, err
	}
	return resp.TTL >= 0, nil // 0 in the last second, -1 afterwards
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
