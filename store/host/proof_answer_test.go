package host_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// renamedPeer is a cluster with a copy of another one's store, and so with the id of its link. The source of a reversal
// has another id there, since the copy has logs of its own.
func renamedPeer(c *store.Cluster, id string) store.Peer {
	return &fake.Peer{Peer: c, ID: &id, EditTopic: func(t *store.PeerTopic) {
		if t.Status == fsm.Regular {
			t.ID = "copy"
		}
	}}
}

func TestNoRequestIsAcceptedOnTheWordOfAnotherCluster(t *testing.T) {
	alter := func(verb link.Verb) func(*logServer) error {
		return func(s *logServer) error {
			_, err := s.cluster.AlterMirror(asAdmin(s.t.Context()), "dr", "t", verb, &store.WriteOptions{ValidateOnly: true})
			return err
		}
	}
	for _, c := range []struct {
		name    string
		prepare func(*testing.T) (asker *logServer)
		request func(*logServer) error
	}{
		{"create", func(t *testing.T) *logServer {
			_, west := newLogServers(t, nil)
			return west
		}, func(s *logServer) error {
			_, err := s.cluster.CreateMirror(asAdmin(s.t.Context()), "dr", &link.CreateMirrorRequest{SourceTopicName: "t"}, nil)
			return err
		}},
		{"reverse", func(t *testing.T) *logServer {
			_, west := mirroredLogs(t, nil)
			return west
		}, alter(link.ReverseAndStart)},
		{"restore", func(t *testing.T) *logServer {
			east, west := mirroredLogs(t, nil)
			west.alterAndWait(link.Failover)
			return east
		}, alter(link.TruncateAndRestore)},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			s := c.prepare(t)
			for _, id := range []string{"north", ""} {
				s.peer.Store(new(renamedPeer(s.other.cluster, id)))
				if err := c.request(s); !errors.Is(err, store.ErrPeerUnreachable) && !errors.Is(err, &fsm.TransitionError{Code: "peer-unreachable"}) {
					t.Errorf("with the id %q, the error is %v", id, err)
				}
			}
			s.peer.Store(nil)
			s.must(c.request(s))
		})
	}
}

func TestNoTopicIsTruncatedOnTheWordOfAnotherCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		west.alterAndWait(link.Failover)
		east.produce(0, "d=1")
		release := east.hold(fsm.Fence, store.ErrNotYet)
		east.alterAndWait(link.TruncateAndRestore)

		east.peer.Store(new(renamedPeer(west.cluster, "north")))
		release()
		time.Sleep(time.Minute)
		east.wantLog(0, 0, 4, "a=1", "b=1", "c=1", "d=1")
	})
}

func TestNoTopicFailsOnTheWordOfAnotherCluster(t *testing.T) {
	for name, distort := range map[string]func(*store.TopicInfo){
		"another id":       func(t *store.TopicInfo) { t.ID = "of-north" },
		"a shorter log":    func(t *store.TopicInfo) { t.EndOffsets[0], t.StableOffsets[0], t.Epochs[0].End = 1, 1, 1 },
		"fewer partitions": func(t *store.TopicInfo) { *t = withID(t.ID, logTo(3)) },
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := mirroredLogs(t, nil)
			west.peer.Store(new(renamedPeer(east.cluster, "north")))
			east.with(func() { east.distort = func(t *store.TopicInfo) error { distort(t); return nil } })
			time.Sleep(30 * time.Second)
			west.wantReasonText("another cluster answers")

			west.peer.Store(nil)
			time.Sleep(time.Minute)
			west.wantShown(link.MirrorFailed, "") // now the source itself says so
		})
	}
}

func TestAReversalNamesAnotherClusterAtTheAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		west.hold(fsm.Drain, store.ErrNotYet)
		west.alterAndWait(link.ReverseAndStart)
		west.peer.Store(new(renamedPeer(east.cluster, "north")))
		time.Sleep(2 * time.Minute)
		if reasons := west.shown().TransitionErrors; len(reasons) != 2 || !strings.Contains(reasons[1].ErrorMessage, "a cluster with another ID") {
			t.Errorf("after that of the long wait, the reasons are %+v", reasons)
		}
	})
}

