package document

import (
	"bytes"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// Fragment is a text without its quotes and escapes, with the offset of each byte in the
// file.
type Fragment struct {
	Text []byte
	// At has the offsets of the bytes. It is nil in two cases: the text is unchanged in the file,
	// beginning at From; or it comes from another file, and all its bytes have the offset From.
	At    []int32
	From  link.Offset
	whole bool
	// Plain is set if no part is quoted. Joined is set if [Join] made the text; then it shares no
	// memory with others.
	Plain, Joined bool
	// SingleQuoted is set if a part is in single quotes, in which a shell replaces no variable.
	SingleQuoted bool
	// File is the file that was read to get the text, empty for the document itself.
	File string
	// Literal is the offset of a variable in single quotes, which no shell replaces.
	Literal link.Offset
}

// Whole returns the text of a whole file.
func Whole(data []byte) *Fragment { return &Fragment{Text: data, From: link.OffsetAt(0), whole: true} }

// Add adds a byte. A nil fragment stays nil.
func (t *Fragment) Add(c byte, at link.Offset) {
	if t == nil {
		return // a nil fragment: the text is not needed
	}
	t.Text = append(t.Text, c)
	t.At = append(t.At, int32(at))
}

// Write adds a text whose bytes all have the same offset.
func (t *Fragment) Write(text string, at link.Offset) {
	for _, c := range []byte(text) {
		t.Add(c, at)
	}
}

// String returns the text, which is empty for a nil fragment.
func (t *Fragment) String() string {
	if t == nil {
		return ""
	}
	return string(t.Text)
}

// Place returns the offset in the file of byte i, or that of the text.
func (t *Fragment) Place(i int) link.Offset {
	switch {
	case i < len(t.At):
		return link.Offset(t.At[i])
	case t.whole && i < len(t.Text):
		return t.From + link.Offset(i)
	}
	return t.From
}

// Origin converts an offset in the text to one in the file.
func (t *Fragment) Origin(o link.Offset) link.Offset {
	if !o.IsValid() {
		return o
	}
	return t.Place(max(min(o.Index(), len(t.Text)-1), 0))
}

// Sub returns the bytes from i up to j, which share memory with t.
func (t *Fragment) Sub(i, j int) *Fragment {
	part := &Fragment{Text: t.Text[i:j:j], From: t.Place(i), File: t.File, whole: t.whole}
	if t.At != nil {
		part.At = t.At[i:j:j]
	}
	return part
}

// Cut returns the text before and after the first c; without a c, everything is before it.
func (t *Fragment) Cut(c byte) (before, behind *Fragment, found bool) {
	i := bytes.IndexByte(t.Text, c)
	if i < 0 {
		return t, nil, false
	}
	return t.Sub(0, i), t.Sub(i+1, len(t.Text)), true
}

// Blanks are the characters that [Fragment.Trim] removes.
const Blanks = " \t\r\n\f"

// Trim returns the text without the blanks around it.
func (t *Fragment) Trim() *Fragment {
	i := len(t.Text) - len(bytes.TrimLeft(t.Text, Blanks))
	j := len(bytes.TrimRight(t.Text, Blanks))
	if i >= j {
		return &Fragment{From: t.From}
	}
	return t.Sub(i, j)
}

// Own returns a copy that does not change with t.
func (t *Fragment) Own() *Fragment {
	if t == nil {
		return nil
	}
	return t.Sub(0, len(t.Text))
}

// Append adds a text with its offsets.
func (t *Fragment) Append(other *Fragment) {
	t.Text = append(t.Text, other.Text...)
	for i := range other.Text {
		t.At = append(t.At, int32(other.Place(i)))
	}
}

// Join returns a followed by b. If Join has made a before, it appends to a, so that adding many
// lines takes linear time.
func Join(a, b *Fragment) *Fragment {
	if !a.Joined {
		copied := &Fragment{From: a.From, File: a.File, Joined: true}
		copied.Append(a)
		a = copied
	}
	a.Append(b)
	return a
}

// Unescaped removes an escape sign before some characters, and replaces these by their
// meaning.
func (t *Fragment) Unescaped(sign byte, before, meant string) *Fragment {
	out := &Fragment{From: t.From}
	for i := 0; i < len(t.Text); i++ {
		c := t.Text[i]
		if c == sign && i+1 < len(t.Text) {
			if k := strings.IndexByte(before, t.Text[i+1]); k >= 0 {
				i++
				c = meant[k]
			}
		}
		out.Add(c, t.Place(i))
	}
	return out
}

// Align adds a text, and finds the offsets of its bytes in src, where the text begins at index at. There
// it may contain additional spaces and signs, such as those of escapes.
func (t *Fragment) Align(text string, src []byte, at int) {
	const longest = len(`00000000x`) // the rest of the longest escape, and the next character
	for _, c := range []byte(text) {
		for at < len(src) && src[at] != c && strings.IndexByte(Blanks, src[at]) >= 0 {
			at++
		}
		from := min(at, len(src)-1)
		if ahead := bytes.IndexByte(src[min(at, len(src)):min(at+longest, len(src))], c); ahead != 0 && src[from] == '\\' {
			at += len(`\n`)
		} else if ahead >= 0 {
			from = at + ahead
			at = from + 1
		}
		t.Add(c, link.OffsetAt(from))
	}
}

// Without returns a text without some of its parts, which are in order.
func (t *Fragment) Without(parts [][]int) *Fragment {
	if len(parts) == 0 {
		return t
	}
	out, at := &Fragment{From: t.From}, 0
	for _, m := range append(parts, []int{len(t.Text), len(t.Text)}) {
		if m[0] > at {
			out.Append(t.Sub(at, m[0]))
		}
		at = max(at, m[1])
	}
	return out
}
