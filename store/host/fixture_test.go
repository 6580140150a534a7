package host_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// site is a cluster whose data plane has no records, and does what a test tells it.
type site struct {
	fakeplane.Script
	t       testing.TB
	id      string
	backend *faultkv.Backend
	cluster *store.Cluster
	monitor host.Monitor
	other   *site
	// These are for the clusters that are opened later. topics and log may be nil.
	topics           store.Topics
	confirmsRestores bool
	log              *slog.Logger

	cuts sync.Map // the offsets of each topic whose last duty was a Truncate

	unreachable atomic.Bool  // the other cluster
	dials       atomic.Int64 // of the other cluster
	// dial replaces the connection to the other cluster.
	dial atomic.Pointer[func(store.Link) (store.Peer, error)]

	mu       sync.Mutex
	behavior map[fsm.DutyKind]func(context.Context, *host.Job) error
	calls    []string // "kind topic"
}

// newSites returns two clusters with a bidirectional link called dr, which has these configs.
func newSites(t testing.TB, configs ...string) (east, west *site) {
	east, west = newSite(t, "east"), newSite(t, "west")
	east.other, west.other = west, east
	east.createLink("dr", configs...)
	west.createLink("dr", configs...)
	return east, west
}

func newSite(t testing.TB, id string) *site {
	s := &site{t: t, id: id, backend: faultkv.New(memstore.New(nil)), behavior: map[fsm.DutyKind]func(context.Context, *host.Job) error{}}
	s.Script = fakeplane.Script{Do: s.call, Drained: []int64{7, 8}, Stopped: []int64{3, 4}, TruncatedID: "truncated-id"}
	s.cluster = s.open("host-1")
	return s
}

