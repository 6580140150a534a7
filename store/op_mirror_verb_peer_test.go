package store_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// peerB is cluster b, with a half and a topic that the test may change.
func peerB(half store.Half, topic store.PeerTopic) *fake.Peer {
	return &fake.Peer{ID: new("b"), LinkHalf: &half, Topic: &topic, EchoesLinkID: true}
}

func TestVerbsLookAtThePeer(t *testing.T) {
	stopped := store.PeerTopic{LinkID: link.ID{1}, Exists: true, Readable: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}}
	for name, row := range map[string]struct {
		change func(f *fake.Peer)
		verb   link.Verb
		code   link.Code
	}{
		"restore":                   {func(f *fake.Peer) { *f.Topic = stopped }, link.TruncateAndRestore, ""},
		"restore, peer not ahead":   {func(f *fake.Peer) { *f.Topic = stopped; f.Topic.Sequence = 0; f.Topic.HighSequence = 9 }, link.TruncateAndRestore, codes.PeerNotAhead},
		"restore, peer ordinary":    {func(f *fake.Peer) {}, link.TruncateAndRestore, codes.PeerNotStopped},
		"restore, peer of other":    {func(f *fake.Peer) { f.Topic.OtherLink = true }, link.TruncateAndRestore, codes.PeerNotStopped},
		"restore, other half":       {func(f *fake.Peer) { *f.Topic = stopped; f.LinkHalf.ID = link.ID{9} }, link.TruncateAndRestore, codes.NotBidirectional},
		"reverse":                   {func(f *fake.Peer) {}, link.ReverseAndStart, ""},
		"reverse, peer of other":    {func(f *fake.Peer) { f.Topic.OtherLink = true }, link.ReverseAndStart, codes.PeerNotWritable},
		"reverse, another's mirror": {func(f *fake.Peer) { f.Topic.LinkID = link.ID{9}; f.Topic.Status = link.MirrorActive }, link.ReverseAndStart, codes.PeerNotWritable},
		"reverse, no topic there":   {func(f *fake.Peer) { *f.Topic = store.PeerTopic{Status: fsm.Absent} }, link.ReverseAndPause, codes.PeerNotWritable},
		"reverse, other half":       {func(f *fake.Peer) { f.LinkHalf.ID = link.ID{9} }, link.ReverseAndStart, codes.NotBidirectional},
		"reverse, half of one way":  {func(f *fake.Peer) { f.LinkHalf.Mode = link.ModeDestination }, link.ReverseAndStart, codes.NotBidirectional},
	} {
		t.Run(name, func(t *testing.T) {
			f := peerB(
				store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
				store.PeerTopic{LinkID: link.ID{1}, Exists: true, Readable: true, Status: fsm.Regular},
			)
			c, _ := standalone(t, store.Options{}, f)
			if _, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil); err != nil {
				t.Fatal(err)
			}
			if row.verb != link.TruncateAndRestore {
				if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); err != nil {
					t.Fatal(err)
				}
			}
			row.change(f)
			_, err := c.AlterMirror(t.Context(), "L", "T", row.verb, nil)
			var got link.Code
			if te := (*fsm.TransitionError)(nil); errors.As(err, &te) {
				got = te.Code
			} else if err != nil {
				t.Fatal(err)
			}
			if got != row.code {
				t.Errorf("got %q, want %q", got, row.code)
			}
		})
	}
}

