package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/check/tree"
)

// archiveDir is the directory for the archives of a release, relative to the root. Git ignores it.
const archiveDir = "dist"

// platform is a target of the compiler.
type platform struct{ os, arch string }

// binaryPlatforms are those for which a release has binaries.
var binaryPlatforms = []platform{
	{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}, {"windows", "arm64"},
}

// archives builds the commands for each platform. Below dir it writes an archive for each, with
// the licence, and a file of checksums for sha256sum.
func (g *gate) archives(ctx context.Context, version, dir string, platforms ...platform) (names []string, err error) {
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	var sums strings.Builder
	for _, p := range platforms {
		name := fmt.Sprintf("clusterlink_%s_%s_%s", strings.TrimPrefix(version, "v"), p.os, p.arch)
		files, err := g.binaries(ctx, version, filepath.Join(dir, name), p)
		if err != nil {
			return nil, err
		}
		write := writeTar
		if p.os == "windows" {
			name, write = name+".zip", writeZip
		} else {
			name += ".tar.gz"
		}
		sum := sha256.New()
		f, err := os.Create(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		if err := errors.Join(write(io.MultiWriter(f, sum), append(files, g.path("LICENSE"))), f.Close(), os.RemoveAll(filepath.Dir(files[0]))); err != nil {
			return nil, err
		}
		fmt.Fprintf(&sums, "%x  %s\n", sum.Sum(nil), name)
		names = append(names, name)
	}
	fmt.Fprintf(g.out, "%s has the binaries for %d platforms, and checksums.txt.\n", dir, len(names))
	return names, os.WriteFile(filepath.Join(dir, "checksums.txt"), []byte(sums.String()), 0o644)
}

// binaries builds the commands for one platform.
func (g *gate) binaries(ctx context.Context, version, dir string, p platform) (files []string, err error) {
	for _, pkg := range installed {
		file := filepath.Join(dir, path.Base(pkg))
		if p.os == "windows" {
			file += ".exe"
		}
		if _, err := g.stdout(ctx, command{
			env:  []string{"CGO_ENABLED=0", "GOOS=" + p.os, "GOARCH=" + p.arch},
			args: []string{"go", "build", "-trimpath", "-ldflags=-s -w -X " + tree.Module + "/internal/lib/release.version=" + version, "-o", file, "./" + pkg},
		}); err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

func writeTar(w io.Writer, files []string) error {
	zipped := gzip.NewWriter(w)
	t := tar.NewWriter(zipped)
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			return err
		}
		if err := t.WriteHeader(&tar.Header{Name: info.Name(), Mode: int64(info.Mode().Perm()), Size: info.Size(), Format: tar.FormatPAX}); err != nil {
			return err
		}
		if err := copyFile(t, file); err != nil {
			return err
		}
	}
	return errors.Join(t.Close(), zipped.Close())
}

func writeZip(w io.Writer, files []string) error {
	z := zip.NewWriter(w)
	for _, file := range files {
		entry, err := z.Create(filepath.Base(file))
		if err != nil {
			return err
		}
		if err := copyFile(entry, file); err != nil {
			return err
		}
	}
	return z.Close()
}

func copyFile(w io.Writer, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	_, err = io.Copy(w, f)
	return errors.Join(err, f.Close())
}

// runArchive builds the archive of this platform, unpacks it in an empty folder, and runs each
// command there.
func (g *gate) runArchive(ctx context.Context) result {
	dir, err := os.MkdirTemp("", "clusterlink-archive-")
	if err != nil {
		return resultOf(err)
	}
	defer os.RemoveAll(dir)
	names, err := g.archives(ctx, importVersion, filepath.Join(dir, archiveDir), platform{runtime.GOOS, runtime.GOARCH})
	if err != nil {
		return resultOf(err)
	}
	empty := filepath.Join(dir, "empty")
	if err := os.Mkdir(empty, 0o755); err != nil {
		return resultOf(err)
	}
	if _, err := g.stdout(ctx, command{abs: empty, args: []string{"tar", "-xf", filepath.Join(dir, archiveDir, names[0])}}); err != nil { // tar on Windows also reads zip files
		return resultOf(err)
	}
	for _, pkg := range installed {
		program := filepath.Join(empty, path.Base(pkg))
		out, err := g.stdout(ctx, command{abs: empty, args: []string{program, "version"}})
		if err == nil && !strings.Contains(out, importVersion) {
			err = fmt.Errorf("%s version: %s, want %s", path.Base(pkg), strings.TrimSpace(out), importVersion)
		}
		if err != nil {
			return resultOf(err)
		}
	}
	return pass(names[0])
}
