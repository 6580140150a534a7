package doctor

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// cureInbound is the hint for an INBOUND half that is UNAVAILABLE. It has no address and no login that could be wrong.
const cureInbound = "Check the half on the other cluster, because this half is INBOUND: the other half must exist, have the same " +
	"cluster_link_id, and be able to connect. If it is missing, create it. If it has another id, delete it and create it " +
	"again; if that half has mirror topics, promote them there first, and then mirror them again from the start. " + warnStopped

// warnOfLateInbound adds a warning if a plan creates an INBOUND half after the other half. An INBOUND half can't ask for
// the link's id, so it must come first.
func (p *planner) warnOfLateInbound(item *reader.Item) {
	if item.Request.ConnectionMode() != link.ConnectionInbound || p.healthOfOtherHalf(item.Name) == nil {
		return
	}
	if clusterOf(p.remoteOf(item)).Match(identity.Cluster(p.options.Other.LocalCluster)) != identity.Different {
		p.add(codeLateInbound, validate.SeverityWarning, item.Name, "",
			"the INBOUND half is created, but the other cluster already has its half; the new half gets another id, and never works with that one", cureLateInbound)
	}
}

const cureLateInbound = "Delete the OUTBOUND half, and create it again after the INBOUND one. If it has mirror topics, promote them first. " +
	"Every topic of the link is then copied from the start. " + warnStopped

// inboundLinks returns whether the listed configs of each link show an INBOUND half. Lists without a link's name can
// belong to different links, so they all must show that.
func (x *examiner) inboundLinks() map[string]bool {
	inbound := map[string]bool{}
	for _, configs := range x.configLists() {
		mode := configs.values["connection.mode"]
		if mode == nil {
			continue
		}

		before, seen := inbound[configs.link]
		inbound[configs.link] = (before || !seen) && strings.EqualFold(*mode, string(link.ConnectionInbound))
	}
	return inbound
}

// cureUnavailable returns the hint for a link that is UNAVAILABLE. usual is the advice for a half that is not known to
// be INBOUND.
func (x *examiner) cureUnavailable(linkName, usual string) string {
	if x.inbound[linkName] {
		return cureInbound + x.nextPlan(linkName)
	}
	return usual + x.nextPlan(linkName)
}

// cureInboundError returns the hint for an INBOUND half that reports an error. usual is the advice for that error.
func cureInboundError(usual string) string {
	if usual == "" {
		return cureInbound
	}
	return cureInbound + " The address and the login belong to the other half, so do this there: " + usual
}
