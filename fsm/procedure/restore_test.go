package procedure_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

// drill returns clusters after a drill on west, with test records there. Production stays on east, and has since written
// 7 records to t0, and none to t1.
func drill(t *testing.T) *rig {
	r := newRig(t, 2)
	r.isQuiet = true
	r.w.Alter(west, "dr", "t0", link.Failover)
	r.w.Alter(west, "dr", "t1", link.Failover)
	r.pass(period)
	r.w.Produce(west, "t1", 13)
	r.w.Produce(east, "t0", 7)
	return r
}

func TestAFailbackAfterADrillShowsItsLossAndStopsNothing(t *testing.T) {
	r := drill(t)
	r.begin(specOf(procedure.Failback, west))
	r.wantWait("loses-records", false)
	r.wantWaits("loses-records t0!")
	r.wantRows("t0 t0 on-from STOPPED/ lag -1 loss 7", "t1 t1 on-from STOPPED/ lag -1 loss 0")

	r.giveUp()
	r.finish()
	r.wantEffects()
}

func TestAListThatHidesAnOpenLossReleasesNoRestore(t *testing.T) {
	const statusOfT0 = `("source_topic_name":"t0".*?"mirror_status":)"STOPPED"`
	for name, c := range map[string]struct{ cluster, pattern, by string }{
		"UNKNOWN on From": {west, statusOfT0, `$1"UNKNOWN"`},
		"omitted on From": {west, `"t0"`, `"other"`},
		"UNKNOWN on To":   {east, statusOfT0, `$1"UNKNOWN"`},
		"omitted on To":   {east, `"t0"`, `"other"`},
	} {
		for when, isAtBegin := range map[string]bool{", in a step": false, ", since Begin": true} {
			if isAtBegin && strings.HasPrefix(name, "omitted") { // the procedure then has another topic
				continue
			}
			t.Run(name+when, func(t *testing.T) {
				r := newRig(t, 2)
				r.do(procedure.SwitchOver, east)
				r.do(procedure.SwitchOver, west) // so east lists the topics too
				r.isQuiet = true
				r.pass(period)
				r.do(procedure.Failover, east)
				r.w.Produce(east, "t0", 7)
				if isAtBegin {
					r.replace(listPath(c.cluster), c.pattern, c.by)
				}
				r.begin(namedSpec(procedure.Restore, west, "t0", "t1"))
				r.replace(listPath(c.cluster), c.pattern, c.by)
				r.step()
				r.wantEffects()
			})
		}
	}
}

func TestATopicThatFromHidesHoldsUpARestoreOfAllTopics(t *testing.T) {
	for name, c := range map[string]struct {
		spec    procedure.Spec
		waits   []string
		effects []string
	}{
		"all":   {specOf(procedure.Failback, west), []string{"unknown-state t0!"}, nil},
		"named": {namedSpec(procedure.Failback, west, "t1"), []string{"working t1"}, []string{"stop t1 on east", "truncate-and-restore[t1]"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := drill(t)
			r.replace(listPath(west), `("source_topic_name":"t0".*?"mirror_status":)"STOPPED"`, `$1"UNKNOWN"`)
			r.begin(c.spec)
			r.step()
			r.wantWaits(c.waits...)
			r.wantEffects(c.effects...)
		})
	}
}

func TestAConsentBelowTheCountStopsNothing(t *testing.T) {
	for name, prepare := range map[string]func(*rig){
		"before the count":      func(*rig) {},
		"after the count":       func(r *rig) { r.step() },
		"after the count, Load": func(r *rig) { r.step(); r.restart() },
		"without a count, Load": func(r *rig) {
			r.replace("validate_only", `"messages_truncated":\d+`, `"messages_truncated":null`)
			r.step()
			r.edit = nil
			r.restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := drill(t)
			r.begin(specOf(procedure.Restore, west))
			prepare(r)
			r.must(r.p.AcceptLoss("t0", 6))
			r.wantWait("loses-records", false)

			r.restart()
			r.must(r.p.AcceptLoss("t0", 7))
			r.step()
			r.wantEffects("stop t0 on east", "stop t1 on east", "truncate-and-restore[t0 t1]")
		})
	}
}

