package store_test

import (
	"bytes"
	"context"
	"errors"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// wild is everything around a cluster that says numbers and texts: its peer, its
// ordinary topics, its clock, and the host that reports. What it says is right but
// for the things that are odd in a run: these are whatever a program can say.
type wild struct {
	t    *rapid.T
	odd  []string
	free bool // the topic that is asked about is not there yet
}

// sayings are the things that may be odd.
var sayings = []string{
	"cluster id", "half's id", "half's remote", "half's prefix", "partitions", "status", "source", "source's cluster",
	"stop", "high number", "stop offsets", "end offsets", "reply", "reply's number", "local partitions", "local ends", "clock",
	"replication", "reported offsets", "reported number", "mirror error", "transition", "link error", "threshold",
	"task error", "message", "asked number", "asked offsets", "topic id", "source id", "local id", "asked id",
}

func (w *wild) is(what string) bool {
	if !slices.Contains(sayings, what) {
		w.t.Fatalf("%q is missing among the sayings", what)
	}
	return slices.Contains(w.odd, what) && rapid.IntRange(0, 2).Draw(w.t, what+" odd") > 0
}

func (w *wild) number(what string, right int64) int64 {
	if !w.is(what) {
		return right
	}
	return rapid.OneOf(rapid.SampledFrom([]int64{
		math.MinInt64, math.MinInt32, -1, 0, math.MaxInt16 + 1, math.MaxInt32, math.MaxInt32 + 1, math.MaxUint32, math.MaxUint32 + 1, math.MaxInt64,
	}), rapid.Int64()).Draw(w.t, what)
}

func (w *wild) text(what, right string) string {
	if !w.is(what) {
		return right
	}
	return rapid.OneOf(rapid.SampledFrom([]string{
		"", "a/b", "..", "\x00", "\xff\xfe2", "\u202e", strings.Repeat("x", 300), strings.Repeat("y", 600_000),
	}), rapid.String()).Draw(w.t, what)
}

func (w *wild) offsets(what string, right ...int64) []int64 {
	if !w.is(what) {
		return right
	}
	offsets := make([]int64, rapid.SampledFrom([]int{0, 1, 2, 50_000, 60_000, 2_000_000}).Draw(w.t, what+" length"))
	end := rapid.SampledFrom([]int64{0, 1, -1, 1 << 40, math.MaxInt64, math.MinInt64}).Draw(w.t, what)
	for i := range offsets {
		offsets[i] = end
	}
	return offsets
}

func (w *wild) Dial(context.Context, store.Link) (store.Peer, error) { return w, nil }
func (w *wild) ClusterID(context.Context) (string, error)            { return w.text("cluster id", "b"), nil }

func (w *wild) Half(context.Context, string) (store.Half, error) {
	return store.Half{
		ID: link.ID{byte(w.number("half's id", 1))}, Mode: link.ModeBidirectional,
		ConnectionMode: link.ConnectionOutbound, RemoteClusterID: w.text("half's remote", "a"), Prefix: w.text("half's prefix", ""),
	}, nil
}

// PeerTopic is of a stopped topic, so that a mirror can be made of it, reversed to
// it, and restored from it.
func (w *wild) PeerTopic(_ context.Context, id link.ID, _ string) (store.PeerTopic, error) {
	return store.PeerTopic{
		ID: w.text("topic id", "t1"), SourceID: w.text("source id", "t2"),
		LinkID: id, Exists: true, Readable: true, Partitions: int(w.number("partitions", 1)),
		Status: link.MirrorStatus(w.text("status", string(link.MirrorStopped))),
		Source: w.text("source", ""), SourceCluster: w.text("source's cluster", ""),
		Sequence: uint32(w.number("stop", 9)), HighSequence: uint32(w.number("high number", 9)),
		StopOffsets: w.offsets("stop offsets", 3), EndOffsets: w.offsets("end offsets", 3),
	}, nil
}

func (w *wild) Inbound(_ context.Context, r store.PeerRequest) (store.PeerReply, error) {
	status := link.MirrorStatus(w.text("reply", string(link.MirrorPendingMirror)))
	return store.PeerReply{Status: status, Sequence: uint32(w.number("reply's number", int64(r.Sequence)))}, nil
}

func (w *wild) Topic(context.Context, string) (store.TopicInfo, error) {
	return store.TopicInfo{ID: w.text("local id", "t2"), Exists: !w.free, Partitions: int(w.number("local partitions", 1)), EndOffsets: w.offsets("local ends", 3)}, nil
}

func (w *wild) now() time.Time {
	return time.UnixMilli(w.number("clock", 1767225600000))
}

func (w *wild) create(ctx context.Context, c *store.Cluster, topic string) {
	w.free = true
	_, _ = c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: topic, ReplicationFactor: int(w.number("replication", 3))}, nil)
	w.free = false
}

