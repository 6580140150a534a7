package kafkasource

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// EncodeRecord returns a record as an entry of the view [Committed]. The Data is the same however the source has batched,
// compressed or cleaned the record, so a log can be compared with its source by bytes.
//
// The Data is a record of Kafka's format 2 with the length and the offset delta 0. Its timestamp delta is the whole
// timestamp in milliseconds, and its attributes are 1 if the broker has set that timestamp.
func EncodeRecord(r *kgo.Record) host.Entry {
	record := kmsg.Record{Attributes: r.Attrs.TimestampType(), TimestampDelta64: r.Timestamp.UnixMilli()}
	setContent(&record, r)

	const usualOverhead = 20
	return host.Entry{Offset: r.Offset, Data: record.AppendTo(make([]byte, 0, usualOverhead+len(r.Key)+len(r.Value)))}
}

func setContent(record *kmsg.Record, r *kgo.Record) {
	record.Key, record.Value = r.Key, r.Value
	for _, h := range r.Headers {
		record.Headers = append(record.Headers, kmsg.Header(h))
	}
}

// DecodeRecord returns the offset, key, value, headers and timestamp of an entry of [EncodeRecord]. The record shares
// the memory of the entry.
func DecodeRecord(e host.Entry) (*kgo.Record, error) {
	var record kmsg.Record
	err := record.ReadFrom(e.Data)
	r := &kgo.Record{
		Offset: e.Offset, Key: record.Key, Value: record.Value, Timestamp: time.UnixMilli(record.TimestampDelta64),
		Attrs: kgo.NewRecordAttrs(kgo.RecordAttrsOpts{TimestampType: record.Attributes}),
	}
	for _, h := range record.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader(h))
	}

	if err == nil && !bytes.Equal(EncodeRecord(r).Data, e.Data) {
		err = errors.New("it has another encoding")
	}
	if err != nil {
		return nil, fmt.Errorf("the entry at offset %d is no record: %w", e.Offset, err)
	}
	return r, nil
}
