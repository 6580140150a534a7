package store_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// forbid refuses what it holds: an operation, or an operation and a topic.
type forbid map[string]bool

func (f forbid) Authorize(_ context.Context, a store.Action) error {
	if a.Actor != clustertest.Actor && (f[string(a.Operation)] || f[string(a.Operation)+" "+a.Topic]) {
		return errors.New("policy 17 says no")
	}
	return nil
}

func TestAlterPartialSuccess(t *testing.T) {
	w := newWorld(t, &clustertest.ClusterOptions{Store: store.Options{Authorizer: forbid{"promote denied": true}}})
	w.link(w.a, "L", fromB())
	for _, topic := range []string{"live", "stopped", "denied", "other"} {
		w.mirror(w.a, "L", topic)
	}
	w.link(w.a, "M", fromB())
	w.mirror(w.a, "M", "elsewhere")
	_, err := w.a.AlterMirror(t.Context(), "L", "stopped", link.Failover, nil)
	w.must(err)
	w.settle()
	w.must(w.sim.CreateTopic("a", "plain", 1))
	results, err := alterMirrors(t.Context(), w.a, "L", link.Promote, link.AlterMirrorsRequest{
		Names: []string{"stopped", "live", "none", "plain", "live", "denied", "a/b", "elsewhere"},
	})
	w.must(err)
	want := []struct {
		topic string
		code  int
		text  string
	}{
		{"stopped", 400, "Topic 'stopped' has already stopped its mirror from 'L'"},
		{"live", 0, ""},
		{"none", 404, "none"},
		{"plain", 404, "plain"},
		{"denied", 401, "Not authorized"},
		{"a/b", 40002, "Topic name is invalid: 'a/b' contains '/'"},
		{"elsewhere", 404, "'elsewhere' is not a mirror topic of the cluster link"},
	}
	if len(results) != len(want) {
		t.Fatalf("got %d results, want %d", len(results), len(want))
	}
	for i, r := range results {
		row := want[i]
		if r.MirrorTopicName != row.topic || r.ErrorCode != row.code || !strings.Contains(r.ErrorMessage, row.text) {
			t.Errorf("got %q %d %q, want %q %d %q", r.MirrorTopicName, r.ErrorCode, r.ErrorMessage, row.topic, row.code, row.text)
		}
	}
	for topic, want := range map[string]error{
		"stopped": fsm.ErrRejected, "none": fsm.ErrRejected, "plain": fsm.ErrRejected,
		"denied": store.ErrUnauthorized, "a/b": store.ErrInvalidRequest, "elsewhere": store.ErrMirrorNotFound,
	} {
		_, err := w.a.AlterMirror(t.Context(), "L", topic, link.Promote, nil)
		matches(t, err, want)
	}
	for topic, want := range map[string]link.MirrorStatus{
		"live": link.MirrorPendingStopped, "stopped": link.MirrorStopped, "denied": link.MirrorActive, "other": link.MirrorActive,
	} {
		m, err := w.a.GetMirror(t.Context(), "L", topic)
		w.must(err)
		if m.Status != want {
			t.Errorf("%s is %s, want %s", topic, m.Status, want)
		}
	}
}

func TestAlterRequests(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB())
	for _, topic := range []string{"orders.eu", "orders.us", "payments", "my.orders.eu"} {
		w.mirror(w.a, "L", topic)
	}
	for name, row := range map[string]struct {
		link    string
		verb    link.Verb
		request link.AlterMirrorsRequest
		err     error
		want    []string
	}{
		"neither":        {"L", link.Pause, link.AlterMirrorsRequest{}, store.ErrInvalidRequest, nil},
		"both":           {"L", link.Pause, link.AlterMirrorsRequest{Names: []string{"payments"}, Pattern: ".*"}, store.ErrInvalidRequest, nil},
		"bad pattern":    {"L", link.Pause, link.AlterMirrorsRequest{Pattern: "("}, store.ErrInvalidRequest, nil},
		"unknown verb":   {"L", "explode", link.AlterMirrorsRequest{Pattern: ".*"}, store.ErrInvalidRequest, nil},
		"no link":        {"M", link.Pause, link.AlterMirrorsRequest{Pattern: ".*"}, store.ErrLinkNotFound, nil},
		"whole names":    {"L", link.Pause, link.AlterMirrorsRequest{Pattern: `orders\..*|nothing`}, nil, []string{"orders.eu", "orders.us"}},
		"nothing found":  {"L", link.Pause, link.AlterMirrorsRequest{Pattern: "x"}, nil, nil},
		"names in order": {"L", link.Pause, link.AlterMirrorsRequest{Names: []string{"payments", "orders.eu", "payments"}}, nil, []string{"payments", "orders.eu"}},
	} {
		t.Run(name, func(t *testing.T) {
			results, err := alterMirrors(t.Context(), w.a, row.link, row.verb, row.request, link.ParamValidateOnly)
			if row.err != nil {
				matches(t, err, row.err)
				return
			}
			var got []string
			for _, r := range results {
				got = append(got, r.MirrorTopicName)
				if r.Failed() {
					t.Errorf("%s: %s", r.MirrorTopicName, r.ErrorMessage)
				}
			}
			if err != nil || !slices.Equal(got, row.want) {
				t.Errorf("got %q, %v, want %q", got, err, row.want)
			}
		})
	}
	page, err := w.a.ListMirrors(t.Context(), store.MirrorQuery{Status: link.MirrorActive})
	w.must(err)
	if len(page.Mirrors) != 4 {
		t.Errorf("validate_only left %d of 4 mirrors ACTIVE", len(page.Mirrors))
	}
}

