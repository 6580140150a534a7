package evidence

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestWeigh(t *testing.T) {
	const e, w, gone = validate.SeverityError, validate.SeverityWarning, validate.Severity("")
	for code, want := range map[link.Code][8]validate.Severity{ // None, Excerpt, Values, Half, Link, Cluster, State, Mode
		"bootstrap-missing":        {e, gone, e, w, w, w, gone, w},
		"immutable-key":            {e, e, w, w, w, w, gone, w},
		"verb-needs-bidirectional": {e, e, e, e, w, w, gone, w},
		"mirror-renamed":           {e, e, e, w, w, w, gone, w},
		"graph-name-taken":         {e, e, e, w, w, w, gone, e},
		"mirror-prefix-twice":      {w, w, w, gone, gone, w, gone, w},
	} {
		t.Run(string(code), func(t *testing.T) {
			rule, _ := validate.LookupRule(code)
			var got [8]validate.Severity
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
