package store

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/linktask"
)

// ReportMarks stores which consumer groups run on the topic of a duty, or have moved to it. The errors are those of
// [Cluster.Done].
func (s hostSeam) ReportMarks(ctx context.Context, d Duty, marks []linktask.Mark) error {
	_, err := s.c.reportAbout(ctx, &d, fsm.MirrorEvent{Name: eventGroupsReported}, func(a *topicChange) (changed bool, _ error) {
		if !hasCopy(&a.after.State) || slices.Equal(a.after.marks, marks) {
			return false, nil
		}
		a.after.marks = marks
		return true, nil
	})
	return err
}

// markFields are the three fields of the marks, from a tag on. An older program keeps them when it stops the topic, so they
// have the sequence number to which they belong, plus one.
func markFields(c *codec, tag uint64, r *mirrorRecord) {
	if c.writing && len(r.marks) == 0 || c.isReadToEnd() {
		return
	}

	sequence := uint64(r.State.Sequence) + 1
	var of uint64
	var names []byte
	var sources []int64
	for _, m := range r.marks {
		names = append(binary.AppendUvarint(names, uint64(len(m.Group))), m.Group...)
		sources, of = append(sources, m.Source), sequence
	}
	countField(c, tag, &of, 1<<32)
	textField(c, tag+1, &names)
	numbersField(c, tag+2, &sources)
	if c.writing || of != sequence {
		return
	}

	l := lengths{tag + 1, names}
	for _, source := range sources {
		group, _ := l.text(c, 0)
		r.marks = append(r.marks, linktask.Mark{Group: group, Source: source})
	}
	if len(l.rest) > 0 {
		c.fail("has more names in field %d than numbers in the next", tag+1)
	}
}
