package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestWithTodaysImports(t *testing.T) {
	source := func(imports string) string {
		return "package a_test\n\nimport (" + strings.ReplaceAll(imports, "~", modulePath("")) + ")\n"
	}
	for name, c := range map[string]struct{ file, old, want string }{
		"moved":          {"a_test.go", `"os"; "~/internal/bubble"`, `"os"; "~/internal/testutil/bubble"`},
		"merged":         {"a_test.go", `"~/internal/cost"; "~/internal/testgc"`, `cost "~/internal/testutil"; testgc "~/internal/testutil"`},
		"named":          {"a_test.go", `c "~/internal/cost"`, `c "~/internal/testutil"`},
		"not moved":      {"a_test.go", `"~/internal/sleep"; "internal/cost"`, `"~/internal/sleep"; "internal/cost"`},
		"data of a test": {"testdata/a_test.go", `"~/internal/cost"`, `"~/internal/cost"`},
	} {
		if got := string(withTodaysImports(c.file, []byte(source(c.old)))); got != source(c.want) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, source(c.want))
		}
	}
}

func TestMovedPackagesExist(t *testing.T) {
	for old, today := range movedPackages {
		if files, err := filepath.Glob("../../" + today + "/*.go"); err != nil || len(files) == 0 {
			t.Errorf("%s is said to be in %s, which has no Go files: %v", old, today, err)
		}
	}
}
