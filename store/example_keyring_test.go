package store_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Secrets of links are sealed in the backend. To change the key, start with both keys, and seal everything again.
// The old key is then no longer needed.
func ExampleCluster_Reseal() {
	ctx, backend := context.Background(), memstore.New(nil)
	keys := map[string][]byte{"2026-01": []byte("a key of 32 bytes, from a safe. ")}
	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	cluster, err := store.New("east", backend, &store.Options{Keyring: store.FixedKeys("2026-01", keys)})
	if err != nil {
		log.Fatal(err)
	}
	request := link.NewCreateRequest(
		"bootstrap.servers", "west.example.com:9092", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="east" password="secret";`,
	)
	if _, err := cluster.CreateLink(ctx, "from-west", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		log.Fatal(err)
	}

	keys["2026-02"] = []byte("another one of 32 bytes, as safe")
	cluster, err = store.New("east", backend, &store.Options{Keyring: store.FixedKeys("2026-02", keys)})
	if err != nil {
		log.Fatal(err)
	}
	links, err := cluster.Reseal(ctx, nil)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(links, "link sealed anew")
	// Output: 1 link sealed anew
}
