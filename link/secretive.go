package link

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
)

// Lengths of strings, in bytes: of the shortest secret, and of a word that is too long
// to be one.
const (
	shortSecret = 8
	longWord    = 16
)

// Secretive reports whether a name that is not a key may be a secret: it looks like
// base64, or has a word that is too long or too mixed for a name. This happens when a
// settings file has a line of a private key by itself, or when a password lost its
// flag. Don't print or log such a name.
func Secretive(name string) bool {
	if len(name) < shortSecret || !odd(name) {
		return false
	}
	if _, known := LookupKey(name); known {
		return false
	}
	if _, foreign := NonLinkKey(name); foreign {
		return false
	}
	_, near := SuggestKey(name)
	return !near
}

// shownName returns the name of a config as it may be printed.
func shownName(name string) string { return userinfo.ShownName(name, Secretive) }

// shownKey returns the part of a name that is a key, or nothing if that may be a secret.
func shownKey(name string) string {
	if shownName(name) == userinfo.Redacted {
		return ""
	}
	key, _ := userinfo.CutName(name)
	return key
}

// odd reports whether a string does not look like a name that people choose.
func odd(name string) bool {
	if strings.ContainsAny(name, "+/=") {
		return true
	}
	const marks = "._-"
	single := !strings.ContainsAny(name, marks)
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return strings.ContainsRune(marks, r) }) {
		switch {
		case len(word) < shortSecret, isPlainWord(word):
		case len(word) >= longWord, single, strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != word:
			return true
		}
	}
	return false
}

// isPlainWord reports whether w is a word of at most 15 letters or made of several:
// hostname, linkMode, PASSWORD, peerID.
func isPlainWord(w string) bool {
	lower := func(s string) int { return len(s) - len(strings.TrimLeft(s, "abcdefghijklmnopqrstuvwxyz")) }
	if len(w) < longWord && strings.Trim(w, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		return true
	}
	n := lower(w)
	for n < longWord {
		if w = w[n:]; w == "" {
			return true
		}
		n = 1 + lower(w[1:])
		switch {
		case w[0] < 'A' || w[0] > 'Z':
			return false
		case n > 2:
		case strings.HasPrefix(w, "URL"):
			n = len("URL")
		case strings.HasPrefix(w, "ID"), strings.HasPrefix(w, "Id"):
			n = len("ID")
		default:
			return false
		}
	}
	return false
}
