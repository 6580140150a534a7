package host_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// readDelays makes the reads of a server slow, once a test has set a duration.
type readDelays struct {
	host.Log
	// ofLog is the duration of a read of the server's log. ofSource is that of a read of the other cluster, which then
	// gets one entry.
	ofLog, ofSource atomic.Int64
}

func (s *readDelays) Read(ctx context.Context, topic string, partition int, from int64, maxBytes int) ([]host.Entry, error) {
	if err := wait(ctx, time.Duration(s.ofLog.Load())); err != nil {
		return nil, err
	}
	return s.Log.Read(ctx, topic, partition, from, maxBytes)
}

func (s *readDelays) install(server *copying) {
	s.Log, server.log = server.log, s
	server.line.onRead = func(ctx context.Context, request host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
		delay := time.Duration(s.ofSource.Load())
		if delay == 0 {
			return next()
		}
		if err := wait(ctx, delay); err != nil {
			return host.ReadAnswer{}, err
		}
		request.MaxBytes = 1
		return server.other.source.Load().Source().Read(ctx, request)
	}
}

// newSlowlyCompared returns two servers that have 10 records in each of the 3 partitions of the topic t.
func newSlowlyCompared(t *testing.T, prepare func(east, west *copying)) (east, west *copying) {
	east, west = newCopying(t, prepare)
	for p := range 3 {
		east.fill("t", p, 10, 100)
	}
	west.createMirrors("t")
	west.awaitEnd("t", 2, 10, time.Minute)
	settle()
	return east, west
}

// Not even one partition can be compared within Options.Timeout. At worst, an attempt reads two of the 30 records.
func TestASlowComparisonEnds(t *testing.T) {
	t.Parallel()
	for name, slowDown := range map[string]func(*readDelays){
		"slow source": func(s *readDelays) { s.ofSource.Store(int64(20 * time.Second)) },
		"slow log":    func(s *readDelays) { s.ofLog.Store(int64(25 * time.Second)) },
	} {
		if name == "slow log" && !testsize.Full() {
			continue
		}
		t.Run("restart with a "+name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var slow readDelays
				east, west := newSlowlyCompared(t, func(_, west *copying) { slow.install(west) })
				west.stop()
				slowDown(&slow)
				east.produce("t", 0, "new")
				west.start()
				west.awaitEnd("t", 0, 11, 20*time.Minute)
			})
		})

		t.Run("restore with a "+name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var slow readDelays
				east, west := newSlowlyCompared(t, func(east, _ *copying) { slow.install(east) })
				west.alter(link.Failover, "t")
				settle()
				east.produce("t", 0, "lost")
				slowDown(&slow)
				east.alter(link.TruncateAndRestore, "t")
				east.awaitEnd("t", 0, 10, 20*time.Minute)
			})
		})
	}
}

// The source gets another record at an offset that is compared already, while later offsets are not.
func TestAComparisonForgetsItsProgressInAnotherTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow readDelays
		east, west := newSlowlyCompared(t, func(_, west *copying) { slow.install(west) })
		west.stop()
		slow.ofSource.Store(int64(20 * time.Second))
		west.start()
		time.Sleep(150 * time.Second)

		east.stop()
		east.must(east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Records[0].Value = "other" })())
		east.start()
		slow.ofSource.Store(0)
		west.awaitStatus("t", link.MirrorFailed, 2*time.Minute)
	})
}

func TestAComparisonThatCannotAdvanceNamesItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow readDelays
		_, west := newSlowlyCompared(t, func(_, west *copying) { slow.install(west) })
		west.stop()
		slow.ofLog.Store(int64(61 * time.Second))
		west.start()
		time.Sleep(5 * time.Minute)

		if got := west.mirror("t").Reason.ErrorMessage; !strings.Contains(got, "1m0s") || !strings.Contains(got, "Options.Timeout") {
			t.Errorf("the reason is %q, want the limit and its option", got)
		}
	})
}
