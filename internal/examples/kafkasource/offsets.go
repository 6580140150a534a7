package kafkasource

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The timestamps by which ListOffsets asks for the two ends of a log.
const latest, earliest = -1, -2

// questions asks one broker about the partitions that it leads. Its answers go into the topics of the description.
type questions struct {
	*description
	broker *kmsg.MetadataResponseBroker
	send   func(kmsg.Request) (kmsg.Response, error)

	// partitions are those for which all questions have been answered, topic by topic.
	partitions []partition
	// err is why the broker has not answered. It gets no further request then.
	err error
}

type partition struct {
	*describedTopic
	index int32
}

func (p partition) epoch() int32 { return int32(p.Leaders[p.index].Term) }

// askBrokers calls ask for all brokers at once. It is no error if one does not answer, or has lost a partition.
func (d *description) askBrokers(ctx context.Context, ask func(*questions)) error {
	limited, cancel := context.WithTimeout(ctx, timeLeft(ctx)*2/3) // the rest is for the configs
	defer cancel()

	all := map[int32]*questions{}
	for _, b := range d.brokers {
		all[b.NodeID] = &questions{description: d, broker: &b, send: func(request kmsg.Request) (kmsg.Response, error) {
			attempt, cancel := context.WithTimeout(limited, d.cluster.brokerTimeout(ctx))
			defer cancel()
			return askBroker(attempt, d.cluster.Client.Broker(int(b.NodeID)), request)
		}}
	}
	for _, t := range d.topics {
		for p, leader := range t.Leaders {
			if q := all[leader.Broker]; q != nil && t.err == nil {
				q.partitions = append(q.partitions, partition{t, int32(p)})
			}
		}
	}

	var asking sync.WaitGroup
	for _, q := range all {
		asking.Go(func() { ask(q) })
	}
	asking.Wait()

	for _, q := range all {
		if isRefusal(q.err) {
			return Explain(q.err)
		}
	}
	for _, t := range d.topics {
		for p, leader := range t.Leaders {
			if q := all[leader.Broker]; t.err == nil && q != nil && q.err != nil && t.EndOffsets[p] == store.UnknownOffset {
				q.noteSilence(t, p)
			}
		}
		if t.hasNoOffsets() && limited.Err() != nil && d.cluster.throttling.isOn() {
			d.fail(t, errThrottled)
		}
	}
	return Explain(ctx.Err())
}

// noteSilence notes that the offsets of a partition are unknown because the broker has not answered.
func (q *questions) noteSilence(t *describedTopic, partition int) {
	if t.LeaderErr == nil {
		t.LeaderErr = q.explain()
	}
	if t.WhyUnknown == nil {
		t.WhyUnknown = map[int]string{}
	}
	t.WhyUnknown[partition] = fmt.Sprintf("broker %d does not answer at its advertised address %s; check it and its advertised.listeners",
		q.broker.NodeID, addressOf(q.broker))
}

// explain returns why the broker has not answered.
func (q *questions) explain() error {
	leader := fmt.Sprintf("broker %d, a leader with the advertised address %s,", q.broker.NodeID, addressOf(q.broker))
	if isTimeout(q.err) {
		return fmt.Errorf("%s does not answer in time; check it and its advertised.listeners, and %s: %w", leader, ifSlow, context.DeadlineExceeded)
	}
	return fmt.Errorf("%s can't be reached; check it and its advertised.listeners: %w", leader, q.err)
}

// maxAsked is the greatest number of partitions in one question. The answer has about 60 kB.
const maxAsked = 2000

// askInParts calls ask for maxAsked partitions at a time. If the time ends after some topics, the others are omitted, so
// that the next description has only those.
func (q *questions) askInParts(ask func()) {
	all := q.partitions
	for from := 0; from < len(all) && q.err == nil; from += maxAsked {
		q.partitions = slices.Clone(all[from:min(from+maxAsked, len(all))])
		ask()
		if isTimeout(q.err) && all[from].describedTopic != all[0].describedTopic {
			for _, p := range all[from:] {
				q.fail(p.describedTopic, errOmitted)
			}
		}
	}
}

