package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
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
	id, other, local expectedID
	// topics is set if no listing has the id of the link. Unless its variable has it, these topics must be as listed.
	topics *listedTopics
}

// listedTopics are the selected mirror topics of a link, by which a script recognizes it.
type listedTopics struct {
	// names must still be mirror topics of the link. It is empty if the plan deletes topics, so that it can be run again.
	names names
	// stamps has NAME/STATUS/TIME for a few of them, with the time when they got their status.
	stamps []string
}

const maxStamps = 5

// stampOf returns NAME/STATUS/TIME, by which a script recognizes that a topic has not changed since the listing.
func stampOf(topic string, status link.MirrorStatus, since int64) string {
	return fmt.Sprintf("%s/%s/%d", topic, status, since)
}

// topicsOfLink returns the selected mirror topics of a link.
func (p *planner) topicsOfLink(linkName string) *listedTopics {
	if p.recognizable == nil {
		p.recognizable = p.selectedTopics()
	}
	if p.recognizable[linkName] == nil {
		p.recognizable[linkName] = &listedTopics{}
	}
	return p.recognizable[linkName]
}

func (p *planner) selectedTopics() map[string]*listedTopics {
	byLink := map[string]*listedTopics{}
	for i := range p.l.Mirrors {
		d := &p.l.Mirrors[i]
		if !p.selects(d.LinkName, d.MirrorTopicName) {
			continue
		}
		t := cmp.Or(byLink[d.LinkName], &listedTopics{})
		byLink[d.LinkName] = t
		t.names = append(t.names, d.MirrorTopicName)
		if d.StateTimeMS > 0 && len(t.stamps) < maxStamps && !p.platform {
			t.stamps = append(t.stamps, stampOf(d.MirrorTopicName, d.MirrorStatus, d.StateTimeMS))
		}
	}

	for i := range p.steps {
		if s := &p.steps[i]; s.kind == deleteTopic && byLink[s.Link] != nil {
			byLink[s.Link].names = nil
		}
	}
	return byLink
}

// ScriptWarnings returns a warning for each link whose id the listing of these steps lacked. A script for them can't be
// sure that it talks to the listed cluster.
func ScriptWarnings(steps []Step) []Finding {
	var all findings
	seen := map[string]bool{}
	for i := range steps {
		s := &steps[i]
		if s.kind == byHand || s.checkHere.topics == nil || seen[s.Link] {
			continue
		}
		seen[s.Link] = true
		all.add(codeLinkWithoutID, validate.SeverityWarning, s.Link, "",
			"no listing has the id of the link, so a script acts on the cluster that you name if the topics there are as listed, even if it is another cluster",
			"Add the output of: "+s.checkHere.at.listLinks())
	}
	return all
}

// expectedID is an id from a listing, or the name of the script's variable that has it.
type expectedID struct{ value, variable string }

// word returns the id as a word of the shell.
func (id expectedID) word() string {
	if id.variable != "" {
		return `"${` + id.variable + `:-}"`
	}
	return cmp.Or(quote(id.value), "''")
}

// orNone returns the zero value if the check has nothing to compare.
func (c linkCheck) orNone() linkCheck {
	if c == (linkCheck{at: c.at, link: c.link}) {
		return linkCheck{}
	}
	return c
}

