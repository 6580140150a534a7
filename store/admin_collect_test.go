package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// commits counts the transactions of a backend, and fails from the one with the number last on.
type commits struct {
	kv.Backend
	n, last int
}

func (b *commits) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if b.n++; b.last > 0 && b.n >= b.last {
		return 0, errors.New("no power")
	}
	return b.Backend.Commit(ctx, t)
}

// Opening takes few transactions, however many mirror topics an interrupted deletion has left.
// They have no effect, and ticks delete them bit by bit.
func TestOpeningAfterInterruptedDeletion(t *testing.T) {
	for name, req := range map[string]*link.CreateRequest{"destination": fromB(), "bidirectional": bidirectional("b")} {
		t.Run(name, func(t *testing.T) {
			const topics = 3000
			b := &commits{Backend: memstore.New(nil)}
			opts := &store.Options{Dialer: dialer{agreeable{}}}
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
			b.last = b.n + 2 // the link is deleted, and none of its mirrors
			if err := c.DeleteLink(t.Context(), "L", &store.DeleteLinkOptions{Force: true}); err != nil {
				t.Fatal(err)
			}
			b.n, b.last = 0, 0
			if c, err = store.New("a", b, opts); err != nil || b.n > 50 {
				t.Fatalf("opening takes %d transactions, %v", b.n, err)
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
				if _, err := c.Tick(t.Context(), time.Time{}); err != nil {
					t.Fatal(err)
				}
			}
			if n := left(); n != 1 { // the topic of M
				t.Errorf("%d records are left at the end", n)
			}
		})
	}
}
