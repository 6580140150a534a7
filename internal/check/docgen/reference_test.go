package docgen

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// references are the files that are rendered as a whole from the tables.
var references = []struct {
	file   string
	render func(*testing.T) string
}{
	{"link/CONFIG.md", configKeys},
	{"link/create-request.schema.json", func(*testing.T) string { return string(link.CreateRequestSchema()) }},
	{"link/cmd/linkctl/MIRRORS.md", mirrorKeys},
	{"fsm/STATES.md", states},
	{"validate/RULES.md", rules},
}

func TestReferencesAreFresh(t *testing.T) {
	for _, r := range references {
		t.Run(r.file, func(t *testing.T) { golden.File(t, r.file, r.render(t)) })
	}
}

const statesIntroduction = `# States, events and verdicts

Each state has a table with the outcomes of every event. They are tried in order: the first one whose guard holds
decides. In a guard, ! means "not". The verdict accepts the event, rejects it, or lets it have no effect (noop).
[SOURCES.md](SOURCES.md) explains the confidence, has the fact that the column "row" names, and lists the documents
in the column "source".

## Ways out

These requests make a topic writable if a fault never ends. [The explorer](internal/explore/README.md#ways-out) finds
them, and tries them in every state of its models. They are for the default policy, and for a host that probes and
reports why a topic waits. Resume a paused link first, and wait until the topic shows a reason. A topic that is ACTIVE,
PAUSED or FAILED needs only a failover.

%s

- **Status** is the stored one, on the surviving cluster. A cluster that is cut off counts as dead.
- **None needed:** a topic becomes writable without a request.
- **Fence never confirmed:** the topic that becomes writable may be the other cluster's, with or without a pause.
- **Wait:** a restore that has begun to truncate ends without the other cluster. The truncated records are gone. No request in the table
  removes a record.
- **Records left behind:** the writable topic may lack records that the other cluster has acknowledged.
- **Two writers:** both topics may be writable, at the latest when the other cluster is back. [Compare them, and keep
  one](../internal/docs/RECOVERY.md#both-clusters-accept-writes).
`

// waysOut matches the block that the explorer writes and checks.
var waysOut = regexp.MustCompile(`(?s)<!-- generated:ways-out -->.*<!-- /generated:ways-out -->`)

// states is the reference of the machines: every state × event.
func states(t *testing.T) string {
	_, pages := readPages(t)
	var b strings.Builder
	fmt.Fprintf(&b, statesIntroduction, waysOut.FindString(pages["fsm/STATES.md"]))
	for _, t := range []*fsm.Table{fsm.Link(), fsm.Task(), fsm.Mirror()} {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n%s", t.Name(), mermaid(t), t.Markdown())
	}
	b.WriteString("\n# Cluster mirrors of Apache Kafka\n\nThe partitions and topics of a mirror, " + kafkamirror.EarlyAccess + ".\n")
	for _, t := range []*fsm.Table{kafkafsm.Partition(), kafkafsm.Topic()} {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n%s", t.Name(), mermaid(t), t.Markdown())
	}
	return wrapProse(b.String())
}

