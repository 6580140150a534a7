package procedure_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// show replaces the lists of both clusters, and accepts every verb without an effect. A cluster's text is "" if it does not
// list t0. Otherwise it is a status and a time in seconds of the simulator, which has just passed 10. "lag" may follow.
func (r *rig) show(onEast, onWest string) {
	start := r.w.Now().Truncate(time.Hour).UnixMilli()
	list := func(text string) []byte {
		if text == "" {
			return []byte(`{"data":[]}`)
		}
		var status, option string
		var seconds int64
		if n, err := fmt.Sscan(text, &status, &seconds, &option); n < 2 {
			r.t.Fatalf("%q: %v", text, err)
		}
		since := map[bool]int64{true: start + seconds*1000}[seconds != 0]
		lags := map[string]string{"": `{"lag":0}`, "lag": `{"lag":5}`, "no-lags": ""}[option]
		return fmt.Appendf(nil, `{"data":[{"mirror_topic_name":"t0","mirror_status":%q,"state_time_ms":%d,"mirror_lags":[%s]}]}`, status, since, lags)
	}
	r.edit = func(path string, status int, answer []byte) (int, []byte) {
		switch {
		case path == listPath(east):
			return status, list(onEast)
		case path == listPath(west):
			return status, list(onWest)
		case strings.Contains(path, "/mirrors:"):
			return 200, []byte(`{"data":[{"mirror_topic_name":"t0","messages_truncated":0}]}`)
		case strings.Contains(path, "/mirrors/"):
			return 200, []byte(`{}`)
		}
		return status, answer
	}
}

// play runs a script of commands. "A / B" shows lists for east and west, and makes a step. The first pair is also for
// Begin. With a leading "=", a pair makes no step. It returns what the last step did, and its waits.
func (r *rig) play(kind procedure.Kind, script string) string {
	var outcome []string
	for i, command := range strings.Split(script, ";") {
		command = strings.TrimSpace(command)
		onEast, onWest, isPair := strings.Cut(strings.TrimPrefix(command, "="), "/")
		if isPair {
			r.show(strings.TrimSpace(onEast), strings.TrimSpace(onWest))
		}
		if i == 0 {
			r.begin(specOf(kind, east))
		}
		switch {
		case command == "load":
			r.restart()
		case command == "give up":
			r.giveUp()
		case command == "revise":
			r.revise(r.p.Spec().Kind)
		case command == "fail over":
			r.revise(procedure.Failover)
		case command == "as is":
			r.must(r.p.AcceptAsIs("t0"))
		case !isPair:
			r.t.Fatalf("the command %q is unknown", command)
		case command[0] != '=':
			outcome = r.stepOnShownLists()
		}
	}
	return strings.Join(outcome, " ")
}

// stepOnShownLists returns the verbs that a step has requested, the Start that it has called, and the codes of its waits.
func (r *rig) stepOnShownLists() (outcome []string) {
	r.intercept = func(call string, next func()) error {
		method, path, _ := strings.Cut(call, " ")
		if verb, isChange := changingVerb(method, path); method == "POST" && isChange {
			outcome = append(outcome, string(verb))
		} else if call == "start" {
			outcome = append(outcome, call)
		} else {
			next()
		}
		return nil
	}
	r.step()
	r.intercept = nil
	for _, w := range r.waits {
		outcome = append(outcome, "("+string(w.Code)+map[bool]string{false: "!"}[w.EndsByItself]+")")
	}
	return outcome
}

