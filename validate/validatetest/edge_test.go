package validatetest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/keyneeds"
	"github.com/clusterlink-go/clusterlink/internal/testutil/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/internal/mistakes"
)

// The cases edge-* have the values at and beyond the limits of all numbers, booleans and classes, and the longest prefix. They
// follow from the table of keys, which also decides whether each value is accepted.
func TestEdgeCases(t *testing.T) {
	lines := map[string]string{} // by key
	for i := range 4 {
		for _, kind := range []string{"accepted", "rejected"} {
			r := link.NewCreateRequest("bootstrap.servers", "kafka.lisbon.example.com:9093")
			for _, key := range link.Keys() {
				values, rejected := mistakes.Edges(&key)
				if kind == "rejected" {
					values = rejected
				}
				excludesPrefix := key.Name == "acl.sync.enable" || slices.ContainsFunc(keyneeds.Of(key.Name), func(n keyneeds.Need) bool {
					return n.Key == "acl.sync.enable" && n.IsChecked()
				})
				needsList := key.Name == "config.providers.file.class"
				if i < len(values) && len(key.Values) == 0 && !strings.HasPrefix(key.Name, "local.") && !excludesPrefix && !needsList {
					mistakes.Add(r, key.Name, values[i])
				}
			}

			problems := validate.Create(link.DecodeCreateRequest(r.AppendJSON(nil)), nil)
			for _, entry := range r.Configs[1:] {
				checkVerdict(t, &entry, problems, kind == "rejected")
				lines[entry.Name] += edgeLine(fmt.Sprintf("edge-%s-%d", kind, i+1), &entry, problems)
			}
		}
	}

	var table strings.Builder
	for _, key := range link.Keys() {
		table.WriteString(lines[key.Name])
	}
	golden.File(t, "validate/validatetest/cases/edges.tsv", table.String())
}

func edgeLine(name string, entry *link.Config, problems validate.Problems) string {
	columns := []string{entry.Name, name, entry.Value.Reveal()}
	for i := range problems {
		switch p := &problems[i]; p.Pointer {
		case entry.NamePointer():
			columns = append(columns, string(p.Code)+"/name")
		case entry.ValuePointer():
			columns = append(columns, string(p.Code)+"/value")
		}
	}
	return strings.Join(columns, "\t") + "\n"
}

func checkVerdict(t *testing.T, entry *link.Config, problems validate.Problems, rejected bool) {
	t.Helper()
	byType := []link.Code{"value-not-boolean", "value-not-number", "value-out-of-bounds", "value-beyond-known-bounds", "value-below-zero", "value-unknown", "value-no-class", "prefix-length"}
	found := slices.ContainsFunc(problems, func(p validate.Problem) bool { return p.Key == entry.Name && slices.Contains(byType, p.Code) })
	if found != rejected {
		t.Errorf("%s=%s: rejected is %t, want %t", entry.Name, entry.Value.Reveal(), found, rejected)
	}
}
