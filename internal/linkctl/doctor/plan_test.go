package doctor_test

import (
	"fmt"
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

const twoLinks = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE"},{"link_name":"up","mirror_topic_name":"prices","mirror_status":"ACTIVE"}]`

// verbsOf returns the verbs of a plan by topic, and the links that it can't decide about.
func verbsOf(t *testing.T, goal fsm.Goal, o *doctor.Options, documents ...string) string {
	t.Helper()
	steps, findings := doctor.Plan(listed(t, documents...), nil, goal, o)
	var got []string
	for _, s := range steps {
		if !s.Wait {
			got = append(got, s.Topic+" "+string(s.Event))
		}
	}
	for _, f := range findings {
		if f.Severity == validate.SeverityError {
			got = append(got, f.Link+" "+f.Topic+"?")
		}
	}
	return strings.Join(got, ", ")
}

// An outage is that of the link which shows it, of the one that the caller names, or of the
// only one.
func TestWhichLinkIsCut(t *testing.T) {
	cut := fsm.Conditions{Never: fsm.PeerReachable}
	state := func(dr, up string) string {
		return `[{"link_name":"dr","state":"ACTIVE"` + dr + `},{"link_name":"up","state":"ACTIVE"` + up + `}]`
	}
	const noConnection, remote = `,"error":"BOOTSTRAP_TCP_CONNECTION_FAILED_ERROR"`, `,"remote_cluster":"lkc-east"`
	for _, tt := range []struct {
		name      string
		options   doctor.Options
		documents []string
		want      string
	}{
		{"nothing is known", doctor.Options{}, []string{twoLinks}, "orders promote, prices promote"},
		{"an error shows it", doctor.Options{}, []string{twoLinks, state(noConnection, "")}, "prices promote, dr orders?"},
		{"an error shows it, and another link is named", doctor.Options{Unreachable: []string{"up"}}, []string{twoLinks, state(noConnection, "")}, "prices failover, dr orders?"},
		{"a task shows it", doctor.Options{Links: []string{"dr"}}, []string{strings.Split(twoLinks, ",{")[0] + "]", `[{"task_name":"AclSync","state":"LINK_UNAVAILABLE","errors":[]}]`}, "dr orders?"},
		{"the lag is gone", doctor.Options{}, []string{`{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE","mirror_lags":[{"partition":0,"lag":-1,"last_source_fetch_offset":7}]}`}, "dr orders?"},
		{"the lag is null", doctor.Options{}, []string{`{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE","mirror_lags":[{"partition":0,"lag":null,"last_source_fetch_offset":7}]}`}, "dr orders?"},
		{"nothing was ever fetched", doctor.Options{}, []string{`{"kind":"KafkaMirrorData","link_name":"dr","mirror_topic_name":"orders","mirror_status":"ACTIVE","mirror_lags":[{"partition":0,"lag":-1,"last_source_fetch_offset":-1}]}`}, "orders promote"},
		{"said, and one shows it", doctor.Options{Conditions: cut}, []string{twoLinks, state("", noConnection)}, "orders promote, prices failover"},
		{"said, and none shows it", doctor.Options{Conditions: cut}, []string{twoLinks, state("", "")}, "dr ?, up ?"},
		{"said, and both lead to one cluster", doctor.Options{Conditions: cut}, []string{twoLinks, state(remote, remote)}, "orders failover, prices failover"},
		{"said, both lead to one cluster, and one shows it", doctor.Options{Conditions: cut}, []string{twoLinks, state(noConnection+remote, remote)}, "orders failover, prices failover"},
		{"said, both lead to one cluster, and one has wrong credentials", doctor.Options{Conditions: cut}, []string{twoLinks, state(`,"error":"AUTHENTICATION_ERROR"`+remote, remote)}, "orders failover, prices promote"},
		{"both lead to one cluster, and one shows it", doctor.Options{}, []string{twoLinks, state(noConnection+remote, remote)}, "prices promote, dr orders?"},
		{"said of a link that is not listed", doctor.Options{Unreachable: []string{"upp"}}, []string{twoLinks, state("", "")}, " ?"},
		{"a link is selected that is not listed", doctor.Options{Links: []string{"upp"}}, []string{twoLinks}, " ?"},
		{"a topic is selected that is not listed", doctor.Options{Topics: []string{"price"}}, []string{twoLinks}, " ?"},
		{"a topic of another link is selected", doctor.Options{Links: []string{"dr"}, Topics: []string{"prices"}}, []string{twoLinks}, " ?"},
		{"said of one of them", doctor.Options{Unreachable: []string{"up"}}, []string{twoLinks, state("", "")}, "orders promote, prices failover"},
		{"said, and one is selected", doctor.Options{Conditions: cut, Links: []string{"dr"}}, []string{twoLinks}, "orders failover"},
		{"said, and a topic is selected", doctor.Options{Conditions: cut, Topics: []string{"pri*"}}, []string{twoLinks}, "prices failover"},
	} {
		if got := verbsOf(t, fsm.GoalWritable, &tt.options, tt.documents...); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

// Records of the other cluster are cut only after a dry run, and only if
// the caller accepts it. Its listing shows whether anything is to be done.
func TestCutting(t *testing.T) {
	const stopped = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"STOPPED"}]`
	counted := func(n int) string {
		return fmt.Sprintf(`[{"mirror_topic_name":"orders","partition":0,"error_message":"","error_code":"","messages_truncated":%d}]`, n)
	}
	there := func(status string) *listing.Listing {
		return listed(t, `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"`+status+`"}]`)
	}
	for _, tt := range []struct {
		name      string
		options   doctor.Options
		documents []string
		want      string
	}{
		{"not counted", doctor.Options{AcceptLoss: true}, []string{stopped}, "orders truncate-and-restore, dr orders?"}, // a dry run
		{"the count is 0", doctor.Options{}, []string{stopped, counted(0)}, "dr orders?"},
		{"0 is accepted", doctor.Options{AcceptLoss: true}, []string{stopped, counted(0)}, "orders truncate-and-restore"},
		{"something is lost", doctor.Options{}, []string{stopped, counted(3)}, "dr orders?"},
		{"that is accepted", doctor.Options{AcceptLoss: true}, []string{stopped, counted(3)}, "orders truncate-and-restore"},
		{"it is mirrored", doctor.Options{Other: there("ACTIVE")}, []string{stopped}, ""},
	} {
		if got := verbsOf(t, fsm.GoalSource, &tt.options, tt.documents...); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
	steps, _ := doctor.Plan(listed(t, stopped), nil, fsm.GoalSource, nil)
	if len(steps) != 1 || !strings.Contains(steps[0].Command, " --dry-run") || steps[0].Irreversible {
		t.Errorf("the first plan is %+v", steps)
	}
}

// The way from a stopped topic depends on the link, and its command says so.
func TestWholeWay(t *testing.T) {
	const stopped = `[{"link_name":"dr","mirror_topic_name":"orders","mirror_status":"STOPPED"}]`
	for _, tt := range []struct {
		config string
		goal   fsm.Goal
		want   string
	}{
		{`{"link_name":"dr","name":"link.mode","value":"DESTINATION"}`, fsm.GoalMirror, "linkctl plan STOPPED mirror --one-way shows the way"},
		{`{"link_name":"dr","name":"cluster.link.prefix","value":"w."}`, fsm.GoalMirror, "linkctl plan STOPPED mirror --prefixed shows the way"},
		{`{"link_name":"dr","name":"link.mode","value":"DESTINATION"}`, fsm.GoalSource, "the link is not bidirectional on both sides"},
	} {
		steps, findings := doctor.Plan(listed(t, stopped, tt.config), nil, tt.goal, nil)
		if len(steps) > 0 || len(findings) != 1 || !strings.Contains(findings[0].Cure, tt.want) {
			t.Errorf("%s: %+v, %+v, want %s", tt.config, steps, findings, tt.want)
		}
	}
}

// findingsOf returns what a plan to a definition reports, and its commands.
func findingsOf(t *testing.T, wanted string, documents ...string) (findings, commands string) {
	t.Helper()
	steps, all := doctor.Plan(listed(t, documents...), []*reader.File{reader.ReadFile("x.json", []byte(wanted), reader.JSON)}, "", nil)
	for _, f := range all {
		findings += string(f.Severity) + " " + f.Link + ": " + f.Text + "\n"
	}
	for _, s := range steps {
		commands += s.Command + "\n"
	}
	return findings, commands
}

func TestDrift(t *testing.T) {
	const live = `[{"link_name":"old","mirror_topic_name":"orders","mirror_status":"ACTIVE"}]`
	for _, tt := range []struct {
		name, wanted      string
		documents         []string
		finding, command  string
		nothing, isSecret string
	}{
		{
			name: "a prefix of live topics", wanted: wants("cluster.link.prefix", "w."), documents: []string{live, `[{"config_name":"cluster.link.prefix","config_value":""}]`},
			finding: "error old: cluster.link.prefix can", nothing: "confluent",
		},
		{
			name: "filters", wanted: wants("acl.filters", `{"aclFilters":[]}`), documents: []string{live, `[{"config_name":"acl.filters","config_value":""}]`},
			command: `'acl.filters={"aclFilters":[]}' > "$configs"`,
		},
		{
			name: "the same filters", wanted: wants("acl.filters", `{"aclFilters":[]}`), documents: []string{live, `[{"config_name":"acl.filters","config_value":"{ \"aclFilters\" : [] }"}]`},
			nothing: "confluent",
		},
		{
			name: "configs of nobody", wanted: wants("acl.sync.ms", "7000"), documents: []string{live, `[{"link_name":"up","state":"ACTIVE"}]`, `[{"config_name":"acl.sync.ms","config_value":"5000"}]`},
			finding: "a listing of configs does not name its link", nothing: "confluent",
		},
		{
			name: "a link in no definition", wanted: wants("acl.sync.ms", "7000"), documents: []string{live, `[{"link_name":"up","state":"ACTIVE"}]`},
			finding: "info up: the link is in no definition",
		},
		{
			name: "a secret", wanted: `{"link_name":"new","request":{"source_cluster_id":"lkc-1","configs":[{"name":"bootstrap.servers","value":"a:9092,b:9092"},{"name":"sasl.jaas.config","value":"hunter2"}]}}`, documents: []string{live},
			command: `"sasl.jaas.config=${SASL_JAAS_CONFIG:?}"`, isSecret: "hunter2",
		},
	} {
		findings, commands := findingsOf(t, tt.wanted, tt.documents...)
		if !strings.Contains(findings, tt.finding) || !strings.Contains(commands, tt.command) || tt.nothing != "" && strings.Contains(commands, tt.nothing) || tt.isSecret != "" && strings.Contains(findings+commands, tt.isSecret) {
			t.Errorf("%s:\n%s%s", tt.name, findings, commands)
		}
	}
}

// A definition or a list of configs without a name belongs to the link that the caller selects, and a definition
// to the one that its file is named after.
func TestNamelessConfigs(t *testing.T) {
	documents := []string{`[{"link_name":"dr","state":"ACTIVE"},{"link_name":"up","state":"ACTIVE"}]`, `[{"config_name":"acl.sync.ms","config_value":"5000"}]`}
	for _, tt := range []struct {
		file  string
		links []string
		want  string
	}{
		{"link.properties", []string{"up"}, "up: set acl.sync.ms to 7000"},
		{"conf/up.properties", []string{"up"}, "up: set acl.sync.ms to 7000"},
		{"conf/up.properties", nil, "up: several links are listed, and a listing of configs does not name its link, so they are not compared"},
		{"link.properties", nil, ": a definition in link.properties does not name its link, so it is not compared"},
		{"link.properties", []string{"u*"}, ": a definition in link.properties does not name its link, so it is not compared"},
	} {
		f := reader.ReadFile(tt.file, []byte("bootstrap.servers=a.example.com:9092\nacl.sync.ms=7000\n"), reader.Properties)
		steps, findings := doctor.Plan(listed(t, documents...), []*reader.File{f}, "", &doctor.Options{Links: tt.links})
		got := []string{}
		for _, s := range steps {
			got = append(got, s.Link+": "+s.Text)
		}
		for _, f := range findings {
			got = append(got, f.Link+": "+f.Text)
		}
		if !slices.Contains(got, tt.want) {
			t.Errorf("%s with %v: %q, want %s", tt.file, tt.links, got, tt.want)
		}
	}
}

// Many topics take a few commands, none of them longer than any shell accepts, in lines that a person can read.
func TestManyTopics(t *testing.T) {
	const topics = 20_000
	l := &listing.Listing{LocalCluster: "lkc-west", Links: []link.LinkData{{LinkName: "dr", LinkState: link.LinkUnavailable}}}
	for i := range topics {
		l.Mirrors = append(l.Mirrors, link.MirrorData{LinkName: "dr", MirrorTopicName: fmt.Sprintf("orders-%06d", i), MirrorStatus: link.MirrorSourceUnavailable})
	}
	steps, _ := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"*"}})
	script := doctor.ScriptWithFindings(steps, nil)
	for line := range strings.Lines(script) {
		if len(line) > 170 {
			t.Fatalf("a line has %d bytes: %s", len(line), line)
		}
	}

	named := 0
	for _, part := range strings.Split(script, "\nnames='")[1:] {
		list, commands, _ := strings.Cut(part, "'")
		if !strings.Contains(commands, "\nconfluent kafka mirror failover ") {
			continue
		}
		named += len(strings.Fields(list))
		if len(list) > 8000 {
			t.Fatalf("the topics of a command have %d bytes", len(list))
		}
	}
	if named != topics {
		t.Errorf("the commands are for %d topics, want %d", named, topics)
	}
}

// The outline of a plan is as short for many topics as its script, and says what is lost.
func TestOutline(t *testing.T) {
	topics := `[{"link_name":"dr","state":"UNAVAILABLE"}]`
	for i := range 5 {
		topics += fmt.Sprintf(`[{"link_name":"dr","mirror_topic_name":"orders%d","mirror_status":"ACTIVE","num_partition":1,"max_per_partition_mirror_lag":%d}]`, i, i)
	}
	steps, _ := doctor.Plan(listed(t, topics), nil, fsm.GoalWritable, &doctor.Options{Unreachable: []string{"dr"}})
	want := "1. link dr, topics orders0, orders1, orders2 and 2 more: failover, CAN'T BE UNDONE; it loses the records that were not copied: up to 10 when they were listed, and later ones\n" +
		"2. link dr, topics orders0, orders1, orders2 and 2 more: wait until STOPPED\n"
	if got := doctor.Outline(steps); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

// What users and servers write can't leave its place in a script.
func TestNamesStayNames(t *testing.T) {
	name := "a'; rm -rf b\n$(rm c)"
	l := &listing.Listing{LocalCluster: name, Mirrors: []link.MirrorData{{LinkName: name, MirrorTopicName: name, MirrorStatus: link.MirrorActive}}}
	steps, _ := doctor.Plan(l, nil, fsm.GoalWritable, &doctor.Options{Environment: name})
	read := reader.ReadFile("x.sh", []byte(doctor.ScriptWithFindings(steps, nil)), reader.CLI)
	i := slices.IndexFunc(read.Operations, func(o reader.Operation) bool { return o.Name == link.Operation(link.Promote) })
	if i < 0 || read.Operations[i].Link != strings.ReplaceAll(name, "\n", "\ufffd") || len(read.Operations[i].Names()) != 1 {
		t.Errorf("the script is read as %+v\n%s", read.Operations, doctor.ScriptWithFindings(steps, nil))
	}
}
