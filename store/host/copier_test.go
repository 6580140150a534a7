package host_test

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/internal/fakeplane"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// newMirrored is newCopying with the record a in the topic t of east, which west has copied.
func newMirrored(t *testing.T, prepare func(east, west *copying)) (east, west *copying) {
	east, west = newCopying(t, prepare)
	east.produce("t", 0, "a")
	west.createMirrors("t")
	settle()
	return east, west
}

func (s *copying) setTombstones(topic string, retention time.Duration) {
	s.t.Helper()
	s.change(topic, func(t *fakeplane.Topic) { t.Tombstones = retention })
}

func (s *copying) restart() {
	s.stop()
	s.start()
}

func TestARestoreBringsBackWhatAnEarlierCompactionRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "a=1", "b=1")
		west.createMirrors("t")
		settle()
		west.alter(link.Failover, "t")
		settle()

		east.setTombstones("t", time.Hour)
		east.produce("t", 0, "a=2", "b=2")
		east.compact("t")
		east.setTombstones("t", 0)
		east.restart()
		settle()

		east.alter(link.TruncateAndRestore, "t")
		east.awaitStatus("t", link.MirrorActive, 10*time.Second)
		settle()
		east.wantValues("t", "a=1", "b=1")
	})
}

// Compaction leaves the two logs no record to compare, so only the epochs show the cut.
func TestEpochsOutlastRestartsAndShowALostEnd(t *testing.T) {
	for name, lose := range map[string]func(east *copying, backup []byte){
		"in a crash":       func(*copying, []byte) {},
		"by an old backup": func(east *copying, backup []byte) { east.edit("t", func(t *fakeplane.Topic) { t.State = backup })() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)))
				east, west := newCopying(t, nil)
				east.produce("t", 0, "a=1")
				east.setTombstones("t", time.Hour)
				backup, err := east.log.State(t.Context(), "t")
				east.must(err)
				east.restart()
				east.produce("t", 0, "b=1")
				west.createMirrors("t")
				settle()

				west.stop()
				east.stop()
				east.must(east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Cut(1) })())
				lose(east, backup)
				east.start()
				east.produce("t", 0, "a=2", "a=3")
				east.compact("t")

				west.start()
				west.awaitStatus("t", link.MirrorFailed, 20*time.Second)
				west.wantValues("t", "a=1", "b=1")
			})
		})
	}
}

func TestRestartsFailNoTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "first")
		west.createMirrors("t")
		settle()
		west.alter(link.Pause, "t")
		for range 40 { // more epochs than a state keeps
			east.restart()
			east.produce("t", 0, "r")
		}

		west.restart()
		west.alter(link.Resume, "t")
		west.awaitEnd("t", 0, 41, 10*time.Second)
		east.restart()
		east.produce("t", 0, "last")
		west.awaitEnd("t", 0, 42, 10*time.Second)
		if state, err := east.log.State(t.Context(), "t"); err != nil || len(state) > 1200 {
			t.Errorf("the state has %d bytes: %v", len(state), err)
		}
	})
}

// The fixture has every member of the first format. Users have such bytes, so never change it.
func TestStateOfVersion1(t *testing.T) {
	const state = `{"version":1,"topic_id":"east-1","was_compacted":true,"has_skipped":true,` +
		`"own_epochs":[{"epoch":7,"starts":[1]},{"epoch":9,"starts":[2]}],"copying":true,"source_epochs":[{"epoch":4,"min_end":3}],"stop_ends":[3]}`
	synctest.Test(t, func(t *testing.T) {
		east, _ := newCopying(t, func(east, _ *copying) {
			east.logs.Create("t", 1).State = []byte(state)
			east.logs.Named("t").Partitions[0].End = 3
		})

		var got []store.EpochEnd
		for _, epoch := range []int32{0, 7, 8, 9} {
			answer, err := east.Source().Describe(t.Context(), host.DescribeRequest{Topics: []host.TopicQuery{{Name: "t", Epochs: []int32{epoch}}}})
			east.must(err)
			got = append(got, answer.Topics["t"].Epochs...)
		}
		if want := []store.EpochEnd{{Epoch: 0, End: 1}, {Epoch: 7, End: 2}, {Epoch: 8, End: 2}, {Epoch: 9, End: 3}}; !slices.Equal(got, want) {
			t.Errorf("the epochs end at %v, want %v", got, want)
		}

		east.produce("t", 0, "a")
		saved, err := east.log.State(t.Context(), "t")
		east.must(err)
		const want = `{"version":1,"topic_id":"east-1","was_compacted":true,"has_skipped":true,` +
			`"own_epochs":[{"epoch":7,"starts":[1]},{"epoch":9,"starts":[2]},{"epoch":10,"starts":[3]}],` +
			`"written":true}`
		if string(saved) != want {
			t.Errorf("after a write the state is %s, want %s", saved, want)
		}
	})
}

