package reader

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// instance is the member of a for_each for which a resource is read.
type instance struct {
	document.Field
	number int
	// resource is the block with the for_each: the resource, or the call of its module.
	resource fileBlock
}

// instancesOf reads a resource once for each member of its for_each or, if it has none, of that of its module's call. It
// returns nothing unless all members are known.
func instancesOf[T any](h *hclReader, b *hclsyntax.Block, read func(*hclReader) T) (list []T) {
	repeated, around := fileBlock{b, h.hclFile}, h.scope
	if b.Body.Attributes["for_each"] == nil && h.scope.caller != nil {
		repeated, around = h.scope.call, h.scope.caller
	}
	each := repeated.Body.Attributes["for_each"]
	if each == nil {
		return nil
	}

	in := &hclReader{h.hclFile, h.scope, &reading{budget: h.budget.forInstances(), at: h.at}}
	for i, member := range (&hclReader{repeated.file, around, in.reading}).members(each.Expr) {
		in.each = &instance{member, i, repeated}
		if !in.budget.use(len(b.Range().SliceBytes(h.src))) {
			break
		}
		list = append(list, read(in))
	}
	if in.budget.spent() {
		h.budget.addLimit(h.at, tooManyInstances)
		return nil
	}
	return list
}

// members returns the keys and values of a map or a set, none if a key is unknown or there are too many.
func (h *hclReader) members(e hclsyntax.Expression) (list []document.Field) {
	if call, ok := e.(*hclsyntax.FunctionCallExpr); ok && call.Name == "toset" && len(call.Args) == 1 {
		e = call.Args[0]
	}
	n := cmp.Or(h.keyed(e), h.expr(e))
	if n.Open {
		return nil
	}
	if len(n.Fields)+len(n.Items) > maxInstances {
		h.budget.addLimit(h.at, tooManyInstances)
		return nil
	}

	list = slices.Clone(n.Fields)
	for _, item := range n.Items {
		if !slices.ContainsFunc(list, func(f document.Field) bool { return f.Name == item.Text }) {
			list = append(list, document.Field{Name: item.Text, At: item.At, Value: item})
		}
	}
	if slices.ContainsFunc(list, func(f document.Field) bool { return f.Name == "" || strings.Contains(f.Name, "${") }) {
		return nil
	}
	return list
}

// keyed returns the value of { for x in LIST : x.name => x }, by which a list becomes a map for for_each. It returns nil
// for any other expression.
func (h *hclReader) keyed(e hclsyntax.Expression) *document.Node {
	loop, ok := e.(*hclsyntax.ForExpr)
	if !ok || loop.CondExpr != nil || loop.Group || hcl.ExprAsKeyword(loop.ValExpr) != loop.ValVar {
		return nil
	}
	key, ok := loop.KeyExpr.(*hclsyntax.ScopeTraversalExpr)
	if !ok || key.Traversal.RootName() != loop.ValVar {
		return nil
	}

	list, keyed := h.expr(loop.CollExpr), document.Object()
	for _, item := range list.Items {
		name := h.part(item, key.Traversal[1:])
		keyed.Fields = append(keyed.Fields, document.Field{Name: name.String(), At: name.Place(), Value: item})
	}
	return keyed
}

// ofInstance returns the value of a reference that begins with each or has it in an index. It returns nil for any other
// expression, and outside the resource of the instance.
func (h *hclReader) ofInstance(e hclsyntax.Expression) *document.Node {
	if h.each == nil || h.each.resource.file != h.hclFile || !h.each.resource.Range().ContainsOffset(e.Range().Start.Byte) {
		return nil
	}
	if plain, ok := e.(*hclsyntax.ScopeTraversalExpr); ok && plain.Traversal.RootName() != "each" {
		return nil
	}

	steps, text := h.steps(e)
	switch {
	case len(steps) < 2:
		return nil
	case steps.RootName() == "each" && stepName(steps[1]) == "key":
		return &document.Node{Kind: document.TextKind, Text: h.each.Name, At: h.each.At}
	case steps.RootName() == "each":
		n := h.part(h.each.Value, steps[2:])
		if n == nil || !h.budget.use(n.Weight()) {
			return nil
		}
		return n
	}

	reference := &hclsyntax.ScopeTraversalExpr{Traversal: steps, SrcRange: e.Range()}
	if n := h.local(reference); n != nil {
		return n
	}
	n := h.placeholder(reference)
	n.Text = "${" + text + "}"
	return n
}

// steps returns the steps and the text of a reference with the values of its indexes, nil if one is unknown.
func (h *hclReader) steps(e hclsyntax.Expression) (steps hcl.Traversal, text string) {
	switch v := e.(type) {
	case *hclsyntax.ScopeTraversalExpr:
		return v.Traversal, h.source(v)
	case *hclsyntax.RelativeTraversalExpr:
		if steps, text = h.steps(v.Source); steps != nil {
			return slices.Concat(steps, v.Traversal), text + strings.TrimPrefix(h.source(v), h.source(v.Source))
		}
	case *hclsyntax.IndexExpr:
		if steps, text = h.steps(v.Collection); steps == nil {
			break
		}
		if key := h.expr(v.Key); key.Kind == document.TextKind && !strings.Contains(key.Text, "${") {
			return append(slices.Clip(steps), hcl.TraverseAttr{Name: key.Text}), text + "[" + strconv.Quote(key.Text) + "]"
		}
	}
	return nil, ""
}

// hasCondition reports whether a condition decides which members the for_each of a resource has.
func (h *hclReader) hasCondition(b *hclsyntax.Block) bool {
	each := b.Body.Attributes["for_each"]
	if each == nil {
		return false
	}

	e := each.Expr
	for range maxLocals {
		switch v := e.(type) {
		case *hclsyntax.ConditionalExpr:
			return true
		case *hclsyntax.ForExpr:
			return v.CondExpr != nil
		case *hclsyntax.ParenthesesExpr:
			e = v.Expression
		case *hclsyntax.FunctionCallExpr:
			if len(v.Args) != 1 {
				return false
			}
			e = v.Args[0]
		case *hclsyntax.ScopeTraversalExpr:
			if len(v.Traversal) != 2 {
				return false
			}
			found, _ := h.lookUp(v.Traversal.RootName(), stepName(v.Traversal[1]))
			e = found.expr
		default:
			return false
		}
	}
	return false
}
