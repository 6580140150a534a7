package main

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestPromotionWaitsForTransaction(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	f.begin("aborted")(kgo.TryAbort)
	f.produce(0, "plain")
	end := f.begin("late")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [4]")
	d.expect("orders", 0, kafkasource.Committed, "2=plain")
	d.expect("orders", 0, kafkasource.Everything, "0=aborted 2=plain 3=late")

	d.request(link.Promote, "orders")
	d.awaitReason("orders", "a transaction is open")
	if err := d.produce(t.Context(), "orders", 0, &kgo.Record{}); !errors.Is(err, host.ErrReadOnly) {
		t.Errorf("a producer got %v", err)
	}
	end(kgo.TryCommit)
	d.awaitStatus("orders", link.MirrorStopped)
	must(t, d.produce(t.Context(), "orders", 0, &kgo.Record{Value: []byte("own")}))
	d.expect("orders", 0, kafkasource.Committed, "2=plain 3=late 5=own")
}

func TestFailoverAbortsTransaction(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	f.begin("open")
	f.produce(0, "plain")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [2]")
	d.expect("orders", 0, kafkasource.Committed, "")

	f.Close()
	d.request(link.Failover, "orders")
	if m := d.awaitStatus("orders", link.MirrorStopped); !slices.Equal(m.State.StopOffsets, []int64{2}) {
		t.Errorf("the stop offsets are %v, want those before the marker", m.State.StopOffsets)
	}
	must(t, d.produce(t.Context(), "orders", 0, &kgo.Record{Value: []byte("own")}))
	d.expect("orders", 0, kafkasource.Committed, "1=plain 3=own")
}

func TestProducerAbortsTransactionThatTheStartHasCut(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	f.begin("open")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [1]")
	f.ControlKey(kmsg.ListOffsets.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) { // as Kafka after DeleteRecords
		f.KeepControl()
		answer := request.ResponseKind().(*kmsg.ListOffsetsResponse)
		answer.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: []kmsg.ListOffsetsResponseTopicPartition{{Offset: 1}}}}
		return answer, nil, true
	})

	d.request(link.Promote, "orders")
	d.awaitStatus("orders", link.MirrorStopped)
	must(t, d.produce(t.Context(), "orders", 0, &kgo.Record{Value: []byte("own")}))
	d.expect("orders", 0, kafkasource.Committed, "2=own")
}

func TestStartFollowsTheSource(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 2, nil)
	f.produce(0, "a", "b", "c")
	f.produce(1, "d")
	must(t, errors.Join(f.DeleteRecords("orders", 0, 1), f.DeleteRecords("orders", 1, 1)))
	d := f.mirrored()
	d.awaitOffsets("orders", "[1 1] [3 1]")

	must(t, f.DeleteRecords("orders", 0, 2))
	d.awaitOffsets("orders", "[2 1] [3 1]")
	d.expect("orders", 0, kafkasource.Committed, "2=c")
	d.request(link.Promote, "orders")
	d.awaitStatus("orders", link.MirrorStopped)
}

func TestStartOffsetSpec(t *testing.T) {
	t.Parallel()
	noon := time.Now().Truncate(time.Hour).UTC()
	for _, c := range []struct{ spec, offsets, records string }{
		{"earliest", "[0] [2]", "0=old 1=new 2=later"},
		{noon.Format(time.RFC3339), "[1] [2]", "1=new 2=later"},
		{"latest", "[2] [2]", "2=later"},
	} {
		t.Run(c.spec, func(t *testing.T) {
			t.Parallel()
			f := newFakeSource(t, 1, nil)
			must(t, f.client.ProduceSync(t.Context(),
				&kgo.Record{Topic: "orders", Value: []byte("old"), Timestamp: noon.Add(-time.Second)},
				&kgo.Record{Topic: "orders", Value: []byte("new"), Timestamp: noon}).FirstErr())
			d := f.mirrored("mirror.start.offset.spec", c.spec)
			d.awaitOffsets("orders", c.offsets)

			f.produce(0, "later")
			d.request(link.Promote, "orders")
			d.awaitStatus("orders", link.MirrorStopped)
			d.expect("orders", 0, kafkasource.Committed, c.records)
		})
	}
}

