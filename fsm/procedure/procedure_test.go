package procedure_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestBeginRejectsAWrongSpec(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*procedure.Spec)
		configs []string
		code    link.Code
	}{
		"zero":            {func(s *procedure.Spec) { *s = procedure.Spec{} }, nil, "invalid"},
		"no topics":       {func(s *procedure.Spec) { s.AllTopics = false }, nil, "invalid"},
		"both selections": {func(s *procedure.Spec) { s.Topics = []string{"t0"} }, nil, "invalid"},
		"a negative lag":  {func(s *procedure.Spec) { s.MaxLag = -1 }, nil, "invalid"},
		"no link":         {func(s *procedure.Spec) { s.Link = "" }, nil, "invalid"},
		"an empty name":   {func(s *procedure.Spec) { s.AllTopics, s.Topics = false, []string{"t0", ""} }, nil, "invalid"},
		"a name of bytes": {func(s *procedure.Spec) { s.AllTopics, s.Topics = false, []string{"t0", "\xff"} }, nil, "invalid"},
		"one cluster":     {func(s *procedure.Spec) { s.From = west }, nil, "invalid"},
		"another cluster": {func(s *procedure.Spec) { s.From = "north" }, nil, "invalid"},
		"swapped":         {func(s *procedure.Spec) { s.From, s.To = s.To, s.From }, nil, "missing"},
		"no such topic":   {func(s *procedure.Spec) { s.AllTopics, s.Topics = false, []string{"t0", "x"} }, nil, "missing"},
		"no such link":    {func(s *procedure.Spec) { s.Link = "x" }, nil, "rejected"},
		"one way":         {func(*procedure.Spec) {}, oneWay, "not-bidirectional"},
		"a prefix":        {func(*procedure.Spec) {}, []string{"cluster.link.prefix", "east."}, "prefixed-link"},
	} {
		t.Run(name, func(t *testing.T) {
			r, spec := newRig(t, 1, c.configs...), specOf(procedure.SwitchOver, east)
			c.change(&spec)
			_, err := procedure.Begin(t.Context(), r, spec, r.w.Now())
			if w, _ := errors.AsType[procedure.Wait](err); w.Code != c.code || w.EndsByItself || r.values != nil {
				t.Errorf("got %v and %d saved values, want %s and none", err, len(r.values), c.code)
			}
		})
	}
}

func TestWrongCallsAreRejected(t *testing.T) {
	r, ctx := newRig(t, 1), t.Context()
	r.begin(specOf(procedure.SwitchOver, east))
	_, withoutTime := procedure.Begin(ctx, r, r.p.Spec(), time.Time{})
	_, ofZero := new(procedure.Procedure).Step(ctx, r, r.w.Now())
	r.replace("/links/dr", `"(remote|source|destination)_cluster_id"`, `"other_$1"`) // so only the procedure knows its clusters
	errs := map[string]error{
		"Begin without a time":            withoutTime,
		"Step of the zero Procedure":      ofZero[0],
		"Revise to the other direction":   r.p.Revise(ctx, r, specOf(procedure.SwitchOver, west), r.w.Now()),
		"Revise to another planned kind":  r.p.Revise(ctx, r, specOf(procedure.Migration, east), r.w.Now()),
		"Revise to another link":          r.p.Revise(ctx, r, procedure.Spec{Kind: procedure.Failover, Link: "x", From: east, To: west, AllTopics: true}, r.w.Now()),
		"Revise to another From":          r.p.Revise(ctx, r, procedure.Spec{Kind: procedure.Failover, Link: "dr", From: "x", To: west, AllTopics: true}, r.w.Now()),
		"Revise to another To":            r.p.Revise(ctx, r, procedure.Spec{Kind: procedure.Failover, Link: "dr", From: east, To: "x", AllTopics: true}, r.w.Now()),
		"GiveUp without a time":           r.p.GiveUp(ctx, r, time.Time{}),
		"AcceptLoss outside a failback":   r.p.AcceptLoss("t0", 1),
		"AcceptAsIs without such a wait":  r.p.AcceptAsIs("t0"),
		"AcceptAsIs for an unknown topic": r.p.AcceptAsIs("x"),
	}
	r.edit = nil
	r.finish()
	errs["Revise when done"] = r.p.Revise(ctx, r, r.p.Spec(), r.w.Now())
	errs["GiveUp when done"] = r.p.GiveUp(ctx, r, r.w.Now())
	r.begin(specOf(procedure.Failover, west))
	errs["GiveUp of a failover"] = r.p.GiveUp(ctx, r, r.w.Now())
	r.finish()
	r.begin(specOf(procedure.Restore, east))
	errs["AcceptLoss for an unknown topic"] = r.p.AcceptLoss("x", 1)
	errs["AcceptLoss below 0"] = r.p.AcceptLoss("t0", -1)
	errs["AcceptAsIs in a restore"] = r.p.AcceptAsIs("t0")

	for name, err := range errs {
		if codeOf(err) != "invalid" {
			t.Errorf("%s: got %v, want the code invalid", name, err)
		}
	}
}

