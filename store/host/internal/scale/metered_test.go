package scale_test

// The benchmark ReverseAll copies this file into released commits, so it uses only the API of 1dc6ab9.

import (
	"context"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// meter returns the backend of the process, with the records of memory.
func (s *site) meter(memory *memstore.Store) kv.Backend {
	w := s.w
	m := &metered{Backend: memory, trip: w.storeTrip, index: "c/" + s.id + "/", entered: map[link.MirrorStatus]map[string]time.Time{}}
	s.store = m
	if w.connections > 0 {
		m.connections = make(chan struct{}, w.connections)
	}
	return m
}

// metered counts and delays the calls of a backend, and notes when topics get a status.
type metered struct {
	kv.Backend
	trip        time.Duration
	connections chan struct{}
	index       string

	commits, reads atomic.Int64

	mu      sync.Mutex
	entered map[link.MirrorStatus]map[string]time.Time
}

// travel waits for a connection and the way to the store. The result waits for the way back.
func (m *metered) travel() (back func()) {
	if m.connections != nil {
		m.connections <- struct{}{}
	}
	time.Sleep(m.trip / 2)
	return func() {
		time.Sleep(m.trip / 2)
		if m.connections != nil {
			<-m.connections
		}
	}
}

func (m *metered) read() (back func()) {
	m.reads.Add(1)
	return m.travel()
}

func (m *metered) Get(ctx context.Context, key string) (kv.Record, error) {
	defer m.read()()
	return m.Backend.Get(ctx, key)
}

func (m *metered) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	defer m.read()()
	return m.Backend.Scan(ctx, r)
}

func (m *metered) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	defer m.read()()
	return kv.GetAll(ctx, m.Backend, keys)
}

func (m *metered) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	defer m.travel()()
	m.commits.Add(1)
	rev, err := m.Backend.Commit(context.WithoutCancel(ctx), t) // so that the outcome is known here
	if err != nil {
		return rev, err
	}

	// A mirror topic has an entry in the index of statuses unless it is ACTIVE.
	now, statuses := time.Now(), map[string]link.MirrorStatus{}
	for _, op := range t.Ops {
		kind, rest, _ := strings.Cut(op.Key[len(m.index):], "/")
		_, rest, _ = strings.Cut(rest, "/")
		switch status, topic, _ := strings.Cut(rest, "/"); {
		case op.Delete:
		case kind == "m" && statuses[rest] == "":
			statuses[rest] = link.MirrorActive
		case kind == "s":
			statuses[topic] = link.MirrorStatus(status)
		}
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	for topic, status := range statuses {
		if m.entered[status] == nil {
			m.entered[status] = map[string]time.Time{}
		}
		if _, had := m.entered[status][topic]; !had {
			m.entered[status][topic] = now
		}
	}
	return rev, nil
}

func (m *metered) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	defer m.travel()()
	return kv.Leases(m.Backend).Grant(ctx, ttl)
}

func (m *metered) Renew(ctx context.Context, l kv.Lease) error {
	defer m.travel()()
	return kv.Leases(m.Backend).Renew(ctx, l)
}

func (m *metered) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	defer m.travel()()
	return kv.Leases(m.Backend).Alive(ctx, l)
}

func (m *metered) count(status link.MirrorStatus) int { return m.statuses()[status] }

// statuses returns how many topics have had each status.
func (m *metered) statuses() map[link.MirrorStatus]int {
	m.mu.Lock()
	defer m.mu.Unlock()
	counts := map[link.MirrorStatus]int{}
	for status, topics := range m.entered {
		counts[status] = len(topics)
	}
	return counts
}

// times returns when each topic first had a status.
func (m *metered) times(status link.MirrorStatus) map[string]time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.entered[status])
}
