package lint

import (
	"regexp"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// directiveKey matches what a file of properties has as a key on a line with a condition or loop of a template.
var directiveKey = regexp.MustCompile(`^(?:\{%|%\{|<%[^=]?$|\{\{-?$)`)

// hasDirectives reports whether a file of properties is a template that chooses among its lines.
func (d *Definition) hasDirectives() bool {
	return d.Format == reader.Properties && d.Defines() &&
		slices.ContainsFunc(d.Item.Request.Configs, func(c link.Config) bool { return directiveKey.MatchString(c.Name) })
}

// withoutDirectives removes the problems that the directives of a template cause: they are no configs, and their
// branches may set the same key.
func withoutDirectives(problems validate.Problems) validate.Problems {
	return slices.DeleteFunc(problems, func(p validate.Problem) bool { return directiveKey.MatchString(p.Key) || p.Code == "duplicate-key" })
}
