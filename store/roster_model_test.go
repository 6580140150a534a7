package store

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// An explicit-state model of who has which share: two processes, two shares, and a store whose
// requests and answers may be late or lost. A step takes no time, a tick is a second. What becomes of
// the roster is decided by its own methods; the steps are those of presence.go.

var (
	modelFaults = flag.Int("model.faults", 1, "late requests and answers in the model of the hosts")
	modelSleeps = flag.Int("model.sleeps", 1, "how often a process of that model sleeps or crashes")
)

const modelled = 2 // processes and shares

// weakness is a rule of the protocol that is left out.
type weakness string

const (
	sound           weakness = ""
	unread          weakness = "a write does not require that the roster is the one that was read"
	fromAnswer      weakness = "a heartbeat counts from its answer"
	impatient       weakness = "others wait for a lapse of 4 seconds"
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

// request is a transaction of presence.write. Its conditions hold as long as nobody broke them.
type request struct {
	state, age uint8
	holds      bool // the conditions
	changes    bool
	next       modelRoster
}

type modelProcess struct {
	asleep, joined, replaced bool
	beaten                   uint8 // seconds since the newest heartbeat was begun
	roster                   modelRoster
	heard                    [modelled]bool  // the newest record of that host was seen
	age                      [modelled]uint8 // for how long
	giving                   [modelled]bool
	call, late               request // late was given up, and may arrive yet
}

type model struct {
	roster         modelRoster
	process        [modelled]modelProcess
	faults, sleeps uint8
}

// modelOptions are what does not change.
type modelOptions struct {
	weak     weakness
	faults   int
	sameName bool
}

func (o *modelOptions) name(i int) int {
	if o.sameName {
		return 0
	}
	return i
}

func (o *modelOptions) has(p *modelProcess, i, n int) bool {
	giving := p.giving[n] && o.weak != givesBeforeStop
	return !p.asleep && p.joined && int(p.roster.shares[n]) == o.name(i)+1 && !giving
}

func (m modelRoster) real() roster {
	r := roster{Hosts: map[string]string{}, Shares: make([]share, modelled)}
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

func modelOf(r roster) (m modelRoster) {
	for name, process := range r.Hosts {
		m.hosts[name[0]-'1'] = process[0] - '0'
	}
	for n, s := range r.Shares {
		if s.Host != "" {
			m.shares[n] = s.Host[0] - '0'
		}
	}
	return m
}

// write is presence.write up to the commit: it looks, and makes the transaction.
func (o *modelOptions) write(w *model, i int) (r request, ok bool) {
	p, me := &w.process[i], o.name(i)
	for h := range p.heard {
		if !p.heard[h] {
			p.heard[h], p.age[h] = true, 0
		}
	}
	host, process := fmt.Sprint(me+1), fmt.Sprint(i+1)
	next := w.roster.real()
	r = request{state: sent, holds: true}
	switch now := next.Hosts[host]; {
	case !p.joined:
		next = next.join(host, process)
	case now == "":
		o.stop(p)
		return r, false
	case now != process:
		p.joined, p.replaced = false, true
		return r, false
	}
	lapse := uint8(evictAfter / time.Second)
	if o.weak == impatient {
		lapse = 4
	}
	for h := range modelled {
		if h != me && w.roster.hosts[h] > 0 && p.age[h] >= lapse {
			next = next.leave(fmt.Sprint(h + 1))
		}
	}
	for n, giving := range p.giving {
		if giving {
			next = next.free(n)
		}
	}
	next = next.deal(time.UnixMilli(0))
	r.changes = slices.ContainsFunc(next.Shares, func(s share) bool { return s.Term != kv.Revision(0) }) || modelOf(next) != w.roster
	r.next = modelOf(next)
	return r, true
}

func (o *modelOptions) stop(p *modelProcess) {
	p.joined, p.beaten, p.giving, p.roster = false, 0, [modelled]bool{}, modelRoster{}
}

// apply is what the store does with a request of process i.
func (o *modelOptions) apply(w *model, i int, r *request) {
	if r.state = refused; !r.holds {
		return
	}
	r.state = applied
	me := o.name(i)
	for k := range w.process {
		p := &w.process[k]
		for _, other := range []*request{&p.call, &p.late} {
			if other == r {
				continue
			}
			if r.changes {
				other.holds = other.holds && o.weak == unread
			}
		}
		if k != i {
			p.heard[me] = false
		}
	}
	if r.changes {
		w.roster = r.next
	}
}

// answered goes on with the answer to the call of process i.
func (o *modelOptions) answered(p *modelProcess) {
	r := p.call
	if p.call = (request{}); r.state != applied {
		return
	}
	p.joined, p.beaten, p.giving = true, r.age, [modelled]bool{}
	if o.weak == fromAnswer {
		p.beaten = 0
	}
	p.roster = r.next
}

// next calls yield for all that may happen. A fault, a sleep or a crash is not needed for progress.
func (o *modelOptions) next(w *model, yield func(what string, fault bool, after model)) {
	try := func(what string, fault bool, i int, f func(n *model, p *modelProcess)) {
		n := *w
		if f(&n, &n.process[i]); fault {
			n.faults++
		}
		yield(string(rune('A'+i))+what, fault, n)
	}
	tick := true
	const until, most = uint8(leaseTimeout / time.Second), uint8((leaseTimeout + backendPatience) / time.Second)
	for i := range w.process {
		p := &w.process[i]
		if p.late.state == sent {
			try("'s late request arrives", false, i, func(n *model, p *modelProcess) { o.apply(n, i, &p.late); p.late = request{} })
			try("'s late request is lost", false, i, func(_ *model, p *modelProcess) { p.late = request{} })
		}
		if p.asleep {
			try(" wakes up", false, i, func(_ *model, p *modelProcess) { p.asleep = false })
			continue
		}
		if p.replaced {
			continue
		}
		if int(w.sleeps) < *modelSleeps {
			try(" sleeps", false, i, func(n *model, p *modelProcess) { n.sleeps++; p.asleep = true })
			try(" crashes, and begins again", false, i, func(n *model, p *modelProcess) {
				late := p.late
				if p.call.state == sent {
					late = p.call
				}
				n.sleeps++
				*p = modelProcess{late: late}
			})
		}
		if p.call.state != noRequest {
			if p.call.state == sent {
				try("'s request arrives", false, i, func(n *model, p *modelProcess) { o.apply(n, i, &p.call) })
			} else {
				try(" gets the answer", false, i, func(_ *model, p *modelProcess) { o.answered(p) })
			}
			if p.beaten >= until { // its context is done
				try(" gives up", false, i, func(_ *model, p *modelProcess) {
					if p.call.state == sent {
						p.late = p.call
					}
					p.call = request{}
				})
			}
			tick = tick && (p.beaten < most || p.call.age < uint8(backendPatience/time.Second))
			continue
		}
		due := !p.joined || p.beaten > 0
		for n := range modelled { // balance
			plan := p.roster.real()
			if s, ok := plan.surplus(fmt.Sprint(o.name(i) + 1)); p.joined && ok && s == n && p.giving == ([modelled]bool{}) {
				try(" stops a share", false, i, func(_ *model, p *modelProcess) { p.giving[n] = true })
				tick = false
			}
		}
		if due = due || p.giving != ([modelled]bool{}); !due {
			continue
		}
		tick = false
		if p.joined && p.beaten >= until && o.weak != neverSilent {
			try(" was silent for too long, and stops", false, i, func(_ *model, p *modelProcess) { o.stop(p) })
			continue
		}
		n := *w
		if r, ok := o.write(&n, i); ok {
			if int(w.faults) < o.faults {
				late := n
				late.process[i].call = r
				late.faults++
				yield(string(rune('A'+i))+" writes, and the network is slow", true, late)
			}
			q := &n.process[i]
			q.call = r
			o.apply(&n, i, &q.call)
			o.answered(q)
		}
		yield(string(rune('A'+i))+" meets the others", false, n)
	}
	if !tick {
		return
	}
	n := *w
	for i := range n.process {
		p := &n.process[i]
		if p.asleep && o.weak == frozenClock {
			continue
		}
		for _, age := range append([]*uint8{&p.beaten, &p.call.age}, &p.age[0], &p.age[1]) {
			*age = min(*age+1, uint8(evictAfter/time.Second))
		}
		if p.call.state == noRequest {
			p.call.age = 0
		}
	}
	yield("+1 s", false, n)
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
				double = double || what == "+1 s" && !o.sameName && o.has(&w.process[0], 0, s) && o.has(&w.process[1], 1, s)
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
			all = all && (o.has(&w.process[0], 0, n) || o.has(&w.process[1], 1, n))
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

	for _, sameName := range []bool{false, true} {
		o := modelOptions{faults: *modelFaults, sameName: sameName}
		trace, states := o.explore(t)
		t.Logf("%d states, two processes with one name: %t", states, sameName)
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

	for _, weak := range []weakness{unread, fromAnswer, impatient, neverSilent, givesBeforeStop, frozenClock} {
		o := modelOptions{weak: weak, faults: 2}
		trace, states := o.explore(t)
		if trace == nil {
			t.Errorf("%s: all is well in %d states", weak, states)
			continue
		}
		t.Logf("%s, %d states:\n%s", weak, states, strings.Join(trace, "\n"))
	}
}
