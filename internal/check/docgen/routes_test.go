package docgen

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
	"github.com/clusterlink-go/clusterlink/link"
)

// routeTable is the table of the API's operations.
func routeTable(t *testing.T, _ *tree.Tree) string {
	const base = "/clusters/{cluster_id}"
	routes := link.Routes()

	var table strings.Builder
	fmt.Fprintf(&table, "The API has these %d operations. Each path follows the API's base path, such as `/kafka/v3`, and\n`%s`.\n\n", len(routes), base)
	table.WriteString("| route | query parameters | status of success | operation id in the specification |\n|---|---|---|---|\n")
	for _, r := range routes {
		path, hasBase := strings.CutPrefix(r.Path, base)
		if !hasBase {
			t.Errorf("the path of %s does not begin with %s", r.ID, base)
		}

		var parameters []string
		for _, name := range r.Query {
			parameters = append(parameters, "`"+name+"`")
		}
		fmt.Fprintf(&table, "| `%s %s` | %s | %d | %s |\n", r.Method, path, strings.Join(parameters, ", "), r.Status, r.ID)
	}
	return table.String()
}
