package logcheck

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/golden"
)

func TestTheManualHasTheTableOfReasons(t *testing.T) {
	table := "| cause | code | an ACTIVE topic | a promotion | a reversal | ends when |\n|---|---|---|---|---|---|\n"
	for _, c := range Causes {
		table += fmt.Sprintf("| %s | %s | %s | %s | %s | %s |\n", c.What, c.Code, c.Active, cmp.Or(c.Promotion, "goes on"), cmp.Or(c.Reversal, "goes on"), c.Until)
	}
	golden.Block(t, "store/LOGS.md", "reasons", table)
}
