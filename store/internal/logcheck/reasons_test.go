package logcheck

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
)

func TestTheManualHasTheTableOfReasons(t *testing.T) {
	table := "| you see, and what it means | do this | effect |\n|---|---|---|\n"
	for _, c := range Causes {
		table += fmt.Sprintf("| %s<br>Code: %s | %s | %s |\n", c.What, c.Code, c.Until, describeEffects(c))
	}
	golden.Block(t, "internal/docs/RECOVERY.md", "reasons", table)
}

func describeEffects(c *Cause) string {
	if c.Restore != "" { // no other verb can be under way
		return fmt.Sprintf("A restore %s.", c.Restore)
	}

	text := fmt.Sprintf("A promotion %s. A reversal %s.", cmp.Or(c.Promotion, "goes on"), cmp.Or(c.Reversal, "goes on"))
	if c.Active != "" {
		text += fmt.Sprintf(" An ACTIVE topic %s.", c.Active)
	}
	return text
}
