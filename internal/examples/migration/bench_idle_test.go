package main

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The benchmarks in this file have 2000 idle topics on one broker. That is the worst case for a broker: it leads all
// partitions, and also gets the requests that any broker could answer.

func newIdleRace(b *testing.B) (*race, []string) {
	r, topics := newRace(b), numbered("idle", 2000)
	r.mirror.create(1, topics...)
	r.mirror.putInEach(topics)
	return r, topics
}

// idleConsumer returns a consumer that has read so many records.
func (r *race) idleConsumer(topics []string, records int) *kgo.Client {
	consumer := r.newConsumer(topics)
	for records > 0 {
		fetched := consumer.PollFetches(r.b.Context())
		must(r.b, fetched.Err())
		records -= fetched.NumRecords()
	}
	return consumer
}

// idleMirrors returns a server whose topics have been idle for so long that it describes them as rarely as it ever will.
// It has the link of the command.
func (r *race) idleMirrors(topics []string) *destination {
	s, err := newServer("west", slog.New(slog.NewTextHandler(r.b.Output(), &slog.HandlerOptions{Level: slog.LevelError})))
	must(r.b, err)
	d := &destination{server: s, t: r.b}
	d.startHost()
	r.b.Cleanup(d.stop)
	m := &migration{server: s, request: link.NewCreateRequest("bootstrap.servers", r.mirror.address())}
	must(r.b, m.createLink(r.b.Context()))

	d.mirrorAll(topics)
	for _, topic := range topics {
		d.await(topic, func(store.Mirror) bool { return d.end(topic, 0) > 0 })
	}
	time.Sleep(45 * time.Second)
	return d
}

// BenchmarkIdleCost reports the most connections, and the requests and bytes, in a minute without a record. It fails
// if the link needs 100 kB a second.
func BenchmarkIdleCost(b *testing.B) {
	r, topics := newIdleRace(b)
	r.idleConsumer(topics, len(topics))
	r.idleMirrors(topics)

	type cost struct{ connections, requests, bytes float64 }
	costOf := func(s *limitedSource) cost {
		return cost{float64(s.connections.Load()), float64(s.requests.Load()), float64(s.answerBytes.Load() + s.requestBytes.Load())}
	}
	for b.Loop() {
		plain, mirrored := costOf(r.consumer), costOf(r.mirror)
		for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(20 * time.Millisecond) {
			plain.connections = max(plain.connections, costOf(r.consumer).connections)
			mirrored.connections = max(mirrored.connections, costOf(r.mirror).connections)
		}
		r.report("connections", plain.connections, mirrored.connections)
		r.report("requests/s", (costOf(r.consumer).requests-plain.requests)/60, (costOf(r.mirror).requests-mirrored.requests)/60)
		traffic := (costOf(r.mirror).bytes - mirrored.bytes) / 60e3
		r.report("kB/s", (costOf(r.consumer).bytes-plain.bytes)/60e3, traffic)
		if traffic >= 100 {
			b.Errorf("%d idle topics cost the link %.0f kB a second", len(topics), traffic)
		}
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkIdleDelay reports the median time from the call of a producer until the consumer has the record, and until it
// is in the mirror topic. They read one after the other, so that neither waits for the broker's work for the other.
func BenchmarkIdleDelay(b *testing.B) {
	r, topics := newIdleRace(b)
	for records := len(topics); b.Loop(); records += 4 * delaySamples {
		consumer := r.idleConsumer(topics, records)
		r.measureDelays("consumer", topics, func(string, int64) { must(b, consumer.PollFetches(b.Context()).Err()) })
		consumer.Close()

		d := r.idleMirrors(topics)
		r.measureDelays("mirror", topics, d.awaitRecord)
		d.stop()
	}
	b.ReportMetric(0, "ns/op")
}

const delaySamples = 150

// measureDelays produces about ten records a second: first to one topic, then each to a topic that was idle.
func (r *race) measureDelays(reader string, topics []string, awaitRecord func(topic string, offset int64)) {
	ends, err := kadm.NewClient(r.mirror.client).ListEndOffsets(r.b.Context(), topics[:1+delaySamples]...)
	must(r.b, err)
	must(r.b, ends.Error())

	delayOf := func(topic string, offset int64) time.Duration {
		time.Sleep(50*time.Millisecond + rand.N(100*time.Millisecond))
		sent := time.Now()
		r.mirror.client.Produce(r.b.Context(), &kgo.Record{Topic: topic, Value: []byte("v")}, nil)
		awaitRecord(topic, offset)
		return time.Since(sent)
	}
	var live, woken []time.Duration
	for i := range int64(delaySamples) {
		live = append(live, delayOf(topics[0], ends[topics[0]][0].Offset+i))
	}
	for _, topic := range topics[1 : 1+delaySamples] {
		woken = append(woken, delayOf(topic, ends[topic][0].Offset))
	}
	r.b.ReportMetric(median(live).Seconds()*1000, "live-ms-"+reader)
	r.b.ReportMetric(median(woken).Seconds()*1000, "woken-ms-"+reader)
}

// awaitRecord returns as soon as partition 0 of a topic has the record with an offset.
func (d *destination) awaitRecord(topic string, offset int64) {
	ctx, cancel := context.WithTimeout(d.t.Context(), time.Minute)
	defer cancel()
	described, err := d.Source().Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{{Name: topic}}})
	must(d.t, err)

	t := described.Topics[topic]
	_, err = d.Source().Read(ctx, host.ReadRequest{Spans: []host.Span{{Topic: topic, TopicID: t.ID, Leader: t.Leaders[0], From: offset}}, MaxWait: time.Hour})
	must(d.t, err)
	if end := d.end(topic, 0); end != offset+1 {
		d.t.Fatalf("%s ends at %d, want %d", topic, end, offset+1)
	}
}

