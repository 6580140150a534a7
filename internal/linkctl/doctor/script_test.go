package doctor_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

func newLink(name, configs string) string {
	return `{"link_name":"` + name + `","request":{"source_cluster_id":"lkc-a","configs":[` + configs + `]}}`
}

func TestScriptOfDefinitions(t *testing.T) {
	const (
		old      = `[{"link_name":"old","state":"ACTIVE"}][{"config_name":"bootstrap.servers","config_value":"a.example.com:9092"}]`
		platform = "Link name: 'old', link ID: 'i', remote cluster ID: 'there', remote cluster available: 'true'\n"
		resource = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: old\nspec:\n  mirrorTopics:\n  - name: ledger\n"
	)
	login := func(password string) string { return `{"name":"sasl.jaas.config","value":"` + password + `"}` }
	for _, c := range []struct {
		name, listing, wanted string
		want                  []string
		never                 string
	}{
		{"two logins", old, newLink("a-1", login("plum")) + newLink("a.1", login("pear")), []string{"${SASL_JAAS_CONFIG_A_1:?}", "${SASL_JAAS_CONFIG_A_1_2:?}"}, "{SASL_JAAS_CONFIG:"},
		{"one login for two links", old, newLink("a", login("plum")) + newLink("b", login("plum")), []string{"${SASL_JAAS_CONFIG_B:=${SASL_JAAS_CONFIG:-}}"}, "plum"},
		{"two equal placeholders", old, newLink("a", login("<login>")) + newLink("b", login("<login>")), []string{"${SASL_JAAS_CONFIG_B:?}"}, "{SASL_JAAS_CONFIG:"},
		{"a key named like a variable of the shell", old, newLink("a", `{"name":"path","value":"x"}`), []string{"${CONFIG_PATH:?}"}, "${PATH"},
		{"a new address needs the login", old, newLink("old", `{"name":"bootstrap.servers","value":"b.example.com:9092"},`+login("plum")), []string{"b.example.com", "${SASL_JAAS_CONFIG:?}"}, "plum"},
		{"an invalid value of a new link", old, newLink("a", `{"name":"acl.sync.ms","value":"soon"}`), nil, "link create"},
		{"a value that the command would change", old, newLink("a", `{"name":"client.id","value":"a\\tb"}`), nil, "link create"},
		{"the same for Kafka's tools", platform, newLink("a", `{"name":"client.id","value":"a\\tü"}`), []string{`'client.id=a\\t\u00fc'`}, "confluent"},
		{"the flag of the mode", old, newLink("a", `{"name":"link.mode","value":"BIDIRECTIONAL"}`), []string{"--remote-cluster lkc-a"}, "--source-cluster"},
		{"an id from a variable", old, strings.Replace(newLink("a", ""), "lkc-a", "${var.id}", 1), []string{`--source-cluster="${REMOTE_CLUSTER:?}"`}, "var.id"},
		{"settings of a mirror topic", old, resource + "    replicationFactor: 5\n    configs: {segment.ms: \"600000\"}\n", []string{"--replication-factor 5 --config segment.ms=600000"}, "\nkafka-mirrors"},
		{"the same in a script", platform, "confluent kafka mirror create ledger --link old --replication-factor 5 --config segment.ms=600000", []string{"--replication-factor 5 --config-file", "segment.ms=600000"}, "confluent"},
		{"a topic gets the prefix of its link", old + `[{"link_name":"old","mirror_topic_name":"w.a","source_topic_name":"a","mirror_status":"ACTIVE"}]`, mirrors("ledger", ""), []string{"create w.ledger --source-topic ledger"}, "create ledger"},
		{"a replication factor from a variable", old, "confluent kafka mirror create ledger --link old --replication-factor $N", nil, "mirror create"},
	} {
		t.Run(c.name, func(t *testing.T) {
			steps, findings := doctor.Plan(listed(t, c.listing), []*reader.File{reader.ReadFile("wanted", []byte(c.wanted), "")}, "", nil)
			script := doctor.ScriptWithFindings(steps, nil)
			lacks := slices.ContainsFunc(c.want, func(text string) bool { return !strings.Contains(script, text) })
			if lacks || strings.Contains(script, c.never) || c.want == nil && !strings.HasPrefix(brief(nil, findings), "wanted-") {
				t.Errorf("want %q, never %q:\n%s%v", c.want, c.never, script, findings)
			}
		})
	}
}

