package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// writeTemporary writes a file into a new folder, and returns its path.
func writeTemporary(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

const (
	noLinks = `{"kind":"KafkaLinkDataList","data":[]}`
	// linkWithoutCredentials has the values of a link's resource, as a provider with OAuth accepts them.
	linkWithoutCredentials = `{"link_name":"dr","link_mode":"DESTINATION","connection_mode":"OUTBOUND","config":{"consumer.offset.sync.ms":"5000"},` +
		`"destination_kafka_cluster":[{"credentials":[],"id":"lkc-west","rest_endpoint":"https://west.example.com:443"}],` +
		`"source_kafka_cluster":[{"bootstrap_endpoint":"SASL_SSL://east.example.com:9092","credentials":[],"id":"lkc-east"}]}`

	constantURL = `{"constant_value":"https://login.example.com/t"}`
	variableURL = `{"references":["var.token_url"]}`
)

// oauthProvider returns a member of provider_config, with an expression for the token URL.
func oauthProvider(key, url string) string {
	return fmt.Sprintf(`%q:{"name":"cc","full_name":"registry.opentofu.org/confluentinc/confluent","expressions":{"oauth":[`+
		`{"oauth_external_token_url":%s,"oauth_external_client_secret":{"constant_value":"SECRETSECRET"}}]}}`, key, url)
}

// planWithProviders returns a plan that creates a link in a nested module, whose resource has the provider of a key.
func planWithProviders(key string, providers ...string) string {
	return `{"resource_changes":[{"address":"module.a[\"x.y\"].module.b[0].confluent_cluster_link.dr","type":"confluent_cluster_link",` +
		`"change":{"actions":["create"],"before":null,"after":` + linkWithoutCredentials + `}}],` +
		`"configuration":{"provider_config":{` + strings.Join(providers, ",") + `},"root_module":{` +
		`"resources":[{"type":"confluent_cluster_link","name":"dr","provider_config_key":"other"}],` +
		`"module_calls":{"a":{"source":"./a","module":{"module_calls":{"b":{"module":{"resources":[` +
		fmt.Sprintf(`{"type":"confluent_cluster_link","name":"dr","provider_config_key":%q},`, key) +
		`{"mode":"data","type":"confluent_cluster_link","name":"dr","provider_config_key":"other"}]}}}}}}}}}`
}

// inBothSizes runs a test with a plan, and with the same plan above the size that is read at once.
func inBothSizes(t *testing.T, name, plan string, test func(t *testing.T, plan string)) {
	t.Run(name, func(t *testing.T) { test(t, plan) })
	t.Run(name+", long", func(t *testing.T) { test(t, plan+strings.Repeat(" ", link.MaxBytes)) })
}

func TestALinkOfAPlanGetsTheOAuthOfItsProvider(t *testing.T) {
	const (
		withKey  = `"confluent":{"name":"confluent","expressions":{"cloud_api_key":{"constant_value":"K"}}}`
		declared = `"module.a.module.b:cc":{"name":"cc","full_name":"registry.terraform.io/confluentinc/confluent","module_address":"module.a.module.b"}`
		foreign  = `"kafka":{"name":"kafka","expressions":{"oauth":[{}]}}`

		url, variable = "sasl.oauthbearer.token.endpoint.url=https://login.example.com/t", "SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL"
	)
	ours, other := oauthProvider("cc.west", constantURL), oauthProvider("other", `{"constant_value":"https://other.example.com/t"}`)
	listed := writeTemporary(t, "now.json", noLinks)

	for _, c := range []struct {
		name, plan string
		// wantURL is empty if the link gets no login.
		wantURL string
	}{
		{"the only provider", planWithProviders("cc.west", ours), url},
		{"one of several aliases", planWithProviders("cc.west", withKey, ours, other), url},
		{"a variable", planWithProviders("cc.west", oauthProvider("cc.west", variableURL), other), variable},
		{"an alias without OAuth", planWithProviders("confluent", withKey, ours, other), ""},
		{"another provider's OAuth", planWithProviders("confluent", withKey, foreign), ""},
		{"inherited", planWithProviders("module.a.module.b:cc", ours, declared, foreign), url},
		{"one of two with OAuth", planWithProviders("b:cc", ours, other), variable},
		{"one of two, perhaps without OAuth", planWithProviders("b:cc", ours, withKey), ""},
		{"an unchanged link", strings.NewReplacer(`"resource_changes":[`, `"planned_values":{"root_module":{"resources":[`, `"change":{"actions":["create"],"before":null,"after":`, `"values":`,
			`}}],"configuration"`, `}]}},"configuration"`).Replace(planWithProviders("cc.west", ours, other)), url},
	} {
		inBothSizes(t, c.name, c.plan, func(t *testing.T, plan string) {
			wantsOAuth := c.wantURL != ""
			code, script, notes := callWith(plan, "plan", "--to", "-", "--cluster", "lkc-west", "--format", "commands", listed)
			if code != exitOK || !strings.Contains(script, "link create") || !strings.Contains(script, c.wantURL) || strings.Contains(script+notes, "SECRETSECRET") {
				t.Fatalf("exit code %d, want 0 and a script that creates the link with %q and shows no secret:\n%s%s", code, c.wantURL, script, notes)
			}
			if got := strings.Contains(script, "security.protocol=SASL_SSL") && strings.Contains(script, "OAUTHBEARER"); got != wantsOAuth {
				t.Errorf("the script logs in with OAuth: %v, want %v", got, wantsOAuth)
			}
			if warns := strings.Contains(notes, "without a login"); warns == wantsOAuth {
				t.Errorf("a warning about the login: %v, want %v\n%s", warns, !wantsOAuth, notes)
			}
			if code, out, _ := callWith(plan, "check", "--strict", "-"); (code == exitOK) != wantsOAuth {
				t.Errorf("check --strict exits with %d, want 0 only with OAuth:\n%s", code, out)
			}
		})
	}
}

func TestALinkWithOAuthGetsANewAddress(t *testing.T) {
	listed := writeTemporary(t, "now.txt", `[{"link_name":"dr","source_cluster":"lkc-east","state":"ACTIVE"}]
Dynamic configs for cluster-link dr are:
  bootstrap.servers=SASL_SSL://old.example.com:9092 sensitive=false synonyms={}
  consumer.offset.sync.ms=5000 sensitive=false synonyms={}
  security.protocol=SASL_SSL sensitive=false synonyms={}
  sasl.mechanism=OAUTHBEARER sensitive=false synonyms={}
  sasl.oauthbearer.token.endpoint.url=https://login.example.com/t sensitive=false synonyms={}
  sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler sensitive=false synonyms={}
  sasl.jaas.config=null sensitive=true synonyms={}
`)
	const module = `variable "token_url" {}
variable "secret" {}
provider "confluent" {
  oauth {
    oauth_external_token_url     = var.token_url
    oauth_external_client_id     = "c"
    oauth_external_client_secret = var.secret
    oauth_identity_pool_id       = "pool-1"
  }
}
resource "confluent_cluster_link" "dr" {
  link_name = "dr"
  source_kafka_cluster {
    id                 = "lkc-east"
    bootstrap_endpoint = "SASL_SSL://east.example.com:9092"
  }
  destination_kafka_cluster {
    id            = "lkc-west"
    rest_endpoint = "https://west.example.com:443"
  }
}
`
	withValue := writeTemporary(t, "main.tf", module)
	if err := os.WriteFile(filepath.Join(filepath.Dir(withValue), "terraform.tfvars"), []byte(`token_url = "https://login.example.com/t"`), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name, file string
		waits      bool
	}{
		{"a plan with a constant", writeTemporary(t, "plan.json", planWithProviders("cc", oauthProvider("cc", constantURL))), false},
		{"a plan with a variable", writeTemporary(t, "plan.json", planWithProviders("cc", oauthProvider("cc", variableURL))), true},
		{"a module with a variable", writeTemporary(t, "main.tf", module), true},
		{"a module with the variable's value", withValue, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			code, steps, notes := call("plan", "--to", c.file, "--cluster", "lkc-west", listed)
			if code != invalidIf(c.waits) || strings.Contains(steps, "set bootstrap.servers") == c.waits || strings.Contains(steps+notes, "SECRETSECRET") {
				t.Errorf("exit code %d, want %d, no secret, and a step for the address unless it waits:\n%s%s", code, invalidIf(c.waits), steps, notes)
			}
			for line := range strings.Lines(notes) {
				if c.waits && strings.Contains(line, "hint:") && !strings.Contains(line, "terraform.tfvars") {
					t.Errorf("a hint does not say how to give the URL a value: %s", line)
				}
			}
		})
	}
}

