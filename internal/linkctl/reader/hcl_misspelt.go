package reader

import (
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file reports types of resources and references that Terraform can't resolve.

// misspeltType returns an operation with only a finding, for a resource that has the blocks of a link or a mirror topic but
// another type.
func misspeltType(b *hclsyntax.Block) []Operation {
	resourceType, meant := b.Labels[0], linkResource
	switch {
	case !strings.HasPrefix(resourceType, "confl") || resourceType == linkResource || resourceType == mirrorResource:
		return nil
	case hasBlock(b, "source_kafka_topic") && hasBlock(b, "cluster_link"):
		meant = mirrorResource
	case b.Body.Attributes["link_name"] == nil || !hasBlock(b, "source_kafka_cluster") && !hasBlock(b, "remote_kafka_cluster"):
		return nil
	}

	d, o := newDraft(), newOperation("", place(b.TypeRange))
	d.addUnknownName(codes.UnknownField, place(b.LabelRanges[0]), "the provider has no resource "+fieldName(resourceType), "", meant)
	o.Findings, o.context.Declared = d.Findings, true
	return []Operation{*o}
}

// wrongRoots has the first words of references that people write for the right ones.
var wrongRoots = map[string]string{"vars": "var", "variable": "var", "variables": "var", "locals": "local", "modules": "module"}

// checkRoots reports the references in a block that begin with nothing that Terraform knows. Iterators are the variables
// of the dynamic blocks around it.
func (d *draft) checkRoots(b *hclsyntax.Body, iterators []string) {
	for name, a := range b.Attributes {
		if name == "provider" || name == "iterator" {
			continue
		}
		for _, t := range hclsyntax.Variables(a.Expr) {
			d.checkRoot(t, iterators)
		}
	}

	for _, inner := range b.Blocks {
		names := slices.Concat(iterators, inner.Labels)
		if a := inner.Body.Attributes["iterator"]; a != nil {
			names = append(names, hcl.ExprAsKeyword(a.Expr))
		}
		if !slices.Contains([]string{"lifecycle", "provisioner", "connection"}, inner.Type) { // they have keywords
			d.checkRoots(inner.Body, names)
		}
	}
}

func (d *draft) checkRoot(t hcl.Traversal, iterators []string) {
	switch root, at := t.RootName(), place(t.SourceRange()); {
	case slices.Contains(iterators, root):
	case len(t) == 1:
		d.addFindingAt(codes.WrongReference, at, "a word without quotes is no text, and refers to nothing", "Put it in quotes, or put var. before the name of a variable.")
	case wrongRoots[root] != "":
		d.addUnknownName(codes.WrongReference, at, "no reference begins with "+root, "", wrongRoots[root])
	}
}

// checkLinkName reports a mirror topic that depends on a link, or has the label of one, but names a link that the module
// does not create.
func (h *hclReader) checkLinkName(d *draft, b *hclsyntax.Block, name string, at link.Offset, links *moduleLinks) {
	if links.named[name] != nil || !kafkaname.IsPlain(name) || name == "" {
		return
	}

	resources := []string{linkResource + "." + name}
	if a := b.Body.Attributes["depends_on"]; a != nil {
		resources = append(resources, h.references(a.Expr)...)
	}
	for _, resource := range resources {
		if created := links.nameOf(links.values["${"+resource+".link_name}"]); created != "" && kafkaname.IsPlain(created) && spelling.Nearest(name, created) == "" {
			d.addFindingAt(codes.WrongReference, at, "the module creates no link "+shorten(name)+": the link_name of "+shorten(resource)+" is "+shorten(created),
				"Use the attribute link_name of that resource.")
			return
		}
	}
}
