package document

import (
	"bytes"
	"sort"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

// Source is a text with marks at most step bytes apart: a line may be as long as the text. The zero Source knows no
// positions.
type Source struct {
	data  []byte
	marks []Mark
}

// Mark is the line and column of an offset in a text.
type Mark struct{ At, Line, Column int }

const step = 1 << 7

// NewSource returns the source of a text. Some marks may be known, because the text
// consists of parts of another one.
func NewSource(data []byte, known ...Mark) Source {
	if bytes.HasPrefix(data, []byte(plaintext.Mark)) {
		known = append(known, Mark{len(plaintext.Mark), 1, 1}) // no editor shows it
	}
	marks := []Mark{{0, 1, 1}}
	for _, next := range append(known, Mark{At: len(data)}) {
		for m := marks[len(marks)-1]; m.At+step < next.At; marks = append(marks, m) {
			m = m.Advance(data[m.At : m.At+step])
		}
		if next.Line > 0 {
			marks = append(marks, next)
		}
	}
	return Source{data, marks}
}

// Advance returns the mark after a text that follows m.
func (m Mark) Advance(text []byte) Mark {
	m.At += len(text)
	if n := bytes.Count(text, []byte("\n")); n > 0 {
		m.Line, m.Column = m.Line+n, 1
		text = text[bytes.LastIndexByte(text, '\n')+1:]
	}
	for _, c := range text {
		if utf8.RuneStart(c) {
			m.Column++
		}
	}
	return m
}

// Position returns line and column of an offset, both from 1. Columns count
// characters. Both are 0 for an offset that is not known or not in the text.
func (s *Source) Position(o link.Offset) (line, column int) {
	at := o.Index()
	if at < 0 || at > len(s.data) || s.marks == nil {
		return 0, 0
	}
	m := s.marks[sort.Search(len(s.marks), func(i int) bool { return s.marks[i].At > at })-1]
	m = m.Advance(s.data[m.At:at])
	return m.Line, m.Column
}