// BenchmarkIdleChanges reports how soon the mirror topics follow three changes of their sources: one loses its oldest
// record, one is deleted, and one is cut, because the broker crashes and loses its last record. The time of the cut
// counts from when the broker serves clients again. All other topics have a new leader epoch then, and must go on.
func BenchmarkIdleChanges(b *testing.B) {
	r, topics := newIdleRace(b)
	admin := kadm.NewClient(r.mirror.client)
	dirs, err := admin.DescribeBrokerLogDirs(b.Context(), 0, nil)
	must(b, err)

	for ; b.Loop(); topics = topics[3:] {
		d := r.idleMirrors(topics)
		trimmed, deleted, cut := topics[0], topics[1], topics[2]

		began := time.Now()
		_, err := admin.DeleteRecords(b.Context(), kadm.Offsets{trimmed: {0: {Topic: trimmed, At: 1}}})
		must(b, err)
		_, err = admin.DeleteTopic(b.Context(), deleted)
		must(b, err)
		d.await(deleted, func(m store.Mirror) bool { return m.SourceMissing })
		b.ReportMetric(time.Since(began).Seconds(), "deleted-s")
		d.awaitOffsets(trimmed, "[1] [1]")
		b.ReportMetric(time.Since(began).Seconds(), "trimmed-s")

		must(b, r.broker.Kill())
		must(b, os.Truncate(filepath.Join(dirs.Sorted()[0].Dir, cut+"-0", "00000000000000000000.log"), 0))
		must(b, r.broker.Start(b.Context()))
		began = time.Now()
		if m := d.awaitStatus(cut, link.MirrorFailed); m.State.Error != link.MirrorUnexpectedTruncation {
			b.Errorf("the cut topic has failed with %s", m.State.Error)
		}
		b.ReportMetric(time.Since(began).Seconds(), "cut-s")

		for _, topic := range topics[3:] {
			d.awaitStatus(topic, link.MirrorActive)
		}
		d.stop()
	}
	b.ReportMetric(0, "ns/op")
}
