package store_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestARequestWaitsBrieflyForItsFence(t *testing.T) {
	const ms = time.Millisecond
	fenced := store.PeerReply{Status: link.MirrorPendingMirror, Sequence: 1}
	for name, c := range map[string]struct {
		waits, repeated      bool
		timeout, fencedAfter time.Duration
		want                 store.PeerReply
	}{
		"a quick fence":                    {true, false, time.Minute, 249 * ms, fenced},
		"a slow fence":                     {true, false, time.Minute, 251 * ms, store.PeerReply{}},
		"within half of the caller's time": {true, false, 100 * ms, 49 * ms, fenced},
		"after half of the caller's time":  {true, false, 100 * ms, 51 * ms, store.PeerReply{}},
		"a repeated request":               {true, true, time.Minute, ms, store.PeerReply{}},
		"in virtual time":                  {false, false, time.Minute, ms, store.PeerReply{}},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeOrdinary()
			s.startWork(s.seam().Work(t.Context(), &seam.WorkOptions{InVirtualTime: !c.waits}))
			request := store.PeerRequest{LinkID: scriptedLinkID, Topic: "T", Event: fsm.EventPeerReverse, Sequence: 1}
			if c.repeated {
				s.must(s.receive(request))
			}

			reported := make(chan error, 1)
			time.AfterFunc(c.fencedAfter, func() { reported <- second(s.report(fsm.MirrorEvent{Name: fsm.EventFenced})) })
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()
			reply, err := s.cluster.Inbound(ctx, request)
			wantErrorIs(t, errors.Join(err, <-reported), nil)
			wantValue(t, "reply", reply, c.want)
		})
	}
}

func TestTheReplyToAReverseBecomesItsReason(t *testing.T) {
	longest := link.TaskErrorCode(strings.Repeat("A", 64))
	for name, c := range map[string]struct {
		reply  store.PeerReply
		reason link.TaskErrorCode
		err    error
	}{
		"the fence has begun":       {store.PeerReply{}, "", store.ErrNotYet},
		"the fence waits":           {store.PeerReply{Reason: link.TaskInternalError}, link.TaskInternalError, nil},
		"the longest reason":        {store.PeerReply{Reason: longest}, longest, nil},
		"a reason that is too long": {store.PeerReply{Reason: longest + "A"}, "", store.ErrNotYet},
		"a reason that is no code":  {store.PeerReply{Reason: "two words"}, "", store.ErrNotYet},
		"already a mirror topic":    {store.PeerReply{Status: link.MirrorActive}, link.TaskInvalidRequest, nil},
		"a reason beside a status":  {store.PeerReply{Status: fsm.Regular, Reason: link.TaskInternalError}, "", nil},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeReversing()
			*s.peer.Reply = c.reply
			wantErrorIs(t, s.deliver(fsm.AskPeerToReverse), c.err)
			wantValue(t, "reason", s.mirror().State.Transition, c.reason)
			wantValue(t, "PeerFenced", s.mirror().State.PeerFenced, false)
		})
	}
}

func TestAFenceThatThePeerDoesNotKnowEnds(t *testing.T) {
	for name, c := range map[string]struct {
		age  time.Duration
		want link.MirrorStatus
	}{
		"not before the retry timeout": {5*time.Minute - time.Millisecond, link.MirrorPendingMirror},
		"at the retry timeout":         {5 * time.Minute, ""},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeFenced()
			time.Sleep(c.age)
			wantErrorIs(t, s.deliver(fsm.WaitForPeer), nil)
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}
