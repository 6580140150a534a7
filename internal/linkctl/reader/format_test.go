package reader

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// dump shows all that was read, with places.
func dump(items []Item) string {
	var b strings.Builder
	for k := range items {
		i := &items[k]
		at := func(offset link.Offset) string {
			line, column := i.Position(offset)
			return fmt.Sprintf("%d:%d", line, column)
		}
		fmt.Fprintf(&b, "item %d", i.Index)
		fmt.Fprintf(&b, " at %s", at(i.Start))
		if i.NameGiven {
			fmt.Fprintf(&b, " %s %q", at(i.NameOffset), i.Name)
		}
		if i.LocalCluster != "" {
			fmt.Fprintf(&b, " on %s", i.LocalCluster)
		}
		if i.Unread() != "" {
			fmt.Fprintf(&b, " without %s", i.Unread())
		}
		if i.ValidateOnly {
			b.WriteString(" validate-only")
		}
		if i.NoValidate {
			b.WriteString(" no-validate")
		}
		b.WriteByte('\n')
		for k, id := range ids(i.Request) {
			if p := link.Pointer("/" + requestWords[k]); id != "" {
				fmt.Fprintf(&b, "  %s %s = %s\n", at(i.Offset(p)), p, id)
			}
		}
		for _, c := range i.Request.Configs {
			value := c.Value.Reveal()
			if c.Null {
				value = "NULL"
			}
			fmt.Fprintf(&b, "  %s %s %s = %s\n", at(c.NameOffset), at(c.ValueOffset), c.Name, strings.ReplaceAll(value, "\n", `\n`))
		}
		for _, m := range i.MirrorTopics {
			fmt.Fprintf(&b, "  %s mirror topic %q of %q, %q\n", at(m.Offset), m.Name, m.SourceName, m.State)
		}
		for _, f := range i.Findings {
			fmt.Fprintf(&b, "  %s %s %q %s: %s\n", at(f.Offset), f.Code, f.Pointer, f.Key, f.Detail)
			if f.Cure != "" {
				fmt.Fprintf(&b, "    %s\n", f.Cure)
			}
		}
	}
	return b.String()
}

// operations shows what a file does besides.
func operations(f *File) string {
	var b strings.Builder
	for i := range f.Operations {
		o := &f.Operations[i]
		at := func(offset link.Offset) string {
			line, column := f.Position(offset)
			return fmt.Sprintf("%d:%d", line, column)
		}
		fmt.Fprintf(&b, "does at %s: %s\n", at(o.Start), told(f, o))
		for _, p := range []link.Pointer{factorPointer, patternPointer, StatusPointer} {
			if o.Offset(p) > 0 {
				fmt.Fprintf(&b, "  %s %s\n", at(o.Offset(p)), p)
			}
		}
		for _, found := range o.Findings {
			fmt.Fprintf(&b, "  %s %s %q %s: %s. %s\n", at(found.Offset), found.Code, found.Pointer, found.Key, found.Detail, found.Cure)
		}
	}
	return b.String()
}

// hidden lists what of a file is not public, with places.
func hidden(data []byte, f Format) string {
	src := document.NewSource(data)
	var b strings.Builder
	at := 0
	for _, s := range append(publicOf(data, f), Span{len(data), len(data)}) {
		if s.Start > at {
			line, column := src.Position(link.OffsetAt(at))
			fmt.Fprintf(&b, "hidden %d:%d %q\n", line, column, data[at:s.Start])
		}
		at = s.End
	}
	return b.String()
}

func TestReadFormats(t *testing.T) {
	files, err := filepath.Glob("testdata/format/*")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, file := range files {
		if filepath.Ext(file) == ".golden" {
			continue
		}
		n++
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			items := ReadFile(file, data, "").Links()
			for k := range items {
				if i := &items[k]; i.File != file || i.Index != k {
					t.Errorf("item %d is %q %d", k, i.File, i.Index)
				}
				checkItem(t, &items[k], data)
			}
			golden.File(t, "internal/linkctl/reader/"+filepath.ToSlash(file)+".golden", dump(items)+operations(ReadFile(file, data, ""))+hidden(data, FormatOf(file, data)))
		})
	}
	if n < 6 {
		t.Errorf("%d files", n)
	}
}

