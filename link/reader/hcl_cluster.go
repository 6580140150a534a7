package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/document"
	"github.com/clusterlink-go/clusterlink/link"
)

const clusterResource = "confluent_kafka_cluster"

// createdCluster matches the id of a cluster that the module creates.
var createdCluster = regexp.MustCompile(`^\$\{` + clusterResource + `\.([\w-]+)(?:\[[^\]]*\])?\.id\}$`)

// clusterTypes are the blocks of which a cluster has one.
var clusterTypes = []link.ClusterType{link.Basic, link.Standard, link.Enterprise, link.Dedicated, link.Freight}

// intended returns the [Context.Intended] for the id of a cluster in a resource.
func (h *hclReader) intended(b *hclsyntax.Block, id *document.Node) string {
	text := id.String()
	switch {
	case !strings.Contains(text, "${"):
		return symbolOf(text)
	case strings.Contains(text, "each."), strings.Contains(text, "count."): // another resource has other instances
		return fmt.Sprintf("$%d %s %s", cmp.Or(h.scopes[id], h.scope).number, resourceOf(b), text)
	}
	return fmt.Sprintf("$%d %s", cmp.Or(h.scopes[id], h.scope).number, text)
}

// clusterTypes returns the [Context.Types] for the id of a cluster.
func (h *hclReader) clusterTypes(id *document.Node) (possible []link.ClusterType) {
	s, m := h.scopes[id], createdCluster.FindStringSubmatch(id.String())
	if s == nil || m == nil {
		return nil
	}
	cluster, declared := s.clusters[m[1]]
	if !declared || s.overridden[resourceOf(cluster.Block)] {
		return nil
	}

	inCluster := &hclReader{cluster.file, s, &reading{budget: h.budget}}
	for _, b := range cluster.Body.Blocks {
		name, exists, known := b.Type, true, true
		if each := b.Body.Attributes["for_each"]; b.Type == "dynamic" && len(b.Labels) == 1 && each != nil {
			n := inCluster.expr(each.Expr)
			name, exists, known = b.Labels[0], len(n.Items)+len(n.Fields) > 0, !n.Open
		}

		switch t := link.ClusterType(name); {
		case !slices.Contains(clusterTypes, t):
		case known && exists:
			return []link.ClusterType{t}
		case !known:
			possible = append(possible, t)
		}
	}
	return possible
}

// addClusterSource records a data source if it is that of a cluster. One that is declared twice, as by an override, has no
// known id.
func (m *module) addClusterSource(b fileBlock) {
	if len(b.Labels) != 2 || b.Labels[0] != clusterResource {
		return
	}

	name := b.Labels[1]
	if _, again := m.clusterSources[name]; again {
		b = fileBlock{}
	}
	m.clusterSources[name] = b
}

// idOfDataSource returns the id by which a data source finds its cluster, for data.confluent_kafka_cluster.NAME.id.
func (h *hclReader) idOfDataSource(t hcl.Traversal) (id value, found bool) {
	if len(t) != 4 || t.RootName() != "data" || stepName(t[1]) != clusterResource || stepName(t[3]) != "id" {
		return value{}, false
	}

	source := h.scope.clusterSources[stepName(t[2])]
	if source.Block == nil || source.Body.Attributes["id"] == nil {
		return value{}, false
	}
	return value{file: source.file, scope: h.scope, expr: source.Body.Attributes["id"].Expr}, true
}
