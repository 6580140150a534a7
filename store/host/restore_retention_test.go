package host_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/bubble"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// retainingLog describes each topic with a retention.
type retainingLog struct {
	host.Log
	retention *store.Retention
}

func (l retainingLog) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	info, err := l.Log.Describe(ctx, topic)
	info.Retention = l.retention
	return info, err
}

func TestRetentionOfALogReachesTheCountOfARestore(t *testing.T) {
	forever, nothing := &store.Retention{Millis: -1, Bytes: -1}, &store.Retention{}
	for name, c := range map[string]struct {
		east, west *store.Retention
		want       int64
	}{
		"west keeps less":    {forever, nothing, 3},
		"west does not tell": {forever, nil, 0},
		"east does not tell": {nil, nothing, 0},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				east, west := newMirrored(t, func(east, west *copying) {
					east.log, west.log = retainingLog{east.log, c.east}, retainingLog{west.log, c.west}
				})
				east.produce("t", 0, "b", "c")
				settle()
				west.alter(link.Failover, "t")
				settle()
				west.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(1) })

				result, err := east.host.Cluster().AlterMirror(t.Context(), "dr", "t", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
				if err != nil || len(result.Truncated) != 1 || result.Truncated[0].MessagesTruncated != c.want {
					t.Errorf("the dry run counts %+v, %v; want %d", result.Truncated, err, c.want)
				}

				remote := host.NewPeer(func(ctx context.Context, request []byte) ([]byte, error) {
					return host.ServePeer(ctx, west.host.Cluster(), request)
				})
				sent, err := remote.PeerTopic(t.Context(), link.ID{}, "t")
				if err != nil || (sent.Retention == nil) != (c.west == nil) || c.west != nil && *sent.Retention != *c.west {
					t.Errorf("another process gets the retention %v, %v; want %v", sent.Retention, err, c.west)
				}
			})
		})
	}
}
