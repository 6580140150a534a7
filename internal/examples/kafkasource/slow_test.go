package kafkasource_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// slowSource is a fake cluster with the topic orders behind a line, in virtual time.
type slowSource struct {
	t       *testing.T
	fake    *kfake.Cluster
	network kfake.VirtualNetwork
	// far uses the line, and near does not.
	far, near *kafkasource.Cluster

	// bytesPerSecond is shared by all answers; 0 means no limit. crossed counts their bytes.
	bytesPerSecond, crossed atomic.Int64
	mu                      sync.Mutex
	freeAt                  time.Time
}

func withSlowSource(t *testing.T, partitions int32, test func(*testing.T, *slowSource)) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for the answers under way
		s := &slowSource{t: t}
		s.fake = newFake(t, kfake.SeedTopics(partitions, "orders"), kfake.ListenFn(s.network.Listen))
		s.near = s.producer()
		s.far = connect(t, s.fake, kgo.RequestTimeoutOverhead(30*time.Second), kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := s.network.DialContext(ctx, network, address)
			return &slowConn{Conn: conn, of: s}, err
		}))
		test(t, s)
	})
}

func (s *slowSource) producer(opts ...kgo.Opt) *kafkasource.Cluster {
	return connect(s.t, s.fake, append(opts, kgo.Dialer(s.network.DialContext), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
}

// put appends a batch with one record to each of the first partitions.
func (s *slowSource) put(partitions int32, size int) {
	for p := range partitions {
		must(s.t, s.near.Client.ProduceSync(s.t.Context(), &kgo.Record{Topic: "orders", Partition: p, Value: make([]byte, size)}).FirstErr())
	}
}

// slowConn has a round trip of 200 ms.
type slowConn struct {
	net.Conn
	of      *slowSource
	isAsked atomic.Bool
}

func (c *slowConn) Write(data []byte) (int, error) {
	c.isAsked.Store(true)
	return c.Conn.Write(data)
}

func (c *slowConn) Read(data []byte) (int, error) {
	n, err := c.Conn.Read(data[:min(len(data), 8<<10)])
	if c.isAsked.Swap(false) {
		time.Sleep(200 * time.Millisecond)
	}

	s := c.of
	s.crossed.Add(int64(n))
	if speed := s.bytesPerSecond.Load(); speed > 0 {
		s.mu.Lock()
		wait := max(time.Until(s.freeAt), 0) + time.Duration(n)*time.Second/time.Duration(speed)
		s.freeAt = time.Now().Add(wait)
		s.mu.Unlock()
		time.Sleep(wait)
	}
	return n, err
}

// slowMirror is a server that mirrors a slowSource.
type slowMirror struct {
	t    *testing.T
	log  recordLog
	host *host.Host
	stop func()
}

func (s *slowSource) mirrored(configs ...string) *slowMirror {
	t, m, pool := s.t, &slowMirror{t: s.t}, &kafkasource.Pool{}
	request := link.NewCreateRequest(append(configs, "bootstrap.servers", s.fake.ListenAddrs()[0])...)
	request.SourceClusterID = "east"
	pool.Use(&store.Link{Configs: request.Configs}, s.far)

	server := recordServer{host.NewCopier(&m.log, pool.Records), pool}
	var err error
	m.host, err = host.New("west", "one", memstore.New(nil), server, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	server.Bind(m.host.Cluster())
	_, err = m.host.Cluster().CreateLink(t.Context(), "in", request, nil)
	must(t, err)
	_, err = m.host.Cluster().CreateMirror(t.Context(), "in", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	must(t, err)
	m.run()
	return m
}

func (m *slowMirror) run() {
	ctx, cancel := context.WithCancel(m.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := m.host.Run(ctx, nil); err != nil {
			m.t.Error(err)
		}
	})
	m.stop = func() {
		cancel()
		running.Wait()
	}
	m.t.Cleanup(m.stop)
}

func (m *slowMirror) awaitRecords(want int, limit time.Duration) {
	m.t.Helper()
	for began, got := time.Now(), 0; got != want; time.Sleep(time.Second) {
		if time.Since(began) > limit {
			m.t.Fatalf("%d of %d records after %v; the health is %v", got, want, limit, m.host.Monitor().Status().Err())
		}
		got = 0
		m.log.Each(func(_ string, t *memlog.Topic) {
			for _, p := range t.Partitions {
				got += len(p.Records)
			}
		})
	}
}

// The last batches of all partitions need 90 seconds.
func TestRestartOverSlowLine(t *testing.T) {
	withSlowSource(t, 40, func(_ *testing.T, s *slowSource) {
		s.put(40, 900_000)
		s.bytesPerSecond.Store(400_000)
		m := s.mirrored()
		m.awaitRecords(40, 5*time.Minute)

		m.stop()
		s.put(1, 10)
		m.run()
		m.awaitRecords(41, 3*time.Minute)
	})
}

func TestTimestampStartOverSlowLine(t *testing.T) {
	for name, c := range map[string]struct {
		partitions     int32
		batches, size  int
		bytesPerSecond int64
	}{
		"large batches":         {50, 1, 900_000, 2_000_000},
		"small batches":         {40, 20, 15_000, 200_000},
		"a batch of 20 seconds": {2, 1, 900_000, 45_000},
	} {
		t.Run(name, func(t *testing.T) {
			withSlowSource(t, c.partitions, func(_ *testing.T, s *slowSource) {
				s.put(c.partitions, 10)
				time.Sleep(time.Minute)
				spec := time.Now().UTC().Format("2006-01-02T15:04:05.000")
				for range c.batches {
					s.put(c.partitions, c.size)
				}
				s.bytesPerSecond.Store(c.bytesPerSecond)
				s.mirrored("mirror.start.offset.spec", spec).awaitRecords(int(c.partitions)*c.batches, 3*time.Minute)
			})
		})
	}
}

// describeSince makes one description with the default of request.timeout.ms.
func (s *slowSource) describeSince(since time.Time) host.SourceTopic {
	ctx, cancel := context.WithTimeout(s.t.Context(), 30*time.Second)
	defer cancel()
	answer, err := s.far.Source(kafkasource.Committed).Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{{Name: "orders", Since: since}}})
	must(s.t, err)
	return answer.Topics["orders"]
}

// A transaction has its first record at offset 1, 400 kB before the timestamp, and its second one 200 kB after it.
func TestASlowSearchKeepsATransactionWhole(t *testing.T) {
	withSlowSource(t, 1, func(t *testing.T, s *slowSource) {
		producer := s.producer(kgo.TransactionalID("t"))
		s.put(1, 10)
		must(t, producer.Client.BeginTransaction())
		produce(t, producer, 0, "first")
		var since time.Time
		for i := range 60 {
			if i == 40 {
				time.Sleep(time.Second)
				since = time.Now()
			}
			s.put(1, 10_000)
		}
		produce(t, producer, 0, "second")
		must(t, producer.Client.EndTransaction(t.Context(), kgo.TryCommit))
		s.bytesPerSecond.Store(10_000)

		search := func(when string, least, most int) {
			var got host.SourceTopic
			calls := 0
			for ; !got.Exists && calls < most; calls++ {
				got = s.describeSince(since)
			}
			if !slices.Equal(got.OffsetsSince, []int64{1}) || calls < least {
				t.Errorf("%s: %d descriptions give %+v, want the offset 1 after %d to %d", when, calls, got, least, most)
			}
		}
		search("at first", 3, 6)
		search("again", 1, 1)
		s.fake.ShufflePartitionLeaders()
		search("in another epoch", 3, 6)
	})
}

func TestASearchNamesTheLimitThatABatchMisses(t *testing.T) {
	withSlowSource(t, 1, func(t *testing.T, s *slowSource) {
		s.put(1, 10)
		time.Sleep(time.Second)
		since := time.Now()
		s.put(1, 900_000)
		s.bytesPerSecond.Store(20_000)
		if got := s.describeSince(since); !strings.Contains(got.Reason.ErrorMessage, "request.timeout.ms") {
			t.Errorf("the topic is %+v", got)
		}
	})
}

// The offsets of all topics need longer than one description may.
func TestASlowDescriptionAnswersSomeTopics(t *testing.T) {
	withSlowSource(t, 1, func(t *testing.T, s *slowSource) {
		var left []string
		for i := range 8 {
			left = append(left, fmt.Sprint("wide-", i))
			must(t, s.fake.CreateTopic(left[i], 1000, nil))
		}
		s.bytesPerSecond.Store(45_000)

		for calls := 0; len(left) > 0; calls++ {
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			topics := describeAll(ctx, t, s.far, false, left...)
			cancel()
			left = slices.DeleteFunc(left, func(name string) bool { return topics[name].Exists && slices.Min(topics[name].EndOffsets) == 0 })
			if calls == 4 {
				t.Fatalf("%q are not described", left)
			}
		}
	})
}

// tier gives the source three records, and makes it answer like Kafka 3.7 if a read of the first two needs 300 ms: without
// records and without an error, unless the fetch may wait that long.
func (s *slowSource) tier() {
	for range 3 {
		s.put(1, 10)
	}
	s.fake.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.fake.KeepControl()
		request := r.(*kmsg.FetchRequest)
		if request.MaxWaitMillis >= 300 || len(request.Topics) == 0 || request.Topics[0].Partitions[0].FetchOffset >= 2 {
			return nil, nil, false
		}
		answer, p := request.ResponseKind().(*kmsg.FetchResponse), kmsg.NewFetchResponseTopicPartition()
		p.HighWatermark, p.LastStableOffset, p.LogStartOffset = 3, 3, 0
		answer.Topics = []kmsg.FetchResponseTopic{{Topic: "orders", TopicID: request.Topics[0].TopicID, Partitions: []kmsg.FetchResponseTopicPartition{p}}}
		return answer, nil, true
	})
}