// These are the statuses that the simulator shows only for a moment, or never.
func TestWhatAStepMakesOfTwoLists(t *testing.T) {
	const (
		requested = "/ ACTIVE 1; "             // a switch-over or failover has requested its verb
		promoted  = "/ ACTIVE 1; / ACTIVE 1; " // a migration has
		restoring = "STOPPED 2 / STOPPED 1; "  // a restore has
	)
	for kind, cases := range map[procedure.Kind]map[string]string{
		procedure.SwitchOver: {
			"/ ACTIVE 1 lag":                "reverse-and-start-mirror (working)",
			"=/ ACTIVE 1; load; / ACTIVE 2": "reverse-and-start-mirror (working)",
			"/ SOURCE_UNAVAILABLE 1":        "(link-down)",
			"/ LINK_FAILED 1":               "(link-down!)",
			"/ PENDING_MIRROR 1":            "(mirror-pending!)",
			"PENDING_MIRROR 2 / PENDING_STOPPED 2; give up; / ACTIVE 3": "start",

			requested + "/ ACTIVE 1 lag":                                       "reverse-and-start-mirror (working)",
			requested + "ACTIVE 2 / STOPPED 2":                                 "start",
			requested + "ACTIVE 2 no-lags / STOPPED 2":                         "start (lag-unknown)",
			requested + "PAUSED 2 no-lags / STOPPED 2":                         "start (mirror-paused!)",
			requested + "give up; =/ STOPPED 2; revise; / STOPPED 3":           "(both-writable!)",
			requested + "give up; =/ STOPPED 2; revise; / STOPPED 2":           "start",
			requested + "give up; =/ STOPPED 0; revise; / STOPPED 0":           "start",
			requested + "give up; =/ PAUSED 2; revise; / STOPPED 2":            "(both-writable!)",
			"=STOPPED 2 / STOPPED 1; ACTIVE 4 / STOPPED 3":                     "start",
			"=STOPPED 2 / ACTIVE 1; =/ STOPPED 1; fail over; / STOPPED 1":      "start",
			requested + "=/ PENDING_STOPPED 2; fail over; / PENDING_STOPPED 2": "failover (working)",
			requested + "PENDING_MIRROR 2 / STOPPED 2":                         "(working)",
			requested + "UNKNOWN 2 / STOPPED 2":                                "(unknown-state!)",
			requested + "SOURCE_UNAVAILABLE 2 / STOPPED 2":                     "start (link-down)",
			requested + "SOURCE_UNAVAILABLE 2 / STOPPED 2 lag":                 "(link-down)",
			"=/ ACTIVE 1; SOURCE_UNAVAILABLE 2 / STOPPED 2":                    "(link-down)",
			"=STOPPED 2 / STOPPED 1; ACTIVE 1 / STOPPED 1":                     "(both-writable!)",
			"=STOPPED 2 / STOPPED 3; ACTIVE 4 / STOPPED 3":                     "start",
			"=ACTIVE 2 / STOPPED 0; ACTIVE 2 / STOPPED 0":                      "start",
			"=STOPPED 2 / PAUSED 1; fail over; / PAUSED 1":                     "failover (working)",
			"=STOPPED 2 / STOPPED 2; fail over; / STOPPED 2":                   "(not-restored!)",
			"=STOPPED 0 / STOPPED 0; fail over; / STOPPED 0":                   "(not-restored!)",
			"=STOPPED 2 / STOPPED 1; =/ PAUSED 3; fail over; / PAUSED 3":       "failover (working)",

			requested + "give up; / ACTIVE 1":                                              "pause (working)",
			requested + "give up; / SOURCE_UNAVAILABLE 1":                                  "pause (working)",
			requested + "give up; / PENDING_SYNCHRONIZE 2":                                 "pause (working)",
			requested + "give up; / PENDING_RESTORE 2":                                     "(working)",
			requested + "give up; / FAILED 2":                                              "start",
			requested + "give up; ACTIVE 2 / PAUSED 2":                                     "(already-a-mirror!)",
			requested + "=/ SOURCE_UNAVAILABLE 1; revise; give up; / SOURCE_UNAVAILABLE 1": "pause (working)",
			requested + "give up; / ACTIVE 1; / PAUSED 2; / PAUSED 2":                      "resume (working)",
			requested + "give up; / ACTIVE 1; / PAUSED 2; revise; / PAUSED 2":              "resume (working)",
			requested + "give up; / ACTIVE 1; / PAUSED 2; / PAUSED 3":                      "",
			requested + "give up; / ACTIVE 1; / PAUSED 0; / ACTIVE 0":                      "",
			requested + "=/ ACTIVE 1; revise; / ACTIVE 1 no-lags; give up; / ACTIVE 1":     "pause (working)",
		},
		procedure.Migration: {
			"/ ACTIVE 1 lag; / ACTIVE 1":                    "promote (working)",
			"/ ACTIVE 1; / ACTIVE 1 lag":                    "(lag)",
			"=/ ACTIVE 1; STOPPED 2 / ACTIVE 1":             "(outdated!)",
			"/ ACTIVE 1; give up; / SOURCE_UNAVAILABLE 1":   "start",
			"/ ACTIVE 1; give up; / SOURCE_UNAVAILABLE 2":   "pause (working)",
			"/ ACTIVE 1; revise; =/ STOPPED 2; / STOPPED 2": "(both-writable!)",
			"/ ACTIVE 1; / STOPPED 2; as is; / STOPPED 2":   "start",

			promoted + "give up; / PENDING_STOPPED 2":                       "(working)",
			promoted + "=/ PENDING_STOPPED 2; revise; / STOPPED 3":          "start",
			promoted + "/ STOPPED 2 lag; / STOPPED 2":                       "(maybe-failed-over!)",
			promoted + "/ STOPPED 2 lag; revise; / STOPPED 2":               "(maybe-failed-over!)",
			promoted + "/ STOPPED 2 lag; =/ STOPPED 3; revise; / STOPPED 3": "start",
		},
		procedure.Failover: {
			"/ PENDING_STOPPED 1":                      "failover (working)",
			requested + "/ PENDING_STOPPED 2":          "(working)",
			requested + "/ PAUSED 1; load; / PAUSED 1": "failover (working)",
			"=/ ACTIVE 1; / PAUSED 2; / PAUSED 2":      "failover (working)",
			requested + "/ PAUSED 2":                   "(outdated!)",
			requested + "/ SOURCE_UNAVAILABLE 2":       "failover (working)",
			"=/ ACTIVE 1; / PENDING_RESTORE 2":         "(outdated!)",
			"=/ ACTIVE 1; / PENDING_MIRROR 2":          "(outdated!)",
			"=/ PENDING_RESTORE 1; / STOPPED 2":        "(outdated!)",
			"=/ PENDING_RESTORE 1; / ACTIVE 2":         "(outdated!)",
			"=/ PENDING_RESTORE 0; / ACTIVE 0":         "(not-restored!)",
			"=/ UNKNOWN 1; load; / ACTIVE 2":           "(outdated!)",
			"=/ UNKNOWN 0; load; / ACTIVE 2":           "failover (working)",
			"/ UNKNOWN 0; / STOPPED -1000":             "(not-restored!)",
			"=/ UNKNOWN -2000; / STOPPED -1000":        "(not-restored!)",
			"/ UNKNOWN -1000; / STOPPED -1000":         "(not-restored!)",
			"/ UNKNOWN -2000; / STOPPED -1000":         "start",
		},
		procedure.Restore: {
			"STOPPED 2 / STOPPED 1":                                    "truncate-and-restore (working)",
			"STOPPED 2 / STOPPED 2":                                    "(peer-not-ahead!)",
			"STOPPED 2 / STOPPED 0":                                    "(peer-not-ahead!)",
			"=STOPPED 3 / STOPPED 1; STOPPED 3 / STOPPED 2":            "(peer-not-ahead!)",
			"ACTIVE 2 / STOPPED 1":                                     "(peer-not-stopped!)",
			"=STOPPED 2 /; STOPPED 2 / PENDING_RESTORE 3; STOPPED 2 /": "(missing!)",

			restoring + "STOPPED 2 / ACTIVE 3":                                 "",
			restoring + "STOPPED 2 / PAUSED 3":                                 "(mirror-paused!)",
			restoring + "give up; STOPPED 2 / PENDING_RESTORE 3":               "(working)",
			restoring + "give up; STOPPED 2 / SOURCE_UNAVAILABLE 3":            "",
			restoring + "STOPPED 2 / PAUSED 3; give up; STOPPED 2 / STOPPED 4": "",
		},
		procedure.Failback: {
			"=STOPPED 2 /; ACTIVE 1 /":                                "(peer-not-stopped!)",
			restoring + "STOPPED 2 / ACTIVE 3; STOPPED 2 / STOPPED 4": "(both-writable!)",
		},
	} {
		r := newRig(t, 1)
		for script, want := range cases {
			t.Run(fmt.Sprint(kind, ": ", script), func(t *testing.T) {
				r.t = t
				if got := r.play(kind, script); got != want {
					t.Errorf("got %q, want %q. The waits are %v", got, want, r.waits)
				}
			})
		}
	}
}

