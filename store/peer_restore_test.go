package store_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// failedOver returns a world in which b has failed over T, whose 2 partitions had 6 records. Then a has got 4 more.
func failedOver(t *testing.T) *clustertest.T {
	w := clustertest.New().For(t, "a", "b")
	w.Link("L", "a", "b", "link.mode", "BIDIRECTIONAL")
	w.CreateTopic("a", "T", 2)
	w.Produce("a", "T", 6)
	w.Mirror("b", "L", "T")
	w.Settle()
	w.Alter("b", "L", "T", link.Failover)
	w.Settle()
	w.Produce("a", "T", 4)
	return w
}

func logEnds(w *clustertest.T, cluster string) (ends []int64) {
	for _, p := range w.Partitions(cluster, "T") {
		ends = append(ends, p.End)
	}
	return ends
}

func wantRestored(t *testing.T, w *clustertest.T) {
	t.Helper()
	w.Eventually("a", "T", link.MirrorActive)
	w.Settle()

	m, err := w.Cluster("a").FindMirror(t.Context(), "T")
	if here, there := logEnds(w, "a"), logEnds(w, "b"); err != nil || m.Status != link.MirrorActive || !slices.Equal(here, there) {
		t.Errorf("the topic is %s and ends at %v, its source at %v; %v", m.Status, here, there, err)
	}
	w.Check()
}

func TestRestoreThatCannotWorkTruncatesNothing(t *testing.T) {
	w := failedOver(t)
	w.SetPartitions("a", "T", 3)
	w.Produce("a", "T", 6)
	before := logEnds(w, "a")

	for _, opts := range []*store.WriteOptions{{ValidateOnly: true}, nil} {
		matches(t, second(w.Cluster("a").AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, opts)), store.ErrInvalidRequest)
	}
	w.Settle()
	if after := logEnds(w, "a"); !slices.Equal(after, before) {
		t.Errorf("the log was cut from %v to %v", before, after)
	}

	// As the message says. The source has copied nothing from the new partition.
	w.SetPartitions("b", "T", 3)
	result, err := w.Cluster("a").AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, nil)
	if got, want := fmt.Sprint(result.Truncated), "[{0 3 4 false} {1 3 4 false} {2 0 2 false}]"; err != nil || got != want {
		t.Errorf("the restore cuts %s, want %s; %v", got, want, err)
	}
	wantRestored(t, w)
}

func TestRestoreWaitsIfPartitionsAreAddedAfterTheVerb(t *testing.T) {
	topics := &fake.Topics{Exists: true, Partitions: 1}
	peer := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Partitions: 1, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
	)
	c, _ := standalone(t, store.Options{Topics: topics}, peer)
	matches(t, second(c.CreateLink(t.Context(), "L", bidirectional("b"), nil)), nil)
	matches(t, second(c.AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, nil)), nil)
	matches(t, second(seam.Of(c).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventFenced}, nil)), nil)

	findOffsets := func(want string) {
		t.Helper()
		matches(t, seam.Of(c).Deliver(t.Context(), store.Duty{Duty: fsm.Duty{Kind: fsm.FindTruncationOffsets}, Link: "L", Topic: "T"}, nil), nil)
		m, err := c.GetMirror(t.Context(), "L", "T")
		if got := fmt.Sprintf("%s %q %v", m.Status, m.State.Transition, m.State.StopOffsets); err != nil || got != want {
			t.Errorf("got %s, want %s; %v", got, want, err)
		}
	}
	topics.Partitions = 2
	findOffsets(`PENDING_SETUP_FOR_RESTORE "INVALID_REQUEST_ERROR" []`)
	peer.Topic.Partitions = 2
	findOffsets(`PENDING_RESTORE "" [5 0]`)
}

func TestRestoreCopiesALogAgainThatWasCompacted(t *testing.T) {
	topics := &fake.Topics{Exists: true, Partitions: 1, WasCompacted: true}
	peer := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Partitions: 1, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
	)
	c, _ := standalone(t, store.Options{Topics: topics}, peer)
	matches(t, second(c.CreateLink(t.Context(), "L", bidirectional("b"), nil)), nil)
	matches(t, second(c.AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, nil)), nil)
	matches(t, second(seam.Of(c).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventFenced}, nil)), nil)
	matches(t, seam.Of(c).Deliver(t.Context(), store.Duty{Duty: fsm.Duty{Kind: fsm.FindTruncationOffsets}, Link: "L", Topic: "T"}, nil), nil)

	m, err := c.GetMirror(t.Context(), "L", "T")
	if err != nil || !slices.Equal(m.State.StopOffsets, []int64{0}) {
		t.Errorf("the log is cut at %v, want 0; %v", m.State.StopOffsets, err)
	}
	if told, err := c.PeerTopic(t.Context(), m.LinkID, "T"); err != nil || !told.Compacted {
		t.Errorf("the other cluster is not told of the compaction; %v", err)
	}
}

func TestRestoreFromASourceWithMorePartitions(t *testing.T) {
	w := failedOver(t)
	w.SetPartitions("b", "T", 3)
	w.Produce("b", "T", 3)
	w.Alter("a", "L", "T", link.TruncateAndRestore)
	wantRestored(t, w)
}
