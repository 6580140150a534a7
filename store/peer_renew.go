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

// adoptSequence gives a mirror topic the sequence number of its source, which it lacks if its record is older than
// some role changes. Its next stop would seem to be before the source's last one, so a restore would be accepted only
// in the wrong direction.
func (c *Cluster) adoptSequence(ctx context.Context, linkName, topic string, sequence uint32, opts *WriteOptions) (m Mirror, err error) {
	e := fsm.MirrorEvent{Name: fsm.EventSourceBack, Sequence: sequence}
	err = c.onTopic(ctx, c.byLinkName(linkName, topic), e, opts, func(a *topicChange) (err error) {
		if sequenceTooHigh(a.after.State, sequence) {
			return remoteInvalid("the remote cluster reports sequence number %d for topic '%s', far above the last known one.", sequence, topic)
		}
		a.event.Facts |= fsm.SourceAhead
		m, err = c.step(ctx, a)
		return err
	})
	return m, err
}

// isOrdinarySourceOf reports whether t is the topic that m mirrors, and belongs to no link.
func (t *PeerTopic) isOrdinarySourceOf(m *mirrorRecord) bool {
	return t.Status == fsm.Regular && !t.OtherLink && !topics.IDsDiffer(t.ID, m.SourceID)
}
