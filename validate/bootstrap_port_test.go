package validate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestAnAddressNeedsAPort(t *testing.T) {
	const malformed, sample, oddHost, nullWord = "bootstrap-malformed", "bootstrap-without-port", "bootstrap-odd-host", "value-null-word"
	for value, want := range map[string]struct{ inRequest, inTemplate string }{
		"east.example.com":                       {malformed, malformed},
		"east":                                   {malformed, malformed},
		"10.0.0.7":                               {malformed, malformed},
		"0.0.0.0":                                {malformed, malformed},
		"localhost":                              {malformed, malformed},
		"a.example.com:9092,b.example.com":       {malformed, malformed},
		"east.example.com:abc":                   {malformed, malformed},
		"kafka-bootstrap-server":                 {malformed, malformed},
		"cluster-1-bootstrap-server.example.com": {malformed, malformed},

		"host:port":                              {malformed, ""},
		"east.example.com:PORT":                  {malformed, ""},
		"a.example.com:9092,b.example.com:port2": {malformed, ""},
		"BOOTSTRAP_SERVER":                       {malformed, ""},
		"null":                                   {nullWord + " " + malformed, nullWord},

		"cluster-1-bootstrap-server":                  {sample, sample},
		"cluster-east-bootstrap-server":               {sample, sample},
		"cluster-1-bootstrap-server,east.example.com": {sample + " " + malformed, sample + " " + malformed},
		"east.example.com:<port>":                     {oddHost, ""},
		"${file:/etc/link.properties:servers}":        {"", ""},
	} {
		t.Run(value, func(t *testing.T) {
			for isTemplate, want := range map[bool]string{false: want.inRequest, true: want.inTemplate} {
				var got []string
				for _, p := range validate.Create(link.NewCreateRequest("bootstrap.servers", value), &validate.Options{Template: isTemplate}) {
					got = append(got, string(p.Code))
				}
				if strings.Join(got, " ") != want {
					t.Errorf("with Template %t, the problems are %v, want %q", isTemplate, got, want)
				}
			}
		})
	}
}

func TestAnAddressThatIsReadInPartHidesNoMalformedOne(t *testing.T) {
	request := link.NewCreateRequest("bootstrap.servers", "a.example.com:9092;b.example.com:9092,c.example.com:abc")
	problems := validate.Create(request, &validate.Options{Edition: link.Edition{Product: link.Platform, Major: 7, Minor: 5}})
	if got := errorCodes(problems); !slices.Equal(got, []link.Code{"bootstrap-malformed"}) {
		t.Errorf("the problems are %v, want the error bootstrap-malformed", problems)
	}
}

func TestAReferenceHidesNoOtherAddress(t *testing.T) {
	problems := validate.Create(link.NewCreateRequest("bootstrap.servers", "${env:HOST}:9092,east.example.com"), nil)
	if len(problems) != 1 || !strings.Contains(problems[0].Message, `"east.example.com", which has no port`) {
		t.Errorf("the problems are %v, want one that shows the address without a port", problems)
	}
}

func TestTheHintNamesWhatIsWrongWithThePort(t *testing.T) {
	for address, want := range map[string]string{
		"[2001:db8::1]":             "Add the port, as in [2001:db8::1]:9092.",
		"SSL://[2001:db8::1]":       "Add the port, as in [2001:db8::1]:9092.",
		"[2001:db8::1]:99999":       "Use a colon and a port from 1 to 65535 after the brackets, as in [2001:db8::1]:9092.",
		"SASL_SSL://a.example.com":  "Add the port, as in broker-a.example.com:9092.",
		"SASL_SSL://a.example.com:": "Add the port after the colon.",
		"https://a.example.com":     "Use host:port of the brokers, without https:// and path.",
		"a: 9092":                   "Remove the whitespace beside the colon.",
		"a :9092":                   "Remove the whitespace beside the colon.",
		"a:9092 b:9092":             "Use commas between the addresses, and nothing else.",
	} {
		t.Run(address, func(t *testing.T) {
			problems := validate.Create(link.NewCreateRequest("bootstrap.servers", address), nil)
			if len(problems) != 1 || problems[0].Hint != want {
				t.Errorf("the problems are %#v, want one with the hint %q", problems, want)
			}
		})
	}
}
