package reader

import (
	"bytes"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// embeddedIn reads the links that blocks have in other formats: resources of Kubernetes as texts or objects, and scripts
// that are written to files or run on other computers.
func (h *hclReader) embeddedIn(f *found, blocks ...*hclsyntax.Block) {
	for _, b := range blocks {
		if !mayEmbed(b.Range().SliceBytes(h.src)) {
			continue
		}
		for _, e := range h.embeddedExpressions(b.Body) {
			in := &hclReader{h.hclFile, h.scope, &reading{budget: h.budget}}
			if object, ok := e.(*hclsyntax.ObjectConsExpr); ok {
				in.manifest(f, object)
			} else {
				in.embeddedText(f, in.command(e))
			}
		}
	}
}

// mayEmbed reports whether a part of a Terraform file seems to have a link in another format.
func mayEmbed(text []byte) bool {
	return bytes.Contains(text, []byte("ClusterLink")) && resourceKind.Match(text) || mentionsCreate(text)
}

// embeddedExpressions returns the outermost texts and objects of a block that seem to be links, in order. It skips
// descriptions, and the provisioners with a command, which are for [hclReader.execs].
func (h *hclReader) embeddedExpressions(b *hclsyntax.Body) (list []hclsyntax.Expression) {
	for _, a := range b.Attributes {
		if a.Name == "description" {
			continue
		}

		var last hcl.Range
		hclsyntax.VisitAll(a.Expr, func(n hclsyntax.Node) hcl.Diagnostics {
			if e, ok := n.(hclsyntax.Expression); ok && !last.ContainsOffset(e.Range().Start.Byte) && h.isEmbedded(e) {
				list, last = append(list, e), e.Range()
			}
			return nil
		})
	}
	for _, inner := range b.Blocks {
		if inner.Type != "provisioner" || inner.Body.Attributes["command"] == nil {
			list = append(list, h.embeddedExpressions(inner.Body)...)
		}
	}
	slices.SortFunc(list, func(a, b hclsyntax.Expression) int { return a.Range().Start.Byte - b.Range().Start.Byte })
	return list
}

// isEmbedded reports whether an expression is a ClusterLink resource, or a text with a link and without conditions and loops.
func (h *hclReader) isEmbedded(e hclsyntax.Expression) bool {
	switch v := e.(type) {
	case *hclsyntax.TemplateExpr:
		text := v.Range().SliceBytes(h.src)
		return mayEmbed(text) && !bytes.Contains(text, []byte("%{"))
	case *hclsyntax.ObjectConsExpr:
		has := func(name, value string) bool {
			return slices.ContainsFunc(v.Items, func(item hclsyntax.ObjectConsItem) bool {
				key := item.KeyExpr.Range().SliceBytes(h.src)
				return string(bytes.Trim(key, `"`)) == name && (value == "" || h.source(item.ValueExpr) == value)
			})
		}
		return has("kind", `"ClusterLink"`) && has("spec", "")
	}
	return false
}

// embeddedText reads a text as a script or as YAML. What is done with a script is unknown, so its links are excerpts.
func (h *hclReader) embeddedText(f *found, text *document.Fragment) {
	f.turn(text.From)
	s, first := newScript(f), len(f.items)
	if !creates(text.Text) {
		s.probableDocuments(text)
		return
	}

	s.read(text, 0, false)
	for i := first; i < len(f.items); i++ {
		f.items[i].context.Excerpt = true
	}
}

// manifest reads a ClusterLink resource that is an object of Terraform.
func (h *hclReader) manifest(f *found, e *hclsyntax.ObjectConsExpr) {
	n := h.expr(e)
	relocateNodes(n, h.borrowed.inOwnFile)

	first := len(f.items)
	newScript(f).readLinks(&manifests{links: []manifest{{Node: n}}})
	if len(f.items) > first && h.unknown != nil { // an expression may stand for whole blocks
		f.items[first].context.Excerpt = true
	}
	if len(f.items) > first && hidesMembers(n.Get("spec")) {
		f.items[first].addFinding(unreadFinding("an expression adds to the resource, so a part of the configuration is unknown", n.At))
	}
}

// hidesMembers reports whether the spec of a ClusterLink has unknown configs, or an object with unknown members.
func hidesMembers(spec *document.Node) bool {
	configs := spec.Get("configs")
	for n := range spec.Within() {
		if n.Open && (n.Kind == document.MapKind || n == configs) {
			return true
		}
	}
	return false
}
