package script

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Halves is the reference [Clusters]: two clusters that consist of [fsm.DeriveMirrorEvent],
// [fsm.StepMirror], [fsm.StepLink], [fsm.MirrorDuties], logs of record numbers, and a network that can be
// cut. Make one with [NewHalves]. It is not safe for concurrent use.
//
// A side without its half of the link rejects every event of the topic but delete-topic, with no-such-link. After a
// forced deletion, a mirror topic shows STOPPED until the next [Halves.Advance], and is then an ordinary topic.
type Halves struct {
	// Note, unless it is nil, is called with every event, including the messages
	// between the sides.
	Note func(Taken)

	policy fsm.Policy
	half   [2]fsm.MirrorState
	link   [2]fsm.HalfState
	log    [2][]int
	writes int
	around fsm.Facts // the settings that are switched on
}

// NewHalves returns a pair in the state after [Halves.Reset].
func NewHalves(p fsm.Policy) *Halves {
	h := &Halves{policy: p}
	_ = h.Reset()
	return h
}

// Reset implements [Clusters].
func (h *Halves) Reset() error {
	up := fsm.HalfState{Health: fsm.Healthy}
	*h = Halves{
		Note: h.Note, policy: h.policy, link: [2]fsm.HalfState{up, up},
		half: [2]fsm.MirrorState{{Status: fsm.Regular}, {Status: fsm.Absent}},
	}
	for _, s := range Settings() {
		if s.On {
			h.around |= s.fact
		}
	}
	return nil
}

// Set implements [Clusters].
func (h *Halves) Set(what string, on bool) error {
	for _, s := range Settings() {
		if s.Name == what {
			h.around &^= s.fact
			if on {
				h.around |= s.fact
			}
			return nil
		}
	}
	return fmt.Errorf("%w: %s", ErrCannot, what)
}

// Show implements [Clusters].
func (h *Halves) Show() (Shown, error) {
	var s Shown
	for i := range h.half {
		s.Topic[i] = fsm.DisplayMirror(h.half[i].Status, h.link[i])
		s.Link[i] = fsm.DisplayLink(h.link[i])
	}
	return s, nil
}

// Write implements [Clusters].
func (h *Halves) Write(to Half) (bool, error) {
	if !fsm.Writable(h.half[to].Status) {
		return false, nil
	}
	h.writes++
	h.log[to] = append(slices.Clone(h.log[to]), h.writes)
	return true, nil
}

// Do implements [Clusters].
func (h *Halves) Do(at Half, e fsm.Event) (link.Code, error) {
	if h.link[at].Exists() { // a new half does not inherit the topic of the deleted one
		h.finishForcedDeletion(at)
	}

	v := h.apply(at, fsm.MirrorEvent{Name: e})
	if v.Verdict == fsm.Accept && (e == fsm.EventCreate || e == fsm.EventDeleteTopic) {
		h.log[at] = nil
	}
	return refusal(v), nil
}

// Link implements [Clusters].
func (h *Halves) Link(at Half, e fsm.Event) (link.Code, error) {
	v := h.applyLink(at, e)
	if v.Verdict == fsm.Accept && e == fsm.EventDeleteLink {
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventLinkDeleted, Offsets: h.ends(at)})
	}
	return refusal(v), nil
}

// finishForcedDeletion makes an ordinary topic of a mirror topic that the deletion of its link has stopped.
func (h *Halves) finishForcedDeletion(at Half) {
	if h.half[at].Cause == fsm.LinkDeleted {
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventLinkDeleted})
	}
}

func refusal(v fsm.Verdict) link.Code {
	if v.Accepted() {
		return ""
	}
	return v.Code
}

func (h *Halves) apply(at Half, e fsm.MirrorEvent) (v fsm.Verdict) {
	from := h.half[at].Status
	if h.link[at].Exists() || e.Name == fsm.EventDeleteTopic || e.Name == fsm.EventLinkDeleted {
		h.half[at], v = fsm.StepMirror(h.half[at], h.derive(at, e), h.policy)
	} else {
		v.Outcome = fsm.Outcome{Verdict: fsm.Reject, To: fsm.State(from), Code: codes.NoSuchLink}
	}
	h.note(Taken{at, false, e.Name, fsm.State(from), v})
	return v
}

func (h *Halves) note(t Taken) {
	if h.Note != nil {
		h.Note(t)
	}
}

