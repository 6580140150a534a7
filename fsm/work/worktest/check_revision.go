package worktest

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// method is a way in which a row reaches the log. Both functions first store a row that suits it.
type method struct {
	clause clause
	// raise gives the log the new revision.
	raise func(*topic)
	// prepare returns calls, which the kit makes when their row is outdated.
	prepare func(*topic) []call
}

func (e *env) methods() []method {
	simple := func(c clause, prepare func(*topic) call) method {
		return method{c, func(t *topic) { prepare(t).succeed(c) }, func(t *topic) []call { return []call{prepare(t)} }}
	}
	byClient := func(prepare func(t *topic, partition int) call) func(*topic) []call {
		return func(t *topic) (calls []call) {
			t.become(link.MirrorStopped)
			for p := range t.ends {
				calls = append(calls, prepare(t, p))
			}
			return calls
		}
	}

	methods := []method{
		{
			revision, func(t *topic) { t.become(link.MirrorActive).catchUp(caughtUp) },
			func(t *topic) []call { return []call{t.become(link.MirrorActive).fetch()} },
		},
		simple(revision, func(t *topic) call { return t.promoting().sync() }),
		simple(revision, func(t *topic) call { return t.promoting().describe() }),
		simple(revision, func(t *topic) call { return t.become(link.MirrorPendingStopped).stop() }),
		simple(revision, func(t *topic) call { return t.become(link.MirrorPendingMirror).fence() }),
		{
			revision, func(t *topic) { t.become(link.MirrorPendingRestore).truncate().succeed(cut) },
			func(t *topic) []call {
				return []call{t.becomeAt(link.MirrorPendingRestore, t.everywhere(0)).truncate()}
			},
		},
		simple(creation, func(t *topic) call { return t.become(fsm.Regular).createLog() }),
		{
			producers, func(t *topic) { t.become(link.MirrorStopped).writeAll(1) },
			byClient(func(t *topic, p int) call { return t.produce(p, "key", "late") }),
		},
	}
	if e.east.Commit != nil {
		methods = append(methods, method{
			commits, func(t *topic) { t.become(link.MirrorStopped).commitAll(billing, t.everywhere(1)) },
			byClient(func(t *topic, p int) call { return t.commit(billing, p, 0) }),
		})
	}
	return methods
}

// prepareAll returns a call of each method, in the order of their revisions.
func (t *topic) prepareAll() (calls []call) {
	for _, m := range t.env.methods() {
		calls = append(calls, m.prepare(t)...)
	}
	return calls
}

// expectOutdated demands that the calls fail, and change nothing.
func (t *topic) expectOutdated(demandedBy clause, calls ...call) {
	before := t.snapshot()
	for _, c := range calls {
		c.expectError(demandedBy, "the log has seen "+describeRow(t.row))
	}
	t.expectUnchanged(demandedBy, before)
}

// Each method raises the revision, also if it has nothing to do, and each rejects the revision just before.
func checkRevisions(e *env) {
	for _, newer := range e.methods() {
		_, t := e.mirrored()
		for _, older := range e.methods() {
			late := older.prepare(t)
			newer.raise(t)
			demandedBy := older.clause
			if demandedBy == revision {
				demandedBy = newer.clause
			}
			t.expectOutdated(demandedBy, late...)
		}
	}
	e.checkLateCallsAfter(revision, func(*cluster) {})
}

func checkRevisionsAfterRestart(e *env) {
	e.need(e.east.Restart != nil, "Restart")
	e.checkLateCallsAfter(lastingRevision, (*cluster).restart)
}

// checkLateCallsAfter makes late calls that would have something to write.
func (e *env) checkLateCallsAfter(demandedBy clause, event func(*cluster)) {
	for _, newer := range e.methods() {
		source, t := e.mirrored()
		source.changeMetadata()
		t.sync().succeed(completeSync)

		late := t.prepareAll()
		newer.raise(t)
		event(t.cluster)
		source.writeAll(2)
		if source.Commit != nil {
			source.commitAll(shipping, source.everywhere(2))
		}
		if source.SetConfig != nil {
			source.changeConfig()
		}
		t.expectOutdated(demandedBy, late...)
	}
}

