package lint

import (
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Place is a position in a file. Line and Column count from 1, and are 0 if they are unknown.
type Place struct {
	File         string
	Line, Column int
}

// origin is the result of [reader.Item.Origin]. With an offset and without a file, it is in the definition's own file.
type origin struct {
	file string
	at   link.Offset
}

// otherFile is a file in which values of a definition stand.
type otherFile struct {
	source  document.Source
	ignores ignores
}

// Place returns where a problem is reported: where its value stands, which may be in another file.
func (d *Definition) Place(p *validate.Problem) Place {
	if place, elsewhere := d.PlaceElsewhere(p); elsewhere {
		return place
	}
	line, column := d.Position(p)
	return Place{d.Name, line, column}
}

// PlaceElsewhere returns the place of a problem's value, and whether that is known and is not [Definition.Position].
func (d *Definition) PlaceElsewhere(p *validate.Problem) (Place, bool) {
	from := d.origin(p)
	if !from.at.IsValid() {
		return Place{}, false
	}
	if from.file == "" {
		line, column := d.Item.Position(from.at)
		return Place{d.Name, line, column}, line > 0
	}
	line, column := d.other(from.file).source.Position(from.at)
	return Place{d.pathOf(from.file), line, column}, line > 0
}

func (d *Document) pathOf(other string) string {
	return filepath.Join(d.root, filepath.FromSlash(other))
}

func (d *Definition) origin(p *validate.Problem) origin {
	if from, isFilled := d.filledOrigins[withoutSeverity(*p)]; isFilled {
		return from
	}

	pointer := OwnPointer(p)
	if p.Parameter == link.ParamLinkName {
		pointer = reader.LinkPointer
	}
	if d.Read != nil {
		if file, at := d.Read.Origin(p.Offset, p.Code, p.Key); file != "" || at.IsValid() {
			return origin{file, at}
		}
	}
	if d.Kind == Operations {
		return d.originsInOperations(pointer)[p.Offset]
	}
	file, at := d.Item.Origin(pointer)
	return origin{file, at}
}

// originsInOperations returns the origins of one part of all operations, by its offset. An origin is zero if the calls
// of a module have different ones.
func (d *Document) originsInOperations(p link.Pointer) map[link.Offset]origin {
	if d.module == nil {
		return nil
	}
	if known := d.operationOrigins[p]; known != nil {
		return known
	}

	all := map[link.Offset]origin{}
	for i := range d.Read.Operations {
		o := &d.Read.Operations[i]
		file, at := o.Origin(p)
		from := origin{file, at}
		if before, again := all[o.Offset(p)]; again && before != from {
			from = origin{}
		}
		all[o.Offset(p)] = from
	}
	if d.operationOrigins == nil {
		d.operationOrigins = map[link.Pointer]map[link.Offset]origin{}
	}
	d.operationOrigins[p] = all
	return all
}

// other reads another file, once. If that fails, it has no positions, so its problems stay at the reference.
func (d *Document) other(name string) *otherFile {
	path := d.pathOf(name)
	if known := d.others[path]; known != nil {
		return known
	}

	f := &otherFile{}
	if data, err := readFile(path, link.MaxBytes); err == nil {
		format := reader.Properties
		if reader.FormatOf(name, nil) == reader.Terraform {
			format = reader.Terraform
		}
		data = plaintext.WithLost(data) // as the reader has it
		f.source, f.ignores = document.NewSource(data), newIgnores(reader.Suppressions(data, format))
	}
	d.others[path] = f
	return f
}

// ignoresIn returns the suppressions of another file, or of the document itself for an empty name.
func (d *Document) ignoresIn(name string) *ignores {
	if name == "" {
		return &d.ignores
	}
	return &d.other(name).ignores
}

// isIgnored reports whether a comment suppresses a problem, at its value or at the reference to it.
func (d *Definition) isIgnored(p *validate.Problem) bool {
	if place, elsewhere := d.PlaceElsewhere(p); elsewhere && d.ignoresIn(d.origin(p).file).covers(p.Code, place.Line) {
		return true
	}
	if OwnPointer(p) == link.ConfigsPointer && d.isIgnoredInConfigFile(p.Code) {
		return true
	}
	if len(d.ignores.list) == 0 {
		return false
	}
	line, _ := d.Position(p)
	return d.ignores.covers(p.Code, line)
}

// isIgnoredInConfigFile reports whether a file with configs of a command suppresses a code for the whole file. That
// also applies to configs that are missing from it.
func (d *Definition) isIgnoredInConfigFile(code link.Code) bool {
	if d.Item.Request == nil || d.module != nil {
		return false
	}
	return slices.ContainsFunc(d.Item.Request.Configs, func(c link.Config) bool {
		file, _ := d.Item.Origin(c.NamePointer())
		return file != "" && d.other(file).ignores.covers(code, 0)
	})
}
