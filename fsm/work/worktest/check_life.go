package worktest

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// createMirror creates the mirror topic through a Worker.
func (t *topic) createMirror() *topic {
	if !t.view().succeed(freshView).view.Readable {
		t.env.fail(readable, "View has Readable false, although the link may read the topic")
	}
	t.call("Worker.CreateMirror("+t.other.name+")", func(ctx context.Context, _ *result) (err error) {
		t.row, err = t.worker().CreateMirror(ctx, t.linkName, t.other.name)
		return err
	}).succeed(anyClause)
	return t
}

// apply requests a verb, and lets the Workers of both clusters work until the topics have the given statuses.
func (t *topic) apply(verb link.Verb, want, wantOther link.MirrorStatus) *topic {
	t.request(verb).succeed(anyClause)
	t.env.await(anyClause, func() error {
		waits := errors.Join(t.work().once().err, t.other.work().once().err)
		t.row = t.load()
		t.other.row = t.other.load()

		state, other := t.row.State, t.other.row.State
		if state.Status == want && other.Status == wantOther && !state.PeerWaits {
			return nil
		}
		err := fmt.Errorf("after %s, the topics are %s and %s, want %s and %s",
			verb, state.Status, other.Status, want, wantOther)
		if state.Status == link.MirrorFailed || other.Status == link.MirrorFailed {
			t.env.fail(anyClause, "%v", errors.Join(err, waits))
		}
		return errors.Join(err, waits)
	})
	return t
}

// takeOver applies a verb that makes the topic writable with all records and metadata of its source.
func (t *topic) takeOver(verb link.Verb, wantOther link.MirrorStatus) {
	t.other.writeAll(1).changeMetadata()
	t.apply(verb, link.MirrorStopped, wantOther).expectCopy(caughtUp)
	t.expectMetadata(completeSync, t.other.metadata())
	t.expectEnds(knownEnds, result{ends: t.row.State.StopOffsets})
}

// Here the Workers store each row after the first, so the brokers get the very calls that they get in production.
func checkLife(e *env) {
	east, west := e.pairNamed(e.newCase())
	east.create().fill()
	west.createMirror().takeOver(link.ReverseAndPause, link.MirrorPaused)

	for _, t := range []*topic{east, west} { // east has never fetched at its failover
		t.other.writeAll(2).changeMetadata()
		t.apply(link.Failover, link.MirrorStopped, link.MirrorStopped)
		t.expectEnds(finalEnds, result{ends: t.row.State.StopOffsets})
		t.writeAll(1)
		t.other.apply(link.TruncateAndRestore, link.MirrorActive, link.MirrorStopped).catchUp(cut)
	}

	east.takeOver(link.ReverseAndStart, link.MirrorActive)
	west.takeOver(link.Promote, link.MirrorStopped)
	east.apply(link.TruncateAndRestore, link.MirrorActive, link.MirrorStopped).catchUp(cut)

	east.call("Worker.DeleteLink with force", func(ctx context.Context, _ *result) error {
		return east.worker().DeleteLink(ctx, mainLink, true)
	}).succeed(anyClause)
	east.row = east.load()
	if status := east.row.State.Status; status != fsm.Regular {
		e.fail(allTopics, "the topic is %s after the deletion of its link, want %s", status, fsm.Regular)
	}
	east.writeAll(1)
}

// With more than ten partitions, their order as text differs from their order as numbers.
func checkManyPartitions(e *env) {
	if e.east.OnePartition {
		e.test.Skipf("not checked, here or in any other check: several partitions, because of Cluster.OnePartition")
	}
	e.partitions = 12
	checkLife(e)
}