func TestFailoversComeFirst(t *testing.T) {
	l := listed(t, `[{"link_name":"a","mirror_topic_name":"calm","mirror_status":"ACTIVE"},
		{"link_name":"b","mirror_topic_name":"one","mirror_status":"SOURCE_UNAVAILABLE"},{"link_name":"c","mirror_topic_name":"two","mirror_status":"LINK_FAILED"}]`)
	steps, _ := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"b", "c"}})
	got := regexp.MustCompile(`(?m)^(?:confluent kafka mirror \w+ \w+|wait_for )`).FindAllString(doctor.ScriptWithFindings(steps, nil), -1)
	want := []string{"confluent kafka mirror failover one", "confluent kafka mirror failover two", "wait_for ", "wait_for ", "confluent kafka mirror promote calm", "wait_for "}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestQuotedSecretsAreHidden(t *testing.T) {
	for name, message := range map[string]string{
		"a login module":     `Invalid config: PlainLoginModule required username="u" password="plum tree"; is wrong`,
		"escaped quotes":     `the body {"value":"x password=\"plum\";"} is wrong`,
		"a member":           `the body {"client_secret": "plum"} is wrong`,
		"a query":            "https://idp.example.com/token?sig=plum&plum is wrong",
		"a login":            "https://u:plum@idp.example.com/token is wrong",
		"a header":           "Authorization: Bearer eyJplum0123456789 is wrong",
		"a flag":             "the command --source-api-secret plum is wrong",
		"a value":            "Invalid value plum tree for configuration sasl.jaas.config: it is wrong",
		"a word of JAAS":     "Value not specified for key 'plum' in JAAS config, which is wrong",
		"a private key":      "-----BEGIN PRIVATE KEY-----\nplum\n-----END PRIVATE KEY----- is wrong",
		"a passphrase":       "passphrase=plum is wrong",
		"a secret key":       "aws_secret_access_key=plum or secretKey=plum is wrong",
		"an assertion":       "client_assertion=plum is wrong",
		"a colon":            "api_secret: plum or clientSecret: plum or access_token: plum is wrong",
		"only quotes":        `the password "plum" or the secret 'plum' is wrong`,
		"a semicolon":        "password=a;plum is wrong",
		"an escaped quote":   `password='it\'s plum' is wrong`,
		"a broker's user":    `user_admin="plum" is wrong`,
		"small letters":      "authorization: bearer plum is wrong",
		"a quote in a query": "https://idp.example.com/token?s=a'plum is wrong",
		"Base64 as a query":  "https://idp.example.com/token?plumAA== is wrong",
		"a path's parameter": "https://idp.example.com/token;sig=plum is wrong",
		"a store's value":    "ssl.keystore.password=plum is wrong",
	} {
		t.Run(name, func(t *testing.T) {
			l := listed(t, fmt.Sprintf(`{"error_code":400,"message":%[1]q}
				[{"link_name":"dr","state":"ACTIVE","error":"UNKNOWN","error_message":%[1]q}]
				[{"task_name":"AclSync","state":"IN_ERROR","errors":[{"error_code":"UNKNOWN","error_message":%[1]q}]}]
				[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"STOPPED"}]
				[{"mirror_topic_name":"orders","partition":-1,"error_code":"400","error_message":%[1]q}]`, message))
			_, ofPlan := doctor.Plan(l, nil, fsm.GoalMirror, nil)
			if text := fmt.Sprint(doctor.Examine(l), ofPlan); strings.Contains(text, "plum") || strings.Count(text, "is wrong") != 5 {
				t.Error(text)
			}
		})
	}
}

func TestKnownRejections(t *testing.T) {
	for document, want := range map[string]string{
		`{"error_code":401,"message":"Not authorized: the authenticated user didn't have the right access to the resource: Cluster authorization failed."}`: "request-not-authorized",
		"Error: REST request failed: Cluster authorization failed.\n":                                                                                       "request-not-authorized",
		`{"error_code":400,"message":"A cluster link already exists with the provided link name"}`:                                                          "request-for-existing-link",
		"Error: Cluster link 'dr' already exists.\n":                                                                                                        "request-for-existing-link",
	} {
		if got := doctor.Examine(listed(t, document)); len(got) != 1 || string(got[0].Code) != want || got[0].Cure == "" {
			t.Errorf("%s: %+v, want %s with a hint", document, got, want)
		}
	}
}
