package roster

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/internal/pacing"
)

// An explicit-state model of who has which share: two processes, two shares, and a store whose
// requests and answers may be late or lost. A step takes no time, a tick is a second. What becomes of
// the roster is decided by its own methods; the steps are those of member.go and steward.go.

var (
	modelFaults = flag.Int("model.faults", 1, "late requests and answers in the model of the hosts")
	modelSleeps = flag.Int("model.sleeps", 1, "how often a process of that model sleeps or crashes")
)

const modelled = 2 // processes and shares

// The times of the protocol, in ticks.
const (
	expiresAt = uint8(pacing.LeaseTimeout / time.Second)
	stoppedAt = uint8((pacing.LeaseTimeout + pacing.BackendPatience) / time.Second)
	evictedAt = uint8(pacing.EvictAfter / time.Second)
)

// weakness is a rule of the protocol that is left out.
type weakness string

const (
	unread          weakness = "a write does not require that the roster is the one that was read"
	fromAnswer      weakness = "a confirmation counts from its answer"
	impatient       weakness = "others evict a host after 4 seconds"
	neverSilent     weakness = "a host goes on however long it was silent"
	givesBeforeStop weakness = "a host gives a share away before it has stopped"
	frozenClock     weakness = "only the monotonic clock counts, on a machine that was suspended"
)

// modelRoster is a roster: who works under each name, and who has each share, both plus one.
type modelRoster struct{ hosts, shares [modelled]uint8 }

const (
	noRequest = iota
	sent
	applied
	refused
)

// request is a confirmation, or a change of the roster. Its conditions hold until another one breaks them.
type request struct {
	state, age    uint8
	holds         bool
	joins, evicts bool
	changes       bool
	next          modelRoster
	newTerm       [modelled]bool
}

type modelProcess struct {
	asleep, member    bool
	claimed, replaced bool
	silence           uint8 // since the begin of its last confirmation
	works, released   [modelled]bool

	// unconfirmed is the age of its lease or of its last heartbeat, as the other process can know it.
	unconfirmed uint8
	// call joins or confirms. late is such a call that was given up, and may arrive yet.
	call, late, steward request
}

type model struct {
	roster         modelRoster
	process        [modelled]modelProcess
	faults, sleeps uint8
}

// modelOptions are what does not change.
type modelOptions struct {
	weak             weakness
	faults           int
	sameName, leases bool
}

func (o *modelOptions) name(i int) int {
	if o.sameName {
		return 0
	}
	return i
}

func (o *modelOptions) inRoster(w *model, i int) bool { return int(w.roster.hosts[o.name(i)]) == i+1 }

func (p *modelProcess) has(n int) bool { return !p.asleep && p.works[n] }

func (m modelRoster) real() Table {
	r := Table{Hosts: map[string]string{}, Shares: make([]share, modelled)}
	for name, process := range m.hosts {
		if process > 0 {
			r.Hosts[fmt.Sprint(name+1)] = fmt.Sprint(process)
		}
	}
	for n, host := range m.shares {
		if host > 0 {
			r.Shares[n].Host = fmt.Sprint(host)
		}
	}
	return r
}

// changeTo returns the request that deals the free shares of a roster, and stores it.
func changeTo(next Table) request {
	r := request{state: sent, holds: true, changes: true}
	next = next.deal(time.UnixMilli(0))
	for name, process := range next.Hosts {
		r.next.hosts[name[0]-'1'] = process[0] - '0'
	}
	for n, s := range next.Shares {
		if s.Host != "" {
			r.next.shares[n] = s.Host[0] - '0'
		}
		r.newTerm[n] = s.Term != 0
	}
	return r
}

// nextCall returns the request by which process i joins or confirms; false if it has ended instead.
func (o *modelOptions) nextCall(w *model, i int) (request, bool) {
	p, holder := &w.process[i], int(w.roster.hosts[o.name(i)])
	switch {
	case p.member:
		return request{state: sent, holds: true}, true
	case p.claimed && holder != 0 && holder != i+1:
		p.replaced = true
		return request{}, false
	}

	r := changeTo(w.roster.real().join(fmt.Sprint(o.name(i)+1), fmt.Sprint(i+1), time.UnixMilli(0)))
	r.joins = true
	return r, true
}

// tend returns the change of the roster that the steward of process i makes; false if there is none.
func (o *modelOptions) tend(w *model, i int) (request, bool) {
	limit := evictedAt
	if o.weak == impatient {
		limit = 4
	}

	next, other := w.roster.real(), 1-i
	evicts := o.inRoster(w, other) && w.process[other].unconfirmed >= limit
	if evicts {
		next = next.leave(fmt.Sprint(o.name(other) + 1))
	}
	for n, released := range w.process[i].released {
		if released && int(w.roster.shares[n]) == o.name(i)+1 {
			next = next.free(n)
		}
	}

	r := changeTo(next)
	r.evicts = evicts
	return r, evicts || r.newTerm != [modelled]bool{}
}

