package doctor_test

import (
	"strings"
	"testing"
)

// A listing hides the value of a secret, but shows whether it is set.
func TestSecretThatIsNotSetDiffers(t *testing.T) {
	const (
		live   = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
		secret = `{"link_name":"old","name":"ssl.truststore.certificates","value":null,"is_sensitive":true,`
		absent = secret + `"is_default":true,"source":"DEFAULT_CONFIG"}`
		hidden = secret + `"is_default":false,"source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
	)
	for name, c := range map[string]struct {
		listed, wanted string
		sent           bool
	}{
		"absent":                     {absent, "${file:/etc/link:ca}", true},
		"absent, with an expression": {absent, "${var.ca}", true},
		"hidden":                     {hidden, "${file:/etc/link:ca}", false},
		"hidden, with an expression": {hidden, "${var.ca}", false},
		"hidden, with a wrong value": {hidden, "-----BEGIN CERTIFICATE-----", false},
	} {
		t.Run(name, func(t *testing.T) {
			findings, commands := findingsOf(t, wants("ssl.truststore.certificates", c.wanted), live, c.listed)
			sent, uncompared := strings.Contains(commands, "SSL_TRUSTSTORE_CERTIFICATES"), strings.Contains(findings, "is not compared")
			if sent != c.sent || uncompared == c.sent || strings.Contains(findings, "error") {
				t.Errorf("%s%s", findings, commands)
			}
		})
	}
}
