package store_test

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// liar is a peer that says what no peer can.
func liar(topic store.PeerTopic) *fake.Peer {
	return &fake.Peer{ID: new("b"), HalfErr: store.ErrLinkNotFound, Topic: &topic}
}

// What a peer says is checked before any of it is kept.
func TestPeersThatLie(t *testing.T) {
	good := store.PeerTopic{Exists: true, Readable: true, Partitions: 1, Status: fsm.Regular}
	for name, change := range map[string]func(*store.PeerTopic){
		"too many partitions":       func(p *store.PeerTopic) { p.Partitions = 1 << 31 },
		"an id that is too long":    func(p *store.PeerTopic) { p.ID = strings.Repeat("a", 65) },
		"an id that is none":        func(p *store.PeerTopic) { p.SourceID = "a/b" },
		"far too many partitions":   func(p *store.PeerTopic) { p.Partitions = math.MaxInt },
		"less than no partitions":   func(p *store.PeerTopic) { p.Partitions = -1 },
		"an end below 0":            func(p *store.PeerTopic) { p.EndOffsets = []int64{3, -1} },
		"a stop below 0":            func(p *store.PeerTopic) { p.StopOffsets = []int64{math.MinInt64} },
		"a number far ahead":        func(p *store.PeerTopic) { p.HighSequence = math.MaxUint32 },
		"a stop with a number so":   func(p *store.PeerTopic) { p.Sequence = 1<<20 + 1 },
		"a number as far as can be": func(p *store.PeerTopic) { p.HighSequence = 1 << 20 },
		"partitions as can be":      func(p *store.PeerTopic) { p.Partitions = math.MaxInt32 },
	} {
		t.Run(name, func(t *testing.T) {
			topic := good
			change(&topic)
			c, b := standalone(t, store.Options{}, liar(topic))
			if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
				t.Fatal(err)
			}
			before := dump(t, b)
			_, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
			if strings.Contains(name, "can be") {
				if err != nil {
					t.Errorf("refused: %v", err)
				}
			} else if !errors.Is(err, store.ErrRemoteInvalid) {
				t.Errorf("got %v", err)
			} else if after := dump(t, b); len(after) != len(before) {
				t.Error("something was written")
			}
			if _, err := c.ListMirrors(t.Context(), store.MirrorQuery{}); err != nil {
				t.Error(err)
			}
			if _, err := c.Duties(t.Context(), store.MirrorQuery{}); err != nil {
				t.Error(err)
			}
			if _, err := store.New("a", b, nil); err != nil {
				t.Error(err)
			}
		})
	}
}

// So is what the host says of its own topics, and reports.
func TestHostsThatLie(t *testing.T) {
	for _, info := range []store.TopicInfo{
		{Exists: true, Partitions: 1 << 31},
		{Exists: true, Partitions: -1},
		{Exists: true, Partitions: 1, EndOffsets: []int64{-1}},
		{Exists: true, Partitions: 1, ID: strings.Repeat("a", 65)},
		{Exists: true, Partitions: 1, ID: "a/b"},
	} {
		c, err := store.New("a", memstore.New(nil), &store.Options{Dialer: dialer{agreeable()}, Topics: fake.Topics(info)})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateLink(t.Context(), "L", fromB(), nil); err != nil {
			t.Fatal(err)
		}
		if _, err := c.CreateMirror(t.Context(), "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil); !errors.Is(err, kv.ErrMisuse) {
			t.Errorf("%+v: %v", info, err)
		}
	}
	w := newWorld(t, nil)
	w.link(w.a, "L", fromB())
	w.mirror(w.a, "L", "T")
	if _, err := seam.Of(w.a).Report(t.Context(), "L", "T", fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{-1}}, nil); !errors.Is(err, store.ErrInvalidRequest) {
		t.Errorf("a report of an offset below 0: %v", err)
	}
}

