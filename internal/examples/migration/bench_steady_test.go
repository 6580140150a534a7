package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	steadyPartitions = 12
	steadyPerSecond  = 500
	steadyLength     = 20 * time.Second
	// networkDiskDelay is added to each fsync, which can be as quick as 0.3 ms on a local disk.
	networkDiskDelay = 5 * time.Millisecond
)

// steadyCase is a topic, and the line to its broker.
type steadyCase struct {
	name, policy string
	roundTrip    time.Duration
	// hasCleaner is set if the server calls Compact for the mirror topic.
	hasCleaner bool
}

// BenchmarkSteadyFailover produces records of 1 kB for steadyLength without a linger, and then fails over. It reports the time
// from the call of the producer until the consumer has a record, and until the mirror topic has it on its disk. A record
// is left behind if Kafka had acknowledged it before the failover was requested, and the stopped topic lacks it, or the
// consumer did at that request. Such records have no delay. The producer is next to the broker.
func BenchmarkSteadyFailover(b *testing.B) {
	const far = 70 * time.Millisecond
	r := newRace(b)
	for _, c := range []steadyCase{
		{name: "near/plain", policy: "delete"},
		{name: "far/plain", policy: "delete", roundTrip: far},
		{name: "far/compacted", policy: "compact", roundTrip: far},
		{name: "far/cleaned", policy: "compact", roundTrip: far, hasCleaner: true},
	} {
		b.Run(c.name, func(b *testing.B) {
			r := r.in(b)
			r.consumer.roundTrip.Store(int64(c.roundTrip))
			r.mirror.roundTrip.Store(int64(c.roundTrip))
			for b.Loop() {
				r.steadyFailover(c)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func (r *race) steadyFailover(c steadyCase) {
	b, topic := r.b, fmt.Sprint("steady-", rand.Int())
	r.mirror.createWith(map[string]*string{"cleanup.policy": &c.policy}, steadyPartitions, topic)
	var consumed, mirrored arrivals
	consumer := r.newConsumer([]string{topic})
	var consuming sync.WaitGroup
	consuming.Go(func() { consumed.notePolls(b.Context(), consumer) })
	d, disk := r.mirrorOnDisk(topic, &mirrored)

	first := len(r.produceSteadily(topic, time.Second)) // both are ready when they have these
	await(b, func() bool { return consumed.count() == first && mirrored.count() == first }, func() string { return d.shown(topic) })

	var cleaning sync.WaitGroup
	var longestCleaning time.Duration
	if c.hasCleaner {
		cleaning.Go(func() { longestCleaning = r.timeCleanings(d, topic) })
	}
	acknowledged := r.produceSteadily(topic, steadyLength)
	consumedBefore := consumed.count()
	requested := time.Now()
	d.request(link.Failover, topic)
	d.awaitStatus(topic, link.MirrorStopped)
	b.ReportMetric(time.Since(requested).Seconds(), "failover-s")
	consumer.Close()
	consuming.Wait()
	cleaning.Wait()
	d.stop()

	produced, copied := first+len(acknowledged), 0
	for _, end := range d.log(topic).EndOffsets {
		copied += int(end)
	}
	b.ReportMetric(float64(len(acknowledged)), "records")
	r.report("left-behind", float64(produced-consumedBefore), float64(produced-copied))
	plain, durable := consumed.delays(acknowledged), mirrored.delays(acknowledged)
	r.report("p50-ms", percentile(plain, 50), percentile(durable, 50))
	r.report("p99-ms", percentile(plain, 99), percentile(durable, 99))
	b.ReportMetric(median(disk.syncs).Seconds()*1000, "sync-ms")
	b.ReportMetric(longestCleaning.Seconds()*1000, "cleaning-ms")
}

// timeCleanings calls Compact twice within steadyLength, and returns the longer time. The cleaning itself does nothing.
func (r *race) timeCleanings(d *destination, topic string) (longest time.Duration) {
	for range 2 {
		time.Sleep(steadyLength / 3)
		began, isCleaned := time.Now(), false
		err := d.Compact(r.b.Context(), topic, func() error {
			isCleaned = true
			return nil
		})
		if err != nil || !isCleaned {
			r.b.Errorf("a cleaning of a busy topic was skipped; the error is %v", err)
		}
		longest = max(longest, time.Since(began))
	}
	return longest
}

// percentile returns milliseconds.
func percentile(all []time.Duration, percent int) float64 {
	return slices.Sorted(slices.Values(all))[len(all)*percent/100].Seconds() * 1000
}

type sentRecord struct {
	*kgo.Record
	sentAt time.Time
}

// produceSteadily returns as soon as Kafka has acknowledged the last record.
func (r *race) produceSteadily(topic string, length time.Duration) []sentRecord {
	const pause = time.Second / steadyPerSecond
	value, sent, began := make([]byte, recordBytes), make([]sentRecord, length/pause), time.Now()
	var acknowledging sync.WaitGroup
	for i := range sent {
		time.Sleep(time.Until(began.Add(time.Duration(i) * pause)))
		sent[i] = sentRecord{&kgo.Record{Topic: topic, Partition: int32(i % steadyPartitions), Key: []byte{byte(i)}, Value: value}, time.Now()}
		acknowledging.Add(1)
		r.mirror.client.Produce(r.b.Context(), sent[i].Record, func(_ *kgo.Record, err error) {
			if err != nil {
				r.b.Error(err)
			}
			acknowledging.Done()
		})
	}
	acknowledging.Wait()
	return sent
}

// arrivals has the time at which a reader has got each offset of each partition.
type arrivals struct {
	mu    sync.Mutex
	times [steadyPartitions][]time.Time
}

// note takes the new end of a partition.
func (a *arrivals) note(partition int, end int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for now := time.Now(); int64(len(a.times[partition])) < end; {
		a.times[partition] = append(a.times[partition], now)
	}
}

// notePolls returns when the consumer is closed.
func (a *arrivals) notePolls(ctx context.Context, consumer *kgo.Client) {
	for fetched := consumer.PollFetches(ctx); !fetched.IsClientClosed() && ctx.Err() == nil; fetched = consumer.PollFetches(ctx) {
		fetched.EachRecord(func(r *kgo.Record) { a.note(int(r.Partition), r.Offset+1) })
	}
}

func (a *arrivals) count() (records int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, times := range a.times {
		records += len(times)
	}
	return records
}

// delays returns those of the records that have arrived. The reader must have ended.
func (a *arrivals) delays(sent []sentRecord) (all []time.Duration) {
	for _, r := range sent {
		if times := a.times[r.Partition]; r.Offset < int64(len(times)) {
			all = append(all, times[r.Offset].Sub(r.sentAt))
		}
	}
	return all
}

// mirrorOnDisk returns a server that mirrors a topic into a diskLog.
func (r *race) mirrorOnDisk(topic string, arrived *arrivals) (*destination, *diskLog) {
	s := &server{}
	disk := &diskLog{storage: &s.storage, dir: r.b.TempDir(), arrived: arrived}
	s.Copier = host.NewCopier(disk, s.sources.Batches)
	logger := slog.New(slog.NewTextHandler(r.b.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	h, err := host.New("west", "broker-1", memstore.New(nil), s, &store.Options{Logger: logger})
	must(r.b, err)
	s.host, s.links = h, h.Cluster()
	s.Bind(s.links)

	d := runDestination(r.b, s, r.mirror.address())
	d.mirror(topic)
	return d, disk
}

// diskLog writes records and states to files before the storage shows them. It is for one topic.
type diskLog struct {
	*storage
	dir     string
	arrived *arrivals

	syncsMu sync.Mutex
	syncs   []time.Duration
}

func (l *diskLog) Append(ctx context.Context, name string, index int, entries []host.Entry, end int64) error {
	return l.AppendPartitions(ctx, name, []host.PartitionAppend{{Partition: index, Entries: entries, End: end}})[0]
}

// AppendPartitions writes all partitions to one file, so that one sync is enough.
func (l *diskLog) AppendPartitions(ctx context.Context, name string, appends []host.PartitionAppend) []error {
	var data []byte
	for _, a := range appends {
		for _, e := range a.Entries {
			data = append(data, e.Data...)
		}
	}
	if err := l.write("records", data); err != nil {
		return slices.Repeat([]error{err}, len(appends))
	}

	errs := l.storage.AppendPartitions(ctx, name, appends)
	for i, a := range appends {
		if errs[i] == nil {
			l.arrived.note(a.Partition, a.End)
		}
	}
	return errs
}

func (l *diskLog) SaveState(ctx context.Context, name string, state []byte) error {
	if err := l.write("states", state); err != nil {
		return err
	}
	return l.storage.SaveState(ctx, name, state)
}

func (l *diskLog) write(name string, data []byte) error {
	began := time.Now()
	file, err := os.OpenFile(filepath.Join(l.dir, name), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	err = errors.Join(err, file.Sync(), file.Close())
	time.Sleep(networkDiskDelay)

	l.syncsMu.Lock()
	defer l.syncsMu.Unlock()
	l.syncs = append(l.syncs, time.Since(began))
	return err
}
