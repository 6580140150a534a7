package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// realSource is Apache Kafka with three brokers, and its Java clients. Its methods fail the test t.
type realSource struct {
	*kafka.Cluster
	t        *testing.T
	client   *kafkasource.Cluster
	commands io.Writer
	answers  *bufio.Scanner
}

// newRealSource takes the file with the Java clients, and settings that override its own.
func newRealSource(t *testing.T, program string, settings ...string) *realSource {
	s := &realSource{t: t, Cluster: kafka.NewForTest(t, &kafka.Options{Brokers: 3, Settings: append([]string{
		"broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=500", "replica.fetch.backoff.ms=100", "replica.fetch.wait.max.ms=200",
		"log.flush.start.offset.checkpoint.interval.ms=200", "log.index.size.max.bytes=100000", "log.segment.delete.delay.ms=1000",
	}, settings...)})}
	var err error
	s.client, err = kafkasource.Connect(kgo.SeedBrokers(strings.Split(s.Bootstrap(), ",")...))
	must(t, err)
	t.Cleanup(s.client.Close)

	java, err := kafka.Java(t.Context(), "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", program, s.Bootstrap())
	must(t, err)
	java.Stderr = t.Output()
	s.commands, err = java.StdinPipe()
	must(t, err)
	out, err := java.StdoutPipe()
	must(t, err)
	s.answers = bufio.NewScanner(out)
	s.answers.Buffer(nil, 1<<20)
	must(t, java.Start())
	t.Cleanup(func() { _ = java.Wait() }) // the end of the test's context has killed it
	return s
}

// java gives a command to the Java clients, and returns the lines of the answer.
func (s *realSource) java(words ...any) (lines []string) {
	s.t.Helper()
	_, err := fmt.Fprintln(s.commands, words...)
	must(s.t, err)
	for s.answers.Scan() {
		switch line := s.answers.Text(); {
		case line == "ok":
			return lines
		case strings.HasPrefix(line, "error: "):
			s.t.Fatalf("%v: %s", words, line)
		default:
			lines = append(lines, line)
		}
	}
	s.t.Fatalf("%v: the Java clients have ended: %v", words, s.answers.Err())
	return nil
}

// retry repeats a request while leaders move.
func (s *realSource) retry(request func(context.Context) error) {
	s.t.Helper()
	var err error
	await(s.t, func() bool {
		ctx, cancel := context.WithTimeout(s.t.Context(), 20*time.Second)
		defer cancel()
		if err = request(ctx); err != nil {
			time.Sleep(100 * time.Millisecond)
		}
		return err == nil
	}, func() string { return err.Error() })
}

// create creates a topic with these replicas for each partition, and configs of the form key=value.
func (s *realSource) create(name string, replicas [][]int32, configs ...string) {
	s.t.Helper()
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for p, brokers := range replicas {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(p), Replicas: brokers})
	}
	for _, config := range configs {
		key, value, _ := strings.Cut(config, "=")
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	s.retry(func(ctx context.Context) error {
		answer, err := request.RequestWith(ctx, s.client.Client)
		if err != nil || answer.Topics[0].ErrorCode == kerr.TopicAlreadyExists.Code {
			return err
		}
		return kerr.ErrorForCode(answer.Topics[0].ErrorCode)
	})
}

// addPartition adds the partition with this number.
func (s *realSource) addPartition(name string, partition int32, replicas []int32) {
	s.t.Helper()
	request := kmsg.NewPtrCreatePartitionsRequest()
	request.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: name, Count: partition + 1, Assignment: []kmsg.CreatePartitionsRequestTopicAssignment{{Replicas: replicas}}}}
	s.retry(func(ctx context.Context) error {
		answer, err := request.RequestWith(ctx, s.client.Client)
		if err != nil || answer.Topics[0].ErrorCode == kerr.InvalidPartitions.Code { // an earlier attempt has done it
			return err
		}
		return kerr.ErrorForCode(answer.Topics[0].ErrorCode)
	})
}

func (s *realSource) setConfig(name, key, value string) {
	s.t.Helper()
	s.retry(func(ctx context.Context) error {
		answers, err := s.client.Admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: key, Value: &value}}, name)
		if err != nil {
			return err
		}
		return answers[0].Err
	})
}

// deleteRecords leaves the last records of partition 0.
func (s *realSource) deleteRecords(name string, left int64) {
	s.t.Helper()
	var starts kadm.Offsets
	starts.AddOffset(name, 0, s.describe(name).EndOffsets[0]-left, -1)
	s.retry(func(ctx context.Context) error {
		deleted, err := s.client.Admin.DeleteRecords(kadm.WithAuthorizedOps(ctx), starts)
		return errors.Join(err, deleted.Error())
	})
}

// describe returns a topic once all its partitions have a leader.
func (s *realSource) describe(name string) (t kafkasource.Topic) {
	s.t.Helper()
	s.retry(func(ctx context.Context) (err error) {
		t, err = s.client.Describe(ctx, name, nil)
		if err == nil && (!t.Exists || strings.Contains(fmt.Sprint(t.EndOffsets), "-")) {
			err = fmt.Errorf("%s is %+v", name, t.TopicInfo)
		}
		return err
	})
	return t
}

// awaitReplicas returns when all partitions have all their replicas in sync.
func (s *realSource) awaitReplicas() {
	s.t.Helper()
	s.retry(func(ctx context.Context) error {
		answer, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, s.client.Client)
		if err != nil {
			return err
		}
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				if p.Leader < 0 || len(p.ISR) < len(p.Replicas) {
					return fmt.Errorf("partition %d of %s has the leader %d, and %v of %v in sync", p.Partition, *t.Topic, p.Leader, p.ISR, p.Replicas)
				}
			}
		}
		return nil
	})
}
