package work

import (
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// ErrConflict means that a [Database] has rejected a write because another write came first. The Database returns it, wrapped
// or not. A request then starts again, and returns the error only after several conflicts in a row.
var ErrConflict = errors.New("work: the topic or its link was changed meanwhile")

// Database stores the states of one cluster. It has a row for each link and for each topic, with the name as the key.
// Names of links and topics are case-sensitive.
//
// D1 durable: Each method is a transaction of its own, and a write is durable when it returns.
//
// D2 fresh: A read sees every finished write. So don't read from a cache, or from a replica that lags.
type Database interface {
	// LoadLink returns this cluster's half of a link.
	//
	// D3 missing link: If there is no such link, as for the empty name, LoadLink returns the zero Half and no error.
	LoadLink(ctx context.Context, name string) (fsm.Half, error)

	// LoadTopic returns a topic as it was saved.
	//
	// D4 missing topic: A missing row is no error. LoadTopic returns a Topic with only State.Status set: to
	// [fsm.Regular] if your brokers have the topic, and to [fsm.Absent] if not.
	LoadTopic(ctx context.Context, name string) (fsm.Topic, error)

	// TopicsOf returns the topics of a link, in any order.
	//
	// D5 all topics: The result has each topic whose Link is linkName, whatever its status, and no other topic.
	TopicsOf(ctx context.Context, linkName string) ([]fsm.Topic, error)

	// SaveTopic stores a topic.
	//
	// D6 whole row: Every field of t is stored. The name of a topic or a link has up to 249 characters, and the state
	// can have an offset for each partition, so don't limit the size of a row.
	//
	// D7 deleted topic: A row with the status [fsm.Absent] is stored like any other, and is never removed.
	//
	// D8 next revision: In one step with the write, SaveTopic checks that the stored revision is t.Revision-1. A
	// missing row counts as 0. If the check fails, it stores nothing and returns [ErrConflict].
	//
	// D9 link exists: In the same step, it checks that the link t.Link exists, unless t.Link is empty. If the check
	// fails, it stores nothing and returns ErrConflict.
	SaveTopic(ctx context.Context, t fsm.Topic) error

	// RemoveLink removes the row of a link, if there is one.
	//
	// D10 link unused: In one step with the removal, RemoveLink checks that no topic has this Link. If the check fails,
	// it removes nothing and returns [ErrConflict]. In SQL, a foreign key makes this check and that of D9.
	RemoveLink(ctx context.Context, name string) error
}

// Brokers hold the records of this cluster. Each method gets the topic as it is stored, or as it was stored earlier. A
// slice of offsets has one for each partition, and an end is the offset of the next record. So a local end also counts
// the records that are not replicated yet.
//
// B1 repeats: Any call may be repeated, also while the first one runs. No method modifies the slice in its topic.
//
// # The log rejects older revisions
//
// B2 revision: For each topic name, the log keeps the highest revision that it has seen. Every method begins with this
// check, and repeats it in one step with each write, under the same lock or transaction:
//
//	if t.Revision < log.revision {
//		return errOutdated // any error
//	}
//	log.revision = t.Revision
//
// B3 lasting revision: That revision is durable, and is kept after the log is deleted.
//
// B4 producers: A broker reads the topic's row, perhaps from a cache, and rejects a producer unless the status is
// [fsm.Writable]. It makes the check of B2 with that row, in one step with the append.
//
// B5 commits: A consumer's commit to a writable topic makes the check of B2 too. So the commit raises the log's
// revision, and is rejected if the broker's row is outdated.
//
// So a Truncate that arrives late can't remove new records, and a broker with an old row can't append after a Fence.
// After a promotion or a reversal, a late Fetch can still append, until the first producer or consumer writes.
//
// # Logs and their ids
//
// A log has an id of its own, which no other log ever has, not even a later one of the same name. Its source id is the
// id of the log that it has last copied, if any. Two logs are related if one's source id is the other's own id. Both
// directions count, because a former source topic has no source id, or an old one, until its first Fetch.
//
// B6 creation: You create the log of an ordinary topic after [Worker.CreateTopic], with the check of B2 for the
// returned row. The log gets a new id, and no source id. A repeated creation leaves an existing log as it is.
//
// B7 deletion: The function of [Worker.SetDeleteLog] makes the check of B2, also for a missing log. It durably deletes
// the records, both ids and the consumer offsets, and returns nil if they are already gone.
type Brokers interface {
	// Fetch copies some records from the topic t.Source on the other cluster of t.Link, and returns. If copying can
	// never go on, it returns the error of [Failed]. After any other error, Fetch is called again.
	//
	// B8 same offsets: Each record is copied once, to the partition and the offset that it has in the source.
	//
	// B9 partitions: Fetch creates a missing log, and the partitions that were added to the source.
	//
	// B10 caught up: caughtUp means that each partition durably has all records up to the source's end, and that this
	// end was read during this call. The source's end is the replicated one, which Kafka calls the high watermark.
	//
	// B11 replaced source: Fetch reads both ids of the source together with its records. If the local log exists and is
	// not related to the source, Fetch appends nothing, and fails with [link.MirrorSourceTopicIDChanged]. A log has
	// only one source id, so a topic that a reversal left paused also fails if its source has copied a third log since.
	//
	// B12 source id: Fetch stores the source's own id as the log's source id before it appends. For a new log, it does
	// so before the log exists, or in the same step. Otherwise a crash leaves a log that is related to nothing.
	//
	// B13 shorter source: If a partition of the source ends below the local one, Fetch fails with
	// [link.MirrorUnexpectedTruncation]. It reads the local end before the source's, or a concurrent Fetch would make
	// the source look shorter.
	//
	// B14 rewritten source: Fetch also fails with MirrorUnexpectedTruncation, and appends nothing, if the source has
	// another record at the last copied offset, or if its leader epochs show a cut below the local end. A restore cuts
	// a log and fills it again, so the source may never look shorter. A record that is no longer there, as after
	// retention or compaction, proves nothing.
	//
	// B15 missing source: If the source is missing or does not answer, Fetch returns an ordinary error, and not that of
	// Failed. A broker may only be late to learn of the topic.
	//
	// B16 gap: loss is usually empty, which leaves t.Loss as it is. If the source has removed records before they were
	// copied, Fetch stops before the gap and returns [link.LossProved]. It appends past a gap once t.Loss is
	// LossProved, and only then: the loss is stored, and no crash can hide it.
	//
	// B17 first copy: Records that were removed before the first copy are no loss. That holds for each partition by
	// itself, also for an added one, and for one that Truncate has emptied by B29. We recommend that a Fetch of a
	// partition that is still empty counts as its first copy: if you take an end of 0 for "not copied yet", a topic
	// that was mirrored while empty can miss its first records without a loss.
	//
	// B18 compaction: At a gap where compaction may have removed a tombstone, Fetch returns [link.LossSuspected]. It
	// passes that gap only if t.Loss is LossSuspected or LossProved.
	//
	// B19 passed loss: A log that remembers its gaps may end a loss. Fetch returns [link.LossPassed] only if the log
	// starts after all of them and none was suspected, and LossProved if that stops being true.
	Fetch(ctx context.Context, t fsm.Topic) (caughtUp bool, loss link.LossKind, err error)

	// SyncMetadata copies the topic configs and consumer offsets of t.Source a last time, before a promotion or a
	// reversal makes the topic writable. If a loop of yours copies them regularly, let it call SyncMetadata with rows
	// that are [fsm.Fetching]: B2 then rejects a copy that arrives after a failover.
	//
	// B20 complete sync: SyncMetadata returns nil only if it has copied all that the link's configs ask for.
	//
	// B21 synced offsets: It lowers a consumer offset that is beyond the end of the local log to that end. The source
	// of a promotion may have grown since the last Fetch, and the consumer would skip new records.
	SyncMetadata(ctx context.Context, t fsm.Topic) error

	// Describe returns the state of the local log.
	//
	// B22 ends: ends has the end of each partition, with the records that are not replicated yet. If an end is unknown,
	// Describe returns an error.
	//
	// B23 idle groups: groupsIdle means that no consumer group whose offsets the link copies has a member on this
	// cluster.
	Describe(ctx context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error)

	// StopMirroring is called for a failover or the forced deletion of a link.
	//
	// B24 local stop: StopMirroring does not call the other cluster.
	//
	// B25 final ends: It gives every partition t.Revision, so that no earlier Fetch can append. It then lowers consumer
	// offsets that are beyond the ends of the log, and returns those ends.
	//
	// B26 early stop: If no Fetch has created the log yet, it creates an empty one, with at least one partition and
	// without a source id.
	StopMirroring(ctx context.Context, t fsm.Topic) (ends []int64, err error)

	// Fence makes the end of the log final, before a reversal or a restore turns a writable topic into a mirror topic.
	//
	// B27 fence: Fence returns nil only when every broker of the topic has t.Revision, and every record that a broker
	// has accepted is replicated and can be fetched. Until then it waits, or returns an error. No call ends a fence:
	// producers write again as soon as they have a writable row with a higher revision.
	Fence(ctx context.Context, t fsm.Topic) error

	// Truncate cuts the log for a restore.
	//
	// B28 cut: Truncate removes each partition's records at and after its offset, and skips a partition that is shorter
	// or missing. It returns nil when every replica has done so durably.
	//
	// B29 copy anew: Truncate empties a partition that compaction has changed, or that starts at or beyond its offset,
	// so that Fetch copies it from the source's start. In a compacted topic, a record that is cut off may have replaced
	// an earlier one. Truncate only cuts every other partition, even if retention has moved its start: an emptied one
	// has no records to fail over to until they are copied again. A kept partition does not get back the older records
	// that the source has. For the costs and what to do, see
	// https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/USING.md#before-a-restore.
	//
	// B30 cut offsets: Truncate lowers the consumer offsets that are beyond the offsets.
	Truncate(ctx context.Context, t fsm.Topic, offsets []int64) error
}

// Peer is your transport to the other cluster of a link.
//
// P1 right cluster: Both clusters are authenticated, and each is the one that the link names. A message can make a
// topic read-only, and an answer of the wrong cluster can end a fence.
//
// P2 one name: Both clusters know the link by the same name.
type Peer interface {
	// View calls [Worker.View] on the other cluster.
	//
	// P3 fresh view: View asks anew each time, and returns the whole result, or an error.
	//
	// P4 related: View sends both ids of the local log named topic, if there is one. The other cluster passes
	// mirroredThis as true if and only if its log is related to that one, in either direction; see [Brokers]. So it is
	// false if neither topic has fetched. Only a restore needs it, and both topics of a restore have the same name.
	//
	// P5 readable: The other cluster passes readable as true if and only if its ACLs let the link read the topic.
	View(ctx context.Context, linkName, topic string) (fsm.PeerView, error)

	// Send calls [Worker.Receive] on the other cluster of m.Link. A message may be lost, repeated or late.
	//
	// P6 received: Send returns nil only if Receive has returned nil.
	//
	// P7 unchanged: Receive gets every field of the message as it was sent.
	Send(ctx context.Context, m Message) error
}

// Message is what one [Worker] tells the other during a reversal. Your transport carries it unchanged, for example as
// JSON. It is a comparable value, and the zero Message is invalid.
type Message struct {
	_ struct{}

	// Link and Topic have the same names on both clusters.
	Link, Topic string
	// Event is [fsm.EventPeerReverse], [fsm.EventPeerStopped] or [fsm.EventPeerAbort].
	Event fsm.Event
	// Sequence is the number of the reversal or of the stop.
	Sequence uint32
	// Pause means that the new mirror topic will be paused.
	Pause bool
}

// Failed returns the error by which [Brokers].Fetch makes a mirror topic FAILED, with a reason such as
// [link.MirrorSourceTopicIDChanged]. You may wrap it. A FAILED topic never copies again, so return this error only if
// an answer of the source proves the reason.
func Failed(reason link.MirrorError) error { return failure{reason} }

type failure struct{ reason link.MirrorError }

func (f failure) Error() string { return "the mirror topic has failed: " + string(f.reason) }
