package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// waits and connects return a command that creates a bidirectional half on one cluster, and take one line each.
func waits(own, other string) string {
	return "confluent kafka link create dr --cluster " + own + " --remote-cluster " + other + " --config link.mode=BIDIRECTIONAL,connection.mode=INBOUND\n"
}

func connects(own, other, address, key string) string {
	return "confluent kafka link create dr --cluster " + own + " --remote-cluster " + other + " --remote-bootstrap-server " + address +
		" --remote-api-key " + key + " --remote-api-secret $SECRET --config link.mode=BIDIRECTIONAL\n"
}

func oneWay(own, other string) string {
	return "confluent kafka link create dr --cluster " + own + " --source-cluster " + other + " --source-bootstrap-server " + other +
		".example.com:9092 --source-api-key K --source-api-secret S\n"
}

func onPlatform(server, configs string) string {
	return "kafka-cluster-links --create --link dr --bootstrap-server " + server + " --config " + configs + "\n"
}

// summary returns the file, severity and code of each error and warning, and counts those that repeat.
func summary(list []*Definition) string {
	var lines []string
	for _, line := range findings(list) {
		place, rest, _ := strings.Cut(line, " ")
		file, _, _ := strings.Cut(place, ":")
		if !strings.HasPrefix(rest, "info") {
			lines = append(lines, file+" "+rest)
		}
	}

	var parts []string
	for len(lines) > 0 {
		n := 1
		for n < len(lines) && lines[n] == lines[0] {
			n++
		}
		parts = append(parts, strings.TrimSuffix(fmt.Sprintf("%s ×%d", lines[0], n), " ×1"))
		lines = lines[n:]
	}
	return strings.Join(parts, "; ")
}

