package topics

import (
	"iter"
	"slices"
)

// OffsetAt returns the offset of a partition, or 0 if the list has none.
func OffsetAt(list []int64, partition int) int64 {
	if partition < len(list) {
		return list[partition]
	}
	return 0
}

// Beyond yields the partitions that end after their limits. It skips a partition that a list lacks. Every known end
// is beyond a negative limit, so that a damaged offset of a truncation does not look harmless.
func Beyond(ends, limits []int64) iter.Seq[int] {
	return func(yield func(int) bool) {
		for p := range min(len(ends), len(limits)) {
			if ends[p] > limits[p] && !yield(p) {
				return
			}
		}
	}
}

// FirstBeyond returns the first partition of [Beyond], or -1.
func FirstBeyond(ends, limits []int64) int {
	for p := range Beyond(ends, limits) {
		return p
	}
	return -1
}

// Padded returns a list with at least n partitions; those that it adds have the offset 0.
func Padded(list []int64, n int) []int64 {
	return append(slices.Clip(list), make([]int64, max(n-len(list), 0))...)
}
