package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

func readme(t *testing.T) string { return read(t, "README.md") }

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// blocks returns the code of a language in a page.
func blocks(page, language string) (list []string) {
	for _, m := range regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```$").FindAllStringSubmatch(page, -1) {
		list = append(list, m[1])
	}
	return list
}

// The programs on the page and beside it print what the page says.
func TestReadmePrograms(t *testing.T) {
	if testing.Short() {
		t.Skip("starts other programs")
	}

	page := readme(t)
	_, api, stop := start(t)
	defer stop()
	scripts, outputs := blocks(page, "sh"), blocks(page, "text")
	for _, tt := range []struct{ file, program, needs, code, want string }{
		{"story.sh", "sh", "curl", scripts[0], outputs[1]},
		{"story.py", "python3", "python3", read(t, "examples/story.py"), outputs[1]},
		{"story.mjs", "node", "node", read(t, "examples/story.mjs"), outputs[1]},
		{"logs.sh", "sh", "curl", scripts[1], outputs[2]},
	} {
		t.Run(tt.file, func(t *testing.T) {
			if tt.program != "sh" { // the same story as story.sh
				testsize.NeedsFull(t)
			}
			for _, name := range []string{tt.program, tt.needs} {
				if _, err := exec.LookPath(name); err != nil {
					t.Skip(err)
				}
			}
			file := filepath.Join(t.TempDir(), tt.file)
			code := strings.ReplaceAll(tt.code, "http://127.0.0.1:8090", strings.TrimSuffix(api, "/kafka/v3"))
			if err := os.WriteFile(file, []byte(code), 0o600); err != nil {
				t.Fatal(err)
			}
			for range 2 { // it can be run again
				cmd := exec.CommandContext(t.Context(), tt.program, file)
				cmd.Env = append(os.Environ(), "NO_PROXY=127.0.0.1", "no_proxy=127.0.0.1")
				out, err := cmd.CombinedOutput()
				if got := strings.ReplaceAll(string(out), "\r\n", "\n"); err != nil || got != tt.want {
					t.Errorf("%v, it printed\n%s\nwant\n%s", err, got, tt.want)
				}
			}
		})
	}
}

// What the page says that linksim prints, it prints.
func TestReadmeGreeting(t *testing.T) {
	greeting, api, stop := start(t)
	defer stop()
	host := strings.TrimSuffix(strings.TrimPrefix(api, "http://"), "/kafka/v3")
	if got, want := strings.ReplaceAll(greeting, host, "127.0.0.1:8090"), blocks(readme(t), "text")[0]; got != want {
		t.Errorf("it prints\n%s\nthe page has\n%s", got, want)
	}
}

// The table of controls is the list that the server returns.
func TestReadmeControls(t *testing.T) {
	_, api, stop := start(t)
	defer stop()
	status, text := get(t, "GET", strings.TrimSuffix(api, "/kafka/v3")+"/control/", "")
	var answer struct {
		Controls []struct{ Method, Path, Does string }
	}
	if err := json.Unmarshal([]byte(text), &answer); err != nil || status != 200 || len(answer.Controls) == 0 {
		t.Fatalf("%d %v %s", status, err, text)
	}
	var rows strings.Builder
	for _, c := range answer.Controls {
		fmt.Fprintf(&rows, "| `%s %s` | %s |\n", c.Method, c.Path, c.Does)
	}
	if !strings.Contains(readme(t), "|---|---|\n"+rows.String()+"\n") {
		t.Errorf("README.md needs this table of controls:\n%s", rows.String())
	}
}
