package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const earlyAccess = "early access"

// TestMirrorTables: the settings and machines of Apache Kafka's mirrors stand beside those of links.
func TestMirrorTables(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"keys topics.include", 0, "source        KTRUNK ClusterMirrorConfig.java"},
		{"keys mirror.replication.throttled.rate", 0, "source        KPROTO QuotaConfig.java"},
		{"keys --edition kafka:4.5 bootstrap.servers", 0, "Kafka accepts a file without it, but then the mirror can't connect."},
		{"keys --edition kafka:4.5 no such words", 2, "mirrors have no setting"},
		{"keys --edition kafka:4.5 fetch.maxbytes", 2, "did you mean fetch.max.bytes?"},
		{"keys --edition kafka:4.5 offsets", 0, "groups.include"},
		{"keys --edition kafka", 2, "want kafka:4.5 or newer"},
		{"keys --edition kafka:4.4", 2, "want kafka:4.5 or newer"},
		{"states topic", 0, "MIRRORING --> STOPPED : stop (i), exclude (i)"},
		{"states --format json partition", 0, `"write-paused"`},
		{"explain live-mirrors", 0, "topic: delete-mirror in PAUSED"},
	} {
		code, out, errs := call(strings.Fields(c.args)...)
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("linkctl %s: exit code %d\n%s%s\nwant %d and %q", c.args, code, out, errs, c.code, c.want)
		}
		if c.code == 0 && !strings.HasPrefix(c.args, "explain") && !strings.Contains(out+errs, earlyAccess) {
			t.Errorf("linkctl %s does not say that this is %s", c.args, earlyAccess)
		}
	}
	if _, out, _ := call("keys", "bootstrap.servers"); strings.Contains(out, earlyAccess) {
		t.Errorf("bootstrap.servers without an edition is a key of links:\n%s", out)
	}
}

// TestMirrorChecks: files of mirrors and scripts with their commands are judged as Apache Kafka does.
func TestMirrorChecks(t *testing.T) {
	t.Chdir("testdata/mirror")
	for _, c := range []struct {
		args string
		code int
		want []string // line and code of each problem but that it is early access
	}{
		{"least.properties --edition kafka:4.5", 0, []string{"0 kafka-mirror-takes-everything"}},
		{"least.properties --edition kafka", 1, []string{"0 cluster-without-links"}},
		{"whole.properties", 0, nil},
		{"refused.properties", 1, []string{
			"0 kafka-mirror-takes-everything", "2 kafka-mirror-value", "3 kafka-mirror-expression", "4 kafka-mirror-expression", "5 kafka-mirror-value", "6 kafka-mirror-value",
			"7 kafka-mirror-value", "8 kafka-mirror-acl-rule", "9 kafka-mirror-acl-rule", "10 kafka-mirror-unknown-setting", "11 kafka-mirror-unknown-setting", "12 kafka-mirror-unknown-setting",
		}},
		{"slips.properties", 0, []string{
			"0 kafka-mirror-no-bootstrap", "1 kafka-mirror-glob", "1 kafka-mirror-matches-nothing", "1 kafka-mirror-matches-nothing", "2 kafka-mirror-blank-filter",
			"3 kafka-mirror-matches-nothing", "4 kafka-mirror-matches-nothing", "5 kafka-mirror-default-mechanism",
		}},
		{"moves.sh", 0, nil},
		{"wrong.sh", 1, []string{
			"2 kafka-mirror-name", "2 defined-elsewhere", "1 kafka-mirror-command", "3 kafka-mirror-command", "4 kafka-mirror-command", "5 kafka-mirror-command",
			"7 kafka-mirror-refused-in-state", "11 kafka-mirror-refused-in-state",
		}},
	} {
		code, out, errs := call(append([]string{"check", "--format", "json"}, strings.Fields(c.args)...)...)
		var files []struct{ Problems []jsonProblem }
		if err := json.Unmarshal([]byte(out), &files); err != nil {
			t.Fatal(err, errs)
		}
		var got []string
		early := false
		for _, f := range files {
			for _, p := range f.Problems {
				if p.Code == "kafka-mirror-early-access" {
					early = true
					continue
				}
				got = append(got, fmt.Sprint(p.Line, " ", p.Code))
			}
		}
		if code != c.code || !slices.Equal(got, c.want) {
			t.Errorf("check %s: exit code %d, %q, want %d, %q", c.args, code, got, c.code, c.want)
		}
		if early != !strings.HasSuffix(c.args, "kafka") {
			t.Errorf("check %s: early access: %t", c.args, early)
		}
		if strings.Contains(out, "sw0rdfish") {
			t.Errorf("check %s prints a password", c.args)
		}
	}
}

