package doctor

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// mirror is a mirror topic on the listed cluster, with the goal that the plan has for it.
type mirror struct {
	link, topic, source string
	// assumed is the cluster that its definition names. It is set only if no listing names a cluster.
	assumed identity.Cluster
	// status is the status that the API shows, and lag the largest possible lag.
	status link.MirrorStatus
	lag    int64
	// since is when the topic got its status, in Unix milliseconds, if that is listed.
	since int64
	// restoreCure is the hint for a restore of the topic that may have been interrupted, or "".
	restoreCure string

	goal fsm.Goal
	// failover is set if the topic's definition asks for a failover.
	failover bool
	// request is the request that creates the topic, or nil if it has no definition.
	request *link.CreateMirrorRequest
}

// reach adds the steps that lead every selected mirror topic to a goal.
func (p *planner) reach(goal fsm.Goal) {
	selected := false
	const parts = 32
	first := len(p.steps)
	for i := range p.l.Mirrors {
		// Estimate the number of steps from the first topics, and allocate once: each growth copies all steps.
		if i == len(p.l.Mirrors)/parts+1 {
			p.steps = slices.Grow(p.steps, (len(p.steps)-first)*parts)
		}
		if d := &p.l.Mirrors[i]; p.selects(d.LinkName, d.MirrorTopicName) {
			selected = true
			m := &mirror{link: d.LinkName, topic: d.MirrorTopicName, source: d.SourceTopicName, status: d.MirrorStatus, lag: lagOf(d), since: d.StateTimeMS, goal: goal}
			m.restoreCure = restoreCure(d, p.health[d.LinkName])
			p.planTopic(m)
			p.checkSelectionLater(m)
		}
	}

	if !selected && p.links != nil && p.topics != nil && len(p.l.Mirrors) > 0 {
		p.add(codeNothingSelected, validate.SeverityError, "", "", "no listed mirror topic matches both --link and --topic", "Select the link that the topic belongs to.")
	}
	p.reportUnlistedMirrors()
	if goal == fsm.GoalMirror && p.options.Other != nil {
		p.reportUnlistedSources()
	}
	if selected && p.platform && p.topics == nil && goal != fsm.GoalWritable && goal != fsm.Goal(link.MirrorStopped) {
		p.reportUnlistedStopped()
	}
}

// reportUnlistedSources names the topics that the other cluster mirrors, and that no listing of this one shows. A
// reversal that was given up leaves such a topic, which a failback would otherwise skip without a word.
//
// A topic that was counted belongs to the failback, so the script fails. Any other gets only a remark, because a link may
// be meant to mirror some topics in each direction.
func (p *planner) reportUnlistedSources() {
	listed := map[linkTopic]bool{}
	for i := range p.l.Mirrors {
		listed[linkTopic{p.l.Mirrors[i].LinkName, p.l.Mirrors[i].MirrorTopicName}] = true
	}

	mirrors := newest(p.options.Other).Mirrors
	for i := range mirrors {
		d := &mirrors[i]
		name, topic := d.LinkName, d.MirrorTopicName
		isReversible := !fsm.Writable(d.MirrorStatus) && cmp.Or(d.SourceTopicName, topic) == topic
		isPlanned := p.health[name] != nil && p.isOtherListed(name) && p.selects(name, topic)
		if isReversible && isPlanned && !listed[linkTopic{name, topic}] {
			severity := validate.SeverityInfo
			if p.dryRuns[topic] != nil {
				severity = validate.SeverityWarning
			}
			p.add(codeNotListed, severity, name, topic, "not reversed, because only the other cluster lists it; it stays read-only there",
				"To reverse it too, list the other cluster, and plan for that one with --goal source.")
		}
	}
}

// reportUnlistedStopped says that a listing of Kafka's tools without any STOPPED topic may have omitted them.
func (p *planner) reportUnlistedStopped() {
	if !slices.ContainsFunc(p.l.Mirrors, func(d link.MirrorData) bool { return d.MirrorStatus == link.MirrorStopped }) {
		p.add(codeNotListed, validate.SeverityInfo, "", "", "no STOPPED topic is listed, and kafka-mirrors probably shows one only if it is named",
			"If there are some, add the output of: "+p.site("").describeMirrors()+" --topics TOPIC,TOPIC")
	}
}

