package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// importVersion is the version that the modules of this checkout get for the test of a release.
const importVersion = "v0.0.1-checkout"

// installed are the commands that people install.
var installed = []string{"link/cmd/linkctl", "store/cmd/linksim"}

// pinHint says how to repair a nested module that users can't build.
const pinHint = "a nested module must require a commit of main that has all it needs: " +
	"commit the root module's changes to main, then run go run ./internal/check -pin=main"

// origin is a temporary git repository that stands in for the published one.
type origin struct {
	// dir has the repository, a module cache and the programs that are built from it.
	dir string
	// env makes the go command get the project's modules from the repository. Other modules
	// come from the user's module cache or the usual proxy.
	env []string
}

func (o *origin) repo() string { return filepath.Join(o.dir, "repo") }

// withOrigin calls use with an origin that has no commit yet, and then removes it.
func (g *gate) withOrigin(ctx context.Context, use func(*origin) error) error {
	goEnv, err := g.goEnv(ctx, "GOMODCACHE", "GOPROXY")
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "clusterlink-install-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	o := &origin{dir: dir}
	o.env = []string{
		// Use a separate module cache, so that no version of the test stays in the user's.
		"GOMODCACHE=" + filepath.Join(dir, "cache"), "GOFLAGS=-modcacherw " + compileFlags, "GOBIN=" + filepath.Join(dir, "bin"),
		"GOPROXY=" + fileURL(filepath.Join(goEnv[0], "cache", "download")) + "," + goEnv[1],
		"GONOPROXY=" + tree.Module, "GONOSUMDB=*", "GOSUMDB=off",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url." + fileURL(o.repo()) + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + tree.Module,
	}
	if _, err := g.git(ctx, "init", "-q", "--initial-branch=main", o.repo()); err != nil {
		return err
	}
	return use(o)
}

// git runs git in the checkout, and returns its output without surrounding space.
func (g *gate) git(ctx context.Context, args ...string) (string, error) {
	git := []string{"git", "-c", "user.name=check", "-c", "user.email=check@localhost", "-c", "commit.gpgsign=false", "-c", "tag.gpgsign=false"}
	out, err := g.stdout(ctx, command{args: append(git, args...)})
	return strings.TrimSpace(out), err
}

// pushHistory gives the origin a commit of the checkout, with its ancestors and their tags.
func (g *gate) pushHistory(ctx context.Context, o *origin, commit string) error {
	_, err := g.git(ctx, "-C", o.repo(), "fetch", "-q", "--update-head-ok", g.root, commit+":refs/heads/main")
	return err
}

// pushFiles commits the files of the checkout to the origin, except ignored ones. The modules in
// goMods get these go.mod files instead of their own.
func (g *gate) pushFiles(ctx context.Context, o *origin, goMods map[string]string) error {
	if _, err := g.git(ctx, "--git-dir", filepath.Join(o.repo(), ".git"), "--work-tree", g.root, "add", "--all"); err != nil {
		return err
	}
	for dir, text := range goMods {
		if err := writeFile(o.repo(), dir+"/go.mod", []byte(text)); err != nil {
			return err
		}
		if _, err := g.git(ctx, "-C", o.repo(), "add", dir+"/go.mod"); err != nil {
			return err
		}
	}
	_, err := g.git(ctx, "-C", o.repo(), "commit", "-q", "--allow-empty", "--no-verify", "--message", "The checkout")
	return err
}

// installCheckout installs the repository as it is: with its history, its uncommitted changes and
// its go.mod files, and without a new tag.
func (g *gate) installCheckout(ctx context.Context) result {
	shallow, err := g.git(ctx, "rev-parse", "--is-shallow-repository")
	if err != nil {
		return skip("the checkout is not a git repository")
	}
	if shallow == "true" {
		return skip("the clone is shallow; git fetch --unshallow gets the commit that nested modules require")
	}
	version, err := g.untaggedRequirement(ctx)
	if err != nil {
		return resultOf(err)
	}
	if version != "" {
		return skip("the modules require " + version + ", which has no tag yet")
	}

	query := "latest"
	err = g.withOrigin(ctx, func(o *origin) error {
		if err := g.pushHistory(ctx, o, "HEAD"); err != nil {
			return err
		}
		if err := g.pushFiles(ctx, o, nil); err != nil {
			return err
		}

		tags, err := g.git(ctx, "-C", o.repo(), "tag", "--list", "v*")
		if err != nil {
			return err
		}
		if tags != "" { // latest is the last release
			query = "main"
		}
		return g.install(ctx, o, query)
	})
	if err != nil {
		return fail(pinHint, err.Error())
	}
	return pass(fmt.Sprintf("%d modules @%s", len(g.released()), query))
}

// installRelease makes a release of the checkout's files, and installs that.
func (g *gate) installRelease(ctx context.Context) result {
	goMods, err := g.releaseMods(ctx, importVersion)
	if err != nil {
		return resultOf(err)
	}

	err = g.withOrigin(ctx, func(o *origin) error {
		if err := g.pushFiles(ctx, o, goMods); err != nil {
			return err
		}
		for _, tag := range g.releaseTags(importVersion) {
			if _, err := g.git(ctx, "-C", o.repo(), "tag", tag); err != nil {
				return err
			}
		}
		return g.install(ctx, o, importVersion)
	})
	if err != nil {
		return resultOf(err)
	}
	return pass(fmt.Sprintf("%d modules @%s", len(g.released()), importVersion))
}

// install does what users do with a version query: it imports each released module in a program
// of its own, and installs the commands.
func (g *gate) install(ctx context.Context, o *origin, query string) error {
	var errs []error
	for i, m := range g.released() {
		if err := g.importModule(ctx, o, filepath.Join(o.dir, strconv.Itoa(i)), m, query); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", modulePath(m), err))
		}
	}
	for _, pkg := range installed { // outside a module, which fails if go.mod has a replace directive
		_, err := g.stdout(ctx, command{abs: o.dir, env: o.env, args: []string{"go", "install", modulePath(pkg) + "@" + query}})
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// importModule makes a new module in dir, adds one module to it, and runs a program with that.
func (g *gate) importModule(ctx context.Context, o *origin, dir, module, query string) error {
	pkg := modulePath(module)
	if module == "" {
		pkg = modulePath("store") // the root of the root module is not a package
	}
	program := fmt.Appendf(nil, "package main\n\nimport _ %q\n\nfunc main() {}\n", pkg)
	if err := writeFile(dir, "main.go", program); err != nil {
		return err
	}

	for _, args := range [][]string{
		{"mod", "init", "example.com/importer"},
		{"get", pkg + "@" + query},
		{"run", "."},
	} {
		if _, err := g.stdout(ctx, command{abs: dir, env: o.env, args: slices.Concat([]string{"go"}, args)}); err != nil {
			return err
		}
	}
	return nil
}

func fileURL(path string) string {
	return "file:///" + strings.TrimPrefix(filepath.ToSlash(path), "/") // a path with a drive, as on Windows, has no slash before it
}
