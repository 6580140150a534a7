package evidence

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestWeigh(t *testing.T) {
	const e, w, gone = validate.SeverityError, validate.SeverityWarning, validate.Severity("")
	for code, want := range map[link.Code][7]validate.Severity{ // None, Excerpt, Values, Half, Link, Cluster, State
		"bootstrap-missing":        {e, gone, e, w, w, w, gone},
		"immutable-key":            {e, e, w, w, w, w, gone},
		"verb-needs-bidirectional": {e, e, e, e, w, w, gone},
		"mirror-renamed":           {e, e, e, w, w, w, gone},
		"mirror-prefix-twice":      {w, w, w, gone, gone, w, gone},
	} {
		t.Run(string(code), func(t *testing.T) {
			rule, _ := validate.LookupRule(code)
			var got [7]validate.Severity
			for doubt := range got {
				for _, p := range Weigh(validate.Problems{{Code: code, Severity: rule.Severity}}, Doubt(doubt)) {
					got[doubt] = p.Severity
				}
			}
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
