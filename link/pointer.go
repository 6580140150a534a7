package link

import (
	"encoding/json/jsontext"
	"iter"
	"strconv"
	"strings"
)

// Pointer is a JSON pointer (RFC 6901) into a document as it was sent. The empty
// Pointer means the whole document. Every place has one spelling, so pointers can be
// compared with ==.
type Pointer string

// Append returns the pointer to member name of the object that p points at.
func (p Pointer) Append(name string) Pointer {
	if strings.ContainsAny(name, "~/") {
		name = strings.ReplaceAll(name, "~", "~0")
		name = strings.ReplaceAll(name, "/", "~1")
	}
	return p + "/" + Pointer(name)
}

// Index returns the pointer to element i of the array that p points at.
func (p Pointer) Index(i int) Pointer { return p + "/" + Pointer(strconv.Itoa(i)) }

// Valid reports whether p follows the grammar of RFC 6901.
func (p Pointer) Valid() bool { return jsontext.Pointer(p).IsValid() }

// Parent returns the pointer to the object or array that has the value p points at. It
// is empty for the empty Pointer.
func (p Pointer) Parent() Pointer { return Pointer(jsontext.Pointer(p).Parent()) }

// public is p with "[redacted]" in place of each name that may be a secret: in a
// malformed document a value can be in the place of a name. It has at most 32 steps.
func (p Pointer) public() (shown Pointer) {
	steps := 0
	for name := range p.Tokens() {
		if steps++; steps > 32 {
			break
		}
		if Secretive(strings.ReplaceAll(name, "/", ".")) { // in names a slash is not a sign of base64
			name = redacted
		}
		shown = shown.Append(name)
	}
	return shown
}

// Tokens iterates over the unescaped reference tokens, outermost first.
func (p Pointer) Tokens() iter.Seq[string] { return jsontext.Pointer(p).Tokens() }