// reportUnlistedMirrors reports the selected links without listed mirror topics: what they need is unknown.
func (p *planner) reportUnlistedMirrors() {
	selected := slices.Sorted(maps.Keys(p.links))
	if p.links == nil {
		selected = slices.Sorted(maps.Keys(p.health))
	}
	listed := slices.ContainsFunc(selected, func(name string) bool { return p.health[name] != nil && p.health[name].mirrors > 0 })
	if len(selected) == 0 && len(p.l.Errors) == 0 {
		selected = []string{""}
	}

	for _, name := range selected {
		h := cmp.Or(p.health[name], &health{})
		severity := validate.SeverityInfo
		switch {
		case h.mirrors > 0:
			continue
		case !listed:
			severity = validate.SeverityError
		case h.isBroken(), p.unreachable[name], p.links != nil:
			severity = validate.SeverityWarning
		}
		p.add(codeNotListed, severity, name, "", "no mirror topic is listed, so the plan has no steps for any",
			"If there are some, add the output of: "+p.site("").listAllMirrors(cmp.Or(name, "LINK")))
	}
}

// pair returns the states of a mirror topic and its source topic, with the states of
// the listed link.
func (p *planner) pair(m *mirror) fsm.TopicPair {
	peer := p.peerOf(m).status
	if p.orderOfStops(m) == peerStoppedFirst {
		peer = fsm.Regular // it is restored like a source that never was a mirror topic
	}

	pair := fsm.LikelyPair(m.status, peer)
	if m.status == link.MirrorStopped && peer == link.MirrorStopped { // mayFollow rejects the way, and names the order
		pair.Local, pair.Peer = fsm.LikelyState(peer), fsm.LikelyState(peer)
	}
	if h := p.health[m.link]; h != nil && h.state != "" && h.state != link.LinkActive {
		pair.LocalLink = h.half()
	}
	if p.unreachable[m.link] && pair.LocalLink.Health == fsm.Healthy {
		pair.LocalLink.Health = fsm.Unavailable
	}
	return pair
}

// planTopic adds the steps that lead a mirror topic from its status to its goal.
func (p *planner) planTopic(m *mirror) {
	if m.link == "" {
		p.add(codeNotListed, validate.SeverityError, "", m.topic, "no listing shows the link of the topic", "Add the output of: "+p.site("").listMirrors("LINK"))
		return
	}
	if p.unclear[m.link] && m.status != link.MirrorStopped && !m.failover {
		p.reportUnclearOutage(m.link)
		return
	}
	pair := p.pair(m)
	failsBack := fsm.Writable(pair.Local.Status) && (m.goal == fsm.GoalSource || m.goal == fsm.GoalMirror)
	if failsBack && !p.isMirrored(m, pair) {
		if !p.checkLoss(m) {
			return
		}
	}

	stops := m.goal == fsm.GoalWritable || m.goal == fsm.GoalSource || m.goal == fsm.Goal(link.MirrorStopped)
	onlyPaused := pair.LocalLink.Paused && pair.LocalLink.Health == fsm.Healthy
	// Resume a paused link instead of a failover, which would lose records that the source still has.
	avoidsFailover := stops && !m.failover && !fsm.Writable(pair.Local.Status)
	// The state machine would reverse first, and resume afterwards. But a reversal needs both halves.
	awaitsReversal := failsBack && m.goal == fsm.GoalMirror
	resumes := onlyPaused && (avoidsFailover || awaitsReversal)
	if resumes {
		pair.LocalLink.Paused = false
	}
	r, err := p.route(m, pair)
	if err != nil {
		p.reportNoWay(m, err)
		return
	}
	if !p.checkRoute(m, pair.Peer.Status, r) {
		return
	}
	p.warnOfDamage(m, r)
	if len(r.steps) == 0 && m.status.Overlay() { // the stored status is at the goal, but the link's state hides it
		p.add(codeNoWay, validate.SeverityError, m.link, m.topic, fmt.Sprintf("the topic stays %s until its link works", m.status),
			"Use the goal mirror, which also resumes the link or waits for it.")
		return
	}

	if len(r.steps) == 0 {
		p.checkLater(m)
	}

	first := len(p.steps)
	if resumes {
		p.addLinkStep(m, fsm.EventResumeLink)
	}
	for i := range r.steps {
		p.addTopicStep(m, r, i)
	}
	if r.endsWithLinkStep() {
		p.addFinalWait(m, r)
	}
	if len(r.steps) > 0 && r.steps[0].Event == fsm.EventFailover && !r.both && !resumes {
		for i := first; i < len(p.steps) && (i == first || p.steps[i].Wait); i++ {
			p.steps[i].urgent = true
		}
	}
}

