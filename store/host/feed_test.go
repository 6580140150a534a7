package host_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
)

const kB, mB = 1000, 1000 * 1000

// mirrorBacklogs mirrors topics with two partitions of equal records, and returns when all are copied. It fails if a
// partition with a lag has to wait for more than 30 seconds.
func mirrorBacklogs(east, west *copying, topics []string, records, size int, limit time.Duration) {
	west.t.Helper()
	for _, topic := range topics {
		east.fill(topic, 0, records, size)
		east.fill(topic, 1, records, size)
	}
	west.createMirrors(topics...)

	ends, moved := make([]int64, 2*len(topics)), slices.Repeat([]time.Time{time.Now()}, 2*len(topics))
	west.await("the backlogs are copied", limit, func() bool {
		for i := range ends {
			if end := west.end(topics[i/2], i%2); end != ends[i] || end == int64(records) {
				ends[i], moved[i] = end, time.Now()
			}
			if time.Since(moved[i]) > 30*time.Second {
				west.t.Fatalf("partition %d of %s has stayed at offset %d for 30 seconds", i%2, topics[i/2], ends[i])
			}
		}
		return slices.Min(ends) == int64(records)
	})
}

func TestBacklogsUseASlowLineOnce(t *testing.T) {
	for name, c := range map[string]struct{ speed, records, size int }{
		"a tenth of the backlog each second": {speed: 1 * mB, records: 25, size: 20 * kB},
		"too slow for the first request":     {speed: 25 * kB, records: 50, size: 10 * kB},
	} {
		t.Run(name, func(t *testing.T) {
			if c.speed < mB {
				testsize.NeedsFull(t)
			}
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, func(_, west *copying) {
					west.line.bytesPerSecond, west.line.delay = c.speed, 70*time.Millisecond
				})
				topics := numberedTopics("t", 10)
				for _, topic := range topics {
					east.fill(topic, 0, 2*c.records, c.size)
				}
				west.createMirrors(topics...)

				total := len(topics) * 2 * c.records * c.size
				needed := time.Duration(total) * time.Second / time.Duration(c.speed)
				west.await("the backlogs are copied", needed*12/10, func() bool {
					return !slices.ContainsFunc(topics, func(topic string) bool { return west.end(topic, 0) < int64(2*c.records) })
				})
				if sent := west.line.bytes.Load(); sent > int64(total)*12/10 {
					t.Errorf("%d bytes have crossed the line for a backlog of %d", sent, total)
				}
			})
		})
	}
}

func TestPartitionsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.bytesPerSecond = 100 * kB })
		mirrorBacklogs(east, west, numberedTopics("t", 5), 50, 20*kB, 120*time.Second)
	})
}

func TestABacklogUsesAQuotaBesideALiveTopic(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.quota, west.line.delay = 100*kB, time.Millisecond })
		east.produce("live", 0, "first")
		west.createMirrors("live")

		ctx, stop := context.WithCancel(t.Context())
		var producing sync.WaitGroup
		producing.Go(func() {
			for wait(ctx, 100*time.Millisecond) == nil {
				east.fill("live", 0, 1, 2*kB)
				if lag := east.end("live", 0) - west.end("live", 0); lag > 300 {
					t.Errorf("the live topic has a lag of %d records", lag)
					return
				}
			}
		})
		defer producing.Wait()
		defer stop()

		time.Sleep(15 * time.Second)
		mirrorBacklogs(east, west, []string{"a", "b"}, 150, 10*kB, 6*mB/(80*kB)*12/10*time.Second)
	})
}

func TestABatchBeyondTheQuotaHoldsUpNoOtherPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.quota = 50 * kB })
		east.fill("t", 0, 1, 900*kB)
		east.produce("t", 1, "a", "b", "c")
		west.createMirrors("t")
		west.awaitEnd("t", 1, 3, 30*time.Second)
	})
}

