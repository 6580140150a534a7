package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The benchmarks in this file run on Apache Kafka, beside a consumer with franz-go's default options. Run them with
// -benchtime=1x. The batches have a thousand records of 1 kB at most, as those of a busy producer do.

// race is one job for the consumer and for the mirror topics. Each has a network of its own to the same broker.
type race struct {
	b                *testing.B
	broker           *kafka.Broker
	consumer, mirror *limitedSource
}

func newRace(b *testing.B) *race {
	networks := map[string]*network{"CONSUMER": newNetwork(b, 0), "MIRROR": newNetwork(b, 0)}
	cluster := newKafkaBehind(b, networks, "log.index.size.max.bytes=100000", "log.retention.check.interval.ms=300000", "log.cleaner.backoff.ms=15000")
	return &race{b, cluster.Brokers()[0], newLimitedSource(b, networks["CONSUMER"], true), newLimitedSource(b, networks["MIRROR"], true)}
}

// fill appends records of 1 kB in batches whose sizes differ, up to a number of records.
func (r *race) fill(topic string, partition int32, records, largestBatch int) {
	random := rand.New(rand.NewPCG(1, uint64(partition)))
	for records > 0 {
		n := min(largestBatch/2+random.IntN(largestBatch/2)+1, records)
		r.mirror.put(topic, partition, 1, n, recordBytes)
		records -= n
	}
}

func (r *race) newConsumer(topics []string) *kgo.Client {
	client, err := kgo.NewClient(kgo.SeedBrokers(r.consumer.address()), kgo.ClientID("consumer"), kgo.ConsumeTopics(topics...))
	must(r.b, err)
	r.b.Cleanup(client.Close)
	return client
}

// lap is the cost of reading backlogs.
type lap struct {
	time  time.Duration
	bytes int64
	// longestWait is the longest time for which a partition with a backlog has not advanced.
	longestWait time.Duration
}

// watch returns when each partition has so many records. ends returns their numbers so far.
func (r *race) watch(n *network, records int64, begin func(), ends func() []int64) (l lap) {
	began, before := time.Now(), n.answerBytes.Load()
	begin()
	last := make([]int64, len(ends()))
	advancedAt := slices.Repeat([]time.Time{began}, len(last))
	for slices.Min(last) < records {
		time.Sleep(10 * time.Millisecond)
		for p, end := range ends() {
			if last[p] < records {
				l.longestWait = max(l.longestWait, time.Since(advancedAt[p]))
			}
			if end > last[p] {
				last[p], advancedAt[p] = end, time.Now()
			}
		}
		if time.Since(began) > 5*time.Minute {
			r.b.Errorf("given up after 5 minutes, at %v of %d records", last, records)
			break
		}
	}
	l.time, l.bytes = time.Since(began), n.answerBytes.Load()-before
	return l
}

// backlogs lets both read topics, each of whose partitions has so many records. They have been reading the live topics
// for a while by then. The network is the limit, so they run at the same time.
func (r *race) backlogs(topics []string, partitions int, records int64, live ...string) {
	var plain, mirrored lap
	var mu sync.Mutex
	consumed := make([]int64, len(topics)*partitions)
	consumer, d := r.newConsumer(live), r.mirror.mirrored(live, "client.id", "mirror")
	defer consumer.Close()
	defer d.stop()
	go func() {
		for fetched := consumer.PollFetches(r.b.Context()); !fetched.IsClientClosed() && r.b.Context().Err() == nil; fetched = consumer.PollFetches(r.b.Context()) {
			mu.Lock()
			fetched.EachPartition(func(p kgo.FetchTopicPartition) {
				if i := slices.Index(topics, p.Topic); i >= 0 {
					consumed[i*partitions+int(p.Partition)] += int64(len(p.Records))
				}
			})
			mu.Unlock()
		}
	}()
	if len(live) > 0 {
		time.Sleep(15 * time.Second)
	}

	var running sync.WaitGroup
	running.Go(func() {
		plain = r.watch(r.consumer.network, records, func() { consumer.AddConsumeTopics(topics...) }, func() []int64 {
			mu.Lock()
			defer mu.Unlock()
			return slices.Clone(consumed)
		})
	})
	mirrored = r.watch(r.mirror.network, records, func() { d.mirrorAll(topics) }, func() (ends []int64) {
		for _, topic := range topics {
			ends = append(ends, slices.Concat(d.log(topic).EndOffsets, make([]int64, partitions))[:partitions]...)
		}
		return ends
	})
	running.Wait()

	r.b.ReportMetric(0, "ns/op")
	r.report("s", plain.time.Seconds(), mirrored.time.Seconds())
	r.report("MB", float64(plain.bytes)/1e6, float64(mirrored.bytes)/1e6)
	r.b.ReportMetric(mirrored.time.Seconds()/plain.time.Seconds(), "s-ratio")
	r.b.ReportMetric(float64(mirrored.bytes)/float64(plain.bytes), "MB-ratio")
	r.report("longest-wait-s", plain.longestWait.Seconds(), mirrored.longestWait.Seconds())
}

