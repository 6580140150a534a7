//go:build !at1dc6ab9

package oldprograms

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// plainServer has logs without retention, of which it keeps only the ends. It calls the other cluster directly.
type plainServer struct {
	links *store.Cluster
	other *plainServer
	ends  sync.Map
}

func (s *plainServer) Dial(context.Context, store.Link) (store.Peer, error) {
	return s.other.links, nil
}

func (s *plainServer) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	return s.describe(name), nil
}

func (s *plainServer) describe(topic string) store.TopicInfo {
	v, exists := s.ends.Load(topic)
	ends, _ := v.([]int64)
	return store.TopicInfo{Exists: exists, Partitions: len(ends), EndOffsets: ends}
}

func (s *plainServer) Drain(ctx context.Context, job *host.Job) ([]int64, error) {
	mirror, source := s.describe(job.Mirror.Topic), s.other.describe(job.Mirror.SourceTopic)
	if err := job.CheckSource(ctx, source, mirror); err != nil {
		return nil, err
	}
	s.ends.Store(job.Mirror.Topic, source.EndOffsets)
	return source.EndOffsets, nil
}

func (s *plainServer) Fetch(ctx context.Context, job *host.Job) error {
	_, err := s.Drain(ctx, job)
	return err
}

func (s *plainServer) Stop(_ context.Context, job *host.Job) ([]int64, error) {
	ends, _ := s.ends.LoadOrStore(job.Mirror.Topic, make([]int64, job.Mirror.Partitions))
	return ends.([]int64), nil
}

func (s *plainServer) Fence(context.Context, *host.Job) error { return nil }

func (s *plainServer) Truncate(_ context.Context, job *host.Job) (string, error) {
	s.ends.Store(job.Mirror.Topic, job.Duty.Offsets)
	return "", nil
}

// TopicConfigs omits the topics of the other cluster: its links may read records, but no configs.
func (s *plainServer) TopicConfigs(_ context.Context, remote *store.Link, topics []string) (map[string]map[string]string, error) {
	configs := map[string]map[string]string{}
	for _, name := range topics {
		if remote == nil && s.describe(name).Exists {
			configs[name] = map[string]string{}
		}
	}
	return configs, nil
}

func (s *plainServer) AlterTopicConfigs(context.Context, map[string]map[string]*string) error {
	return nil
}

var discard = slog.New(slog.DiscardHandler)

// startPlainServers returns two servers, of which east has the link "dr" from west.
func startPlainServers(t *testing.T, request *link.CreateRequest) (east, west *plainServer) {
	east, west = &plainServer{}, &plainServer{}
	east.other, west.other = west, east
	for id, s := range map[string]*plainServer{"east": east, "west": west} {
		b := memstore.New(nil)
		t.Cleanup(func() { b.Close() })
		var err error
		if s.links, err = store.New(id, b, &store.Options{Host: "h", Dialer: s, Topics: s, Logger: discard}); err != nil {
			t.Fatal(err)
		}
	}

	request.SourceClusterID = "west"
	if _, err := east.links.CreateLink(t.Context(), "dr", request, nil); err != nil {
		t.Fatal(err)
	}
	return east, west
}

func TestRecordsAreCopiedWithoutTheRightToReadConfigs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		east, west := startPlainServers(t, link.NewCreateRequest("bootstrap.servers", "west.example.com:9092"))
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() {
			//lint:ignore SA1019 old programs call it
			if err := host.Run(ctx, east.links, east, &host.Options{Logger: discard, Tasks: &host.Tasks{Configs: east}}); err != nil && ctx.Err() == nil {
				t.Error(err)
			}
		})

		want := []int64{10}
		west.ends.Store("orders", want)
		if _, err := east.links.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Minute)
		if got := east.describe("orders").EndOffsets; !slices.Equal(got, want) {
			t.Errorf("after 10 minutes the mirror topic has the ends %v, want %v", got, want)
		}
	})
}
