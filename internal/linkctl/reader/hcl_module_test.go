package reader

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
)

// cluster is the block of a cluster with all that the provider demands.
func cluster(name, endpoint string) string {
	return name + `_kafka_cluster {
  id = "lkc-` + name + `"
  ` + endpoint + `
  credentials {
    key = "K"
    secret = "S"
  }
}
`
}

// The address at which the provider calls a cluster, and the one to which the link connects.
const (
	called  = `rest_endpoint = "https://r.example.com"`
	dialled = `bootstrap_endpoint = "b.example.com:9092"`
)

// resource is a link called both, with what more there is in it.
func resource(label, mode, more string) string {
	blocks := map[string]string{
		"SOURCE": "link_mode = \"SOURCE\"\n" + cluster("source", called) + cluster("destination", dialled),
		"INBOUND": "connection_mode = \"INBOUND\"\n" + cluster("destination", called) +
			"source_kafka_cluster {\n  id = \"lkc-source\"\n" + dialled + "\n}\n",
		"BIDIRECTIONAL": "link_mode = \"BIDIRECTIONAL\"\n" + strings.Replace(cluster("local", called), "lkc-local", "lkc-"+label, 1) + cluster("remote", dialled),
	}
	return fmt.Sprintf("resource \"confluent_cluster_link\" %q {\nlink_name = \"both\"\n%s%s\n}\n", label, blocks[mode], more)
}

// codesIn reads each file with its folder, and returns what is found: the file and the
// code, in order.
func codesIn(files map[string]string) string {
	folder := fstest.MapFS{}
	for name, text := range files {
		folder[name] = &fstest.MapFile{Data: []byte(text)}
	}
	var found []string
	for _, name := range []string{"a.tf", "b.tf", "c.tf"} {
		if files[name] == "" {
			continue
		}
		for _, item := range ReadFileIn(folder, name, []byte(files[name]), Terraform).Links() {
			for _, f := range item.Findings {
				if f.Code != codes.MalformedNoLink {
					found = append(found, name+" "+string(f.Code))
				}
			}
		}
	}
	return strings.Join(found, ", ")
}

// Halves of a link are found wherever they stand in a module, and so is what makes one
// wait for the other.
func TestHalvesOfAModule(t *testing.T) {
	const on, off = "count = var.flip ? 1 : 0\n", "count = var.flip ? 0 : 1\n"
	const sleep = "resource \"time_sleep\" \"w\" {\n  depends_on = [confluent_cluster_link.in]\n}\n"
	for name, tc := range map[string]struct {
		files map[string]string
		want  string
	}{
		"in one file":          {map[string]string{"a.tf": resource("in", "INBOUND", "") + resource("out", "SOURCE", "")}, "a.tf halves-at-once"},
		"in two":               {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "")}, "b.tf halves-at-once"},
		"in two, other order":  {map[string]string{"b.tf": resource("in", "INBOUND", ""), "a.tf": resource("out", "SOURCE", "")}, "a.tf halves-at-once"},
		"both dial":            {map[string]string{"a.tf": resource("east", "BIDIRECTIONAL", ""), "b.tf": resource("west", "BIDIRECTIONAL", "")}, "b.tf halves-at-once"},
		"both dial, by name":   {map[string]string{"a.tf": resource("west", "BIDIRECTIONAL", ""), "b.tf": resource("east", "BIDIRECTIONAL", "")}, "a.tf halves-at-once"},
		"waits":                {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "depends_on = [confluent_cluster_link.in]")}, ""},
		"waits, in quotes":     {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", `depends_on = ["confluent_cluster_link.in"]`)}, ""},
		"waits for another":    {map[string]string{"a.tf": resource("in", "INBOUND", "") + strings.ReplaceAll(resource("in2", "INBOUND", ""), "both", "other"), "b.tf": resource("out", "SOURCE", "# confluent_cluster_link.in\ndepends_on = [confluent_cluster_link.in2]")}, "b.tf halves-at-once"},
		"waits for a while":    {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "depends_on = [time_sleep.w]"), "c.tf": sleep}, ""},
		"waits by a value":     {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "config = { \"acl.sync.ms\" = local.ms }"), "c.tf": "locals {\n  ms = length(confluent_cluster_link.in.id)\n}\n# confluent\n"}, ""},
		"waits by data":        {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "depends_on = [data.http.w]"), "c.tf": "data \"http\" \"w\" {\n  url = confluent_cluster_link.in.id\n}\n"}, ""},
		"waits by a module":    {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "depends_on = [module.w]"), "c.tf": "module \"w\" {\n  id = confluent_cluster_link.in.id\n}\n"}, ""},
		"waits for nothing":    {map[string]string{"a.tf": resource("in", "INBOUND", ""), "b.tf": resource("out", "SOURCE", "depends_on = [module.w, data.http.w]"), "c.tf": "moved \"w\" {\n  id = confluent_cluster_link.in.id\n}\n"}, "b.tf halves-at-once"},
		"waits the wrong way":  {map[string]string{"a.tf": resource("in", "INBOUND", "depends_on = [confluent_cluster_link.out]"), "b.tf": resource("out", "SOURCE", "")}, "a.tf halves-in-wrong-order"},
		"another example":      {map[string]string{"a.tf": resource("in", "INBOUND", "") + resource("out", "SOURCE", ""), "b.tf": resource("in", "INBOUND", "") + resource("out", "SOURCE", "depends_on = [confluent_cluster_link.in]")}, "a.tf halves-at-once"},
		"opposite counts":      {map[string]string{"a.tf": resource("in", "INBOUND", on) + resource("out", "SOURCE", off)}, ""},
		"unrelated counts":     {map[string]string{"a.tf": resource("in", "INBOUND", on) + resource("out", "SOURCE", "count = var.n")}, "a.tf halves-at-once"},
		"two pairs by count":   {map[string]string{"a.tf": resource("in", "INBOUND", on) + resource("in2", "INBOUND", off) + resource("out", "SOURCE", on+"depends_on = [confluent_cluster_link.in]"), "b.tf": resource("out2", "SOURCE", off)}, "b.tf halves-at-once"},
		"both dial, one waits": {map[string]string{"a.tf": resource("east", "BIDIRECTIONAL", "depends_on = [confluent_cluster_link.west]"), "b.tf": resource("west", "BIDIRECTIONAL", "")}, ""},
	} {
		if got := codesIn(tc.files); got != tc.want {
			t.Errorf("%s: found %q, want %q", name, got, tc.want)
		}
	}
}

