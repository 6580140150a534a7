package explore

import (
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// LastingFault is a fault that never ends, as the surviving cluster sees it.
type LastingFault string

// The lasting faults.
const (
	PeerDead     LastingFault = "other cluster dead"
	HalfDeleted  LastingFault = "other half deleted"
	TopicDeleted LastingFault = "other topic deleted"
	StuckFence   LastingFault = "fence never confirmed"
)

// LastingFaults lists them.
var LastingFaults = []LastingFault{PeerDead, HalfDeleted, TopicDeleted, StuckFence}

// Outage is a pair under a lasting fault. It is a value.
type Outage struct {
	// pair is the explored world without its shortcuts.
	explored, pair *Pair
	state          PairState
	// here is the surviving cluster.
	here           int
	fencesAreStuck bool
}

// Request is a verb or [ForceDelete], on the surviving cluster or on the other one.
type Request struct {
	Verb  fsm.Event
	There bool
}

// ForceDelete stands for the forced deletion of a half.
const ForceDelete fsm.Event = "delete the link with force"

// Outage begins a lasting fault in a state. The operator resumes paused links, and messages under way are lost: the
// states after their arrival are reachable too. It reports false if the surviving cluster has no topic, or the fault
// can't begin.
func (p *Pair) Outage(w PairState, here int, f LastingFault) (Outage, bool) {
	plain := *p
	plain.o.InFlight, plain.o.Deletes = 0, true
	plain.o.GivingUp, plain.o.Withdrawing = false, false // Ask derives these facts from what is stored

	w.Net, w.Mail = f != PeerDead, [MaxMail]Message{}
	for i := range 2 {
		plain.stepLink(&w, i, fsm.LinkEvent{Name: fsm.EventResumeLink})
	}

	begins := true
	switch f {
	case HalfDeleted:
		begins = plain.linkVerb(&w, 1-here, deleteByForce)
	case TopicDeleted:
		begins = plain.verb(&w, 1-here, Message{Verb: fsm.EventDeleteTopic})
	case StuckFence:
		w.Group = false
	}
	return Outage{p, &plain, w, here, f == StuckFence}, begins && w.Half[here].Status != fsm.Absent
}

// Fault returns the fault that the surviving cluster sees first, because a state can have more than one. A half that
// waited for the deleted one to connect can't tell that from a dead cluster.
func (o *Outage) Fault() LastingFault {
	w := &o.state
	switch {
	case !o.pair.path(w, o.here):
		return PeerDead
	case w.Half[1-o.here].Status == fsm.Absent:
		return TopicDeleted
	case o.pair.hasHalf(1-o.here) && !w.Joined():
		return HalfDeleted
	}
	return StuckFence
}

// Topic returns the state of the topic on the surviving cluster.
func (o *Outage) Topic() fsm.MirrorState { return o.state.Half[o.here] }

// IsOver reports whether the surviving topic is writable. If only fences are stuck, the other one will do.
func (o *Outage) IsOver() bool {
	return o.state.Writable(o.here) || o.Fault() == StuckFence && o.state.Writable(1-o.here)
}

func (o *Outage) String() string {
	return fmt.Sprintf("seen from %d: %s", o.here, o.pair.Describe(&o.state))
}

// OutageKey is equal for outages that go on alike.
type OutageKey struct {
	state          State
	here           int
	fencesAreStuck bool
}

// Key reports false if the state is out of the bounds of the encoding.
func (o *Outage) Key() (OutageKey, bool) {
	state, ok := o.explored.Encode(&o.state)
	return OutageKey{state, o.here, o.fencesAreStuck}, ok
}

// Settle lets the living hosts probe and work until nothing changes, and report why their topics still wait.
func (o *Outage) Settle() {
	w, living := &o.state, []int{o.here, 1 - o.here}
	if !w.Net {
		living = living[:1]
	}

	for _, i := range living {
		o.pair.happen(w, event(evProbe, i, int(bit(o.pair.path(w, i)))))
	}
	for duties := 0; slices.ContainsFunc(living, o.doDuty); duties++ {
		if duties > 1000 {
			panic("the work does not end, " + o.String())
		}
	}
	for _, i := range living {
		o.pair.step(w, i, fsm.MirrorEvent{Name: fsm.EventStalled, Transition: o.pair.reason(w, i)})
	}
}

// doDuty does a duty of host i, and reports whether one could be done. A deleted source makes no topic FAILED here: the
// way out must not depend on the retry timeout.
func (o *Outage) doDuty(i int) bool {
	w := &o.state
	if !o.fencesAreStuck {
		w.Lag[i] = 0
	}
	for _, d := range fsm.MirrorDuties(w.Half[i], w.Link[i]) {
		copies := d.Kind == fsm.Fetch || d.Kind == fsm.Synchronize || d.Kind == fsm.Drain
		if d.Kind == fsm.Fence && o.fencesAreStuck || copies && w.Half[1-i].Status == fsm.Absent {
			continue
		}
		if next := *w; o.pair.perform(&next, i, d, false) {
			*w = next
			return true
		}
	}
	return false
}

// reason returns what host i reports if its topic waits.
func (p *Pair) reason(w *PairState, i int) link.TaskErrorCode {
	switch {
	case !p.path(w, i):
		return "" // the probe shows it
	case !p.joined(w):
		return link.TaskRemoteLinkNotFound
	case w.Half[i].Verb == fsm.Restoring && w.Half[1-i].Status != link.MirrorStopped:
		return link.TaskRemoteMirrorNotFound
	}
	return link.TaskErrorUnknown
}

// Ask makes a request, and settles. It reports whether the request was accepted.
func (o *Outage) Ask(r Request) bool {
	w, i := &o.state, o.here^int(bit(r.There))
	if r.There && !w.Net {
		return false
	}

	var accepted bool
	if r.Verb == ForceDelete {
		accepted = o.pair.linkVerb(w, i, deleteByForce)
	} else {
		m := o.pair.command(w, i, r.Verb)
		derived := fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: r.Verb}, w.Half[i], w.Link[i], fsm.HalfConfig{}, fsm.Observation{})
		m.Facts |= derived.Facts & (fsm.Stalled | fsm.PeerLost)
		accepted = o.pair.verb(w, i, m)
	}
	o.Settle()
	return accepted
}

// Cost is a set of the consequences of a way out.
type Cost uint8

// The consequences.
const (
	// RemovesRecords: a log has lost a record.
	RemovesRecords Cost = 1 << iota
	// LeavesRecords: the writable topic lacks a record of the other one.
	LeavesRecords
	// TwoWriters: both topics are writable, at the latest when the dead cluster is back.
	TwoWriters
)

// CostSince returns what it has cost to end an outage.
func (o Outage) CostSince(before *Outage) (cost Cost) {
	w := &o.state
	for i := range 2 {
		if before.state.Log[i]&^w.Log[i] != 0 {
			cost |= RemovesRecords
		}
		if w.Writable(i) && (i == o.here || !w.Writable(o.here)) && w.Log[1-i]&^w.Log[i] != 0 {
			cost |= LeavesRecords
		}
	}

	if !w.Net && w.Half[1-o.here].Status == link.MirrorPendingMirror { // if it is only cut off, it can take its own way out
		o.pair.linkVerb(w, 1-o.here, deleteByForce)
	}
	w.Net = true
	o.Settle()
	if w.Writable(0) && w.Writable(1) {
		cost |= TwoWriters | LeavesRecords // producers can still reach the other topic
	}
	return cost
}
