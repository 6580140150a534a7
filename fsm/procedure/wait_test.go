package procedure_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

// listError can't be compared, so a map would panic if it were a part of a key.
type listError []string

func (e listError) Error() string { return strings.Join(e, " ") }

func (r *rig) failWithListError(suffix string) {
	r.intercept = func(call string, next func()) error {
		if strings.HasSuffix(call, suffix) {
			return listError{"the token", "has expired"}
		}
		next()
		return nil
	}
}

func TestTheErrorOfADecisionKeepsItsCause(t *testing.T) {
	spec := specOf(procedure.SwitchOver, east)
	begin := func(ctx context.Context, r *rig) error {
		_, err := procedure.Begin(ctx, r, spec, r.w.Now())
		return err
	}
	revise := func(ctx context.Context, r *rig) error { return r.p.Revise(ctx, r, spec, r.w.Now()) }
	giveUp := func(ctx context.Context, r *rig) error { return r.p.GiveUp(ctx, r, r.w.Now()) }

	for name, c := range map[string]struct {
		decide func(context.Context, *rig) error
		fails  string
	}{
		"Begin and Send":  {begin, "/mirrors"},
		"Begin and Save":  {begin, "save"},
		"Revise and Send": {revise, "/configs"},
		"Revise and Save": {revise, "save"},
		"GiveUp and Save": {giveUp, "save"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.begin(spec)
			r.failWithListError(c.fails)
			err := c.decide(t.Context(), r)
			if _, hasCause := errors.AsType[listError](err); !hasCause {
				t.Errorf("%v does not unwrap to the error of the Env", err)
			}
			if w, isWait := err.(procedure.Wait); !isWait || len(map[procedure.Wait]bool{w: true}) != 1 {
				t.Errorf("the error is a %T, want a Wait", err)
			}
		})
	}

	t.Run("a cancelled context", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := begin(ctx, newRig(t, 1)); !errors.Is(err, context.Canceled) {
			t.Errorf("%v does not match context.Canceled", err)
		}
	})
}

func TestARepeatedFailureGivesAnEqualWait(t *testing.T) {
	for _, call := range []string{"/mirrors", "save", "stop"} {
		t.Run(call, func(t *testing.T) {
			r := newRig(t, 1)
			spec := specOf(procedure.SwitchOver, east)
			r.begin(spec)
			r.failWithListError(call)
			seen := map[procedure.Wait]bool{}
			for range 2 {
				r.step()
				_, foreseen := procedure.Forecast(t.Context(), r.Send, spec, r.w.Now())
				for _, w := range slices.Concat(r.waits, foreseen) {
					seen[w] = true
				}
			}
			if len(seen) != 1 {
				t.Errorf("got the waits %v, want one", slices.Collect(maps.Keys(seen)))
			}
		})
	}
}

// codes has the constants that a wait of a procedure can have.
var codes = []link.Code{
	procedure.CodeWorking, procedure.CodeLag, procedure.CodeLagUnknown, procedure.CodeLinkDown, procedure.CodeStalled,
	procedure.CodeRejected, procedure.CodeNoAnswer, procedure.CodeEnv, procedure.CodeLosesRecords, procedure.CodeLossUnknown,
	procedure.CodeOffsets, procedure.CodeBothWritable, procedure.CodeMaybeFailedOver, procedure.CodeNotRestored,
	procedure.CodeMissing, procedure.CodeOutdated, procedure.CodeInvalid,
	procedure.CodeMirrorPaused, procedure.CodeMirrorFailed, procedure.CodeMirrorPending, procedure.CodeMidReverse,
	procedure.CodeAlreadyStopped, procedure.CodeAlreadyAMirror, procedure.CodeNotAMirror, procedure.CodeUnknownState,
	procedure.CodePeerNotStopped, procedure.CodePeerNotAhead, procedure.CodeNotBidirectional, procedure.CodePrefixedLink,
}

// statusEnv lists the topic t0 with a set status on each cluster, or not at all. It changes nothing.
type statusEnv struct {
	*rig
	statuses map[string]link.MirrorStatus
	answers  map[string][]byte
}

func (e statusEnv) Send(ctx context.Context, cluster, method, path string, body []byte) (status int, answer []byte, err error) {
	switch {
	case path == listPath(cluster) && e.statuses[cluster] == "":
		return http.StatusOK, []byte(`{"data":[]}`), nil
	case path == listPath(cluster):
		return http.StatusOK, fmt.Appendf(nil, `{"data":[{"mirror_topic_name":"t0","mirror_status":%q,"state_time_ms":1}]}`, e.statuses[cluster]), nil
	case method != http.MethodGet || strings.Contains(path, "/mirrors/"):
		return 0, nil, errCall
	case e.answers[path] == nil:
		_, e.answers[path], err = e.rig.Send(ctx, cluster, method, path, body)
	}
	return http.StatusOK, e.answers[path], err
}

func (statusEnv) Stop(context.Context, string, []string) error  { return nil }
func (statusEnv) Start(context.Context, string, []string) error { return nil }
func (statusEnv) Save(context.Context, []byte) error            { return nil }

// The codes for statuses come from the table of package fsm.
func TestTheWaitForEachPairOfStatusesHasAConstant(t *testing.T) {
	r, ctx := newRig(t, 1), t.Context()
	statuses := append(link.StoredMirrorStatuses(), link.MirrorSourceUnavailable, link.MirrorUnknown, "NEW", "")
	env := statusEnv{rig: r, answers: map[string][]byte{}}
	r.begin(specOf(procedure.SwitchOver, east))
	r.step()
	r.giveUp()
	givenUp := r.stored()

	for _, onFrom := range statuses {
		for _, onTo := range statuses {
			env.statuses = map[string]link.MirrorStatus{east: onFrom, west: onTo}
			r.load(givenUp)
			r.must(r.p.Revise(ctx, env, r.p.Spec(), r.w.Now()))
			_, waits := r.p.Step(ctx, env, r.w.Now())
			for _, kind := range kinds {
				_, foreseen := procedure.Forecast(ctx, env.Send, specOf(kind, east), r.w.Now())
				waits = append(waits, foreseen...)
			}
			for _, w := range waits {
				if !slices.Contains(codes, w.Code) {
					t.Errorf("with %q on From and %q on To, there is the wait %v", onFrom, onTo, w)
				}
			}
		}
	}
}
