package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/kv/kvtest"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// full is a cluster with something of everything.
func full(t testing.TB, keys store.Keyring) *store.Cluster {
	t.Helper()
	w := newWorld(t, nil)
	b := memstore.New(nil)
	c, err := store.New("a", b, &store.Options{Dialer: dialer{w.b}, Keyring: keys})
	w.must(err)
	w.link(c, "L", fromB(skip, "hidden"))
	w.link(c, "P", fromB("cluster.link.prefix", "p.", "cluster.link.paused", "true"))
	for i, verb := range append([]link.Verb{"", ""}, link.Verbs()...) {
		topic := fmt.Sprint("T", i)
		w.must(w.sim.CreateTopic("b", topic, 2))
		name := []string{"L", "P"}[i%2]
		created, err := c.CreateMirror(t.Context(), name, &link.CreateMirrorRequest{SourceTopicName: topic, Configs: []link.Config{link.NewConfig("retention.ms", "1")}}, nil)
		w.must(err)
		if verb != "" {
			_, _ = c.AlterMirror(t.Context(), name, created.Mirror.Topic, verb, nil)
		} else {
			_, err = seam.Of(c).SourceMissing(t.Context(), name, created.Mirror.Topic, nil)
			w.must(err)
		}
	}
	_, err = seam.Of(c).Report(t.Context(), "L", "T2", fsm.MirrorEvent{
		Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced, Offsets: []int64{1, 2},
	}, nil)
	w.must(err)
	for i := range 200 { // more than a transaction takes
		topic := fmt.Sprint("U", i)
		w.must(w.sim.CreateTopic("b", topic, 1))
		_, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
		w.must(err)
	}
	return c
}

func export(t testing.TB, c *store.Cluster, opts *store.ExportOptions) string {
	t.Helper()
	var doc bytes.Buffer
	if err := c.Export(t.Context(), &doc, opts); err != nil {
		t.Fatal(err)
	}
	return doc.String()
}

// A world that is longer than a transaction may be comes back in several, as few as
// take it.
func TestImportLong(t *testing.T) {
	c, _ := standalone(t, store.Options{})
	for i := range 5 {
		req := fromB("ssl.cipher.suites", strings.Repeat("c", kv.MaxTxnBytes/3+i))
		if _, err := c.CreateLink(t.Context(), fmt.Sprint("L", i), req, skipRemote()); err != nil {
			t.Fatal(err)
		}
	}
	doc := export(t, c, nil)
	b := faultkv.NewBatchGetter(memstore.New(nil))
	again, err := store.New("a", b, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := again.Import(t.Context(), strings.NewReader(doc)); err != nil {
		t.Fatal(err)
	}
	if export(t, again, nil) != doc {
		t.Error("another world comes back")
	}
	if b.Count(faultkv.Commit) != 1+3 { // the sign that it is under way, and two links at a time
		t.Errorf("it takes %d transactions", b.Count(faultkv.Commit))
	}
}

func TestExportAndImport(t *testing.T) {
	c := full(t, newRing("one"))
	for _, sealed := range []bool{false, true} {
		doc := export(t, c, &store.ExportOptions{Sealed: sealed})
		if strings.Contains(doc, "hidden") || !sealed && strings.Contains(doc, `"sealed"`) {
			t.Error("the document holds a secret")
		}
		b := memstore.New(nil)
		d, seen, err := spy(t, b, newRing("one"), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := d.Import(t.Context(), strings.NewReader(doc)); err != nil {
			t.Fatal(err)
		}
		if again := export(t, d, &store.ExportOptions{Sealed: sealed}); sealed && again != doc {
			t.Errorf("%s\nbecame\n%s", doc, again)
		}
		_, _ = d.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "new"}, nil)
		if got := revealed(*seen, skip); (got == "hidden") != sealed {
			t.Errorf("sealed %v: the dialer got %q", sealed, got)
		}
		for _, status := range link.MirrorStatuses() { // through the indexes, too
			q := store.MirrorQuery{Status: status, Limit: 1000}
			got, err1 := d.ListMirrors(t.Context(), q)
			want, err2 := c.ListMirrors(t.Context(), q)
			if err := errors.Join(err1, err2); err != nil || len(got.Mirrors) != len(want.Mirrors) {
				t.Errorf("%s: %d mirrors, want %d: %v", status, len(got.Mirrors), len(want.Mirrors), err)
			}
		}
		indexHolds(t, b, d)
		if err := d.Import(t.Context(), strings.NewReader(doc)); !errors.Is(err, store.ErrLinkExists) {
			t.Errorf("a second import gives %v", err)
		}
		for _, err := range d.Watch(t.Context(), 0) {
			if !errors.Is(err, kv.ErrCompacted) {
				t.Errorf("a watch gives %v", err)
			}
		}
		tick(t, d, d2030, 1)
		if m, err := d.GetMirror(t.Context(), "L", "T0"); err != nil || m.Status != link.MirrorFailed {
			t.Errorf("the deadline was lost: %+v, %v", m, err)
		}
	}
}

