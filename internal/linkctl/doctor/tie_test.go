package doctor_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// brief returns the actions of a plan with their clusters, and the codes of its errors and warnings.
func brief(steps []doctor.Step, findings []doctor.Finding) string {
	var got []string
	for _, s := range steps {
		if !s.Wait {
			got = append(got, strings.Join(strings.Fields(s.Cluster+" "+s.Topic+" "+s.Text), " "))
		}
	}
	for _, f := range findings {
		if f.Severity != validate.SeverityInfo && (len(got) == 0 || got[len(got)-1] != string(f.Code)) {
			got = append(got, string(f.Code))
		}
	}
	return strings.Join(got, "; ")
}

// half defines a half of link dr, whose acl.sync.ms tells it from others.
func half(local, remote string, ms int) string {
	return fmt.Sprintf(`resource "confluent_cluster_link" "l%d" {
  link_name = "dr"
  link_mode = "BIDIRECTIONAL"
  local_kafka_cluster { id = %q }
  remote_kafka_cluster {
    id = %q
    bootstrap_endpoint = "a.example.com:9092"
  }
  config = { "acl.sync.ms" = "%[1]d" }
}
`, ms, local, remote)
}

// orders defines the mirror topic orders of link dr.
func orders(cluster, status string) string {
	if cluster != "" {
		cluster = fmt.Sprintf("kafka_cluster { id = %q }", cluster)
	}
	return fmt.Sprintf(`resource "confluent_kafka_mirror_topic" "m%d" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = "dr" }
  status = %q
  %s
}
`, len(cluster), status, cluster)
}

// counted adds a count to a resource.
func counted(count, resource string) string {
	return strings.Replace(resource, "{\n", "{\n  count = "+count+"\n", 1)
}

// The listing is of west, whose link dr leads to east.
func TestClustersThatAreNoIDs(t *testing.T) {
	const (
		unclear = "wanted-cluster-unclear"
		create  = "confluent kafka mirror create prices --link dr --cluster \"$DEST\"\n"
		address = "kafka-mirrors --bootstrap-server a.example.com:9092 --create --mirror-topic prices --link dr\n"
	)
	dataSource := func(id string) string {
		return `data "confluent_kafka_cluster" "c" { id = ` + id + " }\n" + orders("${data.confluent_kafka_cluster.c.id}", "PROMOTED")
	}
	for _, c := range []struct {
		name, definition string
		ids              map[string]string
		want, hint       string
	}{
		{"a variable", orders("${var.a}", "PROMOTED"), nil, unclear, "--resolve var.a=west"},
		{"a reversible step", orders("${var.a}", "PAUSED"), nil, unclear, "--resolve var.a=west"},
		{"a config", half("${var.a}", "east", 2000), nil, unclear, "--resolve var.a=west"},
		{"the listed id", orders("${var.a}", "PROMOTED"), map[string]string{"var.a": "west"}, "west orders promote", ""},
		{"the listed id, with braces", orders("${var.a}", "PROMOTED"), map[string]string{"${var.a}": "west"}, "west orders promote", ""},
		{"another id", orders("${var.a}", "PROMOTED"), map[string]string{"var.a": "north"}, "", ""},
		{"the id of another variable", orders("${var.a}", "PROMOTED"), map[string]string{"var.b": "west"}, unclear, ""},
		{"an id is not replaced", orders("north", "PROMOTED"), map[string]string{"north": "west"}, "", ""},
		{"both halves", half("${var.a}", "${var.b}", 1000) + half("${var.b}", "${var.a}", 2000), map[string]string{"var.b": "west"}, "west set acl.sync.ms to 2000", ""},
		{"many instances", orders("${each.value}", "PROMOTED"), map[string]string{"each.value": "west"}, unclear, "terraform show"},
		{"a data source of the listed cluster", dataSource(`"west"`), nil, "west orders promote", ""},
		{"a data source of another cluster", dataSource(`"north"`), nil, "", ""},
		{"a data source with a variable", dataSource("var.a"), nil, unclear, "--resolve data.confluent_kafka_cluster.c.id=west"},
		{"a variable of a script", create, nil, unclear, "--resolve DEST=west"},
		{"the same with its id", create, map[string]string{"DEST": "west"}, "west prices create the mirror topic", ""},
		{"the same with an assignment", "DEST=west\n" + create, nil, "west prices create the mirror topic", ""},
		{"the same for another cluster", "DEST=north\n" + create, nil, "", ""},
		{"an address", address, nil, unclear, "--resolve a.example.com:9092=west"},
		{"an address with its id", address, map[string]string{"a.example.com:9092": "west"}, "west prices create the mirror topic", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`,
				`[{"config_name":"link.mode","config_value":"BIDIRECTIONAL"},{"config_name":"bootstrap.servers","config_value":"a.example.com:9092"}]`)
			l.LocalCluster = "west"
			file := reader.ReadFile("wanted", []byte(c.definition), "")

			steps, findings := doctor.Plan(l, []*reader.File{file}, "", &doctor.Options{ClusterIDs: c.ids})
			if got := brief(steps, findings); got != c.want || !strings.Contains(fmt.Sprint(findings), c.hint) {
				t.Errorf("got %q, want %q and a hint with %q: %v", got, c.want, c.hint, findings)
			}
		})
	}
}

// The listing is of west, whose link dr leads to east. Its acl.sync.ms is 1000.
func TestOnlyCompare(t *testing.T) {
	const unclear = "wanted-cluster-unclear"
	for _, c := range []struct {
		name, definition, want string
		severity               validate.Severity
	}{
		{"nothing differs", half("${var.a}", "east", 1000), unclear, validate.SeverityWarning},
		{"an address", half("a.example.com:9092", "east", 1000), unclear, validate.SeverityWarning},
		{"a config differs", half("${var.a}", "east", 2000), "west set acl.sync.ms to 2000; " + unclear, validate.SeverityWarning},
		{"a status differs", orders("${var.a}", "PROMOTED"), "west orders promote; " + unclear, validate.SeverityWarning},
		{"both halves", half("${var.a}", "east", 1000) + half("${var.b}", "west", 2000), unclear, validate.SeverityWarning},
		{"two clusters fit", half("${var.a}", "east", 1000) + half("${var.b}", "east", 2000), unclear, validate.SeverityError},
		{"the link leads elsewhere", half("${var.a}", "north", 1000), unclear, validate.SeverityError},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`,
				`[{"config_name":"link.mode","config_value":"BIDIRECTIONAL"},{"config_name":"bootstrap.servers","config_value":"a.example.com:9092"},{"config_name":"acl.sync.ms","config_value":"1000"}]`)
			l.LocalCluster = "west"
			files := []*reader.File{reader.ReadFile("wanted", []byte(c.definition), "")}

			steps, findings := doctor.Plan(l, files, "", &doctor.Options{OnlyCompare: true})
			if got := brief(steps, findings); got != c.want || findings[0].Severity != c.severity {
				t.Errorf("got %q, want %q as %s: %v", got, c.want, c.severity, findings)
			}
			script := doctor.PlanScript(l, files, "", &doctor.Options{OnlyCompare: true})
			if slices.ContainsFunc(steps, func(s doctor.Step) bool { return s.Command != "" }) || strings.Contains(script, " update ") || strings.Contains(script, "mirror promote") {
				t.Errorf("a guess has commands: %+v\n%s", steps, script)
			}
		})
	}
}

