package mirror_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/mirror"
)

// These settings lack the address of the source, and select only the topics.
func ExampleCheck() {
	settings := link.NewCreateRequest("topics.include", "orders")
	for _, f := range mirror.Check(settings, true) {
		fmt.Println(f.Code)
	}
	// Output:
	// kafka-mirror-early-access
	// kafka-mirror-no-bootstrap
	// kafka-mirror-takes-everything
}
