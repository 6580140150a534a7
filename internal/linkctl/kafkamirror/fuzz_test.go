package kafkamirror

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// TestCommon compares the search for a common name with package regexp.
func TestCommon(t *testing.T) {
	for _, c := range []struct{ include, exclude, other, want string }{
		{".*", "", ".*", "a"},
		{"orders-.*", "", ".*-eu", "orders-eu"},
		{"a|b", "a", "[ab]", "b"},
		{"a+", "a", "a*", "aa"},
		{"^x$", "", "x", "x"},
		{"x", "", "y", ""},
		{`\bab\b`, "", "a.", "ab"},
		{"(?i)ORD", "ord", "ord|Ord", "Ord"},
		{"a{1", "", ".*", ""},
		{"", "", ".*", ""},
	} {
		var x search
		if got, sure := x.common(selects(c.include, c.exclude), selects(c.other, "")); got != c.want || !sure {
			t.Errorf("%+v: %q, %t", c, got, sure)
		}
	}
}

// FuzzCommon: a name that is found matches as package regexp says.
func FuzzCommon(f *testing.F) {
	f.Add("orders-.*", "orders-a.*")
	f.Add(`[^a-c]{2}\b.`, "d")
	f.Fuzz(func(t *testing.T, include, exclude string) {
		if strings.Contains(include+exclude, ",") || len(include)+len(exclude) > 100 {
			return
		}
		var x search
		name, _ := x.common(selects(include, exclude))
		if name == "" {
			return
		}
		whole := func(expression string) bool {
			r, err := regexp.Compile(`\A(?:` + strings.TrimSpace(expression) + `)\z`)
			return err == nil && strings.TrimSpace(expression) != "" && r.MatchString(name)
		}
		if !whole(include) || whole(exclude) {
			t.Errorf("%q is not what %q takes without %q", name, include, exclude)
		}
	})
}

// FuzzFiles: no text stops the readers, and each finding has a code.
func FuzzFiles(f *testing.F) {
	f.Add("MIRROR TOPIC PARTITION RETRY ERROR\nm t 0 1/2 gone\n")
	f.Add(`[{"mirror":"m","topic":"t","state":"FAILED"}]`)
	f.Add("TOPIC;a||GROUP;b;;READ")
	f.Fuzz(func(t *testing.T, text string) {
		if o, ok := ReadOutput(text); !ok && len(o.Partitions)+len(o.Mirrors) > 0 {
			t.Errorf("%+v without a table", o)
		}
		req := link.NewCreateRequest("acls.include", text, "topics.include", text, "fetch.min.bytes", text, text, "x")
		for _, finding := range Check(req, true) {
			if finding.Code == "" {
				t.Error("a finding without a code")
			}
		}
		CheckName(text, 0)
	})
}

// Long lists and many mirrors are compared as far as the bounds allow.
func TestBounds(t *testing.T) {
	if testing.Short() {
		t.Skip("compares many patterns")
	}

	var names []string
	for i := range 2000 {
		names = append(names, fmt.Sprintf("topic-%d.*", i))
	}
	req := link.NewCreateRequest("bootstrap.servers", "a:1,b:1", "topics.include", strings.Join(names, ","))
	var list []Place
	for i := range 40 {
		list = append(list, Place{fmt.Sprint(i), "a:1", req})
	}
	if flows, _, all := Graph(list); len(flows) != 40 || all {
		t.Errorf("%d flows, all compared: %t", len(flows), all)
	}
}
