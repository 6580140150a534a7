package logcheck

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
)

func TestALossCountsItsPartitions(t *testing.T) {
	const first = "the source topic has removed the offsets 3 to 4 of partition 1 before they were copied"
	for want, starts := range map[string][]int64{
		"":                                     {3, 3, 3},
		first:                                  {3, 5, 3},
		first + " (2 partitions lack records)": {3, 5, 4},
	} {
		logs := New(store.TopicInfo{StartOffsets: starts, EndOffsets: []int64{9, 9, 9}}, store.TopicInfo{EndOffsets: []int64{3, 3, 3}})
		if got := logs.Missed(&store.CopyState{}); got != want {
			t.Errorf("the starts %v give %q, want %q", starts, got, want)
		}
	}
}
