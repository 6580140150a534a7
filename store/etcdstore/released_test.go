package etcdstore_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
)

// releasedKeys is the keyring of the fixtures.
type releasedKeys struct{}

func (releasedKeys) Current() string { return "k2" }

func (releasedKeys) Key(_ context.Context, id string) ([]byte, error) {
	key := sha256.Sum256([]byte("released state " + id))
	return key[:], nil
}

// What a released version wrote to etcd, with sealed secrets, opens whole. The files are named
// after its commit.
func TestReleasedRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("it fills a server for each release")
	}
	t.Parallel()
	files, err := filepath.Glob("testdata/released/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			client := newClient(t, startServer(t))
			text, err := os.ReadFile(file)
			records := map[string][]byte{}
			if err == nil {
				err = json.Unmarshal(text, &records)
			}
			if err != nil {
				t.Fatal(err)
			}
			for key, value := range records {
				if _, err := client.Put(t.Context(), key, string(value)); err != nil {
					t.Fatal(err)
				}
			}
			b, err := etcdstore.Open(client, nil)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { b.Close() })
			for id, want := range map[string][2]int{"east": {10, 54}, "west": {3, 12}} {
				c, err := store.New(id, b, &store.Options{Keyring: releasedKeys{}})
				if err != nil {
					t.Fatal(err)
				}
				damaged, err := c.Damaged(t.Context())
				links, err2 := c.ListLinks(t.Context(), store.PageQuery{})
				mirrors, err3 := c.ListMirrors(t.Context(), store.MirrorQuery{Limit: 1000})
				if err != nil || err2 != nil || err3 != nil || len(damaged) > 0 || [2]int{len(links.Links), len(mirrors.Mirrors)} != want {
					t.Errorf("%s: %d links, %d mirror topics, damaged %v, errors %v, %v, %v", id, len(links.Links), len(mirrors.Mirrors), damaged, err, err2, err3)
				}
				if _, err := c.Reseal(t.Context(), nil); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
