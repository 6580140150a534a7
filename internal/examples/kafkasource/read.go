package kafkasource

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// View says what is read. Its values are Kafka's isolation levels.
type View int8

const (
	// Everything reads up to the high watermark, with markers, and with aborted and open transactions. Each entry is a
	// [Batch]. A log may keep them: they share the memory of an answer only if whole batches fill 15/16 of it.
	Everything View = iota
	// Committed reads what a read_committed consumer gets. Each entry is a record of [EncodeRecord]. The limits of a
	// request count bytes as they are sent, so the records of compressed batches exceed them.
	Committed
)

// Source returns the cluster as the source of a [host.Copier].
func (c *Cluster) Source(view View) host.Source { return source{c, view} }

type source struct {
	cluster *Cluster
	view    View
}

// Read implements [host.Source] by one fetch.
func (s source) Read(ctx context.Context, request host.ReadRequest) (host.ReadAnswer, error) {
	if len(request.Spans) == 0 {
		return host.ReadAnswer{}, nil
	}
	fetch, spans, err := s.newFetch(&request)
	if err != nil {
		return host.ReadAnswer{}, err
	}

	broker := request.Spans[0].Leader.Broker
	fetched, err := s.cluster.fetch(ctx, broker, fetch, len(request.Spans))
	if errors.Is(err, errUnknownBroker) { // the description was that of another client, such as one with an old password
		if _, err := s.cluster.ID(ctx); err != nil {
			return host.ReadAnswer{}, err
		}
		fetched, err = s.cluster.fetch(ctx, broker, fetch, len(request.Spans))
	}
	switch {
	case isRefusal(err):
		return host.ReadAnswer{}, Explain(err)
	case err != nil: // it is for the probe to say whether the whole cluster is gone
		return host.ReadAnswer{}, fmt.Errorf("broker %d does not answer a fetch: %w", broker, err)
	case fetched.ErrorCode != 0:
		return host.ReadAnswer{}, Explain(fmt.Errorf("broker %d rejects a fetch: %w", broker, kerr.ErrorForCode(fetched.ErrorCode)))
	}
	return s.newAnswer(&request, spans, fetched), nil
}

// partitionName names a partition as an answer does: by the id of its topic, or before Kafka 3.1 by the name.
type partitionName struct {
	id    [16]byte
	topic string
	index int32
}

// newFetch returns the request, and the index of each partition's span.
func (s source) newFetch(request *host.ReadRequest) (*kmsg.FetchRequest, map[partitionName]int, error) {
	fetch := kmsg.NewPtrFetchRequest()
	fetch.ReplicaID, fetch.SessionEpoch, fetch.IsolationLevel = -1, -1, int8(s.view) // a consumer
	fetch.MinBytes, fetch.MaxBytes, fetch.MaxWaitMillis = 1, toInt32(request.MaxBytes), toInt32(int(request.MaxWait.Milliseconds()))

	spans := make(map[partitionName]int, 2*len(request.Spans))
	for i, span := range request.Spans {
		id, err := base64.RawURLEncoding.DecodeString(span.TopicID)
		if err != nil || len(id) != 16 {
			return nil, nil, fmt.Errorf("topic %q has the id %q, which is none of Kafka 2.8 or later", span.Topic, span.TopicID)
		}
		byID, byName := partitionName{id: [16]byte(id), index: int32(span.Partition)}, partitionName{topic: span.Topic, index: int32(span.Partition)}
		if _, isRepeated := spans[byName]; isRepeated { // Kafka would answer only one
			return nil, nil, fmt.Errorf("partition %d of topic %q has two spans", span.Partition, span.Topic)
		}
		spans[byID], spans[byName] = i, i

		if n := len(fetch.Topics); n == 0 || fetch.Topics[n-1].TopicID != byID.id {
			fetch.Topics = append(fetch.Topics, kmsg.FetchRequestTopic{Topic: span.Topic, TopicID: byID.id})
		}
		t, p := &fetch.Topics[len(fetch.Topics)-1], kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.CurrentLeaderEpoch, p.FetchOffset, p.PartitionMaxBytes = byID.index, int32(span.Leader.Term), span.From, toInt32(span.MaxBytes)
		t.Partitions = append(t.Partitions, p)
	}
	return fetch, spans, nil
}

