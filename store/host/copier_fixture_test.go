package host_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// copying is a server on a Copier, under a [strictAuthorizer]. It reads the other server through its line.
type copying struct {
	*host.Copier
	operator
	t       testing.TB
	id      string
	name    string // of the process; empty means h
	logs    *fakeplane.Logs
	log     host.Log
	backend kv.Backend
	host    *host.Host
	stop    func()
	other   *copying
	line    *line
	tasks   *host.Tasks   // nil for none
	logger  *slog.Logger  // nil for none
	keys    store.Keyring // nil for none
	// wrapsCopier hides from the host that the server embeds a Copier.
	wrapsCopier bool
	// options is nil, or changes the options of the cluster.
	options func(*store.Options)
	// runOptions is nil, or has the options of Run.
	runOptions *host.Options
	// onDial is nil, or replaces the result of Dial.
	onDial func(context.Context, store.Peer) (store.Peer, error)
	// hook is nil, or is called before each call of the log.
	hook atomic.Pointer[logHook]
	// fetchJob is the job of the last Fetch.
	fetchJob atomic.Pointer[host.Job]
	// links is the cluster of the running process.
	links atomic.Pointer[store.Cluster]
	// source is the Copier of the running process.
	source atomic.Pointer[host.Copier]
}

// newCopying returns two running servers with a bidirectional link called dr. prepare may be nil, or changes the
// servers before they start.
func newCopying(t testing.TB, prepare func(east, west *copying), configs ...string) (east, west *copying) {
	east, west = &copying{id: "east"}, &copying{id: "west"}
	east.other, west.other = west, east
	for _, s := range []*copying{east, west} {
		s.t, s.backend, s.line = t, memstore.New(nil), &line{to: s.other}
		s.operator = operator{t: t, id: s.id, running: s.parts}
		s.logs = &fakeplane.Logs{Cluster: s.id}
		s.log = fakeplane.Stored{Logs: s.logs, Before: s.callHook}
	}
	if prepare != nil {
		prepare(east, west)
	}

	east.start()
	west.start()
	for _, s := range []*copying{east, west} {
		s.createBidirectional("dr", s.other.id, configs...)
	}
	return east, west
}

type logHook func(ctx context.Context, method, topic string) error

func (s *copying) setHook(hook logHook) { s.hook.Store(&hook) }

func (s *copying) callHook(ctx context.Context, method, topic string) error {
	if hook := s.hook.Load(); hook != nil && *hook != nil {
		return (*hook)(ctx, method, topic)
	}
	return nil
}

// start begins a new process on the same log and store.
func (s *copying) start() {
	s.Copier = host.NewCopier(s.log, func(context.Context, *store.Link) (host.Source, error) { return s.line, nil })
	opts := &store.Options{
		Logger: cmp.Or(s.logger, slog.New(slog.DiscardHandler)), Keyring: s.keys, StartWithoutKeys: s.keys != nil,
		Authorizer: strictAuthorizer{s.t},
	}
	if s.options != nil {
		s.options(opts)
	}
	var server host.Server = s
	if s.wrapsCopier {
		server = struct{ host.Server }{s}
	}
	h, err := host.New(s.id, cmp.Or(s.name, "h"), s.backend, server, opts)
	s.must(err)
	s.Bind(h.Cluster())
	s.host = h
	s.links.Store(h.Cluster())
	s.source.Store(s.Copier)
	s.runAgain()
}

func (s *copying) parts() (*store.Cluster, *host.Monitor) { return s.host.Cluster(), s.host.Monitor() }

// runAgain calls Run of the present process, which the other cluster may be calling meanwhile.
func (s *copying) runAgain() {
	h := s.host
	stop := runInBackground(s.t, func(ctx context.Context) error { return h.Run(ctx, s.runOptions) })
	s.stop = func() { stop() }
}

func (s *copying) Dial(ctx context.Context, _ store.Link) (store.Peer, error) {
	if s.onDial != nil {
		return s.onDial(ctx, s.other.links.Load())
	}
	return s.other.links.Load(), nil
}

func (s *copying) Fetch(ctx context.Context, job *host.Job) error {
	s.fetchJob.Store(job)
	return s.Copier.Fetch(ctx, job)
}

func (s *copying) GroupActive(ctx context.Context, job *host.Job) (bool, error) {
	return false, s.callHook(ctx, "GroupActive", job.Mirror.Topic)
}

func (s *copying) Tasks() *host.Tasks {
	return cmp.Or(s.tasks, &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}})
}

// edit returns a function that changes a topic behind the Copier's back, unless the Copier calls it.
func (s *copying) edit(topic string, change func(*fakeplane.Topic)) func() error {
	return func() error {
		return s.logs.With(topic, func(t *fakeplane.Topic) error {
			change(t)
			return nil
		})
	}
}

// tryProduce appends records, and creates what is missing. A text with "=" has a key before it.
func (s *copying) tryProduce(topic string, partition int, records ...string) error {
	return s.Write(s.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) {
		s.logs.Create(topic, partition+1)
		for _, text := range records {
			r := fakeplane.Record{Value: text}
			if key, value, ok := strings.Cut(text, "="); ok {
				r = fakeplane.Record{Key: key, Value: text, Tombstone: value == ""}
			}
			s.logs.Append(&t.Partitions[partition], r)
		}
	}))
}

func (s *copying) produce(topic string, partition int, records ...string) {
	s.t.Helper()
	s.must(s.tryProduce(topic, partition, records...))
}