// What the provider refuses to go without is missed, unless its own block, which may be
// in another file, has it.
func TestWhatTheProviderDemands(t *testing.T) {
	without := func(text string, lines ...string) string {
		for _, l := range lines {
			text = strings.ReplaceAll(text, l, "")
		}
		return text
	}
	const credentials = "  credentials {\n    key = \"K\"\n    secret = \"S\"\n  }\n"
	source := resource("l", "SOURCE", "")
	for name, tc := range map[string]struct {
		files map[string]string
		want  string
	}{
		"all there":              {map[string]string{"a.tf": source}, ""},
		"no credentials":         {map[string]string{"a.tf": without(source, credentials)}, "a.tf missing-field, a.tf missing-field"},
		"no rest_endpoint":       {map[string]string{"a.tf": without(source, "  rest_endpoint = \"https://r.example.com\"\n")}, "a.tf missing-field"},
		"an identity pool":       {map[string]string{"a.tf": without(source, credentials), "b.tf": "provider \"confluent\" {\n  oauth {\n    oauth_identity_pool_id = \"pool-1\"\n  }\n}\n"}, ""},
		"another's pool":         {map[string]string{"a.tf": without(source, credentials), "b.tf": "provider \"other\" {\n  oauth {\n    oauth_identity_pool_id = \"pool-1\"\n  }\n}\n"}, "a.tf missing-field, a.tf missing-field"},
		"a setting of the list":  {map[string]string{"a.tf": resource("l", "SOURCE", "config = { \"acl.sync.ms\" = \"6000\" }")}, ""},
		"one beside it":          {map[string]string{"a.tf": resource("l", "SOURCE", "config = { \"request.timeout.ms\" = \"6000\" }")}, "a.tf fixed-by-tool"},
		"one that is none":       {map[string]string{"a.tf": resource("l", "SOURCE", "config = { \"no.such.key\" = \"6000\" }")}, ""},
		"passive, bidirectional": {map[string]string{"a.tf": without(resource("l", "BIDIRECTIONAL", "connection_mode = \"INBOUND\""), "  bootstrap_endpoint = \"b.example.com:9092\"\n", credentials)}, "a.tf missing-field, a.tf missing-field"},
	} {
		if got := codesIn(tc.files); got != tc.want {
			t.Errorf("%s: found %q, want %q", name, got, tc.want)
		}
	}
}