func FuzzState(f *testing.F) {
	f.Add([]byte(`{"version":1,"topic_id":"east-1","own_epochs":[{"epoch":7,"starts":[]}],"source_epochs":[{"epoch":4}],"stop_ends":[3,4,5]}`))
	f.Add([]byte(`{"version":2}`))
	f.Add([]byte(`{"version":1,"topic_id":"east-1","own_epochs":[{"epoch":2147483647,"starts":[-1,99]}]}`))
	f.Fuzz(func(t *testing.T, state []byte) {
		synctest.Test(t, func(t *testing.T) {
			east, _ := newCopying(t, func(east, _ *copying) { east.logs.Create("t", 2).State = state })
			if err := east.tryProduce("t", 0, "a"); err != nil && !errors.Is(err, kv.ErrMisuse) {
				t.Errorf("the write fails with %v", err)
			}
			_, err := east.Source().Describe(t.Context(), host.DescribeRequest{Topics: []host.TopicQuery{{Name: "t", Epochs: []int32{3, 3, 3}}}})
			east.must(err)
		})
	})
}

func TestWhoMayChangeATopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		for _, s := range []*copying{east, west} {
			s.createBidirectional("own", s.other.id, "topic.config.sync.include", "cleanup.policy,max.message.bytes,message.timestamp.type,message.timestamp.difference.max.ms")
		}
		for _, topic := range []string{"follows", "own-retention", "stopped"} {
			east.produce(topic, 0, "a")
		}
		west.produce("ordinary", 0, "a")
		west.produce("compacted", 0, "a")
		west.setTombstones("compacted", time.Hour)
		west.createMirrors("follows", "stopped")
		west.createMirror("own", &link.CreateMirrorRequest{SourceTopicName: "own-retention"})
		settle()
		west.alter(link.Failover, "stopped")
		settle()

		type method = func(context.Context, string, func() error) error
		for name, c := range map[string]struct {
			method method
			want   string
		}{
			"Write":     {west.Write, "ordinary compacted stopped missing"},
			"Expire":    {west.Expire, "ordinary compacted stopped own-retention"},
			"Compact":   {west.Compact, "compacted"},
			"WriteTask": {west.WriteTask, "follows own-retention"},
		} {
			var called []string
			for _, topic := range []string{"ordinary", "compacted", "stopped", "follows", "own-retention", "missing"} {
				wasCalled, err := west.wasCalled(c.method, topic)
				if wasCalled {
					called = append(called, topic)
				}
				if isRejected := name == "Write" && !wasCalled; errors.Is(err, host.ErrReadOnly) != isRejected || err != nil && !isRejected {
					t.Errorf("%s of %s returns %v", name, topic, err)
				}
			}
			if got := strings.Join(called, " "); got != c.want {
				t.Errorf("%s has changed %q, want %q", name, got, c.want)
			}
		}
	})
}

func TestAFailedCreationLeavesTheNameToAMirrorTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		full := errors.New("the disk is full")
		if err := west.Write(t.Context(), "t", func() error { return full }); err != full {
			t.Fatalf("the write returns %v", err)
		}

		east.produce("t", 0, "a")
		west.createMirrors("t")
		if err := west.tryProduce("t", 0, "own"); !errors.Is(err, host.ErrReadOnly) {
			t.Errorf("a producer gets %v", err)
		}
		west.awaitEnd("t", 0, 1, time.Second)
	})
}

func TestATopicThatIsCreatedTwiceRejectsProducersOnASlowStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.backend = faultkv.New(west.backend) })
		east.produce("t", 0, "a")
		west.produce("t", 0, "own")
		creator, err := store.New("west", west.backend, &store.Options{Dialer: west}) // it has not seen the topic
		west.must(err)
		west.backend.(*faultkv.Backend).Delay(faultkv.Get, 1100*time.Millisecond) // longer than a Gate waits
		_, err = creator.CreateMirror(asAdmin(t.Context()), "dr", &link.CreateMirrorRequest{SourceTopicName: "t"}, nil)
		west.must(err)

		time.Sleep(time.Minute)
		if err := west.tryProduce("t", 0, "late"); !errors.Is(err, host.ErrReadOnly) || !strings.Contains(err.Error(), "FAILED") {
			t.Errorf("a producer gets %v", err)
		}
	})
}

