package oldprograms

import (
	"context"
	"log/slog"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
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
