package lint

import (
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/validate"
)

// hasDirectives reports whether the definition is a template that chooses among its lines.
func (d *Definition) hasDirectives() bool { return d.Item.Unread() == document.TemplateInput }

// isAboutEscape reports whether a problem is about $$ before a reference, in a file whose tool may turn that into $.
func (d *Definition) isAboutEscape(p validate.Problem) bool {
	isSentAsWritten := slices.Contains([]reader.Format{reader.JSON, reader.Properties, reader.CLI}, d.Format) && !templateEnding.MatchString(d.Name)
	return p.Code == "provider-reference" && strings.Contains(p.Message, "$$") && (!isSentAsWritten || d.hasDirectives())
}

// isAboutRepeatedKey reports whether a problem is about a key that is set twice, as the branches of a template may do.
func isAboutRepeatedKey(p validate.Problem) bool {
	return p.Code == "duplicate-key" || p.Code == "conflicting-entries"
}