func TestTieredSourceIsRead(t *testing.T) {
	withSlowSource(t, 1, func(_ *testing.T, s *slowSource) {
		s.tier()
		s.mirrored().awaitRecords(3, 2*time.Minute)
	})
}

func TestRangesOfATieredSourceAreRead(t *testing.T) {
	withSlowSource(t, 1, func(t *testing.T, s *slowSource) {
		s.tier()
		must(t, s.far.ReadRanges(t.Context(), kafkasource.Committed, describe(t, s.far), []kafkasource.Range{{Until: 3}},
			func(kafkasource.Range, *host.Chunk) error { return nil }))
	})
}

func TestTooShortAWaitForTieredStorageIsNamed(t *testing.T) {
	withSlowSource(t, 1, func(t *testing.T, s *slowSource) {
		s.tier()
		m := s.mirrored("replica.fetch.wait.max.ms", "200")
		time.Sleep(time.Minute)
		got, err := m.host.Cluster().GetMirror(t.Context(), "in", "orders")
		if !strings.Contains(got.Reason.ErrorMessage, "with tiered storage, raise replica.fetch.wait.max.ms") || err != nil {
			t.Errorf("the reason is %q: %v", got.Reason.ErrorMessage, err)
		}
	})
}

func TestOneUnreachableLeaderIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for the answers under way
		s := &slowSource{t: t}
		s.fake = newFake(t, kfake.NumBrokers(2), kfake.Ports(9092, 9093), kfake.SeedTopics(2, "orders"), kfake.ListenFn(s.network.Listen))
		for p := range int32(2) {
			must(t, s.fake.MoveTopicPartition("orders", p, p))
		}
		s.near = s.producer()
		s.put(2, 10)
		closed := s.fake.ListenAddrs()[1]
		s.far = connect(t, s.fake, kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == closed {
				return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
			}
			return s.network.DialContext(ctx, network, address)
		}))

		m := s.mirrored()
		m.awaitRecords(1, time.Minute)
		wantAddress := func() {
			time.Sleep(time.Minute)
			mirror, err := m.host.Cluster().GetMirror(t.Context(), "in", "orders")
			must(t, err)
			if got := mirror.Reason.ErrorMessage; !strings.Contains(got, "partition 1") || !strings.Contains(got, closed) {
				t.Errorf("the topic is %s with the reason %q, want partition 1 and %s", mirror.Status, got, closed)
			}
		}
		wantAddress()
		_, err := m.host.Cluster().AlterMirror(t.Context(), "in", "orders", link.Promote, nil)
		must(t, err)
		wantAddress()
	})
}