// What is wrong is refused, says why, and changes nothing.
func TestImportRefuses(t *testing.T) {
	doc := export(t, full(t, nil), nil)
	for name, tc := range map[string]struct{ old, new, text string }{
		"version":         {`"version":1`, `"version":2`, "version 2"},
		"format":          {`clusterlink-export`, `other`, "not an export"},
		"cluster":         {`"cluster_id":"a"`, `"cluster_id":"z"`, "from cluster z"},
		"member":          {`"mode"`, `"node"`, "member is unknown"},
		"twice a member":  {`"name":"L"`, `"name":"L","name":"M"`, "not JSON"},
		"type":            {`"partitions":2`, `"partitions":"2"`, " of /mirrors/"},
		"begun":           {doc, "{", "(byte 1)."},
		"end":             {"]\n}\n", "]\n", "not JSON"},
		"more":            {"]\n}\n", "]\n}\n{}", "text after"},
		"twice a link":    {`"name":"P"`, `"name":"L"`, "is listed twice"},
		"link name":       {`"name":"P"`, `"name":"a/b"`, "invalid name"},
		"no such link":    {`"link":"P"`, `"link":"Q"`, "not in the document"},
		"topic":           {`"topic":"U1","source":"U1"`, `"topic":"U2","source":"U2"`, "is listed twice"},
		"name of a topic": {`"topic":"U1"`, `"topic":"V1"`, "must have the name"},
		"status":          {`"status":"ACTIVE"`, `"status":"LINK_PAUSED"`, "invalid state"},
		"health":          {`"health":"HEALTHY"`, `"health":""`, "invalid state"},
		"mode":            {`"mode":"DESTINATION"`, `"mode":"UP"`, "unknown mode"},
		"self":            {`"remote_cluster_id":"b"`, `"remote_cluster_id":"a"`, "link to self"},
		"twice a prefix":  {`"connection_mode":"OUTBOUND"`, `"connection_mode":"OUTBOUND","prefix":"p."`, "shares its prefix"},
		"prefix":          {`"prefix":"p."`, `"prefix":"p/"`, "invalid prefix"},
		"failures":        {`"health":"HEALTHY"`, `"health":"HEALTHY","failures":-1`, "bad number"},
		"stood still":     {`"health":"HEALTHY"`, `"health":"HEALTHY","frozen_for_ms":-1`, "invalid state"},
		"stands still":    {`"health":"HEALTHY"`, `"health":"HEALTHY","frozen_at_ms":1`, "invalid state"},
		"does not":        {`"frozen_at_ms"`, `"frozen_for_ms"`, "invalid state"},
		"large link":      {`"value":null`, `"value":"` + strings.Repeat("v", kv.MaxTxnBytes/2) + `"`, "too large"},
		"large state":     {`"health":"HEALTHY"`, `"health":"HEALTHY","error":"` + strings.Repeat("E", kv.MaxTxnBytes/2) + `"`, "too large"},
		"large mirror":    {`"value":"1"`, `"value":"` + strings.Repeat("v", kv.MaxTxnBytes/4) + `"`, "too large"},
		"large offsets":   {`"stop_offsets":[1`, `"stop_offsets":[` + strings.Repeat("999999999999,", 1<<17) + `1`, "too large"},
		"no deadline":     {`"partitions":1`, `"partitions":1,"missing_ms":5`, "bad number"},
		"nothing missing": {`"partitions":1`, `"partitions":1,"due_ms":5`, "bad number"},
		"missing":         {`"partitions":1`, `"partitions":1,"missing_ms":-5`, "bad number"},
		"due":             {`"partitions":1`, `"partitions":1,"due_ms":-5`, "bad number"},
		"partitions":      {`"partitions":1`, `"partitions":-1`, "bad number"},
		"long status":     {`"status":"ACTIVE"`, `"status":"` + strings.Repeat("A", 65) + `"`, "invalid state"},
		"not sealed":      {`"value":null`, `"sealed":"eA==","value":null`, "not sealed"},
		"no keyring":      {`"value":null`, `"sealed":"//4yA29uZQ==","value":null`, "keyring"},
	} {
		b := memstore.New(nil)
		c, _, err := spy(t, b, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		wrong := strings.Replace(doc, tc.old, tc.new, 1)
		if wrong == doc {
			t.Fatalf("%s: the document holds no %s", name, tc.old)
		}
		err = c.Import(t.Context(), strings.NewReader(wrong))
		if err == nil || !strings.Contains(err.Error(), tc.text) {
			t.Errorf("%s: got %v, want %q", name, err, tc.text)
		}
		if left := dump(t, b); len(left) > 0 {
			t.Errorf("%s: left %v", name, left)
		}
	}
}

// A document that can't be read to its end is not imported, and the reader's own
// error is told.
func TestImportReaderFails(t *testing.T) {
	doc := export(t, full(t, nil), nil)
	for _, n := range []int{0, 1, len(doc) / 2, len(doc) - 1, len(doc)} {
		c, b := standalone(t, store.Options{})
		r := io.MultiReader(strings.NewReader(doc[:n]), iotest.ErrReader(errNoKey))
		if err := c.Import(t.Context(), r); !errors.Is(err, errNoKey) || len(dump(t, b)) > 0 {
			t.Errorf("after %d bytes: %v", n, err)
		}
	}
}

// Of two imports at once one is refused.
func TestImportTwiceAtOnce(t *testing.T) {
	doc := export(t, full(t, nil), nil)
	b := faultkv.New(memstore.New(nil))
	c, err := store.New("a", b, nil)
	if err != nil {
		t.Fatal(err)
	}
	b.Once(faultkv.Scan, "c/a/u/", func() {
		if _, err := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "c/a/g"}}}); err != nil { // it has begun
			t.Error(err)
		}
	})
	if err := c.Import(t.Context(), strings.NewReader(doc)); !errors.Is(err, store.ErrInvalidRequest) || !strings.Contains(err.Error(), "under way") {
		t.Errorf("the second gives %v", err)
	}
	if left := dump(t, b); len(left) != 1 {
		t.Errorf("it left %v", left)
	}
}

