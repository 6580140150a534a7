package lint

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// fault identifies what must be changed to solve a problem. Several definitions may have the same one: commands that use
// one config file, and calls of one module.
type fault struct {
	place   Place
	code    link.Code
	message string
}

func (d *Definition) fault(p *validate.Problem) fault {
	if from := d.origin(p); from.file != "" && !from.at.IsValid() {
		return fault{Place{File: d.pathOf(from.file)}, p.Code, p.Message}
	}
	return fault{d.Place(p), p.Code, p.Message}
}

// removeRepeats leaves each fault with one definition, if possible with one that can be run as it stands.
func (l *Linter) removeRepeats(list []*Definition) {
	list = slices.DeleteFunc(slices.Clone(list), func(d *Definition) bool { return len(d.Problems) == 0 })
	slices.SortStableFunc(list, func(a, b *Definition) int { return cmp.Compare(a.vagueness(), b.vagueness()) })

	first := map[fault]*Definition{}
	inGuide := map[fault]*Definition{} // the named definitions of guides, without the line of the fault
	for _, d := range list {
		d.Problems = slices.DeleteFunc(d.Problems, func(p validate.Problem) bool {
			f, anywhere := d.fault(&p), fault{Place{File: filepath.Clean(d.Name)}, p.Code, p.Message}
			before := first[f]
			if from := d.origin(&p); before == nil && from.file != "" { // the file may have been checked by itself
				before = first[fault{Place{File: d.pathOf(from.file)}, p.Code, p.Message}]
			}
			if command := inGuide[anywhere]; before == nil && command != nil && d.showsConfigsOf(command) {
				before = command
			}

			if before == nil || before == d || f.place == (Place{File: d.Name}) {
				first[f] = d
				if d.isPlainFile() { // commands may send it
					first[anywhere] = d
				}
				if d.Item.Name != "" {
					inGuide[anywhere] = d
				}
				return false
			}
			if l.Counts(&p) {
				d.Repeated = append(d.Repeated, p)
			}
			return true
		})
	}
}

// vagueness orders definitions: plain files, scripts and resources, a guide's commands, its commands with placeholders, and
// the files that it shows.
func (d *Definition) vagueness() int {
	switch {
	case d.isPlainFile():
		return -1
	case d.Format != reader.Markdown:
		return 0
	case d.Item.Name == "":
		return 3
	case text.Templated(d.Item.LocalCluster):
		return 2
	}
	return 1
}

// isPlainFile reports whether the definition is a request or a list of configs, which a command may read.
func (d *Definition) isPlainFile() bool {
	return d.Format == reader.JSON || d.Format == reader.Properties
}

// showsConfigsOf reports whether d is a block of a guide that shows the config file of one of its commands.
func (d *Definition) showsConfigsOf(command *Definition) bool {
	if d.Format != reader.Markdown || d.Item.Name != "" || !d.Defines() {
		return false
	}
	return hasKeysOf(command.Item.Request, d.Item.Request)
}
