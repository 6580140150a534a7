package reader

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
)

// Bytes that are not UTF-8 are read as [plaintext.Lost]. They do no harm in a comment, and are an error in a value. In a
// properties file they only get a warning, because Kafka's tools read them as ISO-8859-1.

// textOf returns the text of a file, as far as the tools for its format read the encoding. Offsets refer to it.
func textOf(data []byte, f Format) []byte {
	if f == Properties { // Java knows no byte order mark, so that of UTF-8 becomes a part of the first key
		return undecodedText(data)
	}

	text := plaintext.Decode(data)
	switch {
	case f == Terraform && !isJSON(text) && plaintext.IsUTF16(data):
		return data
	case f == JSON, plaintext.IndexUTF16(text) >= 0: // reading reports each wrong byte
		return text
	case f == CLI, f == Markdown:
		text = plaintext.WithoutColours(text)
	}
	return plaintext.WithLost(text)
}

// undecodedText returns the text of a file for a tool that reads no byte order mark.
func undecodedText(data []byte) []byte {
	if plaintext.IsUTF16(data) {
		return data
	}
	return plaintext.WithLost(plaintext.LineEnds(data))
}

// wordsOf returns a text in which the words of a format can be searched. That includes a file in UTF-16 without a mark,
// which would otherwise be skipped in place of being reported.
func wordsOf(data []byte) []byte {
	text := plaintext.Decode(data)
	if plaintext.IndexUTF16(text) >= 0 {
		text = bytes.ReplaceAll(text, []byte{0}, nil)
	}
	return plaintext.WithLost(text)
}

// findUTF16 returns a finding if a text, or a part of it, is still in UTF-16.
func findUTF16(text []byte) (f link.Finding, found bool) {
	if plaintext.IsUTF16(text) {
		return link.Finding{Code: codes.MalformedUTF8, Offset: link.OffsetAt(0), Detail: "the file is UTF-16"}, true
	}
	at := plaintext.IndexUTF16(text)
	return link.Finding{Code: codes.MalformedUTF8, Offset: link.OffsetAt(max(at, 0)), Detail: "the text is UTF-16, and the file begins with no byte order mark"}, at >= 0
}

func hasLostBytes(s string) bool { return strings.Contains(s, plaintext.Lost) || !utf8.ValidString(s) }

// CureLatin1 is the hint for bytes of a properties file that are not UTF-8. In UTF-8, Kafka's tools would misread them.
const CureLatin1 = `Write each such character as \u and its four hexadecimal digits, such as \u00fc for ü.`

// HasLostBytes reports whether the definition has bytes that are not UTF-8, so that a value is unknown.
func (i *Item) HasLostBytes() bool {
	return i.Request != nil && slices.ContainsFunc(i.subjects(), func(s subject) bool { return hasLostBytes(s.key + s.value) })
}

// HasLostBytes is like [Item.HasLostBytes] for all definitions and operations of the file.
func (f *File) HasLostBytes() bool {
	return slices.ContainsFunc(f.Items, func(i Item) bool { return i.HasLostBytes() }) ||
		slices.ContainsFunc(f.Operations, func(o Operation) bool {
			return slices.ContainsFunc(o.subjects(), func(s subject) bool { return hasLostBytes(s.key + s.value) })
		})
}

// CureLostBytes returns the hint for a file that [File.HasLostBytes].
func (f *File) CureLostBytes() string {
	isMalformed := func(why link.Finding) bool { return why.Code == codes.MalformedUTF8 }
	if slices.ContainsFunc(f.Operations, func(o Operation) bool { return slices.ContainsFunc(o.Findings, isMalformed) }) {
		return "Save the file as UTF-8."
	}
	return CureLatin1
}

// subjects returns the values of the operation.
func (o *Operation) subjects() []subject {
	list := []subject{{pointer: LinkPointer, value: o.Link}, {value: o.LocalCluster}}
	for _, t := range o.names {
		list = append(list, subject{value: t.Name})
	}
	for _, c := range o.Changes {
		list = append(list, subject{key: c.Name, value: c.Value.Reveal()})
	}
	if o.AlterMirrors != nil {
		list = append(list, subject{pointer: patternPointer, value: o.AlterMirrors.Pattern})
	}
	if o.CreateMirror != nil {
		list = append(list, subject{pointer: sourcePointer, value: o.CreateMirror.SourceTopicName})
		for _, c := range o.CreateMirror.Configs {
			list = append(list, subject{key: c.Name, value: c.Value.Reveal()})
		}
	}
	return list
}

// withLostBytes adds an error for the first value with bytes that are not UTF-8, unless a finding reports them already.
func withLostBytes(findings []link.Finding, values []subject, offsetOf func(link.Pointer) link.Offset, start link.Offset) []link.Finding {
	for _, s := range values {
		isReported := func(f link.Finding) bool {
			return f.Code == codes.MalformedUTF8 || f.Code == codes.LetterMisread && f.Key == s.key
		}
		if !hasLostBytes(s.key+s.value) || slices.ContainsFunc(findings, isReported) {
			continue
		}

		at := offsetOf(s.pointer)
		if s.pointer == "" || !at.IsValid() {
			at = start
		}
		return append(slices.Clip(findings), link.Finding{Code: codes.MalformedUTF8, Pointer: s.pointer, Key: s.key, Offset: at, Detail: "a value has bytes that are not UTF-8"})
	}
	return findings
}