// Whatever write fails, before or after its effect, nothing is left, at the
// latest when the cluster is opened again.
func TestImportIsWhole(t *testing.T) {
	doc := export(t, full(t, nil), nil)
	for _, after := range []bool{false, true} {
		for n := 1; ; n++ {
			b := memstore.New(nil)
			faulty := kvtest.Faulty(b, func(call kvtest.Call) kvtest.Fault {
				if call.Method == "Commit" && call.N >= n { // a crash: nothing works from here on
					return kvtest.Fault{Err: kvtest.ErrInjected, After: after && call.N == n}
				}
				return kvtest.Fault{}
			})
			c, _, err := spy(t, faulty, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			err = c.Import(t.Context(), strings.NewReader(doc))
			if err == nil {
				break
			}
			c, _, err = spy(t, b, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			left := dump(t, b)
			maps.DeleteFunc(left, func(key string, _ kv.Revision) bool { return key == "c/a/n" || key == "c/a/w" })
			page, err := c.ListMirrors(t.Context(), store.MirrorQuery{Limit: 1000})
			if whole := after && len(page.Mirrors) == 209; err != nil || !whole && len(left) > 0 {
				t.Fatalf("fault at commit %d: left %d records: %v", n, len(left), err)
			}
		}
	}
}

// Users have such bytes, so never change them.
func TestTheTimeOfTheLastDeletionKeepsItsBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wantReleased := func(b kv.Backend, want string) {
			t.Helper()
			rec, err := b.Get(t.Context(), "c/a/e")
			wantErrorIs(t, err, nil)
			wantValue(t, "the stored time", string(rec.Value), want)
		}
		createAndDelete := func(c *store.Cluster) {
			_, err := c.CreateLink(t.Context(), "L", link.NewCreateRequest("bootstrap.servers", "b:9092"), &store.CreateLinkOptions{SkipRemote: true})
			wantErrorIs(t, errors.Join(err, c.DeleteLink(t.Context(), "L", nil)), nil)
		}

		c, b := standalone(t, store.Options{})
		before := export(t, c, nil)
		createAndDelete(c)
		wantReleased(b, "946684800000")
		after := export(t, c, nil)
		wantValue(t, "the export", after, strings.Replace(before, "\n}", ",\n\"released_ms\": 946684800000\n}", 1))

		// An import replaces the time of the store's own deletions.
		for doc, want := range map[string]string{before: "", after: "946684800000"} {
			time.Sleep(time.Hour)
			c, b := standalone(t, store.Options{})
			createAndDelete(c)
			wantErrorIs(t, c.Import(t.Context(), strings.NewReader(doc)), nil)
			wantReleased(b, want)
		}
	})
}

