package runbook_test

import (
	"context"
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/runbook"
)

// The last line of this runbook is wrong: a failover loses the records that were not copied.
func Example() {
	_, err := runbook.Run(context.Background(), `clusters east west
		link dr east west
		topic east orders
		mirror west dr orders
		produce east orders 10
		settle
		cut east west
		produce east orders 5
		do failover west dr orders
		settle
		expect west orders writable
		records west orders 15`)
	fmt.Println(err)
	// Output: 12: records west orders 15: topic orders has 10 records
}
