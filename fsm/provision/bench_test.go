package provision_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// BenchmarkApply measures a pass without its servers: it gets the answers that simulated clusters gave to the same pass.
func BenchmarkApply(b *testing.B) {
	for _, job := range []string{"create", "rest", "rejected"} {
		for _, topics := range []int{30, 300, 3000} {
			b.Run(fmt.Sprintf("%s/%d", job, topics), func(b *testing.B) {
				g := newRig(b, declare(linktest.BidirectionalOutbound, "hunter1"), "east", "west")
				for _, cluster := range g.clusters { // without a login, which each new Provisioner would send again
					g.half(cluster).Request = link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", g.other(cluster)+".example.com:9092")
				}
				west := g.half("west")
				west.Topics = nil
				for i := range topics {
					west.Topics = append(west.Topics, fmt.Sprint("t", i))
					if job != "rejected" {
						g.w.CreateTopic("east", west.Topics[i], 1)
					}
				}

				type answer struct {
					status int
					body   []byte
				}
				var answers []answer
				record := func(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
					status, text := g.serve(ctx, method, path, body)
					answers = append(answers, answer{status, text})
					return status, text, nil
				}
				if job != "create" {
					provision.New(record).Apply(b.Context(), g.declared)
					answers = nil
				}
				want := provision.New(record).Apply(b.Context(), g.declared)

				for b.Loop() {
					next := 0
					got := provision.New(func(context.Context, string, string, string, []byte) (int, []byte, error) {
						next++
						return answers[next-1].status, answers[next-1].body, nil
					}).Apply(b.Context(), g.declared)
					if next != len(answers) || len(got.Waits) != len(want.Waits) {
						b.Fatalf("the pass has made %d of %d requests, and has %d waits", next, len(answers), len(got.Waits))
					}
				}
				b.ReportMetric(float64(len(answers)), "requests")
			})
		}
	}
}
