package progress

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// chainServer is one cluster of a [relay] or a [pair]: a single process on a Copier, whose logs have Kafka's retention and
// cleaner.
type chainServer struct {
	t       *testing.T
	id      string
	all     map[string]*chainServer
	logs    *fakeplane.Logs
	backend *faultkv.Backend
	process atomic.Pointer[chainProcess] // the last one, also if it has ended

	// Set these before the first start. roundTrip is the time of a request for records or descriptions. The last three
	// may be nil. onDrain is called before each Drain, and again after one that has succeeded. onStored gets each version of a
	// mirror topic that a running process stores.
	log       host.Log
	roundTrip time.Duration
	offsets   host.OffsetAdmin
	onDrain   func(topic string, hasReturned bool)
	onStored  func(*store.Mirror)

	// These are faults of the cluster as a source.
	isCutOff, closesConnections, isSlow, hasNewReplicas atomic.Bool

	// cleaning has the topics for which a call of Compact is under way.
	cleaning sync.Map

	// The lock of the logs guards these. unreplicated has the records beyond the high watermark of partition 0, by topic.
	unreplicated map[string][]fakeplane.Record
	// cleaned has when the cleaner first met each tombstone.
	cleaned map[string]time.Time
}

type chainProcess struct {
	*host.Copier
	server *chainServer
	host   *host.Host
	ctx    context.Context // it ends with the process
	stop   func()
}

func newChainServer(t *testing.T, id string, all map[string]*chainServer) *chainServer {
	s := &chainServer{t: t, id: id, all: all, backend: faultkv.New(memstore.New(nil)), unreplicated: map[string][]fakeplane.Record{}, cleaned: map[string]time.Time{}}
	s.logs = &fakeplane.Logs{Cluster: id, Describe: func(t *fakeplane.Topic, info *store.TopicInfo) {
		info.Compacted, info.TombstoneRetention = strings.Contains(t.Configs["cleanup.policy"], "compact"), millisOf(t.Configs["delete.retention.ms"])
	}}
	s.log = fakeplane.Stored{Logs: s.logs}
	all[id] = s
	return s
}

func millisOf(config string) time.Duration {
	d, _ := time.ParseDuration(config + "ms") // an absent config is unknown
	return d
}

func (s *chainServer) start() {
	logger := slog.New(slog.DiscardHandler)
	if *logRuns {
		logger = slog.New(slog.NewTextHandler(os.Stderr, nil)).With("server", s.id)
	}

	p := &chainProcess{server: s}
	p.Copier = host.NewCopier(s.log, func(_ context.Context, l *store.Link) (host.Source, error) { return chainSource{s.other(l)}, nil })
	var err error
	if p.host, err = host.New(s.id, "h", s.backend, p, &store.Options{Logger: logger}); err != nil {
		s.t.Fatal(err)
	}
	p.Bind(p.host.Cluster())

	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	if s.onStored != nil {
		snapshot, err := p.host.Cluster().Snapshot(ctx)
		if err != nil {
			s.t.Fatal(err)
		}
		running.Go(func() { s.watch(ctx, p.host.Cluster(), snapshot.Revision) })
	}
	running.Go(func() { _ = p.host.Run(ctx, nil) }) // the checks notice a host that has ended
	p.ctx = ctx
	p.stop = func() {
		cancel()
		running.Wait()
	}
	s.process.Store(p)
}

func (s *chainServer) watch(ctx context.Context, cluster *store.Cluster, from kv.Revision) {
	for event, err := range cluster.Watch(ctx, from) {
		if err != nil {
			s.t.Error(err)
		} else if event.NewMirror != nil {
			s.onStored(event.NewMirror)
		}
	}
}

// crash ends the process without a last write.
func (s *chainServer) crash() {
	s.backend.Fail(faultkv.Commit, errors.New("the process has crashed"))
	s.process.Load().stop()
	s.backend.Fail(faultkv.Commit, nil)
}

func (s *chainServer) cluster() *store.Cluster { return s.process.Load().host.Cluster() }

func (s *chainServer) health() error { return s.process.Load().host.Monitor().Status().Err() }

func (s *chainServer) other(l *store.Link) *chainServer {
	id, _, _ := strings.Cut(l.Value("bootstrap.servers"), ":")
	return s.all[id]
}

func (s *chainServer) fault() error {
	switch {
	case s.isCutOff.Load():
		return store.ErrPeerUnreachable
	case s.closesConnections.Load():
		return io.EOF
	}
	return nil
}

func (p *chainProcess) Dial(_ context.Context, l store.Link) (store.Peer, error) {
	other := p.server.other(&l)
	if other.isCutOff.Load() {
		return nil, store.ErrPeerUnreachable
	}
	return remotePeer{other.cluster()}, nil
}

// remotePeer is a cluster behind a network: a caller can give up a request for which that cluster's log hangs.
type remotePeer struct{ store.Peer }

func (p remotePeer) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	return awaitRemote(ctx, func() (store.PeerTopic, error) { return p.Peer.PeerTopic(ctx, id, topic) })
}

func (p remotePeer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	return awaitRemote(ctx, func() (store.PeerReply, error) { return p.Peer.Inbound(ctx, r) })
}

func awaitRemote[T any](ctx context.Context, call func() (T, error)) (none T, _ error) {
	var answer T
	failed := make(chan error, 1)
	go func() {
		var err error
		answer, err = call()
		failed <- err
	}()

	select {
	case err := <-failed:
		return answer, err
	case <-ctx.Done():
		return none, ctx.Err()
	}
}

