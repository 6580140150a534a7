package validate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// Each request has one mistake that is easy to miss or to report twice, or only seems to have one.
func TestRareCasesGetOneProblem(t *testing.T) {
	const fileProvider = "org.apache.kafka.common.config.provider.FileConfigProvider"
	login := func(mechanism, jaas string, more ...string) []string {
		return dest(append([]string{"security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", jaas}, more...)...)
	}
	unsecured := func(options string) []string {
		return login("OAUTHBEARER", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "+options+";")
	}
	for name, c := range map[string]struct {
		configs         []string
		remote, unknown string
		want            string
	}{
		"a private switchover address": {
			configs: append(login("PLAIN", cloudLogin)[2:], "bootstrap.servers", "glkc-abc12.eu-west-1.aws.private.confluent.cloud:9092"),
			want:    "bootstrap-switchover-address",
		},
		"a login with placeholders in quotes": {
			configs: login("PLAIN", `"org.apache.kafka.common.security.plain.PlainLoginModule required username="${USER}" password="${PASSWORD}";"`),
			want:    "jaas-malformed",
		},
		"a remote mode without link.mode": {configs: dest("remote.link.connection.mode", "INBOUND"), remote: "cluster-a", want: "cluster-id-field"},
		"a subject":                       {configs: unsecured(`unsecuredLoginStringClaim_sub="ann"`)},
		"a number as the subject":         {configs: unsecured(`unsecuredLoginNumberClaim_sub="7"`), want: "oauth-cannot-log-in"},
		"the claim iat":                   {configs: unsecured(`unsecuredLoginStringClaim_sub="ann" unsecuredLoginNumberClaim_iat="7"`), want: "oauth-cannot-log-in"},
		"the claim exp":                   {configs: unsecured(`unsecuredLoginStringClaim_sub="ann" unsecuredLoginNumberClaim_exp="7"`), want: "oauth-cannot-log-in"},
		"an unlisted provider with a class and a reference": {
			configs: []string{"config.providers", "file", "config.providers.file.class", fileProvider, "config.providers.safe.class", fileProvider, "bootstrap.servers", "${safe:/etc/link:address}"},
			want:    "unlisted-key provider-not-listed",
		},
		"a provider in quotes": {configs: dest("config.providers", `"file"`, "config.providers.file.class", fileProvider), want: "value-quoted"},
		"a password that begins with a typographic quote": {
			configs: dest("security.protocol", "SSL", "ssl.truststore.location", "/etc/trust.jks", "ssl.truststore.password", "“h6Wq3j"),
		},
		"an empty password for an unknown store": {
			configs: dest("security.protocol", "SSL", "ssl.keystore.password", ""), unknown: "ssl.keystore.location",
			want: "value-empty",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := link.NewCreateRequest(c.configs...)
			r.RemoteClusterID = c.remote
			if problems := Create(r, &Options{Unknown: c.unknown}); codesOf(problems) != c.want {
				t.Errorf("the codes are %q, want %q: %v", codesOf(problems), c.want, problems)
			}
		})
	}
}

func TestAlterHidesASlippedSecretAfterAReplacedChange(t *testing.T) {
	changes := link.NewAlterConfigsRequest(link.SetConfig("ssl.key.password", ""), link.SetConfig("hunter2", ""), link.SetConfig("ssl.key.password", "h6Wq3j"))
	problems := Alter(nil, changes, nil)
	if shown := fmt.Sprintf("%+v", problems); !strings.Contains(codesOf(problems), "unknown-key") || strings.Contains(shown, "hunter2") {
		t.Errorf("want an unknown key without its name, got %s", shown)
	}
}

func TestAHiddenSecretNamesNoProvider(t *testing.T) {
	current := &Current{Configs: link.NewCreateRequest(dest("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN")...).Configs}
	current.Configs = append(current.Configs, link.Config{Name: "sasl.jaas.config", Null: true})
	changes := link.NewAlterConfigsRequest(
		link.SetConfig("config.providers", "file"),
		link.SetConfig("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider"),
	)
	if problems := Alter(current, changes, &Options{Literal: true}); len(problems) > 0 {
		t.Errorf("a first provider for a link with a hidden login gets %v", problems)
	}
}
