package hosttest

import (
	"context"
	"math"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

func (s *logServer) CompareBelow(_ context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	source, err := s.connect()
	if err != nil {
		return nil, err
	}
	if s.is("the tail is compared") {
		cuts = slices.Repeat([]int64{math.MaxInt64}, len(cuts))
	}

	results, err := s.Read(job, source).CompareBelow(cuts)
	for p := range results {
		switch {
		case s.is("only the first partition is compared") && p > 0:
			results[p] = host.CutComparison{}
		case s.is("nothing is Shared"):
			results[p].Shared = false
		case s.is("a difference has no offset"):
			results[p].Offset = 0
		}
	}
	return results, err
}

func (s *logServer) EpochsBelow(_ context.Context, name string, offsets []int64) ([]store.EpochEnd, error) {
	if s.is("the last epoch is told") {
		offsets = slices.Repeat([]int64{math.MaxInt64}, len(offsets))
	}
	return s.Snapshot(name).EpochsBelow(offsets), nil
}

func TestFaultsOfRestores(t *testing.T) {
	findInVirtualTime(t, openLogs, []planted{
		{"the tail is compared", "compare", "although the logs are equal below the cut"},
		{"only the first partition is compared", "compare", "does not notice the other record"},
		{"nothing is Shared", "compare", "set Shared"},
		{"a difference has no offset", "compare", "must report offset 1"},
		{"the last epoch is told", "logs/epochs", "for the record before offset 1"},
	})
}
