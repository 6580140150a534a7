package store_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// secretTopic opens a cluster on b, and creates link L with mirror topic T, which has an unknown
// config.
func secretTopic(t *testing.T, b kv.Backend, keys store.Keyring) *store.Cluster {
	t.Helper()
	c := withAgreeable(t, b, keys)
	if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	configs := []link.Config{link.NewConfig(skip, "Zq-secret"), link.NewConfig("retention.ms", "7")}
	m, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T", Configs: configs}, nil)
	if err != nil || revealed(m.Configs, skip) != "Zq-secret" {
		t.Fatal(m, err)
	}
	return c
}

func withAgreeable(t testing.TB, b kv.Backend, keys store.Keyring) *store.Cluster {
	t.Helper()
	opts := &store.Options{Dialer: dialer{agreeable()}}
	if keys != nil {
		opts.Keyring = keys
	}
	c, err := store.New("a", b, opts)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// hasSecretTopic checks that the host gets the configs, in each way, and that they don't print.
func hasSecretTopic(t *testing.T, c *store.Cluster, want string) {
	t.Helper()
	m, err := c.GetMirror(t.Context(), "L", "T")
	if err != nil {
		t.Fatal(err)
	}
	page, err := c.ListMirrors(t.Context(), store.MirrorQuery{})
	if err != nil || len(page.Mirrors) != 1 {
		t.Fatal(page, err)
	}
	for _, m := range []store.Mirror{m, page.Mirrors[0]} {
		if revealed(m.Configs, skip) != want || revealed(m.Configs, "retention.ms") != "7" {
			t.Errorf("the host gets %q", revealed(m.Configs, skip))
		}
		if text := fmt.Sprintf("%v %+v %#v", m, m, m); strings.Contains(text, "Zq-secret") {
			t.Errorf("printed: %s", text)
		}
	}
}

// An unknown config of a topic may be a secret: beside a keyring no record has it unencrypted.
func TestUnknownTopicConfigsAreSealed(t *testing.T) {
	b, keys := memstore.New(nil), newRing("one")
	c := secretTopic(t, b, keys)
	for _, e := range []fsm.Event{fsm.EventSourceFailed, fsm.EventDeleteTopic} { // also in notes and indexes
		hasSecretTopic(t, c, "Zq-secret")
		if _, err := seam.Of(c).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: e, Error: link.MirrorSourceTopicMayBeDeleted}, nil); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(bytesOf(t, b), "Zq-secret") {
			t.Errorf("after %s the secret is in the backend", e)
		}
	}
}

// What was stored before there was a keyring, or under another key, is sealed by Reseal, and by
// the next change of the topic.
func TestUnknownTopicConfigsAreResealed(t *testing.T) {
	b, keys := memstore.New(nil), newRing("one")
	secretTopic(t, b, nil)
	for _, id := range []string{"one", "two"} {
		keys.rotate(id)
		c := withAgreeable(t, b, keys)
		hasSecretTopic(t, c, "Zq-secret")
		for _, want := range []int{1, 0} {
			if n, err := c.Reseal(t.Context(), nil); n != want || err != nil {
				t.Errorf("resealed %d links, want %d: %v", n, want, err)
			}
		}
		keys = newRing(id) // the others are lost
		hasSecretTopic(t, withAgreeable(t, b, keys), "Zq-secret")
	}
	if text := recordsOf(t, b); strings.Contains(text, "Zq-secret") {
		t.Errorf("the secret is in %s", text)
	}
	b = memstore.New(nil)
	secretTopic(t, b, nil)
	missing(t, withAgreeable(t, b, keys), "T")
	if text := recordsOf(t, b); strings.Contains(text, "Zq-secret") {
		t.Errorf("the secret is in %s", text)
	}
}

func recordsOf(t *testing.T, b kv.Backend) string {
	t.Helper()
	page, err := b.Scan(t.Context(), kv.Range{Limit: 1000})
	if err != nil {
		t.Fatal(err)
	}
	var all bytes.Buffer
	for _, rec := range page.Records {
		fmt.Fprintf(&all, "%s: %s\n", rec.Key, rec.Value)
	}
	return all.String()
}

// A config that its key does not open is null, the topic works, and the config stays stored.
func TestForeignTopicConfigIsNull(t *testing.T) {
	b, keys := memstore.New(nil), newRing("one")
	c := secretTopic(t, b, keys)
	rec, err := b.Get(t.Context(), "c/a/m/"+idOfL(t, c)+"/T")
	if err != nil {
		t.Fatal(err)
	}
	sealed := bytes.Index(rec.Value, []byte("\xff\xfe2"))
	damaged := bytes.Clone(rec.Value)
	damaged[sealed+10] ^= 1
	for _, value := range [][]byte{damaged, rec.Value} {
		if _, err := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: rec.Key, Value: value}}}); err != nil {
			t.Fatal(err)
		}
		want := "Zq-secret"
		if &value[0] == &damaged[0] {
			want = ""
		}
		hasSecretTopic(t, c, want)
		missing(t, c, "T")
		if now, err := b.Get(t.Context(), rec.Key); err != nil || !bytes.Contains(now.Value, value[sealed:sealed+30]) {
			t.Errorf("the config was lost: %q, %v", now.Value, err)
		}
	}
}

