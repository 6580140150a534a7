package kafkamirror_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

// These settings lack the address of the source, and select only the topics.
func ExampleCheck() {
	settings := link.NewCreateRequest("topics.include", "orders")
	for _, f := range kafkamirror.Check(settings, true) {
		fmt.Println(f.Code)
	}
	// Output:
	// kafka-mirror-early-access
	// kafka-mirror-no-bootstrap
	// kafka-mirror-takes-everything
}
