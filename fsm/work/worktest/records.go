package worktest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

type record struct {
	partition int
	offset    int64
	value     string
}

func (r record) String() string {
	return fmt.Sprintf("%q at offset %d of partition %d", r.value, r.offset, r.partition)
}

// records are the values of a log, by partition and offset.
type records []map[int64]string

func (l records) has(r record) bool {
	if r.partition >= len(l) {
		return false
	}
	value, ok := l[r.partition][r.offset]
	return ok && value == r.value
}

// without returns the records that the other log lacks, in order.
func (l records) without(other records) (rest []record) {
	for p, values := range l {
		for _, offset := range slices.Sorted(maps.Keys(values)) {
			if r := (record{p, offset, values[offset]}); !other.has(r) {
				rest = append(rest, r)
			}
		}
	}
	return rest
}

// before returns the records below an offset for each partition.
func (l records) before(offsets []int64) records {
	kept := l.clone()
	for p := range min(len(kept), len(offsets)) {
		maps.DeleteFunc(kept[p], func(offset int64, _ string) bool { return offset >= offsets[p] })
	}
	return kept
}

func (l records) clone() records {
	cloned := make(records, len(l))
	for p := range l {
		cloned[p] = maps.Clone(l[p])
	}
	return cloned
}

func (t *topic) read() records {
	return query(t.env, adapter, "Read("+t.name+")", func(ctx context.Context) (records, error) {
		return t.Read(ctx, t.name)
	}).clone()
}

func (t *topic) awaitReplicas() *topic { return t.awaitEnds(producers) }

// awaitEnds waits until the replicated records end at t.ends.
func (t *topic) awaitEnds(demandedBy clause) *topic {
	t.env.await(demandedBy, func() error {
		log := t.read()
		if len(log) != len(t.ends) {
			t.env.fail(demandedBy, "%s has %d partitions, want the ends %v", t.id, len(log), t.ends)
		}
		if beyond := log.without(log.before(t.ends)); len(beyond) > 0 {
			t.env.fail(demandedBy, "%s has %v, want the ends %v", t.id, beyond[0], t.ends)
		}
		for p, end := range t.ends {
			if _, has := log[p][end-1]; !has && end > 0 && !t.hasRemoved(p, end-1) && !t.other.hasRemoved(p, end-1) {
				return fmt.Errorf("%s lacks offset %d of partition %d, want the ends %v", t.id, end-1, p, t.ends)
			}
		}
		return nil
	})
	return t
}

func (t *topic) hasRemoved(partition int, offset int64) bool {
	for r := range t.removed {
		if r.partition == partition && r.offset == offset {
			return true
		}
	}
	return false
}

// expectRecords demands exactly these partitions and records.
func (t *topic) expectRecords(demandedBy clause, want records) {
	got := t.expectOnly(demandedBy, want)
	if lacking := want.without(got); len(lacking) > 0 {
		t.env.fail(demandedBy, "%s on %s lacks %v", t.name, t.id, lacking[0])
	}
	if len(got) != len(want) {
		t.env.fail(demandedBy, "%s on %s has %d partitions, want %d", t.name, t.id, len(got), len(want))
	}
}

// expectOnly demands that the log has no other records than these, and returns it.
func (t *topic) expectOnly(demandedBy clause, allowed records) records {
	got := t.read()
	if extra := got.without(allowed); len(extra) > 0 {
		t.env.fail(demandedBy, "%s on %s has %v, and must not", t.name, t.id, extra[0])
	}
	return got
}

func (t *topic) expectEnds(demandedBy clause, r result) {
	if !slices.Equal(r.ends, t.ends) {
		t.env.fail(demandedBy, "%s returns the ends %v, want %v", t.id, r.ends, t.ends)
	}
}

// isNewLoss reports whether a Fetch has returned a loss that holds up more than the stored one.
func (t *topic) isNewLoss(r result) bool {
	return r.loss != "" && r.loss != link.LossPassed && r.loss != t.row.Loss && t.row.Loss != link.LossProved
}

