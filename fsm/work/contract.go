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

// Database stores the states of one cluster. It has a row for each link and for each topic, with the name as the key. Each method is a
// transaction of its own, and a write is durable when it returns. A read must see every finished write, so don't read
// from a cache or from a replica that lags.
type Database interface {
	// LoadLink returns this cluster's half of a link. If there is no such link, it returns the zero Half and no error.
	LoadLink(ctx context.Context, name string) (fsm.Half, error)

	// LoadTopic returns a topic as it was saved. A missing row is no error: return a Topic with only State.Status set, to
	// [fsm.Regular] if your brokers have the topic, and to [fsm.Absent] if not.
	LoadTopic(ctx context.Context, name string) (fsm.Topic, error)

	// TopicsOf returns the topics whose Link is linkName, in any order.
	TopicsOf(ctx context.Context, linkName string) ([]fsm.Topic, error)

	// SaveTopic stores all of t. In one step with the write, it checks that the stored revision is t.Revision-1, where a
	// missing row counts as 0, and that the link t.Link exists, unless t.Link is empty. If a check fails, it stores
	// nothing and returns [ErrConflict].
	SaveTopic(ctx context.Context, t fsm.Topic) error

	// RemoveLink removes the row of a link, if there is one. In one step with that, it checks that no topic has this
	// Link, and otherwise returns [ErrConflict]. In SQL, a foreign key makes this check and the second one of SaveTopic.
	RemoveLink(ctx context.Context, name string) error
}

// Brokers hold the records of this cluster. Each method gets the topic as it is stored, and must not modify its slice.
// Any call may be repeated. A slice of offsets has one for each partition, and an end is the offset of the next record.
//
// # The log rejects older revisions
//
// For each topic name, the log durably keeps the highest revision that it has seen, also after the topic is deleted.
// Every method begins with this check, and repeats it in one step with each write, under the same lock or transaction:
//
//	if t.Revision < log.revision {
//		return errOutdated // any error
//	}
//	log.revision = t.Revision
//
// A producer's write makes the same check. The broker reads the topic's row, perhaps from a cache, and rejects the
// producer unless the status is [fsm.Writable]. It then checks that row's revision in one step with the append. A
// consumer's commit to a writable topic raises the log's revision too.
//
// So a Truncate that arrives late can't remove new records, and a broker with an old row can't append after a Fence. No
// call ends a fence: the next writable row has a higher revision.
type Brokers interface {
	// Fetch copies some records from the topic t.Source on the other cluster of t.Link, to the same offsets, and returns.
	// It creates the log and its partitions where they are missing. caughtUp means that each partition durably has all
	// records up to the source's end, and that this end was read during this call.
	//
	// If copying can never go on, return the error of [Failed]: with [link.MirrorSourceTopicIDChanged] if the source was
	// replaced, and with [link.MirrorUnexpectedTruncation] if its log is shorter. Read the local end before the
	// source's, or a concurrent Fetch makes the source look shorter. After any other error, Fetch is called again. Return such
	// an error for a missing source, because a broker may only be late to learn of it.
	//
	// To notice a replaced source, store its topic id with the log, as the log's source id. Only a Fetch that creates the
	// log may accept any source. For an existing log, one of the two topics must have the other's id as its source id.
	// Check both directions, because a former source topic has no source id, or an old one, until its first Fetch.
	//
	// loss is usually empty, which leaves t.Loss as it is. If the source has removed records before they were copied, stop
	// before the gap and return [link.LossProved]. Append past a gap only if t.Loss is LossProved already: then the loss
	// is stored, and no crash can hide it. Records that were removed before the first copy are no loss.
	//
	// Two other kinds are rare. Return [link.LossSuspected] at a gap where compaction may have removed a tombstone, and
	// pass that gap if t.Loss is LossSuspected or LossProved. A log that remembers its gaps may end a loss: it returns
	// [link.LossPassed] once it starts after all of them and none was suspected, and LossProved if that stops being true.
	Fetch(ctx context.Context, t fsm.Topic) (caughtUp bool, loss link.LossKind, err error)

	// SyncMetadata copies the topic configs and consumer offsets of t.Source a last time, before a promotion or a reversal
	// makes the topic writable. It returns nil only if it has copied all that the link's configs ask for.
	SyncMetadata(ctx context.Context, t fsm.Topic) error

	// Describe returns the ends of the local log, or an error if an end is unknown. groupsIdle means that no consumer
	// group whose offsets the link copies has a member on this cluster.
	Describe(ctx context.Context, t fsm.Topic) (ends []int64, groupsIdle bool, err error)

	// StopMirroring is called for a failover or the forced deletion of a link, and must not call the other cluster. It
	// gives every partition t.Revision, so that no earlier Fetch can append. It then lowers consumer offsets that are
	// beyond the ends of the log, and returns those ends. If no Fetch has created the log yet, it creates an empty one, with
	// at least one partition.
	StopMirroring(ctx context.Context, t fsm.Topic) (ends []int64, err error)

	// Fence makes the end of the log final, before a reversal or a restore turns a writable topic into a mirror topic. It
	// returns nil only when every broker of the topic has t.Revision, and every record that a broker has accepted is
	// replicated and can be fetched. Until then it waits, or returns an error.
	Fence(ctx context.Context, t fsm.Topic) error

	// Truncate removes the records at and after the offsets, for a restore, and lowers consumer offsets that are beyond
	// them. It returns nil when every replica has done so durably. It skips a partition that is shorter or missing.
	//
	// In a compacted topic, a removed record may have replaced an earlier one. Empty such a log, so that Fetch copies it anew.
	Truncate(ctx context.Context, t fsm.Topic, offsets []int64) error
}

// Peer is your transport to the other cluster of a link. Both clusters must know the link by the same name. Authenticate
// both ends: a message can make a topic read-only, and an answer of the wrong cluster can end a fence.
type Peer interface {
	// View calls [Worker.View] on the other cluster, and returns its result. It must ask anew each time.
	View(ctx context.Context, linkName, topic string) (fsm.PeerView, error)

	// Send calls [Worker.Receive] on the other cluster of m.Link. It returns nil only if Receive has returned nil. A message
	// may be lost, repeated or late.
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