// Tiered storage needs a long replica.fetch.wait.max.ms.
func TestAnEmptyAnswerDoesNotCostABacklogTheWholeWait(t *testing.T) {
	for _, throttle := range []time.Duration{0, time.Millisecond, 300 * time.Millisecond} {
		t.Run(throttle.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const emptyAnswers = 5
				var reads atomic.Int64
				east, west := newCopying(t, func(_, west *copying) {
					west.line.onRead = func(_ context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
						if reads.Add(1) <= emptyAnswers {
							return host.ReadAnswer{Throttle: throttle}, nil
						}
						return next()
					}
				}, "replica.fetch.wait.max.ms", "10000")
				east.produce("t", 0, "a")
				east.produce("t", 1, "b")

				began, pauses := time.Now(), emptyAnswers*max(throttle, 100*time.Millisecond)
				west.createMirrors("t")
				west.awaitEnd("t", 0, 1, time.Minute)
				if took := time.Since(began); took < pauses || took > pauses+time.Second {
					t.Errorf("the backlog is copied after %v, want about %v", took, pauses)
				}
			})
		})
	}
}

func TestRequestsKeepTheLimitsOfTheLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var answerBytes, partitionBytes, maxWait atomic.Int64
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				answerBytes.Store(max(answerBytes.Load(), int64(r.MaxBytes)))
				partitionBytes.Store(max(partitionBytes.Load(), int64(r.Spans[0].MaxBytes)))
				maxWait.Store(max(maxWait.Load(), int64(r.MaxWait)))
				if deadline, _ := ctx.Deadline(); time.Until(deadline) != 7*time.Second+r.MaxWait {
					t.Errorf("a read that waits %v may last %v", r.MaxWait, time.Until(deadline))
				}
				return next()
			}
			west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if deadline, _ := ctx.Deadline(); time.Until(deadline) != 9*time.Second {
					t.Errorf("a description may last %v", time.Until(deadline))
				}
				return next()
			}
		}, "replica.fetch.response.max.bytes", "50000", "replica.fetch.max.bytes", "20000", "replica.fetch.wait.max.ms", "3000",
			"replica.socket.timeout.ms", "7000", "request.timeout.ms", "9000")

		mirrorBacklogs(east, west, []string{"a", "b"}, 100, 1*kB, time.Second)
		time.Sleep(10 * time.Second)
		got := [...]int64{answerBytes.Load(), partitionBytes.Load(), maxWait.Load()}
		if want := [...]int64{50 * kB, 20 * kB, int64(3 * time.Second)}; got != want {
			t.Errorf("the greatest sizes and wait are %v, want %v", got, want)
		}
	})
}

// slowLog is a log whose Append of some topics waits until the test ends.
type slowLog struct {
	host.Log
	hangs func(topic string) bool
}

func (l slowLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	if l.hangs(topic) {
		<-ctx.Done()
		return ctx.Err()
	}
	return l.Log.Append(ctx, topic, partition, entries, end)
}

func TestASlowLogBoundsTheMemoryAndHoldsUpNoOtherTopic(t *testing.T) {
	for name, c := range map[string]struct{ slow, mostBytes int }{
		"one topic":   {slow: 1, mostBytes: 200 * kB},
		"many topics": {slow: 20, mostBytes: 500 * kB},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, func(_, west *copying) {
					west.log = slowLog{west.log, func(topic string) bool { return topic != "quick" }}
				}, "replica.fetch.response.max.bytes", "100000")
				for _, topic := range numberedTopics("slow", c.slow) {
					east.fill(topic, 0, 50, 10*kB)
					west.createMirrors(topic)
				}
				time.Sleep(10 * time.Second)
				if read := west.line.bytes.Load(); read > int64(c.mostBytes) {
					t.Errorf("%d bytes wait for the log", read)
				}

				east.produce("quick", 0, "a")
				west.createMirrors("quick")
				if c.slow > 1 { // they have used the link's memory, which a promotion does not need
					west.alter(link.Promote, "quick")
				}
				west.awaitEnd("quick", 0, 1, time.Second)
			})
		})
	}
}