func idOfL(t *testing.T, c *store.Cluster) string {
	t.Helper()
	l, err := c.GetLink(t.Context(), "L")
	if err != nil {
		t.Fatal(err)
	}
	return l.ID.String()
}

// Exports leave an unknown config of a topic out, or have it sealed.
func TestExportHidesUnknownTopicConfigs(t *testing.T) {
	keys := newRing("one")
	c := secretTopic(t, memstore.New(nil), keys)
	for want, export := range map[string]string{"": export(t, c, nil), "Zq-secret": export(t, c, &store.ExportOptions{Sealed: true})} {
		if strings.Contains(export, "Zq-secret") {
			t.Errorf("the export is\n%s", export)
		}
		b := memstore.New(nil)
		again := withAgreeable(t, b, keys)
		if err := again.Import(t.Context(), strings.NewReader(export)); err != nil {
			t.Fatal(err)
		}
		hasSecretTopic(t, again, want)
		if strings.Contains(bytesOf(t, b), "Zq-secret") {
			t.Error("the imported secret is in the backend")
		}
	}
}

// Names are shown, so a value in one is rejected, and the answer does not repeat it.
func TestValueInNameOfConfig(t *testing.T) {
	c, _ := standalone(t, store.Options{}, agreeable())
	const name = "sasl.jaas.config=Zq-secret"
	_, create := c.CreateLink(t.Context(), "L", fromB(name, ""), nil)
	if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
		t.Fatal(err)
	}
	_, alter := c.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig(name, "")), nil)
	_, mirror := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T", Configs: []link.Config{link.NewConfig(name, "")}}, nil)
	for what, err := range map[string]error{"create": create, "alter": alter, "mirror": mirror} {
		if err == nil || strings.Contains(err.Error(), "Zq-secret") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// Names with a value that a released version stored are hidden wherever they are shown, and can
// be removed as they are shown and as they were set.
func TestStoredValueInNameOfConfig(t *testing.T) {
	const was, shown = "sasl.jaas.config=Zq-secret", "sasl.jaas.config=[redacted]"
	keys := newRing("one")
	first := secretTopic(t, memstore.New(nil), nil)
	if _, err := first.AlterLinkConfigs(t.Context(), "L", link.NewAlterConfigsRequest(link.SetConfig("acl.sync.ms", "6000"), link.SetConfig(skip, "x")), nil); err != nil {
		t.Fatal(err)
	}
	old := export(t, first, nil)
	for _, key := range []string{"acl.sync.ms", "retention.ms"} { // the version did so, too
		old = strings.Replace(old, `"`+key+`"`, `"`+was+`"`, 1)
	}
	for _, name := range []string{was, shown} {
		for _, ring := range []store.Keyring{nil, keys} {
			b := memstore.New(nil)
			c := withAgreeable(t, b, ring)
			if err := c.Import(t.Context(), strings.NewReader(old)); err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			for _, call := range []store.Call{
				{Operation: link.OpListConfigs, Link: "L"},
				{Operation: link.OpGetConfig, Link: "L", Config: shown},
				{Operation: link.OpGetConfig, Link: "L", Config: was},
				{Operation: link.OpListMirrors, Link: "L"},
			} {
				reply := c.Do(t.Context(), call)
				fmt.Fprintf(&out, "%s %v\n", reply.Body, reply.Err)
			}
			l, err := c.GetLink(t.Context(), "L")
			m, err2 := c.GetMirror(t.Context(), "L", "T")
			fmt.Fprintf(&out, "%+v %+v %v %v\n%s", l, m, err, err2, export(t, c, nil))
			sealed := export(t, c, &store.ExportOptions{Sealed: true})
			if text := out.String() + sealed; strings.Contains(text, "Zq-secret") || strings.Count(text, shown) < 6 {
				t.Errorf("shown:\n%s", text)
			}
			if err := withAgreeable(t, memstore.New(nil), ring).Import(t.Context(), strings.NewReader(sealed)); err != nil {
				t.Errorf("its export: %v", err)
			}
			if ring != nil { // the secrets are sealed again for the shown name, which needs their key
				keyless, err := store.New("a", b, &store.Options{Keyring: newRing("two"), StartWithoutKeys: true})
				matches(t, err, nil)
				matches(t, keyless.Export(t.Context(), &out, &store.ExportOptions{Sealed: true}), store.ErrSealed)
			}
			reply := c.Do(t.Context(), store.Call{Operation: link.OpResetConfig, Link: "L", Config: name})
			l, err = c.GetLink(t.Context(), "L")
			if reply.Err != nil || err != nil || strings.Contains(fmt.Sprint(l), "jaas") {
				t.Errorf("removed %q: %v, %v, %v", name, reply.Err, err, l.Configs)
			}
		}
	}
}
