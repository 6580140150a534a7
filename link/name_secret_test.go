package link_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestANameIsPrintedWithoutTheValueThatRanIntoIt(t *testing.T) {
	for name, want := range map[string]struct{ printed, inFinding string }{
		"acl.sync.ms":            {"acl.sync.ms", "acl.sync.ms"},
		"acl.sync.ms:":           {"acl.sync.ms:", "acl.sync.ms"},
		"retention.plan":         {"retention.plan", "retention.plan"},
		"ssl.key.password=plum":  {"ssl.key.password=[redacted]", "ssl.key.password"},
		"ssl.key.password: plum": {"ssl.key.password:[redacted]", "ssl.key.password"},
		"ssl.key.password,plum":  {"ssl.key.password [redacted]", "ssl.key.password"},
		" client.id\nplum":       {" client.id [redacted]", " client.id"},
		"Wintersun77":            {"[redacted]", ""},
		"aHVudGVyMg==":           {"[redacted]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := fmt.Sprint(link.Config{Name: name, Null: true}); got != want.printed+"=null" {
				t.Errorf("the config is printed as %q, want the name %q", got, want.printed)
			}
			if got := fmt.Sprintf("%#v", link.DeleteConfig(name)); got != "DELETE "+want.printed {
				t.Errorf("the change is printed as %q, want the name %q", got, want.printed)
			}

			request := link.DecodeCreateRequest(fmt.Appendf(nil, `{"configs":[{"name":%q}]}`, name))
			if got := request.Findings()[0].Key; got != want.inFinding {
				t.Errorf("the finding has the key %q, want %q", got, want.inFinding)
			}
			if got := link.DecodeCreateRequest(request.AppendJSON(nil)).Configs[0].Name; got != name {
				t.Errorf("AppendJSON sends the name %q", got)
			}
		})
	}
}

func TestJSONHidesAnAddressOnlyIfItMayHoldALogin(t *testing.T) {
	for address, isHidden := range map[string]bool{
		"${file:/etc/link.properties:servers}":  false,
		"${file:/etc/sasl.jaas.config:servers}": false,
		"${env:HOST}:9092":                      false,
		"${BOOTSTRAP:-east:9092}":               false,
		"$HOST:$PORT":                           false,
		"east:PORT":                             false,
		"[2001:db8::1]:9092":                    false,

		strings.Repeat("east.example.com:9092,", 1000): false,

		"alice:hunter2":                    true,
		"alice:changeme":                   true,
		"alice:hunter$WORD":                true,
		"${HOST}:9092,alice:hunter2":       true,
		"east:9092,sasl.jaas.config plum;": true,
	} {
		text, err := json.Marshal(link.NewCreateRequest("bootstrap.servers", address))
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := link.DecodeCreateRequest(text).Value("bootstrap.servers"); isHidden && got != "[redacted]" || !isHidden && got != address {
			t.Errorf("%.50s is read back as %.50s", address, got)
		}
	}
}
