package tasksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// Once no mirror topic of a link copies, this cluster may serve the clients, and the other one may be outdated, closed,
// cleared or built again. The task then only removes ALLOWs, and shows what else differs, until the ACLs are equal or all
// mirror topics copy. It removes none either once the source has lacked a DENY or all ACLs of a resource.
//
// A mirror topic copies if it is neither stopped nor failed, and its source topic exists.

// hold says which changes a round leaves out. The task's error stores it.
type hold int

const (
	holdsNothing hold = iota
	holdsAllButRevocations
	holdsAll
)

// These words identify the stored errors, so they must not change.
const wordsOfStopped, wordsOfRebuilt = "only removes ALLOWs", "may have been built again"

func (h hold) leavesOut(step linktask.ACLStep) bool {
	isRevocation := step.Remove && step.ACLs[0].Permission == "ALLOW"
	return h == holdsAll || h == holdsAllButRevocations && !isRevocation
}

func holdOf(task fsm.TaskStatus) hold {
	switch {
	case task.Error != link.TaskUnknownTopicOrPartition:
	case strings.Contains(task.Message, wordsOfRebuilt):
		return holdsAll
	case strings.Contains(task.Message, wordsOfStopped):
		return holdsAllButRevocations
	}
	return holdsNothing
}

// errorOfHold names the hold, and the first change that it has left out. That comes last, because a long message is cut off.
func (r *aclRound) errorOfHold() error {
	why := "the ACLs have differed while no mirror topic was copied; the task " + wordsOfStopped
	if r.hold == holdsAll {
		why = "the other cluster lacked ACLs while no mirror topic was copied, so it is outdated, was cleared or " + wordsOfRebuilt + "; no ACL is changed"
	}
	count := 0
	for _, step := range r.held {
		count += len(step.ACLs)
	}
	where := "the other cluster"
	if r.held[0].Remove {
		where = "this cluster"
	}
	return shared.Stalled(link.TaskUnknownTopicOrPartition, fmt.Errorf(
		"%s until you make the ACLs of both clusters equal, or set acl.sync.enable=false; differences: %d, such as %s, which only %s has",
		why, count, nameOfACL(r.held[0].ACLs[0]), where))
}

// keepHold returns the error of a round, or that of a stored hold: another error must not replace it.
func (s *aclSync) keepHold(ctx context.Context, a *scheduler.Attempt, err error) error {
	own := s.cfg.OwnLink(s.link.Name)
	if own == nil || errors.Is(err, shared.ErrOvertaken) || ctx.Err() != nil {
		return err
	}
	task := taskOf(own, s.name)
	if holdOf(task) == holdsNothing {
		return err
	}
	a.Warn(ctx, "ACLs that wait for an operator can't be compared", err)
	return shared.Stalled(task.Error, errors.New(task.Message))
}

// decideHold is called by a round that has found a difference. With an error, the hold is the one that is safe meanwhile.
func (r *aclRound) decideHold(ctx context.Context, a *scheduler.Attempt) (hold, error) {
	_, task, err := r.readTask(ctx, r.link, r.name)
	if err != nil {
		return holdsAll, err
	}

	stored, followsSource := holdOf(task), r.doesAnyTopicCopy
	if stored != holdsNothing {
		followsSource = r.doAllTopicsCopy
	}
	follows, err := followsSource(ctx, a)
	switch {
	case follows:
		return holdsNothing, nil
	case r.rules.WipesACLs(r.source, slices.DeleteFunc(slices.Clone(r.local), r.isContested)):
		return holdsAll, err
	}
	return max(stored, holdsAllButRevocations), err
}

// doesAnyTopicCopy also returns true for a link without mirror topics.
func (r *aclRound) doesAnyTopicCopy(ctx context.Context, a *scheduler.Attempt) (bool, error) {
	s := survey{isSettled: func(s *survey) bool { return s.oneCopies }}
	r.surveyTopics(ctx, a, "", &s)
	return s.oneCopies || s.allCopy(), s.err
}

func (r *aclRound) doAllTopicsCopy(ctx context.Context, a *scheduler.Attempt) (bool, error) {
	s := survey{isSettled: func(s *survey) bool { return !s.allCopy() }}
	for _, status := range []link.MirrorStatus{link.MirrorStopped, link.MirrorFailed, ""} { // the first two have an index
		r.surveyTopics(ctx, a, status, &s)
	}
	return s.allCopy(), s.err
}

// survey is what a round has found out about the mirror topics of its link.
type survey struct {
	// oneCopies is not set for a topic that has become ACTIVE since the last round, because that may mirror a cluster that
	// was built again.
	oneCopies, oneDoesNot bool
	err                   error
	// isSettled reports whether further topics can't change the answer.
	isSettled func(*survey) bool
}

func (s *survey) allCopy() bool { return !s.oneDoesNot && s.err == nil }

// questionsAtOnce is the number of source topics for which a round asks at a time.
const questionsAtOnce = 16

// surveyTopics adds the mirror topics with a status, or all, until the survey is settled.
func (r *aclRound) surveyTopics(ctx context.Context, a *scheduler.Attempt, status link.MirrorStatus, s *survey) {
	hasEnded := func(m store.Mirror) bool { return m.Writable() || m.State.Status == link.MirrorFailed }
	q := store.MirrorQuery{Link: r.link.Name, Status: status, Limit: maxTopics}
	for !s.isSettled(s) {
		page, err := readWithin(ctx, a, r.readLimit("the list of mirror topics"), func(ctx context.Context) (store.MirrorPage, error) {
			return r.cfg.Seam.ReadMirrors(ctx, q)
		})
		if err != nil {
			s.err = shared.MarkOvertaken(err)
			return
		}

		s.oneDoesNot = s.oneDoesNot || slices.ContainsFunc(page.Mirrors, hasEnded)
		for some := range slices.Chunk(slices.DeleteFunc(page.Mirrors, hasEnded), questionsAtOnce) {
			if s.isSettled(s) {
				return
			}
			s.err = cmp.Or(s.err, r.askForSources(ctx, a, some, s))
		}
		if page.Next == "" {
			return
		}
		q.After = page.Next
	}
}

// askForSources adds mirror topics that are neither stopped nor failed to a survey.
func (r *aclRound) askForSources(ctx context.Context, a *scheduler.Attempt, mirrors []store.Mirror, s *survey) error {
	return r.cfg.AskSourceCluster(ctx, a, r.link, func(ctx context.Context, peer store.Peer) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		var mu sync.Mutex
		errs := a.ForEach(ctx, len(mirrors), len(mirrors), func(i int) error {
			m := &mirrors[i]
			source, err := peer.PeerTopic(ctx, m.LinkID, m.SourceTopic)
			if err != nil {
				return r.cfg.TransportError(err)
			}

			mu.Lock()
			defer mu.Unlock()
			hasIDs := source.ID != "" // otherwise the cluster can show only the name
			isNew := m.State.Status == link.MirrorActive && m.StateTime.After(r.lastSynced)
			switch {
			case source.Exists && hasIDs && m.SourceID == "": // the topic has not seen its source yet
			case !source.Exists, hasIDs && source.ID != m.SourceID:
				s.oneDoesNot = true
			case !isNew:
				s.oneCopies = true
			}
			if s.isSettled(s) {
				cancel()
			}
			return nil
		})
		if s.isSettled(s) {
			return nil
		}
		return cmp.Or(errs...)
	})
}
