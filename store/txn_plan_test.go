package store

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// clusterWithMaxOps returns a cluster with batches of up to three writes, whose backend accepts maxOps entries.
func clusterWithMaxOps(t *testing.T, maxOps int) *Cluster {
	t.Helper()
	b := faultkv.NewBatchGetter(memstore.New(nil))
	b.SetMaxOps(maxOps)
	c, err := New("a", b, &Options{MaxBatch: 3})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Each letter is a key. A request has room for four.
func TestPlacesOfSharedReads(t *testing.T) {
	for name, c := range map[string]struct {
		reads []string
		want  [][]int
	}{
		"a common first key is read once": {[]string{"ab", "ac"}, [][]int{{0, 1}, {0, 2}}},
		"each read keeps its order":       {[]string{"ab", "ba"}, [][]int{{0, 1}, {1, 2}}},
		"a read that does not fit waits":  {[]string{"ab", "cde"}, [][]int{{0, 1}}},
		"a long read is sent alone":       {[]string{"abcde", "a"}, [][]int{{0, 1, 2, 3, 4}}},
	} {
		t.Run(name, func(t *testing.T) {
			var waiting []*ticket[*sharedRead]
			for _, keys := range c.reads {
				waiting = append(waiting, &ticket[*sharedRead]{item: &sharedRead{keys: strings.Split(keys, "")}})
			}
			chosen, _ := clusterWithMaxOps(t, 4).reads.plan(waiting, nil)

			var places [][]int
			for _, call := range chosen {
				places = append(places, call.item.places)
			}
			wantSame(t, "places", places, c.want)
		})
	}
}

// A write needs an entry for its operation and one for its note. A counter needs two.
func TestWritesThatShareABatch(t *testing.T) {
	type writes = []*mirrorWrite
	put := func(key string, size int, counter string) *mirrorWrite {
		return &mirrorWrite{txn: kv.Txn{Ops: []kv.Op{{Key: key, Value: make([]byte, size)}}}, note: []byte("note"), count: counterStep{key: counter}}
	}
	a, b, ax, bx, cy := put("a", 0, ""), put("b", 0, ""), put("a", 0, "xx"), put("b", 0, "xx"), put("c", 0, "y")
	deleteA := &mirrorWrite{txn: kv.Txn{Ops: []kv.Op{{Key: "a", Delete: true}}}}
	const room = kv.MaxTxnBytes - 96 // 14 bytes for each write, and 68 for the counter

	for name, c := range map[string]struct {
		maxOps           int
		running, waiting writes
		want             []int
	}{
		"up to MaxBatch":               {99, nil, writes{a, b, put("c", 0, ""), put("d", 0, "")}, []int{0, 1, 2}},
		"the last entry":               {6, nil, writes{ax, bx}, []int{0, 1}},
		"one entry too many":           {5, nil, writes{ax, bx}, []int{0}},
		"no room for a second counter": {7, nil, writes{ax, cy}, []int{0}},
		"the last byte":                {99, nil, writes{ax, put("b", room, "xx")}, []int{0, 1}},
		"one byte too many":            {99, nil, writes{ax, put("b", room+1, "xx")}, []int{0}},
		"the same value of a key":      {99, nil, writes{a, put("a", 0, "")}, []int{0, 1}},
		"another value of a key":       {99, nil, writes{a, put("a", 1, "")}, []int{0}},
		"the deletion of a key":        {99, nil, writes{a, deleteA}, []int{0}},
		"a write that must be alone":   {99, nil, writes{a, {alone: true}}, []int{0}},
		"counter by counter":           {99, nil, writes{ax, cy, bx}, []int{0, 2, 1}},
		"a counter that is in use":     {99, writes{ax}, writes{bx, cy}, []int{1}},
		"no counter is never in use":   {99, writes{a}, writes{b}, []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			var waiting []*ticket[*mirrorWrite]
			for _, w := range c.waiting {
				waiting = append(waiting, &ticket[*mirrorWrite]{item: w})
			}
			chosen, _ := clusterWithMaxOps(t, c.maxOps).planBatch(waiting, c.running)

			var got []int
			for _, call := range chosen {
				got = append(got, slices.Index(waiting, call))
			}
			wantSame(t, "chosen", got, c.want)
		})
	}
}
