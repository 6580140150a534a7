package host_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// promotedWhileCompacted returns servers whose compacted topic t keeps tombstones for an hour. It has three records on
// both, and west has just promoted it.
func promotedWhileCompacted(t *testing.T, prepare func(east, west *copying)) (east, west *copying) {
	east, west = newCopying(t, prepare)
	east.produce("t", 0, "a=1", "b=1", "c=1")
	east.setTombstones("t", time.Hour)
	west.createMirrors("t")
	settle()
	west.alter(link.Promote, "t")
	west.awaitStatus("t", link.MirrorStopped, time.Minute)
	west.setTombstones("t", time.Hour)
	return east, west
}

// withoutTombstoneTime is a cluster whose messages lack the optional member tombstone_ms.
type withoutTombstoneTime struct{ store.Peer }

func (p withoutTombstoneTime) PeerTopic(ctx context.Context, id link.ID, topic string) (store.PeerTopic, error) {
	t, err := p.Peer.PeerTopic(ctx, id, topic)
	t.TombstoneMillis = 0
	return t, err
}

func TestWhenARestoreKeepsACompactedPartition(t *testing.T) {
	for name, c := range map[string]struct {
		prepare, then func(east, west *copying)
		count         int64
	}{
		"it ends at a recent stop":    {count: 0},
		"the stop is 29 minutes old":  {then: func(_, _ *copying) { time.Sleep(29 * time.Minute) }, count: 0},
		"the stop is 31 minutes old":  {then: func(_, _ *copying) { time.Sleep(31 * time.Minute) }, count: 3},
		"west has got records":        {then: func(_, west *copying) { west.produce("t", 0, "a=", "d=1") }, count: 0},
		"east has got a record":       {then: func(east, _ *copying) { east.produce("t", 0, "a=2") }, count: 4},
		"west is no longer compacted": {then: func(_, west *copying) { west.setTombstones("t", 0) }, count: 3},
		"west keeps tombstones briefly": {then: func(_, west *copying) {
			west.setTombstones("t", time.Minute)
			time.Sleep(time.Minute)
		}, count: 3},
		"west does not tell the time": {prepare: func(east, _ *copying) {
			east.onDial = func(_ context.Context, other store.Peer) (store.Peer, error) { return withoutTombstoneTime{other}, nil }
		}, count: 3},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := promotedWhileCompacted(t, c.prepare)
			if c.then != nil {
				c.then(east, west)
			}
			isCut := make(chan struct{}, 1)
			east.setHook(func(_ context.Context, method, _ string) error {
				if method == "Cut" {
					isCut <- struct{}{}
				}
				return nil
			})

			east.wantDryRun(c.count, "t")
			east.alter(link.TruncateAndRestore, "t")
			east.awaitStatus("t", link.MirrorActive, time.Minute)
			settle()

			if got, want := len(isCut) > 0, c.count > 0; got != want {
				t.Errorf("the partition was cut: %t, want %t", got, want)
			}
			east.wantValues("t", west.logs.Values("t", 0)...)
			east.must(east.health())
		})
	}
}

func TestARestoreKeepsACompactedPartitionThatLacksOnlyExpiredRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := agedFailover{eastStart: 16, westStart: 15}.play(t, "t")
		east.change("t", func(topic *fakeplane.Topic) { topic.Partitions[0].Cut(120) })
		east.setTombstones("t", time.Hour)
		west.setTombstones("t", time.Hour)

		east.wantDryRun(0, "t")
		east.alter(link.TruncateAndRestore, "t")
		east.awaitStatus("t", link.MirrorActive, time.Minute)
		settle()
		east.wantStart("t", 16)
	})
}

func TestARestoredCompactedTopicOutlastsItsSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := promotedWhileCompacted(t, nil)
		west.setHook(func(context.Context, string, string) error {
			if m, err := east.links.Load().FindMirror(t.Context(), "t"); err == nil && m.State.Status == link.MirrorActive {
				return errBackendDown
			}
			return nil
		})
		east.alter(link.TruncateAndRestore, "t")
		time.Sleep(6 * time.Minute)

		east.alter(link.Failover, "t")
		east.awaitStatus("t", link.MirrorStopped, time.Minute)
		east.wantValues("t", "a=1", "b=1", "c=1")
	})
}

// West deletes a key after its promotion, and later forgets the tombstone.
func TestARestoreRevivesNoDeletedKey(t *testing.T) {
	deleteKey := func(t *testing.T) (east, west *copying) {
		east, west = promotedWhileCompacted(t, nil)
		west.produce("t", 0, "a=", "d=1")
		return east, west
	}

	bubbleRun(t, "before the restore", func(t *testing.T) {
		east, west := deleteKey(t)
		time.Sleep(61 * time.Minute)
		west.compact("t")

		east.alter(link.TruncateAndRestore, "t")
		east.awaitStatus("t", link.MirrorActive, time.Minute)
		settle()
		east.wantValues("t", "b=1", "c=1", "d=1")
	})

	// The outage is shorter than delete.retention.ms, but the tombstone is older.
	bubbleRun(t, "in an outage after the restore", func(t *testing.T) {
		east, west := deleteKey(t)
		time.Sleep(25 * time.Minute)
		west.setHook(func(context.Context, string, string) error {
			if m, err := east.links.Load().FindMirror(t.Context(), "t"); err == nil && m.State.Status == link.MirrorActive {
				return errBackendDown
			}
			return nil
		})
		east.alter(link.TruncateAndRestore, "t")
		east.awaitStatus("t", link.MirrorActive, time.Minute)
		east.stop()

		time.Sleep(36 * time.Minute)
		west.setHook(nil)
		west.compact("t")
		east.start()
		time.Sleep(time.Minute)

		m := east.mirror("t")
		if !slices.Contains(east.logs.Values("t", 0), "a=1") {
			t.Fatal("the key is gone, so the test shows nothing")
		}
		if kind := m.Copy.LossKind(); kind != link.LossSuspected || east.health() == nil {
			t.Errorf("the loss is %q and the health %v, want a suspected loss with an alarm", kind, east.health())
		}
	})
}
