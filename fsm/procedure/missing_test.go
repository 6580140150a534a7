package procedure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

var prefixed = []string{"link.mode", "DESTINATION", "cluster.link.prefix", "e."}

func namedSpec(kind procedure.Kind, from string, topics ...string) procedure.Spec {
	spec := specOf(kind, from)
	spec.AllTopics, spec.Topics = false, topics
	return spec
}

func TestAMissingTopicHoldsUpNoOtherInAFailover(t *testing.T) {
	begun := func(t *testing.T) *rig {
		r := newRig(t, 1, prefixed...)
		r.createTopic(east, "late")
		r.begin(namedSpec(procedure.Failover, east, "late", "t0", "late"))
		r.restart()
		r.run(3)
		r.wantWaits("missing late!")
		r.wantEffects("stop t0 on east", "failover[e.t0]", "start t0 on west")
		return r
	}
	t.Run("it moves once it is mirrored", func(t *testing.T) {
		r := begun(t)
		r.w.Mirror(west, "dr", "late")
		r.restart()
		r.finish()
		r.wantEffects("stop late on east", "failover[e.late]", "start late on west")
	})
	for name, spec := range map[string]procedure.Spec{
		"Revise drops it":               namedSpec(procedure.Failover, east, "t0"),
		"Revise to all topics drops it": specOf(procedure.Failover, east),
	} {
		t.Run(name, func(t *testing.T) {
			r := begun(t)
			r.revise(procedure.Failover)
			r.wantWait("missing", false)
			r.must(r.p.Revise(t.Context(), r, spec, r.w.Now()))
			r.finish()
			r.wantEffects()
		})
	}
}

func TestAFailoverNeedsOneTopic(t *testing.T) {
	r := newRig(t, 1)
	_, err := procedure.Begin(t.Context(), r, namedSpec(procedure.Failover, east, "x", "y"), r.w.Now())
	if want := "topic x: link dr has no such mirror topic to move to west (missing)"; err == nil || err.Error() != want || r.values != nil {
		t.Errorf("got %v and %d values, want %s and none", err, len(r.values), want)
	}
}

// Stop would get the wrong name, and leave the applications of t1 running.
func TestANameOnToSelectsNoTopic(t *testing.T) {
	r := newRig(t, 2, prefixed...)
	r.begin(namedSpec(procedure.Failover, east, "t0", "e.t0", "e.t1"))
	r.restart()
	r.run(3)
	r.wantWaits("missing e.t0!", "missing e.t1!")
	r.wantEffects("stop t0 on east", "failover[e.t0]", "start t0 on west")
	r.wantRows("e.t0 e.t0 on-from / lag -1 loss -1", "t0 e.t0 on-to /STOPPED lag -1 loss -1",
		"e.t1 e.t1 on-from / lag -1 loss -1", "t1 e.t1 skipped /ACTIVE lag 0 loss -1")

	r.must(r.p.Revise(t.Context(), r, namedSpec(procedure.Failover, east, "t1", "e.t1"), r.w.Now()))
	r.run(3)
	r.wantEffects("stop t1 on east", "failover[e.t1]", "start t1 on west")
}

func TestATopicIsJudgedWhenItsStatusIsFirstSeen(t *testing.T) {
	hide := map[string]func(*rig){
		"missing":               func(r *rig) { r.replace("/mirrors", `t1"`, `other"`) },
		"UNKNOWN":               func(r *rig) { r.replace("/mirrors", `"STOPPED"`, `"UNKNOWN"`) },
		"UNKNOWN, with no time": func(r *rig) { r.replace("/mirrors", `"STOPPED",[^{}]*"state_time_ms":\d+`, `"UNKNOWN"`) },
		"UNKNOWN, with its own time": func(r *rig) {
			r.replace("/mirrors", `"STOPPED",[^{}]*"state_time_ms":\d+`, fmt.Sprint(`"UNKNOWN","state_time_ms":`, r.w.Now().UnixMilli()))
		},
	}
	for name, hideStatus := range hide {
		begun := func(t *testing.T, age time.Duration) *rig {
			r := newRig(t, 2)
			r.w.Alter(west, "dr", "t1", link.Failover)
			r.pass(age)
			hideStatus(r)
			r.begin(namedSpec(procedure.Failover, east, "t0", "t1"))
			r.run(1)
			r.revise(procedure.Failover)
			r.edit = nil
			r.restart()
			r.run(3)
			return r
		}
		t.Run(name+", and old", func(t *testing.T) {
			r := begun(t, time.Hour)
			r.wantWaits("not-restored t1!")
			if r.runsOn["t0"] != west || r.runsOn["t1"] != east {
				t.Fatalf("the applications run on %v, want t0 on west, and t1 on east", r.runsOn)
			}
			r.must(r.p.AcceptAsIs("t1"))
			r.finish()
		})
		t.Run(name+", and failed over by hand", func(t *testing.T) {
			r := begun(t, time.Minute)
			r.wantWaits()
			r.wantTopic("t1", west, fsm.Regular, link.MirrorStopped)
		})
	}
}