// If the copy were fenced in place of the source, the reversal would end with two writable topics.
func TestACopyOfTheOtherClusterIsNotFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := mirroredLogs(t, nil)
		var export strings.Builder
		east.must(east.cluster.Export(t.Context(), &export, nil))
		north, err := store.New("north", memstore.New(nil), &store.Options{Topics: east})
		east.must(err)
		east.must(north.Import(t.Context(), strings.NewReader(strings.ReplaceAll(export.String(), `"east"`, `"north"`))))

		west.peer.Store(new(store.Peer(north)))
		west.alterAndWait(link.ReverseAndStart)
		time.Sleep(30 * time.Second)
		if m, err := north.GetMirror(asAdmin(t.Context()), "dr", "t"); !errors.Is(err, store.ErrMirrorNotFound) {
			t.Errorf("the topic of the copy is %s, %v", m.Status, err)
		}

		west.peer.Store(nil)
		time.Sleep(time.Minute)
		west.wantShown(link.MirrorStopped, "")
		east.wantShown(link.MirrorActive, "")
	})
}

func TestAnEmptyIDIsAFailedProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newLogServers(t, nil)
		west.peer.Store(new(renamedPeer(east.cluster, "")))
		if got, err := seam.Of(west.cluster).Probe(t.Context(), "dr"); err != nil || got.Event != fsm.EventProbeFailed {
			t.Errorf("the probe has reported %s, %v", got.Event, err)
		}
	})
}

func TestALinkWithoutARemoteIDRejectsItsOwnCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newLogServers(t, nil)
		request := link.NewCreateRequest("bootstrap.servers", "east:9092")
		_, err := west.cluster.CreateLink(asAdmin(t.Context()), "unchecked", request, &store.CreateLinkOptions{SkipRemote: true})
		west.must(err)

		west.peer.Store(new(store.Peer(west.cluster)))
		if got, err := seam.Of(west.cluster).Probe(t.Context(), "unchecked"); err != nil || got.Event != fsm.EventRemoteError {
			t.Errorf("the probe has reported %s, %v", got.Event, err)
		}
	})
}

func TestOnlyAPositiveAnswerEndsAReversal(t *testing.T) {
	for _, c := range []struct {
		name string
		edit func(*store.PeerTopic)
		want link.MirrorStatus
	}{
		{"fenced", func(*store.PeerTopic) {}, link.MirrorStopped},
		{"deleted", func(t *store.PeerTopic) { *t = store.PeerTopic{LinkID: t.LinkID, Status: fsm.Absent} }, link.MirrorStopped},
		{"no half, and replaced", func(t *store.PeerTopic) { *t = store.PeerTopic{ID: "replaced", Status: fsm.Regular} }, link.MirrorStopped},
		{"no half, and no id", func(t *store.PeerTopic) { *t = store.PeerTopic{Status: fsm.Absent} }, link.MirrorPendingSynchronize},
		{"reversed by another link", func(t *store.PeerTopic) { t.LinkID = link.ID{} }, link.MirrorPendingSynchronize},
		{"fenced for an earlier reversal", func(t *store.PeerTopic) { t.HighSequence-- }, link.MirrorPendingSynchronize},
		{"no status", func(t *store.PeerTopic) { t.Status = "" }, link.MirrorPendingSynchronize},
	} {
		bubbleRun(t, c.name, func(t *testing.T) {
			east, west := drainingLogs(t)
			west.peer.Store(new(store.Peer(&fake.Peer{Peer: east.cluster, EditTopic: c.edit})))
			if m, err := seam.Of(west.cluster).Report(t.Context(), "dr", "t", allDrained, nil); err != nil || m.State.Status != c.want {
				t.Errorf("the topic is %s, %v; want %s", m.State.Status, err, c.want)
			}
		})
	}
}

func TestNoReversalEndsAtAnUnknownOffset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := drainingLogs(t)
		west.with(func() { west.log(0).Leaderless = true })
		if _, err := seam.Of(west.cluster).Report(t.Context(), "dr", "t", allDrained, nil); !errors.Is(err, &fsm.TransitionError{Code: "not-caught-up"}) {
			t.Errorf("the report has the error %v", err)
		}
	})
}

var allDrained = fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced}

// drainingLogs returns two servers whose reversal lacks only its last report. West's Run has ended.
func drainingLogs(t *testing.T) (east, west *logServer) {
	east, west = mirroredLogs(t, nil)
	west.hold(fsm.Drain, store.ErrNotYet)
	west.alterAndWait(link.ReverseAndStart)
	west.must(west.stop())
	return east, west
}
