package lint

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/identity"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// halfBetween returns a half with these clusters and settings.
func halfBetween(own, other string, c reader.Context, settings ...string) *half {
	return &half{Definition: &Definition{Item: reader.Item{Request: link.NewCreateRequest(settings...)}}, context: c, own: own, other: other}
}

// Two names of clusters differ only if they are of one kind, and mean the same everywhere.
func TestLeadsTo(t *testing.T) {
	for _, c := range []struct {
		other, own string
		want       identity.Match
	}{
		{"lkc-a", "lkc-a", identity.Same},
		{"lkc-a", "lkc-b", identity.Different},
		{"$A", "$B", identity.Different},
		{"lkc-a", "b:9092", identity.Unknown},
		{"lkc-a", "$B", identity.Unknown},
		{"localhost:9092", "b:9092", identity.Unknown},
		{"b:9092", "localhost:9092", identity.Unknown},
		{"$1 ${each.key}", "$B", identity.Unknown},
		{"$1 ${count.index}", "$B", identity.Unknown},
		{"$A", currentCluster, identity.Unknown},
	} {
		if got := halfBetween("", c.other, reader.Context{}).leadsTo(halfBetween(c.own, "", reader.Context{})); got != c.want {
			t.Errorf("%s and %s: %v, want %v", c.other, c.own, got, c.want)
		}
	}
}

// A guide or an optional resource may show a one-way link instead of a half.
func TestFitInKind(t *testing.T) {
	for _, c := range []struct {
		first, second reader.Context
		want          bool
	}{
		{want: true},
		{first: reader.Context{Guide: true}},
		{first: reader.Context{Optional: true}},
		{second: reader.Context{Optional: true}},
	} {
		if got := fitInKind(halfBetween("a", "b", c.first, "link.mode", "BIDIRECTIONAL"), halfBetween("b", "a", c.second), false); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestNamesOtherCluster(t *testing.T) {
	for others, want := range map[[2]string]bool{{"a", "b"}: true, {"a", "a"}: false, {"", "b"}: false, {"a", ""}: false} {
		if got := namesOtherCluster(halfBetween("", others[0], reader.Context{}), halfBetween("", others[1], reader.Context{})); got != want {
			t.Errorf("%q: %v", others, got)
		}
	}
}

// The reader of a guide fills in each placeholder by itself.
func TestPlaceholdersOfAGuideDiffer(t *testing.T) {
	for _, c := range []struct {
		value       string
		guide, want bool
	}{{"{{id}}", true, false}, {"{{id}}", false, true}, {"lkc-a", true, true}} {
		h := halfBetween("", "", reader.Context{Guide: c.guide})
		if got := areSame(h, h, c.value, c.value); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestMissesClusterOf(t *testing.T) {
	resource := func(name string) string { return "$1 ${confluent_kafka_cluster." + name + ".id}" }
	for _, c := range []struct {
		other, own string
		want       bool
	}{
		{"lkc-c", "lkc-b", true},
		{"lkc-b", "lkc-b", false},
		{"lkc-c", "", false},
		{"lkc-c", "$B", false},
		{resource("c"), resource("b"), true},
		{resource("c"), "$B", false},
		{"$C", resource("b"), false},
	} {
		if got := halfBetween("lkc-a", c.other, reader.Context{}).missesClusterOf(halfBetween(c.own, "", reader.Context{})); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// A deletion begins a new link, unless it only makes room for the next half.
func TestGenerations(t *testing.T) {
	remove := func(cluster string) string { return "confluent kafka link delete dr" + cluster + "\n" }
	for deletion, want := range map[string]int{"": 0, remove(" --cluster lkc-b"): 0, remove(" --cluster lkc-a"): 1, remove(" --cluster lkc-c"): 1} {
		f := reader.ReadFile("f.sh", []byte(waits("lkc-a", "lkc-b")+deletion+waits("lkc-b", "lkc-a")), reader.CLI)
		document := &Document{Read: f}
		halves := []*half{
			{Definition: &Definition{Document: document, Item: f.Items[0]}, own: "lkc-a"},
			{Definition: &Definition{Document: document, Item: f.Items[1]}, own: "lkc-b"},
		}

		numberGenerations(halves)
		isNew := couple{a: halves[0], b: halves[1]}.hasDeletionBetween()
		if halves[1].generation != want || isNew != (want == 1) {
			t.Errorf("%s: generation %d, deletion between: %v", deletion, halves[1].generation, isNew)
		}
	}
}

func TestBrokersOfAFile(t *testing.T) {
	const compose = "services:\n  kafka:\n    image: confluentinc/cp-server\n    ports: ['127.0.0.1:19092:9092']\n    environment:\n      KAFKA_PROCESS_ROLES: broker,controller\n"
	if single := readBrokers([]byte(compose)).single; !single["kafka"] || !single["localhost:19092"] || len(single) != 2 {
		t.Errorf("the single brokers are %v", single)
	}
	for _, setting := range []string{copiesProperty, copiesVariable} {
		if !readBrokers([]byte(setting + "=1\n")).hasSetting {
			t.Errorf("%s is not found", setting)
		}
	}
}

// A command in a file of no known format is reported as not read, unless the file is binary.
func TestCommandsInOtherFiles(t *testing.T) {
	command := oneWay("lkc-b", "lkc-a")
	inFolder(t, map[string]string{
		"plain.xyz": command, "binary.xyz": "\x00\x01\x02" + command,
		"wide.xyz": "\xff\xfe" + strings.Join(strings.Split(command, ""), "\x00") + "\x00",
	})

	var files []string
	for _, line := range findings(check(&Linter{}, "."))[1:] { // the first says that the directory has no definition
		file, _, _ := strings.Cut(line, ":")
		files = append(files, file)
	}
	if want := []string{"plain.xyz", "wide.xyz"}; !slices.Equal(files, want) {
		t.Errorf("findings in %q, want %q", files, want)
	}
}

// A link that does not begin with its sign takes the nearest place that can be its own.
func TestPlaceAround(t *testing.T) {
	const text = "A=x\nB=y\nrun z\n"
	d, places := &Document{Data: []byte(text)}, []int{2, 6, 12}
	for _, c := range []struct {
		name  string
		item  reader.Item
		taken []bool
		want  int
	}{
		{"the nearest variable", reader.Item{Start: link.OffsetAt(11)}, []bool{false, false, false}, 1},
		{"a free variable", reader.Item{Start: link.OffsetAt(11)}, []bool{false, true, false}, 0},
		{"no free variable", reader.Item{Start: link.OffsetAt(11)}, []bool{true, true, false}, -1},
		{"a start beside findings", reader.Item{Start: link.OffsetAt(11), Findings: []link.Finding{{Offset: link.OffsetAt(3)}}}, []bool{false, false, false}, 1},
		{"only a finding", reader.Item{Findings: []link.Finding{{Offset: link.OffsetAt(11)}}}, []bool{false, false, false}, 2},
	} {
		if got := d.placeAround(&c.item, places, c.taken); got != c.want {
			t.Errorf("%s: place %d, want %d", c.name, got, c.want)
		}
	}
}

func TestCommandsDefineLinksOnlyInSomeFormats(t *testing.T) {
	for format, want := range map[reader.Format]bool{reader.CLI: true, reader.CFK: true, reader.Markdown: true, reader.Properties: false} {
		if got := hasDefinition([]byte("confluent kafka link create dr\n"), format); got != want {
			t.Errorf("%s: %v", format, got)
		}
	}
}
