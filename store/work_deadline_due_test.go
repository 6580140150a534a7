package store_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// A tick reads what is due and little more.
func TestTickReadsWhatIsDue(t *testing.T) {
	c, now := timed(t, 40)
	for i := range 40 {
		missing(t, c, fmt.Sprint("T", i))
	}
	if n := testing.AllocsPerRun(10, func() { tick(t, c, *now, 0) }); n > 2000 {
		t.Errorf("a tick with nothing due allocates %v times", n)
	}
	*now = now.Add(time.Hour)
	tick(t, c, *now, 40)
}

// d2030 is after every deadline.
var d2030 = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// duringTick calls do once: after a tick of the victim has read the link, before it reads that link's deadlines.
func (s *scene) duringTick(do func()) {
	s.intruder.Before(faultkv.Scan, func(_ context.Context, c faultkv.Call) error {
		if c.Limit > 1 && strings.HasPrefix(c.Key, "c/a/t/") {
			s.intruder.Before(faultkv.Scan, nil)
			do()
		}
		return nil
	})
}

// A deadline is neither lost nor forgotten if its link changes, or is deleted and made anew
// with its old id, while a tick looks.
func TestTickOfChangingLink(t *testing.T) {
	ctx := t.Context()
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, row := range map[string]struct {
		gone bool
		just func(s *scene)
		next time.Duration
	}{
		"longer time-out": {false, func(s *scene) {
			change := link.SetConfig("cluster.link.retry.timeout.ms", "600000")
			_, err := s.somebody.AlterLinkConfigs(ctx, "L", link.NewAlterConfigsRequest(change), nil)
			s.must(err)
		}, 10 * time.Minute},
		"old id": {true, func(s *scene) {
			s.must(s.createLink(s.somebody, "L", bidirectional("b")))
			s.must(s.createMirror(s.somebody, "L", "T0"))
			missing(t, s.somebody, "T0")
		}, 11 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			now := start
			s := newScene(t, store.Options{Now: func() time.Time { return now }})
			s.link(s.b, "L", bidirectional("a"))
			s.must(s.createLink(s.somebody, "L", bidirectional("b")))
			s.must(s.createMirror(s.somebody, "L", "T0"))
			missing(t, s.somebody, "T0")
			if row.gone {
				s.must(s.somebody.DeleteLink(ctx, "L", &store.DeleteLinkOptions{Force: true}))
			}
			now = start.Add(6 * time.Minute)
			s.duringTick(func() { row.just(s) })
			if next := tick(t, s.victim, now, 0).Next; !next.Equal(start.Add(row.next)) {
				t.Errorf("the next deadline is at %s", next)
			}
			tick(t, s.victim, start.Add(row.next), 1)
		})
	}
}

// What a tick returns follows from the link by which it decided, not from the one that it
// read first: the other mirrors' deadlines are neither later nor forgotten.
func TestTickOfLinkThatDecided(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	shorter := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.retry.timeout.ms", "300000"))
	for name, row := range map[string]struct {
		paused bool
		change *link.AlterConfigsRequest
		want   seam.TickResult
	}{
		"shorter time-out": {false, shorter, seam.TickResult{Failed: 2}},
		"resumed":          {true, pausing(false), seam.TickResult{Failed: 1, Next: start.Add(15 * time.Minute)}},
	} {
		t.Run(name, func(t *testing.T) {
			now := start
			s := newScene(t, store.Options{Now: func() time.Time { return now }})
			alter := func(req *link.AlterConfigsRequest) {
				_, err := s.somebody.AlterLinkConfigs(t.Context(), "L", req, nil)
				s.must(err)
			}
			s.must(s.createLink(s.somebody, "L", fromB("cluster.link.retry.timeout.ms", "600000")))
			for _, topic := range []string{"T0", "T1"} {
				s.must(s.createMirror(s.somebody, "L", topic))
				missing(t, s.somebody, topic)
				now = now.Add(5 * time.Minute)
			}
			now = now.Add(time.Minute)
			if row.paused {
				alter(pausing(true))
			}
			s.duringTick(func() { alter(row.change) })
			if next := tick(t, s.victim, now, row.want.Failed).Next; !next.Equal(row.want.Next) {
				t.Errorf("the next deadline is at %s", next)
			}
		})
	}
}
