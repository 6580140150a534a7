package reader

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// providerReference is a reference to a resource or a data source of the provider, or to one of its attributes.
type providerReference struct {
	// data is "data." for a data source, and attribute is empty for the whole object. A block stands for its id.
	data, resourceType, label, attribute string
	// scope is the module that has the reference.
	scope *scope
}

var providerReferences = regexp.MustCompile(`^\$\{(data\.)?(confluent_\w+)\.([\w-]+)(?:\[[^\]]*\])?(?:\.(\w+)(?:\[0\]\.id)?)?\}$`)

// providerReference returns the reference that a value comes from. Its scope is nil if there is none.
func (h *hclReader) providerReference(n *document.Node) providerReference {
	n = h.follow(n, false)
	m := providerReferences.FindStringSubmatch(n.String())
	if m == nil || len(m[0]) > maxReference {
		return providerReference{}
	}
	return providerReference{m[1], m[2], m[3], m[4], h.unknown[n].scope}
}

// object returns the reference without its attribute and its index, which may contain any text.
func (r providerReference) object() string { return r.data + r.resourceType + "." + r.label }

// meaning returns what the attribute stands for, empty if that is unknown.
func (r providerReference) meaning() contract.Meaning {
	if attribute := contract.TerraformAttributes(r.resourceType).Field(r.attribute); attribute != nil {
		return attribute.Meaning
	}
	return ""
}

// hint returns the hint for a field that needs a value with this meaning.
func (r providerReference) hint(wanted contract.Meaning) string {
	for _, attribute := range contract.TerraformAttributes(r.resourceType).Fields {
		if attribute.Meaning == wanted {
			return "Use the attribute " + attribute.Name + " of " + r.object() + "."
		}
	}
	return "Use " + string(wanted) + "."
}

// checkReferences reports the fields of a link that refer to something else than they need.
func (h *hclReader) checkReferences(t *terraform, own, other document.Field) {
	unused := other.Value.First().Get("bootstrap_endpoint")
	if t.conn != link.ConnectionInbound {
		unused = nil
	}
	h.checkMeanings(t.draft, t.n, contract.TerraformLink(), "", unused)
	h.checkCredentials(t.draft, own)
	h.checkCredentials(t.draft, other)

	ours, theirs := variablesOf(own), variablesOf(other)
	if unused != nil {
		delete(theirs, contract.Brokers)
	}
	t.addMisnamed(misnamedEnds(ours, theirs))
}

// checkMirrorReferences is like checkReferences for a mirror topic. Ends are the blocks of its link's clusters, if known.
func (h *hclReader) checkMirrorReferences(d *draft, n *document.Node, ends [2]document.Field) {
	cluster := n.Field("kafka_cluster")
	h.checkMeanings(d, n, contract.TerraformMirror(), "", nil)
	h.checkCredentials(d, cluster)

	ours, theirs := variablesOf(cluster), variablesOf(ends[1])
	if ours[contract.ClusterID].name == theirs[contract.ClusterID].name {
		theirs = variablesOf(ends[0])
	}
	d.addMisnamed(ours.misnamed(theirs))
}

// addMisnamed adds findings about names, unless the values have shown the same.
func (d *draft) addMisnamed(list []link.Finding) {
	known := slices.Clone(d.Findings)
	for _, f := range list {
		if !slices.ContainsFunc(known, func(other link.Finding) bool { return other.Code == f.Code }) {
			d.addFinding(f)
		}
	}
}

// variablesOf returns the variables in the block of a cluster.
func variablesOf(block document.Field) clusterVariables {
	all := clusterVariables{}
	var add func(n *document.Node, table *contract.Field)
	add = func(n *document.Node, table *contract.Field) {
		for i := range table.Fields {
			known := &table.Fields[i]
			f := n.Field(known.Name)
			add(f.Value.First(), known)
			all[known.Meaning] = useOf(f.Value.String(), f.At)
		}
	}
	add(block.Value.First(), contract.TerraformLink().Field("source_kafka_cluster"))
	return all
}

// webAddress is the code of the rule that package validate applies to a value of bootstrap.servers.
const webAddress = "bootstrap-web-address"

// checkMeanings compares the references in a block with the meanings of its fields, except for an unused value.
func (h *hclReader) checkMeanings(d *draft, n *document.Node, table *contract.Field, prefix string, unused *document.Node) {
	for _, f := range n.Fields {
		switch known := table.Field(f.Name); {
		case known == nil || f.Value == unused:
		case known.Meaning != "":
			h.checkMeaning(d, f, prefix+f.Name, known.Meaning)
		case known.Type == "object" && f.Value.First() != nil:
			h.checkMeanings(d, f.Value.First(), known, prefix+f.Name+".", unused)
		}
	}
}

// quotedReference matches a text that is spelled like a reference.
var quotedReference = regexp.MustCompile(`^(?:\$|\$?\(|\{)?(?:var\.\w+|local\.\w+_\w+|each\.(?:key|value)\b[\w.]*|(?:data\.)?confluent_\w+\.[\w-]+\.\w+)[)}]?$`)