func toInt32(n int) int32 { return int32(min(n, math.MaxInt32)) }

// causesOfNoBatch explains an empty answer below the end. Kafka gives up a slow read of tiered storage without an error
// (KAFKA-15776), and the cleaner of older versions can remove the last batch.
const causesOfNoBatch = "with tiered storage, raise replica.fetch.wait.max.ms, or from Kafka 3.8 on the brokers' remote.fetch.max.wait.ms; " +
	"a compacted topic goes on with its next record"

func (s source) newAnswer(request *host.ReadRequest, spans map[partitionName]int, fetched *kmsg.FetchResponse) host.ReadAnswer {
	const headerBytes = 100 // about those of a partition
	size, useful, isEmpty := 0, 0, fetched.ThrottleMillis == 0
	for _, t := range fetched.Topics {
		for _, p := range t.Partitions {
			size, useful = size+headerBytes+len(p.RecordBatches), useful+wholeBytes(p.RecordBatches)
			isEmpty = isEmpty && len(p.RecordBatches) == 0 && p.ErrorCode == 0
		}
	}

	answer := host.ReadAnswer{Throttle: time.Duration(fetched.ThrottleMillis) * time.Millisecond}
	for _, t := range fetched.Topics {
		for _, p := range t.Partitions {
			name := partitionName{id: t.TopicID, index: p.Partition}
			if t.TopicID == [16]byte{} {
				name.topic = t.Topic
			}
			i, isAsked := spans[name]
			if !isAsked {
				continue
			}
			if s.view == Everything && useful < size-size/16 {
				p.RecordBatches = slices.Clone(p.RecordBatches[:wholeBytes(p.RecordBatches)])
			}

			span := &request.Spans[i]
			chunk, err := s.newChunk(span.From, &p)
			if err == nil && isEmpty && span.From < chunk.End {
				err = fmt.Errorf("there is no batch from offset %d to the end, %d; %s", span.From, chunk.End, causesOfNoBatch)
			}
			switch {
			case isLeaderChange(err), errors.Is(err, kerr.OffsetOutOfRange):
				chunk = host.Chunk{Outdated: true}
			case err != nil:
				chunk = host.Chunk{Reason: reasonOf(topicError("reading", span.Topic, "READ", err))}
			case chunk.Next <= span.From:
				continue
			}
			chunk.Span = i
			answer.Chunks = append(answer.Chunks, chunk)
		}
	}
	return answer
}

// newChunk returns what the answer for a partition has from an offset on.
func (s source) newChunk(from int64, p *kmsg.FetchResponseTopicPartition) (host.Chunk, error) {
	if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
		return host.Chunk{}, err
	}
	batches, err := SplitBatches(p.RecordBatches)
	if err != nil {
		return host.Chunk{}, err
	}

	chunk := host.Chunk{End: p.HighWatermark}
	if s.view == Committed {
		chunk.End = p.LastStableOffset
	}
	batches = slices.DeleteFunc(batches, func(b Batch) bool { return b.Next() <= from })
	if len(batches) == 0 {
		return chunk, nil
	}
	last := batches[len(batches)-1]
	chunk.Next, chunk.Epoch = last.Next(), last.Epoch()

	if s.view == Committed {
		chunk.Entries, chunk.Hidden, err = committedEntries(from, p, batches)
		return chunk, err
	}
	chunk.Entries = make([]host.Entry, len(batches))
	for i, b := range batches {
		chunk.Entries[i] = b.Entry()
	}
	return chunk, nil
}

// committedEntries returns the committed records of an answer from an offset on, and the number of its other records.
func committedEntries(from int64, p *kmsg.FetchResponseTopicPartition, batches []Batch) (entries []host.Entry, hidden int64, _ error) {
	opts := kgo.ProcessFetchPartitionOpts{Offset: from, IsolationLevel: kgo.ReadCommitted()}
	records, err := decode(opts, p, batches)
	if err != nil {
		return nil, 0, err
	}
	entries = make([]host.Entry, len(records))
	for i, r := range records {
		entries[i] = EncodeRecord(r)
	}

	for _, b := range batches {
		rest, err := b.Part(from, b.Next())
		if err != nil {
			return nil, 0, err
		}
		hidden += int64(rest.Count())
	}
	return entries, hidden - int64(len(records)), nil
}
