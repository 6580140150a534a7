package store_test

import (
	"context"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// counts are Metrics in memory.
type counts struct {
	mu  sync.Mutex
	all map[string]int
}

func (c *counts) add(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all == nil {
		c.all = map[string]int{}
	}
	c.all[what]++
}

func (c *counts) Requested(_ context.Context, op link.Operation) { c.add(string(op)) }

func (c *counts) Applied(_ context.Context, kind store.RecordKind, event string) {
	c.add(string(kind) + " " + event)
}

func (c *counts) Conflicted(context.Context) { c.add("conflict") }

func TestMetrics(t *testing.T) {
	w := newWorld(t, nil)
	w.must(w.sim.CreateTopic("b", "T", 1))
	m := &counts{}
	disk := memstore.New(nil)
	b := faultkv.New(disk)
	other, err := store.New("a", disk, nil)
	w.must(err)
	c, err := store.New("a", b, &store.Options{Dialer: dialer{w.b}, Metrics: m})
	w.must(err)
	w.link(c, "L", fromB())
	_, err = c.CreateLink(t.Context(), "L", fromB(), nil)
	matches(t, err, store.ErrLinkExists)
	_, err = c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
	b.Once(faultkv.Commit, "", func() {
		_, err := other.AlterLinkConfigs(t.Context(), "L", pausing(true), nil)
		w.must(err)
	})
	_, err = alterMirrors(t.Context(), c, "L", link.Promote, link.AlterMirrorsRequest{Names: []string{"T", "U"}})
	w.must(err)
	none, err := alterMirrors(t.Context(), c, "L", link.Pause, link.AlterMirrorsRequest{Pattern: "none"})
	if w.must(err); len(none) != 0 {
		t.Errorf("a pattern that finds nothing gives %+v", none)
	}
	want := map[string]int{
		"createKafkaLink": 2, "link create": 1, "createKafkaMirrorTopic": 1, "mirror create": 1, "pause": 1,
		"promote": 2, "mirror promote": 1, "conflict": 1,
	}
	if diff := cmp.Diff(want, m.all); diff != "" {
		t.Error(diff)
	}
}
