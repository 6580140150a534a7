package doctor

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/identity"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// This file keeps a plan on the cluster that was listed. Other clusters often have links and topics of the same names.

// linkCheck is what a script compares with the list of links of a site, before its first step there. Empty ids are not
// compared, and the zero value checks nothing.
type linkCheck struct {
	at   site
	link string
	// id is the id of the link, other that of its other cluster, and local that of the site. Only Kafka's tools list the last.
	id, other, local string
	// otherInVariable is set if the id of the other cluster is in the script's variable CLUSTER.
	otherInVariable bool
}

// leadsToItself reports whether a link leads to the cluster that only the caller says the listing is of. Then either the
// link connects that cluster to itself, or the listing is of another one.
func (p *planner) leadsToItself(d *link.LinkData) bool {
	return !p.l.NamesCluster() && identity.Cluster(d.RemoteClusterID).Match(p.cluster) == identity.Same && otherCluster(d, p.l.LocalCluster) == ""
}

// doubtedLinks returns the links that get no steps, because the listing may be of another cluster. They are those that lead
// to the cluster itself and, if there is one, those without an id, by which a script would notice the wrong cluster.
func (p *planner) doubtedLinks() (doubted map[string]bool, reason string) {
	first := slices.IndexFunc(p.l.Links, func(d link.LinkData) bool { return p.leadsToItself(&d) })
	if first < 0 {
		return nil, ""
	}

	doubted = map[string]bool{}
	for name := range p.health {
		doubted[name] = true
	}
	for i := range p.l.Links {
		if d := &p.l.Links[i]; d.ClusterLinkID != "" && !p.leadsToItself(d) {
			delete(doubted, d.LinkName)
		}
	}
	return doubted, p.l.Links[first].LinkName
}

const cureCluster = "Give --cluster the id of the cluster that was listed. linkctl plan reads listings of the other cluster with --other."

// checkCluster reports whether any link of the listing can have steps, and adds a finding if not.
func (p *planner) checkCluster() bool {
	doubted, reason := p.doubtedLinks()
	if doubted == nil || len(doubted) < len(p.health) {
		return true
	}
	p.add(codeWhichCluster, validate.SeverityError, reason, "", "the link leads to cluster "+string(p.cluster)+", so the listing is not of that cluster", cureCluster)
	return false
}

// dropDoubtedLinks removes the steps of the doubted links, and reports these. The steps of the other links stay.
func (p *planner) dropDoubtedLinks() {
	doubted, reason := p.doubtedLinks()
	isNeeded := map[string]bool{}
	for i := range p.steps {
		isNeeded[p.steps[i].Link] = true
	}
	for i := range p.l.Mirrors {
		if d := &p.l.Mirrors[i]; p.selects(d.LinkName, d.MirrorTopicName) {
			isNeeded[d.LinkName] = true
		}
	}
	p.steps = slices.DeleteFunc(p.steps, func(s Step) bool { return doubted[s.Link] })

	text := "link " + reason + " leads to cluster " + string(p.cluster) + ", so the listing may be of another cluster"
	for _, name := range slices.Sorted(maps.Keys(doubted)) {
		switch {
		case isNeeded[name]:
			p.add(codeWhichCluster, validate.SeverityError, name, "", "the link has no steps: "+text, cureCluster)
		case name == reason:
			p.add(codeWhichCluster, validate.SeverityWarning, "", "", text, cureCluster)
		}
	}
}

// addLinkChecks gives each step the checks of its clusters. For a link that is not listed, another listed link shows
// whether the cluster is the right one.
func (p *planner) addLinkChecks() {
	listed := map[string]*link.LinkData{}
	var witness *link.LinkData
	for i := range p.l.Links {
		d := &p.l.Links[i]
		listed[d.LinkName] = d
		if witness == nil && d.LinkName != "" && d.ClusterLinkID != "" {
			witness = d
		}
	}

	for i := range p.steps {
		s := &p.steps[i]
		if d := cmp.Or(listed[s.Link], witness); d != nil && s.kind != countLoss {
			s.checkHere = p.withListedIDs(linkCheck{
				at: s.guard.here, link: d.LinkName, id: d.ClusterLinkID, other: string(otherCluster(d, p.l.LocalCluster)), local: string(p.cluster),
			})
		}
		if s.guard.both || s.kind == countLoss {
			there := p.otherSite(s.Link)
			s.checkThere = p.withListedIDs(linkCheck{
				at: there, link: s.Link, other: s.guard.here.cluster, local: there.cluster, otherInVariable: s.guard.both && !p.platform && s.guard.here.cluster == "",
			})
		}
	}
}

// hexadecimalID matches the older form of a link's id, which the confluent command does not print.
var hexadecimalID = regexp.MustCompile(`^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// withListedIDs returns a check without the ids that the script's tool does not list. It is the zero value if none is left.
func (p *planner) withListedIDs(c linkCheck) linkCheck {
	if !p.platform {
		c.local = ""
	}
	if !p.platform && hexadecimalID.MatchString(c.id) {
		c.id = ""
	}
	if c.id == "" && c.other == "" && c.local == "" && !c.otherInVariable {
		return linkCheck{}
	}
	return c
}
