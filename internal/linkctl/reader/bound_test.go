package reader

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// What the HCL parser would recurse into, or take too long for, is refused where
// it becomes too much, however it is written, and not before.
func TestHCLBounded(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	const (
		chained = "an expression has more than"
		joined  = "a string has too many lines"
		levels  = maxHCLChain/hclBracket + 1
		inner   = maxHCLChain - hclBracket // inside of a bracket, or before one
	)
	for name, tc := range map[string]struct {
		before, unit, after string
		// most is how often the unit may stand there.
		most int
		want string
	}{
		"splats":                  {"a = b", "[*]", "\n", inner + 1, chained},
		"splats with blanks":      {"a = b", "[ * ]", "\n", inner + 1, chained},
		"splats with attributes":  {"a = b", "[*].c", "\n", inner + 1, chained},
		"conditions of a text":    {`a = "`, "%{if b}", "\"\n", inner - hclBracket, chained},
		"loops of a text":         {`a = "`, "%{for b in c}", "\"\n", inner - hclBracket, chained},
		"conditions of a heredoc": {"a = <<E\n", "%{if b}\n", "E\n", inner - hclBracket, chained},
		"namespaces":              {"a = ", "f::", "f()\n", inner, chained},
		"signs":                   {"a = ", "-", "1\n", maxHCLChain, chained},
		"signs on lines":          {"a = (", "-\n", "1)\n", inner, chained},
		"negations in a call":     {"a = f(", "!\n", "b)\n", inner, chained},
		"conditions on lines":     {"a = [", "b?c:\n", "d]\n", inner, chained},
		"parentheses":             {"a = ", "(", "\n", levels - 1, chained},
		"loops":                   {"a = ", "[for b in c: ", "\n", levels - 1, chained},
		"blocks":                  {"", "a {\n", "", levels - 1, chained},
		"templates":               {"a = ", `"${`, "\n", levels / 2, chained},
		"heredocs":                {"a = ", "<<E\n${", "\n", levels / 2, chained},
		"digits":                  {"a = ", "9", "\n", maxHCLNumber, "a number has more"},
		"dollars":                 {`a = "`, "$$", "\"\n", 1986, joined},
		"lines":                   {"a = <<E\n", strings.Repeat("a", 60) + "\n", "E\n", 1866, joined},
		"tokens":                  {"a = [", "1,", "]\n", maxHCLTokens/2 - 3, "the file has more than"},
	} {
		for _, n := range []int{tc.most, tc.most + 1} {
			data := tc.before + strings.Repeat(tc.unit, n) + tc.after
			items := ReadFile("f.tf", []byte(data), Terraform).Links()
			if len(items) != 1 || len(items[0].Findings) != 1 {
				t.Fatalf("%s: %d items", name, len(items))
			}
			f := items[0].Findings[0]
			if refused := strings.Contains(f.Detail, tc.want); refused != (n > tc.most) || refused && (f.Code != codes.MalformedTerraform || f.Offset.Index() < len(tc.before) || f.Offset.Index() >= len(data)) {
				t.Errorf("%s: %d times: %+v, want %q", name, n, f, tc.want)
			}
		}
	}
}

// What people write is below the bounds: long lists, many lines, comments.
func TestHCLUnbounded(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	for name, data := range map[string]string{
		"signs in a list":  "a = [\n" + strings.Repeat("-1,\n", 5000) + "]\n",
		"signs in objects": "a = {\n" + strings.Repeat("b = !c\n", 5000) + "}\n",
		"attributes":       strings.Repeat("locals {\n a = b ? c[*].d : -1\n}\n", 2000),
		"comments":         strings.Repeat("# a, b, c, d, e, f, g, h: i, j, k, l, m, n, o\n", 10_000),
		"a heredoc":        "a = <<E\n" + strings.Repeat("a line of a script, as long as they are on average\n", 1000) + "E\n",
		"closed":           `a = "` + strings.Repeat("%{if b}c%{endif}", 400) + "\"\n",
	} {
		items := ReadFile("f.tf", []byte(data), Terraform).Links()
		if f := items[0].Findings[0]; f.Code != codes.MalformedNoLink {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

// Brackets that close nothing, and findings that are too many, end nothing but the list
// of findings.
func TestHCLFindings(t *testing.T) {
	if f := ReadFile("f.tf", []byte("a = b)]\n}}\n"), Terraform).Links()[0].Findings; len(f) != 1 || f[0].Code != codes.MalformedTerraform {
		t.Errorf("%v", f)
	}
	const head, field = "resource \"confluent_cluster_link\" \"a\" {\n", "unknown_%03d = 1\n"
	data := head
	for i := range 2 * link.MaxFindings {
		data += fmt.Sprintf(field, i)
	}
	f := ReadFile("f.tf", []byte(data+"}\n"), Terraform).Links()[0].Findings
	if len(f) != link.MaxFindings+1 || f[link.MaxFindings].Code != codes.MalformedTooMany {
		t.Fatalf("%d findings", len(f))
	}
	for i := range link.MaxFindings {
		if want := len(head) + i*len(fmt.Sprintf(field, i)); f[i].Offset != link.OffsetAt(want) {
			t.Errorf("finding %d is at %d, want %d", i, f[i].Offset, want)
		}
	}
}

// Aliases of a resource, or of what is in one, are read up to a bound, and a file beyond it says so.
func TestYAMLRepeated(t *testing.T) {
	var settings strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&settings, "k%d: v,", i)
	}
	resource := "{apiVersion: platform.confluent.io/v1beta1, kind: ClusterLink, metadata: {name: a}, spec: {configs: "
	whole := "apiVersion: v1\nkind: List\nitems:\n- &r " + resource + "{" + settings.String() + "}}}\n"
	parts := "x: &s {" + settings.String() + "}\nkind: List\nitems:\n"
	for name, tc := range map[string]struct {
		before, use string
		n           int
	}{
		"resources":      {whole, "- *r\n", 800},
		"most resources": {whole, "- *r\n", 7900},
		"settings":       {parts, "- " + resource + "*s}}\n", 800},
	} {
		items := ReadFile("f.yaml", []byte(tc.before+strings.Repeat(tc.use, tc.n)), CFK).Links()
		if f := items[0].Findings; len(items) != 1 || len(f) != 1 || f[0].Detail != "aliases repeat more than 2097152 bytes" || f[0].Offset.Index() < len(tc.before) {
			t.Errorf("%s: %d items, %.300v", name, len(items), f)
		}
		few := ReadFile("f.yaml", []byte(tc.before+strings.Repeat(tc.use, 20)), CFK).Links()
		if n := len(few); n < 20 || len(few[n-1].Request.Configs) != 1000 || few[n-1].Findings != nil {
			t.Errorf("%s: %d of few", name, n)
		}
	}
}
