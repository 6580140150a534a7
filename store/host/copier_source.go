package host

import (
	"context"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// Source reads the other cluster of a link, for a [Copier]. If that cluster has a Copier too, its [Copier.Source] gives
// the answers, and the server only carries them: requests and answers are plain data, which packages such as
// encoding/gob and encoding/json can encode.
//
// These rules apply to both methods:
//
//   - Expect concurrent calls, and return when ctx is done.
//   - Ask the cluster in each call, and never answer from a cache. A promotion that relies on old metadata loses
//     records.
//   - Return an error only if the whole call has got no answer. Wrap [store.ErrPeerUnreachable] or
//     [store.ErrPeerRefused] if that is the cause, and include no secret.
//   - Report the failure of one topic, partition or broker inside the answer, so that the others are still copied.
//   - In Describe, don't wait for a slow topic: answer for the others, and give it a Reason. Otherwise the whole link can
//     stall for minutes once more than 32 topics hang.
//
// # Apache Kafka
//
// The example in internal/examples/kafkasource is a Source for Kafka. If you write another one, keep these rules.
//
// Describe sends these requests in order, each for all its topics, so that no start lies beyond an end, and the policy
// is newer than the records:
//
//  1. Metadata, without auto-creation, gives Exists, the ID in base64.RawURLEncoding, Partitions and Leaders. Report a
//     missing topic only for UNKNOWN_TOPIC_OR_PARTITION, because a source that stays missing fails the mirror topic for
//     good.
//  2. For [DescribeRequest].Final, send Metadata to every broker. Omit a topic if any broker knows a newer leader or
//     more partitions.
//  3. ListOffsets gives StartOffsets (earliest), StableOffsets (latest with read_committed) and EndOffsets (latest).
//  4. OffsetForLeaderEpoch gives LeaderEnds for the present epoch, and Epochs for the asked one. Without an asked
//     epoch, a partition has the epoch -1 and the end [store.UnknownOffset]. An unknown epoch, -1 without an error,
//     means that the leader has no record from that epoch on: it forgets such epochs in a move to another disk. Then
//     use the end from step 3 for LeaderEnds, and for Epochs, with the asked epoch, if the log is empty.
//  5. DescribeConfigs gives Compacted and TombstoneRetention.
//
// Read is one raw Fetch request, on a connection of its own:
//
//   - Use no consumer group and no automatic offset reset. A reset skips records, and hides the loss from the host.
//     Answer OFFSET_OUT_OF_RANGE with [Chunk].Outdated.
//   - Send the leader epoch with each request about a partition. A new leader then rejects the request, so the records
//     come from the log that the host has checked.
//   - Set [Chunk].Next to the end of the last batch. Markers, aborted records and compacted records have offsets that a
//     consumer never sees, and a log that ends at the last visible record stays too short for a promotion.
//   - Use a fetch session for many partitions. Without one, 2000 idle partitions cost 400 kB a second.
//
// The link also needs a [store.Peer] for Kafka:
//
//   - Ask a broker for the cluster id in each call. Reuse clients, because the library never closes a Peer.
//   - Kafka knows nothing of links, so return [store.ErrLinkNotFound] for a half, and describe every topic as an ordinary
//     one. Set Readable unless Kafka denies READ.
//   - Let concurrent calls share requests that begin after them: the host asks about hundreds of topics at a time.
type Source interface {
	// Describe returns the metadata of at most 1000 topics.
	Describe(ctx context.Context, request DescribeRequest) (DescribeAnswer, error)
	// Read reads partitions that have the same Leader.Broker. A Copier makes a few such calls at a time for each broker,
	// and one that waits for records must not delay the others.
	Read(ctx context.Context, request ReadRequest) (ReadAnswer, error)
}

// DescribeRequest is the argument of [Source].Describe.
type DescribeRequest struct {
	_ struct{}

	Topics []TopicQuery
	// Final is set if a promotion or a reversal will rely on the answer. A broker that is cut off from its cluster can
	// describe an old log, so a source with several brokers then makes sure that no broker knows a newer leader or more
	// partitions.
	Final bool
}

// TopicQuery asks for one topic.
type TopicQuery struct {
	_ struct{}

	Name string
	// Epochs has for each partition the leader epoch of the last copied offset, or -1. The answer has the ends of these
	// epochs. The list may be shorter than the topic's partitions.
	Epochs []int32
	// Since asks for [SourceTopic].OffsetsSince, unless it is zero.
	Since time.Time
}

// DescribeAnswer is the result of [Source].Describe.
type DescribeAnswer struct {
	_ struct{}

	// ClusterID is the id of the cluster that has answered. The Copier rejects the answer if the link expects another
	// cluster.
	ClusterID string
	// Topics has the topics by name. A topic that is omitted is asked for again, usually on its own.
	Topics map[string]SourceTopic
}

// SourceTopic describes a topic of the other cluster. The zero value says that the topic does not exist; if it stays
// missing, its mirror topic becomes FAILED.
type SourceTopic struct {
	_ struct{}

	// TopicInfo needs ID, StartOffsets and EndOffsets. Read the starts before the ends, so that a start that rises
	// meanwhile is not beyond its end. Read the ends before the cleanup.policy, so that a topic described as Compacted
	// has no record below those ends that was written after compaction was switched off; see [Job.CheckSource]. All
	// offsets of a partition whose leader does not answer are [store.UnknownOffset].
	store.TopicInfo
	// Leaders has one element for each partition. It may be nil, but then no [Leader].Term shows that a log was
	// truncated between two reads. So the Copier describes the topic and compares its records again after each read.
	Leaders []Leader
	// OffsetsSince has for each partition the offset of the first record whose timestamp is not before
	// [TopicQuery].Since, or the end if there is none. It is nil if the records have no timestamps.
	OffsetsSince []int64
	// WhyUnknown may say, by partition, why its offsets are unknown, such as the address of a leader that does not answer.
	// The API shows the text, so it must contain no secret, and should not change while its cause lasts.
	WhyUnknown map[int]string `json:",omitempty"`
	// Reason is why the topic can't be described, such as a missing permission. If it has a code, the other fields are
	// ignored, and the API shows it.
	Reason link.LinkTaskError
}

// Leader says where a partition is read, and which version of its log is there.
type Leader struct {
	_ struct{}

	// Broker is the same for the partitions that one request can read.
	Broker int32
	// Term changes whenever the log may have lost records at its end. In Kafka it is the present leader epoch. It is
	// not the term of a share.
	Term int64
}

// ReadRequest is the argument of [Source].Read.
type ReadRequest struct {
	_ struct{}

	// Spans are served in their order, until MaxBytes is reached. No partition has two.
	Spans []Span
	// MaxBytes limits the entries of the whole answer. The first entry of an answer may exceed this limit and that of
	// its span.
	MaxBytes int
	// MaxWait is how long the source waits for a record if no span has one. A source that can't wait answers at once.
	MaxWait time.Duration
}

// Span asks for the entries of a partition from an offset on.
type Span struct {
	_ struct{}

	Topic     string
	Partition int
	// TopicID and Leader are from the last answer of Describe. Only that log may answer.
	TopicID  string
	Leader   Leader
	From     int64
	MaxBytes int
}

// ReadAnswer is the result of [Source].Read.
type ReadAnswer struct {
	_ struct{}

	// Chunks has at most one element for each span. It omits the spans that have nothing new.
	Chunks []Chunk
	// Throttle is how long the source demands to wait because a quota is used up, or 0.
	Throttle time.Duration
}

// Chunk answers one [Span]. It covers all offsets from the span's From up to, but excluding, Next.
type Chunk struct {
	_ struct{}

	// Span is the index in [ReadRequest].Spans.
	Span int
	// Entries are in the order of their offsets. The first one may begin before [Span].From, if it is a record batch
	// that contains that offset.
	Entries []Entry
	// Next is the offset to go on with. It is beyond the last entry if the offsets between have no record.
	Next int64
	// Hidden counts the offsets that have no entry because a reader of committed records skips them: markers and aborted
	// records. In a log that was never compacted, it counts all offsets without an entry. Any other offset without a
	// record is a gap that compaction has left.
	Hidden int64
	// Epoch is the leader epoch of the offset before Next. The Copier ignores it if the topic's [SourceTopic] has no
	// Epochs.
	Epoch int32
	// End is the offset up to which the partition could be read now, or 0 if that is unknown.
	End int64

	// Outdated is set in place of the result if the topic has another id, the partition has another [Leader] than the
	// span names (in Broker or in Term), or From is outside the log. Never skip ahead to the start: the Copier must
	// learn that records are lost.
	Outdated bool
	// Reason is set in place of the result if the partition can't be read for another cause. The API shows it.
	Reason link.LinkTaskError
}
