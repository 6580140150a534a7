package lint

import (
	"regexp"
	"slices"
	"strings"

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

// isAboutEscape reports whether a problem is about $$ before a reference, in a file whose tool may turn that into $.
func (d *Definition) isAboutEscape(p validate.Problem) bool {
	isSentAsWritten := slices.Contains([]reader.Format{reader.JSON, reader.Properties, reader.CLI}, d.Format) && !templateEnding.MatchString(d.Name)
	return p.Code == "provider-reference" && strings.Contains(p.Message, "$$") && (!isSentAsWritten || d.hasDirectives())
}

// withoutDirectives removes the problems that the directives of a template cause: they are no configs, and their
// branches may set the same key.
func withoutDirectives(problems validate.Problems) validate.Problems {
	return slices.DeleteFunc(problems, func(p validate.Problem) bool { return directiveKey.MatchString(p.Key) || p.Code == "duplicate-key" })
}
