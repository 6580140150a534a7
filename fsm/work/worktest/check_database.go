package worktest

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// beyondLimit is just above the usual limits of a page or a batch.
const beyondLimit = 1001

// widePartitions is the number of partitions of the largest row.
const widePartitions = 1000

// newRow begins a case with a topic of east that has no row yet.
func (e *env) newRow() *topic {
	t, _ := e.pairNamed(e.newCase())
	t.row.State.Status = fsm.Absent
	return t
}

// fullStates returns states that together set each field, with numbers that a narrow type would change.
func fullStates() []fsm.MirrorState {
	return []fsm.MirrorState{
		{
			Status: link.MirrorStopped, StopOffsets: []int64{7, 0, 1<<53 + 1, 0}, Cause: fsm.Reversed,
			Sequence: math.MaxUint32 - 2, Attempt: math.MaxUint32 - 1, PeerWaits: true,
		},
		{Status: link.MirrorPendingMirror, Verb: fsm.ReversingToPause, Sequence: 2, Attempt: 3, Unfenced: true},
		{
			Status: link.MirrorPendingSynchronize, Verb: fsm.ReversingToStart, Attempt: 4, PeerFenced: true,
			PeerWaits: true, Transition: link.TaskConsumerGroupInUse,
		},
		{Status: link.MirrorPendingRestore, Verb: fsm.Restoring, StopOffsets: []int64{0}, Sequence: 5, Attempt: 5},
		{Status: link.MirrorFailed, Error: link.MirrorUnexpectedTruncation},
		{Status: link.MirrorActive},
	}
}

func checkMissingRows(e *env) {
	for _, name := range []string{otherLink, ""} {
		half := e.east.loadLink(name)
		half.Name = "" // a Worker sets it
		if half != (fsm.Half{}) {
			e.fail(missingLink, "LoadLink(%q) returns %+v, want the zero Half", name, half)
		}
	}
	e.newRow().expectRow(missingTopic)
	e.east.expectTopicsOf(allTopics, mainLink)
	e.east.expectTopicsOf(allTopics, otherLink)
	e.east.removeLink(otherLink).must(linkUnused)
}

func checkWholeRows(e *env) {
	expectStored := func(t *topic) {
		if t.load().Revision < t.row.Revision {
			e.fail(freshReads, "LoadTopic does not return the revision that was just stored")
		}
		t.expectRow(wholeRow)
	}

	e.east.createLink(otherLink, "")
	updated := e.newRow()
	losses := []link.LossKind{link.LossProved, link.LossSuspected, link.LossPassed, link.LossAccepted, ""}
	for i, state := range fullStates() {
		edit := func(row *fsm.Topic) {
			row.Link = []string{mainLink, otherLink}[i%2]
			row.Source = e.unique("source")
			row.State = state
			row.Loss = losses[i%len(losses)]
		}
		expectStored(updated.store(edit))

		inserted := e.newRow()
		expectStored(inserted.store(edit))
		if inserted.become(fsm.Absent).load().Revision == 0 {
			e.fail(deletedRow, "LoadTopic finds no row after an Absent one was stored")
		}
		expectStored(inserted)
		inserted.deleteLog().succeed(deletion)
		inserted.expectRow(deletedRow)
		expectStored(inserted.become(fsm.Regular))
	}

	// Kafka's names are case-sensitive.
	upper := e.east.topic(strings.ToUpper(updated.name))
	upper.row.State.Status = fsm.Absent
	upper.expectRow(missingTopic)
}

func checkLargeRows(e *env) {
	// expectFits makes one attempt, because a row that does not fit would only use up the timeout.
	expectFits := func(t *topic, state fsm.MirrorState) {
		t.row = t.joining(t.linkName)
		t.row.State = state
		e.note("the next row has a name of %d characters, a link of %d, and %d stop offsets",
			len(t.name), len(t.linkName), len(state.StopOffsets))
		t.save(t.row).must(wholeRow)
		t.expectRow(wholeRow)
	}
	active := fsm.MirrorState{Status: link.MirrorActive}
	wide := fsm.MirrorState{Status: link.MirrorStopped, Cause: fsm.FailedOver, Sequence: 1}
	for p := range int64(widePartitions) {
		wide.StopOffsets = append(wide.StopOffsets, 1<<40+p)
	}
	if e.east.OnePartition {
		wide.StopOffsets = wide.StopOffsets[:1]
	}

	inserted := e.newRow()
	expectFits(inserted, wide)

	// The names differ only in their last character, so a key that is cut short shows.
	for _, last := range []string{"a", "b"} {
		name := strings.Repeat("n", link.MaxTopicLength-1) + last
		t := e.east.topic(name)
		expectFits(t, active)
		expectFits(t, wide)

		t.linkName = name // links have the same limit
		t.call("CreateLink("+name+")", func(ctx context.Context, _ *result) error {
			return t.CreateLink(ctx, name, "")
		}).must(wholeRow)
		expectFits(t, wide)
		t.expectTopicsOf(allTopics, name, t.row)
	}
	e.east.expectTopicsOf(allTopics, mainLink, inserted.row)
}

