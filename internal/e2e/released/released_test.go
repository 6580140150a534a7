package released

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// versions returns the directories of the fixtures, which are named after commits.
func versions(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("*/expected.json")
	if err != nil || len(files) < 2 {
		t.Fatal(files, err)
	}
	for i := range files {
		files[i] = filepath.Dir(files[i])
	}
	return files
}

func readJSON(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	must(t, json.Unmarshal(text, into))
}

func readExpected(t *testing.T, version string) *expected {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(version, "expected.json"))
	if err != nil {
		t.Fatal(err)
	}
	want := &expected{dir: version}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	if err := dec.Decode(want); err != nil {
		t.Fatal(err)
	}
	return want
}

// Every stored state answers as the program that stored it did, and comes to the same end.
func TestReleasedStores(t *testing.T) {
	for _, version := range versions(t) {
		checkStores(t, version)
	}
}

func checkStores(t *testing.T, version string) {
	for file, keys := range map[string]store.Keyring{"clear.db": nil, "sealed.db": ring{"k2"}} {
		t.Run(filepath.Base(version)+"/"+file, func(t *testing.T) {
			want := readExpected(t, version)
			load := func() kv.Backend { return openFile(t, filepath.Join(version, file)) }
			check(t, want, keys, true, load)
			checkTaskShares(t, want, keys, load)
		})
	}
}

// openFile opens a copy of a fixture.
func openFile(t *testing.T, file string) kv.Backend {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "store.db")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	b, err := boltstore.Open(file, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	return b
}

// So do the exports, on another backend.
func TestReleasedExports(t *testing.T) {
	for _, version := range versions(t) {
		checkExports(t, version)
	}
}

func checkExports(t *testing.T, version string) {
	for file, keys := range map[string]store.Keyring{"export.json": nil, "export-sealed.json": ring{"k2"}} {
		t.Run(filepath.Base(version)+"/"+file, func(t *testing.T) {
			want := readExpected(t, version)
			check(t, want, keys, keys != nil, func() kv.Backend {
				b := memstore.New(nil)
				importExports(t, opened(t, b, want, keys), version, file)
				return b
			})
		})
	}
}

// importExports imports each cluster's export of a fixture.
func importExports(t *testing.T, hs *hosts, version, file string) {
	t.Helper()
	for id, c := range hs.clusters {
		doc, err := os.ReadFile(filepath.Join(version, id, file))
		must(t, err)
		must(t, c.Import(t.Context(), bytes.NewReader(doc)))
	}
}

// check compares the clusters on a backend with the answers of the program that stored them.
func check(t *testing.T, want *expected, keys store.Keyring, secrets bool, load func() kv.Backend) {
	ctx := t.Context()
	b := load()
	hs := opened(t, b, want, keys)
	checkProgress(t, want, hs)
	checkLosses(t, want, hs)
	for id, c := range hs.clusters {
		if damaged, err := c.Damaged(ctx); len(damaged) > 0 || err != nil {
			t.Errorf("%s: damaged: %v, %v", id, damaged, err)
		}
		got, err := ask(ctx, c)
		if err != nil {
			t.Fatal(err)
		}
		tick, err := seam.Of(c).Tick(ctx, hs.now)
		if err != nil {
			t.Fatal(err)
		}
		got.Deadline = tick.Next
		now := *want.Clusters[id]
		now.Secrets, now.Finished, now.TaskShares = nil, nil, nil
		if !slices.ContainsFunc(now.Mirrors, func(m mirrorAnswer) bool { return m.TopicID != "" }) { // not recorded up to 0f34ed4
			for i := range got.Mirrors {
				got.Mirrors[i].TopicID = ""
			}
		}
		if diff := cmp.Diff(lines(now), lines(got)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", id, diff)
		}
	}
	got, err := hs.finished(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for id := range hs.clusters {
		if diff := cmp.Diff(want.Clusters[id].Finished, got[id]); diff != "" {
			t.Errorf("%s: at the end (-want +got):\n%s", id, diff)
		}
	}
	repeatRestores(t, want, hs)
	resumeHeldLink(t, want, hs)
	resumeKeptLink(t, want, hs)
	use(t, hs)
	takeWaysOut(t, want, keys, load)

	// The secrets are there, also after they were sealed anew, which then needs no old key.
	b = load()
	for range 2 {
		hs = opened(t, b, want, keys)
		got, err := hs.secrets(ctx)
		if err != nil {
			t.Fatal(err)
		}
		for id, c := range hs.clusters {
			all := want.Clusters[id].Secrets
			if !secrets {
				checkNull(t, hs.dialled[id], all)
				all = map[string]map[string]string{}
			}
			if diff := cmp.Diff(all, got[id]); diff != "" {
				t.Errorf("%s: secrets (-want +got):\n%s", id, diff)
			}
			if _, err := c.Reseal(ctx, &store.ResealOptions{TakeClear: true}); err != nil {
				t.Error(err)
			}
		}
		if keys != nil {
			keys = only{ring{"k2"}}
		}
	}
}

// checkNull checks that a Dialer got null in place of each secret.
func checkNull(t *testing.T, dialled map[string]store.Link, secrets map[string]map[string]string) {
	t.Helper()
	for name, configs := range secrets {
		for key := range configs {
			if !slices.ContainsFunc(dialled[name].Configs, func(c link.Config) bool { return spelled(c.Name) == key && c.Null }) {
				t.Errorf("link %s: the Dialer got no null for %s", name, key)
			}
		}
	}
}

// only is a keyring that has lost all keys but the current one.
type only struct{ ring }

func (o only) Key(ctx context.Context, id string) ([]byte, error) {
	if id != o.current {
		return nil, os.ErrNotExist
	}
	return o.ring.Key(ctx, id)
}

func opened(t *testing.T, b kv.Backend, want *expected, keys store.Keyring) *hosts {
	t.Helper()
	hs, err := open(b, want.Now, store.Options{Keyring: keys})
	if err != nil {
		t.Fatal(err)
	}
	return hs
}

// use creates and deletes links and mirror topics, also those of the link whose deletion had
// been interrupted.
func use(t *testing.T, hs *hosts) {
	t.Helper()
	ctx, c := t.Context(), hs.clusters["east"]
	for _, name := range []string{"halfdeleted", "new"} {
		req := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
		if _, err := c.CreateLink(ctx, name, req, nil); err != nil {
			t.Errorf("create %s: %v", name, err)
			continue
		}
		page, err := c.ListMirrors(ctx, store.MirrorQuery{Link: name})
		if err != nil || len(page.Mirrors) > 0 {
			t.Errorf("%s has %d mirror topics, %v", name, len(page.Mirrors), err)
		}
		for _, topic := range []string{name + "-0", name + "-1"} {
			if _, err := c.CreateMirror(ctx, name, &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
				t.Errorf("mirror %s: %v", topic, err)
			}
		}
	}
	links, err := c.ListLinks(ctx, store.PageQuery{Limit: 1000})
	if err != nil || !slices.ContainsFunc(links.Links, func(l store.Link) bool { return l.Name == "halfdeleted" }) {
		t.Error(links, err)
	}
	for i := range links.Links {
		if err := c.DeleteLink(ctx, links.Links[i].Name, &store.DeleteLinkOptions{Force: true}); err != nil {
			t.Error(err)
		}
	}
	if page, err := c.ListMirrors(ctx, store.MirrorQuery{}); err != nil || len(page.Mirrors) > 0 {
		t.Errorf("%d mirror topics are left, %v", len(page.Mirrors), err)
	}
}
