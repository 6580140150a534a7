package kafkasource

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Batch is a record batch in Kafka's format 2, byte for byte as the broker has it. Its methods need a whole batch,
// such as the Data of an entry in the view [Everything].
type Batch []byte

// The positions of the fields of a batch.
const (
	lengthAt, epochAt, magicAt, checksumAt, attributesAt = 8, 12, 16, 17, 21
	lastDeltaAt, producerAt                              = 23, 43
	producerEpochAt, sequenceAt, countAt, recordsAt      = 51, 53, 57, 61
)

// The attributes of a batch of a transaction, and of its marker.
const transactional, control = 0x10, 0x20

// logAppendTime is the attribute of a batch whose timestamps the broker has set.
const logAppendTime = 0x08

var (
	castagnoli   = crc32.MakeTable(crc32.Castagnoli)
	decompressor = kgo.DefaultDecompressor()
)

func (b Batch) int32At(at int) int32 { return int32(binary.BigEndian.Uint32(b[at:])) }

// First returns the first offset of the batch. Compaction may have removed its record.
func (b Batch) First() int64 { return int64(binary.BigEndian.Uint64(b)) }

// Next returns the offset after the batch.
func (b Batch) Next() int64 { return b.First() + int64(b.int32At(lastDeltaAt)) + 1 }

// Count returns the number of records. After compaction it is less than the number of offsets, and can be 0.
func (b Batch) Count() int { return int(b.int32At(countAt)) }

// Epoch returns the epoch of the leader that has appended the batch.
func (b Batch) Epoch() int32 { return b.int32At(epochAt) }

// Producer returns the id of the producer, or -1.
func (b Batch) Producer() int64 { return int64(binary.BigEndian.Uint64(b[producerAt:])) }

// Transactional reports whether the batch belongs to a transaction, or is its marker.
func (b Batch) Transactional() bool { return b[attributesAt+1]&transactional != 0 }

// Control reports whether the batch is for brokers, such as a marker. Consumers don't see its records.
func (b Batch) Control() bool { return b[attributesAt+1]&control != 0 }

// Entry returns the batch for a [host.BatchLog].
func (b Batch) Entry() host.Entry {
	offsets := b.Next() - b.First()
	return host.Entry{Offset: b.First(), LastDelta: offsets - 1, Sparse: int64(b.Count()) < offsets, Data: b}
}

// Part returns the batch without its offsets below from, and without those from until on. One offset must be left. The
// result is not compressed, unless it is the whole batch.
func (b Batch) Part(from, until int64) (Batch, error) {
	from, until = max(from, b.First()), min(until, b.Next())
	if from == b.First() && until == b.Next() {
		return b, nil
	}
	records, err := b.Records()
	if err != nil {
		return nil, err
	}
	var header kmsg.RecordBatch
	if err := header.ReadFrom(b); err != nil {
		return nil, err
	}

	if header.FirstSequence >= 0 {
		header.FirstSequence = (header.FirstSequence + int32(from-b.First())) & math.MaxInt32
	}
	header.FirstOffset, header.LastOffsetDelta = from, int32(until-from-1)
	header.Attributes &= logAppendTime | transactional | control
	records = slices.DeleteFunc(records, func(r *kgo.Record) bool { return r.Offset < from || r.Offset >= until })
	return encode(header, records, func(i int) int64 { return records[i].Offset - from }), nil
}

// CompareBatches is [host.BatchLog].CompareEntries. It compares the records that both batches have, since compaction may
// have removed others.
func CompareBatches(own, source Batch, from, until int64) (result host.CutComparison, _ error) {
	ours, err := own.Records()
	if err != nil {
		return result, err
	}
	theirs, err := source.Records()
	if err != nil {
		return result, err
	}

	for _, r := range theirs {
		i, found := slices.BinarySearchFunc(ours, r.Offset, func(r *kgo.Record, offset int64) int { return cmp.Compare(r.Offset, offset) })
		if !found || r.Offset < from || r.Offset >= until {
			continue
		}
		result.Shared = true
		if !bytes.Equal(EncodeRecord(ours[i]).Data, EncodeRecord(r).Data) {
			result.Differs, result.Offset = true, r.Offset
			break
		}
	}
	return result, nil
}

// Marker is the end of a transaction.
type Marker int

// The results of [Batch.Marker].
const (
	NoMarker Marker = iota
	Abort
	Commit
)

// Marker returns how the batch ends its producer's transaction. Compaction can leave a control batch without a marker.
func (b Batch) Marker() (Marker, error) {
	if !b.Control() {
		return NoMarker, nil
	}
	records, err := b.Records()
	if err != nil || len(records) == 0 || len(records[0].Key) < 4 {
		return NoMarker, err
	}
	switch binary.BigEndian.Uint16(records[0].Key[2:]) { // after the version
	case 0:
		return Abort, nil
	case 1:
		return Commit, nil
	}
	return NoMarker, nil
}

// Records decodes the records, also that of a marker. They may share memory with the batch.
func (b Batch) Records() ([]*kgo.Record, error) {
	return decode(kgo.ProcessFetchPartitionOpts{Offset: b.First(), KeepControlRecords: true}, &kmsg.FetchResponseTopicPartition{RecordBatches: b}, []Batch{b})
}