func TestOnlyNamedTopicsMove(t *testing.T) {
	r, spec := newRig(t, 3), specOf(procedure.SwitchOver, east)
	spec.AllTopics, spec.Topics, spec.MaxLag, spec.IgnoreOffsets = false, []string{"t0", "t2"}, 7, true
	unsorted := spec
	unsorted.Topics = []string{"t2", "t0", "t2"}
	r.begin(unsorted)
	unsorted.Topics[0] = "t1" // the procedure has its own copy
	if !reflect.DeepEqual(r.p.Spec(), spec) {
		t.Errorf("the Spec is %+v, want %+v", r.p.Spec(), spec)
	}
	if r.restart(); !reflect.DeepEqual(r.p.Spec(), spec) {
		t.Errorf("the loaded Spec is %+v, want %+v", r.p.Spec(), spec)
	}
	r.finish()
	r.wantTopic("t1", east, fsm.Regular, link.MirrorActive)
	r.wantTopic("t2", west, link.MirrorActive, link.MirrorStopped)
}

func TestAPlannedProcedureStopsAllOrNothing(t *testing.T) {
	for name, c := range map[string]struct {
		hinder func(*rig)
		code   link.Code
	}{
		"a paused topic":              {func(r *rig) { r.w.Alter(west, "dr", "t1", link.Pause) }, "mirror-paused"},
		"a paused link":               {func(r *rig) { r.w.SetLinkConfig(west, "dr", "cluster.link.paused", "true") }, "link-down"},
		"a deleted topic":             {func(r *rig) { r.w.DeleteTopic(west, "t1") }, "missing"},
		"a topic that is failed over": {func(r *rig) { r.w.Alter(west, "dr", "t1", link.Failover); r.pass(period) }, "both-writable"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 2)
			r.begin(specOf(procedure.SwitchOver, east))
			c.hinder(r)
			r.wantWait(c.code, false)
		})
	}
}

func TestASwitchOverStopsNothingInTheFirstSecondOfAnOutage(t *testing.T) {
	r := newRig(t, 2)
	r.w.Cut(east, west)
	r.begin(specOf(procedure.SwitchOver, east))
	if r.step() || len(r.effects) > 0 {
		t.Errorf("got the effects %q and the waits %v, want only a wait", r.effects, r.waits)
	}
}

func TestAMigrationNeedsNoHalfOnFrom(t *testing.T) {
	r := newRig(t, 1)
	r.edit = func(path string, status int, answer []byte) (int, []byte) {
		if strings.HasPrefix(path, "/clusters/east/") {
			return 404, []byte(`{"error_code":404,"message":"The cluster link doesn't exist."}`)
		}
		return status, answer
	}
	r.do(procedure.Migration, east)
	r.wantTopic("t0", west, fsm.Regular, link.MirrorStopped)
}

func TestASwitchOverStopsNothingWhileItsOffsetsAreUnsafe(t *testing.T) {
	r := newRig(t, 1)
	r.w.SetLinkConfig(west, "dr", "consumer.offset.group.filters", groupFilters("other"))
	r.begin(specOf(procedure.SwitchOver, east))
	r.wantWait("offsets", false)
}

// Nothing then shows that the procedure is the current one.
func TestAProcedureWithoutAListedTopicAdoptsNoOther(t *testing.T) {
	r := newRig(t, 1)
	r.begin(specOf(procedure.Failover, east))
	r.w.DeleteTopic(west, "t0")
	r.createTopic(east, "late")
	r.w.Mirror(west, "dr", "late")
	r.wantWait("missing", false)
}

func TestAStuckTopicHoldsUpNoOther(t *testing.T) {
	r := newRig(t, 30)
	r.w.CommitOffsets(east, "forgotten", "t20", 0, 0)
	r.w.SetGroupActive(east, "forgotten", true)
	r.begin(specOf(procedure.SwitchOver, east))
	if r.run(8) || len(r.waits) != 1 || r.waits[0].Topic != "t20" || r.waits[0].EndsByItself || !strings.Contains(r.waits[0].Text, "CONSUMER_GROUP_IN_USE") {
		t.Fatalf("the waits are %v, want one that names the group's error", r.waits)
	}
	r.wantTopic("t21", west, link.MirrorActive, link.MirrorStopped)

	r.w.SetGroupActive(east, "forgotten", false)
	r.finish()
}

