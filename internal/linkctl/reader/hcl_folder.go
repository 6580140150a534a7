package reader

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// ReadModules reads files of Terraform in HCL, and returns the result for each. The keys of files are paths in folder.
// It is like [ReadFileIn] for each of them, but parses every file of a module only once, and follows the calls of
// local modules: a link of a module that the files call has one item for each call, with its arguments.
func ReadModules(folder fs.FS, files map[string][]byte) map[string]*File {
	w := newWorkspace(folder)
	all, around := map[string]*File{}, NewFolder(folder)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text := textOf(files[name], Terraform)
		if !isHCL(text) {
			all[name] = readText(around.disk(name), name, text, Terraform)
			continue
		}
		w.texts[name] = text
		w.found[name] = &found{budget: newBudget(around.disk(name)), settings: map[string]bool{}, none: noResource}
		w.found[name].disk.text = text
		w.inDir[path.Dir(name)] = append(w.inDir[path.Dir(name)], name)
	}

	w.read()
	for name, f := range w.found {
		for i := range f.items {
			f.items[i].format = Terraform
		}
		all[name] = f.file(name, w.texts[name], document.NewSource(w.texts[name]))
	}
	return all
}

// isHCL reports whether a text of Terraform can be read, and is not in JSON.
func isHCL(text []byte) bool {
	_, bad := unreadable(text)
	return !bad && !isJSON(afterComments(text)) && formatOfJSON(text) != Terraform
}

// readInModule reads one file in HCL. The folder is that of the file, or has the file at its path.
func readInModule(folder *Folder, file string, text []byte) *File {
	name := path.Join(folder.disk(file).dir, path.Base(filepath.ToSlash(file)))
	f := ReadModules(folder.files, map[string][]byte{name: text})[name]
	f.name = file
	for _, items := range [][]Item{f.Items, f.noLink} {
		for i := range items {
			items[i].File = file
		}
	}
	return f
}

// workspace is the state of [ReadModules].
type workspace struct {
	// tooLong has, for a directory, a file with values that exceeds a limit.
	tooLong map[string]string
	folder  fs.FS
	// texts and found have the given files and their results by path, results by the parsed file.
	texts   map[string][]byte
	found   map[string]*found
	results map[*hclFile]*found
	// inDir has the paths of the given files in each directory.
	inDir map[string][]string
	dirs  map[string]*directory
	// calls counts the calls of modules that were followed.
	calls int
}

func newWorkspace(folder fs.FS) *workspace {
	return &workspace{
		tooLong: map[string]string{}, folder: folder, texts: map[string][]byte{}, found: map[string]*found{},
		inDir: map[string][]string{}, dirs: map[string]*directory{}, results: map[*hclFile]*found{},
	}
}

// directory has the modules of a folder. The first has all files but those that define a resource a second time: such a
// file is another example, and a module of its own.
type directory struct {
	modules []*module
	// scopes are the calls of the first module.
	scopes []*scope
	// skippedCalls is set if there are more calls than the limits allow.
	skippedCalls bool
}

// Limits for the calls of local modules. Beyond them, the arguments of a call are not followed.
const (
	maxCallsOfOne = 100
	maxCalls      = 10_000
	maxCallDepth  = 10
)

// localSource matches the source of a module in a local folder.
var localSource = regexp.MustCompile(`\bsource\s*=\s*"\.\.?/`)

