package store_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Opening takes few transactions, however many mirror topics an interrupted deletion has left.
// They have no effect, and ticks delete them bit by bit.
func TestOpeningAfterInterruptedDeletion(t *testing.T) {
	for name, req := range map[string]*link.CreateRequest{"destination": fromB(), "bidirectional": bidirectional("b")} {
		t.Run(name, func(t *testing.T) {
			const topics = 3000
			b := faultkv.New(memstore.New(nil))
			opts := &store.Options{Dialer: dialer{agreeable()}}
			c, err := store.New("a", b, opts)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := c.CreateLink(t.Context(), "L", req, skipRemote()); err != nil {
				t.Fatal(err)
			}
			for i := range topics {
				if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("T", i)}, nil); err != nil {
					t.Fatal(err)
				}
			}
			b.Once(faultkv.Commit, "", func() { b.Fail(faultkv.Commit, errDown) }) // the link is deleted, and none of its mirrors
			if err := c.DeleteLink(t.Context(), "L", &store.DeleteLinkOptions{Force: true}); err != nil {
				t.Fatal(err)
			}
			b.Fail(faultkv.Commit, nil)
			b.ResetCounts()
			if c, err = store.New("a", b, opts); err != nil || b.Count(faultkv.Commit) > 50 {
				t.Fatalf("opening takes %d transactions, %v", b.Count(faultkv.Commit), err)
			}
			if _, err := c.CreateLink(t.Context(), "M", fromB(), skipRemote()); err != nil {
				t.Fatal(err)
			}
			if _, err := c.CreateMirror(t.Context(), "M", &link.CreateMirrorRequest{SourceTopicName: "T2999"}, nil); err != nil {
				t.Error(err)
			}
			left := func() (n int) {
				for key := range dump(t, b) {
					if strings.HasPrefix(key, "c/a/d/") || strings.HasPrefix(key, "c/a/o/") {
						n++
					}
				}
				return n
			}
			if n := left(); n < topics/2 {
				t.Errorf("%d records are left after opening", n)
			}
			for range 10 {
				if _, err := seam.Of(c).Tick(t.Context(), time.Time{}); err != nil {
					t.Fatal(err)
				}
			}
			if n := left(); n != 1 { // the topic of M
				t.Errorf("%d records are left at the end", n)
			}
		})
	}
}
