package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// TestConvertThere goes from JSON to each format and back: what is said of
// losses must be all that is lost.
func TestConvertThere(t *testing.T) {
	files, err := filepath.Glob("demo/bodies/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range append(files, "testdata/pair/east.json", "testdata/pair/waiting.json", "testdata/check/clean.json") {
		code, original, _ := call("convert", "--to", "json", "--name", "orders", file)
		if code != exitOK {
			t.Fatalf("%s: exit %d", file, code)
		}
		for _, format := range reader.Formats() {
			code, text, told := call("convert", "--to", string(format), "--name", "orders", file)
			if code != exitOK || text == "" {
				t.Errorf("%s to %s: exit %d", file, format, code)
				continue
			}
			code, back, _ := callWith(text, "convert", "--to", "json", "--input", string(format), "-")
			if code != exitOK {
				t.Errorf("%s to %s and back: exit %d", file, format, code)
			}
			if same := settings(t, back) == settings(t, original); same == (told != "") {
				t.Errorf("%s to %s: the same %v, told %q\n%s", file, format, same, told, text)
			}
		}
	}
}

// settings is a JSON definition with its configs by name.
func settings(t *testing.T, text string) string {
	t.Helper()
	var d struct {
		LinkName string `json:"link_name"`
		Request  map[string]any
	}
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if d.Request == nil { // no name, so no envelope
		if err := json.Unmarshal([]byte(text), &d.Request); err != nil {
			t.Fatal(err)
		}
	}
	named := map[string]any{"": d.LinkName, "link.mode": "DESTINATION", "connection.mode": "OUTBOUND"}
	configs, _ := d.Request["configs"].([]any)
	for _, c := range configs {
		entry := c.(map[string]any)
		named[entry["name"].(string)] = entry["value"]
	}
	d.Request["configs"] = named
	out, err := json.Marshal(d.Request)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// TestConvertKeepsSecretsOffStderr holds that what is told names no secret,
// not even one that was glued to a key.
func TestConvertKeepsSecretsOffStderr(t *testing.T) {
	const secret = "Hunter2hunter3"
	body := `{"configs":[{"name":"bootstrap.servers","value":"a:1"},{"name":"sasl.jaas.config=x password=\"` + secret + `\";","value":""},
		{"name":"ssl.key.password","value":"` + secret + `"},{"name":"sasl.jaas.config","value":null}]}`
	for _, format := range reader.Formats() {
		_, stdout, stderr := callWith(body, "convert", "--to", string(format), "--name", "orders", "-")
		if part, ok := leaked(stderr, secret); ok {
			t.Errorf("%s: told %q of it: %s", format, part, stderr)
		}
		if !strings.Contains(stdout, secret) && format != reader.Terraform { // whose provider accepts none of these configs
			t.Errorf("%s: the secret is missing from what was written", format)
		}
	}
}

func TestKeysFormats(t *testing.T) {
	if _, stdout, _ := call("keys", "--format", "markdown"); stdout != linkconfig.Reference() {
		t.Error("markdown differs from linkconfig.Reference")
	}
	if _, stdout, _ := call("keys", "--format", "schema"); strings.TrimSpace(stdout) != strings.TrimSpace(string(link.CreateRequestSchema())) {
		t.Error("the schema differs from link.CreateRequestSchema")
	}
	_, stdout, _ := call("keys", "--format", "json")
	var list []map[string]any
	if err := json.Unmarshal([]byte(stdout), &list); err != nil {
		t.Fatal(err)
	}
	keys := link.Keys()
	if len(list) != len(keys) {
		t.Fatalf("%d keys, want %d", len(list), len(keys))
	}
	for i, k := range keys {
		j := list[i]
		fallback, has := j["default"].(string)
		minimum, bounded := j["min"].(float64)
		if j["name"] != k.Name || j["type"] != string(k.Type) || j["sensitive"] != k.Sensitive || has != k.HasDefault || has && fallback != k.Default ||
			bounded != k.Bounds.HasMin || bounded && minimum != k.Bounds.Min || j["doc"] != k.Doc || j["source"] != string(k.Source) {
			t.Errorf("%s: %v", k.Name, j)
		}
	}
}

// TestGraphFiles holds what graph prints for a directory of mixed files.
func TestGraphFiles(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"deploy.yaml": "apiVersion: apps/v1\nkind: Deployment\n",
		"vars.tf":     "variable \"a\" {}\n",
		"link.tf":     "resource \"confluent_cluster_link\" \"a\" {\n  link_name = \"a\"\n  source_kafka_cluster {\n    id = \"lkc-a\"\n    bootstrap_endpoint = \"a.example.com:9092\"\n  }\n}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	code, stdout, stderr := call("graph", "--local-cluster", "lkc-b", dir)
	if code != exitOK || !strings.Contains(stdout, "a: lkc-a → lkc-b, destination-initiated\n1 definition, 1 link") {
		t.Errorf("exit %d: %s%s", code, stdout, stderr)
	}
	if err := os.Remove(filepath.Join(dir, "link.tf")); err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := call("graph", dir); code != exitUsage || !strings.Contains(stderr, "no file in the directory defines a link") {
		t.Errorf("a directory without links: exit %d: %s", code, stderr)
	}
}

// TestConvertWithoutName says what can't be applied as it is written.
func TestConvertWithoutName(t *testing.T) {
	const body, said = `{"source_cluster_id":"lkc-a","configs":[]}`, "the link has no name, so the output can't be applied; add --name NAME"
	for _, test := range []struct {
		args string
		code int
		said bool
	}{
		{"--to cli", exitOK, true},
		{"--to terraform", exitOK, false},
		{"--to cfk", exitOK, false},
		{"--to cfk --strict", exitInvalid, false},
		{"--to json", exitOK, false},
		{"--to properties", exitOK, false},
		{"--to cli --name a", exitOK, false},
		{"--to cfk --name a", exitOK, false},
		{"--to cli --strict", exitInvalid, true},
	} {
		code, _, stderr := callWith(body, append(strings.Fields("convert "+test.args), "-")...)
		if code != test.code || strings.Contains(stderr, said) != test.said {
			t.Errorf("convert %s: %d\n%s", test.args, code, stderr)
		}
	}
}

// TestConvertMirrorTopics holds that mirror topics which a file creates beside its link are written, or
// named as lost.
func TestConvertMirrorTopics(t *testing.T) {
	const script = "confluent kafka link create west --source-cluster lkc-a --source-bootstrap-server a.example.com:9092 --config cluster.link.prefix=w.\n" +
		"confluent kafka mirror create w.orders --source-topic orders --link west --config retention.ms=1\nconfluent kafka mirror create users --link east\n"
	file := filepath.Join(tree(t, "link.sh", script), "link.sh")
	_, stdout, stderr := call("convert", "--to", "cfk", file)
	if !strings.Contains(stdout, "- name: w.orders\n    sourceTopicName: orders\n") || strings.Contains(stdout, "users") || !strings.Contains(stderr, "link.sh:2:1: replication factor and configs of the mirror topic w.orders are not written") {
		t.Errorf("%s%s", stdout, stderr)
	}
	if code, _, stderr := call("convert", "--strict", "--to", "json", file); code != exitInvalid || !strings.Contains(stderr, "the mirror topics are omitted") {
		t.Errorf("exit %d, %s", code, stderr)
	}
}

// TestConvertStrict holds that each kind of note fails --strict, and that a remark does not.
func TestConvertStrict(t *testing.T) {
	const (
		flow  = "clusters=a,b\na.bootstrap.servers=a:1\na->b.enabled=true\ntopics=orders\nsync.topic.acls.enabled=false\n"
		plain = "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
		east  = "confluent kafka link create dr --cluster lkc-east --config link.mode=BIDIRECTIONAL\n"
		west  = "confluent kafka link create dr --cluster lkc-west --config link.mode=BIDIRECTIONAL\n"
	)
	for _, test := range []struct {
		name, args, input string
		code              int
		said              string
	}{
		{"exact flow", "--from mirrormaker --to json", flow, exitOK, "remark: the topics that MirrorMaker has written"},
		{"setting of MirrorMaker", "--from mirrormaker --to json", flow + "tasks.max=3", exitInvalid, "tasks.max"},
		{"placeholder in properties", "--input properties --name a --to cli", "link.mode=DESTINATION\nssl.key.password=${KEY}", exitInvalid, "written as text"},
		{"variable as an id", "--name a --to cli", `{"source_cluster_id": "$ID", "configs": []}`, exitInvalid, "source_cluster_id looks like it has a variable"},
		{"variable in an address", "--input properties --name a --to terraform", "bootstrap.servers=a:1,$host:9092", exitInvalid, "bootstrap.servers: the value looks like"},
		{"variable in a login", "--input properties --name a --to cli", plain + `username="u" password="$SECRET";`, exitInvalid, "written as text"},
		{"variable in a manifest", "--input cfk --to cli", "kind: ClusterLink\nmetadata: {name: a}\nspec: {configs: {acl.sync.ms: $PERIOD}}", exitInvalid, "written as text"},
		{"variable for a cluster mirror", "--input properties --name a --to mirror", "bootstrap.servers=$SOURCE", exitInvalid, "written as text"},
		{"dollar signs that are text", "--input properties --name a --to cli", plain + `username="$ConnectionString" password="x!$Kq9z";` + "\nsasl.login.class=a.Outer$Inner", exitOK, ""},
		{"default mode in a script", "--name a --to cli", `{"source_cluster_id": "lkc-a", "configs": [{"name": "bootstrap.servers", "value": "a:1"}]}`, exitOK, ""},
		{"default modes, name and login in Terraform", "--to terraform", `{"source_cluster_id": "lkc-a", "configs": [{"name": "bootstrap.servers", "value": "a:1"},
			{"name": "security.protocol", "value": "SASL_SSL"}, {"name": "sasl.mechanism", "value": "PLAIN"}, {"name": "sasl.jaas.config",
			"value": "org.apache.kafka.common.security.plain.PlainLoginModule  required username=\"k\" password=\"s\";"}]}`, exitOK, ""},
		{"escapes for Java", "--to properties", `{"configs": [{"name": "ssl.truststore.location", "value": "C:\\t.jks"}]}`, exitOK, "remark: the output has escapes"},
		{"one of several flows", "--from mirrormaker --to cli --item 1", flow + "b.bootstrap.servers=b:1\nb->a.enabled=true", exitOK, ""},
		{"the only flow", "--from mirrormaker --to cli", flow, exitInvalid, "goes to the active cluster"},
		{"later change", "--input cli --to cli", east + "confluent kafka link configuration update dr --config acl.sync.ms=9000", exitInvalid, "-:2:1: the operation"},
		{"command that only reads", "--input cli --to cli", east + "confluent kafka mirror list --link dr", exitOK, ""},
		{"mirror topic of either half", "--input cli --to cfk", east + west + "confluent kafka mirror create orders --link dr", exitInvalid, "the mirror topic orders is not written"},
		{"mirror topic of the other half", "--input cli --to cli --item 0", east + west + "confluent kafka mirror create orders --link dr --cluster lkc-west", exitOK, ""},
		{"mirror topic of this half", "--input cli --to cli --item 1", east + west + "confluent kafka mirror create orders --link dr --cluster lkc-west", exitInvalid, "the mirror topics are omitted"},
	} {
		t.Run(test.name, func(t *testing.T) {
			code, _, stderr := callWith(test.input, strings.Fields("convert --strict "+test.args+" -")...)
			if code != test.code || !strings.Contains(stderr, test.said) {
				t.Errorf("exit %d, want %d and %q in\n%s", code, test.code, test.said, stderr)
			}
		})
	}
}

func TestConvertKeepsClustersApart(t *testing.T) {
	const (
		flows  = "clusters=a,b,c\na.bootstrap.servers=a:1\na->b.enabled=true\na->c.enabled=true\n"
		halves = `[{"link_name": "dr", "request": {"configs": [{"name": "connection.mode", "value": "INBOUND"}]}},
			{"link_name": "dr", "request": {"configs": [{"name": "link.mode", "value": "SOURCE"}]}}]`
		one, two        = "confluent kafka link create one\n", "confluent kafka link create two\n"
		onC, onArgument = "confluent kafka link create dr --cluster $C\n", "confluent kafka link create dr --cluster $1\n"
		forEach         = "resource \"confluent_cluster_link\" %q {\nfor_each = var.ids\ndestination_kafka_cluster { id = each.key }\n}\n"
		requests        = `[{"link_name": "a", "request": {}}, {"link_name": "b", "request": {}}]`
		optional        = "LINK_A_DESTINATION_CLUSTER:- LINK_B_DESTINATION_CLUSTER:-"
		onServer        = "kafka-cluster-links --create --config bootstrap.servers=a:1 --link "
	)
	resource := func(name, class string) string {
		return "---\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata: {name: " + name + ", namespace: ns}\nspec:\n" +
			"  destinationKafkaCluster: {kafkaRestClassRef: {name: " + class + "}}\n  sourceKafkaCluster: {clusterID: lkc-x, bootstrapEndpoint: 'x:1'}\n"
	}
	cluster := regexp.MustCompile(`(?:--cluster|--bootstrap-server) "?\$?\{?([\w-]+(?::-)?)`) // with :- it is optional
	for name, tc := range map[string]struct{ args, input, want string }{
		"flows to two targets":        {"--from mirrormaker --to cli", flows, "LINK_A_TO_B_DESTINATION_CLUSTER LINK_A_TO_C_DESTINATION_CLUSTER"},
		"halves of one link":          {"--to cli", halves, "LINK_DR_DESTINATION_CLUSTER LINK_DR_SOURCE_CLUSTER"},
		"one link":                    {"--input cli --to cli", one, ""},
		"both on the active one":      {"--input cli --to cli", one + two, ""},
		"another one is selected":     {"--input cli --to cli", one + "confluent kafka cluster use lkc-b\n" + two, "LINK_ONE_DESTINATION_CLUSTER lkc-b"},
		"one of two flows":            {"--from mirrormaker --to cli --item 0", flows, "LINK_A_TO_B_DESTINATION_CLUSTER"},
		"one of two on the active":    {"--input cli --to cli --item 1", one + two, ""},
		"a selected id":               {"--input cli --to cli", "confluent kafka cluster use lkc-b\n" + one + two, "lkc-b lkc-b"},
		"a selected variable":         {"--input cli --to cli", "confluent kafka cluster use $B\n" + one, "LINK_ONE_DESTINATION_CLUSTER"},
		"selected in a branch":        {"--input cli --to cli", "if true; then confluent kafka cluster use lkc-b; fi\n" + one, "LINK_ONE_DESTINATION_CLUSTER"},
		"a variable with one value":   {"--input cli --to cli", "C=$(a)\n" + onC + onC, "C C"},
		"a variable with two values":  {"--input cli --to cli", "C=$(a)\n" + onC + "C=$(b)\n" + onC, "LINK_C LINK_C_2"},
		"arguments of two functions":  {"--input cli --to cli", "a() { " + onArgument + "}\nb() { " + onArgument + "}", "LINK_1 LINK_1_2"},
		"an argument of the script":   {"--input cli --to cli", onArgument + onArgument, "1 1"},
		"two resources with for_each": {"--input terraform --to cli", fmt.Sprintf(forEach+forEach, "a", "b"), "LINK_EACH_KEY LINK_EACH_KEY_2"},
		"one id is known":             {"--input cli --to cli", one + "confluent kafka link create two --cluster lkc-b", "LINK_ONE_DESTINATION_CLUSTER lkc-b"},
		"one address for both":        {"--input cli --to cli", onServer + "one --bootstrap-server b:1\n" + onServer + "two --bootstrap-server b:1", "LINK_ONE_DESTINATION_CLUSTER:- LINK_ONE_DESTINATION_CLUSTER:-"},
		"requests without clusters":   {"--to cli", requests, optional},
		"one of these requests":       {"--to cli --item 1", requests, "LINK_B_DESTINATION_CLUSTER:-"},
		"resources with one class":    {"--input cfk --to cli", resource("a", "west") + resource("b", "west"), optional},
		"resources with two classes":  {"--input cfk --to cli", resource("a", "west") + resource("b", "east"), "LINK_A_DESTINATION_CLUSTER LINK_B_DESTINATION_CLUSTER"},
		"flows to one target":         {"--from mirrormaker --to cli", "clusters=a,b,c\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->c.enabled=true\nb->c.enabled=true\n", "LINK_A_TO_C_DESTINATION_CLUSTER:- LINK_B_TO_C_DESTINATION_CLUSTER:-"},
		"cluster mirrors":             {"--input cli --to mirror", one + two, "DESTINATION DESTINATION_2"},
		"the second cluster mirror":   {"--input cli --to mirror --item 1", one + two, "DESTINATION"},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errs := callWith(tc.input, strings.Fields("convert "+tc.args+" -")...)
			var got []string
			for _, m := range cluster.FindAllStringSubmatch(out, -1) {
				got = append(got, m[1])
				name, isOptional := strings.CutSuffix(m[1], ":-")
				if strings.HasPrefix(name, "LINK_") && isOptional == strings.Contains(out, `: "${`+name+`:?}"`) {
					t.Errorf("the script requires %s: %v", name, isOptional)
				}
			}
			if code != exitOK || strings.Join(got, " ") != tc.want {
				t.Errorf("exit %d, clusters %q, want %q:\n%s%s", code, got, tc.want, out, errs)
			}
		})
	}
}

