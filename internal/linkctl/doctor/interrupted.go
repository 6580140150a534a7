package doctor

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// A topic whose restore was interrupted is FAILED, but has mirrored nothing. Its records may exist nowhere else, so the
// usual hint for a FAILED topic, to delete it, is wrong.

const (
	cureInterrupted = "Compare the records of both topics: the restore may have cut or emptied partitions already. " +
		"To remove the records that the other cluster lacks, request truncate-and-restore again; " +
		"its dry run counts them. To keep them, request a failover. Don't delete the topic before that: it may have the only copy."
	cureIfInterrupted = "If the topic was being restored, that was interrupted; describe it with include_state_transition_errors=true to find out. " +
		"In that case: " + cureInterrupted
)

// isInterrupted reports whether a listing shows that the restore of a FAILED topic was interrupted.
func isInterrupted(d *link.MirrorData) bool {
	return d.MirrorStatus == link.MirrorFailed && slices.ContainsFunc(d.TransitionErrors, func(e link.LinkTaskError) bool {
		return fsm.MirrorState{Status: d.MirrorStatus, Error: d.MirrorTopicError, Transition: e.ErrorCode}.Interrupted()
	})
}

// mayBeInterrupted reports whether only the reasons, which most listings lack, could tell that. h may be nil.
func mayBeInterrupted(d *link.MirrorData, h *health) bool {
	return d.MirrorStatus == link.MirrorFailed && d.MirrorTopicError == link.MirrorIllegalState && len(d.TransitionErrors) == 0 && (h == nil || !h.oneWay)
}

// restoreCure returns the hint for a topic whose restore was or may have been interrupted, and is empty for others.
func restoreCure(d *link.MirrorData, h *health) string {
	switch {
	case isInterrupted(d):
		return cureInterrupted
	case mayBeInterrupted(d, h):
		return cureIfInterrupted
	}
	return ""
}

func isOtherHalfOrTopicLost(e link.LinkTaskError) bool {
	return e.ErrorCode == link.TaskRemoteLinkNotFound || e.ErrorCode == link.TaskRemoteMirrorNotFound
}

// cureLostRestore is for a restore that waits for a cluster which may never answer.
const cureLostRestore = "If the other cluster stays down, or has lost the link or the topic, request a failover of this topic: " +
	"a server that is built on clusterlink then withdraws the restore, and cuts nothing. " +
	"When the other cluster is back, both topics are writable. " + cureTwoWriters