func TestTopicsThatAreNotAskedCountAsStalledIfAllOthersAre(t *testing.T) {
	r := newRig(t, 13)
	for i := 1; i < 13; i++ {
		r.w.SetGroupActive(east, fmt.Sprint("app-t", i), true)
	}
	r.begin(specOf(procedure.SwitchOver, east))
	if r.run(8); len(r.waits) != 12 || slices.ContainsFunc(r.waits, func(w procedure.Wait) bool { return w.Code != "stalled" }) {
		t.Errorf("the waits are %v, want 12 with the code stalled", r.waits)
	}
	r.wantTopic("t0", west, link.MirrorActive, link.MirrorStopped)
}

func TestALateTopicIsMoved(t *testing.T) {
	r := newRig(t, 1, autoCreate...)
	r.begin(specOf(procedure.SwitchOver, east))
	r.step()
	r.createTopic(east, "late")
	r.pass(period)
	r.finish()
	r.wantTopic("late", west, link.MirrorActive, link.MirrorStopped)
}

// The API lists no ordinary topic. The manual states this limit.
func TestATopicThatIsNotMirroredYetNeedsASecondProcedure(t *testing.T) {
	r := newRig(t, 1, append(slices.Clone(autoCreate), "topic.config.sync.ms", "300000")...)
	r.createTopic(east, "late")
	r.do(procedure.SwitchOver, east)
	r.wantTopic("late", east, fsm.Regular, fsm.Absent)

	r.pass(6 * time.Minute)
	r.do(procedure.SwitchOver, east)
	r.wantTopic("late", west, link.MirrorActive, link.MirrorStopped)
}

func TestASwitchOverIsNotDoneWhileFromDoesNotCopy(t *testing.T) {
	r := newRig(t, 1)
	r.w.Alter(west, "dr", "t0", link.ReverseAndPause)
	r.begin(specOf(procedure.SwitchOver, east))
	r.run(8)
	r.wantWait("mirror-paused", false)
	r.wantTopic("t0", west, link.MirrorPaused, link.MirrorStopped)
}

// Another operator gives the reversal up, and fails over. The statuses are those of a reversal that is about to end.
func TestAFailoverDoesNotPassForAReversal(t *testing.T) {
	r := newRig(t, 1)
	r.w.SetFetchMax(1)
	r.w.Produce(east, "t0", 500)
	r.begin(specOf(procedure.SwitchOver, east))
	r.run(2)
	r.w.Cut(east, west)
	r.pass(time.Minute)
	r.w.Alter(west, "dr", "t0", link.Pause)
	r.w.Alter(west, "dr", "t0", link.Failover)
	r.run(3)
	r.wantTopic("t0", "", link.MirrorPendingMirror, link.MirrorStopped)
}

func TestAFailbackInTheWrongDirectionDoesNothing(t *testing.T) {
	t.Run("after the first outage", func(t *testing.T) {
		r := newRig(t, 1)
		r.outage(east)
		r.begin(specOf(procedure.Failback, east))
		r.must(r.p.AcceptLoss("t0", 1000))
		r.wantWait("peer-not-stopped", false)
	})
	t.Run("when both topics are STOPPED", func(t *testing.T) {
		r := newRig(t, 1)
		r.do(procedure.SwitchOver, east)
		r.outage(west)
		r.begin(specOf(procedure.Failback, west))
		r.must(r.p.AcceptLoss("t0", 1000))
		r.wantWait("peer-not-ahead", false)
	})
}

func TestAFailbackKeepsTheOffsets(t *testing.T) {
	r := newRigWithoutSync(t, 1)
	sync := func(cluster, filters string) {
		r.w.SetLinkConfig(cluster, "dr", "consumer.offset.group.filters", filters)
		r.w.SetLinkConfig(cluster, "dr", "consumer.offset.sync.enable", "true")
	}
	sync(west, allGroups)
	r.pass(time.Minute)
	r.outage(east)
	r.begin(specOf(procedure.Failback, west))
	r.wantWait("offsets", false)
	r.wantText(allGroups + " on the half on east;")

	withExclude := strings.Replace(allGroups, `]}]`, `]},{"name":"app-","patternType":"PREFIXED","filterType":"EXCLUDE"}]`, 1)
	for _, tooFew := range []string{strings.Replace(allGroups, "*", "other", 1), strings.Replace(allGroups, "LOCAL_", "REMOTE_", 1), withExclude} {
		sync(east, tooFew)
		r.wantWait("offsets", false)
	}

	sync(east, allGroups)
	r.finish()
	if got, want := r.w.Offsets(east, "app-t0", "t0"), r.w.EndOffsets(west, "t0"); !slices.Equal(got, want) {
		t.Errorf("the group is at %v on east, want %v", got, want)
	}
}