func TestASecondProcessTakesNoMissingTopicForDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		topics := numberedTopics("t", 8)
		for _, topic := range topics {
			east.produce(topic, 0, "a")
		}
		west.createMirrors(topics...)
		settle()

		second := &copying{t: t, id: "west", name: "second", other: east, backend: west.backend, line: west.line, log: fakeplane.Stored{Logs: &fakeplane.Logs{}}}
		second.operator = operator{t: t, id: second.id, running: second.parts}
		second.start()
		time.Sleep(time.Minute)
		if err := second.health(); err == nil || !strings.Contains(err.Error(), "a Copier is for one") {
			t.Errorf("the health of the second process is %v", err)
		}

		second.stop()
		for _, topic := range topics {
			east.produce(topic, 0, "b")
			west.awaitEnd(topic, 0, 2, 10*time.Second)
		}
	})
}

func TestTheOnlyProcessTakesAMissingTopicForDeleted(t *testing.T) {
	for name, meanwhile := range map[string]func(*copying){
		"in a failover": func(west *copying) { west.alter(link.Failover, "t") },
	} {
		bubbleRun(t, name, func(t *testing.T) {
			_, west := newMirrored(t, nil)
			west.stop()
			west.must(west.edit("t", (*fakeplane.Topic).Delete)())
			meanwhile(west)
			west.start()

			time.Sleep(time.Minute)
			if m, err := west.host.Cluster().FindMirror(t.Context(), "t"); !errors.Is(err, store.ErrMirrorNotFound) {
				t.Errorf("the mirror topic is %s, with the error %v", m.Status, err)
			}
			west.must(west.health())
		})
	}
}

// The state that a Copier saves beside the log has the leader epochs.
func TestTheFirstRecordAfterAChangeOfTheLogBeginsAnEpoch(t *testing.T) {
	for name, change := range map[string]func(east, west *copying){
		"two reversals": func(east, west *copying) {
			for _, s := range []*copying{west, east} {
				s.alter(link.ReverseAndStart, "t")
				time.Sleep(time.Minute)
			}
		},
		"a repair": func(east, _ *copying) {
			east.must(east.Repair(east.t.Context(), "t", east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Cut(0) })))
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, nil)
			change(east, west)

			for _, beginsEpoch := range []bool{true, false} {
				before, err := east.log.State(t.Context(), "t")
				east.must(err)
				east.produce("t", 0, "b")
				after, err := east.log.State(t.Context(), "t")
				east.must(err)
				if bytes.Equal(before, after) == beginsEpoch {
					t.Errorf("a record changes the state from %s to %s; want a new epoch: %t", before, after, beginsEpoch)
				}
			}
		})
	}
}

// settlingLog is a log whose replicas can be late.
type settlingLog struct {
	host.Log
	isLate *atomic.Bool
}

func (l settlingLog) Settled(context.Context, string) (bool, error) { return !l.isLate.Load(), nil }

func TestAReversalWaitsUntilTheSourceCannotGrow(t *testing.T) {
	var isLate atomic.Bool
	for name, hold := range map[string]func(east *copying, holds bool){
		"a replica": func(_ *copying, holds bool) { isLate.Store(holds) },
		"a transaction": func(east *copying, holds bool) {
			openFrom := map[bool]int64{true: 1, false: 0}[holds]
			east.must(east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].OpenFrom = openFrom })())
		},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newMirrored(t, func(east, _ *copying) { east.log = settlingLog{east.log, &isLate} })
			east.produce("t", 0, "b")
			hold(east, true)
			west.alter(link.ReverseAndStart, "t")
			time.Sleep(10 * time.Second)
			if m := east.mirror("t"); !m.State.Unfenced {
				t.Errorf("the source is %s, and counts as fenced", m.Status)
			}

			hold(east, false)
			west.awaitStatus("t", link.MirrorStopped, time.Minute)
			west.wantValues("t", "a", "b")
		})
	}
}

