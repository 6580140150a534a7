package store_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// stoppedPeer is a peer whose topics are all stopped.
func stoppedPeer(sequence uint32) *fake.Peer {
	p := everything()
	p.EchoesLinkID = true
	p.Topic.Status, p.Topic.Sequence, p.Topic.HighSequence, p.Topic.StopOffsets = link.MirrorStopped, sequence, sequence, []int64{3}
	return p
}

// What a broker takes after the logs were compared would be lost.
func TestLogsAreComparedBehindTheFence(t *testing.T) {
	ctx := t.Context()
	c, err := store.New("west", memstore.New(nil), &store.Options{Host: "west-1", Dialer: stoppedPeer(2)})
	if err != nil {
		t.Fatal(err)
	}
	r := link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1", "link.mode", "BIDIRECTIONAL")
	l, err := c.CreateLink(ctx, "dr", r, &store.CreateLinkOptions{SkipRemote: true})
	if err != nil {
		t.Fatal(err)
	}
	reply, err := c.Inbound(ctx, store.PeerRequest{LinkID: l.ID, Topic: "orders", Event: fsm.EventPeerReverse, Sequence: 1})
	if err != nil || reply.Status != "" {
		t.Fatal(reply, err)
	}
	// The peer was failed over meanwhile (its stop has the number 2).
	page, err := c.Duties(ctx, store.MirrorQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range page.Duties {
		if d.Kind == fsm.WaitForPeer {
			d.Facts = fsm.LocalPrefixOfPeer
			if err := seam.Of(c).Deliver(ctx, d, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	m, err := c.GetMirror(ctx, "dr", "orders")
	if err != nil {
		t.Fatal(err)
	}
	if m.Status == link.MirrorActive {
		t.Errorf("the topic is %s, and no host has ever reported %q", m.Status, fsm.EventFenced)
	}
}

// bothEnds are two clusters that reach each other.
type bothEnds map[string]*store.Cluster

func (p bothEnds) dialer(to string) store.Dialer {
	return dialFunc(func(store.Link) (store.Peer, error) { return p[to], nil })
}

func (p bothEnds) open(t *testing.T) { p.openWith(t, nil) }

// openWith gives each cluster its topics, which may be nil.
func (p bothEnds) openWith(t *testing.T, topics map[string]store.Topics) {
	for id, other := range map[string]string{"west": "east", "east": "west"} {
		c, err := store.New(id, memstore.New(nil), &store.Options{Host: id + "-1", Dialer: p.dialer(other), Topics: topics[id]})
		if err != nil {
			t.Fatal(err)
		}
		p[id] = c
	}
	r := link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1", "link.mode", "BIDIRECTIONAL")
	if _, err := p["west"].CreateLink(t.Context(), "dr", r, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		t.Fatal(err)
	}
	if _, err := p["east"].CreateLink(t.Context(), "dr", r, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := p["east"].CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil); err != nil {
		t.Fatal(err)
	}
}

// Work does not yield a duty again while nothing changes, so Deliver says that it remains.
func TestHostRepeatsWhatFails(t *testing.T) {
	for _, always := range []bool{true, false} {
		t.Run(fmt.Sprint("repeats Deliver always ", always), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { reverse(t, always) })
		})
	}
}

func reverse(t *testing.T, always bool) {
	p := bothEnds{}
	p.open(t)
	ctx, cancel := context.WithCancel(t.Context())
	var all sync.WaitGroup
	for _, c := range p {
		all.Go(func() {
			stop := func() {}
			defer func() { stop() }()
			for w, err := range seam.Of(c).Work(ctx, nil) {
				if err != nil {
					t.Error(err)
					break
				}
				stop()
				hand, cancel := context.WithCancel(ctx)
				stop = cancel
				for _, d := range w.Duties {
					all.Go(func() { // it repeats what fails until there is news
						for hand.Err() == nil && (do(hand, c, d) != nil || always) {
							time.Sleep(100 * time.Millisecond)
						}
					})
				}
			}
		})
	}
	time.Sleep(3 * time.Second)
	if _, err := p["east"].AlterMirror(ctx, "dr", "orders", link.ReverseAndStart, nil); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	m, err := p["east"].GetMirror(ctx, "dr", "orders")
	if err != nil || m.Status != link.MirrorStopped {
		t.Errorf("a minute later the topic is %s, %v", m.Status, err)
	}
	cancel()
	all.Wait()
}

func do(ctx context.Context, c *store.Cluster, d store.Duty) error {
	var err error
	switch d.Kind {
	case fsm.Fetch:
	case fsm.Fence:
		time.Sleep(200 * time.Millisecond) // until brokers know it
		_, err = c.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventFenced})
	case fsm.Synchronize:
		_, err = c.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp})
	case fsm.Drain:
		_, err = c.Done(ctx, d, fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced, Offsets: []int64{0}})
	default:
		err = seam.Of(c).Deliver(ctx, d, nil)
	}
	return err
}

