package logcheck

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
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

// onePartition returns the logs of one partition, each from its start to its end.
func onePartition(sourceStart, sourceEnd, start, end int64) Logs {
	return New(store.TopicInfo{StartOffsets: []int64{sourceStart}, EndOffsets: []int64{sourceEnd}}, store.TopicInfo{StartOffsets: []int64{start}, EndOffsets: []int64{end}})
}

// Found is renewed whenever a loss becomes proved or a proved one grows, because an acceptance covers only those ends.
func TestHolesOfOneReading(t *testing.T) {
	skipping := func(kind link.LossKind) store.Loss {
		return store.Loss{Kind: kind, From: 3, To: 5, Count: 2, Skipping: true}
	}
	proved := func(to int64) store.Loss { return store.Loss{Kind: link.LossProved, From: 3, To: to, Count: to - 3} }
	for _, c := range []struct {
		name          string
		stored        store.Loss
		skippedTo     int64
		logs          Logs
		want          store.Loss
		skipsTo       int64
		renewsItsEnds bool
	}{
		{"a new hole", store.Loss{}, 0, onePartition(5, 9, 0, 3), skipping(link.LossProved), 0, true},
		{"no hole", store.Loss{}, 0, onePartition(3, 9, 0, 3), store.Loss{}, 0, false},
		{"an unknown end", store.Loss{}, 0, onePartition(5, unknown, 0, 3), store.Loss{}, 0, false},
		{"it is skipped", skipping(link.LossProved), 5, onePartition(5, 9, 0, 6), proved(5), 5, false},
		{"it has grown, and is skipped", skipping(link.LossProved), 7, onePartition(7, 9, 0, 8), proved(7), 7, true},
		{"an undecided one is skipped", skipping(""), 5, onePartition(5, 9, 0, 6), proved(5), 5, true},
		{"it grows", skipping(link.LossProved), 5, onePartition(7, 9, 0, 3), skipping(link.LossProved), 7, false},
		{"another replica has more of it", skipping(link.LossProved), 7, onePartition(4, 9, 0, 3), skipping(link.LossProved), 4, false},
		{"an undecided one is not skipped yet", skipping(""), 5, onePartition(5, 9, 0, 3), skipping(link.LossProved), 5, true},
		{"another replica has all of it", skipping(link.LossProved), 5, onePartition(3, 9, 0, 3), store.Loss{}, 0, false},
	} {
		state := store.CopyState{FirstOffsets: []int64{0}, Losses: &store.Losses{}}
		if c.stored != (store.Loss{}) {
			state.Losses.List = []store.Loss{c.stored}
		}
		var progress Progress
		progress.Note(&c.logs, &state, false, time.Unix(1, 0))
		progress.Partitions[0].SkipsTo = c.skippedTo

		losses := progress.NoteHoles(&c.logs, &state, false)
		got := append(losses.List, store.Loss{})[0]
		if got != c.want || len(losses.List) > 1 || progress.Partitions[0].SkipsTo != c.skipsTo || (losses.Found.Offsets != nil) != c.renewsItsEnds {
			t.Errorf("%s: %+v, and it skips to %d", c.name, losses, progress.Partitions[0].SkipsTo)
		}
	}
}

// A partition that reaches the end which its source had earlier was caught up at that earlier time.
func TestCaughtUpWithAnEarlierEnd(t *testing.T) {
	var progress Progress
	for i, c := range []struct {
		logs     Logs
		caughtUp int64
	}{
		{onePartition(0, 5, 0, 5), 0},
		{onePartition(0, 9, 0, 6), 0},
		{onePartition(0, 12, 0, 8), 0},
		{onePartition(0, 15, 0, 9), 1},
	} {
		progress.Note(&c.logs, &store.CopyState{}, false, time.Unix(int64(i), 0))
		if got := progress.Partitions[0].CaughtUp.Unix(); got != c.caughtUp {
			t.Errorf("after reading %d, it was caught up at %d, want %d", i, got, c.caughtUp)
		}
	}
}
