package servertest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// Difference is the first answer of a system that differs from the model's.
type Difference struct {
	_ struct{}

	// Calls are the calls that led there, one line of JSON for each, for [Replay].
	Calls []string
	// What describes the difference, Why the rule that the answer breaks.
	What, Why string
	// steps is the number of calls, without calls that only read.
	steps int
}

// Error implements error.
func (d *Difference) Error() string {
	return fmt.Sprintf("servertest: %s\nreason: %s\nafter these calls, which Replay can repeat:\n%s", d.What, d.Why, strings.Join(d.Calls, "\n"))
}

// Each check of rapid sends several short sequences of calls instead of a long one, because
// links and topics soon reach states in which few calls have an effect.
const (
	sequences = 3
	length    = 15
)

// Run sends random calls to a system and to the model. It compares the answers and, after
// each call that may have changed something, the state of both once they have settled. The
// first difference ends the test with a [*Difference], which has only the calls that are
// needed to reproduce it. The flags of rapid set the number of checks and the seed.
func Run(tb rapid.TB, theirs System, opts *Options) {
	tb.Helper()
	o := opts.withDefaults()
	var found error
	var done []store.Call
	rapid.Check(quiet{tb, &found}, func(t *rapid.T) {
		for i := 0; i < sequences && found == nil; i++ {
			done = opening(t, &o)
			found = play(t.Context(), theirs, &o, func(i int, m *model) store.Call {
				if i == len(done) {
					done = append(done, calls(&o, m.things()).Draw(t, "call"))
				}
				return done[i]
			}, length)
		}
	})
	if found != nil {
		tb.Fatalf("%v", shorten(theirs, done, &o, found))
	}
}

// quiet is a test that ignores rapid's message about success if a difference was found.
type quiet struct {
	rapid.TB
	found *error
}

func (q quiet) Logf(format string, args ...any) {
	q.Helper()
	if *q.found == nil {
		q.TB.Logf(format, args...)
	}
}

// shorten removes the calls that are not needed to reproduce a difference.
func shorten(theirs System, done []store.Call, o *Options, found error) error {
	var d *Difference
	if !errors.As(found, &d) {
		return found
	}
	done = done[:d.steps]
	for left := -1; left != len(done); {
		left = len(done)
		for i := len(done) - 1; i >= 0; i-- {
			if i >= len(done) {
				continue
			}
			fewer := slices.Delete(slices.Clone(done), i, i+1)
			if err := playList(context.Background(), theirs, o, fewer); errors.As(err, &d) {
				done = fewer[:d.steps]
			}
		}
	}
	return d
}

// Replay sends the calls of a trace, as package trace writes them, to a system and to
// the model. The error is a [*Difference], or describes an error in the trace, or says
// that it has no call.
func Replay(ctx context.Context, theirs System, r io.Reader, opts *Options) error {
	var list []store.Call
	for l, err := range trace.Read(r) {
		if err != nil {
			return err
		}
		if l.Call.Operation != "" {
			list = append(list, l.Call)
		}
	}
	if len(list) == 0 {
		return errors.New("servertest: nothing was checked: the trace has no call")
	}

	o := opts.withDefaults()
	return playList(ctx, theirs, &o, list)
}

func playList(ctx context.Context, theirs System, o *Options, list []store.Call) error {
	return play(ctx, theirs, o, func(i int, _ *model) store.Call { return list[i] }, len(list))
}

// play sends n calls to a system and to the model, after both were reset.
func play(ctx context.Context, theirs System, o *Options, next func(i int, m *model) store.Call, n int) error {
	m, err := newModel(o)
	if err == nil {
		err = theirs.Reset(ctx)
	}
	d := duel{theirs: theirs, model: m, opts: o, same: comparison{ids: map[string]string{}}}
	for i := 0; i < n && err == nil; i++ {
		err = d.step(ctx, next(i, m))
	}
	return err
}

type duel struct {
	theirs System
	model  *model
	opts   *Options
	same   comparison
	calls  []string
	steps  int
}

// step sends a call to both sides and, if it may have changed something, compares
// everything once they have settled.
func (d *duel) step(ctx context.Context, call store.Call) error {
	d.steps++
	if err := d.do(ctx, call, true); err != nil || reads(&call) {
		return err
	}
	if err := d.settle(ctx); err != nil {
		return err
	}
	for _, look := range d.view(&call) {
		if err := d.do(ctx, look, false); err != nil {
			return err
		}
	}
	return d.settle(ctx)
}

func (d *duel) settle(ctx context.Context) error {
	return errors.Join(d.model.Settle(ctx), d.theirs.Settle(ctx))
}

// view lists the calls that show the state after a call.
func (d *duel) view(after *store.Call) []store.Call {
	var list []store.Call
	for _, id := range d.opts.Clusters {
		list = append(list, store.Call{Operation: link.OpListLinks, Cluster: id}, store.Call{Operation: link.OpListMirrors, Cluster: id})
		for _, topic := range d.model.world.Topics(id) {
			list = append(list, store.Call{Operation: trace.OpProduce, Cluster: id, Topic: topic})
		}
	}
	if after.Link != "" {
		list = append(list, store.Call{
			Operation: link.OpGetLink, Cluster: after.Cluster, Link: after.Link, Query: map[string][]string{link.ParamTasks: {"true"}},
		})
	}
	if after.Config != "" || after.Operation == link.OpAlterConfigs {
		list = append(list, store.Call{Operation: link.OpListConfigs, Cluster: after.Cluster, Link: after.Link})
	}
	return list
}

func written(call *store.Call) string {
	l := trace.Line{Call: *call}
	return l.String()
}

func reads(call *store.Call) bool {
	method, _ := trace.Request(call)
	return method == "GET"
}

// do sends a call to both sides and compares the answers. If keep is set, it also adds the
// call to the trace.
func (d *duel) do(ctx context.Context, call store.Call, keep bool) error {
	want, got := d.model.Do(ctx, call), d.theirs.Do(ctx, call)
	if got.Status == 0 {
		return fmt.Errorf("servertest: no answer to %s: %w", written(&call), got.Err)
	}
	d.same.item = nil
	if diff := d.same.replies(call.Operation, &want, &got); diff != "" {
		method, path := trace.Request(&call)
		return &Difference{
			Calls: append(d.calls, written(&call)), steps: d.steps,
			What: method + " " + path + ": " + diff, Why: d.model.why(&call, &want, d.same.item),
		}
	}
	if keep {
		d.calls = append(d.calls, written(&call))
	}
	return nil
}
