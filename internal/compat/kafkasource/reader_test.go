package kafkasource_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/compat/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// read returns each record as partition/offset=value, and partition/gap for each result that has a gap.
func read(t *testing.T, c *kafkasource.Cluster, topic *kafkasource.Topic, view kafkasource.View, spans ...kafkasource.Span) (string, error) {
	t.Helper()
	reader, err := c.NewReader(view)
	must(t, err)
	defer reader.Close()

	var got []string
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err = reader.Read(ctx, topic, spans, 0, func(f *kafkasource.Fetched) error {
		if f.HasGap() {
			got = append(got, fmt.Sprint(f.Partition, "/gap"))
		}
		records, err := f.Records()
		for _, r := range records {
			got = append(got, fmt.Sprintf("%d/%d=%s", f.Partition, r.Offset, r.Value))
		}
		return err
	})
	return strings.Join(got, " "), err
}

func TestTransactions(t *testing.T) {
	t.Parallel()
	fake := newFake(t)
	must(t, fake.CreateTopic("orders", 1, map[string]string{"cleanup.policy": "delete, compact", "delete.retention.ms": "5000"}))
	c, producer := connect(t, fake), connect(t, fake, kgo.TransactionalID("t"))
	produce(t, c, 0, "deleted", "plain")
	must(t, fake.DeleteRecords("orders", 0, 1))
	for _, value := range []string{"committed", "aborted", "open"} {
		must(t, producer.Client.BeginTransaction())
		produce(t, producer, 0, value)
		if value != "open" {
			must(t, producer.Client.EndTransaction(t.Context(), value == "committed"))
		}
	}

	topic := describe(t, c)
	want := store.TopicInfo{
		Exists: true, ID: topic.ID, Partitions: 1, StartOffsets: []int64{1}, StableOffsets: []int64{6}, EndOffsets: []int64{7},
		Epochs: []store.EpochEnd{{Epoch: -1, End: -1}}, Compacted: true, TombstoneRetention: 5 * time.Second,
	}
	if diff := cmp.Diff(want, topic.TopicInfo); diff != "" || len(topic.ID) != 22 {
		t.Errorf("the topic %q: %s", topic.ID, diff)
	}
	if got, err := read(t, c, topic, kafkasource.Committed, kafkasource.Span{From: 1, Until: 6}); got != "0/1=plain 0/2=committed" || err != nil {
		t.Errorf("committed: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Span{From: 2, Until: 7}); got != "0/2=committed 0/4=aborted 0/6=open" || err != nil {
		t.Errorf("everything: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Span{From: 1, Until: 2}); got != "0/1=plain" || err != nil {
		t.Errorf("one offset: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Span{From: 0, Until: 7}); got != "" || !errors.Is(err, store.ErrNotYet) {
		t.Errorf("below the start: %s, %v", got, err)
	}
}

func TestPartitionWithoutLeader(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(2, "orders"))
	c := connect(t, fake)
	produce(t, c, 0, "a", "b")
	produce(t, c, 1, "c")
	before := describe(t, c)
	fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets, kmsg.Fetch}, Partitions: []int32{1}, Err: kerr.LeaderNotAvailable, Count: -1})

	if got := describe(t, c); fmt.Sprint(got.StartOffsets, got.StableOffsets, got.EndOffsets) != "[0 -1] [2 -1] [2 -1]" {
		t.Errorf("the topic is %+v", got.TopicInfo)
	}
	got, err := read(t, c, before, kafkasource.Everything, kafkasource.Span{Partition: 1, Until: 1}, kafkasource.Span{Until: 2})
	if got != "0/0=a 0/1=b" || !errors.Is(err, store.ErrNotYet) {
		t.Errorf("read %s, %v", got, err)
	}
}

func TestNewLeaderIsNotReadUnchecked(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.SeedTopics(1, "orders"))
	c := connect(t, fake)
	produce(t, c, 0, "a", "b")
	before := describe(t, c)
	fake.ShufflePartitionLeaders() // the same broker, in a new epoch
	produce(t, c, 0, "c")

	if got, err := read(t, c, before, kafkasource.Everything, kafkasource.Span{Until: 3}); got != "" || !errors.Is(err, store.ErrNotYet) {
		t.Errorf("with the old epoch: %s, %v", got, err)
	}
	old := store.EpochEnd{Epoch: before.Leaders[0].Epoch, End: 2}
	if got := describe(t, c, store.EpochEnd{Epoch: old.Epoch, End: 1}).Epochs; !slices.Equal(got, []store.EpochEnd{old}) {
		t.Errorf("the epochs are %v, want %v", got, old)
	}
}

