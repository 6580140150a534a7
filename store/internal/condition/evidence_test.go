package condition_test

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

func answer(o *topic) string { return on(condition.Answered{At: o.now})(o) }

func awaits(name string, since time.Duration) step {
	return on(condition.Awaited{Local: condition.Call{Name: name, Cluster: "west", Since: start.Add(since)}})
}

func wantNew(a condition.Attempt, text string) step {
	a.Timeout = time.Minute
	return wantText(func(v condition.View) string {
		if r := v.NewReason(a); r != nil {
			return cmp.Or(r.Text, "removed")
		}
		return ""
	}, text)
}

var (
	runs, waits = condition.Attempt{Runs: true}, condition.Attempt{Waits: true}
	appendHangs = condition.Call{Name: "Log.Append", Cluster: "west"}.Reason().Text
)

func TestHangs(t *testing.T) {
	appends := awaits("Log.Append", 0)
	hangs := times(1, after(45*second), appends)
	isStored := storedReason(link.TaskInternalError, appendHangs)
	scripts{
		"a slow call":                  {after(45*second - 1), appends, wantAlarm(""), wantNew(runs, ""), wantLags(0)},
		"a hang":                       {hangs, wantAlarm(`since 0s: cluster "west" does not answer: Log.Append`), wantNew(runs, appendHangs), wantLags(), wantState(condition.Copying)},
		"it is stored once":            {hangs, isStored, wantNew(runs, "")},
		"a failover shows no old lag":  {hangs, failover, wantLags()},
		"only a check ends it":         {hangs, isStored, on(condition.Awaited{}), wantReason("Log.Append"), wantAlarm("Log.Append"), check(9, 9), wantReason("")},
		"nothing waits during a pause": {hangs, pause, appends, wantAlarm(""), wantNew(runs, "")},
		"a silence":                    {after(54 * second), wantAlarm("neither read"), wantNew(runs, "neither read"), wantLags(), answer, wantAlarm("")},
		"it replaces no reason":        {storedReason(link.TaskAuthorizationError, "no right"), after(time.Hour), wantNew(runs, ""), wantAlarm("no right")},
	}.run(t, answer, check(9, 9), sleep, call)
}

func TestTheAlarmOfAHangLastsUntilThePromotionsFirstCheck(t *testing.T) {
	m := &store.Mirror{Status: link.MirrorPendingStopped, State: fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.Promoting}}
	goesOn := times(8, after(condition.WatchPeriod), on(condition.Awaited{}))
	scripts{
		"the check waits":       {goesOn, wantAlarm("Log.Append")},
		"the check has ended":   {goesOn, after(second), check(9, 3), times(3, after(condition.WatchPeriod), on(condition.Awaited{})), wantAlarm("")},
		"it does not come back": {after(condition.HangLasts), goesOn, answer, wantAlarm("")},
	}.run(t, answer, check(9, 9), storedReason(link.TaskInternalError, appendHangs), on(condition.Stored{Mirror: m, Copies: true}), call)
}

func TestLongFences(t *testing.T) {
	fenced := func(reason string) step {
		m := &store.Mirror{Status: link.MirrorPendingSynchronize}
		m.State = fsm.MirrorState{Status: m.Status, Verb: fsm.ReversingToStart, PeerFenced: true}
		if reason != "" {
			m.Reason = link.LinkTaskError{ErrorCode: link.TaskInternalError, ErrorMessage: reason}
		}
		return on(condition.Stored{Mirror: m, Copies: true})
	}
	const long = condition.LongFenceText
	const ofOtherRelease = "the reversal has kept the source topic read-only for more than a minute; wait for its end"
	minute := after(62 * second)
	scripts{
		"after a minute, once":         {fenced(""), after(time.Minute - 1), wantNew(waits, ""), after(1), wantNew(runs, ""), wantNew(waits, long), fenced(long), wantNew(runs, ""), wantAlarm(long)},
		"another reason comes first":   {fenced("no leader"), minute, wantNew(runs, ""), fenced(""), wantNew(runs, long)},
		"a failure comes first":        {fenced(""), minute, wantNew(condition.Attempt{}, "")},
		"a new fence begins anew":      {fenced(""), minute, resume, fenced(""), wantNew(runs, "")},
		"a restart does not":           {fenced(long), fenced(""), wantNew(waits, long)},
		"an upgrade does not":          {fenced(ofOtherRelease), wantAlarm(ofOtherRelease), fenced(""), wantNew(waits, long)},
		"a hang ends with an attempt":  {fenced(appendHangs), wantNew(runs, ""), wantNew(waits, "removed"), minute, wantNew(waits, long)},
		"two slow calls take no turns": {fenced(appendHangs), after(50 * second), awaits("Log.Trim", 0), wantNew(runs, ""), after(5 * second), wantNew(runs, "Log.Trim")},
	}.run(t)
}

func TestGreenNeedsRecentEvidence(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o, evidence := &topic{now: start}, start
		answer(o)
		actions := map[string]func(*rapid.T){
			"time": func(t *rapid.T) { after(time.Duration(rapid.IntRange(1, 70).Draw(t, "seconds")) * second)(o) },
			"": func(t *rapid.T) {
				v := o.view()
				if o.now.Sub(evidence) >= time.Minute && (v.Alarm(true).Err == nil || !v.IsTroubled() || v.Lags() != nil || v.Reason(false) == nil) {
					t.Fatalf("%v after the last evidence, the alarm is %v, the reason %v, and the lags %v", o.now.Sub(evidence), v.Alarm(true), v.Reason(false), v.Lags())
				}
			},
		}
		for name, s := range map[string]step{"caught up": check(9, 9), "behind": check(9, 3), "answer": answer, "a new copy": times(1, pause, resume, answer)} {
			actions[name] = func(*rapid.T) {
				s(o)
				evidence = o.now
			}
		}
		for name, s := range map[string]step{
			"call": call, "success": succeed, "sleep": sleep, "failure": on(condition.Failed{}), "quota": throttle, "new version": resume,
			"ends": on(condition.EndsRead{Ends: ends{9}}), "no call": on(condition.Awaited{}), "old answer": on(condition.Answered{At: start}),
			"restart": storedReason(link.TaskInternalError, "silent"), "stall": storedReason(link.TaskErrorUnknown, "partition 0 "+stuck),
		} {
			actions[name] = func(*rapid.T) { s(o) }
		}
		t.Repeat(actions)
	})
}

// Each answer serves the next partitions of a round, and brings the others nearer to their turn.
func TestATopicThatAdvancesOrIsServedInEachRoundIsNeverStalled(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		partitions := rapid.IntRange(1, 40).Draw(t, "partitions")
		source, mirror := slices.Repeat(ends{1000}, partitions), make(ends, partitions)
		o, next := &topic{now: start}, 0
		times(1, answer, checkAll(source, mirror))(o)

		for range 50 {
			after(time.Duration(rapid.IntRange(0, 19).Draw(t, "seconds")) * second)(o)
			healthy := times(1, checkAll(source, mirror), wantObstacle(""), wantAlarm(""), wantNew(runs, ""))
			if wrong := healthy(o); wrong != "" {
				t.Fatal(wrong)
			}

			served := rapid.IntRange(1, partitions).Draw(t, "served")
			for i := range partitions {
				if p := (next + i) % partitions; i < served {
					mirror[p]++
				} else {
					on(condition.Delayed{{Partition: p, TurnAt: o.now}})(o)
				}
			}
			next += served
		}
	})
}
