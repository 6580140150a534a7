package clustertest_test

import (
	"os"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// A world goes on from a snapshot as the original does, to the byte, also in another program.
func TestSnapshot(t *testing.T) {
	for seed := range testsize.Of[uint64](4, 12) {
		host := []string{"", "h"}[seed%2]
		w := hostedFleet(t, seed, host, nil)
		must(t, w.Walk(t.Context(), 400, nil))
		must(t, w.Mend(t.Context()))
		_, err := w.Settle(t.Context()) // no request is under way any more
		must(t, err)
		must(t, w.Cut("east", "west"))
		must(t, w.Walk(t.Context(), 40, &clustertest.WalkOptions{Calm: true}))
		saved, err := w.Snapshot(t.Context())
		must(t, err)
		goOn := func(w *clustertest.World) string {
			t.Helper()
			w.Record(100_000)
			must(t, w.Walk(t.Context(), 400, nil))
			must(t, w.Mend(t.Context()))
			_, err := w.Settle(t.Context())
			must(t, err)
			must(t, w.Check(t.Context()))
			return w.Trace().Text()
		}
		first := goOn(w)
		must(t, w.Restore(t.Context(), saved))
		if again := goOn(w); again != first {
			t.Fatalf("seed %d: after a restore the world goes on in another way:\n%s", seed, difference(first, again))
		}
		other := hostedFleet(t, seed+1, host, nil)
		must(t, other.Restore(t.Context(), saved))
		if again := goOn(other); again != first {
			t.Fatalf("seed %d: another world goes on in another way:\n%s", seed, difference(first, again))
		}
	}
}

func difference(a, b string) string {
	x, y := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			return strings.Join(x[max(0, i-5):i+1], "\n") + "\n--- instead:\n" + y[i]
		}
	}
	return "one is longer"
}

// A malformed snapshot, and one that a world can't hold, change nothing.
func TestMalformedSnapshots(t *testing.T) {
	w := mirrored(t)
	good := w.Snapshot()
	for _, row := range []struct{ old, new, want string }{
		{`{`, ``, "invalid character"},
		{`"Format":1`, `"Format":9`, "its format is 9"},
		{`"west":{`, `"south":{`, `no cluster "south"`},
		{`"Partitions":[`, `"Partitions":[],"x":[`, "malformed"},
		{`"Offset":0`, `"Offset":77`, "malformed"},
		{`"Random":"`, `"Random":"AAAA`, "invalid"},
	} {
		bad := strings.Replace(string(good), row.old, row.new, 1)
		if err := w.World.Restore(t.Context(), []byte(bad)); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: %v, want %s", row.new, err, row.want)
		}
	}
	if after := w.Snapshot(); string(after) != string(good) {
		t.Error("the world has changed")
	}
}

// A snapshot of the first format opens, whatever is added to later ones.
func TestFirstSnapshot(t *testing.T) {
	saved, err := os.ReadFile("testdata/snapshot-1.json")
	must(t, err)
	w := clustertest.NewT(t, "east", "west")
	w.Restore(saved)
	w.Produce("east", "orders", 4)
	w.Settle()
	w.Eventually("west", "orders", link.MirrorActive)
	if got := w.EndOffsets("west", "orders"); len(got) != 2 || got[0]+got[1] != 14 || !w.Prefix("east", "orders", "west", "orders") {
		t.Errorf("the mirror has the ends %v", got)
	}
	if got := w.Offsets("west", "app", "orders"); len(got) != 2 || got[0] != 3 {
		t.Errorf("a consumer group has read %v", got)
	}
}

func FuzzRestore(f *testing.F) {
	for _, file := range []string{"testdata/snapshot-1.json", "testdata/snapshot-2.json"} {
		good, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(string(good))
	}
	f.Fuzz(func(t *testing.T, text string) {
		w := clustertest.New()
		for _, id := range []string{"east", "west"} {
			if _, err := w.AddCluster(id, nil); err != nil {
				t.Fatal(err)
			}
		}
		if w.Restore(t.Context(), []byte(text)) == nil {
			_, _ = w.Settle(t.Context())
		}
	})
}
