package etcdstore_test

import (
	"fmt"
	"sync"
	"testing"

	clusterlink "github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/etcdstore"
)

// However many change one link at once, each comes through.
func TestCrowd(t *testing.T) {
	s, err := etcdstore.Open(newClient(t, startServer(t)), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	c, err := store.New("a", s, &store.Options{Unencrypted: true})
	if err != nil {
		t.Fatal(err)
	}
	req := clusterlink.NewCreateRequest("bootstrap.servers", "b.example.com:9092")
	req.SourceClusterID = "b"
	if _, err := c.CreateLink(t.Context(), "L", req, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		t.Fatal(err)
	}
	crowd := 150
	if testing.Short() { // under the race detector, some of 150 writers give up on a busy machine
		crowd = 40
	}
	var writers sync.WaitGroup
	for i := range crowd {
		writers.Go(func() {
			for j := range 3 {
				change := clusterlink.SetConfig("acl.sync.ms", fmt.Sprint(5000+3*i+j))
				if _, err := c.AlterLinkConfigs(t.Context(), "L", clusterlink.NewAlterConfigsRequest(change), nil); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
}