func (h *Halves) applyLink(at Half, e fsm.Event) (v fsm.Verdict) {
	f := h.around & (fsm.Validated | fsm.Force)
	if h.half[at].NeedsLink() {
		f |= fsm.LiveMirrors
	}
	from := fsm.State(fsm.DisplayLink(h.link[at]))
	if !h.link[at].Exists() {
		from = fsm.Link().Initial()
	}
	h.link[at], v = fsm.StepLink(h.link[at], fsm.LinkEvent{Name: e, Facts: f})
	h.note(Taken{at, true, e, from, v})
	return v
}

// net reports whether the clusters reach each other.
func (h *Halves) net() bool { return h.around.Has(fsm.PeerReachable) }

// asksPeer reports whether the duties of a side get answers of the other one. A paused or failed half asks nothing.
func (h *Halves) asksPeer(at Half) bool {
	shown := fsm.DisplayLink(h.link[at])
	return h.net() && (shown == link.LinkActive || shown == link.LinkUnavailable)
}

// derive completes an event of a side by what that knows of itself and, if the network works, of the other one.
func (h *Halves) derive(at Half, e fsm.MirrorEvent) fsm.MirrorEvent {
	config := fsm.HalfConfig{Mode: link.ModeDestination}
	if h.around.Has(fsm.Bidirectional) {
		config.Mode = link.ModeBidirectional
	}
	if h.around.Has(fsm.Prefixed) {
		config.Prefix = "other."
	}

	seen := fsm.Observation{Topic: config.Prefix + "topic", SourceTopic: "topic", EndOffsets: h.ends(at), GroupsIdle: !h.around.Has(fsm.GroupActive)}
	if h.net() {
		seen.Peer = fsm.PeerView{Answered: true, Topic: h.peerOf(at), Readable: true, MirroredThis: true}
		if h.link[1-at].Exists() {
			seen.Peer.Half = config
		}
		seen.CaughtUp = slices.Equal(h.log[at], h.log[1-at])
		seen.Synced, seen.PrefixOfPeer = seen.CaughtUp, h.prefix(at)
	}
	return fsm.DeriveMirrorEvent(e, h.half[at], h.link[at], config, seen)
}

// peerOf returns the topic that the other side answers with. A forced deletion counts as finished.
func (h *Halves) peerOf(at Half) fsm.MirrorState {
	peer := h.half[1-at]
	if peer.Cause == fsm.LinkDeleted {
		peer.Status = fsm.Regular
	}
	return peer
}

// obstacle returns why the reversal or the restore of a side waits, although the network works.
func (h *Halves) obstacle(at Half) link.TaskErrorCode {
	s := h.half[at]
	reverses := isReversingMirror(s)
	restores := s.Status == link.MirrorPendingSetupForRestore

	switch {
	case (reverses || restores) && !h.link[1-at].Exists():
		return link.TaskRemoteLinkNotFound
	case restores && h.half[1-at].Status != link.MirrorStopped:
		return link.TaskRemoteMirrorNotFound
	case reverses && s.Status == link.MirrorPendingStopped && h.around.Has(fsm.GroupActive):
		return link.TaskConsumerGroupInUse
	case reverses && fsm.Writable(h.half[1-at].Status) && h.half[1-at].Attempt >= s.Attempt:
		return link.TaskInvalidRequest // a released source rejects the same reversal
	}
	return ""
}

// isReversingMirror reports whether a topic is the mirror topic of a reversal, and not its source.
func isReversingMirror(s fsm.MirrorState) bool {
	return s.Status != link.MirrorPendingMirror && (s.Verb == fsm.ReversingToStart || s.Verb == fsm.ReversingToPause)
}

// Duties lists the duties of a side, like [fsm.MirrorDuties].
func (h *Halves) Duties(at Half) []fsm.Duty { return fsm.MirrorDuties(h.half[at], h.link[at]) }

func (h *Halves) ends(at Half) []int64 { return []int64{int64(len(h.log[at]))} }

func (h *Halves) prefix(at Half) bool {
	mine, theirs := h.log[at], h.log[1-at]
	return len(mine) <= len(theirs) && slices.Equal(mine, theirs[:len(mine)])
}

// Advance implements [Clusters].
func (h *Halves) Advance() (bool, error) {
	before := h.digest()
	h.finishForcedDeletion(Left)
	h.finishForcedDeletion(Right)

	for _, at := range []Half{Left, Right} {
		if h.link[at].Exists() {
			e := fsm.EventProbeOK
			if !h.net() {
				e = fsm.EventProbeFailed
			}
			h.applyLink(at, e)
		}
		duties := h.Duties(at)
		if why := h.obstacle(at); len(duties) > 0 && h.asksPeer(at) && why != h.half[at].Transition {
			h.apply(at, fsm.MirrorEvent{Name: fsm.EventStalled, Transition: why})
		}
		for _, d := range duties {
			h.perform(at, d)
		}
	}
	return h.digest() != before, nil
}

