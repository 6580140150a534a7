package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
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

func TestTheErrorOfAnAuthorizerIsTheCause(t *testing.T) {
	down := errors.New("policy service at 10.0.0.7 is down")
	platform := link.Edition{Product: link.Platform}
	for name, c := range map[string]struct {
		cause, matches error
		edition        link.Edition
		status, code   int
	}{
		"any error":               {cause: down, matches: down, status: 401, code: 401},
		"any error on Platform":   {cause: down, matches: down, edition: platform, status: 403, code: 40301},
		"no credentials":          {cause: store.ErrUnauthenticated, matches: store.ErrUnauthenticated, status: 401, code: 40101},
		"wrapped, on Platform":    {cause: fmt.Errorf("token of 10.0.0.7: %w", store.ErrUnauthenticated), matches: store.ErrUnauthenticated, edition: platform, status: 401, code: 40101},
		"an error of the library": {cause: store.ErrLinkNotFound, matches: store.ErrUnauthorized, status: 401, code: 401},
	} {
		t.Run(name, func(t *testing.T) {
			cluster, _ := standalone(t, store.Options{Authorizer: rejectsWith{c.cause}, Edition: c.edition})
			reply := cluster.Do(t.Context(), store.Call{Operation: link.OpCreateLink, Query: map[string][]string{"link_name": {"dr"}}, Body: []byte("{}")})

			body := string(reply.Body)
			if reply.Status != c.status || !strings.Contains(body, fmt.Sprintf(`"error_code":%d,`, c.code)) || strings.Contains(body, "10.0.0.7") {
				t.Errorf("%d %s, want %d with the code %d and without the cause", reply.Status, body, c.status, c.code)
			}
			if !errors.Is(reply.Err, c.matches) || !errors.Is(reply.Err, store.ErrUnauthorized) || errors.Is(reply.Err, store.ErrLinkNotFound) {
				t.Errorf("the error is %v", reply.Err)
			}
			if got := refusal(t, reply.Err).Cause; got != c.cause {
				t.Errorf("the cause is %v", got)
			}
		})
	}
}

type rejectsWith struct{ err error }

func (r rejectsWith) Authorize(context.Context, store.Action) error { return r.err }
