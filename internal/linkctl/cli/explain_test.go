package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

func TestExplainPointsToThePageOnPairs(t *testing.T) {
	const (
		page    = "validate/README.md"
		address = "https://github.com/clusterlink-go/clusterlink/blob/main/" + page + "#the-three-kinds-of-links\n"
	)
	if _, err := os.Stat("../../../" + page); err != nil {
		t.Error(err)
	}

	wanted := map[string]bool{"half-alone": true, "halves-at-once": true, "halves-in-wrong-order": true, "graph-names-apart": true}
	for _, r := range validate.Rules() {
		code := string(r.Code)
		_, stdout, _ := call("explain", code)
		want := wanted[code] || strings.HasPrefix(code, "pair-")
		if got := strings.Contains(stdout, address); got != want {
			t.Errorf("%s: has the address: %v, want %v\n%s", code, got, want, stdout)
		}
	}
}
