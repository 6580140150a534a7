package store

import (
	"context"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/internal/topics"
)

// An export or a backup from within a restore has the order to truncate. If the store gets it after that restore has
// ended, the log may have records that producers wrote since, while both stores look as they did at first. The log
// usually differs, so a restore remembers its ends. work_resume.go decides about such restores.

// restoredLog is the log that a restore is to truncate. The zero value means that it is unknown.
type restoredLog struct {
	ends  []int64
	basis endsBasis
}

// endsBasis says where the ends of a restoredLog come from. The numbers are stored.
type endsBasis int64

const (
	// atRequest: producers may still have appended records, until the fence.
	atRequest endsBasis = iota
	atFence
	// fromImport: they are not read again at the fence, because the log may be a later one.
	fromImport
)

// maxRestoredEnds leaves room in a record for the offsets of the truncation, and for configs.
const maxRestoredEnds = 10_000

func newRestoredLog(ends []int64, basis endsBasis) restoredLog {
	if len(ends) == 0 || len(ends) > maxRestoredEnds {
		return restoredLog{}
	}
	return restoredLog{ends: slices.Clone(ends), basis: basis}
}

// restoredLogField is the field of the log of the restore in s. It begins with the number of that restore, because an
// older program keeps the field of one that has ended.
func restoredLogField(c *codec, tag uint64, p *restoredLog, s *fsm.MirrorState) {
	var numbers []int64
	if p.ends != nil && s.Verb == fsm.Restoring {
		numbers = append([]int64{int64(s.Attempt), int64(p.basis)}, p.ends...)
	}

	numbersField(c, tag, &numbers)
	switch {
	case numbers == nil, c.writing:
	case len(numbers) < 3:
		c.fail("has no end offsets in field %d", tag)
	case s.Verb == fsm.Restoring && numbers[0] == int64(s.Attempt):
		*p = restoredLog{ends: numbers[2:], basis: endsBasis(numbers[1])}
	}
}

// restoreID identifies one restore of a topic.
type restoreID struct {
	link    link.ID
	topic   string
	attempt uint32
}

func (m *mirrorRecord) restoreID() restoreID { return restoreID{m.LinkID, m.Topic, m.State.Attempt} }

// noteFence remembers the log that is being fenced for a restore.
//
// If the event has no offsets and [Topics] may be locked, the ends of the request count as those of the fence, until
// this process reads the log for the next duty. No other process replaces them, because it may have an old backup and
// a later log.
func (c *Cluster) noteFence(ctx context.Context, a *topicChange, topics topicsAccess) error {
	m := &a.after
	if m.State.Verb != fsm.Restoring || !m.State.Unfenced || m.restored.basis == fromImport || a.options.ValidateOnly {
		return nil
	}

	switch {
	case len(a.event.Offsets) > 0:
		m.restored = newRestoredLog(a.event.Offsets, atFence)
	case topics == topicsAreFree:
		local, err := c.localTopic(ctx, m.Topic)
		if err != nil {
			return err
		}
		m.setFencedLog(&local)
	default:
		m.restored = newRestoredLog(m.restored.ends, atFence)
		c.unreadFences.Store(m.restoreID(), true)
	}
	return nil
}

// setFencedLog sets the ends and the id of the log that the restore has fenced.
func (m *mirrorRecord) setFencedLog(local *TopicInfo) {
	m.restored = newRestoredLog(local.EndOffsets, atFence)
	if topics.IDsDiffer(local.ID, m.TopicID) { // the topic was created again since the record got its id
		m.TopicID = local.ID
	}
}

// hasOtherLog reports whether a truncation to cuts is known to meet another log than the restore of m has fenced: a
// topic with another id, or a partition that has records to remove and another end.
func (m *mirrorRecord) hasOtherLog(local *TopicInfo, cuts []int64) bool {
	if m.restored.basis == atRequest { // or the log is unknown
		return false
	}
	if topics.IDsDiffer(local.ID, m.TopicID) {
		return true
	}

	now, fenced := local.EndOffsets, m.restored.ends
	for p := range topics.Beyond(now, cuts) {
		if p >= len(fenced) || now[p] != fenced[p] {
			return true
		}
	}
	return false
}
