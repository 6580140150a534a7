package reader

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// overrides records which parts of a module its override files change. The reader does not merge these files, so the parts
// are unknown. The zero value changes nothing.
type overrides struct {
	// files has the path of an override file for each reference to a resource, data source, local value, variable or argument.
	files map[string]string
	// unreadFile is the path of an override file that can't be read, and so may change any part.
	unreadFile string
}

// fileOf returns the path of an override file that may change the part with this reference, empty if there is none.
func (o *overrides) fileOf(reference string) string { return cmp.Or(o.files[reference], o.unreadFile) }

func (o *overrides) changes(reference string) bool { return o.fileOf(reference) != "" }

// fileOfCall returns the path of an override file that may remove a call, or make it call another module.
func (o *overrides) fileOfCall(call *hclsyntax.Block) string {
	return cmp.Or(o.fileOf(argumentOf(call, "source")), o.fileOf(argumentOf(call, "count")), o.fileOf(argumentOf(call, "for_each")))
}

// argumentOf returns the reference for an argument of a module's call.
func argumentOf(call *hclsyntax.Block, name string) string {
	return "module." + strings.Join(call.Labels, ".") + "." + name
}

// moduleEndings are the endings of the files that Terraform or OpenTofu combines to a module.
var moduleEndings = []string{".tf", ".tofu", ".tf.json", ".tofu.json"}

// overrideName matches the name of an override file. Both tools skip hidden files.
var overrideName = regexp.MustCompile(`^(?:(?:[^.].*)?_)?override\.(?:tf|tofu)(?:\.json)?$`)

// isOverride reports whether the blocks of a file are merged into those of the other files.
func isOverride(name string) bool { return overrideName.MatchString(path.Base(name)) }

// readOverrides reads the override files of a directory. Parsed are the files of the directory that need no second reading.
func (w *workspace) readOverrides(dir string, parsed []*hclFile) overrides {
	o := overrides{files: map[string]string{}}
	if _, ok := w.entries(dir); !ok {
		o.unreadFile = path.Join(dir, "*override.tf")
	}

	isRead := map[string]bool{}
	for _, f := range parsed {
		if isOverride(f.name) {
			isRead[f.name] = true
			o.addHCL(f)
		}
	}

	for _, name := range slices.Concat(w.inDir[dir], w.list(dir, moduleEndings...)) {
		if !isOverride(name) || isRead[name] {
			continue
		}
		isRead[name] = true
		switch inHCL, inJSON, ok := w.parseFile(name); {
		case !ok:
			o.unreadFile = name
		case inHCL != nil:
			o.addHCL(inHCL)
		case inJSON != nil:
			o.addJSON(name, inJSON)
		}
	}
	return o
}

func (o *overrides) addHCL(f *hclFile) {
	for _, b := range f.resources("") {
		o.files[resourceOf(b)] = f.name
	}
	for _, b := range f.blocks("data") {
		o.files["data."+strings.Join(b.Labels, ".")] = f.name
	}
	for name := range f.locals {
		o.files["local."+name] = f.name
	}
	for _, b := range f.blocks("variable") {
		o.files["var."+strings.Join(b.Labels, ".")] = f.name
	}
	for _, b := range f.blocks("module") {
		for name := range b.Body.Attributes {
			o.files[argumentOf(b, name)] = f.name
		}
	}
}

func (o *overrides) addJSON(file string, root *document.Node) {
	for _, block := range membersOf(root) {
		for _, first := range membersOf(block.Value) {
			switch block.Name {
			case "locals":
				o.files["local."+first.Name] = file
			case "variable":
				o.files["var."+first.Name] = file
			case "resource", "data", "module":
				if len(first.Name) > maxAddress { // each reference would repeat the long name
					o.unreadFile = file
					continue
				}
				for _, second := range membersOf(first.Value) {
					o.files[strings.TrimPrefix(block.Name+"."+first.Name+"."+second.Name, "resource.")] = file
				}
			}
		}
	}
}

// membersOf returns the members of a level of Terraform's JSON syntax, which is an object or a list of objects.
func membersOf(n *document.Node) (members []document.Field) {
	for _, object := range n.Each() {
		members = append(members, object.Fields...)
	}
	return members
}

// overridesAround returns the overrides for a file in Terraform's JSON syntax, which is read without its module.
func (d *disk) overridesAround() *overrides {
	if d.all == nil {
		return &overrides{}
	}
	if d.overrides == nil {
		d.overrides = new(newWorkspace(d.all).readOverrides(d.dir, nil))
	}
	return d.overrides
}