// The version of the provider is that of the lock file or of the block terraform, which may give the provider another name.
func TestProviderVersion(t *testing.T) {
	link := resource("l", "SOURCE", "config = { \"topic.config.sync.include\" = \"cleanup.policy\" }")
	for name, tc := range map[string]struct{ file, text, want string }{
		"unknown":           {"versions.tf", "", ""},
		"required":          {"versions.tf", "terraform {\n  required_providers {\n    confluent = {\n      version = \"2.10.0\"\n    }\n  }\n}\n", "main.tf tool-too-old"},
		"with another name": {"versions.tf", "terraform {\n  required_providers {\n    cloud = {\n      source  = \"confluentinc/confluent\"\n      version = \"2.10.0\"\n    }\n  }\n}\n", "main.tf tool-too-old"},
		"another provider":  {"versions.tf", "terraform {\n  required_providers {\n    confluent = {\n      source  = \"example/confluent\"\n      version = \"2.10.0\"\n    }\n  }\n}\n", ""},
		"locked":            {".terraform.lock.hcl", "provider \"registry.terraform.io/confluentinc/confluent\" {\n  version = \"2.10.0\"\n}\n", "main.tf tool-too-old"},
		"newer":             {".terraform.lock.hcl", "provider \"registry.terraform.io/confluentinc/confluent\" {\n  version = \"2.83.0\"\n}\n", ""},
	} {
		folder, got := fstest.MapFS{tc.file: {Data: []byte(tc.text)}}, ""
		for _, f := range ReadFileIn(folder, "main.tf", []byte(link), Terraform).Links()[0].Findings {
			got += "main.tf " + string(f.Code)
		}
		if got != tc.want {
			t.Errorf("%s: found %q, want %q", name, got, tc.want)
		}
	}
	item := ReadFile("main.tf.json", []byte(`{"resource":{"confluent_cluster_link":{"a":{"config":{"acl.sync.ms":3e4}}}}}`), Terraform).Links()[0]
	if got, _ := item.Request.Value("acl.sync.ms"); got != "30000" {
		t.Errorf("a number in JSON is %s", got)
	}
	item = ReadFile("main.tf.json", []byte(`{"terraform":{"required_providers":{"confluent":{"version":"1.9"}}},"resource":{"confluent_cluster_link":{"a":{"link_name":"a","config":{"acl.sync.ms":"5000"}}}}}`), Terraform).Links()[0]
	if len(item.Findings) != 1 || item.Findings[0].Code != codes.ToolTooOld {
		t.Errorf("in JSON: %v", item.Findings)
	}
}

// Local values are known in all files of a module, others are not.
func TestLocalValues(t *testing.T) {
	folder := fstest.MapFS{"locals.tf": {Data: []byte("locals {\n  far = { a = \"1\", b = { c = \"2\" } }\n  near = \"no\"\n}\n")}}
	const near = `locals {
  near  = "MARK"
  self  = local.self
  twice = local.near
  list  = ["x"]
}
`
	for expr, want := range map[string]string{
		"local.near":                  "MARK",
		`"${local.near}"`:             "MARK",
		`"a-${local.near}"`:           "a-MARK",
		"local.twice":                 "MARK",
		"local.far.a":                 "1",
		`local.far["b"].c`:            "2",
		"local.far.none":              "${local.far.none}",
		"local.list[0]":               "${local.list[0]}",
		"local.self":                  "${local.self}",
		"local.none":                  "${local.none}",
		"var.near":                    "${var.near}",
		`trimspace(" ${local.near}")`: "MARK",
	} {
		text := near + "resource \"confluent_cluster_link\" \"a\" {\n  link_name = " + expr + "\n}\n"
		i := &ReadFileIn(folder, "main.tf", []byte(text), Terraform).Links()[0]
		if i.Name != want {
			t.Errorf("%s is %q, want %q", expr, i.Name, want)
		}
		checkItem(t, i, []byte(text))
	}
	text := near + "resource \"confluent_cluster_link\" \"a\" {\n  config = local.far\n}\n"
	i := &ReadFileIn(folder, "main.tf", []byte(text), Terraform).Links()[0]
	if c := i.Request.Lookup("a"); c == nil || c.Value.Reveal() != "1" || c.ValueOffset.Index() != strings.Index(text, "local.far") {
		t.Errorf("%s", dump([]Item{*i}))
	}
}

// The settings that a variable has by default are those of the link, unless somebody gives
// others: there may be more.
func TestVariableDefaults(t *testing.T) {
	folder := fstest.MapFS{"variables.tf": {Data: []byte("variable \"settings\" {\n  default = { \"acl.sync.ms\" = \"6000\" }\n}\nvariable \"none\" {\n  default = {}\n}\n")}}
	for config, want := range map[string]string{"var.settings": "6000", "merge(var.none, var.settings)": "6000", "var.none": "", "var.other": ""} {
		i := ReadFileIn(folder, "main.tf", []byte(resource("out", "SOURCE", "config = "+config)), Terraform).Links()[0]
		value := ""
		if c := i.Request.Lookup("acl.sync.ms"); c != nil {
			value = c.Value.Reveal()
		}
		if value != want || len(i.Findings) != 1 || i.Findings[0].Code != codes.Elsewhere {
			t.Errorf("%s: %q, %v", config, value, i.Findings)
		}
	}
}