// Records carry the times of their events, as in Kafka Streams. Between two batches of a transaction, another producer
// writes an event that is an hour late. A start at a timestamp must still keep the transaction whole.
func TestLateEventDoesNotCutATransaction(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	since := time.Now().Add(-5 * time.Minute).Truncate(time.Second)
	put := func(by *fakeSource, value string, at time.Duration) {
		must(t, by.client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte(value), Timestamp: since.Add(at)}).FirstErr())
	}

	payments := f.withClient(kgo.TransactionalID("payments"))
	must(t, payments.client.BeginTransaction())
	put(payments, "debit", -time.Second)
	put(f, "late", -time.Hour)
	put(payments, "credit", time.Second)
	must(t, payments.client.EndTransaction(t.Context(), kgo.TryCommit))

	d := f.mirrored("mirror.start.offset.spec", since.UTC().Format("2006-01-02T15:04:05.000"))
	d.await("orders", func(store.Mirror) bool { return d.end("orders", 0) == 4 })
	records, err := d.records("orders", 0, kafkasource.Committed)
	must(t, err)
	if len(records) == 0 || string(records[0].Value) != "debit" {
		t.Errorf("the mirror topic has %s, without the debit of the same transaction", printRecords(records))
	}
}

func TestTimestampStartKeepsTransactionWhole(t *testing.T) {
	t.Parallel()
	for _, isEnded := range []bool{false, true} {
		t.Run(fmt.Sprint("ended=", isEnded), func(t *testing.T) {
			t.Parallel()
			f := newFakeSource(t, 1, nil)
			f.produce(0, "old")
			producer := f.withClient(kgo.TransactionalID("tx"), kgo.TransactionTimeout(10*time.Minute))
			must(t, producer.client.BeginTransaction())
			producer.produce(0, "a", "b", "c")
			time.Sleep(2 * time.Millisecond)
			spec := time.Now().UTC().Format("2006-01-02T15:04:05.000")
			finish := sync.OnceFunc(func() {
				producer.produce(0, "d", "e")
				must(t, producer.client.EndTransaction(t.Context(), kgo.TryCommit))
			})

			if isEnded {
				finish()
			}
			d := f.mirrored("mirror.start.offset.spec", spec)
			d.await("orders", func(store.Mirror) bool { return d.end("orders", 0) > 0 })
			finish()
			d.await("orders", func(store.Mirror) bool { return d.end("orders", 0) == 7 })
			d.expect("orders", 0, kafkasource.Committed, "1=a 2=b 3=c 4=d 5=e")
		})
	}
}

// A restore can cut the log inside a batch, and the copy then goes on with the whole batch.
func TestOffsetsInsideABatch(t *testing.T) {
	t.Parallel()
	batch, err := kafkasource.NewBatch(0, 0, &kgo.Record{Value: []byte("a")}, &kgo.Record{Value: []byte("b")}, &kgo.Record{Value: []byte("c")})
	must(t, err)
	ctx, d := t.Context(), &destination{server: &server{}, t: t}
	must(t, d.storage.Grow(ctx, "orders", 1, nil))
	must(t, d.storage.Append(ctx, "orders", 0, []host.Entry{batch.Entry()}, 3))

	must(t, d.storage.Cut(ctx, "orders", 0, 2))
	d.expect("orders", 0, kafkasource.Committed, "0=a 1=b")
	must(t, d.storage.Append(ctx, "orders", 0, []host.Entry{batch.Entry()}, 3))
	must(t, d.storage.Trim(ctx, "orders", 0, 1))
	d.expect("orders", 0, kafkasource.Committed, "1=b 2=c")
}

