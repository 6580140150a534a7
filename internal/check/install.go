package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// importVersion is the version that the modules of this checkout get for the test.
const importVersion = "v0.0.1-checkout"

// installed are the commands that people install.
var installed = []string{"link/cmd/linkctl", "store/cmd/linksim"}

// imports tests a release of this checkout like a user. In a new module, it runs go get for one
// package of each released module, and builds a program that imports it. It also installs the
// commands. The modules come from a temporary repository with a release of this checkout; other
// modules come from the module cache or the usual proxy.
func (g *gate) imports(ctx context.Context) result {
	dir, err := os.MkdirTemp("", "clusterlink-import-")
	if err != nil {
		return fail("", err.Error())
	}
	defer os.RemoveAll(dir)
	repo := filepath.Join(dir, "repo")
	if err := g.tagged(ctx, repo); err != nil {
		return fail("", err.Error())
	}
	goEnv, err := g.goEnv(ctx, "GOMODCACHE", "GOPROXY")
	if err != nil {
		return fail("", err.Error())
	}
	env := []string{
		// Use a separate module cache, so that the version does not stay in the user's.
		"GOMODCACHE=" + filepath.Join(dir, "cache"), "GOFLAGS=-modcacherw", "GOBIN=" + filepath.Join(dir, "bin"),
		"GOPROXY=" + fileURL(filepath.Join(goEnv[0], "cache", "download")) + "," + goEnv[1],
		"GONOPROXY=" + tree.Module, "GONOSUMDB=*", "GOSUMDB=off",
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url." + fileURL(repo) + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + tree.Module,
	}
	var bad []string
	for i, m := range g.released() {
		if err := g.importOne(ctx, filepath.Join(dir, fmt.Sprint(i)), modulePath(m), env); err != nil {
			bad = append(bad, fmt.Sprintf("%s: %v", modulePath(m), err))
		}
	}
	for _, pkg := range installed { // outside a module, which fails if go.mod has a replace directive
		args := []string{"go", "install", modulePath(pkg) + "@" + importVersion}
		if _, err := g.stdout(ctx, command{abs: dir, env: env, args: args}); err != nil {
			bad = append(bad, err.Error())
		}
	}
	if len(bad) > 0 {
		return fail("", strings.Join(bad, "\n"))
	}
	return pass(fmt.Sprintf("%d modules", len(g.released())))
}

// tagged makes a repository of the checkout, without ignored files, and adds the tags of a
// release.
func (g *gate) tagged(ctx context.Context, repo string) error {
	mods, err := g.releaseMods(ctx, importVersion)
	if err != nil {
		return err
	}
	git := func(args ...string) {
		if err == nil {
			_, err = g.stdout(ctx, command{args: append([]string{"git", "-c", "user.name=check", "-c", "user.email=check@localhost"}, args...)})
		}
	}
	git("init", "-q", repo)
	git("--git-dir", filepath.Join(repo, ".git"), "--work-tree", g.root, "add", "--all")
	git("-C", repo, "checkout-index", "--all")
	for dir, text := range mods {
		if err == nil {
			err = os.WriteFile(filepath.Join(repo, filepath.FromSlash(dir), "go.mod"), []byte(text), 0o644)
		}
	}
	git("-C", repo, "commit", "-q", "--all", "--message", importVersion)
	for _, tag := range g.releaseTags(importVersion) {
		git("-C", repo, "tag", tag)
	}
	return err
}

// importOne makes a new module in dir, adds one module to it, and builds a program with that.
func (g *gate) importOne(ctx context.Context, dir, module string, env []string) error {
	pkg := module
	if module == modulePath("") {
		pkg += "/store" // the root of the root module is not a package
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	program := fmt.Sprintf("package main\n\nimport _ %q\n\nfunc main() {}\n", pkg)
	if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte(program), 0o644); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"go", "mod", "init", "example.com/importer"},
		{"go", "get", pkg + "@" + importVersion},
		{"go", "run", "."},
	} {
		if _, err := g.stdout(ctx, command{abs: dir, env: env, args: args}); err != nil {
			return err
		}
	}
	version, err := g.stdout(ctx, command{abs: dir, env: env, args: []string{"go", "list", "-m", "-f", "{{.Version}}", modulePath("")}})
	if version = strings.TrimSpace(version); err == nil && version != importVersion {
		err = fmt.Errorf("installed version %s of %s, want %s", version, modulePath(""), importVersion)
	}
	return err
}

func fileURL(path string) string {
	return "file:///" + strings.TrimPrefix(filepath.ToSlash(path), "/") // a path with a drive, as on Windows, has no slash before it
}
