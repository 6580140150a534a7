package store_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

func TestOnlyThePresentHostStoresThatTheOtherHalfIsMissing(t *testing.T) {
	for name, c := range map[string]struct {
		termsAgo kv.Revision
		err      error
		want     link.TaskErrorCode
	}{
		"the present term": {0, store.ErrNotYet, link.TaskRemoteLinkNotFound},
		"an earlier term":  {1, nil, ""},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeReversing()
			duty := s.startWork(s.seam().Work(t.Context(), nil)).after(0).has["T"].Duties[1]
			duty.Term -= c.termsAgo
			s.peer.ReplyErr = store.ErrLinkNotFound

			wantErrorIs(t, s.seam().Deliver(t.Context(), duty, nil), c.err)
			wantValue(t, "reason of the topic", s.mirror().State.Transition, c.want)
			wantValue(t, "error of the task", s.link().Tasks[3].Error, c.want)
		})
	}
}

func TestADutyIsNotDueInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*store.Duty)
		err  error
		want bool
	}{
		"unchanged":           {func(*store.Duty) {}, nil, true},
		"an unreadable store": {func(*store.Duty) {}, errNoRoute, false},
		"an earlier term":     {func(d *store.Duty) { d.Term-- }, nil, false},
		"an earlier revision": {func(d *store.Duty) { d.Revision-- }, nil, false},
		"another kind":        {func(d *store.Duty) { d.Kind = fsm.Truncate }, nil, false},
		"a missing link":      {func(d *store.Duty) { d.Link = "M" }, nil, false},
		"an earlier link":     {func(d *store.Duty) { d.LinkID = link.ID{2} }, nil, false},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			duty := s.startWork(s.seam().Work(t.Context(), nil)).after(0).has["T"].Duties[0]
			c.edit(&duty)
			s.backend.Fail(faultkv.Get, c.err)

			for method, ask := range map[string]func(context.Context, store.Duty) (bool, error){"Due": s.seam().Due, "MayResume": s.seam().MayResume} {
				got, err := ask(t.Context(), duty)
				wantErrorIs(t, err, c.err)
				wantValue(t, method, got, c.want)
			}
		})
	}
}

func TestAProcessNoticesTheChangesOfAnother(t *testing.T) {
	runScripted(t, "a term that was checked before has ended", func(t *testing.T, s *scripted) {
		s.makeActive()
		earlier, duty := s.cluster, s.startWork(s.seam().Work(t.Context(), nil)).after(0).has["T"].Duties[0]
		s.must(seam.Of(earlier).Due(t.Context(), duty))
		s.restart(func(*store.Options) {})
		s.startWork(s.seam().Work(t.Context(), nil))
		wantErrorIs(t, second(earlier.Done(t.Context(), duty, fsm.MirrorEvent{Name: fsm.EventSourceFailed})), kv.ErrConflict)
	})
}

func TestWorkYieldsAChangeWithTheSameStatus(t *testing.T) {
	runScripted(t, "a record that is written again has a new revision", func(t *testing.T, s *scripted) {
		s.makeActive()
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		rec, err := s.backend.Get(t.Context(), "c/a/m/"+scriptedLinkID.String()+"/T")
		wantErrorIs(t, err, nil)
		s.must(s.backend.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: rec.Key, Value: rec.Value}}}))
		wantValue(t, "revision", loop.after(0).has["T"].Duties[0].Revision, s.mirror().Revision)
	})
}
