package reader

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

func named(name string, pairs ...string) *Item {
	return &Item{Name: name, NameGiven: true, Request: link.NewCreateRequest(pairs...)}
}

func withLogin(name, secret string) *Item {
	return named(name, "bootstrap.servers", "a:1", "security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", contract.PlainLogin("key", secret))
}

func TestEachLinkKeepsItsSecret(t *testing.T) {
	for name, links := range map[string][2]string{
		"long names":      {"payments-production-link-east", "payments-production-link-west"},
		"letter case":     {"Orders", "orders"},
		"dot and dash":    {"a.b", "a-b"},
		"two halves":      {"dr", "dr"},
		"name with usage": {"a-local", "a"},
	} {
		t.Run(name, func(t *testing.T) {
			items := []*Item{withLogin(links[0], "first"), withLogin(links[1], "second")}
			together, _, _ := WriteAll(items, CFK)
			files := []string{string(together)}
			if links[0] != links[1] {
				first, _, _ := Write(items[0], CFK)
				second, _, _ := Write(items[1], CFK)
				files = append(files, string(first)+"---\n"+string(second))
			}

			for _, file := range files {
				for k, read := range ReadFile("f", []byte(file), CFK).Links() {
					if lost := losses(items[k], &read, nil); len(lost) > 0 || len(read.Findings) > 0 {
						t.Errorf("link %d: %v, %v in\n%s", k, lost, read.Findings, file)
					}
				}
			}
			if read := ReadFile("f", together, CFK).Links(); read[0].resource.Get("metadata", "name").String() == read[1].resource.Get("metadata", "name").String() {
				t.Errorf("the resources have one name:\n%s", together)
			}
		})
	}
}

