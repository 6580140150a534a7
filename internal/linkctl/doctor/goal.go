package doctor

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// PlanScript returns the steps of [Plan] as a shell script; [ScriptWithFindings] describes how it works. The script
// ends with a check of the cluster, because the listing may be old or partial.
//
// That check fails if a selected topic that needed no step has left its goal, or if a topic that the listing lacks is
// not at the goal. If no listed topic had the status of the latter, the script only names it, because the listing may
// have been filtered by status. So a plan without steps has a script too, unless it has no topic to check. Rejected
// requests in the listing count as left out of the plan.
func PlanScript(l *listing.Listing, wanted []*reader.File, goal fsm.Goal, o *Options) string {
	p := newPlanner(l, o)
	p.plan(wanted, goal)

	s := newSummary(groups(p.steps), append(Gaps(l, p.options.Other), p.findings...))
	s.isForCount = p.options.Count
	if !p.onlyCounts {
		doubted, _ := p.doubtedLinks()
		s.checks = slices.DeleteFunc(p.checks, func(s Step) bool { return doubted[s.Link] })
		p.addLinkChecks(s.checks)
	}
	return s.script()
}

// goalChecks has the checks with which a script ends: a step of the kind checkGoal for each link and goal.
type goalChecks struct {
	checks  []Step
	checkOf map[goalKey]int
	// statuses is the result of listedStatuses, once it is known.
	statuses []string
}

type goalKey struct {
	link    string
	assumed identity.Cluster
	goal    fsm.Goal
}

// goalCheck returns the check for the link and goal of a topic. The pointer is valid until the next call.
func (p *planner) goalCheck(m *mirror) *Step {
	key := goalKey{m.link, m.assumed, m.goal}
	if at, known := p.checkOf[key]; known {
		return &p.checks[at]
	}

	at := p.site(m.assumed)
	check := Step{Link: m.link, kind: checkGoal, at: at, goalTopics: &goalTopics{}}
	check.guard = &guard{here: at, done: goalState(m.goal), both: m.goal == fsm.GoalSource}
	if check.guard.both {
		check.guard.there = p.otherSite(m.link)
	}
	p.checkOf[key] = len(p.checks)
	p.checks = append(p.checks, check)
	return &p.checks[len(p.checks)-1]
}

// goalState returns the state of a topic at a goal, as a [guard] spells it.
func goalState(goal fsm.Goal) string {
	switch goal {
	case fsm.GoalWritable:
		return string(link.MirrorStopped)
	case fsm.GoalMirror:
		return string(link.MirrorActive)
	case fsm.GoalSource:
		return string(link.MirrorStopped + "/" + link.MirrorActive)
	case fsm.GoalGone, fsm.Goal(fsm.Absent), fsm.Goal(fsm.Regular):
		return noMirror
	}
	return string(goal)
}

// checkLater adds a topic that is listed at its goal to the script's last check, because the listing may be old.
func (p *planner) checkLater(m *mirror) {
	if !isPending(link.MirrorStatus(m.goal)) { // a pending status ends by itself, so it can't be checked
		check := p.goalCheck(m)
		check.atGoal = append(check.atGoal, m.topic)
	}
}

// checkSelectionLater extends the script's last check to all selected topics of the link of m, because the link may
// have topics that the listing lacks.
func (p *planner) checkSelectionLater(m *mirror) {
	if m.link == "" || isPending(link.MirrorStatus(m.goal)) {
		return
	}
	if check := p.goalCheck(m); check.patterns == nil {
		check.patterns = shellPatterns(p.options.Topics)
		check.listedStatuses = p.listedStatuses()
	}
}

// listedStatuses returns the statuses that occur in the listing, and so can't have been filtered out of it. An outage
// hides ACTIVE behind another status, so ACTIVE and those statuses count as one.
func (p *planner) listedStatuses() []string {
	if p.statuses != nil {
		return p.statuses
	}
	for i := range p.l.Mirrors {
		status := p.l.Mirrors[i].MirrorStatus
		switch {
		case status == "":
			p.statuses = appendNew(p.statuses, "*")
		case status != link.MirrorActive && !status.Overlay():
			p.statuses = appendNew(p.statuses, string(status))
		case !slices.Contains(p.statuses, string(link.MirrorActive)):
			p.statuses = slices.Concat(p.statuses, []string{string(link.MirrorActive)}, overlays)
		}
	}
	return p.statuses
}

// respelled translates a pattern of [path.Match] for a shell. It replaces a space or an exclamation mark, which a shell
// would interpret, by a comma: no topic name has any of the three.
var respelled = strings.NewReplacer("[^", "[!", "!", ",", " ", ",")

// shellPatterns returns the patterns of a shell that select the same topics as those of the options.
func shellPatterns(patterns []string) (list []string) {
	if len(patterns) == 0 {
		return []string{"*"}
	}
	for _, pattern := range patterns {
		list = append(list, respelled.Replace(pattern))
	}
	return list
}
