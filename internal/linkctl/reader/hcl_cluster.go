package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

const clusterResource = "confluent_kafka_cluster"

// createdCluster matches the id of a cluster that the module creates.
var createdCluster = regexp.MustCompile(`^\$\{` + clusterResource + `\.([\w-]+)(?:\[[^\]]*\])?\.id\}$`)

// attributes are those of clusters and API keys that a link refers to.
var attributes = []string{"id", "secret", "rest_endpoint", "bootstrap_endpoint"}

// clusterTypes are the blocks of which a cluster has one.
var clusterTypes = []link.ClusterType{link.Basic, link.Standard, link.Enterprise, link.Dedicated, link.Freight}

// describeClusters sets what the module shows about the clusters with the ids own and other, at the ends of a link.
func (h *hclReader) describeClusters(c *Context, b *hclsyntax.Block, own, other *document.Node) {
	c.Intended = h.intended(b, own)
	if h.isSwitchedOff(b) {
		return
	}
	c.Other, c.Types = h.intended(b, other), h.clusterTypes(own)

	if !perInstance.MatchString(own.String() + other.String()) {
		return
	}
	for _, each := range h.instances(b) { // one that is wrong stands for all
		own, other := h.inInstance(own, each), h.inInstance(other, each)
		if id := h.intended(b, own); id != "" && id == h.intended(b, other) {
			c.Other = c.Intended
		}
		if types := h.clusterTypes(own); types != nil && !slices.ContainsFunc(types, hasLinks) {
			c.Types = types
		}
	}
}

// isSwitchedOff reports whether the count of a resource is 0. Its clusters need not fit then.
func (h *hclReader) isSwitchedOff(b *hclsyntax.Block) bool {
	count := b.Body.Attributes["count"]
	return count != nil && h.expr(count.Expr).Text == "0"
}

func hasLinks(t link.ClusterType) bool { return t != link.Basic && t != link.Standard }

// instances returns the members of a resource's for_each, none if they are unknown.
func (h *hclReader) instances(b *hclsyntax.Block) []document.Field {
	each := b.Body.Attributes["for_each"]
	if each == nil {
		return nil
	}
	if n := h.expr(each.Expr); !n.Open {
		return n.Fields
	}
	return nil
}

// inInstance returns the value that each.value, or a part of it, has for a member of for_each. It returns any other
// value unchanged.
func (h *hclReader) inInstance(n *document.Node, each document.Field) *document.Node {
	t := h.traversal(n)
	if len(t) < 2 || t.RootName() != "each" || stepName(t[1]) != "value" || h.unknown[n].scope != h.scope { // a caller has its own
		return n
	}
	return h.part(each.Value, t[2:])
}

// traversal returns the steps of an unknown value that is a reference, nil for any other value.
func (h *hclReader) traversal(n *document.Node) hcl.Traversal {
	if e, ok := h.unknown[n].expr.(*hclsyntax.ScopeTraversalExpr); ok {
		return e.Traversal
	}
	return nil
}

// part returns the part of a value that the steps select, nil if there is none. The id, an endpoint or the secret of
// an unknown object is a reference to that attribute.
func (h *hclReader) part(n *document.Node, steps hcl.Traversal) *document.Node {
	for i, step := range steps {
		object := h.traversal(n)
		if object == nil || i < len(steps)-1 || !slices.Contains(attributes, stepName(step)) {
			n = n.Get(stepName(step))
			continue
		}

		v := h.unknown[n]
		v.expr = &hclsyntax.ScopeTraversalExpr{Traversal: append(slices.Clip(object), step)}
		n = &document.Node{Kind: document.TextKind, Text: strings.TrimSuffix(n.Text, "}") + "." + stepName(step) + "}", Open: true}
		h.unknown[n] = v
	}
	return n
}

// original returns the expression that the id of a cluster comes from, through data sources and objects in local values
// and arguments.
func (h *hclReader) original(id *document.Node) *document.Node { return h.follow(id, true) }

// follow is like original for any value. It stops at a data source unless throughSources is set.
func (h *hclReader) follow(id *document.Node, throughSources bool) *document.Node {
	for range maxLocals {
		t := h.traversal(id)
		if len(t) < 3 {
			break
		}

		at := &hclReader{h.unknown[id].file, h.unknown[id].scope, h.reading}
		var next *document.Node
		if v, found := at.idOfDataSource(t); found && throughSources {
			next = at.evaluate(v)
		} else if v, certain := at.lookUp(t.RootName(), stepName(t[1])); certain {
			next = at.part(at.evaluate(v), t[2:])
		}
		if next.String() == "" {
			break
		}
		id = next
	}
	return id
}

// intended returns the [Context.Intended] for the id of a cluster in a resource.
func (h *hclReader) intended(b *hclsyntax.Block, id *document.Node) string {
	id = h.original(id)
	return cmp.Or(h.unknown[id].scope, h.scope).symbol(b, id.String())
}

// symbol returns the [Context.Intended] for a text of this scope in a resource.
func (s *scope) symbol(b *hclsyntax.Block, text string) string {
	switch {
	case !strings.Contains(text, "${"):
		return symbolOf(text)
	case strings.Contains(text, "each."), strings.Contains(text, "count."): // another resource has other instances
		return fmt.Sprintf("$%d %s %s", s.number, resourceOf(b), text)
	}
	return fmt.Sprintf("$%d %s", s.number, text)
}

// clusterTypes returns the [Context.Types] for the id of a cluster.
func (h *hclReader) clusterTypes(id *document.Node) (possible []link.ClusterType) {
	id = h.original(id)
	s, m := h.unknown[id].scope, createdCluster.FindStringSubmatch(id.String())
	if s == nil || m == nil {
		return nil
	}
	cluster, declared := s.resources[clusterResource+"."+m[1]]
	if !declared || s.overrides.changes(resourceOf(cluster.Block)) {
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

// addClusterSource records a data source if it is that of a cluster. One that is declared twice has no known id.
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
	if source.Block == nil || source.Body.Attributes["id"] == nil || h.scope.overrides.changes("data."+resourceOf(source.Block)) {
		return value{}, false
	}
	return value{file: source.file, scope: h.scope, expr: source.Body.Attributes["id"].Expr}, true
}
