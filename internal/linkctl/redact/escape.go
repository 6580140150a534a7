package redact

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Bytes that a file may have between those of a value. Quotes are doubled in YAML and CSV, and joined in a shell; HCL and
// make double $ and %.
const (
	quoting    = `\"'$%`
	whitespace = " \t\r\n"
)

// match follows a value through the text that spells it, from an index on. It accepts the escapes of JSON, YAML, HCL,
// properties and the shell, also within each other, because it need not tell which format the text has. It returns the index
// at which it has stopped, and the part of the value that it has not found.
func match(text []byte, at int, value string) (end int, unmatched string) {
	if end := at + len(value); end <= len(text) && string(text[at:end]) == value {
		return afterQuoting(text, end, value), ""
	}

	rest := value
	for rest != "" {
		escaped, decoded := matchEscape(text[at:], rest)
		switch {
		case escaped > 0:
			at += escaped
			rest = rest[decoded:]
		case at < len(text) && text[at] == rest[0]:
			at++
			rest = rest[1:]
		case at < len(text) && strings.IndexByte(quoting+whitespace, text[at]) >= 0:
			at++
		case strings.IndexByte(whitespace, rest[0]) >= 0: // as a folded line has
			rest = rest[1:]
		default:
			return at, rest
		}
	}
	return afterQuoting(text, at, value), ""
}

// afterQuoting returns the end of a value whose last byte was found before an index. That byte may be the first of its escape.
func afterQuoting(text []byte, at int, value string) int {
	if value == "" || strings.IndexByte(quoting, value[len(value)-1]) < 0 {
		return at
	}
	end := len(text) - len(bytes.TrimLeft(text[at:], quoting))
	if end > at && (text[end-1] == '"' || text[end-1] == '\'') { // the closing quote
		return end - 1
	}
	return end
}

// letterEscapes has the characters that a backslash and a letter stand for.
var letterEscapes = map[byte]rune{
	'a': '\a', 'b': '\b', 'e': '\x1b', 'E': '\x1b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v',
	'N': '\u0085', '_': '\u00a0', 'L': '\u2028', 'P': '\u2029',
}

// matchEscape returns the length of the escape that begins a text, and that of the character for which it stands, if a value
// begins with that character. Otherwise both are 0.
func matchEscape(text []byte, value string) (escaped, decoded int) {
	code, escaped := readEscape(text)
	first, size := utf8.DecodeRuneInString(value)
	high, low := utf16.EncodeRune(first)
	switch {
	case escaped == 0:
	case code == first, code == low && size == utf8.UTFMax:
		return escaped, size
	case code == high && size == utf8.UTFMax: // the next escape completes the character
		return escaped, 0
	case code == rune(value[0]): // a shell spells single bytes
		return escaped, 1
	}
	return 0, 0
}

// readEscape returns the number for which the escape at the start of a text stands, and its length, or else the length 0.
func readEscape(text []byte) (code rune, length int) {
	if len(text) < 2 || text[0] != '\\' {
		return 0, 0
	}
	if code, isLetter := letterEscapes[text[1]]; isLetter {
		return code, 2
	}

	start, most, base := 2, 0, 16
	switch text[1] {
	case 'x':
		most = 2
	case 'u':
		most = 4
	case 'U':
		most = 8
	default:
		start, most, base = 1, 3, 8
	}
	for end := min(start+most, len(text)); end > start; end-- { // a shell accepts fewer digits
		if n, err := strconv.ParseUint(string(text[start:end]), base, 31); err == nil {
			return rune(n), end
		}
	}
	return 0, 0
}
