package host_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// A server starts in this order: the Copier, New, Bind, and only then its clients and Run. The package's example has
// smallServer.
func ExampleNew() {
	s := &smallServer{}
	s.Copier = host.NewCopier(&s.log, s.connect)
	h, err := host.New("west", "broker-1", memstore.New(nil), s, &store.Options{Edition: link.Edition{Product: link.Platform}})
	if err != nil {
		log.Fatal(err)
	}

	fmt.Println("accepts clients before Bind:", s.produce(context.Background(), "orders", "one") == nil)
	s.Bind(h.Cluster())
	fmt.Println("after Bind:", s.produce(context.Background(), "orders", "one") == nil)
	// Output:
	// accepts clients before Bind: false
	// after Bind: true
}

// A server stops Run first, and closes its files last. If a call hangs, it exits without closing them.
func ExampleHost_Run() {
	backend := memstore.New(nil)
	h := (&smallServer{}).open("west", backend)
	ctx, stop := context.WithCancel(context.Background()) // in a server, signal.NotifyContext
	ended := make(chan error)
	go func() { ended <- h.Run(ctx, nil) }()

	stop()
	limit := time.AfterFunc(time.Minute, func() { log.Fatal("a call hangs; exiting without closing the files") })
	defer limit.Stop()
	fmt.Println("Run:", <-ended)
	// Here, stop the cleaner, close the listeners, and wait for their requests.
	fmt.Println("backend:", backend.Close()) // and then the log
	// Output:
	// Run: <nil>
	// backend: <nil>
}

// Health has two questions: whether to alert an operator, and whether to restart the process.
func ExampleMonitor_Status() {
	h := (&smallServer{}).open("west", memstore.New(nil))
	report := func(when string) {
		s := h.Monitor().Status()
		fmt.Printf("%s: alert %t, restart %t\n", when, s.Err() != nil || s.Failed+s.TasksInError > 0, s.Liveness() != nil)
	}
	report("before Run")

	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go h.Run(ctx, nil) // the status has its error as Ended
	for !h.Monitor().Status().Running {
		time.Sleep(time.Millisecond)
	}
	report("during Run")
	// Output:
	// before Run: alert true, restart true
	// during Run: alert false, restart false
}

// A producer appends inside WriteShared. It stores the record before it raises the end, or both at once.
func ExampleCopier_WriteShared() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	east, west := mirrorOrders(ctx)

	produce := func(s *smallServer, topic string) error {
		return s.WriteShared(ctx, topic, func() error {
			return s.log.with(topic, func(t *smallTopic) {
				t.entries = append(t.entries, host.Entry{Offset: t.end, Data: []byte("two")})
				t.end++
			})
		})
	}
	fmt.Println("source topic:", produce(east, "orders"))
	fmt.Println("mirror topic:", errors.Is(produce(west, "orders"), host.ErrReadOnly))
	fmt.Println("missing topic:", errors.Is(produce(east, "bills"), host.ErrNoTopic))
	// Output:
	// source topic: <nil>
	// mirror topic: true
	// missing topic: true
}

// A cleaner offers every topic to Expire, which skips a mirror topic that follows the start of its source.
func ExampleCopier_Expire() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	east, west := mirrorOrders(ctx)

	expire := func(s *smallServer) (trimmed bool, _ error) {
		err := s.Expire(ctx, "orders", func() error {
			trimmed = true
			return s.log.Trim(ctx, "orders", 0, 1)
		})
		return trimmed, err
	}
	fmt.Println(expire(west))
	fmt.Println(expire(east))
	// Output:
	// false <nil>
	// true <nil>
}

// CommitOffsets calls WriteTask once for each topic. That skips a topic to which clients may write.
func ExampleCopier_WriteTask() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	east, west := mirrorOrders(ctx)

	byTopic := map[string][]host.GroupOffset{"orders": {{Group: "shop", Offset: 1}, {Group: "audit", Offset: 1}}}
	commit := func(s *smallServer) (stored int, errs error) {
		for topic, offsets := range byTopic {
			errs = errors.Join(errs, s.WriteTask(ctx, topic, func() error {
				stored += len(offsets)
				return nil
			}))
		}
		return stored, errs
	}
	fmt.Println(commit(west))
	fmt.Println(commit(east))
	// Output:
	// 2 <nil>
	// 0 <nil>
}

// Deleting a mirror topic inside Delete also removes it from its link.
func ExampleCopier_Delete() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	_, west := mirrorOrders(ctx)

	fmt.Println(west.Delete(ctx, "orders", func() error {
		west.log.mu.Lock()
		defer west.log.mu.Unlock()
		delete(west.log.topics, "orders")
		return nil
	}))
	_, err := west.links.FindMirror(ctx, "orders")
	fmt.Println(errors.Is(err, store.ErrMirrorNotFound))
	// Output:
	// <nil>
	// true
}

// open gives the server a Copier and a host.
func (s *smallServer) open(id string, backend *memstore.Store) *host.Host {
	s.Copier = host.NewCopier(&s.log, s.connect)
	h, err := host.New(id, "broker-1", backend, s, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		log.Fatal(err)
	}
	s.links = h.Cluster()
	s.Bind(s.links)
	return h
}

// mirrorOrders returns two servers that run until ctx is done. West has copied the one record of east's topic orders.
func mirrorOrders(ctx context.Context) (east, west *smallServer) {
	check := func(_ any, err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	east, west = &smallServer{}, &smallServer{}
	east.other, west.other = west, east
	for _, h := range []*host.Host{east.open("east", memstore.New(nil)), west.open("west", memstore.New(nil))} {
		go func() { check(nil, h.Run(ctx, nil)) }()
	}

	check(nil, east.produce(ctx, "orders", "one"))
	check(west.links.CreateLink(ctx, "dr", link.NewCreateRequest("bootstrap.servers", "east.example.com:9092"), nil))
	check(west.links.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil))
	for copied := false; !copied; time.Sleep(time.Millisecond) {
		entries, err := west.log.Read(ctx, "orders", 0, 0, 1)
		check(entries, err)
		copied = len(entries) > 0
	}
	return east, west
}
