package reader

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"iter"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/redact"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	// goesOn matches a backslash at the end of a line or of the file, with the spaces that begin the next line.
	goesOn      = regexp.MustCompile(`^\\(?:\z|(?:\r\n|\r|\n)[ \t\f]*)`)
	commentLine = regexp.MustCompile(`^[^\r\n]*`)
	// character matches a character in the form \uXXXX, which can be a pair as in JSON.
	character = regexp.MustCompile(`^\\u(?:[dD][89abAB][0-9a-fA-F]{2}\\u)?[0-9a-fA-F]{4}`)
)

// properties yields the keys and values of a file in the same way as java.util.Properties.load (Java 21), except the
// empty key that Java reads from a backslash alone at the end of the file.
func properties(data []byte) iter.Seq2[Span, Span] {
	return func(yield func(key, value Span) bool) {
		for at := 0; ; {
			at = skipCharacters(data, at, true, " \t\f\r\n")
			if at == len(data) {
				return
			}
			if data[at] == '#' || data[at] == '!' {
				at += len(commentLine.Find(data[at:]))
				continue
			}
			key := Span{at, skipCharacters(data, at, false, " \t\f=:\r\n")}
			at = skipCharacters(data, key.End, true, " \t\f")
			if at < len(data) && (data[at] == '=' || data[at] == ':') {
				at = skipCharacters(data, at+1, true, " \t\f")
			}
			value := Span{at, skipCharacters(data, at, false, "\r\n")}
			if !yield(key, value) {
				return
			}
			at = value.End
		}
	}
}

// skipCharacters returns the first index from at on without these characters or, if these is false, with one of
// them. It also skips backslashes at the ends of lines.
func skipCharacters(data []byte, at int, these bool, characters string) int {
	for at < len(data) {
		switch {
		case data[at] == '\\':
			n := len(goesOn.Find(data[at:]))
			if n == 0 && these {
				return at
			} else if n == 0 {
				n = len(`\x`)
			}
			at += n
		case strings.IndexByte(characters, data[at]) >= 0 != these:
			return at
		default:
			at++
		}
	}
	return at
}

// readProperties reads a file; each property is a config.
func readProperties(data []byte) (*link.CreateRequest, []link.Finding) {
	r := &link.CreateRequest{Configs: []link.Config{}}
	if f, ok := unreadable(data); ok {
		return r, []link.Finding{f}
	}
	var findings []link.Finding
	for key, value := range properties(data) {
		c := link.Config{Index: len(r.Configs), NameOffset: link.OffsetAt(key.Start), ValueOffset: link.OffsetAt(value.Start)}
		name, _, broken := unescaped(data, key, false)
		text, lost, brokenValue := unescaped(data, value, strings.HasSuffix(name, ".location"))
		c.Name, c.Value = name, link.NewSecret(text)
		at := c.NamePointer()
		if !broken.IsValid() {
			at, broken = c.ValuePointer(), brokenValue
		}
		if broken.IsValid() {
			return r, append(findings, link.Finding{
				Code: codes.MalformedProperties, Pointer: at, Key: name, Offset: broken,
				Detail: `\u must be followed by four hexadecimal digits and name a character`,
			})
		}
		if lost.IsValid() && len(findings) < link.MaxFindings {
			findings = append(findings, dropped(data, &c, lost))
		}
		if f, found := misread(data, &c, key, value); found && len(findings) < link.MaxFindings {
			findings = append(findings, f)
		}
		r.Configs = append(r.Configs, c)
	}
	return r, findings
}

