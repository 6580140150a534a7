package listing_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

func TestEmptyListOfKafkaMirrors(t *testing.T) {
	const (
		links = "Link name: 'dr', link ID: 'i', remote cluster ID: 'there', local cluster ID: 'here', link state: 'ACTIVE'\n"
		empty = "No mirror topics found.\n"
	)
	for name, documents := range map[string][]string{
		"in its own file":  {links, empty},
		"after the links":  {links + empty},
		"before the links": {empty + links},
	} {
		t.Run(name, func(t *testing.T) {
			var l listing.Listing
			for _, document := range documents {
				if err := l.Add([]byte(document)); err != nil {
					t.Fatal(err)
				}
			}
			if len(l.Links) != 1 || l.Skipped != nil || !l.FromKafkaTools() || !l.NamesCluster() {
				t.Errorf("got %+v", l)
			}
		})
	}
}
