package cli

import (
	"errors"
	"strings"
	"testing"
)

// full is an output that takes so many bytes and no more.
type full struct{ left int }

func (w *full) Write(p []byte) (int, error) {
	n := min(w.left, len(p))
	if w.left -= n; n < len(p) {
		return n, errors.New("no space left")
	}
	return n, nil
}

// A command whose output can't be written to its end fails, wherever that is.
func TestOutputFails(t *testing.T) {
	const pair = " testdata/pair/east.json testdata/pair/waiting.json"
	for _, args := range []string{
		"check testdata/check/slips.json", "check -v testdata/dir", "check --format json testdata/check/clean.json", "check --format sarif testdata/check/clean.json", "check --format junit testdata/check/clean.json",
		"check --format github testdata/check/slips.json", "check --format github testdata/check/absent.json",
		"pair" + pair, "pair --format json" + pair, "pair --format sarif" + pair, "pair --format github" + pair, "pair --format junit" + pair,
		"graph" + pair, "graph --format json" + pair, "graph --format mermaid" + pair, "graph --format dot" + pair,
		"convert --to json testdata/check/clean.json", "doctor testdata/doctor/links.txt", "doctor --format json testdata/doctor/links.txt", "plan ACTIVE writable", "plan --format json ACTIVE writable",
		"plan testdata/doctor/links.txt --to testdata/doctor/wanted.tf", "simulate testdata/simulate/failover.txt", "simulate --format json testdata/simulate/failover.txt",
		"states link", "states --format json link", "keys", "keys link.mode", "keys --format json", "schema", "explain", "explain unknown-key", "version", "help", "help check", "completion bash", "completion fish", "demo --story 1",
	} {
		whole, stdout, _ := call(strings.Fields(args)...)
		for _, left := range []int{0, len(stdout) / 2, len(stdout) - 1, len(stdout)} {
			var stderr strings.Builder
			code := run(strings.Fields(args), strings.NewReader(""), &full{left}, &stderr)
			want := whole
			if left < len(stdout) {
				want = exitUsage
			}
			if code != want || left < len(stdout) && !strings.Contains(stderr.String(), "no space left") {
				t.Errorf("linkctl %s, %d of %d bytes: exit %d, want %d, %s", args, left, len(stdout), code, want, &stderr)
			}
		}
	}
}