// fill appends records whose entries have a size.
func (s *copying) fill(topic string, partition, records, size int) {
	s.t.Helper()
	overhead := len(new(fakeplane.Record).Entry().Data)
	s.produce(topic, partition, slices.Repeat([]string{strings.Repeat("x", size-overhead)}, records)...)
}

// change is a request of a client that changes a topic.
func (s *copying) change(topic string, do func(*fakeplane.Topic)) {
	s.t.Helper()
	s.must(s.Write(s.t.Context(), topic, s.edit(topic, do)))
}

func (s *copying) compact(topic string) {
	s.t.Helper()
	s.must(s.Compact(s.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) { t.Partitions[0].Compact() })))
}

func (s *copying) end(topic string, partition int) (end int64) {
	s.must(s.edit(topic, func(t *fakeplane.Topic) {
		if partition < len(t.Partitions) {
			end = t.Partitions[partition].End
		}
	})())
	return end
}

// await returns how long it took until a condition held, which it checks every 10 ms.
func (s *copying) await(what string, limit time.Duration, holds func() bool) time.Duration {
	s.t.Helper()
	began := time.Now()
	for ; !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > limit {
			s.t.Fatalf("%s: not within %v; the health of %s is %v", what, limit, s.id, s.health())
		}
	}
	return time.Since(began)
}

func (s *copying) awaitEnd(topic string, partition int, end int64, limit time.Duration) time.Duration {
	s.t.Helper()
	return s.await(fmt.Sprintf("partition %d of %s ends at %d", partition, topic, end), limit, func() bool { return s.end(topic, partition) == end })
}

func (s *copying) awaitStatus(topic string, status link.MirrorStatus, limit time.Duration) {
	s.t.Helper()
	s.await(fmt.Sprintf("%s is %s", topic, status), limit, func() bool { return s.mirror(topic).Status == status })
}

func (s *copying) wantValues(topic string, want ...string) {
	s.t.Helper()
	if got := s.logs.Values(topic, 0); !slices.Equal(got, want) {
		s.t.Fatalf("%s of %s has %q, want %q", topic, s.id, got, want)
	}
}

// line is a network to another server, with Kafka's kind of quota. Set its fields before the servers start.
type line struct {
	to *copying
	// delay is how long an answer is under way, beside the time for its bytes. All answers share bytesPerSecond.
	delay          time.Duration
	bytesPerSecond int
	// quota is in bytes per second. An answer that would exceed it within ten seconds is empty and throttled.
	quota int
	// onDescribe and onRead may be nil, or replace a call. They call next for the true answer.
	onDescribe func(ctx context.Context, request host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error)
	onRead     func(ctx context.Context, request host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error)

	describes, reads, bytes atomic.Int64
	// reading is the number of reads under way, and mostReading its greatest value.
	reading, mostReading atomic.Int64

	mu        sync.Mutex
	transfers int
	sent      []sentBytes
}

type sentBytes struct {
	at   time.Time
	size int
}

func (l *line) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	l.describes.Add(1)
	next := func() (host.DescribeAnswer, error) {
		answer, err := l.to.source.Load().Source().Describe(ctx, request)
		if err != nil {
			return answer, err
		}
		return answer, wait(ctx, l.delay)
	}
	if l.onDescribe != nil {
		return l.onDescribe(ctx, request, next)
	}
	return next()
}

func (l *line) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	l.reads.Add(1)
	l.mostReading.Store(max(l.mostReading.Load(), l.reading.Add(1)))
	defer l.reading.Add(-1)

	next := func() (host.ReadAnswer, error) {
		if l.quota > 0 {
			request.MaxBytes = min(request.MaxBytes, quotaSeconds*l.quota)
		}
		answer, err := l.to.source.Load().Source().Read(ctx, request)
		if err != nil {
			return answer, err
		}

		size := 0
		for _, c := range answer.Chunks {
			for _, e := range c.Entries {
				size += len(e.Data)
			}
		}
		if throttle := l.charge(size); throttle > 0 {
			answer, size = host.ReadAnswer{Throttle: throttle}, 0
		}
		return answer, l.transfer(ctx, size)
	}
	if l.onRead != nil {
		return l.onRead(ctx, request, next)
	}
	return next()
}

// quotaSeconds is the time over which a quota is averaged.
const quotaSeconds = 10

// charge counts an answer for the quota, or returns for how long it would exceed it.
func (l *line) charge(size int) (throttle time.Duration) {
	if l.quota == 0 || size == 0 {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()

	l.sent = slices.DeleteFunc(l.sent, func(s sentBytes) bool { return time.Since(s.at) >= quotaSeconds*time.Second })
	excess := size - quotaSeconds*l.quota
	for _, s := range l.sent {
		excess += s.size
	}
	if excess > 0 {
		return max(time.Duration(excess)*time.Second/time.Duration(l.quota), time.Millisecond)
	}
	l.sent = append(l.sent, sentBytes{time.Now(), size})
	return 0
}

// transfer waits for an answer. The transfers under way have equal shares of the line.
func (l *line) transfer(ctx context.Context, size int) error {
	sharers := func(change int) int {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.transfers += change
		return l.transfers
	}

	if l.bytesPerSecond == 0 {
		l.bytes.Add(int64(size))
	} else if size > 0 {
		sharers(1)
		defer sharers(-1)
		for size > 0 {
			speed := l.bytesPerSecond / sharers(0)
			part := min(size, speed/20)
			if err := wait(ctx, time.Duration(part)*time.Second/time.Duration(speed)); err != nil {
				return err
			}
			l.bytes.Add(int64(part))
			size -= part
		}
	}
	return wait(ctx, l.delay)
}
