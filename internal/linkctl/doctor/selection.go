package doctor

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// selection has the names that the patterns of the options match. Only the last check of a script looks at a pattern again.
type selection struct {
	// links and topics are nil if all are selected.
	links, topics map[string]bool
	// named are the links that the caller calls unreachable by name.
	named map[string]bool
}

func (s *selection) selectsLink(name string) bool { return s.links == nil || s.links[name] }

func (s *selection) selects(linkName, topic string) bool {
	return s.selectsLink(linkName) && (s.topics == nil || s.topics[topic])
}

// resolvePatterns finds the names that the options mean. It returns false if a pattern matches none: with a wrong
// name, the plan would promote what it should fail over, or do nothing.
func (p *planner) resolvePatterns(defined *definitions) bool {
	links, topics := map[string]bool{}, map[string]bool{}
	for name := range p.health {
		links[name] = true
	}
	for i := range p.l.Mirrors {
		topics[p.l.Mirrors[i].MirrorTopicName] = true
	}
	for _, item := range defined.links {
		links[item.Name] = true
	}
	for _, m := range defined.mirrors {
		links[m.link], topics[m.topic] = true, true
	}

	ok := true
	resolve := func(kind, option string, patterns []string, known map[string]bool) map[string]bool {
		if len(patterns) == 0 {
			return nil
		}
		selected := map[string]bool{}
		for _, pattern := range patterns {
			matched := matchingNames(pattern, known)
			if len(known) == 0 { // what is missing is reported later
				matched = []string{pattern}
			}
			if len(matched) == 0 {
				ok = false
				p.add(codeNothingSelected, validate.SeverityError, "", "", "no "+kind+" in the listings is named "+pattern+", as --"+option+" says",
					"Use one of these names: "+listNames(slices.Sorted(maps.Keys(known)))+".")
			}
			for _, name := range matched {
				selected[name] = true
			}
		}
		return selected
	}
	p.named = resolve("link", "unreachable", p.options.Unreachable, links)
	p.links = resolve("link", "link", p.options.Links, links)
	p.topics = resolve("mirror topic", "topic", p.options.Topics, topics)
	return ok
}

// matchingNames returns the known names that a pattern matches. A known name is no pattern.
func matchingNames(pattern string, known map[string]bool) (matched []string) {
	if known[pattern] {
		return []string{pattern}
	}
	for name := range known {
		if ok, err := path.Match(pattern, name); ok && err == nil {
			matched = append(matched, name)
		}
	}
	return matched
}

// outages says which links can't reach their other cluster.
type outages struct {
	// declared are those of which the caller says so, and unreachable also those whose listing shows it.
	declared, unreachable map[string]bool
	// unclear are the links of which the caller may have said it.
	unclear map[string]bool
}

// findUnreachable finds the links whose other cluster can't be reached.
func (p *planner) findUnreachable() {
	p.outages = outages{declared: map[string]bool{}, unreachable: map[string]bool{}, unclear: map[string]bool{}}
	said := p.options.Conditions.Never.Has(fsm.PeerReachable)
	maps.Copy(p.declared, p.named)
	gone := map[identity.Cluster]bool{} // the clusters that can't be reached, as the caller says
	for name, h := range p.health {
		if said && h.state == link.LinkUnavailable {
			p.declared[name] = true
		}
		if h.other != "" && (p.named[name] || p.declared[name] && !h.refused) {
			gone[h.other] = true
		}
	}
	for name, h := range p.health {
		if gone[h.other] {
			p.declared[name] = true
		}
	}
	if said {
		p.findMeantLinks()
	}

	maps.Copy(p.unreachable, p.declared)
	for name, h := range p.health {
		if h.state == link.LinkUnavailable {
			p.unreachable[name] = true
		}
	}
}

// findMeantLinks finds the links that the caller means by "the other cluster can't be reached", if none with mirror
// topics in the plan shows an outage. It is all of them if they lead to one cluster, and no other link shows one.
func (p *planner) findMeantLinks() {
	inPlan := map[string]bool{}
	for i := range p.l.Mirrors {
		if d := &p.l.Mirrors[i]; d.MirrorStatus != link.MirrorStopped && p.selects(d.LinkName, d.MirrorTopicName) {
			inPlan[d.LinkName] = true
		}
	}
	if len(inPlan) == 0 { // a failback, which needs the other cluster
		for name := range p.health {
			p.declared[name] = true
		}
		return
	}

	candidates := map[identity.Cluster]bool{}
	for name, h := range p.health {
		if inPlan[name] && (p.declared[name] || h.isBroken()) {
			return
		}
		if inPlan[name] || h.isBroken() && p.selectsLink(name) && p.topics == nil {
			candidates[cmp.Or(h.other, identity.Cluster("of link "+name))] = true
		}
	}
	if len(candidates) == 1 {
		maps.Copy(p.declared, inPlan)
	} else {
		maps.Copy(p.unclear, inPlan)
	}
}
