package explore

import (
	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// Recovery says that hosts do what package store does about stores that have lost data: they
// interrupt restores, renew reverses and adopt sequence numbers. They may restart at any time. There is no consumer
// group. With the zero Recovery none of that happens.
type Recovery struct {
	On bool
	// Backup: once, the store of this cluster is restored from a backup. Set it for one cluster at most.
	Backup [2]bool

	// The rest are faults, each a rule that is left out.

	// TrustsOrders: a restore goes on after a restart. AnyStop: it agrees on a stop before that of its request.
	TrustsOrders, AnyStop bool
	// NeverRenews and NeverAdopts: hosts don't report these.
	NeverRenews, NeverAdopts bool
}

// recoveries tries the events of cluster i that only a world with [Recovery] has.
func (p *Pair) recoveries(w *PairState, i int, try func(k kind, i, arg int)) {
	if p.o.Recovery.Backup[i] && w.Backups == 0 {
		try(evBackup, i, 0)
	}
	try(evRestart, i, 0)
	try(evRenew, i, 0)
	try(evAdopt, i, 0)
}

// backedUp returns the cluster whose store can be restored from a backup.
func (p *Pair) backedUp() int { return int(bit(p.o.Recovery.Backup[1])) }

// restart makes host i forget that it has seen the request for its restore, and reports whether it has one.
func (p *Pair) restart(w *PairState, i int) bool {
	w.Resumed[i] = p.o.Recovery.On && w.Half[i].Verb == fsm.Restoring
	return w.Resumed[i]
}

// doubts reports whether host i interrupts its restore instead of doing a duty.
func (p *Pair) doubts(w *PairState, i int, d fsm.Duty) bool {
	r, resumed := &w.Half[1-i], w.Resumed[i] && !p.o.Recovery.TrustsOrders
	switch d.Kind {
	case fsm.FindTruncationOffsets:
		earlierStop := p.o.Recovery.On && p.talks(w) && r.Status == link.MirrorStopped && r.Sequence <= w.Half[i].Sequence
		return resumed || earlierStop
	case fsm.Truncate:
		return resumed && w.Log[i].Len() > int(d.Offsets[0])
	}
	return false
}

func (p *Pair) interrupt(w *PairState, i int) bool {
	return p.step(w, i, fsm.MirrorEvent{Name: fsm.EventSourceFailed, Facts: fsm.Unconfirmed}).Verdict == fsm.Accept
}

// releasedFor reports whether the source of the reverse on cluster i was fenced for it and is ordinary again, before
// cluster i has heard of the fence.
func (w *PairState) releasedFor(i int) bool {
	l, r := &w.Half[i], &w.Half[1-i]
	return l.Status == link.MirrorPendingSynchronize && !l.PeerFenced && !w.Replaced[i] &&
		r.Status == fsm.Regular && r.HighSequence() == l.Attempt && r.Sequence < l.Attempt
}

func (p *Pair) renew(w *PairState, i int) bool {
	return !p.o.Recovery.NeverRenews && p.talks(w) && !w.Link[i].Paused && w.releasedFor(i) &&
		p.step(w, i, fsm.MirrorEvent{Name: fsm.EventStalled, Facts: fsm.PeerReleased}).Verdict == fsm.Accept
}

// adopt is the audit of host i, which leaves it to the table in which statuses a number is adopted.
func (p *Pair) adopt(w *PairState, i int) bool {
	r := &w.Half[1-i]
	ahead := w.Writable(1-i) && !w.Replaced[i] && r.Sequence > w.Half[i].HighSequence()
	return !p.o.Recovery.NeverAdopts && p.talks(w) && ahead &&
		p.step(w, i, fsm.MirrorEvent{Name: fsm.EventSourceBack, Facts: fsm.SourceAhead, Sequence: r.HighSequence()}).Verdict == fsm.Accept
}

// noteRestore keeps the books of [Recovery] after half i has accepted an event.
func (w *PairState) noteRestore(i int, on fsm.Event) {
	switch {
	case on == fsm.EventTruncateAndRestore:
		w.Condemned[i] = w.Log[i] &^ w.Log[i].first(int(w.Half[1-i].StopOffsets[0]))
	case w.Half[i].Verb != fsm.Restoring:
		w.Condemned[i], w.Resumed[i] = 0, false
	}
}

// noteWanted keeps the books of [WrittenAgainInvariant] after half i has accepted an event. It uses no sequence number,
// so it is independent of the fact.
func (w *PairState) noteWanted(i int, on fsm.Event) {
	if on == fsm.EventTruncateAndRestore {
		w.Wanted[i], w.Rewritten[i] = true, false
	}
	for k := range 2 {
		h := &w.Half[k]
		isFreed := h.Interrupted() || h.Status == link.MirrorStopped
		if w.Half[1-k].Status != link.MirrorStopped || h.Verb != fsm.Restoring && !isFreed {
			w.Wanted[k], w.Rewritten[k] = false, false
		}
	}
}

// WrittenAgainInvariant is for worlds with Withdrawing or [Recovery], and without a backup. It also forbids a restore that
// would keep such a record below its cut.
func WrittenAgainInvariant() Invariant[PairState] {
	return Invariant[PairState]{
		Rule: Rule{"W1", "no restore is accepted for a STOPPED topic that got a record after it was freed from a restore for the same stop", "M24; inferred"},
		Step: func(b *PairState, _ Event, a *PairState) bool {
			return !(b.Rewritten[0] && a.Half[0].Verb == fsm.Restoring || b.Rewritten[1] && a.Half[1].Verb == fsm.Restoring)
		},
	}
}

// RecoveryInvariants hold also if a store is restored from a backup.
func RecoveryInvariants() []Invariant[PairState] {
	return []Invariant[PairState]{{
		Rule: Rule{"R1", "a restore removes only the records that an operator has given up by the request for it", "M10; inferred"},
		Step: func(b *PairState, _ Event, a *PairState) bool {
			for i := range 2 {
				if removed := b.Log[i] &^ a.Log[i]; b.Half[i].Verb == fsm.Restoring && a.Half[i].Status != fsm.Absent && removed&^b.Condemned[i] != 0 {
					return false
				}
			}
			return true
		},
	}}
}

// RecoveryReach are the ways out of what lost data leads to.
func (p *Pair) RecoveryReach() []Reach[PairState] {
	either := func(holds func(w *PairState, i int) bool) func(*PairState) bool {
		return func(w *PairState) bool { return holds(w, 0) || holds(w, 1) }
	}
	restoring := func(w *PairState, i int) bool { return w.Half[i].Verb == fsm.Restoring }
	interrupted := func(w *PairState, i int) bool { return w.Half[i].Interrupted() }
	verbAndDuties := func(verb fsm.Event) func(Event) bool {
		return func(e Event) bool {
			v, _, _ := e.Verb()
			return v == verb || e.Class() == HostDuty
		}
	}

	return []Reach[PairState]{
		{
			Rule: Rule{"R2", "an interrupted restore ends if it is repeated, and the stopped peer is there", "M11; inferred"},
			From: either(func(w *PairState, i int) bool {
				r := &w.Half[1-i]
				return interrupted(w, i) && w.Half[i].Status == link.MirrorFailed && p.idle(w) && r.Status == link.MirrorStopped && r.Sequence > 0 && !w.Replaced[1-i]
			}),
			Allow: verbAndDuties(fsm.EventTruncateAndRestore),
			Goal:  func(w *PairState) bool { return !either(interrupted)(w) && !either(restoring)(w) },
		},
		{
			Rule:  Rule{"R3", "a failover ends an interrupted restore, whatever becomes of the peer", "M12; inferred"},
			From:  either(func(w *PairState, i int) bool { return interrupted(w, i) && w.Link[i].Exists() }),
			Allow: verbAndDuties(fsm.EventFailover),
			Goal:  func(w *PairState) bool { return !either(interrupted)(w) },
		},
		{
			Rule:  Rule{"R4", "a reverse ends although its source was released", "M13; inferred"},
			From:  either(func(w *PairState, i int) bool { return w.releasedFor(i) && p.idle(w) && w.sound(i) }),
			Allow: allow(HostDuty),
			Goal:  swapped,
		},
		{
			Rule:  Rule{"R5", "hosts see to it that a failover without the peer stops later than the source has", "M14; inferred"},
			From:  either(func(w *PairState, i int) bool { return p.idle(w) && p.wouldStopTooEarly(w, i) }),
			Allow: allow(HostDuty),
			Goal:  func(w *PairState) bool { return !either(p.wouldStopTooEarly)(w) },
		},
	}
}

// wouldStopTooEarly reports whether a failover of half i, which has mirrored a writable source, would get no greater
// number than the last stop of that source.
func (p *Pair) wouldStopTooEarly(w *PairState, i int) bool {
	if !w.Writable(1-i) || w.Replaced[i] || w.Half[i].Interrupted() || w.Half[i].Status == link.MirrorPendingStopped {
		return false
	}
	failingOver, v := fsm.StepMirror(w.Half[i], fsm.MirrorEvent{Name: fsm.EventFailover}, p.o.Policy)
	stopped, _ := fsm.StepMirror(failingOver, fsm.MirrorEvent{Name: fsm.EventDrained}, p.o.Policy)
	return v.Verdict == fsm.Accept && stopped.Sequence <= w.Half[1-i].Sequence
}