func TestIdleTopicsShareTheirRequests(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.delay = time.Millisecond })
		topics := numberedTopics("t", testsize.Of(100, 2000))
		for _, topic := range topics {
			east.produce(topic, 0, "a", "b")
		}
		west.createMirrors(topics...)
		time.Sleep(time.Minute)

		l := west.line
		l.describes.Store(0)
		l.reads.Store(0)
		l.mostReading.Store(0)
		time.Sleep(time.Minute)
		if describes, reads, most := l.describes.Load(), l.reads.Load(), l.mostReading.Load(); describes > 8 || reads > 121 || most != 1 {
			t.Errorf("a minute has %d descriptions and %d reads, %d at a time", describes, reads, most)
		}

		east.produce("t1", 0, "c")
		west.awaitEnd("t1", 0, 3, 10*time.Millisecond)

		east.produce("t2", 1, "new partition")
		east.change("t3", func(t *fakeplane.Topic) { t.Partitions[0].Trim(1) })
		east.must(east.Repair(t.Context(), "t4", east.edit("t4", func(t *fakeplane.Topic) { t.Partitions[0].Cut(1) })))
		east.must(east.Delete(t.Context(), "t5", east.edit("t5", (*fakeplane.Topic).Delete)))
		time.Sleep(31 * time.Second)
		got := fmt.Sprint(west.end("t2", 1), west.logs.Values("t3", 0), west.mirror("t4").Status, " ", west.mirror("t5").SourceMissing)
		if want := "1 [b]FAILED true"; got != want {
			t.Errorf("the changes of idle topics give %q, want %q", got, want)
		}
	})
}

// includes reports whether a request reads a topic.
func includes(r *host.ReadRequest, topic string) bool {
	return slices.ContainsFunc(r.Spans, func(s host.Span) bool { return s.Topic == topic })
}

func TestABadPartitionHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	type read = func(context.Context, host.ReadRequest, func() (host.ReadAnswer, error)) (host.ReadAnswer, error)
	for name, c := range map[string]struct {
		read  read
		after time.Duration // for finding it
	}{
		"it is slow": {after: 40 * time.Second, read: func(ctx context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			answer, err := next()
			return answer, errors.Join(err, wait(ctx, 5*time.Second))
		}},
		"it hangs": {after: 4 * time.Minute, read: func(ctx context.Context, _ host.ReadRequest, _ func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			return host.ReadAnswer{}, wait(ctx, time.Hour)
		}},
		"it fails the request": {after: 10 * time.Second, read: func(context.Context, host.ReadRequest, func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			return host.ReadAnswer{}, errors.New("broken")
		}},
		"it panics": {after: 10 * time.Second, read: func(context.Context, host.ReadRequest, func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			panic("broken")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				east, west := newCopying(t, func(_, west *copying) {
					west.line.onRead = func(ctx context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
						if includes(&r, "t5") {
							return c.read(ctx, r, next)
						}
						return next()
					}
				})
				topics := numberedTopics("t", 12)
				for _, topic := range topics {
					east.produce(topic, 0)
				}
				west.createMirrors(topics...)
				time.Sleep(c.after)

				for round := range int64(3) {
					for _, topic := range slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return topic == "t5" }) {
						east.produce(topic, 0, "a")
						west.awaitEnd(topic, 0, round+1, 600*time.Millisecond)
					}
					time.Sleep(20 * time.Second)
				}
			})
		})
	}
}

func TestAHangingBrokerHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				for _, topic := range answer.Topics {
					for p := range topic.Leaders {
						topic.Leaders[p].Broker = int32(p)
					}
				}
				return answer, errors.Join(err, wait(ctx, 4*time.Second))
			}
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				if r.Spans[0].Leader.Broker == 1 {
					return host.ReadAnswer{}, wait(ctx, time.Hour)
				}
				return next()
			}
		})
		east.produce("t", 1, "unreadable")
		west.createMirrors("t")
		time.Sleep(70 * time.Second) // by then its reason is stored

		for n := range int64(20) {
			east.produce("t", 0, "a")
			west.awaitEnd("t", 0, n+1, 10*time.Millisecond)
			time.Sleep(700 * time.Millisecond)
		}
	})
}

func TestAPromotionDoesNotWaitBehindBacklogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.line.bytesPerSecond = 100 * kB })
		topics := numberedTopics("t", 200)
		for _, topic := range topics {
			east.fill(topic, 0, 1, 50*kB)
		}
		west.createMirrors(topics...)
		time.Sleep(6 * time.Second)

		last := topics[slices.IndexFunc(topics, func(topic string) bool { return west.end(topic, 0) == 0 })]
		west.alter(link.Promote, last)
		west.awaitStatus(last, link.MirrorStopped, 1500*time.Millisecond)
	})
}

