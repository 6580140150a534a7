package worktest

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// In the checks of this file, any call may fail or wait. But a call that succeeds must have done all its work.

func (t *topic) lag(partition int) outage { return t.beginOutage("Lagging", t.SetLagging, partition) }

func (t *topic) takeOffline(partition int) outage {
	return t.beginOutage("Offline", t.SetOffline, partition)
}

func checkLaggingReplicas(e *env) {
	e.need(e.east.SetLagging != nil, "SetLagging")
	for p := range e.partitions {
		e.checkLaggingSource(p, link.MirrorPendingMirror)
		e.checkLaggingSource(p, link.MirrorPendingSetupForRestore)
		e.checkLaggingMirror(p)
		e.checkLaggingCut(p)
	}
}

func (e *env) checkLaggingSource(partition int, fenced link.MirrorStatus) {
	source, mirror := e.mirrored()
	lag := source.lag(partition)
	defer lag.end()
	accepted := record{partition, source.ends[partition], "accepted"}
	producer := source.produce(partition, "key", accepted.value).start()
	if producer.endsWithin(e.grace()) && producer.result.err == nil {
		source.ends[partition]++
		source.expectUnreplicatedEnds(lag.try(source.describe()))
	}

	mirror.expectNoAlarm(caughtUp, lag.try(mirror.fetch()))
	if copied := mirror.failOver().awaitEnds(finalEnds).read(); copied.has(accepted) && !source.read().has(accepted) {
		e.fail(caughtUp, "Fetch has copied %v, which the source has not replicated", accepted)
	}

	source.become(fenced)
	lag.succeed(fence, source.fence())
	final := source.read()
	lag.end()
	if producer.wait().err == nil && !final.has(accepted) {
		e.fail(fence, "Fence has returned nil before %v was replicated", accepted)
	}
	source.expectRecords(fence, final)
}

func (e *env) checkLaggingMirror(partition int) {
	source, mirror := e.mirrored()
	source.write(partition, 1)
	lag := mirror.lag(partition)
	defer lag.end()

	for range 2 {
		r := lag.try(mirror.fetch())
		mirror.expectNoAlarm(caughtUp, r)
		if lacking := source.read().without(mirror.read()); r.caughtUp && len(lacking) > 0 {
			e.fail(caughtUp, "Fetch has returned caughtUp before the copy of %v was replicated", lacking[0])
		}
	}

	r := lag.try(mirror.become(link.MirrorPendingStopped).stop())
	described := lag.try(mirror.describe())
	lag.end()
	if r.err == nil {
		mirror.failOver().awaitEnds(finalEnds).expectEnds(finalEnds, r)
		mirror.expectOnly(sameOffsets, source.read())
		mirror.expectUnreplicatedEnds(described)
	}
}

// expectUnreplicatedEnds checks the result of a Describe during which a partition was lagging.
func (t *topic) expectUnreplicatedEnds(described result) {
	if described.err == nil && !slices.Equal(described.ends, t.ends) {
		t.env.fail(knownEnds, "Describe on %s returns the ends %v, want %v, with the records that are not replicated yet",
			t.id, described.ends, t.ends)
	}
}

func (e *env) checkLaggingCut(partition int) {
	t := e.newRow().create().fill()
	want := t.read().before(t.everywhere(1))
	t.restoring(t.everywhere(1))
	lag := t.lag(partition)
	defer lag.end()

	lag.succeed(cut, t.truncate())
	t.expectRecords(cut, want)
	lag.end()
	t.restart()
	t.expectRecords(cut, want)
}

// succeed tries a call twice during the outage. If both fail, it ends the outage and repeats the call.
func (o outage) succeed(demandedBy clause, c call) result {
	for range 2 {
		r := o.try(c)
		if r.hasFailed() || r.loss.HoldsUp(link.Promote) {
			c.env.fail(missingSource, "%s returns %v in an outage, want an ordinary error", c.text, r)
		}
		if r.err == nil {
			return r
		}
	}
	o.end()
	return c.succeed(demandedBy)
}

func (t *topic) despiteOffline(demandedBy clause, partition int, c call) result {
	offline := t.takeOffline(partition)
	defer offline.end()
	return offline.succeed(demandedBy, c)
}

func checkOfflinePartitions(e *env) {
	e.need(e.east.SetOffline != nil, "SetOffline")
	for p := range e.partitions {
		source, mirror := e.unfetched()
		for _, offline := range []*topic{source, source, mirror} {
			source.write(p, 1).changeMetadata()
			if offline.despiteOffline(missingSource, p, mirror.fetch()).caughtUp {
				mirror.expectCopy(caughtUp)
			}
			mirror.catchUp(caughtUp)
			offline.despiteOffline(completeSync, p, mirror.promoting().sync())
			mirror.expectMetadata(completeSync, source.metadata())
			mirror.promoting() // a cancelled call may still run, and this row makes it outdated
			mirror.describe().succeed(knownEnds)
		}

		source, mirror = e.mirrored()
		mirror.expectEnds(knownEnds, mirror.despiteOffline(knownEnds, p, mirror.promoting().describe()))

		source.write(p, 1)
		late := mirror.fetch()
		stop := mirror.become(link.MirrorPendingStopped).stop()
		mirror.expectEnds(finalEnds, mirror.despiteOffline(finalEnds, p, stop))
		mirror.expectOutdated(finalEnds, late)

		late = source.produce(p, "key", "late")
		source.despiteOffline(fence, p, source.become(link.MirrorPendingSetupForRestore).fence())
		source.expectOutdated(fence, late)

		source.despiteOffline(cut, p, source.becomeAt(link.MirrorPendingRestore, mirror.ends).truncate())
		source.expectRecords(cut, mirror.read())

		source.despiteOffline(deletion, p, source.become(fsm.Absent).deleteLog())
		source.expectRecords(deletion, nil)
	}
}
