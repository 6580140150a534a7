package worktest

import (
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// expectView compares a view with the rows of the other cluster.
func (t *topic) expectView(demandedBy clause, got fsm.PeerView) {
	half := t.other.loadLink(t.linkName)
	half.Name = t.linkName
	want := half.View(cloneRow(t.other.load()), got.Readable, got.MirroredThis)
	if len(got.Topic.StopOffsets) == 0 {
		got.Topic.StopOffsets = nil
	}
	if wrong := differences(got, want); wrong != "" {
		t.env.fail(demandedBy, "View from %s returns a view with %s", t.id, wrong)
	}
}

func (t *topic) expectFreshView(demandedBy clause) {
	t.expectView(demandedBy, t.view().succeed(demandedBy).view)
}

func checkView(e *env) {
	east, west := e.pairNamed(e.newCase())
	for _, t := range []*topic{west, east} {
		e.network.setFault(nil)
		t.expectFreshView(freshView)
		e.expectNetworkUsed("View")

		t.other.become(fsm.Regular) // without a log yet
		t.expectFreshView(freshView)
		t.other.create().become(link.MirrorActive)
		for _, state := range fullStates() {
			t.other.store(func(row *fsm.Topic) { row.State = state })
			t.expectFreshView(freshView)
		}
		if r, wasAnswered := e.disconnected(t.view()); r.err == nil && !wasAnswered {
			e.fail(freshView, "View returns no error, although the other cluster has not answered")
		}
	}

	e.createLinks(otherLink)
	west.linkName = otherLink
	west.expectFreshView(oneName)
	east.linkName = otherLink
	east.become(link.MirrorPaused)
	west.expectFreshView(oneName)
	east.store(func(row *fsm.Topic) { row.Source = "renamed" })
	west.expectFreshView(freshView)
	east.delete()
	west.expectFreshView(freshView)
	east.removeLink(otherLink).succeed(linkUnused)
	west.expectFreshView(freshView)

	e.dropEach(func(interrupt interruption) {
		source, mirror := e.mirrored()
		source.expectFreshView(freshView)
		mirror.failOver()
		if r := interrupt(source.view()); r.err == nil {
			source.expectView(freshView, r.view)
			if !r.view.MirroredThis {
				e.fail(related, "View has neither MirroredThis nor an error, although west has copied east")
			}
		}
	})
}

// A View must not share the answer of one that began earlier.
func checkConcurrentViews(e *env) {
	e.interleave(func() race {
		t := e.newRow().create()
		meanwhile := func() {
			t.become(link.MirrorPendingMirror)
			t.other.expectFreshView(freshView)
		}
		return race{t.other.view(), meanwhile, func(result) { t.other.expectFreshView(freshView) }}
	})
}

func checkRelatedLogs(e *env) {
	expectBothWays := func(t *topic, want bool, why string) {
		t.expectRelated(related, want, why)
		t.other.expectRelated(related, want, why)
	}

	east, west := e.pairNamed(e.newCase())
	expectBothWays(east, false, "neither topic has a log")
	expectBothWays(east.create().fill(), false, "only east has a log")
	expectBothWays(west.create().fill(), false, "neither topic has fetched")

	east, west = e.pairNamed(e.newCase())
	east.create()
	expectBothWays(west.become(link.MirrorActive).catchUp(caughtUp), true, "west has fetched from east")

	for _, haveBothFetched := range []bool{false, true} {
		for replaced := range 2 {
			east, west := e.mirrored()
			if haveBothFetched {
				west.reverse()
				east.catchUp(replacedSource).failOver()
			} else {
				west.failOver()
			}
			expectBothWays(east, true, "west has copied east")

			t := []*topic{east, west}[replaced]
			t.delete().expectRelated(related, false, "the log of "+t.id+" is deleted")
			expectBothWays(t.create().fill(), false, "the log of "+t.id+" was deleted and created again")
		}
	}
}

// Topics with other names stand for those of a third cluster. Only a server with prefixes can copy them.
func checkThirdLogs(e *env) {
	e.west.createLink(otherLink, "east.")

	// A Fetch replaces an old source id, and stores one for a former source topic.
	for _, hasEastFetched := range []bool{false, true} {
		east, west := e.mirrored()
		west.reverse()
		if hasEastFetched {
			east.catchUp(replacedSource)
		}

		third := e.east.topic(e.unique("third"))
		third.other = west
		west.other = third
		third.become(link.MirrorActive).catchUp(caughtUp).reverse()
		third.writeAll(1)
		west.catchUp(replacedSource)
		west.other = east
		why := fmt.Sprint("west has last copied a third log, and east has copied west: ", hasEastFetched)
		east.expectRelated(sourceID, hasEastFetched, why)
	}

	// A log that Fetch creates has a new id too.
	west, east := e.reversed()
	east.catchUp(replacedSource).failOver()
	west.delete()
	west.other, _ = e.pairNamed(e.unique("third"))
	west.other.create()
	west.become(link.MirrorActive).catchUp(caughtUp)
	west.other = east
	east.expectRelated(related, false, "the log of west is a new copy of a third log")
}

func checkReadable(e *env) {
	e.need(e.east.Deny != nil, "Deny")
	expectReadable := func(t *topic, want bool) {
		if got := t.view().succeed(readable).view.Readable; got != want {
			e.fail(readable, "View from %s has Readable %v for %s, want %v", t.id, got, t.name, want)
		}
	}

	_, allowed := e.unfetched()
	for _, begin := range []func() (source, mirror *topic){e.unfetched, e.mirrored} {
		source, mirror := begin()
		expectReadable(mirror, true)
		source.call("Deny("+source.name+")", func(ctx context.Context, _ *result) error {
			return source.Deny(ctx, mainLink, source.name)
		}).must(adapter)
		expectReadable(mirror, false)
		expectReadable(allowed, true)
		mirror.expectNoAlarm(missingSource, mirror.fetch().briefly())
	}
}

func (t *topic) send(m work.Message) call {
	m.Link, m.Topic = t.linkName, t.name
	text := fmt.Sprintf("Send(%s, %s, %s, sequence %d, pause %v)", m.Link, m.Topic, m.Event, m.Sequence, m.Pause)
	return t.call(text, func(ctx context.Context, _ *result) error { return t.Peer.Send(ctx, m) })
}

// expectReceived demands that the row shows the effect of a message.
func (t *topic) expectReceived(m work.Message) {
	half := t.loadLink(t.linkName)
	half.Name = t.linkName
	event := fsm.MirrorEvent{Name: m.Event, Sequence: m.Sequence, Pause: m.Pause}
	want, err := half.Fire(t.row, event, fsm.Observation{})
	if err != nil {
		t.env.fail(adapter, "the link of CreateLink allows no reversal: %v", err)
	}
	if t.load().Revision == t.row.Revision {
		t.env.fail(received, "Send has returned nil, but the row on %s has not changed", t.id)
	}
	t.row = want
	t.expectRow(unchangedMessage)
}

func checkSend(e *env) {
	const last = 1<<31 + 1 // a narrow type would change the numbers after it
	e.createLinks(otherLink)
	for i, linkName := range []string{mainLink, otherLink, mainLink} {
		east, west := e.pairNamed(e.newCase())
		east.linkName, west.linkName = linkName, linkName
		to := []*topic{east, east, west}[i]
		to.create().store(func(row *fsm.Topic) { row.State.Sequence = last })

		for _, m := range []work.Message{
			{Event: fsm.EventPeerReverse, Sequence: last + 2, Pause: true},
			{Event: fsm.EventPeerAbort, Sequence: last + 2},
			{Event: fsm.EventPeerReverse, Sequence: last + 5},
			{Event: fsm.EventPeerStopped, Sequence: last + 5},
		} {
			to.store(func(row *fsm.Topic) { row.State.Unfenced = false })
			e.network.setFault(nil)
			to.other.send(m).succeed(unchangedMessage)
			to.expectReceived(m)
			e.expectNetworkUsed("Send")
			to.other.send(m).succeed(received)
		}

		for range 2 {
			tooHigh := work.Message{Event: fsm.EventPeerReverse, Sequence: last + 1<<30}
			if to.other.send(tooHigh).briefly().err == nil {
				e.fail(received, "Send returns nil, although Receive rejects that sequence number")
			}
		}
	}

	for _, each := range []func(func(interruption)){e.dropEach, e.cancelEach} {
		for _, end := range []fsm.Event{fsm.EventPeerAbort, fsm.EventPeerStopped} {
			each(func(interrupt interruption) {
				to := e.newRow().create()
				for _, event := range []fsm.Event{fsm.EventPeerReverse, end} {
					m := work.Message{Event: event, Sequence: 1}
					to.store(func(row *fsm.Topic) { row.State.Unfenced = false })
					if interrupt(to.other.send(m)).err != nil {
						to.other.send(m).succeed(received)
					}
					to.expectReceived(m)
				}
			})
		}
	}
}