func TestResourceHasOnlyFieldsOfItsSchema(t *testing.T) {
	const (
		everyGroup = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"`
		everyACL   = `{"aclFilters":[{"accessFilter":{"operation":"any","permissionType":"any"},"resourceFilter":{"patternType":"any","resourceType":`
	)
	for _, test := range []struct {
		name, field string
		pairs       []string
		isField     bool
	}{
		{"groups", "consumerGroupFilters", []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", everyGroup + `}]}`}, true},
		{"types of topics", "consumerGroupFilters", []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", everyGroup + `,"topicTypes":["LOCAL_MIRROR"]}]}`}, false},
		{"ACLs", "aclFilters", []string{"acl.sync.enable", "true", "acl.filters", everyACL + `"TRANSACTIONAL_ID"}}]}`}, true},
		{"ACLs of users", "aclFilters", []string{"acl.sync.enable", "true", "acl.filters", everyACL + `"USER"}}]}`}, false},
		{"idle ACL filters", "aclFilters", []string{"acl.filters", everyACL + `"TOPIC"}}]}`}, false},
		{"prefix", "mirrorTopicOptions", []string{"cluster.link.prefix", "west."}, true},
		{"prefix with a space", "mirrorTopicOptions", []string{"cluster.link.prefix", "we st"}, false},
		{"address without a port", "bootstrapEndpoint", []string{"bootstrap.servers", "west"}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			text, lost, _ := Write(named("a", test.pairs...), CFK)
			if len(lost) > 0 || strings.Contains(string(text), " "+test.field+":") != test.isField {
				t.Errorf("want the field: %t; lost %v in\n%s", test.isField, lost, text)
			}
		})
	}
}

func TestHalvesInOneModule(t *testing.T) {
	source := named("dr", "link.mode", "SOURCE")
	waiting := named("dr", "connection.mode", "INBOUND")
	both := named("dr", "link.mode", "BIDIRECTIONAL")
	for _, test := range []struct {
		name  string
		items []*Item
		want  []string
	}{
		{"INBOUND half last", []*Item{source, waiting}, []string{`"dr" {`, "[confluent_cluster_link.dr_2]", `"dr_2" {`}},
		{"INBOUND half first", []*Item{waiting, source}, []string{`"dr" {`, `"dr_2" {`, "[confluent_cluster_link.dr]"}},
		{"both connect", []*Item{both, both}, []string{`"dr" {`, `"dr_2" {`, "[confluent_cluster_link.dr]"}},
		{"unrelated links", []*Item{named("dr"), named("dr"), named("dr_2")}, []string{`"dr" {`, `"dr_2" {`, `"dr_2_2" {`}},
	} {
		t.Run(test.name, func(t *testing.T) {
			module, _, _ := WriteAll(test.items, Terraform)
			prefixInModule(t, module)
			if got := regexp.MustCompile(`"dr[_2]*" \{|\[confluent.*\]`).FindAllString(string(module), -1); !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
			for _, item := range ReadFile("f", module, Terraform).Links() {
				if len(item.Findings) > 0 {
					t.Errorf("%v in\n%s", item.Findings, module)
				}
			}
		})
	}
}

func TestCredentialsOfProvider(t *testing.T) {
	const asked = "key = var.a_source_api_key secret = var.a_source_api_secret"
	for _, test := range []struct{ name, mechanism, login, want string }{
		{"API key", "PLAIN", contract.PlainLogin("k", "s"), `key = "k" secret = "s"`},
		{"password first", "PLAIN", contract.PlainModule + ` required password='s' username='k';`, `key = "k" secret = "s"`},
		{"example of the API", "PLAIN", "sasl.jaas.config=" + contract.PlainModule + ` required username='<Kafka API Key>' password='<Kafka API Secret>';`, asked},
		{"password of another mechanism", "SCRAM-SHA-512", contract.PlainLogin("k", "s"), asked},
	} {
		t.Run(test.name, func(t *testing.T) {
			module, _, _ := Write(named("a", "security.protocol", "SASL_SSL", "sasl.mechanism", test.mechanism, "sasl.jaas.config", test.login), Terraform)
			if !strings.Contains(strings.Join(strings.Fields(string(module)), " "), test.want) {
				t.Errorf("no %s in\n%s", test.want, module)
			}
		})
	}
}

func TestUnconsumedInputIsALoss(t *testing.T) {
	const (
		resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a, namespace: n}\nspec:\n" +
			"  destinationKafkaCluster: {}\n  sourceKafkaCluster:\n    bootstrapEndpoint: a:1\n    clusterID: west\n"
		block = "resource \"confluent_cluster_link\" \"a\" {\n  link_name = \"a\"\n  link_mode = \"DESTINATION\"\n  count = 2\n" +
			"  destination_kafka_cluster {\n    id = \"east\"\n    rest_endpoint = \"https://east\"\n    credentials {\n      key = \"k\"\n      secret = \"s\"\n    }\n  }\n}\n"
	)
	for _, test := range []struct {
		name     string
		from, to Format
		text     string
		want     []string
	}{
		{"resource with nothing else", CFK, JSON, resource + "    tls: {enabled: true}\n    authentication: {type: none}\n", nil},
		{"login that is no config", CFK, JSON, resource + "    authentication: {type: digest}\n", []string{"spec.sourceKafkaCluster.authentication.type"}},
		{"certificates without TLS", CFK, JSON, resource + "    tls: {enabled: false, secretRef: s}\n", []string{"spec.sourceKafkaCluster.tls.secretRef"}},
		{"module", Terraform, JSON, block, []string{
			"destination_kafka_cluster.rest_endpoint", "destination_kafka_cluster.credentials.key", "destination_kafka_cluster.credentials.secret", "count",
		}},
		{"module again", Terraform, Terraform, block, []string{"count"}},
		{"flag", CLI, CLI, "confluent kafka link create a --source-cluster west --environment env-1", []string{"the flag --environment"}},
		{
			"flags that depend on a mode in a variable", CLI, CLI,
			"confluent kafka link create a --source-cluster west --source-bootstrap-server west:9092 --source-api-key K --source-api-secret S --config link.mode=$MODE",
			[]string{"the flag --source-api-key", "the flag --source-api-secret", "the flag --source-cluster"},
		},
		{"the same with a known mode", CLI, CLI, "confluent kafka link create a --source-cluster west --source-api-key K --source-api-secret S --config link.mode=DESTINATION", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			item := &ReadFile("f", []byte(test.text), test.from).Links()[0]
			text, lost, _ := Write(item, test.to)
			got := item.unconsumed(&ReadFile("f", text, test.to).Links()[0])
			if !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
			for _, name := range test.want {
				if !slices.Contains(details(lost), name+" is left out") {
					t.Errorf("%s is not among %q", name, details(lost))
				}
			}
		})
	}
}

func TestFilesOfOAuthLogin(t *testing.T) {
	const (
		login    = contract.BearerModule + ` required clientId="id" clientSecret="s";`
		resource = "---\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n" +
			"  sourceKafkaCluster:\n    authentication: {type: oauth, jaasConfigPassThrough: {secretRef: s}}\n"
	)
	written, _, _ := Write(named("a", "security.protocol", "SASL_SSL", "sasl.mechanism", "OAUTHBEARER", "sasl.jaas.config", login), CFK)

	for file, text := range map[string]string{
		"oauth.txt":       `"clientId=id\nclientSecret=s"`,
		"oauth-jaas.conf": "'sasl.jaas.config=" + login + "'",
		"oauth-jass.conf": "'sasl.jaas.config=" + login + "'",
	} {
		t.Run(file, func(t *testing.T) {
			secret := "kind: Secret\nmetadata: {name: s}\nstringData:\n  " + file + ": " + text + "\n"
			if got := exact(ReadFile("f", []byte(secret+resource), CFK).Links()[0].Request, "sasl.jaas.config"); got != login {
				t.Errorf("the login is %s", got)
			}
			if strings.HasSuffix(file, ".conf") && !strings.Contains(string(written), file+": ") {
				t.Errorf("the file is missing in\n%s", written)
			}
		})
	}
}
