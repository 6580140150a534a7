// Package plaintext turns the bytes of files and terminals into text. It guesses no encoding.
package plaintext

import (
	"bytes"
	"regexp"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Mark is the byte order mark that some editors put before UTF-8.
const Mark = "\ufeff"

// Decode returns a text as its byte order mark says, without the mark, and with its [LineEnds]. A text without a mark
// counts as UTF-8, and keeps the bytes that are not.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // can't fail: it replaces what it can't read
	return LineEnds(text)
}

// Lost stands for bytes that are not UTF-8. Unicode reserves it for a program's own use, so unlike U+FFFD it is in no file.
const Lost = "\ufdd0"

// WithLost returns a text that has [Lost] for each run of bytes that are not UTF-8, so that any parser accepts it.
func WithLost(text []byte) []byte {
	if utf8.Valid(text) {
		return text
	}
	return bytes.ToValidUTF8(text, []byte(Lost))
}

// IsUTF16 reports whether data begins with a byte order mark of UTF-16.
func IsUTF16(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
}

// asciiInUTF16 matches ASCII in either byte order of UTF-16.
var asciiInUTF16 = regexp.MustCompile(`\x00[ -~\t\r\n]\x00[ -~\t\r\n]\x00`)

// IndexUTF16 returns the index of the first part of a text that is UTF-16, which [Decode] has left as it is because no
// mark is before the whole text. It returns -1 if there is none.
func IndexUTF16(text []byte) int {
	first := bytes.IndexByte(text, 0)
	if first < 0 {
		return -1
	}
	at := asciiInUTF16.FindIndex(text[first:])
	if at == nil {
		return -1
	}
	return max(first+at[0]-1, 0)
}

// LineEnds returns a text with line feeds if all its lines end with a carriage return, as on an old Mac, and any
// other text unchanged.
func LineEnds(text []byte) []byte {
	if bytes.IndexByte(text, '\n') >= 0 || bytes.IndexByte(text, '\r') < 0 {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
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
