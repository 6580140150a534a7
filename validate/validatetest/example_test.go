package validatetest_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// exampleOf reads the example of a rule; false says that it is about a file of
// another format, or that there is none.
func exampleOf(t *testing.T, r *validate.Rule) (c validatetest.Case, ok bool) {
	t.Helper()
	if r.Example == "" || strings.HasPrefix(r.Example, `{"format":`) {
		return c, false
	}
	if err := json.Unmarshal([]byte(r.Example), &c); err != nil {
		t.Fatalf("%s: %v", r.Code, err)
	}
	return c, true
}

// Each example triggers its rule and no other.
func TestExamples(t *testing.T) {
	for _, r := range validate.Rules() {
		c, ok := exampleOf(t, &r)
		if !ok {
			continue
		}
		problems, err := c.Problems()
		if err != nil {
			t.Fatalf("%s: %v", r.Code, err)
		}
		if len(problems) == 0 {
			t.Errorf("%s: the example does not trigger its rule", r.Code)
		}
		for _, p := range problems {
			if p.Code != r.Code || p.Severity != r.Severity {
				t.Errorf("%s: the example triggers another rule: %v", r.Code, &p)
			}
		}
	}
}

// What is wrong a thousand times is listed a thousand times, and then once more
// that there is more. These rules and graph-too-large alone have no example.
func TestTooMany(t *testing.T) {
	var configs, members []string
	for i := range max(link.MaxFindings, 1000) + 2 {
		configs = append(configs, fmt.Sprintf(`{"name":"unknown-%d","value":"x"}`, i))
		members = append(members, fmt.Sprintf(`"unknown-%d":0`, i))
	}
	for code, body := range map[link.Code]string{
		"too-many-problems":  `{"configs":[` + strings.Join(configs, ",") + `]}`,
		"malformed-too-many": "{" + strings.Join(members, ",") + "}",
	} {
		n := 0
		problems := validate.Create(link.DecodeCreateRequest([]byte(body)), nil)
		for _, p := range problems {
			if p.Code == code {
				n++
			}
		}
		if r, _ := validate.LookupRule(code); n != 1 || r.Example != "" {
			t.Errorf("%s is listed %d times of %d, its example is %q", code, n, len(problems), r.Example)
		}
	}
	for _, r := range validate.Rules() {
		if r.Example == "" && r.Code != "too-many-problems" && r.Code != "malformed-too-many" && r.Code != "graph-too-large" {
			t.Errorf("%s has no example", r.Code)
		}
	}
}
