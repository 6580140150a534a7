package userinfo

import (
	"slices"
	"strings"
	"testing"
)

const endpoint = "sasl.oauthbearer.token.endpoint.url"

func TestSecretsInURLs(t *testing.T) {
	for _, c := range []struct {
		key, value string
		want       []string
	}{
		{endpoint, "https://dr:pw@idp/token", []string{"dr:pw"}},
		{endpoint, "https://only-a-token@idp/token", []string{"only-a-token"}},
		{endpoint, "https://dr:p@w@idp:8443/token", []string{"dr:p@w"}},
		{endpoint, "https://dr:a/b?c@idp/token", []string{"dr:a/b?c"}},
		{endpoint, "https://dr:/b@idp/token", []string{"dr:/b"}},
		{endpoint, "https://dr:123456/b@idp/token", []string{"dr:123456/b"}},
		{endpoint, "https://bob:77/pw@host/token", []string{"bob:77/pw"}},
		{endpoint, "https://bob:77?pw@host/token", []string{"bob:77?pw"}},
		{endpoint, "https://bob:77#pw@host/token", []string{"bob:77#pw"}},
		{endpoint, "https://dr:p@w/x@idp/token", []string{"dr:p", "dr:p@w/x"}},
		{endpoint, "https://dr@shop:77/pw@idp/token", []string{"dr", "dr@shop:77/pw"}},
		{endpoint, "https://dr://@idp/token", []string{"dr://"}},
		{endpoint, "https://dr:a://b/c@idp/token", []string{"dr:a://b/c"}},
		{endpoint, "https://idp:8443/token?login_hint=link@example.com", []string{"idp:8443/token?login_hint=link"}},
		{endpoint, "idp:8443/link@shop", []string{"idp:8443/link"}},
		{"client.id", "https://bob:77/pw@host", []string{"bob:77/pw"}},
		{endpoint, "https://idp/token?resource=https://api&sig=a", []string{"a"}},
		{endpoint, "https://idp/token?auth=basic1&authorization=Basic%20a&pass=basic", []string{"basic1", "Basic%20a", "basic"}},
		{endpoint, "https://dr:two words@idp", []string{"dr:two words"}},
		{endpoint, "dr:pw@idp/token", []string{"dr:pw"}},
		{endpoint, "dr:pw@idp/token?next=https://other", []string{"dr:pw"}},
		{endpoint, "https://idp/token?tenant=1&client_secret=a&sig=b#access_token=c", []string{"a", "b", "c"}},
		{endpoint, "https://idp/token?client%5Fsecret=a", []string{"a"}},
		{endpoint, "https://idp/token?Subscription-Key=a&authorization=b&jwt=c", []string{"a", "b", "c"}},
		{endpoint, "idp/token?Code=a", []string{"a"}},
		{"bootstrap.servers", "SASL_SSL://a:9092,SASL_SSL://dr:pw@b:9092", []string{"dr:pw"}},
		{"bootstrap.servers", "dr:pw@b:9092", []string{"dr:pw"}},
		{"client.id", "see https://dr:pw@idp", []string{"dr:pw"}},
		{"acl.filters", `{"a":"https://idp:1","b":"x@y","c":"https://dr:pw@idp"}`, []string{"dr:pw"}},

		{endpoint, "https://idp/token?tenant=1&api-version=2&response_type=token&sig=", nil},
		{endpoint, "https://idp/accounts/link@shop/token", nil},
		{endpoint, "https://idp:8443/token?login_hint=link%40example.com", nil},
		{endpoint, "https://idp/token?login_hint=link@example.com", nil},
		{endpoint, "https://idp/token?auth=basic&Authorization=Bearer&auth=OAuth2&sig=false", nil},
		{endpoint, "https://[::1]:8443/link@shop", nil},
		{endpoint, "https://[::1]/link@shop", nil},
		{endpoint, "idp:8443/link%40shop", nil},
		{endpoint, "file:///var/run/link@shop", nil},
		{endpoint, "file:/var/run/link@shop", nil},
		{"client.id", "User:link@shop", nil},
		{"acl.filters", `{"principal":"User:spiffe://example.com/sa/link@shop"}`, nil},
		{"acl.filters", `{"principal":"User:https://idp:8443/realm#link@shop"}`, nil},
	} {
		t.Run(c.value, func(t *testing.T) {
			if got := SecretsInURLs(c.key, c.value); !slices.Equal(got, c.want) {
				t.Errorf("the secrets are %q, want %q", got, c.want)
			}
			if got := HasSecret(c.key, c.value); got != (c.want != nil) {
				t.Errorf("HasSecret = %v", got)
			}
		})
	}
}

// Each secret is a part of its value, no path brings the login before it to light, and every password is found.
func FuzzSecretsInURLs(f *testing.F) {
	for _, seed := range []string{"", "a:b@c", "://", "a://b?sig=c", `{"a":"b://c@d"}`, "[::1]:@", "?key=%", "77/a", "77?a", "77#a", "a://b/c", "a@b/c", "]/"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, secret := range SecretsInURLs(endpoint, text) {
			if secret == "" || !strings.Contains(text, secret) {
				t.Errorf("%q is no part of %q", secret, text)
			}
		}
		if value := "https://dr:pw@idp/" + text; !slices.Contains(SecretsInURLs(endpoint, value), "dr:pw") {
			t.Errorf("the login of %q is not found", value)
		}
		if value := "https://dr:" + text + "@idp/token"; !HasSecret(endpoint, value) {
			t.Errorf("the password of %q is not found", value)
		}
	})
}
