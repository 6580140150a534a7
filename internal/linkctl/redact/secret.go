package redact

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
)

// This file hides secrets whole. Otherwise the signs of a secret would be shown, and each of its words that looks harmless.

// opening matches what may precede the text of a value: a tag or an anchor of YAML, or functions of Terraform, and then a
// quote, the header of a block scalar, or that of a here-document.
var opening = regexp.MustCompile(`^(?:[!&]\S*[ \t]+){0,2}(?:\w+\(\s*)*(?:\$?["']|[|>][-+0-9]*[ \t]*(?:#.*)?\r?\n\s*|<<-?\w+\r?\n\s*)?`)

// onlyName matches a name or a reference that is a whole value, with its closing quote.
var onlyName = regexp.MustCompile(`^(?:[\pL\w.-]+|` + toFill.String() + `)["']?(?:$|[\s,;)}\]])`)

// hideSecret hides a value that begins at an index. If the value's end can't be found, it hides the rest of the line.
func (t *Text) hideSecret(from int, value string) {
	end, unmatched := match(t.data, from, value)
	if unmatched == "" {
		t.set(from, end-from, secretByte)
		t.hideRestOfWord(end)
		return
	}

	// A tool makes a login from an API key and its secret, and the offset is that of the secret.
	if secret, isLogin := contract.SecretOfPlainLogin(value); isLogin {
		if t.isReferenceAt(from, secret) && onlyName.Match(t.data[from:]) {
			return
		}
		if t.hideAfterOpening(from, secret) {
			return
		}
	}

	isName := end < from+len(onlyName.Find(t.data[from:]))-1
	isBlock := end == from && from < len(t.data) && strings.IndexByte("{[", t.data[from]) >= 0
	if isName || isBlock { // the value is elsewhere: in a variable, or made from several fields
		return
	}
	if t.hideAfterOpening(from, value) {
		return
	}

	end, unmatched = match(t.data, from+len(opening.Find(t.data[from:])), value)
	t.set(from, end-from, secretByte)
	lines := 1
	if bytes.Contains(t.data[from:end], []byte("\n")) { // the file has the value's line breaks as they are
		lines += strings.Count(unmatched, "\n")
	}
	t.unended = append(t.unended, unendedSecret{at: end, lines: lines})
}

// hideAfterOpening hides a value if it follows the [opening] at an index, and reports whether it does.
func (t *Text) hideAfterOpening(at int, value string) bool {
	for _, from := range []int{at, at + len(opening.Find(t.data[at:]))} {
		if end, unmatched := match(t.data, from, value); unmatched == "" {
			t.set(from, len(bytes.TrimRight(t.data[from:end], whitespace)), secretByte)
			t.hideRestOfWord(end)
			return true
		}
	}
	return false
}

// hideRestOfWord hides the rest of the word, and of its last line, if a secret seems to end at a no-break space. A reader takes
// that for a pasted blank, but for a shell the word goes on.
func (t *Text) hideRestOfWord(end int) {
	if rest := bytes.TrimLeft(t.data[end:], quoting); bytes.HasPrefix(rest, []byte("\u00a0")) {
		space := len(t.data) - len(rest)
		t.set(end, space-end, secretByte)
		t.unended = append(t.unended, unendedSecret{at: space, lines: 1, inWord: true})
	}
}

// bareDollar matches a reference that only a shell has, and beforeData the start of a string in HCL, JSON or YAML.
var (
	bareDollar = regexp.MustCompile(`^\$\w`)
	beforeData = regexp.MustCompile(`(?:= |: ?)"$`)
)

// isReferenceAt reports whether a value that begins at an index is only a reference, and so has no secret text.
func (t *Text) isReferenceAt(at int, value string) bool {
	before := t.data[max(at-len(`= "`), 0):at]
	isLiteral := bytes.HasSuffix(before, []byte("'")) || beforeData.Match(before) && bareDollar.MatchString(value)
	return !isLiteral && value != "" && toFill.FindString(value) == value
}

// unendedSecret is a secret that goes on at an index, for some lines.
type unendedSecret struct {
	at, lines int
	// inWord means that the index is outside the quotes of a shell word, and that the lines count from that word's end.
	inWord bool
}