// digest returns everything that can change, for comparison.
func (h *Halves) digest() string { return fmt.Sprint(h.half, h.link, h.log) }

// perform does one duty; messages arrive at once or not at all.
func (h *Halves) perform(at Half, d fsm.Duty) {
	if d.Kind == fsm.Drain && h.findsFenceEnded(at) {
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventPeerAbort, Sequence: h.half[at].Attempt})
		return
	}
	if h.half[at].Transition == link.TaskRemoteLinkNotFound && d.Kind != fsm.Fetch && d.Kind != fsm.Fence {
		return // the verb needs the other half
	}

	peer := h.peerOf(at)
	switch d.Kind {
	case fsm.Fetch:
		h.fetch(at)
	case fsm.Synchronize:
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventSynchronized})
	case fsm.Drain, fsm.StopLocally:
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: h.ends(at)})
	case fsm.Truncate:
		h.log[at] = h.log[at][:min(int(d.Offsets[0]), len(h.log[at]))]
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventTruncated})
	case fsm.Fence:
		if h.half[at].Unfenced {
			h.apply(at, fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: d.Sequence})
		}
	}
	if !h.net() {
		return
	}
	switch d.Kind {
	case fsm.FindTruncationOffsets:
		if peer.Status == link.MirrorStopped {
			h.apply(at, fsm.MirrorEvent{Name: fsm.EventOffsetsAgreed})
		}
	case fsm.AskPeerToReverse:
		h.apply(1-at, fsm.MirrorEvent{Name: fsm.EventPeerReverse, Sequence: d.Sequence, Pause: d.Pause})
		if e := h.derive(at, fsm.MirrorEvent{Name: fsm.EventPeerFenced}); e.Facts.Has(fsm.PeerReadOnly) {
			h.apply(at, e)
		}
	case fsm.WaitForPeer:
		if e, ok := fsm.PeerNews(h.half[at], peer.Status, peer.Sequence, peer.StopOffsets); ok {
			h.apply(at, e)
		}
	case fsm.TellPeerStopped, fsm.TellPeerAborted:
		h.tell(at, d)
	}
}

// findsFenceEnded reports whether the last check of a reversal finds that the source is no longer read-only, as after
// the forced deletion of its half. That check comes when no group is active.
func (h *Halves) findsFenceEnded(at Half) bool {
	if !isReversingMirror(h.half[at]) || !h.net() || h.around.Has(fsm.GroupActive) {
		return false
	}
	return !h.derive(at, fsm.MirrorEvent{Name: fsm.EventDrained}).Facts.Has(fsm.PeerReadOnly)
}

// tell tells the other side how a reversal has ended. That side ignores the message if it has no half. It also ignores
// any stop but that of its reversal, which may be outdated; it learns of such a stop by [fsm.WaitForPeer].
func (h *Halves) tell(at Half, d fsm.Duty) {
	e := fsm.MirrorEvent{Name: fsm.EventPeerAbort, Sequence: d.Sequence}
	if d.Kind == fsm.TellPeerStopped {
		e.Name, e.Offsets = fsm.EventPeerStopped, d.Offsets
	}

	isOtherStop := d.Kind == fsm.TellPeerStopped && d.Sequence != h.half[1-at].Attempt
	if h.link[1-at].Exists() && !isOtherStop {
		if v := h.apply(1-at, e); !v.Accepted() {
			return
		}
	}
	h.apply(at, fsm.MirrorEvent{Name: fsm.EventPeerTold, Sequence: d.Sequence})
}

// fetch copies all records, or reports that it can't.
func (h *Halves) fetch(at Half) {
	switch {
	case !h.net():
	case h.half[1-at].Status == fsm.Absent:
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Error: link.MirrorSourceTopicMayBeDeleted})
	case !h.prefix(at):
		h.apply(at, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Error: link.MirrorUnexpectedTruncation})
	default:
		h.log[at] = slices.Clone(h.log[1-at])
	}
}

// Taken is an event that was applied to one of the machines of [Halves], and its result.
// The zero Taken is invalid.
type Taken struct {
	At Half
	// Link is set if it was an event of the link half, not of the topic.
	Link  bool
	Event fsm.Event
	// From is the state before the event; the verdict has the state after it.
	From    fsm.State
	Verdict fsm.Verdict
}
