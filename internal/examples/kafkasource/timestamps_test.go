package kafkasource_test

import (
	"bytes"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestTimestampsArriveUnchanged(t *testing.T) {
	t.Parallel()
	const microseconds = 1_755_933_141_855_875
	stamps := []int64{1_755_933_141_855, microseconds, 1000 * microseconds, -1, 0, -microseconds, math.MaxInt64, math.MinInt64}
	var records []*kgo.Record
	for _, stamp := range stamps {
		records = append(records, &kgo.Record{Value: make([]byte, 100), Timestamp: time.UnixMilli(stamp)})
	}
	plain, err := kafkasource.NewBatch(0, -1, records...)
	must(t, err)

	for name, codec := range map[string]kgo.CompressionCodec{"plain": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "zstd": kgo.ZstdCompression()} {
		t.Run(name, func(t *testing.T) {
			expect := func(what string, records []*kgo.Record, want []int64) {
				var got []int64
				for _, r := range records {
					got = append(got, r.Timestamp.UnixMilli())
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s has the timestamps %d, want %d", what, got, want)
				}
			}
			batch := compressed(t, plain, codec)
			part, err := batch.Part(1, 8)
			must(t, err)
			got, err := part.Records()
			must(t, err)
			expect("a part", got, stamps[1:])

			c := connect(t, newFake(t, kfake.SeedTopics(1, "orders")))
			topic, request := describe(t, c), kmsg.NewPtrProduceRequest()
			request.Topics = []kmsg.ProduceRequestTopic{{Topic: "orders", TopicID: topic.UUID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}}}
			for range 2 {
				_, err = request.RequestWith(t.Context(), c.Client)
				must(t, err)
			}
			answer, err := c.Source(kafkasource.Committed).Read(t.Context(), host.ReadRequest{Spans: []host.Span{spanOf(topic, 0, 2)}, MaxBytes: 1 << 20})
			must(t, err)
			got = nil
			for _, e := range answer.Chunks[0].Entries {
				r, err := kafkasource.DecodeRecord(e)
				must(t, err)
				got = append(got, r)
			}
			expect("the view Committed", got, slices.Concat(stamps[2:], stamps))
		})
	}
}

func compressed(t *testing.T, plain kafkasource.Batch, codec kgo.CompressionCodec) kafkasource.Batch {
	compressor, err := kgo.DefaultCompressor(codec)
	must(t, err)
	if compressor == nil {
		return plain
	}

	var b kmsg.RecordBatch
	must(t, b.ReadFrom(plain))
	records, used := compressor.Compress(&bytes.Buffer{}, b.Records)
	b.Length += int32(len(records) - len(b.Records))
	b.Records, b.Attributes = records, int16(used)
	return withChecksum(b.AppendTo(nil))
}