// A host that was overtaken changes nothing in the store, whatever it calls.
func TestOvertakenHostWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, log := bothEnds{}, &fake.Topics{}
		p.openWith(t, map[string]store.Topics{"east": log})
		log.Exists = true
		ctx, c := t.Context(), p["east"]
		if _, err := c.AlterMirror(ctx, "dr", "orders", link.ReverseAndStart, nil); err != nil {
			t.Fatal(err)
		}
		ask := func() (d store.Duty) {
			for w, err := range seam.Of(c).Work(ctx, nil) {
				if err != nil {
					t.Fatal(err)
				}
				for _, d := range w.Duties {
					if d.Kind == fsm.AskPeerToReverse {
						return d
					}
				}
			}
			return d
		}
		old := ask()
		ask() // the next host has it
		if ok, err := seam.Of(c).Due(ctx, old); ok || err != nil {
			t.Fatal(ok, err)
		}
		before, err := c.GetLink(ctx, "dr")
		if err != nil {
			t.Fatal(err)
		}
		if err := p["west"].DeleteLink(ctx, "dr", &store.DeleteLinkOptions{Force: true}); err != nil {
			t.Fatal(err)
		}
		if err := seam.Of(c).Deliver(ctx, old, nil); err != nil {
			t.Fatal(err)
		}
		if after, err := c.GetLink(ctx, "dr"); err != nil || after.Revision != before.Revision {
			t.Errorf("Deliver of an overtaken host has changed the link: %+v, %v", after.Tasks, err)
		}
		if err := seam.Of(c).TopicDeleted(ctx, old.Topic); err != nil {
			t.Fatal(err)
		}
		if _, err := c.GetMirror(ctx, "dr", "orders"); err != nil {
			t.Errorf("an overtaken host has removed the mirror: %v", err)
		}
	})
}

// A log is cut only when every broker refuses producers.
func TestRestoreIsFenced(t *testing.T) {
	p := bothEnds{}
	p.open(t)
	ctx := t.Context()
	duties := func(id string) []store.Duty {
		page, err := p[id].Duties(ctx, store.MirrorQuery{})
		if err != nil {
			t.Fatal(err)
		}
		return page.Duties
	}
	if _, err := p["east"].AlterMirror(ctx, "dr", "orders", link.Failover, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := p["east"].Done(ctx, duties("east")[0], fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{3}}); err != nil {
		t.Fatal(err)
	}
	if _, err := p["west"].AlterMirror(ctx, "dr", "orders", link.TruncateAndRestore, nil); err != nil {
		t.Fatal(err)
	}
	work := func(want link.MirrorStatus, reports map[fsm.DutyKind]fsm.MirrorEvent) {
		t.Helper()
		for range 3 {
			for _, d := range duties("west") {
				var err error
				if e, ok := reports[d.Kind]; ok {
					_, err = p["west"].Done(ctx, d, e)
				} else {
					err = seam.Of(p["west"]).Deliver(ctx, d, nil)
				}
				if err != nil && !errors.Is(err, kv.ErrConflict) {
					t.Fatal(err)
				}
			}
		}
		if m, err := p["west"].GetMirror(ctx, "dr", "orders"); err != nil || m.Status != want {
			t.Fatalf("%s, %v, want %s", m.Status, err, want)
		}
	}
	work(link.MirrorPendingSetupForRestore, nil)
	work(link.MirrorPendingRestore, map[fsm.DutyKind]fsm.MirrorEvent{fsm.Fence: {Name: fsm.EventFenced}})
	if err := p["west"].DeleteLink(ctx, "dr", &store.DeleteLinkOptions{Force: true}); !errors.Is(err, store.ErrLinkInUse) {
		t.Errorf("the link of a topic that is being truncated is deleted: %v", err)
	}
	work(link.MirrorActive, map[fsm.DutyKind]fsm.MirrorEvent{fsm.Truncate: {Name: fsm.EventTruncated, TopicID: "made-anew"}})
	if m, err := p["west"].GetMirror(ctx, "dr", "orders"); err != nil || m.TopicID != "made-anew" {
		t.Errorf("the topic's id is %q, %v", m.TopicID, err)
	}
}

// A late report of a fence does not count for the next one.
func TestLateFence(t *testing.T) {
	ctx := t.Context()
	c, err := store.New("east", memstore.New(nil), &store.Options{Host: "east-1", Dialer: everything()})
	if err != nil {
		t.Fatal(err)
	}
	r := link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1", "link.mode", "BIDIRECTIONAL")
	l, err := c.CreateLink(ctx, "dr", r, &store.CreateLinkOptions{SkipRemote: true})
	if err != nil {
		t.Fatal(err)
	}
	ask := func(e fsm.Event, sequence uint32) link.MirrorStatus {
		reply, err := c.Inbound(ctx, store.PeerRequest{LinkID: l.ID, Topic: "orders", Event: e, Sequence: sequence})
		if err != nil {
			t.Fatal(err)
		}
		return reply.Status
	}
	ask(fsm.EventPeerReverse, 1) // the host begins to fence
	ask(fsm.EventPeerAbort, 1)
	ask(fsm.EventPeerReverse, 2)
	if _, err := seam.Of(c).Report(ctx, "dr", "orders", fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: 1}, nil); err != nil {
		t.Fatal(err)
	}
	if status := ask(fsm.EventPeerReverse, 2); status != "" {
		t.Errorf("the report of fence 1 makes the answer about fence 2 %q", status)
	}
}
