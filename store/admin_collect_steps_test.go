package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// A transaction has room for two topics. Their sequence numbers are kept, so their records stay.
func TestATickCollectsAPartAndTheNextGoesOn(t *testing.T) {
	runScripted(t, "90 topics", func(t *testing.T, s *scripted) {
		s.peer.Topic.HighSequence = 1
		for i := range 90 {
			s.must(s.cluster.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("t", i)}, nil))
		}
		s.backend.Once(faultkv.Commit, "", func() { s.backend.Fail(faultkv.Commit, errNoRoute) })
		wantErrorIs(t, s.cluster.Do(t.Context(), store.Call{Operation: link.OpDeleteLink, Link: "L", Query: set([]string{"force"})}).Err, nil)
		wantErrorIs(t, s.cluster.Collect(t.Context()), errNoRoute)
		s.backend.Fail(faultkv.Commit, nil)
		s.backend.SetMaxOps(16)

		var commits []int
		for range 3 {
			s.backend.ResetCounts()
			s.must(s.seam().Tick(t.Context(), time.Time{}))
			commits = append(commits, s.backend.Count(faultkv.Commit))
		}
		wantValue(t, "commits of the ticks", commits, []int{40, 5, 0})
	})
}