func (w *workspace) read() {
	dirs := slices.Sorted(maps.Keys(w.inDir))
	var roots []string
	for _, dir := range dirs {
		if slices.ContainsFunc(w.inDir[dir], func(name string) bool { return localSource.Match(w.texts[name]) }) {
			roots = append(roots, dir)
		}
	}

	called := map[string]bool{}
	for _, dir := range roots {
		for _, call := range w.directory(dir).modules[0].calls() {
			called[call.dir] = called[call.dir] || call.dir != dir
		}
	}
	for _, dir := range roots {
		if m := w.directory(dir).modules[0]; !called[dir] {
			w.followCalls(rootScope(m, dir), 0)
		}
	}

	for _, dir := range dirs {
		d := w.directory(dir)
		for i, m := range d.modules {
			scopes, results := d.scopes, w.results
			if i > 0 { // another example shares its other files with the first module
				results = map[*hclFile]*found{m.files[0]: w.results[m.files[0]]}
				scopes = []*scope{rootScope(m, m.files[0].name)}
			} else if scopes == nil {
				scopes = []*scope{rootScope(m, dir)}
			}
			for _, s := range scopes {
				s.read(results, newBudget(disk{}))
			}
		}
		if d.skippedCalls {
			w.note(dir, limitFinding(0, "the module is called too often or through too many others, so the arguments of some calls were not checked"))
		}
		if name := w.tooLong[dir]; name != "" {
			w.note(dir, limitFinding(0, path.Base(name)+" exceeds a limit, so its values were not read"))
		} else if name := d.modules[0].overrides.unreadFile; name != "" {
			w.note(dir, link.Finding{
				Code: codes.NotRead, Detail: path.Base(name) + " can't be read, and may override any part of the module", Cure: "Correct or remove that file.",
			})
		}
	}
}

// note adds a finding to the first link or mirror topic of each file in a directory.
func (w *workspace) note(dir string, note link.Finding) {
	for _, name := range w.inDir[dir] {
		switch f := w.found[name]; {
		case len(f.items) > 0:
			note.Offset = f.items[0].Start
			f.items[0].addFinding(note)
		case len(f.operations) > 0:
			note.Offset = f.operations[0].Start
			f.operations[0].Findings = append(f.operations[0].Findings, note)
		}
	}
}

// call is a block that calls the module in a local directory.
type call struct {
	fileBlock
	dir string
}

func (m *module) calls() (list []call) {
	for _, f := range m.files {
		for _, b := range f.blocks("module") {
			source := b.Body.Attributes["source"]
			if source == nil {
				continue
			}
			if dir := strings.Trim(string(source.Expr.Range().SliceBytes(f.src)), `"`); strings.HasPrefix(dir, "./") || strings.HasPrefix(dir, "../") {
				list = append(list, call{fileBlock{b, f}, path.Join(path.Dir(f.name), dir)})
			}
		}
	}
	return list
}

// followCalls adds a scope to each of the given modules that a scope calls, directly or indirectly.
func (w *workspace) followCalls(caller *scope, depth int) {
	for _, c := range caller.calls() {
		if w.inDir[c.dir] == nil {
			continue
		}
		d := w.directory(c.dir)
		if len(d.scopes) == maxCallsOfOne || depth == maxCallDepth || w.calls == maxCalls {
			w.skipCalls(d)
			continue
		}

		w.calls++
		h := &hclReader{c.file, caller, &reading{budget: newBudget(disk{})}}
		created := h.isCreated(c.Block)
		s := &scope{module: d.modules[0], optional: caller.optional || !created, number: w.calls, root: caller.root}
		s.changedBy = cmp.Or(caller.changedBy, caller.overrides.fileOfCall(c.Block))
		s.notApplied = caller.notApplied
		if created && !caller.overrides.changes(argumentOf(c.Block, "source")) {
			s.called, s.values = true, map[string]value{}
			s.call, s.caller = c.fileBlock, caller
			for name, a := range c.Body.Attributes {
				s.values[name] = value{file: c.file, scope: caller, expr: a.Expr}
			}
		}
		d.scopes = append(d.scopes, s)
		w.followCalls(s, depth+1)
	}
}

// skipCalls records that a call of a module is not followed, and with it those that the module makes.
func (w *workspace) skipCalls(d *directory) {
	if d.skippedCalls {
		return
	}

	d.skippedCalls = true
	for _, c := range d.modules[0].calls() {
		if w.inDir[c.dir] != nil {
			w.skipCalls(w.directory(c.dir))
		}
	}
}

// moduleWords matches the files of a module that can be relevant for its links.
var moduleWords = regexp.MustCompile(`confluent|\b(?:locals|variable|module|depends_on)\b`)