// lackedAfterStops lets producers write to some topics up to the request of a promotion, or up to the fence of a
// reversal, and returns the number of acknowledged records that the stopped topics lack.
func lackedAfterStops(t *testing.T, verb link.Verb, prepare func(*line)) (lacked int64) {
	east, west := newCopying(t, func(_, west *copying) {
		west.line.delay = 300 * time.Millisecond
		west.line.onRead = func(ctx context.Context, _ host.ReadRequest, next func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			answer, err := next()
			return answer, errors.Join(err, wait(ctx, time.Second))
		}
		prepare(west.line)
	})
	topics := numberedTopics("t", 8)
	for _, topic := range topics {
		east.produce(topic, 0, "first")
	}
	west.createMirrors(topics...)
	time.Sleep(6 * time.Second)

	acknowledged := make([]int64, len(topics))
	var producers sync.WaitGroup
	for i, topic := range topics {
		producers.Go(func() {
			for n := 0; east.tryProduce(topic, 0, "r") == nil; n++ {
				acknowledged[i] = int64(n + 2)
				if n == 30+2*i { // so the descriptions of the earlier topics are under way
					west.alter(verb, topic)
					if verb == link.Promote {
						return
					}
				}
				time.Sleep(35 * time.Millisecond)
			}
		})
	}
	producers.Wait()

	time.Sleep(20 * time.Second)
	for i, topic := range topics {
		if west.mirror(topic).Status == link.MirrorStopped {
			lacked += acknowledged[i] - west.end(topic, 0)
		} else {
			lacked++
		}
	}
	return lacked
}

func TestNoStopLacksARecordAlthoughAnswersAreLate(t *testing.T) {
	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		t.Run(string(verb), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if lacked := lackedAfterStops(t, verb, func(*line) {}); lacked != 0 {
					t.Errorf("the topics lack %d records", lacked)
				}
			})
		})
	}
}

// The test above must be able to fail.
func TestACachedDescriptionLosesRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lacked := lackedAfterStops(t, link.Promote, func(l *line) {
			var mu sync.Mutex
			var cached host.DescribeAnswer
			var at time.Time
			l.onDescribe = func(ctx context.Context, r host.DescribeRequest, _ func() (host.DescribeAnswer, error)) (_ host.DescribeAnswer, err error) {
				mu.Lock()
				defer mu.Unlock()
				if time.Since(at) > 300*time.Millisecond {
					r.Topics = nil
					for _, name := range numberedTopics("t", 8) {
						r.Topics = append(r.Topics, host.TopicQuery{Name: name})
					}
					cached, err = l.to.Source().Describe(ctx, r)
					for name, topic := range cached.Topics {
						topic.Epochs = nil
						cached.Topics[name] = topic
					}
					at = time.Now()
				}
				return cached, err
			}
		})
		if lacked == 0 {
			t.Error("the topics lack no record")
		}
	})
}

func TestAnotherClusterFailsNoTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var isOther atomic.Bool
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if isOther.Load() {
					return host.DescribeAnswer{ClusterID: "north", Topics: map[string]host.SourceTopic{"t": {}}}, nil
				}
				return next()
			}
		})
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()

		isOther.Store(true)
		time.Sleep(10 * time.Minute)
		if m := west.mirror("t"); m.SourceMissing || m.Status != link.MirrorActive || m.Reason.ErrorCode != link.TaskMisconfigurationError {
			t.Errorf("the topic is %s with the reason %v", m.Status, m.Reason)
		}

		isOther.Store(false)
		east.produce("t", 0, "b")
		west.awaitEnd("t", 0, 2, 6*time.Second)
	})
}

func TestAPauseEndsTheRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()
		west.alter(link.Pause, "t")
		settle()

		before := west.line.reads.Load() + west.line.describes.Load()
		east.produce("t", 0, "b")
		time.Sleep(time.Minute)
		if requests := west.line.reads.Load() + west.line.describes.Load() - before; requests != 0 || west.line.reading.Load() != 0 {
			t.Errorf("a paused topic has caused %d requests", requests)
		}
		west.wantValues("t", "a")
	})
}

func TestASourceThatCannotWaitIsNotFlooded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(east, west *copying) {
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, _ func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				r.MaxWait = 0
				return east.Source().Read(ctx, r)
			}
		})
		east.produce("t", 0)
		west.createMirrors("t")
		time.Sleep(time.Minute)
		if reads := west.line.reads.Load(); reads > 125 {
			t.Errorf("a minute has %d reads", reads)
		}

		east.produce("t", 0, "a")
		west.awaitEnd("t", 0, 1, 510*time.Millisecond)
	})
}

