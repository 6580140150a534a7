package storetest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// neverReturns is the Return of a call that may take effect at any time.
const neverReturns = math.MaxInt64

// historyModel defines the correct answers of calls that clients made to one server at the same time.
type historyModel struct {
	// About returns the object of a call. Calls about different objects don't affect
	// each other.
	About func(porcupine.Operation) string
	// Init is the first state, and Step lists the possible states after a call; none if
	// its answer is wrong. States are comparable.
	Init any
	Step func(state any, call porcupine.Operation) []any
	// Lose returns a call with an unknown outcome.
	Lose func(porcupine.Operation) porcupine.Operation
	// Text describes a call and its answer.
	Text func(porcupine.Operation) string
}

// Check returns an error unless the calls are linearizable: as if each happened at
// once, somewhere between its begin and its end. The error shows the first call that
// does not fit, or reports that the time was too short for the check.
func (m *historyModel) Check(calls []porcupine.Operation, timeout time.Duration) error {
	about := map[string][]porcupine.Operation{}
	for _, c := range calls {
		about[m.About(c)] = append(about[m.About(c)], c)
	}
	model := (&porcupine.NondeterministicModel{
		Init: func() []any { return []any{m.Init} },
		Step: func(state, in, out any) []any { return m.Step(state, porcupine.Operation{Input: in, Output: out}) },
	}).ToModel()
	until := time.Now().Add(timeout)
	judge := func(calls []porcupine.Operation) porcupine.CheckResult {
		return porcupine.CheckOperationsTimeout(model, calls, max(time.Until(until), time.Millisecond)) // 0 would be for ever
	}
	var errs []error
	for _, what := range slices.Sorted(maps.Keys(about)) {
		calls := about[what]
		switch judge(calls) {
		case porcupine.Unknown:
			errs = append(errs, fmt.Errorf("the history of %s: %s was not enough to check %d calls", what, timeout, len(calls)))
		case porcupine.Illegal:
			slices.SortFunc(calls, byEnd)
			wrong := sort.Search(len(calls)-1, func(i int) bool { return judge(m.until(calls, end(calls[i]))) == porcupine.Illegal })
			errs = append(errs, fmt.Errorf("the history of %s is not linearizable: the last of these calls does not fit%s", what, m.text(m.until(calls, end(calls[wrong])))))
		}
	}
	return errors.Join(errs...)
}

// until returns the calls up to a time. Calls that have not ended by then have an
// unknown outcome.
func (m *historyModel) until(calls []porcupine.Operation, end int64) []porcupine.Operation {
	var list []porcupine.Operation
	for _, c := range calls {
		if c.Call > end {
			continue
		}
		if c.Return > end {
			c = m.Lose(c)
			c.Return = neverReturns
		}
		list = append(list, c)
	}
	return list
}

// byEnd orders calls by their ends or, without one, by their begins.
func byEnd(a, b porcupine.Operation) int { return cmp.Compare(end(a), end(b)) }

func end(c porcupine.Operation) int64 {
	if c.Return == neverReturns {
		return c.Call
	}
	return c.Return
}

// text describes the latest calls, with their times since the first of them began.
func (m *historyModel) text(calls []porcupine.Operation) string {
	slices.SortFunc(calls, byEnd)
	var b strings.Builder
	calls = calls[max(0, len(calls)-12):]
	first := slices.MinFunc(calls, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) }).Call
	for _, c := range calls {
		fmt.Fprintf(&b, "\n\tclient %d [%d,%d] %s", c.ClientId, c.Call-first, end(c)-first, m.Text(c))
	}
	return b.String()
}
