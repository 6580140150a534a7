package main

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// await fails the test unless holds becomes true. It shows what state returns then.
func await(t testing.TB, holds func() bool, state func() string) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatal("waited in vain: ", state())
		}
	}
}

// destination is a running server with one link.
type destination struct {
	*server
	t        testing.TB
	source   *kafkasource.Cluster
	stopHost func()
}

func (d *destination) startHost() {
	ctx, cancel := context.WithCancel(d.t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := d.host.Run(ctx, nil); err != nil {
			d.t.Error(err)
		}
	}()
	d.stopHost = func() {
		cancel()
		<-ended
	}
}

func (d *destination) stop() {
	d.stopHost()
	d.sources.Close()
}

func newDestination(t testing.TB, bootstrap string, level slog.Level, configs ...string) *destination {
	t.Helper()
	return newLoggingDestination(t, bootstrap, slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: level}), configs...)
}

func newLoggingDestination(t testing.TB, bootstrap string, log slog.Handler, configs ...string) *destination {
	t.Helper()
	s, err := newServer("west", slog.New(log))
	must(t, err)
	return runDestination(t, s, bootstrap, configs...)
}

// runDestination runs a server, and creates its link.
func runDestination(t testing.TB, s *server, bootstrap string, configs ...string) *destination {
	t.Helper()
	ctx, d := t.Context(), &destination{server: s, t: t}
	d.startHost()
	t.Cleanup(d.stop)

	request := link.NewCreateRequest(append(configs, "bootstrap.servers", bootstrap)...)
	source, err := s.sources.Cluster(&store.Link{Configs: request.Configs})
	must(t, err)
	d.source = source
	request.SourceClusterID, err = source.ID(ctx)
	must(t, err)
	_, err = s.links.CreateLink(ctx, linkName, request, nil)
	must(t, err)
	return d
}

func (d *destination) mirror(topic string) {
	d.t.Helper()
	_, err := d.links.CreateMirror(d.t.Context(), linkName, &link.CreateMirrorRequest{SourceTopicName: topic}, nil)
	must(d.t, err)
}

func (d *destination) request(verb link.Verb, topic string) {
	d.t.Helper()
	_, err := d.links.AlterMirror(d.t.Context(), linkName, topic, verb, nil)
	must(d.t, err)
}

func (d *destination) state(topic string) store.Mirror {
	d.t.Helper()
	m, err := d.links.GetMirror(d.t.Context(), linkName, topic)
	must(d.t, err)
	return m
}

func (d *destination) log(topic string) store.TopicInfo {
	d.t.Helper()
	info, err := d.Topic(d.t.Context(), topic)
	must(d.t, err)
	return info
}

func (d *destination) await(topic string, holds func(store.Mirror) bool) store.Mirror {
	d.t.Helper()
	var m store.Mirror
	await(d.t, func() bool {
		m = d.state(topic)
		return holds(m)
	}, func() string {
		return fmt.Sprintf("%s is %s (%v; %+v) with the log %+v; %v", topic, m.Status, m.Reason, m.Copy, d.log(topic), d.host.Monitor().Status().Err())
	})
	return m
}

func (d *destination) awaitStatus(topic string, status link.MirrorStatus) store.Mirror {
	d.t.Helper()
	return d.await(topic, func(m store.Mirror) bool { return m.Status == status })
}

// awaitOffsets waits until the starts and the ends of a log print as want, such as "[0] [3]".
func (d *destination) awaitOffsets(topic, want string) {
	d.t.Helper()
	d.await(topic, func(store.Mirror) bool {
		log := d.log(topic)
		return fmt.Sprint(log.StartOffsets, log.EndOffsets) == want
	})
}

// awaitReason waits until the API shows a reason that contains a text.
func (d *destination) awaitReason(topic, text string) store.Mirror {
	d.t.Helper()
	return d.await(topic, func(store.Mirror) bool { return strings.Contains(d.shown(topic), text) })
}

