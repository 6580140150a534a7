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

// checkLinearizable returns an error unless the calls of each link are linearizable: as if each happened at
// once, somewhere between its begin and its end. The error shows the first call that
// does not fit, or reports that the time was too short for the check.
func checkLinearizable(byLink map[string][]porcupine.Operation, timeout time.Duration) error {
	model := (&porcupine.NondeterministicModel{
		Init: func() []any { return []any{sheet{}} },
		Step: func(state, call, _ any) []any { return state.(sheet).step(call.(LinkCall)) },
	}).ToModel()
	until := time.Now().Add(timeout)
	judge := func(calls []porcupine.Operation) porcupine.CheckResult {
		return porcupine.CheckOperationsTimeout(model, calls, max(time.Until(until), time.Millisecond)) // 0 would be for ever
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(byLink)) {
		calls := byLink[name]
		switch judge(calls) {
		case porcupine.Unknown:
			errs = append(errs, fmt.Errorf("the history of link %s: %s was not enough to check %d calls", name, timeout, len(calls)))
		case porcupine.Illegal:
			slices.SortFunc(calls, byEnd)
			wrong := sort.Search(len(calls)-1, func(i int) bool { return judge(callsUntil(calls, end(calls[i]))) == porcupine.Illegal })
			errs = append(errs, fmt.Errorf("the history of link %s is not linearizable: the last of these calls does not fit%s", name, historyText(callsUntil(calls, end(calls[wrong])))))
		}
	}
	return errors.Join(errs...)
}

// callsUntil returns the calls up to a time. Calls that have not ended by then have an
// unknown outcome.
func callsUntil(calls []porcupine.Operation, end int64) []porcupine.Operation {
	var list []porcupine.Operation
	for _, c := range calls {
		if c.Call > end {
			continue
		}
		if c.Return > end {
			call := c.Input.(LinkCall)
			call.Answer, call.Got, call.Revision = mixUnknown, "", 0
			c.Input = call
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

// historyText describes the latest calls, with their times since the first of them began.
func historyText(calls []porcupine.Operation) string {
	slices.SortFunc(calls, byEnd)
	var b strings.Builder
	calls = calls[max(0, len(calls)-12):]
	first := slices.MinFunc(calls, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) }).Call
	for _, c := range calls {
		fmt.Fprintf(&b, "\n\tclient %d [%d,%d] %s", c.ClientId, c.Call-first, end(c)-first, c.Input.(LinkCall).text())
	}
	return b.String()
}
