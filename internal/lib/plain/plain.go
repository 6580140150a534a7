// Package plain converts the text that Windows and terminals write to plain UTF-8, and errors to
// messages for users.
package plain

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"unicode/utf16"
	"unicode/utf8"
)

// Mark is the byte order mark that some editors put before UTF-8.
const Mark = "\ufeff"

// byteOrder returns the byte order of UTF-16, nil for any other text. Without a mark, a text counts as
// UTF-16 if it begins with two characters of ASCII.
func byteOrder(data []byte) binary.ByteOrder {
	switch {
	case len(data) < 2:
	case data[0] == 0xff && data[1] == 0xfe, len(data) > 3 && data[0] != 0 && data[1] == 0 && data[2] != 0 && data[3] == 0:
		return binary.LittleEndian
	case data[0] == 0xfe && data[1] == 0xff, len(data) > 3 && data[0] == 0 && data[1] != 0 && data[2] == 0 && data[3] != 0:
		return binary.BigEndian
	}
	return nil
}

// IsUTF16 reports whether a text seems to be UTF-16, as Windows PowerShell writes it with >.
func IsUTF16(data []byte) bool { return byteOrder(data) != nil }

// LineEnds returns a text with line feeds if all its lines end with a carriage return, as on an old Mac, and any
// other text unchanged.
func LineEnds(text []byte) []byte {
	if bytes.IndexByte(text, '\n') >= 0 || bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
}

// UTF8 returns a text in UTF-8 and without a byte order mark if it is UTF-16, and any other text unchanged, except
// for its [LineEnds].
func UTF8(data []byte) []byte {
	order := byteOrder(data)
	if order == nil {
		return LineEnds(data)
	}
	out := make([]byte, 0, len(data)/2)
	for at := 0; at+1 < len(data); at += 2 {
		r := rune(order.Uint16(data[at:]))
		if utf16.IsSurrogate(r) && at+3 < len(data) {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(data[at+2:]))); pair != utf8.RuneError {
				r = pair
				at += 2
			}
		}
		if at > 0 || r != '\ufeff' {
			out = utf8.AppendRune(out, r)
		}
	}
	return LineEnds(out)
}

// colours matches the control sequences of a terminal (ECMA-48), such as those for colours.
var colours = regexp.MustCompile(`\x1b(?:\[[0-9:;<=>?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()][0-9A-B])`)

// WithoutColours returns a text without the control sequences of a terminal.
func WithoutColours(text []byte) []byte {
	if bytes.IndexByte(text, '\x1b') < 0 {
		return text
	}
	return colours.ReplaceAll(text, nil)
}

// Latin1 returns a text in UTF-8, in which each byte that is not UTF-8 counts as a character of ISO 8859-1.
func Latin1(text []byte) []byte {
	out := make([]byte, 0, len(text)+len(text)/8)
	for len(text) > 0 {
		r, n := utf8.DecodeRune(text)
		if r == utf8.RuneError && n == 1 {
			r = rune(text[0])
		}
		out, text = utf8.AppendRune(out, r), text[n:]
	}
	return out
}

// packages matches the names of packages before a message.
var packages = regexp.MustCompile(`^(clustertest: |store: |link: |listing: |json: )+`)

// Message returns the message of an error without the names of packages before it, which help only
// programmers.
func Message(err error) string { return packages.ReplaceAllString(err.Error(), "") }
