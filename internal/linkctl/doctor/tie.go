package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// clusterOf returns the cluster that a definition names. It is unknown for an expression, and for an address.
func clusterOf(spelled string) identity.Cluster {
	if isExpression(spelled) || strings.Contains(spelled, ":") {
		return ""
	}
	return identity.Cluster(spelled)
}

// bare returns an expression without the signs around it, so that $ID and ${ID} are equal.
func bare(spelled string) string {
	name := strings.TrimPrefix(spelled, "$")
	if inner, ok := strings.CutPrefix(name, "{"); ok && strings.Count(inner, "}") == 1 && strings.HasSuffix(inner, "}") {
		return strings.TrimSuffix(inner, "}")
	}
	return name
}

// perInstance matches an expression of Terraform that has another value for each instance of a resource.
var perInstance = regexp.MustCompile(`(?:^|[^\w.])(?:each|count)\.`)

// resolve returns the id that the options have for a cluster of a definition, and otherwise its spelling.
func (p *planner) resolve(spelled string) string {
	if spelled == "" || clusterOf(spelled) != "" || perInstance.MatchString(spelled) {
		return spelled
	}
	return cmp.Or(p.clusterIDs[bare(spelled)], spelled)
}

// localOf returns the cluster that gets a request: its id if the file or the options have it, and otherwise its spelling.
func (p *planner) localOf(spelled string, c reader.Context) string {
	spelled = cmp.Or(spelled, c.Named)
	if isExpression(spelled) && !strings.HasPrefix(c.Cluster, "$") {
		spelled = cmp.Or(c.Cluster, spelled)
	}
	return p.resolve(spelled)
}

// remoteOf returns the other cluster of a definition: its id if the file or the options have it, and otherwise its spelling.
func (p *planner) remoteOf(item *reader.Item) string {
	r := item.Request
	ids := []string{r.RemoteClusterID, r.SourceClusterID, r.DestinationClusterID}
	if r.Mode() == link.ModeSource {
		slices.Reverse(ids)
	}
	return p.resolve(cmp.Or(ids...))
}

// assumedCluster returns the cluster of a definition if no listing names its own. The definition's commands go there.
func (p *planner) assumedCluster(spelled string) identity.Cluster {
	if p.cluster != "" {
		return ""
	}
	return clusterOf(spelled)
}

// claim is what a definition of a link or a mirror topic says about its half.
type claim struct {
	// local is spelled as in the file. Equal spellings mean one cluster, even if its id is unknown.
	local  string
	link   string
	remote identity.Cluster
}

// matchIDs compares the half of a claim with the listed one by the ids of both clusters.
func (p *planner) matchIDs(c claim) identity.Match {
	half := clusterOf(c.local).Half(c.link)
	if match := half.Match(p.cluster.Half(c.link)); match != identity.Unknown {
		return match
	}
	isOtherHalf := half.Match(p.otherHalf(c.link)) == identity.Same || c.remote.Match(p.cluster) == identity.Same
	if isOtherHalf || p.leadsElsewhere(c) {
		return identity.Different
	}
	return identity.Unknown
}

// leadsElsewhere reports whether the listed link of that name has another cluster at its other end.
func (p *planner) leadsElsewhere(c claim) bool {
	return c.remote.Match(p.otherHalf(c.link).Cluster) == identity.Different
}

// locator decides which claims are about the listed cluster.
type locator struct {
	*planner
	claims []claim
	// home is the id in the files that a listing without an id is assumed to be of; it is empty if there is none.
	home string
	// isGuess is set if home is an expression or an address instead, for [Options.OnlyCompare].
	isGuess bool
	// elsewhere has the spellings that ids show to be other clusters.
	elsewhere map[string]bool
}

// newLocator finds the id of a listed cluster that has none. It is the only one under which listed links are defined or,
// if none is defined, the only one at all. The commands name that id, so they reach no other cluster. An expression or an
// address could be any cluster, and is assumed to be the listed one only for a comparison.
func (p *planner) newLocator(claims []claim) *locator {
	l := &locator{planner: p, claims: claims, elsewhere: map[string]bool{}}
	for _, c := range claims {
		if c.local != "" && p.matchIDs(c) == identity.Different {
			l.elsewhere[c.local] = true
		}
	}

	all, withListedLink := map[string]bool{}, map[string]bool{}
	for _, c := range claims {
		if c.local == "" || l.elsewhere[c.local] {
			continue
		}
		all[c.local] = true
		if p.health[c.link] != nil {
			withListedLink[c.local] = true
		}
	}
	candidates := withListedLink
	if len(candidates) == 0 {
		candidates = all
	}
	if len(candidates) != 1 {
		return l
	}

	only := slices.Collect(maps.Keys(candidates))[0]
	l.isGuess = clusterOf(only) == "" && withListedLink[only] && p.options.OnlyCompare
	if clusterOf(only) != "" || l.isGuess {
		l.home = only
	}
	return l
}

// locate returns whether a claim is about the listed cluster. One that names no cluster is, unless its ids
// contradict that.
func (l *locator) locate(c claim) identity.Match {
	switch match := l.matchIDs(c); {
	case match != identity.Unknown:
		return match
	case c.local == "" || c.local == l.home:
		return identity.Same
	case l.elsewhere[c.local], l.home != "" && clusterOf(c.local) != "":
		return identity.Different
	}
	return identity.Unknown
}

const cureOnlyOneCluster = "Pass only the definitions of the listed cluster, or give them the ids of their clusters and add --cluster. For Kustomize, pass the output of kustomize build."

