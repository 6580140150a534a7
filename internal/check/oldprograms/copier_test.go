//go:build !at1dc6ab9 && !at850c33f

package oldprograms

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A reload starts a host with the same name and Copier, before the old Run has ended.
func TestAReloadKeepsItsCopier(t *testing.T) {
	for name, binds := range map[string]bool{"with Bind": true, "without Bind": false} {
		runOnCopiers(t, name, func(east, west *copierServer) {
			old, reloaded := east.ended, east.newHost("broker-1")
			if binds {
				east.bind(reloaded)
			}
			east.run(reloaded)
			if err := <-old; !errors.Is(err, kv.ErrConflict) {
				east.t.Fatalf("the old Run returns %v, want ErrConflict", err)
			}

			east.must(east.produce())
			west.reverse()
			east.reverse()
		})
	}
}

// Which host gets the topic's work depends on the order in which they start.
func TestTwoHostsShareACopier(t *testing.T) {
	for name, restarts := range map[string]bool{"the bound host is first": false, "it is second": true} {
		runOnCopiers(t, name, func(east, west *copierServer) {
			if restarts {
				east.cancel()
			}
			east.run(east.newHost("broker-2"))
			if restarts {
				east.run(east.bound.Load())
			}

			east.must(east.produce())
			west.reverse()
			east.reverse()
		})
	}
}

// copierServer is one process with one Copier.
type copierServer struct {
	*host.Copier
	t       *testing.T
	id      string
	wraps   bool // its hosts get a server that does not embed the Copier
	log     oneTopicLog
	backend kv.Backend
	other   *copierServer
	bound   atomic.Pointer[host.Host]

	// These belong to the last Run.
	cancel func()
	ended  <-chan error
}

// runOnCopiers gives a test two servers, of which west mirrors the topic of east.
func runOnCopiers(t *testing.T, name string, test func(east, west *copierServer)) {
	for kind, wraps := range map[string]bool{"embedded": false, "wrapped": true} {
		t.Run(name+"/"+kind, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) { test(startCopierServers(t, wraps)) })
		})
	}
}

func startCopierServers(t *testing.T, wraps bool) (east, west *copierServer) {
	east, west = &copierServer{id: "east"}, &copierServer{id: "west"}
	east.other, west.other = west, east
	for _, s := range []*copierServer{east, west} {
		s.t, s.wraps, s.backend, s.log.id = t, wraps, memstore.New(nil), s.id
		s.Copier = host.NewCopier(&s.log, func(context.Context, *store.Link) (host.Source, error) { return s.other.Source(), nil })
		s.bind(s.newHost("broker-1"))
		s.run(s.bound.Load())
	}
	for _, s := range []*copierServer{east, west} {
		request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id+":9092")
		_, err := s.cluster().CreateLink(t.Context(), "dr", request, nil)
		s.must(err)
	}

	east.must(east.Write(t.Context(), "orders", func() error { return east.log.Grow(t.Context(), "orders", 1, nil) }))
	east.must(east.produce())
	_, err := west.cluster().CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	west.must(err)
	return east, west
}

func (s *copierServer) Dial(context.Context, store.Link) (store.Peer, error) {
	return s.other.cluster(), nil
}

func (*copierServer) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

func (*copierServer) Tasks() *host.Tasks { return &host.Tasks{Own: link.TaskNames()} }

func (s *copierServer) cluster() *store.Cluster { return s.bound.Load().Cluster() }

func (s *copierServer) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%s: %v", s.id, err)
	}
}

func (s *copierServer) newHost(name string) *host.Host {
	var server host.Server = s
	if s.wraps {
		server = struct{ host.Server }{s}
	}
	h, err := host.New(s.id, name, s.backend, server, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	return h
}

func (s *copierServer) bind(h *host.Host) {
	s.Bind(h.Cluster())
	s.bound.Store(h)
}

// run returns when the host has its share of the work.
func (s *copierServer) run(h *host.Host) {
	ctx, cancel := context.WithCancel(s.t.Context())
	ended := make(chan error, 1)
	var running sync.WaitGroup
	running.Go(func() { ended <- h.Run(ctx, nil) })
	s.t.Cleanup(running.Wait)

	s.cancel, s.ended = cancel, ended
	time.Sleep(5 * time.Second)
}

func (s *copierServer) produce() error {
	return s.WriteShared(s.t.Context(), "orders", func() error {
		return s.log.change(func() {
			s.log.entries = append(s.log.entries, host.Entry{Offset: int64(len(s.log.entries)), Data: []byte(s.id)})
		})
	})
}

// reverse makes the server's mirror topic the source, and checks who accepts producers.
func (s *copierServer) reverse() {
	s.t.Helper()
	_, err := s.cluster().AlterMirror(s.t.Context(), "dr", "orders", link.ReverseAndStart, nil)
	s.must(err)
	time.Sleep(10 * time.Second)

	s.must(s.produce())
	if err := s.other.produce(); !errors.Is(err, host.ErrReadOnly) {
		s.t.Fatalf("a producer of the former source gets %v, want ErrReadOnly", err)
	}
}

// oneTopicLog has one topic with one partition, which begins at 0 and has no consumers.
type oneTopicLog struct {
	id string

	mu      sync.Mutex
	exists  bool
	entries []host.Entry
	state   []byte
}

func (l *oneTopicLog) change(do func()) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
	return nil
}

func (l *oneTopicLog) Describe(context.Context, string) (store.TopicInfo, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.exists {
		return store.TopicInfo{}, nil
	}
	return store.TopicInfo{Exists: true, ID: l.id, Partitions: 1, StartOffsets: []int64{0}, EndOffsets: []int64{int64(len(l.entries))}}, nil
}

func (l *oneTopicLog) Read(_ context.Context, _ string, _ int, from int64, _ int) ([]host.Entry, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries[min(int(from), len(l.entries)):]), nil
}

func (l *oneTopicLog) State(context.Context, string) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state, nil
}

func (l *oneTopicLog) SaveState(_ context.Context, _ string, state []byte) error {
	return l.change(func() { l.state = state })
}

func (l *oneTopicLog) Grow(context.Context, string, int, map[string]string) error {
	return l.change(func() { l.exists = true })
}

func (l *oneTopicLog) Append(_ context.Context, _ string, _ int, entries []host.Entry, _ int64) error {
	return l.change(func() { l.entries = append(l.entries, entries...) })
}

func (l *oneTopicLog) Cut(_ context.Context, _ string, _ int, end int64) error {
	return l.change(func() { l.entries = l.entries[:end] })
}

func (*oneTopicLog) Trim(context.Context, string, int, int64) error { return errors.ErrUnsupported }

func (*oneTopicLog) LowerOffsets(context.Context, string, []int64) error { return nil }