// hideUnended hides the lines of the secrets whose ends are unknown, in one pass. A backslash continues a line.
func (t *Text) hideUnended() {
	slices.SortFunc(t.unended, func(a, b unendedSecret) int { return a.at - b.at })
	next, lines, endOfWord := t.unended, 0, 0
	for at, c := range t.data {
		for len(next) > 0 && next[0].at <= at {
			lines = max(lines, next[0].lines)
			if next[0].inWord && at >= endOfWord {
				endOfWord = at + shellWordEnd(t.data[at:])
			}
			next = next[1:]
		}
		switch {
		case lines == 0, c == '\r':
		case c != '\n':
			t.shown[at] = secretByte
		case at >= endOfWord && !bytes.HasSuffix(bytes.TrimSuffix(t.data[:at], []byte("\r")), []byte(`\`)):
			lines--
		}
	}
}

// beforeQuotedSecret matches the name of a secret up to the opening quote of its value, which may be escaped. The name is
// a key, a header or a flag, or the member "value" in JSON, whose config may be named later. The last group is a whole value that
// has backslashes in place of quotes.
var beforeQuotedSecret = regexp.MustCompile(`(?i)(?:(?:` + userinfo.SecretNamePattern() + `|` + secretHeaders + `|"value)` +
	`(?:\\*["'])?[ \t]*[:=][ \t]*(?:\w+\()?|(?:--[\w-]*(?:secret|password|token)|--user|\s-u)[ \t]+)` +
	`(?:\$?(\\*)(["'])|((?:[^\s"'\\]*\\[^\r\n])+[^\s"'\\]*))`)

// hideQuotedSecrets hides the quoted values of secrets that no reader may report: those of a damaged file, of an overridden
// config, or of another command.
func (t *Text) hideQuotedSecrets() {
	for at := 0; ; {
		m := beforeQuotedSecret.FindSubmatchIndex(t.data[at:])
		if m == nil {
			return
		}
		if t.data[at+m[0]] == '"' && followsPlainName(t.data[at:at+m[0]]) {
			at += m[0] + 1
			continue
		}
		if m[6] >= 0 {
			t.set(at+m[6], m[7]-m[6], hiddenByte)
			at += m[1]
			continue
		}

		from, backslashes, quote := at+m[1], m[3]-m[2], t.data[at+m[4]]
		at = from + closingQuote(t.data[from:], backslashes, quote)
		value := string(t.data[from:at])
		user, password, _ := strings.Cut(value, ":")
		if !t.isReferenceAt(from, value) && (!t.isReferenceAt(from, user) || !t.isReferenceAt(from, password)) {
			t.set(from, at-from, hiddenByte)
		}
	}
}

// nameOfConfig matches the member "name" at the end of a text.
var nameOfConfig = regexp.MustCompile(`"name\\*"\s*:\s*\\*"([\w.]+)\\*"\s*,\s*\\*$`)

// followsPlainName reports whether a text in JSON ends with the name of a config that has no secret.
func followsPlainName(before []byte) bool {
	const longest = 256
	m := nameOfConfig.FindSubmatch(before[max(len(before)-longest, 0):])
	return m != nil && secrecyOf(string(m[1])) >= plainKey
}

// afterValue has the characters that can follow a closing quote. Before any other, a quote may be a part of the value.
const afterValue = whitespace + `,:;)}]"'\` + "`"

// closingQuote returns the index of the quote that ends a text, with its backslashes, or else that of the line's end. The
// opening quote had that many backslashes, because the text is within another one.
func closingQuote(text []byte, backslashes int, quote byte) int {
	run := 0 // of backslashes
	for at := 0; at < len(text); at++ {
		switch c := text[at]; {
		case c == '\\':
			run++
			continue
		case c == '\n' && run == 0:
			return len(bytes.TrimSuffix(text[:at], []byte("\r")))
		case c != quote, run%(2*backslashes+2) != backslashes:
		case at+1 < len(text) && strings.IndexByte(`"'`, text[at+1]) >= 0 && quote == '\'', bytes.HasPrefix(text[at:], []byte(`'\''`)):
			at += len(text[at:]) - len(bytes.TrimLeft(text[at:], `"'\`)) - 1 // an apostrophe in YAML or in a shell
		case at+1 == len(text), strings.IndexByte(afterValue, text[at+1]) >= 0:
			return at - backslashes
		}
		run = 0
	}
	return len(text)
}
