package host

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestLagsAfterAFailedFetch(t *testing.T) {
	const call = time.Hour // from the check to the failure
	for name, c := range map[string]struct {
		mirrorEnd int64
		isEarlier bool          // the lags are from before the call
		lasts     time.Duration // after the check; 0 if the lags are gone
	}{
		"no lag":               {mirrorEnd: 9, lasts: lagsLastAfterFailure},
		"a delayed partition":  {mirrorEnd: 3, lasts: lagsLastAfterFailure + call},
		"of an earlier call":   {mirrorEnd: 9, isEarlier: true},
		"earlier, and delayed": {mirrorEnd: 3, isEarlier: true},
	} {
		bubble.Test(t, func(t *testing.T) {
			var o observation
			o.check(logsWith([]int64{9}, []int64{c.mirrorEnd}))
			began := time.Now()
			if c.isEarlier {
				began = began.Add(1)
			}
			time.Sleep(call)

			o.expireLags(began)
			if (o.lags.lags == nil) != c.isEarlier || !c.isEarlier && o.lags.lasts != c.lasts {
				t.Errorf("%s: the lags are %+v", name, o.lags)
			}
		})
	}
}

func TestASuccessLowersTheLagsUnlessAnEarlierOneWasUntrue(t *testing.T) {
	var o observation
	want := func(what string, sourceEnd, mirrorEnd, lag int64) {
		t.Helper()
		logs := logsWith([]int64{sourceEnd}, []int64{mirrorEnd})
		logs.Source.StableOffsets = []int64{sourceEnd - 1}
		o.check(logs)
		o.caughtUp()
		if o.lags.lags[0].Lag != lag {
			t.Errorf("%s: the lags are %+v, want %d", what, o.lags.lags, lag)
		}
	}
	want("up to the open transaction", 10, 3, 1)
	want("the success was true", 20, 9, 1)
	want("it was untrue", 30, 18, 12)
	want("the lag remains", 40, 28, 12)
	want("caught up", 50, 39, 1)
}

func TestWhatCountsAsAnAdvance(t *testing.T) {
	for name, c := range map[string]struct {
		ends       []int64
		some, each bool
	}{
		"none":                    {[]int64{3, 3, 9}, false, false},
		"one of two with a lag":   {[]int64{3, 4, 9}, true, false},
		"both with a lag":         {[]int64{4, 4, 9}, true, true},
		"one has lost its leader": {[]int64{4, 4, store.UnknownOffset}, true, false},
	} {
		for _, followsCheck := range []bool{false, true} {
			var o observation
			o.check(logsWith([]int64{9, 9, 9}, []int64{3, 3, 9}))
			o.wait = &wait{}
			o.noteAdvance(logsWith([]int64{9, 9, 9}, c.ends), followsCheck)
			if endsWait, works := o.wait == nil, !o.lastCopied().IsZero(); endsWait != c.some || works != (c.each && followsCheck) {
				t.Errorf("%s, after a check: %v: the wait ends: %v; the Fetch works: %v", name, followsCheck, endsWait, works)
			}
		}
	}
	if some, each := new(lagReading).advanceSince(logsWith([]int64{9}, []int64{9})); some || each {
		t.Error("the first check shows an advance")
	}
}

func TestWhichFailuresARestartCanCause(t *testing.T) {
	fetch, reset := string(fsm.Fetch), errors.New("reset")
	for name, c := range map[string]struct {
		failure scheduler.Failure
		want    bool
	}{
		"a Fetch":          {scheduler.Failure{What: fetch, Err: reset}, true},
		"an audit":         {scheduler.Failure{What: whatAudit, Err: reset}, true},
		"a task":           {scheduler.Failure{What: string(link.TaskTopicConfigsSync), Err: reset}, true},
		"a missing leader": {scheduler.Failure{What: fetch, Err: Stalled(link.TaskUnknownTopicOrPartition, reset)}, true},
		"a Drain":          {scheduler.Failure{What: string(fsm.Drain), Err: reset}, false},
		"a timeout":        {scheduler.Failure{What: fetch, Err: reset, TimesOut: true}, false},
		"a login":          {scheduler.Failure{What: fetch, Err: store.ErrPeerRefused}, false},
		"a permission":     {scheduler.Failure{What: fetch, Err: Stalled(link.TaskAuthorizationError, reset)}, false},
	} {
		if got := mayBeRestart(&c.failure); got != c.want {
			t.Errorf("%s: a restart can be the cause: %v", name, got)
		}
	}
}

