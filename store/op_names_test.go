package store_test

import (
	"context"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A name that is too long for a key is that of nothing, whoever asks.
func TestLongNamesNameNothing(t *testing.T) {
	ctx, long := t.Context(), strings.Repeat("x", 2*kv.MaxKeyBytes)
	// This backend rejects a key that is too long even in a read.
	strict := faultkv.New(memstore.New(nil))
	strict.Before(faultkv.Get, func(_ context.Context, c faultkv.Call) error { return kv.CheckKey(c.Key) })
	c, err := store.New("a", strict, &store.Options{Dialer: dialer{agreeable()}})
	if err != nil {
		t.Fatal(err)
	}
	created, err := c.CreateLink(ctx, "L", fromB(), nil)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.GetLink(ctx, long)
	matches(t, err, store.ErrLinkNotFound)
	_, err = c.ListMirrors(ctx, store.MirrorQuery{Link: long})
	matches(t, err, store.ErrLinkNotFound)
	_, err = c.GetMirror(ctx, "L", long)
	matches(t, err, store.ErrMirrorNotFound)
	_, err = c.FindMirror(ctx, long)
	matches(t, err, store.ErrMirrorNotFound)
	_, err = seam.Of(c).SourceMissing(ctx, "L", long, nil)
	matches(t, err, store.ErrMirrorNotFound)
	if topic, err := c.PeerTopic(ctx, created.Link.ID, long); err != nil || topic.Status != fsm.Regular {
		t.Errorf("to a peer it is %+v, %v", topic, err)
	}
}

// What is said of a name that no topic can have is said of the whole name.
func TestNameWithSlash(t *testing.T) {
	c, _ := standalone(t, store.Options{Topics: fake.Topics{}})
	if _, err := c.CreateLink(t.Context(), "L", fromB(), skipRemote()); err != nil {
		t.Fatal(err)
	}
	_, err := seam.Of(c).Report(t.Context(), "L", "no/topic", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
	if r := refusal(t, err); !strings.Contains(r.Message, "'no/topic'") {
		t.Errorf("got %s", r.Message)
	}
}

// An operation that always loses against others ends, and so does one whose caller
// has left.
func TestConflictsEnd(t *testing.T) {
	b := memstore.New(nil)
	c, err := store.New("a", b, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateLink(t.Context(), "L", fromB(), skipRemote()); err != nil {
		t.Fatal(err)
	}
	contested := faultkv.New(b)
	contested.Fail(faultkv.Commit, kv.ErrConflict)
	if c, err = store.New("a", contested, nil); err != nil {
		t.Fatal(err)
	}
	_, err = c.AlterLinkConfigs(t.Context(), "L", pausing(true), nil)
	matches(t, err, kv.ErrConflict)
	_, err = c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000")), nil)
	matches(t, err, kv.ErrConflict)
}
