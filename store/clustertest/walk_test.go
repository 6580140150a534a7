package clustertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// fleet is a world for walks: two clusters with a link each way and one with a prefix. It
// tells of changes where changed is not nil.
func fleet(tb testing.TB, seed uint64, changed func(cluster string, e store.WatchEvent)) *clustertest.World {
	tb.Helper()
	return hostedFleet(tb, seed, "", changed)
}

func hostedFleet(tb testing.TB, seed uint64, host string, changed func(cluster string, e store.WatchEvent)) *clustertest.World {
	tb.Helper()
	w := clustertest.NewT(tb)
	w.Record(0)
	w.Seed(seed)
	for _, id := range []string{"east", "west"} {
		opts := clustertest.ClusterOptions{Store: store.Options{Host: host}}
		if changed != nil {
			opts.Store.Changed = func(_ context.Context, e store.WatchEvent) { changed(id, e) }
		}
		w.AddCluster(id, &opts)
	}
	w.Link("both", "east", "west", "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups)
	w.Link("copies", "east", "west", "link.mode", "DESTINATION", "cluster.link.prefix", "copy.")
	return w.World
}

func BenchmarkWalk(b *testing.B) {
	for name, opts := range map[string]*clustertest.WalkOptions{"calm": {Calm: true, Keep: true}, "cruel": nil} {
		b.Run(name, func(b *testing.B) {
			w := fleet(b, 1, nil)
			b.ReportAllocs()
			b.ResetTimer()
			if err := w.Walk(b.Context(), b.N, opts); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "steps/s")
		})
	}
}

// TestSameSeed: the same seed makes the same happen, to the byte.
func TestSameSeed(t *testing.T) {
	page := func(seed uint64) string {
		w := fleet(t, seed, nil)
		w.Record(2000)
		if err := w.Walk(t.Context(), 3000, nil); err != nil {
			t.Fatal(err)
		}
		return w.Trace().HTML()
	}
	if first := page(1); first != page(1) || first == page(2) {
		t.Error("a seed makes something else the second time, or another one the same")
	}
}

// Everything that can happen happens on a long walk, but for what the options leave out.
func TestWalkDoesEverything(t *testing.T) {
	always := []string{
		"create topic", "produce 1", "produce 2", "produce 3", "set retention.ms=3", "commit offsets", string(link.OpGetLink), string(link.OpGetMirror), string(link.OpCreateMirror),
		string(link.OpAlterConfigs), string(link.Promote), string(link.TruncateAndRestore), "restart",
	}
	cruel := []string{"cut", "cut one way", "heal", "refuse credentials", "accept credentials", "crash"}
	losing := []string{"delete topic", "recreate topic", "set partitions", string(link.OpDeleteLink), string(link.OpCreateLink)}
	for name, row := range map[string]struct {
		opts          *clustertest.WalkOptions
		happen, never []string
	}{
		"all":  {nil, slices.Concat(always, cruel, losing), nil},
		"calm": {&clustertest.WalkOptions{Calm: true}, slices.Concat(always, losing), cruel},
		"keep": {&clustertest.WalkOptions{Keep: true}, slices.Concat(always, cruel), losing},
	} {
		t.Run(name, func(t *testing.T) {
			w := fleet(t, 1, nil)
			w.Record(1 << 20)
			if err := w.Walk(t.Context(), 6000, row.opts); err != nil {
				t.Fatal(err)
			}
			happened := map[string]bool{}
			for _, a := range w.Trace().Actions {
				happened[a.What] = true
			}
			has := func(what string) bool {
				for got := range happened {
					if got == what || strings.HasPrefix(got, what+" ") || strings.HasPrefix(got, what+"=") {
						return true
					}
				}
				return false
			}
			for _, what := range row.happen {
				if !has(what) {
					t.Errorf("no %s", what)
				}
			}
			for _, what := range row.never {
				if has(what) {
					t.Errorf("%s", what)
				}
			}
		})
	}
}

func TestMostLongWalksReachAVerb(t *testing.T) {
	accepted := clustertest.Match{When: func(a clustertest.Action) bool {
		_, isVerb := link.Operation(a.What).Verb()
		return isVerb && a.Error == ""
	}}
	for _, mode := range []string{"BIDIRECTIONAL", "DESTINATION", "SOURCE"} {
		walks, reached := testsize.Of(20, 100), 0
		for seed := range walks {
			w := clustertest.NewT(withoutLog{t}, "east", "west")
			w.Seed(uint64(seed))
			w.Link("dr", "east", "west", "link.mode", mode)
			w.Walk(1000, nil)
			if len(w.Trace().Select(accepted)) > 0 {
				reached++
			}
		}
		t.Logf("%s: %d of %d walks have an accepted verb", mode, reached, walks)
		if reached < walks*8/10 {
			t.Errorf("%s: want at least 80 %%", mode)
		}
	}
}

// withoutLog keeps a failure from printing the trace of each world.
type withoutLog struct{ *testing.T }

func (withoutLog) Logf(string, ...any) {}

func TestWalkWithoutVerbs(t *testing.T) {
	w := mirrored(t)
	w.Walk(500, &clustertest.WalkOptions{Verbs: []link.Verb{}})
	for _, a := range w.Trace().Actions {
		if _, isVerb := link.Operation(a.What).Verb(); isVerb {
			t.Errorf("the walk has requested %s", a.What)
		}
	}
}