// The Terraform module has a variable for the cluster.
func TestConvertedLinkHasNoDrift(t *testing.T) {
	const request = `{"source_cluster_id": "east", "configs": [{"name": "bootstrap.servers", "value": "east.example.com:9092"}]}`
	_, module, _ := callWith(request, "convert", "--to", "terraform", "--name", "dr", "-")
	file := filepath.Join(t.TempDir(), "main.tf")
	if err := os.WriteFile(file, []byte(module), 0o600); err != nil {
		t.Fatal(err)
	}

	for command, want := range map[string]int{"doctor --wanted": exitOK, "plan --to": exitInvalid} {
		code, out, errs := callWith(`[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, append(strings.Fields(command), file, "--cluster", "west", "-")...)
		if code != want || !strings.Contains(out+errs, "[wanted-cluster-unclear]") {
			t.Errorf("%s: exit %d, want %d:\n%s%s", command, code, want, out, errs)
		}
	}
}

func TestConvertWritesNothingIfACommandMayEditTheConfigFile(t *testing.T) {
	const create = "confluent kafka link create dr --cluster lkc-west --source-cluster lkc-east --config link.config\n"
	for command, mayEdit := range map[string]bool{
		`Add-Content link.config "security.protocol=SSL"`:        true,
		`"security.protocol=SSL" | Out-File -Append link.config`: true,
		"perl -pi -e s/9092/9093/ link.config":                   true,
		"sed -i s/9092/9093/ link.config":                        true,
		"sed -Ei s/9092/9093/ link.config":                       true,
		"sed -e s/9092/9093/ --in-place=.bak link.config":        true,
		"sed -I '' s/9092/9093/ link.config":                     true,
		"./tls-lines.sh | tee -a link.config build.log":          true,
		"sed -n 's/ -i /x/p' link.config":                        false,
		"gawk -i inplace '{ print }' link.config":                true,
		"awk -i inplace '{ print }' link.config":                 true,
		"yq -i -p props -o props '.a = 1' link.config":           true,
		"python3 add_tls.py --file=link.config":                  true,
		"./add-tls.sh ./link.config":                             true,
		"test -f link.config\ncat link.config":                   false,
		"chmod 600 link.config\nlinkctl check link.config":       false,
		"Test-Path link.config\nGet-Content link.config":         false,
		"awk '{ print }' link.config\nsha256sum link.config":     false,
		"./add-tls.sh other.config":                              false,
	} {
		script := command + "\n" + create
		for file, text := range map[string]string{
			"create.sh":  script,
			"written.sh": "echo bootstrap.servers=east.example.com:9092 > link.config\n" + script,
			"guide.md":   "```sh\n" + script + "```\n",
		} {
			repository(t, fileTexts{"link.config": "bootstrap.servers=east.example.com:9092\n", file: text})
			code, out, notes := call("convert", "--to", "json", file)
			if code != invalidIf(mayEdit) || (out == "") != mayEdit || strings.Contains(notes, "not written") != mayEdit {
				t.Errorf("%s in %s: exit code %d, want %d\n%s%s", command, file, code, invalidIf(mayEdit), out, notes)
			}
		}
	}
}

func TestConvertDropsNoDryRun(t *testing.T) {
	const body = `{"source_cluster_id":"lkc-east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}`
	repository(t, fileTexts{
		"confluent.sh": "confluent kafka link create dr --source-cluster lkc-east --source-bootstrap-server east.example.com:9092 --dry-run",
		"kafka.sh":     "kafka-cluster-links --bootstrap-server west:9092 --create --link dr --config bootstrap.servers=east:9092 --validate-only",
		"curl.sh":      "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_only=true' -d '" + body + "'",
		// Each has the flag of the other tool.
		"confluent-slip.sh": "confluent kafka link create dr --source-cluster lkc-east --source-bootstrap-server east.example.com:9092 --validate-only",
		"kafka-slip.sh":     "kafka-cluster-links --bootstrap-server west:9092 --create --link dr --config bootstrap.servers=east:9092 --dry-run",
		"request.json":      `{"link_name":"dr","query":{"validate_only":true},"request":` + body + `}`,
	})
	for _, file := range []string{"confluent.sh", "kafka.sh", "curl.sh", "confluent-slip.sh", "kafka-slip.sh", "request.json"} {
		for to, kept := range map[string]string{"cli": "--dry-run", "json": "validate_only", "terraform": "", "cfk": "", "properties": "", "mirror": ""} {
			code, out, notes := call("convert", "--to", to, file)
			if code != invalidIf(kept == "") || !strings.Contains(out, kept) || kept == "" && (out != "" || !strings.Contains(notes, "it is a dry run")) {
				t.Errorf("%s to %s: exit code %d\n%s%s", file, to, code, out, notes)
			}
		}
	}
}

// The API would ignore these, but their author wants no link.
func TestConvertDropsNoMisplacedDryRun(t *testing.T) {
	const body = `"source_cluster_id":"lkc-east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"}]}`
	repository(t, fileTexts{
		"body.json":   `{"validate_only":true,` + body,
		"number.sh":   "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_only=1' -d '{" + body + "'",
		"html.sh":     "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_link=true&amp;validate_only=true' -d '{" + body + "'",
		"marks.sh":    "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_link=true?validate_only=true' -d '{" + body + "'",
		"query.sh":    "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&dry_run=true' -d '{" + body + "'",
		"nested.json": `{"options":{"dryRun":true},` + body,
		"variable.sh": "curl -H 'Content-Type: application/json' \"https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_only=$DRY\" -d '{" + body + "'",
		"bare.sh":     "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_only' -d '{" + body + "'",
		"twice.sh":    "curl -H 'Content-Type: application/json' 'https://h/kafka/v3/clusters/lkc-west/links?link_name=dr&validate_only=false&validate_only=true' -d '{" + body + "'",
	})
	for _, file := range []string{"body.json", "query.sh", "number.sh", "html.sh", "marks.sh", "nested.json", "variable.sh", "bare.sh", "twice.sh"} {
		if code, out, notes := call("convert", "--to", "cli", file); code != exitInvalid || out != "" || !strings.Contains(notes, "it is a dry run") {
			t.Errorf("%s: exit code %d\n%s%s", file, code, out, notes)
		}
	}
}
