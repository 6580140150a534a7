package doctor

import "github.com/clusterlink-go/clusterlink/link"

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
	cureUnordered = "Compare both topics: they are STOPPED on both clusters in an unknown order, so either may have the newest records. " +
		"If a listing lacks the time of the status, list both clusters with -o json, and plan again. " +
		cureKeepOther + " If they use this one, restore the other by hand, after a dry run: "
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
