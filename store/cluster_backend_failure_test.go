package store_test

import (
	"context"
	"errors"
	"io"
	"maps"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
)

// Whichever call of the backend fails, the operation fails with that error and has
// changed nothing.
func TestBackendFailures(t *testing.T) {
	ctx := t.Context()
	byRule := func(c *store.Cluster) error {
		results, err := alterMirrors(ctx, c, "L", link.Pause, link.AlterMirrorsRequest{Pattern: "T[3-9]"})
		for _, r := range results {
			if r.ErrorCode == 500 { // so the API shows it
				err = errors.Join(err, kvtest.ErrInjected)
			}
		}
		return err
	}
	do := func(call store.Call) func(*store.Cluster) error {
		return func(c *store.Cluster) error { return c.Do(ctx, call).Err }
	}
	list := func(q store.MirrorQuery) func(*store.Cluster) error {
		return func(c *store.Cluster) error { return second(c.ListMirrors(ctx, q)) }
	}
	config := func(name, value string) func(*store.Cluster) error {
		return func(c *store.Cluster) error {
			return second(c.AlterLinkConfigs(ctx, "E", link.NewAlterConfigsRequest(link.SetConfig(name, value)), nil))
		}
	}
	for name, do := range map[string]func(c *store.Cluster) error{
		"create a link": func(c *store.Cluster) error {
			return second(c.CreateLink(ctx, "N", fromB("cluster.link.prefix", "N"), nil))
		},
		"delete a link": func(c *store.Cluster) error { return c.DeleteLink(ctx, "E", nil) },
		"get a link":    func(c *store.Cluster) error { return second(c.GetLink(ctx, "L")) },
		"show a link":   do(store.Call{Operation: link.OpGetLink, Link: "L"}),
		"count mirrors": func(c *store.Cluster) error { return second(c.CategoryCounts(ctx, "L")) },
		"list links":    func(c *store.Cluster) error { return second(c.ListLinks(ctx, store.PageQuery{})) },
		"show links":    do(store.Call{Operation: link.OpListLinks}),
		"show configs":  do(store.Call{Operation: link.OpListConfigs, Link: "L"}),
		"show a config": do(store.Call{Operation: link.OpGetConfig, Link: "L", Config: "acl.sync.ms"}),
		"set a config":  config("acl.sync.ms", "6000"),
		"set a prefix":  config("cluster.link.prefix", "F"),
		"pause a link":  func(c *store.Cluster) error { return second(c.AlterLinkConfigs(ctx, "L", pausing(true), nil)) },
		"report a link": func(c *store.Cluster) error {
			return second(c.ReportLink(ctx, "L", fsm.LinkEvent{Name: fsm.EventProbeFailed}, nil))
		},
		"create a mirror": func(c *store.Cluster) error {
			return second(c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T4"}, nil))
		},
		"get a mirror":    func(c *store.Cluster) error { return second(c.GetMirror(ctx, "L", "T1")) },
		"find a mirror":   func(c *store.Cluster) error { return second(c.FindMirror(ctx, "T1")) },
		"list mirrors":    list(store.MirrorQuery{}),
		"list the paused": list(store.MirrorQuery{Status: link.MirrorPaused}),
		"list the active": list(store.MirrorQuery{Link: "L", Status: link.MirrorActive}),
		"show mirrors":    do(store.Call{Operation: link.OpListMirrors}),
		"alter by name":   func(c *store.Cluster) error { return second(c.AlterMirror(ctx, "L", "T3", link.Pause, nil)) },
		"alter by rule":   byRule,
		"report a mirror": func(c *store.Cluster) error {
			return second(seam.Of(c).Report(ctx, "L", "T3", fsm.MirrorEvent{Name: fsm.EventSourceFailed}, nil))
		},
		"miss a source":   func(c *store.Cluster) error { return second(seam.Of(c).SourceMissing(ctx, "L", "T3", nil)) },
		"drop a topic":    func(c *store.Cluster) error { return seam.Of(c).TopicDeleted(ctx, "T3") },
		"tick":            func(c *store.Cluster) error { return second(seam.Of(c).Tick(ctx, time.Time{})) },
		"list duties":     func(c *store.Cluster) error { return second(c.Duties(ctx, store.MirrorQuery{})) },
		"collect":         func(c *store.Cluster) error { return c.Collect(ctx) },
		"look for damage": func(c *store.Cluster) error { return second(c.Damaged(ctx)) },
		"export":          func(c *store.Cluster) error { return c.Export(ctx, io.Discard, nil) },
		"tell a peer":     func(c *store.Cluster) error { return second(c.PeerTopic(ctx, link.ID{1}, "T1")) },
		"tell of a half":  func(c *store.Cluster) error { return second(c.Half(ctx, "L")) },
		"remnants":        func(c *store.Cluster) error { return second(c.Remnants(ctx)) },
		"revision":        func(c *store.Cluster) error { return second(c.Revision(ctx)) },
	} {
		t.Run(name, func(t *testing.T) {
			for n := 1; ; n++ {
				c, disk := some(t)
				if _, err := c.CreateLink(ctx, "E", fromB("cluster.link.prefix", "E"), nil); err != nil {
					t.Fatal(err)
				}
				calls := -1 << 20 // while it is opened none fails
				b := kvtest.Faulty(disk, func(kvtest.Call) kvtest.Fault {
					if calls++; calls == n {
						return kvtest.Fault{Err: kvtest.ErrInjected}
					}
					return kvtest.Fault{}
				})
				c, err := store.New("a", b, &store.Options{Dialer: dialer{agreeable()}, Limits: store.Limits{Links: 9, Mirrors: 9}})
				if err != nil {
					t.Fatal(err)
				}
				before := dump(t, disk)
				calls = 0
				err = do(c)
				if b.Injected() == 0 {
					if err != nil || n == 1 {
						t.Errorf("with no fault in %d calls: %v", n-1, err)
					}
					return
				}
				if _, gone := c.GetLink(ctx, "E"); err == nil && errors.Is(gone, store.ErrLinkNotFound) {
					continue // what is left of it is collected later
				}
				if !errors.Is(err, kvtest.ErrInjected) || !maps.Equal(before, dump(t, disk)) {
					t.Errorf("call %d fails, and the operation gives %v", n, err)
				}
			}
		})
	}
}

// A backend that is closed lets no cluster open.
func TestOpeningNeedsABackend(t *testing.T) {
	if _, err := store.New("a", nil, nil); err == nil {
		t.Error("a cluster was opened without a backend")
	}
}

func TestOpeningFails(t *testing.T) {
	_, disk := some(t)
	for n := 1; ; n++ {
		calls := 0
		b := kvtest.Faulty(disk, func(kvtest.Call) kvtest.Fault {
			if calls++; calls == n {
				return kvtest.Fault{Err: kv.ErrClosed}
			}
			return kvtest.Fault{}
		})
		c, err := store.New("a", b, nil)
		if b.Injected() == 0 {
			calls = n
			if _, err := c.GetLink(context.Background(), "L"); err != nil || n == 1 {
				t.Error(err)
			}
			return
		}
		if !errors.Is(err, kv.ErrClosed) {
			t.Errorf("call %d fails, and New gives %v", n, err)
		}
	}
}
