package reader

import (
	"bytes"
	"cmp"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

const linksPath = "/links"

type curl struct {
	// method is empty if it is unknown.
	method string
	// mayGetMethod is set if method is only the default, which a function or a program may override.
	mayGetMethod bool
	// address is an address of the links API; nil if there is none.
	address *document.Fragment
	data    []curlData
	// get is set if curl sends the data as part of the address.
	get bool
	// addsQuery is set if a flag adds parameters to the address.
	addsQuery bool
	// hidden is an argument with unknown content that may be or contain the body.
	hidden *document.Fragment
	// user is the value of --user, nil if there is none.
	user *document.Fragment
	// mayBeJSON is set if an argument sets a Content-Type of JSON, or may do so.
	mayBeJSON bool
}

// curlData is an argument with a part of the body; raw is set if @ does not introduce a file name.
type curlData struct {
	text *document.Fragment
	raw  bool
}

// readCurl parses the arguments of curl that are about the request.
func (s *script) readCurl(args []*document.Fragment) *curl {
	c := &curl{mayBeJSON: s.getsMore, addsQuery: s.getsMore}
	for _, a := range toolFlags["curl"].arguments(args) {
		c.mayBeJSON = c.mayBeJSON || a.flag == "--json" || a.flag == "--header" && jsonHeader.MatchString(a.value.String())
		switch {
		case a.flag == "--get":
			c.get = true
		case strings.HasPrefix(a.flag, "--url-query"):
			c.addsQuery = true
		case a.value == nil:
		case a.flag == "" || a.flag == "--url":
			if address := s.addressed(a.value); toLinks.Match(address.Text) || bytes.Contains(address.Text, []byte(belowClusters)) {
				c.address = address
			} else if strings.HasPrefix(a.value.String(), "$") {
				c.hidden = a.value // a variable or array that contains arguments
			}
		case a.flag == "--user":
			c.user = a.value
		case a.flag == "--request":
			c.method = strings.ToUpper(a.value.String())
		case slices.Contains(curlHides, a.flag):
			c.hidden = a.value
		case strings.HasPrefix(a.flag, "--data") || a.flag == "--json":
			c.data = append(c.data, curlData{a.value, a.flag == "--data-raw"})
		}
	}
	if c.method == "" {
		c.mayGetMethod = s.getsMore
		c.method = "GET"
		if len(c.data) > 0 && !c.get {
			c.method = "POST"
		}
	}
	return c
}

// jsonHeader matches a header with a Content-Type of JSON, and one that is unknown.
var jsonHeader = regexp.MustCompile(`(?i)content-type\s*:.*(?:json|[$<{%])|^[^:]*[$<{%@]|^[^:/]*$`)

// checkContentType reports a command of curl that sends its body as a form, which is the default, or as another type.
func (s *script) checkContentType(name *document.Fragment, c *curl) {
	if len(c.data) == 0 || c.get || c.mayBeJSON || c.hidden != nil || s.cmd.cut.IsValid() || c.method == "GET" || c.method == "DELETE" {
		return
	}
	s.addRest(codes.NotJSON, name.From, "curl does not send the body as application/json, the only type that the API lists",
		"Add -H 'Content-Type: application/json'.")
}

// checkEndpoint reports a wrong address of the API, and the misnamed variables of a request that creates no link.
func (s *script) checkEndpoint(c *curl, creates bool) {
	if c.address == nil {
		return
	}
	if wrongCloudAPI.Match(c.address.Text) {
		s.rest = append(s.rest, cloudAPIFinding(s.cmd.offset()))
	}
	if !creates {
		s.rest = append(s.rest, c.variables(s.operations[len(s.operations)-1].LocalCluster).misnamed(nil)...)
	}
}

// variables returns the variables that a request uses for the cluster with this id, to which it goes.
func (c *curl) variables(id string) clusterVariables {
	host, _, _ := strings.Cut(c.address.String(), "/")
	all := clusterVariables{contract.ClusterID: useOf(id, c.address.From), contract.RESTAddress: useOf(host, c.address.From)}
	if key, secret, both := strings.Cut(c.user.String(), ":"); both {
		all[contract.APIKey], all[contract.APISecret] = useOf(key, c.user.From), useOf(secret, c.user.From)
	}
	return all
}

// restCommand is a command of PowerShell that sends a request.
var restCommand = regexp.MustCompile(`(?i)\b(?:Invoke-(?:RestMethod|WebRequest)|irm|iwr)\b`)

// asCurl has the flags of curl for the parameters of such commands, and of Ansible's module uri.
var asCurl = map[string]string{"uri": "--url", "url": "--url", "method": "--request", "body": "--data-raw", "src": "--data"}

// restArguments returns the arguments of curl that mean the same as those of a command of PowerShell.
func restArguments(args []*document.Fragment) (list []*document.Fragment) {
	for i := 1; i < len(args); i++ {
		if flag := asCurl[strings.TrimPrefix(strings.ToLower(args[i-1].String()), "-")]; flag != "" {
			list = append(list, &document.Fragment{Text: []byte(flag), From: args[i-1].From}, args[i])
		}
	}
	return list
}

// curlHides are the flags whose value is a part of the body, or names a file of flags.
var curlHides = []string{"--upload-file", "--form", "--config", "--data-urlencode"}

// addressed returns an address after replacing a variable at its beginning.
func (s *script) addressed(w *document.Fragment) *document.Fragment {
	for range maxShells {
		n := len(variables.Find(w.Text))
		if !bytes.HasPrefix(w.Text, []byte("$")) || n == 0 {
			break
		}
		value := s.budget.take(s.vars[strings.Trim(string(w.Text[:n]), "${}")])
		if value == nil {
			break
		}
		w = document.Join(value.Own(), w.Sub(n, len(w.Text)))
	}
	return w
}

var toLinks = regexp.MustCompile(`^[^?]*` + linksPath + `/*(?:\?|$)`)

// request reads a request of the API; name is the command that sends it.
func (s *script) request(name *document.Fragment, c *curl) {
	if c.address == nil {
		if c.method != "GET" {
			s.turn(name.From) // an unknown address may be one of the API
		}
		if c.method == "POST" && slices.ContainsFunc(s.cmd.words, func(w *document.Fragment) bool { return nameParameter.Match(w.Text) }) {
			s.notFollowed(name.From, cureWrapped)
		}
		s.nameLostOperation(name, c)
		return
	}
	cut := s.cmd.cut
	links := toLinks.Match(c.address.Text)
	creates := links && c.method == "POST" && !c.get
	if links && c.method == "GET" && !c.get && len(c.data) > 0 && nameParameter.Match(c.address.Text) {
		s.unknown(name.From, c.address.From, "a request with GET lists the links, and its body is ignored", "Use -X POST.")
		return
	}
	if !creates && !(links && cut.IsValid()) {
		s.curlOperation(name, c)
		return
	}
	d := newDraft()
	whole := creates && (len(c.data) > 0 || !cut.IsValid()) // otherwise the & in the address also cut off the body
	if whole {
		if body := s.body(d, c); body != nil {
			s.readWithOrigins(d, body, func(text *document.Fragment) { d.create(name, text) })
		}
	}
	d.Start = name.From
	d.address(c.address)
	if !cut.IsValid() {
		s.checkQuery(c, link.OpCreateLink)
		s.checkLinkIsNamed(d, c)
	}
	d.context.place(s.cluster(d.LocalCluster))
	d.context.Other = s.otherCluster(d.otherCluster(), false)
	s.describeLink(&d.Item, false)
	s.checkVariables(&d.Item, c.variables(d.LocalCluster))
	switch {
	case !cut.IsValid():
	case whole:
		d.addFindingAt(codes.StrayArgument, cut, "the & ends the command, so the rest of the line is not sent", "Put the address in quotes.")
	default:
		d.addFindingAt(codes.MalformedCommand, cut, "the & ends the command in the middle of the address, so the request is sent without the rest of it", "Put the address in quotes.")
	}
	s.items = append(s.items, d.Item)
}

// create reads the body of the request that creates a link.
func (d *draft) create(name, body *document.Fragment) {
	escaped := escapedQuotes.Match(body.Text)
	if escaped && path.Base(name.String()) == "curl.exe" {
		// PowerShell up to 7.2 needs escaped quotes in arguments of programs.
		body, escaped = body.Unescaped('\\', `"\`, `"\`), false
	}
	d.decode(body.Text, 0)
	d.moved(body.Origin)
	if f := d.Findings; escaped && len(f) > 0 && f[0].Code == codes.MalformedJSON {
		f[0].Detail, f[0].Cure = "the backslash is sent, too", "In single quotes, write the double quotes of JSON without backslashes."
	}
}

var escapedQuotes = regexp.MustCompile(`^\s*\{\s*\\"`)

// body returns the body of a request. If it is unknown, the result is nil, and d gets a finding.
func (s *script) body(d *draft, c *curl) *document.Fragment {
	body, hidden := &document.Fragment{From: s.cmd.words[0].From}, c.hidden
	if len(c.data) > 0 {
		hidden = nil
	} else if s.getsMore {
		hidden = cmp.Or(hidden, s.cmd.words[0])
	}
	file := "" // that has the whole body
	for _, part := range c.data {
		text := part.text
		if !part.raw && bytes.HasPrefix(text.Text, []byte("@")) {
			text = s.content(text.Sub(1, len(text.Text)))
		} else {
			text = s.expand(text)
		}
		if text == nil {
			hidden = part.text
			break
		}
		if text.File != "" && len(c.data) == 1 {
			file = text.File
			d.setOrigin("", otherPlace{file: path.Join(s.disk.dir, file)})
		}
		body = document.Join(body, text)
	}
	if hidden == nil {
		references := inJSON(body.Text)
		if references == nil { // otherwise its offsets are not those of the file
			body.File = file
		}
		body, hidden = s.filled(body, references)
	}
	if hidden != nil {
		d.unread = sourceOf(hidden)
		d.addFinding(s.unread(hidden, "the body of the request"))
		return nil
	}
	return body
}

var nameParameter = regexp.MustCompile(`[?&]` + link.ParamLinkName + `=([^&]*)`)

// address reads the address that creates a link.
func (d *draft) address(w *document.Fragment) {
	resource, query, _ := w.Cut('?')
	whole := strings.TrimSuffix(strings.TrimRight(resource.String(), "/"), linksPath)
	if _, id, ok := strings.Cut(whole, belowClusters); ok && !strings.Contains(id, "/") {
		d.LocalCluster = id
	}
	if m := nameParameter.FindSubmatchIndex(w.Text); m != nil {
		d.name(decoded(string(w.Text[m[2]:m[3]]), url.QueryUnescape), w.Place(m[2]))
	}
	values, _ := url.ParseQuery(query.String()) // invalid parameters are ignored
	d.ValidateOnly = strings.EqualFold(values.Get(link.ParamValidateOnly), "true")
	d.MayBeDryRun = !d.ValidateOnly && spelling.DryRunParameter(values) != ""
	d.NoValidate = strings.EqualFold(values.Get(link.ParamValidateLink), "false")
}

// decoded returns a part of an address without its escapes. If they are invalid, it returns the part unchanged.
func decoded(part string, unescape func(string) (string, error)) string {
	if text, err := unescape(part); err == nil && utf8.ValidString(text) {
		return text
	}
	return part
}