// open returns the cluster of a process with that name.
func (s *site) open(name string) *store.Cluster {
	s.t.Helper()
	var topics store.Topics
	if s.topics != nil {
		topics = cutTopics{s.topics, &s.cuts}
	}
	c, err := store.New(s.id, s.backend, &store.Options{Host: name, Dialer: s, Topics: topics, ConfirmRestores: s.confirmsRestores, Logger: s.log})
	s.must(err)
	return c
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) createLink(name string, configs ...string) {
	s.t.Helper()
	r := link.NewCreateRequest(append([]string{"link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id + ":9092"}, configs...)...)
	_, err := s.cluster.CreateLink(s.t.Context(), name, r, nil)
	s.must(err)
}

func (s *site) setConfig(name, value string) {
	s.t.Helper()
	_, err := s.cluster.AlterLinkConfigs(s.t.Context(), "dr", link.NewAlterConfigsRequest(link.SetConfig(name, value)), nil)
	s.must(err)
}

func (s *site) createMirrors(linkName string, topics ...string) {
	s.t.Helper()
	for _, topic := range topics {
		_, err := s.cluster.CreateMirror(s.t.Context(), linkName, &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		s.must(err)
	}
}

func numberedTopics(prefix string, n int) []string {
	topics := make([]string, n)
	for i := range topics {
		topics[i] = fmt.Sprint(prefix, i)
	}
	return topics
}

func (s *site) alter(verb link.Verb, topics ...string) {
	s.t.Helper()
	for _, topic := range topics {
		name := "dr"
		if m, err := s.cluster.FindMirror(s.t.Context(), topic); err == nil {
			name = m.Link
		}
		_, err := s.cluster.AlterMirror(s.t.Context(), name, topic, verb, nil)
		s.must(err)
	}
}

func (s *site) mirror(topic string) store.Mirror {
	s.t.Helper()
	m, err := s.cluster.FindMirror(s.t.Context(), topic)
	s.must(err)
	return m
}

func (s *site) wantStatus(want link.MirrorStatus, topics ...string) {
	s.t.Helper()
	for _, topic := range topics {
		if m := s.mirror(topic); m.Status != want {
			s.t.Fatalf("%s of %s is %s, want %s: %+v; %v", topic, s.id, m.Status, want, m.State, s.monitor.Status().Err())
		}
	}
}

// run calls Run until the test ends, or until stop is called, which returns its result.
func (s *site) run(opts host.Options) (stop func() error) {
	opts.Monitor = &s.monitor
	return startRun(s.t, s.cluster, s, &opts)
}

func startRun(t testing.TB, cluster *store.Cluster, plane host.DataPlane, opts *host.Options) (stop func() error) {
	ctx, cancel := context.WithCancel(t.Context())
	result := make(chan error, 1)
	go func() { result <- host.Run(ctx, cluster, plane, opts) }()

	stop = sync.OnceValue(func() error {
		cancel()
		return <-result
	})
	t.Cleanup(func() { stop() })
	return stop
}

// on sets what the data plane does for a kind of duty. Without it, or with nil, each succeeds at once.
func (s *site) on(kind fsm.DutyKind, do func(context.Context, *host.Job) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.behavior[kind] = do
}

// takeCalls returns the calls of the data plane since it was last called.
func (s *site) takeCalls() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	calls := s.calls
	s.calls = nil
	return calls
}

func (s *site) wantCalls(want ...string) {
	s.t.Helper()
	if got := s.takeCalls(); !slices.Equal(got, want) {
		s.t.Fatalf("the data plane of %s got the calls %q, want %q", s.id, got, want)
	}
}

func (s *site) call(ctx context.Context, job *host.Job) error {
	s.cuts.Delete(job.Duty.Topic)
	s.mu.Lock()
	s.calls = append(s.calls, string(job.Duty.Kind)+" "+job.Duty.Topic)
	do := s.behavior[job.Duty.Kind]
	s.mu.Unlock()

	if do == nil {
		job.Waker()
	} else if err := do(ctx, job); err != nil {
		return err
	}
	if job.Duty.Kind == fsm.Truncate {
		s.cuts.Store(job.Duty.Topic, job.Duty.Offsets)
	}
	return nil
}

// cutTopics are the topics of a site. A log that was truncated has its old ends again after the next duty.
type cutTopics struct {
	store.Topics
	cuts *sync.Map
}

func (c cutTopics) Topic(ctx context.Context, name string) (store.TopicInfo, error) {
	info, err := c.Topics.Topic(ctx, name)
	if offsets, ok := c.cuts.Load(name); ok {
		info.EndOffsets = slices.Clone(info.EndOffsets)
		for p, offset := range offsets.([]int64)[:min(len(info.EndOffsets), len(offsets.([]int64)))] {
			info.EndOffsets[p] = min(info.EndOffsets[p], offset)
		}
	}
	return info, err
}

func (s *site) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	s.dials.Add(1)
	if dial := s.dial.Load(); dial != nil {
		return (*dial)(l)
	}
	if s.unreachable.Load() {
		return nil, store.ErrPeerUnreachable
	}

	s.other.mu.Lock()
	defer s.other.mu.Unlock()
	return overBytes(s.other.cluster), nil
}

func (s *site) failDials(err error) {
	s.dial.Store(new(func(store.Link) (store.Peer, error) { return nil, err }))
}

// dialing is a call of the data plane that needs the other cluster, and then waits for its waker.
func (s *site) dialing(ctx context.Context, job *host.Job) error {
	job.Waker()
	_, err := s.Dial(ctx, job.Link)
	return err
}

// statuses counts the mirror topics by their stored status.
func (s *site) statuses() map[link.MirrorStatus]int {
	s.t.Helper()
	snapshot, err := s.cluster.Snapshot(s.t.Context())
	s.must(err)

	counts := map[link.MirrorStatus]int{}
	for m, err := range snapshot.Mirrors(s.t.Context()) {
		s.must(err)
		counts[m.State.Status]++
	}
	return counts
}

// wait returns after a time, or when ctx is done.
func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

func untilDone(ctx context.Context, _ *host.Job) error {
	<-ctx.Done()
	return ctx.Err()
}

func returning(err error) func(context.Context, *host.Job) error {
	return func(context.Context, *host.Job) error { return err }
}

// settle lets all work happen that does not fail.
func settle() { time.Sleep(3 * time.Second) }

var errBackendDown = errors.New("the backend is down")

// setDown lets all reads and commits fail, or succeed again. Watches go on.
func setDown(b *faultkv.Backend, down bool) {
	var err error
	if down {
		err = errBackendDown
	}
	b.Fail(faultkv.Requests, err)
}

// deliverLate delays each change of a watch by 4 seconds.
func deliverLate(_ context.Context, _ kv.Change, deliver func() bool) bool {
	time.Sleep(4 * time.Second)
	return deliver()
}