func (p *chainProcess) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	if p.server.onDrain == nil {
		return p.Copier.Drain(ctx, job)
	}

	p.server.onDrain(job.Mirror.Topic, false)
	ends, err := p.Copier.Drain(ctx, job)
	if err == nil {
		p.server.onDrain(job.Mirror.Topic, true)
	}
	return ends, err
}

func (p *chainProcess) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

func (p *chainProcess) Tasks() *host.Tasks {
	read := func(_ context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
		of := p.server
		if remote != nil {
			of = of.other(remote)
			if err := of.fault(); err != nil {
				return nil, err
			}
		}

		of.logs.Lock()
		defer of.logs.Unlock()
		all := map[string]host.TopicConfigs{}
		for name, configs := range of.logs.ConfigsOf(topics) {
			all[name] = host.TopicConfigs{Set: configs}
		}
		return all, nil
	}
	alter := func(_ context.Context, changes map[string]map[string]*string) error {
		p.server.logs.Lock()
		defer p.server.logs.Unlock()
		for name, configs := range changes {
			p.server.logs.Named(name).AlterConfigs(configs)
		}
		return nil
	}

	tasks := &host.Tasks{Offsets: p.server.offsets}
	tasks.SetConfigs(read, alter)
	return tasks
}

// chainSource reads a server with its faults.
type chainSource struct{ *chainServer }

func (s chainSource) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	if err := s.fault(); err != nil {
		return host.DescribeAnswer{}, err
	}
	time.Sleep(s.roundTrip / 2)
	defer time.Sleep(s.roundTrip / 2)
	p := s.process.Load()
	answer, err := p.Source().Describe(ctx, request)
	if p != s.process.Load() {
		return host.DescribeAnswer{}, store.ErrPeerUnreachable
	}

	s.logs.Lock()
	defer s.logs.Unlock()
	for name, topic := range maps.Clone(answer.Topics) {
		topic.LeaderEnds = slices.Clone(topic.EndOffsets)
		if topic.Exists {
			topic.LeaderEnds[0] = s.logs.Named(name).Partitions[0].End + int64(len(s.unreplicated[name]))
		}
		for p, e := range topic.Epochs {
			if e.Epoch > 0 && topic.Compacted && s.hasNewReplicas.Load() {
				topic.Epochs[p].Epoch--
			}
		}
		answer.Topics[name] = topic
	}
	return answer, err
}

func (s chainSource) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	if s.isSlow.Load() {
		request.MaxBytes = 1
		select {
		case <-ctx.Done():
		case <-time.After(3 * time.Second):
		}
	}
	time.Sleep(s.roundTrip / 2)
	defer time.Sleep(s.roundTrip / 2)
	p := s.process.Load()
	answer, err := p.Source().Read(ctx, request)
	if p != s.process.Load() { // its connections end with a process, and it knows nothing of its successor's epochs
		return host.ReadAnswer{}, store.ErrPeerUnreachable
	}
	return answer, errors.Join(err, s.fault())
}

// write changes a topic as a client does. It does nothing to a mirror topic.
func (s *chainServer) write(topic string, change func(*fakeplane.Topic)) {
	err := s.process.Load().Write(s.t.Context(), topic, s.edit(topic, change))
	if err != nil && !errors.Is(err, host.ErrReadOnly) {
		s.t.Fatal(err)
	}
}

func (s *chainServer) edit(topic string, change func(*fakeplane.Topic)) func() error {
	return func() error {
		return s.logs.With(topic, func(t *fakeplane.Topic) error {
			change(t)
			return nil
		})
	}
}

// beginCompaction runs compact in the background, unless the last one is still under way. The cleaning of a mirror topic can
// wait for its source, which must neither stop the producers nor lengthen a fault.
func (s *chainServer) beginCompaction(topic string) {
	if _, isBusy := s.cleaning.LoadOrStore(topic, true); isBusy {
		return
	}
	go func() {
		defer s.cleaning.Delete(topic)
		s.compact(topic)
	}()
	synctest.Wait()
}

// compact removes replaced records, and tombstones that it has first met delete.retention.ms ago.
func (s *chainServer) compact(topic string) {
	err := s.process.Load().Compact(s.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) {
		for n := range t.Partitions {
			p := &t.Partitions[n]
			last := map[string]int64{}
			for _, r := range p.Records {
				last[r.Key] = r.Offset
				if _, known := s.cleaned[r.Value]; r.Tombstone && !known {
					s.cleaned[r.Value] = time.Now()
				}
			}
			p.Records = slices.DeleteFunc(slices.Clone(p.Records), func(r fakeplane.Record) bool {
				return last[r.Key] != r.Offset || r.Tombstone && time.Since(s.cleaned[r.Value]) > millisOf(t.Configs["delete.retention.ms"])
			})
		}
	}))
	if err != nil && s.t.Context().Err() == nil {
		s.t.Error(err)
	}
}

// expire raises the starts of a topic, unless it follows those of its source.
func (s *chainServer) expire(topic string, startOf func(partition int, p *fakeplane.Partition) int64) {
	err := s.process.Load().Expire(s.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) {
		for n := range t.Partitions {
			p := &t.Partitions[n]
			p.Trim(min(startOf(n, p), p.End))
		}
	}))
	if err != nil {
		s.t.Fatal(err)
	}
}
