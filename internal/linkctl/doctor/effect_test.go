package doctor_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// ordersOnWest returns a listing of lkc-west with one topic, and a count for it.
func ordersOnWest(t *testing.T, status string) *listing.Listing {
	l := listed(t, `[{"link_name":"dr","link_id":"q3V","remote_cluster":"lkc-east","state":"ACTIVE"}]`,
		`[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"`+status+`"}]`,
		`[{"mirror_topic_name":"orders","error_message":"","error_code":"","messages_truncated":0}]`)
	l.LocalCluster = "lkc-west"
	return l
}

func TestFirstLinesSayWhatClientsMustDo(t *testing.T) {
	restored := listed(t, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`)
	for name, c := range map[string]struct {
		status  string
		goal    fsm.Goal
		options doctor.Options
		want    []string
		never   string
	}{
		"a restore": {"STOPPED", fsm.GoalSource, doctor.Options{AcceptLoss: true}, []string{`0 when they were counted, which may mean "not counted"`, "consumers on lkc-east", "go on using lkc-west", "on lkc-east take over the retention"}, "REVERSAL"},
		"a reversal": {
			"STOPPED", fsm.GoalMirror,
			doctor.Options{Other: restored},
			[]string{"stop the producers and consumers", "Nobody can write", "clients to lkc-east", "on lkc-west become read-only, and take over the retention", "link on lkc-east syncs their offsets"},
			"two stages",
		},
		"both":          {"STOPPED", fsm.GoalMirror, doctor.Options{AcceptLoss: true}, []string{"MAY WAIT LONG", "--goal source", "--goal mirror", "RESTORE", "REVERSAL"}, "listed cluster"},
		"a switch-over": {"ACTIVE", fsm.GoalSource, doctor.Options{MaxLag: new(int64(1))}, []string{"at most 1 record ", "clients to lkc-west", "on lkc-east become"}, "RESTORE"},
		"any lag":       {"ACTIVE", fsm.GoalSource, doctor.Options{AnyLag: true}, []string{"at any lag", "until the backlog is copied"}, "at most"},
		"a count":       {"STOPPED", fsm.GoalMirror, doctor.Options{Count: true}, []string{"only counts"}, "consumers"},
	} {
		t.Run(name, func(t *testing.T) {
			script := doctor.PlanScript(ordersOnWest(t, c.status), nil, c.goal, &c.options)
			first := strings.Join(strings.Split(script, "\n")[:20], "\n")
			for _, want := range c.want {
				if !strings.Contains(first, want) || strings.Contains(first, c.never) {
					t.Errorf("want %q, and never %q in\n%s", want, c.never, first)
				}
			}
		})
	}
}

func TestReversalKeepsItsBound(t *testing.T) {
	for want, bound := range map[string]*int64{"10000": nil, "0": new(int64)} {
		steps, _ := doctor.Plan(ordersOnWest(t, "STOPPED"), nil, fsm.GoalMirror, &doctor.Options{MaxLag: bound, AcceptLoss: true})
		before, rest, _ := strings.Cut(doctor.ScriptWithFindings(steps, nil), "mirror reverse-and-start")
		if !strings.Contains(before, " there "+want+"\nchoose ") || !strings.Contains(rest, "mirror describe --link dr --cluster lkc-east") {
			t.Errorf("no wait for a lag of %s on lkc-east in\n%s", want, before)
		}
	}
}

func TestReversalAtAnyLagDoesNotWait(t *testing.T) {
	for name, c := range map[string]struct {
		options doctor.Options
		waits   bool
	}{
		"any lag":          {doctor.Options{AnyLag: true, MaxLag: new(int64(5))}, false},
		"a negative bound": {doctor.Options{MaxLag: new(int64(-1))}, true},
		"the largest one":  {doctor.Options{MaxLag: new(int64(math.MaxInt64))}, true},
	} {
		t.Run(name, func(t *testing.T) {
			steps, _ := doctor.Plan(ordersOnWest(t, "ACTIVE"), nil, fsm.GoalSource, &c.options)
			script := doctor.ScriptWithFindings(steps, nil)
			if strings.Contains(script, "wait_for_lag") != c.waits || !strings.Contains(script, "mirror reverse-and-start") {
				t.Errorf("want a reversal, and a wait for the lag: %t, in\n%.3000s", c.waits, script)
			}
		})
	}
}

func TestPlanJustAfterTheRequestOfAReversalOnlyWaits(t *testing.T) {
	other := listed(t, row("orders", "PENDING_SYNCHRONIZE"))
	steps, findings := doctor.Plan(ordersOnWest(t, "STOPPED"), nil, fsm.GoalMirror, &doctor.Options{Other: other})
	if len(findings) > 0 || len(steps) == 0 || slices.ContainsFunc(steps, func(s doctor.Step) bool { return !s.Wait }) {
		t.Errorf("want only waits, got %+v and %+v", steps, findings)
	}
}

func TestHintsOfAWaitingRestore(t *testing.T) {
	const noLeader = "the offsets of partition 1 are unknown; it may have no leader"
	for name, c := range map[string]struct {
		reason      link.LinkTaskError
		want, never string
	}{
		"a lost half":     {link.LinkTaskError{ErrorCode: link.TaskRemoteLinkNotFound}, "request a failover", "Create the other half"},
		"a lost topic":    {link.LinkTaskError{ErrorCode: link.TaskRemoteMirrorNotFound}, "request a failover", "List the"},
		"no leader here":  {link.LinkTaskError{ErrorCode: link.TaskUnknownTopicOrPartition, ErrorMessage: noLeader + " on this cluster."}, "back on this cluster", "either"},
		"no leader there": {link.LinkTaskError{ErrorCode: link.TaskUnknownTopicOrPartition, ErrorMessage: noLeader + " on the other cluster."}, "back on the other cluster", "either"},
		"an older server": {link.LinkTaskError{ErrorCode: link.TaskUnknownTopicOrPartition, ErrorMessage: noLeader + "."}, "either cluster", "this cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			l := ordersOnWest(t, "PENDING_SETUP_FOR_RESTORE")
			l.Mirrors[0].TransitionErrors = []link.LinkTaskError{c.reason}
			if findings := doctor.Examine(l); len(findings) != 1 || !strings.Contains(findings[0].Cure, c.want) || strings.Contains(findings[0].Cure, c.never) {
				t.Errorf("want %q, and never %q in %+v", c.want, c.never, findings)
			}
		})
	}
}

func TestHintForARestoreWhoseSourceIsLost(t *testing.T) {
	_, findings := doctor.Plan(ordersOnWest(t, "PENDING_SETUP_FOR_RESTORE"), nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr"}})
	for _, want := range []string{"mirror failover orders --link dr --cluster lkc-west", "both topics are writable", "decide which to keep"} {
		if len(findings) != 1 || findings[0].Code != "plan-has-no-way" || !strings.Contains(findings[0].Cure, want) {
			t.Errorf("want plan-has-no-way with %q, got %+v", want, findings)
		}
	}
}