func TestHalvesInScripts(t *testing.T) {
	const (
		a, b, c, d = "lkc-oslo01", "lkc-riga01", "lkc-bern01", "lkc-graz01"
		certain    = "up.sh error pair-nobody-dials ×2"
		guessed    = "up.sh warning pair-nobody-dials ×2"
		oneAddress = "up.sh warning pair-one-bootstrap ×2"
		both       = "link.mode=BIDIRECTIONAL,"
	)
	unlink := func(cluster string) string {
		return "confluent kafka link delete dr --force --cluster " + cluster + "\n"
	}
	selected := func(own, other string) string { return strings.Replace(waits(own, other), "--cluster "+own, "", 1) }
	toRiga, toOslo := connects(a, b, "riga.example.com:9092", "$RIGA_KEY"), connects(b, a, "oslo.example.com:9092", "$OSLO_KEY")
	toVariable := func(between string) string {
		return connects("$A", "$B", "$BROKERS", "$B_KEY") + between + connects("$B", "$A", "$BROKERS", "$A_KEY")
	}

	for name, tc := range map[string]struct{ script, want string }{
		"they fit":                         {toRiga + toOslo, ""},
		"both wait":                        {waits(a, b) + waits(b, a), certain},
		"both wait, on variables":          {waits("$A", "$B") + waits("$B", "$A"), certain},
		"a variable and its value":         {"A=" + a + "\n" + waits("$A", b) + waits(b, a), certain},
		"one lacks its mode":               {toRiga + oneWay(b, a), "up.sh error pair-modes"},
		"both lack their mode":             {oneWay(a, b) + oneWay(b, a), "up.sh warning pair-one-way-same-name ×2"},
		"one address, beside a third link": {toRiga + connects(b, a, "riga.example.com:9092", "$OSLO_KEY") + oneWay(d, c), oneAddress},
		"two links with one name":          {waits(a, b) + connects(c, d, "graz:9092", "$D") + waits(b, a) + connects(d, c, "bern:9092", "$C"), certain},
		"unrelated clusters":               {waits(a, b) + waits(c, d), ""},
		"unrelated variables":              {waits("$A", "$B") + waits("$C", "$D"), ""},
		"two clusters wait for a third":    {waits(a, c) + waits(b, c), ""},
		"a chain of one-way links":         {oneWay(b, a) + oneWay(c, b), ""},
		"one names a third cluster":        {toRiga + connects(b, c, "oslo.example.com:9092", "$OSLO_KEY"), "up.sh warning pair-ids-not-crossed"},
		"their names differ":               {toRiga + strings.Replace(toOslo, " dr ", " rd ", 1), "up.sh warning pair-names-apart ×2"},
		"one is a dry run":                 {waits(a, b) + strings.Replace(waits(b, a), "\n", " --dry-run\n", 1), ""},
		"the name is set again":            {"N=$(a)\n" + strings.ReplaceAll(waits(a, b)+"N=$(b)\n"+waits(b, a), " dr ", " $N "), ""},
		"the configs of one are not read":  {waits(a, b) + "confluent kafka link create dr --cluster " + b + " --remote-cluster " + a + " --config $FILE\n", ""},
		"a comment suppresses it":          {"# linkctl:ignore-file pair-nobody-dials\n" + waits(a, b) + waits(b, a), ""},

		"in two branches":                  {"if x; then\n" + waits(a, b) + "else\n" + waits(b, a) + "fi\n", guessed},
		"an unknown command between them":  {waits(a, b) + "./next.sh\n" + waits(b, a), guessed},
		"on selected clusters":             {"confluent kafka cluster use " + a + "\n" + selected(a, b) + "confluent kafka cluster use " + b + "\n" + selected(b, a), guessed},
		"no other cluster is selected":     {selected(a, b) + selected(b, a), "up.sh warning pair-one-cluster ×2"},
		"a failback replaces the link":     {oneWay(b, a) + unlink(b) + oneWay(a, b), ""},
		"a failback in another function":   {oneWay(b, a) + "back() {\n" + oneWay(a, b) + "}\n", ""},
		"each is deleted before it is new": {unlink(a) + waits(a, b) + unlink(b) + waits(b, a), certain},
		"the second attempt is wrong":      {toRiga + toOslo + unlink(a) + unlink(b) + toRiga + oneWay(b, a), "up.sh error pair-modes"},

		"one variable as the address": {toVariable(""), oneAddress},
		"the variable is set again":   {toVariable("BROKERS=$(cat oslo.txt)\n"), ""},
		"a file may set the variable": {toVariable("source oslo.env\n"), ""},
		"one command as the address":  {strings.ReplaceAll(toVariable(""), "$BROKERS", `"$(endpoint)"`), ""},
		"one key for both clusters":   {toRiga + strings.Replace(toOslo, "OSLO_KEY", "RIGA_KEY", 1), "up.sh warning clusters-mixed ×2"},

		"crossed addresses": {onPlatform("oslo:9092", both+"bootstrap.servers=riga:9092") + onPlatform("riga:9092", "bootstrap.servers=oslo:9092"), "up.sh error pair-modes"},
		"addresses and ids can't be compared": {
			onPlatform("oslo:9092 --cluster-id riga", both+"connection.mode=INBOUND") + onPlatform("riga:9092 --cluster-id oslo", both+"connection.mode=INBOUND"), guessed,
		},
		"the SOURCE half lacks its mode": {
			onPlatform("oslo:9092 --cluster-id riga", "connection.mode=INBOUND") + onPlatform("riga:9092", "bootstrap.servers=oslo:9092"), "up.sh warning pair-modes",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"up.sh": tc.script})
			if got := summary(check(&Linter{}, ".")); got != tc.want {
				t.Errorf("got  %q\nwant %q\n%s", got, tc.want, tc.script)
			}
		})
	}
}

// One path may lead to two files, and a file that is only guessed gives no error.
func TestHalvesAfterChangeOfFolder(t *testing.T) {
	const (
		oslo    = "confluent kafka link create dr --cluster lkc-oslo01 --remote-cluster lkc-riga01 --config link.config\n"
		riga    = "confluent kafka link create dr --cluster lkc-riga01 --remote-cluster lkc-oslo01 --config link.config\n"
		inbound = "link.mode=BIDIRECTIONAL\nconnection.mode=INBOUND\n"
		write   = "cat > link.config <<EOF\n" + inbound + "EOF\n"
		certain = "error pair-nobody-dials"
		guessed = "warning pair-nobody-dials"
	)
	only := func(script string) string { return strings.ReplaceAll(script, "link.config", "only.config") }
	for name, tc := range map[string]struct{ script, want string }{
		"no change":                 {oslo + riga, certain},
		"to its own folder":         {oslo + "cd \"$(dirname \"$0\")\"\n" + riga, certain},
		"written after the change":  {"cd riga\n" + write + oslo + riga, certain},
		"a path from its folder":    {"cd riga\n" + strings.ReplaceAll(oslo+riga, "link.config", `"$(dirname "$0")/link.config"`), certain},
		"cd":                        {oslo + "cd riga\n" + riga, ""},
		"pushd":                     {oslo + "pushd riga\n" + riga, ""},
		"a variable":                {oslo + "cd \"$DIR\"\n" + riga, ""},
		"a subshell":                {write + oslo + "(cd riga && " + riga + ")\n", ""},
		"after a subshell":          {"(cd riga\n" + write + oslo + ")\n" + riga, ""},
		"moved here":                {oslo + "mv riga/link.config .\n" + riga, ""},
		"copied here":               {oslo + "cp riga/link.config .\n" + riga, ""},
		"moved by a pattern":        {oslo + "mv riga/* .\n" + riga, ""},
		"moved by another pattern":  {oslo + "mv riga/*.pem .\n" + riga, guessed},
		"the only file of its name": {only(oslo + "cd \"$DIR\"\n" + riga), guessed},
		"a copy of a guessed file":  {"cd \"$DIR\"\ncp only.config link.config\n" + oslo + riga, guessed},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{
				"up.sh": tc.script, "link.config": inbound, "only.config": inbound,
				"riga/link.config": "link.mode=BIDIRECTIONAL\nbootstrap.servers=oslo.example.com:9092\n",
			})
			got := summary(check(&Linter{}, "up.sh"))
			for _, problem := range []string{certain, guessed} {
				if strings.Contains(got, problem) != (problem == tc.want) {
					t.Errorf("got %q, want %q", got, tc.want)
				}
			}
		})
	}
}

