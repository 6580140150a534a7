package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// runningApplications is the Env of a procedure that must neither stop nor start anything.
type runningApplications struct{ *client }

func (a runningApplications) Send(_ context.Context, _, method, path string, body []byte) (int, []byte, error) {
	answer := a.send(method, "/kafka/v3"+path, string(body))
	return answer.Code, answer.Body.Bytes(), nil
}

func (a runningApplications) Stop(_ context.Context, cluster string, topics []string) error {
	a.Fatalf("the procedure stops the applications of %q on %s", topics, cluster)
	return nil
}

func (a runningApplications) Start(_ context.Context, cluster string, topics []string) error {
	a.Fatalf("the procedure starts the applications of %q on %s", topics, cluster)
	return nil
}

func (runningApplications) Save(context.Context, []byte) error { return nil }

// The offset sync says long before the procedure that the consumer group would block a promotion or reversal.
func TestAPlannedProcedureStopsNothingWhileAGroupIsAheadOnTo(t *testing.T) {
	for _, kind := range []procedure.Kind{procedure.SwitchOver, procedure.Migration} {
		t.Run(string(kind), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := newDrill(t, "orders")
				d.post("/leave/east/shop")
				d.post("/commit/west/shop/orders/2")
				d.post("/leave/west/shop")
				time.Sleep(2 * time.Minute)

				apps := runningApplications{d.client}
				spec := procedure.Spec{Kind: kind, Link: "dr", From: "east", To: "west", AllTopics: true}
				_, foreseen := procedure.Forecast(t.Context(), apps.Send, spec, time.Now())
				p, err := procedure.Begin(t.Context(), apps, spec, time.Now())
				d.check(err)
				_, waits := p.Step(t.Context(), apps, time.Now())
				for _, got := range [][]procedure.Wait{foreseen, waits} {
					if len(got) != 1 || got[0].Code != procedure.CodeOffsets || !strings.Contains(got[0].Text, "IN_ERROR") {
						t.Errorf("got the waits %v, want only one for the error of the offset sync", got)
					}
				}
			})
		})
	}
}
