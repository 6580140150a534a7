package reader

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// Filled returns the file with the values that it shows for its references, or f itself if it shows none:
//   - In a script, each constant stands in the places of its uses, and has their offsets. A constant is a variable that
//     the script certainly sets, once, to plain text, and neither compares nor passes by name.
//     [File.Origin] returns the offsets of the assignments.
//   - In Terraform, the operations also have a mirror topic for each member of a known for_each. For links, see
//     [Item.Instances].
//
// The result is for checks. Don't write it: it has the passwords that the variables keep out of a definition. Each call
// may read the file and its folder again.
func (f *File) Filled() *File {
	if f.fill == nil {
		return f
	}
	return f.fill()
}

// Overridable returns the plain texts that a script assigns to variables, in order, if it runs a file with source. That
// file, or a function of it, may set other values. The list must not be changed.
func (f *File) Overridable() []Span { return slices.Clip(f.overridable) }

// fillByInstances lets [File.Filled] add these operations.
func (f *File) fillByInstances(list []Operation) {
	f.fill = func() *File {
		filled := *f
		filled.Operations, filled.fill = slices.Concat(f.Operations, list), nil
		return &filled
	}
}

// fillByConstants lets [File.Filled] read the file again, after a first reading has found this history.
func (f *File) fillByConstants(history variableHistory, around disk, format Format) {
	slices.Sort(history.imports)
	slices.Sort(history.deferred)
	f.fill = func() *File {
		c := &constants{variableHistory: &history, separators: document.Blanks, known: map[string]*constant{}}
		filled := readWith(c, around, f.data, format).file(f.name, f.data, f.source)
		if len(c.uses) == 0 {
			return f
		}
		c.addOrigins(filled)
		return filled
	}
}
