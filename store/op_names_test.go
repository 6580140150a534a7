package store_test

import (
	"context"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// strict is a backend that takes no key longer than promised, not even to read it.
type strict struct{ kv.Backend }

func (b strict) Get(ctx context.Context, key string) (kv.Record, error) {
	if err := kv.CheckKey(key); err != nil {
		return kv.Record{}, err
	}
	return b.Backend.Get(ctx, key)
}

// A name that is too long for a key is that of nothing, whoever asks.
func TestLongNamesNameNothing(t *testing.T) {
	ctx, long := t.Context(), strings.Repeat("x", 2*kv.MaxKeyBytes)
	c, err := store.New("a", strict{memstore.New(nil)}, &store.Options{Dialer: dialer{agreeable{}}})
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
	_, err = c.SourceMissing(ctx, "L", long, nil)
	matches(t, err, store.ErrMirrorNotFound)
	if topic, err := c.PeerTopic(ctx, created.Link.ID, long); err != nil || topic.Status != fsm.Regular {
		t.Errorf("to a peer it is %+v, %v", topic, err)
	}
}

// What is said of a name that no topic can have is said of the whole name.
func TestNameWithSlash(t *testing.T) {
	c, _ := standalone(t, store.Options{Topics: sameInfo{}})
	if _, err := c.CreateLink(t.Context(), "L", fromB(), skipRemote()); err != nil {
		t.Fatal(err)
	}
	_, err := c.Report(t.Context(), "L", "no/topic", fsm.MirrorEvent{Name: fsm.EventDeleteTopic}, nil)
	if r := refusal(t, err); !strings.Contains(r.Message, "'no/topic'") {
		t.Errorf("got %s", r.Message)
	}
}

// contested is a backend on which somebody else is always faster.
type contested struct{ kv.Backend }

func (contested) Commit(context.Context, kv.Txn) (kv.Revision, error) { return 0, kv.ErrConflict }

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
	if c, err = store.New("a", contested{b}, nil); err != nil {
		t.Fatal(err)
	}
	_, err = c.AlterLinkConfigs(t.Context(), "L", pausing(true), nil)
	matches(t, err, kv.ErrConflict)
	_, err = c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000")), nil)
	matches(t, err, kv.ErrConflict)
}
