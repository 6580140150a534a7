package fsm

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// records is a set of kinds of records. A plan knows no numbers, so it assumes that each kind that can exist does.
type records uint8

const (
	// shared are the records that both topics have at the start.
	shared records = 1 << iota
	// ofLocal and ofPeer are those that only one has at the start.
	ofLocal
	ofPeer
	// newAtLocal and newAtPeer are those that producers write during the plan.
	newAtLocal
	newAtPeer
	// oldAtLocal and oldAtPeer are those that only one has because the other has removed them by retention, or began
	// after them. They precede the shared ones, so no truncation removes them and no mirror topic catches up on them.
	oldAtLocal
	oldAtPeer
)

var (
	ownAtStart = [2]records{ofLocal, ofPeer}
	written    = [2]records{newAtLocal, newAtPeer}
	oldAtStart = [2]records{oldAtLocal, oldAtPeer}
)

// logs says which records the two topics have, the local one first.
type logs struct {
	has [2]records
	// old has the kinds of oldAtStart that still exist. They are not in has.
	old records
	// diverged is set while the topics may have different records before the offsets of a stop. A restore would
	// truncate too little then, and end FAILED.
	diverged bool
}

func logsAtStart(p *halves) logs {
	var l logs
	unrelated := false // one topic has mirrored an earlier topic than the other
	for side := range sides {
		if p.topic[1-side].Status != Absent {
			unrelated = unrelated || p.topic[side].Error == link.MirrorSourceTopicIDChanged
			l.diverged = l.diverged || mayHaveDiverged(&p.topic[side])
		}
	}
	for side := range sides {
		mine, other := &p.topic[side], &p.topic[1-side]
		switch {
		case mine.Status == Absent:
		case other.Status == Absent, unrelated:
			l.has[side] = ownAtStart[side]
		case mayBeAhead(mine, other):
			l.has[side] = shared | ownAtStart[side]
		default:
			l.has[side] = shared
		}
		if mine.Status != Absent {
			l.old |= oldAtStart[side]
		}
	}
	return l
}

// harmlessFailures are the errors of a mirror topic whose source still has all its records.
var harmlessFailures = []link.MirrorError{link.MirrorUnsupportedMessageFormat, link.MirrorUnsupportedMirrorState}

// mayHaveDiverged reports whether a topic has failed in a way that may have left it with other records than its source.
func mayHaveDiverged(s *MirrorState) bool {
	if s.Error == "" || s.Error == link.MirrorNoError || s.Error == link.MirrorErrorNotSet {
		return s.Status == link.MirrorFailed
	}
	return !s.Interrupted() && !slices.Contains(harmlessFailures, s.Error)
}

// mayBeAhead reports whether a topic may have records that the other one lacks, if both exist.
func mayBeAhead(mine, other *MirrorState) bool {
	switch mine.Status {
	case link.MirrorActive, link.MirrorPaused, link.MirrorPendingSynchronize:
		return false
	case link.MirrorPendingStopped:
		return mine.Verb != Promoting && !mine.Verb.reversing() // before a failover, it may have been FAILED
	case link.MirrorFailed:
		return !slices.Contains(harmlessFailures, mine.Error)
	case link.MirrorPendingMirror:
		isSynchronized := other.Status == link.MirrorPendingStopped && other.Verb.reversing()
		hasStopped := other.Status == link.MirrorStopped && other.Sequence == mine.Attempt
		return !isSynchronized && !hasStopped
	}
	return true // it is writable, or was and has not been truncated yet
}

// only returns the records that one side has and the other lacks.
func (l logs) only(side int) records { return l.has[side] &^ l.has[1-side] }

// after returns the logs after a step of a topic that was in the state before, and the records that neither has any more.
func (l logs) after(side int, before *MirrorState, e *MirrorEvent, pair *halves) (_ logs, lost records) {
	switch e.Name {
	case EventDeleteTopic:
		lost = l.only(side) | l.old&oldAtStart[side]
		l.old &^= lost
		l.has[side], l.diverged = 0, false
	case EventTruncated:
		lost = l.only(side)
		l.has[side] &^= lost
	case EventSynchronized, EventDrained:
		// No plan rescues the records that a restore was asked to remove.
		if before.Verb != FailingOver && pair.topic[1-side].Verb != Restoring {
			l.has[side] |= l.has[1-side]
		}
	}

	for side := range sides {
		if Writable(pair.topic[side].Status) && l.only(side) == 0 {
			l.has[side] |= written[side]
			l.has[1-side] &^= written[side]
		}
	}
	return l, lost
}

// mirrorStatuses are those of a topic that has become a mirror topic, and has not stopped since.
var mirrorStatuses = []link.MirrorStatus{
	link.MirrorActive, link.MirrorPaused, link.MirrorFailed, link.MirrorPendingSynchronize, link.MirrorPendingStopped,
}

// hasWithdrawnRestore reports whether a topic was failed over from an interrupted restore. Only such a stop has the
// number 0, although it is the later one.
func hasWithdrawnRestore(s *MirrorState) bool { return s.Cause == FailedOver && s.Sequence == 0 }

// hasUnnumberedStop reports whether a topic is STOPPED, and its state does not show when that was.
func hasUnnumberedStop(s *MirrorState) bool {
	return s.Status == link.MirrorStopped && s.Sequence == 0 && !hasWithdrawnRestore(s)
}

// prevailingSide returns the side whose records a plan keeps if it can't keep those of both.
func prevailingSide(from *halves, goal Goal) int {
	for side := range sides {
		mine, other := &from.topic[side], &from.topic[1-side]
		// The later stop has the valid data (PAT1). But beside a mirror topic, a stopped one is an ordinary source.
		stoppedLater := mine.Status == link.MirrorStopped && mine.Sequence > other.Sequence && !hasWithdrawnRestore(other)
		if stoppedLater && !slices.Contains(mirrorStatuses, other.Status) {
			return side
		}
	}
	if goal.endsMirroring() || goal == GoalSource || goal == Goal(Regular) || goal == Goal(pendingMirror) {
		return 0
	}
	return 1
}

// weight returns what the loss of records costs. Each kind weighs more than all lesser ones together.
func (r records) weight(prevailing int) (sum int64) {
	other := 1 - prevailing
	for i, kind := range []records{
		written[other], written[prevailing], oldAtStart[other], ownAtStart[other], oldAtStart[prevailing], ownAtStart[prevailing], shared,
	} {
		if r&kind != 0 {
			sum += 1 << i
		}
	}
	return sum
}
