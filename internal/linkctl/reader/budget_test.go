package reader

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// What a script uses again and again is read up to a bound, and what is not read
// says so where it is used.
func TestScriptBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	const (
		create  = "confluent kafka link create west "
		request = "curl -X POST \"$R/clusters/c/links?link_name=west\" "
		body    = `{"configs":[{"name":"a","value":"b"}]`
		size    = maxUsed / 4
		uses    = 6
	)
	line := "a=" + strings.Repeat("b", 61) + "\n"
	settings := strings.Repeat(line, size/len(line))
	long := body + strings.Repeat(" ", size-len(body)-2) + "}"
	for name, tc := range map[string]struct {
		before, use string
		// configs is how many a use makes.
		configs int
	}{
		"file of settings":   {"cat > f <<E\n" + settings + "E\n", create + "--config f\n", size / 64},
		"file of properties": {"cat > f <<E\n" + settings + "E\n", "kafka-cluster-links --create --link west --config-file f\n", size / 64},
		"file of a filter":   {"cat > f <<E\n" + settings + "E\n", "kafka-cluster-links --create --link west --acl-filters-json-file f\n", 1},
		"body":               {"cat > f <<E\n" + long + "\nE\n", request + "-d @f\n", 1},
		"variable":           {"A='" + long + "'\n", request + "-d \"$A\"\n", 1},
		"output":             {"cat > f <<E\n" + long + "\nE\n", request + "-d \"$(cat f)\"\n", 1},
		"pipe":               {"cat > f <<E\n" + long + "\nE\n", "cat f | " + request + "-d @-\n", 1},
	} {
		if !testsize.Full() && name != "file of settings" && name != "variable" && name != "pipe" {
			continue
		}
		script := tc.before + strings.Repeat(tc.use, uses)
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		if len(items) != uses {
			t.Fatalf("%s: %d items", name, len(items))
		}
		for k := range items {
			i := &items[k]
			spent := k >= maxUsed/size
			if spent {
				f := i.Findings[0]
				if len(i.Findings) != 1 || f.Code != codes.MalformedTooLong || !strings.Contains(f.Detail, "1048576 bytes") || f.Cure == "" || f.Offset.Index() < len(script)-(uses-k)*len(tc.use)-1 {
					t.Errorf("%s: use %d: %v", name, k, i.Findings)
				}
			} else if len(i.Findings) > 0 || len(i.Request.Configs) < tc.configs {
				t.Errorf("%s: use %d: %d configs, %.200v", name, k, len(i.Request.Configs), i.Findings)
			}
		}
	}
}

// One command that uses one file again and again.
func TestScriptBudgetOfOne(t *testing.T) {
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	for name, script := range map[string]string{
		"settings": "cat > f <<E\n" + strings.Repeat("a=b\n", 2000) + "E\nconfluent kafka link create west " + strings.Repeat("--config f ", 300),
		"body":     "cat > f <<E\n{\"configs\":[]" + strings.Repeat(" ", 500_000) + "}\nE\ncurl -X POST \"$R/clusters/c/links?link_name=west\" " + strings.Repeat("-d @f ", testsize.Of(5, 200)),
		"input":    "curl -X POST \"$R/clusters/c/links?link_name=west\" " + strings.Repeat("-d @- ", testsize.Of(5, 200)) + "<<E\n{\"configs\":[]" + strings.Repeat(" ", 500_000) + "}\nE\n",
	} {
		if name == "settings" && !testsize.Full() {
			continue
		}
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		last := items[0].Findings[len(items[0].Findings)-1]
		if len(items) != 1 || last.Code != codes.MalformedTooLong || len(items[0].Request.Configs) > maxUsed/4 {
			t.Errorf("%s: %d configs, %v", name, len(items[0].Request.Configs), last)
		}
	}
}

// Each use of a here-document counts, also if the uses are not joined into one text.
func TestBudgetOfInput(t *testing.T) {
	s := newScript(&found{budget: newBudget(disk{})})
	s.cmd = &shellCommand{input: &document.Fragment{Text: make([]byte, maxUsed/2)}}
	for i, want := range []bool{true, true, false} {
		if read := s.content(&document.Fragment{Text: []byte("-")}) != nil; read != want {
			t.Errorf("use %d: read %t, want %t", i, read, want)
		}
	}
}

// Scripts in resources, and resources in scripts, have one budget together.
func TestOneBudgetAFile(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	const (
		settings = 2000
		uses     = 60
		aliases  = 40
	)
	script := "cat > f <<F\n" + strings.Repeat("a=b\n", settings) + "F\nconfluent kafka link create west " + strings.Repeat("--config f ", uses)
	provisioner := "resource \"a\" \"b\" {\n provisioner \"local-exec\" {\n  command = <<E\n" + script + "\nE\n }\n}\n"
	resources := "kubectl apply -f - <<E\nkind: List\nitems:\n- &r {apiVersion: platform.confluent.io/v1, kind: ClusterLink, spec: {configs: {k: " +
		strings.Repeat("v", 12*settings) + "}}}\n" + strings.Repeat("- *r\n", aliases) + "E\n"
	for name, tc := range map[string]struct {
		f    Format
		one  string
		want link.Code
	}{
		"scripts in resources": {Terraform, provisioner, codes.MalformedTooLong},
		"resources in scripts": {CLI, resources, codes.MalformedYAML},
	} {
		code := func(n int) link.Code {
			items := ReadFile("f", []byte(strings.Repeat(tc.one, n)), tc.f).Links()
			for _, f := range items[len(items)-1].Findings {
				if f.Code.Malformed() {
					return f.Code
				}
			}
			return ""
		}
		if one, three := code(1), code(3); one != "" || three != tc.want {
			t.Errorf("%s: %q where there is one, %q where there are three", name, one, three)
		}
	}
}