func TestCopyingRecordsAddsNoReadsOfTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int64
		east, west := newMirrored(t, func(_, west *copying) {
			backend := faultkv.New(west.backend)
			backend.Before(faultkv.Get|faultkv.Scan, func(context.Context, faultkv.Call) error {
				reads.Add(1)
				return nil
			})
			west.backend = backend
		})
		time.Sleep(time.Minute)

		reads.Store(0)
		time.Sleep(time.Minute)
		idle := reads.Swap(0)
		for range 60 {
			east.produce("t", 0, "b")
			time.Sleep(time.Second)
		}
		if busy := reads.Load(); busy > idle+20 { // periodic reads vary a little; one for each check would add 30
			t.Errorf("a minute has %d reads with records, and %d without", busy, idle)
		}
		west.awaitEnd("t", 0, 61, time.Second)
	})
}

func TestOnlyAVerbAsksForAFinalDescription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var final atomic.Int64
		_, west := newMirrored(t, func(_, west *copying) {
			west.line.onDescribe = func(_ context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if r.Final {
					final.Add(1)
				}
				return next()
			}
		})
		before := final.Load()
		west.alter(link.Promote, "t")
		west.awaitStatus("t", link.MirrorStopped, time.Minute)
		if after := final.Load(); before != 0 || after == 0 {
			t.Errorf("there are %d final descriptions before the promotion, and %d after it", before, after)
		}
	})
}

func TestRecordsAreComparedBeyondAGapOfTheSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "a=1", "b=1", "b=2", "c=1")
		east.setTombstones("t", time.Hour)
		west.createMirrors("t")
		settle()

		west.stop()
		east.compact("t")
		east.must(east.edit("t", func(t *fakeplane.Topic) { t.Partitions[0].Records[2].Value = "c=other" })())
		west.start()
		west.awaitStatus("t", link.MirrorFailed, time.Minute)
	})
}

func TestACopierNeedsItsCluster(t *testing.T) {
	c := host.NewCopier(fakeplane.Stored{Logs: &fakeplane.Logs{}}, nil)
	_, describeErr := c.Source().Describe(t.Context(), host.DescribeRequest{})
	_, readErr := c.Source().Read(t.Context(), host.ReadRequest{})
	for _, err := range []error{c.Write(t.Context(), "t", nil), c.Delete(t.Context(), "t", nil), describeErr, readErr} {
		if !errors.Is(err, kv.ErrMisuse) || !strings.Contains(err.Error(), "call Copier.Bind") {
			t.Errorf("the error is %v", err)
		}
	}
}

// A loaded backup of the store can make a topic read-only again.
func TestBindForgetsWhoMayWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()

		east.produce("t", 0, "the Gate has just read the store")
		east.Bind(west.host.Cluster())
		if err := east.tryProduce("t", 0, "b"); !errors.Is(err, host.ErrReadOnly) {
			t.Errorf("a producer gets %v", err)
		}
	})
}

// brokenLog is a log whose partition 0 fails to append while broken is set.
type brokenLog struct {
	host.Log
	broken *atomic.Bool
}

func (l brokenLog) Append(ctx context.Context, topic string, partition int, entries []host.Entry, end int64) error {
	if partition == 0 && l.broken.Load() {
		return errBadSector
	}
	return l.Log.Append(ctx, topic, partition, entries, end)
}

func TestAFailedAppendIsRepeatedWhileOtherPartitionsGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var broken atomic.Bool
		broken.Store(true)
		east, west := newCopying(t, func(_, west *copying) { west.log = brokenLog{west.log, &broken} })
		east.produce("t", 1)
		east.produce("t", 0, "a", "b")
		west.createMirrors("t")
		settle()

		for n := range int64(5) {
			east.produce("t", 1, "r")
			west.awaitEnd("t", 1, n+1, 110*time.Millisecond)
			time.Sleep(time.Second)
		}
		broken.Store(false)
		west.awaitEnd("t", 0, 2, 2*time.Second)
		west.wantValues("t", "a", "b")
	})
}

// A mirror topic of the new partition would take the jump of its start for a loss.
func TestANewPartitionIsHiddenUntilItHasItsStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		east.produce("t", 1, "a", "b", "c")
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[1].Trim(2) })
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[1].Leaderless = true })
		west.createMirrors("t")
		settle()

		starts := func() []int64 {
			answer, err := west.Source().Describe(t.Context(), host.DescribeRequest{Topics: []host.TopicQuery{{Name: "t"}}})
			west.must(err)
			return answer.Topics["t"].StartOffsets
		}
		if got := starts(); !slices.Equal(got, []int64{0, store.UnknownOffset}) {
			t.Errorf("without a leader, the starts are %v", got)
		}
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[1].Leaderless = false })
		settle()
		if got := starts(); !slices.Equal(got, []int64{0, 2}) {
			t.Errorf("with a leader, the starts are %v", got)
		}
	})
}

