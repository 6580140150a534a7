package reader

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// Commands that a file of YAML has something run are read as a script, with places in the
// file.
func TestReadYAMLCommands(t *testing.T) {
	const create = "kafka-cluster-links --create --link west --config a="
	for name, tc := range map[string]struct {
		data  string
		links int
	}{
		"a workflow":           {"jobs:\n  link:\n    steps:\n    - name: kafka-cluster-links --create --link no\n      run: |\n        # don\"t\n        " + create + "MARK\n", 1},
		"folded":               {"run: >-\n  kafka-cluster-links --create --link west\n  --config\n  a=MARK\n", 1},
		"a list of lines":      {"script:\n- cat <<E > f\n  a=no\n- echo a=MARK > f\n- kafka-cluster-links --create --link west --config-file f\n", 1},
		"a list of words":      {"command: [kafka-cluster-links, --create, --link, west, \"--config\", 'a=MARK']\n", 1},
		"a shell's words":      {"args: [sh, -c, '" + create + "MARK']\n", 1},
		"words apart":          {"- command: [kafka-cluster-links]\n  args: [--create, --link=west, --config=a=MARK]\n", 1},
		"program behind":       {"- args:\n  - --create\n  - --link=west\n  - --config=a=MARK\n  entrypoint: kafka-cluster-links\n", 1},
		"Argo":                 {"script:\n  command: [bash]\n  source: |\n    " + create + "MARK\n", 1},
		"what it is given":     {"command: [kafka-cluster-links, --create, --link, west, --config, a=MARK, --config-file, \"-\"]\n", 1},
		"quotes":               {"cmd: \"echo \\\"\\u00e9\\x41 \\\n  b\\\"; " + create + "MARK\"\n", 1},
		"single quotes":        {"cmd: 'echo ''it is''; " + create + "MARK'\n", 1},
		"Windows":              {"a: b\r\nrun: |\r\n  echo\r\n  " + create + "MARK\r\n", 1},
		"in a ConfigMap":       {"kind: ConfigMap\ndata:\n  create-link.sh: |\n    " + create + "MARK\n", 1},
		"files of a ConfigMap": {"kind: ConfigMap\ndata:\n  create.sh: kafka-cluster-links --create --link west --config-file /etc/link/l.conf\n  l.conf: |\n    a=MARK\n", 1},
		"a ConfigMap behind":   {"command: [kafka-cluster-links, --create, --link, west, --config-file, /etc/link/l.conf]\n---\nkind: ConfigMap\ndata:\n  l.conf: |\n    a=MARK\n", 1},
		"a list of GitLab":     {".a: &a\n- " + create + "MARK\nb:\n  script:\n  - *a\n", 1},
		"in a list of them":    {"kind: List\nitems:\n- spec: {command: ['sh', '-c', '" + create + "MARK']}\n", 1},
		"used twice":           {"a: &a\n  run: " + create + "MARK\nb: *a\nc: {<<: *a}\n", 1},
		"a text used twice":    {"a: &a " + create + "MARK\nrun: *a\nscript: [*a]\n", 1},
		"a template":           {"{{ if .Values.link }}\nargs:\n- " + create + "MARK\n{{ end }}\n", 1},
		"Ansible":              {"- ansible.builtin.shell:\n    cmd: " + create + "MARK\n", 1},
		"words for Ansible":    {"- command:\n    argv: [kafka-cluster-links, --create, --link, west, --config, a=MARK]\n", 1},
		"a file of Ansible":    {"- copy: {dest: /etc/l.conf, content: \"a=MARK\"}\n- command: kafka-cluster-links --create --link west --config-file /etc/l.conf\n", 1},
		"a file of cloud-init": {"write_files:\n- path: /l.conf\n  content: |\n    a=MARK\nruncmd:\n- kafka-cluster-links --create --link west --config-file /l.conf\n", 1},
		"a template in a word": {"- command: kafka-cluster-links {{ how | default(1) }} --create --link west --config a=MARK\n", 1},
		"another document":     {"a: b\n---\nrun: " + create + "MARK\n", 1},
		"a request of Ansible": {"- ansible.builtin.uri:\n    url: \"{{ rest }}/kafka/v3/clusters/{{ id }}/links?link_name=west\"\n    method: POST\n    body_format: json\n    body:\n      configs:\n      - name: a\n        value: MARK\n", 1},
		"only said":            {"description: " + create + "MARK\n", 0},
		"a long one":           {"run: " + create + "MARK\n#" + strings.Repeat("x", document.MaxYAMLBytes), 0},
	} {
		items := ReadFile("f.yaml", []byte(tc.data), "").Links()
		if items[0].Findings != nil && items[0].Findings[0].Code == codes.MalformedNoLink {
			items = nil
		}
		if len(items) != tc.links {
			t.Errorf("%s: %s", name, dump(items))
			continue
		}
		for k := range items {
			c := items[k].Request.Lookup("a")
			if items[k].Name != "west" || c == nil || c.Value.Reveal() != "MARK" || c.ValueOffset.Index() != strings.Index(tc.data, "MARK") {
				t.Errorf("%s: %s", name, dump(items))
			}
			checkItem(t, &items[k], []byte(tc.data))
		}
		if tc.links > 0 && !AboutLinks("f.yaml", []byte(tc.data), CFK) {
			t.Errorf("%s: is not about links", name)
		}
	}
}