// act does one thing; whether it is refused does not matter here.
func (w *wild) act(ctx context.Context, c *store.Cluster) {
	topic := rapid.SampledFrom([]string{"T", "U"}).Draw(w.t, "topic")
	event := func(name fsm.Event) fsm.MirrorEvent {
		return fsm.MirrorEvent{
			Name: name, Facts: fsm.CaughtUp | fsm.Synced, Offsets: w.offsets("reported offsets", 3), Sequence: uint32(w.number("reported number", 0)),
			Error: link.MirrorError(w.text("mirror error", "")), Transition: link.TaskErrorCode(w.text("transition", "")),
		}
	}
	switch rapid.SampledFrom([]string{"create", "alter", "work", "work", "report", "link", "missing", "inbound"}).Draw(w.t, "act") {
	case "create":
		w.create(ctx, c, topic)
	case "alter":
		_, _ = c.AlterMirror(ctx, "L", topic, rapid.SampledFrom(link.Verbs()).Draw(w.t, "verb"), nil)
	case "work":
		page, _ := c.Duties(ctx, store.MirrorQuery{})
		done := map[fsm.DutyKind]fsm.Event{
			fsm.Synchronize: fsm.EventSynchronized, fsm.Drain: fsm.EventDrained, fsm.StopLocally: fsm.EventDrained, fsm.Truncate: fsm.EventTruncated,
		}
		for _, d := range page.Duties {
			if name := done[d.Kind]; name != "" {
				_, _ = seam.Of(c).Report(ctx, d.Link, d.Topic, event(name), nil)
			}
			_ = seam.Of(c).Deliver(ctx, d, nil)
		}
	case "report":
		_, _ = seam.Of(c).Report(ctx, "L", topic, event(rapid.SampledFrom([]fsm.Event{
			fsm.EventSourceFailed, fsm.EventStalled, fsm.EventPartitionsAdded, fsm.EventOffsetsAgreed, fsm.EventDeleteTopic,
		}).Draw(w.t, "event")), nil)
	case "link":
		_, _ = c.ReportLink(ctx, "L", fsm.LinkEvent{
			Name:  rapid.SampledFrom([]fsm.Event{fsm.EventProbeFailed, fsm.EventRemoteError, fsm.EventLinkFailed, fsm.EventRepaired}).Draw(w.t, "link event"),
			Error: link.LinkError(w.text("link error", "")), Threshold: int(w.number("threshold", 5)),
		}, nil)
		_, _ = c.ReportTask(ctx, "L", store.TaskReport{
			Task: link.TaskNames()[3], Event: fsm.EventTaskError, Error: link.TaskErrorCode(w.text("task error", "")), Message: w.text("message", ""),
		}, nil)
	case "missing":
		_, _ = seam.Of(c).SourceMissing(ctx, "L", topic, nil)
		_, _ = seam.Of(c).Tick(ctx, w.now())
	case "inbound":
		half, _ := c.Half(ctx, "L")
		for _, name := range []fsm.Event{fsm.EventPeerReverse, fsm.EventPeerStopped} {
			_, _ = c.Inbound(ctx, store.PeerRequest{
				LinkID: half.ID, Topic: topic, Event: name, Sequence: uint32(w.number("asked number", 20)), StopOffsets: w.offsets("asked offsets", 3), TopicID: w.text("asked id", "t1"),
			})
		}
	}
}

