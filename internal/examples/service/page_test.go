//go:build unix

package main

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil"
)

// The shell blocks of the page are one session, which prints its text blocks. Only the ports and the build differ.
func TestTheSessionOfThePage(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"bash", "curl", "jq", "openssl"} {
		_, err := exec.LookPath(name)
		if err != nil && os.Getenv("CI") == "true" {
			t.Fatal(err)
		}
		if err != nil {
			t.Skip(err)
		}
	}
	page, err := os.ReadFile("../../docs/LINKS.md")
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	blocks := map[string]string{}
	for _, m := range regexp.MustCompile("(?s)```(sh|text)\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		blocks[m[1]] += m[2]
	}
	const build = `go build -C internal/examples -o "$dir/service" ./service`
	if !strings.Contains(blocks["sh"], build) {
		t.Fatalf("the page lacks the line %s", build)
	}
	session := strings.NewReplacer(build, `ln -s "$PROGRAM" "$dir/service"`,
		"127.0.0.1:8091", testutil.FreeURL(t).Host, "127.0.0.1:8092", testutil.FreeURL(t).Host).Replace(blocks["sh"])

	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", session+"wait\n")
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir(), "PROGRAM=" + program, asService + "=1"}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) } // the services too
	if got, err := shell.Output(); err != nil || string(got) != blocks["text"] {
		t.Errorf("the session prints\n%s(%v), want\n%s", got, err, blocks["text"])
	}
}
