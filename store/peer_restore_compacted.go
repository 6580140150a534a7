package store

import (
	"math"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// A restore copies a compacted partition again, and until that has ended only the other cluster has its records. So it
// keeps the partition if that is safe: nothing is cut, and the other cluster still has every tombstone since its stop.

func isEitherCompacted(local *TopicInfo, peer *PeerTopic) bool {
	return local.Compacted || local.WasCompacted || peer.Compacted
}

// tombstonesLast returns for how long a topic that stopped this long ago will have all tombstones that it got since. It is
// 0 in the second half of that time, so that a restore which relies on them has the other half to copy them.
func tombstonesLast(stopped *TopicInfo, age time.Duration) time.Duration {
	if !stopped.Compacted || age < 0 || age >= stopped.TombstoneRetention/2 {
		return 0
	}
	return stopped.TombstoneRetention - age
}

// mayBeCompactedApart reports whether compaction may leave a local partition with other keys than t, if it is cut at t's
// stop and copies on from there.
func (t *PeerTopic) mayBeCompactedApart(local *TopicInfo, partition int, stop int64) bool {
	endsAtStop := partition < len(local.EndOffsets) && local.EndOffsets[partition] == stop
	return isEitherCompacted(local, t) && (!endsAtStop || t.TombstoneMillis <= 0)
}

// copyAfter returns the [CopyState] with which the restored topic begins. asked is when the peer was asked. If a compacted
// partition is kept and does not get the peer's tombstones in the time that they last, that is a suspected loss.
func (r *restoreCuts) copyAfter(asked time.Time) CopyState {
	if r.peer.TombstoneMillis <= 0 {
		return CopyState{}
	}

	left := time.Duration(min(r.peer.TombstoneMillis, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
	for p, offset := range r.offsets {
		if offset > topics.OffsetAt(r.local.StartOffsets, p) {
			return CopyState{CaughtUp: timeOf(millis(asked)), Compacted: true, TombstoneRetention: left}
		}
	}
	return CopyState{}
}
