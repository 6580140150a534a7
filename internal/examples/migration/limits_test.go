package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The tests in this file are about sources whose network or quota is the limit. Those that need no quota run on a fake
// broker at a quick size, and on Apache Kafka at the full one.

// limitedSource is one broker behind a network.
type limitedSource struct {
	*network
	t      testing.TB
	client *kgo.Client
	isFull bool
}

func newLimitedSource(t testing.TB, n *network, isFull bool) *limitedSource {
	bypass := kgo.Dialer(func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, network, n.broker)
	})
	client, err := kgo.NewClient(kgo.SeedBrokers(n.broker), bypass, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ClientID("producer"),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(-1), kgo.MetadataMinAge(50*time.Millisecond))
	must(t, err)
	t.Cleanup(client.Close)
	return &limitedSource{network: n, t: t, client: client, isFull: isFull}
}

func pick[T any](s *limitedSource, quick, full T) T {
	if s.isFull {
		return full
	}
	return quick
}

// create creates topics, and returns when they have leaders.
func (s *limitedSource) create(partitions int32, topics ...string) {
	s.t.Helper()
	s.createWith(nil, partitions, topics...)
}

// createWith is create for topics with configs.
func (s *limitedSource) createWith(configs map[string]*string, partitions int32, topics ...string) {
	s.t.Helper()
	admin := kadm.NewClient(s.client)
	admin.SetTimeoutMillis(120_000)
	for some := range slices.Chunk(topics, 200) {
		created, err := admin.CreateTopics(s.t.Context(), partitions, 1, configs, some...)
		must(s.t, err)
		must(s.t, created.Error())
		await(s.t, func() bool {
			ends, err := admin.ListEndOffsets(kadm.WithAuthorizedOps(s.t.Context()), some...) // that option avoids the cache
			return err == nil && ends.Error() == nil
		}, func() string { return "the topics get no leader" })
	}
}

func numbered(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint(prefix, "-", i))
	}
	return names
}

// put appends batches of random records to a partition.
func (s *limitedSource) put(topic string, partition int32, batches, recordsPerBatch, size int) {
	s.t.Helper()
	value := make([]byte, size)
	rand.Read(value)
	for range batches {
		records := make([]*kgo.Record, recordsPerBatch)
		for i := range records {
			records[i] = &kgo.Record{Topic: topic, Partition: partition, Value: value}
		}
		must(s.t, s.client.ProduceSync(s.t.Context(), records...).FirstErr())
	}
}

// putInEach appends a small record to each topic.
func (s *limitedSource) putInEach(topics []string) {
	s.t.Helper()
	var records []*kgo.Record
	for _, topic := range topics {
		records = append(records, &kgo.Record{Topic: topic, Value: []byte("v")})
	}
	must(s.t, s.client.ProduceSync(s.t.Context(), records...).FirstErr())
}

// keepProducing appends a record after each pause, until stop is called.
func (s *limitedSource) keepProducing(topic string, size int, pause time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	go func() {
		for sleep.For(ctx, pause) == nil {
			s.client.Produce(s.t.Context(), &kgo.Record{Topic: topic, Value: make([]byte, size)}, nil)
		}
	}()
	return cancel
}

// setQuota limits a client id, and waits until the broker knows that.
func (s *limitedSource) setQuota(clientID, key string, value float64) {
	s.t.Helper()
	admin := kadm.NewClient(s.client)
	altered, err := admin.AlterClientQuotas(s.t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &clientID}}, Ops: []kadm.AlterClientQuotaOp{{Key: key, Value: value}},
	}})
	must(s.t, err)
	must(s.t, altered[0].Err)
	await(s.t, func() bool {
		quotas, err := admin.DescribeClientQuotas(s.t.Context(), true, []kadm.DescribeClientQuotaComponent{{Type: "client-id", MatchName: &clientID}})
		return err == nil && len(quotas) > 0
	}, func() string { return "the quota is not set" })
}

