package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// One half has a placeholder that nobody replaced, and the other names a third cluster.
func ExampleCheckPair() {
	east := link.NewCreateRequest("connection.mode", "INBOUND", "cluster.link.paused", "$PAUSE")
	east.SourceClusterID = "west"
	west := link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", "east.example.com:9092", "local.security.protocol", "PLAINTEXT")
	west.DestinationClusterID = "north"

	shape, problems := validate.CheckPair(
		&validate.Definition{Request: east, Options: validate.Options{LocalCluster: "east", Literal: true}},
		&validate.Definition{Request: west, Options: validate.Options{LocalCluster: "west", Literal: true}},
	)
	fmt.Println(shape)
	for _, p := range problems {
		fmt.Println(p.Severity, p.Pointer, p.Code)
	}
	// Output:
	// source-initiated
	// error /a/configs/1/value value-not-boolean
	// error /b/destination_cluster_id pair-ids-not-crossed
}
