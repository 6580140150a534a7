package store_test

import (
	"context"
	"testing"

	"github.com/clusterlink-go/clusterlink/store"
)

func TestTheRefusalOfAnAuthorizerIsCompleted(t *testing.T) {
	for name, c := range map[string]struct{ given, want store.Refusal }{
		"no kind":   {store.Refusal{Status: 429, Code: 7, Message: "m"}, store.Refusal{Kind: store.ErrUnauthorized, Status: 429, Code: 7, Message: "m"}},
		"no status": {store.Refusal{Kind: store.ErrLinkNotFound, Code: 7, Message: "m"}, store.Refusal{Kind: store.ErrLinkNotFound, Status: 404, Code: 7, Message: "m"}},
		"no code":   {store.Refusal{Kind: store.ErrLimit, Status: 429, Message: "m"}, store.Refusal{Kind: store.ErrLimit, Status: 429, Code: 429, Message: "m"}},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.restart(func(o *store.Options) { o.Authorizer = rejectsWith{&c.given} })
			wantValue(t, "refusal", *refusal(t, second(s.create())), c.want)
		})
	}
}

type rejectsWith struct{ err error }

func (r rejectsWith) Authorize(context.Context, store.Action) error { return r.err }
