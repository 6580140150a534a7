// Package excerpt shortens long texts in the failures of package fsmtest.
package excerpt

import (
	"fmt"
	"unicode/utf8"
)

// Around returns a text for a failure. Of a long one it keeps the part around a byte, and the length.
func Around(text string, at int) string {
	const whole, around = 80, 12
	if len(text) <= whole {
		return text
	}

	from, to := max(at-around, 0), min(at+around, len(text))
	for from > 0 && !utf8.RuneStart(text[from]) {
		from--
	}
	for to < len(text) && !utf8.RuneStart(text[to]) {
		to++
	}
	part := text[from:to]
	if from > 0 {
		part = "…" + part
	}
	if to < len(text) {
		part += "…"
	}
	return fmt.Sprintf("%s (%d bytes)", part, len(text))
}

// FirstDifference returns the index of the first byte at which two texts differ.
func FirstDifference(a, b string) int {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}