// decode returns the records of p, which has these batches. It fails unless it gets to their end: the client would skip a
// damaged batch after a sound one in silence.
func decode(opts kgo.ProcessFetchPartitionOpts, p *kmsg.FetchResponseTopicPartition, batches []Batch) ([]*kgo.Record, error) {
	decoded, reached := kgo.ProcessFetchPartition(opts, p, decompressor, nil)
	if decoded.Err != nil {
		return nil, fmt.Errorf("the batch at offset %d is damaged: %w", reached, decoded.Err)
	}
	if reached != batches[len(batches)-1].Next() {
		return nil, fmt.Errorf("the batch at offset %d is damaged", reached)
	}
	return decoded.Records, nil
}

// SplitBatches returns the batches in the answer to a fetch, and checks their checksums and their order. It skips the
// part of a batch with which the answer may end. The batches share the memory of data.
func SplitBatches(data []byte) (batches []Batch, _ error) {
	for next := int64(0); len(data) > magicAt; {
		b := Batch(data)
		size := int64(b.int32At(lengthAt)) + epochAt
		switch {
		case b[magicAt] != 2:
			return nil, fmt.Errorf("the records at offset %d have the format %d; only 2, of Kafka 0.11 and later, is supported", b.First(), b[magicAt])
		case size < recordsAt:
			return nil, fmt.Errorf("the batch at offset %d is damaged: it has %d bytes", b.First(), size)
		case size > int64(len(data)):
			return batches, nil
		}

		b, data = b[:size:size], data[size:]
		if crc32.Checksum(b[attributesAt:], castagnoli) != uint32(b.int32At(checksumAt)) {
			return nil, fmt.Errorf("the batch at offset %d is damaged: its checksum is wrong", b.First())
		}
		if b.First() < next || b.Next() <= b.First() || b.Count() < 0 || int64(b.Count()) > b.Next()-b.First() {
			return nil, fmt.Errorf("the batch at offset %d is damaged: its offsets are impossible", b.First())
		}
		batches, next = append(batches, b), b.Next()
	}
	return batches, nil
}

// wholeBytes returns the size of data without the part of a batch with which it may end. A damaged batch counts.
func wholeBytes(data []byte) (whole int) {
	for len(data)-whole > magicAt {
		size := int64(Batch(data[whole:]).int32At(lengthAt)) + epochAt
		switch {
		case size < recordsAt:
			return len(data)
		case size > int64(len(data)-whole):
			return whole
		}
		whole += int(size)
	}
	return whole
}

// NewBatch returns an uncompressed batch of records without a producer id. It ignores the offsets of the records.
func NewBatch(offset int64, epoch int32, records ...*kgo.Record) (Batch, error) {
	if len(records) == 0 {
		return nil, errors.New("a new batch needs a record")
	}
	return encodeNew(kmsg.RecordBatch{FirstOffset: offset, PartitionLeaderEpoch: epoch, ProducerID: -1, ProducerEpoch: -1}, records), nil
}

// NewAbortMarker returns the marker that aborts the transaction to which a batch belongs.
func NewAbortMarker(offset int64, epoch int32, of Batch, at time.Time) Batch {
	header := kmsg.RecordBatch{
		FirstOffset: offset, PartitionLeaderEpoch: epoch, Attributes: transactional | control,
		ProducerID: of.Producer(), ProducerEpoch: int16(binary.BigEndian.Uint16(of[producerEpochAt:])),
	}
	// The key has a version and the type, the value a version and the epoch of the coordinator.
	return encodeNew(header, []*kgo.Record{{Key: make([]byte, 4), Value: make([]byte, 6), Timestamp: at}})
}

func encodeNew(b kmsg.RecordBatch, records []*kgo.Record) Batch {
	b.Magic, b.FirstSequence, b.LastOffsetDelta = 2, -1, int32(len(records)-1)
	return encode(b, records, func(i int) int64 { return int64(i) })
}

// encode returns a batch with a header and these records. delta returns the distance of a record from the first offset.
func encode(b kmsg.RecordBatch, records []*kgo.Record, delta func(i int) int64) Batch {
	b.NumRecords, b.Records = int32(len(records)), nil
	for i, r := range records {
		at := r.Timestamp.UnixMilli()
		if i == 0 {
			b.FirstTimestamp, b.MaxTimestamp = at, at
		}
		b.MaxTimestamp = max(b.MaxTimestamp, at)
		b.Records = appendRecord(b.Records, kmsg.Record{TimestampDelta64: at - b.FirstTimestamp, OffsetDelta: int32(delta(i))}, r)
	}

	b.Length = int32(recordsAt - epochAt + len(b.Records))
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[checksumAt:], crc32.Checksum(raw[attributesAt:], castagnoli))
	return raw
}

// appendRecord appends a record with the key, value and headers of r.
func appendRecord(data []byte, record kmsg.Record, r *kgo.Record) []byte {
	setContent(&record, r)
	record.Length = int32(len(record.AppendTo(nil)) - 1) // minus the byte for the length itself
	return record.AppendTo(data)
}
