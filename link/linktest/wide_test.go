package linktest_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// drawnRequests returns 1000 requests.
var drawnRequests = sync.OnceValue(func() (list []*link.CreateRequest) {
	for seed := range 1000 {
		list = append(list, linktest.CreateRequest().Example(seed))
	}
	return list
})

// drawnConfigs returns their configs.
var drawnConfigs = sync.OnceValue(func() (list []link.Config) {
	for _, r := range drawnRequests() {
		list = append(list, r.Configs...)
	}
	return list
})

func TestAllKeysAreDrawn(t *testing.T) {
	var missing []string
	for _, key := range link.Keys() {
		if !slices.ContainsFunc(drawnConfigs(), func(c link.Config) bool { return c.Name == key.Name }) {
			missing = append(missing, key.Name)
		}
	}

	want := []string{"cluster.link.id", "link.prefix", "config.providers.clusterlink.param.encrypted.secret.<key>", "dest.cluster.id", "bootstrap.controllers"}
	if !slices.Equal(missing, want) {
		t.Errorf("never drawn: %q, want %q", missing, want)
	}
}

func TestAwkwardValuesAreDrawn(t *testing.T) {
	contains := func(part string) func(string, string) bool {
		return func(_, value string) bool { return strings.Contains(value, part) }
	}
	is := func(key, want string) func(string, string) bool {
		return func(name, value string) bool { return (key == "" || name == key) && value == want }
	}
	for name, matches := range map[string]func(name, value string) bool{
		"line break": contains("\n"), "carriage return": contains("\r\n"), "tab": contains("\t"), "backslash": contains(`\`),
		"escaped quote": contains(`\"`), "reference": contains("${"), "letter beyond ASCII": contains("ü"), "surrogate pair": contains("😀"),
		"empty": is("", ""), "boolean in capitals": is("", "TRUE"), "greatest long": is("", "9223372036854775807"), "least": is("", "-1"),
		"Kerberos": is("sasl.mechanism", "GSSAPI"), "OAuth": is("local.sasl.mechanism", "OAUTHBEARER"), "IAM": is("sasl.mechanism", "AWS_MSK_IAM"),
		"long value":     func(_, value string) bool { return len(value) > 4096 },
		"longest prefix": func(name, value string) bool { return name == "cluster.link.prefix" && len(value) == 12 },
	} {
		n := 0
		for _, c := range drawnConfigs() {
			if matches(c.Name, c.Value.Reveal()) {
				n++
			}
		}
		if n < 5 {
			t.Errorf("%s: %d times in 1000 requests", name, n)
		}
	}
}

func TestDrawsAreValidForTheirEdition(t *testing.T) {
	testsize.Checks(t, 40)
	testsize.Soak(t, 2000)
	for _, name := range []string{"", "cloud", "cloud:dedicated", "platform", "platform:7.0", "platform:7.1", "platform:7.4", "platform:7.5", "platform:8.0"} {
		t.Run(name, func(t *testing.T) {
			edition, err := link.ParseEdition(name)
			if err != nil {
				t.Fatal(err)
			}

			rapid.Check(t, func(t *rapid.T) {
				options := validate.Options{Edition: edition, Literal: true}
				problems := validate.Create(linktest.CreateRequestFor(edition).Draw(t, "request"), &options)

				pair := linktest.PairFor(edition).Draw(t, "pair")
				if pair.B != nil {
					first, second := pair.A, pair.B
					if pair.B.ConnectionMode() == link.ConnectionInbound {
						first, second = pair.B, pair.A
					}
					_, more := validate.CheckPair(&validate.Definition{Request: first, Options: options}, &validate.Definition{Request: second, Options: options})
					problems = append(problems, more...)
				}
				for _, p := range problems {
					if p.Severity != validate.SeverityInfo {
						t.Fatal(&p)
					}
				}
			})
		})
	}
}

// The simplest draw, to which rapid shrinks, has plain values.
func TestSimplestRequest(t *testing.T) {
	rapid.MakeFuzz(func(t *rapid.T) {
		var names []string
		for _, c := range linktest.ConfigFor(link.ModeDestination, link.ConnectionOutbound).Draw(t, "configs") {
			names = append(names, c.Name)
			if c.Name == "sasl.jaas.config" && !strings.HasSuffix(c.Value.Reveal(), `required username="a00000" password="a00000";`) {
				t.Errorf("the login is %s", c.Value.Reveal())
			}
		}
		if got := strings.Join(names, " "); got != "bootstrap.servers security.protocol sasl.mechanism sasl.jaas.config" {
			t.Errorf("the configs are %s", got)
		}
	})(t, make([]byte, 4096))
}

func TestDrawnRequestsAreValidInEveryMode(t *testing.T) {
	drawn := linktest.CreateRequest()
	for seed := range testsize.Of(500, 5000) {
		request := drawn.Example(seed)
		for _, opts := range []*validate.Options{nil, {Template: true}, {Literal: true}} {
			if err := validate.Create(request, opts).Err(); err != nil {
				t.Fatalf("%s with %+v: %v", linktest.Text(request), opts, err)
			}
		}
	}
}
