package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// requirement is a line of a go.mod file.
type requirement struct{ Path, Version string }

// ownRequirements returns what a nested module requires of the released modules.
func (g *gate) ownRequirements(ctx context.Context, module string) ([]requirement, error) {
	text, err := g.stdout(ctx, command{dir: module, args: []string{"go", "mod", "edit", "-json"}})
	if err != nil {
		return nil, err
	}
	var file struct{ Require []requirement }
	if err := json.Unmarshal([]byte(text), &file); err != nil {
		return nil, fmt.Errorf("%s/go.mod: %w", module, err)
	}

	return slices.DeleteFunc(file.Require, func(r requirement) bool {
		return !slices.ContainsFunc(g.released(), func(dir string) bool { return modulePath(dir) == r.Path })
	}), nil
}

// goModsRequiring returns new go.mod files for the nested modules, by directory, in which each
// released module is required at versionOf its path. The replace directives stay: the checkout
// needs them, and they have no effect for users.
func (g *gate) goModsRequiring(ctx context.Context, versionOf func(path string) (string, error)) (map[string]string, error) {
	goMods := map[string]string{}
	for _, m := range g.modules {
		requirements, err := g.ownRequirements(ctx, m)
		if err != nil {
			return nil, err
		}

		args := []string{"go", "mod", "edit", "-print"}
		for _, r := range requirements {
			version, err := versionOf(r.Path)
			if err != nil {
				return nil, err
			}
			args = append(args, "-require="+r.Path+"@"+version)
		}
		if goMods[m], err = g.stdout(ctx, command{dir: m, args: args}); err != nil {
			return nil, err
		}
	}
	return goMods, nil
}

// writeGoMods replaces the go.mod files of the nested modules.
func (g *gate) writeGoMods(goMods map[string]string) error {
	var errs []error
	for dir, text := range goMods {
		errs = append(errs, os.WriteFile(g.path(dir+"/go.mod"), []byte(text), 0o644))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("%w; undo the changes with git checkout", err)
	}
	return nil
}

// pin lets the nested modules require the other modules at a commit, so that users can get them
// without a tag. The commit must be published as it is: a rebase would change its hash.
func (g *gate) pin(ctx context.Context, revision string) error {
	commit, err := g.git(ctx, "rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
	if err != nil {
		return fmt.Errorf("-pin: %q is not a commit; want a branch or a hash, as in -pin=main", revision)
	}
	if _, err := g.git(ctx, "merge-base", "--is-ancestor", commit, "HEAD"); err != nil {
		return fmt.Errorf("-pin: the checkout does not contain %s; merge it or rebase on it first", revision)
	}

	return g.withOrigin(ctx, func(o *origin) error {
		if err := g.pushHistory(ctx, o, commit); err != nil {
			return err
		}

		// A commit's version depends on the tags before it. The go command knows the rules.
		goMods, err := g.goModsRequiring(ctx, func(path string) (string, error) {
			version, err := g.stdout(ctx, command{abs: o.dir, env: o.env, args: []string{"go", "list", "-m", "-f={{.Version}}", path + "@" + commit}})
			return strings.TrimSpace(version), err
		})
		if err != nil {
			return err
		}
		if err := g.writeGoMods(goMods); err != nil {
			return err
		}

		fmt.Fprintf(g.out, "The nested modules require commit %.12s. Commit their go.mod files.\n", commit)
		return nil
	})
}

// commitVersion matches the end of the version of a commit that has no tag.
var commitVersion = regexp.MustCompile(`[-.]\d{14}-[0-9a-f]{12}$`)

// untaggedRequirement returns the version of a release that is prepared but not yet tagged; empty
// if there is none.
func (g *gate) untaggedRequirement(ctx context.Context) (string, error) {
	for _, m := range g.modules {
		requirements, err := g.ownRequirements(ctx, m)
		if err != nil {
			return "", err
		}

		for _, r := range requirements {
			// A new module has v0.0.0 until it is pinned; that is no release.
			if r.Path != modulePath("") || r.Version == "v0.0.0" || commitVersion.MatchString(r.Version) {
				continue
			}
			tag, err := g.git(ctx, "tag", "--list", r.Version)
			if err != nil || tag == "" {
				return r.Version, err
			}
		}
	}
	return "", nil
}
