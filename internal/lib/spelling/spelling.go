// Package spelling finds the name that a misspelt one probably means, and recognizes the wish for a dry run in any
// spelling.
package spelling

import (
	"strings"
	"unicode"
)

// A name shorter than ShortName may have one edit, others maxDistance: with two edits,
// short words look alike.
const (
	ShortName   = 10
	maxDistance = 2
)

// MaxName is the length of the longest name for which [Nearest] finds one, in bytes.
const MaxName = 64

// Fold removes the differences between spellings of a name: letter case, spaces, "_", "-" and ".".
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("_-. ", r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// Nearest returns the entry of names that was probably misspelt as name. After [Fold], the two differ in at most two
// characters, and a short name only in one. The result is empty if there is no such entry.
func Nearest(name string, names ...string) string {
	if len(name) > MaxName {
		return ""
	}
	folded := make([]string, len(names))
	for i, n := range names {
		folded[i] = Fold(n)
	}
	if i := IndexOfNearest(Fold(name), folded); i >= 0 {
		return names[i]
	}
	return ""
}

// IndexOfNearest returns the index of the name that is nearest to another one, at most maxDistance edits
// away, one for a short name. Of equally near ones the first wins; -1 means that none is near.
func IndexOfNearest(name string, names []string) int {
	best, limit := -1, maxDistance
	if len(name) < ShortName {
		limit = 1
	}
	for i := range names {
		if d := Distance(name, names[i], limit); d <= limit {
			best, limit = i, d-1
		}
	}
	return best
}

// Distance returns how many bytes must be inserted, deleted, replaced or swapped with their
// neighbour to turn a into b (optimal string alignment). It stops counting above limit.
func Distance(a, b string, limit int) int {
	if len(a)-len(b) > limit || len(b)-len(a) > limit {
		return limit + 1
	}
	var short [3 * 64]int // enough for most names
	rows, n := short[:], len(b)+1
	if 3*n > len(rows) {
		rows = make([]int, 3*n)
	}
	before, last, row := rows[:n], rows[n:2*n], rows[2*n:3*n]
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		least := i
		for j := 1; j <= len(b); j++ {
			change := 1
			if a[i-1] == b[j-1] {
				change = 0
			}
			row[j] = min(last[j]+1, row[j-1]+1, last[j-1]+change)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
			least = min(least, row[j])
		}
		if least > limit {
			return limit + 1
		}
		before, last, row = last, row, before
	}
	return last[len(b)]
}