func TestRequestsAndAnswersArePlainData(t *testing.T) {
	reason := link.LinkTaskError{ErrorCode: link.TaskAuthorizationError, ErrorMessage: "denied"}
	leader := host.Leader{Broker: 2, Term: 1 << 49}
	for _, value := range []any{
		&host.DescribeRequest{Final: true, Topics: []host.TopicQuery{{Name: "t", Epochs: []int32{-1}, Since: time.Unix(7, 0).UTC()}}},
		&host.DescribeAnswer{ClusterID: "east", Topics: map[string]host.SourceTopic{"missing": {}, "denied": {Reason: reason}, "t": {
			TopicInfo: store.TopicInfo{Exists: true, ID: "id", Partitions: 1, EndOffsets: []int64{3}, Epochs: []store.EpochEnd{{Epoch: -1}}, TombstoneRetention: time.Hour},
			Leaders:   []host.Leader{leader}, OffsetsSince: []int64{2},
		}}},
		&host.ReadRequest{MaxBytes: 9, MaxWait: time.Second, Spans: []host.Span{{Topic: "t", Partition: 1, TopicID: "id", Leader: leader, From: 2, MaxBytes: 3}}},
		&host.ReadAnswer{Throttle: time.Second, Chunks: []host.Chunk{
			{Span: 1, Entries: []host.Entry{{Offset: 2, LastDelta: 3, Sparse: true, Data: []byte{0xff}}}, Next: 7, Hidden: 1, Epoch: 4, End: 9}, {Outdated: true}, {Reason: reason},
		}},
	} {
		fromGob, fromJSON := reflect.New(reflect.TypeOf(value).Elem()).Interface(), reflect.New(reflect.TypeOf(value).Elem()).Interface()
		var buffer bytes.Buffer
		text, err := json.Marshal(value)
		if err = errors.Join(err, json.Unmarshal(text, fromJSON), gob.NewEncoder(&buffer).Encode(value), gob.NewDecoder(&buffer).Decode(fromGob)); err != nil {
			t.Fatalf("%T: %v", value, err)
		}

		again, err := json.Marshal(fromJSON)
		if err != nil || !bytes.Equal(again, text) {
			t.Errorf("%s comes back from JSON as %s: %v", text, again, err)
		}
		if got, want := fmt.Sprint(fromGob), fmt.Sprint(value); got != want {
			t.Errorf("%s comes back from gob as %s", want, got)
		}
	}
}

// slowReads returns a backend whose reads take a time.
func slowReads(backend kv.Backend, lasts time.Duration) kv.Backend {
	slow := faultkv.New(backend)
	slow.Around(faultkv.Reads, func(ctx context.Context, _ faultkv.Call, send func() error) error {
		return errors.Join(send(), wait(ctx, lasts))
	})
	return slow
}

func TestRefusedProducersDoNotHoldUpAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.backend = slowReads(west.backend, 20*time.Millisecond) })
		east.produce("t", 0, "a")
		west.createMirrors("t")
		west.awaitEnd("t", 0, 1, time.Minute)

		var producers sync.WaitGroup
		defer producers.Wait()
		for range 1000 {
			producers.Go(func() {
				if err := west.tryProduce("t", 0, "early"); !errors.Is(err, host.ErrReadOnly) {
					t.Errorf("an early producer gets %v, want ErrReadOnly", err)
				}
			})
		}
		time.Sleep(time.Millisecond)

		west.alter(link.Failover, "t")
		west.awaitStatus("t", link.MirrorStopped, time.Second)
		west.produce("t", 0, "b")
		west.wantValues("t", "a", "b")
	})
}

