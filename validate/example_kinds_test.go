package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func ExampleCheckPair_destinationInitiated() {
	const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required "
	west := link.NewCreateRequest(
		"bootstrap.servers", "east.example.com:9092",
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN",
		"sasl.jaas.config", plain+`username="east-user" password="east-password";`,
	)
	west.SourceClusterID = "east"

	fmt.Println(validate.CheckPair(
		&validate.Definition{Request: west, Options: validate.Options{Name: "dr", LocalCluster: "west"}},
		nil, // east has no half
	))
	// Output:
	// destination-initiated []
}

func ExampleCheckPair_sourceInitiated() {
	west := link.NewCreateRequest("link.mode", "DESTINATION", "connection.mode", "INBOUND")
	west.SourceClusterID = "east"

	const plain = "org.apache.kafka.common.security.plain.PlainLoginModule required "
	east := link.NewCreateRequest(
		"link.mode", "SOURCE",
		// East connects to west, and logs in there.
		"bootstrap.servers", "west.example.com:9092",
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN",
		"sasl.jaas.config", plain+`username="west-user" password="west-password";`,
		// The link reads east's topics with this login.
		"local.security.protocol", "SASL_SSL",
		"local.sasl.mechanism", "PLAIN",
		"local.sasl.jaas.config", plain+`username="east-user" password="east-password";`,
	)
	east.DestinationClusterID = "west"

	fmt.Println(validate.CheckPair(
		&validate.Definition{Request: west, Options: validate.Options{Name: "dr", LocalCluster: "west"}},
		&validate.Definition{Request: east, Options: validate.Options{Name: "dr", LocalCluster: "east"}},
	))
	// Output:
	// source-initiated []
}

func ExampleCheckPair_bidirectional() {
	half := func(cluster, other string, configs ...string) *validate.Definition {
		request := link.NewCreateRequest(configs...)
		request.RemoteClusterID = other
		return &validate.Definition{Request: request, Options: validate.Options{Name: "dr", LocalCluster: cluster}}
	}

	// Both clusters connect.
	west := half("west", "east", "link.mode", "BIDIRECTIONAL", "bootstrap.servers", "east.example.com:9092")
	east := half("east", "west", "link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west.example.com:9092")
	fmt.Println(validate.CheckPair(west, east))

	// Only east connects.
	west = half("west", "east", "link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND")
	east = half("east", "west", "link.mode", "BIDIRECTIONAL", "bootstrap.servers", "west.example.com:9092",
		"remote.link.connection.mode", "INBOUND", "local.security.protocol", "PLAINTEXT")
	fmt.Println(validate.CheckPair(west, east))
	// Output:
	// bidirectional-outbound []
	// bidirectional-inbound []
}
