package store

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
)

// ReportMarks stores the source's offsets of the consumer groups that are further on the topic of a duty. The errors are
// those of [Cluster.Done].
func (s hostSeam) ReportMarks(ctx context.Context, d Duty, marks []linktask.Mark) error {
	_, err := s.c.reportAbout(ctx, &d, fsm.MirrorEvent{Name: eventGroupsReported}, func(a *topicChange) (changed bool, _ error) {
		if !hasCopy(&a.after.State) || linktask.AreSameMarks(a.after.marks, marks) {
			return false, nil
		}
		a.after.marks = marks
		return true, nil
	})
	return err
}

// markFields are the three fields of the marks, from a tag on. An older program keeps them when it stops the topic, so they
// have the sequence number to which they belong, plus one. The numbers of a mark are one that is written as 0 and not
// read, the count of its offsets, and each partition with its offset.
func markFields(c *codec, tag uint64, r *mirrorRecord) {
	if c.writing && len(r.marks) == 0 || c.isReadToEnd() {
		return
	}

	sequence := uint64(r.State.Sequence) + 1
	var of uint64
	var names []byte
	var numbers []int64
	for _, m := range r.marks {
		names = append(binary.AppendUvarint(names, uint64(len(m.Group))), m.Group...)
		numbers, of = append(numbers, 0, int64(len(m.Source))), sequence
		for _, partition := range slices.Sorted(maps.Keys(m.Source)) {
			numbers = append(numbers, int64(partition), m.Source[partition])
		}
	}
	c.count(tag, &of, 1<<32)
	c.text(tag+1, &names)
	c.numbers(tag+2, &numbers)
	if c.writing || of != sequence {
		return
	}

	l := lengths{tag + 1, names}
	for len(numbers) >= 2 && 0 <= numbers[1] && numbers[1] <= int64(len(numbers)-2)/2 {
		var m linktask.Mark
		m.Group, _ = l.text(c, 0)
		end := 2 + 2*numbers[1]
		if end > 2 {
			m.Source = map[int]int64{}
		}
		for pair := range slices.Chunk(numbers[2:end], 2) {
			m.Source[int(pair[0])] = pair[1]
		}
		r.marks, numbers = append(r.marks, m), numbers[end:]
	}
	if len(l.rest) > 0 || len(numbers) > 0 {
		c.fail("has a bad mark in the fields from %d on", tag)
	}
}
