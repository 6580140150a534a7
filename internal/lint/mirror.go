package lint

import (
	"cmp"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/mirror"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// HasMirrors reports whether an edition is a release of Apache Kafka with cluster mirrors.
func HasMirrors(e link.Edition) bool {
	return e.Product == link.Kafka && e.Major > 0 && !e.Before(4, 5)
}

// isMirror reports whether a file of properties defines a cluster mirror of Apache Kafka: the edition has mirrors, or
// the file has a setting that only mirrors have, and none that only links have.
func (d *Definition) isMirror(edition link.Edition) bool {
	if d.Format != reader.Properties || !d.Legible() {
		return false
	}
	if HasMirrors(edition) {
		return true
	}

	marked := false
	for i := range d.Item.Request.Configs {
		name := d.Item.Request.Configs[i].Name
		if k, ok := link.LookupKey(name); ok && k.Category == link.CategoryLink {
			return false
		}
		marked = marked || mirror.Marks(name)
	}
	return marked && edition == link.Edition{}
}

// mirrorProblems returns the problems of a cluster mirror.
func (l *Linter) mirrorProblems(d *Definition) validate.Problems {
	found := slices.Clone(d.Item.Findings)
	if d.Legible() {
		found = append(found, mirror.Check(d.Item.Request, d.Item.Unknown() == "")...)
	}
	name, named := d.Item.Name, d.Item.NameGiven
	if l.Named {
		name, named = l.Name, true
	}
	if named {
		found = append(found, mirror.CheckName(name, d.Item.NameOffset)...)
	}
	for i := range found {
		if found[i].Code == codes.Elsewhere {
			found[i].Detail = cmp.Or(found[i].Detail, "the settings of the mirror are in a file that was not read")
		}
	}
	return validate.Findings(found)
}
