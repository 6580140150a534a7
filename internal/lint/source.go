package lint

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lint/files"
	"github.com/clusterlink-go/clusterlink/internal/plain"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
)

// StdinName stands for standard input, as an argument and in reports.
const StdinName = "-"

// Limits of the length of a file, in bytes. The first is for definitions; it is far above the
// limit of the decoder, so that the decoder reports files that are too long. The second is for
// files without definitions, such as a listing of a million mirror topics.
const (
	maxRead    = 32 << 20
	maxListing = 512 << 20
)

// Document is a file with its content, or the reason why it was not read.
type Document struct {
	files.File
	Data   []byte
	Format reader.Format
	// Read has the definitions and operations of the file. If the file is too long to keep
	// in memory, Data has only a part of it.
	Read    *reader.File
	ignores ignores
	public  []reader.Span // set by Public
	// Settings are the settings of the configuration file.
	Settings Settings
	// loneBroker is set if the file starts a single broker on which links fail.
	loneBroker bool
	// setsCopies is set if the file has the setting that such a broker needs.
	setsCopies bool
}

// Documents reads the files that the arguments name: a path, "-", or a directory, which
// means the files in it and below it.
func (l *Linter) Documents(args []string) []*Document {
	var docs []*Document
	for i, arg := range args {
		found := []files.File{{Name: arg}}
		if arg != StdinName {
			found = files.Find(arg, l.Exclude)
		} else if slices.Contains(args[:i], arg) {
			found[0].Err = errors.New("standard input can be read only once")
		}
		for _, f := range found {
			d := &Document{File: f}
			if f.Err == nil && f.Passed == "" { // an internal error is reported for that file
				if err := Protect("reading", func() { d.Err = l.load(d) }); err != nil {
					d.Err = err
				}
			}
			docs = append(docs, d)
		}
	}
	return docs
}

// load reads a document and finds its format. A file of a directory is skipped if it is
// not about links.
func (l *Linter) load(d *Document) error {
	named := d.Dir == ""
	if !named && l.Input == "" && filepath.Ext(d.Name) != "" && reader.FormatOf(d.Name, nil) == "" {
		d.Passed = "no format has this extension"
		return nil
	}
	in, err := l.open(d.Name)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // the file was only read, so an error has no effect
	if err := l.readAll(d, in); err != nil || d.Read != nil {
		return files.Reason(err)
	}
	d.loneBroker, d.setsCopies = hasLoneBroker(d.Data), setsCopies(d.Data)
	if d.Format = l.Input; d.Format == "" {
		d.Format = reader.FormatOf(d.Name, d.Data)
	}
	switch {
	case named && d.Format == "":
		return fmt.Errorf("unknown file format; set it with --input %s|%s", join(reader.Formats(), "|"), reader.Markdown)
	case !named && !reader.AboutLinks(d.Name, d.Data, d.Format):
		d.Data, d.Passed = nil, definesNone
	}
	return nil
}

// definesNone is the reason why most files are skipped.
const definesNone = "it defines no link"

func (l *Linter) open(name string) (io.ReadCloser, error) {
	if name == StdinName {
		return io.NopCloser(l.Stdin), nil
	}
	f, err := os.Open(name)
	return f, files.Reason(err)
}

// ReadText reads a file without definitions, or standard input, and converts it to UTF-8 without a byte order mark.
func (l *Linter) ReadText(name string) ([]byte, error) {
	in, err := l.open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = in.Close() }()
	data, err := readAtMost(in, maxListing)
	return bytes.TrimPrefix(plain.UTF8(data), []byte(plain.Mark)), err
}

// readAtMost reads everything, and returns an error if there are more than most bytes.
func readAtMost(r io.Reader, most int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, most+1))
	if err == nil && int64(len(data)) > most {
		return nil, fmt.Errorf("the file has more than %d bytes", most)
	}
	return data, files.Reason(err)
}

// readAll reads a whole file. If it is a plan that exceeds the limit for definitions, it is
// read as a stream, which needs little memory.
func (l *Linter) readAll(d *Document, r io.Reader) error {
	data, err := io.ReadAll(io.LimitReader(r, link.MaxBytes+1))
	if err != nil {
		return err
	}
	long := len(data) > link.MaxBytes
	all := io.MultiReader(bytes.NewReader(data), r)
	plan := long && (l.Input == reader.Terraform || l.Input == "" && reader.FormatOf(d.Name, data) == reader.Terraform)
	if plan && reader.Streamed(data) {
		if d.Read, err = reader.ReadStream(d.Name, all, l.MaxBytes); err == nil {
			d.Data, d.Format = d.Read.Kept(), reader.Terraform
		}
		return err
	}
	most := cmp.Or(l.MaxBytes, maxRead)
	if long {
		data, err = io.ReadAll(io.LimitReader(all, most+1))
	}
	if int64(len(data)) > most && l.MaxBytes > 0 {
		return fmt.Errorf("the file has more than the %d bytes that --max-bytes allows", most)
	}
	d.Data = data[:min(int64(len(data)), most)]
	return err
}

// parse reads the definitions and operations of a document, and the files in its folder that
// it refers to.
func (d *Document) parse() {
	if d.Read == nil {
		folder, done := folderOf(d.Name)
		defer done()
		d.Read = reader.ReadFileIn(folder, d.Name, d.Data, d.Format)
		d.Data = d.Read.Kept()
	}
	if d.ignores.lines == nil {
		d.ignores = newIgnores(reader.Suppressions(d.Data, d.Format))
	}
}

// folderOf opens the folder in which a file may refer to other files: the current one or, if the file is not below
// it, that of the file. Files outside the folder can't be opened, not even through a symbolic link. The result is nil
// if there is no folder. The caller must call done.
func folderOf(file string) (folder fs.FS, done func()) {
	for _, dir := range []string{".", filepath.Dir(file)} {
		root, err := os.OpenRoot(dir)
		if err != nil || file == StdinName {
			break
		}
		if _, err = root.Stat(file); err == nil || dir != "." {
			return root.FS(), func() { _ = root.Close() }
		}
		_ = root.Close()
	}
	return nil, func() {} // not an error: the file itself was read
}

// Public returns the parts of Data that have no secrets.
func (d *Document) Public() []reader.Span {
	if d.public == nil {
		d.public = append([]reader.Span{}, d.Read.Public()...)
	}
	return d.public
}
