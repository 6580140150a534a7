package store_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
)

// oldHost is a server as it was written before there was Cluster.Work: it has no Options.Host, polls
// its duties, and reports no fence. Such servers exist, so this one must not be adapted.
type oldHost struct {
	*store.Cluster
	t     *testing.T
	logs  map[string][]string
	other *oldHost
}

func (h *oldHost) Dial(context.Context, store.Link) (store.Peer, error) { return h.other, nil }

func (h *oldHost) Topic(_ context.Context, name string) (store.TopicInfo, error) {
	log, ok := h.logs[name]
	if !ok {
		return store.TopicInfo{}, nil
	}
	return store.TopicInfo{Exists: true, Partitions: 1, EndOffsets: []int64{int64(len(log))}}, nil
}

// round does everything that is due.
func (h *oldHost) round(ctx context.Context) error {
	s, err := h.Snapshot(ctx)
	if err != nil {
		return err
	}
	for _, l := range s.Links {
		if _, err := h.Probe(ctx, l.Name); err != nil {
			return err
		}
	}
	page, err := h.Duties(ctx, store.MirrorQuery{})
	if err != nil {
		return err
	}
	for _, d := range page.Duties {
		var e fsm.MirrorEvent
		switch d.Kind {
		case fsm.Fetch:
			h.logs[d.Topic] = append(h.logs[d.Topic], h.other.logs[d.SourceTopic][len(h.logs[d.Topic]):]...)
		case fsm.Fence: // producers ask FindMirror
		case fsm.Synchronize:
			e = fsm.MirrorEvent{Name: fsm.EventSynchronized, Facts: fsm.CaughtUp}
		case fsm.Drain:
			e = fsm.MirrorEvent{Name: fsm.EventDrained, Facts: fsm.CaughtUp | fsm.Synced}
		case fsm.StopLocally:
			e = fsm.MirrorEvent{Name: fsm.EventDrained}
		case fsm.Truncate:
			h.logs[d.Topic] = h.logs[d.Topic][:d.Offsets[0]]
			e = fsm.MirrorEvent{Name: fsm.EventTruncated}
		default:
			err = h.Deliver(ctx, d)
		}
		if err == nil && e.Name != "" {
			_, err = h.Report(ctx, d.Link, d.Topic, e, nil)
		}
		if err != nil && !errors.Is(err, fsm.ErrRejected) { // it was done in the same round
			return err
		}
	}
	_, err = h.Tick(ctx, time.Time{})
	return err
}

// verb changes a mirror topic and waits until both halves have a status.
func (h *oldHost) verb(v link.Verb, want, other link.MirrorStatus) {
	h.t.Helper()
	ctx := h.t.Context()
	from, err := h.Revision(ctx)
	if err == nil {
		_, err = h.AlterMirror(ctx, "dr", "orders", v, nil)
	}
	if err != nil {
		h.t.Fatalf("%s: %v", v, err)
	}
	for e, err := range h.Watch(ctx, from) { // the verb
		if err != nil || e.Name != string(v) {
			h.t.Fatalf("the first event after %s is %s, %v", v, e.Name, err)
		}
		break
	}
	status := func(h *oldHost) link.MirrorStatus {
		m, err := h.FindMirror(ctx, "orders")
		if errors.Is(err, store.ErrMirrorNotFound) {
			return fsm.Regular
		}
		return m.Status
	}
	for range 20 {
		if err := errors.Join(h.round(ctx), h.other.round(ctx)); err != nil {
			h.t.Fatalf("%s: %v", v, err)
		}
		if status(h) == want && status(h.other) == other {
			return
		}
	}
	h.t.Fatalf("after %s the topic is %s and %s, not %s and %s", v, status(h), status(h.other), want, other)
}

// produce appends a record if producers may write.
func (h *oldHost) produce(value string) bool {
	m, err := h.FindMirror(h.t.Context(), "orders")
	if err == nil && !m.Writable() {
		return false
	}
	h.logs["orders"] = append(h.logs["orders"], value)
	return true
}

// A server of the old API finishes every reverse and restore.
func TestOldHost(t *testing.T) {
	east := &oldHost{t: t, logs: map[string][]string{"orders": {"one"}}}
	west := &oldHost{t: t, logs: map[string][]string{}, other: east}
	east.other = west
	for id, h := range map[string]*oldHost{"east": east, "west": west} {
		var err error
		if h.Cluster, err = store.New(id, memstore.New(nil), &store.Options{Dialer: h, Topics: h}); err != nil {
			t.Fatal(err)
		}
	}
	for _, h := range []*oldHost{east, west} {
		r := link.NewCreateRequest("bootstrap.servers", "other.example.com:9092", "link.mode", "BIDIRECTIONAL")
		if _, err := h.CreateLink(t.Context(), "dr", r, nil); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := west.CreateMirror(t.Context(), "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil); err != nil {
		t.Fatal(err)
	}

	west.verb(link.ReverseAndStart, link.MirrorStopped, link.MirrorActive)
	if east.produce("refused") || !west.produce("two") {
		t.Error("after a reverse producers may write to the wrong side")
	}
	east.verb(link.ReverseAndPause, link.MirrorStopped, link.MirrorPaused)
	if west.produce("refused") || !east.produce("three") {
		t.Error("after the second reverse producers may write to the wrong side")
	}
	west.verb(link.Resume, link.MirrorActive, link.MirrorStopped)
	west.verb(link.Failover, link.MirrorStopped, link.MirrorStopped)
	if !east.produce("given up") || !west.produce("four") {
		t.Error("after a failover producers may not write to both sides")
	}
	east.verb(link.TruncateAndRestore, link.MirrorActive, link.MirrorStopped)
	east.verb(link.Promote, link.MirrorStopped, link.MirrorStopped)
	want := []string{"one", "two", "three", "four"}
	if !slices.Equal(east.logs["orders"], want) || !slices.Equal(west.logs["orders"], want) {
		t.Errorf("the logs are %q and %q, not %q", east.logs["orders"], west.logs["orders"], want)
	}
}