// TestMirrorExamples: the example of each rule about mirrors breaks it, and has no other error or warning.
func TestMirrorExamples(t *testing.T) {
	n := 0
	for _, r := range validate.Rules() {
		if !strings.HasPrefix(string(r.Code), "kafka-mirror-") {
			continue
		}
		var example struct{ Format, Edition, Text string }
		if err := json.Unmarshal([]byte(r.Example), &example); err != nil {
			t.Fatal(r.Code, err)
		}
		command := "check"
		if slices.Contains([]link.Code{"kafka-mirror-loop", "kafka-mirror-topic-taken", "kafka-mirror-acls-undone"}, r.Code) {
			command = "graph"
		}
		n++
		file := filepath.Join(t.TempDir(), "example")
		if err := os.WriteFile(file, []byte(example.Text), 0o600); err != nil {
			t.Fatal(err)
		}
		args := []string{command, "--format", "github", "--input", example.Format, file}
		if command == "check" {
			args = append(args, "--edition", example.Edition)
		}
		_, out, errs := call(args...)
		found := false
		for line := range strings.Lines(out) {
			mine := strings.Contains(line, "title="+string(r.Code)+"::")
			found = found || mine
			if !mine && !strings.HasPrefix(line, "::notice") {
				t.Errorf("%s: %s", r.Code, line)
			}
		}
		if !found {
			t.Errorf("%s is not found: %s%s", r.Code, out, errs)
		}
	}
	if n < 16 {
		t.Errorf("%d rules are about mirrors", n)
	}
}

