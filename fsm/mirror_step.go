package fsm

import (
	"cmp"
	"math"

	"github.com/clusterlink-go/clusterlink/link"
)

// StepMirror applies an event to the state of a topic. It returns the verdict and the
// next state, which is s unless the event is accepted. It is pure and does not
// allocate. A status or event that the table does not have is rejected.
//
// Get e from [DeriveMirrorEvent] and p from [SafePolicy], and store the whole next state before you act on it.
//
// [Half.Fire] calls it with every protection on, so prefer that.
func StepMirror(s MirrorState, e MirrorEvent, p Policy) (MirrorState, Verdict) {
	return StepMirrorBy(mirrorTable, s, e, p)
}

// StepMirrorBy is [StepMirror] with t instead of the table of [Mirror]. t must have the
// states and events that [NewMirrorMachineBy] needs, as a result of [Table.Extend] does.
func StepMirrorBy(t *Table, s MirrorState, e MirrorEvent, p Policy) (next MirrorState, v Verdict) {
	v = t.Next(State(s.Status), e.Name, mirrorFacts(&s, &e)|p.facts()|p.reportFacts(&e))
	next = s
	if v.Verdict == Accept {
		moveMirror(&next, &e, &v.Outcome, p.AwaitFence)
	}
	return next, v
}

// MirrorFacts returns all facts by which [StepMirror] decides: those that the host may set on an event, and those that
// follow from the state, the event and the policy. You need it only to ask the table itself, as with
// [Table.LooplabEvent].
func MirrorFacts(s MirrorState, e MirrorEvent, p Policy) Facts {
	return mirrorFacts(&s, &e) | p.facts() | p.reportFacts(&e)
}

// mirrorFacts returns the facts of the host, and the facts that follow from state and
// event.
func mirrorFacts(s *MirrorState, e *MirrorEvent) Facts {
	f := e.Facts & toldByHost
	switch s.Verb {
	case Promoting:
		f |= PromoteUnderWay
	case FailingOver:
		f |= FailoverUnderWay
	case ReversingToStart:
		f |= ReverseUnderWay
	case ReversingToPause:
		f |= ReverseUnderWay | PauseVariant
	}
	f |= Unfenced.when(s.Unfenced) |
		PeerFenced.when(s.PeerFenced) |
		Interrupted.when(s.Interrupted()) |
		GivenUp.when(s.givenUp()) |
		SameAttempt.when(e.Sequence == s.Attempt)
	switch e.Name {
	case EventPeerReverse:
		f |= FreshRequest.when(e.Sequence > s.HighSequence())
	case EventPeerStopped, EventPeerTold:
		f |= FreshRequest.when(e.Sequence >= s.Attempt)
	case EventTruncateAndRestore:
		f |= PeerAhead.when(e.Sequence > s.Sequence)
	}
	return f
}

// moveMirror applies an event to s, which the row o has accepted.
func moveMirror(s *MirrorState, e *MirrorEvent, o *Outcome, awaitFence bool) {
	to := link.MirrorStatus(o.To)
	s.Status = to
	if to == link.MirrorActive && o.Guard.Need&(LossOpen|LossAccepted) != 0 { // like a pause, a loss can give a reverse up
		s.begin(Idle)
		return
	}

	switch e.Name {
	case EventAcceptLoss:
		s.Transition = ""
	case EventCreate:
		*s = MirrorState{Status: to, Sequence: max(s.Sequence, e.Sequence), Attempt: s.Attempt}
	case EventDeleteTopic: // keep the sequence numbers: the next topic of that name continues after them
		*s = MirrorState{Status: to, Sequence: s.Sequence, Attempt: s.Attempt}
	case EventPause:
		if o.Guard.Need.Has(Stalled) { // Attempt stays, so that late messages about the reverse are recognised
			s.begin(Idle)
		}
	case EventPromote:
		s.begin(Promoting)
	case EventFailover:
		s.begin(FailingOver)
		if o.Guard.Need&(Interrupted|Diverged|PeerLost) != 0 {
			s.markInterrupted()
			return
		}
		s.Sequence = max(s.Sequence, e.Sequence)
	case EventReverseAndStart, EventReverseAndPause:
		s.begin(ReversingToStart)
		if e.Name == EventReverseAndPause {
			s.Verb = ReversingToPause
		}
		s.Attempt = following(max(s.HighSequence(), e.Sequence))
		s.PeerWaits = true
	case EventTruncateAndRestore:
		s.begin(Restoring)
		s.Attempt = max(s.Attempt, e.Sequence) // only a reverse that began after the peer's stop is new
		s.PeerWaits, s.Unfenced = false, awaitFence
		if e.ThisStopOnly && e.Sequence > s.Sequence {
			s.Sequence = e.Sequence - 1
		}
	case EventPeerReverse:
		s.begin(ReversingToStart)
		if e.Pause {
			s.Verb = ReversingToPause
		}
		s.Attempt = e.Sequence
		s.PeerWaits, s.Unfenced = false, awaitFence
	case EventPeerStopped:
		s.begin(Idle)
		if to != Regular { // a mirror topic gets the sequence number of its source
			s.Sequence = max(s.Sequence, e.Sequence)
		}
	case EventPeerAbort:
		if to == link.MirrorPendingSynchronize {
			s.PeerFenced, s.Transition = false, ""
			return
		}
		s.begin(Idle)
	case EventPeerFenced:
		s.PeerFenced, s.Transition = true, ""
	case EventPeerTold:
		s.PeerWaits = false
	case EventFenced:
		s.Unfenced = false
	case EventSynchronized:
		s.Transition = ""
	case EventDrained:
		s.stop(e)
		if o.Guard.Need.Has(Interrupted) {
			s.Sequence = 0 // it has mirrored nothing: the peer's topic would lose its records if it were restored from this stop
		}
	case EventOffsetsAgreed:
		s.StopOffsets, s.Transition = e.Offsets, ""
		s.Sequence = max(s.Sequence, e.Sequence)
	case EventTruncated:
		s.begin(Idle)
		s.Sequence = max(s.Sequence, e.Sequence)
	case EventStalled:
		s.Transition = e.Transition
		if o.Guard.Need.Has(PeerReleased) {
			s.Attempt = following(s.Attempt)
		}
	case EventSourceBack:
		if o.Guard.Need.Has(SourceAhead) {
			s.Sequence = max(s.Sequence, e.Sequence)
		}
	case EventSourceFailed:
		if o.Guard.Need.Has(Unconfirmed) {
			// With the number 0 it can be restored from each stop of the peer, and the peer never from it.
			*s = MirrorState{Status: to, Attempt: s.HighSequence()}
			s.markInterrupted()
			return
		}
		s.begin(Idle)
		s.Error = cmp.Or(e.Error, link.MirrorErrorUnknown)
	case EventLinkDeleted:
		if to == Regular { // keep the sequence numbers: a message may arrive after the link was deleted
			*s = MirrorState{Status: to, Sequence: s.Sequence, Attempt: s.Attempt}
			return
		}
		s.Verb = Idle // the reverse announced another stop, so the fenced peer must compare the logs
		s.stop(e)
		s.Cause, s.PeerWaits = LinkDeleted, false
	}
}

