package lint

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// inFolder writes files to a new folder, and makes it the current one.
func inFolder(t testing.TB, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// check does what linkctl check does.
func check(l *Linter, args ...string) []*Definition {
	l.Fill = true
	list, passed := l.Read(args)
	list = append(list, Unfollowed(passed)...)
	l.Check(list)
	return list
}

// findings returns a line for each error and warning, and for what was not read.
func findings(list []*Definition) (lines []string) {
	for _, d := range list {
		if d.Err != nil {
			lines = append(lines, fmt.Sprintf("%s: %v", d.Name, d.Err))
		}
		for _, p := range d.Problems {
			if p.Severity != validate.SeverityInfo || p.Code == codes.NotRead || p.Code == codes.Elsewhere {
				at := d.Place(&p)
				lines = append(lines, fmt.Sprintf("%s:%d %s %s", filepath.ToSlash(at.File), at.Line, p.Severity, p.Code))
			}
		}
	}
	return lines
}

// manifest has the address of its source on its fifth line.
const manifest = `apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: ferry}
spec:
  sourceKafkaCluster: {bootstrapEndpoint: 'oslo:9092', clusterID: MkU3OEVBNTcwNTJENDM2Qg}
  destinationKafkaCluster: {kafkaRestClassRef: {name: bern}}`

// words shorten the cases. Those for commands keep their lines.
var words = strings.NewReplacer(
	"LINK_ON ", "kafka-cluster-links --create --link ferry --config bootstrap.servers=oslo:9092 --bootstrap-server ",
	"MIRROR_ON ", "kafka-mirrors --create --link ferry --mirror-topic tickets --bootstrap-server ",
	"PROMOTE_ON ", "kafka-mirrors --describe --bootstrap-server any:9092; kafka-mirrors --promote --topics tickets --bootstrap-server ",
	"UNLINK_ON ", "kafka-cluster-links --delete --link ferry --bootstrap-server ",
	"CLOUD_LINK", "confluent kafka link create ferry --source-cluster lkc-aa11 --source-bootstrap-server oslo.example.com:9092 --source-api-key K --source-api-secret S",
	"LINK_FROM", "kafka-cluster-links --create --link ferry --config bootstrap.servers=$FROM --bootstrap-server bern:9092",
	"RESOURCE", manifest,
	"PORTLESS", strings.Replace(manifest, ":9092", "", 1),
	"<CR>", "\r",
	"NBSP", "\u00a0",
	"CLUSTERS\n", `source_kafka_cluster {
    id = "lkc-aa11"
    bootstrap_endpoint = "oslo.example.com:9092"
    credentials {
      key = var.key
      secret = var.secret
    }
  }
  destination_kafka_cluster {
    id = "lkc-bb22"
    rest_endpoint = "https://bern.example.com"
    credentials {
      key = var.key
      secret = var.secret
    }
  }
`)

// between stands for the blocks of a link between two expressions.
var between = regexp.MustCompile(`BETWEEN (\S+) AND (\S+)`)

var clusterBlocks = strings.NewReplacer(`"lkc-aa11"`, "$1", `"lkc-bb22"`, "$2").Replace(strings.TrimSpace(words.Replace("CLUSTERS\n")))

// The cases are folders, each with everything that must be found in it.
func TestFolders(t *testing.T) {
	data, err := os.ReadFile("testdata/folders.txt")
	if err != nil {
		t.Fatal(err)
	}

	for _, text := range strings.Split(string(data), "\n== ")[1:] {
		parts := strings.Split(text, "\n-- ")
		head := strings.Split(parts[0], "\n> ")
		files := map[string]string{}
		for _, part := range parts[1:] {
			name, content, _ := strings.Cut(part, "\n")
			files[name] = words.Replace(between.ReplaceAllString(content, clusterBlocks) + "\n")
		}

		t.Run(head[0], func(t *testing.T) {
			inFolder(t, files)
			if got := findings(check(&Linter{}, ".")); !slices.Equal(got, head[1:]) {
				t.Errorf("got  %q\nwant %q", got, head[1:])
			}
		})
	}
}

func TestExamplesOfRules(t *testing.T) {
	for code, file := range map[link.Code]string{codes.SingleBroker: "start.sh", codes.StoppedTopicDeleted: "plan.json", codes.MirrorOverTopic: "up.sh", codes.NotJSON: "up.sh"} {
		t.Run(string(code), func(t *testing.T) {
			rule, _ := validate.LookupRule(code)
			var example struct{ Text string }
			if err := json.Unmarshal([]byte(rule.Example), &example); err != nil {
				t.Fatal(err)
			}

			inFolder(t, map[string]string{file: example.Text})
			if got := findings(check(&Linter{}, file)); len(got) != 1 || !strings.HasSuffix(got[0], " warning "+string(code)) {
				t.Errorf("got %q", got)
			}
		})
	}
}

// An error that is reported with another definition still makes this one invalid, unless the baseline has it.
func TestRepeatedErrorCounts(t *testing.T) {
	const create = "kafka-cluster-links --bootstrap-server bern:9092 --create --link ferry --config-file ferry.config\n"
	inFolder(t, map[string]string{"a.sh": create, "b.sh": create, "ferry.config": "bootstrap.servers=oslo:9092\nacl.sync.ms=soon\n"})

	l := &Linter{Identify: Identify}
	list := Links(check(l, "."))
	if len(list[0].Problems) != 1 || len(list[1].Problems) != 0 || l.Valid(list[1]) {
		t.Fatalf("a.sh has %v, b.sh has %v", list[0].Problems, list[1].Problems)
	}

	l.Baseline = Baseline{Identify("a.sh", 0, &list[0].Problems[0]): 1, Identify("b.sh", 0, &list[1].Repeated[0]): 1}
	for _, d := range check(l, ".") {
		if !l.Valid(d) {
			t.Errorf("with the baseline, %s is invalid", d.Name)
		}
	}
}

func TestMostlyUnknown(t *testing.T) {
	for name, tc := range map[string]struct {
		command string
		want    bool
	}{
		"all configs":            {"CLOUD_LINK", false},
		"a missing file":         {"kafka-cluster-links --create --link ferry --config-file missing.config", true},
		"flags and a file":       {"CLOUD_LINK --config missing.config", false},
		"not followed":           {`"$TOOL" --create --link ferry --config-file ferry.config`, true},
		"a body from a variable": {`curl "$REST/clusters/a/links?link_name=ferry" -d "$BODY"`, true},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"a.sh": words.Replace(tc.command)})
			if got := check(&Linter{}, "a.sh")[0].MostlyUnknown(); got != tc.want {
				t.Errorf("got %v", got)
			}
		})
	}
}

