// Package userinfo decides what is a secret inside a value, so that the rest can be printed: the
// login of an address, as in https://user:password@proxy.example.com, its query, and the value
// of a name such as password. It also finds a value that has run into the name of a config.
//
// Its functions are pure and safe for concurrent use.
package userinfo

import (
	"encoding/json"
	"iter"
	"strings"
)

// afterScheme ends the scheme of an address.
const afterScheme = "://"

// Find returns the first login in a text: end is the index of the @ after it.
func Find(text string) (start, end int, ok bool) {
	if !strings.Contains(text, "@") {
		return 0, 0, false
	}
	for from, to := range parts(text) {
		if start, end, ok := login(text[from:to]); ok {
			return from + start, from + end, true
		}
	}
	return 0, 0, false
}

// Replace replaces each login in a text, with the @ after it.
func Replace(text, by string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	return rewrite(text, func(part string) string {
		if start, end, ok := login(part); ok {
			return part[:start] + by + part[end+len("@"):]
		}
		return part
	})
}

// login returns what may be a login in one of the [parts] of a text: all before the last @, if that has a colon.
// Only a scheme at the beginning is left out.
//
// Passwords often contain characters that would have to be escaped, so nothing tells them from a host, a path or
// the next address of a list. These count as a part of the login if an @ follows.
func login(part string) (start, end int, ok bool) {
	colon, end := strings.IndexByte(part, ':'), strings.LastIndexByte(part, '@')
	if colon < 0 || colon > end {
		return 0, 0, false
	}
	if strings.HasPrefix(part[colon:], afterScheme) {
		start = colon + len(afterScheme)
	}
	return start, end, start < end
}

// parts yields the bounds of the parts of a text in which to look for addresses. In a JSON object or array these are
// its strings, except the principals of filters, such as User:alice@example.com. Any other text is one part.
func parts(text string) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		if !isJSON(text) {
			yield(0, len(text))
			return
		}

		previous := ""
		for from := 0; ; {
			quote := strings.IndexByte(text[from:], '"')
			if quote < 0 {
				return
			}
			from += quote + 1
			to := from + stringLength(text[from:])

			part := text[from:to]
			isPrincipal := previous == "principal" && strings.Count(part, ":") == 1 && !strings.Contains(part, afterScheme)
			if !isPrincipal && !yield(from, to) {
				return
			}
			previous, from = part, to+1
		}
	}
}

func isJSON(text string) bool {
	text = strings.TrimSpace(text)
	return (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) && json.Valid([]byte(text))
}

// stringLength returns the index of the quote that ends a string of valid JSON.
func stringLength(rest string) (n int) {
	for ; rest[n] != '"'; n++ {
		if rest[n] == '\\' {
			n++
		}
	}
	return n
}

// rewrite returns a text in which each of its [parts] is replaced by the result of edit.
func rewrite(text string, edit func(part string) string) string {
	var b strings.Builder
	written := 0
	for from, to := range parts(text) {
		b.WriteString(text[written:from])
		b.WriteString(edit(text[from:to]))
		written = to
	}
	return b.String() + text[written:]
}
