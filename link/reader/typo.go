package reader

import (
	"strings"
	"unicode"
)

// isTypo reports whether two names differ by one slip of a finger: a letter more or less, another letter, or two swapped
// ones. It rejects the differences by which people tell two things apart, as in broker-1 and broker-2, topicA and topicB,
// or west and test.
func isTypo(a, b string) bool {
	const shortest = 3
	if len(a) > len(b) {
		a, b = b, a
	}
	if len(b)-len(a) > 1 || len(a) < shortest || a == b {
		return false
	}

	i := 0
	for i < len(a) && a[i] == b[i] {
		i++
	}
	isLetter := func(k int) bool { return 0 <= k && k < len(b) && unicode.IsLetter(rune(b[k])) }
	enumerates := func(c byte) bool { return strings.IndexByte("abcdABCD", c) >= 0 }
	switch {
	case !isLetter(i-1) || !isLetter(i):
		return false
	case len(a) < len(b):
		return a[i:] == b[i+1:] && (isLetter(i+1) && (isLetter(i-2) || isLetter(i+2)) || isLetter(i-2) && isLetter(i-3) && !enumerates(b[i]))
	case !isLetter(i + 1):
		return false
	case a[i+1:] == b[i+1:]:
		return unicode.IsLetter(rune(a[i])) && (isLetter(i-2) || isLetter(i+2)) && (!enumerates(a[i]) || !enumerates(b[i]))
	}
	return a[i] == b[i+1] && a[i+1] == b[i] && a[i+2:] == b[i+2:]
}