func checkFreshReads(e *env) {
	t := e.newRow()
	t.expectRow(missingTopic)
	for range 5 {
		e.east.expectLink(freshReads, otherLink, false)
		e.east.createLink(otherLink, "")
		e.east.removeLink(otherLink).succeed(linkUnused)

		e.east.expectTopicsOf(allTopics, mainLink)
		for _, status := range []link.MirrorStatus{link.MirrorActive, link.MirrorPaused} {
			t.become(status).expectRow(freshReads)
			e.east.expectTopicsOf(allTopics, mainLink, t.row)
		}
		t.become(fsm.Regular).expectRow(freshReads)
	}
}

func checkChangedLinks(e *env) {
	e.need(e.east.SetLinkPaused != nil, "SetLinkPaused")
	t := e.newRow()
	for _, want := range []bool{true, false} {
		expectPaused := func(demandedBy clause) {
			if half := t.loadLink(mainLink); half.State.Paused != want || half.Config.Paused != want {
				e.fail(demandedBy, "LoadLink returns %+v, want Paused %v in its State and its Config", half, want)
			}
		}

		t.call(fmt.Sprintf("SetLinkPaused(%s, %v)", mainLink, want), func(ctx context.Context, _ *result) error {
			return t.SetLinkPaused(ctx, mainLink, want)
		}).must(adapter)
		expectPaused(freshReads)
		t.other.expectFreshView(freshView)
		t.restart()
		expectPaused(durableRows)
	}
}

func checkNextRevision(e *env) {
	statuses := []link.MirrorStatus{fsm.Regular, link.MirrorActive, link.MirrorPaused, fsm.Absent, fsm.Regular}
	t := e.newRow()
	for _, next := range statuses {
		for wrong := int64(1); wrong <= t.row.Revision+3; wrong++ {
			if wrong == t.row.Revision+1 {
				continue
			}
			for _, row := range []fsm.Topic{
				t.row,
				{Name: t.name, State: fsm.MirrorState{Status: fsm.Absent, Sequence: 9}},
				{Name: t.name, Link: mainLink, Source: t.name, State: fsm.MirrorState{Status: link.MirrorFailed}},
			} {
				row.Revision = wrong
				t.save(row).expectConflict(nextRevision, "the stored row is "+describeRow(t.row))
				t.expectRow(nextRevision)
			}
		}
		t.become(next)
	}
}

// joining returns the next row, with which the topic joins a link.
func (t *topic) joining(linkName string) fsm.Topic {
	return fsm.Topic{
		Name: t.name, Link: linkName, Source: t.name, Revision: t.row.Revision + 1,
		State: fsm.MirrorState{Status: link.MirrorActive},
	}
}

func checkLinks(e *env) {
	expectNoLink := func(t *topic) {
		t.save(t.joining(otherLink)).expectConflict(linkExists, "its link does not exist")
		t.expectRow(linkExists)
	}
	expectNoLink(e.newRow())
	expectNoLink(e.newRow().become(fsm.Regular))
	bystander := e.newRow().become(link.MirrorActive)
	expectNoLink(bystander)

	for _, last := range []link.MirrorStatus{fsm.Regular, fsm.Absent} {
		t := e.newRow()
		t.linkName = otherLink
		t.createLink(otherLink, "")
		for _, status := range append(link.StoredMirrorStatuses(), fsm.Regular) {
			t.become(status).store(func(row *fsm.Topic) { row.Link = otherLink }) // as in Worker.DeleteLink
			t.removeLink(otherLink).expectConflict(linkUnused, "a topic has this link")
			t.expectLink(linkUnused, otherLink, true)
			t.expectRow(linkUnused)
		}

		t.become(last)
		for range 2 {
			t.removeLink(otherLink).must(linkUnused)
			t.expectLink(linkUnused, otherLink, false)
		}
		t.expectRow(deletedRow)
		expectNoLink(t)
	}
	e.east.expectLink(linkUnused, mainLink, true)
	bystander.expectRow(linkUnused)
}

func checkTopicsOfALink(e *env) {
	e.east.createLink(otherLink, "")
	moved := e.newRow().become(link.MirrorActive)
	moved.linkName = otherLink
	moved.become(link.MirrorActive)
	e.newRow().become(link.MirrorActive).become(fsm.Absent)
	e.newRow().become(fsm.Regular)

	var rows []fsm.Topic
	for _, status := range link.StoredMirrorStatuses() {
		rows = append(rows, e.newRow().become(fsm.Regular).become(status).row)
	}
	for _, state := range append(fullStates(), fsm.MirrorState{Status: fsm.Regular}) {
		t := e.newRow().become(link.MirrorActive).storeLoss(link.LossProved)
		rows = append(rows, t.store(func(row *fsm.Topic) { row.State = state }).row)
	}
	for len(rows) < beyondLimit {
		rows = append(rows, e.newRow().become(link.MirrorActive).row)
	}
	e.east.expectTopicsOf(allTopics, mainLink, rows...)
	e.east.expectTopicsOf(allTopics, otherLink, moved.row)
}

