package main

import (
	"context"
	"os"
	"strings"
	"testing"
)

func TestShellSteps(t *testing.T) {
	for name, tc := range map[string]struct {
		step          func(*gate, context.Context) result
		file, content string
		want          status
	}{
		"a shared variable":     {(*gate).shellcheck, "part.sh", `echo "$shared"`, ok},
		"a misspelled variable": {(*gate).shellcheck, "part.sh", `echo "$shraed"`, failed},
		"malformed shell":       {(*gate).shellcheck, "part.sh", "if {", failed},
		"a feature of bash":     {(*gate).shellcheck, "part.sh", "[[ -f a ]]", failed},
		"awk that would fail":   {(*gate).awkSyntax, "platform/part.awk", "END { exit member() }", ok},
		"malformed awk":         {(*gate).awkSyntax, "platform/part.awk", "{ print ( }", failed},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			g := &gate{root: t.TempDir(), env: os.Environ(), out: &out}
			for file, content := range map[string]string{
				"all.sh": "export shared=1\n. ./part.sh", awkFunctions: "function member() { return 1 }", tc.file: tc.content,
			} {
				if err := writeFile(g.path(shellDir), file, []byte(content+"\n")); err != nil {
					t.Fatal(err)
				}
			}

			r := tc.step(g, t.Context())
			if r.status == notRun {
				t.Skip(r.note)
			}
			if r.status != tc.want {
				t.Errorf("%+v, want %s:\n%s", r, tc.want, &out)
			}
		})
	}
}

func TestShellStepsWithoutTheirPrograms(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for required, want := range map[bool]status{false: notRun, true: failed} {
		g := &gate{requireTools: required}
		for program, r := range map[string]result{"shellcheck": g.shellcheck(t.Context()), "awk": g.awkSyntax(t.Context())} {
			if r.status != want || !strings.Contains(r.note, program) {
				t.Errorf("%s, required=%v: %+v, want %s", program, required, r, want)
			}
		}
	}
}