func TestPromotionAfterALoss(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		configs         map[string]string
		remove          func(*fakeSource)
		reason, records string
	}{
		"deleted":   {nil, func(f *fakeSource) { must(f.t, f.DeleteRecords("orders", 0, 2)) }, "Passed: ", "2=b2 3=c"},
		"compacted": {map[string]string{"cleanup.policy": "compact", "delete.retention.ms": "1"}, (*fakeSource).Compact, "Suspected: ", "0=a 2=b2 3=c"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFakeSource(t, 1, c.configs)
			f.produce(0, "a")
			d := f.mirrored()
			d.awaitOffsets("orders", "[0] [1]")
			blocked := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Err: kerr.NotLeaderForPartition, Count: -1})
			must(t, blocked.Wait(t.Context(), 1))
			f.produce(0, "b1", "b2", "c")
			c.remove(f)
			blocked.Remove()

			d.await("orders", func(store.Mirror) bool { return d.log("orders").EndOffsets[0] == 4 })
			d.awaitReason("orders", c.reason)
			if m := d.state("orders"); m.Copy.Loss != "" {
				if _, err := d.links.AlterMirror(t.Context(), linkName, "orders", link.Promote, nil); err == nil {
					t.Error("the promotion is accepted")
				}
				d.await("orders", func(m store.Mirror) bool { // the host may store more meanwhile
					_, err := d.links.AcceptLoss(t.Context(), linkName, "orders", m.Revision)
					return err == nil
				})
			}
			d.request(link.Promote, "orders")
			d.awaitStatus("orders", link.MirrorStopped)
			d.expect("orders", 0, kafkasource.Committed, c.records)
		})
	}
}

func TestPartitionWithoutLeader(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 2, nil)
	f.produce(1, "b")
	leaderless := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets, kmsg.Fetch}, Partitions: []int32{1}, Err: kerr.LeaderNotAvailable, Count: -1})
	d := f.mirrored()
	f.produce(0, "a")
	d.awaitOffsets("orders", "[0 0] [1 0]")

	d.request(link.Promote, "orders")
	d.awaitReason("orders", "partition 1 are unknown")
	leaderless.Remove()
	d.awaitStatus("orders", link.MirrorStopped)
	d.expect("orders", 1, kafkasource.Committed, "0=b")
}

// Only the epochs show it: the source is as long as the mirror topic, and its last batch is equal.
func TestDivergedSourceFails(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	f.produce(0, "a", "b")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [2]")

	f.ControlKey(kmsg.OffsetForLeaderEpoch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		answer := request.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
		answer.Topics = []kmsg.OffsetForLeaderEpochResponseTopic{{Topic: "orders", Partitions: []kmsg.OffsetForLeaderEpochResponseTopicPartition{{EndOffset: 1}}}}
		return answer, nil, true
	})
	f.ShufflePartitionLeaders()
	if m := d.awaitStatus("orders", link.MirrorFailed); m.State.Error != link.MirrorUnexpectedTruncation {
		t.Errorf("it has failed with %s", m.State.Error)
	}
}

// A broker that was suspended describes itself as the leader, while the others know a new one.
func TestPromotionDistrustsAnOldLeader(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil, kfake.NumBrokers(2))
	f.produce(0, "a")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [1]")

	current, err := (&kmsg.MetadataRequest{}).RequestWith(t.Context(), f.client)
	must(t, err)
	leader := current.Topics[0].Partitions[0].Leader
	current.Topics[0].Partitions[0].LeaderEpoch++
	asked := make(chan struct{}, 6) // the first request of a description goes to each broker in turn
	f.ControlKey(kmsg.Metadata.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		if len(request.(*kmsg.MetadataRequest).Topics) != 1 || f.CurrentNode() == leader || len(asked) == cap(asked) {
			return nil, nil, false
		}
		asked <- struct{}{}
		return current, nil, true
	})
	d.request(link.Promote, "orders")
	d.awaitStatus("orders", link.MirrorStopped)
	if len(asked) != cap(asked) {
		t.Errorf("it was promoted after %d answers with a newer leader", len(asked))
	}
}

