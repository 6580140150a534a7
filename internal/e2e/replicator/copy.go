package replicator

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A suspended host may wake up with records that are out of date. Three things prevent their writing:
//
//   - All hosts of a mirror write as the same idempotent producer, with offsets as sequence numbers.
//     So a broker accepts a batch only directly after the previous one, as long as it remembers that producer.
//   - Each time that a topic becomes a mirror, the producer gets another id, and brokers accept
//     records only from this [Writer].
//   - Requests contain the topic's id, so a topic that was created again rejects records for the old one. That needs
//     version 13 of Produce, which Kafka has since 4.1.

const (
	Producers int64 = -1 // all producers, but no mirrors
	Nobody    int64 = -2
	MirrorIDs int64 = 1 << 62 // the first id for producers of mirrors; Kafka gives other producers ids from 0 up
)

// Writer returns who may write to a mirror topic: the producer with this id, [Producers] or [Nobody].
func Writer(m *store.Mirror) int64 {
	switch {
	case m.Writable():
		return Producers
	case !fsm.Fetching(m.State.Status) || m.State.Verb == fsm.FailingOver:
		return Nobody
	}
	h := fnv.New64a()
	h.Write(m.LinkID[:])
	h.Write(binary.BigEndian.AppendUint32([]byte(m.Topic), m.State.Sequence))
	return MirrorIDs | int64(h.Sum64()>>2)
}

// mirrorLog is the mirror topic of a Fetch or Drain.
type mirrorLog struct {
	mirror
	topic kafkasource.Topic // as it was described last
}

func (l *mirrorLog) describe(ctx context.Context) (info store.TopicInfo, err error) {
	m := &l.Mirror
	if err := l.Brokers.Know(ctx, m.Topic, m.Revision); err != nil { // from then on, only mirrors can write
		return info, err
	}
	if l.topic, err = l.own.describe(ctx, m.Topic); err != nil {
		return info, err
	}

	// CheckSource stores the id, so this is checked once.
	if m.TopicID == "" && m.State.HighSequence() == 0 {
		err = l.checkFirstRecords(ctx, &l.topic)
	}
	return l.topic.TopicInfo, err
}

// prepare creates the topic or its new partitions. If it has them all, prepare applies the positions.
func (l *mirrorLog) prepare(ctx context.Context, source *kafkasource.Topic, positions []host.Position) error {
	switch {
	case !l.topic.Exists:
		return l.create(ctx, source.Partitions)
	case l.topic.Partitions < source.Partitions:
		_, err := l.own.UpdatePartitions(ctx, source.Partitions, l.Mirror.Topic)
		return err
	}
	if err := l.compareWithNewLeaders(ctx, &l.topic, source); err != nil {
		return err
	}

	var starts kadm.Offsets
	for p, position := range positions {
		if next := l.topic.EndOffsets[p]; next < position.Next {
			if err := l.append(ctx, int32(p), next, position.Next, nil, time.Now()); err != nil {
				return err
			}
		}
		if position.Start > l.topic.StartOffsets[p] {
			starts.AddOffset(l.Mirror.Topic, int32(p), position.Start, -1)
		}
	}
	return l.trim(ctx, starts)
}

// trim removes the records below these offsets. Kafka does not allow that for a topic that is only compacted.
func (l *mirrorLog) trim(ctx context.Context, starts kadm.Offsets) error {
	if len(starts) == 0 {
		return nil
	}
	if err := l.Check(ctx); err != nil { // the request has no topic id
		return err
	}

	trimmed, err := l.own.DeleteRecords(ctx, starts)
	if err == nil {
		err = trimmed.Error()
	}
	if errors.Is(err, kerr.PolicyViolation) && l.topic.Compacted {
		return nil
	}
	return err
}

// gapKey is the key of filler records, for offsets whose record was compacted or aborted, or marked the
// end of a transaction. They have no value, so a compacted topic drops them.
var gapKey = []byte("clusterlink.gap")

const (
	// maxBatchBytes is the size of a batch before its compression.
	maxBatchBytes = 900_000
	// maxFillers is the greatest number of offsets that one append skips. Each million costs a second or so.
	maxFillers = 100_000_000
)