func TestCoupledConfigsGetStepsTogether(t *testing.T) {
	const (
		address = "bootstrap.servers=a.example.com:9092\n"
		scram   = "security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${LOGIN}\n"
		create  = "auto.create.mirror.topics.enable=true\n" + `auto.create.mirror.topics.filters={"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	)
	for _, c := range []struct {
		name, definition string
		steps, errors    int
	}{
		{"a login from a variable", address + scram, 3, 0},
		{"an address from a variable", "bootstrap.servers=${ADDRESS}\n" + scram, 3, 0},
		{"a mechanism from a variable", address + strings.Replace(scram, "SCRAM-SHA-512", "${MECHANISM}", 1), 0, 1},
		{"a prefix from a variable", address + "cluster.link.prefix=${PREFIX}\n" + create, 0, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"config_name":"bootstrap.servers","config_value":"a.example.com:9092"}]`)
			steps, findings := doctor.Plan(l, []*reader.File{reader.ReadFile("dr.properties", []byte(c.definition), "")}, "", nil)
			errors := slices.DeleteFunc(slices.Clone(findings), func(f doctor.Finding) bool { return f.Severity != validate.SeverityError })
			if len(steps) != c.steps || len(errors) != c.errors {
				t.Errorf("want %d steps and %d errors: %s\n%v", c.steps, c.errors, brief(steps, nil), findings)
			}
		})
	}
}

