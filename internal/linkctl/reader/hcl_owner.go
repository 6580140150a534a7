package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

const keyResource = "confluent_api_key"

// owner is the cluster to which an id, an endpoint or an API key belongs. The zero value is an unknown cluster.
type owner struct {
	// symbol is its [Context.Intended], and name what the module calls it.
	symbol, name string
	// declared is how the module declares it, and declaration tells it apart from others that are declared so.
	declared    declaredBy
	declaration string
}

type declaredBy int

const (
	notDeclared declaredBy = iota
	byLiteral
	byResource
	byDataSource
)

var (
	// attributeOf matches a reference to an attribute of a cluster or a key, and has the object that has it.
	attributeOf = regexp.MustCompile(`^\$\{([\w.-]+(?:\[[^\]]*\][\w.-]*)*)\.(id|secret|rest_endpoint|bootstrap_endpoint)\}$`)
	// blockReference matches a reference to a resource or data source, and has "data.", its type and its name.
	blockReference = regexp.MustCompile(`^(data\.)?(\w+)\.([\w-]+)(?:\[[^\]]*\])?$`)
)

// reference returns the object and the attribute that a value refers to, and the reader for the place of that reference.
// The reader is nil for any other value.
func (h *hclReader) reference(n *document.Node) (object, attribute string, at *hclReader) {
	n = h.withScheme(n)
	v, unknown := h.unknown[n]
	m := attributeOf.FindStringSubmatch(n.String())
	if !unknown || m == nil {
		return "", "", nil
	}
	return m[1], m[2], &hclReader{v.file, v.scope, h.reading}
}

// withScheme returns the expression that a value comes from, also through a function that removes the scheme of an address.
func (h *hclReader) withScheme(n *document.Node) *document.Node {
	n = h.follow(n, false)
	v := h.unknown[n]
	if call, ok := v.expr.(*hclsyntax.FunctionCallExpr); ok && (call.Name == "replace" || call.Name == "trimprefix") && len(call.Args) > 1 {
		inCall := &hclReader{v.file, v.scope, h.reading}
		if strings.HasSuffix(inCall.source(call.Args[1]), `://"`) {
			return h.follow(inCall.expr(call.Args[0]), false)
		}
	}
	return n
}

// ownerOfID returns the cluster with an id in the resource b.
func (h *hclReader) ownerOfID(b *hclsyntax.Block, id *document.Node) owner {
	if object, attribute, at := h.reference(id); attribute == "id" {
		return at.clusterCalled(b, object)
	}

	o := owner{symbol: h.intended(b, id), name: strings.TrimSuffix(strings.TrimPrefix(id.String(), "${"), "}")}
	if o.symbol != "" && !strings.HasPrefix(o.symbol, "$") {
		o.declared, o.declaration = byLiteral, o.symbol
	}
	return o
}

// ownerOfEndpoint returns the cluster whose attribute an endpoint is.
func (h *hclReader) ownerOfEndpoint(b *hclsyntax.Block, endpoint *document.Node) owner {
	if object, attribute, at := h.reference(endpoint); strings.HasSuffix(attribute, "_endpoint") {
		return at.clusterCalled(b, object)
	}
	return owner{}
}

// keyOf returns the resource of the API key whose id or secret a value is, and the reader for it. The reader is nil if
// the module does not show the key.
func (h *hclReader) keyOf(value *document.Node) (*hclsyntax.Block, *hclReader) {
	object, _, at := h.reference(value)
	m := blockReference.FindStringSubmatch(object)
	if m == nil || m[1] != "" || m[2] != keyResource {
		return nil, nil
	}
	key, declared := at.scope.resources[keyResource+"."+m[3]]
	if !declared || at.scope.overrides.changes(resourceOf(key.Block)) {
		return nil, nil
	}
	return key.Block, &hclReader{key.file, at.scope, h.reading}
}

// ownerOfKey returns the managed_resource of the API key whose id or secret a value is.
func (h *hclReader) ownerOfKey(value *document.Node) owner {
	key, inKey := h.keyOf(value)
	if inKey == nil {
		return owner{}
	}
	return inKey.ownerOfID(key, inKey.managedID(key))
}

// managedID returns the id in the managed_resource of an API key, nil if it has none.
func (h *hclReader) managedID(key *hclsyntax.Block) *document.Node {
	for _, managed := range key.Body.Blocks {
		if id := managed.Body.Attributes["id"]; managed.Type == "managed_resource" && id != nil {
			return h.expr(id.Expr)
		}
	}
	return nil
}

