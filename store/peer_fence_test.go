package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A peer that asks for a fence hears of it when the host has reported it, for each reverse
// anew. Hosts that don't know the report answer at once.
func TestPeerWaitsForTheFence(t *testing.T) {
	ctx := t.Context()
	for _, host := range []string{"", "east-1"} {
		c, err := store.New("east", memstore.New(nil), &store.Options{Host: host, Dialer: everything()})
		if err != nil {
			t.Fatal(err)
		}
		r := link.NewCreateRequest("bootstrap.servers", "127.0.0.1:1", "link.mode", "BIDIRECTIONAL")
		l, err := c.CreateLink(ctx, "dr", r, &store.CreateLinkOptions{SkipRemote: true})
		if err != nil {
			t.Fatal(err)
		}
		ask := func(event fsm.Event, sequence uint32, want link.MirrorStatus) {
			t.Helper()
			reply, err := c.Inbound(ctx, store.PeerRequest{LinkID: l.ID, Topic: "orders", Event: event, Sequence: sequence})
			if err != nil || reply.Status != want || want != "" && reply.Sequence != sequence {
				t.Errorf("host %q, %s %d: %+v, %v, want %q", host, event, sequence, reply, err, want)
			}
		}
		for sequence := uint32(1); sequence < 4; sequence++ {
			ask(fsm.EventPeerReverse, sequence, "")
			ask(fsm.EventPeerReverse, sequence, "")
			for range 2 {
				if _, err := seam.Of(c).Report(ctx, "dr", "orders", fsm.MirrorEvent{Name: fsm.EventFenced}, nil); err != nil {
					t.Fatal(err)
				}
			}
			ask(fsm.EventPeerReverse, sequence, link.MirrorPendingMirror)
			if _, err := c.Inbound(ctx, store.PeerRequest{LinkID: l.ID, Topic: "orders", Event: fsm.EventPeerAbort, Sequence: sequence}); err != nil {
				t.Fatal(err)
			}
		}
	}
}
