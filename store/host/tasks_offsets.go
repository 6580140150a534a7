package host

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
)

// maxGroups is the greatest number of groups in one commit. Kafka needs a request for each.
const maxGroups = 100

// committed has the offsets of a cluster's groups.
type committed struct {
	byTopic map[string][]linktask.Commit
	active  map[string]bool // by group
}

func (c committed) isActive(group string) bool { return c.active[group] }

// offsetChange is an offset to commit for the topic of an item.
type offsetChange struct {
	*item
	linktask.Commit
}

// copyOffsets gives groups the offsets that they have committed for the sources of topics. It stores errors in the
// items.
func (s *topicSync) copyOffsets(ctx context.Context, items []*item) {
	copies := s.copies(link.TaskConsumerOffsetSync)
	if err := s.rules.Err(link.TaskConsumerOffsetSync); copies && err != nil {
		failAll(items, Stalled(link.TaskMisconfigurationError, err))
		return
	}
	reversals := slices.DeleteFunc(slices.Clone(items), func(it *item) bool {
		return !it.isLast() || !linktask.WaitsForSourceGroups(it.mirror.State.Verb)
	})
	if !copies {
		items = reversals
	}
	if len(items) == 0 {
		return
	}

	for _, it := range items {
		it.unconfirmed = true
	}
	source, err := s.readOffsets(ctx, s.link, len(items), func(group string) bool {
		_, selected := s.rules.Group(group)
		return selected || len(reversals) > 0
	})
	failAll(items, err) // any topic may lack the offsets of a group that was not read
	if copies {
		s.commitOffsets(ctx, items, source)
	}

	for _, it := range reversals {
		for _, c := range source.byTopic[it.SourceTopic] {
			if source.isActive(c.Group) {
				it.fail(groupInUse(c.Group))
			}
		}
	}
}

func groupInUse(group string) error {
	return Stalled(link.TaskConsumerGroupInUse, errors.New(linktask.GroupInUse(group)))
}

// readOffsets reads the offsets of groups, of which the caller needs those for so many topics.
func (s *topicSync) readOffsets(ctx context.Context, remote *store.Link, topics int, selects func(string) bool) (committed, error) {
	list, err := limited(ctx, s.host, func(ctx context.Context) ([]GroupOffset, error) {
		return s.opts.Tasks.Offsets.GroupOffsets(ctx, remote, selects)
	})

	c := committed{byTopic: make(map[string][]linktask.Commit, min(topics, len(list))), active: map[string]bool{}}
	for _, o := range list {
		if o.Active {
			c.active[o.Group] = true
		}
		if o.Offset >= 0 && o.Partition >= 0 { // Kafka answers -1 for a partition without an offset
			c.byTopic[o.Topic] = append(c.byTopic[o.Topic], linktask.Commit{Group: o.Group, Partition: o.Partition, Offset: o.Offset, Metadata: o.Metadata})
		}
	}
	return c, err
}

// commitOffsets commits the offsets of the source that this cluster lacks.
func (s *topicSync) commitOffsets(ctx context.Context, items []*item, source committed) {
	var consumed []*item
	groups := map[string]bool{} // by their names here
	for _, it := range items {
		isConsumed := false
		for _, c := range source.byTopic[it.SourceTopic] {
			if group, selected := s.rules.Group(c.Group); selected {
				groups[group] = true
				isConsumed = true
			}
		}
		if isConsumed {
			consumed = append(consumed, it)
		}
	}
	if len(consumed) == 0 {
		return
	}

	readLocal := func() (committed, error) {
		return s.readOffsets(ctx, nil, len(consumed), func(group string) bool { return groups[group] })
	}
	local, err := readLocal()
	failAll(consumed, err) // an offset that was not read is written, and its commit finds an active group

	failed := map[offsetChange]error{}
	for batch := range slices.Chunk(consumed, maxTopics) {
		s.readEnds(ctx, batch)
		changes := s.compareOffsets(ctx, batch, source, local)
		for groups := range slices.Chunk(slices.Sorted(maps.Keys(changes)), maxGroups) {
			var some []offsetChange
			for _, group := range groups {
				some = append(some, changes[group]...)
			}
			s.writeOffsets(ctx, some, failed)
		}
	}
	if len(failed) > 0 {
		local, err := readLocal()
		failMissing(failed, local, err)
	}
}

// failMissing fails the topics of failed commits, unless they have their offsets all the same.
func failMissing(failed map[offsetChange]error, local committed, readErr error) {
	items := map[*item]bool{}
	for change := range failed {
		items[change.item] = true
	}
	for it := range items {
		for _, c := range local.byTopic[it.Topic] {
			delete(failed, offsetChange{it, c})
		}
	}

	for change, err := range failed {
		change.fail(worse(err, readErr))
	}
}

// readEnds finds the ends of the logs that Drain has not returned.
func (s *topicSync) readEnds(ctx context.Context, items []*item) {
	var topics []string
	for _, it := range items {
		if it.ends == nil {
			topics = append(topics, it.Topic)
		}
	}
	if len(topics) == 0 {
		return
	}

	ends, err := limited(ctx, s.host, func(ctx context.Context) (map[string][]int64, error) {
		return s.opts.Tasks.Offsets.EndOffsets(ctx, topics)
	})
	for _, it := range items {
		if it.ends == nil {
			it.ends = ends[it.Topic]
		}
		if it.ends == nil {
			it.failUnread(err)
		}
	}
	failUnlessExplained(items, err)
}

// compareOffsets returns the offsets to commit, by group. It omits the topics whose sources can't be confirmed.
func (s *topicSync) compareOffsets(ctx context.Context, items []*item, source, local committed) map[string][]offsetChange {
	var differing []*item
	byItem := map[*item][]linktask.Commit{}
	for _, it := range items {
		commits, inUse := s.rules.Offsets(source.byTopic[it.SourceTopic], local.byTopic[it.Topic], it.ends, it.mirror.State.Status, local.isActive)
		if inUse != "" {
			it.fail(groupInUse(inUse))
		}
		if len(commits) > 0 {
			differing, byItem[it] = append(differing, it), commits
		}
	}

	changes := map[string][]offsetChange{}
	for _, it := range s.confirmSources(ctx, differing) {
		for _, c := range byItem[it] {
			changes[c.Group] = append(changes[c.Group], offsetChange{it, c})
		}
	}
	return changes
}

// writeOffsets commits the changes of the topics that are still due. If that fails, it adds them to failed.
func (s *topicSync) writeOffsets(ctx context.Context, changes []offsetChange, failed map[offsetChange]error) {
	byItem := map[*item][]offsetChange{}
	for _, c := range changes {
		byItem[c.item] = append(byItem[c.item], c)
	}

	written, err := s.write(ctx, slices.Collect(maps.Keys(byItem)), func(ctx context.Context, due []*item) error {
		var offsets []GroupOffset
		for _, it := range due {
			for _, c := range byItem[it] {
				offsets = append(offsets, GroupOffset{Group: c.Group, Topic: it.Topic, Partition: c.Partition, Offset: c.Offset, Metadata: c.Metadata})
			}
		}
		return s.opts.Tasks.Offsets.CommitOffsets(ctx, offsets)
	})
	if err == nil {
		return
	}

	for _, it := range written {
		for _, c := range byItem[it] {
			failed[c] = err
		}
	}
}