// A record that can't be read hides nothing of the others, keeps no cluster from
// opening, is told of, and can be dropped.
func TestDamagedRecord(t *testing.T) {
	ctx := t.Context()
	c, b := standalone(t, store.Options{}, agreeable())
	result, err := c.CreateLink(ctx, "L", fromB(), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range []string{"T1", "T2", "T3"} {
		if _, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: topic}, nil); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.AlterMirror(ctx, "L", "T2", link.Pause, nil); err != nil {
		t.Fatal(err)
	}
	key := "c/a/m/" + result.Link.ID.String() + "/T2"
	index := "c/a/s/" + result.Link.ID.String() + "/PAUSED/T2"
	bad := []byte{1, 2, 5, 0xff, 0xff, 0xff, 0xff, 0x7f} // 2^35-1 partitions
	if _, err := b.Commit(ctx, kv.Txn{Ops: []kv.Op{{Key: key, Value: bad}, {Key: index, Value: bad}}}); err != nil {
		t.Fatal(err)
	}
	var logged strings.Builder
	if c, err = store.New("a", b, &store.Options{Dialer: dialer{agreeable()}, Logger: slog.New(slog.NewTextHandler(&logged, nil))}); err != nil {
		t.Fatalf("New: %v", err)
	}
	page, err := c.ListMirrors(ctx, store.MirrorQuery{})
	if err != nil || len(page.Mirrors) != 2 {
		t.Errorf("ListMirrors: %d mirrors, %v", len(page.Mirrors), err)
	}
	if page, err := c.ListMirrors(ctx, store.MirrorQuery{Link: "L", Status: link.MirrorPaused}); err != nil || len(page.Mirrors) != 0 {
		t.Errorf("the paused: %+v, %v", page, err)
	}
	if duties, err := c.Duties(ctx, store.MirrorQuery{}); err != nil || len(duties.Duties) != 2 {
		t.Errorf("Duties: %+v, %v", duties, err)
	}
	if reply := c.Do(ctx, store.Call{Operation: link.OpGetLink, Link: "L"}); !strings.Contains(string(reply.Body), `"topic_names":["T1","T3"]`) {
		t.Errorf("Do: %s, %v", reply.Body, reply.Err)
	}
	if _, err := c.GetMirror(ctx, "L", "T2"); !errors.Is(err, store.ErrRecord) {
		t.Errorf("GetMirror: %v", err)
	}
	if !strings.Contains(logged.String(), "skipped a damaged record") || !strings.Contains(logged.String(), key) {
		t.Errorf("logged %s", logged.String())
	}
	list, err := c.Damaged(ctx)
	if err != nil || len(list) != 1 || list[0].Key != key || list[0].Link != result.Link.ID || list[0].Name != "T2" || !errors.Is(list[0].Err, store.ErrRecord) {
		t.Fatalf("Damaged: %+v, %v", list, err)
	}
	fine := list[0]
	fine.Name, fine.Key = "T1", strings.TrimSuffix(key, "T2")+"T1"
	if err := c.DropDamaged(ctx, fine); !errors.Is(err, store.ErrInvalidRequest) {
		t.Errorf("of a record that is well: %v", err)
	}
	late := list[0]
	late.Revision++
	if err := c.DropDamaged(ctx, late); !errors.Is(err, kv.ErrConflict) {
		t.Errorf("of a record that was written since: %v", err)
	}
	if err := c.DropDamaged(ctx, list[0]); err != nil {
		t.Fatal(err)
	}
	if list, err := c.Damaged(ctx); err != nil || list != nil {
		t.Errorf("after it was dropped: %+v, %v", list, err)
	}
	if _, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T2"}, nil); err != nil {
		t.Errorf("the topic can't be mirrored again: %v", err)
	}
	counts, err := c.CategoryCounts(ctx, "L")
	if err != nil || len(counts) != 1 || counts[0].Count != 3 {
		t.Errorf("counts: %+v, %v", counts, err)
	}
}

// The mirrors of a deleted link are collected, those too that can't be read.
func TestCollectDamaged(t *testing.T) {
	ctx := t.Context()
	c, b := standalone(t, store.Options{}, agreeable())
	result, err := c.CreateLink(ctx, "L", fromB(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for i := range 40 {
		names = append(names, "T"+string(rune('a'+i%26))+string(rune('a'+i/26)))
		if _, err := c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: names[i]}, nil); err != nil {
			t.Fatal(err)
		}
	}
	mirrors := "c/a/m/" + result.Link.ID.String() + "/"
	var ops []kv.Op
	for i, name := range names {
		if i%3 == 0 {
			ops = append(ops, kv.Op{Key: mirrors + name, Value: []byte("?")})
		}
	}
	ops = append(ops, kv.Op{Key: "c/a/d/not-an-id", Value: []byte{1}})
	if _, err := b.Commit(ctx, kv.Txn{Ops: ops}); err != nil {
		t.Fatal(err)
	}
	if err := c.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}); err != nil {
		t.Fatal(err)
	}
	if _, err := store.New("a", b, nil); err != nil {
		t.Fatalf("New: %v", err)
	}
	for key := range dump(t, b) {
		if strings.HasPrefix(key, mirrors) || strings.HasPrefix(key, "c/a/o/") || strings.HasPrefix(key, "c/a/s/") {
			t.Errorf("%s is left", key)
		}
	}
}

