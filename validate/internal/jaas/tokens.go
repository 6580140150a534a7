package jaas

import (
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// The kinds of tokens. The kind of a single character is the character.
const (
	TokenEnd rune = -1 - iota
	TokenWord
	TokenQuoted
	TokenNumber
)

// Tokens splits a string into tokens like java.io.StreamTokenizer as JaasConfig configures it:
// it parses numbers, / begins a comment, and - _ $ belong to words.
type Tokens struct {
	// Text is the string. It must not change.
	Text string
	// Kind and Value describe the last token.
	Kind  rune
	Value string
	// Unclosed means that the last token begins with a quote, and that its line or the text has ended it.
	Unclosed bool

	at int
	// plain is [Option.Plain], if the token is the value of an option.
	plain bool
}

// isText reports whether the token has a string value in Java.
func (t *Tokens) isText() bool { return t.Kind == TokenWord || t.Kind == TokenQuoted }

// Next reads the next token.
func (t *Tokens) Next() {
	t.Value = ""
	t.Unclosed = false
	for t.at < len(t.Text) {
		switch b := t.Text[t.at]; {
		case b <= ' ':
			t.at++
		case text.IsDigit(b) || b == '.' || b == '-':
			t.number(b)
			return
		case b == '"' || b == '\'':
			t.quoted(b)
			return
		case b == '/':
			t.skipComment()
		default:
			t.word()
			return
		}
	}
	t.Kind = TokenEnd
}

// SkipTo reads tokens until one is of this kind, or the text ends.
func (t *Tokens) SkipTo(kind rune) {
	t.Next()
	for t.Kind != kind && t.Kind != TokenEnd {
		t.Next()
	}
}

// number reads digits with at most one point, after an optional minus. A minus without digits is
// a character.
func (t *Tokens) number(b byte) {
	if b == '-' {
		t.at++
		if t.at == len(t.Text) || !text.IsDigit(t.Text[t.at]) && t.Text[t.at] != '.' {
			t.Kind = '-'
			return
		}
	}
	for point := false; t.at < len(t.Text); t.at++ {
		if t.Text[t.at] == '.' && !point {
			point = true
		} else if !text.IsDigit(t.Text[t.at]) {
			break
		}
	}
	t.Kind = TokenNumber
}

// quoted reads a string in quotes. A line end or the end of the text ends it too.
func (t *Tokens) quoted(quote byte) {
	text, i := t.Text[t.at+1:], 0
	t.plain = true
	for ; i < len(text); i++ {
		b := text[i]
		if !special[b] {
			continue
		}
		if b == quote || b == '\n' || b == '\r' {
			break
		}
		if b == '\\' {
			i++
		}
		t.plain = t.plain && (b == '"' || b == '\'')
	}
	i = min(i, len(text))
	t.Kind, t.Value = TokenQuoted, text[:i]
	t.Unclosed = i == len(text) || text[i] != quote
	if !t.Unclosed {
		i++
	}
	t.at += 1 + i
}

// special has the bytes that can end a quoted string, escape its end, or make it other than plain.
var special = func() (table [256]bool) {
	for b := range table {
		table[b] = b >= utf8.RuneSelf || strings.IndexByte("\"'\n\r\\&", byte(b)) >= 0
	}
	return table
}()

// skipComment skips a comment. A single slash begins one that ends with the line.
func (t *Tokens) skipComment() {
	comment, after := t.Text[t.at:], ""
	if inside, ok := strings.CutPrefix(comment, "/*"); ok {
		_, after, _ = strings.Cut(inside, "*/")
	} else if end := strings.IndexAny(comment, "\n\r"); end >= 0 {
		after = comment[end:]
	}
	t.at = len(t.Text) - len(after)
}

// word reads a word, or one character that can't begin a word.
func (t *Tokens) word() {
	text, n := t.Text[t.at:], 0
	for ; n < len(text); n++ {
		b := text[n]
		if inWord[b] {
			continue
		}
		if b < utf8.RuneSelf || !isWide(text[n:]) {
			break
		}
	}
	t.plain = false
	if t.Kind, t.Value = TokenWord, text[:n]; n == 0 {
		t.Kind, n = utf8.DecodeRuneInString(text)
	}
	t.at += n
}

// inWord has the ASCII characters of words.
var inWord = func() (table [256]bool) {
	for b := range byte(utf8.RuneSelf) {
		table[b] = text.IsWord(b) || b == '.' || b == '-' || b == '$'
	}
	return table
}()

// isWide reports whether s begins with a character that Java's tokenizer reads as a letter, which
// are all from U+00A0 on, or with a later byte of one.
func isWide(s string) bool {
	r, _ := utf8.DecodeRuneInString(s)
	return r >= '\u00a0'
}
