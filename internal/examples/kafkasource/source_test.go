package kafkasource_test

import (
	stdcmp "cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// read returns each record as partition/offset=value, and partition/gap for each chunk that has a gap.
func read(t *testing.T, c *kafkasource.Cluster, topic *kafkasource.Topic, view kafkasource.View, ranges ...kafkasource.Range) (string, error) {
	t.Helper()
	var got []string
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := c.ReadRanges(ctx, view, topic, ranges, func(r kafkasource.Range, chunk *host.Chunk) error {
		records, err := recordsOf(view, chunk)
		if hasGap(r.From, chunk) {
			got = append(got, fmt.Sprint(r.Partition, "/gap"))
		}
		for _, record := range records {
			if r.From <= record.Offset && record.Offset < r.Until {
				got = append(got, fmt.Sprintf("%d/%d=%s", r.Partition, record.Offset, record.Value))
			}
		}
		return err
	})
	return strings.Join(got, " "), err
}

// recordsOf returns the records of a chunk without markers.
func recordsOf(view kafkasource.View, chunk *host.Chunk) (all []*kgo.Record, err error) {
	for _, e := range chunk.Entries {
		records := make([]*kgo.Record, 1)
		if view == kafkasource.Committed {
			records[0], err = kafkasource.DecodeRecord(e)
		} else {
			records, err = kafkasource.Batch(e.Data).Records()
		}
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(records, func(r *kgo.Record) bool { return r.Attrs.IsControl() })...)
	}
	return all, nil
}

// hasGap follows the documentation of [host.Chunk].
func hasGap(from int64, chunk *host.Chunk) bool {
	covered := chunk.Hidden
	for _, e := range chunk.Entries {
		covered += e.Next() - max(e.Offset, from)
	}
	return covered != chunk.Next-from || slices.ContainsFunc(chunk.Entries, func(e host.Entry) bool { return e.Sparse })
}

// spanOf asks for a partition from an offset on.
func spanOf(topic *kafkasource.Topic, partition int, from int64) host.Span {
	return host.Span{Topic: topic.Name, TopicID: topic.ID, Partition: partition, Leader: topic.Leaders[partition], From: from, MaxBytes: 1 << 20}
}

// readOnce returns each chunk of one answer as span:next, span:outdated or span:code.
func readOnce(t *testing.T, c *kafkasource.Cluster, spans ...host.Span) string {
	t.Helper()
	answer, err := c.Source(kafkasource.Everything).Read(t.Context(), host.ReadRequest{Spans: spans, MaxBytes: 1 << 20})
	must(t, err)

	var got []string
	for _, chunk := range answer.Chunks {
		result := stdcmp.Or(string(chunk.Reason.ErrorCode), fmt.Sprint(chunk.Next))
		if chunk.Outdated {
			result = "outdated"
		}
		got = append(got, fmt.Sprint(chunk.Span, ":", result))
	}
	slices.Sort(got)
	return strings.Join(got, " ")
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
		Exists: true, ID: topic.ID, Partitions: 1, StartOffsets: []int64{1}, StableOffsets: []int64{6}, EndOffsets: []int64{7}, LeaderEnds: []int64{7},
		Epochs: []store.EpochEnd{{Epoch: -1, End: -1}}, Compacted: true, TombstoneRetention: 5 * time.Second,
	}
	if diff := cmp.Diff(want, topic.TopicInfo); diff != "" || len(topic.ID) != 22 {
		t.Errorf("the topic %q: %s", topic.ID, diff)
	}
	if got, err := read(t, c, topic, kafkasource.Committed, kafkasource.Range{From: 1, Until: 6}); got != "0/1=plain 0/2=committed" || err != nil {
		t.Errorf("committed: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Range{From: 2, Until: 7}); got != "0/2=committed 0/4=aborted 0/6=open" || err != nil {
		t.Errorf("everything: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Range{From: 1, Until: 2}); got != "0/1=plain" || err != nil {
		t.Errorf("one offset: %s, %v", got, err)
	}
	if got, err := read(t, c, topic, kafkasource.Everything, kafkasource.Range{From: 0, Until: 7}); got != "" || !errors.Is(err, store.ErrNotYet) {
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
	if got := readOnce(t, c, spanOf(before, 1, 0), spanOf(before, 0, 0)); got != "0:outdated 1:2" {
		t.Errorf("read %s", got)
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

	if got, err := read(t, c, before, kafkasource.Everything, kafkasource.Range{Until: 3}); got != "" || !errors.Is(err, store.ErrNotYet) {
		t.Errorf("with the old epoch: %s, %v", got, err)
	}
	old := store.EpochEnd{Epoch: int32(before.Leaders[0].Term), End: 2}
	if got := describe(t, c, old.Epoch).Epochs; !slices.Equal(got, []store.EpochEnd{old}) {
		t.Errorf("the epochs are %v, want %v", got, old)
	}
}

func TestMissingPermissions(t *testing.T) {
	t.Parallel()
	for key, right := range map[kmsg.Key]string{
		kmsg.Metadata: "DESCRIBE", kmsg.ListOffsets: "DESCRIBE", kmsg.OffsetForLeaderEpoch: "DESCRIBE", kmsg.DescribeConfigs: "DESCRIBE_CONFIGS", kmsg.Fetch: "READ",
	} {
		t.Run(key.Name(), func(t *testing.T) {
			fake := newFake(t, kfake.SeedTopics(1, "orders"))
			c := connect(t, fake)
			fake.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: kerr.TopicAuthorizationFailed, Count: -1})

			topic, err := c.Describe(t.Context(), "orders", nil)
			if err == nil {
				_, err = read(t, c, &topic, kafkasource.Everything, kafkasource.Range{Until: 1})
			}
			if err == nil || !strings.Contains(err.Error(), string(link.TaskAuthorizationError)) || !strings.Contains(err.Error(), "the right "+right+":") {
				t.Errorf("got %v", err)
			}
		})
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
				fake.KeepControl()
				answer := request.ResponseKind().(*kmsg.FetchResponse)
				answer.Topics = []kmsg.FetchResponseTopic{{
					TopicID:    request.(*kmsg.FetchRequest).Topics[0].TopicID,
					Partitions: []kmsg.FetchResponseTopicPartition{{HighWatermark: 3, LastStableOffset: 3, RecordBatches: slices.Concat(c.batches...)}},
				}}
				return answer, nil, true
			})

			source := connect(t, fake)
			for _, view := range []kafkasource.View{kafkasource.Everything, kafkasource.Committed} {
				got, err := read(t, source, describe(t, source), view, kafkasource.Range{From: 1, Until: 3})
				if got != c.want || (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
					t.Errorf("view %d: got %q, %v; want %q, %q", view, got, err, c.want, c.wantErr)
				}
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
			if part, err := b.Part(b.Next()-1, b.Next()); err == nil && (part.First() != b.Next()-1 || part.Next() != b.Next()) {
				t.Errorf("the part has the offsets %d to %d", part.First(), part.Next())
			}
		}
	})
}