// mirrored returns a server that mirrors topics through the network.
func (s *limitedSource) mirrored(topics []string, configs ...string) *destination {
	s.t.Helper()
	d := newDestination(s.t, s.address(), slog.LevelError, configs...)
	for _, topic := range topics {
		d.mirror(topic)
	}
	return d
}

// end returns the end of a partition, or 0 if it is missing.
func (d *destination) end(topic string, partition int) int64 {
	if ends := d.log(topic).EndOffsets; partition < len(ends) {
		return ends[partition]
	}
	return 0
}

// within fails the test unless holds becomes true in a time. A slow machine does not matter where the network is the limit.
func (d *destination) within(limit time.Duration, topic string, holds func() bool) {
	d.t.Helper()
	for began := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > limit {
			d.t.Fatalf("after %v, %s ends at %v; health: %v; the API shows %s", limit, topic, d.log(topic).EndOffsets, d.host.Monitor().Status().Err(), d.shown(topic))
		}
	}
}

var limitedTests = map[string]func(*testing.T, *limitedSource){
	"SLOW":     testBacklogOverSlowNetwork,
	"TURNS":    testBacklogStarvesNoPartition,
	"IDLE":     testIdleTopicsSendFewRequests,
	"PATIENCE": testPatienceEndsAStall,
	"EARLY":    testStallBeforeTheLogHasACause,
	"MANY":     testCommandWithManyTopics,
	"COMPARED": testComparisonOverSlowNetwork,
}

func TestLimitedSources(t *testing.T) {
	t.Parallel()
	for name, test := range limitedTests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newNetwork(t, 0)
			fake, err := kfake.NewCluster(kfake.NumBrokers(1), n.toFake())
			must(t, err)
			t.Cleanup(fake.Close)
			test(t, newLimitedSource(t, n, false))
		})
	}
}

func TestDeepKafkaLimitedSources(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	tests := map[string]func(*testing.T, *limitedSource){
		"QUOTA": testQuotaStarvesNoBacklog, "TINY_QUOTA": testQuotaStallHasAReason, "RESTART": testRestartUnderAQuota, "SINCE": testTimestampUnderAQuota,
	}
	networks := map[string]*network{}
	maps.Copy(tests, limitedTests)
	for name := range tests {
		networks[name] = newNetwork(t, 0)
	}
	newKafkaBehind(t, networks)

	// These mostly wait, so they don't take one of the few places for parallel tests.
	var running sync.WaitGroup
	for name, test := range tests {
		running.Go(func() {
			t.Run(name, func(t *testing.T) { test(t, newLimitedSource(t, networks[name], true)) })
		})
	}
	running.Wait()
}

// The backlog is larger than what crosses the network within the timeout of a request, or within ten seconds.
func testBacklogOverSlowNetwork(t *testing.T, s *limitedSource) {
	records, size := pick(s, 24, 36), pick(s, 100_000, 500_000)
	s.create(1, "slow")
	s.put("slow", 0, records, 1, size)
	s.bytesPerSecond.Store(1_000_000)
	d := s.mirrored([]string{"slow"}, "replica.socket.timeout.ms", pick(s, "2000", "30000"))

	d.within(time.Minute, "slow", func() bool { return d.end("slow", 0) == int64(records) })
	if crossed := s.answerBytes.Load(); crossed > int64(2*records*size) {
		t.Errorf("%d bytes have crossed the network for %d", crossed, records*size)
	}
}

func testBacklogStarvesNoPartition(t *testing.T, s *limitedSource) {
	records := pick(s, 30, 200)
	s.create(2, "turns")
	s.put("turns", 0, records, 1, 500_000)
	s.put("turns", 1, 2, 1, 500_000)
	s.bytesPerSecond.Store(5_000_000)
	d := s.mirrored([]string{"turns"})

	var first int64
	d.within(3*time.Minute, "turns", func() bool {
		first = d.end("turns", 0)
		return d.end("turns", 1) > 0
	})
	if first > int64(records*6/10) {
		t.Errorf("the small partition got its first record only after %d of the %d records of partition 0", first, records)
	}
}

