package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Both halves of a bidirectional link, which sync the offsets of the same groups.
func ExampleFormatFilter() {
	const key = "consumer.offset.group.filters"
	groups, err := validate.FormatFilter(key, link.ModeBidirectional, validate.FilterEntry{Name: "shop-", Prefixed: true})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(groups)

	half := func(cluster, other string) *validate.Definition {
		request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", other+".example.com:9092",
			"consumer.offset.sync.enable", "true", key, groups)
		request.RemoteClusterID = other
		return &validate.Definition{Request: request, Options: validate.Options{Name: "dr", LocalCluster: cluster}}
	}
	fmt.Println(validate.CheckPair(half("west", "east"), half("east", "west")))
	// Output:
	// {"groupFilters":[{"name":"shop-","patternType":"PREFIXED","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}
	// bidirectional-outbound []
}
