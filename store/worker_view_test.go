package store_test

import (
	"context"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// shortPages is a backend whose scans return one record at a time. Scans of a later page of a snapshot fail at first.
type shortPages struct {
	kv.Backend
	failures int
	err      error
}

func (b *shortPages) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	if r.At != 0 && b.failures > 0 {
		b.failures--
		return kv.Page{}, b.err
	}
	r.Limit = 1
	return b.Backend.Scan(ctx, r)
}

func TestWorkRepeatsALaterPageOfItsSnapshot(t *testing.T) {
	for name, c := range map[string]struct {
		failures  int
		err, want error
		works     int
	}{
		"nine failures":        {9, errNoRoute, nil, 2},
		"ten failures":         {10, errNoRoute, errNoRoute, 0},
		"a compacted snapshot": {1, kv.ErrCompacted, kv.ErrCompacted, 0},
		"a closed backend":     {1, kv.ErrClosed, kv.ErrClosed, 0},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			s.backend.SetInner(&shortPages{s.backend.Inner(), c.failures, c.err})
			state := s.startWork(s.seam().Work(t.Context(), nil)).after(2 * time.Second)
			wantErrorIs(t, state.err, c.want)
			wantValue(t, "works", len(state.has), c.works)
		})
	}
}

func TestWorkSkipsADamagedRecordUntilItIsRepaired(t *testing.T) {
	for name, c := range map[string]struct {
		key     string
		atStart bool
		works   int
	}{
		"a link, at the start":         {"c/a/l/L", true, 0},
		"a link, later":                {"c/a/l/L", false, 0},
		"a mirror topic, at the start": {"c/a/m/" + scriptedLinkID.String() + "/T", true, 1},
		"a mirror topic, later":        {"c/a/m/" + scriptedLinkID.String() + "/T", false, 1},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			intact, err := s.backend.Get(t.Context(), c.key)
			wantErrorIs(t, err, nil)
			write := func(value []byte) {
				s.must(s.backend.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: c.key, Value: value}}}))
			}

			if c.atStart {
				write([]byte{0xff})
			}
			loop := s.startWork(s.seam().Work(t.Context(), nil))
			if !c.atStart {
				write([]byte{0xff})
			}
			wantValue(t, "works", len(loop.after(0).has), c.works)
			wantValue(t, "the key is logged", s.logged.has(c.key), true)

			write(intact.Value)
			wantValue(t, "works after the repair", len(loop.after(0).has), 2)
		})
	}
}

func TestWorkFollowsTheLinkOfATopic(t *testing.T) {
	runScripted(t, "a deletion stops all its work", func(t *testing.T, s *scripted) {
		s.makeActive()
		loop := s.startWork(s.seam().Work(t.Context(), nil))
		wantErrorIs(t, s.cluster.Do(t.Context(), store.Call{Operation: link.OpDeleteLink, Link: "L", Query: set([]string{"force"})}).Err, nil)
		wantValue(t, "stops", loop.after(0).stops, 2)
	})
	for name, c := range map[string]struct {
		prepare func(*scripted)
		yields  int
	}{
		"an outage changes the work of an active topic": {(*scripted).makeActive, 2},
		"an outage changes the duties of a reversal":    {(*scripted).makeReversing, 2},
		"an outage changes the status of a failover":    {(*scripted).makeFailingOver, 2},
		"an outage does not concern a paused topic":     {(*scripted).makePaused, 1},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.prepare(s)
			loop := s.startWork(s.seam().Work(t.Context(), nil))
			before := loop.after(0).yields
			s.must(s.cluster.ReportLink(t.Context(), "L", fsm.LinkEvent{Name: fsm.EventProbeFailed, Threshold: 1}, nil))
			wantValue(t, "yields, with that of the link", loop.after(0).yields-before, c.yields)
		})
	}
}