func testIdleTopicsSendFewRequests(t *testing.T, s *limitedSource) {
	topics := numbered("idle", 50)
	s.create(1, topics...)
	s.putInEach(topics)
	d := s.mirrored(topics)
	for _, topic := range topics {
		d.awaitOffsets(topic, "[0] [1]")
	}
	time.Sleep(3 * time.Second) // each topic is checked once more

	began, before := time.Now(), s.requests.Load()-s.fetches.Load()
	time.Sleep(pick(s, 2*time.Second, 10*time.Second))
	requests, seconds := s.requests.Load()-s.fetches.Load()-before, time.Since(began).Seconds()
	if float64(requests) > seconds*float64(len(topics)) || s.connections.Load() > 6 {
		t.Errorf("%d idle topics have sent %d requests beside fetches in %.0f seconds, on %d connections", len(topics), requests, seconds, s.connections.Load())
	}
}

func testPatienceEndsAStall(t *testing.T, s *limitedSource) {
	s.create(1, "stalled")
	s.put("stalled", 0, 4, 1, 900_000)
	s.bytesPerSecond.Store(5_000)

	ctx, cancel := context.WithTimeout(t.Context(), 70*time.Second)
	defer cancel()
	args := []string{"-bootstrap", s.address(), "-topics", "stalled", "-patience", pick(s, "2s", "25s"), "-quiet", pick(s, "0s", "15s")}

	// On so slow a line, other calls can time out too. The report then has their causes first, in a line each.
	const otherCauses = `((stalled|host): .*\n)*`
	expectCommandIn(ctx, t, args, 1, `has not advanced for \d+s; not promoted: stalled\n`+otherCauses+`stalled: .*(deadline exceeded|not advance|offset 0)`)
}

// The host is stopped, so the patience ends before the mirror topic has a log.
func testStallBeforeTheLogHasACause(t *testing.T, s *limitedSource) {
	s.create(1, "early")
	s.put("early", 0, 1, 1, 900_000)
	d := s.mirrored(nil)
	d.stopHost()
	d.mirror("early")
	s.bytesPerSecond.Store(5_000)

	m := &migration{server: d.server, topics: []string{"early"}, patience: time.Second, out: t.Output()}
	m.link.Configs = link.NewCreateRequest("bootstrap.servers", s.address()).Configs
	if err := m.promoteAll(t.Context()); err == nil || !strings.Contains(err.Error(), "early: a trial read of its next records has failed") {
		t.Errorf("the migration has ended with %v, want the failure of a trial read", err)
	}
}

// Each batch needs less than a second, but the four topics together need longer than -patience.
func testComparisonOverSlowNetwork(t *testing.T, s *limitedSource) {
	topics := numbered("compared", 4)
	s.create(1, topics...)
	for _, topic := range topics {
		s.put(topic, 0, 20, 1, 110_000)
	}
	s.bytesPerSecond.Store(pick[int64](s, 1_200_000, 300_000))
	args := []string{"-bootstrap", s.address(), "-topics", strings.Join(topics, ","), "-quiet", "1s", "-patience", pick(s, "5s", "20s")}
	expectCommand(t, args, 0, "All topics are promoted and equal")
}

// Apache Kafka also has a quota on requests here.
func testCommandWithManyTopics(t *testing.T, s *limitedSource) {
	topics := numbered("many", pick(s, 30, 500))
	s.create(1, topics...)
	s.putInEach(topics)
	file := filepath.Join(t.TempDir(), "link.properties")
	must(t, os.WriteFile(file, []byte("client.id=many\n"), 0o600))
	if s.isFull {
		s.setQuota("many", "request_percentage", 50) // of a thread, by the clock: a busy machine makes it much less
	}

	began := time.Now()
	out := expectCommand(t, []string{"-bootstrap", s.address(), "-config", file, "-topics", strings.Join(topics, ","), "-quiet", "0s"}, 0,
		fmt.Sprintf(`%d of %[1]d topics promoted; %[1]d records copied, [\d.]+ kB at [\d.]+ kB/s\n`, len(topics)),
		fmt.Sprintf(`%d topics are equal: %[1]d records\nAll topics are promoted and equal.\n$`, len(topics)))
	if lines := strings.Count(out, "\n"); lines > 5+maxListed+int(time.Since(began)/reportEvery) {
		t.Errorf("the output has %d lines", lines)
	}
}