func TestMissingPermissions(t *testing.T) {
	t.Parallel()
	for _, key := range []kmsg.Key{kmsg.Metadata, kmsg.ListOffsets, kmsg.DescribeConfigs, kmsg.Fetch} {
		t.Run(key.Name(), func(t *testing.T) {
			fake := newFake(t, kfake.SeedTopics(1, "orders"))
			c := connect(t, fake)
			fake.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: kerr.TopicAuthorizationFailed, Count: -1})

			topic, err := c.Describe(t.Context(), "orders", nil)
			if err == nil {
				_, err = read(t, c, &topic, kafkasource.Everything, kafkasource.Span{Until: 1})
			}
			if err == nil || !strings.HasPrefix(err.Error(), string(link.TaskAuthorizationError)) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestOffsetsAt(t *testing.T) {
	t.Parallel()
	c, noon := connect(t, newFake(t, kfake.SeedTopics(2, "orders"))), time.Now().Truncate(time.Second)
	for _, r := range []*kgo.Record{{Timestamp: noon.Add(-time.Second)}, {Timestamp: noon}, {Partition: 1, Timestamp: noon.Add(-time.Second)}} {
		r.Topic = "orders"
		must(t, c.Client.ProduceSync(t.Context(), r).FirstErr())
	}
	if got, err := c.OffsetsAt(t.Context(), "orders", noon); !slices.Equal(got, []int64{1, 1}) || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

// cleaned returns a batch with the offsets from first to before next, of which only the first ones have these values.
func cleaned(first, next int64, values ...string) []byte {
	b := kmsg.RecordBatch{FirstOffset: first, Magic: 2, LastOffsetDelta: int32(next - first - 1), NumRecords: int32(len(values)), ProducerID: -1}
	for i, value := range values {
		r := kmsg.Record{OffsetDelta: int32(i), Value: []byte(value)}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		b.Records = r.AppendTo(b.Records)
	}
	b.Length = int32(49 + len(b.Records))
	return withChecksum(b.AppendTo(nil))
}

func withChecksum(batch []byte) []byte {
	binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))
	return batch
}

func TestAnswersOfABroker(t *testing.T) {
	t.Parallel()
	changed := func(batch []byte, at int, to byte) []byte {
		batch[at] = to
		return batch
	}
	for _, c := range []struct {
		name          string
		batches       [][]byte
		want, wantErr string
	}{
		{"no gap", [][]byte{cleaned(0, 2, "a", "b"), cleaned(2, 3, "c")}, "0/1=b 0/2=c", ""},
		{"gap before a batch", [][]byte{cleaned(2, 3, "c")}, "0/gap 0/2=c", ""},
		{"gap in a batch", [][]byte{cleaned(1, 3, "b")}, "0/gap 0/1=b", ""},
		{"empty last batch", [][]byte{cleaned(1, 2, "b"), cleaned(2, 3)}, "0/gap 0/1=b", ""},
		{"part of a batch", [][]byte{cleaned(1, 3, "b", "c"), cleaned(3, 4, "d")[:40]}, "0/1=b 0/2=c", ""},
		{"no last batch", nil, "", "there is no batch from offset 1 to the end, 3"},
		{"wrong checksum", [][]byte{changed(cleaned(1, 3, "b", "c"), 67, 'x')}, "", "checksum is wrong"},
		{"old format", [][]byte{changed(cleaned(1, 3, "b", "c"), 16, 1)}, "", "have the format 1"},
		{"wrong order", [][]byte{cleaned(2, 3, "c"), cleaned(1, 2, "b")}, "", "offsets are impossible"},
		{"wrong codec", [][]byte{cleaned(1, 2, "b"), withChecksum(changed(cleaned(2, 3, "c"), 22, 1))}, "", "offset 2 is damaged"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fake := newFake(t)
			must(t, fake.CreateTopic("orders", 1, map[string]string{"cleanup.policy": "compact"}))
			fake.ControlKey(kmsg.Fetch.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
				answer := request.ResponseKind().(*kmsg.FetchResponse)
				answer.Topics = []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{{HighWatermark: 3, RecordBatches: slices.Concat(c.batches...)}}}}
				return answer, nil, true
			})

			source := connect(t, fake)
			got, err := read(t, source, describe(t, source), kafkasource.Everything, kafkasource.Span{From: 1, Until: 3})
			if got != c.want || (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
				t.Errorf("got %q, %v; want %q, %q", got, err, c.want, c.wantErr)
			}
		})
	}
}

func FuzzSplitBatches(f *testing.F) {
	f.Add(cleaned(5, 9, "a", "b"))
	f.Add([]byte(kafkasource.NewAbortMarker(9, 1, cleaned(5, 9), time.Unix(1, 0))))
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) > 21 {
			data = withChecksum(slices.Clone(data))
		}
		batches, _ := kafkasource.SplitBatches(data)
		for _, b := range batches {
			records, err := b.Records()
			if err == nil && len(records) > b.Count() {
				t.Errorf("%d records in a batch of %d", len(records), b.Count())
			}
			if marker, _ := b.Marker(); marker != kafkasource.NoMarker && !b.Control() {
				t.Error("a marker in an ordinary batch")
			}
		}
	})
}
