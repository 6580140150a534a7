package reader

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

// What is read of a resource, and what is found in it, by the definition of the resource.
func TestClusterLink(t *testing.T) {
	const source = "sourceKafkaCluster: {bootstrapEndpoint: \"w:9092\", clusterID: west}"
	for _, tt := range []struct{ name, spec, config, want, found string }{
		{"OAuth", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, authentication: {type: oauth, oauthSettings: {tokenEndpointUri: \"https://i\"}}}", "sasl.oauthbearer.token.endpoint.url", "https://i", ""},
		{"OAuth without a login", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, authentication: {type: oauth, oauthSettings: {tokenEndpointUri: \"https://i\"}}}", "sasl.jaas.config", "${secret:oauthSettings}", ""},
		{"no login", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, authentication: {type: none}}", "sasl.mechanism", "", ""},
		{"type that the operator refuses", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, authentication: {type: scram}}", "sasl.mechanism", "", "wrong-type"},
		{"key password", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, tls: {enabled: true, secretRef: t, keyPassword: {secretRef: p}}}", "ssl.key.password", "${secret:p:keyPassword}", ""},
		{"no switch", "sourceKafkaCluster: {bootstrapEndpoint: \"w:1\", clusterID: w, tls: {secretRef: t}}", "ssl.truststore.type", "PEM", "missing-field"},
		{"name without prefix", source + "\n  mirrorTopicOptions: {prefix: w.}\n  mirrorTopics: [{name: orders}]", "cluster.link.prefix", "w.", "missing-field"},
		{"misplaced field", source + "\n  prefix: w.", "cluster.link.prefix", "", "unknown-field"},
		{"config beside the fields", source + "\n  cluster.link.prefix: w.", "cluster.link.prefix", "", "unknown-field"},
		{"mirror topic on the other cluster of a link in one direction", source + "\n  mirrorTopics: [{name: a, direction: toSource}]", "cluster.link.prefix", "", "wrong-type"},
		{"config that the link copies", source + "\n  mirrorTopics: [{name: a, configs: {retention.ms: \"1\", segment.ms: \"1\"}}]", "cluster.link.prefix", "", "mirror-config-maybe-synced"},
		{"config of a topic that is a number", source + "\n  mirrorTopics: [{name: a, configs: {min.insync.replicas: 2}}]", "cluster.link.prefix", "", "wrong-type"},
		{"newer field", source + "\n  reconciliation: slow", "cluster.link.prefix", "", "not-read"},
	} {
		data := "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n  destinationKafkaCluster: {kafkaRestClassRef: {name: r}}\n  " + tt.spec + "\n"
		item := ReadFile("f.yaml", []byte(data), CFK).Links()[0]
		got, _ := item.Request.Value(tt.config)
		found := ""
		for _, f := range item.Findings {
			found += string(f.Code)
		}
		if got != tt.want || found != tt.found {
			t.Errorf("%s: %s is %q, found %v", tt.name, tt.config, got, item.Findings)
		}
	}
}

// A resource keeps the fields that no request has; another format has them among its losses.
func TestWriteOriginal(t *testing.T) {
	const spec = "  sourceInitiatedLink:\n    linkMode: Bidirectional\n  destinationKafkaCluster:\n    kafkaRestClassRef:\n      name: r\n  sourceKafkaCluster:\n    bootstrapEndpoint: w:1\n    clusterID: w\n" +
		"  mirrorTopics:\n  - name: orders\n    replicationFactor: 4\n  - name: users\n    direction: toSource\n"
	item := ReadFile("f.yaml", []byte("apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: a\n  namespace: east\nspec:\n"+spec), CFK).Links()[0]
	text, lost, err := Write(&item, CFK)
	if err != nil || len(lost) > 0 || !strings.HasSuffix(string(text), spec) || !strings.Contains(string(text), "namespace: east") {
		t.Errorf("%s%v, %v", text, lost, err)
	}
	_, lost, _ = Write(&item, JSON)
	var details []string
	for _, l := range lost {
		details = append(details, l.Detail)
	}
	for _, want := range []string{"the mirror topics are omitted", "spec.mirrorTopics[].replicationFactor is left out", "the mirror topic on the other cluster is left out"} {
		if !slices.Contains(details, want) {
			t.Errorf("no %q in %q", want, details)
		}
	}
	item.Request.Configs = append(item.Request.Configs, link.NewConfig("acl.sync.ms", "5000"))                         // it is another definition now
	if text, lost, _ = Write(&item, CFK); !strings.Contains(string(text), "acl.sync.ms: \"5000\"") || len(lost) != 4 { // also the namespace and the REST class
		t.Errorf("%s%v", text, lost)
	}
}

// Other API groups have a ClusterLink, too.
func TestForeignClusterLink(t *testing.T) {
	for _, group := range []string{"apps.cpc.platform.confluent.io/v1beta1", "clusterlink.net/v1alpha1"} {
		item := ReadFile("f.yaml", []byte("apiVersion: "+group+"\nkind: ClusterLink\nspec: {source: {}}\n"), CFK).Links()[0]
		name, _, _ := strings.Cut(group, "/")
		if len(item.Findings) != 1 || item.Findings[0].Code != "malformed-no-link" || !strings.Contains(item.Findings[0].Detail, name) {
			t.Errorf("%s: %v", group, item.Findings)
		}
	}
}

// A foreign resource beside a link is named, too.
func TestForeignBesideLink(t *testing.T) {
	items := ReadFile("f.yaml", []byte("apiVersion: clusterlink.net/v1alpha1\nkind: ClusterLink\n---\nkind: ClusterLink\nmetadata: {name: a}\n"), CFK).Links()
	var found []string
	for _, f := range items[0].Findings {
		found = append(found, string(f.Code))
	}
	if len(items) != 1 || !slices.Equal(found, []string{"not-read", "missing-field"}) {
		t.Errorf("%d items, %v", len(items), items[0].Findings)
	}
}

// Another resource may contain a link, or only refer to one.
func TestLinkInResource(t *testing.T) {
	const link = "{apiVersion: platform.confluent.io/v1beta1, kind: ClusterLink, metadata: {name: a}"
	for text, want := range map[string]string{
		"kind: List\nitems: [" + link + ", spec: {}}]\n":                           "a",
		"kind: HelmRelease\nspec: {values: {extra: [" + link + ", spec: {}}]}}\n":  "a",
		"kind: Event\ninvolvedObject: " + link + "}\n":                             "",
		"kind: Kustomization\npatches: [{target: {kind: ClusterLink, name: a}}]\n": "",
	} {
		if items := ReadFile("f.yaml", []byte(text), CFK).Links(); len(items) != 1 || items[0].Name != want {
			t.Errorf("%s: %d items, %q", text, len(items), items[0].Name)
		}
	}
}

// A Secret in the same file has the login and the certificates of the link.
func TestSecretBesideLink(t *testing.T) {
	const jaas = contract.PlainModule + ` required username="ann" password="x=1";`
	for _, tt := range []struct{ name, content, member, want string }{
		{"user and password", "stringData:\n  plain.txt: |\n    username=ann\n    password=x=1\n", "jaasConfig", jaas},
		{"user and password in base64", "data: {plain.txt: dXNlcm5hbWU9YW5uCnBhc3N3b3JkPXg9MQ==}\n", "jaasConfig", jaas},
		{"property", "stringData:\n  plain-jaas.conf: |\n    sasl.jaas.config=m required \\\n      a=b;\n", "jaasConfigPassThrough", "m required a=b;"},
		{"another file", "stringData: {token: x}\n", "jaasConfig", "${secret:s:jaas}"},
		{"no base64", "data: {plain.txt: \"%\"}\n", "jaasConfig", "${secret:s:jaas}"},
	} {
		link := "---\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n  sourceKafkaCluster:\n    bootstrapEndpoint: w:1\n    clusterID: w\n    authentication: {type: plain, " +
			tt.member + ": {secretRef: s}}\n    tls: {enabled: true, secretRef: other}\n  destinationKafkaCluster: {}\n"
		item := ReadFile("f.yaml", []byte(link+"---\nkind: Secret\nmetadata: {name: s}\n"+tt.content), CFK).Links()[0]
		got, _ := item.Request.Value("sasl.jaas.config")
		tls, _ := item.Request.Value("ssl.truststore.certificates")
		if got != tt.want || tls != "${secret:other:cacerts.pem}" {
			t.Errorf("%s: %q, %q", tt.name, got, tls)
		}
		text, lost, err := Write(&item, CFK)
		if again := ReadFile("f.yaml", text, CFK).Links()[0]; err != nil || len(lost) > 0 || !slices.Equal(says(&again), says(&item)) {
			t.Errorf("%s: written as\n%s%v, %v", tt.name, text, lost, err)
		}
	}
}

// A cluster with ZooKeeper stores the secrets of a link only with a password encoder.
func TestPasswordEncoder(t *testing.T) {
	const login = "\n    authentication: {type: plain, jaasConfig: {secretRef: s}}"
	for _, tt := range []struct {
		kafka, login string
		found        bool
	}{
		{"{replicas: 3}", login, true},
		{"{replicas: 3}", "", false},
		{"{replicas: 3}\n---\napiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec: {kafka: {}}", "", false},
		{"{passwordEncoder: {secretRef: e}}", login, false},
		{"{dependencies: {kRaftController: {clusterRef: {name: k}}}}", login, false},
		{"{configOverrides: {server: [password.encoder.secret=x]}}", login, false},
	} {
		data := "kind: Kafka\napiVersion: platform.confluent.io/v1beta1\nspec: " + tt.kafka + "\n---\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n" +
			"  destinationKafkaCluster: {kafkaRestClassRef: {name: r}}\n  sourceKafkaCluster:\n    bootstrapEndpoint: w:1\n    clusterID: w" + tt.login + "\n"
		kafka, item, _ := strings.Cut(data, "---\napiVersion: platform")
		folder := fstest.MapFS{"kafka.yaml": {Data: []byte(kafka)}}
		for where, findings := range map[string][]link.Finding{
			"same file":    ReadFile("f.yaml", []byte(data), CFK).Links()[0].Findings,
			"another file": ReadFileIn(folder, "f.yaml", []byte("apiVersion: platform"+item), CFK).Items[0].Findings,
		} {
			if found := len(findings) == 1 && strings.Contains(findings[0].Detail, "passwordEncoder"); found != tt.found {
				t.Errorf("%s%s, %s: %v", tt.kafka, tt.login, where, findings)
			}
		}
	}
}

// A cluster keeps the secrets of the links in its namespace, and resources without one can be in any.
func TestPasswordEncoderNamespaces(t *testing.T) {
	resource := func(kind, namespace string) string {
		return "---\napiVersion: platform.confluent.io/v1beta1\nkind: " + kind + "\nmetadata: {name: a, namespace: " + namespace + "}\n" +
			"spec: {sourceKafkaCluster: {authentication: {type: plain, jaasConfig: {secretRef: s}}}}\n"
	}
	for _, tt := range []struct {
		kafka string
		links []string
		want  int // the link with the finding, -1 for none
	}{
		{"b", []string{"a", "b", "b"}, 1},
		{"c", []string{"a", "b"}, -1},
		{"c", []string{"a", `""`}, 1},
		{`""`, []string{"a", `""`}, 0},
	} {
		data := resource("Kafka", tt.kafka)
		for _, namespace := range tt.links {
			data += resource("ClusterLink", namespace)
		}
		got := slices.IndexFunc(ReadFile("f.yaml", []byte(data), CFK).Links(), func(i Item) bool {
			return slices.ContainsFunc(i.Findings, func(f link.Finding) bool { return strings.Contains(f.Detail, "passwordEncoder") })
		})
		if got != tt.want {
			t.Errorf("cluster in %s, links in %s: finding at link %d, want %d", tt.kafka, tt.links, got, tt.want)
		}
	}
}

// Each case is one change that the resource's schema rejects (CRD33), or a similar one that it accepts.
func TestLimitsOfResource(t *testing.T) {
	const (
		resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: a}\nspec:\n" +
			"  destinationKafkaCluster: {}\n  sourceKafkaCluster:\n    bootstrapEndpoint: a:1\n"
		login = "    authentication: {type: plain, jaasConfig: {secretRef: %s}}"
		tls   = "    tls: {enabled: true, secretRef: %s}"
		acl   = "  aclFilters: [{resourceFilter: {patternType: any, resourceType: %s}, accessFilter: {operation: READ, permissionType: allow}}]"
		group = "  consumerGroupFilters: [{name: a, filterType: INCLUDE, patternType: %s}]"
	)
	for _, test := range []struct {
		name, line, value string
		want              link.Code
	}{
		{"longest name of a login", login, strings.Repeat("a", 30), ""},
		{"longer name of a login", login, strings.Repeat("a", 31), "wrong-type"},
		{"longest name of certificates", tls, strings.Repeat("a", 63), ""},
		{"longer name of certificates", tls, strings.Repeat("a", 64), "wrong-type"},
		{"dot in a Secret's name", tls, "a.b", "wrong-type"},
		{"placeholder for a Secret", tls, "$SECRET_NAME", ""},
		{"empty id", "    clusterID: %s", `""`, "wrong-type"},
		{"empty prefix", "  mirrorTopicOptions: {prefix: %s}", `""`, "wrong-type"},
		{"resource type in capitals", acl, "TOPIC", "wrong-type"},
		{"correct spelling that the schema lacks", acl, "transactionalId", "wrong-type"},
		{"spelling of the schema", acl, "transcationId", ""},
		{"pattern type in small letters", group, "literal", "wrong-type"},
		{"types of topics", group, "LITERAL, topicTypes: [LOCAL_MIRROR]", "unknown-field"},
	} {
		t.Run(test.name, func(t *testing.T) {
			found := ReadFile("f", []byte(resource+strings.Replace(test.line, "%s", test.value, 1)), CFK).Links()[0].Findings
			if len(found) > 1 || append(found, link.Finding{})[0].Code != test.want {
				t.Errorf("findings %v, want %q", found, test.want)
			}
		})
	}
}
