//go:build !race

package listing_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/testutil"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// A listing may have a million mirror topics, and each takes little to read.
func TestRowAllocations(t *testing.T) {
	const rows, most = 1000, 26
	table := []byte("Link Name | Mirror Topic Name | Source Topic Name | Mirror Status\n" +
		"----------+-------------------+-------------------+--------------\n" +
		strings.Repeat("dr        | orders            | orders            | ACTIVE\n", rows))
	total := testing.AllocsPerRun(5, func() {
		l := &listing.Listing{}
		if err := l.Add(table); err != nil || len(l.Mirrors) != rows {
			t.Fatalf("%d mirror topics, %v", len(l.Mirrors), err)
		}
	})
	if perRow := total / rows; perRow > most {
		t.Errorf("%.1f allocations for each row, want at most %d", perRow, most)
	}
}

// What is long or has many names takes time and memory in proportion to it.
func TestGrowth(t *testing.T) {
	const lines, most = 20_000, 100 << 20
	long := "Link Name | Mirror Topic\n----------+-------------\ndr        | a\n" + strings.Repeat("          | b\n", lines)
	l := &listing.Listing{}
	total, _ := testutil.Memory(func() { _ = l.Add([]byte(long)) })
	if len(l.Mirrors) != 1 || len(l.Mirrors[0].MirrorTopicName) != 1+lines*len(" b") || total > most {
		t.Errorf("%d mirror topics, %d MiB for a name of %d lines", len(l.Mirrors), total>>20, lines)
	}
	names := "- name: other\n  name: dr\n  state: ACTIVE\n" // keys are not compared with each other
	for i := range 1000 {
		names += "  own" + strconv.Itoa(i) + ": x\n"
	}
	if err := l.Add([]byte(names)); err != nil || l.Links[0].LinkName != "dr" || len(l.Skipped) != 100 {
		t.Errorf("%+v with %d names skipped, %v", l.Links, len(l.Skipped), err)
	}
	handles := ""
	for i := range 1000 {
		handles += "%TAG !a" + strconv.Itoa(i) + "! b\n"
	}
	if err := l.Add([]byte(handles + "---\nname: dr\nstate: ACTIVE\n")); err == nil {
		t.Error("1000 handles of tags are read, each compared with each")
	}
}

// Many small outputs cost in proportion to their number. If each were read together with all
// others, four times as many would cost sixteen times as much.
func TestManyOutputs(t *testing.T) {
	few := testsize.Of(1000, 5000)
	if testing.Short() {
		few = 500
	}

	for name, output := range map[string]string{
		"arrays on one line":  "[]",
		"arrays":              "[]\n",
		"objects on one line": "{}",
		"blank lines":         "\n",
		"YAML documents":      "---\n",
		"open tags":           "<a\n",
		"errors":              "Error: a\n",
		"borders of tables":   "+--+\n",
		"YAML items":          "  - a:\n",
		"prompts":             "> a\n",
		"wrapped JSON":        "{\"a\":\"b\nc\"}\n",
		"topics":              "Topic: " + strings.Repeat("a", 70) + "\n",
		"tables of one row":   "a | b\n\n",
		"prefixed log lines":  "ops-1 | a\n",
		"labelled values":     "a : b\n",
		"underlined headings": "a b\n- -\n",
	} {
		t.Run(name, func(t *testing.T) {
			allocated := func(n int) uint64 {
				document := []byte("[]" + strings.Repeat(output, n))
				total, _ := testutil.Memory(func() {
					// Most of these documents are rejected. That must be cheap too.
					_ = new(listing.Listing).Add(document)
				})
				return total
			}

			// Slices grow in steps, and the first use of a pattern allocates.
			const factor, slack = 7, 64 << 10
			small, large := allocated(few), allocated(4*few)
			if large > factor*small+slack {
				t.Errorf("%d outputs allocate %d bytes, %d outputs %d bytes", few, small, 4*few, large)
			}
		})
	}
}
