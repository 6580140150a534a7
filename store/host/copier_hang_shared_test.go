package host_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// wantHang checks that topic t names a call and its cluster within a minute, and then stays red with a reason.
func (s *copying) wantHang(h *hang, call, cluster string) {
	s.t.Helper()
	s.await("a reason with "+call, time.Minute, func() bool {
		time.Sleep(time.Second)
		return strings.Contains(s.mirror("t").Reason.ErrorMessage, call)
	})
	s.wantReason("t", `"`+cluster+`"`)

	for range 20 {
		time.Sleep(7 * time.Second)
		if strings.Contains(s.mirror("t").Reason.ErrorMessage, "is skipped") { // the tasks go on without the topic
			s.wantReason("t", "a read of topic configs", "the other cluster")
		} else if h.isDeaf {
			s.wantReason("t", call)
		}
		if reason := s.mirror("t").Reason; reason.ErrorMessage == "" || s.health() == nil {
			s.t.Fatalf("the reason is %+v, and the health %v", reason, s.health())
		}
	}
}

func TestATopicNamesTheCallOfTheTasksThatItWaitsFor(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		verb                link.Verb // "" for the first records
		held, call, cluster string
		isDeaf              bool
	}{
		{"", "configs", "TopicConfigs", "east", false},
		{"", "configs", "TopicConfigs", "east", true},
		{link.Promote, "offsets", "GroupOffsets", "east", false},
		{link.Promote, "partitions", "PartitionOffsets", "east", true},
		{link.Promote, "commit", "CommitOffsets", "west", true},
		{link.ReverseAndStart, "alter configs", "AlterTopicConfigs", "west", true},
		{link.Failover, "commit", "CommitOffsets", "west", true},
	} {
		bubbleRun(t, fmt.Sprint(c), func(t *testing.T) {
			var tasks *slowTasks
			east, west := newCopying(t, func(east, west *copying) {
				newSlowTasks(east, nil)
				tasks = newSlowTasks(west, nil)
			}, syncAllGroups...)
			east.produce("t", 0, "a", "b")
			east.commitGroups("t", 1, 1)
			if c.verb != "" {
				west.createMirrors("t")
				time.Sleep(40 * time.Second)
			}

			h := newHang(t, c.isDeaf)
			tasks.costs.Store(&map[string]callCost{c.held: {hang: h}})
			east.commitGroups("t", 1, 2)
			if c.verb == "" {
				west.createMirrors("t")
			} else {
				west.alter(c.verb, "t")
			}
			west.wantHang(h, c.call+" of Tasks", c.cluster)

			h.end()
			time.Sleep(40 * time.Second)
			west.must(west.health())
			west.wantValues("t", "a", "b")
			if m := west.mirror("t"); m.Reason.ErrorCode != "" || m.Writable() != (c.verb != "") {
				t.Errorf("the topic is %s with the reason %+v", m.Status, m.Reason)
			}
		})
	}
}

// heldPeer calls before ahead of each request.
type heldPeer struct {
	store.Peer
	before func(context.Context, string) error
}

func (p heldPeer) Inbound(ctx context.Context, r store.PeerRequest) (store.PeerReply, error) {
	if err := p.before(ctx, "Peer.Inbound"); err != nil {
		return store.PeerReply{}, err
	}
	return p.Peer.Inbound(ctx, r)
}

func TestAReversalNamesThePeerThatIgnoresItsTimeout(t *testing.T) {
	for _, call := range []string{"Dialer.Dial", "Peer.Inbound"} {
		bubbleRun(t, call, func(t *testing.T) {
			var held atomic.Pointer[hang]
			before := func(ctx context.Context, called string) error {
				if h := held.Load(); h != nil && called == call {
					return h.wait(ctx)
				}
				return nil
			}
			_, west := newMirrored(t, func(_, west *copying) {
				west.onDial = func(ctx context.Context, peer store.Peer) (store.Peer, error) {
					return heldPeer{peer, before}, before(ctx, "Dialer.Dial")
				}
			})

			west.stop()
			west.alter(link.ReverseAndStart, "t")
			h := newHang(t, true)
			defer h.end()
			held.Store(h)
			west.start()
			west.wantHang(h, call, "east")

			h.end()
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
		})
	}
}
