package fsm_test

import (
	"reflect"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestGivingUpAReverse(t *testing.T) {
	s := fsm.MirrorState{
		Status: "PENDING_STOPPED", Verb: fsm.ReversingToPause, Transition: "CONSUMER_GROUP_IN_USE_ERROR",
		Sequence: 2, Attempt: 3, PeerFenced: true, PeerWaits: true,
	}
	tell := fsm.Duty{Kind: fsm.TellPeerAborted, Sequence: 3}
	for _, step := range []struct {
		event  fsm.MirrorEvent
		want   fsm.MirrorState
		duties []fsm.Duty
	}{
		{fsm.MirrorEvent{Name: fsm.EventPause}, s, []fsm.Duty{{Kind: fsm.Fetch}, {Kind: fsm.Drain}}},
		{fsm.MirrorEvent{Name: fsm.EventPause, Facts: fsm.Stalled}, fsm.MirrorState{Status: "PAUSED", Sequence: 2, Attempt: 3, PeerWaits: true}, []fsm.Duty{tell}},
		{fsm.MirrorEvent{Name: fsm.EventPeerTold, Sequence: 2}, fsm.MirrorState{Status: "PAUSED", Sequence: 2, Attempt: 3, PeerWaits: true}, []fsm.Duty{tell}},
		{fsm.MirrorEvent{Name: fsm.EventResume}, fsm.MirrorState{Status: "ACTIVE", Sequence: 2, Attempt: 3, PeerWaits: true}, []fsm.Duty{tell, {Kind: fsm.Fetch}}},
		{fsm.MirrorEvent{Name: fsm.EventPeerTold, Sequence: 3}, fsm.MirrorState{Status: "ACTIVE", Sequence: 2, Attempt: 3}, []fsm.Duty{{Kind: fsm.Fetch}}},
	} {
		s, _ = fsm.StepMirror(s, step.event, fsm.Policy{})
		if duties := fsm.MirrorDuties(s, fsm.HalfState{Health: fsm.Healthy}); !reflect.DeepEqual(s, step.want) || !reflect.DeepEqual(duties, step.duties) {
			t.Fatalf("after %+v: %+v with %v, want %+v with %v", step.event, s, duties, step.want, step.duties)
		}
	}
}

func TestWhichRestoresAFailoverWithdraws(t *testing.T) {
	const setup = link.MirrorPendingSetupForRestore
	healthy, down := fsm.HalfState{Health: fsm.Healthy}, fsm.HalfState{Health: fsm.Unavailable}
	for name, c := range map[string]struct {
		status      link.MirrorStatus
		reason      link.TaskErrorCode
		half        fsm.HalfState
		isWithdrawn bool
	}{
		"an unavailable link":     {setup, "", down, true},
		"a failed link":           {setup, "", fsm.HalfState{Health: fsm.Failed}, true},
		"a failed probe":          {setup, "", fsm.HalfState{Health: fsm.Healthy, Failures: 1}, true},
		"a rejected login":        {setup, "", fsm.HalfState{Health: fsm.Healthy, Error: link.LinkAuthenticationError}, true},
		"no half":                 {setup, link.TaskRemoteLinkNotFound, healthy, true},
		"no topic":                {setup, link.TaskRemoteMirrorNotFound, healthy, true},
		"a group, then an outage": {setup, link.TaskConsumerGroupInUse, down, true},
		"no reason":               {setup, "", healthy, false},
		"a paused link":           {setup, "", fsm.HalfState{Health: fsm.Healthy, Paused: true}, true},
		"a group, then a pause":   {setup, link.TaskConsumerGroupInUse, fsm.HalfState{Health: fsm.Healthy, Paused: true}, true},
		"a reason that has ended": {setup, link.TaskNoError, healthy, false},
		"a group":                 {setup, link.TaskConsumerGroupInUse, healthy, false},
		"a failing log":           {setup, link.TaskInternalError, healthy, true},
		"no leader":               {setup, link.TaskUnknownTopicOrPartition, healthy, true},
		"more partitions":         {setup, link.TaskInvalidRequest, healthy, true},
		"a pause after the cut":   {link.MirrorPendingRestore, "", fsm.HalfState{Health: fsm.Healthy, Paused: true}, false},
		"the cut has begun":       {link.MirrorPendingRestore, link.TaskRemoteLinkNotFound, down, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := fsm.MirrorState{Status: c.status, Verb: fsm.Restoring, Transition: c.reason, Sequence: 1, Attempt: 2}
			want := s
			if c.isWithdrawn {
				want = fsm.MirrorState{Status: "STOPPED", Cause: fsm.FailedOver, Attempt: 2, StopOffsets: []int64{9}}
			}

			for _, e := range []fsm.MirrorEvent{{Name: fsm.EventFailover}, {Name: fsm.EventDrained, Offsets: []int64{9}}} {
				e = fsm.DeriveMirrorEvent(e, s, c.half, fsm.HalfConfig{Mode: link.ModeBidirectional}, fsm.Observation{})
				s, _ = fsm.StepMirror(s, e, fsm.SafePolicy())
			}
			if !reflect.DeepEqual(s, want) {
				t.Errorf("after a failover and its duty the topic is %+v, want %+v", s, want)
			}
		})
	}
}
