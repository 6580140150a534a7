//go:build !race

package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// adversary is a command with an input that is made to cost it more than others;
// package reader has those that are made for its formats.
type adversary struct {
	name, args string
	// repeat stands between before and after as often as there is room; %d counts.
	before, repeat, after string
}

var adversaries = []adversary{
	{"definitions with problems", "check --input json", "[", `{"link_name":"a","request":{"x":1}},`, `{"request":{}}]`},
	{"problems of a command", "check --input cli", "", "confluent kafka link create \"\" x y --a --b\n", ""},
	{"problems as SARIF", "check --input cli --format sarif", "", "confluent kafka link create \"\" x y --a --b\n", ""},
	{"problems in a line", "check --input cli", "confluent kafka link create a ", "--a%d ", "\n"},
	{"settings", "check --input properties", "", "acl.sync.m%d=b\n", ""},
	{"suppressions", "check --input properties", "", "# linkctl:ignore unknown-key\na%d=b\n", ""},
	{"resources of aliases", "check --input cfk", "apiVersion: v1\nkind: List\nitems:\n- &r {apiVersion: platform.confluent.io/v1, kind: ClusterLink, spec: {configs: {a: b}}}\n", "- *r\n", ""},
	{"operations", "check --input cli", "", "confluent kafka mirror create t%d --link a\n", ""},
	{"changes in nested branches", "check --input cli", strings.Repeat("if a; then\n", 90), "v%d=1\n", strings.Repeat("fi\n", 90)},
	{"links of one name", "graph --input cli", "", "confluent kafka link create a\n", ""},
	{"links to one cluster", "graph --input cli", "", "confluent kafka link create a%d --cluster d --source-cluster s%d --config auto.create.mirror.topics.enable=true\n", ""},
	{"a ring of links", "graph --input terraform", `{"planned_values":{"root_module":{"resources":[`, `{"type":"confluent_cluster_link","values":{"link_name":"a",` +
		`"source_kafka_cluster":[{"id":"c%d"}],"destination_kafka_cluster":[{"id":"c%d0"}],"config":{"auto.create.mirror.topics.enable":"true","auto.create.mirror.topics.filters":` +
		`"{\"topicFilters\":[{\"name\":\"*\",\"patternType\":\"LITERAL\",\"filterType\":\"INCLUDE\"}]}"}}},`, "0]}}}"},
	{"settings that are lost", "convert --to cfk --input properties", "", "a\n", ""},
	{"definitions to write", "convert --to terraform --input cli", "", "confluent kafka link create a\n", ""},
}

// input is one of about size bytes.
func (a adversary) input(size int) []byte {
	b := bytes.NewBufferString(a.before)
	for i := 0; b.Len()+len(a.repeat)+len(a.after) < size; i++ {
		b.WriteString(strings.ReplaceAll(a.repeat, "%d", fmt.Sprint(i)))
	}
	return append(b.Bytes(), a.after...)
}

func (a adversary) run(input []byte) {
	run(append(strings.Fields(a.args), lint.StdinName), bytes.NewReader(input), io.Discard, io.Discard)
}

// TestGrowth: a part of the longest file takes a good deal less memory than the
// longest may. The time is [BenchmarkGrowth]'s.
func TestGrowth(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	part, most := testsize.Of(32, 4), testsize.Of[uint64](48<<20, 128<<20)
	for i, a := range adversaries {
		if !testsize.Includes(i, 7) {
			continue
		}
		input := a.input(link.MaxBytes / part)
		if _, atOnce := testutil.Memory(func() { a.run(input) }); atOnce > most {
			t.Errorf("%s: %d MiB at once for %d bytes", a.name, atOnce>>20, len(input))
		}
	}
}

// BenchmarkGrowth measures by how much more time a file takes that is six times as
// long: about 6, where 36 would grow with the square. The longer one is the longest
// that is read; none may take 2 s.
func BenchmarkGrowth(b *testing.B) {
	const factor = 6
	for _, a := range adversaries {
		b.Run(a.name, func(b *testing.B) {
			short, long := a.input(link.MaxBytes/factor), a.input(link.MaxBytes)
			var few, many time.Duration
			for b.Loop() {
				start := time.Now()
				a.run(short)
				middle := time.Now()
				a.run(long)
				few, many = few+middle.Sub(start), many+time.Since(middle)
			}
			b.ReportMetric(float64(many)/float64(few), "times")
		})
	}
}

// The lines of so many problems are shown and no more; the problems are told all the
// same.
func TestExcerptsBounded(t *testing.T) {
	testsize.NeedsFull(t)
	const more = 10
	in := strings.Repeat("confluent kafka link create\n", maxExcerpts+more)
	var out strings.Builder
	run([]string{"check", "--input", string(reader.CLI), lint.StdinName}, strings.NewReader(in), &out, io.Discard)
	if told, shown := strings.Count(out.String(), "does not name the link"), strings.Count(out.String(), " | confluent"); shown != maxExcerpts || told < shown {
		t.Errorf("%d problems and %d lines", told, shown)
	}
}

// A log has so many results, and says how many there are besides.
func TestResultsBounded(t *testing.T) {
	d := lint.NewUnreadable("f", nil)
	d.Problems = make(validate.Problems, maxResults+3)
	out, err := json.Marshal(sarifReport([]*lint.Definition{d}, lint.Identify))
	if err != nil {
		t.Fatal(err)
	}
	if n := bytes.Count(out, []byte(`"ruleId"`)); n != maxResults || !bytes.Contains(out, []byte(`"3 more problems are not listed."`)) {
		t.Errorf("%d results", n)
	}
}

// TestOneMaskADocument: a plan of many links, each with a problem, is looked at
// once. A mask for each link takes over 200 MB here.
func TestOneMaskADocument(t *testing.T) {
	const count = 500
	one := `{"type":"confluent_cluster_link","values":{"link_name":"a","config":{"link.mode":"SOURCE","own":"plain"}}}`
	data := `{"planned_values":{"root_module":{"resources":[` + strings.Repeat(one+",\n", count-1) + one + `]}}}`
	list := lint.Links(define(data, reader.Terraform))
	if len(list) != count {
		t.Fatalf("%d definitions, want %d", len(list), count)
	}
	at := link.OffsetAt(strings.Index(data, `"SOURCE`))
	for _, d := range list {
		d.Problems = validate.Problems{{Code: "some-code", Severity: validate.SeverityError, Message: "wrong", Offset: at}}
	}
	var before, after runtime.MemStats
	out := newText(&env{out: &output{w: io.Discard}})
	runtime.ReadMemStats(&before)
	out.list(&options{Linter: &lint.Linter{}}, list)
	runtime.ReadMemStats(&after)
	if size := after.TotalAlloc - before.TotalAlloc; size > 32<<20 {
		t.Errorf("printing %d problems took %d MB, want 32 at most", count, size>>20)
	}
}
