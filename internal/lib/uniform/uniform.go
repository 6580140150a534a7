// Package uniform draws from long lists for the generators of the test kits.
package uniform

import (
	"math/bits"

	"pgregory.net/rapid"
)

// Pick draws an element of a list, and shrinks to the first. Unlike [rapid.SampledFrom], it draws the last elements of
// a long list about as often as the first ones.
func Pick[T any](t *rapid.T, what string, list ...T) T {
	n := bits.Len(uint(len(list))) + 2
	i := 0
	for _, bit := range rapid.SliceOfN(rapid.Bool(), n, n).Draw(t, what) {
		i *= 2
		if bit {
			i++
		}
	}
	return list[i*len(list)>>n]
}
