package etcdstore

import (
	"context"
	"fmt"
	"strconv"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// markerTTL is how many seconds the markers of a process remain after its end.
const markerTTL = 60

// marker is a key that a transaction writes in addition to its records, on condition that the
// key has not changed. Only one transaction at a time uses a marker. So a transaction that is
// sent twice is applied only once, the marker shows whether it was applied, and writing another
// value to the marker prevents that it is applied later.
type marker struct {
	key   string
	lease clientv3.LeaseID
	// revision is the last known revision of the key.
	revision int64
	// uses counts the transactions of the marker. Each writes its number.
	uses uint64
}

// begin returns the value that the next transaction writes.
func (m *marker) begin() string {
	m.uses++
	return strconv.FormatUint(m.uses, 10)
}

// fence returns the value that prevents a transaction from being applied later.
func fence(value string) string { return "not " + value }

// untouched returns the condition that the marker has not changed.
func (m *marker) untouched() clientv3.Cmp {
	return clientv3.Compare(clientv3.ModRevision(m.key), "=", m.revision)
}

func (m *marker) put(value string) clientv3.Op {
	return clientv3.OpPut(m.key, value, clientv3.WithLease(m.lease))
}

// markers are the markers of a process, all on one lease. The zero value is ready.
type markers struct {
	mu sync.Mutex
	// current is the lease, or 0.
	current clientv3.LeaseID
	made    int
	// free are the markers that are not in use, the least recently used first.
	free []*marker
}

func (m *markers) lease() clientv3.LeaseID {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.current
}

// acquire returns a free marker, or nil if there is no lease.
func (m *markers) acquire(prefix string) *marker {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == 0 {
		return nil
	}
	if len(m.free) > 0 {
		free := m.free[0]
		m.free = m.free[1:]
		return free
	}
	m.made++
	return &marker{key: fmt.Sprintf("%st/%x/%d", prefix, uint64(m.current), m.made), lease: m.current}
}

// release returns a marker after use.
func (m *markers) release(back *marker) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if back.lease == m.current {
		m.free = append(m.free, back)
	}
}

// use stores a new lease. It returns false if there is one already.
func (m *markers) use(lease clientv3.LeaseID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current != 0 {
		return false
	}
	m.current, m.made, m.free = lease, 0, nil
	return true
}

// expire removes a lease that expired, with its markers.
func (m *markers) expire(lease clientv3.LeaseID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == lease {
		m.current, m.free = 0, nil
	}
}

// marker returns a free marker or a new one. It creates a lease if there is none.
func (s *Store) marker(ctx context.Context) (*marker, error) {
	for {
		if m := s.markers.acquire(s.prefix); m != nil {
			return m, nil
		}
		lease, err := s.grant(ctx, markerTTL)
		if err != nil {
			return nil, err
		}
		if !s.markers.use(lease.ID) {
			// Another caller has stored a lease meanwhile. If this fails, the unused one expires by itself.
			revoking, cancel := context.WithTimeout(ctx, leastWait)
			_, _ = s.client.Revoke(revoking, lease.ID)
			cancel()
			continue
		}
		alive, err := s.client.KeepAlive(s.life, lease.ID)
		if err != nil {
			s.markers.expire(lease.ID)
			return nil, fmt.Errorf("etcdstore: lease: %w", err)
		}
		go func() {
			for range alive { // the client needs a reader for this channel
			}
			s.markers.expire(lease.ID)
		}()
	}
}
