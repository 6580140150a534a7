package validate_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestListConfigsHidesOnlyValuesWithASecret(t *testing.T) {
	const endpoint = "sasl.oauthbearer.token.endpoint.url"
	for _, c := range []struct {
		key, value string
		isHidden   bool
	}{
		{"ssl.truststore.location", "/etc/trust.jks ssl.truststore.password=hunter2", true},
		{"sasl.mechanism", `PLAIN PlainLoginModule required username="u" password="hunter2";`, true},
		{endpoint, "client:hunter2@idp.example.com/token", true},
		{endpoint, "https://idp.example.com/accounts/link@shop.example.com/token", false},
		{endpoint, "https://idp.example.com:8443/token?login_hint=link@example.com", true}, // 8443/… may be a password
		{endpoint, "https://idp.example.com:8443/token?login_hint=link%40example.com", false},
		{endpoint, "https://idp.example.com/token?auth=basic", false},
		{endpoint, "file:///var/run/tokens/link@shop", false},
		{"acl.filters", `{"aclFilters":[{"accessFilter":{"principal":"User:spiffe://example.com/sa/link@shop","operation":"ANY"}}]}`, false},
	} {
		t.Run(c.value, func(t *testing.T) {
			for _, d := range validate.ListConfigs(link.NewCreateRequest(c.key, c.value).Configs, link.Edition{}) {
				if d.Name == c.key && (d.IsSensitive != c.isHidden || (d.Value == nil) != c.isHidden) {
					t.Errorf("sensitive: %v, without a value: %v; want both %v", d.IsSensitive, d.Value == nil, c.isHidden)
				}
			}
		})
	}
}
