package redact

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
)

// This file hides the credentials that a command has in its flags. A shell joins such a word from parts with different quotes.

// afterFlag matches what separates a flag from its value.
const afterFlag = `(?:[ \t=]|\\\r?\n)+`

// beforeSecretWord matches a flag with a credential, up to that. The first group is the start of the word, before the credential:
// the name of a header. The second is the start of a login, which is hidden too.
var beforeSecretWord = regexp.MustCompile(`\s(?:` +
	`(?:-[fiksvLS]*H|--(?:proxy-)?header)(?:` + afterFlag + `)?([$\\"']*(?i:` + secretHeaders + `|` + userinfo.SecretNamePattern() + `):[ \t]*)|` +
	`(?:-[fiksvLS]*[uU]|--(?:proxy-)?user\b)(?:` + afterFlag + `)?([^\s:]*:)|` +
	`--[\w-]*(?:secret|password|token|bearer)` + afterFlag + `)`)

// secretHeaders matches the names of the headers of HTTP that have credentials.
const secretHeaders = `(?:proxy-)?authorization|cookie`

// onlyReference matches a credential that is a reference, after a user or a scheme such as Bearer, if any.
var onlyReference = regexp.MustCompile(`^(?:(?:[\w-]+|` + toFill.String() + `):|\w+ +)?(?:` + toFill.String() + `)$`)

// withoutDoubleQuotes removes the quotes in which a shell replaces references, also if they are within another string.
var withoutDoubleQuotes = strings.NewReplacer(`\"`, "", `"`, "")

// hideSecretWords hides the credentials in flags and headers, which no reader reports.
func (t *Text) hideSecretWords() {
	done := 0
	for _, m := range beforeSecretWord.FindAllSubmatchIndex(t.data, -1) {
		start, from := m[1], m[1] // of the word, and of its secret part
		if m[2] >= 0 {
			start = m[2]
		} else if m[4] >= 0 {
			start, from = m[4], m[4]
		}

		if start < done { // the last word may have run over the quote that ends a whole command, so neither end is known
			done = t.hideRestOfLine(done, done)
			continue
		}

		done = start + shellWordEnd(t.data[start:])
		from = min(from, done)
		word := t.data[start:done]
		isReference := !bytes.Contains(word, []byte("'")) && onlyReference.MatchString(withoutDoubleQuotes.Replace(string(t.data[from:done])))
		switch {
		case isReference, bytes.HasPrefix(word, []byte("--")):
		case opensNestedQuote.Match(word):
			done = t.hideRestOfLine(from, done)
		default:
			opening, closing := outerQuotes(word)
			from = max(from, start+opening)
			t.set(from, max(done-closing-from, 0), hiddenByte)
		}
	}
}

// opensNestedQuote matches a word whose first quote is escaped. The command may be within another string, and the word then
// goes on after a blank.
var opensNestedQuote = regexp.MustCompile(`^[^"']*\\["']`)

// outerQuotes returns the length of the quote that begins a word, and that of the same quote at its end.
func outerQuotes(word []byte) (opening, closing int) {
	switch {
	case len(word) == 0, word[0] != '"' && word[0] != '\'':
		return 0, 0
	case len(word) > 1 && word[len(word)-1] == word[0]:
		return 1, 1
	}
	return 1, 0
}

// hideRestOfLine hides the bytes from an index to the end of the line that has a later one, and returns that end.
func (t *Text) hideRestOfLine(from, within int) (end int) {
	end = within + wordEnd(t.data[within:], "\r\n")
	t.set(from, end-from, hiddenByte)
	return end
}

// shellWordEnd returns the index of the first whitespace outside quotes and escapes. If a quote is never closed, it returns the
// end of that quote's line.
func shellWordEnd(text []byte) int {
	var (
		quote       byte // 0 outside quotes
		opened      int
		isLiteral   bool // a backslash escapes nothing
		afterDollar bool
	)
	for at := 0; at < len(text); at++ {
		c := text[at]
		switch {
		case c == '\\' && !isLiteral:
			at++
		case quote != 0 && c == quote:
			quote, isLiteral = 0, false
		case quote != 0:
		case c == '"', c == '\'':
			quote, opened, isLiteral = c, at, c == '\'' && !afterDollar
		case strings.IndexByte(whitespace, c) >= 0:
			return at
		}
		afterDollar = c == '$'
	}
	if quote != 0 {
		return opened + wordEnd(text[opened:], "\r\n")
	}
	return len(text)
}
