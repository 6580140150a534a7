package validatetest_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// What the format of a file decides is decided here, for every caller.
func TestDefinitionOfAFormat(t *testing.T) {
	const secret = "hunter2hunter2hunter2"
	for _, tc := range []struct {
		name   string
		format reader.Format
		text   string
		want   string
	}{
		{"the last entry counts", reader.Properties, "bootstrap.servers=a.example.com:9092\nacl.sync.ms=5000\nacl.sync.ms=6000\n", "duplicate-key"},
		{"in a request none does", reader.JSON, `{"configs":[{"name":"bootstrap.servers","value":"a.example.com:9092"},{"name":"acl.sync.ms","value":"5000"},{"name":"acl.sync.ms","value":"6000"}]}`, "conflicting-entries"},
		{"the address may be a flag", reader.Properties, "acl.sync.ms=5000\n", "bootstrap-missing-unvalidated"},
		{"a request has it or nobody", reader.JSON, `{"configs":[]}`, "bootstrap-missing"},
		{"a lost backslash has no echo", reader.Properties, "bootstrap.servers=a.example.com:9092\nsecurity.protocol=SSL\nssl.truststore.location=C:\\certs\\trust.jks\nssl.truststore.password=x1\n", "backslash-lost"},
		{"a name may be a secret", reader.Properties, "bootstrap.servers=a.example.com:9092\n" + secret + "\n", "unknown-key"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			item := reader.ReadFile("file", []byte(tc.text), tc.format).Links()[0]
			d := validate.Definition{Request: item.Request, Format: string(tc.format)}
			var codes []string
			for _, p := range d.Check() {
				codes = append(codes, string(p.Code))
				if strings.Contains(p.Error()+p.Hint, secret) {
					t.Errorf("a secret is shown: %v", &p)
				}
			}
			if got := strings.Join(codes, " "); got != tc.want {
				t.Errorf("%s, want %s", got, tc.want)
			}
		})
	}
}
