package kafkamirror

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/link"
)

// Place is a mirror together with its cluster, the destination.
type Place struct {
	Name string
	// Cluster is the id of the destination, or its addresses, separated by commas; empty means unknown.
	Cluster string
	// Request has the settings.
	Request *link.CreateRequest
}

// Flow names the clusters that a mirror copies from and to. A cluster with several ids or addresses has the same
// name in every Flow; an unknown cluster is empty.
type Flow struct{ From, To string }

// maxWays limits how many paths and pairs of mirrors are compared.
const maxWays = 2000

// Graph returns the flow of each mirror, and the problems between mirrors, listed by mirror: loops of two
// mirrors, longer cycles, and topics that two mirrors copy to the same cluster.
//
// The last result is false if there are too many mirrors, or their expressions are too long, to compare them all.
func Graph(list []Place) ([]Flow, [][]link.Finding, bool) {
	g := &graph{places: list, names: map[string]string{}, found: make([][]link.Finding, len(list))}
	for i := range list {
		req := list[i].Request
		id, _ := valueOf(req, "source.cluster.id")
		servers, _ := valueOf(req, "bootstrap.servers")
		include, _ := valueOf(req, "topics.include")
		exclude, _ := valueOf(req, "topics.exclude")
		// Reports name a cluster by its address, and show a topic that the lists select.
		if userinfo.MayHoldSecret(id+","+servers) || userinfo.MayHoldLogin(servers) {
			id, servers = "", ""
		}
		if userinfo.MayHoldSecret(include + "," + exclude) {
			include = ""
		}

		g.topics = append(g.topics, selects(include, exclude))
		g.flows = append(g.flows, Flow{g.cluster(id + "," + userinfo.HideAddresses(servers)), g.cluster(list[i].Cluster)})
	}
	for i := range g.flows {
		g.flows[i] = Flow{g.root(g.flows[i].From), g.root(g.flows[i].To)}
	}
	for i := range list {
		g.rings([]int{i})
		for k := range i {
			g.pair(k, i)
		}
	}
	return g.flows, g.found, g.ways <= maxWays && g.search.steps <= maxSteps
}

type graph struct {
	places []Place
	flows  []Flow
	topics []selection
	// names maps each id and address of a cluster to another one of that cluster. Its name maps to itself.
	names map[string]string
	found [][]link.Finding
	ways  int
	search
}

func (g *graph) root(name string) string {
	for name != "" && g.names[name] != name {
		name = g.names[name]
	}
	return name
}

// cluster records that these ids and addresses belong to one cluster, and returns the first of them.
func (g *graph) cluster(names string) string {
	first := ""
	for _, name := range text.List(names) {
		if name = strings.ToLower(name); strings.Contains(name, ":") || g.names[name] != "" {
			name = strings.TrimSuffix(name, ".")
		}
		g.names[name] = cmp.Or(g.names[name], name)
		first = cmp.Or(first, name)
		g.names[g.root(name)] = g.root(first)
	}
	return first
}

func (g *graph) add(i int, code link.Code, detail string) {
	f := link.Finding{Code: code, Pointer: link.ConfigsPointer, Detail: detail}
	if config := g.places[i].Request.Lookup("topics.include"); config != nil && code != codeACLs {
		f.Pointer, f.Key, f.Offset = config.ValuePointer(), config.Name, config.ValueOffset
	}
	g.found[i] = append(g.found[i], f)
}

// pair compares two mirrors if they have the same destination.
func (g *graph) pair(a, b int) {
	if g.flows[a].To == "" || g.flows[a].To != g.flows[b].To {
		return
	}
	if g.ways++; g.ways > maxWays {
		return
	}
	if name, _ := g.common(g.topics[a], g.topics[b]); name != "" {
		g.add(b, codeShared, fmt.Sprintf("%s also copies topics such as %s to this cluster, but a topic can belong to only one mirror", g.called(a), name))
	}
	aclsA, _ := valueOf(g.places[a].Request, "acls.include")
	aclsB, _ := valueOf(g.places[b].Request, "acls.include")
	if g.flows[a].From != g.flows[b].From && (aclsA == ".*" || aclsB == ".*") {
		g.add(b, codeACLs, g.called(a)+" syncs ACLs from another cluster, and each mirror removes the ACLs that the other one adds")
	}
}

func (g *graph) called(i int) string {
	if name := g.places[i].Name; name != "" && !link.Secretive(name) {
		return "the mirror " + name
	}
	return fmt.Sprintf("mirror %d", i)
}

// rings extends a path of mirrors that all copy some topic, and reports the path if it leads back to its first
// cluster. To find each cycle once, a path begins with its lowest mirror; the problem is added to its highest.
func (g *graph) rings(way []int) {
	first, last := way[0], way[len(way)-1]
	if g.flows[last].To == "" || g.flows[first].From == "" {
		return
	}
	if g.ways++; g.ways > maxWays {
		return
	}
	selections := make([]selection, len(way))
	var names []string
	for k, i := range way {
		selections[k] = g.topics[i]
		names = append(names, g.called(i))
	}
	topic, _ := g.common(selections...)
	if topic == "" {
		return
	}
	if g.flows[last].To == g.flows[first].From {
		text := "topics such as " + topic + " are copied back to their own cluster by " + strings.Join(names, ", ")
		if len(way) > 2 {
			text += "; Kafka probably does not detect a cycle of more than two mirrors"
		} else {
			text += "; Kafka detects the loop and the partitions become FAILED, unless one of the mirrors stopped the topic before"
		}
		g.add(slices.Max(way), codeLoop, text)
		return
	}
	for next := first + 1; next < len(g.flows); next++ {
		if g.flows[next].From == g.flows[last].To && !slices.Contains(way, next) {
			g.rings(append(slices.Clip(way), next))
		}
	}
}