func TestWriteRefuses(t *testing.T) {
	for _, tc := range []struct {
		item *Item
		f    Format
	}{{nil, JSON}, {&Item{}, JSON}, {&Item{Request: &link.CreateRequest{}}, ""}, {&Item{Request: &link.CreateRequest{}}, "toml"}} {
		if data, _, err := Write(tc.item, tc.f); err == nil || data != nil || !strings.HasPrefix(err.Error(), "reader: write: ") {
			t.Errorf("%q: %q, %v", tc.f, data, err)
		}
	}
}

func TestReadBounded(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	const yaml = "apiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n"
	for name, tc := range map[string]struct {
		f    Format
		data string
		want string
	}{
		"yaml brackets":  {CFK, yaml + "  a: " + strings.Repeat("[", 10_000), "malformed-yaml"},
		"yaml hidden":    {CFK, yaml + "  a: " + strings.Repeat(`["]",`, 10_000), "malformed-yaml"},
		"yaml dashes":    {CFK, yaml + "  a:\n   " + strings.Repeat("- ", 10_000), "malformed-yaml"},
		"yaml keys":      {CFK, yaml + "  configs:\n" + strings.Repeat("    a: b\n", 5000), "malformed-too-many"},
		"yaml all keys":  {CFK, yaml + "  configs:\n" + strings.Repeat("    long: b\n    a: b\n", 2100), "malformed-too-many"},
		"yaml anchors":   {CFK, yaml + "  a: " + strings.Repeat("&a ", 10_000), "malformed-yaml"},
		"yaml long":      {CFK, yaml + "# " + strings.Repeat("x", document.MaxYAMLBytes), "malformed-too-long"},
		"yaml bomb":      {CFK, yaml + bomb(12) + "  aclFilters: *l11\n", "malformed-yaml"},
		"yaml bomb text": {CFK, yaml + bomb(12) + "  configs: {a: *l11}\n", "malformed-yaml"},
		"yaml merges":    {CFK, yaml + "  m: &m {a: 1, b: 2, c: 3}\n  l: [" + strings.Repeat("{<<: *m}, ", 25_000) + "]\n", "malformed-yaml"},
		"yaml objects":   {CFK, yaml + "  x:\n" + strings.Repeat("  - b: c\n    d: e\n", 3000), "not-read"},
		"yaml words":     {CFK, yaml + "  a: [" + strings.Repeat("1,", 60_000) + "]\n", "not-read"},
		"yaml blank":     {CFK, yaml + "  a: |\n    b\n" + strings.Repeat("\n", 10_000), "not-read"},
		"yaml few blank": {CFK, yaml + "  a: |\n    b\n" + strings.Repeat("\n", 1000) + "  configs: {a: 1}\n", "wrong-type"},
		"yaml itself":    {CFK, yaml + "  a: &a [*a]\n", "malformed-yaml"},
		"hcl brackets":   {Terraform, "a = " + strings.Repeat("[", 10_000), "malformed-terraform"},
		"hcl hidden":     {Terraform, "a = " + strings.Repeat(`["]",`, 10_000), "malformed-terraform"},
		"hcl signs":      {Terraform, "a = " + strings.Repeat("-", 10_000) + "1\n", "malformed-terraform"},
		"hcl conditions": {Terraform, "a = " + strings.Repeat("b ? c : ", 10_000) + "d\n", "malformed-terraform"},
		"hcl templates":  {Terraform, "a = " + strings.Repeat(`"${`, 10_000), "malformed-terraform"},
		"plan brackets":  {Terraform, `{"planned_values":` + strings.Repeat("[", 100_000), "malformed-terraform"},
		"shell quotes":   {CLI, "kafka-cluster-links " + strings.Repeat("$(", 20_000), "malformed-command"},
		"shell loops":    {CLI, strings.Repeat("while\n\n", 10_000), "malformed-command"},
		"shell braces":   {CLI, strings.Repeat("{\n", 30_000), "malformed-command"},
		"shell in a row": {CLI, strings.Repeat("\"a\" $(b) ", 1001), "malformed-no-link"},
		"shell commands": {CLI, strings.Repeat("a\n", maxCommands+1), "malformed-command"},
		"shell many":     {CLI, strings.Repeat("a\n", maxCommands), "malformed-no-link"},
		"shell values":   {CLI, "confluent kafka link create a " + strings.Repeat("$b ", 50_000), "defined-elsewhere"},
		"shell files":    {CLI, "confluent kafka link create a " + strings.Repeat("--config b ", 10_000), "malformed-too-many"},
		"shell tee":      {CLI, strings.Repeat("tee ", 50_000), "malformed-no-link"},
		"shell appends":  {CLI, "echo a > f\n" + strings.Repeat("echo a >> f\n", 20_000), "malformed-no-link"},
		"shell adds":     {CLI, "a=b\n" + strings.Repeat("a+=b\n", 50_000), "malformed-no-link"},
		"yaml long text": {CFK, yaml + "  name: &a " + strings.Repeat("x", 100_000) + "\n  aclFilters: [" + strings.Repeat("*a, ", 7000) + "]\n", "malformed-yaml"},
		"shell words":    {CLI, "confluent kafka link create a " + strings.Repeat("a.b=c ", 5000), "malformed-too-many"},
	} {
		t.Run(name, func(t *testing.T) {
			if slices.Contains([]string{"shell loops", "shell commands", "shell many", "shell adds", "shell appends", "shell tee"}, name) { // they take longer than all others
				testsize.NeedsFull(t)
			}
			items := ReadFile("f", []byte(tc.data), tc.f).Links()
			if len(items) != 1 && tc.f != CLI {
				t.Fatalf("%d items", len(items))
			}
			last := items[len(items)-1].Findings
			if len(last) == 0 || string(last[len(last)-1].Code) != tc.want {
				t.Errorf("findings %.200v, want %s", last, tc.want)
			}
		})
	}
}

