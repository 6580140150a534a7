package validate

import (
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestHintsForAmazonMSKKeepTheKindOfAccess(t *testing.T) {
	const private, public = "b-1.orders.abc123.c2.kafka.us-east-1.amazonaws.com:", "b-1-public.orders.abc123.c2.kafka.us-east-1.amazonaws.com:"
	scram := func(mechanism string) []string {
		return []string{"security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", scramLogin}
	}
	for _, tt := range []struct {
		name, address string
		login         []string
		wantPorts     string
	}{
		{"private port of IAM", private + "9098", scram("SCRAM-SHA-512"), "9096"},
		{"public port of IAM", public + "9198", scram("SCRAM-SHA-512"), "9196"},
		{"port of IAM for IPv6", private + "20098", scram("SCRAM-SHA-512"), "20096"},
		{"public port of SCRAM with TLS", public + "9196", []string{"security.protocol", "SSL"}, "9194"},
		{"public port without a login", public + "9196", nil, ""},
		{"public host with the private port of IAM", public + "9098", scram("SCRAM-SHA-512"), "9198 9196"},
		{"public host with the port of PLAINTEXT", public + "9092", scram("SCRAM-SHA-512"), "9196"},
		{"public host with the port of PLAINTEXT, without TLS", public + "9092", append(scram("SCRAM-SHA-512")[2:], "security.protocol", "SASL_PLAINTEXT"), "9196"},
		{"private, other mechanism", private + "9096", scram("SCRAM-SHA-256"), "9096"},
		{"public, other mechanism", public + "9196", scram("SCRAM-SHA-256"), "9196"},
		{"IPv6, other mechanism", private + "20096", scram("SCRAM-SHA-256"), "20096"},
		{"PrivateLink, other mechanism", private + "14001", scram("SCRAM-SHA-256"), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			problems := Create(link.NewCreateRequest(append([]string{"bootstrap.servers", tt.address}, tt.login...)...), nil)
			if len(problems) != 1 {
				t.Fatalf("got %v, want one problem", problems)
			}
			ports := regexp.MustCompile(`\d{4,}`).FindAllString(problems[0].Hint, -1)
			if strings.Join(ports, " ") != tt.wantPorts {
				t.Errorf("the hint is %q, want the ports %q", problems[0].Hint, tt.wantPorts)
			}
		})
	}
}