// asked returns the variables with the ids of the link that no listing has. Unless the check has topics, the link gets no
// step without them.
func (c linkCheck) asked() (list []*variable) {
	half := "link " + c.link
	if c.at.otherOf != "" {
		half = "the other half of " + half
	}

	if c.id.variable != "" {
		list = append(list, &variable{name: c.id.variable, meaning: "the id of " + half + ", or to none if your tool lists no ids"})
	}
	if c.other.variable != "" && c.other.variable != "CLUSTER" {
		list = append(list, &variable{name: c.other.variable, meaning: "the id of the cluster that " + half + " leads to"})
	}
	return list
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

const cureUnscriptable = "Plan with --format json instead, and run the command of each step yourself."

// dropUnscriptableLinks removes the steps of the links whose names a script would misread, and reports these.
func (p *planner) dropUnscriptableLinks() {
	dropped := map[string]bool{}
	for i := range p.steps {
		s := &p.steps[i]
		if at := strings.IndexAny(s.Link, s.misreadCharacters()); at >= 0 && !dropped[s.Link] {
			dropped[s.Link] = true
			character, _ := utf8.DecodeRuneInString(s.Link[at:])
			p.add(codeUnscriptable, validate.SeverityError, s.Link, "", fmt.Sprintf("the link has no steps: a script can't read its name, which contains %q", character), cureUnscriptable)
		}
	}

	isDropped := func(s Step) bool { return dropped[s.Link] }
	p.steps, p.checks = slices.DeleteFunc(p.steps, isDropped), slices.DeleteFunc(p.checks, isDropped)
}

// misreadCharacters returns the characters that a script can't find in the name of the step's link. Kafka's tools print
// a name without escapes, and a wait for a link splits its name into words.
func (s *Step) misreadCharacters() string {
	switch {
	case s.at.platform:
		return ` ',\`
	case s.kind == awaitLink, s.Event == fsm.EventResumeLink:
		return " \u2028\u2029"
	}
	return "\u2028\u2029"
}

// addLinkChecks gives each step the checks of its clusters.
func (p *planner) addLinkChecks(steps []Step) {
	listed := map[string]*link.LinkData{}
	var witness *link.LinkData // shows the cluster of a link that does not exist yet
	for i := range p.l.Links {
		d := &p.l.Links[i]
		listed[d.LinkName] = d
		if witness == nil && d.LinkName != "" && p.comparableID(d) != "" {
			witness = d
		}
	}

	created, all := map[string]*Step{}, shared[linkChecks]{}
	for i := range steps {
		s := &steps[i]
		if s.kind == createLink {
			created[s.Link] = s
		}

		var checks linkChecks
		switch creation := created[s.Link]; {
		case s.kind == countLoss:
		case creation == nil:
			checks.checkHere = p.listedLinkCheck(s, cmp.Or(listed[s.Link], &link.LinkData{LinkName: s.Link}))
		case witness != nil:
			checks.checkHere = p.listedLinkCheck(creation, witness)
		case s != creation && (p.platform || creation.at.cluster == ""):
			ofCreation := *creation.linkChecks
			ofCreation.checkExisting = p.askedCheck(creation.at, s.Link)
			creation.linkChecks = all.of(ofCreation)
		}
		if s.guard.both || s.kind == countLoss {
			checks.checkThere = p.otherHalfCheck(s, checks.checkHere)
		}
		s.linkChecks = all.of(checks)
	}
}

// listedLinkCheck returns the check that a step goes to the cluster with a listed link. Only the link's id proves that,
// or a cluster id from the listing itself: links of several clusters may have one name, one other cluster and the same topics.
func (p *planner) listedLinkCheck(s *Step, d *link.LinkData) linkCheck {
	asked := p.askedCheck(s.guard.here, d.LinkName)
	c := linkCheck{at: s.guard.here, link: d.LinkName}
	c.id.value = p.comparableID(d)
	c.other.value = string(otherCluster(d, p.l.LocalCluster))
	if p.platform {
		c.local.value = string(p.cluster)
	}

	if c.id.value == "" && !p.l.NamesCluster() {
		c.id, c.topics = asked.id, p.topicsOfLink(d.LinkName)
	}
	if c.other.value == "" && (c.id == asked.id || s.guard.both && s.guard.there.cluster == "") {
		c.other = asked.other
	}
	return c.orNone()
}

// otherHalfCheck returns the check that the link leads back from the other cluster of a step.
func (p *planner) otherHalfCheck(s *Step, here linkCheck) linkCheck {
	c := linkCheck{at: p.otherSite(s.Link), link: s.Link}
	c.other.value = s.guard.here.cluster
	if p.platform {
		c.local = cmp.Or(here.other, expectedID{value: c.at.cluster})
	} else if s.guard.both && c.other.value == "" {
		c.other.variable = "CLUSTER"
	}
	return c.orNone()
}

// askedCheck returns the check of a link whose ids no listing has, so that a person must set them.
func (v *variables) askedCheck(at site, linkName string) linkCheck {
	id, other := "LINK_ID_", "OTHER_CLUSTER_"
	if at.otherOf != "" {
		id, other = "OTHER_LINK_ID_", "CLUSTER_"
	}
	suffix := v.suffixOf(linkName)
	return linkCheck{at: at, link: linkName, id: expectedID{variable: id + suffix}, other: expectedID{variable: other + suffix}}
}

// hexadecimalID matches the older form of a link's id, which the confluent command does not print.
var hexadecimalID = regexp.MustCompile(`^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// comparableID returns the id of a link, if the script's tool lists it in that form.
func (p *planner) comparableID(d *link.LinkData) string {
	if !p.platform && hexadecimalID.MatchString(d.ClusterLinkID) {
		return ""
	}
	return d.ClusterLinkID
}
