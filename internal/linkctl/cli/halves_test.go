package cli

import (
	"os"
	"strings"
	"testing"
)

func TestCommandsSeeBothHalves(t *testing.T) {
	const (
		waiting = `confluent kafka link create dr --cluster lkc-oslo01 --remote-cluster lkc-riga01 --config link.mode=BIDIRECTIONAL,connection.mode=INBOUND
confluent kafka link create dr --cluster lkc-riga01 --remote-cluster lkc-oslo01 --config link.mode=BIDIRECTIONAL,connection.mode=INBOUND
`
		east = `confluent kafka link create dr --cluster "$OSLO" --remote-cluster "$RIGA" --remote-bootstrap-server "$BROKERS" --config link.mode=BIDIRECTIONAL` + "\n"
		west = `confluent kafka link create dr --cluster "$RIGA" --remote-cluster "$OSLO" --remote-bootstrap-server "$BROKERS" --config link.mode=BIDIRECTIONAL` + "\n"
	)
	for name, tc := range map[string]struct {
		script, code string
		exit, times  int
	}{
		"both wait":                 {waiting, "[pair-nobody-dials]", exitInvalid, 2},
		"one variable":              {east + west, "[pair-one-bootstrap]", exitOK, 2},
		"the variable is set again": {east + "BROKERS=$(cat oslo.txt)\n" + west, "[pair-one-bootstrap]", exitOK, 0},
	} {
		for _, command := range []string{"check", "graph", "pair"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				exit, stdout, stderr := callWith(tc.script, command, "--input", "cli", "-")
				if exit != tc.exit || strings.Count(stdout, tc.code) != tc.times {
					t.Errorf("exit code %d\n%s%s", exit, stdout, stderr)
				}
			})
		}
	}
}

func TestPlaceInConfigFile(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"up.sh":       "confluent kafka link create dr --source-cluster lkc-oslo01 --config oslo.config\n",
		"oslo.config": "\ufeff# Oslo\r\nbootstrap.servers=oslo.example.com:9092\r\nmetadata.max.age.ms=soon\r\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for format, want := range map[string]string{
		"text":   "oslo.config:3:21: error:",
		"github": "::error file=oslo.config,line=3,col=21,",
		"json":   `"origin": { "file": "oslo.config", "line": 3, "column": 21 }`,
	} {
		if _, stdout, _ := call("check", "--format", format, "."); !strings.Contains(strings.Join(strings.Fields(stdout), " "), want) {
			t.Errorf("%s lacks %s:\n%s", format, want, stdout)
		}
	}
}

func TestGraphHasEachMemberOfForEach(t *testing.T) {
	const module = `resource "confluent_cluster_link" "half" {
  for_each        = { lkc-oslo01 = "lkc-riga01", lkc-riga01 = "lkc-oslo01" }
  link_name       = "dr"
  link_mode       = "BIDIRECTIONAL"
  connection_mode = "INBOUND"
  local_kafka_cluster { id = each.key }
  remote_kafka_cluster { id = each.value }
}
`
	exit, stdout, _ := callWith(module, "graph", "--input", "terraform", "-")
	for _, want := range []string{"dr: lkc-oslo01 → lkc-riga01", "dr: lkc-riga01 → lkc-oslo01", "creates both halves) [pair-nobody-dials]"} {
		if exit != exitInvalid || strings.Count(stdout, want) != 1 {
			t.Errorf("exit code %d, want %q once:\n%s", exit, want, stdout)
		}
	}
}

func TestGraphComparesRequestedMirrors(t *testing.T) {
	const links = `confluent kafka link create oslo --cluster lkc-bern01 --source-cluster lkc-oslo01 --source-bootstrap-server oslo:9092
confluent kafka link create riga --cluster lkc-bern01 --source-cluster lkc-riga01 --source-bootstrap-server riga:9092
confluent kafka mirror create shop.bills --link oslo --cluster lkc-bern01
`
	for topic, want := range map[string]int{"shop_bills": exitInvalid, "shop.bills": exitInvalid, "shop-bills": exitOK} {
		for _, format := range []string{"text", "json", "sarif", "junit", "github"} {
			t.Run(topic+"/"+format, func(t *testing.T) {
				script := links + "confluent kafka mirror create " + topic + " --link riga --cluster lkc-bern01\n"
				exit, stdout, stderr := callWith(script, "graph", "--strict", "--format", format, "--input", "cli", "-")
				if exit != want || want == exitInvalid && !strings.Contains(stdout, "mirror-of-two-links") {
					t.Errorf("exit code %d\n%s%s", exit, stdout, stderr)
				}
			})
		}
	}
}
