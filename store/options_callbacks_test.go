package store_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// A topic of one name is mirrored from cluster to cluster, over one-way links and
// bidirectional ones: that the next one is a mirror itself is not a cycle.
func TestChainOfOneName(t *testing.T) {
	oneWay := func(remote string) *link.CreateRequest {
		req := link.NewCreateRequest("bootstrap.servers", remote+".example.com:9092")
		req.SourceClusterID = remote
		return req
	}
	bothWays := func(remote string) *link.CreateRequest { return bidirectional(remote) }
	for name, half := range map[string]func(string) *link.CreateRequest{"one way": oneWay, "both ways": bothWays} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			c, err := w.sim.AddCluster("c", nil)
			w.must(err)
			w.must(w.sim.CreateTopic("c", "T", 1))
			w.must(w.sim.Produce(t.Context(), "c", "T", 3))
			w.link(w.b, "far", half("c"))
			w.link(w.a, "near", half("b"))
			if name == "both ways" {
				w.link(c, "far", half("b"))
				w.link(w.b, "near", half("a"))
			}
			for _, hop := range []struct {
				c    *store.Cluster
				link string
			}{{w.b, "far"}, {w.a, "near"}} {
				_, err := hop.c.CreateMirror(t.Context(), hop.link, &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
				w.must(err)
				w.settle()
			}
			if ends := w.sim.EndOffsets("a", "T"); len(ends) != 1 || ends[0] != 3 {
				t.Errorf("the end of the chain has %v, want 3 records", ends)
			}
		})
	}
}

// outsider hangs as a peer and panics as an authorizer.
type outsider struct{ store.Peer }

func (outsider) ClusterID(ctx context.Context) (string, error) {
	<-ctx.Done()
	return "", ctx.Err()
}
func (outsider) Authorize(context.Context, store.Action) error { panic("policy") }

// What the host brings may hang or panic: the caller's context ends it, nothing is
// held meanwhile, and nothing is left behind.
func TestOutsidersThatHangAndPanic(t *testing.T) {
	b := newBackend()
	c, err := store.New("a", b, &store.Options{Dialer: dialFunc(func(store.Link) (store.Peer, error) { return outsider{}, nil })})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := c.CreateLink(ctx, "L", fromB(), nil); !errors.Is(err, context.DeadlineExceeded) || len(dump(t, b)) != 0 {
		t.Errorf("with a peer that hangs: %v, and %d records", err, len(dump(t, b)))
	}
	strict, err := store.New("a", b, &store.Options{Authorizer: outsider{}})
	if err != nil {
		t.Fatal(err)
	}
	func() {
		defer func() {
			if recover() == nil {
				t.Error("the panic is lost")
			}
		}()
		_, _ = strict.CreateLink(t.Context(), "L", fromB(), &store.CreateLinkOptions{SkipRemote: true})
	}()
	if _, err := c.CreateLink(t.Context(), "L", fromB(), &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		t.Errorf("afterwards: %v", err)
	}
}

// reckless panics when it is told of anything.
type reckless struct{ store.Metrics }

func (reckless) Requested(context.Context, link.Operation) { panic("requested") }

func (reckless) Applied(context.Context, store.RecordKind, string) { panic("applied") }

func (reckless) Start(context.Context, store.Action) (context.Context, func(error)) { panic("start") }

// late panics at what was done, not at what is asked for.
type late struct{ reckless }

func (late) Requested(context.Context, link.Operation) {}

// An observer that panics does so in the caller's face. What was committed before it
// is there, and the cluster goes on.
func TestObserversThatPanic(t *testing.T) {
	b := newBackend()
	for name, tc := range map[string]struct {
		opts    store.Options
		created bool
	}{
		"tracer": {store.Options{Tracer: reckless{}}, false},
		"asked":  {store.Options{Metrics: reckless{}}, false},
		"done":   {store.Options{Metrics: late{}}, true},
	} {
		c, err := store.New("a", b, &tc.opts)
		if err != nil {
			t.Fatal(err)
		}
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s: the panic is lost", name)
				}
			}()
			_, _ = c.CreateLink(t.Context(), name, fromB(), &store.CreateLinkOptions{SkipRemote: true})
		}()
		calm, err := store.New("a", b, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := calm.GetLink(t.Context(), name); (err == nil) != tc.created {
			t.Errorf("%s: afterwards the link gives %v", name, err)
		}
		// The one that panicked holds nothing that others wait for.
		if _, err := calm.CreateLink(t.Context(), name+"2", fromB(), &store.CreateLinkOptions{SkipRemote: true}); err != nil {
			t.Errorf("%s: afterwards: %v", name, err)
		}
	}
}

// What a caller does to slices that it gave or got changes nothing that is kept.
func TestSlicesOfCallers(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB("acl.sync.ms", "6000"))
	w.mirror(w.a, "L", "T")
	_, err := w.a.AlterMirror(t.Context(), "L", "T", link.Failover, nil)
	w.must(err)
	given := []int64{7}
	m, err := seam.Of(w.a).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: given}, nil)
	w.must(err)
	want := export(t, w.a, nil)
	given[0], m.State.StopOffsets[0] = 8, 9
	got, err := w.a.GetMirror(t.Context(), "L", "T")
	w.must(err)
	got.State.StopOffsets[0] = 10
	l, err := w.a.GetLink(t.Context(), "L")
	w.must(err)
	page, err := w.a.ListLinks(t.Context(), store.PageQuery{})
	w.must(err)
	for i := range l.Configs {
		l.Configs[i].Name, page.Links[0].Configs[i].Name = "x", "y"
	}
	if after := export(t, w.a, nil); after != want {
		t.Errorf("%s\nbecame\n%s", want, after)
	}
}

// A name can hold characters that nobody sees, that turn a line around, or that look
// like others: messages and the log show them escaped.
func TestUnseenCharactersAreEscaped(t *testing.T) {
	var log strings.Builder
	c, _ := standalone(t, store.Options{Logger: slog.New(slog.NewJSONHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	for _, unseen := range []string{"\u202e", "\u2066", "\u200b", "\ufeff", "\u0430"} {
		name := "a" + unseen + "b"
		if _, err := c.CreateLink(t.Context(), name, fromB(), &store.CreateLinkOptions{SkipRemote: true}); err != nil {
			t.Fatal(err)
		}
		_, err := c.GetLink(t.Context(), name+"x")
		if answer := store.APIError(err, link.Edition{}).Body.Message; strings.Contains(err.Error()+answer+log.String(), unseen) || !strings.Contains(answer, `a\u`) {
			t.Errorf("%q is seen in %q, %q or %q", unseen, err, answer, log.String())
		}
	}
}
