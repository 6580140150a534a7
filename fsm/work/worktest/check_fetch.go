package worktest

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func checkCopy(e *env) {
	source, mirror := e.pairNamed(e.newCase())
	source.create()
	mirror.become(link.MirrorActive).catchUp(caughtUp)
	e.expectNetworkUsed("Fetch")

	for p := range source.ends {
		for _, records := range []int{1, 5} {
			source.write(p, records)
			mirror.catchUp(caughtUp).catchUp(repeats)
		}
	}

	// Equal records are no duplicates, and a fenced source is still read.
	source.append(0, "key", "twice").append(0, "key", "twice").awaitReplicas()
	mirror.promoting().catchUp(caughtUp)
	source.writeAll(1).become(link.MirrorPendingMirror).fence().succeed(fence)
	mirror.become(link.MirrorPendingSynchronize).catchUp(caughtUp)
}

func (e *env) expectNetworkUsed(method string) {
	if e.network.passedPoints() == 0 {
		e.fail(adapter, "%s has not used the Network; send each call to the other cluster through it", method)
	}
}

// One partition at a time needs several batches, while the others have caught up.
func checkBacklog(e *env) {
	for p := range e.partitions {
		source, mirror := e.mirrored()
		records := beyondLimit / 7
		if p == e.partitions/2 {
			records = beyondLimit
		}
		source.write(p, records)
		mirror.catchUp(caughtUp)
	}
}

func checkAddedPartitions(e *env) {
	e.need(e.east.AddPartition != nil, "AddPartition")
	for _, begin := range []func() (source, mirror *topic){e.mirrored, e.reversed} {
		source, mirror := begin()
		source.addPartition()
		mirror.catchUp(allPartitions)

		source.write(source.addPartition(), 2)
		source.write(source.addPartition(), 7)
		mirror.promoting().catchUp(allPartitions)
		mirror.expectEnds(knownEnds, mirror.describe().succeed(knownEnds))

		source.writeAll(1).changeMetadata()
		mirror.catchUp(caughtUp).sync().succeed(completeSync)
		mirror.expectMetadata(completeSync, source.metadata())
		mirror.failOver().awaitEnds(finalEnds)
		source.writeAll(1).restoring(mirror.ends).truncate().succeed(cut)
		source.expectRecords(cut, mirror.read())
	}
}

// prefixedMirror returns a further mirror topic of a topic of east, on a link with a prefix.
func (e *env) prefixedMirror(source *topic) *topic {
	const prefix = "east."
	e.east.createLink(otherLink, "")
	e.west.createLink(otherLink, prefix)
	mirror := e.west.topic(prefix + source.name)
	mirror.linkName = otherLink
	mirror.other = source
	return mirror.createMirror()
}

// Each cluster also has a topic with the other topic's name, so that a mix-up of Name and Source shows at once.
func checkPrefix(e *env) {
	source, westDecoy := e.pairNamed(e.newCase())
	source.create().fill().changeMetadata()
	before := westDecoy.create().writeAll(1).changeMetadata().snapshot()
	mirror := e.prefixedMirror(source)
	eastDecoy, _ := e.pairNamed(mirror.name)
	eastDecoy.create().writeAll(1).changeMetadata()

	mirror.catchUp(sameOffsets)
	source.writeAll(1)
	mirror.promoting().catchUp(sameOffsets).sync().succeed(completeSync)
	mirror.expectMetadata(completeSync, source.metadata())
	mirror.expectEnds(knownEnds, mirror.describe().succeed(knownEnds))
	if mirror.SetGroupActive != nil {
		mirror.setGroupActive(billing, true)
		mirror.expectIdle(false)
		mirror.setGroupActive(billing, false)
	}
	mirror.failOver().awaitEnds(finalEnds)
	westDecoy.expectUnchanged(sameOffsets, before)
}

