package main

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	backlogPartitions = 4
	recordBytes       = 1000
)

// BenchmarkBacklog mirrors a backlog from Apache Kafka, and reads it with a plain consumer in turn. It reports the
// median speeds and their ratio. Each speed counts from the first records that arrive, so it omits the start.
//
// A further pass reports the most memory that is in use beside the bytes of the batches. It fails if that is more than
// one answer, and the 1/16 of the log that the answers which it keeps may waste.
func BenchmarkBacklog(b *testing.B) {
	source := kafka.NewForTest(b, nil)
	for _, megabytes := range []int{50, 200} {
		records := megabytes * 1e6 / recordBytes
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) {
			topic := fmt.Sprint("backlog-", rand.Int())
			fillBacklog(b, source.Bootstrap(), topic, records)
			consumeBacklog(b, source.Bootstrap(), topic, records) // warms the broker up
			var plain, mirrored []float64
			for b.Loop() {
				plain = append(plain, consumeBacklog(b, source.Bootstrap(), topic, records))
				mirrored = append(mirrored, mirrorBacklog(b, source.Bootstrap(), topic, records, func(*destination) {}))
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(plain), "consumer-MB/s")
			b.ReportMetric(median(mirrored), "mirror-MB/s")
			b.ReportMetric(median(mirrored)/median(plain), "ratio")

			before, most := liveBytes(), 0
			mirrorBacklog(b, source.Bootstrap(), topic, records, func(d *destination) { most = max(most, bytesBesideLog(d, topic)-before) })
			b.ReportMetric(float64(most)/1e6, "MB-beside-log")
			if most > 20e6+megabytes*1e6/16 {
				b.Errorf("%d bytes are in use beside the log", most)
			}
		})
	}
}

func median[T cmp.Ordered](all []T) T {
	return slices.Sorted(slices.Values(all))[len(all)/2]
}

// progress measures the speed of a reader after its first records.
type progress struct {
	firstAt        time.Time
	first, records int
}

// note takes the number of records that have arrived so far.
func (p *progress) note(records int) {
	if p.first == 0 {
		p.firstAt, p.first = time.Now(), records
	}
	p.records = records
}

func (p *progress) megabytesPerSecond() float64 {
	return float64(p.records-p.first) * recordBytes / 1e6 / time.Since(p.firstAt).Seconds()
}

func fillBacklog(b *testing.B, bootstrap, topic string, records int) {
	c, err := kafkasource.Connect(kgo.SeedBrokers(bootstrap), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1))
	must(b, err)
	defer c.Close()
	_, err = c.Admin.CreateTopic(b.Context(), backlogPartitions, 1, nil, topic)
	must(b, err)

	value := make([]byte, recordBytes)
	rand.NewChaCha8([32]byte{}).Read(value)
	all := make([]*kgo.Record, records)
	for i := range all {
		all[i] = &kgo.Record{Topic: topic, Value: value}
	}
	must(b, c.Client.ProduceSync(b.Context(), all...).FirstErr())
}

// consumeBacklog has franz-go's default options, and drops the records.
func consumeBacklog(b *testing.B, bootstrap, topic string, records int) (megabytesPerSecond float64) {
	runtime.GC()
	consumer, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.ConsumeTopics(topic))
	must(b, err)
	defer consumer.Close()

	var consumed progress
	for consumed.records < records {
		fetched := consumer.PollFetches(b.Context())
		must(b, fetched.Err())
		consumed.note(consumed.records + fetched.NumRecords())
	}
	return consumed.megabytesPerSecond()
}

// mirrorBacklog calls observe again and again, until the log has all records.
func mirrorBacklog(b *testing.B, bootstrap, topic string, records int, observe func(*destination)) (megabytesPerSecond float64) {
	runtime.GC()
	d := newDestination(b, bootstrap, slog.LevelError)
	defer d.storage.delete(topic) // the cleanups of b keep the server
	defer d.stop()

	began := time.Now()
	d.mirror(topic)
	var mirrored progress
	for mirrored.records < records {
		if time.Since(began) > 5*time.Minute {
			b.Fatalf("%d of %d records were copied: %s", mirrored.records, records, d.shown(topic))
		}
		time.Sleep(2 * time.Millisecond)
		copied := 0
		for _, end := range d.log(topic).EndOffsets {
			copied += int(end)
		}
		mirrored.note(copied)
		observe(d)
	}
	return mirrored.megabytesPerSecond()
}

func bytesBesideLog(d *destination, name string) (size int) {
	d.storage.with(name, func(t *topic) {
		size = liveBytes()
		for _, p := range t.partitions {
			for _, e := range p.entries {
				size -= len(e.Batch)
			}
		}
	})
	return size
}

func liveBytes() int {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}
