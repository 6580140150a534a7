package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

// repository makes a directory with files and moves there.
func repository(t *testing.T, contents map[string]string) {
	t.Helper()
	root := t.TempDir()
	t.Chdir(root)
	for name, text := range contents {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

const (
	// warnedLink has two warnings: owner is no member, and the address is one of a cloud's.
	warnedLink = `{"owner": "a", "source_cluster_id": "lkc-west1", "configs": [{"name": "bootstrap.servers", "value": "west.example.com:9092"}]}`
	ownLink    = `{"source_cluster_id": "clu-east", "configs": [{"name": "bootstrap.servers", "value": "west.example.com:9092"}]}`
)

func TestConfig(t *testing.T) {
	for _, tt := range []struct {
		name, config, args string
		code               int
		says, never        string
	}{
		{"none", "", "links/a.json", 0, "warning: owner", ""},
		{"severity", "rules: {unknown-member: error}", "links/a.json", 1, "error: owner", ""},
		{"severity, with a byte order mark and Windows' line ends", "\ufeffrules:\r\n  unknown-member: error\r\n", "links/a.json", 1, "error: owner", ""},
		{"off", "rules: {unknown-member: off}", "links/a.json", 0, "1 suppressed", "owner"},
		{"off for others", "files: [{match: [examples/], rules: {unknown-member: off}}]", "links/a.json", 0, "owner", "suppressed"},
		{"off for a directory", "files: [{match: [/links/], rules: {unknown-member: off}}]", "links", 0, "1 suppressed", "owner"},
		{"off for a name", "files: [{match: ['*.json'], rules: {unknown-member: off}}]", "links/a.json", 0, "1 suppressed", "owner"},
		{"the last match counts", "rules: {unknown-member: off}\nfiles:\n- match: [links]\n  rules: {unknown-member: info}\n- match: [a.json]\n  rules: {unknown-member: error}\n", "links/a.json", 1, "error: owner", ""},
		{"cluster", "local-cluster: clu-east", "links/own.json", 1, "[self-link]", ""},
		{"a flag wins over the cluster", "local-cluster: clu-east", "--local-cluster clu-north links/own.json", 0, "1 valid", "self-link"},
		{"edition", "edition: cloud:basic", "links/own.json", 1, "error", ""},
		{"a flag wins over the edition", "edition: cloud:basic", "--edition platform links/own.json", 0, "1 valid", ""},
		{"an unknown code", "rules: {unknown-membr: off}", "links/a.json", 2, `.linkctl.yaml: rules: no rule has the code "unknown-membr"; did you mean "unknown-member"?`, ""},
		{"an unknown severity", "rules: {unknown-member: fatal}", "links/a.json", 2, `"fatal" is not valid: want one of error, warning, info, off`, ""},
		{"an unknown field", "edition: cloud\nignore: [a]\n", "links/a.json", 2, "line 2", ""},
		{"an unknown edition", "edition: clod\n", "links/a.json", 2, ".linkctl.yaml: edition:", ""},
		{"a bad pattern", "files: [{match: ['[']}]", "links/a.json", 2, `"[" is not a pattern`, ""},
		{"not YAML", "rules: {", "links/a.json", 2, ".linkctl.yaml:", ""},
		{"a tab", "rules:\n\tunknown-member: off", "links/a.json", 2, "a tab in the indentation; YAML allows only spaces (line 2)", ""},
		{"a misspelt setting", "rules: {unknown-member: off}\nlocal_cluster: a", "links/a.json", 2, `no setting "local_cluster"; did you mean "local-cluster"? (line 2)`, "owner"},
		{"a setting of a flag", "ignore: [unknown-member]", "links/a.json", 2, `no setting "ignore"; want one of edition, local-cluster, rules, files`, ""},
		{"a list of codes", "rules: [unknown-member]", "links/a.json", 2, "rules is a list, want a severity for each code, such as unknown-key: off", ""},
		{"a list instead of settings", "[]", "links/a.json", 2, "it contains a list, want settings", ""},
		{"settings of no file", "files: [{rules: {unknown-member: off}}]", "links/a.json", 2, "an entry has no match", ""},
		{"an unknown severity does not count", "rules: {unknown-member: of}", "links/a.json", 2, "warning: owner", "of: owner"},
		{"a single pattern", "files: [{match: links/, rules: {unknown-member: off}}]", "links/a.json", 0, "1 suppressed", "owner"},
		{"off as other programs write it", "rules: {unknown-member: false}", "links/a.json", 0, "1 suppressed", "owner"},
		{"a document with a marker", "---\nrules: {unknown-member: Off} # old\n", "links/a.json", 0, "1 suppressed", "owner"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			repository(t, map[string]string{".git/HEAD": "", "links/a.json": warnedLink, "links/own.json": ownLink, lint.ConfigName: tt.config})
			args := append([]string{"check"}, strings.Fields(tt.args)...)
			code, stdout, stderr := call(args...)
			if all := stdout + stderr; code != tt.code || !strings.Contains(all, tt.says) || tt.never != "" && strings.Contains(all, tt.never) {
				t.Errorf("exit %d, want %d, with %q and without %q:\n%s", code, tt.code, tt.says, tt.never, all)
			}
		})
	}
}

// The nearest file counts, and none above the repository.
func TestConfigAbove(t *testing.T) {
	const off, strict = "rules: {unknown-member: off}", "rules: {unknown-member: error}"
	repository(t, map[string]string{
		lint.ConfigName: strict, "a.json": warnedLink,
		"repo/.git/HEAD": "", "repo/b.json": warnedLink,
		"repo/deep/" + lint.ConfigName: off, "repo/deep/er/c.json": warnedLink,
	})
	for file, want := range map[string]int{"a.json": 1, "repo/b.json": 0, "repo/deep/er/c.json": 0} {
		if code, stdout, stderr := call("check", file); code != want {
			t.Errorf("%s: exit %d, want %d: %s%s", file, code, want, stdout, stderr)
		}
	}
	if code, _, _ := callWith(warnedLink, "check", "-"); code != 1 {
		t.Errorf("standard input: exit %d, want 1", code)
	}
}

// The other usual extension works too.
func TestConfigNamedYML(t *testing.T) {
	repository(t, map[string]string{".linkctl.yml": "rules: {unknown-member: error, x: off}", "a.json": warnedLink})
	if code, stdout, stderr := call("check", "a.json"); code != exitUsage || !strings.Contains(stdout, "error: owner") || !strings.Contains(stderr, ".linkctl.yml: rules:") {
		t.Errorf("exit %d: %s%s", code, stdout, stderr)
	}
}

// A bad configuration file is reported once, and the definitions are checked all the same.
func TestConfigOnce(t *testing.T) {
	repository(t, map[string]string{lint.ConfigName: "x: 1", "a.json": warnedLink, "b.json": warnedLink})
	code, stdout, stderr := call("check", "a.json", "b.json")
	if code != exitUsage || strings.Count(stderr, lint.ConfigName) != 1 || strings.Count(stdout, "owner: ") != 2 {
		t.Errorf("exit %d\n%s%s", code, stdout, stderr)
	}
}

// pair and graph use the file, too.
func TestConfigOfOthers(t *testing.T) {
	repository(t, map[string]string{lint.ConfigName: "rules: {pair-names-differ: off, cloud-protocol: off}", "a.json": warnedLink, "b.json": warnedLink})
	for _, args := range []string{"pair a.json b.json", "graph a.json b.json"} {
		if _, stdout, stderr := call(strings.Fields(args)...); strings.Contains(stdout, "cloud-protocol") || stderr != "" {
			t.Errorf("linkctl %s: %s%s", args, stdout, stderr)
		}
	}
}
