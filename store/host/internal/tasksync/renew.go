package tasksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/host/internal/shared"
)

// defaultOffsetRetention is Kafka's default of offsets.retention.minutes.
const defaultOffsetRetention = 7 * 24 * time.Hour

// renewal commits unchanged offsets again, because Kafka deletes them some time after their last commit. It goes
// through them by topic and group. A round makes one call, or as many as a pass needs to end in time.
type renewal struct {
	// topic and group are the last ones that this pass has renewed, or empty between two passes.
	topic, group string
	began        time.Time // the pass
	lastRound    time.Time
	failures     int // in a row
}

// renewOffsets renews the next offsets. The items are sorted by topic.
func (s *topicSync) renewOffsets(ctx context.Context, a *scheduler.Attempt, items []*item, source, local committed) (failure error) {
	total := 0
	for _, it := range items {
		total += len(local.byTopic[it.Topic])
	}
	if total == 0 { // if a read has failed, the pass must keep its place
		return nil
	}

	r, now := &s.renewal, time.Now()
	if r.lastRound.IsZero() {
		r.began, r.lastRound = now, now
	}
	_, _, period := linkconfig.TaskKeys(link.TaskConsumerOffsetSync)
	sinceRound := max(s.link.Duration(period), minPeriod, now.Sub(r.lastRound))
	r.lastRound = now
	if r.topic == "" {
		if r.failures == 0 && now.Sub(r.began) < linktask.MinRenewal {
			return nil
		}
		r.began = now
	}

	pass := cmp.Or(s.cfg.Server.OffsetRetention, defaultOffsetRetention) / 4
	rounds := max(math.Floor(float64(pass)/float64(sinceRound)), 1)
	topic, group := r.topic, r.group
	changes := s.nextRenewals(items, source, local, int(math.Ceil(float64(total)/rounds)))

	for some := range byCalls(changes) {
		if err := s.writeOffsets(ctx, a, some, map[offsetChange]error{}); err != nil && !isInUse(err) && !errors.Is(err, shared.ErrOvertaken) {
			failure = shared.Worse(failure, fmt.Errorf("renewal of offsets: %w", err))
		}
	}
	if failure == nil {
		r.failures = 0
		return nil
	}

	r.failures++
	if r.failures%(2*scheduler.FailuresBeforeReason) != 0 { // a group that always fails must not end the pass
		r.topic, r.group = topic, group
	}
	return failure
}

// nextRenewals returns so many offsets, or as many as fit into one call if that is more, and moves the pass on.
func (s *topicSync) nextRenewals(items []*item, source, local committed, atLeast int) (changes []offsetChange) {
	r := &s.renewal
	from, _ := slices.BinarySearchFunc(items, r.topic, func(it *item, topic string) int { return cmp.Compare(it.Topic, topic) })
	after, fitting := *r, s.commits.get()
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, it := range items[from:] {
		if it.err != nil && it.status == link.MirrorPendingStopped { // its last sync renews them
			continue
		}
		for _, c := range s.unchanged(it, source.byTopic[it.SourceTopic], local) {
			if it.Topic == after.topic && c.Group <= after.group {
				continue
			}
			groups[c.Group], topics[it.Topic] = true, true
			isNext := it.Topic != r.topic || c.Group != r.group
			isFull := len(groups) > maxGroups || len(topics) > maxTopics || len(changes) >= fitting
			if isNext && len(changes) >= atLeast && isFull {
				return changes
			}
			changes = append(changes, offsetChange{it, c})
			r.topic, r.group = it.Topic, c.Group
		}
	}
	r.topic, r.group = "", ""
	return changes
}
