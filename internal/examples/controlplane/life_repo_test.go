package controlplane_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

// reverse is the README's example.
func reverse(ctx context.Context, db *controlplane.Table, brokers *controlplane.Broker, peer work.Peer) error {
	worker := work.New(db, brokers, peer) // your database, your log, and your transport
	worker.SetDeleteLog(brokers.DeleteLog)

	// In the handler of your API:
	if _, err := worker.Request(ctx, "dr", "orders", link.ReverseAndStart); err != nil {
		return err
	}

	// In the background on both clusters. Copy this loop from the example control plane:
	// it calls worker.Work for each topic, and warns of lasting errors and of lost records.
	controlplane.NewLoop(worker, db, brokers.Behind, slog.Default()).Run(ctx)
	return nil
}

// The example's own broker and transport take a topic through a reversal, a failover and a restore.
func TestLifeOfATopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer time.Sleep(time.Second) // for the loop to end
		defer cancel()

		east, west := newServers()
		values := func(s *controlplane.Server) (values []string) {
			partitions, err := s.Broker.Read(ctx, orders)
			if err != nil {
				t.Fatal(err)
			}
			for offset := range int64(len(partitions[0])) {
				values = append(values, partitions[0][offset])
			}
			return values
		}

		must := func(errs ...error) {
			t.Helper()
			if err := errors.Join(errs...); err != nil {
				t.Fatal(err)
			}
		}
		settle := func(want ...string) {
			t.Helper()
			for range 20 { // longer than a slow round
				time.Sleep(100 * time.Millisecond)
				synctest.Wait()
				must(east.Worker.Work(ctx, orders))
			}
			if e, w := values(east), values(west); !slices.Equal(e, want) || !slices.Equal(w, want) {
				t.Fatalf("east has %q and west %q, want %q", e, w, want)
			}
		}

		must(east.CreateLink(dr, linkTo("west")), west.CreateLink(dr, linkTo("east")), east.CreateTopic(ctx, orders, 1))
		must(east.Produce(ctx, orders, 0, "key", "a"), west.CreateMirror(ctx, dr, []byte(`{"source_topic_name": "orders"}`)))
		go func() {
			if err := reverse(ctx, west.Table, west.Broker, west.Peer); err != nil {
				t.Error(err)
			}
		}()
		settle("a")
		if east.Produce(ctx, orders, 0, "key", "rejected") == nil {
			t.Error("the former source accepts a producer")
		}
		must(west.Produce(ctx, orders, 0, "key", "b"))
		settle("a", "b")

		must(requestAt(east.Cluster, dr, orders, link.Failover))
		settle("a", "b")
		must(west.Produce(ctx, orders, 0, "key", "not copied"), east.Produce(ctx, orders, 0, "key", "c"))
		must(requestAt(west.Cluster, dr, orders, link.TruncateAndRestore))
		settle("a", "b", "c")
	})
}
