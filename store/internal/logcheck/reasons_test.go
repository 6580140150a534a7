package logcheck

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
)

func TestTheManualHasTheTableOfReasons(t *testing.T) {
	table := "| you see, and what it means | do this | code | an ACTIVE topic | a promotion | a reversal | a restore |\n|---|---|---|---|---|---|---|\n"
	for _, c := range Causes {
		unaffected := Effect("goes on")
		if c.Restore != "" { // no other verb can be under way
			unaffected = ""
		}
		table += fmt.Sprintf("| %s | %s | %s | %s | %s | %s | %s |\n",
			c.What, c.Until, c.Code, c.Active, cmp.Or(c.Promotion, unaffected), cmp.Or(c.Reversal, unaffected), c.Restore)
	}
	golden.Block(t, "internal/docs/LOGS.md", "reasons", table)
}
