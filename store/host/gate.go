package host

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// ErrReadOnly matches the error of [Gate.AdmitProducer] for a topic to which producers must not write.
var ErrReadOnly = errors.New("host: the topic is a mirror topic, and read-only")

// Gate decides who may change one log: producers, or a duty. It remembers whom it has admitted last, and reads
// the store only when the writer changes. So appends cost no read, and go on while the store is down.
//
// That is safe because a topic that exists becomes read-only only after Fence, and writable only after Drain or
// Stop, or the deletion of its link. A server keeps these rules:
//
//  1. A log has one Gate, where the log is written: with several processes, at the leader of each partition.
//     A process that has a duty for the topic sends it there.
//  2. The server calls the Gate and changes the log under one lock, which [store.Topics] also takes. The Gate
//     has no lock of its own.
//  3. Drain, Stop, Fence and Truncate call [Gate.AdmitDuty] even if they have nothing to change.
//  4. Fetch and Drain append a record only at its offset, because a late Fetch may have appended it meanwhile.
//  5. The server replaces the Gate by a zero one when the topic is deleted or could not be created, when the
//     log gets another leader, and after an import or a restore of the store.
//
// The zero Gate has admitted no writer.
type Gate struct {
	producers bool
	fetch     fetchID // zero unless a Fetch was admitted last
}

type fetchID struct {
	link           link.ID
	revision, term kv.Revision
}

// AdmitProducer returns nil if producers may write to the topic, or create it. Otherwise the error matches
// [ErrReadOnly], or is one of [store.Cluster.FindMirror]. A refusal is not remembered.
func (g *Gate) AdmitProducer(ctx context.Context, cluster *store.Cluster, topic string) error {
	if g.producers {
		return nil
	}

	m, err := cluster.FindMirror(ctx, topic)
	switch {
	case errors.Is(err, store.ErrMirrorNotFound):
	case err != nil:
		return err
	case !m.Writable():
		return fmt.Errorf("%w: %q is %s", ErrReadOnly, topic, m.Status)
	}

	*g = Gate{producers: true}
	return nil
}

// AdmitDuty returns nil if a duty, usually a [Job]'s, may change the log. Otherwise the error matches
// [ErrOvertaken], or is one of the store or of ctx. The cluster may be that of any process.
//
// A Fetch is admitted without a read until another writer has come. Every other duty is checked like
// [Job.Check], and makes the Gate check the next writer too.
func (g *Gate) AdmitDuty(ctx context.Context, cluster *store.Cluster, duty store.Duty) error {
	if err := ctx.Err(); err != nil {
		return err
	}

	id := fetchID{link: duty.LinkID, revision: duty.Revision, term: duty.Term}
	switch {
	case duty.Kind != fsm.Fetch:
		*g = Gate{}
	case id == g.fetch && id != fetchID{}:
		return nil
	}

	due, err := cluster.Due(ctx, duty)
	switch {
	case err != nil:
		return err
	case !due:
		return ErrOvertaken
	case duty.Kind == fsm.Fetch:
		*g = Gate{fetch: id}
	}
	return nil
}
