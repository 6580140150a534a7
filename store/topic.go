package store

import (
	"context"
	"time"
)

// Topics returns data of the topics of the local cluster, including its mirror topics once their logs exist.
type Topics interface {
	// Topic returns the data of a topic, the zero TopicInfo if it does not exist.
	Topic(ctx context.Context, name string) (TopicInfo, error)
}

// Topics returns [Options].Topics, which may be nil.
func (s hostSeam) Topics() Topics { return s.c.opts.Topics }

// UnknownOffset is the offset of a partition that can't be read now, for example because it has no leader.
const UnknownOffset = -1

// TopicInfo describes the log of a topic. The zero value means that it does not exist. Each list has one element
// for each partition.
type TopicInfo struct {
	Exists bool
	// ID is Kafka's id of the topic, empty if unknown. It keeps a topic from being restored from the copy of a deleted
	// topic with the same name. It has at most 64 of the characters [a-zA-Z0-9._-].
	ID         string
	Partitions int
	// EndOffsets are the high watermarks, nil if all are unknown. With StartOffsets, an element may be
	// [UnknownOffset]. An end is not a number of records: a log can begin late and have gaps.
	EndOffsets []int64
	// StartOffsets are the log start offsets, which retention and DeleteRecords raise, and compaction does not. An
	// element may be [UnknownOffset]. If they are nil, each log is assumed to have all records from offset 0.
	StartOffsets []int64
	// StableOffsets are the last stable offsets of a source topic: the first offset of the oldest open transaction, or
	// else the end. Nil means that there are no transactions.
	StableOffsets []int64
	// LeaderEnds are the log end offsets of the leaders of a source topic. With acks=1, a leader acknowledges records
	// that are still beyond the high watermark. A promotion waits for those records, unless LeaderEnds is nil. An
	// element may be [UnknownOffset]. To get them from Kafka, send OffsetForLeaderEpoch for the current epoch.
	LeaderEnds []int64
	// Epochs show whether a source topic has lost records that were copied; nil skips that check. For the mirror
	// topic, each has the source's leader epoch of the last copied batch, and the offset after that batch. For the
	// source topic, each is the answer to OffsetForLeaderEpoch for that epoch. While that answer is unknown, the partition
	// is not copied.
	Epochs []EpochEnd
	// Compacted is set if cleanup.policy includes compact. TombstoneRetention is delete.retention.ms. Without
	// Compacted, 0 means unknown, and the host can't notice tombstones that were removed while compaction was briefly
	// on. Kafka accepts values that overflow a Duration; give the largest Duration for those.
	Compacted          bool
	TombstoneRetention time.Duration
	// WasCompacted is set if compaction has removed a record of the log, whatever cleanup.policy is now. A restore then
	// usually copies the log again. A server that lets users switch compaction off must set it, or a restore can lose keys.
	WasCompacted bool
	// Retention is nil if it is unknown. Unless both clusters set it, the dry run of a restore assumes that the new source
	// keeps less, and so may count too much. A reversal is then rejected if only the other half syncs a retention.
	Retention *Retention
}

// Retention has the limits by which a topic deletes its oldest records. As in Kafka, a negative value means no limit,
// and 0 keeps nothing. Set both to -1 if cleanup.policy lacks delete.
type Retention struct {
	// Millis is retention.ms and Bytes is retention.bytes, or the server's default if the topic does not set it.
	Millis int64 `json:"ms"`
	Bytes  int64 `json:"bytes"`
}

// EpochEnd is a leader epoch, and the offset after its last record.
type EpochEnd struct {
	// Epoch is -1 if it is unknown, and for a log whose last batch was not copied from the source topic.
	Epoch int32
	End   int64
}