// begin starts a verb, or ends one for [Idle], and clears the fields that belonged to
// the earlier status.
func (s *MirrorState) begin(v Underway) {
	s.Verb = v
	s.Error, s.Transition, s.StopOffsets = "", "", nil
	s.Unfenced, s.PeerFenced, s.Cause = false, false, NotStopped
}

// givenUp is the fact [GivenUp]. It lasts through a resume and into a promote, which may wait for long.
func (s *MirrorState) givenUp() bool {
	return s.PeerWaits && (s.Status == link.MirrorActive || s.Status == link.MirrorPaused || s.Verb == Promoting)
}

// following returns n+1. The greatest number stays as it is: starting again from 0
// would look like an old number.
func following(n uint32) uint32 {
	if n == math.MaxUint32 {
		return n
	}
	return n + 1
}

// stop makes the topic STOPPED. The sequence number is the one that its reverse
// announced, or else greater than all earlier ones.
func (s *MirrorState) stop(e *MirrorEvent) {
	verb := s.Verb
	s.begin(Idle)
	s.StopOffsets = e.Offsets
	switch {
	case verb.reversing():
		s.Sequence, s.Cause = s.Attempt, Reversed
	case verb == Promoting:
		s.Cause = Promoted
	default:
		s.Cause = FailedOver
	}
	if !verb.reversing() {
		s.Sequence = following(max(s.HighSequence(), e.Sequence))
	}
}

// PeerNews returns the event, if any, that follows from the state of the peer's topic.
// It tells a fenced topic that its peer stopped or aborted the reverse, and a topic that
// ended a reverse that its peer no longer waits.
//
// status is the peer's stored status, sequence the number of its last stop, and offsets
// are the offsets of that stop. The host must have read them after the topic entered
// its present status and Attempt: an older answer can be wrong. The event has no facts; pass it to
// [DeriveMirrorEvent].
func PeerNews(mine MirrorState, status link.MirrorStatus, sequence uint32, offsets []int64) (MirrorEvent, bool) {
	switch {
	case mine.Status == link.MirrorPendingMirror:
		switch status {
		case link.MirrorPendingSynchronize, link.MirrorPendingStopped:
			return MirrorEvent{}, false
		case link.MirrorStopped:
			if sequence >= mine.Attempt {
				return MirrorEvent{Name: EventPeerStopped, Sequence: sequence, Offsets: offsets}, true
			}
		}
		if status != Absent && !status.Stored() && status != Regular {
			return MirrorEvent{}, false // an unknown status, or one that shows the state of the link, tells nothing
		}
		return MirrorEvent{Name: EventPeerAbort, Sequence: mine.Attempt}, true
	case mine.PeerWaits && (mine.Status == link.MirrorStopped || mine.Status == link.MirrorFailed):
		if status != link.MirrorPendingMirror && (status.Stored() || status == Absent || status == Regular) {
			return MirrorEvent{Name: EventPeerTold, Sequence: mine.HighSequence()}, true
		}
	}
	return MirrorEvent{}, false
}
