package host

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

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
	synctest.Test(t, func(t *testing.T) {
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
		all.noteCopying(a, &observation{})
		want("only a forgotten topic has worked", false)
		all.noteCopying(b, all.of(b))
		all.noteCopying(b, all.of(b))
		time.Sleep(30*time.Second - 1)
		want("another topic has worked", true)
		time.Sleep(time.Nanosecond)
		want("after the grace", false)

		check := condition.Checked{Logs: logsWith([]int64{9}, []int64{9}), Copy: &store.CopyState{}}
		all.of(a).step(check, check)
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

func TestTheAuditWatchesATopicThatBecomesAMirrorTopicOfItsLink(t *testing.T) {
	u := &audit{link: &store.Link{ID: link.ID{1}}, watched: map[string]Failure{}}
	fenced := fsm.MirrorState{Status: link.MirrorPendingMirror}
	err := u.check(t.Context(), nil, []store.Mirror{{Topic: "own", LinkID: link.ID{1}, State: fenced}, {Topic: "other", LinkID: link.ID{2}, State: fenced}})
	if err != nil {
		t.Fatal(err)
	}
	wantSlice(t, "the watched topics", u.watchedTopics(), "own")
}

func TestOnlyACompactedTopicIsRenewedAtTheEnd(t *testing.T) {
	var all observations
	var renewals []renewal
	for _, topic := range []string{"unchecked", "plain", "compacted"} {
		o := all.of(&store.Mirror{Topic: topic})
		if topic != "unchecked" {
			logs := logsWith([]int64{9}, []int64{9})
			logs.Source.Compacted = topic == "compacted"
			o.step(condition.Described{Logs: logs, Stored: &store.CopyState{}, Next: &store.CopyState{}})
		}
		renewals = all.appendRenewal(renewals, &store.Mirror{Topic: topic})
	}
	if len(renewals) != 1 || renewals[0].topic != "compacted" {
		t.Errorf("the renewals are %+v", renewals)
	}
}

// logsWith returns a source and a mirror topic with these ends.
func logsWith(source, mirror []int64) *logcheck.Logs {
	return &logcheck.Logs{Source: sourceWith(source...).TopicInfo, Mirror: sourceWith(mirror...).TopicInfo}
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
