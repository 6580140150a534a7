package store_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// counted compares what the link's count says with the mirrors that there are.
func counted(t interface {
	Helper()
	Fatalf(string, ...any)
}, w *world, linkName string,
) {
	t.Helper()
	want := map[link.StateCategory]int{}
	owing := false // a stopped mirror whose peer does not know it yet keeps its link, too
	after := ""
	for more := true; more; more = after != "" {
		page, err := w.a.ListMirrors(w.t.Context(), store.MirrorQuery{Link: linkName, After: after})
		if err != nil {
			t.Fatalf("%v", err)
		}
		for _, m := range page.Mirrors {
			want[fsm.Category(m.Status)]++
			owing = owing || m.State.PeerWaits
		}
		after = page.Next
	}
	counts, err := w.a.CategoryCounts(w.t.Context(), linkName)
	if err != nil {
		t.Fatalf("%v", err)
	}
	got := map[link.StateCategory]int{}
	for _, c := range counts {
		got[c.StateCategory] = c.Count
	}
	if !maps.Equal(got, want) {
		t.Fatalf("counted %v, there are %v", got, want)
	}
	live := owing || want[link.CategoryActive]+want[link.CategoryPaused]+want[link.CategoryPending]+want[link.CategoryInError] > 0
	err = w.a.DeleteLink(w.t.Context(), linkName, &store.DeleteLinkOptions{ValidateOnly: true})
	if errors.Is(err, store.ErrLinkInUse) != live || err != nil && !live {
		t.Fatalf("live mirrors %v, deleting gives %v", live, err)
	}
}

func TestCountsAreTrue(t *testing.T) {
	testsize.Soak(t, 5000)
	rapid.Check(t, func(rt *rapid.T) {
		w := newWorld(t, nil)
		ctx := t.Context()
		w.link(w.a, "L", bidirectional("b"))
		w.link(w.b, "L", bidirectional("a"))
		topics := []string{"t0", "t1", "t2", "t3"}
		for _, topic := range topics {
			w.must(w.sim.CreateTopic("b", topic, 1))
		}
		rt.Repeat(map[string]func(*rapid.T){
			"": func(rt *rapid.T) { counted(rt, w, "L") },
			"create": func(rt *rapid.T) {
				_, _ = w.a.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: rapid.SampledFrom(topics).Draw(rt, "topic")}, nil)
			},
			"alter": func(rt *rapid.T) {
				_, _ = w.a.AlterMirror(ctx, "L", rapid.SampledFrom(topics).Draw(rt, "topic"), rapid.SampledFrom(link.Verbs()).Draw(rt, "verb"), nil)
			},
			"report": func(rt *rapid.T) {
				_, _ = seam.Of(w.a).Report(ctx, "L", rapid.SampledFrom(topics).Draw(rt, "topic"), fsm.MirrorEvent{
					Name:  rapid.SampledFrom([]fsm.Event{fsm.EventSourceFailed, fsm.EventDrained, fsm.EventDeleteTopic}).Draw(rt, "event"),
					Error: link.MirrorSourceTopicIDChanged, Offsets: []int64{0},
				}, nil)
			},
			"delete": func(rt *rapid.T) {
				_ = w.sim.DeleteTopic(ctx, "a", rapid.SampledFrom(topics).Draw(rt, "topic"))
			},
			"settle": func(*rapid.T) { w.settle() },
			"again": func(rt *rapid.T) {
				if rapid.IntRange(0, 9).Draw(rt, "seldom") == 0 {
					w.must(w.a.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}))
					w.link(w.a, "L", bidirectional("b"))
				}
			},
		})
	})
}

func TestCountsUnderConcurrency(t *testing.T) {
	w := newWorld(t, nil)
	ctx := t.Context()
	w.link(w.a, "L", fromB())
	var wg sync.WaitGroup
	for i := range 64 {
		topic := fmt.Sprintf("topic-%d", i)
		w.must(w.sim.CreateTopic("b", topic, 1))
		wg.Go(func() {
			if _, err := w.a.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
				t.Error(err)
			}
			if i%2 == 0 {
				if err := seam.Of(w.a).TopicDeleted(ctx, topic); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	counted(t, w, "L")
}

// The mirrors of a link from before there were counts are counted one by one.
func TestLinkWithoutCount(t *testing.T) {
	ctx := t.Context()
	c, b := standalone(t, store.Options{Limits: store.Limits{Mirrors: 3}}, agreeable())
	l, err := c.CreateLink(ctx, "L", fromB(), nil)
	if err != nil {
		t.Fatal(err)
	}
	rewrite(t, b, "c/a/l/L", func(record string) string {
		const counted = "\x11\x01\x01" // the last field: yes
		if !strings.HasSuffix(record, counted) {
			t.Fatalf("the record is %q", record)
		}
		return strings.TrimSuffix(record, counted)
	})
	for i := range 4 {
		_, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", i)}, nil)
		if want := map[bool]error{false: nil, true: store.ErrLimit}[i == 3]; !errors.Is(err, want) {
			t.Errorf("the mirror T%d gives %v, want %v", i, err, want)
		}
	}
	stop := func(topic string) {
		t.Helper()
		_, err := c.AlterMirror(ctx, "L", topic, link.Failover, nil)
		if err == nil {
			_, err = seam.Of(c).Report(ctx, "L", topic, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{1}}, nil)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	stop("T0")
	stop("T1")
	if counts, err := c.CategoryCounts(ctx, "L"); err != nil || len(counts) != 2 || counts[0].Count != 1 || counts[1].Count != 2 {
		t.Errorf("the counts are %v, %v", counts, err)
	}
	if err := c.DeleteLink(ctx, "L", nil); !errors.Is(err, store.ErrLinkInUse) {
		t.Errorf("with a live mirror: %v", err)
	}
	stop("T2")
	rewrite(t, b, "c/a/m/"+l.Link.ID.String()+"/T2", func(string) string { return "?" })
	if damage, err := c.Damaged(ctx); err != nil || len(damage) != 1 || c.DropDamaged(ctx, damage[0]) != nil {
		t.Errorf("%+v, %v", damage, err)
	}
	if err := c.DeleteLink(ctx, "L", nil); err != nil {
		t.Error(err)
	}
	for key := range dump(t, b) {
		if strings.Contains(key, l.Link.ID.String()) {
			t.Errorf("left over: %s", key)
		}
	}
}
