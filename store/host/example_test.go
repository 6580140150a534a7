package host_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// emptyLog is the data plane of a server whose topics have one partition and no records.
// store/SERVER.md has one with records.
type emptyLog struct{}

func (emptyLog) Fetch(_ context.Context, job *host.Job) error {
	job.Waker() // a server keeps this function, and calls it when the source topic has new records
	return nil
}

func (emptyLog) Drain(context.Context, *host.Job) ([]int64, error)   { return []int64{0}, nil }
func (emptyLog) Stop(context.Context, *host.Job) ([]int64, error)    { return []int64{0}, nil }
func (emptyLog) Fence(context.Context, *host.Job) error              { return nil }
func (emptyLog) Truncate(context.Context, *host.Job) (string, error) { return "", nil }

// byteDialer reaches a cluster through bytes. A server sends them over its own transport.
type byteDialer struct{ other *store.Cluster }

func (d byteDialer) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		return host.ServePeer(ctx, d.other, request) // in the other process
	}), nil
}

func Example() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	check := func(_ any, err error) {
		if err != nil {
			log.Fatal(err)
		}
	}

	east, err := store.New("east", memstore.New(nil), nil)
	check(east, err)
	west, err := store.New("west", memstore.New(nil), &store.Options{Host: "broker-1", Dialer: byteDialer{east}})
	check(west, err)

	var monitor host.Monitor
	tasks := &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}} // it has no configs, and offers no other task
	go func() { check(nil, host.Run(ctx, west, emptyLog{}, &host.Options{Monitor: &monitor, Tasks: tasks})) }()

	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092")
	request.SourceClusterID = "east"
	check(west.CreateLink(ctx, "dr", request, nil))
	check(west.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil))
	check(west.AlterMirror(ctx, "dr", "orders", link.Failover, nil))

	var orders store.Mirror
	for orders.Status != link.MirrorStopped {
		time.Sleep(time.Millisecond)
		orders, err = west.FindMirror(ctx, "orders")
		check(orders, err)
	}
	fmt.Println(orders.Writable(), monitor.Status().Err())
	// Output: true <nil>
}
