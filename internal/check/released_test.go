package main

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

func TestDifferencesAreWellFormed(t *testing.T) {
	if _, err := readDifferences("../../"+differencesFile, ""); err != nil {
		t.Error(err)
	}
}

func TestReadDifferences(t *testing.T) {
	for name, tc := range map[string]struct{ line, skips, err string }{
		"all commits":    {line: "store TestA text: why", skips: "^TestA$"},
		"this commit":    {line: "store TestA@f3436376 addition: why", skips: "^TestA$"},
		"other package":  {line: "store/kv TestA text: why"},
		"a trade":        {line: "store TestA traded: why", skips: `^TestA$`},
		"subtest":        {line: "store TestA/a.b corrected: why\nstore TestB text: why", skips: `^TestA$/^a\.b$|^TestB$`},
		"no reason":      {line: "store TestA text:", err: ":2: want"},
		"unknown kind":   {line: "store TestA flaky: why", err: ":2: want"},
		"no suite":       {line: "store TestA@d56642f text: why", err: "d56642f is not one of"},
		"unknown commit": {line: "store TestA@1234567 text: why", err: "1234567 is not one of"},
	} {
		t.Run(name, func(t *testing.T) {
			g := &gate{root: t.TempDir()}
			write(t, g, map[string]string{differencesFile: "# comment\n" + tc.line + "\n"})

			list, err := readDifferences(g.path(differencesFile), "f3436376")
			if (err != nil) != (tc.err != "") || (err != nil && !strings.Contains(err.Error(), tc.err)) {
				t.Fatalf("error %v, want %q", err, tc.err)
			}
			if got := testPattern(listedTests(list, "store")...); got != tc.skips {
				t.Errorf("skips %q, want %q", got, tc.skips)
			}
		})
	}
}

func TestNamesCommit(t *testing.T) {
	for list, want := range map[string]bool{"": true, "a": true, "b": false, "b,a": true} {
		if got, err := namesCommit(list, "a", []string{"a", "b"}); got != want || err != nil {
			t.Errorf("%q names a: %t, %v; want %t", list, got, err, want)
		}
	}
}

// A change of behaviour is found although today's test and testdata were changed with it.
func TestReleasedFindsEditedTest(t *testing.T) {
	testsize.NeedsFull(t)
	if testing.Short() {
		t.Skip("builds programs")
	}

	g, out := repository(t)
	write(t, g, map[string]string{
		differencesFile:          "",
		"store/store.go":         "package store\n\nconst Answer = \"old\"\n",
		"store/testdata/want":    "old",
		"store/a_export_test.go": "package store\n\nconst Shown = Answer\n",
		"store/inside_test.go":   "package store\n\nvar _ = removedSince\n",
		"store/store_test.go": `package store_test

import (
	"os"
	"testing"

	"` + modulePath("store") + `"
)

func TestAnswer(t *testing.T) {
	if want, _ := os.ReadFile("testdata/want"); string(want) != store.Shown {
		t.Errorf("got %s, want %s", store.Answer, want)
	}
}
`,
	})
	released := commit(t, g)
	wantResult(t, g.runReleased(t.Context(), released), ok, "1 packages, 0 permitted differences")

	write(t, g, map[string]string{
		"store/store.go":      "package store\n\nconst Answer = \"new\"\n",
		"store/testdata/want": "new",
		"store/store_test.go": "package store_test\n",
	})
	wantResult(t, g.runReleased(t.Context(), released), failed, differencesFile)
	if !strings.Contains(out.String(), "got new, want old") {
		t.Errorf("the failure is not shown:\n%s", out)
	}

	write(t, g, map[string]string{differencesFile: "store TestAnswer corrected: the old answer was wrong\n"})
	wantResult(t, g.runReleased(t.Context(), released), ok, "1 permitted")

	write(t, g, map[string]string{"store/store.go": "package store\n\nconst Answer = \"old\"\n"})
	wantResult(t, g.runReleased(t.Context(), released), failed, "TestAnswer is listed, but it passes")

	write(t, g, map[string]string{"store/store.go": "package store\n\nconst Answer = \"new\"\n\nfunc init() { panic(Answer) }\n"})
	wantResult(t, g.runReleased(t.Context(), released), failed, "TestAnswer is listed, but it hangs or crashes")

	write(t, g, map[string]string{differencesFile: "store TestAnswer racy: it depends on the order of goroutines\n"})
	wantResult(t, g.runReleased(t.Context(), released), ok, "1 permitted")
}

// A renamed internal name is found although today's nested module was changed with it.
func TestOldModulesNeedTheirInternalNames(t *testing.T) {
	if testing.Short() {
		t.Skip("builds programs")
	}

	g, _ := repository(t)
	declaring := func(name string) map[string]string {
		return map[string]string{
			"store/internal/pause/pause.go": "package pause\n\nconst " + name + " = 1\n",
			"store/a/a.go":                  "package a\n\nimport \"" + modulePath("store/internal/pause") + "\"\n\nconst A = pause." + name + "\n",
		}
	}
	write(t, g, declaring("Old"))
	write(t, g, map[string]string{"store/b/go.mod": "module " + modulePath("store/b") + "\n\ngo 1.26\n", "store/b/b.go": "package b\n"})
	released := commit(t, g)
	wantResult(t, g.buildOldModules(t.Context(), released), ok, "store/a store/b")

	write(t, g, declaring("New"))
	wantResult(t, g.buildOldModules(t.Context(), released), failed, "undefined: pause.Old")
}
