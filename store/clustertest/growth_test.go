package clustertest_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// mirrorMany lets west mirror n topics. Each has records, and a consumer group of its own.
func mirrorMany(w *clustertest.T, n int, configs ...string) {
	w.Link("dr", "east", "west", configs...)
	for i := range n {
		topic := fmt.Sprint("t", i)
		w.CreateTopic("east", topic, 1)
		w.Produce("east", topic, 10)
		w.CommitOffsets("east", "g"+topic, topic, 5)
		w.Mirror("west", "dr", topic)
	}
	w.Settle()
}

func TestAnIdleTopicAllocatesNothingWithKafkasLogs(t *testing.T) {
	allocations := func(topics int) float64 {
		w := clustertest.NewT(t, "east", "west")
		w.UseKafkaLogs()
		mirrorMany(w, topics)
		w.SetTopicConfig("east", "t0", "cleanup.policy", "compact")
		w.Settle()
		return testing.AllocsPerRun(20, func() { w.Step() })
	}
	if few, many := allocations(1), allocations(100); many > few+50 {
		t.Errorf("a step allocates %.0f times with one topic, and %.0f times with 100", few, many)
	}
}

func TestAnIdleTopicCountsAsCaughtUp(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	mirrorMany(w, 1)
	w.SetTopicConfig("east", "t0", "cleanup.policy", "compact")
	w.SetTopicConfig("east", "t0", "delete.retention.ms", "600000")
	w.Advance(time.Hour)

	w.Cut("east", "west") // for too short a time to miss a tombstone
	w.Append("east", "t0", clustertest.Batch{Key: "a", Records: 2})
	w.Step()
	w.Heal("east", "west")
	w.Alter("west", "dr", "t0", link.Promote)
	w.Eventually("west", "t0", link.MirrorStopped)
}

// A snapshot lacks what a world keeps to skip idle topics. So a world that is restored before each step skips none.
func TestToSkipIdleTopicsChangesNothing(t *testing.T) {
	for seed := range uint64(testsize.Of(20, 500)) {
		play := func(isRestored bool) string {
			w := clustertest.NewT(t, "east", "west")
			w.UseKafkaLogs()
			mirrorMany(w, 1, syncsOffsets...)
			random := rand.New(rand.NewPCG(seed, 0))
			for range 60 {
				if random.IntN(2) == 0 {
					changeLogs(t, w, random)
				}
				if isRestored {
					w.Restore(w.Snapshot())
				}
				w.Step()
			}

			m, err := w.Cluster("west").FindMirror(t.Context(), "t0")
			return fmt.Sprint(w.Logs("east", "t0"), w.Logs("west", "t0"), w.Offsets("west", "gt0", "t0"), m.Status, m.Reason, m.Copy.Losses, err)
		}
		if skipping, plain := play(false), play(true); skipping != plain {
			t.Fatalf("seed %d ends with\n%s\nwant\n%s", seed, skipping, plain)
		}
	}
}

// changeLogs makes a random change that concerns topic t0. Many are rejected.
func changeLogs(t *testing.T, w *clustertest.T, random *rand.Rand) {
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	end := w.EndOffsets("east", "t0")[0]
	switch ctx := t.Context(); random.IntN(12) {
	case 0, 1, 2:
		_ = w.World.Append(ctx, "east", "t0", clustertest.Batch{Key: pick("a", "b"), Tombstone: random.IntN(3) == 0, Transaction: pick("", "", "x")})
	case 3:
		_ = w.World.CommitTransaction(ctx, "east", "x")
	case 4:
		_ = w.World.AbortTransaction(ctx, "east", "x")
	case 5:
		w.SetTopicConfig("east", "t0", "cleanup.policy", pick("compact", "compact,delete", "delete"))
	case 6:
		w.SetTopicConfig(pick("east", "west"), "t0", pick("retention.ms", "delete.retention.ms", "min.compaction.lag.ms"), pick("", "120000", "300000"))
	case 7:
		_ = w.World.DeleteRecords(ctx, "east", "t0", 0, end-1)
	case 8:
		w.SetLeader(pick("east", "west"), "t0", 0, random.IntN(3) > 0)
	case 9:
		w.SetLinkConfig("west", "dr", "cluster.link.paused", pick("true", "false", "false"))
	case 10:
		w.CommitOffsets("east", "gt0", "t0", end)
	case 11:
		if random.IntN(4) == 0 && w.World.ElectUnclean("east", "t0", 0, end-1) == nil {
			w.Produce("east", "t0", 1)
		}
	}
}

// benchmarkSizes runs a job on two sizes. A linear job takes ten times as long on the second.
func benchmarkSizes(b *testing.B, job func(b *testing.B, w *clustertest.T, n int)) {
	for _, n := range []int{200, 2000} {
		b.Run(fmt.Sprint(n, " topics"), func(b *testing.B) { job(b, clustertest.NewT(b, "east", "west"), n) })
	}
}

func BenchmarkCheck(b *testing.B) {
	benchmarkSizes(b, func(b *testing.B, w *clustertest.T, n int) {
		mirrorMany(w, n)
		for b.Loop() {
			w.Check()
		}
	})
}

var syncsOffsets = []string{
	"consumer.offset.sync.enable", "true",
	"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`,
}

func BenchmarkOffsetSync(b *testing.B) {
	benchmarkSizes(b, func(b *testing.B, w *clustertest.T, n int) {
		mirrorMany(w, n, syncsOffsets...)
		for b.Loop() {
			w.Step()
		}
	})
}

func BenchmarkReversalWithGroups(b *testing.B) {
	benchmarkSizes(b, func(b *testing.B, w *clustertest.T, n int) {
		mirrorMany(w, n, syncsOffsets...)
		for to, from := "west", "east"; b.Loop(); to, from = from, to {
			for i := range n {
				w.Alter(to, "dr", fmt.Sprint("t", i), link.ReverseAndStart)
			}
			w.Settle()
		}
	})
}

func BenchmarkIdleDay(b *testing.B) {
	for _, n := range []int{2, 200} {
		for _, logs := range []string{"plain logs", "Kafka's logs"} {
			b.Run(fmt.Sprint(n, " topics, ", logs), func(b *testing.B) {
				for b.Loop() { // a new world for each day, because records expire after a week
					b.StopTimer()
					w := clustertest.NewT(b, "east", "west")
					if logs != "plain logs" {
						w.UseKafkaLogs()
					}
					mirrorMany(w, n)
					b.StartTimer()
					w.Advance(24 * time.Hour)
				}
			})
		}
	}
}