func TestAFailbackCountsAgainBeforeItTruncates(t *testing.T) {
	r := newRig(t, 1)
	r.outage(east)
	r.begin(specOf(procedure.Failback, west))
	r.wantWait("loses-records", false)
	r.acceptLosses()
	r.w.Produce(east, "t0", 5)
	r.wantWait("loses-records", false)
	if r.waits[0].Loss != 6 {
		t.Errorf("the loss is %d, want 6", r.waits[0].Loss)
	}
}

func TestReviseDropsATopic(t *testing.T) {
	r := newRig(t, 2)
	r.begin(specOf(procedure.SwitchOver, east))
	r.w.DeleteTopic(west, "t1")
	r.revise(procedure.SwitchOver)
	r.wantWait("missing", false)

	spec := r.p.Spec()
	spec.AllTopics, spec.Topics = false, []string{"t0"}
	r.must(r.p.Revise(t.Context(), r, spec, r.w.Now()))
	r.finish()
	r.wantTopic("t0", west, link.MirrorActive, link.MirrorStopped)
}

func TestAWaitSaysWhyATopicIsBehind(t *testing.T) {
	for name, lag := range map[string]string{"a high lag": "10001", "an unknown lag": "null"} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1, prefixed...)
			r.begin(specOf(procedure.Migration, east))
			r.replace("/mirrors", `"lag":0`, `"lag":`+lag)
			editLag := r.edit
			r.edit = func(path string, status int, answer []byte) (int, []byte) {
				if strings.Contains(path, "/west/links/dr/mirrors/e.t0?") {
					return 200, []byte(`{"mirror_state_transition_errors":[{"error_code":"INTERNAL_ERROR","error_message":"no disk"}]}`)
				}
				return editLag(path, status, answer)
			}
			r.wantWait("stalled", false)
			if text := r.waits[0].Text; !strings.HasSuffix(text, ": INTERNAL_ERROR: no disk") || strings.Count(text, "disk") != 1 {
				t.Errorf("the wait says %q", text)
			}
		})
	}
}

func TestTopicsThatAreNotAskedAreNotStalledIfOneThatIsAskedAdvances(t *testing.T) {
	r := newRig(t, 11)
	r.begin(specOf(procedure.Migration, east))
	r.replace("/mirrors", `"lag":0`, `"lag":10001`)
	if r.step(); len(r.waits) != 11 || slices.ContainsFunc(r.waits, func(w procedure.Wait) bool { return w.Code != "lag" }) {
		t.Errorf("the waits are %v, want 11 with the code lag", r.waits)
	}
}

func TestAStalledTopicShowsInTheFirstStepAfterLoad(t *testing.T) {
	r := newRig(t, 1)
	r.w.SetGroupActive(east, "app-t0", true)
	r.begin(specOf(procedure.SwitchOver, east))
	r.run(8)
	r.restart()
	r.step()
	r.wantWaits("stalled t0!")
}

func TestNoApplicationStartsWhileATopicIsOnItsWay(t *testing.T) {
	r := slowReversal(t, 2)
	r.wantTopic("t1", "", link.MirrorActive, link.MirrorStopped)
}

// Its consumers hold it up.
func TestAReversalThatSomebodyElseHasBegunGetsItsStop(t *testing.T) {
	r := newRig(t, 1)
	r.w.SetGroupActive(east, "app-t0", true)
	r.w.Alter(west, "dr", "t0", link.ReverseAndStart)
	r.pass(period)
	r.w.SetLinkConfig(west, "dr", "consumer.offset.group.filters", groupFilters("app-t0")) // too late for a check
	r.begin(specOf(procedure.SwitchOver, east))
	r.step()
	r.wantEffects("stop t0 on east")
}

func TestARestoreSelectsOnlyTheStoppedTopicsOfFrom(t *testing.T) {
	r := newRig(t, 2)
	r.w.Alter(west, "dr", "t0", link.Failover)
	r.pass(period)
	r.begin(specOf(procedure.Restore, west))
	r.wantRows("t0 t0 on-from STOPPED/ lag -1 loss -1")

	r.w.Alter(west, "dr", "t1", link.Failover)
	r.pass(period)
	r.step()
	r.wantWaits("loses-records t0!", "loses-records t1!")
}

func TestALinkThatListsNoModeIsLeftToTheDryRun(t *testing.T) {
	r := newRig(t, 1)
	r.replace("/configs", `"link.mode"`, `"other"`)
	r.do(procedure.SwitchOver, east)
}
