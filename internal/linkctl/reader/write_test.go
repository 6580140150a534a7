package reader

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// drawItem draws a definition: mostly one that people write, with values of
// any text among them.
func drawItem(t *rapid.T) *Item {
	text := rapid.OneOf(
		rapid.SampledFrom([]string{
			"", "true", "null", "1000", "a=b,c", `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
			"${var.name}", "${data.confluent_kafka_cluster.a.id}", "$KEY", "${KEY}", "pa$$word", "$${x}", "%{if}", "${secret:s:jaas}",
			"it's", `say "x"`, "-----BEGIN\nEND-----\n", " blank ", "# no comment", "a\\", "<PLACE>", "`x`", "$(cat f)", "- x", "a: b", "[x]", "~", "ä😀",
		}),
		rapid.String(),
	)
	i := &Item{Request: &link.CreateRequest{}}
	i.ValidateOnly, i.NoValidate = rapid.Bool().Draw(t, "validate only"), rapid.Bool().Draw(t, "no validate")
	i.LocalCluster = rapid.SampledFrom([]string{"", "lkc-here"}).Draw(t, "local cluster")
	for range rapid.IntRange(0, 2).Draw(t, "mirror topics") {
		i.MirrorTopics = append(i.MirrorTopics, MirrorTopic{
			Name:       rapid.OneOf(rapid.SampledFrom([]string{"orders", "west.orders", "", "true", "1"}), text).Draw(t, "topic"),
			SourceName: rapid.SampledFrom([]string{"", "orders", "${var.topic}"}).Draw(t, "source topic"),
			State:      rapid.SampledFrom([]string{"", "PAUSE", "ACTIVE"}).Draw(t, "state"),
		})
	}
	if i.NameGiven = rapid.Bool().Draw(t, "named"); i.NameGiven {
		i.Name = rapid.OneOf(rapid.SampledFrom([]string{"orders", "Orders_Link", "${var.link}", "$LINK", "1a"}), text).Draw(t, "name")
	}
	mode := rapid.SampledFrom([]link.Mode{"", link.ModeDestination, link.ModeSource, link.ModeBidirectional, "other"}).Draw(t, "mode")
	pairs := map[string]string{}
	if mode != "" {
		pairs["link.mode"] = string(mode)
	}
	if conn := rapid.SampledFrom([]string{"", "OUTBOUND", "INBOUND"}).Draw(t, "conn"); conn != "" {
		pairs["connection.mode"] = conn
	}
	id := rapid.SampledFrom([]string{"", "lkc-1", "${kafkaRestClass:rest.status.kafkaClusterID}", "${kafkaRestClass:.status.kafkaClusterID}", "${kafkaRestClass:rest}", "$ID", "${var.id}"}).Draw(t, "id")
	switch mode {
	case link.ModeSource:
		i.Request.DestinationClusterID = id
	case link.ModeBidirectional:
		i.Request.RemoteClusterID = id
	default:
		i.Request.SourceClusterID = id
	}
	for _, prefix := range []string{"", "local."} {
		switch rapid.IntRange(0, 4).Draw(t, "security") {
		case 0:
			pairs[prefix+"security.protocol"] = "SASL_SSL"
			pairs[prefix+"sasl.mechanism"] = "PLAIN"
			pairs[prefix+"sasl.jaas.config"] = contract.PlainLogin("key", "se/cret")
		case 1:
			pairs[prefix+"security.protocol"] = "SASL_SSL"
			pairs[prefix+"sasl.mechanism"] = "PLAIN"
			pairs[prefix+"sasl.jaas.config"] = rapid.SampledFrom([]string{"${secret:creds:jaas}", "${secret:creds", "creds:jaas}"}).Draw(t, "jaas")
			pairs[prefix+"ssl.truststore.type"] = "PEM"
			pairs[prefix+"ssl.truststore.certificates"] = "${secret:tls:cacerts.pem}"
		case 2:
			pairs[prefix+"security.protocol"] = "SSL"
			pairs[prefix+"ssl.keystore.key"] = text.Draw(t, "key")
		}
	}
	for range rapid.IntRange(0, 4).Draw(t, "settings") {
		name := rapid.SampledFrom([]string{
			"bootstrap.servers", "acl.sync.enable", "acl.filters", "consumer.offset.sync.enable", "consumer.offset.group.filters",
			"auto.create.mirror.topics.enable", "auto.create.mirror.topics.filters", "cluster.link.prefix", "x.y", "ssl.key.password",
		}).Draw(t, "name")
		pairs[name] = text.Draw(t, "value")
	}
	names := make([]string, 0, len(pairs))
	for name := range pairs {
		names = append(names, name)
	}
	slices.Sort(names)
	for k, name := range names {
		c := link.NewConfig(name, pairs[name])
		c.Index = k
		i.Request.Configs = append(i.Request.Configs, c)
	}
	return i
}

// says lists what an item says, in one order.
func says(i *Item) []string {
	list := []string{
		fmt.Sprintf("name=%v %q", i.NameGiven, i.Name),
		"source_cluster_id=" + i.Request.SourceClusterID, "destination_cluster_id=" + i.Request.DestinationClusterID,
		"remote_cluster_id=" + i.Request.RemoteClusterID, "cluster_link_id=" + i.Request.ClusterLinkID,
	}
	for _, c := range i.Request.Configs {
		list = append(list, fmt.Sprintf("%s=%q null=%v", c.Name, c.Value.Reveal(), c.Null))
	}
	for k, m := range i.MirrorTopics {
		list = append(list, fmt.Sprintf("mirror %d=%q %q %q", k, m.Name, m.SourceName, m.State))
	}
	list = append(list, fmt.Sprintf("validate only=%v none=%v, at %q", i.ValidateOnly, i.NoValidate, i.LocalCluster))
	slices.Sort(list)
	return list
}

// mayLose says whether a format can't say something of an item, told
// without looking at what was written.
func mayLose(i *Item, f Format) bool {
	r := i.Request
	has := func(name string) bool { return r.Lookup(name) != nil }
	odd := func(s string) bool {
		return strings.ContainsRune(s, 0) || strings.ContainsFunc(s, func(r rune) bool { return r == 0xFFFD })
	}
	for _, c := range r.Configs {
		if odd(c.Value.Reveal()) && f != JSON || f == CLI && changedByCLI(part{text: c.Value.Reveal()}) {
			return true
		}
	}
	if i.LocalCluster != "" && (f == JSON || f == Properties) {
		return true
	}
	if i.ValidateOnly || i.NoValidate {
		if f != JSON && f != CLI {
			return true
		}
	}
	if len(i.MirrorTopics) > 0 && f != CFK || slices.ContainsFunc(i.MirrorTopics, func(m MirrorTopic) bool { return odd(m.Name) }) {
		return true
	}
	_, knownMode := sides[r.Mode()]
	anyID := r.SourceClusterID != "" || r.DestinationClusterID != "" || r.RemoteClusterID != ""
	switch f {
	case JSON:
		return false
	case Properties:
		return i.NameGiven || anyID
	case CFK:
		return !i.NameGiven || !knownMode && anyID
	case CLI:
		return !i.NameGiven || odd(i.Name) || !has("link.mode") || !knownMode && (anyID || has("bootstrap.servers"))
	default:
		// Terraform adds much; its cases are in the table.
		return true
	}
}

func TestWriteReadIsTheIdentity(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 2000)
	for _, f := range Formats() {
		t.Run(string(f), func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				i := drawItem(t)
				data, lost, err := Write(i, f)
				if err != nil {
					t.Fatal(err)
				}
				items := ReadFile("x", data, f).Links()
				if len(items) != 1 {
					t.Fatalf("%d items in\n%s", len(items), data)
				}
				for _, found := range items[0].Findings {
					if strings.HasPrefix(string(found.Code), "malformed") {
						t.Fatalf("%v in\n%s", found, data)
					}
				}
				if f == Terraform && i.LocalCluster == "" { // a variable, which the request does not contain
					i.LocalCluster = items[0].LocalCluster
				}
				same := slices.Equal(says(i), says(&items[0]))
				if same != (len(lost) == 0) {
					t.Fatalf("losses %v\nwrote\n%s\nread %q\nwant %q", lost, data, says(&items[0]), says(i))
				}
				if !same && !mayLose(i, f) {
					t.Fatalf("%s can say it all; lost %v\nwrote\n%s", f, lost, data)
				}
				again, lostAgain, _ := Write(&items[0], f)
				if twice := ReadFile("x", again, f).Links(); !slices.Equal(says(&twice[0]), says(&items[0])) || len(lostAgain) != 0 {
					// What the tool rejects for its name or mode is built again.
					rejected := f == CFK && items[0].original() == nil || f == Terraform && !i.Request.Mode().Known()
					// The result of the tool's escapes may be a carriage return before a line feed.
					changedAgain := f == CLI && slices.ContainsFunc(items[0].Request.Configs, func(c link.Config) bool { return strings.Contains(c.Value.Reveal(), "\r\n") })
					if (f != CLI || items[0].NameGiven) && !rejected && !changedAgain {
						t.Fatalf("written again it differs: %v\n%s\n%s", lostAgain, data, again)
					}
				}
			})
		})
	}
}

func TestWriteKeepsControlSequences(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"\x1b", "\x1b[", "\x1b]", "\x1b(", "\x1b)", "\x1b[31m", "\x1b\\", "\a", "\u009b", "[", "0", ";", "m", "B", " ", "'", `"`, ",", "\n"})
	text := rapid.Map(rapid.SliceOfN(pieces, 1, 5), func(list []string) string { return "a" + strings.Join(list, "") })
	check := func(t rapid.TB, name, address, first, second string) {
		request := link.NewCreateRequest("link.mode", "DESTINATION", "bootstrap.servers", address, "x.a", first, "x.b", second)
		i := &Item{Name: name, NameGiven: true, Request: request}
		for _, f := range []Format{CLI, JSON, CFK} {
			data, lost, err := Write(i, f)
			if err != nil {
				t.Fatal(err)
			}
			read := ReadFile("x", data, f).Links()
			if len(lost) > 0 || len(read) != 1 || !slices.Equal(says(&read[0]), says(i)) {
				t.Fatalf("%s: wrote %q with the losses %v\nread %q\nwant %q", f, data, lost, says(&read[0]), says(i))
			}
		}
	}

	for name, values := range map[string][2]string{
		"a colour":                        {"\x1b[31mred\x1b[0m", "b"},
		"the start of a colour":           {"a\x1b[", "b"},
		"a title that spans two values":   {"a\x1b]0;", "b\a"},
		"a character set":                 {"a\x1b(B", "b"},
		"a colour that hides another one": {"\x1b\x1b[0m[0m", "b"},
	} {
		t.Run(name, func(t *testing.T) { check(t, "dr", "east:9092", values[0], values[1]) })
	}
	rapid.Check(t, func(t *rapid.T) {
		check(t, text.Draw(t, "name"), text.Draw(t, "address"), text.Draw(t, "first"), text.Draw(t, "second"))
	})
}

func TestAColouredCommandIsRead(t *testing.T) {
	const command = "\x1b]0;title\a\x1b[32mconfluent\x1b[0m kafka link create dr --config \x1b[33m'acl.sync.ms=5\x1b[0m000'\x1b(B\n"
	i := ReadFile("x", []byte(command), CLI).Links()[0]
	if value, _ := i.Request.Value("acl.sync.ms"); i.Name != "dr" || value != "5000" {
		t.Errorf("link %q has the value %q, want dr and 5000", i.Name, value)
	}
}

// TestLocalCluster holds that the cluster which a request goes to is read, and
// written again, in the formats that have a place for it.
func TestLocalCluster(t *testing.T) {
	for _, tc := range []struct {
		f          Format
		data, want string
	}{
		{Terraform, "resource \"confluent_cluster_link\" \"x\" {\n  link_name = \"x\"\n  destination_kafka_cluster {\n    id = \"lkc-here1\"\n  }\n}\n", "lkc-here1"},
		{Terraform, "resource \"confluent_cluster_link\" \"x\" {\n  link_name = \"x\"\n  link_mode = \"SOURCE\"\n  source_kafka_cluster {\n    id = \"lkc-here1\"\n  }\n  destination_kafka_cluster {\n    id = \"lkc-there\"\n  }\n}\n", "lkc-here1"},
		{Terraform, "resource \"confluent_cluster_link\" \"x\" {\n  link_name = \"x\"\n  link_mode = \"BIDIRECTIONAL\"\n  local_kafka_cluster {\n    id = \"lkc-here1\"\n  }\n}\n", "lkc-here1"},
		{Terraform, "resource \"confluent_cluster_link\" \"x\" {\n  link_name = \"x\"\n  source_kafka_cluster {\n    id = \"lkc-there\"\n  }\n}\n", ""},
		{CFK, "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: x\nspec:\n  destinationKafkaCluster:\n    clusterID: here\n  sourceKafkaCluster:\n    clusterID: there\n", "here"},
		{CFK, "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nmetadata:\n  name: x\nspec:\n  sourceInitiatedLink:\n    linkMode: Source\n  sourceKafkaCluster:\n    clusterID: here\n", "here"},
		{CLI, "confluent kafka link create x --source-cluster lkc-there --cluster lkc-here1\n", "lkc-here1"},
		{CLI, "kafka-cluster-links --create --link x --cluster-id there\n", ""},
		{JSON, `{"source_cluster_id":"lkc-there","configs":[]}`, ""},
	} {
		items := ReadFile("x", []byte(tc.data), tc.f).Links()
		if len(items) != 1 || items[0].LocalCluster != tc.want {
			t.Errorf("%q is read as %+v, want %q", tc.data, items, tc.want)
			continue
		}
		again, _, err := Write(&items[0], tc.f)
		if err != nil {
			t.Error(err)
		}
		if tc.f == Terraform && tc.want == "" { // the provider needs it
			tc.want = "${var.x_destination_cluster_id}"
		}
		if second := ReadFile("x", again, tc.f).Links(); len(second) != 1 || second[0].LocalCluster != tc.want {
			t.Errorf("%q, written again as %s, is read as %+v", tc.data, again, second)
		}
	}
}

// A short file can become one that is too long to be read; no setting is then
// said to be lost.
func TestWriteTooLong(t *testing.T) {
	item := ReadFile("f", []byte(strings.Repeat("a=\n", 50_000)), Properties).Links()[0]
	data, lost, err := Write(&item, JSON)
	if err != nil || len(data) <= link.MaxBytes || len(lost) != 1 || !strings.Contains(lost[0].Detail, "is not read") {
		t.Errorf("%d bytes, lost %d: %v, error %v", len(data), len(lost), lost[:min(1, len(lost))], err)
	}
}
