package provision_test

import (
	"context"
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
)

// bidirectionalHalf returns a half that connects to the remote cluster, and syncs the offsets of all consumer groups.
func bidirectionalHalf(cluster, remoteAddress, user, password string, topics ...string) (provision.Half, error) {
	login, err := link.FormatJAAS("PLAIN", user, password)
	if err != nil {
		return provision.Half{}, err
	}
	request := link.NewCreateRequest(
		"link.mode", "BIDIRECTIONAL",
		"bootstrap.servers", remoteAddress,
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN",
		"sasl.jaas.config", login.Reveal(),
		"consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters",
		`{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`,
	)
	return provision.Half{Cluster: cluster, Request: request, Topics: topics}, nil
}

// The link is bidirectional, and can be removed only once its mirror topic has stopped.
func ExampleProvisioner_Remove() {
	send, stop := simulateClusters()
	defer stop()
	r := provision.New(send)

	east, err := bidirectionalHalf("east", "west.example.com:9092", "link", "winter")
	if err != nil {
		log.Fatal(err)
	}
	west, err := bidirectionalHalf("west", "east.example.com:9092", "link", "summer", "orders")
	if err != nil {
		log.Fatal(err)
	}
	dr := provision.Link{Name: "dr", Halves: []provision.Half{east, west}}

	result := r.Apply(context.Background(), dr)
	fmt.Println(len(result.Changes), "changes,", len(result.Warnings), "warnings, waits:", result.Err())
	fmt.Println(r.Remove(context.Background(), dr).Err())
	// Output:
	// 3 changes, 0 warnings, waits: <nil>
	// link dr: cluster west: topic orders: the mirror topic is ACTIVE; stop its producers on east, and promote it (live-mirrors)
}

// An admission webhook checks a declaration whose login comes from a Secret later.
func ExampleLink_Check() {
	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN", "topic.config.sync.mss", "9000")
	request.SourceClusterID = "east"
	dr := provision.Link{Name: "dr", Halves: []provision.Half{{Cluster: "west", Request: request}}}

	if result := dr.Check("sasl.jaas.config"); len(result.Waits) > 0 {
		fmt.Println("denied:", result.Summary())
	}
	// Output:
	// denied: cluster west: topic.config.sync.mss is not a known config; rename it to topic.config.sync.ms, or declare that one too (invalid)
}
