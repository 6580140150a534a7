package servertest

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// TestLines: a call that was written down is read as the same call.
func TestLines(t *testing.T) {
	o := (*Options)(nil).withDefaults()
	m := right(t)
	rapid.Check(t, func(t *rapid.T) {
		d := newDrawer(drawSeed(t), &o, false)
		d.model = m
		call := d.call()
		call.Topic += rapid.SampledFrom([]string{"", "/ü?%", " &"}).Draw(t, "end")
		if rapid.Bool().Draw(t, "no JSON") {
			call.Body = []byte(`{"x`)
		}
		want := written(&call)
		for l, err := range trace.Read(strings.NewReader(want)) {
			if err != nil || written(&l.Call) != want || string(l.Call.Body) != string(call.Body) || l.Call.Operation != call.Operation {
				t.Fatalf("%s is read as %+v, %v", want, l, err)
			}
		}
	})
}

// recorded is a right system whose calls are written down.
type recorded struct {
	*model
	do trace.Do
}

func (r *recorded) Do(ctx context.Context, call store.Call) store.Reply { return r.do(ctx, call) }

// TestTraces: what right systems did can be, whatever was asked of them.
func TestTraces(t *testing.T) {
	testsize.Checks(t, 10)
	testsize.Soak(t, 300)
	o := (*Options)(nil).withDefaults()
	m := right(t)
	rapid.Check(t, func(t *rapid.T) {
		var text bytes.Buffer
		d := newDrawer(drawSeed(t), &o, false)
		if err := play(t.Context(), &recorded{m, trace.Record(&text, m.Do)}, &o, d.sequence(d.opening, length/2)); err != nil {
			t.Fatal(err)
		}
		if err := trace.Check(bytes.NewReader(text.Bytes())); err != nil {
			t.Fatalf("%v\n%s", err, text.String())
		}
	})
}

func FuzzReplay(f *testing.F) {
	f.Add(`{"method":"GET","path":"/clusters/east/links/L/mirrors?mirror_status=ACTIVE"}`)
	f.Add(`{"method":"POST","path":"/kafka/v3/clusters/east/links?link_name=L","body":{"remote_cluster_id":"west"}}`)
	f.Add(`{"method":"POST","path":"/clusters/%zz/topics","body":"{"}`)
	f.Fuzz(func(t *testing.T, text string) {
		_ = trace.Check(strings.NewReader(text))
		var d *Difference
		if err := Replay(t.Context(), right(t), strings.NewReader(text), nil); errors.As(err, &d) {
			t.Errorf("the model differs from itself: %v", err)
		}
	})
}

// unreachable is a server that is not there.
type unreachable struct {
	*model
	client *Client
}

func (u unreachable) Do(ctx context.Context, call store.Call) store.Reply {
	return u.client.Do(ctx, call)
}

// TestNoAnswer: a system that does not answer is not called wrong.
func TestNoAnswer(t *testing.T) {
	err := Replay(t.Context(), unreachable{right(t), &Client{Base: "http://127.0.0.1:1"}}, strings.NewReader(`{"method":"GET","path":"/clusters/east/links"}`), nil)
	if d := (*Difference)(nil); err == nil || errors.As(err, &d) {
		t.Errorf("it is told %v", err)
	}
}

func TestReplayOfNothing(t *testing.T) {
	if err := Replay(t.Context(), right(t), strings.NewReader(""), nil); err == nil || !strings.Contains(err.Error(), "nothing was checked") {
		t.Error(err)
	}
}

func TestReplayNeedsACallToAKnownCluster(t *testing.T) {
	const unknown = `{"method":"POST","path":"/clusters/lkc-west/links?link_name=dr","status":204,"body":{}}`
	err := Replay(t.Context(), right(t), strings.NewReader(unknown), nil)
	if err == nil || !strings.Contains(err.Error(), "nothing was checked") {
		t.Errorf("with other ids, Replay returns %v, want that nothing was checked", err)
	}

	const known = `{"method":"GET","path":"/clusters/west/links"}`
	if err := Replay(t.Context(), right(t), strings.NewReader(unknown+known), nil); err != nil {
		t.Errorf("with one known id, Replay returns %v", err)
	}
}
