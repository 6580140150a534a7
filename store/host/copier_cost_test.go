package host_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

// quietTopics returns servers with that many empty topics, which west mirrors.
func quietTopics(tb testing.TB, n int) (east, west *copying, topics []string) {
	east, west = newCopying(tb, nil)
	topics = numberedTopics("t", n)
	for _, topic := range topics {
		east.produce(topic, 0)
	}
	west.createMirrors(topics...)
	return east, west, topics
}

func TestIdleTopicsCostByTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const records = 200
		east, west, topics := quietTopics(t, testsize.Of(500, 2000))
		east.produce("unmirrored", 0)
		time.Sleep(3*time.Second + time.Millisecond)

		var calls atomic.Int64
		east.setHook(func(context.Context, string, string) error { calls.Add(1); return nil })
		east.produce("unmirrored", 0, "x")
		synctest.Wait()
		if calls.Load() > 0 {
			t.Errorf("a write to another topic costs %d calls of the log", calls.Load())
		}

		east.produce(topics[records], 0, "lone")
		synctest.Wait()
		west.wantValues(topics[records], "lone")

		for i := range records + 30 {
			if i < records {
				east.produce(topics[i], 0, "x")
			}
			if i >= 30 { // 0.15 s later
				west.wantValues(topics[i-30], "x")
			}
			time.Sleep(5 * time.Millisecond)
		}
		if got := calls.Load(); got > 40_000 {
			t.Errorf("%d records among %d topics cost %d calls of the log", records, len(topics), got)
		}
	})
}

func TestProducersShareATopicButStarveNoFence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const producers = 8
		east, west := newMirrored(t, nil)
		east.restart()
		time.Sleep(10 * time.Second)

		var writing, written atomic.Int64
		var all sync.WaitGroup
		for range producers {
			all.Go(func() {
				var err error
				for err == nil {
					err = east.WriteShared(t.Context(), "t", func() error {
						writing.Add(1)
						defer writing.Add(-1)
						time.Sleep(100 * time.Millisecond)
						written.Add(1)
						return east.edit("t", func(t *fakeplane.Topic) { east.logs.Append(&t.Partitions[0], fakeplane.Record{}) })()
					})
				}
				if !errors.Is(err, host.ErrReadOnly) {
					t.Error(err)
				}
			})
			time.Sleep(time.Millisecond)
		}

		h := newHang(t, false)
		east.setHook(h.in("Describe"))
		go east.Topic(t.Context(), "t")
		time.Sleep(time.Second)
		if got := written.Load(); got != 10*producers {
			t.Errorf("beside a slow description, %d records were written", got)
		}
		h.end()

		east.must(east.Write(t.Context(), "t", func() error {
			time.Sleep(time.Millisecond)
			if writing.Load() > 0 {
				t.Error("Write runs beside a producer")
			}
			return nil
		}))
		west.alter(link.ReverseAndStart, "t")
		west.awaitStatus("t", link.MirrorStopped, 10*time.Second)
		all.Wait()
		west.awaitEnd("t", 0, 1+written.Load(), 0)
	})
}

func TestASharedWriteCreatesNoTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		write := func() error { return west.WriteShared(t.Context(), "t", func() error { return errBadDisk }) }
		if err := write(); !errors.Is(err, host.ErrNoTopic) {
			t.Errorf("for a missing topic, the error is %v", err)
		}
		east.produce("t", 0, "a")
		west.createMirrors("t")
		if err := write(); !errors.Is(err, host.ErrReadOnly) {
			t.Errorf("for a mirror topic, the error is %v", err)
		}
		west.awaitEnd("t", 0, 1, time.Second)
	})
}

// BenchmarkProducers has 64 producers whose sync takes a millisecond.
func BenchmarkProducers(b *testing.B) {
	east, _ := newCopying(b, nil)
	topics := numberedTopics("t", 64)
	for _, topic := range topics {
		east.produce(topic, 63)
	}

	for _, c := range []struct {
		name   string
		write  func(context.Context, string, func() error) error
		topics int
	}{{"64 topics", east.WriteShared, 64}, {"64 partitions", east.WriteShared, 1}, {"64 partitions by Write", east.Write, 1}} {
		b.Run(c.name, func(b *testing.B) {
			var begun atomic.Int64
			var all sync.WaitGroup
			for p := range 64 {
				all.Go(func() {
					for begun.Add(1) <= int64(b.N) {
						if err := c.write(b.Context(), topics[p%c.topics], func() error { return wait(b.Context(), time.Millisecond) }); err != nil {
							b.Error(err)
						}
					}
				})
			}
			all.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "writes/s")
		})
	}
}
