package reader_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

// What a tool lists defines no link, also if it has the configs of one.
func TestListed(t *testing.T) {
	for _, tt := range []struct{ name, text string }{
		{"ferry.txt", "Dynamic configs for cluster-link ferry are:\n  link.mode=DESTINATION sensitive=false synonyms={}\n  bootstrap.servers=a.example.com:9092 sensitive=false synonyms={}\n"},
		{"ferry.properties", "  link.mode=DESTINATION sensitive=false synonyms={}\n  bootstrap.servers=a.example.com:9092 sensitive=false synonyms={}\nDynamic configs for cluster-link ferry are:\n  acl.sync.ms=5 sensitive=false synonyms={}\n"},
		{"ferry.txt", "  Config Name | Config Value | Sensitive | Source\n--------------+--------------+-----------+----------------\n  acl.sync.ms | 5000         | false     | DEFAULT_CONFIG\n"},
		{"ferry.json", `{"kind":"KafkaLinkConfigDataList","data":[{"name":"acl.sync.ms","value":"5000","source":"DEFAULT_CONFIG"}]}`},
		{"ferry.txt", "+-------+--------+\n| Name  | ferry  |\n| State | ACTIVE |\n+-------+--------+\n"},
	} {
		f := reader.ReadFile(tt.name, []byte(tt.text), reader.FormatOf(tt.name, []byte(tt.text)))
		if len(f.Items) != 1 || len(f.Items[0].Findings) != 1 || !strings.Contains(f.Items[0].Findings[0].Detail, "lists existing links") {
			t.Errorf("%s is read as %+v", tt.text, f.Items)
		}
	}
}