// restoring is a scene with T0 waiting for the offsets of the fake peer.
func restoring(t *testing.T) (*store.Cluster, *faultkv.Backend, *fake.Peer) {
	t.Helper()
	f := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{LinkID: link.ID{1}, Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
	)
	disk := faultkv.New(newBackend())
	c, err := store.New("a", disk, &store.Options{Dialer: dialer{f}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := c.AlterMirror(t.Context(), "L", "T0", link.TruncateAndRestore, nil); err != nil {
		t.Fatal(err)
	}
	matches(t, second(seam.Of(c).Report(t.Context(), "L", "T0", fsm.MirrorEvent{Name: fsm.EventFenced}, nil)), nil)
	return c, disk, f
}

func TestOffsetsAreAskedAnew(t *testing.T) {
	c, disk, f := restoring(t)
	find := store.Duty{Duty: fsm.Duty{Kind: fsm.FindTruncationOffsets}, Link: "L", Topic: "T0"}
	stopped := *f.Topic
	*f.Topic = store.PeerTopic{LinkID: link.ID{1}, Exists: true, Status: fsm.Regular}
	if err := seam.Of(c).Deliver(t.Context(), find, nil); err != nil {
		t.Fatal(err)
	}
	if m, err := c.GetMirror(t.Context(), "L", "T0"); err != nil || m.State.Transition != link.TaskRemoteMirrorNotFound {
		t.Errorf("got %+v, %v", m.State, err)
	}
	*f.Topic = stopped
	find.Facts = fsm.GroupActive
	if err := seam.Of(c).Deliver(t.Context(), find, nil); err != nil {
		t.Fatal(err)
	}
	if m, err := c.GetMirror(t.Context(), "L", "T0"); err != nil || m.State.Transition != link.TaskConsumerGroupInUse {
		t.Errorf("got %+v, %v", m.State, err)
	}
	find.Facts = 0
	// While the answer is on its way the topic is restored, fails over, and is
	// to be restored again: the answer is of the past.
	disk.Once(faultkv.Commit, "", func() {
		for _, e := range []fsm.MirrorEvent{
			{Name: fsm.EventOffsetsAgreed, Offsets: []int64{5}, Sequence: 1}, {Name: fsm.EventTruncated},
		} {
			if _, err := seam.Of(c).Report(t.Context(), "L", "T0", e, nil); err != nil {
				t.Error(err)
			}
		}
		if _, err := c.AlterMirror(t.Context(), "L", "T0", link.Failover, nil); err != nil {
			t.Error(err)
		}
		if _, err := seam.Of(c).Report(t.Context(), "L", "T0", fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{7}}, nil); err != nil {
			t.Error(err)
		}
		f.Topic.Sequence, f.Topic.HighSequence, f.Topic.StopOffsets = 9, 9, []int64{6}
		if _, err := c.AlterMirror(t.Context(), "L", "T0", link.TruncateAndRestore, nil); err != nil {
			t.Error(err)
		}
		matches(t, second(seam.Of(c).Report(t.Context(), "L", "T0", fsm.MirrorEvent{Name: fsm.EventFenced}, nil)), nil)
	})
	for i, want := range []link.MirrorStatus{link.MirrorPendingSetupForRestore, link.MirrorPendingRestore} {
		if err := seam.Of(c).Deliver(t.Context(), find, nil); err != nil {
			t.Fatal(err)
		}
		if m, err := c.GetMirror(t.Context(), "L", "T0"); err != nil || m.Status != want || i == 1 && m.State.StopOffsets[0] != 6 {
			t.Errorf("answer %d: got %+v, %v", i, m.State, err)
		}
	}
}

// Truncate-and-restore tells what it will cut, by partition where that was asked
// for, and nothing where one side does not know all log ends.
func TestTruncationIsTold(t *testing.T) {
	for _, row := range []struct {
		stops       []int64
		byPartition bool
		want        string
	}{
		{[]int64{5, 4}, true, "2 [{0 5 2 false} {1 3 0 false}]"},
		{[]int64{5, 4}, false, "2 []"},
		{[]int64{5}, true, "unknown []"},
		{nil, true, "unknown []"},
	} {
		f := peerB(
			store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
			store.PeerTopic{LinkID: link.ID{1}, Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: row.stops},
		)
		c, _ := standalone(t, store.Options{Topics: fake.Topics{Exists: true, Partitions: 2, EndOffsets: []int64{7, 3}}}, f)
		if _, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil); err != nil {
			t.Fatal(err)
		}
		flags := []string{link.ParamValidateOnly}
		if row.byPartition {
			flags = append(flags, link.ParamPartitions)
		}
		results, err := alterMirrors(t.Context(), c, "L", link.TruncateAndRestore, link.AlterMirrorsRequest{Names: []string{"T"}}, flags...)
		if err != nil || results[0].Failed() {
			t.Fatal(err, results)
		}
		got := "unknown"
		if n := results[0].MessagesTruncated; n != nil {
			got = fmt.Sprint(*n)
		}
		if got += fmt.Sprint(" ", results[0].Partitions); got != row.want {
			t.Errorf("a peer that stopped at %v: %s, want %s", row.stops, got, row.want)
		}
	}
}

