package worktest

import (
	"context"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func checkCreation(e *env) {
	source, mirror := e.pairNamed(e.newCase())
	source.create().expectEmpty(creation)
	mirror.become(link.MirrorActive).catchUp(caughtUp)
	for range 2 { // without records, and with them
		before := source.snapshot()
		source.createLog().succeed(creation)
		source.expectUnchanged(creation, before)
		source.writeAll(1).changeMetadata()
		mirror.catchUp(creation)
	}

	if source.AddPartition != nil {
		before := source.write(source.addPartition(), 1).snapshot()
		source.createLog().succeed(creation)
		source.expectUnchanged(creation, before)
	}

	e.interleave(func() race {
		t := e.newRow().become(fsm.Regular)
		t.ends = make([]int64, e.partitions)
		meanwhile := func() {
			t.createLog().succeed(creation)
			t.append(0, "key", "acknowledged")
		}
		return race{t.createLog(), meanwhile, func(result) { t.awaitEnds(creation) }}
	})
}

func checkProducers(e *env) {
	_, t := e.mirrored()
	for _, status := range append(link.StoredMirrorStatuses(), fsm.Regular, fsm.Absent) {
		t.become(status)
		if fsm.Writable(status) {
			t.writeAll(1)
			continue
		}

		before := t.read()
		for p := range t.ends {
			t.produce(p, "key", "rejected").expectError(producers, "the topic is not writable")
		}
		t.expectRecords(producers, before)
	}
}

func checkDescribe(e *env) {
	source, mirror := e.unfetched()
	if r := mirror.promoting().describe().briefly(); r.err == nil && len(r.ends) > 0 {
		e.fail(knownEnds, "Describe returns %v for a topic without a log, want an error", r)
	}
	for range 2 {
		mirror.catchUp(caughtUp)
		source.writeAll(1)
		for _, t := range []*topic{source, mirror} {
			t.expectEnds(knownEnds, t.describe().succeed(knownEnds))
			t.expectIdle(true)
		}
	}

	for p := range e.partitions {
		t := e.newRow().create()
		t.expectEnds(knownEnds, t.describe().succeed(knownEnds))
		t.write(p, 1).expectEnds(knownEnds, t.describe().succeed(knownEnds))
		t.expectEnds(finalEnds, t.become(link.MirrorPendingStopped).stop().succeed(finalEnds))
	}
}

// stopLocally calls StopMirroring, and demands that it leaves the network alone.
func (t *topic) stopLocally(demandedBy clause) result {
	t.env.network.setFault(nil)
	r := t.stop().succeed(demandedBy)
	if t.env.network.passedPoints() > 0 {
		t.env.fail(localStop, "StopMirroring has called the other cluster")
	}
	return r
}

// stoppingRows store each kind of row with which a Worker calls StopMirroring: that of a failover, and the two of a
// link's forced deletion.
func stoppingRows() []func(*topic) *topic {
	return []func(*topic) *topic{
		func(t *topic) *topic { return t.become(link.MirrorPendingStopped) },
		func(t *topic) *topic {
			return t.store(func(row *fsm.Topic) {
				row.State = fsm.MirrorState{Status: link.MirrorStopped, Cause: fsm.LinkDeleted, Sequence: 1}
			})
		},
		func(t *topic) *topic {
			return t.store(func(row *fsm.Topic) {
				row.Source = ""
				row.State = fsm.MirrorState{Status: fsm.Regular}
			})
		},
	}
}

func checkStop(e *env) {
	for _, stopping := range stoppingRows() {
		source, mirror := e.mirrored()
		source.changeMetadata().writeAll(1)
		mirror.sync().succeed(completeSync)
		before, late := mirror.snapshot(), mirror.fetch()

		stopping(mirror)
		for range 2 {
			mirror.expectEnds(finalEnds, mirror.stopLocally(finalEnds))
			mirror.expectUnchanged(finalEnds, before)
			mirror.expectOutdated(finalEnds, late)
		}
		if fsm.Writable(mirror.row.State.Status) {
			mirror.writeAll(1).expectEnds(finalEnds, mirror.stopLocally(repeats))
		}
	}
}

func checkEarlyStop(e *env) {
	for _, stopping := range stoppingRows()[:2] {
		source, mirror := e.unfetched()
		source.view().succeed(freshView)
		mirror.view().succeed(freshView) // as for the creation
		late := mirror.fetch()

		ends := stopping(mirror).stopLocally(earlyStop).ends
		mirror.ends = make([]int64, max(1, len(ends)))
		mirror.expectEnds(earlyStop, result{ends: ends})
		mirror.expectEmpty(earlyStop)
		mirror.expectOutdated(finalEnds, late)
		mirror.expectEnds(repeats, mirror.stopLocally(repeats))
		source.expectRelated(earlyStop, false, "the mirror topic has never fetched")

		// The log has an id of its own, like any other.
		mirror.writeAll(1)
		source.delete().become(link.MirrorActive).catchUp(earlyStop).catchUp(earlyStop)
		source.expectRelated(earlyStop, true, "east has copied west")
		mirror.delete().become(link.MirrorActive).failOver()
		source.expectRelated(earlyStop, false, "the log of west is a new one")
	}
}

func checkFence(e *env) {
	t := e.newRow().create()
	for _, c := range []struct{ fenced, writable link.MirrorStatus }{
		{link.MirrorPendingMirror, fsm.Regular},
		{link.MirrorPendingSetupForRestore, link.MirrorStopped},
	} {
		for p := range t.ends {
			late := t.produce(p, "key", "late")
			accepted := record{p, t.ends[p], e.unique("accepted")}
			t.append(p, accepted.value, accepted.value).become(c.fenced)
			for range 2 {
				t.fence().succeed(fence)
				if !t.read().has(accepted) {
					e.fail(fence, "Fence has returned nil, but %v can't be read", accepted)
				}
				t.expectOutdated(producers, late)
			}
			t.become(c.writable)
		}
	}
	t.writeAll(1)
}

func checkTruncate(e *env) {
	cutTo := func(t *topic, offsets []int64) {
		want := t.read().before(offsets)
		for p := range t.ends {
			t.ends[p] = min(t.ends[p], offsets[p])
		}
		t.restoring(offsets)
		for range 2 {
			t.truncate().succeed(cut)
			t.expectRecords(cut, want)
			t.expectEnds(cut, t.describe().succeed(knownEnds))
		}
		t.become(link.MirrorActive).failOver().writeAll(1)
	}

	for p := range e.partitions {
		for _, change := range []int64{-9, -2, 0, 2} { // to 0, within the partition, at its end, and beyond
			t := e.newRow().create().fill().write(p, 1)
			offsets := shifted(t.ends, -1)
			offsets[p] = max(0, t.ends[p]+change)
			cutTo(t, offsets)
		}
	}
	t := e.newRow().create().fill()
	cutTo(t, t.everywhere(0))
	if !t.OnePartition {
		cutTo(t, append(shifted(t.ends, -1), 5))
	}

	// A cut log keeps its ids.
	for _, begin := range []func() (source, mirror *topic){e.mirrored, e.reversed} {
		former, stopped := begin()
		stopped.failOver()
		former.restoring(former.everywhere(0)).truncate().succeed(cut)
		former.become(link.MirrorActive).catchUp(cut)
	}
}

func checkDeletion(e *env) {
	for _, isSourceDeleted := range []bool{true, false} {
		source, t := e.mirrored()
		if source.AddPartition != nil {
			source.write(source.addPartition(), 1)
		}
		source.changeMetadata()
		t.catchUp(caughtUp).sync().succeed(completeSync)
		t.failOver()
		if isSourceDeleted {
			t = source
		}
		if t.DeleteRecords != nil {
			t.trim(0, 1)
		}

		t.delete().expectRecords(deletion, nil)
		t.deleteLog().succeed(deletion)
		t.restart()
		t.expectRecords(deletion, nil)
		t.expectRow(deletedRow)
		t.create().expectNew()
	}
}

// expectNew demands that nothing is left of a deleted log.
func (t *topic) expectNew() {
	clear(t.removed)
	t.expectEmpty(deletion)
	t.expectEnds(deletion, t.describe().succeed(knownEnds))
	t.other.expectRelated(deletion, false, "the log of "+t.id+" was deleted and created again")
	t.writeAll(1)
}

func checkInterruptedDeletion(e *env) {
	// drilled returns a topic whose deletion is stored, while its log has records that the source lacks.
	drilled := func() *topic {
		_, t := e.mirrored()
		t.failOver().writeAll(1).changeMetadata().become(fsm.Absent).expectRow(deletedRow)
		return t
	}

	t := drilled()
	t.restart()
	t.other.writeAll(2)
	t.createMirror().catchUp(deletion)

	t = drilled()
	t.call("Worker.CreateTopic("+t.name+")", func(ctx context.Context, _ *result) (err error) {
		t.row, err = t.worker().CreateTopic(ctx, t.name)
		return err
	}).succeed(deletion)
	t.createLog().succeed(creation)
	clear(t.ends)
	t.expectNew()

	e.cancelEach(func(interrupt interruption) {
		t := drilled()
		if interrupt(t.deleteLog()).err != nil {
			t.deleteLog().succeed(deletion)
		}
		t.create().expectNew()
	})
}

// The other topics have the same groups, and names that begin with that of the changed topic.
func checkOtherTopics(e *env) {
	source, mirror := e.mirrored()
	var others []*topic
	var before []snapshot
	for _, suffix := range []string{"-0", ".eu"} {
		east, west := e.pairNamed(source.name + suffix)
		for i, t := range []*topic{east, west} {
			others = append(others, t.create().writeAll(5+i).changeMetadata())
			before = append(before, t.snapshot())
		}
	}
	expectUnchanged := func(demandedBy clause) {
		for i, t := range others {
			t.expectUnchanged(demandedBy, before[i])
			t.describe().succeed(revision)
		}
	}

	source.changeMetadata()
	mirror.promoting().sync().succeed(completeSync)
	mirror.expectMetadata(completeSync, source.metadata())
	expectUnchanged(completeSync)
	mirror.failOver()
	expectUnchanged(finalEnds)
	source.writeAll(1).restoring(mirror.ends).truncate().succeed(cut)
	expectUnchanged(cut)
	source.delete()
	expectUnchanged(deletion)
}

func checkDurableLogs(e *env) {
	e.need(e.east.Restart != nil, "Restart")
	source, mirror := e.unfetched()
	for range 2 {
		source.writeAll(1)
		mirror.expectNoAlarm(sourceID, mirror.fetchAll(caughtUp))
		mirror.restart()
		mirror.expectCopy(caughtUp)
	}
	source.changeMetadata()
	mirror.promoting().sync().succeed(completeSync)
	mirror.restart()
	mirror.expectMetadata(completeSync, source.metadata())

	source.writeAll(1).changeMetadata().append(0, "key", "accepted")
	source.become(link.MirrorPendingSetupForRestore).fence().succeed(fence)
	fenced := source.read()
	source.restart()
	source.expectRecords(fence, fenced)
	mirror.failOver()
	source.expectRelated(sourceID, true, "west has copied east before both restarted")

	source.becomeAt(link.MirrorPendingRestore, mirror.ends).truncate().succeed(cut)
	source.restart()
	source.expectRecords(cut, mirror.read())
	if source.Commit != nil {
		source.expectOffsets(cutOffsets, billing, mirror.ends)
	}
	source.become(link.MirrorActive).catchUp(cut)

	// What Fetch needs for its alarms outlives a restart too, and so do new ids.
	_, replaced := e.mirrored()
	_, rewritten := e.mirrored()
	_, behind := e.mirrored()
	_, stopped := e.unfetched()
	stopped.failOver()
	e.west.restart()
	e.east.restart()
	stopped.expectEmpty(earlyStop)
	for _, t := range []*topic{mirror.become(link.MirrorActive), replaced} {
		t.other.delete().create().fill().writeAll(3)
		t.expectFailure(replacedSource, "the source was deleted and created again", link.MirrorSourceTopicIDChanged)
	}
	rewritten.other.cutBack(0, 1).write(0, 3)
	rewritten.expectRewritten()
	if behind.DeleteRecords != nil {
		behind.expectGap(gap, link.LossProved, 0, behind.other.loseRecord(0, 1))
	}
}