// clusterCalled returns the cluster that an object stands for, in the resource b.
func (h *hclReader) clusterCalled(b *hclsyntax.Block, object string) owner {
	o := owner{symbol: h.scope.symbol(b, "${"+object+".id}"), name: object}
	m := blockReference.FindStringSubmatch(object)
	if m == nil || m[2] != clusterResource {
		return o
	}
	if m[1] == "" {
		o.declared, o.declaration = byResource, fmt.Sprint(h.scope.number, m[3])
		return o
	}

	source := h.scope.clusterSources[m[3]]
	if source.Block == nil || source.Body.Attributes["id"] == nil || strings.HasSuffix(object, "]") || h.budget.locals == maxLocals {
		return o
	}
	h.budget.locals++ // data sources may refer to each other
	defer func() { h.budget.locals-- }()
	found := h.ownerOfID(source.Block, h.evaluate(value{file: source.file, scope: h.scope, expr: source.Body.Attributes["id"].Expr}))
	found.name, found.symbol = object, cmp.Or(found.symbol, o.symbol)
	if found.declared == notDeclared {
		found.declared, found.declaration = byDataSource, found.symbol
	}
	return found
}

// differsFrom reports whether two clusters are certainly meant to be different: they have two declarations of one kind,
// or are the two ends of a link.
func (o owner) differsFrom(other owner, ends []string) bool {
	switch {
	case o.symbol == "" || other.symbol == "" || o.symbol == other.symbol:
		return false
	case o.declared != notDeclared && o.declared == other.declared && o.declaration != other.declaration:
		return true
	}
	return slices.Contains(ends, o.symbol) && slices.Contains(ends, other.symbol)
}

// checkOwners reports the endpoints and credentials in the block of a cluster that belong to another cluster than its id.
// Ends are the symbols of the two clusters of the link.
func (h *hclReader) checkOwners(d *draft, b *hclsyntax.Block, block document.Field, cluster owner, ends []string) {
	n := block.Value.First()
	report := func(f document.Field, verb string, of owner) bool {
		mixed := cluster.differsFrom(of, ends)
		if mixed {
			d.addFindingAt(codes.ClustersMixed, f.At,
				block.Name+"."+f.Name+" "+verb+" to "+clusterName(of)+", but the id is that of "+clusterName(cluster),
				"Use the id, the endpoint and the API key of one cluster in "+block.Name+".")
		}
		return mixed
	}

	for _, name := range []string{"bootstrap_endpoint", "rest_endpoint"} {
		f := n.Field(name)
		report(f, "belongs", h.ownerOfEndpoint(b, f.Value))
	}
	f := n.Field("credentials")
	for _, name := range []string{"key", "secret"} {
		if report(f, "belong", h.ownerOfKey(f.Value.First().Get(name))) {
			break
		}
	}
}

// clusterName returns the name of a cluster for a message, unless it is an expression that may contain a secret.
func clusterName(o owner) string {
	if !plainReference.MatchString(o.name) {
		return "another cluster"
	}
	return o.name
}

var plainReference = regexp.MustCompile(`^(?:lkc-\w{1,20}|\w[\w-]{0,60}(?:\.[\w-]{1,60}){1,5}(?:\[[\w."-]{1,40}\])?)$`)

// describeEnds reports the blocks of a link that mix two clusters, and sets the symbols of its endpoints and keys.
func (h *hclReader) describeEnds(t *terraform, b *hclsyntax.Block) {
	otherName, ownName := clusterBlocks(t.mode)
	own, other := t.n.Field(ownName), t.n.Field(otherName)
	local, remote := h.ownerOfID(b, own.Value.First().Get("id")), h.ownerOfID(b, other.Value.First().Get("id"))
	ends := []string{local.symbol, remote.symbol}
	h.checkOwners(t.draft, b, own, local, ends)
	if t.conn != link.ConnectionInbound { // otherwise only its id is used
		h.checkOwners(t.draft, b, other, remote, ends)
	}
	h.checkReferences(t, own, other)

	key := func(block document.Field) string {
		if symbol := h.intended(b, block.Value.First().Get("credentials").First().Get("key")); strings.HasPrefix(symbol, "$") {
			return symbol
		}
		return ""
	}
	c := &t.context
	c.Endpoint, c.Address = h.intended(b, own.Value.First().Get("rest_endpoint")), h.intended(b, other.Value.First().Get("bootstrap_endpoint"))
	c.LocalKey, c.Key = key(own), key(other)
}

// checkMirrorOwners reports a mirror topic whose block mixes two clusters.
func (h *hclReader) checkMirrorOwners(d *draft, b *hclsyntax.Block, n *document.Node, links *moduleLinks) {
	var ends []string
	name := links.nameOf(n.Get("cluster_link").First().Get("link_name").String())
	if named := links.named[name]; len(named) > 0 {
		ends = []string{named[0].context.Intended, named[0].context.Other}
	}

	block := n.Field("kafka_cluster")
	id := block.Value.First().Get("id")
	cluster := h.ownerOfID(b, id)
	cluster.symbol = cmp.Or(links.intended[id.String()], cluster.symbol)
	h.checkOwners(d, b, block, cluster, ends)
	h.checkMirrorReferences(d, n, links.blocks[name])
}
