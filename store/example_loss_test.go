package store_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// A compacted topic was paused for longer than its source keeps tombstones. The operator knows that it never has any.
func ExampleCluster_AcceptLoss() {
	must := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	ctx, world := context.Background(), clustertest.New()
	world.UseKafkaLogs()
	for _, id := range []string{"east", "west"} {
		_, err := world.AddCluster(id, nil)
		must(err)
	}
	must(world.CreateTopic("east", "counts", 1))
	must(world.SetTopicConfig("east", "counts", "cleanup.policy", "compact"))
	must(world.Produce(ctx, "east", "counts", 1))
	must(world.Link(ctx, "dr", "east", "west"))
	west := world.Cluster("west")
	request := func(verb link.Verb) {
		_, err := west.AlterMirror(ctx, "dr", "counts", verb, nil)
		must(err)
	}
	settle := func() {
		_, err := world.Settle(ctx)
		must(err)
	}
	_, err := west.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "counts"}, nil)
	must(err)
	settle()

	request(link.Pause)
	must(world.Append(ctx, "east", "counts", clustertest.Batch{Key: "hot", Records: 5}))
	_, err = world.Advance(ctx, 48*time.Hour)
	must(err)
	request(link.Promote)
	settle()

	seen, err := west.GetMirror(ctx, "dr", "counts")
	must(err)
	fmt.Println(seen.Status, seen.Copy.LossKind(), seen.Copy.Losses.List[0].From)

	_, err = west.AcceptLoss(ctx, "dr", "counts", seen.Revision)
	must(err)
	settle()
	promoted, err := west.GetMirror(ctx, "dr", "counts")
	must(err)
	fmt.Println(promoted.Status)
	// Output:
	// PENDING_STOPPED Suspected 1
	// STOPPED
}