// apply is what the store does with a request of process i.
func (o *modelOptions) apply(w *model, i int, r *request) {
	p, other := &w.process[i], &w.process[1-i]
	if !r.changes {
		expired := o.leases && p.unconfirmed >= evictedAt
		r.holds = r.holds && o.inRoster(w, i) && !expired
	}
	if !r.holds {
		r.state = refused
		return
	}

	r.state = applied
	if r.joins || !r.changes {
		p.unconfirmed = 0
		p.claimed = true
		if other.steward.evicts && !o.leases { // its condition on the record of this host
			other.steward.holds = false
		}
	}
	if r.joins && !p.late.changes { // a confirmation is for one membership
		p.late.holds = false
	}
	if r.changes {
		o.changeRoster(w, r)
	}
}

func (o *modelOptions) changeRoster(w *model, r *request) {
	w.roster = r.next
	for i := range w.process {
		p := &w.process[i]
		for _, pending := range []*request{&p.call, &p.late, &p.steward} {
			if pending != r && pending.changes && o.weak != unread {
				pending.holds = false
			}
		}
		for n, isNew := range r.newTerm {
			p.released[n] = p.released[n] && !isNew
		}
		o.startWork(w, i)
	}
}

// startWork lets a member begin with its new shares at once; a real one begins later.
func (o *modelOptions) startWork(w *model, i int) {
	p := &w.process[i]
	for n, host := range w.roster.shares {
		if p.member && o.inRoster(w, i) && int(host) == o.name(i)+1 && !p.released[n] {
			p.works[n] = true
		}
	}
}

// answered goes on with the answer to the call of process i.
func (o *modelOptions) answered(w *model, i int) {
	p := &w.process[i]
	r := p.call
	p.call = request{}
	if r.state != applied || !r.joins && !p.member {
		if !r.joins {
			p.stop()
		}
		return
	}

	p.member = true
	p.silence = r.age
	if o.weak == fromAnswer {
		p.silence = 0
	}
	if r.joins && p.silence >= expiresAt {
		p.stop()
	}
	o.startWork(w, i)
}

// stop ends the membership and all work.
func (p *modelProcess) stop() {
	if p.call.state == sent {
		p.late = p.call
	}
	p.call = request{}
	p.member = false
	p.silence = 0
	p.works, p.released = [modelled]bool{}, [modelled]bool{}
}

// stepFunc gets a possible step. A fault, a sleep or a crash is not needed for progress.
type stepFunc func(what string, fault bool, after model)

// next calls yield for all that may happen.
func (o *modelOptions) next(w *model, yield stepFunc) {
	waitsA := o.stepsOf(w, 0, yield)
	waitsB := o.stepsOf(w, 1, yield)
	if !waitsA || !waitsB {
		return
	}

	n := *w
	for i := range n.process {
		p := &n.process[i]
		age := func(a *uint8) { *a = min(*a+1, evictedAt) }
		if o.inRoster(w, i) {
			age(&p.unconfirmed)
		}
		if p.asleep && o.weak == frozenClock {
			continue
		}
		if p.member {
			age(&p.silence)
		}
		if p.call.state != noRequest {
			age(&p.call.age)
		}
	}
	yield("+1 s", false, n)
}

