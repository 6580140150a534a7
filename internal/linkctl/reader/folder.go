package reader

import (
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/patches"
)

// Folder reads files that refer to other files around them. It searches each directory only once, so many files
// of one directory take linear time. It does not see later changes of the files that it has searched, and is not safe
// for concurrent use.
type Folder struct {
	files fs.FS
	dirs  map[string]*neighbours
}

// NewFolder returns the Folder with these files. A nil value has no files; it must not give access to files outside,
// see [os.Root.FS].
func NewFolder(files fs.FS) *Folder { return &Folder{files: files, dirs: map[string]*neighbours{}} }

// ReadFile is like [ReadFileIn] for this folder.
func (f *Folder) ReadFile(file string, data []byte, format Format) *File {
	if !format.Known() {
		format = FormatOf(file, data)
	}

	text := textOf(data, format)
	if format == Terraform && f.files != nil && isHCL(text) {
		return readInModule(f, file, text)
	}
	return readText(f.disk(file), file, text, format)
}

// neighbours has the results of searches in a directory. Each is nil before its first use.
type neighbours struct {
	// named maps a file name to the paths of all files with it.
	named         map[string][]string
	kustomized    *bool
	catalogue     *catalogue
	overrides     *overrides
	kustomization *patches.Kustomization
}

// disk returns the files around a script. The folder is that of the script, or has the script at this path.
func (f *Folder) disk(script string) disk {
	d := disk{files: f.files, all: f.files, dir: ".", name: script}
	if dir := path.Dir(filepath.ToSlash(script)); f.files != nil && fs.ValidPath(dir) {
		if _, err := fs.Stat(f.files, path.Join(dir, path.Base(script))); err == nil {
			d.files, _ = fs.Sub(f.files, dir) // the path is valid
			d.dir, d.up = dir, strings.Repeat("../", strings.Count(path.Join(dir, "x"), "/"))
		}
	}

	if f.dirs[d.dir] == nil {
		f.dirs[d.dir] = &neighbours{}
	}
	d.neighbours = f.dirs[d.dir]
	return d
}
