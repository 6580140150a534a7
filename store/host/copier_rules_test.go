package host_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// Each case breaks a rule that internal/docs/SERVER.md leaves to a server with a Copier, and says that the library catches. The
// mirror topic's health must then name the fault.
func TestBrokenRulesAreShown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		// fault is one of a ruleBreakingLog, which has it on east if atSource is set.
		fault    string
		atSource bool
		// then is nil, or follows the first copy.
		then func(east, west *copying)
		want string
	}{
		{fault: "no id", want: "set TopicInfo.ID"},
		{fault: "no starts", want: "set TopicInfo.StartOffsets"},
		{fault: "Grow adds one partition", want: "after Log.Grow to 2"},
		{fault: "Append ends at its last entry", want: "after Log.Append"},
		{fault: "Trim keeps the start", want: "after Log.Trim"},
		{fault: "SaveState stores nothing", want: "was not stored"},
		{fault: "Read skips an entry", atSource: true, want: "Log.Read has skipped offsets"},
		{fault: "Read begins at the start", atSource: true, want: "Log.Read of partition 0", then: func(east, _ *copying) { east.produce("t", 0, "d") }},
		{fault: "Read returns a batch", atSource: true, want: "the log is no BatchLog"},
		{fault: "Cut does nothing", want: "after Log.Cut", then: func(east, west *copying) {
			west.alter(link.ReverseAndStart, "t")
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
			east.awaitStatus("t", link.MirrorActive, time.Minute)
			east.alter(link.Failover, "t")
			east.awaitStatus("t", link.MirrorStopped, time.Minute)
			west.produce("t", 0, "given up")
			west.alter(link.TruncateAndRestore, "t")
		}},
		{fault: "retention is outside Expire", want: "lacks the offsets 1 to 1", then: func(east, west *copying) {
			west.must(west.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(2) })())
			east.produce("t", 0, "d")
		}},
	} {
		t.Run(c.fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, func(east, west *copying) {
					faulty := west
					if c.atSource {
						faulty = east
					}
					faulty.log = ruleBreakingLog{faulty.log, c.fault}
				})
				east.produce("t", 0, "a", "b", "c")
				east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(1) })
				east.produce("t", 1)
				if c.fault == "Append ends at its last entry" {
					east.setTombstones("t", time.Hour)
					east.produce("t", 0, "k=")
					east.compact("t")
				}
				west.createMirrors("t")
				settle()
				if c.then != nil {
					west.must(west.health())
					c.then(east, west)
				}

				time.Sleep(2 * time.Minute)
				if err := west.health(); err == nil || !strings.Contains(err.Error(), c.want) {
					t.Errorf("the health is %v, want %q", err, c.want)
				}
			})
		})
	}
}

// ruleBreakingLog is a log with a fault.
type ruleBreakingLog struct {
	host.Log
	fault string
}

func (l ruleBreakingLog) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	info, err := l.Log.Describe(ctx, topic)
	switch l.fault {
	case "no id":
		info.ID = ""
	case "no starts":
		info.StartOffsets = nil
	}
	return info, err
}

func (l ruleBreakingLog) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	if l.fault == "Read begins at the start" {
		from = 0
	}
	entries, err := l.Log.Read(ctx, topic, partition, from, maxBytes)
	switch {
	case l.fault == "Read skips an entry":
		entries = slices.DeleteFunc(entries, func(e host.Entry) bool { return e.Offset == 1 })
	case l.fault == "Read returns a batch" && len(entries) > 1:
		entries[0].LastDelta = int64(len(entries) - 1)
		entries = entries[:1]
	}
	return entries, err
}

func (l ruleBreakingLog) Grow(ctx context.Context, topic string, partitions int, configs map[string]string) error {
	if l.fault == "Grow adds one partition" {
		partitions = 1
	}
	return l.Log.Grow(ctx, topic, partitions, configs)
}

func (l ruleBreakingLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	if l.fault == "Append ends at its last entry" {
		if len(entries) == 0 {
			return nil
		}
		end = entries[len(entries)-1].Next()
	}
	return l.Log.Append(ctx, topic, partition, entries, end)
}

func (l ruleBreakingLog) Trim(ctx context.Context, topic string, partition int, start int64) error {
	if l.fault == "Trim keeps the start" {
		return nil
	}
	return l.Log.Trim(ctx, topic, partition, start)
}

func (l ruleBreakingLog) Cut(ctx context.Context, topic string, partition int, end int64) error {
	if l.fault == "Cut does nothing" {
		return nil
	}
	return l.Log.Cut(ctx, topic, partition, end)
}

func (l ruleBreakingLog) SaveState(ctx context.Context, topic string, state []byte) error {
	if l.fault == "SaveState stores nothing" {
		return nil
	}
	return l.Log.SaveState(ctx, topic, state)
}
