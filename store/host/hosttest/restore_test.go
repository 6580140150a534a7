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

func (s *memoryServer) CompareBelow(_ context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	return s.Read(job, s.other.Logs).CompareBelow(cuts)
}

func (s *fullServer) CompareBelow(_ context.Context, job *host.Job, cuts []int64) ([]host.CutComparison, error) {
	from, err := s.at(&job.Link)
	if err != nil {
		return nil, err
	}
	if s.is("CompareBelow compares nothing") {
		return make([]host.CutComparison, len(cuts)), nil
	}
	return s.Read(job, from.Logs).CompareBelow(cuts)
}

func (s *logServer) EpochsBelow(_ context.Context, name string, offsets []int64) ([]store.EpochEnd, error) {
	if s.is("the last epoch is told") {
		offsets = slices.Repeat([]int64{math.MaxInt64}, len(offsets))
	}
	return s.Snapshot(name).EpochsBelow(offsets), nil
}

func TestFaultsOfRestores(t *testing.T) {
	findInVirtualTime(t, openLogs, []planted{
		{"the tail is compared", "cuts", "although the logs are equal below the cut"},
		{"only the first partition is compared", "cuts", "does not notice the other record"},
		{"nothing is Shared", "cuts", "set Shared"},
		{"a difference has no offset", "cuts", "must report offset 1"},
		{"the last epoch is told", "logs/epochs", "for the record before offset 1"},
	})
}

func TestCompareBelowIsCheckedWithoutAnyOptionalInterface(t *testing.T) {
	findInVirtualTime(t, openBasic, []planted{{"CompareBelow compares nothing", "cuts", "CompareBelow"}})
}
