package store_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// A link or mirror of the largest size that is taken can be changed and deleted
// as any other, and what is larger is refused when it is brought.
func TestWhatIsStoredCanBeChanged(t *testing.T) {
	ctx := t.Context()
	big := func(size int) link.Config { return link.NewConfig("ssl.cipher.suites", strings.Repeat("c", size)) }
	taken, refused, mirrors := 0, 0, 0
	for size := kv.MaxTxnBytes / 16; size <= kv.MaxTxnBytes+kv.MaxTxnBytes/16; size += kv.MaxTxnBytes / 16 {
		w := newWorld(t, nil)
		req := fromB()
		req.Configs = append(req.Configs, big(size))
		if _, err := w.a.CreateLink(ctx, "L", req, nil); err != nil {
			matches(t, err, kv.ErrTooLarge)
			w.link(w.a, "L", fromB())
			if mirrorOfSize(t, w, big(size)) {
				mirrors++
			}
			_, err := w.a.AlterLinkConfigs(ctx, "L", link.NewAlterConfigsRequest(link.SetConfig("ssl.cipher.suites", strings.Repeat("c", size))), nil)
			matches(t, err, kv.ErrTooLarge)
			refused++
			continue
		}
		taken++
		if mirrorOfSize(t, w, big(size)) {
			mirrors++
		}
		_, err := w.a.AlterLinkConfigs(ctx, "L", pausing(true), nil)
		w.must(err)
		_, err = w.a.AlterLinkConfigs(ctx, "L", pausing(false), nil)
		w.must(err)
		for range 4 {
			_, err = w.a.ReportLink(ctx, "L", fsm.LinkEvent{Name: fsm.EventProbeFailed, Error: link.LinkTimeout}, nil)
			w.must(err)
		}
		_, err = w.a.AlterLinkConfigs(ctx, "L", link.NewAlterConfigsRequest(link.SetConfig("ssl.cipher.suites", strings.Repeat("d", size))), nil)
		w.must(err)
		w.must(w.a.DeleteLink(ctx, "L", nil))
	}
	if taken < 4 || refused < 4 || mirrors < 2 {
		t.Errorf("%d sizes are taken and %d refused, %d of mirrors", taken, refused, mirrors)
	}
}

// mirrorOfSize takes a mirror with a config through its life; false where it is
// refused for its size.
func mirrorOfSize(t *testing.T, w *world, config link.Config) bool {
	ctx := t.Context()
	w.must(w.sim.CreateTopic("b", "T", 1))
	if _, err := w.a.CreateMirror(ctx, "L", &link.CreateMirrorRequest{SourceTopicName: "T", Configs: []link.Config{config}}, nil); err != nil {
		matches(t, err, kv.ErrTooLarge)
		return false
	}
	for _, verb := range []link.Verb{link.Pause, link.Resume, link.Failover} {
		_, err := w.a.AlterMirror(ctx, "L", "T", verb, nil)
		w.must(err)
	}
	for _, e := range []fsm.MirrorEvent{
		{Name: fsm.EventStalled, Transition: link.TaskInternalError},
		{Name: fsm.EventDrained, Offsets: slices.Repeat([]int64{math.MaxInt64}, 10_000)},
		{Name: fsm.EventDeleteTopic},
	} {
		_, err := seam.Of(w.a).Report(ctx, "L", "T", e, nil)
		w.must(err)
	}
	return true
}
