package fsmtest_test

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"pgregory.net/rapid"
)

// logged is a TB that also keeps its log.
type logged struct {
	complaints
	log []string
}

func (l *logged) Logf(format string, args ...any) {
	l.log = append(l.log, fmt.Sprintf(format, args...))
}

// The step functions of package fsm play every row of their tables.
func TestAdapters(t *testing.T) {
	if testing.Short() {
		t.Skip("plays every row under every policy, in one goroutine")
	}
	testsize.Checks(t, 5)
	testsize.Soak(t, 100)
	for _, c := range []struct {
		table  *fsm.Table
		target fsmtest.Target
	}{
		{fsm.Mirror(), fsmtest.MirrorTarget(fsm.StepMirror)},
		{fsm.Link(), fsmtest.LinkTarget(fsm.StepLink)},
		{fsm.Task(), fsmtest.TaskTarget(fsm.StepTask)},
	} {
		t.Run(c.table.Name(), func(t *testing.T) {
			tb := &logged{}
			fsmtest.Run(tb, c.table, c.target)
			rows := len(c.table.Rows())
			want := fmt.Sprintf("table %q: the target played %d of %d steps", c.table.Name(), rows, rows)
			if len(tb.list) > 0 || !slices.Equal(tb.log, []string{want}) {
				t.Errorf("errors %q, log %q", tb.list, tb.log)
			}

			rapid.Check(t, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, c.table, c.target)) })
		})
	}
}

func TestAdaptersFindWrongSteps(t *testing.T) {
	for name, c := range map[string]struct {
		table  *fsm.Table
		target fsmtest.Target
		want   string
	}{
		"the policy is ignored": {fsm.Mirror(), fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
			p.RepeatIsError = false
			return fsm.StepMirror(s, e, p)
		}), "pause in PAUSED under repeat-refused is accepted"},
		"late messages count": {fsm.Mirror(), fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
			if e.Name == fsm.EventPeerAbort {
				e.Sequence = s.Attempt
			}
			return fsm.StepMirror(s, e, p)
		}), "peer-abort in PENDING_MIRROR is accepted and leads to REGULAR"},
		"it waits for a fence but rejects the report": {fsm.Mirror(), fsmtest.MirrorTarget(func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
			if e.Name == fsm.EventFenced {
				return s, fsm.Verdict{}
			}
			return fsm.StepMirror(s, e, p)
		}), "fenced in PENDING_MIRROR under same-attempt is refused"},
		"the threshold is ignored": {fsm.Link(), fsmtest.LinkTarget(func(s fsm.HalfState, e fsm.LinkEvent) (fsm.HalfState, fsm.Verdict) {
			e.Threshold = 1
			return fsm.StepLink(s, e)
		}), "probe-failed in ACTIVE is accepted and leads to UNAVAILABLE"},
		"filters are ignored": {fsm.Task(), fsmtest.TaskTarget(func(s fsm.TaskStatus, e fsm.Event, f fsm.Facts, code link.TaskErrorCode, text string) (fsm.TaskStatus, fsm.Verdict) {
			return fsm.StepTask(s, e, f|fsm.Filtered, code, text)
		}), "enable in NOT_CONFIGURED is accepted and leads to ACTIVE"},
	} {
		t.Run(name, func(t *testing.T) {
			tb := &complaints{}
			fsmtest.Run(tb, c.table, c.target)
			if !strings.Contains(strings.Join(tb.list, "\n"), c.want) {
				t.Errorf("%q, want %q", tb.list, c.want)
			}
		})
	}
}

// unfencing is a machine that never waits for a fence; report is its answer to the event fenced.
type unfencing struct {
	fsmtest.Target
	report func() (bool, error)
}

func (u unfencing) Apply(e fsm.Event, f fsm.Facts) (bool, error) {
	if e == fsm.EventFenced {
		return u.report()
	}
	return u.Target.Apply(e, f&^fsm.Unfenced)
}