// TestMirrorConversions: what a conversion writes can be read again, and what it loses is listed.
func TestMirrorConversions(t *testing.T) {
	t.Chdir("testdata/mirror")
	for _, c := range []struct {
		args       string
		out, notes []string
	}{
		{"--from mirrormaker --to mirror mm2.conf", []string{
			"--bootstrap-server porto:9092 --create --mirror lisbon-to-porto ", "--bootstrap-server lisbon:9092 --create --mirror porto-to-lisbon ",
			"\ntopics.include=stock-[a-f]+, prices\n", "\ntopics.include=prices\n", "\ngroups.exclude=.*\n", `username="k" password="sw0rdfish"`,
		}, []string{
			"replication.policy.class: a mirror can't rename topics", "sync.topic.acls.enabled: a mirror also removes", "sync.group.offsets.enabled: ", "tasks.max: ",
			"replication.factor: ", "emit.heartbeats.enabled: a mirror needs no heartbeats", "topics such as prices are copied back",
		}},
		{"--to mirror link.json", []string{"bootstrap.servers=lisbon:9092\n", "source.cluster.id=lkc-lisbon\n", "topics.include=stock.*,bill\\\\.s\n", "groups.include=shop\n", "acls.include=TOPIC;stock;.*;READ;ALLOW\n", "fetch.max.bytes=5\n"}, []string{
			"link.mode: Apache Kafka has no bidirectional mirror", "cluster.link.prefix: a mirror can't rename topics", "acl.sync.enable: a mirror also removes", "num.cluster.link.fetchers: a mirror has no counterpart",
		}},
		{"--to mirror source.json", []string{`"$DESTINATION"`, "\ntopics.include=\n"}, []string{"link.mode: the source can't start a mirror of Apache Kafka", "topics.include: the link doesn't create mirror topics automatically"}},
		{"--to json whole.properties", []string{`"replica.socket.receive.buffer.bytes"`, `{\"name\":\"stock-\",\"patternType\":\"PREFIXED\",\"filterType\":\"INCLUDE\"}`, `"acl.filters"`}, []string{"acls.exclude: a link's filters", "acls.include: no filter of a link"}},
		{"--to json --from mirror least.properties", []string{`{\"name\":\"*\"`}, []string{"acls.include: a link also deletes"}},
	} {
		code, out, errs := call(append([]string{"convert"}, strings.Fields(c.args)...)...)
		if code != 0 || !strings.Contains(errs, earlyAccess) || strings.Contains(errs, "sw0rdfish") {
			t.Errorf("convert %s: exit code %d\n%s", c.args, code, errs)
		}
		for _, want := range c.out {
			if !strings.Contains(out, want) {
				t.Errorf("convert %s: no %q in\n%s", c.args, want, out)
			}
		}
		for _, want := range c.notes {
			if !strings.Contains(errs, want) {
				t.Errorf("convert %s: nothing says %q:\n%s", c.args, want, errs)
			}
		}
		if !strings.Contains(c.args, "--to mirror") {
			continue
		}
		file := filepath.Join(t.TempDir(), "made.sh")
		if err := os.WriteFile(file, []byte(out), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, errs := call("check", "--quiet", file); code != 0 || out != "" {
			t.Errorf("convert %s writes what check refuses: %s%s", c.args, out, errs)
		}
	}
}

// TestMirrorDoctor reads the same partitions as text and as JSON.
func TestMirrorDoctor(t *testing.T) {
	t.Chdir("testdata/mirror")
	const states = "mirror lisbon-to-porto: partitions: 1 FAILED, 1 MIRRORING, 1 STOPPED\n"
	for _, c := range []struct {
		files string
		code  int
		want  []string
	}{
		{"describe.txt", 1, []string{states, "topic stock: partition 0 is 12 records behind", "topic bills: partition 3 FAILED; the list does not say why"}},
		{"describe.json", 1, []string{states, "topic stock: partition 0 is 12 records behind", "topic bills: partition 3 FAILED: disk is full"}},
		{"failed.txt", 1, []string{"topic bills: partition 3 FAILED: disk is full", "partition 11 FAILED: Detected mirror loop for mirror x; Kafka does not retry"}},
		{"failed.txt describe.txt", 1, []string{"1 MIRRORING", "partition 3 FAILED: disk is full"}},
		{"list.txt", 0, []string{"mirror lisbon-to-porto: 2 topics", "mirror idle: the mirror has no topics"}},
	} {
		code, out, errs := call(append([]string{"doctor"}, strings.Fields(c.files)...)...)
		for _, want := range append(c.want, earlyAccess) {
			if code != c.code || !strings.Contains(out, want) {
				t.Errorf("doctor %s: exit code %d, no %q in\n%s%s", c.files, code, want, out, errs)
			}
		}
	}
}

// TestMirrorGraph finds loops of two mirrors, rings and shared topics, and nothing where topics differ.
func TestMirrorGraph(t *testing.T) {
	mirrors := func(list ...string) string {
		var b strings.Builder
		for i, m := range list {
			part := strings.Fields(m) // source, destination and lists of topics
			fmt.Fprintf(&b, "cat > %d.properties <<END\nbootstrap.servers=%s:9092\ntopics.include=%s\ntopics.exclude=%s\nacls.include=GROUP\nEND\n", i, part[0], part[2], part[3])
			fmt.Fprintf(&b, "kafka-cluster-mirrors --bootstrap-server %s:9092 --create --mirror m%d --mirror-config %d.properties\n", part[1], i, i)
		}
		return b.String()
	}
	for _, c := range []struct{ script, want string }{
		{mirrors("a b orders.* __.*", "b a .*-eu __.*"), "topics such as orders-eu are copied back"},
		{mirrors("a b orders.* __.*", "b a .*-eu orders-.*"), "topics such as ordersa-eu are copied back"},
		{mirrors("a b orders-a __.*", "b a orders-b __.*"), ""},
		{mirrors("a b .* x", "b c x.* __.*", "c a xy|z __.*"), "topics such as xy are copied back"},
		{mirrors("a b .* x", "b c x __.*", "c a .* __.*"), ""},
		{mirrors("a c s[a-c] __.*", "b c sc+ __.*"), "topics such as sc to this cluster"},
		{mirrors("a b x __.*", "a c x __.*"), ""},
		{"A=a:9092\nB=b:9092\n" + strings.NewReplacer("server a:9092", `server "$A"`, "server b:9092", "server $B").Replace(mirrors("a b x __.*", "b a x __.*")), "topics such as x are copied back"},
	} {
		file := filepath.Join(t.TempDir(), "mirrors.sh")
		if err := os.WriteFile(file, []byte(c.script), 0o600); err != nil {
			t.Fatal(err)
		}
		_, out, errs := call("graph", file)
		if !strings.Contains(out, c.want) || c.want == "" && strings.Contains(out, "warning:") {
			t.Errorf("want %q:\n%s\n%s%s", c.want, c.script, out, errs)
		}
	}
}