// checkMeaning reports a field with this path whose reference is not what it needs.
func (h *hclReader) checkMeaning(d *draft, f document.Field, path string, wanted contract.Meaning) {
	value := f.Value
	if quotedReference.MatchString(value.String()) {
		d.addFindingAt(codes.WrongReference, f.At, path+" has a reference in quotes, which Terraform sends as text", "Remove the quotes.")
		return
	}
	if wanted == contract.RESTAddress && wrongCloudAPI.MatchString(value.String()) {
		d.addFinding(cloudAPIFinding(f.At))
	}
	if misnamed, differs := useOf(value.String(), f.At).contradicts(wanted); differs && (wanted == contract.LinkName || wanted == contract.TopicName) {
		d.addFinding(misnamed)
	}
	if wanted == contract.Brokers {
		value = h.withScheme(value)
	}
	r := h.providerReference(value)
	attributes := contract.TerraformAttributes(r.resourceType)
	if r.scope == nil || attributes == nil {
		return
	}

	switch meaning := r.meaning(); {
	case r.attribute == "":
		d.addFindingAt(codes.WrongReference, f.At, path+" gets the whole object "+r.object()+", but needs "+string(wanted), r.hint(wanted))
	case attributes.Field(r.attribute) == nil && attributes.Type != "some":
		d.addFindingAt(codes.WrongReference, f.At, path+" gets "+r.attribute+", which is no known attribute of "+r.resourceType, r.hint(wanted))
	case meaning == "" || wanted.Accepts(meaning):
	case wanted == contract.Brokers && meaning == contract.RESTAddress:
		d.addFindingAt(webAddress, f.At, path+" is the rest_endpoint of a cluster, not the address of its brokers", "Use the bootstrap_endpoint of that cluster.")
	default:
		d.addFindingAt(codes.WrongReference, f.At, path+" needs "+string(wanted)+", but "+r.object()+"."+r.attribute+" is "+string(meaning), r.hint(wanted))
	}
}

// checkDeclared reports the only reference in a resource to a variable or an object of the provider that the module does
// not declare. If there are more, or the module has no declaration of that kind, some of its files are probably missing.
func (h *hclReader) checkDeclared(d *draft, b *hclsyntax.Block) {
	isReported := slices.ContainsFunc(d.Findings, func(f link.Finding) bool { return f.Code == codes.ClustersMixed })
	if h.scope.root == "" || isReported { // a file that is read without its folder has no root
		return
	}

	declared, undeclared := 0, map[[2]string]link.Offset{}
	hclsyntax.VisitAll(b.Body, func(n hclsyntax.Node) hcl.Diagnostics {
		e, ok := n.(*hclsyntax.ScopeTraversalExpr)
		if !ok {
			return nil
		}
		if m := declarable.FindStringSubmatch(h.source(e)); m != nil && h.scope.declared[m[0]] {
			declared++
		} else if m != nil {
			undeclared[[2]string{m[1], m[2]}] = place(e.Range())
		}
		return nil
	})
	if len(undeclared) != 1 || declared < 2 {
		return
	}

	for name, at := range undeclared {
		kind, label := name[0], name[1]
		twin, isData := strings.CutPrefix(kind, "data.")
		if !isData {
			twin = cmp.Or(valueTwins[kind], "data."+kind)
		}

		detail, labels := "the module does not declare "+text.Clip(kind+"."+label, maxReference), h.scope.labels[kind]
		if h.scope.declared[twin+"."+label] && (kind != "var" || labels != nil) { // the file of variables may be missing
			d.addUnknownName(codes.WrongReference, at, detail, "", twin+"."+label)
		} else if labels != nil {
			d.addUnknownName(codes.WrongReference, at, detail, "Correct the name, or declare it.", spelling.Nearest(label, labels[:min(len(labels), maxHints)]...))
		}
	}
}

// valueTwins has the kinds of named values that people take for each other.
var valueTwins = map[string]string{"var": "local", "local": "var"}

// declarable matches the beginning of a reference to a variable, a local value or an object of the provider, with its kind and its label.
var declarable = regexp.MustCompile(`^(var|local|(?:data\.)?confluent_\w+)\.([\w-]+)`)

// checkCredentials reports the credentials of a cluster that are from two API keys, or from one that is not for Kafka.
func (h *hclReader) checkCredentials(d *draft, block document.Field) {
	f := block.Value.First().Field("credentials")
	id := f.Value.First().Get("key")
	key, secret := h.providerReference(id), h.providerReference(f.Value.First().Get("secret"))
	isReported := slices.ContainsFunc(d.Findings, func(other link.Finding) bool { return other.Offset == f.At })
	if key.resourceType != keyResource || isReported {
		return
	}

	const forKafka = "Use an API key whose managed_resource is the Kafka cluster."
	resource, inKey := h.keyOf(id)
	switch {
	case secret.resourceType == keyResource && key.scope == secret.scope && key.label != secret.label:
		d.addFindingAt(codes.WrongReference, f.At, block.Name+".credentials has the key of "+key.object()+", but the secret of "+secret.object(),
			"Use the id and the secret of one API key.")
	case inKey == nil:
	case hasBlock(resource, "owner") && !hasBlock(resource, "managed_resource"):
		d.addFindingAt(codes.WrongReference, f.At, key.object()+" has no managed_resource, so it is a key for the API of Confluent Cloud and not for a Kafka cluster", forKafka)
	default:
		if managed := inKey.providerReference(inKey.managedID(resource)); cmp.Or(managed.meaning(), contract.ClusterID) != contract.ClusterID {
			d.addFindingAt(codes.WrongReference, f.At, key.object()+" is a key for "+managed.object()+", not for a Kafka cluster", forKafka)
		}
	}
}

// hasBlock reports whether a block has an inner one of a type, which may be dynamic.
func hasBlock(b *hclsyntax.Block, blockType string) bool {
	return slices.ContainsFunc(b.Body.Blocks, func(inner *hclsyntax.Block) bool {
		return inner.Type == blockType || strings.Join(inner.Labels, "") == blockType
	})
}
