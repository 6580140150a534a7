package store_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// Under a link that does not exist, Confluent Platform has an empty list of mirror topics,
// and Confluent Cloud an error.
func TestMirrorsOfUnknownLink(t *testing.T) {
	for _, row := range []struct {
		product link.Product
		status  int
		body    string
	}{
		{link.Platform, 200, `{"kind":"KafkaMirrorDataList","metadata":{"self":"/clusters/a/links/none/mirrors","next":null},"data":[]}`},
		{link.Cloud, 404, `{"error_code":404,"message":"The cluster link doesn't exist: Cluster link 'none' does not exist."}`},
	} {
		c, err := store.New("a", memstore.New(nil), &store.Options{Edition: link.Edition{Product: row.product}})
		if err != nil {
			t.Fatal(err)
		}
		reply := c.Do(t.Context(), store.Call{Operation: link.OpListMirrors, Link: "none"})
		if reply.Status != row.status || string(reply.Body) != row.body {
			t.Errorf("%s answers %d %s, want %d %s", row.product, reply.Status, reply.Body, row.status, row.body)
		}
		if reply = c.Do(t.Context(), store.Call{Operation: link.OpGetMirror, Link: "none", Topic: "t"}); reply.Status != 404 {
			t.Errorf("%s answers %d to a read of one of its mirror topics", row.product, reply.Status)
		}
	}
}