func (r *race) report(unit string, consumer, mirror float64) {
	r.b.ReportMetric(consumer, unit+"-consumer")
	r.b.ReportMetric(mirror, unit+"-mirror")
}

// mirrorAll creates mirror topics as a client does that has a few connections.
func (d *destination) mirrorAll(topics []string) {
	var creating sync.WaitGroup
	for some := range slices.Chunk(topics, (len(topics)+9)/10) {
		creating.Go(func() {
			for _, topic := range some {
				if _, err := d.links.CreateMirror(d.t.Context(), linkName, &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
					d.t.Error(err)
				}
			}
		})
	}
	creating.Wait()
}

// BenchmarkSlowLine reads 10 topics of 20 MB through 10 MB/s and a round trip of 70 ms.
func BenchmarkSlowLine(b *testing.B) {
	r := newRace(b)
	for _, c := range []struct{ partitions, largestBatch int }{{1, 900}, {4, 900}, {4, 16}} {
		b.Run(fmt.Sprintf("partitions=%d/batch=%dkB", c.partitions, c.largestBatch), func(b *testing.B) {
			r := r.in(b)
			topics, records := numbered(fmt.Sprint("line", rand.Int()), 10), 20_000/c.partitions
			r.mirror.create(int32(c.partitions), topics...)
			for _, topic := range topics {
				for p := range c.partitions {
					r.fill(topic, int32(p), records, c.largestBatch)
				}
			}
			for _, s := range []*limitedSource{r.consumer, r.mirror} {
				s.bytesPerSecond.Store(10_000_000)
				s.roundTrip.Store(int64(70 * time.Millisecond))
			}
			for b.Loop() {
				r.backlogs(topics, c.partitions, int64(records))
			}
		})
	}
}

// in returns the race for a sub-benchmark.
func (r *race) in(b *testing.B) *race {
	return &race{b, r.broker, newLimitedSource(b, r.consumer.network, true), newLimitedSource(b, r.mirror.network, true)}
}

// BenchmarkQuota reads 30 MB under a quota of 1 MB/s, of which a live topic uses a fifth.
func BenchmarkQuota(b *testing.B) {
	r := newRace(b)
	r.mirror.setQuota("consumer", "consumer_byte_rate", 1_000_000)
	r.mirror.setQuota("mirror", "consumer_byte_rate", 1_000_000)
	for _, c := range []struct{ partitions, largestBatch int }{{1, 100}, {10, 900}} {
		b.Run(fmt.Sprintf("partitions=%d/batch=%dkB", c.partitions, c.largestBatch), func(b *testing.B) {
			r := r.in(b)
			backlog, live, records := fmt.Sprint("backlog-", rand.Int()), fmt.Sprint("live-", rand.Int()), 30_000/c.partitions
			r.mirror.create(int32(c.partitions), backlog)
			r.mirror.create(1, live)
			for p := range c.partitions {
				r.fill(backlog, int32(p), records, c.largestBatch)
			}
			defer r.mirror.keepProducing(live, 10_000, 50*time.Millisecond)()
			for b.Loop() {
				r.backlogs([]string{backlog}, c.partitions, int64(records), live)
			}
		})
	}
}