// misread returns a finding if tools read a property in different ways: it has bytes that are not UTF-8, or is a secret
// with a letter outside ASCII.
func misread(data []byte, c *link.Config, key, value Span) (f link.Finding, found bool) {
	f = link.Finding{Code: codes.LetterMisread, Pointer: c.ValuePointer(), Key: c.Name}
	if lost := bytes.Index(data[key.Start:value.End], []byte(plaintext.Lost)); lost >= 0 {
		f.Offset, f.Cure = link.OffsetAt(key.Start+lost), CureLatin1
		f.Detail = "a character is not UTF-8: Kafka's tools read it as ISO-8859-1, and others can't read it"
		return f, true
	}

	letter := bytes.IndexFunc(data[value.Start:value.End], func(r rune) bool { return r > unicode.MaxASCII && unicode.IsLetter(r) })
	if letter < 0 {
		return f, false
	}
	f.Offset, f.Detail = link.OffsetAt(value.Start+letter), "a letter outside ASCII is read as ISO-8859-1 by Kafka's tools, and as UTF-8 by others"
	k, known := link.LookupKey(c.Name)
	return f, known && k.Sensitive
}

// unescaped returns a key or a value without its escapes. lost is the offset of the first backslash that
// Java removes, although it was probably meant literally, as in a path; broken is the offset of a malformed
// escape.
func unescaped(data []byte, part Span, path bool) (text string, lost, broken link.Offset) {
	var buf []byte
	for at := part.Start; at < part.End; {
		c := data[at]
		if c != '\\' {
			buf = append(buf, c)
			at++
			continue
		}
		if n := len(goesOn.Find(data[at:part.End])); n > 0 {
			at += n
			continue
		}
		c = data[at+1]
		word := c < utf8.RuneSelf && !redact.IsSign(rune(c))
		meant := c == 'u' || !path && strings.IndexByte("tnrf", c) >= 0
		if !lost.IsValid() && (word && !meant || len(bytes.TrimSpace(buf)) > 0 && endsLine(data[at+1:])) {
			lost = link.OffsetAt(at)
		}
		if c == 'u' {
			written := character.Find(data[at:part.End])
			char, err := jsontext.AppendUnquote(buf, `"`+string(written)+`"`)
			if written == nil || err != nil {
				return "", 0, link.OffsetAt(at)
			}
			buf, at = char, at+len(written)
			continue
		}
		if i := strings.IndexByte("tnrf", c); i >= 0 {
			c = "\t\n\r\f"[i]
		}
		buf = append(buf, c) // the other bytes of a long character follow in the next rounds
		at += 2
	}
	return string(buf), lost, 0
}

// mirrorMaker recognises a configuration of MirrorMaker 2 by its flows, SOURCE->TARGET.
func mirrorMaker(r *link.CreateRequest) []link.Finding {
	for i := range r.Configs {
		c := &r.Configs[i]
		if flow.MatchString(c.Name) {
			f := noLink("the file configures MirrorMaker 2, not a cluster link")
			f.Offset, f.Cure = c.NameOffset, "Convert it to links with linkctl convert --from mirrormaker."
			return []link.Finding{f}
		}
	}
	return nil
}

var flow = regexp.MustCompile(`(?s)^[^.]+->[^.]+\..`)

func unreadable(data []byte) (link.Finding, bool) {
	switch {
	case len(data) > link.MaxBytes:
		return link.Finding{
			Code: codes.MalformedTooLong, Offset: link.OffsetAt(link.MaxBytes),
			Detail: fmt.Sprintf("the file has %d bytes, at most %d are allowed", len(data), link.MaxBytes),
		}, true
	case len(bytes.TrimSpace(data)) == 0:
		return link.Finding{Code: codes.MalformedEmpty, Detail: "the file is empty", Cure: "Add a definition."}, true
	}
	return findUTF16(data)
}

func dropped(data []byte, c *link.Config, lost link.Offset) link.Finding {
	f := link.Finding{
		Code: codes.BackslashLost, Pointer: c.ValuePointer(), Key: c.Name, Offset: lost,
		Detail: "a backslash begins an escape here and is not part of the value",
	}
	if endsLine(data[lost.Index()+1:]) {
		f.Detail = "a backslash with whitespace after it does not continue the line"
		f.Cure = "Remove the whitespace after the backslash."
	}
	return f
}

// endsLine reports whether only spaces, at least one, are left on the line.
func endsLine(text []byte) bool {
	rest := bytes.TrimLeft(text, " \t\f")
	return len(rest) < len(text) && (len(rest) == 0 || rest[0] == '\n' || rest[0] == '\r')
}