func TestAnUnknownStatusHoldsUpNoRequestOfAFailover(t *testing.T) {
	r := newRig(t, 1)
	r.replace("/mirrors", `"ACTIVE"`, `"UNKNOWN"`)
	r.do(procedure.Failover, east)
	r.wantTopic("t0", west, fsm.Regular, link.MirrorStopped)
}

func TestAFailoverKnowsItsOwnStopOfATopicThatWasUnknown(t *testing.T) {
	r := newRig(t, 1)
	r.replace("/mirrors", `"(ACTIVE|STOPPED)"`, `"UNKNOWN"`)
	r.begin(specOf(procedure.Failover, east))
	r.run(3)
	r.edit = nil
	r.pass(time.Hour)
	r.revise(procedure.Failover)
	r.finish()
}

func TestAnUnknownStatusAfterAFailoverOnlyDelays(t *testing.T) {
	for name, c := range map[string]struct {
		steps int
		wait  string
	}{"after the request": {1, "unknown-state t0!"}, "after a failed Start": {2, "unknown-state t0!"}} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.begin(specOf(procedure.Failover, east))
			r.fail("start")
			r.run(c.steps)
			r.intercept = nil
			r.stepWithList(west, withUnknownStatus)
			r.wantWaits(c.wait)
			r.finish()
		})
	}
}

func TestAnUnknownStatusDoesNotSelectASkippedTopic(t *testing.T) {
	r := newRig(t, 2, oneWay...)
	r.w.Alter(west, "dr", "t1", link.Promote)
	r.pass(period)
	r.begin(specOf(procedure.Migration, east))
	r.replace("/mirrors", `"STOPPED"`, `"UNKNOWN"`)
	r.run(1)
	r.edit = nil
	r.finish()
	r.wantTopic("t1", east, fsm.Regular, link.MirrorStopped)
}

func TestAMigrationSkipsNoTopicWhoseStatusItHasNotSeen(t *testing.T) {
	r := newRig(t, 3, oneWay...)
	r.w.Alter(west, "dr", "t2", link.Promote)
	r.pass(period)
	r.replace("/mirrors", `"ACTIVE"`, `"UNKNOWN"`)
	r.begin(specOf(procedure.Migration, east))
	r.step()
	r.wantWaits("unknown-state t0!", "unknown-state t1!")
}

// secondMirror returns clusters whose link had a prefix, so west has two mirror topics of t0: us.t0 is an old copy.
func secondMirror(t *testing.T) *rig {
	r := newRig(t, 1, "link.mode", "DESTINATION", "cluster.link.prefix", "us.")
	r.w.Alter(west, "dr", "us.t0", link.Failover)
	r.pass(period)
	r.w.SetLinkConfig(west, "dr", "cluster.link.prefix", "")
	r.w.Mirror(west, "dr", "t0")
	r.pass(time.Hour)
	return r
}

func TestAcceptAsIsFindsASecondMirrorTopic(t *testing.T) {
	r := secondMirror(t)
	r.begin(specOf(procedure.Failover, east))
	r.run(3)
	r.wantWaits("not-restored t0!")
	r.wantText("this concerns us.t0")
	r.wantText("delete only a copy to which production has never written") // us.t0 looks the same after a migration
	r.must(r.p.AcceptAsIs("t0"))
	r.finish()
}

func TestReviseDropsASecondMirrorTopicThatWasDeleted(t *testing.T) {
	for name, spec := range map[string]procedure.Spec{
		"a failover of all topics": specOf(procedure.Failover, east),
		"a named failover":         namedSpec(procedure.Failover, east, "t0"),
		"a named migration":        namedSpec(procedure.Migration, east, "t0"),
	} {
		t.Run(name, func(t *testing.T) {
			r := secondMirror(t)
			r.begin(spec)
			r.run(3)
			r.w.DeleteTopic(west, "us.t0")
			r.wantWait("missing", false)
			r.wantText("us.t0; to go on with the other mirror topic of its source, call Revise with the same Spec")

			r.revise(spec.Kind)
			r.restart()
			r.finish()
			r.wantRows("t0 t0 on-to /STOPPED lag -1 loss -1")
		})
	}
}

