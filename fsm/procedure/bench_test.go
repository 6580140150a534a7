package procedure_test

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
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

// recordedForecast returns a function that forecasts a switch-over from recorded answers, so its cost is that of the
// client alone. configs is how many configs the answers of one forecast list.
func recordedForecast(r *rig) (forecast func(), configs int) {
	answers := map[string][]byte{}
	isRecording := true
	send := func(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error) {
		request := path + string(body)
		if isRecording {
			_, answers[request], err = r.Send(ctx, cluster, method, path, body)
			configs += bytes.Count(answers[request], []byte(`"`+link.KindLinkConfig+`"`))
		}
		return 200, answers[request], err
	}
	forecast = func() {
		topics, waits := procedure.Forecast(r.t.Context(), send, specOf(procedure.SwitchOver, east), r.w.Now())
		if len(topics) != len(r.runsOn) || len(waits) > 0 {
			r.t.Fatalf("got %d topics and the waits %v", len(topics), waits)
		}
	}

	forecast()
	isRecording = false
	return forecast, configs
}

func TestAForecastPaysLittleForConfigsThatItDoesNotRead(t *testing.T) {
	forecast, configs := recordedForecast(newRig(t, 1))
	allocations := testing.AllocsPerRun(20, forecast)
	t.Logf("%.0f allocations for %d listed configs", allocations, configs)
	if allocations > float64(300+5*configs) {
		t.Error("want at most 300, and 5 for each config")
	}
}

func BenchmarkForecast(b *testing.B) {
	forEachSize(b, func(b *testing.B, r *rig) {
		forecast, _ := recordedForecast(r)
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