func TestTheTextOfAWaitSaysWhatToDo(t *testing.T) {
	const foreign = "only a failover moves the applications there"
	for script, want := range map[string]string{
		"/ ACTIVE 1; / STOPPED 2":                  foreign,
		"/ ACTIVE 1; give up; / STOPPED 2":         foreign + "; if none has written there, call Revise with the same Spec, which starts them on east",
		"/ ACTIVE 1; PAUSED 2 / STOPPED 2":         "the topic is PAUSED on east",
		"/ ACTIVE 1; PENDING_MIRROR 2 / STOPPED 2": "the topic is PENDING_MIRROR on east",
	} {
		t.Run(script, func(t *testing.T) {
			r := newRig(t, 1)
			if r.play(procedure.SwitchOver, script); !strings.HasSuffix(r.waits[0].Text, want) {
				t.Errorf("got the waits %v, want one that ends with %q", r.waits, want)
			}
		})
	}
}

// It pauses a topic only to withdraw a reversal.
func TestAFailoverThatIsRejected(t *testing.T) {
	for status, want := range map[string][]string{
		"ACTIVE":              {"failover[t0]"},
		"PAUSED":              {"failover[t0]"},
		"PENDING_STOPPED":     {"failover[t0]", "pause[t0]"},
		"PENDING_SYNCHRONIZE": {"failover[t0]", "pause[t0]"},
		"SOURCE_UNAVAILABLE":  {"failover[t0]", "pause[t0]"},
	} {
		t.Run(status, func(t *testing.T) {
			r := newRig(t, 1)
			r.play(procedure.Failover, "=/ "+status+" 1")
			r.rejectVerbs()
			r.step()
			r.wantEffects(append([]string{"stop t0 on east"}, want...)...)
			if isPending := strings.HasPrefix(status, "PENDING"); r.waits[0].Code != "rejected" || r.waits[0].EndsByItself != isPending {
				t.Errorf("got the waits %#v, want rejected, with EndsByItself %t", r.waits, isPending)
			}
		})
	}
}

func TestAPauseThatIsRejected(t *testing.T) {
	for status, want := range map[string]string{"ACTIVE": "rejected t0!", "PENDING_SYNCHRONIZE": "working t0"} {
		t.Run(status, func(t *testing.T) {
			r := newRig(t, 1)
			r.play(procedure.SwitchOver, "/ ACTIVE 1; give up; =/ "+status+" 1")
			r.rejectVerbs()
			r.step()
			r.wantWaits(want)
		})
	}
}

// rejectVerbs follows show.
func (r *rig) rejectVerbs() {
	shown := r.edit
	r.edit = func(path string, status int, answer []byte) (int, []byte) {
		if strings.Contains(path, "/mirrors:") {
			return 200, []byte(`{"data":[{"mirror_topic_name":"t0","error_code":400}]}`)
		}
		return shown(path, status, answer)
	}
}
