package clustertest_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// A client may see a deleted mirror topic for a while, but its read does not create the topic again.
func TestStaleReadChangesNothing(t *testing.T) {
	for _, op := range []link.Operation{link.OpListMirrors, link.OpGetMirror} {
		t.Run(string(op), func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			w.CreateTopic("east", "orders", 1)
			w.Link("L", "east", "west", "link.mode", "DESTINATION")
			w.Mirror("west", "L", "orders")
			w.Advance(5 * time.Minute)
			w.SetLag(clustertest.Lag{Read: 2 * time.Minute})
			w.DeleteTopic("west", "orders")

			if reply := w.Cluster("west").Do(t.Context(), store.Call{Operation: op, Link: "L", Topic: "orders"}); reply.Err != nil {
				t.Fatal(reply.Err)
			}
			w.Advance(10 * time.Minute)
			if topics := w.Topics("west"); len(topics) > 0 {
				t.Errorf("west has the deleted topic again: %v", topics)
			}
			w.Mirror("west", "L", "orders")
		})
	}
}
