package reader

import (
	"cmp"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// scope is a module with the values of its variables: a root module, or one call of a module.
type scope struct {
	*module
	// values are the arguments of the call, or for a root module its inputs.
	values map[string]value
	// called is set for a call, in which a variable without a value has its default.
	called bool
	// optional is set if the call, or one that leads to it, may not exist.
	optional bool
	// number tells the calls of one module apart.
	number int
	// call is the block of the call, and caller the scope around it. Both are set only if called is.
	call   fileBlock
	caller *scope
	// root is the [Context.Module].
	root string
	// changedBy is the path of a file that may remove or replace the call, or one that leads to it.
	changedBy string
	// notApplied is the [Context.NotApplied] of the root module.
	notApplied string
}

// unbound returns the scope without the values of its variables.
func (s *scope) unbound() *scope {
	return &scope{module: s.module, optional: s.optional, number: s.number, root: s.root, changedBy: s.changedBy}
}

// value is an expression with the file and the scope that it stands in. In a file in JSON, it is a node instead.
type value struct {
	file  *hclFile
	scope *scope
	expr  hclsyntax.Expression
	node  *document.Node
}

// maxLocals is the greatest length of a chain of local values that refer to each other.
const maxLocals = 20

// lookUp returns what local.NAME or var.NAME stands for. It is not certain if it is the default of a variable that
// may get another value.
func (h *hclReader) lookUp(kind, name string) (v value, certain bool) {
	if caller := h.scope.caller; kind == "var" && caller != nil && caller.overrides.changes(argumentOf(h.scope.call.Block, name)) {
		return value{}, false
	}

	isOverridden := h.scope.overrides.changes(kind + "." + name)
	if kind == "local" && !isOverridden {
		file := h.hclFile
		if file.locals[name] == nil {
			file = cmp.Or(h.scope.locals[name], file)
		}
		return value{file: file, scope: h.scope, expr: file.locals[name]}, true
	}

	declared, isDeclared := h.scope.variables[name]
	if kind != "var" {
		return value{}, false
	}
	if given, isGiven := h.scope.values[name]; isGiven && (!isDeclared || declared.Body.Attributes["sensitive"] == nil) {
		given.scope = cmp.Or(given.scope, h.scope.unbound())
		return given, true
	} else if isGiven || isOverridden || !isDeclared || declared.Body.Attributes["default"] == nil {
		return value{}, false
	}
	return value{file: declared.file, scope: h.scope, expr: declared.Body.Attributes["default"].Expr}, h.scope.called
}

// evaluate returns a value, nil if there is none or the budget is used up.
func (h *hclReader) evaluate(v value) *document.Node {
	switch {
	case v.node != nil && h.budget.use(v.node.Weight()):
		return copyNode(v.node)
	case v.expr == nil && v.node == nil:
		return nil
	case v.node != nil, h.budget.locals == maxLocals, !h.budget.use(len(v.expr.Range().SliceBytes(v.file.src))):
		h.budget.addLimit(h.at, "a value was not read: it is behind more than 20 references, or the values of the file exceed 1 MiB")
		return nil
	}

	h.budget.locals++
	defer func() { h.budget.locals-- }()
	bare := len(h.bare)
	n := (&hclReader{v.file, v.scope, h.reading}).expr(v.expr)
	if v.file != h.hclFile {
		h.bare = h.bare[:bare] // they are offsets in the other file
	}
	return n
}

func copyNode(n *document.Node) *document.Node {
	c := &document.Node{Kind: n.Kind, Text: n.Text, At: n.At}
	for _, item := range n.Items {
		c.Items = append(c.Items, copyNode(item))
	}
	for _, f := range n.Fields {
		c.Fields = append(c.Fields, document.Field{Name: f.Name, At: f.At, Value: copyNode(f.Value)})
	}
	return c
}

// local returns the value of local.NAME or var.NAME, of a part of it, or of the id of a cluster's data source; nil if it
// is unknown. The default of a variable that may get another value counts only if it is an object, and then it may have
// more members.
func (h *hclReader) local(e hclsyntax.Expression) *document.Node {
	t, ok := e.(*hclsyntax.ScopeTraversalExpr)
	if !ok || len(t.Traversal) < 2 {
		return nil
	}

	v, certain := h.lookUp(t.Traversal.RootName(), stepName(t.Traversal[1]))
	steps := t.Traversal[2:]
	if id, found := h.idOfDataSource(t.Traversal); found {
		v, certain, steps = id, true, nil
	}
	n := h.evaluate(v)
	for _, step := range steps {
		n = n.Get(stepName(step))
	}

	switch {
	case n == nil:
		return nil
	case t.Traversal.RootName() == "data" && (!n.Scalar() || n.Text == "" || strings.Contains(n.Text, "${")):
		return nil // the reference is as good a name as another expression
	case !certain && (n.Kind != document.MapKind || len(n.Fields) == 0):
		return nil
	case !certain:
		n.Open = true
	case t.Traversal.RootName() == "var" && (n.Kind == document.NullKind || (n.Scalar() && n.Text == "")):
		return nil // it stands for a default, or for a value that is passed when Terraform runs
	}
	h.addSecrets(e, n)
	if v.file != h.hclFile {
		h.borrowed.borrow(n, v.file.name, place(e.Range()))
	}
	return n
}

// addSecrets records the texts in the value of a reference, if its name suggests a secret.
func (h *hclReader) addSecrets(reference hclsyntax.Expression, n *document.Node) {
	if name := h.source(reference); secretName.MatchString(name) {
		for part := range n.Within() {
			h.budget.addSecret(name, &document.Fragment{Text: []byte(part.Text), From: part.At})
		}
	}
}

// stepName returns the member that a step of a reference selects, empty if it selects none.
func stepName(step hcl.Traverser) string {
	switch s := step.(type) {
	case hcl.TraverseAttr:
		return s.Name
	case hcl.TraverseIndex:
		if s.Key.Type().FriendlyName() == "string" {
			return s.Key.AsString()
		}
	}
	return ""
}

// truth returns the value of a condition that is a boolean, its negation, or a comparison of two known texts.
func (h *hclReader) truth(e hclsyntax.Expression) (holds, known bool) {
	switch v := e.(type) {
	case *hclsyntax.ParenthesesExpr:
		return h.truth(v.Expression)
	case *hclsyntax.UnaryOpExpr:
		holds, known = h.truth(v.Val)
		return !holds, known && v.Op == hclsyntax.OpLogicalNot
	case *hclsyntax.BinaryOpExpr:
		if v.Op != hclsyntax.OpEqual && v.Op != hclsyntax.OpNotEqual {
			return false, false
		}
		a, b := h.expr(v.LHS), h.expr(v.RHS)
		known = a.Kind == b.Kind && a.Scalar() && !strings.Contains(a.Text+b.Text, "${")
		return (a.Text == b.Text) == (v.Op == hclsyntax.OpEqual), known
	}

	n := h.expr(e)
	return n.IsTrue(), n.Kind == document.BoolKind
}

// isCreated reports whether a resource or a call of a module has no count, or one that is known to be above 0.
func (h *hclReader) isCreated(b *hclsyntax.Block) bool {
	if each := b.Body.Attributes["for_each"]; each != nil {
		_, conditional := each.Expr.(*hclsyntax.ConditionalExpr)
		return !conditional
	}
	count := b.Body.Attributes["count"]
	if count == nil {
		return true
	}

	n := h.expr(count.Expr)
	return n.Kind == document.NumberKind && n.Text != "0"
}
