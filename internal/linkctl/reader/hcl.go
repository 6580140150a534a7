package reader

import (
	"bytes"
	"cmp"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// hclFile is a parsed file of Terraform.
type hclFile struct {
	// name is its path in the folder.
	name string
	src  []byte
	top  *hclsyntax.Body
	// locals are the local values that it defines.
	locals map[string]hclsyntax.Expression
}

// hclReader converts the HCL of a file to nodes. A value that is unknown becomes a placeholder, "${…}" around
// its source text.
type hclReader struct {
	*hclFile
	// scope has the values of the variables.
	scope *scope
	*reading
}

// reading is the state of reading one resource, whose values may be in several files.
type reading struct {
	budget   *budget
	borrowed borrowed
	// at is the offset of the resource.
	at link.Offset
	// bare has the offsets of keys that contain dots but have no quotes.
	bare []link.Offset
	// unknown has the expression of each unknown value. The scope of an argument is that of the caller.
	unknown map[*document.Node]value
	// each is nil unless the resource is read for one member of its for_each.
	each *instance
}

// parseHCL parses a file. If that fails, the finding has the reason.
func parseHCL(name string, data []byte) (*hclFile, link.Finding) {
	if excess := checkHCLBounds(data); excess != nil {
		return nil, *excess
	}
	file, diags := hclsyntax.ParseConfig(data, "", hcl.InitialPos)
	for _, diag := range diags {
		if diag.Severity != hcl.DiagError {
			continue
		}
		f := link.Finding{Code: codes.MalformedTerraform, Offset: link.OffsetAt(0), Detail: strings.ToLower(diag.Summary[:1]) + diag.Summary[1:]}
		if diag.Subject != nil {
			f.Offset = link.OffsetAt(min(diag.Subject.Start.Byte, len(data)))
		}
		return nil, f
	}

	h := &hclFile{name: name, src: data, locals: map[string]hclsyntax.Expression{}}
	h.top = file.Body.(*hclsyntax.Body) // the type that the parser promises
	for _, b := range h.blocks("locals") {
		for name, a := range b.Body.Attributes {
			h.locals[name] = a.Expr
		}
	}
	return h, link.Finding{}
}

func (h *hclFile) blocks(kind string) (list []*hclsyntax.Block) {
	for _, b := range h.top.Blocks {
		if b.Type == kind {
			list = append(list, b)
		}
	}
	return list
}

func (h *hclFile) resources(kind string) (list []*hclsyntax.Block) {
	for _, b := range h.blocks("resource") {
		if len(b.Labels) == 2 && (kind == "" || kind == b.Labels[0]) {
			list = append(list, b)
		}
	}
	return list
}

func place(r hcl.Range) link.Offset { return link.OffsetAt(r.Start.Byte) }

func (h *hclReader) body(b *hclsyntax.Body, at hcl.Range) *document.Node {
	n := &document.Node{Kind: document.MapKind, At: place(at)}
	for _, a := range b.Attributes {
		n.Fields = append(n.Fields, document.Field{Name: a.Name, At: place(a.NameRange), Value: h.expr(a.Expr)})
	}
	for _, inner := range b.Blocks {
		name, content := inner.Type, inner.Body
		if name == "dynamic" && len(inner.Labels) == 1 {
			// A dynamic block: its content is the same for each copy.
			name, content = inner.Labels[0], &hclsyntax.Body{}
			if i := slices.IndexFunc(inner.Body.Blocks, func(b *hclsyntax.Block) bool { return b.Type == "content" }); i >= 0 {
				content = inner.Body.Blocks[i].Body
			}
		}
		n.Fields = append(n.Fields, document.Field{Name: name, At: place(inner.TypeRange), Value: h.body(content, inner.TypeRange)})
	}
	slices.SortFunc(n.Fields, func(a, b document.Field) int { return cmp.Compare(a.At, b.At) })
	return n
}

func (h *hclReader) source(e hclsyntax.Expression) string {
	text := e.Range().SliceBytes(h.src)
	if bytes.Contains(text, []byte("\n")) {
		return strings.Join(strings.Fields(string(text)), " ")
	}
	return strings.TrimSpace(string(text))
}

func (h *hclReader) placeholder(e hclsyntax.Expression) *document.Node {
	reference := dollar{"${" + h.source(e) + "}", place(e.Range()), fromTerraform}
	if h.each != nil { // it may have another value in each instance
		reference.text = strings.ReplaceAll(reference.text, "each.", "each."+strconv.Itoa(h.each.number)+".")
	}
	h.budget.dollars.add(reference)

	n := &document.Node{Kind: document.TextKind, Text: reference.text, At: reference.at, Open: true}
	if h.unknown == nil {
		h.unknown = map[*document.Node]value{}
	}
	h.unknown[n] = value{file: h.hclFile, scope: h.scope, expr: e}
	return n
}

func (h *hclReader) expr(e hclsyntax.Expression) *document.Node {
	if n := h.ofInstance(e); n != nil {
		h.addSecrets(e, n)
		return n
	}

	at := place(e.Range())
	switch v := e.(type) {
	case *hclsyntax.ParenthesesExpr:
		return h.expr(v.Expression)
	case *hclsyntax.LiteralValueExpr:
		return h.literal(v, at)
	case *hclsyntax.TemplateExpr:
		return &document.Node{Kind: document.TextKind, Text: h.command(v).String(), At: at}
	case *hclsyntax.TemplateWrapExpr:
		n := h.expr(v.Wrapped)
		if n.At < firstStandIn {
			n.At = at
		}
		return n
	case *hclsyntax.ConditionalExpr:
		if holds, known := h.truth(v.Condition); known && holds {
			return h.expr(v.TrueResult)
		} else if known {
			return h.expr(v.FalseResult)
		}
	case *hclsyntax.TupleConsExpr:
		n := &document.Node{Kind: document.ListKind, At: at}
		for _, item := range v.Exprs {
			n.Items = append(n.Items, h.expr(item))
		}
		return n
	case *hclsyntax.ObjectConsExpr:
		n := &document.Node{Kind: document.MapKind, At: at}
		for _, item := range v.Items {
			n.Fields = append(n.Fields, document.Field{Name: h.key(item.KeyExpr), At: place(item.KeyExpr.Range()), Value: h.expr(item.ValueExpr)})
		}
		return n
	case *hclsyntax.FunctionCallExpr:
		return h.call(v)
	case *hclsyntax.ScopeTraversalExpr:
		if n := h.local(v); n != nil {
			return n
		}
	case *hclsyntax.UnaryOpExpr:
		if number, ok := v.Val.(*hclsyntax.LiteralValueExpr); ok && v.Op == hclsyntax.OpNegate {
			n := h.literal(number, at)
			n.Text = "-" + n.Text
			return n
		}
	}
	return h.placeholder(e)
}

func (h *hclReader) literal(v *hclsyntax.LiteralValueExpr, at link.Offset) *document.Node {
	if v.Val.IsNull() {
		return &document.Node{At: at}
	}
	switch v.Val.Type().FriendlyName() {
	case "string":
		return &document.Node{Kind: document.TextKind, Text: v.Val.AsString(), At: at}
	case "bool":
		return &document.Node{Kind: document.BoolKind, Text: h.source(v), At: at}
	}
	return &document.Node{Kind: document.NumberKind, Text: decimal(h.source(v)), At: at}
}

// decimal returns a number as Terraform writes it in a string: without an exponent, unless that would be very long.
func decimal(number string) string {
	const bits = 512 // the precision of Terraform
	if len(number) > maxHCLNumber {
		return number
	}
	f, _, err := big.ParseFloat(number, 10, bits, big.ToNearestEven)
	if err != nil || max(f.MantExp(nil), -f.MantExp(nil)) >= maxHCLNumber {
		return number
	}
	return f.Text('f', -1)
}

// key returns the name of a member. Without quotes, a word with dots could also be a reference, so the language
// rejects it (hclsyntax, ObjectConsKeyExpr.Value: "Ambiguous attribute key").
func (h *hclReader) key(e hclsyntax.Expression) string {
	k, ok := e.(*hclsyntax.ObjectConsKeyExpr)
	if !ok {
		return h.expr(e).String()
	}
	if word := hcl.ExprAsKeyword(k.Wrapped); word != "" && !k.ForceNonLiteral {
		return word
	}
	if _, bare := k.Wrapped.(*hclsyntax.ScopeTraversalExpr); bare && !k.ForceNonLiteral {
		h.bare = append(h.bare, place(k.Range()))
		return h.source(k.Wrapped)
	}
	return h.expr(k.Wrapped).String()
}

// textFunctions are functions with one argument that often occur in settings.
var textFunctions = map[string]func(string) string{
	"trimspace": strings.TrimSpace,
	"chomp":     func(s string) string { return strings.TrimRight(s, "\r\n") },
	"tostring":  strings.Clone, "sensitive": strings.Clone, "nonsensitive": strings.Clone,
}

// merge returns the members of all arguments, except those that a later argument replaces.
func (h *hclReader) merge(v *hclsyntax.FunctionCallExpr) *document.Node {
	n := &document.Node{Kind: document.MapKind, At: place(v.Range()), Open: v.ExpandFinal}
	parts := make([]*document.Node, len(v.Args))
	last := map[string]int{}
	for i, arg := range v.Args {
		parts[i] = h.expr(arg)
		n.Open = n.Open || parts[i].Open || parts[i].Kind != document.MapKind
		for _, f := range parts[i].Fields {
			last[f.Name] = i
		}
	}

	for i, part := range parts {
		for _, f := range part.Fields {
			if last[f.Name] == i {
				n.Fields = append(n.Fields, f)
			}
		}
	}
	return n
}

// filterParts matches the members of filters whose values are lists or objects.
var filterParts = regexp.MustCompile(`^(?:(?:topic|group|acl)Filters|(?:resource|access)Filter|topicTypes|clusterLinkIds)$`)

// hidesFilters reports whether an expression stands for a list of filters, an entry, or a list or an object in an entry.
func hidesFilters(f document.Field) bool {
	isUnknown := func(entry *document.Node) bool { return entry.Open || slices.ContainsFunc(entry.Fields, hidesFilters) }
	return filterParts.MatchString(f.Name) && (f.Value.Open || strings.HasSuffix(f.Name, "Filters") && slices.ContainsFunc(f.Value.Items, isUnknown))
}

func (h *hclReader) call(v *hclsyntax.FunctionCallExpr) *document.Node {
	at := place(v.Range())
	if v.Name == "merge" {
		return h.merge(v)
	}
	change := textFunctions[v.Name]
	if len(v.Args) != 1 || v.ExpandFinal || change == nil && v.Name != "jsonencode" && v.Name != "tomap" {
		return h.placeholder(v)
	}
	arg := h.expr(v.Args[0])
	switch {
	case arg.Open:
	case change != nil && arg.Scalar():
		return &document.Node{Kind: document.TextKind, Text: change(arg.Text), At: at}
	case v.Name == "jsonencode":
		if text := h.budget.json(arg, true); text != nil {
			n := &document.Node{Kind: document.TextKind, Text: text.String(), At: at}
			if slices.ContainsFunc(arg.Fields, hidesFilters) {
				n = h.placeholder(v)
			}
			h.budget.dollars.addEncoded(n.Text, v.Range().SliceBytes(h.src))
			return n
		}
		h.budget.addLimit(h.at, "the results of jsonencode exceed 4 MiB, so some were not read")
	case v.Name == "tomap" && arg.Kind == document.MapKind:
		return arg
	}
	return h.placeholder(v)
}
