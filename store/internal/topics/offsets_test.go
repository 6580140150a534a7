package topics_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

func TestBeyond(t *testing.T) {
	for _, c := range []struct {
		name         string
		ends, limits []int64
		all          []int
		first        int
	}{
		{"equal or shorter", []int64{5, 4}, []int64{5, 5}, nil, -1},
		{"longer", []int64{5, 6, 1}, []int64{5, 5, 0}, []int{1, 2}, 1},
		{"unknown end", []int64{-1}, []int64{0}, nil, -1},
		{"negative limit", []int64{5}, []int64{-1}, []int{0}, 0},
		{"more ends", []int64{6, 6}, []int64{5}, []int{0}, 0},
		{"more limits", nil, []int64{5}, nil, -1},
		{"padded limits", []int64{5, 0, 1}, topics.Padded([]int64{5}, 3), []int{2}, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			all, first := slices.Collect(topics.Beyond(c.ends, c.limits)), topics.FirstBeyond(c.ends, c.limits)
			if !slices.Equal(all, c.all) || first != c.first {
				t.Errorf("got %v and %d, want %v and %d", all, first, c.all, c.first)
			}
		})
	}
}

func TestAMissingPartitionIsEmpty(t *testing.T) {
	shared := []int64{7, 8}
	list := shared[:1]
	got := slices.Concat([]int64{topics.OffsetAt(list, 0), topics.OffsetAt(list, 1)}, topics.Padded(list, 2), topics.Padded(shared, 1))
	if want := []int64{7, 0, 7, 0, 7, 8}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
