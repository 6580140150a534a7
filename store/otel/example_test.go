package otel_test

import (
	"context"
	"fmt"
	"log"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/store/otel"
)

// An operation has a span, with one inside it for each request to the backend.
func Example() {
	spans := tracetest.NewSpanRecorder() // a program has an exporter in its place
	tracer := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)).Tracer("links")

	// A server gets its Cluster from host.New, which takes the same options, and probes the links.
	cluster, err := store.New("east", otel.NewBackend(memstore.New(nil), tracer), &store.Options{Tracer: otel.NewTracer(tracer)})
	if err != nil {
		log.Fatal(err)
	}
	spans.Reset()

	if _, err := cluster.ListLinks(context.Background(), store.PageQuery{}); err != nil {
		log.Fatal(err)
	}
	for _, span := range spans.Started() {
		fmt.Println(span.Name())
	}
	// Output:
	// listKafkaLinks
	// clusterlink.backend.scan
}