// What is left of a deleted SOURCE half goes with the rest.
func TestExportRemnants(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	inbound := link.NewCreateRequest("link.mode", "DESTINATION", "connection.mode", "INBOUND")
	inbound.SourceClusterID = "a"
	w.link(w.b, "L", inbound)
	source := link.NewCreateRequest("bootstrap.servers", "b.example.com:9092", "link.mode", "SOURCE")
	source.DestinationClusterID = "b"
	l := w.link(w.a, "L", source)
	w.must(w.a.DeleteLink(ctx, "L", nil))
	doc := export(t, w.a, nil)
	c, _ := standalone(t, store.Options{})
	w.must(c.Import(ctx, strings.NewReader(doc)))
	if ids, err := c.Remnants(ctx); err != nil || len(ids) != 1 || ids[0] != l.ID {
		t.Errorf("the remnants are %v, %v", ids, err)
	}
	if again := export(t, c, nil); again != doc {
		t.Errorf("%s became %s", doc, again)
	}
	for _, wrong := range []string{
		strings.Replace(doc, l.ID.String(), "AAAAAAAAAAAAAAAAAAAAAA", 1),
		strings.Replace(doc, `["`+l.ID.String(), `["`+l.ID.String()+`","`+l.ID.String(), 1),
		strings.Replace(doc, "remnants", "rests", 1),
	} {
		c, b := standalone(t, store.Options{})
		if err := c.Import(ctx, strings.NewReader(wrong)); !errors.Is(err, store.ErrInvalidRequest) || len(dump(t, b)) > 0 {
			t.Errorf("%s gives %v", wrong, err)
		}
	}
}

// A remnant goes when its id is that of a link again, whatever the half is then,
// and one that comes to be during an export is not told beside its link: a
// document in which both were could not be imported.
func TestExportRemnantOfALink(t *testing.T) {
	ctx := t.Context()
	source := link.NewCreateRequest("bootstrap.servers", "b.example.com:9092", "link.mode", "SOURCE")
	source.DestinationClusterID = "b"
	skip := &store.CreateLinkOptions{SkipRemote: true}
	for name, again := range map[string]bool{"made anew": true, "during an export": false} {
		t.Run(name, func(t *testing.T) {
			disk := memstore.New(nil)
			somebody, err := store.New("a", disk, nil)
			if err != nil {
				t.Fatal(err)
			}
			r := faultkv.New(disk)
			c, err := store.New("a", r, nil)
			if err != nil {
				t.Fatal(err)
			}
			created, err := c.CreateLink(ctx, "L", source, skip)
			if err != nil {
				t.Fatal(err)
			}
			remove := func() {
				if err := somebody.DeleteLink(ctx, "L", nil); err != nil {
					t.Error(err)
				}
			}
			if again {
				remove()
				other := bidirectional("b")
				other.ClusterLinkID = created.Link.ID.String()
				if _, err := c.CreateLink(ctx, "M", other, skip); err != nil {
					t.Fatal(err)
				}
				if ids, err := c.Remnants(ctx); err != nil || len(ids) != 0 {
					t.Errorf("the remnants are %v, %v", ids, err)
				}
			} else {
				r.Once(faultkv.Scan, "c/a/u/", remove)
			}
			doc := export(t, c, nil)
			into, _ := standalone(t, store.Options{})
			if err := into.Import(ctx, strings.NewReader(doc)); err != nil {
				t.Errorf("%s: %v", doc, err)
			}
			if page, err := into.ListLinks(ctx, store.PageQuery{}); err != nil || len(page.Links) != 1 || page.Links[0].ID != created.Link.ID {
				t.Errorf("%+v, %v", page, err)
			}
		})
	}
}

func TestImportSaysThatTheClusterHasLinks(t *testing.T) {
	w := pair(t)
	err := w.a.Import(t.Context(), strings.NewReader(export(t, w.a, nil)))
	const want = "Cluster a has cluster links already."
	if !errors.Is(err, store.ErrLinkExists) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
