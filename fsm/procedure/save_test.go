package procedure_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// isAct reports whether a call of the rig is a Stop, a Start or the request of a verb.
func isAct(call string) bool {
	method, path, isRequest := strings.Cut(call, " ")
	if !isRequest {
		return call != "save"
	}
	_, isChange := changingVerb(method, path)
	return isChange
}

// A reconciler reads the last checkpoint but one from its cache, and its Save rejects that version.
func TestAnOldProcessStopsNothingAfterAGiveUp(t *testing.T) {
	r := newRig(t, 1)
	r.begin(specOf(procedure.SwitchOver, east))
	r.fail("stop")
	r.step()
	old := r.stored()
	r.intercept = nil
	r.giveUp()
	r.finish()

	r.load(old)
	r.fail("save")
	r.wantWait("env", true)
	if r.runsOn["t0"] != east {
		t.Errorf("the applications run on %q, want east", r.runsOn["t0"])
	}
}

// Any Stop, Start or request of a verb can take so long that another process takes over. Each Save fails from then on.
func TestAProcessThatIsOvertakenBeginsNothingMore(t *testing.T) {
	// Each case returns a rig, and a function that makes a step and reports whether the procedure is done.
	cases := map[string]func(*testing.T) (*rig, func() bool){
		"two batches": func(t *testing.T) (*rig, func() bool) {
			r := newRig(t, 101)
			r.isQuiet = true
			r.begin(specOf(procedure.Failover, east))
			return r, func() bool { return r.run(1) }
		},
		"two links": func(t *testing.T) (*rig, func() bool) {
			g := newGroup(t)
			return g.rig, func() bool { return g.step(procedure.SwitchOver) }
		},
	}
	for name, story := range stories {
		cases[name] = func(t *testing.T) (*rig, func() bool) {
			r := story.begin(t)
			return r, func() bool {
				done := r.run(1)
				r.acceptLosses()
				return done
			}
		}
	}

	for name, begin := range cases {
		t.Run(name, func(t *testing.T) {
			r, step := begin(t)
			var calls []string
			r.failIf(func(call string) bool {
				if isAct(call) || call == "save" {
					calls = append(calls, call)
				}
				return false
			})
			for i := 0; !step(); i++ {
				if i == 20 {
					t.Fatalf("the procedure does not end: %v", r.waits)
				}
			}

			for i, call := range calls {
				if isAct(call) && (i == 0 || calls[i-1] != "save") {
					t.Errorf("%s has no Save of its own, in %q", call, calls)
				}
			}
			if !slices.ContainsFunc(calls, isAct) {
				t.Errorf("the procedure has only called %q", calls)
			}
		})
	}
}
