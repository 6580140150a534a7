package replicator

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"math"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A suspended host may wake up with records that are out of date. Three things prevent their writing:
//
//   - All hosts of a mirror write as the same idempotent producer, with offsets as sequence numbers.
//     So a broker accepts a batch only directly after the previous one.
//   - Each time that a topic becomes a mirror, the producer gets another id, and brokers accept
//     records only from this [Writer].
//   - Requests contain the topic's id, so a topic that was created again rejects records for the old one.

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

// copy appends the records of the source topic to the mirror topic. If all is set, it stops when the
// mirror has all records that the source has now, and returns the end offsets. Otherwise it continues.
func (m *mirror) copy(ctx context.Context, source, own topic, all bool) ([]int64, error) {
	next, begin := own.EndOffsets, map[int32]kgo.Offset{}
	for i, end := range next {
		begin[int32(i)] = kgo.NewOffset().At(end)
	}
	from, err := connect(append(clientOptions(&m.Link),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{m.Mirror.SourceTopic: begin}),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())...)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	for !all || beyond(source.EndOffsets, next) {
		fetched := from.cl.PollFetches(ctx)
		fetched.EachPartition(func(p kgo.FetchTopicPartition) {
			if err = errors.Join(err, p.Err); err == nil {
				err = m.append(ctx, &own, p.Partition, &next[p.Partition], p.Records)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return next, nil
}

// beyond reports whether a is greater than b in some partition; both are end offsets.
func beyond(a, b []int64) bool {
	for i := range a {
		if i >= len(b) || a[i] > b[i] {
			return true
		}
	}
	return false
}

// gapKey is the key of filler records, for offsets whose record was compacted or aborted, or marked the
// end of a transaction. They have no value, so a compacted topic drops them.
var gapKey = []byte("clusterlink.gap")

// append appends records, the first at offset *next.
func (m *mirror) append(ctx context.Context, t *topic, partition int32, next *int64, records []*kgo.Record) error {
	const maxBytes, maxGap = 900_000, 1_000_000
	var batch []*kgo.Record
	size := 0
	for _, r := range records {
		if r.Offset-*next > maxGap {
			return fmt.Errorf("the gap between the offsets %d and %d is too large to fill", *next, r.Offset)
		}
		for offset := *next + int64(len(batch)); offset <= r.Offset; offset++ {
			add := r
			if offset < r.Offset || r.Attrs.IsControl() {
				add = &kgo.Record{Key: gapKey, Timestamp: r.Timestamp}
			}
			if size += len(add.Key) + len(add.Value) + 100; size > maxBytes && len(batch) > 0 {
				if err := m.send(ctx, t, partition, next, batch); err != nil {
					return err
				}
				batch, size = nil, 0
			}
			batch = append(batch, add)
		}
	}
	if len(batch) == 0 {
		return nil
	}
	return m.send(ctx, t, partition, next, batch)
}

// send appends a batch at offset *next. If the log has another end, it appends nothing.
func (m *mirror) send(ctx context.Context, t *topic, partition int32, next *int64, batch []*kgo.Record) error {
	p := kmsg.ProduceRequestTopicPartition{Partition: partition, Records: encode(batch, Writer(&m.Mirror), *next)}
	r := kmsg.NewPtrProduceRequest()
	r.Acks, r.TimeoutMillis = -1, 10_000
	r.Topics = []kmsg.ProduceRequestTopic{{Topic: m.Mirror.Topic, TopicID: t.id, Partitions: []kmsg.ProduceRequestTopicPartition{p}}}
	answer, err := m.own.cl.Broker(int(t.leaders[partition])).RetriableRequest(ctx, r)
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

func encode(records []*kgo.Record, producer, offset int64) []byte {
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
	b.Length = int32(49 + len(b.Records))
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}
