package host

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

// logsWith returns a source and a mirror topic with these ends.
func logsWith(source, mirror []int64) *logcheck.Logs {
	return &logcheck.Logs{Source: sourceWith(source...).TopicInfo, Mirror: sourceWith(mirror...).TopicInfo}
}

// check does with the lags what a call of Job.CheckSource does.
func (o *observation) check(logs *logcheck.Logs) (_ *logcheck.Stall, meetsTransaction bool) {
	o.setLags(logs, &store.CopyState{})
	return o.noteLags(logs)
}

func kindOf(s *logcheck.Stall) logcheck.StallKind {
	if s == nil {
		return 0
	}
	return s.Kind
}

// The source ends at 9.
func TestWhenAPartitionIsStalled(t *testing.T) {
	for name, c := range map[string]struct {
		end, stable int64
		cause       error
		after       time.Duration
		want        logcheck.StallKind
	}{
		"caught up":                     {9, 9, nil, time.Hour, 0},
		"caught up, and throttled":      {9, 9, ErrThrottled, time.Hour, 0},
		"caught up, and failing":        {9, 9, store.ErrPeerRefused, 0, logcheck.Failing},
		"with a lag":                    {3, 9, nil, stuckAfter - 1, 0},
		"with an old lag":               {3, 9, nil, stuckAfter, logcheck.Stuck},
		"throttled":                     {3, 9, ErrThrottled, stuckAfter - 1, logcheck.Throttled},
		"throttled to a stop":           {3, 9, ErrThrottled, stuckAfter, logcheck.Stuck},
		"at a new transaction":          {0, 0, nil, transactionAfter - 1, 0},
		"at an old transaction":         {0, 0, nil, transactionAfter, logcheck.AwaitsTransaction},
		"before a transaction":          {2, 3, nil, stuckAfter, logcheck.Stuck},
		"with an unknown stable offset": {3, store.UnknownOffset, nil, stuckAfter, logcheck.Stuck},
	} {
		bubble.Test(t, func(t *testing.T) {
			var o observation
			logs := logsWith([]int64{9}, []int64{c.end})
			logs.Source.StableOffsets = []int64{c.stable}
			o.check(logs)
			time.Sleep(c.after)
			o.noteDelay(0, c.cause)

			if stall, polls := o.check(logs); kindOf(stall) != c.want || polls != (c.stable < 9) {
				t.Errorf("%s: the stall is %+v, want the kind %d; the source is polled: %v", name, stall, c.want, polls)
			}
		})
	}
}

func TestAnEmptyPartitionIsNotStalledByAQuota(t *testing.T) {
	var o observation
	o.noteDelay(0, ErrThrottled)
	if stall, _ := o.check(logsWith([]int64{0}, []int64{0})); stall != nil {
		t.Errorf("the stall is %+v", stall)
	}
}

func TestACopiedTransactionNeedsNoPolling(t *testing.T) {
	var o observation
	o.check(logsWith([]int64{9}, []int64{3}))
	logs := logsWith([]int64{9}, []int64{9})
	logs.Source.StableOffsets = []int64{5}
	if _, polls := o.check(logs); polls {
		t.Error("the source is polled, although the mirror topic has no lag")
	}
}

func TestTheWaitOfAPartitionBeginsWithItsLag(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var o observation
		want := func(what string, source, mirror int64, kind logcheck.StallKind) {
			t.Helper()
			time.Sleep(stuckAfter)
			o.noteDelay(0, ErrThrottled)
			if stall, _ := o.check(logsWith([]int64{source}, []int64{mirror})); kindOf(stall) != kind {
				t.Errorf("%s: the stall is %+v, want the kind %d", what, stall, kind)
			}
		}
		want("no lag", 3, 3, 0)
		want("a new lag", 9, 3, logcheck.Throttled)
		want("an advance", 9, 4, logcheck.Throttled)
		want("no advance", 9, 4, logcheck.Stuck)

		time.Sleep(delayLasts - 1)
		o.check(logsWith([]int64{9}, []int64{9}))
		if o.delays == nil {
			t.Error("a cause is forgotten early")
		}
		time.Sleep(time.Nanosecond)
		o.check(logsWith([]int64{9}, []int64{9}))
		if o.delays != nil {
			t.Errorf("a topic without a lag keeps the delays %v", o.delays)
		}
	})
}

func TestNoDelayIsKeptWithoutALagOrAMirrorTopic(t *testing.T) {
	var o observation
	o.noteDelay(0, nil)
	if o.delays != nil {
		t.Error("a removed cause is kept")
	}
	o.check(&logcheck.Logs{Source: sourceWith(9).TopicInfo})
	if o.delays != nil {
		t.Error("a mirror topic that is not described has a delay")
	}
}

func TestTheWorstStallOfTheLowestPartitionIsShown(t *testing.T) {
	now := time.Now()
	stuck, throttled := &delay{sourceEnd: 9, stable: 9}, &delay{sourceEnd: 9, stable: 9, unmoved: now, cause: ErrThrottled, causeAt: now}
	all := delays{0: {}, 1: throttled, 2: stuck, 3: throttled, 4: stuck, 5: stuck}
	for range 20 { // the order of a map changes
		if worst := all.worst(now); worst.Partition != 2 || worst.Kind != logcheck.Stuck {
			t.Fatalf("the worst stall is %+v", worst)
		}
	}
}

