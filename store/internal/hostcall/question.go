package hostcall

import "context"

// Question makes a Probe only connect to the other cluster and call Ask. It reads and stores nothing. Package store
// imports this one, so its types can't be named here.
type Question struct {
	// Link is a *store.Link as Work has yielded it. Its address is used, whatever is stored by now.
	Link any
	// Ask gets a store.Peer, which is valid until it returns. Its error is that of the Probe.
	Ask func(peer any) error
}

type questionKey struct{}

// WithQuestion returns the context for one Probe.
func WithQuestion(ctx context.Context, q *Question) context.Context {
	return context.WithValue(ctx, questionKey{}, q)
}

// QuestionOf returns the question of [WithQuestion], or nil.
func QuestionOf(ctx context.Context) *Question {
	q, _ := ctx.Value(questionKey{}).(*Question)
	return q
}
