package host_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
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
		"west keeps less":                        {forever, nothing, 3},
		"west does not tell":                     {forever, nil, 3},
		"east does not tell":                     {nil, nothing, 3},
		"east does not tell, and west keeps all": {nil, forever, 0},
		"both keep the same":                     {nothing, nothing, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newMirrored(t, func(east, west *copying) {
					east.log, west.log = retainingLog{east.log, c.east}, retainingLog{west.log, c.west}
				})
				east.produce("t", 0, "b", "c")
				settle()
				west.alter(link.Failover, "t")
				settle()
				west.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(1) })

				result, err := east.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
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

// divergedAtThree returns servers of which west has stopped at offset 3 and got two more records. East has lost the
// offsets 1 and 2, and got other records.
func divergedAtThree(t *testing.T) (east, west *copying) {
	east, west = newMirrored(t, nil)
	east.produce("t", 0, "b", "c")
	settle()
	west.alter(link.Failover, "t")
	settle()
	west.produce("t", 0, "d", "e")
	east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Cut(1) })
	east.produce("t", 0, "x", "y")
	return east, west
}

func TestTheCountHasAllRecordsThatCannotBeCompared(t *testing.T) {
	for name, c := range map[string]struct{ eastStart, westStart, want int64 }{
		"west starts at the cut":  {0, 3, 3},
		"west starts beyond it":   {0, 4, 3},
		"east has fewer old ones": {2, 3, 1},
		"east has none":           {3, 3, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := divergedAtThree(t)
				east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(c.eastStart) })
				west.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(c.westStart) })

				result, err := east.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
				if err != nil || len(result.Truncated) != 1 || result.Truncated[0].MessagesTruncated != c.want {
					t.Errorf("the dry run counts %+v, %v; want %d", result.Truncated, err, c.want)
				}
			})
		})
	}
}

func TestACopierShowsThatATopicIsWrittenAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, _ := divergedAtThree(t)
		east.alter(link.TruncateAndRestore, "t")
		settle()
		east.alter(link.Failover, "t")
		settle()

		for _, want := range []bool{false, true} {
			_, err := east.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.TruncateAndRestore, &store.WriteOptions{ValidateOnly: true})
			if errors.Is(err, &fsm.TransitionError{Code: "written-again"}) != want {
				t.Errorf("with a new record: %v; the dry run has the error %v", want, err)
			}
			east.produce("t", 0, "z")
		}
	})
}

func TestARestoreShowsAHoleBehindRecordsThatItKeeps(t *testing.T) {
	for name, c := range map[string]struct {
		configs []string
		loss    link.LossKind
		values  []string
	}{
		"the source's retention": {values: []string{"d"}},
		"a retention of its own": {[]string{"topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms"}, link.LossProved, []string{"a", "d"}},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newCopying(t, nil, c.configs...)
			east.produce("t", 0, "a")
			west.createMirrors("t")
			settle()
			west.complete(link.Failover)
			west.produce("t", 0, "b", "c")
			west.trimAll(0)
			west.produce("t", 0, "d")

			east.complete(link.TruncateAndRestore)
			east.wantValues("t", c.values...)
			if m := east.mirror("t"); m.Copy.LossKind() != c.loss || (east.health() == nil) != (c.loss == "") {
				t.Errorf("the loss is %q, and the health %v", m.Copy.Loss, east.health())
			}
		})
	}
}

// East keeps its records for ever, and only its half syncs retention.ms. So a reversal would give it west's retention.
func TestAReversalNeedsEachRetentionThatItWouldReplace(t *testing.T) {
	const onlyPolicy = "cleanup.policy"
	forever := &store.Retention{Millis: -1, Bytes: -1}
	for name, c := range map[string]struct {
		east, west *store.Retention
		westSyncs  string
		isRejected bool
	}{
		"both tell":          {forever, forever, onlyPolicy, false},
		"east does not tell": {nil, forever, onlyPolicy, true},
		"west does not tell": {forever, nil, onlyPolicy, true},
		"neither tells":      {nil, nil, onlyPolicy, true},
		"neither tells, and both halves sync all": {nil, nil, "cleanup.policy,retention.ms,retention.bytes", false},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, func(east, west *copying) {
				east.log, west.log = retainingLog{east.log, c.east}, retainingLog{west.log, c.west}
			})
			west.alterLink("topic.config.sync.include", c.westSyncs)

			_, err := west.host.Cluster().AlterMirror(asAdmin(t.Context()), "dr", "t", link.ReverseAndStart, nil)
			if !c.isRejected {
				west.must(err)
				west.awaitStatus("t", link.MirrorStopped, time.Minute)
				return
			}
			if !errors.Is(err, store.ErrInvalidRequest) || !strings.Contains(err.Error(), "set TopicInfo.Retention in both servers") {
				t.Errorf("the reversal has the error %v", err)
			}
			east.produce("t", 0, "b")
			west.complete(link.Failover)
			west.produce("t", 0, "c")
		})
	}
}
