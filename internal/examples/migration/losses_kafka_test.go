package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestDeepKafkaMaintenance(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	brokers := kafka.NewForTest(t, &kafka.Options{Brokers: 2})
	t.Run("moved compacted partition", func(t *testing.T) { testMovedCompactedPartition(t, newKafkaUser(t, brokers)) })
	t.Run("promotion below min.insync.replicas", func(t *testing.T) { testPromotionBelowMinISR(t, newKafkaUser(t, brokers)) })
}

// awaitTopic returns a topic when its first partition has a leader, and holds is true.
func (u *kafkaUser) awaitTopic(name string, holds func(*kafkasource.Topic) bool) (t kafkasource.Topic) {
	u.t.Helper()
	u.retry(func(ctx context.Context) (err error) {
		t, err = u.Describe(ctx, name, nil)
		if err == nil && (!t.Exists || t.EndOffsets[0] < 0 || !holds(&t)) {
			err = fmt.Errorf("%s is %+v", name, t.SourceTopic)
		}
		return err
	})
	return t
}

func anyState(*kafkasource.Topic) bool { return true }

// The new replica has never seen the epoch of the last copied batch, because compaction has removed all batches of that
// epoch. Nothing is lost, so the mirror topic must go on.
func testMovedCompactedPartition(t *testing.T, u *kafkaUser) {
	_, err := u.Admin.CreateTopic(t.Context(), 1, 1, map[string]*string{
		"cleanup.policy": new("compact"), "segment.ms": new("100"), "min.cleanable.dirty.ratio": new("0.01"), // delete.retention.ms is a day
	}, "counts")
	must(t, err)
	move := func() kafkasource.Topic {
		to := 1 - u.awaitTopic("counts", anyState).Leaders[0].Broker
		var request kadm.AlterPartitionAssignmentsReq
		request.Assign("counts", 0, []int32{to})
		_, err := u.Admin.AlterPartitionAssignments(t.Context(), request)
		must(t, err)
		defer time.Sleep(2 * time.Second) // the old replica is deleted
		return u.awaitTopic("counts", func(t *kafkasource.Topic) bool { return t.Leaders[0].Broker == to })
	}
	produce := func(key, value string) {
		must(t, u.Client.ProduceSync(t.Context(), &kgo.Record{Topic: "counts", Key: []byte(key), Value: []byte(value)}).FirstErr())
	}

	u.awaitTopic("counts", anyState)
	produce("cold", "1")
	move()
	produce("hot", "1")
	d := newDestination(t, u.brokers.Bootstrap(), slog.LevelWarn)
	d.mirror("counts")
	d.awaitOffsets("counts", "[0] [2]")
	d.request(link.Pause, "counts")
	d.awaitStatus("counts", link.MirrorPaused)

	source := move()
	u.retry(func(ctx context.Context) error {
		produce("hot", "later")
		time.Sleep(time.Second)
		return u.ReadRanges(ctx, kafkasource.Everything, &source, []kafkasource.Range{{From: 1, Until: 2}}, func(_ kafkasource.Range, chunk *host.Chunk) error {
			if chunk.Entries[0].Offset <= 1 {
				return errors.New("the cleaner leaves the copied batch")
			}
			return nil
		})
	})
	source = move()

	d.request(link.Resume, "counts")
	m := d.await("counts", func(m store.Mirror) bool {
		return m.Status == link.MirrorFailed || d.end("counts", 0) == source.EndOffsets[0]
	})
	if m.Status != link.MirrorActive || m.Copy.Loss != "" {
		t.Errorf("nothing is lost, but the topic is %s with %s %s", m.Status, m.State.Error, m.Copy.Loss)
	}
}

