package doctor_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func examine(t *testing.T, documents ...string) []string {
	t.Helper()
	var got []string
	for _, f := range doctor.Examine(listed(t, documents...)) {
		got = append(got, fmt.Sprintf("%s %s/%s: %s | %s", f.Severity, f.Link, f.Topic, f.Text, f.Cure))
	}
	return got
}

func listed(t *testing.T, documents ...string) *listing.Listing {
	t.Helper()
	l := &listing.Listing{}
	for _, d := range documents {
		if err := l.Add([]byte(d)); err != nil {
			t.Fatalf("%s: %v", d, err)
		}
	}
	return l
}

func TestExamine(t *testing.T) {
	for _, tc := range []struct{ name, document, want string }{
		{"healthy", `[{"link_name":"l","state":"ACTIVE"}]`, ""},
		{"healthy in another state", `[{"link_name":"l","cluster_link_id":"x","link_state":"UNKNOWN","link_error":"NO_ERROR"}]`, "warning l/: the link's state is UNKNOWN"},
		{"unavailable", `[{"link_name":"l","state":"UNAVAILABLE"}]`, "error l/: the other cluster can't be reached"},
		{"its error says more", `[{"link_name":"l","state":"UNAVAILABLE","error":"UNRESOLVABLE_BOOTSTRAP_ERROR"}]`, "error l/: the link reports UNRESOLVABLE_BOOTSTRAP_ERROR | Correct the host"},
		{"paused", `[{"link_name":"l","state":"PAUSED"}]`, "warning l/: the link is paused"},
		{"failed", `[{"link_name":"l","state":"FAILED"}]`, "error l/: the link has failed"},
		{"failed mirror", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"FAILED"}]`, "error l/t: the mirror topic has failed | It does not continue by itself: a failover makes it writable"},
		{"failed for a reason", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"FAILED","mirror_topic_error":"ILLEGAL_STATE"}]`, "the mirror topic has failed with ILLEGAL_STATE | "},
		{"failed for none", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"FAILED","mirror_topic_error":"NO_ERROR"}]`, "the mirror topic has failed | "},
		{"failed, not set", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"FAILED","mirror_topic_error":"NOT_SET"}]`, "the mirror topic has failed | "},
		{"view of the link", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"LINK_PAUSED"}]`, "warning l/: mirror topics are LINK_PAUSED and copy nothing: t"},
		{"pending", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"PENDING_STOPPED"}]`, "warning l/t: the mirror topic is changing state: PENDING_STOPPED"},
		{"new status", `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"HALF"}]`, "which is unknown"},
		{"what a deleted link leaves", `[{"link_name":"","cluster_link_id":"x","link_state":"UNMANAGED_SOURCE"}]`, "info /: link x is the remnant of a deleted source-initiated link"},
		{"refused verb", `{"kind":"KafkaAlterMirrorsDataList","data":[{"kind":"AlterMirrorsData","mirror_topic_name":"t","error_code":40002,"error_message":"no"},{"kind":"AlterMirrorsData","mirror_topic_name":"u","error_code":null}]}`, "error /t: the request was rejected with 40002: no"},
		{"refused verb without a code", `{"kind":"KafkaAlterMirrorsDataList","data":[{"kind":"AlterMirrorsData","mirror_topic_name":"t","error_message":"no"}]}`, "error /t: the request was rejected: no"},
		{"partitions in error", "| Name | l |\n| State | ACTIVE |\n| Mirror Partition States Count | ACTIVE: 10, IN_ERROR: 2 |\n", "error l/: mirror topics of the link that are IN_ERROR: 2"},
		{"no partition in error", "| Name | l |\n| State | ACTIVE |\n| Mirror Partition States Count | ACTIVE: 10, IN_ERROR: 0 |\n", ""},
		{"refused", `{"error_code":40002,"message":"no"}`, "error /: the API rejected a request with the error 40002: no"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := examine(t, tc.document)
			if tc.want == "" && len(got) == 0 {
				return
			}
			if len(got) != 1 || tc.want == "" || !strings.Contains(got[0], tc.want) {
				t.Errorf("findings %q, want one with %q", got, tc.want)
			}
		})
	}
}

