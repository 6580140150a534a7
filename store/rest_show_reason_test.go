package store_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestTheAPIExplainsWhyATopicWaits(t *testing.T) {
	const pause = " To give the reversal up, pause the mirror topic: its source becomes writable again."
	const unreachable = "Failed to create a TCP connection to the remote cluster."
	type steps = []func(*scripted)
	active, reversing := (*scripted).makeActive, (*scripted).makeReversing
	reason := func(code link.TaskErrorCode, text string) func(*scripted) {
		return func(s *scripted) {
			s.must(s.seam().ReportReason(s.t.Context(), s.anyDuty(), link.LinkTaskError{ErrorCode: code, ErrorMessage: text}))
		}
	}
	const wayOut = " Accept the loss on the server, request a failover, or delete the mirror topic and create it again."
	slow := reason(link.TaskInternalError, "a slow disk")
	loss := func(s *scripted) {
		s.must(s.seam().ReportCopy(s.t.Context(), s.anyDuty(), store.CopyState{Loss: "a gap"}))
	}
	failedProbe := func(s *scripted) {
		s.peer.HalfErr = errNoRoute
		s.must(s.seam().Probe(s.t.Context(), "L"))
	}
	failover := func(s *scripted) { s.must(s.alter(link.Failover)) }
	promote := func(s *scripted) { s.must(s.alter(link.Promote)) }
	strict := func(s *scripted) { s.restart(func(o *store.Options) { o.Policy.Strict = true }) }
	interrupted := func(s *scripted) {
		s.makeRestoring()
		s.fenceAndFindOffsets()
		s.local.ID = "new"
		s.must(s.seam().MayResume(s.t.Context(), s.duty(fsm.Truncate)))
	}

	for name, c := range map[string]struct {
		steps   steps
		endings []string // of the messages
	}{
		"a healthy reversal":              {steps{reversing}, nil},
		"NO_ERROR":                        {steps{reversing, reason(link.TaskNoError, "")}, nil},
		"an active topic":                 {steps{active, slow}, []string{"is not up to date: a slow disk."}},
		"a reason of an earlier status":   {steps{active, slow, failover}, nil},
		"a loss":                          {steps{active, loss}, []string{"is incomplete: a gap." + wayOut}},
		"a loss that the reason names":    {steps{active, loss, reason(link.TaskInternalError, "a gap")}, []string{"is incomplete: a gap." + wayOut}},
		"a reversal":                      {steps{reversing, slow}, []string{"stays PENDING_SYNCHRONIZE: a slow disk." + pause}},
		"a reason without a text":         {steps{reversing, reason(link.TaskInternalError, "")}, []string{": INTERNAL_ERROR." + pause}},
		"a rejected reversal":             {steps{reversing, reason(link.TaskInvalidRequest, "")}, []string{"loaded from a backup." + pause}},
		"a strict reversal":               {steps{strict, reversing, slow}, []string{"which ends all its mirror topics."}},
		"a fenced topic":                  {steps{(*scripted).makeFenced, slow}, []string{"pause the mirror topic on the other cluster."}},
		"an interrupted restore":          {steps{interrupted}, []string{"To keep them, request a failover."}},
		"a withdrawn restore":             {steps{interrupted, failover}, nil},
		"a reversal without the peer":     {steps{reversing, failedProbe}, []string{unreachable + pause}},
		"a promotion without the peer":    {steps{active, promote, failedProbe}, []string{unreachable}},
		"a failover without the peer":     {steps{active, failover, failedProbe}, nil},
		"a paused topic without the peer": {steps{(*scripted).makePaused, failedProbe}, nil},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			for _, step := range c.steps {
				step(s)
			}
			call := store.Call{Operation: link.OpGetMirror, Link: "L", Topic: "T", Query: set([]string{"include_state_transition_errors"})}
			data, err := read[link.MirrorData](t.Context(), s.cluster, call)
			wantErrorIs(t, err, nil)

			endsWith := func(e link.LinkTaskError, ending string) bool { return strings.HasSuffix(e.ErrorMessage, ending) }
			if !slices.EqualFunc(data.TransitionErrors, c.endings, endsWith) {
				t.Errorf("the reasons are %+v, want the endings %q", data.TransitionErrors, c.endings)
			}
		})
	}
}

func TestAPauseGivesUpOnlyAReversalWithAReason(t *testing.T) {
	for code, want := range map[link.TaskErrorCode]error{"": fsm.ErrRejected, link.TaskNoError: fsm.ErrRejected, link.TaskInternalError: nil} {
		runScripted(t, "reason="+string(code), func(t *testing.T, s *scripted) {
			s.makeReversing()
			s.must(s.report(fsm.MirrorEvent{Name: fsm.EventStalled, Transition: code}))
			wantErrorIs(t, second(s.alter(link.Pause)), want)
		})
	}
}