func TestOutageWithoutAFailover(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","state":"UNAVAILABLE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"SOURCE_UNAVAILABLE"}]`)
	steps, findings := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Conditions: fsm.Conditions{NoFailover: true}})
	if got := brief(steps, findings); got != "orders promote" || !steps[0].Wait {
		t.Errorf("got %q: %+v", got, steps)
	}
}

// Link loop leads to the cluster west, of which the listing is said to be.
func TestLinkToItself(t *testing.T) {
	const (
		topic = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"SOURCE_UNAVAILABLE"}]`
		loop  = `[{"link_name":"loop","link_id":"a","remote_cluster":"west","state":"ACTIVE"}]`
		tools = "Link name: 'loop', link ID: 'a', remote cluster ID: 'west', local cluster ID: 'west'\nLink name: 'dr', link ID: 'b', remote cluster ID: 'east', local cluster ID: 'west'\n"
		dr    = `[{"link_name":"dr","link_id":"b","remote_cluster":"east","state":"ACTIVE"}]`
	)
	for _, c := range []struct{ name, listing, want string }{
		{"the listing names its cluster", tools + topic, "west orders failover"},
		{"a script can recognize the other link", loop + dr + topic, "west orders failover; wanted-cluster-unclear"},
		{"the other link has no id", loop + topic, "wanted-cluster-unclear"},
		{"the link itself has the topic", loop + dr + strings.Replace(topic, "dr", "loop", 1), "wanted-cluster-unclear"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, c.listing)
			l.LocalCluster = "west"
			if got := brief(doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Conditions: fsm.Conditions{Never: fsm.PeerReachable}})); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// The listing is of west, whose link dr leads to east.
