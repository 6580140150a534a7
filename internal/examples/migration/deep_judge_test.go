package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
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

// keyed is a record without its value. The key is in the form of field.
type keyed struct {
	partition int
	offset    int64
	key       string
}

// judge compares the committed records of the server with those that Java's consumer reads, before the offsets in stop.
// It returns the number of equal ones, or a difference. It shares no code with the command's comparison.
//
// The server must lack the records of the producer aborted. In a compacted topic, the two may differ in a record if the
// server has a later one with the same key: it may have what the cleaner has removed since, and lack what one of the
// replicas has removed. Each replica has its own cleaner, and the server may have read another one than Java does.
func (r *deepRun) judge(topic string, stop []int64, aborted string) (equal int, difference string) {
	theirs := map[string]keyed{}
	for _, text := range r.java("read", topic, len(stop)) {
		var k keyed
		var timestampType, timestamp int64
		_, err := fmt.Sscan(text, &k.partition, &k.offset, &timestampType, &timestamp, &k.key)
		must(r.t, err)
		if k.offset < stop[k.partition] && (aborted == "" || !strings.Contains(text, field([]byte("producer"))+field([]byte(aborted)))) {
			theirs[text] = k
		}
	}

	compacted := r.describe(topic).Compacted
	lasts := make([]map[string]int64, len(stop)) // the offset of each key's last record on the server, by partition
	for p := range stop {
		records, err := r.server.records(topic, p, kafkasource.Committed)
		must(r.t, err)
		lasts[p] = map[string]int64{}
		for i, record := range records {
			lasts[p][field(record.Key)] = record.Offset
			if i > 0 && record.Offset <= records[i-1].Offset {
				return equal, fmt.Sprintf("offset %d of partition %d follows %d", record.Offset, p, records[i-1].Offset)
			}
		}

		for _, record := range records {
			text := line(p, record)
			switch _, isTheirs := theirs[text]; {
			case isTheirs:
				delete(theirs, text)
				equal++
			case !compacted || lasts[p][field(record.Key)] == record.Offset:
				return equal, fmt.Sprintf("only the server has %.200s", text)
			}
		}
	}

	if compacted && len(theirs) > 0 {
		r.logf("%s: the server lacks %d records that Java has read", topic, len(theirs))
		for _, replica := range r.readReplicas(topic) {
			maps.DeleteFunc(theirs, func(_ string, k keyed) bool { return !replica[k] && lasts[k.partition][k.key] > k.offset })
		}
	}
	for text := range theirs {
		return equal, fmt.Sprintf("only Kafka has %d records, such as %.200s", len(theirs), text)
	}
	return equal, ""
}

// readReplicas returns the records on each running broker, for a topic that has replicas on all of them.
func (r *deepRun) readReplicas(topic string) (replicas []map[keyed]bool) {
	for id, broker := range r.Brokers() {
		if !broker.Running() {
			continue
		}

		var all map[placed]bool
		r.retry(func(ctx context.Context) (err error) {
			source := r.describe(topic)
			all, err = r.fetchAll(ctx, &source, func(int) int { return id })
			return err
		})
		replica := map[keyed]bool{}
		for record := range all {
			replica[keyed{record.partition, record.offset, field([]byte(record.key))}] = true
		}
		replicas = append(replicas, replica)
	}
	return replicas
}