func TestOneCallOfATaskWritesManyTopicsBesideASlowStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls []context.Context
		east, west := newCopying(t, func(east, west *copying) {
			west.backend, west.tasks = slowReads(west.backend, 200*time.Millisecond), &host.Tasks{}
			read := func(_ context.Context, remote *store.Link, topics []string) (map[string]host.TopicConfigs, error) {
				logs := map[bool]*fakeplane.Logs{true: west.logs, false: east.logs}[remote == nil]
				logs.Lock()
				defer logs.Unlock()
				all := map[string]host.TopicConfigs{}
				for topic, configs := range logs.ConfigsOf(topics) {
					all[topic] = host.TopicConfigs{Set: configs}
				}
				return all, nil
			}
			west.tasks.SetConfigs(read, func(ctx context.Context, changes map[string]map[string]*string) (err error) {
				for topic, configs := range changes {
					err = errors.Join(err, west.WriteTask(ctx, topic, west.edit(topic, func(t *fakeplane.Topic) {
						calls = append(calls, ctx)
						t.AlterConfigs(configs)
					})))
				}
				if err != nil {
					t.Errorf("a call for %d topics has failed: %v", len(changes), err)
				}
				return err
			})
		})

		topics := numberedTopics("t", 30)
		for _, topic := range topics {
			east.produce(topic, 0, "a")
		}
		west.createMirrors(topics...)
		west.awaitEnd(topics[29], 0, 1, time.Minute)
		for _, topic := range topics {
			east.change(topic, func(t *fakeplane.Topic) { t.Configs["retention.ms"] = "1000" })
		}
		time.Sleep(time.Minute)

		west.alter(link.Failover, topics[0])
		west.awaitStatus(topics[0], link.MirrorStopped, time.Minute)
		west.stop()
		if len(calls) != 30 {
			t.Fatalf("%d topics have got the config, want 30", len(calls))
		}
		for _, ctx := range calls {
			west.must(west.WriteTask(context.WithoutCancel(ctx), topics[0], func() error { return errors.New("a late task writes") }))
		}
	})
}

// The first description after the outage is that of the Drain. A STOPPED topic shows no loss, so only the log tells.
func TestRecordsThatPassInTheLastDrainAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged bytes.Buffer
		east, west := newCopying(t, func(_, west *copying) { west.logger = slog.New(slog.NewTextHandler(&logged, nil)) })
		east.produce("t", 0, "a")
		west.createMirrors("t")
		settle()

		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Leaderless = true })
		settle()
		east.produce("t", 0, "b", "c")
		west.alter(link.Promote, "t")
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Trim(3) })
		settle()
		east.change("t", func(t *fakeplane.Topic) { t.Partitions[0].Leaderless = false })

		west.awaitStatus("t", link.MirrorStopped, time.Minute)
		west.stop()
		if warning := regexp.MustCompile(`stops without some records.* passed=2 .*topic=t\n`); !warning.Match(logged.Bytes()) {
			t.Errorf("the log lacks %s:\n%s", warning, &logged)
		}
	})
}

func TestAForcedDeletionLeavesNoOffsetBeyondTheFirstNewRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := newMirrored(t, nil)
		west.must(west.WriteTask(t.Context(), "t", west.edit("t", func(t *fakeplane.Topic) { t.Commit(host.GroupOffset{Group: "g", Topic: "t", Offset: 5}) })))
		west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", &store.DeleteLinkOptions{Force: true}))
		west.produce("t", 0, "b")
		west.change("t", func(topic *fakeplane.Topic) {
			if got := topic.Committed("g", 0); got != 1 {
				t.Errorf("the group is at %d, want 1", got)
			}
		})
	})
}

// Each topic keeps its slot for a minute. Afterwards its source is still read-only, so it must not wait for another.
func TestReversalsBesideOpenTransactionsDoNotWaitForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, func(_, west *copying) { west.runOptions = &host.Options{Concurrency: 1} })
		setOpenFrom := func(topic string, offset int64) {
			east.must(east.edit(topic, func(t *fakeplane.Topic) { t.Partitions[0].OpenFrom = offset })())
		}
		topics := strings.Fields("a b c d e f")
		for _, topic := range topics {
			east.produce(topic, 0, "1", "2")
			setOpenFrom(topic, 1)
		}
		west.createMirrors(topics...)
		time.Sleep(time.Minute)
		for _, topic := range topics {
			west.alter(link.ReverseAndStart, topic)
			time.Sleep(time.Second)
		}

		time.Sleep(90 * time.Second)
		if m := west.mirror("a"); m.State.Transition == "" {
			t.Errorf("a is %s without a reason, so its reversal can't be given up", m.Status)
		}
		setOpenFrom("a", 0)
		west.awaitStatus("a", link.MirrorStopped, 15*time.Second)
	})
}
