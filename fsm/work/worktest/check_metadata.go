package worktest

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

func checkSyncedOffsets(e *env) {
	e.need(e.east.Commit != nil, "Commit")
	source, mirror := e.mirrored()
	expectSynced := func() {
		want := source.metadata()
		mirror.sync().succeed(completeSync)
		mirror.expectMetadata(completeSync, want)
		source.expectMetadata(completeSync, want)
	}

	source.commit(shipping, e.partitions-1, 0).succeed(commits) // the other partitions have no offset
	expectSynced()
	mirror.promoting()
	for _, offsets := range [][]int64{shifted(source.ends, -1), source.ends, source.everywhere(0)} { // the last rewinds
		source.commitAll(billing, offsets)
		source.expectOffsets(commits, billing, offsets)
		expectSynced()
	}

	for p := range source.ends {
		source.write(p, 1+p).commitAll(billing, source.ends)
		source.commitAll(shipping, source.ends)
		mirror.sync().succeed(syncedOffsets)
		mirror.expectOffsets(syncedOffsets, billing, mirror.ends)
		mirror.expectOffsets(syncedOffsets, shipping, mirror.ends)
		mirror.catchUp(caughtUp)
		expectSynced()
	}

	// The groups are new here, there are many, and their offsets are beyond an empty log.
	source, mirror = e.pairNamed(e.newCase())
	source.create()
	mirror.promoting().catchUp(caughtUp)
	source.write(0, 1)
	const groups = 101
	for i := range groups {
		source.commit(fmt.Sprint("group-", i), 0, 1).succeed(commits)
	}
	mirror.sync().succeed(syncedOffsets)
	for i := range groups {
		mirror.expectOffsets(syncedOffsets, fmt.Sprint("group-", i), []int64{0})
	}
}

func checkSyncedConfigs(e *env) {
	e.need(e.east.SetConfig != nil, "SetConfig")
	source, mirror := e.mirrored()
	mirror.promoting()
	for range 2 {
		source.changeConfig()
		mirror.sync().succeed(completeSync)
		mirror.expectMetadata(completeSync, source.metadata())
	}
}

func checkInterruptedSync(e *env) {
	e.need(e.east.Commit != nil || e.east.SetConfig != nil, "Commit")
	for _, each := range []func(func(interruption)){e.dropEach, e.cancelEach} {
		each(func(interrupt interruption) {
			source, mirror := e.mirrored()
			e.network.setFault(nil)
			mirror.sync().succeed(completeSync) // fills a cache, if there is one
			e.expectNetworkUsed("SyncMetadata")

			source.changeMetadata()
			if interrupt(mirror.promoting().sync()).err != nil {
				mirror.sync().succeed(completeSync)
			}
			mirror.expectMetadata(completeSync, source.metadata())
		})
	}
}

// commitAround commits offsets of two groups, beyond and below the ends in turn. It returns a function that demands
// that just those beyond were lowered.
func (t *topic) commitAround() (expectLowered func(clause)) {
	lowered := map[string][]int64{}
	for i, group := range []string{billing, shipping} {
		for p, end := range t.ends {
			offset := end + 1 + int64(p)
			if (i+p)%2 == 1 {
				offset = max(0, end-1)
			}
			t.commit(group, p, min(offset, end)).succeed(commits)
			if err := t.commit(group, p, offset).once().err; err != nil {
				t.env.test.Skipf("not checked: Cluster.Commit rejects an offset beyond the end: %v", err)
			}
			lowered[group] = append(lowered[group], min(offset, end))
		}
	}
	return func(demandedBy clause) {
		for _, group := range slices.Sorted(maps.Keys(lowered)) {
			t.expectOffsets(demandedBy, group, lowered[group])
		}
	}
}

func checkLoweredOffsets(e *env) {
	e.need(e.east.Commit != nil, "Commit")
	for _, stopping := range stoppingRows() {
		former, stopped := e.mirrored()
		expectLowered := former.commitAround()
		stopped.reverse()
		stopping(former).stopLocally(finalEnds)
		expectLowered(finalEnds)
		former.restart()
		expectLowered(finalEnds)
	}

	empty := e.newRow().create()
	expectLowered := empty.commitAround()
	empty.become(link.MirrorActive).failOver()
	expectLowered(finalEnds)

	uncut := e.newRow().create().fill()
	expectLowered = uncut.commitAround()
	uncut.restoring(uncut.ends).truncate().succeed(cut)
	expectLowered(cutOffsets)

	e.cancelEach(func(interrupt interruption) {
		t := e.newRow().create().fill()
		expectLowered := t.commitAround()
		if interrupt(t.become(link.MirrorPendingStopped).stop()).err != nil {
			t.stop().succeed(finalEnds)
		}
		expectLowered(finalEnds)
	})
}

func checkCutOffsets(e *env) {
	e.need(e.east.Commit != nil, "Commit")
	e.cancelEach(func(interrupt interruption) {
		t := e.newRow().create().fill()
		offsets, want := slices.Clone(t.ends), t.read()
		t.writeAll(2).changeMetadata().commitAll("audit", shifted(offsets, 1))
		if interrupt(t.restoring(offsets).truncate()).err != nil {
			t.truncate().succeed(cut)
		}
		t.expectRecords(cut, want)
		t.expectOffsets(cutOffsets, billing, offsets)
		t.expectOffsets(cutOffsets, "audit", offsets)
		t.expectOffsets(cutOffsets, shipping, t.everywhere(1))

		t.restoring(t.everywhere(0)).truncate().succeed(cut)
		t.expectOffsets(cutOffsets, billing, t.everywhere(0))
	})
}

func (t *topic) setGroupActive(group string, isActive bool) {
	text := fmt.Sprintf("SetGroupActive(%s, %s, %v)", t.name, group, isActive)
	t.call(text, func(ctx context.Context, _ *result) error {
		return t.SetGroupActive(ctx, t.name, group, isActive)
	}).must(adapter)
}

func (t *topic) expectIdle(want bool) {
	if got := t.describe().succeed(knownEnds).groupsIdle; got != want {
		t.env.fail(idleGroups, "Describe on %s returns groupsIdle %v, want %v", t.id, got, want)
	}
}

func checkActiveGroups(e *env) {
	e.need(e.east.SetGroupActive != nil, "SetGroupActive")
	source, mirror := e.mirrored()
	source.changeMetadata().become(link.MirrorPendingSetupForRestore)
	mirror.promoting()

	for range 2 { // before the groups have offsets on west, and after
		for _, t := range []*topic{mirror, source} {
			for _, group := range []string{billing, shipping} {
				t.expectIdle(true)
				t.setGroupActive(group, true)
				t.expectIdle(false)
				t.other.expectIdle(true)
				t.setGroupActive(group, false)
			}
		}

		// A sync may fail for a group that is active here, but must not skip it.
		mirror.setGroupActive(billing, true)
		if (outage{end: func() { mirror.setGroupActive(billing, false) }}).try(mirror.sync()).err == nil {
			mirror.expectMetadata(completeSync, source.metadata())
		}
		mirror.setGroupActive(billing, false)

		source.setGroupActive(billing, true)
		mirror.sync().succeed(completeSync)
		mirror.expectMetadata(completeSync, source.metadata())
		source.setGroupActive(billing, false)
	}
}