// Whatever peers, hosts and clocks say: what is kept of it can be read, listed,
// exported and imported, and changed and deleted again.
func TestWhateverIsSaidCanBeRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ctx, b := t.Context(), memstore.New(nil)
		w := &wild{t: t, odd: rapid.SliceOfNDistinct(rapid.SampledFrom(sayings), 1, 2, rapid.ID).Draw(t, "odd")}
		must := func(what string, err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("%s: %.300v", what, err)
			}
		}
		c, err := store.New("a", b, &store.Options{Dialer: w, Topics: w, Now: w.now})
		must("New", err)
		req := bidirectional("b")
		req.RemoteClusterID = "" // whatever the peer says it is
		if _, err = c.CreateLink(ctx, "L", req, nil); err != nil {
			_, err = c.CreateLink(ctx, "L", bidirectional("b"), &store.CreateLinkOptions{SkipRemote: true})
			must("a link without the other half", err)
		}
		w.create(ctx, c, "T")
		for range rapid.IntRange(3, 12).Draw(t, "steps") {
			w.act(ctx, c)
			damage, err := c.Damaged(ctx)
			if must("Damaged", err); len(damage) > 0 {
				t.Fatalf("written and not to be read: %.300v", damage)
			}
		}
		c, err = store.New("a", b, nil)
		must("New again", err)
		var doc bytes.Buffer
		must("Export", c.Export(ctx, &doc, nil))
		other, err := store.New("a", memstore.New(nil), nil)
		must("another New", err)
		must("Import", other.Import(ctx, &doc))
		_, err = c.AlterLinkConfigs(ctx, "L", pausing(true), nil)
		must("SetPaused", err)
		page, err := c.ListMirrors(ctx, store.MirrorQuery{})
		must("ListMirrors", err)
		for _, m := range page.Mirrors {
			if _, err := c.AlterMirror(ctx, "L", m.Topic, link.Failover, nil); err == nil {
				_, err = seam.Of(c).Report(ctx, "L", m.Topic, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{1}}, nil)
				must("failing over", err)
			}
			must("deleting a topic", seam.Of(c).TopicDeleted(ctx, m.Topic))
		}
		must("DeleteLink", c.DeleteLink(ctx, "L", nil))
	})
}

// A cluster that has no id, and a half without one, are nobody's other end.
func TestPeersWithoutIDs(t *testing.T) {
	for _, odd := range []string{"cluster id", "half's id"} {
		rapid.Check(t, func(t *rapid.T) {
			w := &wild{t: t, odd: []string{odd}}
			c, err := store.New("a", memstore.New(nil), &store.Options{Dialer: w})
			if err != nil {
				t.Fatal(err)
			}
			req := bidirectional("b")
			req.RemoteClusterID = ""
			result, err := c.CreateLink(t.Context(), "L", req, nil)
			switch l := result.Link; {
			case err == nil && (link.CheckClusterID(l.RemoteClusterID) != nil || l.ID.IsZero()):
				t.Fatalf("%+v was created", l)
			case err != nil && !errors.Is(err, store.ErrRemoteInvalid):
				t.Fatal(err)
			}
		})
	}
}

// What is imported is held to what is written: a document and listings that say
// numbers which no record takes are refused, or the numbers do no harm.
func TestImportOfNumbersThatNoRecordTakes(t *testing.T) {
	ctx := t.Context()
	doc := export(t, full(t, nil), nil)
	for _, number := range []string{"-1", "2147483648", "9223372036854775807"} {
		for _, member := range []string{`"partitions":`, `"health":"HEALTHY","failures":`, `"status":"ACTIVE","replication_factor":`} {
			name, _, _ := strings.Cut(member, ":")
			bad := regexp.MustCompile(name+`:("?\w+"?)`).ReplaceAllString(doc, member+number)
			b := memstore.New(nil)
			c, err := store.New("a", b, nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := c.Import(ctx, strings.NewReader(bad)); !errors.Is(err, store.ErrInvalidRequest) || len(dump(t, b)) > 0 {
				t.Errorf("%s%s: %v, and %d records", member, number, err, len(dump(t, b)))
			}
		}
	}
	c, _ := standalone(t, store.Options{}, agreeable())
	forever := "9223372036854775807"
	_, err := c.ImportListings(ctx, &store.Listings{
		Links:   []link.LinkData{{LinkName: "L", SourceClusterID: "b"}},
		Configs: []link.LinkConfigData{{LinkName: "L", Name: "cluster.link.retry.timeout.ms", Value: &forever}},
		Mirrors: []link.MirrorData{{LinkName: "L", MirrorTopicName: "T", MirrorStatus: link.MirrorActive}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := seam.Of(c).SourceMissing(ctx, "L", "T", nil); err != nil {
		t.Error(err)
	}
	if damage, err := c.Damaged(ctx); err != nil || len(damage) > 0 {
		t.Errorf("%+v, %v", damage, err)
	}
}
