package tasksync

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// A witness is a mirror topic whose source still exists, which shows that the other cluster was not built again.

const (
	// maxWitnesses is the greatest number of source topics that a search asks for.
	maxWitnesses = 16
	// After a search without a witness, the watch rests so long for each question, and for each mirror topic that was read.
	pausePerQuestion, pausePerTopic = time.Second, 10 * time.Millisecond
	// pauseAfterFailure keeps a source whose log hangs from delaying every round.
	pauseAfterFailure = time.Minute
)

// sources is what the ACL sync knows about the sources of its link's mirror topics.
type sources struct {
	witness *store.Mirror // nil if none is known
	// areGone is set if the last search has found mirror topics, but no witness.
	areGone    bool
	nextSearch time.Time
}

// watchSources notices when the last source is deleted. That usually takes one question.
func (s *aclSync) watchSources(ctx context.Context, a *scheduler.Attempt) {
	exists, err := s.askWitness(ctx, a)
	if err == nil && !exists && !time.Now().Before(s.sources.nextSearch) {
		err = s.searchWitness(ctx, a)
	}
	if shared.IgnoreOvertaken(err) != nil && !errors.Is(err, errRebuilt) && ctx.Err() == nil {
		a.Warn(ctx, "the ACL sync can't tell whether the link's source topics still exist", err)
	}
}

// askWitness reports whether a witness is known, and its source still exists.
func (s *aclSync) askWitness(ctx context.Context, a *scheduler.Attempt) (exists bool, _ error) {
	if s.sources.witness == nil {
		return false, nil
	}
	err := s.findWitness(ctx, a, []store.Mirror{*s.sources.witness})
	if errors.Is(err, errRebuilt) {
		return false, nil
	}
	return err == nil, err
}

// searchWitness returns errRebuilt if the link has mirror topics, and the other cluster has none of their sources.
func (s *aclSync) searchWitness(ctx context.Context, a *scheduler.Attempt) error {
	candidates, read, err := s.readCandidates(ctx, a)
	if err == nil && len(candidates) > 0 {
		err = s.findWitness(ctx, a, candidates)
	}

	pause := min(time.Duration(len(candidates))*pausePerQuestion+time.Duration(read)*pausePerTopic, prunePeriod)
	switch {
	case err == nil && s.sources.witness != nil:
		s.sources.areGone, pause = false, 0
	case err == nil, errors.Is(err, errRebuilt):
		s.sources.areGone = err != nil
	default:
		pause = max(pause, pauseAfterFailure)
	}
	s.sources.nextSearch = time.Now().Add(pause)
	return err
}

// readCandidates returns the mirror topics whose sources are most likely to exist, and how many topics it has read. The
// ACTIVE ones come first, then the others that have not stopped, then those that have stopped last.
//
// A topic that has become ACTIVE during the doubt may mirror the rebuilt cluster. It counts only if there is no other.
func (s *aclSync) readCandidates(ctx context.Context, a *scheduler.Attempt) (candidates []store.Mirror, read int, _ error) {
	mayBeNew := func(m store.Mirror) bool {
		return m.State.Status == link.MirrorActive && m.StateTime.After(s.trust.doubtedSince)
	}
	rank := func(m *store.Mirror) int {
		switch {
		case mayBeNew(*m):
			return 3
		case m.Status == link.MirrorActive:
			return 0
		case !fsm.Writable(m.State.Status):
			return 1
		}
		return 2
	}

	q := store.MirrorQuery{Link: s.link.Name, Limit: maxTopics}
	for {
		page, err := readWithin(ctx, a, s.readLimit("the list of mirror topics"), func(ctx context.Context) (store.MirrorPage, error) {
			return s.cfg.Seam.ReadMirrors(ctx, q)
		})
		if err != nil {
			return nil, read, shared.MarkOvertaken(err)
		}

		read += len(page.Mirrors)
		for _, m := range page.Mirrors {
			if m.SourceID != "" {
				candidates = append(candidates, m)
			}
		}
		slices.SortStableFunc(candidates, func(x, y store.Mirror) int {
			return cmp.Or(cmp.Compare(rank(&x), rank(&y)), y.StateTime.Compare(x.StateTime))
		})
		candidates = candidates[:min(len(candidates), maxWitnesses)]

		areAllActive := len(candidates) == maxWitnesses && rank(&candidates[maxWitnesses-1]) == 0
		if page.Next == "" || areAllActive {
			if len(candidates) > 0 && !mayBeNew(candidates[0]) {
				candidates = slices.DeleteFunc(candidates, mayBeNew)
			}
			return candidates, read, nil
		}
		q.After = page.Next
	}
}

// findWitness notes the first of the mirror topics whose source is found. If there is none, it returns errRebuilt, or the
// error of a question without an answer.
func (s *aclSync) findWitness(ctx context.Context, a *scheduler.Attempt, mirrors []store.Mirror) error {
	var witness atomic.Pointer[store.Mirror]
	err := s.cfg.AskSourceCluster(ctx, a, s.link, func(ctx context.Context, peer store.Peer) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		errs := a.ForEach(ctx, len(mirrors), len(mirrors), func(i int) error {
			m := mirrors[i]
			source, err := peer.PeerTopic(ctx, m.LinkID, m.SourceTopic)
			if err != nil {
				return s.cfg.TransportError(err)
			}
			if source.Exists && (source.ID == m.SourceID || source.ID == "") { // a cluster without ids can show only the name
				witness.CompareAndSwap(nil, &m)
				cancel()
			}
			return nil
		})
		if witness.Load() != nil {
			return nil
		}
		return cmp.Or(cmp.Or(errs...), errRebuilt)
	})
	s.sources.witness = witness.Load()
	return err
}