// shown returns the API's description of a mirror topic, with its reasons.
func (d *destination) shown(topic string) string {
	return string(d.links.Do(d.t.Context(), store.Call{
		Operation: link.OpGetMirror, Link: linkName, Topic: topic, Query: map[string][]string{"include_state_transition_errors": {"true"}},
	}).Body)
}

// lastEpoch returns the leader epoch of the last batch in partition 0, or -1.
func (d *destination) lastEpoch(name string) int32 {
	epoch := int32(-1)
	d.storage.with(name, func(t *topic) {
		if entries := t.partitions[0].entries; len(entries) > 0 {
			epoch = entries[len(entries)-1].Epoch()
		}
	})
	return epoch
}

// sameRecord compares all that a consumer sees.
func sameRecord(a, b *kgo.Record) bool { return line(0, a) == line(0, b) }

// records returns all that a consumer gets from a partition.
func (s *server) records(topic string, partition int, view kafkasource.View) (all []*kgo.Record, _ error) {
	for from := int64(0); ; {
		records, next, err := s.consume(topic, partition, from, view)
		if err != nil || next == from {
			return all, err
		}
		all, from = append(all, records...), next
	}
}

// expect checks the records of a partition, as offset=value.
func (d *destination) expect(topic string, partition int, view kafkasource.View, want string) {
	d.t.Helper()
	records, err := d.records(topic, partition, view)
	must(d.t, err)
	if got := printRecords(records); got != want {
		d.t.Errorf("partition %d of %s has %q, want %q", partition, topic, got, want)
	}
}

func printRecords(records []*kgo.Record) string {
	var list []string
	for _, r := range records {
		list = append(list, fmt.Sprintf("%d=%s", r.Offset, r.Value))
	}
	return strings.Join(list, " ")
}

// fakeSource is a cluster in this process, with the topic orders.
type fakeSource struct {
	*kfake.Cluster
	t      *testing.T
	client *kgo.Client
}

func newFakeSource(t *testing.T, partitions int32, configs map[string]string, opts ...kfake.Opt) *fakeSource {
	t.Helper()
	fake, err := kfake.NewCluster(append([]kfake.Opt{kfake.NumBrokers(1), kfake.ClusterID("east")}, opts...)...)
	must(t, err)
	t.Cleanup(fake.Close)
	must(t, fake.CreateTopic("orders", partitions, configs))
	return (&fakeSource{Cluster: fake, t: t}).withClient()
}

func (f *fakeSource) withClient(opts ...kgo.Opt) *fakeSource {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(f.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(50*time.Millisecond))...)
	must(f.t, err)
	f.t.Cleanup(client.Close)
	return &fakeSource{f.Cluster, f.t, client}
}

// produce appends a batch for each value. Its first letter is the key.
func (f *fakeSource) produce(partition int32, values ...string) {
	f.t.Helper()
	for _, value := range values {
		must(f.t, f.client.ProduceSync(f.t.Context(), &kgo.Record{Topic: "orders", Partition: partition, Key: []byte(value[:1]), Value: []byte(value)}).FirstErr())
	}
}

// begin begins a transaction with records in partition 0.
func (f *fakeSource) begin(values ...string) (end func(kgo.TransactionEndTry)) {
	f.t.Helper()
	producer := f.withClient(kgo.TransactionalID(values[0]), kgo.TransactionTimeout(10*time.Minute))
	must(f.t, producer.client.BeginTransaction())
	producer.produce(0, values...)
	return func(how kgo.TransactionEndTry) { must(f.t, producer.client.EndTransaction(f.t.Context(), how)) }
}

// mirrored returns a server that mirrors the topic orders.
func (f *fakeSource) mirrored(configs ...string) *destination {
	f.t.Helper()
	d := newDestination(f.t, f.ListenAddrs()[0], slog.LevelWarn, configs...)
	d.mirror("orders")
	return d
}
