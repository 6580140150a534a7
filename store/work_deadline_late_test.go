package store_test

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The source of T is missing from the start, and its deadline is after 5 minutes.
func TestALateTickNeedsASecondOne(t *testing.T) {
	for name, c := range map[string]struct {
		pauses []time.Duration // before each tick
		want   link.MirrorStatus
	}{
		"in time":                  {[]time.Duration{5 * time.Minute}, link.MirrorFailed},
		"one late tick":            {[]time.Duration{time.Hour}, link.MirrorActive},
		"an early and a late tick": {[]time.Duration{time.Minute, time.Hour}, link.MirrorActive},
		"two late ticks":           {[]time.Duration{time.Hour, 10 * time.Second}, link.MirrorFailed},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			s.must(s.seam().SourceMissing(t.Context(), "L", "T", nil))
			for _, pause := range c.pauses {
				time.Sleep(pause)
				s.must(s.seam().Tick(t.Context(), time.Time{}))
			}
			wantValue(t, "status", s.mirror().Status, c.want)
		})
	}
}

// An older program has stored the time when the deadline is due, in place of its begin.
func TestTheFirstTickMovesOldDeadlines(t *testing.T) {
	c := newClocks(t, 0, 0)
	c.must(c.createMirror(c.somebody, "L", "T1"))
	missing(t, c.first, "T0")
	missing(t, c.first, "T1")

	since, due := c.start.UnixMilli(), c.start.Add(5*time.Minute).UnixMilli()
	field := func(a, b int64) string { return string(binary.AppendVarint(binary.AppendVarint(nil, a+1), b+1)) }
	rewrite(t, c.disk, "c/a/m/", func(record string) string { return strings.Replace(record, field(since, since), field(since, due), 1) })
	for key := range dump(t, c.disk) {
		if old := strings.Replace(key, fmt.Sprintf("/%016x/", since), fmt.Sprintf("/%016x/", due), 1); old != key {
			c.must(second(c.disk.Commit(t.Context(), kv.Txn{Ops: []kv.Op{{Key: key, Delete: true}, {Key: old, Value: []byte{1}}}})))
		}
	}

	c.at = time.Minute
	restarted := c.open(&c.one)
	wantValue(t, "Next", tick(t, restarted, time.Time{}, 0).Next, time.Date(2026, 1, 1, 0, 5, 0, 0, time.UTC))
	c.at = 5 * time.Minute
	tick(t, restarted, time.Time{}, 2)
}

func TestOnlyATopicThatNeedsItsSourceGetsADeadline(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*scripted)
		want    bool
	}{
		"active":       {(*scripted).makeActive, true},
		"paused":       {(*scripted).makePaused, false},
		"failing over": {(*scripted).makeFailingOver, false},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			c.prepare(s)
			m, err := s.seam().SourceMissing(t.Context(), "L", "T", nil)
			wantErrorIs(t, err, nil)
			wantValue(t, "SourceMissing", m.SourceMissing, c.want)
		})
	}
}
