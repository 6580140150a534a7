package document

import (
	"iter"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// Kind is the kind of a value.
type Kind uint8

// The kinds. The zero value is NullKind.
const (
	NullKind Kind = iota
	TextKind
	NumberKind
	BoolKind
	MapKind
	ListKind
)

func (k Kind) String() string {
	return [...]string{"null", "a string", "a number", "a boolean", "an object", "a list"}[k]
}

// Node is a value of a YAML, HCL or JSON document. A nil node is a missing value.
type Node struct {
	Kind Kind
	// Text is the value of a text, a number or a boolean, without quotes.
	Text string
	// At is where the value begins in the file.
	At link.Offset
	// Fields are the members of an object, Items the elements of a list.
	Fields []Field
	Items  []*Node
	// End is the index after a JSON value; Cut is set if the text ends or has an error before that.
	End int
	Cut bool
	// Open is set if an expression adds unknown fields or items.
	Open bool
	// bytes is the result of [Node.Weight], once it is known.
	bytes int
	// Seen records how a value that aliases may repeat was read.
	Seen uint8
}

// Field is a member of an object. At is where its name begins.
type Field struct {
	Name  string
	At    link.Offset
	Value *Node
	// merged is set if it comes from another object; a field of the object itself replaces
	// it.
	merged bool
}

// Field returns the last member of that name that has a value. The value is nil if there is
// none.
func (n *Node) Field(name string) Field {
	if n != nil {
		for _, f := range slices.Backward(n.Fields) {
			if f.Name == name && f.Value.Kind != NullKind {
				return f
			}
		}
	}
	return Field{}
}

// Get returns the value of a member of a member, and so on; nil if one is missing.
func (n *Node) Get(path ...string) *Node {
	for _, name := range path {
		n = n.Field(name).Value
	}
	return n
}

// First returns the first element of a list, and any other value itself.
func (n *Node) First() *Node {
	if n == nil || n.Kind != ListKind {
		return n
	}
	if len(n.Items) == 0 {
		return nil
	}
	return n.Items[0]
}

// Scalar reports whether the value is a text, a number or a boolean.
func (n *Node) Scalar() bool {
	return n != nil && (n.Kind == TextKind || n.Kind == NumberKind || n.Kind == BoolKind)
}

// String returns the text of a scalar, and an empty string for any other value.
func (n *Node) String() string {
	if !n.Scalar() {
		return ""
	}
	return n.Text
}

// Place returns the offset of a value, 0 if there is none.
func (n *Node) Place() link.Offset {
	if n == nil {
		return 0
	}
	return n.At
}

// IsTrue reports whether the value is true, as a boolean or a text in any letter case.
func (n *Node) IsTrue() bool { return strings.EqualFold(n.String(), "true") }

// maxRepeated is how many bytes aliases may repeat in a file, with nodeBytes more for each value.
const (
	maxRepeated = 2 << 20
	nodeBytes   = 24
)

// Weight returns the size of a value without aliases, in bytes.
func (n *Node) Weight() int {
	if n.bytes > 0 {
		return n.bytes
	}
	w := nodeBytes + len(n.Text)
	for _, item := range n.Items {
		w = min(w+item.Weight(), maxRepeated+1)
	}
	for _, f := range n.Fields {
		w = min(w+len(f.Name)+f.Value.Weight(), maxRepeated+1)
	}
	n.bytes = w
	return w
}

// Each returns the elements of a list, and any other value itself.
func (n *Node) Each() []*Node {
	switch {
	case n == nil:
		return nil
	case n.Kind == ListKind:
		return n.Items
	}
	return []*Node{n}
}

// Within yields the value and all values in it.
func (n *Node) Within() iter.Seq[*Node] {
	var walk func(n *Node, yield func(*Node) bool) bool
	walk = func(n *Node, yield func(*Node) bool) bool {
		return n == nil || yield(n) && !slices.ContainsFunc(n.Items, func(item *Node) bool { return !walk(item, yield) }) &&
			!slices.ContainsFunc(n.Fields, func(f Field) bool { return !walk(f.Value, yield) })
	}
	return func(yield func(*Node) bool) { walk(n, yield) }
}

// TextNode returns a text.
func TextNode(s string) *Node { return &Node{Kind: TextKind, Text: s} }

// Object returns an object with these members.
func Object(fields ...Field) *Node { return &Node{Kind: MapKind, Fields: fields} }

// Members returns an object with names and their values, which are texts or nodes. Empty ones are left out.
func Members(pairs ...any) *Node {
	n := Object()
	for i := 0; i < len(pairs); i += 2 {
		value, node := pairs[i+1].(*Node)
		if !node {
			value = TextNode(pairs[i+1].(string))
		}
		n.Put(pairs[i].(string), value)
	}
	return n
}

// Member returns a member of an object.
func Member(name string, value *Node) Field { return Field{Name: name, Value: value} }

// Put adds a member, unless there is nothing in it.
func (n *Node) Put(name string, value *Node) {
	if value.Text != "" || len(value.Fields) > 0 || len(value.Items) > 0 {
		n.Fields = append(n.Fields, Member(name, value))
	}
}