// checkRoute reports whether the plan may use a route. If not, it adds a finding for the first reason.
func (p *planner) checkRoute(m *mirror, peer link.MirrorStatus, r *route) bool {
	if !p.mayFollow(m, peer, r) {
		return false
	}
	if !p.mayFailOver(m, r) {
		return false
	}
	if p.isHeldUp(m, r) {
		return false
	}
	return !p.reversesOntoBrokenHalf(m, r)
}

func (p *planner) reportUnclearOutage(linkName string) {
	if key := (linkStep{linkName, "unclear outage"}); !p.linkSteps[key] {
		p.linkSteps[key] = true
		p.add(codeWhichOutage, validate.SeverityError, linkName, "", "several links are listed, this one shows no outage, and --unreachable does not name a link",
			"If the other cluster of this link can't be reached, add --unreachable="+quote(linkName)+". Promote the topics of the other links in a separate plan.")
	}
}

// routeKey identifies the topics that need the same steps.
type routeKey struct {
	link         string
	status, peer link.MirrorStatus
	goal         fsm.Goal
	failover     bool
}

type routeResult struct {
	route *route
	err   error
}

// route returns the way of a mirror topic from a pair of states.
func (p *planner) route(m *mirror, pair fsm.TopicPair) (*route, error) {
	key := routeKey{m.link, m.status, pair.Peer.Status, m.goal, m.failover}
	result, known := p.routes[key]
	if !known {
		steps, err := p.search(m, pair)
		result = routeResult{newRoute(pair, steps), err}
		p.routes[key] = result
	}
	return result.route, result.err
}

func (p *planner) search(m *mirror, pair fsm.TopicPair) ([]fsm.PlanStep, error) {
	c := p.conditions(m.link, m.goal)
	if !m.failover {
		return fsm.Plan(pair, m.goal, c)
	}

	var creation []fsm.PlanStep
	if m.status == fsm.Absent {
		var err error
		if creation, err = fsm.Plan(pair, fsm.Goal(link.MirrorActive), c); err != nil {
			return nil, err
		}
		pair = fsm.LikelyPair(link.MirrorActive, "")
	}
	c.Never |= fsm.PeerReachable // without the other cluster, a failover is the only way
	steps, err := fsm.Plan(pair, m.goal, c)
	return append(creation, steps...), err
}

// mayFailOver reports whether a route has no failover, or one that was asked for, and adds a finding if not. A goal
// asks for the failover of a FAILED topic, because nothing else keeps its records.
func (p *planner) mayFailOver(m *mirror, r *route) bool {
	isDeclared := p.declared[m.link] || p.options.Conditions.Never.Has(fsm.PeerReachable)
	isOnlyWay := m.status == link.MirrorFailed && m.request == nil
	failsOver := slices.ContainsFunc(r.steps, func(s fsm.PlanStep) bool { return s.Event == fsm.EventFailover })
	if !failsOver || m.failover || isDeclared || isOnlyWay {
		return true
	}

	why, cure := "the topic is "+string(m.status), "To fail over, add --unreachable="+quote(m.link)+"."
	if h := p.health[m.link]; m.status != link.MirrorFailed && h != nil && h.isBroken() {
		why, cure = h.why, cure+" To wait for the link and promote, add --no-failover."
	}
	if m.request != nil {
		cure += " A definition asks for a failover with the status FAILED_OVER."
	}
	p.add(codeFailoverUnasked, validate.SeverityError, m.link, m.topic,
		"the topic can't be promoted now, because "+why+"; a failover loses the records that were not copied, so it must be asked for", cure)
	return false
}

