package resttest_test

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

func TestDoWithAnUnknownCluster(t *testing.T) {
	w := clustertest.NewT(t, "west")
	for _, op := range []link.Operation{link.OpListLinks, trace.OpDeleteTopic} {
		reply := resttest.Do(w.World, t.Context(), store.Call{Operation: op, Cluster: "wset", Topic: "orders"})
		if !errors.Is(reply.Err, store.ErrClusterNotFound) {
			t.Errorf("%s returns %d and %v, want ErrClusterNotFound", op, reply.Status, reply.Err)
		}
	}
}
