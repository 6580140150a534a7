package contract

import (
	"regexp"
	"slices"
	"strings"
)

// Field is a field of a resource. The zero value is a string without a name.
type Field struct {
	Name string
	// Type is "" for a string, or one of boolean, integer, map (of strings), object, list (of
	// objects), filters (a list of objects that becomes a part of the config's JSON) and any.
	Type string
	// Values are the accepted values; if there are none, every value of the type is accepted.
	Values   []string
	Required bool
	// Limit restricts the text of a string.
	Limit Limit
	// Config is the config of the link that the field sets. In the block of the local cluster, the
	// config has the prefix "local.".
	Config string
	// Meaning is what the value stands for, empty if nothing depends on that.
	Meaning Meaning
	// Alone is set if only this resource has such a field, so other formats can't express it.
	Alone bool
	// Fixed is set if the tool deletes the object and creates it again when the field changes.
	Fixed bool
	// Since is the first version of the tool with the field; empty if all supported versions have it.
	Since  string
	Fields []Field
}

// Limit is the length and the pattern that a schema requires of a string. The zero value accepts all.
type Limit struct {
	// Description is a noun phrase for the accepted texts.
	Description string
	pattern     *regexp.Regexp
}

// Accepts reports whether a text is within the limit.
func (l Limit) Accepts(text string) bool { return l.pattern == nil || l.pattern.MatchString(text) }

// limits are those of the resources, by their names in the tables.
var limits = map[string]Limit{
	"text":     {"a text that is not empty", regexp.MustCompile(`(?s).`)},
	"web":      {"an address that begins with http", regexp.MustCompile(`^http`)},
	"address":  {"an address with a port", regexp.MustCompile(`.+:[0-9]+`)},
	"name":     {"1 to 255 letters, digits, dots, dashes and underscores", regexp.MustCompile(`^[\w.-]{1,255}$`)},
	"secret30": {"a name of 1 to 30 small letters, digits and inner dashes", regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,28}[a-z0-9])?$`)},
	"secret63": {"a name of 1 to 63 small letters, digits and inner dashes", regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`)},
}

// Field returns an inner field, nil if there is none.
func (f *Field) Field(path ...string) *Field {
	for _, name := range path {
		i := -1
		if f != nil {
			i = slices.IndexFunc(f.Fields, func(f Field) bool { return f.Name == name })
		}
		if i < 0 {
			return nil
		}
		f = &f.Fields[i]
	}
	return f
}

// Names lists the names of the inner fields.
func (f *Field) Names() (names []string) {
	for i := range f.Fields {
		names = append(names, f.Fields[i].Name)
	}
	return names
}

// Find searches a field by name, level by level below f, and returns its path. The path is empty if
// there is no such field, or more than one on the same level.
func (f *Field) Find(name string) string {
	for level := []string{""}; len(level) > 0; {
		var next, found []string
		for _, path := range level {
			for _, inner := range f.Field(strings.FieldsFunc(path, isPoint)...).Names() {
				if next = append(next, path+inner+"."); inner == name {
					found = append(found, path+inner)
				}
			}
		}
		if len(found) == 1 {
			return found[0]
		}
		if level = next; found != nil {
			break
		}
	}
	return ""
}

func isPoint(r rune) bool { return r == '.' }

// fieldLine matches a field in a table: NAME, then ! if it is required, :TYPE, the accepted values
// in brackets, ~ and the name of its limit, = and that of its meaning, > and the config that it sets, @ and a version,
// and the words alone or fixed.
var fieldLine = regexp.MustCompile(`^(\t*)([\w.]+)(!?)(?::(\w+))?(?: \[([^\]]*)\])?(?: ~(\w+))?(?: =(\w+))?(?: > (\S+))?(?: @(\S+))?((?: alone| fixed)*)$`)

// mustParseFields parses a table of fields. A field with one more tab belongs to the field above it.
func mustParseFields(table string) []Field {
	var root Field
	open := []*Field{&root} // the possible parents of the next field
	for line := range strings.Lines(strings.Trim(table, "\n")) {
		part := fieldLine.FindStringSubmatch(strings.TrimRight(line, "\n"))
		if part == nil || part[6] != "" && limits[part[6]].pattern == nil || part[7] != "" && meanings[part[7]] == "" {
			panic("contract: no field: " + line)
		}
		to := open[len(part[1])]
		to.Fields = append(to.Fields, Field{
			Name: part[2], Required: part[3] != "", Type: part[4], Values: strings.Fields(part[5]), Limit: limits[part[6]],
			Meaning: meanings[part[7]], Config: part[8], Since: part[9],
			Alone: strings.Contains(part[10], "alone"), Fixed: strings.Contains(part[10], "fixed"),
		})
		if to.Type == "" && to != &root {
			to.Type = "object"
		}
		open = append(open[:len(part[1])+1], &to.Fields[len(to.Fields)-1])
	}
	return root.Fields
}
