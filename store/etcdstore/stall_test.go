package etcdstore_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/clusterlink-go/clusterlink/store/etcdstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// alive asks for a lease in the 10 seconds that a host gives the check.
func (c *fakeCluster) alive(t *testing.T) (bool, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	return c.Alive(ctx, "1")
}

func TestAliveDoesNotBelieveAReplacedLeader(t *testing.T) {
	for _, members := range []int{2, 3, 5} { // that the client knows
		for _, ttl := range []int64{5, 0, -1} {
			t.Run(fmt.Sprintf("%d endpoints/ttl %d", members, ttl), func(t *testing.T) {
				inBubble(t, func(t *testing.T) {
					c := newFakeCluster(t, members, nil)
					c.log.leaseTTL.Store(ttl)
					for i, m := range c.members {
						m.stalledAt.Store(1)
						for range 2 * members {
							if alive, err := c.alive(t); alive != (ttl >= 0) || err != nil {
								t.Fatalf("with member %d stalled, Alive returns %v and error %v", i, alive, err)
							}
						}
						m.stalledAt.Store(0)
					}
				})
			})
		}
	}
}

func TestAliveFailsWithoutThePresentLeader(t *testing.T) {
	t.Run("no read is answered", func(t *testing.T) {
		inBubble(t, func(t *testing.T) {
			c := newFakeCluster(t, 1, nil)
			c.members[0].stalledAt.Store(1)
			if _, err := c.alive(t); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("Alive returns error %v, want that of its context", err)
			}
		})
	})
	t.Run("only the replaced leader is asked for the lease", func(t *testing.T) {
		inBubble(t, func(t *testing.T) {
			c := newFakeCluster(t, 1, nil)
			c.members[0].stalledAt.Store(1)
			c.client.KV = newFakeCluster(t, 1, nil).client.KV
			if _, err := c.alive(t); !errors.Is(err, rpctypes.ErrLeaderChanged) {
				t.Errorf("Alive returns error %v, want a change of leader", err)
			}
		})
	})
}

func TestAliveReadsNothingForALiveLease(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := newFakeCluster(t, 1, nil)
		c.log.leaseTTL.Store(5)
		c.members[0].requests.Store(0)
		alive, err := c.alive(t)
		if reads := c.members[0].requests.Load(); !alive || err != nil || reads != 0 {
			t.Errorf("Alive returns %v and error %v after %d reads", alive, err, reads)
		}
	})
}

// Each request fits into Options.AttemptTimeout, but two in a row need not.
func TestAliveFindsADeadLeaseOnASlowNetwork(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct {
		trip, timeout   time.Duration
		members, silent int
	}{
		{ms, 0, 3, 0},
		{ms, 0, 3, 1},
		{ms, 0, 2, 1},
		{ms, 0, 5, 2},
		{300 * ms, 0, 3, 1},
		{900 * ms, 0, 3, 0},
		{900 * ms, 0, 3, 1},
		{300 * ms, 500 * ms, 3, 0},
		{600 * ms, time.Second, 3, 0},
		{70 * ms, 100 * ms, 3, 0},
		{950 * ms, time.Second, 1, 0},
	} {
		t.Run(fmt.Sprintf("trip %v/timeout %v/%d of %d silent", tc.trip, tc.timeout, tc.silent, tc.members), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newFakeCluster(t, tc.members, &etcdstore.Options{AttemptTimeout: tc.timeout})
				c.log.leaseTTL.Store(-1)
				for i, m := range c.members {
					m.delay.Store(int64(tc.trip))
					if i < tc.silent {
						m.delay.Store(never)
					}
				}
				for i := range 30 {
					if alive, err := c.alive(t); alive || err != nil {
						t.Fatalf("call %d returns %v and error %v", i, alive, err)
					}
				}
			})
		})
	}
}

// A member answers a transaction without any operation from its own data, and does not ask the leader.
func TestEmptyCommitReturnsTheNewestRevision(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	leader, follower := c.leaderAndFollower(t)
	writer, reader := open(t, newClient(t, leader.Client.String()), ""), open(t, newClient(t, follower.Client.String()), "")
	c.delay(follower, 400*time.Millisecond)
	for range 3 {
		newest, err := writer.Commit(t.Context(), put("k", "v"))
		must(t, err)
		if rev, err := reader.Commit(t.Context(), kv.Txn{}); rev != newest || err != nil {
			t.Errorf("an empty commit returns revision %d and error %v, want %d", rev, err, newest)
		}
	}
}
