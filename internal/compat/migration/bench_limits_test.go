package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The benchmarks in this file run on Apache Kafka, beside a consumer with franz-go's default options. Each does its job
// once, whatever -benchtime is. The batches have a thousand records of 1 kB at most, as those of a busy producer do.

// race is one job for the consumer and for the mirror topics. Each has a network of its own to the same broker.
type race struct {
	b                *testing.B
	consumer, mirror *limitedSource
}

func newRace(b *testing.B) *race {
	networks := map[string]*network{"CONSUMER": newNetwork(b, 0), "MIRROR": newNetwork(b, 0)}
	newKafkaBehind(b, networks, "log.index.size.max.bytes=100000")
	return &race{b, newLimitedSource(b, networks["CONSUMER"], true), newLimitedSource(b, networks["MIRROR"], true)}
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
			r.b.Logf("given up after 5 minutes, at %v of %d records", last, records)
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
			r.backlogs(topics, c.partitions, int64(records))
		})
	}
}

// in returns the race for a sub-benchmark.
func (r *race) in(b *testing.B) *race {
	return &race{b, newLimitedSource(b, r.consumer.network, true), newLimitedSource(b, r.mirror.network, true)}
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
			r.backlogs([]string{backlog}, c.partitions, int64(records), live)
		})
	}
}

// BenchmarkIdleTopics reads 2000 idle topics. It reports their cost, the delay of a record, and how soon a deleted
// source and a removed start are noticed.
func BenchmarkIdleTopics(b *testing.B) {
	r, topics := newRace(b), numbered("idle", 2000)
	r.mirror.create(1, topics...)
	r.mirror.putInEach(topics)
	b.ReportMetric(0, "ns/op")

	consumer := r.newConsumer(topics)
	for left := len(topics); left > 0; {
		left -= consumer.PollFetches(b.Context()).NumRecords()
	}
	r.measureIdle("consumer", r.consumer.network, topics, func(string) {
		must(b, consumer.PollFetches(b.Context()).Err())
	})
	consumer.Close()

	d := r.mirror.mirrored(nil)
	d.mirrorAll(topics)
	ends := map[string]int64{}
	for _, topic := range topics {
		d.await(topic, func(store.Mirror) bool { return d.end(topic, 0) > 0 })
	}
	time.Sleep(time.Minute) // the checks become rare
	for _, topic := range topics {
		ends[topic] = d.end(topic, 0)
	}
	r.measureIdle("mirror", r.mirror.network, topics, func(topic string) {
		ends[topic]++
		d.awaitAppend(topic, ends[topic])
	})

	admin, began := kadm.NewClient(r.mirror.client), time.Now()
	var starts kadm.Offsets
	starts.AddOffset(topics[1998], 0, 1, -1)
	_, err := admin.DeleteRecords(b.Context(), starts)
	must(b, err)
	_, err = admin.DeleteTopic(b.Context(), topics[1999])
	must(b, err)
	d.await(topics[1999], func(m store.Mirror) bool { return m.SourceMissing })
	b.ReportMetric(time.Since(began).Seconds(), "deleted-s-mirror")
	d.awaitOffsets(topics[1998], "[1] [1]")
	b.ReportMetric(time.Since(began).Seconds(), "trimmed-s-mirror")
}

// awaitAppend returns as soon as partition 0 of a topic has an end.
func (d *destination) awaitAppend(topic string, end int64) {
	ctx, cancel := context.WithTimeout(d.t.Context(), time.Minute)
	defer cancel()
	described, err := d.Source().Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{{Name: topic}}})
	must(d.t, err)

	t := described.Topics[topic]
	_, err = d.Source().Read(ctx, host.ReadRequest{Spans: []host.Span{{Topic: topic, TopicID: t.ID, Leader: t.Leaders[0], From: end - 1}}, MaxWait: time.Hour})
	must(d.t, err)
}

// measureIdle counts the requests of a minute. Then it measures the delay of records, of which awaitRecord awaits each:
// in one topic with ten records a second, and in topics that were idle.
func (r *race) measureIdle(reader string, n *network, topics []string, awaitRecord func(topic string)) {
	requests, bytes, connections := n.requests.Load(), n.answerBytes.Load()+n.requestBytes.Load(), int64(0)
	for range 60 {
		time.Sleep(time.Second)
		connections = max(connections, n.connections.Load())
	}
	r.b.ReportMetric(float64(connections), "connections-"+reader)
	r.b.ReportMetric(float64(n.requests.Load()-requests)/60, "requests/s-"+reader)
	r.b.ReportMetric(float64(n.answerBytes.Load()+n.requestBytes.Load()-bytes)/60e3, "kB/s-"+reader)

	for kind, topicOf := range map[string]func(int) string{"live": func(int) string { return topics[0] }, "woken": func(i int) string { return topics[1+i] }} {
		var delays []time.Duration
		for i := range 200 {
			time.Sleep(50*time.Millisecond + rand.N(100*time.Millisecond))
			sent := time.Now()
			r.mirror.client.Produce(r.b.Context(), &kgo.Record{Topic: topicOf(i), Value: []byte("v")}, nil)
			awaitRecord(topicOf(i))
			delays = append(delays, time.Since(sent))
		}
		r.b.ReportMetric(median(delays)*1000, kind+"-ms-"+reader)
	}
}
