package store_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// This reads the configs of a link as typed values, the way the library's own tasks do. It needs no cluster, so the
// configs can come from your own table. Validate them first: a number or switch that can't be read counts as not set.
func ExampleLink_typedValues() {
	request := link.NewCreateRequest(
		"bootstrap.servers", "east.example.com:9092",
		"security.protocol", "SASL_SSL",
		"sasl.mechanism", "PLAIN",
		"sasl.jaas.config", `org.apache.kafka.common.security.plain.PlainLoginModule required username="link" password="secret";`,
		"ssl.endpoint.identification.algorithm", "",
		"consumer.offset.sync.enable", "TRUE",
		"consumer.offset.sync.ms", "5000",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"billing-","patternType":"PREFIXED","filterType":"INCLUDE"}]}`,
	)
	l := &store.Link{Configs: request.Configs}

	// A period, or its default.
	fmt.Println("periods:", l.Duration("consumer.offset.sync.ms"), l.Duration("availability.check.ms"))

	// Switches.
	fmt.Println("paused:", fsm.HalfConfigOf(l.Configs).Paused)
	fmt.Println("syncs offsets:", fsm.DeriveTaskFacts(link.TaskConsumerOffsetSync, l.Configs).Has(fsm.Enabled))

	// A filter. validate.ParseACLFilters reads acl.filters.
	const filters = "consumer.offset.group.filters"
	groups, err := validate.ParseLocalFilterSet(filters, l.Value(filters))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("selects:", groups.Selects("billing-eu"), groups.Selects("search"))

	// The login. A Dialer gets it, but GetLink hides it.
	_, login, err := validate.ParseJAAS(l.Value("sasl.jaas.config"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("user:", login["username"])

	// An empty value switches the check of host names off. ValueOrDefault would return https for it.
	algorithm, isSet := (&link.CreateRequest{Configs: l.Configs}).Value("ssl.endpoint.identification.algorithm")
	fmt.Println("checks host names:", !isSet || algorithm != "")

	// Output:
	// periods: 5s 1m0s
	// paused: false
	// syncs offsets: true
	// selects: true false
	// user: link
	// checks host names: false
}
