package linktask_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/link"
)

// results are sorted from the best to the worst.
var results = []link.TaskErrorCode{"", link.TaskConsumerGroupInUse, link.TaskInternalError}

func statusWith(code link.TaskErrorCode, message string) fsm.TaskStatus {
	if code == link.TaskInternalError {
		return fsm.TaskStatus{State: link.TaskInError, Error: code, Message: message}
	}
	return fsm.TaskStatus{State: link.TaskActive, Error: code, Message: message}
}

func TestATaskShowsTheWorstResultOfItsShares(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var failing linktask.Failing
		var stored fsm.TaskStatus
		last := make([]int, 4) // the result of each share
		report := func(shares, unfinished uint64, result int) {
			round := linktask.Round{Shares: shares, Unfinished: unfinished, Code: results[result], Message: fmt.Sprint(shares)}
			failing = failing.For(stored).With(round)
			stored = statusWith(failing.Shown(stored, round))
			for share := range last {
				if shares&(1<<share) != 0 && (unfinished&(1<<share) == 0 || result > last[share]) {
					last[share] = result
				}
			}
			if slices.Index(results, stored.Error) < slices.Max(last) {
				t.Fatalf("the task is %+v after the results %v", stored, last)
			}
		}
		sets := rapid.Uint64Range(0, 15)
		for range 12 {
			report(sets.Draw(t, "shares"), sets.Draw(t, "unfinished"), rapid.IntRange(0, 2).Draw(t, "result"))
		}

		for share, result := range last {
			report(1<<share, 0, result)
		}
		settled := stored
		for share, result := range last {
			if report(1<<share, 0, result); stored != settled || stored.Error != results[slices.Max(last)] {
				t.Fatalf("the task goes from %+v to %+v with the same results %v", settled, stored, last)
			}
		}
	})
}

func TestSharesAfterAReportOfAnEarlierVersion(t *testing.T) {
	for _, c := range []struct {
		code       link.TaskErrorCode
		kept, want linktask.Failing
	}{
		{"", linktask.Failing{InError: 1, InUse: 2}, linktask.Failing{}},
		{link.TaskInternalError, linktask.Failing{}, linktask.Failing{InError: linktask.AllShares}},
		{link.TaskConsumerGroupInUse, linktask.Failing{InError: 1}, linktask.Failing{InUse: linktask.AllShares}},
	} {
		if got := c.kept.For(statusWith(c.code, "")); got != c.want {
			t.Errorf("%q with %+v holds for %+v, want %+v", c.code, c.kept, got, c.want)
		}
	}
}
