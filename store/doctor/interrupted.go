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

// cureLostRestore is for a restore that waits for a cluster which may never answer.
const cureLostRestore = "If the other cluster stays down, or has lost the link or the topic, request a failover of this topic: " +
	"a server that is built on clusterlink then withdraws the restore, and cuts nothing. " +
	"When the other cluster is back, both topics are writable. Don't restore this one: save the records of the other topic, delete it, and mirror it anew."

// mayHideRestore reports whether the listed status of a topic is that of its link, and the link allows restores.
func (p *planner) mayHideRestore(m *mirror) bool {
	if !m.status.Overlay() {
		return false
	}
	c := p.conditions(m.link, m.goal)
	return !c.Never.Has(fsm.Bidirectional) && !c.Always.Has(fsm.Prefixed)
}

// effectsOfWithdrawal returns the warning for failovers that may withdraw a restore, or nil. Doctor can't report this
// as a problem, because the listing of an ordinary outage looks the same.
func effectsOfWithdrawal(all []*group) []string {
	for _, g := range all {
		if slices.ContainsFunc(g.members, func(s *Step) bool { return s.mayWithdraw }) {
			return []string{
				"IF YOU WERE FAILING BACK to this cluster: a failover withdraws a restore that the link's state hides.",
				"  When the other cluster is back, both topics are writable. Don't restore this one:",
				"  save the records of the other topic, delete it, and mirror it anew.",
			}
		}
	}
	return nil
}