func TestOnlyALinkThatHasWorkedGetsAGrace(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var all observations
		a, b := &store.Mirror{Link: "dr", Topic: "a"}, &store.Mirror{Link: "dr", Topic: "b"}
		failure := &Failure{Link: "dr", Topic: "a", Since: time.Now()}
		want := func(what string, isInGrace bool) {
			t.Helper()
			if all.isInGrace(failure) != isInGrace {
				t.Errorf("%s: the failure is in its grace: %v", what, !isInGrace)
			}
		}

		all.of(a)
		all.noteCopying(a, &observation{linkName: "dr"})
		want("only a forgotten topic has worked", false)
		all.noteCopying(b, all.of(b))
		all.noteCopying(b, all.of(b))
		time.Sleep(restartGrace - 1)
		want("another topic has worked", true)
		time.Sleep(time.Nanosecond)
		want("after the grace", false)

		all.of(a).copied = time.Now()
		want("after an advance", true)
		all.forget(a)
		failure.Since = time.Now()
		want("without the topic that never worked", true)
		all.forget(b)
		want("without any topic", false)
		if len(all.copying) != 0 {
			t.Errorf("the links %v are still counted", all.copying)
		}
	})
}

func TestAPartitionThatIsKnownAgainInterruptsTheCopy(t *testing.T) {
	var o observation
	var periods []uint32
	for _, unknown := range [][]int{nil, {1}, {1, 2}, {2}, {2}, nil} {
		o.noteMatch(unknown)
		periods = append(periods, o.period)
	}
	wantSlice(t, "the interruptions", periods, 0, 0, 0, 1, 1, 2)
}

func TestAHoldUpLastsWhileItsCauseStays(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var o observation
		first, second := &logcheck.HoldUp{Cause: &logcheck.Cause{}}, &logcheck.HoldUp{Cause: &logcheck.Cause{}}
		m := &store.Mirror{StateTime: time.Now()}

		var lasted []time.Duration
		for i, held := range []*logcheck.HoldUp{first, first, second, second, nil, second, second, second} {
			if i == 7 {
				m.StateTime = time.Now() // another verb
			}
			o.beginDrain(m)
			if d := o.noteHoldUp(held); held != nil {
				lasted = append(lasted, d/time.Second)
			}
			time.Sleep(time.Second)
		}
		wantSlice(t, "the seconds", lasted, 0, 1, 0, 1, 0, 1, 0)
	})
}

func TestAHostRequiresWholeDescriptions(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(source, mirror *store.TopicInfo)
		isWhole bool
	}{
		"without optional lists": {func(_, _ *store.TopicInfo) {}, true},
		"with them":              {func(s, _ *store.TopicInfo) { s.StableOffsets, s.LeaderEnds = s.EndOffsets, s.EndOffsets }, true},
		"no mirror topic":        {func(_, m *store.TopicInfo) { *m = store.TopicInfo{} }, true},
		"the longest id":         {func(s, _ *store.TopicInfo) { s.ID = strings.Repeat("x", 64) }, true},
		"a longer id":            {func(s, _ *store.TopicInfo) { s.ID = strings.Repeat("x", 65) }, false},
		"an id with a space":     {func(_, m *store.TopicInfo) { m.ID = "an id" }, false},
		"no partition":           {func(s, _ *store.TopicInfo) { *s = sourceWith().TopicInfo }, false},
		"few starts":             {func(s, _ *store.TopicInfo) { s.StartOffsets = []int64{0} }, false},
		"few ends":               {func(_, m *store.TopicInfo) { m.EndOffsets = []int64{0} }, false},
		"few stable offsets":     {func(s, _ *store.TopicInfo) { s.StableOffsets = []int64{0} }, false},
		"few ends of leaders":    {func(s, _ *store.TopicInfo) { s.LeaderEnds = []int64{0} }, false},
	} {
		logs := logsWith([]int64{9, 9}, []int64{3, 3})
		c.change(&logs.Source, &logs.Mirror)
		job := &Job{duty: &duty{host: &host{plane: checkedPlane{}}}}
		if err := job.checkDescriptions(logs.Source, logs.Mirror); (err == nil) != c.isWhole || err != nil && !errors.Is(err, kv.ErrMisuse) {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestASuspendedTopicGetsNoObstacle(t *testing.T) {
	for _, isSuspended := range []bool{false, true} {
		o := observation{isSuspended: isSuspended}
		o.noteObstacle(&logcheck.HoldUp{Reason: logcheck.Unreadable(0)})
		if reason, _ := o.obstacleFor(); (reason == nil) != isSuspended {
			t.Errorf("suspended %t: the obstacle is %v", isSuspended, reason)
		}
	}
}
