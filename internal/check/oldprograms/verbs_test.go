//go:build !at850c33f

package oldprograms

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// loops are the ways in which a server does its duties, until ctx is done.
var loops = map[string]func(ctx context.Context, s *server) error{
	"Report": func(ctx context.Context, s *server) error {
		return s.poll(ctx, func(d store.Duty, e fsm.MirrorEvent) error {
			_, err := s.cluster.Report(ctx, d.Link, d.Topic, e, nil)
			return err
		})
	},
	"Done": func(ctx context.Context, s *server) error {
		return s.poll(ctx, func(d store.Duty, e fsm.MirrorEvent) error {
			_, err := s.cluster.Done(ctx, d, e)
			return err
		})
	},
	//lint:ignore SA1019 old programs call it
	"Run": func(ctx context.Context, s *server) error { return host.Run(ctx, s.cluster, plane{s}, nil) },
}

// Each verb is accepted for all topics of one request, and ends with the right records.
func TestEveryVerb(t *testing.T) {
	topics := 200 // more than the connection can answer within the timeout of a call
	if testing.Short() {
		topics = 10
	}

	for name, loop := range loops {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := newWorld(t, topics)
				east, west := w.east, w.west
				w.produce(east)
				for _, topic := range w.topics {
					_, err := west.cluster.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
					w.must(err)
				}
				defer w.start(loop)()
				w.await(west, link.MirrorActive, 1)

				w.request(west, link.Pause, link.MirrorPaused, 1)
				w.produce(east)
				w.request(west, link.Resume, link.MirrorActive, 2)

				w.produce(east)
				w.request(west, link.ReverseAndStart, link.MirrorStopped, 3)
				w.await(east, link.MirrorActive, 3)

				w.request(east, link.Failover, link.MirrorStopped, 3)
				w.produce(west) // the restore removes these
				w.request(west, link.TruncateAndRestore, link.MirrorActive, 3)

				w.request(west, link.ReverseAndPause, link.MirrorStopped, 3)
				w.await(east, link.MirrorPaused, 3)
				w.request(east, link.Resume, link.MirrorActive, 3)

				w.produce(west)
				w.request(east, link.Promote, link.MirrorStopped, 4)
			})
		})
	}
}

// world is two servers with the bidirectional link dr.
type world struct {
	t          *testing.T
	east, west *server
	topics     []string
}

func newWorld(t *testing.T, topics int) *world {
	w := &world{t: t, east: &server{id: "east"}, west: &server{id: "west"}}
	w.east.other, w.west.other = w.west, w.east
	for i := range topics {
		w.topics = append(w.topics, fmt.Sprint("t", i))
	}

	for _, s := range []*server{w.east, w.west} {
		s.t, s.ends = t, map[string]int64{}
		s.lock, s.connection = make(chan struct{}, 1), make(chan struct{}, 1)
		backend := memstore.New(nil)
		t.Cleanup(func() { backend.Close() })

		var err error
		s.cluster, err = store.New(s.id, backend, &store.Options{Host: "broker-1", Dialer: s, Topics: s, MaxBatch: 100})
		w.must(err)
	}
	for _, s := range []*server{w.east, w.west} {
		r := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", s.other.id+".example.com:9092")
		r.RemoteClusterID = s.other.id
		_, err := s.cluster.CreateLink(t.Context(), "dr", r, nil)
		w.must(err)
	}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// start runs the loop on both servers.
func (w *world) start(loop func(context.Context, *server) error) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var running sync.WaitGroup
	for _, s := range []*server{w.east, w.west} {
		running.Go(func() {
			if err := loop(ctx, s); ctx.Err() == nil {
				w.t.Errorf("the loop of %s has ended: %v", s.id, err)
			}
		})
	}
	return func() {
		cancel()
		running.Wait()
	}
}

// produce appends a record to each topic.
func (w *world) produce(s *server) {
	w.t.Helper()
	for _, topic := range w.topics {
		w.must(s.produce(w.t.Context(), topic))
	}
}

// request sends one request for all topics, and awaits its end.
func (w *world) request(s *server, verb link.Verb, want link.MirrorStatus, end int64) {
	w.t.Helper()
	body := (&link.AlterMirrorsRequest{Names: w.topics}).AppendJSON(nil)
	reply := s.cluster.Do(w.t.Context(), store.Call{Operation: link.Operation(verb), Link: "dr", Body: body})
	w.must(reply.Err)

	var answer struct {
		Data []struct {
			Message *string `json:"error_message"`
		}
	}
	w.must(json.Unmarshal(reply.Body, &answer))
	accepted, reason := 0, ""
	for _, topic := range answer.Data {
		if topic.Message == nil {
			accepted++
		} else {
			reason = *topic.Message
		}
	}
	if accepted != len(w.topics) {
		w.t.Fatalf("%s: %s is accepted for %d of %d topics: %s", s.id, verb, accepted, len(w.topics), reason)
	}
	w.await(s, want, end)
}

// await waits until all topics have a status and an end offset, and only fetching is left to do.
func (w *world) await(s *server, want link.MirrorStatus, end int64) {
	w.t.Helper()
	var state string
	for deadline := time.Now().Add(20 * time.Minute); time.Now().Before(deadline); time.Sleep(5 * time.Second) {
		state = w.unfinished(s, want, end)
		if w.t.Failed() {
			w.t.FailNow()
		}
		if state == "" {
			return
		}
	}
	w.t.Fatalf("%s: %s, want %s and the end %d", s.id, state, want, end)
}

// unfinished describes a topic that await waits for; it is empty if there is none.
func (w *world) unfinished(s *server, want link.MirrorStatus, end int64) string {
	ctx := w.t.Context()
	for _, topic := range w.topics {
		m, err := s.cluster.FindMirror(ctx, topic)
		if err != nil {
			return err.Error()
		}
		info, err := s.Topic(ctx, topic)
		w.must(err)
		if m.Status != want || info.EndOffsets[0] != end {
			return fmt.Sprintf("%s is %s and ends at %d", topic, m.Status, info.EndOffsets[0])
		}
	}

	page, err := s.cluster.Duties(ctx, store.MirrorQuery{Limit: 1000})
	w.must(err)
	for _, d := range page.Duties {
		if d.Kind != fsm.Fetch {
			return fmt.Sprintf("%s has the duty %s", d.Topic, d.Kind)
		}
	}
	return ""
}
