// Package userinfo decides what is a secret inside a value, so that the rest can be printed: the
// login of an address, as in https://user:password@proxy.example.com, its query, and the value
// of a name such as password.
//
// Its functions are pure and safe for concurrent use.
package userinfo

import (
	"iter"
	"strings"
)

// Find returns the first login in a text: end is the index of the @ after it. JSON has none, as filters
// name principals there.
//
// Passwords often contain a character that would have to be escaped. Then everything before the last
// @ of the address is its login.
func Find(text string) (start, end int, ok bool) {
	for start, end := range all(text) {
		return start, end, true
	}
	return 0, 0, false
}

// all yields all logins like [Find].
func all(text string) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		if strings.IndexByte(text, '@') < 0 || strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[{") {
			return
		}
		const scheme = "://"
		for start, from := 0, text; ; {
			address, rest, more := strings.Cut(from, scheme)
			if n := login(address, start > 0); n > 0 && !yield(start, start+n) || !more {
				return
			}
			start, from = start+len(address)+len(scheme), rest
		}
	}
}

// login returns the length of the login that an address begins with, 0 if there is none.
func login(address string, afterScheme bool) int {
	authority := address
	if i := strings.IndexAny(address, "/?#"); i >= 0 {
		authority = address[:i]
	}
	if end := strings.LastIndexByte(authority, '@'); end > 0 && afterScheme {
		return end
	}
	end, colon := strings.LastIndexByte(address, '@'), strings.IndexByte(authority, ':')
	if colon < 0 || colon > end {
		return 0
	}
	return end
}

// Hide replaces each login in a text, so that the text can be printed.
func Hide(text string) string { return Replace(text, Redacted+"@") }

// Replace replaces each login in a text, with the @ after it.
func Replace(text, by string) string {
	var b strings.Builder
	from := 0
	for start, end := range all(text) {
		b.WriteString(text[from:start])
		b.WriteString(by)
		from = end + 1
	}
	return b.String() + text[from:]
}
