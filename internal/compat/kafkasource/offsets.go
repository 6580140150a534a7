package kafkasource

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// questions asks one broker about the offsets of the partitions that it leads.
type questions struct {
	topic *Topic
	send  func(kmsg.Request) (kmsg.Response, error)

	// partitions are those for which all questions have been answered.
	partitions []int32
	// err is an error that does not pass by itself, such as a missing permission.
	err error
}

// listOffsets returns offsets by partition.
func (q *questions) listOffsets(timestamp int64, view View) map[int32]int64 {
	if len(q.partitions) == 0 {
		return nil
	}
	topic := kmsg.ListOffsetsRequestTopic{Topic: q.topic.Name}
	for _, p := range q.partitions {
		topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p, CurrentLeaderEpoch: q.topic.Leaders[p].Epoch, Timestamp: timestamp})
	}
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel, request.Topics = int8(view), []kmsg.ListOffsetsRequestTopic{topic}

	offsets := map[int32]int64{}
	if answer, err := q.send(request); q.isAnswer(err) {
		for _, t := range answer.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range t.Partitions {
				if q.isValue(p.ErrorCode) && (p.Offset >= 0 || timestamp >= 0) {
					offsets[p.Partition] = p.Offset
				}
			}
		}
	}
	q.partitions = slices.DeleteFunc(q.partitions, func(p int32) bool {
		_, answered := offsets[p]
		return !answered
	})
	return offsets
}

// epochEnds returns where the epochs end, for the partitions that have one in epochs.
func (q *questions) epochEnds(epochs []store.EpochEnd) map[int32]store.EpochEnd {
	hasEpoch := func(p int32) bool { return int(p) < len(epochs) && epochs[p].Epoch >= 0 }
	topic := kmsg.OffsetForLeaderEpochRequestTopic{Topic: q.topic.Name}
	for _, p := range q.partitions {
		if hasEpoch(p) {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetForLeaderEpochRequestTopicPartition{Partition: p, CurrentLeaderEpoch: q.topic.Leaders[p].Epoch, LeaderEpoch: epochs[p].Epoch})
		}
	}
	if len(topic.Partitions) == 0 {
		return nil
	}
	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID, request.Topics = -1, []kmsg.OffsetForLeaderEpochRequestTopic{topic} // -1 is a consumer

	ends := map[int32]store.EpochEnd{}
	if answer, err := q.send(request); q.isAnswer(err) {
		for _, t := range answer.(*kmsg.OffsetForLeaderEpochResponse).Topics {
			for _, p := range t.Partitions {
				// A leader without an answer is older than the mirror topic's last batch, and has not noticed that yet.
				if q.isValue(p.ErrorCode) && p.EndOffset >= 0 {
					ends[p.Partition] = store.EpochEnd{Epoch: p.LeaderEpoch, End: p.EndOffset}
				}
			}
		}
	}
	q.partitions = slices.DeleteFunc(q.partitions, func(p int32) bool {
		_, answered := ends[p]
		return hasEpoch(p) && !answered
	})
	return ends
}

// isAnswer reports whether a request has got an answer.
func (q *questions) isAnswer(err error) bool {
	if isRefusal(err) {
		q.err = err
	}
	return err == nil
}

// isValue reports whether the answer for a partition has a value.
func (q *questions) isValue(code int16) bool {
	err := kerr.ErrorForCode(code)
	if err != nil && !isLeaderChange(err) {
		q.err = err
	}
	return err == nil
}

// isLeaderChange reports whether an error of a partition passes when the leader is known again.
func isLeaderChange(err error) bool {
	return kerr.IsRetriable(err) || isAny(err, kerr.FencedLeaderEpoch, kerr.UnknownLeaderEpoch)
}