func TestFencesAreOptional(t *testing.T) {
	testsize.Soak(t, 5000)
	for name, report := range map[string]func() (bool, error){
		"rejects fenced":       func() (bool, error) { return false, nil },
		"ignores fenced":       func() (bool, error) { return true, nil },
		"does not know fenced": func() (bool, error) { return false, errors.New("unknown event") },
	} {
		t.Run(name, func(t *testing.T) {
			tb := &logged{}
			fsmtest.Run(tb, fsm.Mirror(), unfencing{newTarget(fsm.Mirror()), report})
			left := len(fsm.Mirror().States()) + 4 // one row of fenced in each state, two more, and two rows that wait
			want := fmt.Sprintf("played %d of", len(fsm.Mirror().Rows())-left)
			if len(tb.list) > 0 || len(tb.log) != 2 || !strings.Contains(tb.log[0], want) {
				t.Errorf("errors %q, log %q, want %s", tb.list, tb.log, want)
			}
		})
	}
	t.Run("actions", func(t *testing.T) {
		target := unfencing{newTarget(fsm.Mirror()), func() (bool, error) { return false, nil }}
		rapid.Check(t, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, fsm.Mirror(), target)) })
	})
}

// The reference pair reports fences if its policy waits for them.
func TestScriptsWithFences(t *testing.T) {
	const failback = "do R create\nsettle\ndo R failover\nsettle\ndo L truncate-and-restore\nsettle\nexpect ACTIVE:STOPPED\n" +
		"do L reverse-and-start-mirror\nsettle\nexpect STOPPED:ACTIVE\n"
	fsmtest.RunScript(t, fstest.MapFS{"failback.txt": {Data: []byte(failback)}}, script.NewHalves(fsm.Policy{AwaitFence: true}))
	fsmtest.RunScript(t, fstest.MapFS{"failback.txt": {Data: []byte(failback)}}, script.NewHalves(fsm.SafePolicy()))
}

// unable is a target that can't apply any event.
type unable struct{}

func (unable) Reset() error                             { return nil }
func (unable) Apply(fsm.Event, fsm.Facts) (bool, error) { return false, fsmtest.ErrCannot }
func (unable) State() (fsm.State, error)                { return "ABSENT", nil }

func TestNothingChecked(t *testing.T) {
	for name, run := range map[string]func(fsmtest.TB){
		"a target that can do nothing": func(tb fsmtest.TB) { fsmtest.Run(tb, fsm.Mirror(), unable{}) },
		"an empty table":               func(tb fsmtest.TB) { fsmtest.Run(tb, &fsm.Table{}, unable{}) },
		"an empty script": func(tb fsmtest.TB) {
			fsmtest.RunScript(tb, fstest.MapFS{"a.txt": {Data: []byte("# later\n")}}, script.NewHalves(fsm.Policy{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			tb := &complaints{}
			run(tb)
			if len(tb.list) != 1 || !strings.Contains(tb.list[0], "nothing was checked") {
				t.Errorf("%q", tb.list)
			}
		})
	}

	t.Run("actions", func(t *testing.T) {
		for name, value := range map[string]string{"rapid.nofailfile": "true", "rapid.shrinktime": "0s"} {
			f := flag.Lookup(name)
			defer f.Value.Set(f.Value.String())
			if err := f.Value.Set(value); err != nil {
				t.Fatal(err)
			}
		}

		test, done := &failing{TB: t}, make(chan bool)
		go func() {
			defer close(done)
			rapid.Check(test, func(t *rapid.T) { t.Repeat(fsmtest.Actions(t, fsm.Mirror(), unable{})) })
		}()
		<-done
		if !test.failed {
			t.Error("passes")
		}
	})
}

// A step function is compared with every row of the table.
func ExampleMirrorTarget() {
	forgetful := func(s fsm.MirrorState, e fsm.MirrorEvent, p fsm.Policy) (fsm.MirrorState, fsm.Verdict) {
		if e.Name == fsm.EventDrained {
			e.Facts &^= fsm.GroupActive
		}
		return fsm.StepMirror(s, e, p)
	}

	tb := &complaints{} // a *testing.T
	fsmtest.Run(tb, fsm.Mirror(), fsmtest.MirrorTarget(forgetful))
	difference, _, _ := strings.Cut(tb.list[0], ", by ")
	fmt.Println(difference)
	// Output: table "mirror": after create, promote: drained in PENDING_STOPPED under group-active,caught-up,synced is accepted and leads to STOPPED, want it refused and in PENDING_STOPPED
}
