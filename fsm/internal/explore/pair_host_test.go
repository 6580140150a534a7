package explore

import (
	"cmp"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// answers reports whether a message answers one of its receiver's, who no
// longer knows of it after a crash.
func (k MessageKind) answers() bool { return k == ReplyFenced || k == ReplyTold || k == Answer }

// drop removes messages.
func (w *PairState) drop(which func(*Message) bool) {
	n := 0
	for k := range w.Mail {
		if m := w.Mail[k]; m.Kind != 0 && !which(&m) {
			w.Mail[n] = m
			n++
		}
	}
	clear(w.Mail[n:])
}

// post puts a message under way. It reports false if there is one like it, or
// no place.
func (p *Pair) post(w *PairState, m Message) bool {
	n := 0
	for ; n < MaxMail && w.Mail[n].Kind != 0; n++ {
		if w.Mail[n] == m {
			return false
		}
	}
	if n >= p.o.InFlight {
		return false
	}
	for ; n > 0 && before(&m, &w.Mail[n-1]); n-- {
		w.Mail[n] = w.Mail[n-1]
	}
	w.Mail[n] = m
	return true
}

// before orders the messages under way, of which only the set matters.
func before(a, b *Message) bool {
	return cmp.Or(
		cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.To, b.To), cmp.Compare(a.Sequence, b.Sequence),
		cmp.Compare(bit(a.Pause), bit(b.Pause)), cmp.Compare(a.Status, b.Status),
		cmp.Compare(a.Verb, b.Verb), cmp.Compare(a.Facts, b.Facts),
	) < 0
}

// step applies an event to half i and keeps the books: it is the only place
// where a topic changes its state.
func (p *Pair) step(w *PairState, i int, e fsm.MirrorEvent) fsm.Verdict {
	old, waited, attempt := w.Half[i].Status, w.Half[i].PeerWaits, w.Half[i].Attempt
	after, v := p.o.Step(w.Half[i], e, p.policy(i, e.Name))
	if p.calls != nil {
		p.stepped("half[%d], v = fsm.StepMirror(half[%d], %s, policy)", i, e, v)
	}
	if v.Verdict != fsm.Accept {
		return v
	}
	if p.o.Fence.Late {
		if fsm.Writable(old) != fsm.Writable(after.Status) {
			w.behind(i)
		}
		if after.Status == fsm.Absent || e.Name == fsm.EventCreate {
			w.Lag[i] = 0
		}
	}
	w.Half[i] = after
	if p.o.Recovery.On {
		w.noteRestore(i, e.Name)
	}
	if (p.o.Withdrawing || p.o.Recovery.On) && p.o.Recovery.Backup == [2]bool{} {
		w.noteWanted(i, e.Name)
	}
	// A command is only carried out on the state that it was decided on, and an
	// answer only believed by a topic that is still waiting for it.
	w.drop(func(m *Message) bool {
		return int(m.To) == i && (m.Kind == Command || m.Kind == Answer && (after.Status != old || after.Attempt != attempt))
	})
	switch e.Name {
	case fsm.EventCreate, fsm.EventDeleteTopic:
		w.Log[i], w.Commit[i], w.Forked, w.Replaced[i] = 0, 0, false, false
		if after.Status != fsm.Absent {
			w.replace(i)
		}
	case fsm.EventPeerReverse, fsm.EventPeerStopped, fsm.EventOffsetsAgreed: // it begins to mirror what is there now
		w.Replaced[i] = false
	case fsm.EventTruncated:
		w.Forked = false
	case fsm.EventLinkDeleted:
		w.Forked = w.Forked || mirrors(old) || waited
	}
	if after.Cause == fsm.Promoted || after.Cause == fsm.FailedOver {
		w.Forked = w.Forked || old != link.MirrorStopped
	}
	if !after.Status.Stored() {
		w.Replaced[i] = false
	}
	return v
}