// While a partition has too few replicas, Kafka acknowledges records with acks=1 but holds the high watermark back.
func testPromotionBelowMinISR(t *testing.T, u *kafkaUser) {
	_, err := u.Admin.CreateTopic(t.Context(), 1, 2, map[string]*string{"min.insync.replicas": new("2")}, "orders")
	must(t, err)
	u.awaitTopic("orders", anyState)
	produce := func(client *kgo.Client, n int) {
		for range n {
			must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("x")}).FirstErr())
		}
	}
	produce(u.Client, 3)
	d := newDestination(t, u.brokers.Bootstrap(), slog.LevelError)
	d.mirror("orders")
	d.awaitOffsets("orders", "[0] [3]")

	must(t, u.brokers.Brokers()[1-u.awaitTopic("orders", anyState).Leaders[0].Broker].Stop())
	produce(u.client(kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()), 100)
	u.awaitTopic("orders", func(t *kafkasource.Topic) bool { return t.EndOffsets[0] == 3 && t.LeaderEnds[0] == 103 })

	d.request(link.Promote, "orders")
	m := d.await("orders", func(m store.Mirror) bool { return m.Status == link.MirrorStopped || m.Reason.ErrorMessage != "" })
	t.Log(m.Status, m.Reason.ErrorMessage)
	must(t, u.brokers.Start(t.Context()))
	d.awaitStatus("orders", link.MirrorStopped)
	if got := d.end("orders", 0); got != 103 {
		t.Errorf("the promoted topic has %d of the 103 records that Kafka had acknowledged before the request", got)
	}
}

// A partition that has moved to another disk forgets the epochs without a record, among them the present one.
func TestDeepKafkaIdlePartitionsOnAnotherDisk(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	disks := []string{t.TempDir(), t.TempDir()}
	u := newKafkaUser(t, kafka.NewForTest(t, &kafka.Options{Settings: []string{"log.dirs=" + strings.Join(disks, ","), "log.retention.ms=-1"}}))
	ends := map[string]int{"empty": 0, "idle": 60, "emptied": 20}
	for name, records := range ends {
		u.fill(name, records)
	}

	// This link copies no retention, so its mirror topics keep the records and the epoch that the source deletes.
	d := newDestination(t, u.brokers.Bootstrap(), slog.LevelError, "topic.config.sync.include", "cleanup.policy")
	for name, end := range ends {
		d.mirror(name)
		d.awaitOffsets(name, fmt.Sprintf("[0] [%d]", end))
	}

	must(t, u.brokers.Brokers()[0].Stop())
	must(t, u.brokers.Start(t.Context()))
	u.retry(func(ctx context.Context) error {
		deleted, err := u.Admin.DeleteRecords(ctx, kadm.Offsets{"emptied": {0: {Topic: "emptied", At: 20}}})
		return errors.Join(err, deleted.Error())
	})
	for name := range ends {
		u.moveToOtherDisk(name, disks)
	}

	expectCommand(t, []string{"-bootstrap", u.brokers.Bootstrap(), "-quiet", "1s", "-patience", "30s"}, 0,
		`empty +equal: 0 records`, `idle +equal: 60 records`, `emptied +equal: 0 records from the offsets \[20\] to \[20\]`)
	for name, end := range ends {
		d.request(link.Promote, name)
		d.awaitStatus(name, link.MirrorStopped)
		d.awaitOffsets(name, fmt.Sprintf("[0] [%d]", end))
	}
}

// moveToOtherDisk returns when the leader of partition 0 no longer knows its present epoch.
func (u *kafkaUser) moveToOtherDisk(name string, disks []string) {
	u.t.Helper()
	var epoch int32
	u.retry(func(ctx context.Context) error {
		described, err := u.Describe(ctx, name, nil)
		if err != nil || described.EndOffsets[0] < 0 {
			return cmp.Or(err, fmt.Errorf("%s has no leader", name))
		}
		epoch = int32(described.Leaders[0].Term)
		return nil
	})

	partition := kadm.TopicsSet{name: {0: {}}}
	dirs, err := u.Admin.DescribeBrokerLogDirs(u.t.Context(), 0, partition)
	must(u.t, err)
	to := disks[0]
	if _, isThere := dirs.Lookup(to, name, 0); isThere {
		to = disks[1]
	}
	moved, err := u.Admin.AlterBrokerReplicaLogDirs(u.t.Context(), 0, kadm.AlterReplicaLogDirsReq{to: partition})
	must(u.t, errors.Join(err, moved[name][0].Err))

	var request kadm.OffsetForLeaderEpochRequest
	request.Add(name, 0, epoch)
	u.retry(func(ctx context.Context) error {
		answer, err := u.Admin.OffsetForLeaderEpoch(ctx, request)
		if found := answer[name][0]; err == nil && (found.Err != nil || found.EndOffset != -1) {
			err = fmt.Errorf("for its epoch %d, %s answers %+v", epoch, name, found)
		}
		return err
	})
}
