package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestGraphOfDirectory(t *testing.T) {
	const (
		create = "confluent kafka link create tide --cluster lkc-new456 --source-cluster lkc-old123 --source-bootstrap-server old.example.com:9092"
		remove = "confluent kafka link delete tide --cluster lkc-new456"
		edge   = "tide: lkc-old123 → lkc-new456"
	)
	for name, tc := range map[string]struct {
		files     map[string]string
		arg, want string
		code      int
	}{
		"a runbook beside a link":     {map[string]string{"a.sh": create, "b.sh": remove}, "", "1 definition, 1 link: 0 errors", exitOK},
		"the body of another request": {map[string]string{"a.sh": create, "b.json": `{"source_topic_name": "a"}`}, "", "1 definition, 1 link: 0 errors", exitOK},
		"only a runbook":              {map[string]string{"b.sh": remove}, "", "0 definitions, 0 links", exitOK},
		"a runbook that is named":     {map[string]string{"b.sh": remove}, "b.sh", "malformed-no-link", exitInvalid},
		"a guide repeats a script":    {map[string]string{"a.sh": create, "README.md": "```sh\n" + create + "\n```\n"}, "", edge, exitOK},
		"two scripts with one link":   {map[string]string{"a.sh": create, "b.sh": create}, "", "graph-name-taken", exitInvalid},
		"a mode that was not read":    {map[string]string{"a.sh": create + " --config missing.config"}, "", edge, exitOK},
		"forwarded arguments":         {map[string]string{"a.sh": `confluent kafka link create "$@"`}, "", "configs unknown", exitOK},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, text := range tc.files {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}

			code, out, errs := call("graph", filepath.Join(dir, tc.arg))
			if code != tc.code || !strings.Contains(out, tc.want) {
				t.Errorf("exit %d, want %d and %q:\n%s%s", code, tc.code, tc.want, out, errs)
			}
		})
	}
}
