package main

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/twmb/franz-go/pkg/kgo"
)

// line returns a record as testdata/Clients.java prints it.
func line(partition int, r *kgo.Record) string {
	text := fmt.Sprintf("%d %d %d %d %s %s", partition, r.Offset, r.Attrs.TimestampType(), r.Timestamp.UnixMilli(), field(r.Key), field(r.Value))
	for _, h := range r.Headers {
		text += " " + field([]byte(h.Key)) + field(h.Value)
	}
	return text
}

func field(data []byte) string {
	if data == nil {
		return "null"
	}
	return "[" + base64.StdEncoding.EncodeToString(data) + "]"
}

// judge compares the committed records of the server with those that Java's consumer reads, before the offsets in stop.
// It returns the number of equal ones, or a difference. It shares no code with the command's comparison.
//
// The server must lack the records of the producer aborted. It may have records that the cleaner has removed since, if
// it also has a later one with the same key.
func (r *deepRun) judge(topic string, stop []int64, aborted string) (equal int, difference string) {
	theirs := map[string]bool{}
	for _, text := range r.java("read", topic, len(stop)) {
		var partition int
		var offset int64
		_, err := fmt.Sscan(text, &partition, &offset)
		must(r.t, err)
		if offset < stop[partition] && (aborted == "" || !strings.Contains(text, field([]byte("producer"))+field([]byte(aborted)))) {
			theirs[text] = true
		}
	}

	compacted := r.describe(topic).Compacted
	for p := range stop {
		records, err := r.server.records(topic, p, kafkasource.Committed)
		must(r.t, err)
		last := map[string]int64{}
		for i, record := range records {
			last[string(record.Key)] = record.Offset
			if i > 0 && record.Offset <= records[i-1].Offset {
				return equal, fmt.Sprintf("offset %d of partition %d follows %d", record.Offset, p, records[i-1].Offset)
			}
		}

		for _, record := range records {
			switch text := line(p, record); {
			case theirs[text]:
				delete(theirs, text)
				equal++
			case !compacted || last[string(record.Key)] == record.Offset:
				return equal, fmt.Sprintf("only the server has %.200s", text)
			}
		}
	}
	for text := range theirs {
		return equal, fmt.Sprintf("only Kafka has %d records, such as %.200s", len(theirs), text)
	}
	return equal, ""
}