func TestAConsentCanBeTakenBack(t *testing.T) {
	r := drill(t)
	r.begin(specOf(procedure.Restore, west))
	r.step()
	r.must(r.p.AcceptLoss("t0", 7))
	r.must(r.p.AcceptLoss("t0", 0))
	r.wantWait("loses-records", false)
}

func TestReviseForgetsAConsent(t *testing.T) {
	r := drill(t)
	r.begin(specOf(procedure.Restore, west))
	r.step()
	r.acceptLosses()
	r.revise(procedure.Restore)
	r.wantWait("loses-records", false)
}

// The loss grows until Stop is called for To, so a new count is always above the last consent.
func TestAFailbackEndsBesideAProducerOnTo(t *testing.T) {
	r := newRig(t, 1)
	r.outage(east)
	r.begin(specOf(procedure.Failback, west))
	isStopped := false
	r.intercept = func(call string, next func()) error {
		isStopped = isStopped || call == "stop"
		if !isStopped {
			r.w.Produce(east, "t0", 1)
		}
		next()
		return nil
	}
	r.finish()
	r.wantTopic("t0", east, link.MirrorStopped, link.MirrorActive)
}

// After a real failover, production runs on From.
func TestGivingUpAFailbackStartsNoSecondWriter(t *testing.T) {
	r := newRig(t, 1)
	r.outage(east)
	r.begin(specOf(procedure.Failback, west))
	r.step()
	r.acceptLosses()
	r.w.Produce(east, "t0", 1)
	r.step()
	r.revise(procedure.Failback)
	r.giveUp()
	r.wantWait("both-writable", false)
	r.wantTopic("t0", west, fsm.Regular, link.MirrorStopped)
}

func TestOneOddListOfFromDoesNotEndAFailback(t *testing.T) {
	for _, name := range []string{"UNKNOWN", "no status", "an old list"} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.do(procedure.SwitchOver, east)
			r.do(procedure.SwitchOver, west) // so east lists the topic as STOPPED
			beforeTheFailover := r.list(west)
			r.outage(east)
			r.begin(specOf(procedure.Failback, west))
			r.run(2)

			r.stepWithList(west, map[string]func([]byte) []byte{
				"UNKNOWN":     withUnknownStatus,
				"no status":   func(list []byte) []byte { return bytes.ReplaceAll(list, []byte(`"mirror_status"`), []byte(`"x"`)) },
				"an old list": func([]byte) []byte { return beforeTheFailover },
			}[name])
			r.wantEffects()
			r.wantWait("loses-records", false)
			r.finish()
			r.wantTopic("t0", east, link.MirrorStopped, link.MirrorActive)
		})
	}
}

func TestARestoreNeedsOnlyTheHalfOnTo(t *testing.T) {
	for name, c := range map[string]struct {
		broken  string
		effects []string
	}{"To": {east, nil}, "From": {west, []string{"truncate-and-restore[t0]"}}} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.outage(east)
			r.w.SetRefused(c.broken, other(c.broken), true)
			r.pass(10 * time.Minute)
			r.begin(specOf(procedure.Failback, west))
			r.must(r.p.AcceptLoss("t0", 1))
			r.run(6)
			r.wantEffects(c.effects...)
			r.wantWaits("link-down!")
		})
	}
}

func TestAnOpenLossHoldsUpTheRestoresOfAGroup(t *testing.T) {
	g := newGroup(t)
	g.isQuiet = true
	g.w.Alter(west, "dr", "t0", link.Failover) // a drill
	g.w.Alter(west, "pay", "p0", link.Failover)
	g.pass(period)
	g.w.Produce(east, "p0", 7)
	g.from = west
	g.step(procedure.Restore)
	g.wantWaits("loses-records p0!")

	g.fail("/links/pay")
	g.step(procedure.Restore)
	g.wantWaits("no-answer")
	g.wantEffects()

	g.must(g.procedures[1].AcceptLoss("p0", 7))
	g.step(procedure.Restore)
	g.wantEffects("stop t0 on east", "truncate-and-restore[t0]")
	g.intercept = nil
	g.step(procedure.Restore)
	g.wantEffects("stop p0 on east", "truncate-and-restore[p0]")
}

