package script_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
)

// Run stops at the first line that does not hold. Pass your own Clusters to check them.
func Example() {
	failover, errs := script.Parse(`do R create
		settle
		set net off
		do R failover
		settle
		write R
		expect REGULAR:ACTIVE`)
	if len(errs) > 0 {
		log.Fatal(errs)
	}

	fmt.Println(failover.Run(script.NewHalves(fsm.SafePolicy()), nil))
	// Output: script: line 7: expect REGULAR:ACTIVE: shows REGULAR:STOPPED
}
