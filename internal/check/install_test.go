package main

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

// commit commits all files of a checkout, and returns the hash.
func commit(t *testing.T, g *gate) string {
	t.Helper()
	var hash string
	for _, args := range [][]string{{"add", "--all"}, {"commit", "-q", "--allow-empty", "-m", "change"}, {"rev-parse", "HEAD"}} {
		var err error
		if hash, err = g.git(t.Context(), args...); err != nil {
			t.Fatal(err)
		}
	}
	return hash
}

// installable returns a checkout with one commit, whose nested module requires the root at v0.0.0.
func installable(t *testing.T) *gate {
	t.Helper()
	if testing.Short() {
		t.Skip("builds programs")
	}

	g, _ := repository(t)
	g.modules = []string{"store/a"}
	write(t, g, map[string]string{
		"store/store.go":            "package store\n",
		"store/a/a.go":              "package a\n\nimport _ \"" + modulePath("store") + "\"\n",
		"link/cmd/linkctl/main.go":  "package main\n\nfunc main() {}\n",
		"store/cmd/linksim/main.go": "package main\n\nfunc main() {}\n",
	})
	commit(t, g)
	return g
}

func wantResult(t *testing.T, r result, want status, says string) {
	t.Helper()
	if r.status != want || !strings.Contains(r.note+r.output, says) {
		t.Fatalf("%+v, want %s and the text %q", r, want, says)
	}
}

func TestInstallCheckout(t *testing.T) {
	testsize.NeedsFull(t)
	g := installable(t)
	ctx := t.Context()
	wantResult(t, g.installCheckout(ctx), failed, "unknown revision v0.0.0")

	if err := g.pin(ctx, "HEAD"); err != nil {
		t.Fatal(err)
	}
	wantResult(t, g.installCheckout(ctx), ok, "2 modules @latest")

	// The nested module uses something that is newer than the commit it requires.
	write(t, g, map[string]string{
		"store/store.go": "package store\n\nconst New = 1\n",
		"store/a/a.go":   "package a\n\nimport \"" + modulePath("store") + "\"\n\nconst A = store.New\n",
	})
	stale := g.installCheckout(ctx)
	wantResult(t, stale, failed, "undefined: store.New")
	wantResult(t, stale, failed, "-pin=main")

	if err := g.release(ctx, "v0.1.0"); err != nil {
		t.Fatal(err)
	}
	wantResult(t, g.installCheckout(ctx), notRun, "v0.1.0, which has no tag yet")
}

// The version of a commit is greater than that of the release before it. Otherwise the go command
// would choose the release for users who have both.
func TestPinAfterRelease(t *testing.T) {
	g := installable(t)
	if _, err := g.git(t.Context(), "tag", "v0.3.0"); err != nil {
		t.Fatal(err)
	}
	hash := commit(t, g)

	if err := g.pin(t.Context(), "HEAD"); err != nil {
		t.Fatal(err)
	}
	text := goMods(t, g)["store/a"]
	if !strings.Contains(text, " v0.3.1-0.") || !strings.Contains(text, "-"+hash[:12]+"\n") || !strings.Contains(text, "=> ../..") {
		t.Errorf("want commit %.12s as a version after v0.3.0, and the replacement:\n%s", hash, text)
	}
}

func TestPinRejects(t *testing.T) {
	g, _ := repository(t)
	commit(t, g)
	abandoned := commit(t, g)
	if _, err := g.git(t.Context(), "reset", "-q", "HEAD^"); err != nil {
		t.Fatal(err)
	}

	for name, tc := range map[string]struct{ revision, says string }{
		"unknown name": {"nowhere", "is not a commit"},
		"option":       {"--all", "is not a commit"},
		"other branch": {abandoned, "does not contain"},
	} {
		t.Run(name, func(t *testing.T) {
			if err := g.pin(t.Context(), tc.revision); err == nil || !strings.Contains(err.Error(), tc.says) {
				t.Errorf("%v, want an error that says %q", err, tc.says)
			}
		})
	}
}

func TestInstallRelease(t *testing.T) {
	testsize.NeedsFull(t)
	t.Run("a module that requires another nested one", func(t *testing.T) {
		g := installable(t)
		g.modules = append(g.modules, "store/b")
		write(t, g, map[string]string{"store/b/b.go": "package b\n\nimport _ \"" + modulePath("store/a") + "\"\n"})
		wantResult(t, g.installRelease(t.Context()), ok, "3 modules")
	})

	t.Run("what no release can have", func(t *testing.T) {
		g := installable(t)
		write(t, g, map[string]string{
			".gitignore":       "*.secret\n",
			"store/a/x.secret": "x",
			"store/a/a.go":     "package a\n\nimport _ \"embed\"\n\n//go:embed x.secret\nvar X string\n",
			"go.mod":           "module " + modulePath("") + "\n\ngo 1.26\n\nreplace example.com/x => ./x\n",
		})
		r := g.installRelease(t.Context())
		wantResult(t, r, failed, "x.secret: no matching files")
		wantResult(t, r, failed, "replace directives")
	})
}
