package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/link"
)

// Outline returns steps of [Plan] in words, in numbered lines that each can have many topics.
func Outline(steps []Step) string {
	var b strings.Builder
	for i, g := range groups(steps) {
		fmt.Fprintf(&b, "%d. %s", i+1, text.Printable(g.title()))
		if loses := g.loses(); loses != "" {
			b.WriteString("; it loses " + loses)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// group is a step of a link, or one step for several topics.
type group struct {
	Step
	// members are the steps of the topics.
	members []*Step
}

// groupKey has the fields that are equal for all steps of a group.
type groupKey struct {
	link   string
	kind   kind
	at     site
	guard  guard
	event  fsm.Event
	to     link.MirrorStatus
	urgent bool
	maxLag int64
	anyLag bool
}

// groups combines equal steps of several topics, and all configs of a link. Each topic keeps the order of its steps,
// and follows the earlier steps of its link. Failovers come first, and then the waits for them.
func groups(steps []Step) []*group {
	// listed is the plan's cluster, whose id does not matter here. A step on the other cluster counts as a step of the
	// same link and topic.
	var listed identity.Cluster
	var list []*group
	// For each topic, and for all topics of a link, the index of the first group that may get the next step.
	nextOfTopic, nextOfHalf := map[identity.Topic]int{}, map[identity.Half]int{}
	alike, configGroups := map[groupKey][]int{}, map[identity.Half]*group{}
	for i := range steps {
		s := &steps[i]
		half, topic := listed.Half(s.Link), listed.Topic(s.Topic)
		switch g := configGroups[half]; {
		case s.kind == awaitTopic && i+1 < len(steps) && continuesWait(&steps[i+1], s):
			continue
		case s.kind == setConfigs && s.Event == "" && g != nil:
			g.Text += ", " + s.Text
			g.settings = &settings{configs: slices.Concat(g.configs, s.configs), aclSync: cmp.Or(g.aclSync, s.aclSync)}
			g.Needs = appendNew(slices.Clone(g.Needs), s.Needs...)
			continue
		case s.Topic == "" || s.kind == byHand:
			list = append(list, &group{Step: *s})
			nextOfHalf[half] = len(list)
			if s.kind == setConfigs && s.Event == "" {
				configGroups[half] = list[len(list)-1]
			}
			continue
		}

		key := groupKey{s.Link, s.kind, s.at, *s.guard, s.Event, s.To, s.urgent, s.maxLag(), s.AnyLag}
		from, _ := slices.BinarySearch(alike[key], max(nextOfTopic[topic], nextOfHalf[half]))
		if from == len(alike[key]) {
			alike[key] = append(alike[key], len(list))
			list = append(list, &group{Step: *s})
		}
		at := alike[key][from]
		list[at].members = append(list[at].members, s)
		nextOfTopic[topic] = at + 1
	}
	slices.SortStableFunc(list, func(a, b *group) int { return cmp.Compare(a.rank(), b.rank()) })
	return list
}

// continuesWait reports whether next is another wait for the same topic as s, which makes the wait s needless.
func continuesWait(next, s *Step) bool {
	return next.kind == awaitTopic && next.Link == s.Link && next.Topic == s.Topic
}

func appendNew(list []string, more ...string) []string {
	for _, s := range more {
		if !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	return list
}

func (g *group) rank() int {
	switch {
	case g.isUrgentFailover():
		return 0
	case g.urgent:
		return 1
	}
	return 2
}

func (g *group) isUrgentFailover() bool { return g.urgent && !g.Wait }

func topicsOf(steps []*Step) names {
	var topics names
	for _, s := range steps {
		topics = append(topics, s.Topic)
	}
	return topics
}

// title describes a group of steps.
func (g *group) title() string {
	topics := ""
	switch {
	case len(g.members) > 1:
		topics = "topics " + listNames(topicsOf(g.members))
	case g.Topic != "":
		topics = "topic " + g.Topic
	}

	text := about(g.Link, topics, g.Text)
	if g.Irreversible {
		text += ", CAN'T BE UNDONE"
	}
	return text
}

// loses names the records that the steps of a group lose.
func (g *group) loses() string {
	var sum int64
	for _, s := range g.members {
		sum = addLags(sum, s.Lag)
	}
	switch {
	case g.Loses == "" || g.members == nil:
	case g.Event == fsm.EventFailover:
		return notCopied(sum)
	case g.Event == fsm.EventTruncateAndRestore:
		return notKept(sum)
	}
	return g.Loses
}
