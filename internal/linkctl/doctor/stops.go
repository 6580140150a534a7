package doctor

import "github.com/clusterlink-go/clusterlink/link"

// stopOrder says which of two STOPPED topics stopped first. Some servers accept the restore of a topic that has got records
// since its last restore was withdrawn, so only the listed times tell that harmful case from a second failback.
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

// cureOfStops has the hint for each order in which a plan has no restore.
var cureOfStops = map[stopOrder]string{
	peerStoppedLast: "The topic on the other cluster stopped later, as after a withdrawn restore, and may have the newest records. " + cureTwoWriters,
	stopsUnordered: "The topics are STOPPED on both clusters in an unknown order, so either may have the newest records. " +
		"If a listing lacks the time of the status, list both clusters with -o json, and plan again. " + cureTwoWriters,
}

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