func TestHalvesInUnrelatedFiles(t *testing.T) {
	east, west := waits("lkc-oslo01", "lkc-riga01"), waits("lkc-riga01", "lkc-oslo01")
	inFolder(t, map[string]string{"east.sh": east, "west.sh": west, "README.md": "```sh\n" + east + west + "```\n"})
	if got, want := summary(check(&Linter{}, ".")), "README.md warning pair-nobody-dials ×2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	l := &Linter{}
	list, _ := l.Read([]string{"east.sh", "west.sh"})
	found := l.PairProblems(list, func(*Definition) string { return "" }, true)
	if got := found[list[0]]; len(got) != 1 || got[0].Severity != validate.SeverityWarning || !strings.HasSuffix(got[0].Message, "(see west.sh:1)") {
		t.Errorf("across files: %+v", got)
	}
}

// clustersFile has two clusters of each kind, and a key for each.
var clustersFile = func() string {
	var b strings.Builder
	for _, name := range []string{"oslo", "riga"} {
		b.WriteString(strings.ReplaceAll(`
resource "confluent_kafka_cluster" "NAME" {
  dedicated { cku = 1 }
}
resource "confluent_api_key" "NAME" {
  managed_resource { id = confluent_kafka_cluster.NAME.id }
}
data "confluent_kafka_cluster" "NAME" { id = var.NAME }
data "confluent_kafka_cluster" "same_NAME" { id = confluent_kafka_cluster.NAME.id }
resource "confluent_api_key" "found_NAME" {
  managed_resource { id = data.confluent_kafka_cluster.NAME.id }
}
locals { NAME = confluent_kafka_cluster.NAME }
`, "NAME", name))
	}
	return b.String()
}()

// short expands the words that shorten references.
var short = strings.NewReplacer("C.", "confluent_kafka_cluster.", "D.", "data.confluent_kafka_cluster.", "K.", "confluent_api_key.")

// block returns the block of a cluster. Endpoint is a whole attribute.
func block(side, id, endpoint, key string) string {
	return short.Replace(fmt.Sprintf("%skafka_cluster {\nid = %s\n%s\ncredentials {\nkey = %s.id\nsecret = %[4]s.secret\n}\n}\n", side, id, endpoint, key))
}

