package boltstore_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/boltstore"
)

// A cluster on a file: what was acknowledged is there when it is opened again.
func Example() {
	dir, err := os.MkdirTemp("", "links-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	ctx := context.Background()
	key := []byte("32 random bytes, from your safe.")
	keys := store.FixedKeys("key-1", map[string][]byte{"key-1": key})
	open := func() (*store.Cluster, *boltstore.Store) {
		file, err := boltstore.Open(filepath.Join(dir, "links.db"), nil)
		if err != nil {
			log.Fatal(err)
		}
		cluster, err := store.New("east", file, &store.Options{Keyring: keys})
		if err != nil {
			log.Fatal(err)
		}
		return cluster, file
	}

	cluster, file := open()
	request := link.NewCreateRequest("bootstrap.servers", "west.example.com:9092")
	if _, err := cluster.CreateLink(ctx, "from-west", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		log.Fatal(err)
	}
	if err := file.Close(); err != nil {
		log.Fatal(err)
	}

	cluster, file = open()
	defer file.Close()
	l, err := cluster.GetLink(ctx, "from-west")
	fmt.Println(l.Name, l.Displayed(), err)
	// Output: from-west ACTIVE <nil>
}