func TestAMirrorTopicTakesOverTheStoppedApplicationsOfADeletedOne(t *testing.T) {
	r := newRig(t, 1, prefixed...)
	r.begin(specOf(procedure.Migration, east))
	r.step()
	r.w.DeleteTopic(west, "e.t0")
	r.w.SetLinkConfig(west, "dr", "cluster.link.prefix", "")
	r.w.Mirror(west, "dr", "t0")
	r.revise(procedure.Migration)
	r.giveUp()
	r.finish()
	if !slices.Contains(r.effects, "start t0 on east") {
		t.Errorf("the effects are %q, want a start on east", r.effects)
	}
}

func TestAWaitWithStoppedApplicationsNamesTheWayOut(t *testing.T) {
	const byHand, failOver = "make sure that nothing runs on west, start them by hand, and delete the checkpoint", "call Revise with the kind failover"
	answerWith := func(status int) func(*rig) {
		return func(r *rig) { r.edit = func(string, int, []byte) (int, []byte) { return status, []byte("{}") } }
	}
	for name, c := range map[string]struct {
		spoil  func(*rig)
		code   link.Code
		wayOut string
	}{
		"To is down":          {func(r *rig) { r.failAll("/clusters/west/") }, "no-answer", byHand},
		"the link is gone":    {answerWith(404), "rejected", byHand},
		"From is down":        {func(r *rig) { r.failAll("/clusters/east/") }, "no-answer", failOver},
		"the login has ended": {answerWith(401), "rejected", ""},
	} {
		for _, isStopped := range []bool{false, true} {
			t.Run(name+map[bool]string{false: ", before the stop", true: ", after it"}[isStopped], func(t *testing.T) {
				r, want := newRig(t, 1), ""
				r.begin(specOf(procedure.SwitchOver, east))
				if isStopped {
					r.step()
					want = c.wayOut
				}
				c.spoil(r)
				r.wantWait(c.code, c.code == "no-answer")

				for _, err := range []error{r.waits[0], r.p.Revise(t.Context(), r, r.p.Spec(), r.w.Now())} {
					if text := err.Error(); !strings.Contains(text, want) || strings.Contains(text, "stopped") != (want != "") {
						t.Errorf("got %q, want the way out %q", text, want)
					}
				}
			})
		}
	}
}

func TestADeletedMirrorTopicWhoseApplicationsRunLeavesThemAlone(t *testing.T) {
	r := secondMirror(t)
	r.begin(namedSpec(procedure.Migration, east, "t0"))
	r.w.DeleteTopic(west, "us.t0")
	r.revise(procedure.Migration)
	r.wantRows("t0 t0 on-from /ACTIVE lag 0 loss -1")
}

func TestReviseFindsATopicThatWasMissing(t *testing.T) {
	for name, configs := range map[string][]string{"": nil, "e.": prefixed} {
		t.Run("with the prefix "+name, func(t *testing.T) {
			r := newRig(t, 1, configs...)
			r.createTopic(east, "late")
			r.begin(namedSpec(procedure.Failover, east, "late", "t0"))
			r.w.Mirror(west, "dr", "late")
			r.revise(procedure.Failover)
			r.restart()
			if r.finish(); len(r.p.Topics()) != 2 || r.runsOn["late"] != west {
				t.Errorf("the topics are %q", rowsOf(r.p.Topics()))
			}
		})
	}
}

func TestAMissingTopicIsNotFoundUnderAnotherName(t *testing.T) {
	r := newRig(t, 2)
	r.replace("/mirrors", `"source_topic_name":"t1"`, `"source_topic_name":"x"`)
	r.begin(namedSpec(procedure.Failover, east, "t0", "y"))
	r.replace("/mirrors", `"source_topic_name":"t1"`, `"source_topic_name":"y"`)
	r.run(3)
	r.wantWaits("missing y!")
	r.wantRows("t0 t0 on-to /STOPPED lag -1 loss -1", "y t1 skipped /ACTIVE lag 0 loss -1", "y y on-from / lag -1 loss -1")
}