func TestComparisonFindsEachDifference(t *testing.T) {
	t.Parallel()
	record := func(offset int64, key, value string) *kgo.Record {
		r := &kgo.Record{Offset: offset, Key: []byte(key), Value: []byte(value), Timestamp: time.UnixMilli(1)}
		if value == "tombstone" {
			r.Value = nil
		}
		return r
	}
	changed := func(r kgo.Record, change func(*kgo.Record)) *kgo.Record {
		change(&r)
		return &r
	}
	a1, a2, b := record(0, "a", "1"), record(1, "a", ""), record(2, "b", "tombstone")
	s, err := newServer("west", nil)
	must(t, err)
	must(t, s.produce(t.Context(), "orders", 0, a1, a2, b))

	for name, c := range map[string]struct {
		compacted bool
		source    []*kgo.Record
		want      string
	}{
		"equal":        {false, []*kgo.Record{a1, a2, b}, "<nil>"},
		"cleaned":      {true, []*kgo.Record{a2}, "<nil>"},
		"invented":     {false, []*kgo.Record{a2, b}, "partition 0 has a record at offset 0, where the source has none"},
		"invented end": {false, []*kgo.Record{a1, a2}, "partition 0 has a record at offset 2, where the source has none"},
		"key is back":  {true, []*kgo.Record{b}, "partition 0 has a record at offset 1, where the source has none"},
		"missing":      {true, []*kgo.Record{a1, a2, b, record(3, "c", "")}, "partition 0 lacks the record at offset 3"},
		"key":          {true, []*kgo.Record{record(1, "x", "")}, "partition 0 has another record at offset 1"},
		"null":         {true, []*kgo.Record{record(1, "a", "tombstone")}, "partition 0 has another record at offset 1"},
		"header":       {true, []*kgo.Record{changed(*a2, func(r *kgo.Record) { r.Headers = []kgo.RecordHeader{{}} })}, "partition 0 has another record at offset 1"},
		"timestamp":    {true, []*kgo.Record{changed(*a2, func(r *kgo.Record) { r.Timestamp = time.UnixMilli(2) })}, "partition 0 has another record at offset 1"},
	} {
		comparison, err := s.newComparison("orders", kafkasource.Range{Until: 4}, c.compacted)
		must(t, err)
		var source []host.Entry
		for _, r := range c.source {
			source = append(source, kafkasource.EncodeRecord(r))
		}
		if got := fmt.Sprint(comparison.expect(source, 4)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestMarkersOfAFailover(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, nil)
	f.begin("committed")(kgo.TryCommit)
	f.begin("open")
	d := f.mirrored()
	d.awaitOffsets("orders", "[0] [3]")
	d.stop()
	p := &d.storage.topics["orders"].partitions[0]

	for range 2 {
		p.abortTransactions()
		if p.end != 4 || p.stable() != 4 {
			t.Errorf("the log ends at %d, its stable part at %d", p.end, p.stable())
		}
	}
	if marker, err := p.entries[3].Marker(); marker != kafkasource.Abort || err != nil || p.entries[3].Epoch() != p.entries[2].Epoch()+1 {
		t.Errorf("the marker is %d in epoch %d, %v", marker, p.entries[3].Epoch(), err)
	}
	must(t, p.cut(1))
	if p.end != 1 || p.stable() != 0 {
		t.Errorf("without its marker, the first transaction is not open: the log ends at %d, its stable part at %d", p.end, p.stable())
	}
}

// Records that are written after compaction was switched off may arrive before the policy does. No cleaning removes them.
func TestPolicyArrivesBeforeLaterRecordsAreCleaned(t *testing.T) {
	t.Parallel()
	f := newFakeSource(t, 1, map[string]string{"cleanup.policy": "compact"})
	f.produce(0, "a1")
	d := f.mirrored("topic.config.sync.ms", "600000")
	cleaner := checked{front: &front{server: d.server}}
	d.awaitOffsets("orders", "[0] [1]")
	f.produce(0, "a2")
	d.awaitOffsets("orders", "[0] [2]")
	must(t, cleaner.Compact(t.Context(), "orders"))
	d.expect("orders", 0, kafkasource.Committed, "1=a2")

	altered, err := kadm.NewClient(f.client).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("delete")}}, "orders")
	must(t, err)
	must(t, altered[0].Err)
	f.produce(0, "k1", "k2", "k3")
	d.awaitOffsets("orders", "[0] [5]")
	d.await("orders", func(store.Mirror) bool {
		must(t, cleaner.Compact(t.Context(), "orders"))
		return !d.log("orders").Compacted
	})
	d.expect("orders", 0, kafkasource.Committed, "1=a2 2=k1 3=k2 4=k3")
}
