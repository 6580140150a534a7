package linkconfig

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestReferenceWords(t *testing.T) {
	for want, k := range map[string]link.Key{
		"| ?/? |":            {},
		"| yes/no |":         {Availability: link.Availability{MutableCloud: link.Yes, MutablePlatform: link.No}},
		"| no/no |":          {},
		"| yes/no | Does. |": {Doc: "Does.", Availability: link.Availability{ListedCloud: true}},
		"| ro/yes |":         {Availability: link.Availability{ListedCloud: true, ReadOnlyCloud: true, ListedPlatform: true}},
		"| ro/no |":          {Availability: link.Availability{ReadOnlyCloud: true}},
		"| Does. [CP 7.5] |": {Doc: "Does.", Since: "CP 7.5"},
	} {
		var row strings.Builder
		if writeRow(&row, &k); !strings.Contains(row.String(), want) {
			t.Errorf("%s, want %s in it", row.String(), want)
		}
	}
}
