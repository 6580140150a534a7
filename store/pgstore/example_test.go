package pgstore_test

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/pgstore"
)

// This tool lists the links. A server passes the same backend and options to New of package store/host, which probes
// the links. Each of its processes opens the same schema, and has a name of its own.
func Example() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer pool.Close()

	backend, err := pgstore.Open(ctx, pool, "links", nil)
	if err != nil {
		log.Fatal(err)
	}
	defer backend.Close()

	key, err := os.ReadFile("/etc/links/key-1") // 32 random bytes, the same in each process
	if err != nil {
		log.Fatal(err)
	}
	keys := store.FixedKeys("key-1", map[string][]byte{"key-1": key})

	cluster, err := store.New("east", backend, &store.Options{Keyring: keys})
	if err != nil {
		log.Fatal(err)
	}
	log.Print(cluster.ListLinks(ctx, store.PageQuery{}))
}