func TestWhenAStallBecomesAFailure(t *testing.T) {
	const never = -1
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		lags bool
		// early is the cause for 40 seconds, and late the cause afterwards.
		early, late error
		since       time.Duration
	}{
		"stuck":                      {lags: true},
		"stuck, and failing later":   {lags: true, late: broken},
		"failing without a lag":      {early: broken, late: store.ErrPeerRefused},
		"failing only later":         {late: broken, since: 40 * time.Second},
		"throttled, and then failed": {early: ErrThrottled, late: broken, since: 40 * time.Second},
		"failing no more":            {early: broken, since: never},
	} {
		bubble.Test(t, func(t *testing.T) {
			var o observation
			began, logs := time.Now(), logsWith([]int64{3}, []int64{3})
			if c.lags {
				logs.Source.EndOffsets[0] = 9
			}
			for passed := time.Duration(0); passed < 2*time.Minute; passed += 10 * time.Second {
				o.noteDelay(0, map[bool]error{true: c.early, false: c.late}[passed < 40*time.Second])
				o.check(logs)

				since, err := o.stallFailure(time.Now())
				if fails := c.since != never && passed >= c.since+stallAlarmAfter; (err != nil) != fails || fails && since.Sub(began) != c.since {
					t.Fatalf("%s: after %v the failure is %v, since %v", name, passed, err, since.Sub(began))
				}
				time.Sleep(10 * time.Second)
			}
		})
	}
}

func TestTheOldestStallIsTheFailure(t *testing.T) {
	now, broken := time.Now(), errors.New("broken")
	ago := func(minutes time.Duration) time.Time { return now.Add(-minutes * time.Minute) }
	o := observation{findings: &findings{delays: delays{
		0: {sourceEnd: 9, stable: 9, unmoved: ago(2), causeSince: ago(9)},
		1: {sourceEnd: 9, stable: 9, unmoved: now, cause: broken, causeAt: now, causeSince: ago(3)},
		2: {sourceEnd: 9, unmoved: ago(9)}, // waits for a transaction
	}}}
	for range 20 { // the order of a map changes
		if since, err := o.stallFailure(now); since != ago(3) || !errors.Is(err, broken) || !strings.Contains(err.Error(), "partition 1 ") {
			t.Fatalf("the failure is %v, since %v", err, now.Sub(since))
		}
	}
}

func TestStallsAreWatchedBetweenTwoChecks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var o observation
		o.check(logsWith([]int64{9, 9}, []int64{3, 3}))
		time.Sleep(stallWatchPeriod/2 - 1)
		early := o.lagsUnchecked()
		time.Sleep(time.Nanosecond)
		if early || !o.lagsUnchecked() {
			t.Errorf("the ends are read just before half of the period: %v, and then: %v", early, o.lagsUnchecked())
		}

		time.Sleep(lagsLast)
		if stall := o.noteCopied([]int64{4, 4}); stall != nil || !o.lags.hasExpired() {
			t.Errorf("after an advance the stall is %+v, and the old lags count: %v", stall, !o.lags.hasExpired())
		}
		time.Sleep(stuckAfter)
		if stall := o.noteCopied([]int64{5}); kindOf(stall) != logcheck.Stuck || stall.Partition != 1 || o.lags.hasExpired() {
			t.Errorf("without an advance the stall is %+v, and the lags have expired: %v", stall, o.lags.hasExpired())
		}
		if stall := o.noteCopied([]int64{5, 4}); kindOf(stall) != logcheck.Stuck {
			t.Errorf("with the same end the stall is %+v", stall)
		}

		o.caughtUp()
		if o.lagsUnchecked() {
			t.Error("the ends are read after a Fetch has succeeded")
		}
		o.check(logsWith([]int64{9, 9}, []int64{9, 9}))
		if o.delays != nil {
			t.Errorf("the delays are %v", o.delays)
		}
		time.Sleep(stallWatchPeriod)
		if o.lagsUnchecked() {
			t.Error("the ends of a topic without a lag are read")
		}
	})
}

func TestAStallReplacesNoOtherObstacle(t *testing.T) {
	stall := logcheck.Decide(&logcheck.Case{Stall: &logcheck.Stall{Kind: logcheck.Stuck}})
	other := &logcheck.HoldUp{Reason: logcheck.Unreadable(0)}
	var o observation
	want := func(what string, reason *logcheck.Reason) {
		t.Helper()
		if got, _ := o.obstacleFor(); got != reason {
			t.Errorf("%s: the obstacle is %v, want %v", what, got, reason)
		}
	}

	o.noteStall(stall)
	want("a stall", stall.Reason)
	o.noteStall(nil)
	want("its end", nil)
	o.noteObstacle(other)
	o.noteStall(stall)
	o.noteStall(nil)
	want("beside another", other.Reason)
}

func TestTheAPIShowsOnlyTheTextOfAStalledCause(t *testing.T) {
	for cause, want := range map[error]logcheck.Reason{
		Stalled(link.TaskAuthorizationError, errors.New("no right")): {Code: link.TaskAuthorizationError, Text: "no right"},

		store.ErrPeerRefused:      {Code: link.TaskAuthenticationError, Text: "login"},
		store.ErrPeerUnreachable:  {Code: link.TaskInternalError, Text: "does not answer"},
		errOutdated:               {Code: link.TaskUnknownTopicOrPartition, Text: "outdated"},
		errors.New("at 10.0.0.7"): {Code: link.TaskInternalError, Text: "health check"},
	} {
		if got := reasonOfDelay(cause); got.Code != want.Code || !strings.Contains(got.Text, want.Text) {
			t.Errorf("%v is shown as %+v, want %+v", cause, got, want)
		}
	}
}
