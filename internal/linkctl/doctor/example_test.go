package doctor_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// During an outage of the source, Examine names the cause and Plan finds the failover.
func Example() {
	const (
		links = `[{"link_name": "dr", "cluster_link_id": "eEBkTffYSESld6EO898x3w", "source_cluster_id": "lkc-east",
			"link_state": "UNAVAILABLE"}]`
		mirrors = `[{"link_name": "dr", "mirror_topic_name": "orders", "source_topic_name": "orders",
			"mirror_status": "SOURCE_UNAVAILABLE"}]`
	)
	var listed listing.Listing
	for _, output := range []string{links, mirrors} {
		if err := listed.Add([]byte(output)); err != nil {
			log.Fatal(err)
		}
	}

	for _, finding := range doctor.Examine(&listed) {
		fmt.Println(finding.Severity, finding.Code)
	}

	steps, _ := doctor.Plan(&listed, nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr"}})
	for _, step := range steps {
		fmt.Println(step.Topic, step.Event, step.To, step.Irreversible)
	}
	// Output:
	// error link-is-unavailable
	// orders failover PENDING_STOPPED true
	// orders drained STOPPED false
}