func TestAlterIfRevision(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB())
	m := w.mirror(w.a, "L", "T")
	alter := func(verb link.Verb, o store.WriteOptions) (store.MirrorResult, error) {
		return w.a.AlterMirror(t.Context(), "L", "T", verb, &o)
	}
	if would, err := alter(link.Pause, store.WriteOptions{IfRevision: m.Revision, ValidateOnly: true}); err != nil || would.Status != link.MirrorPaused || would.Revision != 0 {
		t.Fatalf("got %+v, %v", would, err)
	}
	paused, err := alter(link.Pause, store.WriteOptions{IfRevision: m.Revision})
	if err != nil || paused.Revision <= m.Revision {
		t.Fatalf("got %+v, %v", paused, err)
	}
	_, err = alter(link.Resume, store.WriteOptions{IfRevision: m.Revision})
	matches(t, err, kv.ErrConflict)
	if _, err := alter(link.Resume, store.WriteOptions{IfRevision: paused.Revision}); err != nil {
		t.Error(err)
	}
}

func TestRefusedVerbWritesNothing(t *testing.T) {
	w := newWorld(t, nil)
	c, b := standalone(t, store.Options{}, w.b)
	w.must(w.sim.CreateTopic("b", "T", 1))
	if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
		t.Fatal(err)
	}
	before := dump(t, b)
	for _, verb := range []link.Verb{link.ReverseAndStart, link.ReverseAndPause, link.TruncateAndRestore} {
		if _, err := c.AlterMirror(t.Context(), "L", "T", verb, nil); !errors.Is(err, fsm.ErrRejected) {
			t.Errorf("%s on a one-way link: %v", verb, err)
		}
	}
	if _, err := c.AlterMirror(t.Context(), "L", "T", link.Resume, nil); err != nil { // a no-op
		t.Error(err)
	}
	if after := dump(t, b); !mapsEqual(before, after) {
		t.Errorf("records changed from %v to %v", before, after)
	}
}

func mapsEqual(a, b map[string]kv.Revision) bool {
	if len(a) != len(b) {
		return false
	}
	for k, v := range a {
		if b[k] != v {
			return false
		}
	}
	return true
}

func TestAuthorizer(t *testing.T) {
	w := newWorld(t, nil)
	w.must(w.sim.CreateTopic("b", "T", 1))
	for _, op := range []link.Operation{
		link.OpCreateLink, link.OpGetLink, link.OpListLinks, link.OpDeleteLink, link.OpAlterConfigs,
		link.OpCreateMirror, link.OpGetMirror, link.OpListMirrors,
	} {
		denied := forbid{}
		c, _ := standalone(t, store.Options{Authorizer: denied}, w.b)
		if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
			t.Fatal(err)
		}
		denied[string(op)] = true
		ctx := store.WithActor(t.Context(), "eve")
		var err error
		switch op {
		case link.OpCreateLink:
			_, err = c.CreateLink(ctx, "M", fromB(), nil)
		case link.OpGetLink:
			_, err = c.GetLink(ctx, "L")
		case link.OpListLinks:
			_, err = c.ListLinks(ctx, store.PageQuery{})
		case link.OpDeleteLink:
			err = c.DeleteLink(ctx, "L", nil)
		case link.OpAlterConfigs:
			_, err = c.AlterLinkConfigs(ctx, "L", pausing(true), nil)
		case link.OpCreateMirror:
			_, err = c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
		case link.OpGetMirror:
			_, err = c.GetMirror(ctx, "L", "T")
		case link.OpListMirrors:
			_, err = c.ListMirrors(ctx, store.MirrorQuery{})
		}
		matches(t, err, store.ErrUnauthorized)
		if r := refusal(t, err); r.Status != 401 || strings.Contains(err.Error(), "policy 17") {
			t.Errorf("%s: %v", op, err)
		}
	}
}
