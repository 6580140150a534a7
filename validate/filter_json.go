package validate

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"strings"
)

// node is a JSON value, with its name if it is a member of an object.
type node struct {
	name string
	kind jsontext.Kind
	// text is the text of a string, inner the content of an object or an array.
	text  string
	inner []node
}

// errShape says that the JSON text is not an object.
var errShape = errors.New("not an object")

// readObject reads a text that must be one JSON object.
func readObject(v string) (node, error) {
	r := nodeReader{text: v, tokens: jsontext.NewDecoder(bytes.NewBufferString(v), jsontext.AllowDuplicateNames(true))}
	value, err := r.node()
	if err != nil {
		return node{}, err
	}
	if _, err := r.tokens.ReadToken(); value.kind != '{' || !errors.Is(err, io.EOF) {
		return node{}, errShape
	}
	return value, nil
}

// nodeReader reads the tokens of a text. Its strings are parts of that text, unless they have escapes.
type nodeReader struct {
	text   string
	tokens *jsontext.Decoder
}

// usualMembers is enough for an entry of a topic filter or a group filter.
const usualMembers = 4

func (r *nodeReader) node() (n node, err error) {
	before := r.tokens.InputOffset()
	token, err := r.tokens.ReadToken()
	if err != nil {
		return n, err
	}
	n.kind = token.Kind()

	// Only whitespace, a comma or a colon can stand before the quotes of a string.
	if written := r.text[before:r.tokens.InputOffset()]; n.kind == '"' && strings.IndexByte(written, '\\') < 0 {
		n.text = written[strings.IndexByte(written, '"')+1 : len(written)-1]
		return n, nil
	}
	n.text = token.String()

	switch n.kind {
	case '{':
		n.inner, err = r.members()
	case '[':
		n.inner, err = r.elements()
	}
	return n, err
}

// members reads the rest of an object.
func (r *nodeReader) members() (list []node, err error) {
	for r.tokens.PeekKind() != '}' {
		name, err := r.node()
		if err != nil {
			return nil, err
		}
		value, err := r.node()
		if err != nil {
			return nil, err
		}

		if list == nil {
			list = make([]node, 0, usualMembers)
		}
		value.name = name.text
		list = append(list, value)
	}
	_, err = r.tokens.ReadToken()
	return list, err
}

// elements reads the rest of an array.
func (r *nodeReader) elements() (list []node, err error) {
	for r.tokens.PeekKind() != ']' {
		value, err := r.node()
		if err != nil {
			return nil, err
		}
		list = append(list, value)
	}
	_, err = r.tokens.ReadToken()
	return list, err
}
