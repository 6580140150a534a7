package trace_test

import (
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/trace"
)

// A mirror topic does not pause by itself.
func ExampleCheck() {
	const (
		get      = `{"method": "GET", "path": "/kafka/v3/clusters/west/links/dr/mirrors/orders", "status": 200, "answer": `
		recorded = get + `{"link_name": "dr", "mirror_topic_name": "orders", "mirror_status": "ACTIVE"}}` + "\n" +
			get + `{"link_name": "dr", "mirror_topic_name": "orders", "mirror_status": "PAUSED"}}` + "\n"
	)

	err := trace.Check(strings.NewReader(recorded))
	finding, _, _ := strings.Cut(err.Error(), ", which") // the rest names the rows of the table
	fmt.Println(finding)
	// Output: trace: line 2: GET /clusters/west/links/dr/mirrors/orders: topic orders: the answer shows PAUSED, but before it was ACTIVE
}
