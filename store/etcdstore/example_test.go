package etcdstore_test

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
)

// This tool lists the links. A server passes the same backend and options to New of package store/host, which probes
// the links. Each of its processes opens the same prefix, and has a name of its own.
func Example() {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: strings.Split(os.Getenv("ETCD_ENDPOINTS"), ","),
		// With these, the client replaces a connection that has become silent.
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 3 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	backend, err := etcdstore.Open(client, &etcdstore.Options{Prefix: "links/"})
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
	log.Print(cluster.ListLinks(context.Background(), store.PageQuery{}))
}
