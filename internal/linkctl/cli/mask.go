package cli

import (
	"bytes"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// mask selects the bytes of a document that may be shown. All others are hidden,
// because in a document with errors a secret can be anywhere.
type mask struct {
	data    []byte
	visible []reader.Span // sorted, without overlaps
}

// The length of excerpts, in bytes before hiding and in characters afterwards.
const (
	excerptBytes = 300
	excerptRunes = 90
)

// hidden is printed in place of the hidden parts.
const hidden = "[redacted]"

// line renders the line around an offset and returns the position in it. It returns false
// if nothing of the line may be shown.
func (m mask) line(at int) (shown string, caret int, ok bool) {
	if at < 0 || at > len(m.data) {
		return "", 0, false
	}
	from, to := max(0, at-excerptBytes), min(len(m.data), at+excerptBytes)
	if i := bytes.LastIndexAny(m.data[from:at], "\r\n"); i >= 0 {
		from += i + 1
	}
	if i := bytes.IndexAny(m.data[at:to], "\r\n"); i >= 0 {
		to = at + i
	}
	var out []rune
	next := sort.Search(len(m.visible), func(i int) bool { return m.visible[i].End > from })
	for i := from; i < to; {
		if i <= at {
			caret = len(out)
		}
		end := to
		if next < len(m.visible) && i >= m.visible[next].Start {
			end = min(to, m.visible[next].End)
			caret += len(oneColumnEach(m.data[i:max(i, min(at, end))]))
			part := oneColumnEach(m.data[i:end])
			ok = ok || strings.ContainsFunc(string(part), isWordRune)
			out = append(out, part...)
			next++
		} else {
			if next < len(m.visible) {
				end = min(to, m.visible[next].Start)
			}
			out = append(out, []rune(hidden)...)
		}
		i = end
	}
	if at >= to {
		caret = len(out)
	}
	shown, caret = window(out, caret, from > 0 && m.data[from-1] != '\n' && m.data[from-1] != '\r')
	return shown, caret, ok
}

// isWordRune reports whether a character is a letter or a digit.
func isWordRune(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// oneColumnEach returns a string in which each character takes one column.
func oneColumnEach(b []byte) []rune {
	return []rune(clean(strings.ReplaceAll(string(b), "\t", " ")))
}

// window returns the part of a long line around the caret, without the indentation, and the
// position of the caret in it. It cuts between two words if possible. The argument cut means that
// the line has more text before it.
func window(line []rune, caret int, cut bool) (string, int) {
	start := 0
	for !cut && start < caret && line[start] == ' ' {
		start++
	}
	if at := caret - excerptRunes/2; at > start && len(line)-start > excerptRunes {
		start, cut = near(at, caret, func(i int) bool { return strings.ContainsRune(" ,{&;", line[i-1]) }), true
	}
	end := len(line)
	if end > start+excerptRunes {
		end = near(start+excerptRunes-excerptRunes/8, start+excerptRunes, func(i int) bool { return line[i] == ' ' || strings.ContainsRune(",}];", line[i-1]) })
	}
	text, shift := strings.TrimRight(string(line[start:end]), " "), start
	if end < len(line) {
		text += "…"
	}
	if cut {
		text = "…" + text
		shift--
	}
	return text, min(caret-shift, utf8.RuneCountInString(text))
}

// near returns the position nearest to at for which good returns true. It searches up to an
// eighth of an excerpt away, but not after most, and returns at if it finds none.
func near(at, most int, good func(int) bool) int {
	for d := range excerptRunes / 8 {
		for _, i := range []int{at + d, at - d} {
			if i > 0 && i < most && good(i) {
				return i
			}
		}
	}
	return at
}

// masked returns the mask of a definition's file.
func masked(d *lint.Definition) mask { return mask{d.Data, d.Public()} }
