package reader

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file checks the parameters in the address of a request.

// parameterName matches the name of a parameter in an address.
var parameterName = regexp.MustCompile(`[?&]([\w.-]{1,60})=`)

// checkQuery reports the misspelt parameters of a request, which the API ignores. It skips other unknown ones, which a newer
// API or a proxy may have.
func (s *script) checkQuery(c *curl, op link.Operation) {
	var known []string
	for _, r := range link.Routes() {
		if r.Operation == op {
			known = append(known, r.Query...)
		}
	}

	for _, m := range parameterName.FindAllSubmatchIndex(c.address.Text, maxHints) {
		name := string(c.address.Text[m[2]:m[3]])
		if slices.Contains(known, name) {
			continue
		}
		if meant := link.NearestName(name, known...); meant != "" {
			s.addRest(codes.StrayArgument, c.address.Place(m[2]), "the API ignores the parameter "+fieldName(name),
				"Rename it to "+meant+".")
		}
	}
}

// checkLinkIsNamed reports a request that creates a link, but certainly lacks the parameter with its name.
func (s *script) checkLinkIsNamed(d *draft, c *curl) {
	_, query, _ := strings.Cut(c.address.String(), "?")
	mayHaveMore := c.addsQuery || c.hidden != nil || strings.Contains(query, "...")
	for parameter := range strings.SplitSeq(query, "&") {
		name, _, _ := strings.Cut(parameter, "=")
		mayHaveMore = mayHaveMore || text.Templated(name) || link.NearestName(name, link.ParamLinkName) != ""
	}
	isInBody := slices.ContainsFunc(d.Findings, func(f link.Finding) bool { return f.Pointer == LinkPointer })
	if !nameParameter.Match(c.address.Text) && !mayHaveMore && !isInBody {
		s.addRest(codes.MissingField, c.address.From, "the address has no parameter "+link.ParamLinkName+", which the API requires",
			"Add "+link.ParamLinkName+"=NAME to the address, after the question mark.")
	}
}