func TestBlockMixesClusters(t *testing.T) {
	const mixed = "link.tf warning clusters-mixed"
	for name, tc := range map[string]struct{ id, address, key, want string }{
		"one cluster":                      {"C.oslo.id", "C.oslo.bootstrap_endpoint", "K.oslo", ""},
		"the other endpoint":               {"C.oslo.id", "C.riga.bootstrap_endpoint", "K.oslo", mixed},
		"the endpoint of a third":          {"C.oslo.id", "C.bern[0].bootstrap_endpoint", "K.oslo", mixed},
		"the endpoint without its scheme":  {"C.oslo.id", `replace(C.riga.bootstrap_endpoint, "SASL_SSL://", "")`, "K.oslo", mixed},
		"the other key":                    {"C.oslo.id", "C.oslo.bootstrap_endpoint", "K.riga", mixed},
		"through a local value":            {"local.oslo.id", "local.riga.bootstrap_endpoint", "K.oslo", mixed},
		"one cluster, by a local value":    {"local.oslo.id", "C.oslo.bootstrap_endpoint", "K.oslo", ""},
		"two data sources":                 {"D.oslo.id", "D.riga.bootstrap_endpoint", "K.found_oslo", mixed},
		"the key of another data source":   {"D.oslo.id", "D.oslo.bootstrap_endpoint", "K.found_riga", mixed},
		"a data source and its id":         {"var.oslo", "D.oslo.bootstrap_endpoint", "K.found_oslo", ""},
		"a data source of the resource":    {"C.oslo.id", "D.same_oslo.bootstrap_endpoint", "K.oslo", ""},
		"a data source of the other":       {"C.oslo.id", "D.same_riga.bootstrap_endpoint", "K.oslo", mixed},
		"a variable may be any cluster":    {"var.source", "C.oslo.bootstrap_endpoint", "K.oslo", ""},
		"but not the one at the other end": {"var.source", "C.riga.bootstrap_endpoint", "K.oslo", mixed},
		"an id may be that of a resource":  {`"lkc-oslo01"`, "C.oslo.bootstrap_endpoint", "K.oslo", ""},
		"the REST endpoint":                {"C.oslo.id", "C.oslo.rest_endpoint", "K.oslo", "link.tf warning bootstrap-web-address"},
		"that of a data source":            {"D.oslo.id", "D.oslo.rest_endpoint", "K.found_oslo", "link.tf warning bootstrap-web-address"},
		"unknown endpoint and key":         {"C.oslo.id", "var.brokers", "var.key", ""},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"clusters.tf": clustersFile, "link.tf": `resource "confluent_cluster_link" "copy" {` + "\nlink_name = \"copy\"\n" +
				block("source_", tc.id, "bootstrap_endpoint = "+tc.address, tc.key) +
				block("destination_", "C.riga.id", "rest_endpoint = C.riga.rest_endpoint", "K.riga") + "}\n"})
			if got := summary(check(&Linter{}, ".")); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}

	t.Run("a mirror topic", func(t *testing.T) {
		inFolder(t, map[string]string{"clusters.tf": clustersFile, "link.tf": `resource "confluent_kafka_mirror_topic" "bills" {
source_kafka_topic { topic_name = "bills" }
cluster_link { link_name = "copy" }
` + block("", "C.riga.id", "rest_endpoint = C.oslo.rest_endpoint", "K.riga") + "}\n"})
		if got, want := findings(check(&Linter{}, ".")), []string{"link.tf:6 warning clusters-mixed"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// resource returns a bidirectional half between two objects, which have the attributes of a cluster and a key.
func resource(name, own, other, more string) string {
	return `resource "confluent_cluster_link" "` + name + "\" {\nlink_name = \"dr\"\nlink_mode = \"BIDIRECTIONAL\"\n" + more + "\n" +
		block("local_", own+".id", "rest_endpoint = "+own+".rest_endpoint", own+".key") +
		block("remote_", other+".id", "bootstrap_endpoint = "+other+".bootstrap_endpoint", other+".key") + "}\n"
}

func TestHalvesInTerraform(t *testing.T) {
	const after = "depends_on = [confluent_cluster_link.east]"
	east, west := resource("east", "var.oslo", "var.riga", ""), resource("west", "var.riga", "var.oslo", after)
	inbound := func(text string) string { // such a half has no credentials of the other cluster
		text = strings.Replace(text, "link_mode", "connection_mode = \"INBOUND\"\nlink_mode", 1)
		return text[:strings.LastIndex(text, "credentials")] + "}\n}\n"
	}
	call := func(name, own, other string) string {
		return short.Replace(fmt.Sprintf("module %q {\nsource = \"./half\"\nown = %s\nother = %s\n}\n", name, own, other))
	}

	for name, tc := range map[string]struct {
		files map[string]string
		want  string
	}{
		"they fit":  {map[string]string{"a.tf": east, "b.tf": west}, ""},
		"both wait": {map[string]string{"a.tf": inbound(east), "b.tf": inbound(strings.Replace(west, after, "", 1))}, "a.tf warning halves-at-once; a.tf error pair-nobody-dials; b.tf error pair-nobody-dials"},
		"one has the name of the other": {
			map[string]string{"a.tf": east + strings.NewReplacer(`"dr"`, "confluent_cluster_link.east.link_name", "var.oslo.bootstrap_endpoint", "var.riga.bootstrap_endpoint").Replace(west)},
			"a.tf warning pair-one-bootstrap; a.tf warning clusters-mixed; a.tf warning pair-one-bootstrap",
		},
		"one variable as both addresses": {
			map[string]string{"a.tf": strings.NewReplacer("var.oslo.bootstrap_endpoint", "var.brokers", "var.riga.bootstrap_endpoint", "var.brokers").Replace(east + west)},
			"a.tf warning pair-one-bootstrap ×2",
		},
		"one variable as both endpoints": {
			map[string]string{"a.tf": strings.NewReplacer("var.oslo.rest_endpoint", "var.rest", "var.riga.rest_endpoint", "var.rest").Replace(east + west)},
			"a.tf warning pair-one-cluster ×2",
		},
		"a third resource": {map[string]string{"a.tf": resource("east", "C.oslo", "C.riga", "") + resource("west", "C.riga", "C.bern", after)}, "a.tf warning pair-ids-not-crossed"},
		"in two modules":   {map[string]string{"a/a.tf": inbound(east), "b/b.tf": inbound(west)}, ""},
		"two calls of a module": {
			map[string]string{"main.tf": call("east", "C.oslo", "C.riga") + call("west", "C.riga", "C.oslo"), "half/a.tf": inbound(resource("half", "var.own", "var.other", ""))},
			"half/a.tf error pair-nobody-dials",
		},
		"each may be switched off": {
			map[string]string{"a.tf": strings.ReplaceAll(inbound(east)+inbound(strings.Replace(west, after, "", 1)), "link_name", "count = var.n\nlink_name")},
			"a.tf warning halves-at-once; a.tf warning pair-nobody-dials ×2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, tc.files)
			if got := summary(check(&Linter{}, ".")); got != tc.want {
				t.Errorf("got  %q\nwant %q", got, tc.want)
			}
		})
	}
}

func TestHalvesAsResources(t *testing.T) {
	manifest := func(name, conn, own, other string) string {
		return fmt.Sprintf(`---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: %s, namespace: shops}
spec:
  name: dr
  sourceInitiatedLink: {linkMode: Bidirectional, connectionMode: %s}
  destinationKafkaCluster: {kafkaRestClassRef: {name: %s}}
  sourceKafkaCluster: {kafkaRestClassRef: {name: %s}, bootstrapEndpoint: "far-from-%[1]s.example.com:9092"}
`, name, conn, own, other)
	}
	east, west := manifest("east", "Outbound", "oslo", "riga"), manifest("west", "Outbound", "riga", "oslo")
	inbound := strings.NewReplacer("Outbound", "Inbound").Replace

	for name, tc := range map[string]struct {
		files map[string]string
		want  string
	}{
		"they fit":     {map[string]string{"a.yaml": east, "b.yaml": west}, ""},
		"both wait":    {map[string]string{"a.yaml": inbound(east + west)}, "a.yaml error pair-nobody-dials ×2"},
		"in two files": {map[string]string{"a.yaml": inbound(east), "b.yaml": inbound(west)}, "a.yaml error pair-nobody-dials; b.yaml error pair-nobody-dials"},
		"in directories side by side": {
			map[string]string{"a/a.yaml": inbound(east), "b/b.yaml": inbound(west)}, "a/a.yaml warning pair-nobody-dials; b/b.yaml warning pair-nobody-dials",
		},
		"in unrelated directories": {map[string]string{"a/a/a.yaml": inbound(east), "b/b/b.yaml": inbound(west)}, ""},
		"for two environments":     {map[string]string{"dev/a.yaml": inbound(east), "prod/a.yaml": manifest("east", "Inbound", "oslo", "bern")}, ""},
		"through one class":        {map[string]string{"a.yaml": east + manifest("west", "Outbound", "oslo", "bern")}, "a.yaml warning pair-one-cluster ×2"},
		"two variants":             {map[string]string{"a.yaml": east, "b.yaml": strings.Replace(east, "name: east", "name: east-tls", 1)}, ""},
		"each cluster of Kubernetes has its own classes": {
			map[string]string{"a.yaml": east, "b.yaml": strings.Replace(manifest("east", "Outbound", "oslo", "bern"), "far-from", "near", 1)}, "",
		},
		"one class for two ids": {
			map[string]string{"a.yaml": strings.Replace(manifest("east", "Outbound", "oslo", "oslo"), "bootstrapEndpoint", "clusterID: riga, bootstrapEndpoint", 1)},
			"a.yaml warning clusters-mixed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, tc.files)
			if got := summary(check(&Linter{}, ".")); got != tc.want {
				t.Errorf("got  %q\nwant %q", got, tc.want)
			}
		})
	}
}
