package reconciler_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/reconciler"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// operator is a [reconciler.Site] for simulated clusters, with one resource in memory.
type operator struct {
	api      http.Handler
	resource reconciler.Resource
	edits    int
}

func (o *operator) Send(ctx context.Context, _, method, path string, body []byte) (int, []byte, error) {
	request := httptest.NewRequestWithContext(ctx, method, resttest.Prefix+path, bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	answer := httptest.NewRecorder()
	o.api.ServeHTTP(answer, request)
	return answer.Code, answer.Body.Bytes(), nil
}

func (o *operator) Stop(context.Context, string, []string) error { return nil }

func (o *operator) Start(_ context.Context, cluster string, topics []string) error {
	fmt.Println("start", topics, "on", cluster)
	return nil
}

func (o *operator) UpdateStatus(_ context.Context, r reconciler.Resource) (string, error) {
	if r.Version != o.resource.Version {
		return "", errors.New("the resource has changed")
	}
	r.Status.DeepCopyInto(&o.resource.Status)
	o.advanceVersion()
	return o.resource.Version, nil
}

func (o *operator) advanceVersion() {
	o.edits++
	o.resource.Version = fmt.Sprint(o.edits)
}

// The order stays in the spec, and takes effect once.
func Example() {
	ctx := context.Background()
	world := simulate(ctx)
	defer world.Close()
	o := &operator{api: resttest.Handler(world, nil), resource: reconciler.Resource{Link: "dr"}}
	runForAMinute := func() {
		for range 12 {
			if err := reconciler.Reconcile(ctx, o, o.resource, world.Now()); err != nil {
				log.Print(err)
			}
			if _, err := world.Advance(ctx, 5*time.Second); err != nil { // in place of RequeueAfter
				log.Fatal(err)
			}
		}
	}
	runForAMinute()

	ticket := o.resource.Status.Ticket
	o.resource.Spec.Order = []reconciler.Order{{Ticket: ticket, Do: "failover", From: "east", To: "west"}}
	o.advanceVersion()
	runForAMinute()
	fmt.Println("done:", o.resource.Status.Done == ticket)

	// Output:
	// start [orders] on west
	// done: true
}

// simulate returns the clusters east and west, whose link dr mirrors orders to west.
func simulate(ctx context.Context) *clustertest.World {
	world := clustertest.New()
	_, eastErr := world.AddCluster("east", nil)
	standby, westErr := world.AddCluster("west", nil)
	if err := errors.Join(eastErr, westErr); err != nil {
		log.Fatal(err)
	}

	linkErr := world.Link(ctx, "dr", "east", "west")
	topicErr := world.CreateTopic("east", "orders", 1)
	_, mirrorErr := standby.CreateMirror(ctx, "dr", &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
	_, settleErr := world.Settle(ctx)
	if err := errors.Join(linkErr, topicErr, mirrorErr, settleErr); err != nil {
		log.Fatal(err)
	}
	return world
}