func checkConcurrentFetches(e *env) {
	for _, begin := range []func() (source, mirror *topic){e.unfetched, e.mirrored} {
		for _, growth := range []int{0, 1} {
			e.interleave(func() race {
				source, mirror := begin()
				source.writeAll(1)
				meanwhile := func() {
					if growth > 0 {
						source.writeAll(growth)
					}
					mirror.catchUp(repeats)
				}
				return race{mirror.fetch(), meanwhile, func(r result) {
					mirror.expectNoAlarm(shorterSource, r)
					mirror.expectCopy(repeats)
					source.write(0, 1)
					mirror.catchUp(repeats)
				}}
			})
		}
	}
}

func checkReplacedSource(e *env) {
	const why = "the source was deleted and created again"
	const changed = link.MirrorSourceTopicIDChanged
	reversedAndFetched := func() (source, mirror *topic) {
		source, mirror = e.reversed()
		return source, mirror.catchUp(replacedSource)
	}
	empty := func() (source, mirror *topic) {
		source, mirror = e.pairNamed(e.newCase())
		source.create()
		return source, mirror.become(link.MirrorActive).catchUp(caughtUp)
	}

	for _, begin := range []func() (source, mirror *topic){e.mirrored, e.reversed, reversedAndFetched, empty} {
		source, mirror := begin()
		source.delete().create().fill() // the same records, so that only the ids differ
		mirror.expectFailure(replacedSource, why, changed)
		source.writeAll(2)
		mirror.promoting().expectFailure(replacedSource, why, changed)
		source.delete().create()
		mirror.expectFailure(replacedSource, why, changed, link.MirrorUnexpectedTruncation)

		source.writeAll(1)
		mirror.delete().become(link.MirrorActive).catchUp(deletion)
	}

	source, mirror := e.unfetched()
	source.delete().create().writeAll(1)
	mirror.catchUp(replacedSource)

	_, mirror = e.unfetched()
	mirror.delete().create().become(link.MirrorActive)
	mirror.expectFailure(replacedSource, "neither log has a source id", changed)
}

func checkReplacedDuringFetch(e *env) {
	e.interleave(func() race {
		source, mirror := e.mirrored()
		old := source.writeAll(1).read()
		return race{mirror.fetch(), func() { source.delete().create().fill().writeAll(2) }, func(result) {
			mirror.failOver().awaitEnds(finalEnds).expectOnly(replacedSource, old)
		}}
	})

	// A first Fetch may copy either source, but must store the id of the one that it has copied.
	e.interleave(func() race {
		source, mirror := e.unfetched()
		old := source.read()
		return race{mirror.fetch(), func() { source.delete().create().writeAll(4) }, func(result) {
			got := mirror.failOver().awaitEnds(finalEnds).read()
			if len(got.without(old)) > 0 {
				source.expectRelated(replacedSource, true, "the mirror topic has records of the new source")
			}
			if len(got.without(source.read())) > 0 {
				source.expectRelated(replacedSource, false, "the mirror topic has records of the deleted source")
			}
		}}
	})
}

// A former source topic can have the source id of a log that is long gone.
func checkOldSourceID(e *env) {
	east, west := e.mirrored()
	west.failOver()
	east.delete().become(link.MirrorActive).catchUp(deletion)
	east.expectRelated(related, true, "east has copied west")
	east.reverse()
	west.expectRelated(related, true, "east has copied west")
	east.writeAll(1)
	west.catchUp(replacedSource)
}

// cutBack leaves a writable topic as a restore from a third cluster and a failover would, with one shorter partition.
func (t *topic) cutBack(partition int, end int64) *topic {
	offsets := slices.Clone(t.ends)
	offsets[partition] = end
	want := t.read().before(offsets)
	t.restoring(offsets).truncate().succeed(cut)
	t.expectRecords(cut, want)
	return t.become(link.MirrorActive).failOver()
}

func checkShorterSource(e *env) {
	const why = "a partition of the source is shorter"
	for _, begin := range []func() (source, mirror *topic){e.mirrored, e.reversed} {
		for p := range e.partitions {
			source, mirror := begin()
			source.cutBack(p, source.ends[p]-1)
			mirror.expectFailure(shorterSource, why, link.MirrorUnexpectedTruncation)

			source, mirror = begin()
			source.cutBack(p, 0)
			mirror.storeLoss(link.LossProved).expectFailure(shorterSource, why, link.MirrorUnexpectedTruncation)

			source, mirror = begin()
			source.writeAll(2).cutBack(p, mirror.ends[p]-1)
			if r := mirror.fetchAll(shorterSource); !r.hasFailed() {
				e.fail(shorterSource, "Fetch returns %v, although %s while the others have grown", r, why)
			}
		}
	}
}

