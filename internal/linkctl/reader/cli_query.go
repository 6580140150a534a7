package reader

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file checks the parameters in the address of a request.

// parameterName matches the name of a parameter in an address, also after a wrong separator such as &amp;.
var parameterName = regexp.MustCompile(`[?&;]([\w.-]{1,60})=`)

var dryRunParameter = regexp.MustCompile(`(?:^[^?]*\?|&)` + link.ParamValidateOnly + `=(?i:true)(&|$)`)

// meansTrue matches the other words for true. Any further word may be a stand-in of a guide.
var meansTrue = regexp.MustCompile(`^(?i:1|t|y|yes|on)$`)

// checkQuery reports the misspelt parameters of a request, and a dry run that it lacks. The API ignores both. It skips other unknown ones, which a newer
// API or a proxy may have.
func (s *script) checkQuery(c *curl, op link.Operation) {
	var known []string
	changes := false
	for _, r := range link.Routes() {
		if r.Operation == op {
			known, changes = append(known, r.Query...), r.Method != "GET"
		}
	}
	if slices.Contains(known, link.ParamValidateOnly) && dryRunParameter.Match(c.address.Text) {
		changes = false
	}

	for _, m := range parameterName.FindAllSubmatchIndex(c.address.Text, maxHints) {
		name, at := string(c.address.Text[m[2]:m[3]]), c.address.Place(m[2])
		value, _, _ := strings.Cut(string(c.address.Text[m[1]:]), "&")
		wantsDryRun := changes && spelling.AsksForDryRun(name, value) && !text.Templated(value)
		isSeparate := c.address.Text[m[0]] == '&' || m[0] == bytes.IndexByte(c.address.Text, '?')
		switch meant := spelling.Nearest(name, known...); {
		case !isSeparate && wantsDryRun:
			s.addRest(codes.DryRunIgnored, at, "no & stands directly before "+fieldName(name)+", so it is no parameter, and the request is no dry run", "Separate the parameters by & alone.")
		case wantsDryRun && slices.Contains(known, name) && meansTrue.MatchString(value):
			s.addRest(codes.DryRunIgnored, at, fieldName(name)+" is neither true nor false, so the request is no dry run", "Write "+name+"=true.")
		case !isSeparate, slices.Contains(known, name):
		case wantsDryRun:
			s.addRest(codes.DryRunIgnored, at, "the API ignores the parameter "+fieldName(name)+" here, and makes the change", "")
		case meant != "":
			s.addRest(codes.StrayArgument, at, "the API ignores the parameter "+fieldName(name), "Rename it to "+meant+".")
		}
	}
}

// excuseDryRunInBody is for a request that its query makes a dry run. The same wish in its body is only an unknown member.
func excuseDryRunInBody(findings []link.Finding) {
	for i := range findings {
		if findings[i].Code == codes.DryRunIgnored {
			findings[i].Code = codes.UnknownMember
		}
	}
}

// checkLinkIsNamed reports a request that creates a link, but certainly lacks the parameter with its name.
func (s *script) checkLinkIsNamed(d *draft, c *curl) {
	_, query, _ := strings.Cut(c.address.String(), "?")
	mayHaveMore := c.addsQuery || c.hidden != nil || strings.Contains(query, "...")
	for parameter := range strings.SplitSeq(query, "&") {
		name, _, _ := strings.Cut(parameter, "=")
		mayHaveMore = mayHaveMore || text.Templated(name) || spelling.Nearest(name, link.ParamLinkName) != ""
	}
	isInBody := slices.ContainsFunc(d.Findings, func(f link.Finding) bool { return f.Pointer == LinkPointer })
	if !nameParameter.Match(c.address.Text) && !mayHaveMore && !isInBody {
		s.addRest(codes.MissingField, c.address.From, "the address has no parameter "+link.ParamLinkName+", which the API requires",
			"Add "+link.ParamLinkName+"=NAME to the address, after the question mark.")
	}
}
