package script_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
)

// Two halves fail over and fail back, without a store. In a test, an expect line checks what this example prints.
func ExampleNewHalves() {
	story, errs := script.Parse(`do R create
		settle
		set net off
		do R failover
		settle
		set net on
		do L truncate-and-restore
		settle
		do L reverse-and-start-mirror
		settle`)
	if len(errs) > 0 {
		log.Fatal(errs)
	}

	halves := script.NewHalves(fsm.SafePolicy())
	err := story.Run(halves, func(c script.Command, _ error) {
		shown, err := halves.Show()
		if err != nil {
			log.Fatal(err)
		}
		if c.String() == "settle" {
			fmt.Println(shown.Topics())
		}
	})
	if err != nil {
		log.Fatal(err)
	}
	// Output:
	// REGULAR:ACTIVE
	// REGULAR:STOPPED
	// ACTIVE:STOPPED
	// STOPPED:ACTIVE
}
