package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// placed is a record with its place in a topic. The value of a tombstone is empty.
type placed struct {
	partition  int
	offset     int64
	key, value string
}

func place(partition int, r *kgo.Record) placed {
	return placed{partition, r.Offset, string(r.Key), string(r.Value)}
}

// parseAcknowledgement reads a line of testdata/Applications.java.
func parseAcknowledgement(line string) (topic string, _ placed, _ error) {
	fields := strings.Split(line, " ")
	if len(fields) != 5 {
		return "", placed{}, fmt.Errorf("%q is no acknowledgement", line)
	}
	partition, err := strconv.Atoi(fields[1])
	if err != nil {
		return "", placed{}, err
	}
	offset, err := strconv.ParseInt(fields[2], 10, 64)
	return fields[0], placed{partition, offset, fields[3], fields[4]}, err
}

// verdict compares a mirror topic with the acknowledgements of its source's producers, from its first offsets on.
type verdict struct {
	// present counts the records at or after the source's start that the mirror topic has, and tombstones those of them
	// that delete a key.
	present, tombstones int
	// lacking has the records that only the source still has.
	lacking []placed
	// undone has the tombstones whose keys still have an earlier value in the mirror topic.
	undone []placed
}

// judgeAcknowledged reads the mirror topic as a consumer of committed records does. It asks the host for nothing.
func (s *realSource) judgeAcknowledged(server *destination, topic string, first []int64, acknowledged []placed) (v verdict) {
	own, newest := map[placed]bool{}, map[string]placed{}
	for p := range first {
		records, err := server.records(topic, p, kafkasource.Committed)
		must(s.t, err)
		for _, r := range records {
			own[place(p, r)], newest[string(r.Key)] = true, place(p, r)
		}
	}

	source := s.describe(topic)
	var absent []placed
	for _, a := range acknowledged {
		if kept := newest[a.key]; source.Compacted && a.value == "" && kept.value != "" && kept.offset < a.offset {
			v.undone = append(v.undone, a)
		}
		switch {
		case a.offset < max(first[a.partition], source.StartOffsets[a.partition]):
		case !own[a]:
			absent = append(absent, a)
		case source.Compacted && a.value == "":
			v.present++
			v.tombstones++
		default:
			v.present++
		}
	}
	v.lacking = s.stillAtSource(topic, absent)
	if source.Compacted {
		v.lacking = slices.DeleteFunc(v.lacking, func(r placed) bool {
			return s.isReplaced(topic, r, newest[r.key]) || s.hasResurrected(topic, r, acknowledged)
		})
	}
	return v
}

// isReplaced reports whether the mirror topic's newest record of a key follows r. Each replica has its own cleaner, so the
// server may have read a replica without r, although the present leader still has r. That replica may be down or moved.
func (s *realSource) isReplaced(topic string, r, newest placed) bool {
	if newest.partition != r.partition || newest.offset <= r.offset {
		return false
	}
	s.t.Logf("the source of %s still has %v, which %v has replaced", topic, r, newest)
	return true
}

// hasResurrected reports whether a record of the source was deleted by an acknowledged tombstone that the source lacks.
// A replica that was down for longer than delete.retention.ms misses tombstones too, and can become the leader later.
// The mirror topic is right not to have such a record.
func (s *realSource) hasResurrected(topic string, r placed, acknowledged []placed) bool {
	tombstones := slices.DeleteFunc(slices.Clone(acknowledged), func(a placed) bool {
		return a.key != r.key || a.partition != r.partition || a.offset <= r.offset || a.value != ""
	})
	if len(tombstones) == 0 || len(s.stillAtSource(topic, tombstones)) > 0 {
		return false
	}
	s.t.Logf("the source of %s has %v again, which %v had deleted", topic, r, tombstones)
	return true
}

// stillAtSource returns those records that neither retention, the cleaner nor a new leader has removed. Beyond the high
// watermark nothing can be read, so the leader's end decides there.
func (s *realSource) stillAtSource(topic string, records []placed) (kept []placed) {
	if len(records) == 0 {
		return nil
	}
	s.retry(func(ctx context.Context) error {
		source := s.describe(topic)
		readable, err := s.fetchAll(ctx, &source, func(p int) int { return int(source.Leaders[p].Broker) })
		kept = slices.DeleteFunc(slices.Clone(records), func(r placed) bool {
			isUnreplicated := source.EndOffsets[r.partition] <= r.offset && r.offset < source.LeaderEnds[r.partition]
			return !readable[r] && !isUnreplicated
		})
		return err
	})
	return kept
}

// fetchAll returns the records below the high watermarks, each partition from the replica on the broker that brokerOf
// names. It shares no code with the reader of the mirror topics.
func (s *realSource) fetchAll(ctx context.Context, t *kafkasource.Topic, brokerOf func(partition int) int) (map[placed]bool, error) {
	all := map[placed]bool{}
	for p, from := range t.StartOffsets {
		for from < t.EndOffsets[p] {
			partition := kmsg.NewFetchRequestTopicPartition()
			partition.Partition, partition.FetchOffset, partition.PartitionMaxBytes = int32(p), from, 1<<20
			request := kmsg.NewPtrFetchRequest()
			request.Topics = []kmsg.FetchRequestTopic{{Topic: t.Name, TopicID: t.UUID, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
			answer, err := request.RequestWith(ctx, s.client.Client.Broker(brokerOf(p)))
			if err != nil {
				return nil, err
			}
			if len(answer.Topics) == 0 {
				return nil, fmt.Errorf("a fetch of %s has the error code %d", t.Name, answer.ErrorCode)
			}

			fetched, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: from}, &answer.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
			if fetched.Err != nil || next <= from {
				return nil, fmt.Errorf("partition %d of %s has nothing at offset %d; the error is %v", p, t.Name, from, fetched.Err)
			}
			for _, r := range fetched.Records {
				all[place(p, r)] = true
			}
			from = next
		}
	}
	return all, nil
}
