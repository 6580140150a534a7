package otel_test

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"

	"github.com/clusterlink-go/clusterlink/internal/testutil/faultkv"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/otel"
)

func TestEachNumberOfTheStatusHasAGauge(t *testing.T) {
	gaugeOf := map[string]string{
		"Running": "live", "Ended": "live", "Links": "links", "LinkStates": "links", "Mirrors": "mirrors", "Pending": "pending",
		"Failed": "failed", "TasksInError": "tasks_in_error", "Failures": "failures",
	}

	reader := metric.NewManualReader()
	_, err := otel.ObserveRun(metric.NewMeterProvider(metric.WithReader(reader)).Meter("test"), &host.Monitor{})
	var all metricdata.ResourceMetrics
	if err := errors.Join(err, reader.Collect(t.Context(), &all)); err != nil {
		t.Fatal(err)
	}
	observed := map[string]bool{}
	for _, m := range all.ScopeMetrics[0].Metrics {
		observed[m.Name] = true
	}

	for field := range reflect.TypeFor[host.Status]().Fields() {
		if field.Type != reflect.TypeFor[time.Time]() && !observed["clusterlink.run."+gaugeOf[field.Name]] {
			t.Errorf("Status.%s has no gauge; add one to ObserveRun and to this test", field.Name)
		}
	}
}

// laggingServer copies nothing, so the ends of its source topics are their lags.
type laggingServer struct {
	host.Server
	host.OffsetAdmin
	east         *store.Cluster
	sourceEnds   map[string][]int64
	dials        atomic.Int64
	deniesGroups atomic.Bool
}

func (s *laggingServer) Fetch(ctx context.Context, job *host.Job) error {
	source := store.TopicInfo{Exists: true, ID: "id", Partitions: 2, StartOffsets: []int64{0, 0}, EndOffsets: s.sourceEnds[job.Mirror.Topic]}
	if err := job.CheckSource(ctx, source, store.TopicInfo{}); err != nil {
		return err
	}
	return store.ErrNotYet
}

func (s *laggingServer) Dial(context.Context, store.Link) (store.Peer, error) {
	s.dials.Add(1)
	return s.east, nil
}

func (*laggingServer) Stop(context.Context, *host.Job) ([]int64, error) { return []int64{0, 0}, nil }

func (*laggingServer) Topic(context.Context, string) (store.TopicInfo, error) {
	return store.TopicInfo{}, nil
}

func (s *laggingServer) Tasks() *host.Tasks {
	return &host.Tasks{Offsets: s, Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

func (*laggingServer) EndOffsets(context.Context, []string) (map[string][]int64, error) {
	return nil, nil
}

func (s *laggingServer) GroupOffsets(context.Context, *store.Link, func(string) bool) ([]host.GroupOffset, error) {
	if s.deniesGroups.Load() {
		return nil, host.Stalled(link.TaskAuthorizationError, errors.New("the link may not describe groups"))
	}
	return nil, nil
}

func TestGaugesShowLagsAndTasksInError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		must := func(_ any, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		east, err := store.New("east", memstore.New(nil), nil)
		must(nil, err)
		s := &laggingServer{east: east, sourceEnds: map[string][]int64{"orders": {5, 27000}, "payments": {40, 3}, "logs": {7, 0}}}
		backend := faultkv.New(memstore.New(nil))
		h, err := host.New("west", "broker-1", backend, s, &store.Options{Logger: slog.New(slog.DiscardHandler)})
		must(nil, err)
		ended := make(chan error)
		go func() { ended <- h.Run(ctx, nil) }()
		t.Cleanup(func() { must(nil, <-ended) })

		reader := metric.NewManualReader()
		must(otel.ObserveRun(metric.NewMeterProvider(metric.WithReader(reader)).Meter("test"), h.Monitor()))
		wantSoon := func(when string, want map[string]float64) {
			t.Helper()
			time.Sleep(time.Minute)
			synctest.Wait()
			backend.ResetCounts()
			s.dials.Store(0)

			got := collectRun(t, reader)
			for series, value := range want {
				if got["clusterlink.run."+series] != value {
					t.Errorf("%s: got %v, want %s at %v", when, got, series, value)
				}
			}
			if calls, dials := backend.Count(faultkv.Requests), s.dials.Load(); calls > 0 || dials > 0 {
				t.Errorf("%s: the gauges cost %d calls of the store and %d of the other cluster", when, calls, dials)
			}
		}

		must(h.Cluster().CreateLink(ctx, "audit", link.NewCreateRequest("bootstrap.servers", "east:9092"), nil))
		must(h.Cluster().CreateLink(ctx, "dr", link.NewCreateRequest("bootstrap.servers", "east:9092", "consumer.offset.sync.enable", "true",
			"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`), nil))
		for topic, name := range map[string]string{"orders": "dr", "payments": "dr", "logs": "audit"} {
			must(h.Cluster().CreateMirror(ctx, name, &link.CreateMirrorRequest{SourceTopicName: topic}, nil))
		}
		wantSoon("at first", map[string]float64{"max_lag link=dr": 27000, "max_lag link=audit": 7, "tasks_in_error ": 0})

		s.deniesGroups.Store(true)
		wantSoon("while the groups are denied", map[string]float64{"tasks_in_error ": 1})

		s.deniesGroups.Store(false)
		must(h.Cluster().AlterMirror(ctx, "dr", "orders", link.Failover, nil))
		wantSoon("after a failover", map[string]float64{"max_lag link=dr": 40, "max_lag link=audit": 7, "tasks_in_error ": 0})
	})
}