// A verb that is stored is no failure, and has its count, even if the log can't be read afterwards.
func TestVerbIsAcceptedOnce(t *testing.T) {
	var topicsErr error // the host knows its topics until the verb is stored
	topics := topicsFunc(func(context.Context, string) (store.TopicInfo, error) {
		return store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: []int64{7}}, topicsErr
	})
	changed := func(_ context.Context, e store.WatchEvent) {
		if e.Topic != "" {
			topicsErr = errors.New("no answer")
		}
	}
	f := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5}},
	)
	c, _ := standalone(t, store.Options{Topics: topics, Changed: changed}, f)
	if _, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil); err != nil {
		t.Fatal(err)
	}
	m, err := c.AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, nil)
	if err != nil || m.Status != link.MirrorPendingSetupForRestore || len(m.Truncated) != 1 || m.Truncated[0].MessagesTruncated != 2 {
		t.Errorf("got %+v, %v", m, err)
	}
}

func TestTruncationIsCountedIfTheHostCutsBeforeTheAnswer(t *testing.T) {
	ends := []int64{7, 3}
	topics := topicsFunc(func(context.Context, string) (store.TopicInfo, error) {
		return store.TopicInfo{Exists: true, Partitions: 2, EndOffsets: ends}, nil
	})
	cut := func(_ context.Context, e store.WatchEvent) {
		if e.Topic != "" {
			ends = []int64{5, 3}
		}
	}
	f := peerB(
		store.Half{ID: link.ID{1}, Mode: link.ModeBidirectional, RemoteClusterID: "a"},
		store.PeerTopic{Exists: true, Status: link.MirrorStopped, Sequence: 1, HighSequence: 1, StopOffsets: []int64{5, 3}},
	)
	c, _ := standalone(t, store.Options{Topics: topics, Changed: cut}, f)
	if _, err := c.CreateLink(t.Context(), "L", bidirectional("b"), nil); err != nil {
		t.Fatal(err)
	}

	m, err := c.AlterMirror(t.Context(), "L", "T", link.TruncateAndRestore, nil)
	if got, want := fmt.Sprint(m.Truncated), "[{0 5 2 false} {1 3 0 false}]"; err != nil || got != want {
		t.Errorf("the restore cuts %s, want %s; %v", got, want, err)
	}
}

// A topic of the peer that mirrors the topic to be is a cycle of two, be it told by the
// cluster or by the link.
func TestMirrorOfAPeersMirror(t *testing.T) {
	for name, row := range map[string]struct {
		topic store.PeerTopic
		want  error
	}{
		"of this cluster":    {store.PeerTopic{Source: "T", SourceCluster: "a", OtherLink: true}, fsm.ErrRejected},
		"over this link":     {store.PeerTopic{Source: "T"}, fsm.ErrRejected},
		"over another link":  {store.PeerTopic{Source: "T", OtherLink: true}, nil},
		"of another cluster": {store.PeerTopic{Source: "T", SourceCluster: "c"}, nil},
		"of another topic":   {store.PeerTopic{Source: "U", SourceCluster: "a"}, nil},
		"an ordinary topic":  {store.PeerTopic{}, nil},
	} {
		row.topic.Exists, row.topic.Readable, row.topic.Partitions, row.topic.Status = true, true, 1, fsm.Regular
		c, _ := standalone(t, store.Options{}, liar(row.topic))
		if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); !errors.Is(err, row.want) {
			t.Errorf("%s: %v, want %v", name, err, row.want)
		}
	}
}

// The source of a mirror is gone, and its name is wanted for a mirror of that
// mirror, over another link (S2).
func TestMirrorOfItsOwnMirror(t *testing.T) {
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB())
	w.mirror(w.a, "L", "T")
	w.settle()
	w.must(w.sim.DeleteTopic(t.Context(), "b", "T"))
	req := link.NewCreateRequest("bootstrap.servers", "a.example.com:9092")
	req.SourceClusterID = "a"
	w.link(w.b, "M", req)
	_, err := w.b.CreateMirror(t.Context(), "M", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	matches(t, err, fsm.ErrRejected)
	if te := (*fsm.TransitionError)(nil); !errors.As(err, &te) || te.Code != codes.TwoCycle {
		t.Errorf("got %v", err)
	}
	w.settle() // by now the mirror on a has failed, but it still is one
	_, err = w.a.AlterMirror(t.Context(), "L", "T", link.Failover, nil)
	w.must(err)
	w.settle()
	_, err = w.b.CreateMirror(t.Context(), "M", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
	w.must(err)
}