func (t *topic) expectRewritten() {
	t.expectFailure(rewrittenSource, "the source has another record at the last copied offset",
		link.MirrorUnexpectedTruncation)
}

func checkRewrittenSource(e *env) {
	for p := range e.partitions {
		for _, records := range []int{1, 3} { // as long as before, and longer
			source, mirror := e.mirrored()
			source.cutBack(p, source.ends[p]-1).write(p, records)
			mirror.expectRewritten()
			mirror.promoting().storeLoss(link.LossProved).expectRewritten()
		}
	}

	for _, other := range []struct{ key, value string }{{"key", "new"}, {"new", "old"}} {
		source, mirror := e.pairNamed(e.newCase())
		source.create().append(0, "key", "old").awaitReplicas()
		mirror.become(link.MirrorActive).catchUp(caughtUp)
		if other.value == "old" && source.Compact == nil { // such a server may store no keys
			continue
		}
		source.cutBack(0, 0).append(0, other.key, other.value).awaitReplicas()
		mirror.expectRewritten()
	}

	if e.east.DeleteRecords != nil { // the other record is the first one that the source still has
		source, mirror := e.mirrored()
		source.cutBack(0, source.ends[0]-1).write(0, 2).trim(0, mirror.ends[0]-1)
		if r := mirror.fetchAll(rewrittenSource); !r.hasFailed() {
			e.fail(rewrittenSource, "Fetch returns %v, although the source has another last copied record", r)
		}
	}
}

// A real restore cuts a log and fills it again, while a second mirror topic of that log does not fetch.
func checkRestoredSource(e *env) {
	source, standby := e.mirrored()
	mirror := e.prefixedMirror(source)
	source.write(0, 1)
	mirror.catchUp(caughtUp)

	standby.apply(link.Failover, link.MirrorStopped, fsm.Regular).write(0, 2)
	source.apply(link.TruncateAndRestore, link.MirrorActive, link.MirrorStopped).catchUp(cut)
	mirror.expectRewritten()
}

func checkMissingSource(e *env) {
	expectWaiting := func(mirror *topic) {
		before := mirror.read()
		for range 12 { // a server must not give up after some attempts
			if r := mirror.fetch().briefly(); r.err == nil || r.hasFailed() || r.loss != "" {
				e.fail(missingSource, "Fetch returns %v for a missing source, want an ordinary error", r)
			}
		}
		if len(before) > 0 {
			mirror.expectRecords(missingSource, before)
		}
	}

	source, mirror := e.mirrored()
	source.delete()
	expectWaiting(mirror)

	source, mirror = e.pairNamed(e.newCase())
	expectWaiting(mirror.become(link.MirrorActive))
	source.become(fsm.Regular)
	expectWaiting(mirror)
	source.create().fill()
	mirror.catchUp(sourceID)
}

func checkInterruptedFetch(e *env) {
	fetch := func(mirror *topic, interrupt interruption) {
		r := interrupt(mirror.fetch())
		mirror.expectNoAlarm(missingSource, r)
		if r.caughtUp {
			mirror.expectCopy(caughtUp)
		}
		mirror.catchUp(sourceID)
	}
	for _, each := range []func(func(interruption)){e.dropEach, e.cancelEach} {
		each(func(interrupt interruption) {
			_, mirror := e.unfetched()
			fetch(mirror, interrupt)
		})
		each(func(interrupt interruption) {
			source, mirror := e.mirrored()
			source.writeAll(1)
			fetch(mirror, interrupt)
		})
	}

	_, mirror := e.mirrored()
	for range 12 {
		if r, wasAnswered := e.disconnected(mirror.fetch()); r.hasFailed() || r.err == nil && !wasAnswered {
			e.fail(missingSource, "Fetch returns %v without an answer of the source, want an ordinary error", r)
		}
	}
}
