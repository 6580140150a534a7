package host

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ErrReadOnly matches the error of [Gate.AdmitProducer] for a topic to which producers must not write.
var ErrReadOnly = errors.New("host: the topic is a mirror topic, and read-only")

// Gate decides who may change one log: producers, or a duty. It remembers whom it has admitted last, and reads
// the store when the writer changes. So appends cost no read, and go on while the store is down.
//
// That is safe because a topic that exists becomes read-only only after Fence, and writable only after Drain or Stop,
// or the deletion of its link. The exception is a topic that a producer creates while another process creates a mirror
// topic of that name. So the Gate of an ordinary topic reads again after a second, and whenever the time since its
// first read has doubled. If such a read fails or needs more than a second, producers go on. The Gate lets no duty copy
// into such a topic, so the mirror topic becomes FAILED and keeps the producers' records.
//
// A server keeps these rules:
//
//  1. A log has one Gate, where the log is written: with several processes, at the leader of each partition.
//     A process that has a duty for the topic sends it there. For logs without a leader, see below.
//  2. The server calls the Gate and changes the log under one lock, which [store.Topics] also takes. The Gate
//     has no lock of its own.
//  3. Drain, Stop, Fence and Truncate call [Gate.AdmitDuty] even if they have nothing to change.
//  4. Fetch and Drain append a record only at its offset, because a late Fetch may have appended it meanwhile.
//  5. The server replaces the Gate by a zero one when the topic is deleted or could not be created, when the
//     log gets another leader, and after an import or a loaded backup of the store.
//
// The zero Gate has admitted no writer.
//
// # A log that several processes write
//
// If each process has a Gate for the same log, a fence resets only one of them. So store a counter with the topic's name.
// Under the lock that all processes share, raise it in each duty except Fetch, at a deletion, and whenever the writer
// changes between clients and duties. A process that finds a new value replaces its Gate by a zero one before it asks.
//
// # A topic that is created twice
//
// If a producer and another process create a topic and a mirror topic of the same name, the mirror topic becomes FAILED
// with UNEXPECTED_TRUNCATION, after about 5 seconds if the source is shorter. The topic may have the source's configs.
// A failover keeps the producers' records.
//
// The Gate misses this race after a restart or a change of the leader before the first copy. The producer's log then looks
// like an earlier copy. Unless [Server].PrefixOfSource finds a difference, the producer's records are removed or taken for
// copies, and the host only warns that the topic "has a log before its first copy". To exclude that loss, return [Failed]
// from Fetch and Drain if a new mirror topic begins with a producer's records. The example in
// internal/e2e/replicator/compare.go decides that by producer ids, and a [Copier] by its saved state.
type Gate struct {
	producers bool
	// admitted is when the producers of an ordinary topic were first admitted. It is kept when producers are rejected
	// later, because their records are still in the log.
	admitted time.Time
	recheck  time.Duration // how long after admitted the store is read again; 0 for never
	fetch    fetchID       // the Fetch that was admitted last; zero if another writer has come since
}

const (
	firstRecheck   = time.Second
	recheckTimeout = time.Second
	// creationLasts is the longest time between the StateTime of a new mirror topic and the commit that stores it,
	// including the skew of clocks. If producers were admitted later than that, they did not race with the creation:
	// the mirror topic came into the store afterwards, by an import.
	creationLasts = time.Minute
)

type fetchID struct {
	link           link.ID
	revision, term kv.Revision
}

// AdmitProducer returns nil if producers may write to the topic, or create it. Otherwise the error matches
// [ErrReadOnly], or is one of [store.Cluster.FindMirror]. A refusal is not remembered.
func (g *Gate) AdmitProducer(ctx context.Context, cluster *store.Cluster, topic string) error {
	if g.producers {
		return g.admitAgain(ctx, cluster, topic)
	}

	ordinary, err := checkWritable(ctx, cluster, topic)
	if err != nil {
		return err
	}

	*g = Gate{producers: true}
	if ordinary {
		g.admitted, g.recheck = time.Now(), firstRecheck
	}
	return nil
}

