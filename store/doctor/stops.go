package doctor

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// stopOrder says which of two STOPPED topics stopped first. A server accepts the restore of a topic whose last restore
// was withdrawn, so only the listed times tell that harmful case from a second failback.
type stopOrder int

const (
	notBothStopped stopOrder = iota
	// peerStoppedFirst is usual if a reversal made the other topic the source before this one was failed over.
	peerStoppedFirst
	// peerStoppedLast means that the other topic was made writable after this one, so it may have the newest records.
	peerStoppedLast
	// stopsUnordered means that a listing lacks the time, or that the times are equal.
	stopsUnordered
)

const (
	cureKeepOther   = "If the clients use the other topic, don't restore it: save the records of this one, delete it, and create it again as a mirror topic."
	cureStoppedLast = "Compare both topics: the one on the other cluster stopped later, as after a withdrawn restore, and may have the newest records. " +
		cureKeepOther + " If they use this one, do that to the other topic."
)

func (p *planner) orderOfStops(m *mirror) stopOrder {
	if m.status != link.MirrorStopped {
		return notBothStopped
	}

	switch peer := p.peerOf(m); {
	case peer.status != link.MirrorStopped:
		return notBothStopped
	case m.since <= 0, peer.since <= 0, peer.since == m.since:
		return stopsUnordered
	case peer.since < m.since:
		return peerStoppedFirst
	}
	return peerStoppedLast
}

// warnOfUnorderedStops adds a warning if a route restores a topic that may have stopped after m.
func (p *planner) warnOfUnorderedStops(m *mirror, r *route) {
	isRestore := func(s fsm.PlanStep) bool { return s.Event == fsm.EventTruncateAndRestore }
	if p.orderOfStops(m) == stopsUnordered && slices.ContainsFunc(r.steps, isRestore) {
		p.add(codeLosesRecords, validate.SeverityWarning, m.link, m.topic,
			"STOPPED on both clusters, in an unknown order: if a restore was withdrawn on the other cluster, this plan deletes its newest records", cureKeepOther)
	}
}
