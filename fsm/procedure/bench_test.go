package procedure_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// forEachSize runs a benchmark on links of three sizes, and reports its time for one topic too.
func forEachSize(b *testing.B, run func(*testing.B, *rig)) {
	for _, topics := range []int{30, 300, 3000} {
		b.Run(fmt.Sprint("topics=", topics), func(b *testing.B) {
			b.ReportAllocs()
			run(b, newRig(b, topics))
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*topics), "ns/topic")
		})
	}
}

// The answers are recorded, so the time is that of the client alone.
func BenchmarkForecast(b *testing.B) {
	forEachSize(b, func(b *testing.B, r *rig) {
		answers := map[string][]byte{}
		send := func(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error) {
			request := path + string(body)
			if answers[request] == nil {
				_, answers[request], err = r.Send(ctx, cluster, method, path, body)
			}
			return 200, answers[request], err
		}
		forecast := func() {
			topics, waits := procedure.Forecast(b.Context(), send, specOf(procedure.SwitchOver, east), r.w.Now())
			if len(topics) != len(r.runsOn) || len(waits) > 0 {
				b.Fatalf("got %d topics and the waits %v", len(topics), waits)
			}
		}
		forecast()
		for b.Loop() {
			forecast()
		}
	})
}

func BenchmarkTopics(b *testing.B) {
	forEachSize(b, func(b *testing.B, r *rig) {
		r.begin(specOf(procedure.SwitchOver, east))
		for b.Loop() {
			r.p.Topics()
		}
	})
}

// An operation gives a consent for each topic.
func BenchmarkAcceptLoss(b *testing.B) {
	forEachSize(b, func(b *testing.B, r *rig) {
		r.do(procedure.Failover, east)
		r.begin(specOf(procedure.Failback, west))
		topics, records := r.p.Topics(), int64(0)
		for b.Loop() {
			records++
			for _, t := range topics {
				if err := r.p.AcceptLoss(t.NameOnFrom, records); err != nil {
					b.Fatal(err)
				}
			}
		}
	})
}
