package fsmtest

import (
	"embed"
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/script"
)

//go:embed scripts/*.txt
var scripts embed.FS

// Scripts has the lifecycle stories of this package, one in each file, for [RunScript].
func Scripts() fs.FS {
	sub, _ := fs.Sub(scripts, "scripts") // a valid name
	return sub
}

// RunScript runs every script *.txt of a directory, such as [Scripts], against a pair of
// clusters and reports each difference as an error of the test, with file and line; a
// *testing.T gets a subtest for each script. A script is skipped if the pair can't do
// something that it needs; the test fails if all are, or if one has no command. Package script describes the scripts; its [script.Halves] is the
// reference.
func RunScript(tb TB, dir fs.FS, target script.Clusters) {
	tb.Helper()
	files, err := fs.Glob(dir, "*.txt") // in order
	if err != nil || len(files) == 0 {
		tb.Errorf("no scripts: %v", err)
		return
	}

	skipped := 0
	for _, file := range files {
		text, err := fs.ReadFile(dir, file)
		if err != nil {
			tb.Errorf("%v", err)
			continue
		}
		if t, ok := tb.(*testing.T); ok {
			t.Run(strings.TrimSuffix(file, ".txt"), func(t *testing.T) {
				defer func() {
					if t.Skipped() {
						skipped++
					}
				}()
				runOne(t, file, string(text), target)
			})
			continue
		}
		runOne(tb, file, string(text), target)
	}
	if skipped == len(files) {
		tb.Errorf("nothing was checked: the pair could not run any script")
	}
}

func runOne(tb TB, name, text string, target script.Clusters) {
	tb.Helper()
	s, wrong := script.Parse(text)
	for _, e := range wrong {
		tb.Errorf("%s", e.In(name))
	}
	if len(wrong) > 0 {
		return
	}

	commands := 0
	err := s.Run(target, func(script.Command, error) { commands++ })
	var at *script.Error
	switch {
	case errors.As(err, &at):
		if skip, ok := tb.(interface{ Skipf(string, ...any) }); ok && errors.Is(err, script.ErrCannot) {
			skip.Skipf("%s", at.In(name))
		}
		tb.Errorf("%s", at.In(name))
	case err != nil:
		tb.Errorf("%s: %v", name, err)
	case commands == 0:
		tb.Errorf("%s: nothing was checked: the script has no command", name)
	}
}