// A number near the end is no way to lock a topic in.
func TestSequencesDoNotWrap(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	half := w.link(w.a, "L", bidirectional("b"))
	w.link(w.b, "L", bidirectional("a"))
	w.mirror(w.a, "L", "T")
	w.settle()
	for _, seq := range []uint32{math.MaxUint32, math.MaxUint32 - 1, 1<<20 + 1} {
		if _, err := w.b.Inbound(ctx, store.PeerRequest{LinkID: half.ID, Topic: "T", Event: fsm.EventPeerReverse, Sequence: seq}); !errors.Is(err, store.ErrInvalidRequest) {
			t.Errorf("a reverse with number %d: %v", seq, err)
		}
	}
	if _, err := w.a.AlterMirror(ctx, "L", "T", link.ReverseAndStart, nil); err != nil {
		t.Fatal(err)
	}
	w.settle()
	if m, err := w.a.FindMirror(ctx, "T"); err != nil || m.Status != link.MirrorStopped {
		t.Errorf("a: %s, %v", m.Status, err)
	}
	if m, err := w.b.FindMirror(ctx, "T"); err != nil || m.Status != link.MirrorActive {
		t.Errorf("b: %s, %v", m.Status, err)
	}
}

// Where the numbers are used up, by a peer that took many steps, the topic can be
// paused, stopped and written to, but not reversed; and it can be once its link is
// made anew on both clusters, as the refusal says.
func TestNumbersUsedUp(t *testing.T) {
	ctx := t.Context()
	w := newWorld(t, nil)
	w.link(w.a, "L", bidirectional("b"))
	w.link(w.b, "L", bidirectional("a"))
	w.mirror(w.a, "L", "T")
	w.settle()
	doc := export(t, w.a, nil)
	w.must(w.a.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true})) // c is in its place
	for _, last := range []uint32{math.MaxUint32 - 1, math.MaxUint32} {
		doc := strings.Replace(doc, `"status":"ACTIVE"`, fmt.Sprintf(`"status":"ACTIVE","sequence":%d`, last), 1)
		c, err := store.New("a", memstore.New(nil), &store.Options{Dialer: dialer{w.b}})
		w.must(err)
		w.must(c.Import(ctx, strings.NewReader(doc)))
		for _, verb := range []link.Verb{link.ReverseAndStart, link.ReverseAndPause} {
			_, err := c.AlterMirror(ctx, "L", "T", verb, nil)
			matches(t, err, store.ErrLimit)
		}
		for _, verb := range []link.Verb{link.Pause, link.Resume, link.Promote} {
			if _, err := c.AlterMirror(ctx, "L", "T", verb, nil); err != nil {
				t.Errorf("%s after stop %d: %v", verb, last, err)
			}
		}
		m, err := seam.Of(c).Report(ctx, "L", "T", fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{0}, Facts: fsm.CaughtUp | fsm.Synced}, nil)
		if err != nil || !m.Writable() || m.State.Sequence != math.MaxUint32 {
			t.Errorf("a promote after stop %d gave %+v, %v", last, m.State, err)
		}
		w.must(c.DeleteLink(ctx, "L", nil))
		w.must(w.b.DeleteLink(ctx, "L", nil))
		w.link(w.b, "L", bidirectional("a"))
		w.link(c, "L", bidirectional("b"))
		_, err = c.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T"}, nil)
		w.must(err)
		if m, err := c.AlterMirror(ctx, "L", "T", link.ReverseAndStart, nil); err != nil || m.State.Attempt != 1 {
			t.Errorf("a reverse under a new link: %+v, %v", m.State, err)
		}
	}
}

// A record under a key that holds no link id is found, and can be dropped.
func TestDropRecordOfNoLink(t *testing.T) {
	c, b := standalone(t, store.Options{})
	if _, err := b.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: "c/a/m/no id/T", Value: []byte("?")}}}); err != nil {
		t.Fatal(err)
	}
	list, err := c.Damaged(t.Context())
	if err != nil || len(list) != 1 {
		t.Fatalf("found %+v, error %v", list, err)
	}
	if err := c.DropDamaged(t.Context(), list[0]); err != nil {
		t.Error(err)
	}
	if list, err := c.Damaged(t.Context()); err != nil || len(list) > 0 {
		t.Errorf("left are %+v, error %v", list, err)
	}
}
