package host_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// multiLog is a [host.MultiPartitionLog] that checks its calls.
type multiLog struct {
	host.Log
	t           *testing.T
	sharedCalls atomic.Int32
	// failsFirst makes partition 0 fail, and omitsResults shortens the result to that error.
	failsFirst, omitsResults atomic.Bool
}

func (l *multiLog) Append(context.Context, string, int, []host.Entry, int64) error {
	return errors.New("records must be copied by AppendPartitions")
}

func (l *multiLog) AppendPartitions(ctx context.Context, topic string, appends []host.PartitionAppend) []error {
	if l.omitsResults.Load() {
		return []error{errBadDisk}
	}

	errs, size, seen := make([]error, len(appends)), 0, map[int]bool{}
	for i, a := range appends {
		seen[a.Partition] = true
		for _, e := range a.Entries {
			size += len(e.Data)
		}
		if a.Partition == 0 && l.failsFirst.Load() {
			errs[i] = errBadDisk
		} else {
			errs[i] = l.Log.Append(ctx, topic, a.Partition, a.Entries, a.End)
		}
	}

	if len(appends) > 1 {
		l.sharedCalls.Add(1)
		if size > 256<<10 || len(seen) < len(appends) {
			l.t.Errorf("a call has %d bytes in %d appends to %d partitions", size, len(appends), len(seen))
		}
	}
	return errs
}

// newMultiLog returns servers on which a paused mirror topic t lacks 20 records in each of 8 partitions.
func newMultiLog(t *testing.T, size int, configs ...string) (west *copying, log *multiLog) {
	east, west := newCopying(t, func(_, west *copying) {
		log = &multiLog{Log: west.log, t: t}
		west.log = log
	}, configs...)
	east.produce("t", 7)
	west.createMirrors("t")
	settle()
	west.alter(link.Pause, "t")
	settle()
	for p := range 8 {
		east.fill("t", p, 20, size*(1+p))
	}
	return west, log
}

func TestPartitionsShareAnAppend(t *testing.T) {
	for name, c := range map[string]struct {
		verb    link.Verb
		size    int
		configs []string
	}{
		"Fetch":                       {verb: link.Resume, size: 2 * kB},
		"Drain":                       {verb: link.Promote, size: 2 * kB},
		"many chunks for a partition": {verb: link.Resume, size: 100, configs: []string{"replica.fetch.max.bytes", "1000"}},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			west, log := newMultiLog(t, c.size, c.configs...)
			west.setHook(func(ctx context.Context, _, _ string) error { return wait(ctx, time.Millisecond) })
			west.alter(c.verb, "t")
			for p := range 8 {
				west.awaitEnd("t", p, 20, 5*time.Second)
			}
			if log.sharedCalls.Load() == 0 {
				t.Error("no call had several partitions")
			}
		})
	}
}

func TestAPartitionOfASharedAppendFailsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west, log := newMultiLog(t, 100, "replica.fetch.max.bytes", "1000")
		log.failsFirst.Store(true)
		west.alter(link.Resume, "t")
		for p := 1; p < 8; p++ {
			west.awaitEnd("t", p, 20, time.Second)
		}
		time.Sleep(time.Minute)
		west.wantReason("t", "partition 0", errBadDisk.Error())

		log.failsFirst.Store(false)
		west.awaitEnd("t", 0, 20, 10*time.Second)
	})
}

func TestTooFewResultsOfASharedAppendAreShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		west, log := newMultiLog(t, 100)
		log.omitsResults.Store(true)
		west.alter(link.Resume, "t")
		time.Sleep(time.Minute)
		west.wantReason("t", errBadDisk.Error())
	})
}

func TestASharedAppendThatHangsIsNamed(t *testing.T) {
	bothHangs(t, "", func(t *testing.T, isDeaf bool) {
		west, _ := newMultiLog(t, 100)
		h := newHang(t, isDeaf)
		west.setHook(h.in("Append"))
		west.alter(link.Resume, "t")
		west.wantHang(h, "Log.AppendPartitions", "west")
	})
}

// largeLog is a [host.LargeAppendLog] on a disk with a rate in bytes a second.
type largeLog struct {
	host.Log
	limit, rate int
	largestCall atomic.Int64
}

func (l *largeLog) MaxAppendBytes() int { return l.limit }

func (l *largeLog) AppendPartitions(ctx context.Context, topic string, appends []host.PartitionAppend) []error {
	errs, size := make([]error, len(appends)), 0
	for i, a := range appends {
		for _, e := range a.Entries {
			size += len(e.Data)
		}
		errs[i] = l.Append(ctx, topic, a.Partition, a.Entries, a.End)
	}
	l.largestCall.Store(max(l.largestCall.Load(), int64(size)))
	time.Sleep(time.Duration(size) * time.Second / time.Duration(l.rate))
	return errs
}

func TestTheSizeOfALargeAppend(t *testing.T) {
	const partitions, entryBytes = 40, 50 * kB
	for name, c := range map[string]struct{ limit, rate, wantEntries int }{
		"the log's limit":       {limit: 625 * kB, rate: 100_000 * kB, wantEntries: 12},
		"the bytes of 100 ms":   {limit: 4 << 20, rate: 4250 * kB, wantEntries: 8},
		"a saturated disk":      {limit: 4 << 20, rate: 500 * kB, wantEntries: 5},
		"a limit below 256 KiB": {limit: -1, rate: 100_000 * kB, wantEntries: 5},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			log := &largeLog{limit: c.limit, rate: c.rate}
			east, west := newCopying(t, func(_, west *copying) {
				log.Log = west.log
				west.log = log
			})
			east.produce("t", partitions-1)
			for p := range partitions {
				east.fill("t", p, 1, entryBytes)
			}
			west.createMirrors("t")
			time.Sleep(10 * time.Second)

			if got := int(log.largestCall.Load()) / entryBytes; got != c.wantEntries {
				t.Errorf("the largest call has %d entries of 50 kB, want %d", got, c.wantEntries)
			}
		})
	}
}

// The failed records are read again after a second. A slow log lets that happen in the middle of a check.
func TestAFailedAppendStaysTheReasonUntilOneSucceeds(t *testing.T) {
	for _, call := range []time.Duration{100 * time.Millisecond, 300 * time.Millisecond, 700 * time.Millisecond, 1200 * time.Millisecond} {
		bubbleRun(t, "calls last "+call.String(), func(t *testing.T) {
			west, log := newMultiLog(t, 100)
			log.failsFirst.Store(true)
			west.setHook(func(ctx context.Context, _, _ string) error { return wait(ctx, call) })
			west.alter(link.Resume, "t")
			time.Sleep(time.Minute)
			for range 120 {
				west.wantReason("t", "partition 0", errBadDisk.Error())
				time.Sleep(500 * time.Millisecond)
			}

			log.failsFirst.Store(false)
			west.awaitEnd("t", 0, 20, 30*time.Second)
			time.Sleep(30 * time.Second)
			if reason := west.mirror("t").Reason.ErrorMessage; reason != "" {
				t.Errorf("after an append has succeeded, the reason is %q, want none", reason)
			}
		})
	}
}