// Of a link's tasks those in error are told, each with what helps first.
func TestTasksInError(t *testing.T) {
	l := &listing.Listing{Links: []link.LinkData{{LinkName: "l", Tasks: []link.LinkTask{
		{TaskName: link.TaskACLSync, State: link.TaskActive},
		{TaskName: link.TaskConsumerOffsetSync, State: link.TaskInError, Errors: []link.LinkTaskError{
			{ErrorCode: link.TaskInternalError, ErrorMessage: "odd"}, {ErrorCode: link.TaskConsumerGroupInUse},
		}},
	}}}}
	want := doctor.Finding{
		Severity: validate.SeverityError, Link: "l", Text: "task ConsumerOffsetSync is in error INTERNAL_ERROR: odd CONSUMER_GROUP_IN_USE_ERROR",
		Cure: offerToExclude + "Otherwise: Stop the consumers of that group on this cluster.", Code: "task-reports-error",
	}
	if got := doctor.Examine(l); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// What is behind is told once a link, by the worst partition of all. A stopped mirror
// topic is not behind: nothing is copied any more.
func TestWhatIsBehind(t *testing.T) {
	mirror := func(linkName, topic string, status link.MirrorStatus, lags ...int64) link.MirrorData {
		d := link.MirrorData{LinkName: linkName, MirrorTopicName: topic, MirrorStatus: status}
		for i, lag := range lags {
			d.MirrorLags = append(d.MirrorLags, link.MirrorLag{Partition: i, Lag: lag})
		}
		return d
	}
	var got []string
	for _, f := range doctor.Examine(&listing.Listing{Mirrors: []link.MirrorData{
		mirror("m", "d", link.MirrorActive, 1), mirror("l", "a", link.MirrorActive, 9, 3), mirror("l", "b", link.MirrorActive, 0, 20, 4),
		mirror("l", "c", link.MirrorActive, 5), mirror("l", "even", link.MirrorActive, 0), mirror("l", "over", link.MirrorStopped, 100),
	}}) {
		got = append(got, f.Link+"/"+f.Topic+" "+f.Text)
	}
	if want := []string{
		"l/b mirror topics that lag: 3; this one most, by 20 records in one partition",
		"m/d mirror topics that lag: 1; this one most, by 1 record in one partition",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

const wanted = `
resource "confluent_cluster_link" "new" {
  link_name = "new"
  source_kafka_cluster {
    id = "lkc-1"
    bootstrap_endpoint = "a.example.com:9092"
  }
}
resource "confluent_cluster_link" "old" {
  link_name = "old"
  config = { "acl.sync.ms" = "7000", "link.mode" = "BIDIRECTIONAL", "sasl.jaas.config" = "hunter2" }
}
resource "confluent_kafka_mirror_topic" "failed" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = "old" }
  status = "FAILED_OVER"
}
resource "confluent_kafka_mirror_topic" "there" {
  source_kafka_topic { topic_name = "users" }
  cluster_link { link_name = "old" }
}
`

// withoutCluster returns a command without the flag for a cluster that is not listed.
func withoutCluster(command string) string {
	return strings.Replace(command, ` --cluster "${CLUSTER:?}"`, "", 1)
}

func TestSteps(t *testing.T) {
	l := listed(
		t, `[{"link_name":"old","state":"ACTIVE"}]`,
		`[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"FAILED"},{"link_name":"old","mirror_topic_name":"users","mirror_status":"ACTIVE"}]`,
		`[{"config_name":"acl.sync.ms","config_value":"5000"},{"config_name":"link.mode","config_value":"DESTINATION"}]`,
	)
	f := reader.ReadFile("links.tf", []byte(wanted), reader.Terraform)
	steps, findings := doctor.Plan(l, []*reader.File{f}, "", nil)
	var got []string
	for _, s := range steps {
		got = append(got, fmt.Sprintf("%s/%s: %s; %s; wait=%t irreversible=%t", s.Link, s.Topic, s.Text, withoutCluster(s.Command), s.Wait, s.Irreversible))
	}
	for _, want := range []string{
		"new/: create the link; confluent kafka link create new --source-cluster lkc-1 --config link.mode=DESTINATION,connection.mode=OUTBOUND,bootstrap.servers=a.example.com:9092; wait=false",
		"old/: set acl.sync.ms to 7000; confluent kafka link configuration update old --config acl.sync.ms=7000; wait=false irreversible=false",
		"old/: link.mode differs, and can't be changed",
		"old/orders: failover; confluent kafka mirror failover orders --link old; wait=false irreversible=true",
		"old/orders: wait until STOPPED; ; wait=true irreversible=false",
	} {
		if !slices.ContainsFunc(got, func(s string) bool { return strings.HasPrefix(s, want) }) {
			t.Errorf("no step %q in\n%s", want, strings.Join(got, "\n"))
		}
	}
	if len(got) != 5 {
		t.Errorf("%d steps:\n%s", len(got), strings.Join(got, "\n"))
	}
	if all := fmt.Sprint(steps, findings); strings.Contains(all, "hunter2") {
		t.Errorf("a secret is told: %s", all)
	}
}

// What is reached needs no steps, whatever the status.
func TestNothingToDo(t *testing.T) {
	for _, status := range []link.MirrorStatus{link.MirrorActive, link.MirrorLinkPaused, link.MirrorSourceUnavailable} {
		l := listed(t, `[{"link_name":"old","mirror_topic_name":"users","mirror_status":"`+string(status)+`"}]`)
		f := reader.ReadFile("x.tf", []byte(`resource "confluent_kafka_mirror_topic" "a" {
  source_kafka_topic { topic_name = "users" }
  cluster_link { link_name = "old" }
}`), reader.Terraform)
		if steps, findings := doctor.Plan(l, []*reader.File{f}, "", nil); len(steps)+len(findings) > 0 {
			t.Errorf("%s: steps %v, findings %v", status, steps, findings)
		}
	}
}

// A topic that may hold the only copy of its records is never to be deleted or cut,
// whatever a definition wants of it.
func TestNoRecordsAreLost(t *testing.T) {
	for _, status := range link.MirrorStatuses() {
		for _, wanted := range []string{"", "ACTIVE", "PAUSED", "PROMOTED", "FAILED_OVER"} {
			l := listed(t, `[{"link_name":"l","mirror_topic_name":"t","mirror_status":"`+string(status)+`"}]`)
			f := reader.ReadFile("x.tf", []byte(`resource "confluent_kafka_mirror_topic" "a" {
  source_kafka_topic { topic_name = "t" }
  cluster_link { link_name = "l" }
  status = "`+wanted+`"
}`), reader.Terraform)
			steps, findings := doctor.Plan(l, []*reader.File{f}, "", nil)
			for _, s := range steps {
				if s.Wait { // it is under way already
					continue
				}
				if strings.Contains(s.Text+s.Command, "delete") || strings.Contains(s.Text+s.Command, "truncate") {
					t.Errorf("%s, wanted %q: %s", status, wanted, s.Text)
				}
			}
			if wanted == "" && status == link.MirrorStopped && (len(steps) > 0 || len(findings) != 1) {
				t.Errorf("a stopped topic: steps %v, findings %v", steps, findings)
			}
		}
	}
}

// config is a config as a listing has it; a value of "null" is null.
func config(linkName, name, value string) link.LinkConfigData {
	d := link.LinkConfigData{LinkName: linkName, Name: name}
	if value != "null" {
		d.Value = &value
	}
	return d
}

// wants is a definition of link old with one config.
func wants(name, value string) string {
	return fmt.Sprintf(`{"link_name":"old","request":{"configs":[{"name":%q,"value":%q}]}}`, name, value)
}

// mirrors is a definition of a mirror topic of link old. Its status may be empty.
func mirrors(source, more string) string {
	return `resource "confluent_kafka_mirror_topic" "a" {
  source_kafka_topic { topic_name = "` + source + `" }
  cluster_link { link_name = "old" }
  ` + more + `
}`
}

func TestStepsOfDefinitions(t *testing.T) {
	const unlistedTopics = "info old: no mirror topic of the link is listed, so the plan creates them; the service rejects this for existing ones"
	create := func(name, configs string) string {
		return name + ": create the link | confluent kafka link create " + name + " --source-cluster lkc-a --config " + configs
	}
	old := []link.LinkData{{LinkName: "old"}}
	listed := func(configs ...link.LinkConfigData) *listing.Listing {
		return &listing.Listing{Links: old, Configs: configs}
	}
	mirror := func(linkName, topic string, status link.MirrorStatus) link.MirrorData {
		return link.MirrorData{LinkName: linkName, MirrorTopicName: topic, MirrorStatus: status}
	}
	topics := func(mirrors ...link.MirrorData) *listing.Listing {
		return &listing.Listing{Links: old, Mirrors: mirrors}
	}
	const other, source = " --source-cluster lkc-a --source-bootstrap-server a:9092", "confluent kafka link create old --cluster lkc-b"
	for _, row := range []struct {
		name    string
		listing *listing.Listing
		format  reader.Format
		wanted  string
		want    []string
	}{
		{"another cluster", &listing.Listing{LocalCluster: "lkc-c"}, reader.CLI, source + other, []string{"info old: the definition is for cluster lkc-b, but the listing is of another cluster"}},
		{"a listing without its cluster", &listing.Listing{}, reader.CLI, source + other, []string{create("old", "link.mode=DESTINATION,bootstrap.servers=a:9092 --cluster lkc-b")}},
		{"a definition without its cluster", &listing.Listing{LocalCluster: "lkc-c"}, reader.CLI, "confluent kafka link create old" + other, []string{create("old", "link.mode=DESTINATION,bootstrap.servers=a:9092 --cluster lkc-c")}},
		{
			"the half that waits is the first", &listing.Listing{}, reader.CLI,
			"confluent kafka link create a" + other + "\nconfluent kafka link create b --source-cluster lkc-a --config connection.mode=INBOUND",
			[]string{create("b", "connection.mode=INBOUND,link.mode=DESTINATION"), create("a", "link.mode=DESTINATION,bootstrap.servers=a:9092")},
		},

		{"a config", listed(config("", "acl.sync.ms", "5000")), reader.JSON, wants("acl.sync.ms", "7000"), []string{"old: set acl.sync.ms to 7000 | confluent kafka link configuration update old --config acl.sync.ms=7000"}},
		{"a config in other letters", listed(config("", "acl.sync.enable", "true")), reader.JSON, wants("acl.sync.enable", " TRUE "), nil},
		{"a default", listed(config("", "acl.sync.enable", "true")), reader.JSON, wants("acl.sync.ms", "5000"), nil},
		{"no default", listed(config("", "acl.sync.enable", "true")), reader.JSON, wants("acl.sync.ms", "7000"), []string{"old: set acl.sync.ms to 7000 | confluent kafka link configuration update old --config acl.sync.ms=7000"}},
		{"null", listed(config("", "client.id", "null")), reader.JSON, wants("client.id", "it's"), []string{`old: set client.id to it's | confluent kafka link configuration update old --config 'client.id=it'\''s'`}},
		{"what is no value", listed(config("", "acl.sync.ms", "5000")), reader.JSON, wants("acl.sync.ms", "soon"), []string{`error old: acl.sync.ms can't be set to the value of the definition: acl.sync.ms is "soon", which is not a whole number of 32 bits`}},
		{"what is filled in later", listed(config("", "acl.sync.ms", "5000")), reader.JSON, wants("acl.sync.ms", "${MS}"), []string{"info old: acl.sync.ms is not compared: the definition has an expression instead of a value"}},
		{"another link's config", listed(config("old", "acl.sync.ms", "7000"), config("new", "acl.sync.ms", "5000")), reader.JSON, wants("acl.sync.ms", "7000"), nil},
		{"no configs", listed(config("new", "acl.sync.ms", "5000")), reader.JSON, wants("acl.sync.ms", "7000"), []string{"info old: no listing has the link's configs, so they are not compared"}},
		{"a fixed config", listed(config("", "link.mode", "DESTINATION")), reader.JSON, wants("link.mode", "SOURCE"), []string{"old: link.mode differs, and can't be changed: stop the mirror topics, delete the link and create it again (irreversible) | "}},
		{"a secret", listed(config("", "sasl.jaas.config", "null")), reader.JSON, wants("sasl.jaas.config", "hunter2"), []string{"info old: sasl.jaas.config is not compared: listings show no secrets"}},
		{"a secret that is not listed", listed(config("", "acl.sync.ms", "5000")), reader.JSON, wants("sasl.jaas.config", "hunter2"), []string{"info old: sasl.jaas.config is not compared: listings show no secrets"}},
		{"what may be a secret", listed(config("", "acl.sync.ms", "5000")), reader.JSON, wants("my.password", "hunter2"), []string{"info old: my.password is not compared: listings show no secrets"}},
		{"what is listed as a secret", listed(link.LinkConfigData{Name: "acl.filters", IsSensitive: true}), reader.JSON, wants("acl.filters", "hunter2"), []string{"info old: acl.filters is not compared: listings show no secrets"}},

		{"a new mirror topic", topics(), reader.Terraform, mirrors("orders", ""), []string{"old/orders: create the mirror topic | confluent kafka mirror create orders --link old", unlistedTopics}},
		{"a new mirror topic with a prefix", topics(), reader.Terraform, mirrors("orders", `mirror_topic_name = "w.orders"`), []string{"old/w.orders: create the mirror topic | confluent kafka mirror create w.orders --source-topic orders --link old", unlistedTopics}},
		{"a mirror topic of another link", topics(mirror("new", "orders", link.MirrorActive)), reader.Terraform, mirrors("orders", ""), []string{"old/orders: create the mirror topic | confluent kafka mirror create orders --link old", unlistedTopics}},
		{"the newest listing", topics(mirror("old", "orders", link.MirrorPaused), mirror("old", "orders", link.MirrorActive)), reader.Terraform, mirrors("orders", ""), nil},
		{"paused", topics(mirror("old", "orders", link.MirrorPaused)), reader.Terraform, mirrors("orders", ""), []string{"old/orders: resume | confluent kafka mirror resume orders --link old"}},
		{"to be paused", topics(mirror("old", "orders", link.MirrorActive)), reader.Terraform, mirrors("orders", `status = "PAUSED"`), []string{"old/orders: pause | confluent kafka mirror pause orders --link old"}},
		{"stopping", topics(mirror("old", "orders", link.MirrorPendingStopped)), reader.Terraform, mirrors("orders", `status = "PROMOTED"`), []string{"old/orders: wait until STOPPED | "}},
		{
			"being reversed", topics(mirror("old", "orders", link.MirrorPendingMirror)), reader.Terraform, mirrors("orders", `status = "PAUSED"`),
			[]string{
				"old/orders: wait until PENDING_SYNCHRONIZE on the other cluster | ",
				"old/orders: wait until PENDING_STOPPED on the other cluster | ",
				"old/orders: wait until STOPPED on the other cluster | ",
				"old/orders: wait until ACTIVE | ",
				"old/orders: pause | confluent kafka mirror pause orders --link old",
			},
		},
		{"failed", topics(mirror("old", "orders", link.MirrorFailed)), reader.Terraform, mirrors("orders", ""), []string{"info old/orders: the mirror topic stays FAILED: the definition sets no status"}},
		{"no status", topics(mirror("old", "orders", "")), reader.Terraform, mirrors("orders", ""), []string{"info old/orders: the mirror topic stays in its unknown status: the definition sets no status"}},
		{"no status to pause", topics(mirror("old", "orders", "")), reader.Terraform, mirrors("orders", `status = "PAUSED"`), []string{"error old/orders: no listing shows the status of the topic"}},
		{"failed, to be paused", topics(mirror("old", "orders", link.MirrorFailed)), reader.Terraform, mirrors("orders", `status = "PAUSED"`), []string{"error old/orders: each way from FAILED to PAUSED deletes or truncates a topic, and may lose records that exist only there"}},
		{"a name to be filled in", topics(), reader.Terraform, mirrors("${var.topic}", ""), []string{"warning old/${var.topic}: the mirror topic is not compared: a name in its definition is missing or an expression"}},
		{"a verb in a script", topics(mirror("old", "orders", link.MirrorActive)), reader.CLI, "confluent kafka mirror pause orders --link old", nil},
		{"an operator's state", topics(mirror("old", "w.orders", link.MirrorActive)), reader.CFK, "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: old\nspec:\n  mirrorTopicOptions:\n    prefix: w.\n  mirrorTopics:\n  - name: w.orders\n    state: PAUSE\n  - name: w.users\n", []string{"old/w.orders: pause | confluent kafka mirror pause w.orders --link old", "old/w.users: create the mirror topic | confluent kafka mirror create w.users --source-topic users --link old", "info old: no listing has the link's configs, so they are not compared"}},
	} {
		t.Run(row.name, func(t *testing.T) {
			f := reader.ReadFile("x", []byte(row.wanted), row.format)
			steps, findings := doctor.Plan(row.listing, []*reader.File{f}, "", nil)
			var got []string
			for _, s := range steps {
				text := strings.TrimSuffix(s.Link+"/"+s.Topic, "/") + ": " + s.Text
				if s.Irreversible {
					text += " (irreversible)"
				}
				if got = append(got, text+" | "+withoutCluster(s.Command)); s.Peer != strings.Contains(text, "on the other cluster") || s.Wait != strings.Contains(text, "wait until") {
					t.Errorf("%s: %+v", text, s)
				}
			}
			for _, f := range findings {
				got = append(got, string(f.Severity)+" "+strings.TrimSuffix(f.Link+"/"+f.Topic, "/")+": "+f.Text)
			}
			if !slices.Equal(got, row.want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(row.want, "\n"))
			}
		})
	}
}

const outage = `[
	{"link_name":"dr","mirror_topic_name":"a","mirror_status":"SOURCE_UNAVAILABLE"},
	{"link_name":"dr","mirror_topic_name":"b","mirror_status":"SOURCE_UNAVAILABLE"},
	{"link_name":"dr","mirror_topic_name":"c","mirror_status":"STOPPED"},
	{"link_name":"calm","mirror_topic_name":"d","mirror_status":"ACTIVE"},
	{"link_name":"calm","mirror_topic_name":"e","mirror_status":"HALF"}]`

// Each command of a plan is one that the tool has, as the reader of scripts knows them.
func TestCommandsAreKnown(t *testing.T) {
	for _, format := range []string{`[{"link_name":"l","mirror_topic_name":"t","mirror_status":"%s"}]`, "Topic: t\tLinkName: l\tState: %s\n"} {
		testCommandsAreKnown(t, format)
	}
}

// credentials matches an argument that is there only if a variable is set.
var credentials = regexp.MustCompile(` \$\{\w+:\+[^}]*\}`)

func testCommandsAreKnown(t *testing.T, format string) {
	verbs := map[link.Operation]bool{}
	for _, status := range append(link.MirrorStatuses(), "REGULAR") {
		for _, goal := range fsm.Goals() {
			l := listed(t, fmt.Sprintf(format, status))
			steps, _ := doctor.Plan(l, nil, goal, nil)
			for _, s := range steps {
				if s.Command == "" {
					continue
				}
				if strings.HasPrefix(s.Command, "confluent kafka topic delete t --cluster ") || strings.HasPrefix(s.Command, "kafka-topics ") { // of Kafka, not of links
					continue
				}
				text := credentials.ReplaceAllString(strings.TrimSuffix(s.Command, " --include-partitions"), "")
				read := reader.ReadFile("x.sh", []byte(text), reader.CLI)
				if len(read.Operations) != 1 || len(read.Operations[0].Findings) > 0 {
					t.Errorf("%s to %s: %q is read as %+v", status, goal, s.Command, read.Operations)
					continue
				}
				verbs[read.Operations[0].Name] = true
			}
		}
	}
	if !verbs[link.Operation(link.ReverseAndStart)] || !verbs[link.Operation(link.Promote)] {
		t.Errorf("no plan reverses, or none promotes: %v", verbs)
	}
}

// A definition that can't be compared is told.
func TestNamelessDefinition(t *testing.T) {
	f := reader.ReadFile("x.json", []byte(`{"configs":[{"name":"acl.sync.ms","value":"7000"}]}`), reader.JSON)
	steps, findings := doctor.Plan(&listing.Listing{}, []*reader.File{f}, "", nil)
	if len(steps) > 0 || len(findings) != 1 || !strings.Contains(findings[0].Text, "x.json does not name its link") {
		t.Errorf("steps %v, findings %v", steps, findings)
	}
}