// stepsOf calls yield for the steps of process i, and reports whether time may pass before the next one.
func (o *modelOptions) stepsOf(w *model, i int, yield stepFunc) (waits bool) {
	try := func(what string, fault bool, step func(n *model, p *modelProcess)) {
		n := *w
		step(&n, &n.process[i])
		yield(string(rune('A'+i))+what, fault, n)
	}
	mayFail := int(w.faults) < o.faults

	p := &w.process[i]
	if p.late.state == sent {
		try("'s late call arrives", false, func(n *model, p *modelProcess) { o.apply(n, i, &p.late); p.late = request{} })
		try("'s late call is lost", false, func(_ *model, p *modelProcess) { p.late = request{} })
	}
	if p.steward.state == sent {
		try("'s late change arrives", false, func(n *model, p *modelProcess) { o.apply(n, i, &p.steward); p.steward = request{} })
	}
	if p.call.state == sent {
		try("'s call arrives", false, func(n *model, p *modelProcess) { o.apply(n, i, &p.call) })
	}
	if p.asleep {
		try(" wakes up", false, func(_ *model, p *modelProcess) { p.asleep = false })
	}
	if p.asleep || p.replaced {
		return true
	}

	if int(w.sleeps) < *modelSleeps {
		try(" sleeps", true, func(n *model, p *modelProcess) { n.sleeps++; p.asleep = true })
		try(" crashes, and begins again", true, func(n *model, p *modelProcess) { n.sleeps++; p.stop(); p.claimed = false })
	}
	if p.member && p.silence >= expiresAt && o.weak != neverSilent {
		try(" was silent for too long, and has stopped", false, func(_ *model, p *modelProcess) { p.stop() })
		return p.silence < stoppedAt
	}

	if n, ok := w.roster.real().surplus(fmt.Sprint(o.name(i) + 1)); ok && p.works[n] && !p.released[n] {
		try(" releases a share", false, func(_ *model, p *modelProcess) {
			p.released[n] = true
			p.works[n] = o.weak == givesBeforeStop
		})
	}
	if r, due := o.tend(w, i); due && p.member && o.inRoster(w, i) && p.steward.state == noRequest {
		try(" changes the roster", false, func(n *model, _ *modelProcess) { o.apply(n, i, &r) })
		if mayFail {
			try(" changes the roster, and the network is slow", true, func(n *model, p *modelProcess) {
				n.faults++
				p.steward, _ = o.tend(w, i)
			})
		}
	}

	switch {
	case p.call.state == applied, p.call.state == refused:
		try(" gets the answer", false, func(n *model, _ *modelProcess) { o.answered(n, i) })
		return true
	case p.call.state == sent, p.member && p.silence == 0:
		return true
	}
	try(" joins or confirms", false, func(n *model, p *modelProcess) {
		var ok bool
		if p.call, ok = o.nextCall(n, i); ok {
			o.apply(n, i, &p.call)
			o.answered(n, i)
		}
	})
	if mayFail {
		try(" joins or confirms, and the network is slow", true, func(n *model, p *modelProcess) {
			n.faults++
			p.call, _ = o.nextCall(n, i)
		})
	}
	return false
}

// explore visits all states breadth first, and returns the way to the first in which a share has two
// hosts while time passes, or from which no share gets one.
func (o *modelOptions) explore(t *testing.T) (trace []string, states int) {
	type step struct {
		from int32
		what string
	}
	at, list, way := map[model]int32{{}: 0}, []model{{}}, []step{{-1, ""}}
	var back [][]int32 // steps that need no fault, backwards
	trail := func(i int32) (trace []string) {
		for ; way[i].from >= 0; i = way[i].from {
			trace = append(trace, way[i].what)
		}
		slices.Reverse(trace)
		return trace
	}
	back = append(back, nil)
	for i := 0; i < len(list); i++ {
		w, double := list[i], false
		o.next(&w, func(what string, fault bool, n model) {
			for s := range modelled {
				double = double || what == "+1 s" && !o.sameName && w.process[0].has(s) && w.process[1].has(s)
			}
			k, known := at[n]
			if !known {
				k = int32(len(list))
				at[n], list, way, back = k, append(list, n), append(way, step{int32(i), what}), append(back, nil)
			}
			if !fault {
				back[k] = append(back[k], int32(i))
			}
		})
		if double {
			return append(trail(int32(i)), "and both work on one share"), len(list)
		}
	}
	// From every state the work gets its hosts.
	served, queue := make([]bool, len(list)), []int32(nil)
	for i := range list {
		w := &list[i]
		all := true
		for n := range modelled {
			all = all && (w.process[0].has(n) || w.process[1].has(n))
		}
		if served[i] = all; all {
			queue = append(queue, int32(i))
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, i := range back[queue[0]] {
			if !served[i] {
				served[i] = true
				queue = append(queue, i)
			}
		}
	}
	if i := slices.Index(served, false); i >= 0 {
		return append(trail(int32(i)), "and nobody works ever again"), len(list)
	}
	return nil, len(list)
}

func TestModelOfHosts(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	for _, o := range []modelOptions{{}, {sameName: true}, {leases: true}, {leases: true, sameName: true}} {
		o.faults = *modelFaults
		trace, states := o.explore(t)
		t.Logf("%d states with %+v", states, o)
		if trace != nil {
			t.Errorf("violated:\n%s", strings.Join(trace, "\n"))
		}
	}
}

// Each rule is needed.
func TestModelOfHostsWithoutARule(t *testing.T) {
	if testing.Short() {
		t.Skip("explores large models")
	}

	for i, weak := range []weakness{unread, fromAnswer, impatient, neverSilent, givesBeforeStop, frozenClock} {
		if !testsize.Includes(i, 3) {
			continue
		}
		o := modelOptions{weak: weak, faults: 2}
		trace, states := o.explore(t)
		if trace == nil {
			t.Errorf("%s: all is well in %d states", weak, states)
			continue
		}
		t.Logf("%s, %d states:\n%s", weak, states, strings.Join(trace, "\n"))
	}
}
