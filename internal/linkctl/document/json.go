package document

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// ParseJSON reads the JSON values of a text, at least one. The decoder limits their depth. If there is an error,
// the last value is incomplete: it has the parts before the error.
func ParseJSON(data []byte) (values []*Node, err error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowDuplicateNames(true))
	for {
		n, err := readNode(d, data)
		values = append(values, n)
		if err != nil || len(bytes.TrimLeft(data[n.End:], " \t\r\n")) == 0 {
			return values, err
		}
	}
}

var scalars = map[jsontext.Kind]Kind{'"': TextKind, '0': NumberKind, 't': BoolKind, 'f': BoolKind}

func readNode(d *jsontext.Decoder, data []byte) (*Node, error) {
	next := func() link.Offset {
		return link.OffsetAt(len(data) - len(bytes.TrimLeft(data[d.InputOffset():], " \t\r\n,:")))
	}
	n := &Node{At: next(), Cut: true, End: len(data)}
	t, err := d.ReadToken()
	if err != nil {
		return n, err
	}
	switch t.Kind() {
	case '{':
		n.Kind = MapKind
	case '[':
		n.Kind = ListKind
	default:
		n.Text, n.Kind, n.Cut, n.End = t.String(), scalars[t.Kind()], false, int(d.InputOffset())
		return n, nil
	}
	for d.PeekKind() != '}' && d.PeekKind() != ']' {
		f := Field{At: next()}
		if n.Kind == MapKind {
			name, err := d.ReadToken()
			if err != nil {
				return n, err
			}
			f.Name = name.String()
		}
		if f.Value, err = readNode(d, data); n.Kind == MapKind {
			n.Fields = append(n.Fields, f)
		} else {
			n.Items = append(n.Items, f.Value)
		}
		if err != nil {
			return n, err
		}
	}
	if _, err = d.ReadToken(); err == nil {
		n.Cut, n.End = false, int(d.InputOffset())
	}
	return n, err
}

// escapesOfHTML are the escapes that Terraform uses in JSON.
var escapesOfHTML = strings.NewReplacer("<", `\u003c`, ">", `\u003e`, "&", `\u0026`, "\u2028", `\u2028`, "\u2029", `\u2029`)

// AppendJSON adds a value as JSON; with sorted, in the form of Terraform's jsonencode. The depth of values was limited when they were read.
func (t *Fragment) AppendJSON(n *Node, sorted bool) {
	quoted := func(s string) string {
		text, _ := jsontext.AppendQuote(nil, s) // replaces bytes that are not UTF-8
		if sorted {
			return escapesOfHTML.Replace(string(text))
		}
		return string(text)
	}
	switch n.Kind {
	case NullKind:
		t.Write("null", n.At)
	case ListKind:
		t.Write("[", n.At)
		for i, item := range n.Items {
			if i > 0 {
				t.Write(",", item.At)
			}
			t.AppendJSON(item, sorted)
		}
		t.Write("]", n.At)
	case MapKind:
		fields := slices.Clone(n.Fields)
		if sorted {
			slices.SortStableFunc(fields, func(a, b Field) int { return strings.Compare(a.Name, b.Name) })
		}
		t.Write("{", n.At)
		for i, f := range fields {
			if i > 0 {
				t.Write(",", f.At)
			}
			t.Write(quoted(f.Name)+":", f.At)
			t.AppendJSON(f.Value, sorted)
		}
		t.Write("}", n.At)
	default:
		if n.Kind != TextKind && jsontext.Value(n.Text).IsValid() {
			t.Write(n.Text, n.At)
		} else {
			t.Write(quoted(n.Text), n.At)
		}
	}
}