// isOrdinary reports whether no link had the topic when the Gate admitted its producers.
func (g *Gate) isOrdinary() bool { return !g.admitted.IsZero() }

// admitAgain admits producers that were admitted before. It reads the store again when that is due, to notice a mirror
// topic of the same name that was created after the first read.
func (g *Gate) admitAgain(ctx context.Context, cluster *store.Cluster, topic string) error {
	if g.recheck == 0 || time.Since(g.admitted) < g.recheck {
		return nil
	}

	limited, cancel := context.WithTimeout(ctx, recheckTimeout)
	defer cancel()

	switch _, err := checkWritable(limited, cluster, topic); {
	case errors.Is(err, ErrReadOnly):
		g.producers = false
		return err
	case ctx.Err() == nil: // another error is an outage of the store, which Run reports
		g.recheck = 2 * time.Since(g.admitted)
	}
	return nil
}

// checkWritable returns no error if the store lets producers write to the topic. ordinary is set if no link has it.
func checkWritable(ctx context.Context, cluster *store.Cluster, topic string) (ordinary bool, _ error) {
	m, err := cluster.FindMirror(ctx, topic)
	switch {
	case errors.Is(err, store.ErrMirrorNotFound):
		return true, nil
	case err == nil && !m.Writable():
		return false, fmt.Errorf("%w: %q is %s", ErrReadOnly, topic, m.Status)
	}
	return false, err
}

// AdmitDuty returns nil if a duty, usually a [Job]'s, may change the log. Otherwise the error matches
// [ErrOvertaken], or is one of the store or of ctx. The cluster may be that of any process.
//
// A Fetch is admitted without a read until another writer has come. Every other duty is checked like
// [Job.Check], and makes the Gate check the next writer too.
//
// If producers have created the topic while it became a mirror topic, Fetch and Drain get an error of [Failed].
func (g *Gate) AdmitDuty(ctx context.Context, cluster *store.Cluster, duty store.Duty) error {
	probeDutyCheck(ctx)
	if err := ctx.Err(); err != nil {
		return err
	}

	id := fetchID{link: duty.LinkID, revision: duty.Revision, term: duty.Term}
	switch {
	case !copiesRecords(duty.Kind):
		*g = Gate{}
	case duty.Kind != fsm.Fetch:
		*g = Gate{admitted: g.admitted}
	case id == g.fetch && id != fetchID{}:
		return nil
	}

	if err := shared.UnlessDue(seam.Of(cluster).Due(ctx, duty)); err != nil {
		return err
	}

	g.producers = false
	if err := g.checkNotCreatedByProducers(ctx, cluster, duty.Topic); err != nil {
		return err
	}

	*g = Gate{}
	if duty.Kind == fsm.Fetch {
		g.fetch = id
	}
	return nil
}

func copiesRecords(kind fsm.DutyKind) bool {
	return kind == fsm.Fetch || kind == fsm.Synchronize || kind == fsm.Drain
}

// checkNotCreatedByProducers returns an error of [Failed] if producers created the log of a new mirror topic as an
// ordinary topic. A comparison of records can miss that: the source may have no records at those offsets, and producers
// may have appended since.
func (g *Gate) checkNotCreatedByProducers(ctx context.Context, cluster *store.Cluster, topic string) error {
	if g.admitted.IsZero() {
		return nil
	}
	m, err := cluster.FindMirror(ctx, topic)
	switch {
	case errors.Is(err, store.ErrMirrorNotFound):
		return ErrOvertaken
	case err != nil:
		return err
	}

	// FAILED can't be undone, so exclude the harmless cases. The Gate may only be outdated: the server did not replace
	// it after a deletion or an import. The log is no former source, because Fence resets the Gate.
	hadLog := m.TopicID != "" || m.Copy.HadRecords // CheckSource stores both before the first copy
	isImported := g.admitted.Sub(m.StateTime) > creationLasts
	if !hadLog || isImported {
		return nil
	}
	return Failed(link.MirrorUnexpectedTruncation, fmt.Errorf("a client has created topic %q while it became a mirror topic; "+
		"request a failover to keep its records, or delete it and create the mirror topic again", topic))
}