// Each method is asked, because the two tables may compare names in different ways.
func checkLinkNames(e *env) {
	upper := strings.ToUpper(mainLink)
	t := e.newRow()
	e.note("the link %s exists; names are case-sensitive, so %s does not", mainLink, upper)
	t.expectLink(missingLink, upper, false)
	t.removeLink(upper).must(linkUnused)
	t.expectLink(linkUnused, mainLink, true)

	for range 2 { // without a row, and with one
		t.save(t.joining(upper)).expectConflict(linkExists, "its link "+upper+" does not exist")
		t.become(link.MirrorActive)
	}
	t.expectTopicsOf(allTopics, upper)
	t.removeLink(upper).must(linkUnused)
}

// A cancelled context is the kit's only way to make a database fail. The failure must not look like an answer.
func checkCancelledDatabaseCalls(e *env) {
	t := e.newRow().become(link.MirrorActive)
	t.createLink(otherLink, "")
	ctx, cancel := context.WithCancel(e.ctx)
	cancel()
	e.note("the next calls get a cancelled context")

	if half, err := t.Database.LoadLink(ctx, mainLink); err == nil && !half.State.Exists() {
		e.fail(missingLink, "LoadLink returns neither the link nor an error")
	}
	if row, err := t.Database.LoadTopic(ctx, t.name); err == nil && row.Revision != t.row.Revision {
		e.fail(missingTopic, "LoadTopic returns neither the row nor an error")
	}
	if rows, err := t.Database.TopicsOf(ctx, mainLink); err == nil && len(rows) != 1 {
		e.fail(allTopics, "TopicsOf returns neither the topic nor an error")
	}
	if t.Database.RemoveLink(ctx, otherLink) == nil {
		t.expectLink(durableRows, otherLink, false)
	}
	t.row.Revision++
	if t.Database.SaveTopic(ctx, t.row) == nil {
		t.expectRow(durableRows)
	}
}

func checkConcurrentWrites(e *env) {
	newRows := []func() *topic{e.newRow, func() *topic { return e.newRow().become(fsm.Regular) }}
	for range 3 {
		for _, newRow := range newRows {
			e.interleave(func() race {
				t := newRow()
				first, second := t.joining(mainLink), t.joining(mainLink)
				second.State.Status = link.MirrorPaused
				return exclusive(nextRevision, t.save(first), t.save(second))
			})
			for _, isSaveFirst := range []bool{true, false} {
				e.interleave(func() race {
					t, name := newRow(), e.unique("link")
					t.createLink(name, "")
					if isSaveFirst {
						return exclusive(linkInOneStep, t.save(t.joining(name)), t.removeLink(name))
					}
					return exclusive(linkInOneStep, t.removeLink(name), t.save(t.joining(name)))
				})
			}
		}
	}
}

// exclusive returns a race of two calls of which at most one may succeed.
func exclusive(demandedBy clause, first, second call) race {
	var secondErr error
	return race{first, func() { secondErr = second.once().err }, func(r result) {
		if r.err == nil && secondErr == nil {
			first.env.fail(demandedBy, "both %s and %s have succeeded", first.text, second.text)
		}
	}}
}

func checkDurableRows(e *env) {
	e.need(e.east.Restart != nil, "Restart")
	deleted := e.newRow().create().delete()
	var topics []*topic
	var rows []fsm.Topic
	for _, state := range fullStates() {
		t := e.newRow().become(link.MirrorActive).storeLoss(link.LossProved)
		topics = append(topics, t.store(func(row *fsm.Topic) { row.State = state }))
		rows = append(rows, t.row)
	}

	e.east.restart()
	e.east.expectLink(durableRows, mainLink, true)
	for _, t := range topics {
		t.save(t.row).expectConflict(durableRows, "that revision was stored before the restart")
		t.expectRow(durableRows)
	}
	deleted.expectRow(deletedRow)
	e.east.expectTopicsOf(durableRows, mainLink, rows...)
	e.east.removeLink(mainLink).expectConflict(linkUnused, "topics have this link")

	e.east.createLink(otherLink, "")
	e.east.removeLink(otherLink).succeed(linkUnused)
	e.east.restart()
	e.east.expectLink(durableRows, otherLink, false)
}

func checkTopicWithoutRow(e *env) {
	e.need(e.east.CreateWithoutRow != nil, "CreateWithoutRow")
	newTopic := func() *topic {
		t := e.newRow()
		t.call("CreateWithoutRow("+t.name+")", func(ctx context.Context, _ *result) error {
			return t.CreateWithoutRow(ctx, t.name, e.partitions)
		}).must(adapter)
		t.row.State.Status = fsm.Regular
		t.ends = make([]int64, e.partitions)
		t.expectRow(missingTopic)
		t.fill().expectRow(missingTopic)
		return t
	}

	source := newTopic()
	late := source.produce(0, "key", "late")
	source.other.become(link.MirrorActive).catchUp(caughtUp).reverse()
	late.expectError(producers, "the topic was fenced after the broker had found no row")

	newTopic().delete().expectRow(deletedRow)
}
