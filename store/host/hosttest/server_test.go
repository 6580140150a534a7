package hosttest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// flaw is a mistake of a data plane.
type flaw int

const (
	none flaw = iota
	fenceReturnsAtOnce
	fetchLeavesCopier
	drainLeavesCopier
	drainCopiesNothing
	drainReturnsWrongOffsets
	appendsWithoutCheck
	truncatesWithoutCheck
	truncatesNothing
	neverWakes
	fetchIgnoresContext
	stopCreatesNoTopic
	acceptsProducers
	doesNothing
)

// memoryServer has its logs in memory. It asks the store for each record, or watches it.
type memoryServer struct {
	lifetime context.Context
	flaw     flaw
	watches  bool
	cluster  *store.Cluster
	other    *memoryServer

	mu       sync.Mutex
	logs     map[string][]string
	readOnly map[string]bool // if it watches
	known    kv.Revision     // if it watches
}

func openMemory(f flaw, watches bool) Open {
	return func(ctx context.Context, east, west *store.Cluster) (Server, Server, error) {
		var servers []*memoryServer
		for _, cluster := range []*store.Cluster{east, west} {
			s := &memoryServer{lifetime: ctx, flaw: f, watches: watches, cluster: cluster, logs: map[string][]string{}, readOnly: map[string]bool{}}
			from, err := cluster.Revision(ctx)
			if err != nil {
				return nil, nil, err
			}
			if watches {
				go s.watch(ctx, from)
			}
			servers = append(servers, s)
		}
		servers[0].other, servers[1].other = servers[1], servers[0]
		return servers[0], servers[1], nil
	}
}

func (s *memoryServer) watch(ctx context.Context, from kv.Revision) {
	for e := range s.cluster.Watch(ctx, from) {
		s.mu.Lock()
		if e.Kind == store.KindMirror {
			s.readOnly[e.Topic] = e.NewMirror != nil && !e.NewMirror.Writable()
		}
		s.known = e.Revision
		s.mu.Unlock()
	}
}

func (s *memoryServer) LinkConfigs() []string { return []string{"bootstrap.servers", "memory:9092"} }

func (s *memoryServer) CreateTopic(_ context.Context, topic string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logs[topic] = nil
	return nil
}

func (s *memoryServer) Produce(ctx context.Context, topic, record string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	readOnly := s.readOnly[topic]
	if !s.watches {
		m, err := s.cluster.FindMirror(ctx, topic)
		readOnly = !errors.Is(err, store.ErrMirrorNotFound) && (err != nil || !m.Writable())
	}
	if readOnly && s.flaw != acceptsProducers {
		return errors.New("the topic is read-only")
	}
	s.logs[topic] = append(s.logs[topic], record)
	return nil
}

func (s *memoryServer) Records(_ context.Context, topic string) ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.logs[topic]), nil
}

func (s *memoryServer) Topic(_ context.Context, topic string) (store.TopicInfo, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	log, exists := s.logs[topic]
	return store.TopicInfo{Exists: exists, Partitions: 1, EndOffsets: []int64{int64(len(log))}}, nil
}

// change edits a log, and returns its end.
func (s *memoryServer) change(ctx context.Context, job *host.Job, check bool, edit func([]string) []string) ([]int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.watches && s.known < job.Mirror.Revision {
		return nil, store.ErrNotYet
	}
	if check {
		if err := job.Check(ctx); err != nil {
			return nil, err
		}
	}
	topic := job.Mirror.Topic
	s.logs[topic] = edit(s.logs[topic])
	return []int64{int64(len(s.logs[topic]))}, nil
}

func (s *memoryServer) copy(ctx context.Context, job *host.Job, check bool) ([]int64, error) {
	if s.flaw == doesNothing {
		return nil, nil
	}
	source, err := s.other.Records(ctx, job.Mirror.SourceTopic)
	if err != nil {
		return nil, err
	}
	return s.change(ctx, job, check, func(log []string) []string { return append(log, source[min(len(log), len(source)):]...) })
}

func (s *memoryServer) copyForEver(job *host.Job) {
	for sleep.For(s.lifetime, time.Millisecond) == nil {
		s.copy(s.lifetime, job, false)
	}
}

func (s *memoryServer) Fetch(ctx context.Context, job *host.Job) error {
	switch s.flaw {
	case fetchLeavesCopier:
		go s.copyForEver(job)
		job.Waker()
	case fetchIgnoresContext:
		s.copyForEver(job)
	case neverWakes:
		job.Waker()
	}
	_, err := s.copy(ctx, job, s.flaw != appendsWithoutCheck)
	return err
}

func (s *memoryServer) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	switch s.flaw {
	case drainLeavesCopier:
		go s.copyForEver(job)
	case drainCopiesNothing:
		return s.Stop(ctx, job)
	case drainReturnsWrongOffsets:
		_, err := s.copy(ctx, job, true)
		return []int64{3}, err
	}
	return s.copy(ctx, job, true)
}

func (s *memoryServer) Stop(ctx context.Context, job *host.Job) ([]int64, error) {
	if s.flaw == stopCreatesNoTopic || s.flaw == doesNothing {
		return nil, nil
	}
	return s.change(ctx, job, true, slices.Clip)
}

func (s *memoryServer) Fence(ctx context.Context, job *host.Job) error {
	if s.flaw == fenceReturnsAtOnce {
		return nil
	}
	_, err := s.Stop(ctx, job)
	return err
}

func (s *memoryServer) Truncate(ctx context.Context, job *host.Job) (string, error) {
	_, err := s.change(ctx, job, s.flaw != truncatesWithoutCheck, func(log []string) []string {
		if s.flaw == truncatesNothing {
			return log
		}
		return log[:job.Duty.Offsets[0]]
	})
	return "", err
}
