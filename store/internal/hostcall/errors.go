package hostcall

import "errors"

// After these errors of Deliver, the topic of the other cluster may be read-only.
var (
	// ErrFencing is the answer that a fence has begun, but is not complete.
	ErrFencing = errors.New("producers' records may still reach the topic of the other cluster")
	// ErrPeerSilent means that a call of the other cluster has timed out.
	ErrPeerSilent = errors.New("no answer within Options.PeerTimeout")
)

// ErrSearchSilent means that the search of a restore for expired records has timed out.
var ErrSearchSilent = errors.New("Source.Describe has not answered a search by timestamp in time")

// ErrLogMissing is ErrLogMissing of package host.
var ErrLogMissing = errors.New("the topic's log is missing on this cluster; bring its volume back, or delete the topic and mirror it anew")

// The errors of AutoCreateMirror.
var (
	// ErrEcho is for a source topic that is itself a mirror topic.
	ErrEcho = errors.New("the source topic is a mirror topic")
	// ErrNoOtherHalf is for a bidirectional link. Without its other half, echoes look like ordinary topics.
	ErrNoOtherHalf = errors.New("the other half is missing")
)