// mayFollow reports whether the steps of a route are allowed, and adds a finding if not.
func (p *planner) mayFollow(m *mirror, peer link.MirrorStatus, r *route) bool {
	loses := slices.ContainsFunc(r.steps, func(s fsm.PlanStep) bool {
		if s.Event == fsm.EventTruncateAndRestore && !s.Wait {
			return s.Side != fsm.Peer || !p.mayTruncate(m) || m.status != link.MirrorStopped
		}
		return s.Event == fsm.EventDeleteTopic && (m.goal != fsm.GoalGone || s.Side == fsm.Peer)
	})
	irreversible := slices.ContainsFunc(r.steps, func(s fsm.PlanStep) bool { return s.Irreversible })

	switch {
	case loses && isPending(m.status):
		p.add(codeNoWay, validate.SeverityError, m.link, m.topic, fmt.Sprintf("no steps lead from %s to %s while the topic is in that status", m.status, m.goal),
			"Wait for the next status, and plan again.")
	case loses && isPending(peer):
		p.add(codeNoWay, validate.SeverityError, m.link, m.topic, fmt.Sprintf("no steps lead from %s to %s while the topic on the other cluster is %s", m.status, m.goal, peer),
			"Wait for its next status, list both clusters, and plan again.")
	case loses && m.restoreCure == cureInterrupted:
		p.reportLoss(m, cureInterrupted)
	case loses && cureOfStops[p.orderOfStops(m)] != "":
		count := p.otherSite(m.link).verb(link.TruncateAndRestore, names{cmp.Or(m.source, m.topic)}, m.link, verbMode{dryRun: true})
		p.reportLoss(m, cureOfStops[p.orderOfStops(m)]+" To count on the other cluster: "+count)
	case loses:
		cure := "Make it writable first: the plan from there counts the records that are lost. " + p.wholeWay(m) + " shows the whole way."
		switch {
		case m.status == link.MirrorFailed:
			cure = warnOnlyCopy + " " + p.wholeWay(m) + " shows the whole way."
		case peer == link.MirrorFailed:
			cure = "Examine the FAILED topic on the other cluster first. " + warnOnlyCopy
		}
		if m.restoreCure != "" {
			cure = m.restoreCure + " Otherwise: " + cure
		}
		p.reportLoss(m, cure)
	case irreversible && m.assumed != "":
		p.add(codeWhichCluster, validate.SeverityError, m.link, m.topic,
			fmt.Sprintf("the definition asks for a step on cluster %s that can't be undone, and no listing names its cluster", m.assumed),
			"Add --cluster with the id of the listed cluster.")
	default:
		return true
	}
	return false
}

func (p *planner) reportLoss(m *mirror, cure string) {
	text := fmt.Sprintf("each way from %s to %s deletes or truncates a topic, and may lose records that exist only there", m.status, m.goal)
	p.add(codeLosesRecords, validate.SeverityError, m.link, m.topic, text, cure)
}

// reportNoWay reports that no steps lead to a goal.
func (p *planner) reportNoWay(m *mirror, err error) {
	if m.status == "" {
		p.add(codeNotListed, validate.SeverityError, m.link, m.topic, "no listing shows the status of the topic", "Add the output of: "+p.site(m.assumed).listMirrors(m.link))
		return
	}
	why := err.Error()
	if none, ok := errors.AsType[*fsm.PlanError](err); ok {
		why = strings.Join(none.Reasons, "; ")
	}
	if isReversing(m.status) && (m.failover || p.conditions(m.link, m.goal).Never.Has(fsm.PeerReachable)) {
		why += ". " + cureReversal
	}
	if m.status == link.MirrorPendingSetupForRestore {
		why += ". " + cureLostRestore + " The command: " + p.site(m.assumed).verb(link.Failover, names{m.topic}, m.link, verbMode{})
	}
	p.add(codeNoWay, validate.SeverityError, m.link, m.topic, fmt.Sprintf("no allowed steps lead from %s to %s", m.status, m.goal), why)
}

// wholeWay returns the command that shows all steps from a status to a goal, also those that lose records.
func (p *planner) wholeWay(m *mirror) string {
	command := fmt.Sprintf("linkctl plan %s %s", m.status, m.goal)
	c := p.conditions(m.link, m.goal)
	if c.Never.Has(fsm.Bidirectional) {
		command += " --one-way"
	}
	if c.Always.Has(fsm.Prefixed) {
		command += " --prefixed"
	}
	return command
}

