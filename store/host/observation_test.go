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

// The source ends at 9 in both partitions.
func TestLagsAtAStop(t *testing.T) {
	for name, c := range map[string]struct {
		mirrorEnds, stopEnds []int64
		want                 []link.MirrorLag
	}{
		"fewer partitions than the source": {[]int64{3, 3}, []int64{5}, []link.MirrorLag{
			{Partition: 0, Lag: 4, LastSourceFetchOffset: 5}, {Partition: 1, Lag: 6, LastSourceFetchOffset: 3},
		}},
		"an end below that of the check": {[]int64{3, 3}, []int64{3, 2}, []link.MirrorLag{
			{Partition: 0, Lag: 6, LastSourceFetchOffset: 3}, {Partition: 1, Lag: 6, LastSourceFetchOffset: 3},
		}},
	} {
		var o observation
		o.check(logsWith([]int64{9, 9}, c.mirrorEnds))
		o.noteStop(c.stopEnds)
		wantSlice(t, name, o.lags.lags, c.want...)
	}
}

func TestTheEndOfAnotherLinksTopicLeavesTheObservation(t *testing.T) {
	var all observations
	m := &store.Mirror{Topic: "t", LinkID: link.ID{1}}
	o := all.of(m)
	all.forget(&store.Mirror{Topic: "t", LinkID: link.ID{2}})
	all.forget(&store.Mirror{Topic: "unknown"})
	if all.of(m) != o {
		t.Error("the topic has a new observation")
	}
}

func TestWhichTopicsTheStatusKeepsLookingAt(t *testing.T) {
	passed := store.CopyState{Losses: &store.Losses{Passed: store.Loss{Count: 1}}}
	reason := func(code link.TaskErrorCode) link.LinkTaskError { return link.LinkTaskError{ErrorCode: code} }
	for name, c := range map[string]struct {
		mirror               store.Mirror
		copies               bool
		isKept, mayBeRestart bool
	}{
		"a sound topic":                    {mirror: store.Mirror{Status: link.MirrorActive}, copies: true},
		"records have passed":              {mirror: store.Mirror{Status: link.MirrorActive, Copy: passed}, copies: true, isKept: true},
		"records have passed, and a pause": {mirror: store.Mirror{Status: link.MirrorPaused, Copy: passed}},
		"a loss":                           {mirror: store.Mirror{Status: link.MirrorPaused, Copy: store.CopyState{Loss: "gone"}}, isKept: true},
		"a loss, and failed":               {mirror: store.Mirror{Status: link.MirrorFailed, Copy: store.CopyState{Loss: "gone"}}},
		"a missing right":                  {mirror: store.Mirror{Status: link.MirrorActive, Reason: reason(link.TaskAuthorizationError)}, isKept: true},
		"a silent leader":                  {mirror: store.Mirror{Status: link.MirrorActive, Reason: reason(link.TaskInternalError)}, isKept: true, mayBeRestart: true},
	} {
		var all observations
		all.noteWork(&c.mirror, c.copies)
		if l, isKept := all.lacking[""]; isKept != c.isKept || l.mayBeRestart != c.mayBeRestart {
			t.Errorf("%s: the topics are %+v", name, all.lacking)
		}
	}
}

func TestALossIsAFailureBesidePassedRecords(t *testing.T) {
	var all observations
	m := &store.Mirror{Topic: "t", Status: link.MirrorActive, Copy: store.CopyState{Loss: "gone", Losses: &store.Losses{Passed: store.Loss{Count: 1}}}}
	all.of(m)
	all.noteWork(m, true)

	var status Status
	all.addTo(&status)
	if len(status.Failures) != 1 || !strings.Contains(status.Failures[0].Err.Error(), "gone") {
		t.Errorf("the failures are %+v", status.Failures)
	}
}

func TestTheAuditWatchesATopicThatBecomesAMirrorTopicOfItsLink(t *testing.T) {
	u := &audit{link: &store.Link{ID: link.ID{1}}, watched: map[string]Failure{}}
	fenced := fsm.MirrorState{Status: link.MirrorPendingMirror}
	err := u.check(t.Context(), nil, []store.Mirror{{Topic: "own", LinkID: link.ID{1}, State: fenced}, {Topic: "other", LinkID: link.ID{2}, State: fenced}})
	if err != nil {
		t.Fatal(err)
	}
	wantSlice(t, "the watched topics", u.watchedTopics(), "own")
}

// The targets of a promotion must outlast a pause of its link, while a reversal reads its targets anew.
func TestOnlyAPromotionRemembersItsDrainWhileNothingIsCopied(t *testing.T) {
	for verb, want := range map[fsm.Underway]bool{fsm.Promoting: true, fsm.ReversingToStart: false} {
		var o observation
		m := &store.Mirror{State: fsm.MirrorState{Verb: verb}}
		o.beginDrain(m)
		o.noteIdle(m)
		if got := !o.lastDraining().began.IsZero(); got != want {
			t.Errorf("with the verb %q, the drain is remembered: %t", verb, got)
		}
	}
}

func TestASleepingTopicKeepsItsDelaysOnlyIfItsSuccessIsDoubted(t *testing.T) {
	for _, isDoubted := range []bool{false, true} {
		var o observation
		o.check(logsWith([]int64{9}, []int64{3}))
		o.lags.doubted = isDoubted
		o.noteSleep()
		if (o.delays != nil) != isDoubted {
			t.Errorf("doubted: %t; the delays are %v", isDoubted, o.delays)
		}
	}
}

func TestARestingTopicCountsAsWatchedOnlyUntilItsCopyingEnds(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		o := observation{findings: &findings{}}
		o.rests.Store(true)
		o.endCopying()
		ended := time.Now()

		time.Sleep(time.Hour)
		o.endCopying()
		if !o.watched.Equal(ended) {
			t.Errorf("the source counts as watched until %v, want %v", o.watched, ended)
		}
	})
}

func TestOnlyACompactedTopicIsRenewedAtTheEnd(t *testing.T) {
	var all observations
	var renewals []renewal
	for _, topic := range []string{"unchecked", "plain", "compacted"} {
		o := all.of(&store.Mirror{Topic: topic})
		if topic != "unchecked" {
			o.findings = &findings{}
			o.progress.Compacted = topic == "compacted"
		}
		renewals = all.appendRenewal(renewals, topic)
	}
	if len(renewals) != 1 || renewals[0].topic != "compacted" {
		t.Errorf("the renewals are %+v", renewals)
	}
}
