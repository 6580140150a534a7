package reader

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// inputs returns the values in the files of variables that Terraform reads by itself. Later files override earlier ones,
// so a file that can't be read makes the values before it unknown.
func (w *workspace) inputs(dir string) map[string]value {
	values := map[string]value{}
	names := []string{path.Join(dir, "terraform.tfvars"), path.Join(dir, "terraform.tfvars.json")}
	names = append(names, w.list(dir, ".auto.tfvars", ".auto.tfvars.json")...)
	isAutomatic := map[string]bool{}
	for _, name := range names {
		isAutomatic[name] = true
		inFile, ok := w.readVariables(name)
		if !ok {
			clear(values)
		}
		maps.Copy(values, inFile)
	}

	if len(values) > 0 {
		others := slices.Concat(w.variableFiles(dir, true), w.sharedVariableFiles(path.Dir(dir)))
		w.markOtherValues(values, slices.DeleteFunc(others, func(name string) bool { return isAutomatic[name] }))
	}
	return values
}

// markOtherValues sets [value.changedBy] for each input to which one of the files may give another value. Only the command
// line shows whether Terraform gets such a file with -var-file.
func (w *workspace) markOtherValues(inputs map[string]value, files []string) {
	spellings := spellingsOf(inputs)
	mark := func(variable, file string) {
		v := inputs[variable]
		v.changedBy = file
		inputs[variable] = v
		delete(spellings, variable)
	}

	for _, file := range files {
		others := w.spellingsIn(file)
		if others == nil {
			for variable := range spellings {
				mark(variable, file)
			}
			return
		}
		for variable, other := range others {
			if spelling, isInput := spellings[variable]; isInput && spelling != other {
				mark(variable, file)
			}
		}
	}
}

// spellingsIn returns the text of each value in a file of variables, nil if the file can't be read.
func (w *workspace) spellingsIn(file string) map[string]string {
	if known, isRead := w.spellings[file]; isRead {
		return known
	}

	var spellings map[string]string
	if values, ok := w.readVariables(file); ok {
		spellings = spellingsOf(values)
	}
	w.spellings[file] = spellings
	return spellings
}

func spellingsOf(values map[string]value) map[string]string {
	spellings := map[string]string{}
	for variable, v := range values {
		spellings[variable] = v.spelling()
	}
	return spellings
}

// spelling returns the text of a value from a file of variables.
func (v value) spelling() string {
	if v.expr != nil {
		return string(v.expr.Range().SliceBytes(v.file.src))
	}
	var text document.Fragment
	text.AppendJSON(v.node, true)
	return text.String()
}

// readVariables returns the values in a file of variables, and false if the file exists but can't be read.
func (w *workspace) readVariables(name string) (map[string]value, bool) {
	values := map[string]value{}
	inHCL, inJSON, ok := w.parseFile(name)
	if inHCL != nil {
		for variable, a := range inHCL.top.Attributes {
			values[variable] = value{file: inHCL, expr: a.Expr}
		}
	}
	if inJSON != nil {
		for _, f := range inJSON.Fields {
			values[f.Name] = value{file: &hclFile{name: name}, node: f.Value}
		}
	}
	return values, ok
}

// sampleName matches the name of a file that people copy and fill in, instead of passing it to Terraform.
var sampleName = regexp.MustCompile(`(?i)(?:^|[._-])(?:example|sample|template)[._-]`)

// variableFiles returns the files of variables in a module's directory and below it, except those of tests and of other
// modules. Each path has at most one symbolic link to a folder, which ends a circle.
func (w *workspace) variableFiles(dir string, followsLinks bool) (names []string) {
	entries, ok := w.entries(dir)
	if !ok {
		w.unlisted = cmp.Or(w.unlisted, dir)
	}

	for _, e := range entries {
		name := path.Join(dir, e.Name())
		isLinked := followsLinks && e.Type() == fs.ModeSymlink && w.leadsToFolder(name)
		switch {
		case !e.IsDir() && !isLinked:
			if path.Ext(strings.TrimSuffix(name, ".json")) == ".tfvars" && !sampleName.MatchString(e.Name()) {
				names = append(names, name)
			}
		case !slices.Contains(toolFolders, e.Name()) && e.Name() != "tests" && !w.declaresVariables(name):
			names = append(names, w.variableFiles(name, followsLinks && !isLinked)...)
		}
	}
	return names
}

// leadsToFolder reports whether a symbolic link leads to a folder. A link that can't be followed, such as an absolute one,
// counts as unlisted, unless it seems to be a file or a program.
func (w *workspace) leadsToFolder(name string) bool {
	info, err := fs.Stat(w.folder, name)
	if err == nil {
		return info.IsDir()
	}
	if !errors.Is(err, fs.ErrNotExist) && path.Ext(name) == "" && path.Base(path.Dir(name)) != "bin" {
		w.unlisted = cmp.Or(w.unlisted, name)
	}
	return false
}

// sharedVariableFiles returns the files of variables that a folder has for the modules in it, unless it is a module itself.
func (w *workspace) sharedVariableFiles(parent string) []string {
	names, isListed := w.shared[parent]
	if !isListed && !w.declaresVariables(parent) {
		names = w.variableFiles(parent, true)
	}
	w.shared[parent] = names
	return names
}

// declaresVariables reports whether a folder seems to be a module with variables of its own.
func (w *workspace) declaresVariables(dir string) bool {
	return slices.ContainsFunc(w.list(dir, moduleEndings...), func(name string) bool {
		text, _ := w.readFile(name) // without its text, the folder's files of variables count
		return containsOneOf(text, `variable "`, `"variable"`)
	})
}
