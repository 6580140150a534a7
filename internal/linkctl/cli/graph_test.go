package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestGraphOfDirectory(t *testing.T) {
	const (
		create = "confluent kafka link create tide --cluster lkc-new456 --source-cluster lkc-old123 --source-bootstrap-server old.example.com:9092"
		remove = "confluent kafka link delete tide --cluster lkc-new456"
		unread = "confluent kafka link create tide --cluster lkc-new456 --source-cluster lkc-old123 --config missing.config"
		source = "confluent kafka link create tide --cluster lkc-old123 --destination-cluster lkc-new456 --config link.mode=SOURCE"
		edge   = "tide: lkc-old123 → lkc-new456"
	)
	for name, tc := range map[string]struct {
		files     []string
		arg, want string
		code      int
	}{
		"a runbook beside a link":     {[]string{"a.sh", create, "b.sh", remove}, "", "1 definition, 1 link: 0 errors", exitOK},
		"the body of another request": {[]string{"a.sh", create, "b.json", `{"source_topic_name": "a"}`}, "", "1 definition, 1 link: 0 errors", exitOK},
		"only a runbook":              {[]string{"b.sh", remove}, "", "0 definitions, 0 links", exitOK},
		"a runbook that is named":     {[]string{"b.sh", remove}, "b.sh", "malformed-no-link", exitInvalid},
		"a guide repeats a script":    {[]string{"a.sh", create, "README.md", "```sh\n" + create + "\n```\n"}, "", edge, exitOK},
		"two scripts with one link":   {[]string{"a.sh", create, "b.sh", create}, "", "graph-name-taken", exitInvalid},
		"twice in one script":         {[]string{"a.sh", create + "\n" + create}, "", "graph-name-taken", exitInvalid},
		"a dry run first":             {[]string{"a.sh", create + " --dry-run\n" + create}, "", "1 link: 0 errors, 0 warnings", exitOK},
		"a dry run in another script": {[]string{"a.sh", create, "b.sh", create + " --dry-run"}, "", "1 link: 0 errors, 0 warnings", exitOK},
		"only a dry run":              {[]string{"a.sh", create + " --dry-run"}, "", edge, exitOK},
		"the branches of a case":      {[]string{"a.sh", "case $1 in\na) " + create + " ;;\n*) " + create + " ;;\nesac"}, "", "0 errors, 0 warnings", exitOK},
		"twice in one branch":         {[]string{"a.sh", "if x; then " + create + "; else " + create + "; " + create + "; fi"}, "", "1 error, 0 warnings", exitInvalid},
		"deleted and created again":   {[]string{"a.sh", create + "\n" + remove + "\n" + create}, "", "0 errors, 0 warnings", exitOK},
		"a mode that was not read":    {[]string{"a.sh", create + " --config missing.config"}, "", edge + ", modes not read", exitOK},
		"an unread half of a link":    {[]string{"a.sh", unread, "b.sh", source}, "", "2 definitions, 1 link: 0 errors", exitOK},
		"one name in any mode":        {[]string{"a.sh", unread, "b.sh", unread}, "", "graph-name-taken", exitInvalid},
		"an error of a mode":          {[]string{"a.sh", strings.ReplaceAll(create, "old123", "new456")}, "", "1 error, 0 warnings", exitInvalid},
		"an error of an unread mode":  {[]string{"a.sh", strings.ReplaceAll(create, "old123", "new456") + " --config link.mode=DESTINATION --config-file missing.config"}, "", "0 errors, 1 warning", exitOK},
		"forwarded arguments":         {[]string{"a.sh", `confluent kafka link create "$@"`}, "", "configs unknown", exitOK},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errs := call("graph", filepath.Join(tree(t, tc.files...), tc.arg))
			if code != tc.code || !strings.Contains(out, tc.want) {
				t.Errorf("exit %d, want %d and %q:\n%s%s", code, tc.code, tc.want, out, errs)
			}
		})
	}
}

func TestDiagramsEscapeNames(t *testing.T) {
	const request = `{"link_name":"` + "`a%%{b&amp;" + `","request":{"source_cluster_id":"lkc-east","configs":[{"name":"bootstrap.servers","value":"a:9092"}]}}`
	for format, want := range map[string]string{"mermaid": `|"&grave;a&percnt;&percnt;{b&amp;amp;"|`, "dot": "label=\"`a%%{b&amp;amp;\""} {
		if _, out, errs := callWith(request, "graph", "--format", format, "-"); !strings.Contains(out, want) {
			t.Errorf("%s lacks %s:\n%s%s", format, want, out, errs)
		}
	}
}

func TestGraphFailsIfItCannotCompareEverything(t *testing.T) {
	repeat := func(n int, format string) string {
		var script strings.Builder
		for i := range n {
			fmt.Fprintf(&script, format+"\n", i)
		}
		return script.String()
	}
	const (
		create = `cat > %[1]d.config <<END
auto.create.mirror.topics.enable=true
auto.create.mirror.topics.filters={"topicFilters":[{"name":"t%[1]d","patternType":"LITERAL","filterType":"INCLUDE"}]}
END
confluent kafka link create l%[1]d --cluster lkc-hub --source-cluster lkc-s%[1]d --config %[1]d.config`
		mirror   = "kafka-cluster-mirrors --bootstrap-server hub:9092 --create --mirror m%d --mirror-config m.properties"
		settings = "cat > m.properties <<END\nbootstrap.servers=a:9092\ntopics.include=orders\nEND\n"
	)
	for name, script := range map[string]string{
		"links":           repeat(2000, create),
		"cluster mirrors": settings + repeat(100, mirror),
	} {
		t.Run(name, func(t *testing.T) {
			code, out, errs := call("graph", tree(t, "a.sh", script))
			if code != exitInvalid || !strings.Contains(out, "error: there are too many") {
				t.Errorf("exit %d, want %d and the error graph-too-large:\n%.1000s%s", code, exitInvalid, out, errs)
			}
		})
	}
}