func TestAStateWarnsOfALinkWithoutALogin(t *testing.T) {
	listed := writeTemporary(t, "now.json", noLinks)
	for _, c := range []struct {
		name, values string
		wantWarning  bool
	}{
		{"no credentials", linkWithoutCredentials, true},
		{"credentials", plannedLink("dr", "lkc-west"), false},
		{"INBOUND", strings.Replace(linkWithoutCredentials, "OUTBOUND", "INBOUND", 1), false},
	} {
		for form, state := range map[string]string{
			"shown": `{"terraform_version":"1.15.5","values":{"root_module":{"resources":[{"type":"confluent_cluster_link","values":` + c.values + `}]}}}`,
			"file":  `{"terraform_version":"1.15.5","resources":[{"type":"confluent_cluster_link","instances":[{"attributes":` + c.values + `}]}]}`,
		} {
			inBothSizes(t, c.name+", "+form, state, func(t *testing.T, state string) {
				code, script, notes := callWith(state, "plan", "--to", "-", "--cluster", "lkc-west", "--format", "commands", listed)
				if code != exitOK || !strings.Contains(script, "link create") || strings.Contains(notes, "login") != c.wantWarning {
					t.Errorf("exit code %d with\n%s%s\nwant 0, a step, and a warning: %v", code, script, notes, c.wantWarning)
				}
				if strings.Contains(script, "# WARNING:") != c.wantWarning || !strings.Contains(script, "left_out=0") {
					t.Errorf("want a script that can succeed, with a warning: %v\n%s", c.wantWarning, script)
				}
			})
		}
	}
}

