package text

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Trim removes what Java's String.trim removes: bytes up to the space, at both ends.
func Trim(s string) string {
	for s != "" && s[0] <= ' ' {
		s = s[1:]
	}
	for s != "" && s[len(s)-1] <= ' ' {
		s = s[:len(s)-1]
	}
	return s
}

// List returns the items that are not blank. Every comma separates, also one within an expression or a placeholder.
func List(value string) (list []string) {
	for item := range strings.SplitSeq(value, ",") {
		if item = strings.TrimSpace(item); item != "" {
			list = append(list, item)
		}
	}
	return list
}

// Items returns the items of a list as Kafka reads it. A value that is not a list is one item.
func Items(v string, isList bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		rest, from := v, 0
		for isList {
			comma := strings.IndexByte(rest[from:], ',')
			if comma < 0 || from == 0 && IsReference(rest) {
				break
			}
			comma += from
			// A comma inside a placeholder doesn't separate items.
			if _, end, ok := placeholderBefore(rest, from, comma); ok {
				from = end
				continue
			}
			if !yield(strings.Trim(rest[:comma], listSpace)) {
				return
			}
			rest, from = rest[comma+1:], 0
		}
		yield(strings.Trim(rest, listSpace))
	}
}

// listSpace is the whitespace that Kafka's parser removes around the items of a list. Around a
// whole value, it also removes control characters.
const listSpace = " \t\n\v\f\r"

// EqualFold compares ASCII strings without regard to letter case.
func EqualFold(s, t string) bool { return len(s) == len(t) && (s == t || strings.EqualFold(s, t)) }

// Clip cuts s to n bytes at most, at a character.
func Clip(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n] + "…"
}

// Printable replaces the characters that could end a line, control a terminal or hide a part of a text.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return unicode.ReplacementChar
		}
		return r
	}, s)
}

// Invisible finds an invisible character that Java does not trim: a no-break space, a zero-width
// character or a byte order mark.
func Invisible(s string) (rune, bool) {
	for _, r := range s {
		if r >= utf8.RuneSelf && isInvisible(r) {
			return r, true
		}
	}
	return 0, false
}

// isInvisible reports whether a character outside ASCII is invisible.
func isInvisible(r rune) bool {
	switch r {
	case '\u00a0', '\u2007', '\u202f', '\u00ad':
		return true
	}
	return r > unicode.MaxLatin1 && unicode.Is(unicode.Cf, r)
}

// IsASCII reports whether s has only ASCII characters.
func IsASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// PlainDigits replaces the digits of other scripts, which Java reads as numbers, by ASCII digits.
func PlainDigits(s string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf || !unicode.IsDigit(r) {
			return r
		}
		// Unicode has the digits of a script in a row, from zero to nine.
		zero := r
		for n := range rune(10) {
			if !unicode.IsDigit(r - n - 1) {
				zero = r - n
				break
			}
		}
		return '0' + (r-zero)%10
	}, s)
}

// Curly reports whether s contains a typographic quote or dash.
func Curly(s string) bool { return strings.ContainsAny(s, "“”„‘’‚«»–—") }

// Quoted reports whether s begins and ends with the same quote. A shell's `command` is not quoted.
func Quoted(s string) bool {
	return len(s) >= 2 && (s[0] == '"' || s[0] == '\'' || s[0] == '`' && command(s) == 0) && s[len(s)-1] == s[0]
}

// DriveLetter reports whether v begins like a Windows path, such as C:\.
func DriveLetter(v string) bool {
	return len(v) > 2 && isLetter(v[0]) && v[1] == ':' && (v[2] == '\\' || v[2] == '/')
}

// failures has what template engines print for a missing value, by the first byte.
var failures = [...][]string{{"<no value>", "<nil>", "<null>"}, {"%!s(", "%!v("}, {"[object Object]"}}

// IsFailedTemplate reports whether v contains what template engines print for a missing value.
func IsFailedTemplate(v string) bool {
	for _, texts := range failures {
		for rest := v; ; rest = rest[1:] {
			i := strings.IndexByte(rest, texts[0][0])
			if i < 0 {
				break
			}
			rest = rest[i:]
			for _, s := range texts {
				if strings.HasPrefix(rest, s) {
					return true
				}
			}
		}
	}
	return false
}

// IsStandIn reports whether v is a word in capitals that describes a value, such as SECRET or
// CA-PEM.
func IsStandIn(v string) bool {
	if len(v) > 40 {
		return false
	}
	letter := false
	for _, b := range []byte(v) {
		if b >= 'A' && b <= 'Z' {
			letter = true
		} else if !IsDigit(b) && b != '_' && b != '-' {
			return false
		}
	}
	return letter
}

// IsNullWord reports whether v is what a programming language prints for a missing value.
func IsNullWord(v string) bool {
	switch v {
	case "null", "NULL", "nil", "None", "none", "undefined", "NaN", "N/A", "n/a", "~":
		return true
	}
	return false
}

// Squash returns only the letters and digits of s, in upper case.
func Squash(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z':
			return r - 'a' + 'A'
		case r >= 'A' && r <= 'Z', r >= '0' && r <= '9':
			return r
		}
		return -1
	}, s)
}