// fetchAll fetches until the topic has caught up, has failed, or has a new loss.
func (t *topic) fetchAll(demandedBy clause) (r result) {
	isOver := func() bool {
		r = t.fetch().once()
		if r.loss == link.LossPassed {
			t.expectLossPassed()
		}
		return r.caughtUp || r.hasFailed() || t.isNewLoss(r)
	}

	for copied, hasEnded := -1, false; !hasEnded; { // the timeout begins anew with each copied record
		t.env.await(demandedBy, func() error {
			hasEnded = isOver()
			if hasEnded {
				return nil
			}
			count := 0
			for _, values := range t.read() {
				count += len(values)
			}
			if count <= copied || int64(count) > sum(t.other.ends) {
				return fmt.Errorf("%s has not caught up, and its Fetch returns %v", t.id, r)
			}
			copied = count
			return nil
		})
	}
	return r
}

func sum(offsets []int64) (total int64) {
	for _, offset := range offsets {
		total += offset
	}
	return total
}

// expectLossPassed demands that no partition has a gap after its first record.
func (t *topic) expectLossPassed() {
	for p, values := range t.read() {
		offsets := slices.Sorted(maps.Keys(values))
		if n := len(offsets); n > 0 && offsets[n-1]-offsets[0] >= int64(n) {
			t.env.fail(passedLoss, "Fetch returns LossPassed, although partition %d has the offsets %v", p, offsets)
		}
	}
}

// catchUp fetches, and demands a complete copy without an alarm.
func (t *topic) catchUp(demandedBy clause) *topic {
	t.expectNoAlarm(demandedBy, t.fetchAll(demandedBy))
	t.expectCopy(demandedBy)
	return t
}

func (t *topic) expectNoAlarm(demandedBy clause, r result) {
	if errors.Is(r.err, work.Failed(link.MirrorSourceTopicIDChanged)) && demandedBy == caughtUp {
		demandedBy = replacedSource
	}
	if r.hasFailed() || t.isNewLoss(r) {
		t.env.fail(demandedBy, "Fetch returns %v, although the source continues the log", r)
	}
}

// expectCopy demands what caughtUp promises. Read may be late to show records that Describe has confirmed.
func (t *topic) expectCopy(demandedBy clause) {
	source := t.other.read()
	t.ends = slices.Clone(t.other.ends)
	t.env.await(demandedBy, func() error {
		got := t.read()
		if len(got) != len(source) {
			t.env.fail(allPartitions, "Fetch has returned caughtUp with %d of %d partitions", len(got), len(source))
		}
		for _, r := range got.without(source) {
			if !t.other.removed[r] {
				t.env.fail(sameOffsets, "the mirror topic has %v, and its source has not", r)
			}
		}

		lacking := slices.DeleteFunc(source.without(got), func(r record) bool { return t.removed[r] })
		if len(lacking) == 0 {
			return nil
		}
		err := fmt.Errorf("after caughtUp, the mirror topic lacks %v", lacking[0])
		p := lacking[0].partition
		if _, hasLast := got[p][t.ends[p]-1]; hasLast || !slices.Equal(t.describe().succeed(knownEnds).ends, t.ends) {
			t.env.fail(demandedBy, "%v", err)
		}
		return err
	})
}

// expectFailure demands that Fetch fails with one of the reasons, and appends nothing. It must do so again, because
// the Worker may crash before it stores the failure.
func (t *topic) expectFailure(demandedBy clause, why string, reasons ...link.MirrorError) {
	before := t.read()
	for range 2 {
		r := t.fetchAll(demandedBy)
		isReason := func(reason link.MirrorError) bool { return errors.Is(r.err, work.Failed(reason)) }
		if !slices.ContainsFunc(reasons, isReason) {
			t.env.fail(demandedBy, "Fetch returns %v, want work.Failed(%s), because %s", r, reasons[0], why)
		}
		if lacking := before.without(t.expectOnly(demandedBy, before)); len(lacking) > 0 {
			t.env.fail(demandedBy, "the failed Fetch has removed %v", lacking[0])
		}
	}
}

// expectRelated checks MirroredThis of the other topic. A restore asks only about a topic that is STOPPED.
func (t *topic) expectRelated(demandedBy clause, want bool, why string) {
	if t.other.row.State.Status != link.MirrorStopped {
		t.other.become(link.MirrorStopped)
	}
	if got := t.view().succeed(freshView).view.MirroredThis; got != want {
		t.env.fail(demandedBy, "View from %s has MirroredThis %v, although %s", t.id, got, why)
	}
}