// What is encoded again and again grows twice as long each time.
func TestEncodedBounded(t *testing.T) {
	const times = 60
	items := ReadFile("f.tf", []byte(`resource "confluent_cluster_link" "a" {
  config = { "acl.filters" = `+strings.Repeat("jsonencode(", times)+`"\""`+strings.Repeat(")", times)+` }
}
`), Terraform).Links()
	filters := items[0].Request.Lookup("acl.filters")
	if v := filters.Value.Reveal(); !strings.HasPrefix(v, "${jsonencode(") || len(v) > 20*times {
		t.Errorf("%d bytes: %.100s", len(v), v)
	}
}

// bomb makes lists whose aliases multiply ten times at each level.
func bomb(levels int) string {
	var b strings.Builder
	b.WriteString("  l0: &l0 [x]\n")
	for i := 1; i < levels; i++ {
		fmt.Fprintf(&b, "  l%d: &l%d [%s*l%d]\n", i, i, strings.Repeat(fmt.Sprintf("*l%d, ", i-1), 9), i-1)
	}
	return b.String()
}

// The operator writes the words of ACLs in its own way.
func TestCFKACLWords(t *testing.T) {
	items := ReadFile("west.yaml", []byte(`apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: west}
spec:
  sourceKafkaCluster: {bootstrapEndpoint: "kafka.east.example.com:9092"}
  aclFilters:
  - {resourceFilter: {resourceType: transactionId, patternType: any}, accessFilter: {operation: describeConfigs, permissionType: any, principal: "User:createTokens"}}
  - {resourceFilter: {resourceType: topic, patternType: any}, accessFilter: {operation: any, permissionType: any}}
`), CFK).Links()
	filter := ""
	for _, c := range items[0].Request.Configs {
		if c.Name == "acl.filters" {
			filter = c.Value.Reveal()
		}
	}
	for _, word := range []string{`"resourceType":"TRANSACTIONAL_ID"`, `"operation":"DESCRIBE_CONFIGS"`, `"principal":"User:createTokens"`, `"resourceType":"topic"`} {
		if !strings.Contains(filter, word) {
			t.Errorf("%s lacks %s", filter, word)
		}
	}
}
