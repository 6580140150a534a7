package validate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// textsFor returns the messages and hints of all checks that read a config, on a link that logs in with a PEM key.
func textsFor(key, value string) string {
	var texts strings.Builder
	for _, opts := range []Options{{}, {Literal: true}, {Edition: link.Edition{Product: link.Platform, Major: 7, Minor: 5}}} {
		req := link.NewCreateRequest(key, value)
		for _, c := range link.NewCreateRequest(
			"bootstrap.servers", "a.example.com:9092", "security.protocol", "SASL_SSL",
			"ssl.keystore.key", "x", "ssl.keystore.certificate.chain", "x",
		).Configs {
			if c.Name != key {
				req.Configs = append(req.Configs, c)
			}
		}
		west, east := Definition{Request: req, Options: opts}, Definition{Request: req, Options: opts}
		west.Name, west.LocalCluster = "to-west", "west"
		east.Name, east.LocalCluster = "to-east", "east"
		_, ofPair := CheckPair(&west, &east)
		ofChange := Alter(nil, link.NewAlterConfigsRequest(link.SetConfig(key, value)), &opts)
		for _, problems := range []Problems{Create(req, &opts), ofPair, ofChange} {
			for _, p := range problems {
				fmt.Fprintln(&texts, p.Message, p.Hint)
			}
		}
	}
	return texts.String()
}

func TestNoProblemShowsALoginInPlaceOfAnAddress(t *testing.T) {
	for _, value := range []string{
		"user:wonder", "first.last:wonder", "user:wonder:9092", "SASL_SSL://user:wonder", "https://user:wonder:443",
		"a.example.com:9092,user:wonder", "user:x,wonder", "user:wonder;a.example.com:9092", "user:x;wonder:9092", "user: wonder",
		"a.example.com:9092:user:wonder", "[::1]:wonder", "user:1wonder", "user:123456", "user:x/wonder",
	} {
		t.Run(value, func(t *testing.T) {
			texts := textsFor("bootstrap.servers", value)
			if strings.Contains(texts, "wonder") || strings.Contains(texts, "123456") || !strings.Contains(texts, "bootstrap.servers contains [not shown]") {
				t.Errorf("want a problem without the password, got\n%s", texts)
			}
		})
	}
}

func TestNoProblemShowsAPasswordInPlaceOfATypedValue(t *testing.T) {
	for _, k := range link.Keys() {
		var passwords []string
		switch s := specOf[k.Name]; {
		case s.hasWordList(), s.grammar == cipherList, s.grammar == storePath:
			passwords = []string{"wonder", "hunter2", "Summer!2024", "тайна", "PLAIN:wonder", "PLAIN wonder"}
		case k.Values != nil, s.grammar == boolean, s.grammar == integer, s.grammar == decimal:
			passwords = []string{"hunter2", "Summer!2024", "myWonder"}
		}
		for _, password := range passwords {
			if texts := textsFor(k.Name, password); strings.Contains(texts, password) {
				t.Errorf("%s=%s is shown in\n%s", k.Name, password, texts)
			}
		}
	}
}

func TestANearMissIsShown(t *testing.T) {
	for key, values := range map[string][]string{
		"sasl.mechanism":        {"PLAINN", "PLIAN", "plain", "SCRAM", "SASL_SSL", "kerberos", "PLAIN,GSSAPI", "'PLAIN'"},
		"security.protocol":     {"TLS", "SASL-SSL", "SCRAM-SHA-256"},
		"ssl.keystore.type":     {"p12", "JCEKS"},
		"ssl.keystore.location": {"client.jks"},
		"link.mode":             {"TARGET", "Bidirectional"},
		"acl.sync.ms":           {"5s", "5e3", "soon", "${SYNC_MS_2}"},
		"bootstrap.servers": {
			"kafka:9O92", "kafka:90921", "kafka:9092x", "kafka:", "kafka: 9092", "kafka:9092:9093", "kafka:9092/path", "a:9092;b:9092",
			"a.example.com:909200", "[2001:db8::1]:9O92", "SASL_SSL:kafka:9092", "https://a.example.com",
		},
	} {
		for _, value := range values {
			t.Run(key+"="+value, func(t *testing.T) {
				if texts := textsFor(key, value); !strings.Contains(texts, `"`+value+`"`) {
					t.Errorf("the value is not in\n%s", texts)
				}
			})
		}
	}
}

func TestANameWithALineBreakIsExplained(t *testing.T) {
	const after = "key-with-extras: the name has a line break and more text after the key acl.sync.ms"
	const inside = "key-with-extras: the name has a line break; did you mean acl.sync.ms?"
	for name, want := range map[string]string{
		"acl.sync.ms\nx":         after,
		"acl.sync.ms\r\nhunter2": after,
		"acl.sync.\nms":          inside,
		"acl.sync\rms":           inside,
		"acl.sync.ms x":          "key-with-extras: the name has whitespace and more text after the key acl.sync.ms",
	} {
		t.Run(name, func(t *testing.T) {
			problems := Create(link.NewCreateRequest("bootstrap.servers", "a.example.com:9092", name, "5000"), nil)
			var got []string
			for _, p := range problems {
				if p.Pointer == "/configs/1/name" {
					got = append(got, fmt.Sprint(p.Code, ": ", p.Message))
				}
			}
			if len(got) != 1 || got[0] != want {
				t.Errorf("the problems are %q, want %q", got, want)
			}
		})
	}
}