// A client setting is reported for a link and for a mirror, or for neither.
func TestMirrorsAndLinksAgree(t *testing.T) {
	const sasl = "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
	for settings, want := range map[string]bool{
		sasl + `username="u" password="p";`:                    false,
		sasl + `username="u" password="p"`:                     true,
		"security.protocol=SASL_SSL\nsasl.mechanism=PLAIN":     true,
		"bootstrap.servers=oslo:99999":                         true,
		"security.protocol=SSL\nssl.keystore.location=/k.jks":  true,
		"security.protocol=SSL\nssl.truststore.certificates=a": true,
		"security.protocol=TLS":                                true,
		"request.timeout.ms=30s":                               true,
		"request.timeout.ms=<%= @timeout %>":                   false,
		"request.timeout.ms=%TIMEOUT%":                         false,
		"request.timeout.ms=+30000":                            false,
	} {
		if !strings.HasPrefix(settings, "bootstrap") {
			settings += "\nbootstrap.servers=oslo.example.com:9092"
		}
		inFolder(t, map[string]string{"link.properties": settings, "mirror.properties": settings + "\ntopics.include=orders"})
		for _, file := range []string{"link.properties", "mirror.properties"} {
			if got := findings(check(&Linter{}, file)); (len(got) > 0) != want {
				t.Errorf("%s with %q: %q", file, settings, got)
			}
		}
	}
}

func TestSlippedPasswordIsNotShown(t *testing.T) {
	const update = "kafka-configs --bootstrap-server bern:9092 --alter --cluster-link ferry --add-config-file link.properties\n"
	for _, lines := range []string{"ssl.key.password=\nswordfish", "swordfish", "ssl.key.password=\nswordfish in the sea", "swordfish==", "swordfish\nswordfish"} {
		text := "bootstrap.servers=oslo:9092\n" + lines + "\n"
		inFolder(t, map[string]string{"link.properties": text, "mirror.properties": text + "topics.include=a", "update.sh": update})
		for _, d := range check(&Linter{}, "link.properties", "mirror.properties", "update.sh") {
			shown := fmt.Sprintf("%+v", []validate.Problem(d.Problems))
			for _, span := range d.Public() {
				shown += string(d.Data[span.Start:span.End])
			}
			if strings.Contains(shown, "swordfish") {
				t.Errorf("%q in %s: %s", lines, d.Name, shown)
			}
		}
	}
}

// The bytes that are allocated stand for the work.
func TestFolderOfResourcesTakesLinearWork(t *testing.T) {
	const n = 200
	files := map[string]string{}
	for i := range n {
		resource := fmt.Sprintf(`---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: site-%d, namespace: shops}
spec:
  destinationKafkaCluster: {kafkaRestClassRef: {name: hub}}
  sourceKafkaCluster: {bootstrapEndpoint: "site.example.com:9092", clusterID: site, tls: {enabled: true, secretRef: ca}}
`, i)
		files[fmt.Sprintf("many/site-%d.yaml", i)] = resource
		files["one/all.yaml"] += resource
	}
	inFolder(t, files)

	work := func(dir string) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		list := Links(check(&Linter{}, dir))
		runtime.ReadMemStats(&after)
		if len(list) != n || findings(list) != nil {
			t.Fatalf("%d definitions with %q", len(list), findings(list))
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	if one, many := work("one"), work("many"); many > 2*one {
		t.Errorf("one file takes %d bytes, %d files take %d", one, n, many)
	}
}
