package otel

import (
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// The names of the spans of a backend. They are kept.
const (
	SpanGet    = "clusterlink.backend.get"
	SpanScan   = "clusterlink.backend.scan"
	SpanCommit = "clusterlink.backend.commit"
)

// Backend makes a span for each request to a [kv.Backend], inside the span of the
// operation that sends it. The spans have the number of records of a request, but
// neither keys nor values. Watches and leases have no spans, because they last as long as
// their users. Nor have the requests of a host that are in no span, such as its polls: each
// would be a trace of its own. Make one with [NewBackend]; the zero Backend is not usable. It is as safe
// for concurrent use as the wrapped backend.
type Backend struct {
	kv.Backend
	tracer trace.Tracer
}

var (
	_ kv.Backend     = Backend{}
	_ kv.BatchGetter = Backend{}
	_ kv.Leaser      = Backend{}
)

// NewBackend follows b with tracer. Closing it closes b.
func NewBackend(b kv.Backend, tracer trace.Tracer) Backend { return Backend{b, tracer} }

// Get implements [kv.Backend].
func (b Backend) Get(ctx context.Context, key string) (kv.Record, error) {
	records, err := b.GetAll(ctx, []string{key})
	if err != nil {
		return kv.Record{}, err
	}
	return records[0], nil
}

// GetAll implements [kv.BatchGetter]. It always has one span.
func (b Backend) GetAll(ctx context.Context, keys []string) ([]kv.Record, error) {
	ctx, span := b.start(ctx, SpanGet)
	records, err := kv.GetAll(ctx, b.Backend, keys)
	found := 0
	for _, rec := range records {
		if rec.Revision != 0 {
			found++
		}
	}
	endRequest(span, found, err)
	return records, err
}

// Scan implements [kv.Backend].
func (b Backend) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	ctx, span := b.start(ctx, SpanScan)
	page, err := b.Backend.Scan(ctx, r)
	endRequest(span, len(page.Records), err)
	return page, err
}

// Commit implements [kv.Backend].
func (b Backend) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	ctx, span := b.start(ctx, SpanCommit)
	rev, err := b.Backend.Commit(ctx, t)
	endRequest(span, len(t.Ops), err)
	return rev, err
}

// Grant implements [kv.Leaser].
func (b Backend) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	return kv.Leases(b.Backend).Grant(ctx, ttl)
}

// Renew implements [kv.Leaser].
func (b Backend) Renew(ctx context.Context, l kv.Lease) error {
	return kv.Leases(b.Backend).Renew(ctx, l)
}

// Alive implements [kv.Leaser].
func (b Backend) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	return kv.Leases(b.Backend).Alive(ctx, l)
}

// start begins the span of a request, or returns one that records nothing.
func (b Backend) start(ctx context.Context, name string) (context.Context, trace.Span) {
	if hostcall.IsHost(ctx) && !trace.SpanContextFromContext(ctx).IsValid() {
		return ctx, noop.Span{}
	}
	return b.tracer.Start(ctx, name, trace.WithSpanKind(trace.SpanKindClient))
}

// endRequest ends the span of a request. A conflict is not an error of the backend: it
// worked as requested, and most conflicts are retried.
func endRequest(span trace.Span, records int, err error) {
	span.SetAttributes(attribute.Int(AttributeRecords, records))
	if err != nil {
		class := requestClass(err)
		span.SetAttributes(attribute.String(errorType, class))
		if !errors.Is(err, kv.ErrConflict) {
			span.SetStatus(codes.Error, class)
		}
	}
	span.End()
}

// requestClass returns the class of an error of a backend.
func requestClass(err error) string {
	for _, c := range []struct {
		err   error
		class string
	}{
		{kv.ErrConflict, "conflict"},
		{kv.ErrUnknownOutcome, "unknown_outcome"}, // before the context's, which it may match too
		{kv.ErrCompacted, "compacted"},
		{kv.ErrTooLarge, "too_large"},
		{kv.ErrMisuse, "misuse"},
		{kv.ErrClosed, "closed"},
		{context.Canceled, "canceled"},
		{context.DeadlineExceeded, "deadline_exceeded"},
	} {
		if errors.Is(err, c.err) {
			return c.class
		}
	}
	return "_OTHER" // OpenTelemetry's name for errors without a class
}
