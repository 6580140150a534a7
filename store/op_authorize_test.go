package store_test

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// guard refuses everything while it is closed, and keeps what it was asked.
type guard struct {
	closed bool
	asked  []store.Action
}

func (g *guard) Authorize(_ context.Context, a store.Action) error {
	g.asked = append(g.asked, a)
	if g.closed {
		return errors.New("policy 17")
	}
	return nil
}

// Every operation of the API, in its typed form and in the API's, is asked about
// first, says what it is, and does nothing where it is refused.
func TestEveryOperationIsAuthorized(t *testing.T) {
	ctx := store.WithActor(t.Context(), "eve")
	g, b := &guard{}, memstore.New(nil)
	reads := faultkv.New(b)
	c, err := store.New("a", reads, &store.Options{Authorizer: g, Dialer: dialer{agreeable()}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateLink(ctx, "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
		t.Fatal(err)
	}
	g.closed = true
	before := dump(t, b)
	type call struct {
		op          link.Operation
		link, topic string
		do          func(name string) error
	}
	calls := []call{
		{link.OpCreateLink, "L", "", func(n string) error { _, err := c.CreateLink(ctx, n, fromB(), nil); return err }},
		{link.OpListLinks, "", "", func(string) error { _, err := c.ListLinks(ctx, store.PageQuery{}); return err }},
		{link.OpGetLink, "L", "", func(n string) error { _, err := c.GetLink(ctx, n); return err }},
		{link.OpGetLink, "L", "", func(n string) error { _, err := c.CategoryCounts(ctx, n); return err }},
		{link.OpDeleteLink, "L", "", func(n string) error { return c.DeleteLink(ctx, n, nil) }},
		{link.OpAlterConfigs, "L", "", func(n string) error {
			_, err := c.AlterLinkConfigs(ctx, n, link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000")), nil)
			return err
		}},
		{link.OpListMirrors, "L", "", func(n string) error { _, err := c.ListMirrors(ctx, store.MirrorQuery{Link: n}); return err }},
		{link.OpCreateMirror, "L", "U", func(n string) error {
			_, err := c.CreateMirror(ctx, n, &link.CreateMirrorRequest{SourceTopicName: "U"}, nil)
			return err
		}},
		{link.OpGetMirror, "L", "T", func(n string) error { _, err := c.GetMirror(ctx, n, "T"); return err }},
	}
	for _, r := range link.Routes() {
		tt := call{op: r.Operation}
		for name, is := range map[string]*string{"{link_name}": &tt.link, "{mirror_topic_name}": &tt.topic} {
			if strings.Contains(r.Path, name) {
				*is = map[string]string{"{link_name}": "L", "{mirror_topic_name}": "T"}[name]
			}
		}
		body := `{"value":"6000","source_topic_name":"U","mirror_topic_name_pattern":".*"}`
		switch r.Operation {
		case link.OpCreateLink:
			tt.link, body = "L", fromBBody
		case link.OpCreateMirror:
			tt.topic = "U"
		}
		tt.do = func(name string) error {
			if tt.link == "" { // the path has none
				name = ""
			}
			return c.Do(ctx, store.Call{
				Operation: r.Operation, Link: name, Topic: "T", Config: "acl.sync.ms", Body: []byte(body),
				Query: map[string][]string{link.ParamLinkName: {name}},
			}).Err
		}
		calls = append(calls, tt)
	}
	for _, verb := range link.Verbs() {
		one := func(n string) error { _, err := c.AlterMirror(ctx, n, "T", verb, nil); return err }
		none := func(n string) error {
			_, err := alterMirrors(ctx, c, n, verb, link.AlterMirrorsRequest{Pattern: "nothing"})
			return err
		}
		wrong := func(n string) error {
			_, err := alterMirrors(ctx, c, n, verb, link.AlterMirrorsRequest{})
			return err
		}
		calls = append(calls, call{link.Operation(verb), "L", "", one}, call{link.Operation(verb), "L", "", none}, call{link.Operation(verb), "L", "", wrong})
	}
	for _, tt := range calls {
		g.asked = nil
		reads.ResetCounts()
		err := tt.do("L")
		matches(t, err, store.ErrUnauthorized)
		want := store.Action{Operation: tt.op, Link: tt.link, Topic: tt.topic, Actor: "eve"}
		if len(g.asked) != 1 || g.asked[0] != want {
			t.Errorf("asked %+v, want %+v", g.asked, want)
		}
		// It does not learn which links there are.
		if other := tt.do("none"); other == nil || other.Error() != err.Error() {
			t.Errorf("%+v: %v of a link that exists, %v of none", tt.op, err, other)
		}
		if n := reads.Count(faultkv.Requests); n != 0 {
			t.Errorf("%+v read %d times before it was refused", tt.op, n)
		}
	}
	if after := dump(t, b); !maps.Equal(before, after) {
		t.Errorf("what was refused changed %v to %v", before, after)
	}
}

// A pattern finds what the caller may change, and does not tell of the rest.
func TestPatternHidesWhatIsRefused(t *testing.T) {
	w := newWorld(t, &clustertest.ClusterOptions{Store: store.Options{Authorizer: forbid{"pause secret": true}}})
	w.link(w.a, "L", fromB())
	w.mirror(w.a, "L", "open")
	w.mirror(w.a, "L", "secret")
	results, err := alterMirrors(t.Context(), w.a, "L", link.Pause, link.AlterMirrorsRequest{Pattern: ".*"})
	w.must(err)
	if len(results) != 1 || results[0].MirrorTopicName != "open" || results[0].Failed() {
		t.Errorf("got %+v, want the topic open alone", results)
	}
}

// A list of all links is asked about in the same way however all are named.
func TestAllLinksAreAskedAboutAlike(t *testing.T) {
	g := &guard{closed: true}
	c, _ := standalone(t, store.Options{Authorizer: g})
	for _, name := range []string{"", "-"} {
		_, err := c.ListMirrors(t.Context(), store.MirrorQuery{Link: name})
		matches(t, err, store.ErrUnauthorized)
		matches(t, c.Do(t.Context(), store.Call{Operation: link.OpListMirrors, Link: name}).Err, store.ErrUnauthorized)
	}
	for _, a := range g.asked {
		if a != (store.Action{Operation: link.OpListMirrors}) {
			t.Errorf("asked %+v", a)
		}
	}
}