// addTopicStep adds step i of a route.
func (p *planner) addTopicStep(m *mirror, r *route, i int) {
	s := &r.steps[i]
	if s.Machine == fsm.Link().Name() {
		p.addLinkStep(m, s.Event)
		return
	}

	step := Step{
		Link: m.link, Topic: m.topic, Wait: s.Wait, Irreversible: s.Irreversible, Text: string(s.Event),
		Needs: s.Requirements(), Event: s.Event, To: link.MirrorStatus(s.To),
		kind: requestVerb, at: p.site(m.assumed),
	}
	g := r.guards[i]
	g.here = step.at
	if r.both {
		g.there = p.otherSite(m.link)
	}
	switch {
	case s.Wait:
		step.kind, step.Text = awaitTopic, "wait until "+string(s.To)
	case s.Event == fsm.EventCreate:
		step.kind, step.Text = createMirror, "create the mirror topic"
		step.settings = &settings{}
		p.addMirrorSettings(&step, m)
	case s.Event == fsm.EventDeleteTopic:
		step.kind, step.Text = deleteTopic, "delete the topic"
		if !p.platform {
			step.Needs = append(step.Needs, "your answer to the question of the confluent command")
		}
	case s.Event == fsm.EventFailover:
		step.Lag = m.lag
		step.Loses = notCopied(m.lag)
		p.tieToOutage(&g, m)
	case s.Event == fsm.EventTruncateAndRestore:
		step.Lag, _ = p.recordsAtRisk(m)
		step.Loses = notKept(step.Lag)
	case step.isReversal():
		p.limitLag(&step)
	}
	if (step.Loses != "" || step.kind == deleteTopic) && m.since > 0 && !p.platform {
		step.stamp = stampOf(m.topic, m.status, m.since)
	}
	if s.Side == fsm.Peer {
		step.Peer = true
		step.at = g.there
		step.Text += " on the other cluster"
	}
	step.Cluster = step.at.cluster
	step.guard = p.guards.of(g)
	p.steps = append(p.steps, step)
}

// addFinalWait adds a wait for the goal to a route that ends with a step of the link. The link's state hid the topic's
// status, so that status may differ from the one that the plan assumes.
func (p *planner) addFinalWait(m *mirror, r *route) {
	at, last := p.site(m.assumed), len(r.steps)-1
	step := Step{
		Cluster: at.cluster, Link: m.link, Topic: m.topic, Wait: true, Text: "wait until " + string(r.steps[last].Local), To: r.steps[last].Local,
		kind: awaitTopic, at: at,
	}
	g := guard{here: at, both: r.both, done: r.states[last+1], inVain: byStatus}
	if r.both {
		g.there = p.otherSite(m.link)
	}
	step.guard = p.guards.of(g)
	p.steps = append(p.steps, step)
}

// tieToOutage makes the script fail a topic over only while the listed outage lasts, if the listing shows one. That
// does not apply if a definition asks for the failover, or if the topic is FAILED.
func (p *planner) tieToOutage(g *guard, m *mirror) {
	if m.failover || m.status == link.MirrorFailed {
		return
	}
	switch h := p.health[m.link]; {
	case h.inLinkList:
		g.outage = true
	case h.isBroken() && m.status.Overlay():
		g.from = withoutState(g.from, link.MirrorActive)
	}
}

// notCopied describes the records that a failover loses.
func notCopied(lag int64) string {
	if lag == 0 { // the lag is also 0 if the source can't be read
		return "the records that were not copied, whose number is unknown"
	}
	return fmt.Sprintf("the records that were not copied: up to %d when they were listed, and later ones", lag)
}

// notKept describes the records that a truncation on the other cluster loses.
func notKept(counted int64) string {
	when := " when they were counted"
	if counted == 0 {
		when += `, which may mean "not counted"`
	}
	return fmt.Sprintf("the records that only the other cluster has: %d%s; the script stops if there are more. "+
		"A partition can be counted whole, even if it is then copied again. The count can omit records that differ after a crash, and old records: "+
		"the restored topic loses all before the start of this cluster's topic, whenever retention moves that start, or DeleteRecords does", counted, when)
}

// linkStep identifies a step or a finding that is added only once for all mirror topics of a link.
type linkStep struct{ link, text string }

// addLinkStep adds a step of the link half, once for all its mirror topics.
func (p *planner) addLinkStep(m *mirror, event fsm.Event) {
	at := p.site(m.assumed)
	step := Step{Cluster: at.cluster, Link: m.link, Event: event, at: at, guard: &guard{here: at}}
	if event == fsm.EventResumeLink {
		step.kind, step.Text = setConfigs, "resume the link"
		step.settings = &settings{configs: []config{{name: "cluster.link.paused", value: "false"}}}
	} else {
		step.kind, step.Text = awaitLink, "wait until ACTIVE"
		step.Wait = true
		step.To = link.MirrorStatus(link.LinkActive)
	}

	if key := (linkStep{step.Link, step.Text}); !p.linkSteps[key] {
		p.linkSteps[key] = true
		p.steps = append(p.steps, step)
	}
}