// The quota is five times the traffic of the live topic, and allows the whole backlog in 40 seconds.
func testQuotaStarvesNoBacklog(_ *testing.T, s *limitedSource) {
	s.create(1, "backlog", "live")
	s.put("backlog", 0, 300, 10, 10_000)
	s.setQuota("limited", "consumer_byte_rate", 1_000_000)
	defer s.keepProducing("live", 10_000, 50*time.Millisecond)()

	d := s.mirrored([]string{"live"}, "client.id", "limited")
	time.Sleep(15 * time.Second)
	d.mirror("backlog")
	d.within(100*time.Second, "backlog", func() bool { return d.end("backlog", 0) == 3000 })
}

// Kafka never sends a batch that is larger than ten seconds of the quota. That must stop no other partition.
func testQuotaStallHasAReason(t *testing.T, s *limitedSource) {
	s.create(2, "large")
	s.put("large", 0, 1, 1, 900_000)
	s.put("large", 1, 3, 1, 10)
	s.setQuota("tiny", "consumer_byte_rate", 50_000)
	d := s.mirrored([]string{"large"}, "client.id", "tiny")

	d.within(100*time.Second, "large", func() bool {
		return d.end("large", 1) == 3 && regexp.MustCompile(`(?i)throttl|quota`).MatchString(d.state("large").Reason.ErrorMessage)
	})
	d.await("large", func(store.Mirror) bool { return d.host.Monitor().Status().Err() != nil })
	t.Log(d.shown("large"))
}

// The host compares the last batch of each partition first. Under the quota, that lasts longer than Options.Timeout.
func testRestartUnderAQuota(_ *testing.T, s *limitedSource) {
	const partitions = 40
	s.create(partitions, "restarted")
	for p := range int32(partitions) {
		s.put("restarted", p, 1, 1, 500_000)
	}
	d := s.mirrored([]string{"restarted"}, "client.id", "restarted")
	d.awaitOffsets("restarted", fmt.Sprint(make([]int64, partitions), slices.Repeat([]int64{1}, partitions)))

	d.stopHost()
	s.setQuota("restarted", "consumer_byte_rate", 200_000)
	s.put("restarted", 0, 1, 1, 10)
	before := s.answerBytes.Load()
	d.startHost()
	d.within(4*time.Minute, "restarted", func() bool { return d.end("restarted", 0) == 2 })
	s.t.Logf("%d bytes have crossed the network since the restart", s.answerBytes.Load()-before)
}

// Under the quota, the search for transactions lasts longer than request.timeout.ms.
func testTimestampUnderAQuota(_ *testing.T, s *limitedSource) {
	const partitions = 40
	s.create(partitions, "since")
	for p := range int32(partitions) {
		s.put("since", p, 1, 1, 10)
	}
	time.Sleep(10 * time.Millisecond)
	spec := time.Now().UTC().Format("2006-01-02T15:04:05.000")
	for p := range int32(partitions) {
		s.put("since", p, 20, 1, 15_000)
	}

	s.setQuota("since", "consumer_byte_rate", 200_000)
	d := s.mirrored([]string{"since"}, "client.id", "since", "mirror.start.offset.spec", spec)
	d.within(3*time.Minute, "since", func() bool { return d.end("since", 0) > 1 })
	d.awaitOffsets("since", fmt.Sprint(slices.Repeat([]int64{1}, partitions), slices.Repeat([]int64{21}, partitions)))
}
