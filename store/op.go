package store

import (
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/link"
)

// Action is something that a caller asks for.
type Action struct {
	Operation link.Operation
	// Link and Topic are empty if the operation has none.
	Link, Topic string
	// Actor is the caller, see [WithActor].
	Actor string
}

type actorKey struct{}

// WithActor returns a context with the name of the caller, for the [Authorizer] and for
// [WatchEvent].
func WithActor(ctx context.Context, actor string) context.Context {
	return context.WithValue(ctx, actorKey{}, actor)
}

func actorOf(ctx context.Context) string {
	actor, _ := ctx.Value(actorKey{}).(string)
	return actor
}

// Authorizer decides about permissions. It is asked before anything is read, so that a
// rejection does not reveal whether something exists. An alter request is checked once
// without a topic, for whether the verb may be used on the link at all, and then once
// for each topic. A list of the mirrors of all links is checked once, without a link.
// Only operations and [Cluster.AcceptLoss] are checked: not the calls of the host, of peers and of
// administration. The exception is a mirror topic that the task [link.TaskAutoCreateMirror] creates: that is an operation
// of the actor with whose context the host runs.
type Authorizer interface {
	// Authorize returns an error to reject the action. The caller gets a [*Refusal] that matches
	// [ErrUnauthorized], with the API's text and this error as its Cause. If this error matches
	// [ErrUnauthenticated], so does the refusal, and its error_code is 40101. A *Refusal passes as it is, for a
	// host that answers in another way, such as with 429.
	Authorize(ctx context.Context, a Action) error
}

// Tracer follows the operations that the [Authorizer] decides about from beginning to end;
// module store/otel has an implementation for OpenTelemetry, and a wrapper that also follows
// the requests to a [kv.Backend]. Its methods must not block or call the cluster.
type Tracer interface {
	// Start is called at the beginning of an operation, before the Authorizer. The
	// operation continues with the context that it returns, and calls end once, with the
	// error that the caller gets. An alter request is one operation without a topic, with
	// one inside it for each topic; these overlap, because topics are committed together.
	Start(ctx context.Context, a Action) (_ context.Context, end func(err error))
}

// Metrics counts the calls and changes of a [Cluster]; module store/otel has an
// implementation for OpenTelemetry. Its methods must not block or call the cluster.
type Metrics interface {
	// Requested counts a requested operation, whether or not it succeeds. A verb for
	// several topics counts once for each.
	Requested(ctx context.Context, op link.Operation)
	// Applied counts a committed change. There are few events, so they can be labels.
	Applied(ctx context.Context, kind RecordKind, event string)
	// Conflicted counts a transaction that met a concurrent change. Most are retried.
	Conflicted(ctx context.Context)
}

// RecordKind is the kind of a changed record.
type RecordKind string

// The kinds of changes.
const (
	KindLink   RecordKind = "link"
	KindMirror RecordKind = "mirror"
)

// operation runs do if the Authorizer allows it, and reports it to the Tracer and the
// Metrics.
func (c *Cluster) operation(ctx context.Context, op link.Operation, linkName, topic string, do func(context.Context) error) (err error) {
	a := Action{Operation: op, Link: linkName, Topic: topic}
	ctx, end := c.trace(ctx, a)
	defer func() { end(err) }()

	if err := c.admit(ctx, a); err != nil {
		return err
	}
	return do(ctx)
}

// trace reports the beginning of an operation to the Tracer. The caller must call end once.
func (c *Cluster) trace(ctx context.Context, a Action) (_ context.Context, end func(error)) {
	if c.opts.Tracer == nil {
		return ctx, func(error) {}
	}
	a.Actor = actorOf(ctx)
	return c.opts.Tracer.Start(ctx, a)
}

// admit counts an operation and asks the Authorizer about it.
func (c *Cluster) admit(ctx context.Context, a Action) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if _, verb := a.Operation.Verb(); !verb || a.Topic != "" { // a verb counts for each of its topics
		c.requested(ctx, a.Operation)
	}
	return c.authorize(ctx, a)
}

func (c *Cluster) authorize(ctx context.Context, a Action) error {
	if c.opts.Authorizer == nil {
		return nil
	}

	a.Actor = actorOf(ctx) // the Tracer may have named the caller
	if err := c.opts.Authorizer.Authorize(ctx, a); err != nil {
		return notAuthorized(err)
	}
	return nil
}

// notAuthorized returns the refusal for an error of the Authorizer.
func notAuthorized(cause error) *Refusal {
	if refusal, ok := errors.AsType[*Refusal](cause); ok {
		return refusal.complete()
	}

	refusal := &Refusal{Kind: ErrUnauthorized, Cause: cause}
	if errors.Is(cause, ErrUnauthenticated) {
		a := APIError(ErrUnauthenticated, link.Edition{})
		refusal.Status, refusal.Code, refusal.Message = a.Status, a.Body.ErrorCode, a.Body.Message
	}
	return refusal.complete()
}

func (c *Cluster) requested(ctx context.Context, op link.Operation) {
	if c.opts.Metrics != nil {
		c.opts.Metrics.Requested(ctx, op)
	}
}

func valueOrZero[T any](opts *T) (o T) {
	if opts != nil {
		o = *opts
	}
	return o
}