// command decides a verb on half i on what is known of its peer.
func (p *Pair) command(w *PairState, i int, verb fsm.Event) Message {
	m := Message{Kind: Command, To: uint8(i), Verb: verb}
	if w.Away[i] {
		m.Facts |= fsm.PeerReachable | fsm.SourceReadable
		return m
	}
	if p.joined(w) {
		m.Facts |= fsm.Bidirectional
	}
	if !p.path(w, i) {
		return m
	}
	m.Facts |= fsm.PeerReachable
	r := p.seen(w, i)
	if r.Status == fsm.Absent {
		return m
	}
	m.Facts |= fsm.SourceReadable
	if !w.Away[1-i] && mirrors(w.Half[1-i].Status) { // over whichever link
		m.Facts |= fsm.PeerMirrors
	}
	m.Sequence = r.HighSequence()
	if verb == fsm.EventTruncateAndRestore {
		m.Sequence = r.Sequence
	}
	switch {
	case r.Status == fsm.Regular:
		m.Facts |= fsm.PeerWritable
	case r.Status == link.MirrorStopped:
		m.Facts |= fsm.PeerWritable
		if !w.Replaced[1-i] || p.o.Flaws.RecreationUnseen {
			m.Facts |= fsm.PeerStopped
		}
	default:
		if p.o.Flaws.RestoreFromLive && live(r.Status) {
			m.Facts |= fsm.PeerStopped | fsm.PeerAhead
			m.Sequence = max(m.Sequence, w.Half[i].Sequence+1)
		}
	}
	return m
}

// verb carries a command out.
func (p *Pair) verb(w *PairState, i int, m Message) bool {
	if m.Verb == fsm.EventDeleteTopic {
		if !p.o.Deletes || w.Half[1-i].Status == fsm.Absent {
			return false
		}
	} else if !w.Link[i].Exists() {
		return false
	}
	e := fsm.MirrorEvent{Name: m.Verb, Facts: m.Facts | fsm.NameMatches, Sequence: m.Sequence}
	e.ThisStopOnly = m.Verb == fsm.EventTruncateAndRestore && p.o.Recovery.On && !p.o.Recovery.AnyStop
	if p.o.Shape == SourceInitiated && i == 0 {
		e.Facts |= fsm.SourceHalf
	}
	if p.o.GivingUp {
		e.Facts |= fsm.Stalled
	}
	if p.o.Withdrawing {
		e.Facts |= fsm.PeerLost
	}
	if m.Verb == fsm.EventTruncateAndRestore {
		peer := fsm.PeerView{Answered: true, Topic: fsm.MirrorState{Sequence: m.Sequence}}
		seen := fsm.Observation{Peer: peer, EndOffsets: offsets[w.Log[i].Len()]}
		e.Facts |= fsm.DeriveMirrorEvent(e, w.Half[i], w.Link[i], fsm.HalfConfig{}, seen).Facts & fsm.WrittenAgain
	}
	return p.step(w, i, e).Verdict == fsm.Accept
}

// replace notes that topic i is a new one: what mirrored the old one knows, and what
// is stopped was no mirror of this one.
func (w *PairState) replace(i int) {
	w.Replaced[1-i] = w.Half[1-i].Status.Stored() && !w.Away[1-i]
	for k := range w.Mail {
		if m := &w.Mail[k]; int(m.To) == 1-i && (m.Kind == Answer || m.Kind == TellStopped) {
			m.Old = true
		}
	}
}

// remake makes an ordinary topic where there is none.
func (p *Pair) remake(w *PairState, i int) bool {
	if w.Half[i].Status != fsm.Absent {
		return false
	}
	w.Half[i].Status = fsm.Regular
	w.Lag[i] = 0
	if p.calls != nil {
		p.took("half[%d].Status = fsm.Regular", i)
	}
	w.drop(func(m *Message) bool { return m.Kind == Command && int(m.To) == i })
	if peer := w.Half[1-i].Status; peer != fsm.Absent {
		w.Forked = true
		w.replace(i)
	}
	return true
}

// told are the facts that the data plane of cluster i reports with.
func (p *Pair) told(w *PairState, i int) (f fsm.Facts) {
	if w.Away[i] { // nobody writes there
		f |= fsm.CaughtUp | fsm.Synced
	} else if p.path(w, i) && !w.Replaced[i] {
		if w.Log[i] == w.Log[1-i] {
			f |= fsm.CaughtUp | fsm.Synced
		}
		if w.Log[i].PrefixOf(w.Log[1-i]) {
			f |= fsm.LocalPrefixOfPeer
		}
	}
	if w.Group {
		f |= fsm.GroupActive
	}
	return f
}
