package kafkasource_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/examples/server/memlog"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// recordLog is the log of the tutorial with the encoding of this package.
type recordLog struct{ memlog.Log }

func (l *recordLog) Append(_ context.Context, name string, partition int, entries []host.Entry, end int64) error {
	var records []memlog.Record
	for _, e := range entries {
		r, err := kafkasource.DecodeRecord(e)
		if err != nil {
			return err
		}
		records = append(records, memlog.Record{Entry: e, Key: r.Key, Value: r.Value})
	}
	return l.WithPartition(name, partition, func(p *memlog.Partition) { p.Records, p.End = append(p.Records, records...), end })
}

// AppendPartitions hides the embedded method, which would decode the entries as those of the tutorial.
func (l *recordLog) AppendPartitions(ctx context.Context, name string, appends []host.PartitionAppend) []error {
	errs := make([]error, len(appends))
	for i, a := range appends {
		errs[i] = l.Append(ctx, name, a.Partition, a.Entries, a.End)
	}
	return errs
}

// printed returns partition 0 of the topic orders.
func (l *recordLog) printed() (text string) {
	l.Each(func(_ string, t *memlog.Topic) {
		for _, r := range t.Partitions[0].Records {
			text += fmt.Sprintf("%d=%s ", r.Offset, r.Value)
		}
		text += fmt.Sprint("up to ", t.Partitions[0].End)
	})
	return text
}

type recordServer struct {
	*host.Copier
	*kafkasource.Pool
}

func (recordServer) GroupActive(context.Context, *host.Job) (bool, error) { return false, nil }
func (recordServer) Tasks() *host.Tasks {
	return &host.Tasks{Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

// The migration example tests the view Everything in this way.
func TestALogOfRecordsGetsWhatAConsumerGets(t *testing.T) {
	t.Parallel()
	fake, log, pool := newFake(t, kfake.SeedTopics(1, "orders")), &recordLog{}, newPool(t)
	plain, producer := connect(t, fake), connect(t, fake, kgo.TransactionalID("t"), kgo.TransactionTimeout(10*time.Minute))
	begin := func(value string) {
		must(t, producer.Client.BeginTransaction())
		produce(t, producer, 0, value)
	}
	produce(t, plain, 0, "plain")
	begin("aborted")
	must(t, producer.Client.EndTransaction(t.Context(), kgo.TryAbort))
	begin("late")

	server := recordServer{host.NewCopier(log, pool.Records), pool}
	h, err := host.New("west", "one", memstore.New(nil), server, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	links := h.Cluster()
	server.Bind(links)
	run := func() (stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() {
			if err := h.Run(ctx, nil); err != nil {
				t.Error(err)
			}
		})
		t.Cleanup(running.Wait)
		return func() {
			cancel()
			running.Wait()
		}
	}
	await := func(want string) {
		t.Helper()
		for began, got := time.Now(), ""; !strings.HasPrefix(got, want); time.Sleep(10 * time.Millisecond) {
			m, err := links.GetMirror(t.Context(), "in", "orders")
			must(t, err)
			got = fmt.Sprintf("%s, %s: %s%s", log.printed(), m.Status, m.Copy.Loss, m.Reason.ErrorMessage)
			if time.Since(began) > 2*time.Minute {
				t.Fatalf("got %q, want %q", got, want)
			}
		}
	}

	request := link.NewCreateRequest("bootstrap.servers", fake.ListenAddrs()[0])
	request.SourceClusterID = "east"
	_, err = links.CreateLink(t.Context(), "in", request, nil)
	must(t, err)
	_, err = links.CreateMirror(t.Context(), "in", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	must(t, err)
	stop := run()
	await("0=plain up to 3, ACTIVE")

	stop() // the next Run compares the records first
	run()
	_, err = links.AlterMirror(t.Context(), "in", "orders", link.Promote, nil)
	must(t, err)
	await("0=plain up to 3, PENDING_STOPPED: a transaction is open")
	must(t, producer.Client.EndTransaction(t.Context(), kgo.TryCommit))
	await("0=plain 3=late up to 5, STOPPED")

	if info, err := server.Topic(t.Context(), "orders"); info.WasCompacted || err != nil {
		t.Errorf("markers or aborted records count as gaps: %+v, %v", info, err)
	}
}
