package logcheck

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store"
)

func TestTooManyHolesBecomeALossWithoutOffsets(t *testing.T) {
	each := func(offset int64) []int64 { return slices.Repeat([]int64{offset}, maxLosses+1) }
	logs := New(store.TopicInfo{StartOffsets: each(5), EndOffsets: each(9)}, store.TopicInfo{StartOffsets: each(0), EndOffsets: each(3)})
	state := store.CopyState{FirstOffsets: each(0)}

	var progress Progress
	progress.Note(&logs, &state, false, time.Unix(1, 0))
	state.Losses = progress.NoteHoles(&logs, &state, false)
	if state.Losses == nil || state.Losses.List != nil || state.Losses.Other == "" {
		t.Fatalf("the losses are %+v", state.Losses)
	}
	if progress.NoteHoles(&logs, &state, false) != state.Losses {
		t.Error("the next check has something to store again, so the topic would never be copied")
	}
}
