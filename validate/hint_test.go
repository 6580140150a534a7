package validate

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// One slip is one problem, whose hint leads to a definition without problems.
func TestOneSlip(t *testing.T) {
	groups := func(entry string) []string {
		return []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[` + entry + `]}`}
	}
	acls := func(resource, access string) []string {
		return []string{"acl.sync.enable", "true", "acl.filters", `{"aclFilters":[{"resourceFilter":{` + resource + `},"accessFilter":{` + access + `}}]}`}
	}
	store := func(pairs ...string) []string {
		return append([]string{"security.protocol", "SSL", "ssl.truststore.location", "/etc/kafka/ca.pem"}, pairs...)
	}
	for name, tc := range map[string]struct {
		pairs      []string
		code, hint string
	}{
		"values exchanged": {groups(`{"name":"shop","patternType":"INCLUDE","filterType":"PREFIXED"}`), "filter-unknown-value", "Use patternType PREFIXED and filterType INCLUDE."},
		"name among the access": {
			acls(`"resourceType":"topic","patternType":"literal"`, `"operation":"any","permissionType":"any","name":"orders"`),
			"filter-unknown-member", "Move it to resourceFilter; ",
		},
		"principal among the resource": {
			acls(`"resourceType":"topic","patternType":"literal","principal":"User:a"`, `"operation":"any","permissionType":"any"`),
			"filter-unknown-member", "Move it to accessFilter; ",
		},
		"prefix under its other name":  {[]string{"consumer.group.prefix.enable", "true", "link.prefix", "west."}, "read-only-key", "Rename it to cluster.link.prefix"},
		"password of PEM":              {store("ssl.truststore.type", "PEM", "ssl.truststore.password", "wonder"), "pem-store-password", "Remove it."},
		"PEM without its type":         {store(), "store-is-pem", "Set ssl.truststore.type=PEM."},
		"PEM as a store with password": {store("ssl.truststore.password", "wonder"), "store-is-pem", "Set ssl.truststore.type=PEM, and remove ssl.truststore.password."},
	} {
		ps := Create(link.NewCreateRequest(dest(tc.pairs...)...), nil)
		if codesOf(ps) != tc.code || !strings.HasPrefix(ps[0].Hint, tc.hint) {
			t.Errorf("%s: %v, want %s with the hint %s", name, ps, tc.code, tc.hint)
		}
	}
}

// A line that does not go on, since blanks stand behind its backslash, is told where the
// value is cut off by it, and by itself where nothing else is wrong.
func TestBlankBehindBackslash(t *testing.T) {
	const cure = "Remove the blanks."
	check := func(jaas string) Problems {
		r := link.NewCreateRequest(dest("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas)...)
		r.SetFindings([]link.Finding{{Code: codes.BackslashLost, Pointer: "/configs/3/value", Key: "sasl.jaas.config", Cure: cure}})
		return Create(r, nil)
	}
	for jaas, want := range map[string]string{plainLogin: "backslash-lost", strings.TrimSuffix(plainLogin, ";"): "jaas-malformed"} {
		if ps := check(jaas); codesOf(ps) != want || ps[0].Hint != cure {
			t.Errorf("%v, want %s", ps, want)
		}
	}
}

// Nobody is to leave out what a tool asks for, or adds by itself: Terraform's provider wants
// an address that an INBOUND half has no use for.
func TestOwnWayOfTools(t *testing.T) {
	for _, tc := range []struct {
		format, want string
		pairs        []string
	}{
		{"", "bootstrap-on-inbound", []string{"connection.mode", "INBOUND"}},
		{"terraform", "", []string{"connection.mode", "INBOUND"}},
		{"", "local-listener", []string{"link.mode", "SOURCE", "local.listener", "SASL_SSL"}},
		{"cli", "", []string{"link.mode", "SOURCE", "local.listener", "SASL_SSL"}},
	} {
		r := link.NewCreateRequest(dest(tc.pairs...)...)
		if r.Mode() == link.ModeDestination {
			r.SourceClusterID = "cluster-a"
		}
		if got := codesOf((&Definition{Request: r, Format: tc.format}).Check()); got != tc.want {
			t.Errorf("%s, %v: %s, want %s", tc.format, tc.pairs, got, tc.want)
		}
	}
}
