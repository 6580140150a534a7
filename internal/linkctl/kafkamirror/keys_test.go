package kafkamirror

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// TestKeysEqualTheirOracle compares every setting with the list that was written from Apache's code.
func TestKeysEqualTheirOracle(t *testing.T) {
	text, err := os.ReadFile("testdata/keys.oracle")
	if err != nil {
		t.Fatal(err)
	}
	want := map[string][]string{}
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "#") {
			row := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			want[row[1]] = row
		}
	}
	for _, k := range Keys() {
		row := want[k.Name]
		if row == nil {
			t.Errorf("%s: not in the list, or twice in the table", k.Name)
			continue
		}
		delete(want, k.Name)
		scope, _, _ := strings.Cut(strings.TrimPrefix(string(k.Category), "mirror-"), "-")
		if scope == "security" {
			scope = "mirror"
		}
		def := map[bool]string{true: "(empty)", false: "none"}[k.HasDefault]
		if k.Default != "" {
			def = k.Default
		}
		stage := "trunk"
		if strings.HasPrefix(string(k.Source), "KPROTO") {
			stage = "prototype"
		}
		got := []string{scope, k.Name, string(k.Type), def, "", map[bool]string{true: "yes", false: "no"}[k.Sensitive], stage}
		row[3] = strings.ReplaceAll(row[3], "(JVM default)", "none")
		for i, cell := range row {
			if i != 4 && got[i] != cell {
				t.Errorf("%s: %q, the list has %q", k.Name, got, row)
				break
			}
		}
		if low := fmt.Sprintf(">= %v", k.Bounds.Min); k.Bounds.HasMin && !k.Bounds.HasMax && row[4] != low {
			t.Errorf("%s: %s, the list has %s", k.Name, low, row[4])
		}
		if (strings.HasPrefix(row[4], ">=") || strings.Contains(row[4], "..")) != k.Bounds.HasMin {
			t.Errorf("%s: bounds %+v, the list has %s", k.Name, k.Bounds, row[4])
		}
		if len(k.Values) > 0 && !strings.HasPrefix(row[4], strings.Join(k.Values, " | ")) {
			t.Errorf("%s: values %q, the list has %s", k.Name, k.Values, row[4])
		}
		if len(k.Products) != 1 || k.Products[0] != link.Kafka || !strings.Contains(k.Since, "early access") {
			t.Errorf("%s: products %s, since %q", k.Name, k.Products, k.Since)
		}
	}
	for name := range want {
		t.Errorf("%s is missing in the table", name)
	}
}
