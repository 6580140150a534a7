package kafkasource

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The client converts timestamps to nanoseconds, which overflow outside the years 1678 to 2262. Kafka stores any int64,
// such as microseconds that a producer has sent in place of milliseconds. So this file reads the timestamps again.

// decompressed is a [kgo.Decompressor] that keeps its results, by the address of the compressed bytes.
type decompressed map[*byte][]byte

func (d decompressed) Decompress(data []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec == kgo.CodecNone || len(data) == 0 {
		return decompressor.Decompress(data, codec)
	}
	if plain, ok := d[&data[0]]; ok {
		return plain, nil
	}

	plain, err := decompressor.Decompress(data, codec)
	if err == nil {
		d[&data[0]] = plain
	}
	return plain, err
}

var errMalformedRecord = errors.New("a record is malformed")

// setTimestamps sets the timestamps of the first records, as far as they are of this batch. It returns the others.
func (b Batch) setTimestamps(records []*kgo.Record, d decompressed) ([]*kgo.Record, error) {
	hasNext := func() bool { return len(records) > 0 && records[0].Offset < b.Next() }
	if !hasNext() {
		return records, nil
	}
	data, err := d.Decompress(b[recordsAt:], kgo.CompressionCodecType(b[attributesAt+1]&codec))
	if err != nil {
		return nil, err
	}

	for hasNext() {
		size, n := binary.Varint(data)
		if n <= 0 || size < 1 || size > int64(len(data)-n) {
			return nil, errMalformedRecord
		}
		fields := data[n+1 : n+int(size)] // after the attributes
		data = data[n+int(size):]
		timeDelta, n := binary.Varint(fields)
		if n <= 0 {
			return nil, errMalformedRecord
		}
		if offsetDelta, _ := binary.Varint(fields[n:]); b.First()+offsetDelta != records[0].Offset {
			continue
		}

		records[0].Timestamp = time.UnixMilli(int64(binary.BigEndian.Uint64(b[firstTimeAt:])) + timeDelta)
		if b[attributesAt+1]&logAppendTime != 0 {
			records[0].Timestamp = time.UnixMilli(int64(binary.BigEndian.Uint64(b[lastTimeAt:])))
		}
		records = records[1:]
	}
	return records, nil
}