func TestDefinitionsOfSeveralClusters(t *testing.T) {
	const unclear = "wanted-cluster-unclear"
	for _, c := range []struct{ name, cluster, module, want string }{
		{"both halves", "west", half("east", "west", 1000) + half("west", "east", 2000), "west set acl.sync.ms to 2000"},
		{"both halves, and no listed cluster", "", half("east", "west", 1000) + half("west", "east", 2000), "west set acl.sync.ms to 2000"},
		{"only the other half", "", half("east", "west", 1000), ""},
		{"two destinations", "west", half("north", "east", 1000) + half("west", "east", 2000), "west set acl.sync.ms to 2000"},
		{"two destinations, and no listed cluster", "", half("north", "east", 1000) + half("west", "east", 2000), unclear},
		{"both halves with expressions", "west", half("${var.a}", "${var.b}", 1000) + half("${var.b}", "${var.a}", 2000), unclear},
		{"an expression whose other cluster fits", "west", half("${var.a}", "west", 1000) + half("${var.b}", "east", 2000), unclear},
		{"one expression", "west", half("${var.a}", "${var.b}", 1000) + orders("${var.a}", "PAUSED"), unclear},
		{"a link to another cluster", "west", half("west", "north", 1000) + orders("west", "PROMOTED"), unclear},
		{"one half twice", "west", half("west", "east", 1000) + half("west", "east", 2000), unclear},
		{"the status of another cluster", "west", orders("west", "ACTIVE") + orders("north", "PROMOTED"), ""},
		{"the status of one of two clusters", "", orders("west", "ACTIVE") + orders("north", "PROMOTED"), unclear},
		{"a status at the other end", "", orders("east", "PROMOTED"), ""},
		{"an irreversible step, and no listed cluster", "", orders("north", "PROMOTED"), unclear},
		{"a reversible step goes to its own cluster", "", orders("north", "PAUSED"), "north orders pause"},
		{"a topic without a cluster, and two halves", "west", half("east", "west", 1000) + half("west", "east", 5000) + orders("", "PROMOTED"), unclear},
		{"a failover", "west", orders("west", "FAILED_OVER"), "west orders failover"},
		{"a status from a variable", "west", orders("west", "${var.status}"), "wanted-unresolved"},
		{"an invalid config", "west", half("west", "east", 1) + orders("west", "PROMOTED"), "wanted-invalid"},
		{"a failover does not wait for a correction", "west", half("west", "east", 1) + orders("west", "FAILED_OVER"), "west orders failover; wanted-invalid"},
		{"the cluster at the other end is named", "east", orders("east", "PROMOTED"), unclear},
		{"a count of 1", "west", counted("1", orders("west", "PROMOTED")), "west orders promote"},
		{"a count of 0", "west", counted("0", orders("west", "PROMOTED")), "wanted-unresolved"},
		{"an unknown count", "west", counted("var.on ? 1 : 0", orders("west", "FAILED_OVER")), "wanted-unresolved"},
		{"a count from a local value", "west", "locals { on = true }\n" + counted("local.on ? 1 : 0", orders("west", "PAUSED")), "west orders pause"},
		{"a link with a count of 0", "west", counted("0", half("west", "east", 2000)) + orders("west", "PAUSED"), "west orders pause; wanted-unresolved"},
		{"a link without an address", "west", strings.Replace(half("west", "east", 2000), "bootstrap_endpoint", "rest_endpoint", 1), "wanted-invalid"},
		{"a name from a variable", "west", strings.Replace(half("west", "east", 1000), `"dr"`, "var.name", 1), "wanted-unresolved"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`,
				`[{"config_name":"link.mode","config_value":"BIDIRECTIONAL"},{"config_name":"bootstrap.servers","config_value":"a.example.com:9092"}]`)
			l.LocalCluster = c.cluster
			module := reader.ReadFile("main.tf", []byte(c.module), reader.Terraform)
			if got := brief(doctor.Plan(l, []*reader.File{module}, "", nil)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestPatternsActLikeNames(t *testing.T) {
	l := listed(t, twoLinks, `[{"link_name":"dr","state":"ACTIVE"},{"link_name":"up","state":"ACTIVE"}]`)
	for name, options := range map[string][2]doctor.Options{
		"unreachable": {{Unreachable: []string{"d*"}}, {Unreachable: []string{"dr"}}},
		"links":       {{Links: []string{"u?"}, Conditions: fsm.Conditions{Never: fsm.PeerReachable}}, {Links: []string{"up"}, Unreachable: []string{"up"}}},
		"topics":      {{Topics: []string{"[op]r*"}}, {Topics: []string{"orders", "prices"}}},
	} {
		t.Run(name, func(t *testing.T) {
			byPattern, _ := doctor.Plan(l, nil, fsm.GoalWritable, &options[0])
			byName, _ := doctor.Plan(l, nil, fsm.GoalWritable, &options[1])
			if got, want := doctor.ScriptWithFindings(byPattern, nil), doctor.ScriptWithFindings(byName, nil); got != want || want == "" {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		})
	}
}

// A link that works is not failed over because another one, whose mirror topics are not listed, has an outage.
func TestOutageOfAnUnlistedLink(t *testing.T) {
	l := listed(t, `[{"link_name":"dr","state":"UNAVAILABLE"},{"link_name":"up","state":"ACTIVE"}]`, `[{"link_name":"up","mirror_topic_name":"prices","mirror_status":"ACTIVE"}]`)
	if got, want := brief(doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Conditions: fsm.Conditions{Never: fsm.PeerReachable}})), "plan-outage-unclear; plan-needs-listing"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The listing is of west. Each script creates the mirror topic prices, or the link up.
func TestScriptsThatNameTheirClusterElsewhere(t *testing.T) {
	const (
		mirror  = "confluent kafka mirror create prices --link dr\n"
		create  = "confluent kafka link create up --source-cluster east --source-bootstrap-server a.example.com:9092\n"
		onAHost = "kafka-cluster-links --bootstrap-server %s.example.com:9092 --create --link %s --config bootstrap.servers=a.example.com:9092\n"
	)
	for _, c := range []struct {
		name, script string
		wantSteps    int
	}{
		{"no cluster is selected", mirror, 1},
		{"the listed cluster is selected", "confluent kafka cluster use west\n" + mirror, 1},
		{"another cluster is selected for a mirror topic", "confluent kafka cluster use north\n" + mirror, 0},
		{"another cluster is selected for a link", "confluent kafka cluster use north\n" + create, 0},
		{"a flag precedes the cluster", "confluent kafka cluster use --environment env-1 north\n" + create, 0},
		{"the flag wins", "confluent kafka cluster use north\nconfluent kafka mirror create prices --link dr --cluster west\n", 1},
		{"one after the other", "confluent kafka cluster use north\n" + create + "confluent kafka cluster use west\n" + mirror, 1},
		{"two addresses", fmt.Sprintf(onAHost, "north", "up") + fmt.Sprintf(onAHost, "south", "down"), 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`)
			l.LocalCluster = "west"
			script := reader.ReadFile("links.sh", []byte(c.script), reader.CLI)

			steps, findings := doctor.Plan(l, []*reader.File{script}, "", nil)
			actions := slices.DeleteFunc(slices.Clone(steps), func(s doctor.Step) bool { return s.Wait })
			if len(actions) != c.wantSteps || len(actions) == 0 && len(findings) == 0 {
				t.Errorf("got %q, want %d steps", brief(steps, findings), c.wantSteps)
			}
		})
	}
}

func TestModuleWithACountOfZeroHasNoSteps(t *testing.T) {
	for count, want := range map[string]string{"1": "west orders promote", "0": "wanted-unresolved"} {
		t.Run("count "+count, func(t *testing.T) {
			l := listed(t, `[{"link_name":"dr","remote_cluster":"east","state":"ACTIVE"}]`, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`)
			l.LocalCluster = "west"
			files := reader.ReadModules(nil, map[string][]byte{
				"main.tf":    []byte("module \"dr\" {\n  source = \"./dr\"\n  count = " + count + "\n}\n"),
				"dr/main.tf": []byte(orders("west", "PROMOTED")),
			})

			if got := brief(doctor.Plan(l, []*reader.File{files["dr/main.tf"]}, "", nil)); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
