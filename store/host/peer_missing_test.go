package host_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// startless is a server that lacks a field, and reaches the other cluster by messages.
type startless struct{ other *store.Cluster }

func (startless) Topic(context.Context, string) (store.TopicInfo, error) {
	return store.TopicInfo{}, hostcall.MissingField("set TopicInfo.StartOffsets")
}

func (s startless) Dial(context.Context, store.Link) (store.Peer, error) {
	return host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
		return host.ServePeer(ctx, s.other, request)
	}), nil
}

func TestAMissingFieldReachesTheOtherCluster(t *testing.T) {
	east, err := store.New("east", memstore.New(nil), &store.Options{Topics: startless{}})
	if err != nil {
		t.Fatal(err)
	}
	west, err := store.New("west", memstore.New(nil), &store.Options{Dialer: startless{east}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := west.CreateLink(asAdmin(t.Context()), "dr", link.NewCreateRequest("bootstrap.servers", "east:9092"), nil); err != nil {
		t.Fatal(err)
	}

	_, err = west.CreateMirror(asAdmin(t.Context()), "dr", &link.CreateMirrorRequest{SourceTopicName: "t"}, nil)
	message := store.APIError(err, link.Edition{}).Body.Message
	if !errors.Is(err, store.ErrRemoteInvalid) || !strings.Contains(message, "must set TopicInfo.StartOffsets") {
		t.Errorf("the error is %v, and the API answers %q", err, message)
	}
}