func TestALinkThatNeedsNoRestoreHoldsUpNone(t *testing.T) {
	for name, c := range map[string]struct {
		kind  procedure.Kind
		isOld bool
	}{"a failback of a mirror topic": {procedure.Failback, false}, "a switch-over with an old copy": {procedure.SwitchOver, true}} {
		t.Run(name, func(t *testing.T) {
			g := newGroup(t)
			g.isQuiet = true
			g.w.Alter(west, "dr", "t0", link.Failover)
			g.w.Alter(west, "pay", "p0", link.ReverseAndStart)
			g.w.Settle()
			if c.isOld {
				g.w.Alter(east, "pay", "p0", link.Failover)
				g.pass(time.Hour)
				g.w.DeleteTopic(west, "p0")
			}
			g.from = west
			for i, kind := range []procedure.Kind{procedure.Restore, c.kind} {
				spec := specOf(kind, west)
				spec.Link = []string{"dr", "pay"}[i]
				p, err := procedure.Begin(t.Context(), member{g, spec.Link}, spec, g.w.Now())
				g.must(err)
				g.procedures = append(g.procedures, p)
			}
			g.runsOn["t0"], g.runsOn["p0"] = west, west
			g.fail("/links/pay")
			g.step(procedure.Restore)
			g.wantEffects("truncate-and-restore[t0]")
		})
	}
}

func TestTheGreatestCountIsACount(t *testing.T) {
	r := drill(t)
	r.replace("validate_only", `"messages_truncated":7`, `"messages_truncated":9223372036854775807`)
	r.begin(specOf(procedure.Restore, west))
	r.wantWait("loses-records", false)
}

func TestALossThatFallsWithinTheConsentNeedsNoNewOne(t *testing.T) {
	r := drill(t)
	r.begin(specOf(procedure.Restore, west))
	r.must(r.p.AcceptLoss("t0", 7))
	r.replace("validate_only", `"messages_truncated":7`, `"messages_truncated":8`)
	r.step()
	r.edit = nil
	r.fail("include_partition_level_truncation_data=true")
	r.step()
	r.wantWaits("no-answer")

	r.intercept = nil
	r.step()
	r.wantWaits("working t0")
	r.step()
	r.wantEffects("stop t0 on east", "stop t1 on east", "truncate-and-restore[t0 t1]")
}

func TestAnOldCountOfZeroStopsNothing(t *testing.T) {
	for name, delay := range map[string]func(*rig){
		"another topic awaits its consent": func(r *rig) { r.step(); r.acceptLosses() },
		"Stop has failed": func(r *rig) {
			r.must(r.p.AcceptLoss("t0", 7))
			r.fail("stop")
			r.step()
			r.intercept = nil
			r.restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := drill(t)
			r.begin(specOf(procedure.Restore, west))
			delay(r)
			r.w.Produce(east, "t1", 1)
			r.wantWait("loses-records", false)
			r.wantWaits("loses-records t1!")
			r.finish()
		})
	}
}

func TestARejectedCountConfirmsNoOldOne(t *testing.T) {
	r := drill(t)
	r.begin(specOf(procedure.Restore, west))
	r.step()
	r.acceptLosses()
	r.replace("validate_only", `"error_message":null`, `"error_message":"no"`)
	r.wantWait("rejected", false)
}

func TestEachBatchHasANewCountBeforeItsStop(t *testing.T) {
	r := newRig(t, 102)
	r.isQuiet = true
	r.do(procedure.Failover, east)
	r.begin(specOf(procedure.Restore, west))
	r.fail("stop")
	r.step()
	r.intercept = nil
	r.runsOn["t98"], r.runsOn["t99"] = east, east // the second batch
	r.w.Produce(east, "t99", 1)
	if r.step(); r.runsOn["t98"] != east || r.runsOn["t99"] != east {
		t.Errorf("the effects are %q", r.effects)
	}
}

func TestARevisedRestoreHasADeletedTopicOnce(t *testing.T) {
	r := newRig(t, 2)
	r.do(procedure.SwitchOver, east)
	r.do(procedure.SwitchOver, west) // so east lists the topics too
	r.isQuiet = true
	r.pass(period)
	r.do(procedure.Failover, east)
	r.begin(specOf(procedure.Restore, west))

	r.w.DeleteTopic(east, "t0")
	r.revise(procedure.Restore)
	r.restart()
	if topics := r.p.Topics(); len(topics) != 2 {
		t.Errorf("the procedure has the topics %+v, want t0 and t1", topics)
	}
}
