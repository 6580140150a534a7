package main

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// copyWithoutTests copies the checkout to dir, without ignored files, tests and testdata. It
// keeps the files by which a package shows more of itself to its external tests.
func (g *gate) copyWithoutTests(ctx context.Context, dir string) error {
	return g.eachFile(ctx, func(name string, content []byte) error {
		onlyExports := strings.HasSuffix(name, "export_test.go") && !bytes.Contains(content, []byte("\nfunc Test"))
		isTest := strings.HasSuffix(name, "_test.go") && !onlyExports
		if isTest || hasElement(name, "testdata") {
			return nil
		}
		return writeFile(dir, name, content)
	})
}

// extractWith writes the files of a commit to dir, with today's version of some directories.
func (g *gate) extractWith(ctx context.Context, commit, dir string, todays ...string) error {
	err := g.eachFileOf(ctx, commit, func(name string, content []byte) error {
		if slices.Contains(todays, path.Dir(name)) {
			return nil
		}
		return writeFile(dir, name, content)
	})
	for _, name := range todays {
		err = errors.Join(err, os.CopyFS(filepath.Join(dir, filepath.FromSlash(name)), os.DirFS(g.path(name))))
	}
	return err
}

// eachFile calls visit for each file of the checkout that is not ignored, until it fails.
func (g *gate) eachFile(ctx context.Context, visit func(name string, content []byte) error) error {
	names, err := g.stdout(ctx, command{args: []string{"git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"}})
	if err != nil {
		return err
	}

	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		content, err := os.ReadFile(g.path(name))
		if errors.Is(err, fs.ErrNotExist) { // deleted, but not yet committed
			continue
		}
		if err != nil {
			return err
		}
		if err := visit(name, content); err != nil {
			return err
		}
	}
	return nil
}

// eachFileOf calls visit for each file of a commit, until it fails.
func (g *gate) eachFileOf(ctx context.Context, commit string, visit func(name string, content []byte) error) error {
	archive, err := g.stdout(ctx, command{args: []string{"git", "archive", "--format=tar", commit}})
	if err != nil {
		return fmt.Errorf("%wA shallow clone needs git fetch --unshallow", err)
	}

	files := tar.NewReader(strings.NewReader(archive))
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}

		content, err := io.ReadAll(files)
		if err != nil {
			return err
		}
		if err := visit(header.Name, content); err != nil {
			return err
		}
	}
}

// hasElement reports whether a path with slashes has a directory or file of this name.
func hasElement(path, name string) bool { return slices.Contains(strings.Split(path, "/"), name) }

// writeFile writes a file below dir, with its directories.
func writeFile(dir, name string, content []byte) error {
	file := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