func checkRevisionsOfDeletedLogs(e *env) {
	for _, begin := range []func() (source, mirror *topic){e.mirrored, e.unfetched} {
		for i, createAgain := range []func(*topic){
			func(t *topic) { t.create() },
			func(t *topic) { t.become(link.MirrorActive).catchUp(deletion) },
			func(t *topic) { t.become(link.MirrorActive).failOver() },
		} {
			source, t := begin()
			t.ends = slices.Clone(source.ends)
			late := t.prepareAll()
			t.delete()
			if i == 0 {
				t.restart()
			}
			t.expectOutdated(lastingRevision, late...)

			lateDeletion := t.deleteLog()
			createAgain(t)
			t.expectOutdated(deletion, lateDeletion)
			t.expectOutdated(lastingRevision, late...)
			t.delete().expectOutdated(deletion, lateDeletion)

			lateCreation := t.become(fsm.Regular).createLog()
			t.delete().expectOutdated(deletion, lateDeletion, lateCreation)
		}
	}

	// These calls may fail for a missing log. If they succeed, they have raised its revision.
	for _, prepare := range []func(*topic) call{
		func(t *topic) call { return t.become(link.MirrorPendingMirror).fence() },
		func(t *topic) call { return t.becomeAt(link.MirrorPendingRestore, []int64{0}).truncate() },
	} {
		t := e.newRow()
		lateCreation := t.become(fsm.Regular).createLog()
		if prepare(t).briefly().err == nil {
			t.expectOutdated(revision, lateCreation)
		}
	}
}

func checkRevisionsOfAddedPartitions(e *env) {
	e.need(e.east.AddPartition != nil, "AddPartition")
	source, mirror := e.mirrored()
	late := source.produce(source.addPartition(), "key", "late")
	lateForNext := source.produce(len(source.ends), "key", "late")
	mirror.catchUp(allPartitions).reverse()
	source.expectOutdated(fence, late)

	mirror.addPartition()
	source.catchUp(allPartitions).expectOutdated(producers, lateForNext)
}

// overtaken returns a race in which a newer row reaches the log. From then on, the late call must change nothing.
func (t *topic) overtaken(demandedBy clause, late call, overtake func()) race {
	var after snapshot
	meanwhile := func() {
		overtake()
		after = t.snapshot()
	}
	return race{late, meanwhile, func(result) {
		t.expectUnchanged(demandedBy, after)
		late.expectError(demandedBy, "the log has seen a higher revision")
		if len(after.records) > 0 { // Read may not show a late record yet
			t.expectEnds(demandedBy, t.describe().succeed(knownEnds))
		}
	}}
}

// thenVerify adds a verdict to a race.
func (r race) thenVerify(verify func()) race {
	return race{r.call, r.meanwhile, func(late result) {
		r.verify(late)
		verify()
	}}
}

func checkLateFetch(e *env) {
	for _, begin := range []func() (source, mirror *topic){e.unfetched, e.mirrored} {
		e.interleave(func() race {
			source, mirror := begin()
			source.writeAll(1)
			if source.AddPartition != nil {
				source.write(source.addPartition(), 1)
			}

			var wasRelated bool
			return mirror.overtaken(revision, mirror.fetch(), func() {
				mirror.failOver().awaitEnds(revision)
				wasRelated = source.view().succeed(freshView).view.MirroredThis
			}).thenVerify(func() { source.expectRelated(revision, wasRelated, "it had not after StopMirroring") })
		})

		e.interleave(func() race {
			source, mirror := begin()
			source.write(0, 1)
			return mirror.overtaken(revision, mirror.fetch(), func() {
				mirror.delete().expectRecords(deletion, nil)
			}).thenVerify(func() {
				mirror.create().expectEmpty(revision)
				source.expectRelated(revision, false, "the topic of west is a new one")
			})
		})
	}

	// Here the newer row is stored before the race, so that StopMirroring is quick enough for a short window.
	e.interleave(func() race {
		source, mirror := e.mirrored()
		source.writeAll(1)
		late := mirror.fetch()
		stop := mirror.become(link.MirrorPendingStopped).stop()
		return race{late, func() { mirror.ends = slices.Clone(stop.succeed(finalEnds).ends) }, func(result) {
			mirror.expectEnds(revision, stop.succeed(finalEnds))
		}}
	})

	// StopMirroring must read the ends after it has raised the revision.
	e.interleave(func() race {
		source, mirror := e.mirrored()
		source.writeAll(1)
		late := mirror.fetch()
		return race{mirror.become(link.MirrorPendingStopped).stop(), func() { late.once() }, func(r result) {
			if r.err == nil {
				mirror.failOver().expectEnds(finalEnds, r)
			}
		}}
	})
}