// The provider uses its own API key neither for a link nor for a mirror topic.
func TestOnlyOAuthExcusesMissingCredentials(t *testing.T) {
	const (
		key   = `kafka_api_key = var.key`
		oauth = "oauth {\noauth_external_token_url = var.url\n}"
		topic = "resource \"confluent_kafka_mirror_topic\" \"a\" {\nsource_kafka_topic { topic_name = \"a\" }\ncluster_link { link_name = \"dr\" }\nkafka_cluster {\nid = \"lkc-west\"\n"
		link  = "resource \"confluent_cluster_link\" \"dr\" {\nlink_name = \"dr\"\nsource_kafka_cluster {\nid = \"lkc-east\"\nbootstrap_endpoint = \"SASL_SSL://east.example.com:9092\"\n" +
			"credentials {\nkey = var.east_key\nsecret = var.east_secret\n}\n}\ndestination_kafka_cluster {\nid = \"lkc-west\"\n"
		address = "rest_endpoint = \"https://west.example.com:443\"\n"
	)
	for name, c := range map[string]struct{ provider, resource, want string }{
		"a link":                    {key, link + address, "destination_kafka_cluster has no credentials"},
		"a link with only the id":   {key, link, "destination_kafka_cluster has no rest_endpoint and no credentials"},
		"a topic":                   {key, topic + address, "kafka_cluster has no credentials"},
		"a topic with only the id":  {key, topic, "kafka_cluster has no rest_endpoint and no credentials"},
		"a link with OAuth":         {oauth, link + address, ""},
		"a mirror topic with OAuth": {oauth, topic + address, ""},
	} {
		file := writeTemporary(t, "main.tf", "provider \"confluent\" {\n"+c.provider+"\n}\n"+c.resource+"}\n}\n")
		if code, out, _ := call("check", file); code != exitOK || !strings.Contains(out, c.want) || strings.Contains(out, "missing-field") != (c.want != "") {
			t.Errorf("%s: exit code %d, want %q in\n%s", name, code, c.want, out)
		}
	}
}