// askBroker repeats a request once, because the broker may have closed an unused connection.
func askBroker(ctx context.Context, broker *kgo.Broker, request kmsg.Request) (kmsg.Response, error) {
	answer, err := broker.Request(ctx, request)
	if err != nil && ctx.Err() == nil && !isRefusal(err) {
		return broker.Request(ctx, request)
	}
	return answer, err
}

// ask returns nil if the broker does not answer.
func (q *questions) ask(request kmsg.Request) (answer kmsg.Response) {
	if q.err == nil {
		answer, q.err = q.send(request)
	}
	if q.err != nil {
		return nil
	}
	return answer
}

// confirmLeaders fails each topic of which the broker knows a newer leader or more partitions. A broker that was
// suspended or cut off can describe an old state, in which it is still the leader of a log that lacks the last records.
func (q *questions) confirmLeaders() {
	answer, ok := q.ask(q.metadataRequest()).(*kmsg.MetadataResponse)
	if !ok {
		return // a promotion does not need the brokers that lead nothing
	}

	for _, m := range answer.Topics {
		t := q.topicOf(&m)
		isNewer := func(p kmsg.MetadataResponseTopicPartition) bool {
			return m.TopicID != t.UUID || p.Partition < 0 || int(p.Partition) >= t.Partitions || int64(p.LeaderEpoch) > t.Leaders[p.Partition].Term
		}
		if t != nil && slices.ContainsFunc(m.Partitions, isNewer) {
			q.fail(t, fmt.Errorf("%w: topic %q has new leaders or partitions", store.ErrNotYet, t.Name))
		}
	}
}

// askStartsAndEnds is the part of askOffsets that a [store.Peer] needs.
func (q *questions) askStartsAndEnds() {
	starts := q.listOffsets(q.partitions, Everything, at(earliest))
	ends := q.listOffsets(q.partitions, Everything, at(latest))
	for _, p := range q.partitions {
		p.StartOffsets[p.index], p.EndOffsets[p.index] = starts[p], ends[p]
	}
}

// askOffsets sets all offsets of the partitions for which it gets all answers.
func (q *questions) askOffsets() {
	// Offsets only grow, so this order gives start <= stable <= end <= the leader's end.
	starts := q.listOffsets(q.partitions, Everything, at(earliest))
	stable := q.listOffsets(q.partitions, Committed, at(latest))
	ends := q.listOffsets(q.partitions, Everything, at(latest))
	present := q.epochEnds(q.partitions, partition.epoch)

	copiedEpoch := func(p partition) int32 {
		if int(p.index) < len(p.query.Epochs) {
			return p.query.Epochs[p.index]
		}
		return -1
	}
	earlier := q.epochEnds(q.where(func(p partition) bool { return copiedEpoch(p) >= 0 && copiedEpoch(p) != p.epoch() }), copiedEpoch)
	since := q.listOffsets(q.where(func(p partition) bool { return p.OffsetsSince != nil }), Everything,
		func(p partition) int64 { return max(p.query.Since.UnixMilli(), 0) })

	for _, p := range q.partitions {
		i := p.index
		p.StartOffsets[i], p.StableOffsets[i], p.EndOffsets[i] = starts[p], stable[p], ends[p]
		p.LeaderEnds[i] = max(ends[p], present[p].End, earlier[p].End) // a leader that has forgotten its epoch has no record of it
		if end, ok := earlier[p]; ok {
			p.Epochs[i] = end
		} else if copiedEpoch(p) >= 0 {
			p.Epochs[i] = present[p]
		}
		if copiedEpoch(p) >= 0 && p.Epochs[i].End < 0 && starts[p] == ends[p] { // the epoch is forgotten because its records are deleted
			p.Epochs[i] = store.EpochEnd{Epoch: copiedEpoch(p), End: ends[p]}
		}

		if offset, ok := since[p]; ok && offset >= 0 {
			p.OffsetsSince[i] = min(offset, stable[p])
		} else if ok { // no record is that late
			p.OffsetsSince[i] = stable[p]
		}
	}
}

