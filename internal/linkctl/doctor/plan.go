package doctor

import (
	"cmp"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Options are assumptions of a plan in addition to the listing. The zero Options add nothing.
// The slices and the map are not modified.
type Options struct {
	// Conditions add to those in the listing. If they say that the other cluster can't be reached, that applies to the
	// links whose listing shows an outage; if there is none, to the only link of the plan.
	Conditions fsm.Conditions
	// Unreachable are names or patterns of links whose other cluster can't be reached, even if
	// the listing shows no error. A plan fails a topic over only if this field or Conditions say so, if its definition
	// has the status FAILED_OVER, or if it is FAILED.
	Unreachable []string
	// Links and Topics select mirror topics by names or patterns, see [path.Match]. If they are
	// empty, all are selected.
	Links, Topics []string
	// Other is a listing of the other cluster, nil if there is none.
	Other *listing.Listing
	// Environment is the id of the cluster's environment, for the commands. It is also the default
	// for the other cluster, which a variable of the script overrides.
	Environment string
	// AcceptLoss allows steps that delete records of a topic on the other cluster, if the
	// listing has the output of the dry run that counted them. A script deletes no more than those.
	AcceptLoss bool
	// Count asks for a plan that changes nothing: it has only the dry runs that count the records which the way to the
	// goal deletes. Even without Count, a plan has only these dry runs if the listing lacks a count that it needs.
	Count bool
	// MaxLag is the largest lag, in records of one partition, at which a script requests a reversal: nobody can write
	// until those records are copied. Nil means [DefaultMaxLag], and a negative value 0.
	MaxLag *int64
	// AnyLag lets a script request a reversal at once, whatever MaxLag is. It is for a server that lists no lags.
	AnyLag bool
	// ClusterIDs has the ids of clusters that definitions name by an expression or an address, such as
	// var.dr_cluster or broker:9092. Without its id, such a definition has no steps.
	ClusterIDs map[string]string
	// OnlyCompare is for a check that changes nothing. If the listed links are defined under only one expression or
	// address, that is assumed to be the listed cluster, with a warning. The steps of these links then show the
	// differences, but have no commands.
	OnlyCompare bool
	// ForScript leaves out the links whose names a script could not find in the output of its tool.
	ForScript bool

	_ struct{}
}

// Plan lists the steps that lead from a listing to the definitions in files, and then the steps that lead every mirror
// topic to a goal, if there is one. A nil o is the default. [PlanScript] and [Outline] move the failovers to the front.
//
// The steps for definitions come in an order in which the service accepts them: links before their mirror topics, and an
// INBOUND half before the one that connects to it. Links and topics that no file has stay as they are, and none of these
// steps deletes or truncates a topic. A definition has no steps if it may be for another cluster, and neither has a value
// that is unresolved or invalid. If a part of a link's configs was not read, no step sets a config of that link or creates
// one of its mirror topics, and a finding reports an error. A definition with a [reader.Context.ChangedBy] has no steps
// either. One warning names each [reader.Context.NotApplied], and removes no step. Each link and mirror topic that a
// plan of Terraform deletes or replaces on the listed cluster gets a warning too. To plan as linkctl does, read the
// definitions with a [reader.Folder], and call [reader.Folder.MarkKustomized] and [reader.MarkOverlays].
//
// No step turns the ACL sync of an existing link on while one of its mirror topics is not listed as ACTIVE, or if the
// listing does not show which it has. The link's other changes stay, and a finding reports an error.
//
// The steps for the goal come topic by topic; in an outage the goal is that the topics are writable. A step of a link
// comes once, with the first topic that needs it. Only [fsm.GoalGone] deletes a topic, and a restore removes
// records only with [Options].AcceptLoss.
//
// The findings name what was left out, differences that are unknown, such as in sensitive values, statuses and goals that
// can't be reached, links that no file has, and decisions that you must make first.
func Plan(l *listing.Listing, wanted []*reader.File, goal fsm.Goal, o *Options) ([]Step, []Finding) {
	p := newPlanner(l, o)
	p.plan(wanted, goal)
	for i := range p.steps {
		p.steps[i].Command = p.steps[i].command()
	}
	return p.steps, p.findings
}

func (p *planner) plan(wanted []*reader.File, goal fsm.Goal) {
	defined := p.readDefinitions(wanted)
	if !p.checkCluster() || !p.resolvePatterns(defined) {
		return
	}
	p.findUnreachable()
	p.readPeers()
	p.readDryRuns()
	p.readLosses()

	p.planDefinitions(defined)
	p.reportNotApplied(wanted)
	if goal != "" {
		p.reach(goal)
	}
	if p.onlyCounts {
		p.keepOnlyCounts()
	}
	p.dropDoubtedLinks()
	if p.options.ForScript {
		p.dropUnscriptableLinks()
	}

	p.explainChoices()
	p.nameVariables()
	p.addLinkChecks(p.steps)
	for i := range p.steps {
		if s := &p.steps[i]; p.onlyCompared[s.Link] {
			s.kind = byHand
		}
	}
}

// planner is the state of one call of [Plan], for the listed cluster. In its maps, the name of a link stands for the
// half on that cluster.
type planner struct {
	l       *listing.Listing
	options *Options
	cluster identity.Cluster
	health  map[string]*health
	// platform is set if the commands are for Kafka's own tools.
	platform bool

	selection
	outages
	counting
	losses
	goalChecks
	variables
	messages

	// peers has the mirror topics on the other cluster, by their links and names.
	peers map[linkTopic]peerTopic
	// otherHealth has the halves that [Options.Other] shows, by their links.
	otherHealth map[string]*health
	// wrongOthers has the links for which [Options.Other] is a listing of the wrong cluster.
	wrongOthers map[string]bool
	// clusterIDs is [Options.ClusterIDs], with each key normalized by the function bare.
	clusterIDs map[string]string
	// onlyCompared has the links whose definitions are only assumed to be for the listed cluster.
	onlyCompared map[string]bool
	// creationWaitsFor has, by link, an unresolved config that decides the name or the first record of a new mirror
	// topic. No mirror topic of such a link is created.
	creationWaitsFor map[string]string
	// partlyRead has the links whose wanted configs were not all read. No mirror topic of such a link is created either.
	partlyRead map[string]bool
	// terraformPlanHasHole is set if the definition of such a link is from a plan of Terraform.
	terraformPlanHasHole bool
	// deleted has the links, without a topic, and the mirror topics that a plan of Terraform may delete.
	deleted map[linkTopic]bool
	// recognizable has the selected topics of each link whose id no listing has. A script recognizes the right cluster
	// by them. It is nil until it is needed.
	recognizable map[string]*listedTopics
	// facts caches the conditions of each link, and routes the steps from each status to a goal.
	facts  map[string]fsm.Conditions
	routes map[routeKey]routeResult

	steps  []Step
	guards shared[guard]
	// linkSteps has the steps of links that were added already.
	linkSteps map[linkStep]bool
	findings
}

func newPlanner(l *listing.Listing, o *Options) *planner {
	l, o = newest(l), cmp.Or(o, &Options{})
	p := &planner{
		l: l, options: o, cluster: identity.Cluster(l.LocalCluster), health: healths(l), messages: messagesOf(l),
		platform: isPlatform(l) && o.Environment == "", // only Confluent Cloud has environments
		peers:    map[linkTopic]peerTopic{}, clusterIDs: map[string]string{},
		facts: map[string]fsm.Conditions{}, routes: map[routeKey]routeResult{}, linkSteps: map[linkStep]bool{}, guards: shared[guard]{},
		goalChecks: goalChecks{checkOf: map[goalKey]int{}}, wrongOthers: map[string]bool{}, onlyCompared: map[string]bool{},
	}
	for _, spelled := range slices.Sorted(maps.Keys(o.ClusterIDs)) {
		p.clusterIDs[bare(spelled)] = o.ClusterIDs[spelled]
	}
	return p
}

// peerTopic is the status of a topic on the other cluster, and its time in Unix milliseconds, if that is listed.
type peerTopic struct {
	status link.MirrorStatus
	since  int64
}

// peerOf returns the source of m as the other cluster lists it, or the zero value.
func (p *planner) peerOf(m *mirror) peerTopic {
	return p.peers[linkTopic{m.link, cmp.Or(m.source, m.topic)}]
}

// readPeers reads the statuses in the listing of the other cluster.
func (p *planner) readPeers() {
	if p.options.Other == nil {
		return
	}
	p.findWrongOthers()
	p.otherHealth = healths(newest(p.options.Other))

	for i := range p.options.Other.Mirrors {
		d := &p.options.Other.Mirrors[i]
		if p.isOtherListed(d.LinkName) {
			p.peers[linkTopic{d.LinkName, d.MirrorTopicName}] = peerTopic{d.MirrorStatus, d.StateTimeMS}
		}
	}
}

// findWrongOthers adds a warning for each link whose half in [Options.Other] does not lead back to the listed cluster.
// That listing is then not used for the link.
func (p *planner) findWrongOthers() {
	for i := range p.options.Other.Links {
		d := &p.options.Other.Links[i]
		h, back := p.health[d.LinkName], otherCluster(d, p.options.Other.LocalCluster)
		if h == nil || !p.selectsLink(d.LinkName) || !p.isOtherListed(d.LinkName) {
			continue
		}
		if back.Match(p.cluster) == identity.Different || back.Match(h.other) == identity.Same {
			p.wrongOthers[d.LinkName] = true
			p.add(codeWhichCluster, validate.SeverityWarning, d.LinkName, "", "the listing of --other is not used: there the link leads to cluster "+string(back)+", not back to the listed one",
				"Give --other the output of: "+p.otherSite(d.LinkName).listMirrors(d.LinkName))
		}
	}
}

// healthOfOtherHalf returns the health of a link's other half, or nil if no listing shows that half.
func (p *planner) healthOfOtherHalf(linkName string) *health {
	h := p.otherHealth[linkName]
	if h == nil || !p.isOtherListed(linkName) || h.other.Match(p.cluster) == identity.Different {
		return nil
	}
	return h
}

// otherHalf returns the other half of a link. If the listing does not name the other cluster, the id of [Options.Other]
// is used, but only if the plan has a single link.
func (p *planner) otherHalf(linkName string) identity.Half {
	var other identity.Cluster
	if h := p.health[linkName]; h != nil {
		other = h.other
	}
	onlyLink := len(p.health) == 1 || len(p.links) == 1
	if other == "" && p.options.Other != nil && onlyLink && p.health[linkName] != nil && p.selectsLink(linkName) {
		other = identity.Cluster(p.options.Other.LocalCluster)
	}
	return other.Half(linkName)
}

// isOtherListed reports whether the options have a listing that may be of the other cluster of a link.
func (p *planner) isOtherListed(linkName string) bool {
	if p.options.Other == nil || p.wrongOthers[linkName] {
		return false
	}
	listed := identity.Cluster(p.options.Other.LocalCluster)
	return listed.Match(p.cluster) != identity.Same && listed.Match(p.otherHalf(linkName).Cluster) != identity.Different
}

// site returns the listed cluster as the target of commands. If no listing has its id, it uses defined, the id in a
// definition.
func (p *planner) site(defined identity.Cluster) site {
	return site{platform: p.platform, cluster: string(cmp.Or(p.cluster, defined)), environment: p.options.Environment}
}

// otherSite returns the other cluster of a link for commands.
func (p *planner) otherSite(linkName string) site {
	return site{platform: p.platform, cluster: string(p.otherHalf(linkName).Cluster), environment: p.options.Environment, otherOf: p.suffixOf(linkName)}
}

// conditions returns the conditions of a plan for the mirror topics of a link. If the other cluster can't be reached
// now, only a failover makes a topic writable. Other goals, and a plan without failovers, wait for that cluster,
// unless the caller has declared it unreachable.
func (p *planner) conditions(linkName string, goal fsm.Goal) fsm.Conditions {
	c, known := p.facts[linkName]
	if !known {
		c = p.linkFacts(linkName)
		p.facts[linkName] = c
	}
	c.Never &^= fsm.PeerReachable
	stops := goal == fsm.GoalWritable || goal == fsm.Goal(link.MirrorStopped)
	if p.declared[linkName] || (p.unreachable[linkName] && stops && !c.NoFailover) {
		c.Never |= fsm.PeerReachable
	}
	return c
}

// linkFacts returns the conditions with the facts that follow from a link's listed configs and mirror topics.
func (p *planner) linkFacts(linkName string) fsm.Conditions {
	c := p.options.Conditions
	c.AcceptLoss = true // mayFollow judges the steps that lose records, and explains them
	if h := p.health[linkName]; h != nil && h.prefixed {
		c.Always |= fsm.Prefixed
	}
	configs, _ := p.configsOf(linkName)
	for i := range configs {
		switch d := &configs[i]; {
		case isOneWay(d):
			c.Never |= fsm.Bidirectional
		case d.Name == prefixKey && d.Value != nil && *d.Value != "":
			c.Always |= fsm.Prefixed
		}
	}
	return c
}

const prefixKey = "cluster.link.prefix"

// configsOf returns the listed configs of a link. The confluent command does not name the link of its configs: they
// belong to it only if no other link is listed, or if only this one is selected and there is one such list. Otherwise
// unnamed is set.
func (p *planner) configsOf(linkName string) (list []link.LinkConfigData, unnamed bool) {
	var nameless []link.LinkConfigData
	seen, severalLists := map[string]bool{}, false
	for i := range p.l.Configs {
		switch d := &p.l.Configs[i]; d.LinkName {
		case "":
			nameless = append(nameless, *d)
			severalLists = severalLists || seen[d.Name]
			seen[d.Name] = true
		case linkName:
			list = append(list, *d)
		}
	}

	onlyListed := len(p.health) == 0 || (len(p.health) == 1 && p.health[linkName] != nil)
	onlySelected := len(p.links) == 1 && p.links[linkName]
	if onlyListed || (onlySelected && !severalLists) {
		return append(list, nameless...), false
	}
	return list, len(nameless) > 0
}

const cureSourceAnswers = "Correct sasl.jaas.config of the link instead, and plan again: a promote then loses no records."

// explainChoices adds to the Needs of steps why a topic is failed over, and that a promotion assumes that the source
// can be reached. The API shows an outage only after minutes.
func (p *planner) explainChoices() {
	needs := map[string]string{} // by link, the text for its promotions
	for i := range p.steps {
		switch s, h := &p.steps[i], p.health[p.steps[i].Link]; {
		case s.Event == fsm.EventFailover && h != nil && h.isBroken():
			s.Needs = append(s.Needs, "your decision not to wait: "+h.why+". If the link will work again soon, a promote after that loses no records")
			if key := (linkStep{s.Link, "source answers"}); h.refused && !p.linkSteps[key] {
				p.linkSteps[key] = true
				p.add(codeSourceAnswers, validate.SeverityWarning, s.Link, "", "the other cluster answers, but rejects the link's credentials; its producers may still write", cureSourceAnswers)
			}
		case s.Event == fsm.EventPromote:
			if needs[s.Link] == "" {
				needs[s.Link] = p.explainPromote(s)
			}
			s.Needs = append(s.Needs, needs[s.Link])
		}
	}
}

// explainPromote returns what a promote needs, and adds a warning if no listing shows the state of its link.
func (p *planner) explainPromote(s *Step) string {
	if p.options.Conditions.NoFailover && p.unreachable[s.Link] {
		return "the source cluster can be reached again"
	}

	again := "plan again with --unreachable=" + quote(s.Link) + ", which uses failover"
	if h := p.health[s.Link]; h == nil || h.state != link.LinkActive {
		check := s.at.describeLink(s.Link)
		p.add(codeWhichOutage, validate.SeverityWarning, s.Link, "", "no listing shows whether the source cluster can be reached, and a promote never ends without it",
			"Check it with "+check+". If the source can't be reached, "+again+".")
		return "the source cluster can be reached, which no listing shows: check it with " + check + "; if not, " + again
	}

	for _, name := range slices.Sorted(maps.Keys(p.health)) {
		if h := p.health[name]; h.other.Match(p.health[s.Link].other) == identity.Same && h.state == link.LinkUnavailable && !h.refused {
			return "the source cluster can be reached, although link " + name + " to the same cluster shows an outage; if it can't, " + again
		}
	}
	return "the source cluster can be reached, according to the listing; if that has changed, " + again
}
