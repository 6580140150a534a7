package text

import (
	"encoding/base64"
	"slices"
	"strings"
	"unicode/utf8"
)

// Disguise returns a hint for a value that can't be read because it was escaped, encoded or
// quoted. It is empty if none of that is recognized.
func Disguise(v string) string {
	_, hidden := Invisible(v)
	switch {
	case IsFailedTemplate(v):
		return "Set the variable of the template that fills in this value: it was empty."
	case BlockMarker(v) != "":
		return "Remove the " + BlockMarker(v) + ", which is a mark of YAML."
	case strings.HasPrefix(v, `"`) && strings.HasSuffix(v, `"`) && strings.Contains(v, `\"`):
		return "Remove the outer quotes and the backslashes: the value was encoded twice."
	case strings.Contains(v, `\"`) || strings.Contains(v, `\'`):
		return "Remove the backslashes before the quotes."
	case HTMLEscaped(v):
		return "Replace the escapes of HTML with the characters that they stand for."
	case URLEncoded(v):
		return "Decode the value: it is URL-encoded."
	case strings.HasPrefix(v, "\ufeff"):
		return "Remove the byte order mark at its beginning: save the file as UTF-8 without one."
	case hidden:
		return "Remove the invisible characters, such as no-break spaces: they are part of the value."
	case Quoted(v):
		return "Remove the quotes: they are part of the value."
	case Curly(v):
		return `Replace typographic quotes with " and dashes with -.`
	case Base64Text(v):
		return "Decode the value: it looks like base64."
	case Mixed(v):
		return "Replace the value by typing it again: some characters only look like plain ones."
	}
	return ""
}

// BlockMarker returns the mark at the start of a value that begins a text of several lines in
// YAML, such as |-; empty if there is none.
func BlockMarker(v string) string {
	if v == "" || v[0] != '|' && v[0] != '>' {
		return ""
	}
	n := 1
	for n < len(v) && n < 3 && (v[n] == '-' || v[n] == '+' || IsDigit(v[n])) {
		n++
	}
	if n < len(v) && v[n] > ' ' {
		return ""
	}
	return v[:n]
}

// HTMLEscaped reports whether v contains an HTML entity.
func HTMLEscaped(v string) bool {
	return slices.ContainsFunc([]string{"&quot;", "&amp;", "&lt;", "&gt;", "&apos;", "&nbsp;", "&#"}, func(entity string) bool { return strings.Contains(v, entity) })
}

// URLEncoded reports whether a value is URL-encoded: every % begins an escape, and at least one
// escape is of a character that is common in values.
func URLEncoded(v string) bool {
	common := false
	for i := strings.IndexByte(v, '%'); i >= 0 && i < len(v); i++ {
		if v[i] != '%' {
			continue
		}
		if i+2 >= len(v) || !isHex(v[i+1]) || !isHex(v[i+2]) {
			return false
		}
		switch strings.ToUpper(v[i+1 : i+3]) {
		case "20", "22", "27", "2B", "2C", "2F", "3A", "3B", "3D", "5B", "7B", "0A", "0D":
			common = true
		}
	}
	return common
}

func isHex(b byte) bool { return IsDigit(b) || b >= 'a' && b <= 'f' || b >= 'A' && b <= 'F' }

// Base64Text reports whether a value is plain text in base64.
func Base64Text(v string) bool {
	const shortest = 8
	if len(v) < shortest || len(v)%4 != 0 {
		return false
	}
	decoded, err := base64.StdEncoding.DecodeString(v)
	isBinary := func(b byte) bool { return b > '~' || b < ' ' && b != '\n' && b != '\r' && b != '\t' }
	return err == nil && !slices.ContainsFunc(decoded, isBinary)
}

// LeftoverEscape reports whether a value contains a backslash that a shell or properties file
// should have removed: before a quote, or at the end of a line.
func LeftoverEscape(v string) bool {
	return strings.Contains(v, `\"`) || strings.Contains(v, `\'`) || strings.HasSuffix(v, `\`) && !DriveLetter(v) || strings.Contains(v, "\\\n")
}

// lookAlikes has pairs: a letter of another script, or a typographic mark, and the plain one that
// it looks like.
const lookAlikes = "аaеeоoрpсcхxуyіiѕsјjкkАAВBЕEКKМMНHОOРPСCТTХXІIЅSοoνvιiκkρpΑAΒBΕEΖZΗHΙIΚKΜMΝNΟOΡPΤTΧXΥY‐-‑-‒-–-—-−-․.。.·.ꓸ."

// plainTwins has the plain letter or mark for each of them.
var plainTwins = func() map[rune]rune {
	twins := map[rune]rune{}
	pairs := []rune(lookAlikes)
	for i := 0; i < len(pairs); i += 2 {
		twins[pairs[i]] = pairs[i+1]
	}
	return twins
}()

// PlainLetters replaces look-alikes and full-width letters by plain ones, and removes invisible
// characters.
func PlainLetters(s string) string { return strings.Map(plainLetter, s) }

// plainLetter does this for one character; it returns -1 for an invisible one.
func plainLetter(r rune) rune {
	switch {
	case r < utf8.RuneSelf:
		return r
	case r >= '！' && r <= '～':
		return r - '！' + '!'
	case isInvisible(r):
		return -1
	}
	if twin, ok := plainTwins[r]; ok {
		return twin
	}
	return r
}

// Mixed reports whether a value consists of plain characters and look-alikes. A word that is
// really in another script has letters without a plain twin.
func Mixed(v string) bool {
	if IsASCII(v) {
		return false
	}
	if _, hidden := Invisible(v); hidden || Curly(v) {
		return false
	}
	letter := false
	for _, r := range v {
		plain := plainLetter(r)
		if plain >= utf8.RuneSelf {
			return false
		}
		letter = letter || isLetter(byte(plain))
	}
	return letter
}
