package scale_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// The costs of a call of a server's log. Calls don't wait for each other.
const (
	readCost = 100 * time.Microsecond
	syncCost = 5 * time.Millisecond
)

// server is the process of a site on a Copier. It copies configs and consumer offsets.
type server struct {
	*host.Copier
	site  *site
	other *server
	logs  *fakeplane.Logs
	host  *host.Host

	isCostly atomic.Bool
	// asked counts the topics and spans in its requests to the source. configs and offsets count what its tasks read.
	logCalls, asked, configs, offsets atomic.Int64
}

// Dial is not that of the site, because tasks may call a Peer concurrently.
func (s *server) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		s.site.peerCalls.Add(1)
		defer line{s}.travel(ctx, 0)()
		return host.ServePeer(ctx, s.other.site.cluster, request)
	}), nil
}

func (s *server) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }

func (s *server) Tasks() *host.Tasks {
	admin := countedAdmin{server: s}
	admin.ReadLogs = func(ctx context.Context, remote *store.Link, read func(*fakeplane.Logs)) error {
		logs, cost := s.logs, readCost
		if remote != nil {
			logs, cost = s.other.logs, s.site.w.peerTrip
		}
		if err := sleep.For(ctx, cost); err != nil {
			return err
		}

		logs.Lock()
		defer logs.Unlock()
		read(logs)
		return nil
	}
	admin.EditTopic = func(ctx context.Context, _, topic string, edit func(*fakeplane.Topic)) error {
		return s.WriteTask(ctx, topic, s.edit(topic, edit))
	}

	tasks := &host.Tasks{Offsets: admin}
	tasks.SetConfigs(admin.ReadConfigs, admin.AlterTopicConfigs)
	return tasks
}

type countedAdmin struct {
	fakeplane.Admin
	server *server
}

func (a countedAdmin) ReadConfigs(ctx context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
	a.server.configs.Add(int64(len(topics)))
	return a.Admin.ReadConfigs(ctx, remote, topics)
}

func (a countedAdmin) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	list, err := a.Admin.GroupOffsets(ctx, remote, selects)
	a.server.offsets.Add(int64(len(list)))
	return list, err
}

func (s *server) edit(topic string, do func(*fakeplane.Topic)) func() error {
	return func() error {
		return s.logs.With(topic, func(t *fakeplane.Topic) error {
			do(t)
			return nil
		})
	}
}

// countOffsets returns the number of topics whose group has committed an offset.
func (s *server) countOffsets(offset int64) int {
	s.logs.Lock()
	defer s.logs.Unlock()
	all := s.logs.OffsetsOf(func(string) bool { return true })
	return len(slices.DeleteFunc(all, func(o host.GroupOffset) bool { return o.Offset != offset }))
}

func (s *server) beforeLogCall(ctx context.Context, method, _ string) error {
	s.logCalls.Add(1)
	switch {
	case !s.isCostly.Load():
		return nil
	case method == "Describe" || method == "Read" || method == "State":
		return sleep.For(ctx, readCost)
	}
	return sleep.For(ctx, syncCost)
}

// line is the way of a server to the log of the other one.
type line struct{ reader *server }

func (l line) Describe(ctx context.Context, request host.DescribeRequest) (host.DescribeAnswer, error) {
	defer l.travel(ctx, len(request.Topics))()
	return l.reader.other.Source().Describe(ctx, request)
}

func (l line) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	defer l.travel(ctx, len(request.Spans))()
	return l.reader.other.Source().Read(ctx, request)
}

// travel waits for the way there, and its result for the way back. The call between them reports that ctx is done.
func (l line) travel(ctx context.Context, items int) (back func()) {
	l.reader.asked.Add(int64(items))
	back = func() { sleep.For(ctx, l.reader.site.w.peerTrip/2) }
	back()
	return back
}

// copiers is a world of two servers with one link. Each topic has one partition and a consumer group.
type copiers struct {
	*world
	source, destination *server
	topics              []string
}