// claimsOf returns the claim of each link, and then that of each mirror topic.
func (p *planner) claimsOf(all *definitions) []claim {
	var claims []claim
	for _, item := range all.links {
		claims = append(claims, claim{item.LocalCluster, item.Name, clusterOf(p.remoteOf(item))})
	}
	for _, m := range all.mirrors {
		claims = append(claims, claim{local: m.cluster, link: m.link})
	}
	return claims
}

// tie returns the selected definitions that are about the listed cluster, and reports the others. The locator must have
// the claims of these definitions.
func (l *locator) tie(all *definitions) *definitions {
	claims := l.claims
	halves, here := map[string]int{}, map[string]int{} // the numbers of definitions of each link
	for _, c := range claims[:len(all.links)] {
		halves[c.link]++
		if l.locate(c) == identity.Same {
			here[c.link]++
		}
	}

	l.reportGuess()

	tied, isTied := &definitions{}, map[*reader.Item]bool{}
	usable := map[string]bool{}
	for i, item := range all.links {
		if l.selectsLink(item.Name) && l.tieLink(claims[i], here[item.Name]) {
			tied.links = append(tied.links, item)
			isTied[item], usable[item.Name] = true, true
		}
	}
	for i, m := range all.mirrors {
		c := claims[len(all.links)+i]
		match := l.locate(c)
		switch {
		case m.owner != nil && isTied[m.owner]:
			tied.mirrors = append(tied.mirrors, m)
		case m.owner != nil, !l.selectsLink(m.link) && m.link != "":
		case match != identity.Same:
			l.reportUntied(c, m.topic, match)
		case m.cluster == "" && (halves[m.link] > 1 || halves[m.link] == 1 && !usable[m.link]):
			l.add(codeWhichCluster, validate.SeverityError, m.link, m.topic, "the definition names no cluster, and its link is also defined for another one", cureOnlyOneCluster)
		case here[m.link] > 0 && !usable[m.link]: // the finding about its link says why
		default:
			tied.mirrors = append(tied.mirrors, m)
		}
	}
	return tied
}

// reportGuess warns that the claims for an expression or an address are compared, and keeps their steps from getting commands.
func (l *locator) reportGuess() {
	for _, c := range l.claims {
		if !l.isGuess || c.local != l.home || !l.selectsLink(c.link) && c.link != "" {
			continue
		}
		l.onlyCompared[c.link] = true
		l.addOnce(Finding{
			Code: codeWhichCluster, Severity: validate.SeverityWarning, Cure: l.cureWhichCluster(c),
			Text: "the definitions for cluster " + hideInValue(c.local) + " are compared, although it is unknown whether that is the listed one",
		})
	}
}

// tieLink reports whether the definition of a link is the one of the listed half, and adds a finding if not. Here is
// the number of definitions that seem to be.
func (l *locator) tieLink(c claim, here int) bool {
	match := l.locate(c)
	other := l.otherHalf(c.link).Cluster
	knownElsewhere := clusterOf(c.local).Match(l.cluster) == identity.Different || clusterOf(c.local).Match(other) == identity.Same || c.remote.Match(l.cluster) == identity.Same
	switch {
	case l.leadsElsewhere(c) && (match == identity.Same || here == 0 && !knownElsewhere):
		l.add(codeWhichCluster, validate.SeverityError, c.link, "", fmt.Sprintf("the definition leads to cluster %s, but the listed link to %s", c.remote, other),
			"If the definition is for another cluster, plan with that cluster's listings and --cluster. Otherwise create a new link: the other cluster of a link can't be changed.")
	case match != identity.Same:
		l.reportUntied(c, "", match)
	case here > 1:
		l.addOnce(Finding{Code: codeWhichCluster, Severity: validate.SeverityError, Link: c.link, Text: "several definitions may be this half of the link", Cure: l.cureWhichCluster(c)})
	default:
		return true
	}
	return false
}

// reportUntied reports a definition that is for another cluster, or may be.
func (l *locator) reportUntied(c claim, topic string, match identity.Match) {
	cluster := "cluster " + hideInName(hideInValue(c.local))
	if c.local == "" {
		cluster = "the other half of the link"
	}
	if match == identity.Different {
		l.add(codeOtherCluster, validate.SeverityInfo, c.link, topic, "the definition is for "+cluster+", but the listing is of another cluster", "Run a separate plan for that cluster.")
		return
	}

	severity := validate.SeverityError
	if l.isGuess { // only another cluster of the definitions fits the listed links
		severity = validate.SeverityWarning
	}
	l.add(codeWhichCluster, severity, c.link, topic, "the definition is for "+cluster+", and it is unknown whether that is the listed one", l.cureWhichCluster(c))
}

func (l *locator) cureWhichCluster(c claim) string {
	switch {
	case perInstance.MatchString(c.local):
		return cureUnresolved
	case c.local != "" && clusterOf(c.local) == "":
		resolve := flag("--resolve", hideInValue(bare(c.local))+"="+cmp.Or(string(l.cluster), "ID"))
		if l.cluster == "" {
			return "Add" + resolve + " with the id of that cluster, and --cluster with the id of the listed one."
		}
		return "If it is, add" + resolve + "; if not, add that flag with the id of its cluster."
	case l.cluster == "" && clusterOf(cmp.Or(c.local, string(c.remote))) != "":
		return "Add --cluster with the id of the listed cluster."
	}
	return cureOnlyOneCluster
}
