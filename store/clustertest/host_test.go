package clustertest_test

import (
	"context"
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// embedder is what somebody brings to a cluster of a world.
type embedder struct{ began, ended, dialled int }

func (h *embedder) Start(ctx context.Context, _ store.Action) (context.Context, func(error)) {
	h.began++
	return ctx, func(error) { h.ended++ }
}

func (h *embedder) Authorize(_ context.Context, a store.Action) error {
	if a.Operation == link.OpDeleteLink {
		return errors.New("nobody may")
	}
	return nil
}

func (h *embedder) Dial(context.Context, store.Link) (store.Peer, error) {
	h.dialled++
	return nil, store.ErrPeerRefused
}

// Read returns sevens.
func (h *embedder) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = 7
	}
	return len(p), nil
}

// What the host brings is asked as in a cluster without a world, and faults go before it.
func TestOptionsOfTheHost(t *testing.T) {
	w := clustertest.NewT(t, "east")
	h := &embedder{}
	west := w.AddCluster("west", &clustertest.ClusterOptions{Store: store.Options{Tracer: h, Authorizer: h, Dialer: h, Rand: h}})
	w.Link("dr", "east", "west", "link.mode", "DESTINATION")
	if h.began != 1 || h.ended != 1 || h.dialled != 0 {
		t.Errorf("a link within the world: %+v", h)
	}
	if l, err := west.GetLink(t.Context(), "dr"); err != nil || l.ID[0] != 7 || l.ID[15] != 7 {
		t.Errorf("its id is %s, %v", l.ID, err)
	}
	outside := link.NewCreateRequest("bootstrap.servers", "elsewhere.example.com:9092")
	outside.SourceClusterID = "elsewhere"
	if _, err := west.CreateLink(t.Context(), "out", outside, nil); !errors.Is(err, store.ErrPeerRefused) || h.dialled != 1 {
		t.Errorf("a link that leads out: %v, %+v", err, h)
	}
	if err := west.DeleteLink(t.Context(), "dr", nil); !errors.Is(err, store.ErrUnauthorized) {
		t.Errorf("what the host refuses: %v", err)
	}
	w.Fault(clustertest.Fault{On: clustertest.Match{What: string(link.OpDeleteLink)}, Err: store.ErrLimit})
	if err := west.DeleteLink(t.Context(), "dr", nil); !errors.Is(err, store.ErrLimit) {
		t.Errorf("what a fault meets first: %v", err)
	}
}