func onCopiers(t *testing.T, test func(*testing.T, *copiers)) {
	topics := *manyTopics
	if testing.Short() || !testsize.Full() {
		topics /= 20
	}
	t.Run(fmt.Sprint(topics), func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, newCopiers(t, regions(1, topics))) })
	})
}

// newCopiers returns when west has copied the record "old" and the offset of each topic.
func newCopiers(t *testing.T, s setting) *copiers {
	w := &world{setting: setting{links: 1, topics: s.topics}, t: t} // links and mirror topics are created without delays
	w.east, w.west = &site{w: w, id: "east"}, &site{w: w, id: "west"}
	w.east.other, w.west.other = w.west, w.east
	c := &copiers{world: w, source: newServer(w.east), destination: newServer(w.west)}
	c.source.other, c.destination.other = c.destination, c.source
	servers := []*server{c.source, c.destination}

	for _, s := range servers {
		_, err := s.site.cluster.CreateLink(t.Context(), "link0", link.NewCreateRequest(
			"link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.site.other.id+":9092", "consumer.offset.sync.enable", fmt.Sprint(s == c.destination),
			"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
		), nil)
		w.must(err)
	}
	for i := range w.topics {
		topic := fmt.Sprintf("topic-%06d", i)
		c.topics = append(c.topics, topic)
		w.must(c.source.Write(t.Context(), topic, c.source.edit(topic, func(*fakeplane.Topic) { c.source.logs.Create(topic, 1) })))
		w.must(w.create("link0", topic))
	}
	c.produce(c.source, "old")

	w.setting = s
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, s := range servers {
		s.site.store.trip = w.storeTrip
		s.isCostly.Store(true)
	}
	for _, s := range servers {
		running.Go(func() {
			if err := s.host.Run(ctx, nil); err != nil {
				t.Error(err)
			}
		})
	}
	t.Cleanup(func() {
		cancel()
		running.Wait()
	})
	c.awaitRecords(c.destination, "old")
	for began := time.Now(); c.destination.countOffsets(1) < w.topics; time.Sleep(time.Second) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("%d of %d offsets are copied", c.destination.countOffsets(1), w.topics)
		}
	}
	w.awaitFirstQuestions()
	return c
}

