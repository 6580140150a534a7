package store_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// breaking is a writer that fails after some bytes.
type breaking struct{ left int }

var errBroken = errors.New("broken")

func (b *breaking) Write(p []byte) (int, error) {
	if b.left -= len(p); b.left < 0 {
		return 0, errBroken
	}
	return len(p), nil
}

// longest is the length of the longest part that was written.
type longest int

func (l *longest) Write(p []byte) (int, error) {
	*l = max(*l, longest(len(p)))
	return len(p), nil
}

type writerFunc func(p []byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestAFailedWriteEndsTheListOfRemnants(t *testing.T) {
	var listings store.Listings
	for i := range 200 { // more than one write has
		listings.Links = append(listings.Links, link.LinkData{ClusterLinkID: link.ID{1, byte(i)}.String(), LinkState: link.LinkUnmanagedSource})
	}
	c, _ := standalone(t, store.Options{})
	matches(t, second(c.ImportListings(t.Context(), &listings)), nil)

	writes := 0
	failsOnce := writerFunc(func(p []byte) (int, error) {
		writes++
		if writes == 1 {
			return 0, errBroken
		}
		return len(p), nil
	})
	wantErrorIs(t, c.Do(t.Context(), store.Call{Operation: link.OpListLinks, To: failsOnce}).Err, errBroken)
}

func TestListsAreWrittenInParts(t *testing.T) {
	w := newWorld(t, nil)
	ctx := t.Context()
	w.link(w.a, "L", fromB())
	for i := range 300 {
		w.mirror(w.a, "L", fmt.Sprintf("topic-%03d", i))
	}
	mirrors := func(ctx context.Context, name string, to io.Writer) store.Reply {
		return w.a.Do(ctx, store.Call{Operation: link.OpListMirrors, Link: name, To: to})
	}
	var b bytes.Buffer
	if reply := mirrors(ctx, "L", &b); reply.Status != 200 || reply.Err != nil || len(reply.Body) != 0 {
		t.Errorf("got %+v", reply)
	}
	var list link.List[link.MirrorData]
	w.must(list.UnmarshalJSON(b.Bytes()))
	if len(list.Data) != 300 || list.Data[299].MirrorTopicName != "topic-299" {
		t.Errorf("%d mirrors", len(list.Data))
	}
	if whole := mirrors(ctx, "L", nil); !bytes.Equal(whole.Body, b.Bytes()) {
		t.Errorf("in one piece it is %s", whole.Body)
	}
	if reply := mirrors(ctx, "", &breaking{20 << 10}); !errors.Is(reply.Err, errBroken) || reply.Status != 0 || reply.Body != nil {
		t.Errorf("a writer that breaks gives %+v", reply)
	}
	var parts longest
	w.must(mirrors(ctx, "L", &parts).Err)
	if parts > 20<<10 {
		t.Errorf("%d bytes are held back to be written at once", parts)
	}
	writes := 0
	w.must(mirrors(ctx, "L", writerFunc(func(p []byte) (int, error) {
		writes++
		return len(p), nil
	})).Err)
	if most := len(list.AppendJSON(nil))/(16<<10) + 1; writes > most {
		t.Errorf("%d writes, want %d at most", writes, most)
	}
	// A host must know whether it can still answer: after the first byte there is no
	// status, and before it there is one.
	for after, status := range []int{408, 0} {
		stopped, stop := context.WithCancel(ctx)
		writes := 0
		out := writerFunc(func(p []byte) (int, error) {
			writes++
			stop()
			return len(p), nil
		})
		if after == 0 {
			stop()
		}
		reply := mirrors(stopped, "", out)
		if !errors.Is(reply.Err, context.Canceled) || reply.Status != status || writes != after {
			t.Errorf("after %d writes of %d: %+v", writes, after, reply)
		}
	}
	d, err := linkData(ctx, w.a, "L")
	w.must(err)
	if len(d.TopicNames) != 300 {
		t.Errorf("%d topic names", len(d.TopicNames))
	}
	b.Reset()
	if reply := mirrors(ctx, "none", &b); !errors.Is(reply.Err, store.ErrLinkNotFound) || reply.Status != 404 || b.Len() > 0 {
		t.Errorf("no link gives %+v and %q", reply, b.String())
	}
}

// Names are escaped in addresses as clients escape them.
func TestSelfIsEscaped(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "ünder way?", fromB())
	d, err := linkData(t.Context(), w.a, "ünder way?")
	w.must(err)
	if !strings.HasSuffix(d.Metadata.Self, "/clusters/a/links/%C3%BCnder%20way%3F") {
		t.Errorf("self is %s", d.Metadata.Self)
	}
}

func TestGettingALinkAllocatesNothingForEachTopic(t *testing.T) {
	const topics = 1000
	c, _ := standalone(t, store.Options{}, agreeable())
	if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	for i := range topics {
		if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: fmt.Sprint("topic-", i)}, nil); err != nil {
			t.Fatal(err)
		}
	}

	var body []byte
	allocations := testing.AllocsPerRun(3, func() { body = c.Do(t.Context(), store.Call{Operation: link.OpGetLink, Link: "L"}).Body })
	if n := strings.Count(string(body), `"topic-`); n != topics {
		t.Errorf("the link names %d topics, want %d", n, topics)
	}
	if allocations > topics/5 {
		t.Errorf("getting a link with %d topics makes %.0f allocations", topics, allocations)
	}
}
