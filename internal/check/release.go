package main

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// releaseVersion matches the versions that the module's path allows. From v2 on, the path would
// have to contain the major version.
var releaseVersion = regexp.MustCompile(`^v[01]\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-[0-9A-Za-z-]+(\.[0-9A-Za-z-]+)*)?$`)

// modulePath returns the import path of the module in a directory; empty is the root.
func modulePath(dir string) string { return path.Join(tree.Module, dir) }

// released returns the directories of the modules that get a tag. The root is first, because the
// others require it. Modules below internal get none, as other modules can't import them.
func (g *gate) released() []string {
	dirs := []string{""}
	for _, m := range g.modules {
		if !strings.HasPrefix(m, "internal/") {
			dirs = append(dirs, m)
		}
	}
	return dirs
}

// releaseTags returns the tags of a version, in the order for git push.
func (g *gate) releaseTags(version string) (tags []string) {
	for _, dir := range g.released() {
		tags = append(tags, path.Join(dir, version))
	}
	return tags
}

// releaseMods returns the go.mod files of a release, by directory.
func (g *gate) releaseMods(ctx context.Context, version string) (map[string]string, error) {
	if !releaseVersion.MatchString(version) {
		return nil, fmt.Errorf("-release: %q is not a version of this module; want v0.Y.Z or v1.Y.Z, as in v0.1.0", version)
	}
	return g.goModsRequiring(ctx, func(string) (string, error) { return version, nil })
}

// release prepares the release of a version: it sets the requirements between the modules of the
// repository, and prints the next steps. It writes no file before all contents are known.
func (g *gate) release(ctx context.Context, version string) error {
	mods, err := g.releaseMods(ctx, version)
	if err != nil {
		return err
	}
	tags := g.releaseTags(version)
	there, err := g.stdout(ctx, command{args: append([]string{"git", "tag", "--list"}, tags...)})
	if err != nil {
		return err
	}
	if there = strings.Join(strings.Fields(there), ", "); there != "" {
		return fmt.Errorf("-release: the tag %s exists already; a version can't be released twice", there)
	}
	if err := g.writeGoMods(mods); err != nil {
		return err
	}

	fmt.Fprintf(g.out, "The modules require each other at %s. Run the gate, then:\n\n\tgit commit -am %q\n", version, "release "+version)
	for _, tag := range tags {
		fmt.Fprintf(g.out, "\tgit tag %s\n", tag)
	}
	for _, tag := range tags {
		fmt.Fprintf(g.out, "\tgit push origin %s\n", tag)
	}
	return nil
}