// directory parses the files of a directory, once.
func (w *workspace) directory(dir string) *directory {
	if d := w.dirs[dir]; d != nil {
		return d
	}

	var files, examples, shared []*hclFile
	defined := map[string]bool{}
	for _, f := range w.parseAll(dir) {
		switch {
		case !isOverride(f.name) && !define(f, defined):
			examples = append(examples, f)
		case len(f.resources(linkResource))+len(f.resources(mirrorResource)) == 0:
			shared = append(shared, f)
			fallthrough
		default:
			files = append(files, f)
		}
	}

	inputs, overrides := w.inputs(dir), w.readOverrides(dir, files)
	d := &directory{modules: []*module{newModule(files, inputs, overrides)}}
	for _, f := range examples {
		if w.results[f] != nil {
			d.modules = append(d.modules, newModule(append([]*hclFile{f}, shared...), inputs, overrides))
		}
	}
	w.dirs[dir] = d
	return d
}

// define adds the resources of a file, unless one is defined already.
func define(f *hclFile, defined map[string]bool) bool {
	resources := f.resources("")
	if slices.ContainsFunc(resources, func(b *hclsyntax.Block) bool { return defined[resourceOf(b)] }) {
		return false
	}
	for _, b := range resources {
		defined[resourceOf(b)] = true
	}
	return true
}

// parseAll parses the given files of a directory and the other files of its module, in the order of their names.
func (w *workspace) parseAll(dir string) (files []*hclFile) {
	names := slices.Concat(w.inDir[dir], w.list(dir, ".tf", ".tofu", ".terraform.lock.hcl"))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		result := w.found[name]
		text, _ := w.readFile(name) // a file that can't be read leaves its values unknown
		if result == nil && !moduleWords.Match(text) {
			continue
		}

		f, bad := parseHCL(name, text)
		switch {
		case f != nil:
			files = append(files, f)
			w.results[f] = result
		case result != nil:
			result.fail(bad)
		}
		if f == nil && !aboutResources(text) && checkHCLBounds(text) != nil {
			w.tooLong[dir] = name
		}
	}
	return files
}

// parseFile parses a file in either syntax. A missing or blank file has neither result, and is ok.
func (w *workspace) parseFile(name string) (inHCL *hclFile, inJSON *document.Node, ok bool) {
	text, ok := w.readFile(name)
	if text == nil {
		return nil, nil, ok
	}

	if isJSON(text) {
		root, bad := parseJSON(text)
		if bad != nil {
			return nil, nil, false
		}
		return nil, root, true
	}
	inHCL, _ = parseHCL(name, text) // the reason is reported if the file itself is checked
	if inHCL == nil && checkHCLBounds(text) != nil {
		w.tooLong[path.Dir(name)] = name
	}
	return inHCL, nil, inHCL != nil
}

// entries lists a directory. It returns false if the directory exists, but can't be listed.
func (w *workspace) entries(dir string) ([]fs.DirEntry, bool) {
	if w.folder == nil || !fs.ValidPath(dir) {
		return nil, true
	}
	entries, err := fs.ReadDir(w.folder, dir)
	return entries, err == nil || errors.Is(err, fs.ErrNotExist)
}

// list returns the paths of the files in a directory with one of the endings, in order.
func (w *workspace) list(dir string, endings ...string) (names []string) {
	entries, _ := w.entries(dir) // readOverrides reports a directory that can't be listed
	for _, e := range entries {
		if slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(e.Name(), ending) }) {
			names = append(names, path.Join(dir, e.Name()))
		}
	}
	return names
}

// readFile returns the text of a file, nil if it is missing or blank. It returns nil and false if the file can't be read.
func (w *workspace) readFile(name string) (text []byte, ok bool) {
	if given := w.texts[name]; given != nil || w.folder == nil {
		return given, true
	}

	switch info, err := fs.Stat(w.folder, name); {
	case err != nil:
		return nil, errors.Is(err, fs.ErrNotExist)
	case !info.Mode().IsRegular():
		return nil, info.IsDir()
	case info.Size() > link.MaxBytes:
		w.tooLong[path.Dir(name)] = name
		return nil, false
	}

	data, err := fs.ReadFile(w.folder, name)
	if _, bad := unreadable(data); err != nil || bad {
		return nil, err == nil && len(bytes.TrimSpace(data)) == 0
	}
	return textOf(data, Terraform), true
}
