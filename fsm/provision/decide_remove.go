package provision

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// decideRemove deletes an INBOUND half first. A cluster checks only its own mirror topics, and those of an INBOUND half need
// the other one. In this order, a mirror topic that appears after the reading keeps what it needs.
func (p *pass) decideRemove() {
	mayExist := func(h *half) bool { return h.presence != absent || p.notes.awaited[h.Cluster] }
	if !slices.ContainsFunc(p.halves, mayExist) {
		return
	}
	if p.invalid != nil {
		p.reportInvalidNames()
		return
	}

	for _, h := range p.halves {
		if h.presence == foreign { // the other half may look like the declared one, and still be a part of that link
			p.warn(h, validate.Problem{
				Code: CodeOtherLink, Severity: validate.SeverityWarning, Message: h.whyForeign + ", so nothing is deleted",
				Hint: "If the link is yours, declare it as it was created, and remove it again.",
			})
			return
		}
	}

	for _, h := range p.halves {
		if h.presence == absent && p.notes.awaited[h.Cluster] {
			p.awaitHalf(h)
		}
		for i := range h.mirrors {
			if m := &h.mirrors[i]; h.presence == present && isLive(m) {
				p.awaitStop(h, m)
			}
		}
	}
	if len(p.Waits) > 0 {
		return
	}

	if i := slices.IndexFunc(p.halves, func(h *half) bool { return h.presence == present }); i >= 0 {
		p.delete(p.halves[i])
	}
}

// awaitHalf adds the wait for a half that this Provisioner has created, and has never read. A DELETE would decide nothing,
// because a late cluster answers that with 404 too, and it could hit another link. The wait may need an operator, because a
// half that somebody has deleted meanwhile is never shown.
func (p *pass) awaitHalf(h *half) {
	p.lasting(h, "", CodeNotShown, "the cluster has accepted the creation of the half, but has not shown it yet, so it can't be "+
		"deleted; if that lasts, and somebody else has deleted the half, restart this process")
}

// awaitStop adds the wait for a mirror topic that holds up a removal.
func (p *pass) awaitStop(h *half, m *link.MirrorData) {
	switch source, status := sourceOf(m), m.MirrorStatus; {
	case status == link.MirrorPendingStopped:
		p.reportMirror(h, m)
	case isPending(m):
		p.lasting(h, source, procedure.CodeLiveMirrors, "the mirror topic is %s; let that end first", status)
	case status == link.MirrorFailed: // its source may be deleted, so this can be the only copy
		p.lasting(h, source, procedure.CodeLiveMirrors, "the mirror topic is FAILED; fail it over, which keeps its records")
	case status == link.MirrorActive:
		p.lasting(h, source, procedure.CodeLiveMirrors, "the mirror topic is ACTIVE; stop its producers on %s, and promote it", h.remote())
	default:
		p.lasting(h, source, procedure.CodeLiveMirrors, "the mirror topic is %s; once it is ACTIVE, stop its producers on %s, and promote it. "+
			"Fail it over only if %[2]s is gone for good", status, h.remote())
	}
}
