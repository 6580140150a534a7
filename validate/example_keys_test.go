package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func ExampleKeysFor() {
	keys, err := validate.KeysFor(link.ModeBidirectional, link.ConnectionOutbound, link.Edition{Product: link.Platform})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, k := range keys {
		if k.Use == validate.UseRequired || k.Use == validate.UseRejected || k.Fixed {
			fmt.Println(k.Key.Name, k.Use, "fixed:", k.Fixed)
		}
	}
	// Output:
	// link.mode required fixed: true
	// connection.mode allowed fixed: true
	// cluster.link.prefix allowed fixed: true
	// consumer.group.prefix.enable rejected fixed: false
	// bootstrap.servers required fixed: false
}