// A file that is added to itself is twice as long each time.
func TestAddedToItself(t *testing.T) {
	for _, doubles := range []string{"cat f >> f\n", "cat f | tee -a f\n", "cat f >> g\ncat g >> f\n"} {
		script := "echo a=b > f\necho a=b > g\n" + strings.Repeat(doubles, 60) + "confluent kafka link create west --config-file f\n"
		items := ReadFile("f.sh", []byte(script), CLI).Links()
		if f := items[0].Findings; len(items) != 1 || len(f) != 1 || f[0].Code != codes.MalformedTooLong {
			t.Errorf("%q: %v", doubles, f)
		}
	}
}

// The settings of a provider are those of each resource, up to a bound.
func TestProviderBudget(t *testing.T) {
	secret := strings.Repeat("s", maxUsed/4-len("a")) // the login has the id too
	data := "provider \"confluent\" {\n oauth {\n  oauth_external_client_secret = \"" + secret + "\"\n }\n}\n" +
		strings.Repeat("resource \"confluent_cluster_link\" \"a\" {\n link_name = \"<name>\"\n source_kafka_cluster {\n id = \"a\"\n }\n destination_kafka_cluster {\n id = \"b\"\n rest_endpoint = \"https://r\"\n }\n}\n", 6)
	for k, i := range ReadFile("f.tf", []byte(data), Terraform).Links() {
		c := i.Request.Lookup("sasl.jaas.config")
		if k < 4 && (c == nil || !strings.Contains(c.Value.Reveal(), secret)) {
			t.Errorf("resource %d lacks its settings", k)
		}
		if k >= 4 && (c != nil || len(i.Findings) != 1 || i.Findings[0].Code != codes.MalformedTooLong) {
			t.Errorf("resource %d: %v", k, i.Findings)
		}
	}
}

// A file defines so many links and no more.
func TestItemsBounded(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("reads large inputs")
	}

	const one = "confluent kafka link create a\n"
	for _, more := range []int{0, 1} {
		items := ReadFile("f.sh", []byte(strings.Repeat(one, maxItems+more)), CLI).Links()
		last := items[len(items)-1]
		if more == 0 {
			if len(items) != maxItems || len(last.Findings) > 0 {
				t.Errorf("%d items, the last with %v", len(items), last.Findings)
			}
			continue
		}
		if len(items) != maxItems+1 || len(last.Findings) != 1 || last.Findings[0].Code != codes.MalformedTooMany || last.Findings[0].Offset != link.OffsetAt(maxItems*len(one)) || last.Index != maxItems {
			t.Errorf("%d more: %d items, the last with %v", more, len(items), last.Findings)
		}
	}
}

// What is known after a plan is applied is named by its path, as long as that is of
// use.
func TestUnknownNamed(t *testing.T) {
	long := strings.Repeat("m", 2*maxAddress)
	for address, want := range map[string]string{"a.b": "${a.b.config.link.mode}", long: "${" + long[:maxAddress] + "}"} {
		plan := `{"resource_changes":[{"address":"` + address + `","type":"confluent_cluster_link","change":{
			"after":{"config":{"acl.sync.enable":"true"}},"after_unknown":{"config":{"link.mode":true,"acl.sync.enable":false},"id":true}}}]}`
		r := ReadFile("plan.json", []byte(plan), Terraform).Links()[0].Request
		if v, _ := r.Value("link.mode"); r.Configs[len(r.Configs)-1].Value.Reveal() != want {
			t.Errorf("%s, want %s", v, want)
		}
		if c := r.Lookup("acl.sync.enable"); c == nil || c.Value.Reveal() != "true" {
			t.Errorf("what is known is %v", c)
		}
	}
}

// A member that is written counts before a merged one, and one that was merged
// first before later ones.
func TestYAMLMerged(t *testing.T) {
	const head = "x: &x {a: x, b: x}\ny: &y {b: y, c: y, d: y}\napiVersion: platform.confluent.io/v1beta1\nkind: ClusterLink\nspec:\n  configs: "
	for configs, want := range map[string]string{
		"{<<: *x, <<: *y, d: z}": "a=x b=x c=y d=z",
		"{d: z, <<: [*y, *x]}":   "a=x b=y c=y d=z",
		"{<<: *y}":               "b=y c=y d=y",
		"\n    <<: [*x, *y]":     "a=x b=x c=y d=y",
	} {
		var got []string
		for _, c := range ReadFile("f.yaml", []byte(head+configs+"\n"), CFK).Links()[0].Request.Configs {
			got = append(got, c.Name+"="+c.Value.Reveal())
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v, want %s", configs, got, want)
		}
	}
}
