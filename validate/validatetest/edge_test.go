package validatetest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/golden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// The cases edge-* have the values at and beyond the limits of all numbers, booleans and classes, and the longest prefix. They
// follow from the table of keys, which also decides whether each value is accepted.
func TestEdgeCases(t *testing.T) {
	for i := range 4 {
		for _, kind := range []string{"accepted", "rejected"} {
			r := link.NewCreateRequest("bootstrap.servers", "kafka.lisbon.example.com:9093")
			for _, key := range keys {
				values, rejected := edges(&key)
				if kind == "rejected" {
					values = rejected
				}
				excludesPrefix := key.Name == "acl.sync.enable"
				needsList := key.Name == "config.providers.file.class"
				if i < len(values) && len(key.Values) == 0 && !strings.HasPrefix(key.Name, "local.") && !excludesPrefix && !needsList {
					add(r, key.Name, values[i])
				}
			}

			c := Case{Why: fmt.Sprintf("Values that are only just %s by the types and bounds of their keys.", kind)}
			c.Body = r.AppendJSON(nil)
			problems := validate.Create(link.DecodeCreateRequest(c.Body), nil)
			for _, entry := range r.Configs[1:] {
				checkVerdict(t, &entry, problems, kind == "rejected")
			}

			for i := range problems {
				c.Want = append(c.Want, Found(&problems[i]))
			}
			text, err := json.MarshalIndent(map[string]any{"why": c.Why, "body": c.Body, "want": c.Want}, "", "  ")
			if err != nil {
				t.Fatal(err)
			}
			golden.File(t, fmt.Sprintf("validate/validatetest/cases/edge-%s-%d.json", kind, i+1), string(text)+"\n")
		}
	}
}

func checkVerdict(t *testing.T, entry *link.Config, problems validate.Problems, rejected bool) {
	t.Helper()
	byType := []link.Code{"value-not-boolean", "value-not-number", "value-out-of-bounds", "value-beyond-known-bounds", "value-below-zero", "value-unknown", "value-no-class", "prefix-length"}
	found := slices.ContainsFunc(problems, func(p validate.Problem) bool { return p.Key == entry.Name && slices.Contains(byType, p.Code) })
	if found != rejected {
		t.Errorf("%s=%s: rejected is %t, want %t", entry.Name, entry.Value.Reveal(), found, rejected)
	}
}
