package backendtest_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/backendtest"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

func TestMetamorphic(t *testing.T) {
	testsize.Soak(t, 3000)
	backendtest.Metamorphic(t, map[string]func(tb kvtest.TB) kv.Backend{
		"memstore":           open,
		"memstore of others": shared,
		"short pages":        func(tb kvtest.TB) kv.Backend { return shortPages{open(tb)} },
	})
}

func open(tb kvtest.TB) kv.Backend {
	s := memstore.New(nil)
	tb.Cleanup(func() { s.Close() })
	return s
}

// shared is a backend that another cluster uses, too.
func shared(tb kvtest.TB) kv.Backend {
	s := open(tb)
	for range 3 {
		if _, err := s.Commit(tb.Context(), kv.Txn{Ops: []kv.Op{{Key: "c/z/l/L"}, {Key: "c/a"}}}); err != nil {
			tb.Fatalf("%v", err)
		}
	}
	return s
}

// shortPages is a backend with the shortest pages that the contract allows.
type shortPages struct{ kv.Backend }

func (s shortPages) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	r.Limit = min(r.Limit, 1)
	return s.Backend.Scan(ctx, r)
}

type dialer struct{ peer store.Peer }

func (d dialer) Dial(context.Context, store.Link) (store.Peer, error) { return d.peer, nil }

// The same count keeps a link with a live mirror topic from being deleted.
func TestMirrorTopicsAreCountedOnShortPages(t *testing.T) {
	west, err := store.New("west", open(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	c, err := store.New("east", shortPages{open(t)}, &store.Options{Dialer: dialer{west}})
	if err != nil {
		t.Fatal(err)
	}
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	request.SourceClusterID = "west"
	if _, err := c.CreateLink(t.Context(), "dr", request, nil); err != nil {
		t.Fatal(err)
	}
	const topics = 40
	for i := range topics {
		if _, err := c.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("t", i)}, nil); err != nil {
			t.Fatal(err)
		}
	}

	categories, err := c.CategoryCounts(t.Context(), "dr")
	counted := 0
	for _, category := range categories {
		counted += int(category.Count)
	}
	if counted != topics || err != nil {
		t.Errorf("%d mirror topics are counted, want %d; error %v", counted, topics, err)
	}
}