// mirrorKeys is the reference of the settings of Apache Kafka's cluster mirrors.
func mirrorKeys(*testing.T) string {
	var b strings.Builder
	b.WriteString("# Settings of Apache Kafka's cluster mirrors\n\n" + kafkamirror.EarlyAccess + ".\nKTRUNK is Apache's repository, KPROTO the prototype of the authors; see [SOURCES.md](../../../fsm/SOURCES.md).\n")
	category := link.Category("")
	for _, k := range kafkamirror.Keys() {
		if k.Category != category {
			category = k.Category
			fmt.Fprintf(&b, "\n## %s\n\n| setting | type | default | takes | what it does | confidence | source |\n|---|---|---|---|---|---|---|\n", category)
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s | %s | %s |\n", k.Name, k.Type, cell(k.DefaultText()), cell(k.Takes()), cell(k.Doc), k.Confidence, k.Source)
	}
	return wrapProse(b.String())
}

// ruleFamilies are the headings in the index of the rules. A family begins at its first code, and ends before the next
// family, in the order of validate.Rules.
var ruleFamilies = []struct {
	first   link.Code
	heading string
}{
	{"malformed-empty", "Documents and files"},
	{"link-name-invalid", "Names and ids"},
	{"unknown-link-mode", "Modes"},
	{"unknown-key", "Config keys"},
	{"value-not-boolean", "Values"},
	{"bootstrap-missing", "Addresses and connections"},
	{"provider-without-class", "Config providers"},
	{"sasl-mechanism-empty", "Logins"},
	{"jaas-empty", "JAAS values"},
	{"keystore-incomplete", "Certificates and stores"},
	{"sync-without-filter", "Syncs"},
	{"filter-not-json", "Filters"},
	{"cluster-without-links", "Editions"},
	{"half-alone", "Pairs"},
	{"change-nothing", "Changes of configs"},
	{"delete-live-mirrors", "Deleting a link"},
	{"mirror-on-source-half", "Creating a mirror topic"},
	{"verb-unknown", "Verbs for mirror topics"},
	{"graph-self-link", "Several links"},
	{"operation-on-unknown-link", "Scripts, tools and releases"},
	{"kafka-mirror-name", "Cluster mirrors of Apache Kafka"},
}

// ruleIndex lists the families, and has a table of rules for each.
func ruleIndex(t *testing.T, all []validate.Rule) string {
	t.Helper()
	var contents, tables strings.Builder
	remaining := ruleFamilies
	for _, r := range all {
		if len(remaining) > 0 && remaining[0].first == r.Code {
			heading := remaining[0].heading
			remaining = remaining[1:]
			fmt.Fprintf(&contents, "- [%s](#%s)\n", heading, anchors("## " + heading)[0])
			fmt.Fprintf(&tables, "\n## %s\n\n| code | severity | what is wrong | confidence |\n|---|---|---|---|\n", heading)
		}
		if tables.Len() == 0 {
			t.Fatalf("the first rule, %s, does not begin the first family", r.Code)
		}
		fmt.Fprintf(&tables, "| [`%s`](#%s) | %s | %s | %s |\n", r.Code, r.Code, r.Severity, cell(r.Title), r.Confidence)
	}

	if len(remaining) > 0 {
		t.Fatalf("the family %q begins at %s, but no rule after the previous family has that code", remaining[0].heading, remaining[0].first)
	}
	return contents.String() + tables.String()
}

// rules is the reference of the rules: what each finds, why, and the cure.
func rules(t *testing.T) string {
	var b strings.Builder
	all := validate.Rules()
	fmt.Fprintf(&b, "# Rules\n\n%d rules. An *error* is something that the service, or Apache Kafka's own parser, rejects. A *warning* is\n"+
		"something that it accepts, but that will probably cause trouble. An *info* is a remark. Each rule has an example that\n"+
		"breaks it. [SOURCES.md](../fsm/SOURCES.md) explains the confidence, and lists the documents that are cited.\n"+
		"[The guide](README.md#the-three-kinds-of-links) shows valid links.\n\n", len(all))
	b.WriteString(ruleIndex(t, all))

	b.WriteString("\n# The rules in detail\n")
	for _, r := range all {
		cure := r.Cure
		if cure == "" {
			cure = "nothing to do."
		}
		fmt.Fprintf(&b, "\n## %s\n\n**%s.** %s\n\n%s\n\n%s\nCure: %s\n\nConfidence: %s. Source: %s.\n",
			r.Code, r.Severity, r.Title, r.Why, exampleOf(t, &r), cure, r.Confidence, r.Source)
	}
	return wrapProse(b.String())
}

// cell makes a text fit for a cell of a Markdown table.
func cell(s string) string { return strings.ReplaceAll(s, "|", `\|`) }