func checkLateSync(e *env) {
	e.need(e.east.Commit != nil || e.east.SetConfig != nil, "Commit")
	e.interleave(func() race {
		source, mirror := e.mirrored()
		source.changeMetadata()
		return mirror.overtaken(revision, mirror.promoting().sync(), func() { mirror.failOver() })
	})
	e.interleave(func() race {
		source, mirror := e.mirrored()
		source.changeMetadata()
		return mirror.overtaken(revision, mirror.promoting().sync(), func() { mirror.delete() }).
			thenVerify(func() { mirror.create().expectEmpty(revision) })
	})
}

// The newer rows are stored before each race, so that the newer call is quick enough for a short window.
func checkLateWrites(e *env) {
	for p := range e.partitions {
		for _, isFenceFirst := range []bool{false, true} {
			e.interleave(func() race { return e.producerAndFence(p, isFenceFirst) })
		}
		e.interleave(func() race {
			t := e.newRow().create().fill()
			late := t.restoring(t.ends).truncate()
			t.become(link.MirrorStopped)
			return race{late, func() { t.append(p, "key", "acknowledged") }, func(result) {
				t.become(link.MirrorPendingMirror).fence().succeed(fence)
				t.expectEnds(revision, t.describe().succeed(knownEnds))
			}}
		})
	}

	e.interleave(func() race {
		t := e.newRow().create().delete()
		late := t.deleteLog()
		t.become(fsm.Regular)
		return race{late, func() { t.createLog().succeed(creation) }, func(result) {
			t.expectRecords(deletion, make(records, e.partitions))
		}}
	})
	for _, prepare := range []func(*topic) call{
		func(t *topic) call { return t.become(fsm.Regular).createLog() },
		func(t *topic) call { return t.become(link.MirrorPendingStopped).stop() },
		func(t *topic) call { return t.create().become(link.MirrorPendingMirror).fence() },
	} {
		e.interleave(func() race {
			t := e.newRow()
			late := prepare(t)
			t.become(fsm.Absent)
			return t.overtaken(revision, late, func() {
				t.deleteLog().succeed(deletion)
				t.expectRecords(revision, nil)
			})
		})
	}
}

// producerAndFence returns a race after which an acknowledged record must have been readable when Fence returned.
func (e *env) producerAndFence(partition int, isFenceFirst bool) race {
	t := e.newRow().create()
	produce := t.produce(partition, "key", "late")
	fenceCall := t.become(link.MirrorPendingMirror).fence()

	var final records
	var produced result
	verify := func() {
		if produced.err == nil && !final.has(record{partition, 0, "late"}) {
			e.fail(producers, "a record was acknowledged, but could not be read when Fence had returned")
		}
		t.expectRecords(producers, final)
	}

	if isFenceFirst {
		return race{fenceCall, func() { produced = produce.once() }, func(r result) {
			final = t.read()
			if r.err == nil {
				verify()
			}
		}}
	}
	meanwhile := func() {
		fenceCall.succeed(fence)
		final = t.read()
	}
	return race{produce, meanwhile, func(r result) {
		produced = r
		verify()
	}}
}

func checkLateCommits(e *env) {
	e.need(e.east.Commit != nil, "Commit")
	e.interleave(func() race {
		t := e.newRow().create().write(0, 1)
		late := t.commit(billing, 0, 1)
		t.becomeAt(link.MirrorPendingRestore, t.everywhere(0))
		return race{late, func() { t.truncate().succeed(cut) }, func(result) {
			if t.offsets(billing)[0] > 0 {
				e.fail(commits, "a commit with an outdated row has left an offset beyond the cut")
			}
		}}
	})

	for _, prepare := range []func(*topic) call{
		func(t *topic) call { return t.promoting().sync() },
		func(t *topic) call { return t.become(link.MirrorPendingStopped).stop() },
		func(t *topic) call { return t.restoring(t.ends).truncate() },
	} {
		e.interleave(func() race {
			source, t := e.mirrored()
			source.commit(billing, 0, 1).succeed(commits)
			late := prepare(t)
			t.become(link.MirrorStopped)
			return race{late, func() { t.write(0, 1).commitAll(billing, t.ends[:1]) }, func(result) {
				t.expectOffsets(revision, billing, t.ends[:1])
			}}
		})
	}
}
