package store_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/hashicorp/go-multierror"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ownVeto is a user's [link.Rejection].
type ownVeto struct {
	status int
	cause  error
}

func (ownVeto) Error() string   { return "row 17" }
func (v ownVeto) Unwrap() error { return v.cause }

func (v ownVeto) Answer() (int, link.ErrorBody) {
	return v.status, link.ErrorBody{ErrorCode: v.status, Message: "Ask the owner."}
}

const ordinaryVeto = "400 40002 The server's policy rejects the request: "

func answerText(status int, body link.ErrorBody) string {
	return fmt.Sprint(status, " ", body.ErrorCode, " ", body.Message)
}

// checkBothAnswers compares the results of link.AnswerTo and APIError with the wanted one.
func checkBothAnswers(t *testing.T, err error, want string) {
	t.Helper()
	if got := answerText(link.AnswerTo(err)); got != want {
		t.Errorf("link.AnswerTo returns %q, want %q", got, want)
	}
	if a := store.APIError(err, link.Edition{}); answerText(a.Status, a.Body) != want {
		t.Errorf("APIError returns %q, want %q", answerText(a.Status, a.Body), want)
	}
}

func TestEveryErrorHasOneAnswer(t *testing.T) {
	const internal = "500 500 Internal Server Error"
	_, sentID := link.ParseID("dr")
	storedID := json.Unmarshal([]byte(`{"Name":"dr","ID":"dr"}`), new(validate.Identity))
	invalid := validate.Create(link.NewCreateRequest("acl.sync.ms", "5s"), nil).Err()
	hook := func(err error) error { return &fsm.HookError{Hook: "before", Err: err} }

	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"a missing link":                {store.ErrLinkNotFound, "404 404 The cluster link doesn't exist"},
		"a closed backend":              {kv.ErrClosed, "503 50302 The server is shutting down."},
		"an unknown outcome by timeout": {errors.Join(context.DeadlineExceeded, kv.ErrUnknownOutcome), "500 50003 The outcome of the request is unknown."},
		"a conflict":                    {validate.PrefixTaken.Err("dr"), "400 40002 prefix already exists"},
		"an id of a request":            {sentID, "400 40002 Invalid cluster link id."},
		"an id of a row":                {storedID, internal},
		"an unknown error":              {errors.New("password=hunter2"), internal},

		"a veto":                              {ownVeto{status: 403}, "403 403 Ask the owner."},
		"a veto with a cause":                 {ownVeto{403, invalid}, "403 403 Ask the owner."},
		"a veto around a refusal":             {ownVeto{403, &store.Refusal{Kind: store.ErrLinkNotFound}}, "403 403 Ask the owner."},
		"a rejection with 404":                {ownVeto{status: 404}, "404 404 Ask the owner."},
		"a rejection with 200":                {ownVeto{status: 200}, ordinaryVeto + "row 17"},
		"a rejection with 1000":               {ownVeto{status: 1000}, ordinaryVeto + "row 17"},
		"a hook's veto":                       {hook(ownVeto{status: 403}), "403 403 Ask the owner."},
		"a hook's veto with 404":              {hook(ownVeto{status: 404}), ordinaryVeto + "row 17"},
		"a hook's veto with 204":              {hook(ownVeto{status: 204}), ordinaryVeto + "row 17"},
		"a hook that lacks a link":            {hook(store.ErrLinkNotFound), ordinaryVeto + "store: link not found"},
		"a hook's text around a missing link": {hook(fmt.Errorf("password=hunter2: %w", store.ErrLinkNotFound)), ordinaryVeto + "store: link not found"},
		"a hook's text around a 404":          {hook(fmt.Errorf("password=hunter2: %w", ownVeto{status: 404})), ordinaryVeto + "row 17"},
		"a hook's text beside a 404":          {hook(multierror.Append(errors.New("password=hunter2"), ownVeto{status: 404})), ordinaryVeto + "row 17"},
		"a hook that finds a link":            {hook(fmt.Errorf("password=hunter2: %w", store.ErrLinkExists)), ordinaryVeto + "store: link exists already"},
		"a hook that finds a name taken":      {hook(validate.NameTaken.Err("")), ordinaryVeto + "validate: A cluster link exists already with the provided link name (name-taken)"},
		"a hook's unknown error":              {hook(errors.New("password=hunter2")), internal},
		"a hook's panic":                      {&fsm.HookError{Hook: "after", Panic: "hunter2"}, internal},
	} {
		t.Run(name, func(t *testing.T) {
			checkBothAnswers(t, c.err, c.want)
			checkBothAnswers(t, fmt.Errorf("around: %w", c.err), c.want)
		})
	}
}

func TestTheAnswerToTheRejectionOfAdmitLink(t *testing.T) {
	missing := &store.Refusal{Kind: store.ErrLinkNotFound, Message: "No standby."}
	for name, c := range map[string]struct {
		veto error
		want string
	}{
		"403":                   {ownVeto{status: 403}, "403 403 Ask the owner."},
		"503":                   {fmt.Errorf("around: %w", ownVeto{status: 503}), "503 503 Ask the owner."},
		"403 around a refusal":  {ownVeto{403, &store.Refusal{Kind: store.ErrLimit}}, "403 403 Ask the owner."},
		"404":                   {ownVeto{status: 404}, ordinaryVeto + "row 17"},
		"200":                   {ownVeto{status: 200}, ordinaryVeto + "row 17"},
		"307":                   {ownVeto{status: 307}, ordinaryVeto + "row 17"},
		"no status":             {ownVeto{}, ordinaryVeto + "row 17"},
		"a refusal with 404":    {missing, ordinaryVeto + "store: link not found: No standby."},
		"a conflict with 404":   {validate.LinkMissing.Err(""), ordinaryVeto + "validate: The cluster link doesn't exist. (link-missing)"},
		"a link that exists":    {store.ErrLinkExists, ordinaryVeto + "store: link exists already"},
		"an error of the store": {fmt.Errorf("no standby: %w", store.ErrLinkNotFound), ordinaryVeto + "no standby: store: link not found"},
	} {
		t.Run(name, func(t *testing.T) {
			west, err := store.New("west", memstore.New(nil), &store.Options{AdmitLink: func(_ context.Context, e store.WatchEvent) error {
				if e.NewLink != nil {
					return nil
				}
				return c.veto
			}})
			if err != nil {
				t.Fatal(err)
			}
			request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092")
			if _, err := west.CreateLink(t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
				t.Fatal(err)
			}

			reply := west.Do(t.Context(), store.Call{Operation: link.OpDeleteLink, Cluster: "west", Link: "dr"})
			var body link.ErrorBody
			if err := body.UnmarshalJSON(reply.Body); err != nil || answerText(reply.Status, body) != c.want {
				t.Errorf("the deletion gets %d %s, want %q", reply.Status, reply.Body, c.want)
			}
			checkBothAnswers(t, reply.Err, c.want)
			if _, err := west.GetLink(t.Context(), "dr"); err != nil {
				t.Errorf("after the veto: %v", err)
			}
		})
	}
}
