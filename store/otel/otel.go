// Package otel observes a [store.Cluster] with OpenTelemetry: [Metrics] counts its
// operations and changes, [Tracer] makes a span for each operation, and [Backend] one
// for each request that an operation sends to its backend. [ObserveRun] and [TimeVerbs] measure the work
// of package store/host.
package otel

import (
	"context"
	"errors"
	"strconv"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/trace"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// The names of the counters. They are kept.
const (
	CounterRequests  = "clusterlink.requests"
	CounterChanges   = "clusterlink.changes"
	CounterConflicts = "clusterlink.conflicts"
)

// Metrics is a [store.Metrics] over OpenTelemetry. Make one with [NewMetrics];
// the zero Metrics is not usable. It is safe for concurrent use, and one may
// serve several clusters: give each a meter with attributes of its own, or the
// counts add up.
type Metrics struct {
	requests, changes, conflicts metric.Int64Counter
}

var _ store.Metrics = (*Metrics)(nil)

// NewMetrics makes the three counters on meter. The error is the meter's.
func NewMetrics(meter metric.Meter) (*Metrics, error) {
	var m Metrics
	for _, c := range []struct {
		counter          *metric.Int64Counter
		name, text, unit string
	}{
		{&m.requests, CounterRequests, "Operations that callers requested, whether they succeeded or not.", "{request}"},
		{&m.changes, CounterChanges, "Changes of links and mirror topics that were committed.", "{change}"},
		{&m.conflicts, CounterConflicts, "Transactions that conflicted with another change.", "{transaction}"},
	} {
		var err error
		if *c.counter, err = meter.Int64Counter(c.name, metric.WithDescription(c.text), metric.WithUnit(c.unit)); err != nil {
			return nil, err
		}
	}
	return &m, nil
}

// Requested implements [store.Metrics].
func (m *Metrics) Requested(ctx context.Context, op link.Operation) {
	m.requests.Add(ctx, 1, metric.WithAttributes(attribute.String("operation", string(op))))
}

// Applied implements [store.Metrics].
func (m *Metrics) Applied(ctx context.Context, kind store.RecordKind, event string) {
	m.changes.Add(ctx, 1, metric.WithAttributes(attribute.String("kind", string(kind)), attribute.String("event", event)))
}

// Conflicted implements [store.Metrics].
func (m *Metrics) Conflicted(ctx context.Context) { m.conflicts.Add(ctx, 1) }

// The attributes of spans, beside OpenTelemetry's own error.type. They are kept.
const (
	AttributeOperation = "clusterlink.operation"
	AttributeLink      = "clusterlink.link"
	AttributeTopic     = "clusterlink.topic"
	AttributeRecords   = "clusterlink.records"
)

// errorType is OpenTelemetry's attribute for the class of an error.
const errorType = "error.type"

// Tracer is a [store.Tracer] over OpenTelemetry: a span for each operation, named for it,
// with the link and the topic that it is about. The span of a failed operation has the
// API's error code. No span has configs or texts of errors. Make one with [NewTracer]; the
// zero Tracer is not usable. It is safe for concurrent use and may serve several clusters.
type Tracer struct{ tracer trace.Tracer }

var _ store.Tracer = Tracer{}

// NewTracer makes spans with tracer.
func NewTracer(tracer trace.Tracer) Tracer { return Tracer{tracer} }

// Start implements [store.Tracer].
func (t Tracer) Start(ctx context.Context, a store.Action) (context.Context, func(err error)) {
	attributes := []attribute.KeyValue{attribute.String(AttributeOperation, string(a.Operation))}
	if a.Link != "" {
		attributes = append(attributes, attribute.String(AttributeLink, a.Link))
	}
	if a.Topic != "" {
		attributes = append(attributes, attribute.String(AttributeTopic, a.Topic))
	}
	ctx, span := t.tracer.Start(ctx, string(a.Operation), trace.WithAttributes(attributes...))
	return ctx, func(err error) { end(span, err) }
}

// end ends a span with the status of err. The text of an error may have user data in it, so
// only its class is recorded.
func end(span trace.Span, err error) {
	if err != nil {
		class := classOf(err)
		span.SetStatus(codes.Error, class)
		span.SetAttributes(attribute.String(errorType, class))
	}
	span.End()
}

// classOf returns the API's error code, or a word for an error that the API does not have.
func classOf(err error) string {
	switch {
	case errors.Is(err, context.Canceled):
		return "canceled"
	case errors.Is(err, context.DeadlineExceeded):
		return "deadline_exceeded"
	}
	return strconv.Itoa(store.APIError(err, link.Edition{}).Body.ErrorCode)
}
