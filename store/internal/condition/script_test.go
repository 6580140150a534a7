package condition_test

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
	"github.com/clusterlink-go/clusterlink/store/internal/logcheck"
)

var start = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

// topic is a condition with its time.
type topic struct {
	c   condition.Condition
	now time.Time
}

func (o *topic) view() condition.View { return o.c.View(o.now) }

// step is one line of a script: an event, a pause or an expectation. It returns what is wrong, or "".
type step func(*topic) string

type scripts map[string][]step

func (all scripts) run(t *testing.T, first ...step) {
	for name, script := range all {
		t.Run(name, func(t *testing.T) {
			o := &topic{now: start}
			for i, s := range slices.Concat(first, script) {
				if wrong := s(o); wrong != "" {
					t.Fatalf("step %d, after %v: %s", i+1-len(first), o.now.Sub(start), wrong)
				}
			}
		})
	}
}

func on(events ...condition.Event) step {
	return func(o *topic) string {
		for _, e := range events {
			o.c.Step(o.now, e)
		}
		return ""
	}
}

func after(d time.Duration) step {
	return func(o *topic) string {
		o.now = o.now.Add(d)
		return ""
	}
}

func times(n int, steps ...step) step {
	return func(o *topic) (wrong string) {
		for _, s := range slices.Repeat(steps, n) {
			wrong = cmp.Or(wrong, s(o))
		}
		return wrong
	}
}

type ends = []int64

func logs(source, mirror ends, stable ...int64) *logcheck.Logs {
	info := func(e ends) store.TopicInfo {
		return store.TopicInfo{Exists: e != nil, Partitions: len(e), StartOffsets: make(ends, len(e)), EndOffsets: e}
	}
	l := &logcheck.Logs{Source: info(source), Mirror: info(mirror)}
	l.Source.StableOffsets = stable
	return l
}

func checkAll(source, mirror ends, stable ...int64) step {
	return on(condition.Checked{Logs: logs(source, mirror, stable...), Copy: &store.CopyState{}, Drains: true})
}

// check is a check of one partition.
func check(source, mirror int64, stable ...int64) step {
	return checkAll(ends{source}, ends{mirror}, stable...)
}

func stored(status link.MirrorStatus, verb fsm.Underway, s store.CopyState) step {
	m := &store.Mirror{Status: status, State: fsm.MirrorState{Status: status, Verb: verb}, Copy: s}
	return on(condition.Stored{Mirror: m, Copies: status == link.MirrorActive})
}

func storedReason(code link.TaskErrorCode, text string) step {
	m := &store.Mirror{Status: link.MirrorActive, Reason: link.LinkTaskError{ErrorCode: code, ErrorMessage: text}}
	return on(condition.Stored{Mirror: m, Copies: true})
}

var (
	begun    = store.CopyState{FirstOffsets: ends{0}}
	pause    = stored(link.MirrorPaused, fsm.Idle, begun)
	resume   = stored(link.MirrorActive, fsm.Idle, begun)
	failover = stored(link.MirrorPendingStopped, fsm.FailingOver, begun)
	call     = on(condition.Called{})
	succeed  = on(condition.Succeeded{})
	sleep    = on(condition.Succeeded{}, condition.Slept{Copy: &begun})

	broken   = condition.Cause{Err: errors.New("at 10.0.0.7"), Reason: &logcheck.Reason{Code: link.TaskInternalError, Text: "broken"}}
	fail     = on(condition.Delayed{{Cause: broken}})
	throttle = on(condition.Delayed{{Cause: condition.Cause{Err: errors.New("quota")}}})
	noCause  = on(condition.Delayed{{}})
)

func want[T any](part func(condition.View) T, wanted T) step {
	return func(o *topic) string {
		if got := part(o.view()); !reflect.DeepEqual(got, wanted) {
			return fmt.Sprintf("the view has %v, want %v", got, wanted)
		}
		return ""
	}
}

func wantLags(wanted ...int64) step {
	return want(func(v condition.View) (lags []int64) {
		for _, l := range v.Lags() {
			lags = append(lags, l.Lag)
		}
		return lags
	}, wanted)
}

// wantText expects a text that contains wanted, or no text if that is empty.
func wantText(part func(condition.View) string, wanted string) step {
	return func(o *topic) string {
		if got := part(o.view()); !strings.Contains(got, wanted) || wanted == "" && got != "" {
			return fmt.Sprintf("the view has %q, want %q", got, wanted)
		}
		return ""
	}
}

func textOf(r *logcheck.Reason) string { return cmp.Or(r, &logcheck.Reason{}).Text }

func wantObstacle(text string) step {
	return wantText(func(v condition.View) string { return textOf(v.Reason(true)) }, text)
}

func wantReason(text string) step {
	return wantText(func(v condition.View) string { return textOf(v.Reason(false)) }, text)
}

func wantAlarm(text string) step {
	return wantText(func(v condition.View) string {
		if a := v.Alarm(true); a.Err != nil {
			return fmt.Sprintf("since %v: %v", a.Since.Sub(start), a.Err)
		}
		return ""
	}, text)
}

func wantState(s condition.State) step { return want(condition.View.State, s) }

func wantNextCheck(s store.CopyState, d time.Duration) step {
	return want(func(v condition.View) time.Duration { return v.NextCheck(&s) }, d)
}
