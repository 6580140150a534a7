package doctor

import (
	"cmp"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A damaged topic is a mirror topic that is FAILED, or has missed records. A plan fails it over like any other, with a
// warning. A plan has no step that would wait for ever because of the damage, such as a promotion after a loss.

// losses has the listed losses of both clusters.
type losses struct{ here, there lossesOfCluster }

// lossesOfCluster has the listed reasons of each mirror topic that has a loss. The zero key has the reasons that were
// listed without a topic, which may belong to any topic.
type lossesOfCluster map[linkTopic][]link.LinkTaskError

type linkTopic struct{ link, topic string }

func (p *planner) readLosses() {
	p.losses = losses{here: lossesIn(p.l)}
	if p.options.Other != nil {
		p.losses.there = lossesIn(newest(p.options.Other))
	}
}

func lossesIn(l *listing.Listing) lossesOfCluster {
	all := lossesOfCluster{{}: l.TransitionErrors}
	for i := range l.Mirrors {
		if d := &l.Mirrors[i]; slices.ContainsFunc(d.TransitionErrors, isLoss) {
			all[linkTopic{d.LinkName, d.MirrorTopicName}] = d.TransitionErrors
		}
	}
	return all
}

// losslessVerb returns the first promotion or reversal that a route requests or waits for on one cluster; a loss would
// block that verb. It returns "" if there is none, or if the topic is failed over, deleted or restored first.
func (r *route) losslessVerb(side fsm.Side) link.Verb {
	for i := range r.steps {
		if r.steps[i].Side != side {
			continue
		}
		switch r.steps[i].Event {
		case fsm.EventPromote, fsm.EventDrained:
			return link.Promote
		case fsm.EventReverseAndStart, fsm.EventReverseAndPause, fsm.EventSynchronized:
			return link.ReverseAndStart
		case fsm.EventFailover, fsm.EventDeleteTopic, fsm.EventTruncateAndRestore:
			return ""
		}
	}
	return ""
}

// isHeldUp reports whether a listed loss may block a promotion or a reversal of a route, and adds a finding if so.
func (p *planner) isHeldUp(m *mirror, r *route) bool {
	key, ofPeer := linkTopic{m.link, m.topic}, linkTopic{m.link, cmp.Or(m.source, m.topic)}
	verb := r.losslessVerb(fsm.Local)
	own, unnamed := lossOf(p.losses.here[key], verb), lossOf(p.losses.here[linkTopic{}], verb)
	if own == nil && len(p.topics) == 1 {
		own = unnamed
	}

	switch there := lossOf(p.losses.there[ofPeer], r.losslessVerb(fsm.Peer)); {
	case own != nil:
		p.add(codeMirrorLoss, validate.SeverityError, m.link, m.topic, "the topic is incomplete, so the plan neither promotes nor reverses it"+p.because(own.ErrorMessage),
			"To make it writable as it is, run: "+p.site(m.assumed).verb(link.Failover, names{m.topic}, m.link, verbMode{})+
				". A server that is built on clusterlink can also accept the loss, which allows a promotion.")
	case unnamed != nil:
		p.add(codeMirrorLoss, validate.SeverityError, m.link, m.topic, "a listing has a loss without the name of its topic, so the plan promotes and reverses none"+p.because(unnamed.ErrorMessage),
			"Plan for that topic with --topic, which offers its failover. Plan for the others without that listing.")
	case there != nil && p.isOtherListed(m.link):
		p.add(codeMirrorLoss, validate.SeverityError, m.link, m.topic, "the mirror topic on the other cluster is incomplete, so it can't be reversed"+p.because(there.ErrorMessage),
			"Save the records that only that mirror topic has, delete it, create it again, and make a new plan.")
	default:
		return false
	}
	return true
}

// warnOfDamage adds a warning if a route makes a topic writable that is FAILED or has missed records. After the
// failover, no listing shows any more that the topic was FAILED.
func (p *planner) warnOfDamage(m *mirror, r *route) {
	stops := slices.ContainsFunc(r.steps, func(s fsm.PlanStep) bool {
		return s.Side == fsm.Local && (s.Event == fsm.EventFailover || s.Event == fsm.EventPromote)
	})
	reasons := p.losses.here[linkTopic{m.link, m.topic}]
	switch {
	case !stops, m.restoreCure == cureInterrupted:
	case m.status == link.MirrorFailed:
		p.add(codeDamaged, validate.SeverityWarning, m.link, m.topic, "FAILED before the failover, so the logs may differ",
			"Note these names: afterwards no listing shows the failure. Compare them with their sources before a failback: Confluent's service or an older server may not notice the difference.")
	case reasons != nil:
		p.add(codeDamaged, validate.SeverityWarning, m.link, m.topic, "incomplete, and made writable as it is"+p.because(reasons[slices.IndexFunc(reasons, isLoss)].ErrorMessage), "")
	}
}