// append appends records to a partition that ends at next, and fillers with a timestamp, so that it ends at end.
func (l *mirrorLog) append(ctx context.Context, partition int32, next, end int64, records []*kgo.Record, at time.Time) error {
	if end-next-int64(len(records)) > maxFillers {
		return host.Stalled(link.TaskInvalidRequest, fmt.Errorf("partition %d must go from offset %d to %d, and a Kafka client can't skip so many", partition, next, end))
	}

	filler := &kgo.Record{Key: gapKey, Timestamp: at}
	var batch []*kgo.Record
	size := 0
	for offset := next; offset < end; offset++ {
		add := filler
		if len(records) > 0 && records[0].Offset == offset {
			add, records = records[0], records[1:]
		}

		batch = append(batch, add)
		size += len(add.Key) + len(add.Value) + 10
		if size < maxBatchBytes && offset < end-1 {
			continue
		}
		if err := l.sendInParts(ctx, partition, &next, batch); err != nil {
			return err
		}
		batch, size = batch[:0], 0
	}
	return nil
}

// sendInParts splits a batch that is larger than max.message.bytes.
func (l *mirrorLog) sendInParts(ctx context.Context, partition int32, next *int64, batch []*kgo.Record) error {
	err := l.send(ctx, &l.topic, partition, next, batch)
	switch {
	case !errors.Is(err, kerr.MessageTooLarge):
		return err
	case len(batch) == 1:
		return host.Stalled(link.TaskPolicyViolation, fmt.Errorf("the record at offset %d of partition %d is larger than max.message.bytes of the mirror topic", *next, partition))
	}

	for part := range slices.Chunk(batch, (len(batch)+1)/2) {
		if err := l.sendInParts(ctx, partition, next, part); err != nil {
			return err
		}
	}
	return nil
}

// send appends a batch at offset *next. If the log has another end, it appends nothing.
func (m *mirror) send(ctx context.Context, t *kafkasource.Topic, partition int32, next *int64, batch []*kgo.Record) error {
	encoded, err := encode(batch, Writer(&m.Mirror), *next)
	if err != nil {
		return err
	}
	p := kmsg.ProduceRequestTopicPartition{Partition: partition, Records: encoded}
	r := kmsg.NewPtrProduceRequest()
	r.Acks, r.TimeoutMillis = -1, 10_000
	r.Topics = []kmsg.ProduceRequestTopic{{Topic: m.Mirror.Topic, TopicID: t.UUID, Partitions: []kmsg.ProduceRequestTopicPartition{p}}}
	answer, err := m.own.cl.Broker(int(t.Leaders[partition].Broker)).RetriableRequest(ctx, r)
	if err != nil {
		return err
	}
	appended := answer.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if err = kerr.ErrorForCode(appended.ErrorCode); err == nil && appended.BaseOffset != *next {
		err = fmt.Errorf("records were appended at %d instead of %d", appended.BaseOffset, *next)
	}
	if err == nil {
		*next += int64(len(batch))
	}
	return err
}

// encoder is kept, because a new one allocates megabytes. The client has its own in a sync.Pool, which drops them.
var encoder = sync.OnceValues(func() (*zstd.Encoder, error) { return zstd.NewWriter(nil, zstd.WithWindowSize(64<<10)) })

// encode compresses the batch, because the source may have accepted a record only in that form.
func encode(records []*kgo.Record, producer, offset int64) ([]byte, error) {
	compressor, err := encoder()
	if err != nil {
		return nil, err
	}

	b := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, LastOffsetDelta: int32(len(records) - 1), NumRecords: int32(len(records)),
		FirstTimestamp: records[0].Timestamp.UnixMilli(), ProducerID: producer, FirstSequence: int32(offset & math.MaxInt32),
	}
	for i, r := range records {
		time := r.Timestamp.UnixMilli()
		b.MaxTimestamp = max(b.MaxTimestamp, time)
		record := kmsg.Record{TimestampDelta64: time - b.FirstTimestamp, OffsetDelta: int32(i), Key: r.Key, Value: r.Value}
		for _, h := range r.Headers {
			record.Headers = append(record.Headers, kmsg.Header(h))
		}
		record.Length = int32(len(record.AppendTo(nil)) - 1) // minus the byte for the length itself
		b.Records = record.AppendTo(b.Records)
	}
	if compressed := compressor.EncodeAll(b.Records, nil); len(compressed) < len(b.Records) {
		b.Records, b.Attributes = compressed, int16(kgo.CodecZstd)
	}

	b.Length = int32(49 + len(b.Records))
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return raw, nil
}