func at(timestamp int64) func(partition) int64 { return func(partition) int64 { return timestamp } }

func (q *questions) where(holds func(partition) bool) []partition {
	return slices.DeleteFunc(slices.Clone(q.partitions), func(p partition) bool { return !holds(p) })
}

// listOffsets returns the offsets for timestamps.
func (q *questions) listOffsets(asked []partition, view View, timestamp func(partition) int64) map[partition]int64 {
	if len(asked) == 0 {
		return nil
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel = int8(view)
	for i, p := range asked {
		if i == 0 || p.Name != asked[i-1].Name {
			request.Topics = append(request.Topics, kmsg.ListOffsetsRequestTopic{Topic: p.Name})
		}
		t := &request.Topics[len(request.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p.index, CurrentLeaderEpoch: p.epoch(), Timestamp: timestamp(p)})
	}

	offsets := make(map[partition]int64, len(asked))
	if answer, ok := q.ask(request).(*kmsg.ListOffsetsResponse); ok {
		for _, t := range answer.Topics {
			for _, found := range t.Partitions {
				p := partition{q.topics[t.Topic], found.Partition}
				if q.isValue(p, found.ErrorCode) && (found.Offset >= 0 || timestamp(p) >= 0) {
					offsets[p] = found.Offset
				}
			}
		}
	}
	dropUnanswered(q, asked, offsets)
	return offsets
}

// epochEnds returns where epochs end. The present epoch ends where the leader's log does. After a move to another disk, a
// leader answers -1 for all epochs after that of its last record (KAFKA-15608).
func (q *questions) epochEnds(asked []partition, epoch func(partition) int32) map[partition]store.EpochEnd {
	if len(asked) == 0 {
		return nil
	}
	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID = -1 // a consumer
	for i, p := range asked {
		if i == 0 || p.Name != asked[i-1].Name {
			request.Topics = append(request.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: p.Name})
		}
		t := &request.Topics[len(request.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.OffsetForLeaderEpochRequestTopicPartition{Partition: p.index, CurrentLeaderEpoch: p.epoch(), LeaderEpoch: epoch(p)})
	}

	ends := make(map[partition]store.EpochEnd, len(asked))
	if answer, ok := q.ask(request).(*kmsg.OffsetForLeaderEpochResponse); ok {
		for _, t := range answer.Topics {
			for _, found := range t.Partitions {
				// A leader that is older than the mirror topic's last batch has not noticed that yet, and does not count.
				p := partition{q.topics[t.Topic], found.Partition}
				if q.isValue(p, found.ErrorCode) && p.index >= 0 && int(p.index) < p.Partitions && epoch(p) <= p.epoch() {
					ends[p] = store.EpochEnd{Epoch: found.LeaderEpoch, End: found.EndOffset}
				}
			}
		}
	}
	dropUnanswered(q, asked, ends)
	return ends
}

// dropUnanswered ends the questions about the partitions that were asked for in vain. Their offsets stay unknown.
func dropUnanswered[T any](q *questions, asked []partition, answers map[partition]T) {
	unanswered := map[partition]bool{}
	for _, p := range asked {
		if _, ok := answers[p]; !ok {
			unanswered[p] = true
		}
	}
	q.partitions = slices.DeleteFunc(q.partitions, func(p partition) bool { return unanswered[p] })
}

// isValue reports whether the answer for a partition has a value. An error that does not pass by itself fails the topic.
func (q *questions) isValue(p partition, code int16) bool {
	if p.describedTopic == nil {
		return false
	}

	err := kerr.ErrorForCode(code)
	if err != nil && !isLeaderChange(err) {
		q.fail(p.describedTopic, topicError("listing the offsets of", p.Name, "DESCRIBE", err))
	}
	return err == nil
}

// isLeaderChange reports whether an error of a partition passes when the leader is known again.
func isLeaderChange(err error) bool {
	return kerr.IsRetriable(err) && err != kerr.CorruptMessage || isAny(err, kerr.FencedLeaderEpoch, kerr.UnknownLeaderEpoch, kerr.InconsistentTopicID)
}
