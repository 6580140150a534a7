package listing_test

import (
	"fmt"
	"log"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// A Listing collects the output of tools and the answers of the API.
func Example() {
	const output = `[{"link_name": "dr", "mirror_topic_name": "orders", "source_topic_name": "orders", "mirror_status": "PAUSED"}]`

	var l listing.Listing
	if err := l.Add([]byte(output)); err != nil {
		log.Fatal(err)
	}
	for _, m := range l.Mirrors {
		fmt.Println(m.LinkName, m.MirrorTopicName, m.MirrorStatus)
	}
	// Output: dr orders PAUSED
}
