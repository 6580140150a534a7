package store

import (
	"context"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// renewAttempt gives a reverse the next number if the peer has released its fence, and reports whether it did.
// The peer releases a fence when it misses one of the halves, and rejects that number from then on. No verb
// ends such a reverse, so it would wait for ever. It updates m.
func (c *Cluster) renewAttempt(ctx context.Context, l *linkRecord, m *mirrorRecord, d *Duty) (renewed bool, err error) {
	t, err := c.sourceTopic(ctx, l, m)
	if err != nil {
		return false, err
	}

	// With a stop of that number, the reverse has ended, and this cluster has old data.
	released := t.isOrdinarySourceOf(m) && t.HighSequence == m.State.Attempt && t.Sequence < m.State.Attempt
	if t.LinkID != l.ID || !released || sequencesUsedUp(&m.State, &fsm.MirrorEvent{Name: fsm.EventReverseAndStart}) {
		return false, nil
	}

	err = c.stepForDuty(ctx, m, d, stalled(""), func(a *topicChange) { a.event.Facts |= fsm.PeerReleased })
	return err == nil, err
}

// AdoptSequence gives a mirror topic the sequence number of its source, which it lacks if its record is older than
// some role changes. Its next stop would seem to be before the source's last one, so a restore would be accepted only
// in the wrong direction.
func (s hostSeam) AdoptSequence(ctx context.Context, m *Mirror, sequence uint32) (after Mirror, err error) {
	e := fsm.MirrorEvent{Name: fsm.EventSourceBack, Sequence: sequence}
	err = s.c.onTopic(ctx, s.c.byLinkName(m.Link, m.Topic), e, &WriteOptions{IfRevision: m.Revision}, func(a *topicChange) (err error) {
		if sequenceTooHigh(a.after.State, sequence) {
			return remoteInvalid("the remote cluster reports sequence number %d for topic '%s', far above the last known one.", sequence, m.Topic)
		}
		a.event.Facts |= fsm.SourceAhead
		after, err = s.c.step(ctx, a)
		return err
	})
	return after, err
}

// isOrdinarySourceOf reports whether t is the topic that m mirrors, and belongs to no link.
func (t *PeerTopic) isOrdinarySourceOf(m *mirrorRecord) bool {
	return t.Status == fsm.Regular && !t.OtherLink && !topics.IDsDiffer(t.ID, m.SourceID)
}
