package store_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// lockedLog is a topic whose description needs the lock that its fence takes.
type lockedLog struct {
	t      *testing.T
	end    int64
	locked bool
}

func (l *lockedLog) Topic(context.Context, string) (store.TopicInfo, error) {
	if l.locked {
		l.t.Error("Topics is called while the caller has the lock of the log")
	}
	return store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: []int64{l.end}}, nil
}

// The log ends at 9 when its restore is requested.
func TestOwnLoopReportsAFenceUnderTheLockOfTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		// The ends of the log at the fence, at the next duty, and before the truncation.
		fenced, next, last int64
		reported           []int64
		restarts           bool // between the fence and the next duty
		truncates          bool
	}{
		"the same log":                    {9, 9, 9, nil, false, true},
		"a late producer":                 {10, 10, 10, nil, false, true},
		"a later log":                     {10, 10, 12, nil, false, false},
		"a restart":                       {9, 9, 9, nil, true, true},
		"a backup from the fence":         {9, 12, 12, nil, true, false},
		"offsets, a late producer":        {10, 10, 10, []int64{10}, true, true},
		"offsets, a backup and a new log": {10, 9, 9, []int64{10}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, backend, log := t.Context(), newBackend(), &lockedLog{t: t, end: 9}
			peer := peerB(
				store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
				store.PeerTopic{Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
			)
			open := func() *store.Cluster {
				cluster, err := store.New("a", backend, &store.Options{Host: "broker-1", Dialer: dialer{peer}, Topics: log})
				matches(t, err, nil)
				return cluster
			}
			cluster := open()
			matches(t, second(cluster.CreateLink(ctx, "L", bidirectional("b"), nil)), nil)
			matches(t, second(cluster.AlterMirror(ctx, "L", "T", link.TruncateAndRestore, nil)), nil)

			log.end, log.locked = c.fenced, true
			matches(t, second(seam.Of(cluster).Report(ctx, "L", "T", fsm.MirrorEvent{Name: fsm.EventFenced, Offsets: c.reported}, nil)), nil)
			log.end, log.locked = c.next, false
			if c.restarts {
				cluster = open()
			}
			matches(t, seam.Of(cluster).Deliver(ctx, store.Duty{Duty: fsm.Duty{Kind: fsm.FindTruncationOffsets}, Link: "L", Topic: "T"}, nil), nil)

			log.end = c.last
			page, err := cluster.Duties(ctx, store.MirrorQuery{})
			if err != nil || len(page.Duties) != 1 || page.Duties[0].Kind != fsm.Truncate {
				t.Fatalf("the duties are %+v, %v", page.Duties, err)
			}
			if may, err := seam.Of(open()).MayResume(ctx, page.Duties[0]); err != nil || may != c.truncates {
				t.Errorf("MayResume returns %v, %v; want %v", may, err, c.truncates)
			}
		})
	}
}

// Without the ends of the fenced log, nothing shows that the present one is another.
func TestARestoreOfAnUnknownLogIsResumed(t *testing.T) {
	runScripted(t, "no ends until the truncation", func(t *testing.T, s *scripted) {
		s.makeRestorable()
		s.local.EndOffsets = nil
		s.must(s.alter(link.TruncateAndRestore))
		s.fenceAndFindOffsets()

		s.local.EndOffsets = []int64{9}
		s.restart(func(*store.Options) {})
		may, err := s.seam().MayResume(t.Context(), s.duty(fsm.Truncate))
		wantErrorIs(t, err, nil)
		wantValue(t, "MayResume", may, true)
	})
}