func newServer(at *site) *server {
	s := &server{site: at, logs: &fakeplane.Logs{Cluster: at.id}}
	log := fakeplane.Stored{Logs: s.logs, Before: s.beforeLogCall}
	s.Copier = host.NewCopier(log, func(context.Context, *store.Link) (host.Source, error) { return line{s}, nil })

	var err error
	s.host, err = host.New(at.id, "host-1", at.meter(memstore.New(nil)), s, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	at.w.must(err)
	at.cluster, at.frontend = s.host.Cluster(), s.host.Cluster()
	s.Bind(at.cluster)
	return s
}

// produce appends a record to each topic, all at once, and lets the topic's group consume it.
func (c *copiers) produce(s *server, value string) {
	inParallel(min(len(c.topics), 1000), c.topics, func(topic string) {
		err := s.WriteShared(c.t.Context(), topic, s.edit(topic, func(t *fakeplane.Topic) {
			s.logs.Append(&t.Partitions[0], fakeplane.Record{Value: value})
			t.Commit(host.GroupOffset{Group: "shop", Topic: topic, Offset: t.Partitions[0].End})
		}))
		if err != nil {
			c.t.Errorf("%s rejects a record: %v", s.site.id, err)
		}
	})
}

// awaitRecords waits until all topics of a server have exactly these records.
func (c *copiers) awaitRecords(s *server, want ...string) {
	c.t.Helper()
	began := time.Now()
	for _, topic := range c.topics {
		for !slices.Equal(s.logs.Values(topic, 0), want) {
			if time.Since(began) > time.Minute {
				c.t.Fatalf("%s of %s has %q, want %q; the status has %v", topic, s.site.id, s.logs.Values(topic, 0), want, s.host.Monitor().Status().Err())
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// work has the counts of both servers, for each topic.
type work struct{ logCalls, asked, configs, offsets float64 }

func (w work) String() string {
	return fmt.Sprintf("%.1f calls of the log, %.1f items in requests to the source, %.1f reads of its configs and %.1f of its offset", w.logCalls, w.asked, w.configs, w.offsets)
}

// measureWork adds the work of the servers to the figures of a verb.
func (c *copiers) measureWork(verb func() figures) (f figures, w work) {
	count := func(sign float64) {
		add := func(sum *float64, n *atomic.Int64) { *sum += sign * float64(n.Load()) / float64(len(c.topics)) }
		for _, s := range []*server{c.source, c.destination} {
			add(&w.logCalls, &s.logCalls)
			add(&w.asked, &s.asked)
			add(&w.configs, &s.configs)
			add(&w.offsets, &s.offsets)
		}
	}

	count(-1)
	f = verb()
	count(1)
	return f, w
}

func (c *copiers) mustBeHealthy(s *server) {
	c.t.Helper()
	if status := s.host.Monitor().Status(); status.Err() != nil || status.Failed+status.TasksInError > 0 {
		c.t.Errorf("%s has %d FAILED topics, %d tasks in error, and %v", s.site.id, status.Failed, status.TasksInError, status.Err())
	}
}

func TestFailoverOfAllTopicsOnACopier(t *testing.T) {
	onCopiers(t, func(t *testing.T, c *copiers) {
		f, w := c.measureWork(func() figures { return c.stop(link.Failover, 1) })
		t.Logf("%v, %v", f, w)
		atMost(t, "until all topics are writable", f.total, 200*time.Millisecond+time.Duration(c.size())*100*time.Microsecond)
		atMost(t, "until the first topic is writable", f.first, 150*time.Millisecond)
		atMost(t, "commits for each topic", f.commits, 0.15+15/float64(c.size()))
		atMost(t, "calls of the log for each topic", w.logCalls, 6)
		atMost(t, "reads of each offset", w.offsets, 2+25*f.total.Seconds()) // all are read for each batch of topics

		c.produce(c.destination, "new")
		c.awaitRecords(c.destination, "old", "new")
		c.mustBeHealthy(c.destination)
	})
}

func TestReversalOfAllTopicsOnACopier(t *testing.T) {
	onCopiers(t, func(t *testing.T, c *copiers) {
		c.produce(c.source, "last") // so that each topic has a record and an offset to drain
		f, w := c.measureWork(func() figures { return c.reverse(1) })
		t.Logf("%v, %v", f, w)
		atMost(t, "until all topics are reversed", f.total, 3*time.Second+time.Duration(c.size())*4*time.Millisecond)
		atMost(t, "longest time in which a topic is writable nowhere", f.worstGap, 3*time.Second)
		atMost(t, "calls of the peer for each topic", f.peer, 5.5)
		atMost(t, "commits for each topic", f.commits, 0.7+100/float64(c.size()))

		// These grow with the time: while it waits for its turn, a topic is read and synced like any idle one. And each batch
		// of topics reads all offsets of both clusters, because GroupOffsets can't select topics.
		seconds := f.total.Seconds()
		atMost(t, "calls of the log for each topic", w.logCalls, 50+3*seconds)
		atMost(t, "items in requests to the source for each topic", w.asked, 20+3*seconds)
		atMost(t, "reads of each offset", w.offsets, 10+4*seconds)
		atMost(t, "reads of each topic's configs", w.configs, 12+seconds/2)

		if copied := c.destination.countOffsets(2); copied != c.size() {
			t.Errorf("%d topics have the last offset of their group, want %d", copied, c.size())
		}
		c.produce(c.destination, "new")
		c.awaitRecords(c.source, "old", "last", "new")
		c.mustBeHealthy(c.source)
		c.mustBeHealthy(c.destination)
	})
}
