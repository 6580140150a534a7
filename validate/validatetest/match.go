package validatetest

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// TB is the part of a test that [Match] uses; *testing.T, *testing.B and *rapid.T implement
// it.
type TB interface {
	Helper()
	Errorf(format string, args ...any)
}

// Want is one problem that is expected. The zero value matches nothing.
type Want struct {
	Code    link.Code    `json:"code"`
	Pointer link.Pointer `json:"pointer,omitempty"`
	// Parameter is the query parameter of a problem that is about one.
	Parameter string `json:"parameter,omitempty"`
}

// String returns code and place.
func (w Want) String() string {
	if w.Parameter != "" {
		return fmt.Sprintf("%s at parameter %s, %q", w.Code, w.Parameter, string(w.Pointer))
	}
	return fmt.Sprintf("%s at %q", w.Code, string(w.Pointer))
}

// Severity returns the severity of the rule with this code, and "" if there is none. The service rejects a request only
// for an error.
func (w Want) Severity() validate.Severity {
	rule, _ := validate.LookupRule(w.Code)
	return rule.Severity
}

// Found returns the part of a problem that a Want can have.
func Found(p *validate.Problem) Want { return Want{p.Code, p.Pointer, p.Parameter} }

// Match fails tb unless problems and want have the same codes and places, in any order. It
// prints in full each problem that is missing, unexpected or there twice. It ignores
// severities; [Options.Match] can compare them.
func Match(tb TB, problems validate.Problems, want ...Want) {
	tb.Helper()
	(&Options{}).Match(tb, problems, want...)
}

func (o *Options) mismatch(problems validate.Problems, want []Want) error {
	open := make(map[Want]int, len(want))
	for _, w := range want {
		open[w]++
	}
	var faults []string
	for i := range problems {
		w := Found(&problems[i])
		open[w]--
		switch {
		case open[w] < 0:
			faults = append(faults, fmt.Sprintf("not wanted: %s: %v", problems[i].Severity, &problems[i]))
		case o != nil && o.Severity && problems[i].Severity != w.Severity():
			faults = append(faults, fmt.Sprintf("%s has the severity %q, want %q", w, problems[i].Severity, w.Severity()))
		}
	}
	for _, w := range want {
		if open[w] > 0 {
			open[w]--
			faults = append(faults, "missing: "+w.String())
		}
	}
	if faults != nil {
		return fmt.Errorf("problems do not match:\n  %s", strings.Join(faults, "\n  "))
	}
	return nil
}
