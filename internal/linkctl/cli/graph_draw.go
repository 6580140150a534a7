package cli

import (
	"fmt"
	"strings"
)

// drawing has the templates of a format for clusters and links. The template node needs a
// number and a name, edge two numbers and a name.
type drawing struct {
	begin, node, edge, end string
	escapes                *strings.Replacer
}

var drawings = map[string]drawing{
	formatMermaid: {
		begin: "flowchart LR\n", node: "    c%d[\"%s\"]\n", edge: "    c%[1]d -->|\"%[3]s\"| c%[2]d\n",
		escapes: strings.NewReplacer("&", "&amp;", `"`, "&quot;", "<", "&lt;", ">", "&gt;", "#", "&num;", "`", "&grave;", "%", "&percnt;"),
	},
	formatDOT: {
		begin: "digraph links {\n    rankdir=LR\n", node: "    c%d [label=\"%s\"]\n", edge: "    c%d -> c%d [label=\"%s\"]\n", end: "}\n",
		escapes: strings.NewReplacer(`\`, `\\`, `"`, `\"`, "&", "&amp;"),
	},
}

// draw draws the clusters in the order of the links, and then the links, as arrows from source
// to destination. Each unknown cluster gets its own node, because two of them may be different
// clusters.
func (g *graph) draw(d *drawing) string {
	var nodes, edges strings.Builder
	known := map[string]int{}
	count := 0
	number := func(cluster, label string) int {
		n, ok := known[cluster]
		if !ok || cluster == "" {
			n = count
			known[cluster] = n
			count++
			fmt.Fprintf(&nodes, d.node, n, d.escapes.Replace(label))
		}
		return n
	}
	for i := range g.links {
		l := &g.links[i]
		from := number(l.From, g.shown(l, l.From))
		fmt.Fprintf(&edges, d.edge, from, number(l.To, g.shown(l, l.To)), d.escapes.Replace(g.shown(l, l.Name)))
	}
	return d.begin + nodes.String() + edges.String() + d.end
}
