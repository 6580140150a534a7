package script

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Halves is the reference [Clusters]: two clusters that consist of [fsm.StepMirror],
// [fsm.StepLink], [fsm.MirrorDuties], logs of record numbers, and a network that can be
// cut. Make one with [NewHalves]. It is not safe for concurrent use.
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
	v := h.apply(at, h.ask(at, e))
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

func refusal(v fsm.Verdict) link.Code {
	if v.Accepted() {
		return ""
	}
	return v.Code
}

func (h *Halves) apply(at Half, e fsm.MirrorEvent) (v fsm.Verdict) {
	from := h.half[at].Status
	h.half[at], v = fsm.StepMirror(h.half[at], e, h.policy)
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
	if s := h.half[at].Status; s != link.MirrorStopped && s != fsm.Absent && s != fsm.Regular {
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

// ask returns an operator's event with the facts that its cluster knows about the other.
func (h *Halves) ask(at Half, name fsm.Event) fsm.MirrorEvent {
	e := fsm.MirrorEvent{Name: name, Facts: fsm.NameMatches | h.around&(fsm.Bidirectional|fsm.Prefixed|fsm.PeerReachable)}
	if !h.net() {
		return e
	}
	peer := h.half[1-at]
	e.Sequence = peer.HighSequence()
	if name == fsm.EventTruncateAndRestore {
		e.Sequence = peer.Sequence
	}
	switch peer.Status {
	case fsm.Absent:
		return e
	case link.MirrorStopped:
		e.Facts |= fsm.PeerStopped | fsm.PeerWritable
	case fsm.Regular:
		e.Facts |= fsm.PeerWritable
	default:
		e.Facts |= fsm.PeerMirrors
	}
	e.Facts |= fsm.SourceReadable
	return e
}

// told returns a report with the facts that only a data plane knows.
func (h *Halves) told(at Half, name fsm.Event) fsm.MirrorEvent {
	e := fsm.MirrorEvent{Name: name, Offsets: h.ends(at), Facts: h.around & fsm.GroupActive}
	if h.net() && slices.Equal(h.log[at], h.log[1-at]) {
		e.Facts |= fsm.CaughtUp | fsm.Synced
	}
	if h.net() && h.prefix(at) {
		e.Facts |= fsm.LocalPrefixOfPeer
	}
	return e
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
	for _, at := range []Half{Left, Right} {
		if h.link[at].Exists() {
			e := fsm.EventProbeOK
			if !h.net() {
				e = fsm.EventProbeFailed
			}
			h.applyLink(at, e)
		}
		for _, d := range h.Duties(at) {
			h.perform(at, d)
		}
	}
	return h.digest() != before, nil
}

// digest returns everything that can change, for comparison.
func (h *Halves) digest() string { return fmt.Sprint(h.half, h.link, h.log) }

// perform does one duty; messages arrive at once or not at all.
func (h *Halves) perform(at Half, d fsm.Duty) {
	peer, net := h.half[1-at], h.net()
	switch d.Kind {
	case fsm.Fetch:
		h.fetch(at)
	case fsm.Synchronize:
		h.apply(at, h.told(at, fsm.EventSynchronized))
	case fsm.Drain, fsm.StopLocally:
		h.apply(at, h.told(at, fsm.EventDrained))
	case fsm.Truncate:
		h.log[at] = h.log[at][:min(int(d.Offsets[0]), len(h.log[at]))]
		h.apply(at, h.told(at, fsm.EventTruncated))
	case fsm.Fence:
		if h.half[at].Unfenced {
			h.apply(at, fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: d.Sequence})
		}
	}
	if !net {
		return
	}
	switch d.Kind {
	case fsm.FindTruncationOffsets:
		if peer.Status == link.MirrorStopped {
			e := h.told(at, fsm.EventOffsetsAgreed)
			e.Offsets, e.Sequence = peer.StopOffsets, peer.Sequence
			h.apply(at, e)
		}
	case fsm.AskPeerToReverse:
		e := h.told(1-at, fsm.EventPeerReverse)
		e.Sequence, e.Pause = d.Sequence, d.Pause
		h.apply(1-at, e)
		seen := fsm.Observation{Peer: fsm.PeerView{Answered: true, Topic: h.half[1-at]}}
		e = fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: fsm.EventPeerFenced}, h.half[at], h.link[at], fsm.HalfConfig{}, seen)
		if e.Facts.Has(fsm.PeerReadOnly) {
			h.apply(at, e)
		}
	case fsm.WaitForPeer:
		if e, ok := fsm.PeerNews(h.half[at], peer.Status, peer.Sequence, peer.StopOffsets); ok {
			e.Facts = h.told(at, e.Name).Facts
			h.apply(at, e)
		}
	case fsm.TellPeerStopped, fsm.TellPeerAborted:
		e := h.told(1-at, fsm.EventPeerAbort)
		e.Sequence = d.Sequence
		if d.Kind == fsm.TellPeerStopped {
			e.Name, e.Offsets = fsm.EventPeerStopped, d.Offsets
		}
		if h.apply(1-at, e).Accepted() {
			h.apply(at, fsm.MirrorEvent{Name: fsm.EventPeerTold, Sequence: d.Sequence})
		}
	}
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
