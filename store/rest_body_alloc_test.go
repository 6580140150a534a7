//go:build !race

// Under the race detector, a sync.Pool drops buffers at random, so a list allocates more.

package store_test

import (
	"io"
	"runtime"
	"strconv"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// bytesOfCall returns the size of the body that a call returns, and how many bytes the call allocates.
func bytesOfCall(t *testing.T, c *store.Cluster, call store.Call) (size, allocated int) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a pool has a buffer for each processor
	reply := c.Do(t.Context(), call)
	wantErrorIs(t, reply.Err, nil)

	const runs = 50
	made, _ := testutil.Memory(func() {
		for range runs {
			c.Do(t.Context(), call)
		}
	})
	return len(reply.Body), int(made / runs)
}

// A list that is sent in parts allocates only what reading its items takes.
func TestAListAllocatesLittleMoreThanItsSize(t *testing.T) {
	for name, row := range map[string]struct {
		operation link.Operation
		mirrors   int
	}{
		"configs":     {link.OpListConfigs, 1},
		"one link":    {link.OpListLinks, 1},
		"10 mirrors":  {link.OpListMirrors, 10},
		"200 mirrors": {link.OpListMirrors, 200},
	} {
		t.Run(name, func(t *testing.T) {
			c := withMirrorT(t, newBackend(), nil)
			for i := range row.mirrors - 1 {
				request := &link.CreateMirrorRequest{SourceTopicName: "T" + strconv.Itoa(i)}
				wantErrorIs(t, second(c.CreateMirror(t.Context(), "L", request, nil)), nil)
			}

			size, whole := bytesOfCall(t, c, store.Call{Operation: row.operation, Link: "L"})
			_, inParts := bytesOfCall(t, c, store.Call{Operation: row.operation, Link: "L", To: io.Discard})
			if most := inParts + size*3/2 + 1<<10; whole > most {
				t.Errorf("an answer of %d bytes allocates %d, and %d in parts; want at most %d", size, whole, inParts, most)
			}
		})
	}
}

func TestAListOfConfigsAllocatesAtMostThreeTimesItsSize(t *testing.T) {
	c := withMirrorT(t, newBackend(), nil)
	if size, allocated := bytesOfCall(t, c, store.Call{Operation: link.OpListConfigs, Link: "L"}); allocated > 3*size {
		t.Errorf("an answer of %d bytes allocates %d", size, allocated)
	}
}
