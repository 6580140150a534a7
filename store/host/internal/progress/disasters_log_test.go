package progress

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

const (
	crashBeforeSave = "a crash right before a save or a cut"
	crashAfterSave  = "a crash right after a save or a cut"
)

// crashingLog is the log of a server in [TestDisasters]. From a crash until recover, the server changes neither its log nor
// its store.
type crashingLog struct {
	fakeplane.Stored
	server        *chainServer
	events        *eventCounts
	failsSearches atomic.Bool
	// uncutFrom is nil, or lets no truncation end: the partitions from that one on can't be cut.
	uncutFrom atomic.Pointer[int]

	mu sync.Mutex
	// countdown is the number of the save or cut at which the server crashes, or 0. isDone makes that call take effect.
	countdown       int
	isDone, crashed bool
}

func newCrashingLog(s *chainServer, events *eventCounts) *crashingLog {
	l := &crashingLog{server: s, events: events}
	l.Stored = fakeplane.Stored{Logs: s.logs, Before: func(_ context.Context, method, _ string) error {
		switch {
		case l.hasCrashed():
			return errKilled
		case method == "OffsetsAt" && l.failsSearches.Load(), method == "LowerOffsets" && l.uncutFrom.Load() != nil:
			return errInjected
		}
		return nil
	}}
	return l
}

func (l *crashingLog) planCrash(countdown int, isDone bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.countdown, l.isDone = countdown, isDone
}

func (l *crashingLog) hasCrashed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.crashed
}

func (l *crashingLog) recover() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.crashed = false
}

// change makes a change of the log, unless the server crashes before it.
func (l *crashingLog) change(do func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	switch {
	case l.crashed:
		return errKilled
	case l.countdown != 1:
		l.countdown = max(l.countdown-1, 0)
		return do()
	}

	l.countdown, l.crashed = 0, true
	l.server.backend.Fail(faultkv.Commit, errKilled)
	if !l.isDone {
		l.events.count(crashBeforeSave)
		return errKilled
	}
	l.events.count(crashAfterSave)
	if err := do(); err != nil {
		return err
	}
	return errKilled
}

func (l *crashingLog) SaveState(ctx context.Context, topic string, state []byte) error {
	return l.change(func() error { return fakeplane.Stored{Logs: l.Logs}.SaveState(ctx, topic, state) })
}

func (l *crashingLog) Cut(ctx context.Context, topic string, partition int, end int64) error {
	if from := l.uncutFrom.Load(); from != nil && partition >= *from {
		return errInjected
	}
	return l.change(func() error { return fakeplane.Stored{Logs: l.Logs}.Cut(ctx, topic, partition, end) })
}

func (l *crashingLog) Describe(ctx context.Context, topic string) (store.TopicInfo, error) {
	info, err := l.Stored.Describe(ctx, topic)
	if info.Exists {
		info.Retention = &store.Retention{Millis: int64(disasterRetention / time.Millisecond), Bytes: -1}
	}
	return info, err
}

func (l *crashingLog) Topics(context.Context) ([]string, error) {
	l.server.logs.Lock()
	defer l.server.logs.Unlock()
	return l.server.logs.Names(), nil
}