// A source without Leaders and Epochs can be cut and filled again between two reads.
func TestASourceWithoutTermsIsComparedBeforeEachAppend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(east, west *copying) {
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				for name, topic := range answer.Topics {
					topic.Leaders, topic.Epochs = nil, nil
					answer.Topics[name] = topic
				}
				return answer, err
			}
			west.line.onRead = func(ctx context.Context, r host.ReadRequest, _ func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
				now, err := east.Source().Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{{Name: "t"}}})
				if err != nil {
					return host.ReadAnswer{}, store.ErrPeerUnreachable
				}
				r.Spans = slices.Clone(r.Spans)
				r.Spans[0].Leader = now.Topics["t"].Leaders[0]
				return east.Source().Read(ctx, r)
			}
		})
		east.produce("t", 0, "a", "b")
		west.createMirrors("t")
		settle()
		east.produce("t", 0, "c")
		west.awaitEnd("t", 0, 3, 200*time.Millisecond)

		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Cut(2) })
		east.produce("t", 0, "other", "d")
		west.awaitStatus("t", link.MirrorFailed, 10*time.Second)
		west.wantValues("t", "a", "b", "c")
	})
}

// Under a quota on requests, each call makes the others wait.
func TestASlowSourceGetsOneDescriptionAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls, most atomic.Int32
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				most.Store(max(most.Load(), calls.Add(1)))
				defer calls.Add(-1)
				if err := wait(ctx, 5*time.Second); err != nil {
					return host.DescribeAnswer{}, err
				}
				return next()
			}
		})
		for i, topic := range numberedTopics("t", 12) {
			if i == 10 {
				time.Sleep(5 * time.Second)
				most.Store(0)
			}
			east.produce(topic, 0, "a")
			west.createMirrors(topic)
			time.Sleep(700 * time.Millisecond)
		}
		if time.Sleep(time.Second); most.Load() > 1 {
			t.Errorf("%d calls are under way at a time", most.Load())
		}
		west.awaitEnd("t11", 0, 1, time.Minute)
	})
}

// Without epochs, the checks of a promotion compare the records of a partition that it is also copying. Kafka would
// answer both spans from the offset of one.
func TestNoRequestHasAPartitionTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onDescribe = func(_ context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				for name, topic := range answer.Topics {
					topic.Epochs = nil
					answer.Topics[name] = host.SourceTopic{TopicInfo: topic.TopicInfo}
				}
				return answer, err
			}
		})
		west.line.onRead = func(ctx context.Context, r host.ReadRequest, _ func() (host.ReadAnswer, error)) (host.ReadAnswer, error) {
			if len(r.Spans) > 1 {
				t.Errorf("a request has the spans %+v", r.Spans)
			}
			now, err := east.Source().Describe(ctx, host.DescribeRequest{Topics: []host.TopicQuery{{Name: "t"}}})
			if err := cmp.Or(err, wait(ctx, 300*time.Millisecond)); err != nil {
				return host.ReadAnswer{}, err
			}
			r.Spans = slices.Clone(r.Spans)
			for i := range r.Spans {
				r.Spans[i].Leader, r.Spans[i].MaxBytes = now.Topics["t"].Leaders[0], 50*kB
			}
			return east.Source().Read(ctx, r)
		}

		east.fill("t", 0, 100, 10*kB)
		west.createMirrors("t")
		west.alter(link.Promote, "t")
		for range 20 {
			time.Sleep(200 * time.Millisecond)
			east.produce("t", 0, "more")
		}
		west.awaitStatus("t", link.MirrorStopped, time.Minute)
	})
}

// A new topic needs four descriptions in a row. Those of a topic that came a little earlier must not come in between.
func TestNewTopicsShareTheirDescriptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) {
			west.line.onDescribe = func(ctx context.Context, _ host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				answer, err := next()
				return answer, errors.Join(err, wait(ctx, 400*time.Millisecond))
			}
		})
		east.produce("early", 0, "a")
		east.produce("late", 0, "a")
		west.createMirrors("early")
		time.Sleep(100 * time.Millisecond)
		west.createMirrors("late")
		west.awaitEnd("late", 0, 1, 2100*time.Millisecond)
	})
}
