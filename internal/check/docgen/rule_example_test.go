package docgen

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// ruleExample is the example of a rule. A member that it lacks is an error, so that none is missing on the page.
type ruleExample struct {
	LinkName     *string `json:"link_name"`
	LocalCluster string  `json:"local_cluster"`
	Edition      string
	SkipRemote   bool `json:"skip_remote"`
	Literal      bool

	Body         json.RawMessage
	Format, Text string
	Bytes        []byte
	Repeat       int

	Other *ruleExample
	Alone bool
	Act   *struct {
		Current                 []struct{ Name, Value string }
		Of, Config, Verb, Reset string
		Graph                   json.RawMessage
		Delete                  *struct {
			Mode           string
			Live, Stopped  int
			PendingStopped int  `json:"pending_stopped"`
			OtherHalf      bool `json:"other_half"`
			Force          bool
		}
	}
}

// longExamples describes the examples that are too long to be a part of their rule.
var longExamples = map[string]string{
	"graph-too-large":    "2 000 links without a prefix into one cluster",
	"malformed-too-many": "a file with more than 10 000 definitions",
	"too-many-problems":  "a request with thousands of unknown configs",
}

// exampleOf returns the example of a rule in Markdown.
func exampleOf(t *testing.T, r *validate.Rule) string {
	t.Helper()
	if text := longExamples[string(r.Code)]; text != "" && r.Example == "" {
		return "Example: " + text + ".\n"
	}

	var e ruleExample
	decoder := json.NewDecoder(strings.NewReader(r.Example))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&e); err != nil {
		t.Errorf("the example of %s: %v", r.Code, err)
	}

	text := e.markdown("Example")
	if e.Other != nil {
		text += "\n" + e.Other.markdown("The other half")
	}
	return text
}

// markdown returns the circumstances of an example after a heading, and its document.
func (e *ruleExample) markdown(heading string) string {
	clauses := append([]string{heading}, e.circumstances()...)
	text := strings.Join(clauses, ", ")

	switch {
	case e.Repeat > 0:
		return fmt.Sprintf("%s: %q, repeated %d times.\n", text, e.Text, e.Repeat)
	case e.Bytes != nil:
		return text + ", with escapes for bytes that are not UTF-8:\n\n" + codeBlock("go", fmt.Sprintf("%+q", e.Bytes))
	case e.Text != "" && strings.TrimSpace(e.Text) == "":
		return text + ": only white space.\n"
	case e.Text != "":
		return text + ":\n\n" + codeBlock(cmp.Or(languages[e.Format], "text"), e.Text)
	case e.Body != nil:
		return text + ":\n\n" + codeBlock("json", readableJSON(e.Body))
	case e.Act != nil && e.Act.Graph != nil:
		return text + ", the links of several clusters:\n\n" + codeBlock("json", readableJSON(e.Act.Graph))
	}
	return text + ".\n"
}

var languages = map[string]string{"cli": "sh", "cfk": "yaml", "terraform": "hcl", "properties": "properties", "json": "json"}

// requests names the requests about an existing link.
var requests = map[string]string{
	"alter": "a request that changes configs", "update": "a request that sets", "mirror": "a request that creates a mirror topic", "mirrors": "a request of the verb",
}

// circumstances returns everything of an example except its document, as clauses.
func (e *ruleExample) circumstances() (clauses []string) {
	add := func(applies bool, format string, args ...any) {
		if applies {
			clauses = append(clauses, fmt.Sprintf(format, args...))
		}
	}

	if e.LinkName != nil {
		add(true, "with the name `%q`", *e.LinkName)
	}
	add(e.LocalCluster != "", "on the cluster `%s`", e.LocalCluster)
	add(e.Edition != "", "for the edition `%s`", e.Edition)
	add(e.SkipRemote, "with `validate_link=false`")
	add(e.Literal, "sent to a cluster, where no placeholder is filled in")
	add(e.Alone, "without its other half")

	a := e.Act
	if a == nil {
		return clauses
	}

	var configs []string
	for _, c := range a.Current {
		configs = append(configs, "`"+c.Name+"="+c.Value+"`")
	}
	add(configs != nil, "on a link with %s", strings.Join(configs, " and "))
	add(a.Of != "" && a.Config+a.Verb == "", "%s", requests[a.Of])
	add(a.Config+a.Verb != "", "%s `%s`", requests[a.Of], a.Config+a.Verb)
	add(a.Reset != "", "a request that resets `%s`", a.Reset)

	if d := a.Delete; d != nil {
		add(true, "the deletion of a half")
		add(d.Mode != "", "of mode %s", d.Mode)
		add(d.Force, "with `force=true`")
		add(d.OtherHalf, "whose other half stays")
		add(d.Live > 0, "mirror topics that are not STOPPED: %d", d.Live)
		add(d.PendingStopped > 0, "PENDING_STOPPED: %d", d.PendingStopped)
		add(d.Stopped > 0, "STOPPED mirror topics: %d", d.Stopped)
	}
	return clauses
}

// flatObject matches an indented JSON object without inner objects or lists.
var flatObject = regexp.MustCompile(`\{\n(?: +"(?:[^"\\]|\\.)*": [^{[\n].*\n)+ *\}`)

var lineBreak = regexp.MustCompile(`\n *`)

// readableJSON indents JSON, with each config on one line.
func readableJSON(text []byte) string {
	var b bytes.Buffer
	if json.Indent(&b, text, "", "  ") != nil {
		return string(text)
	}
	return flatObject.ReplaceAllStringFunc(b.String(), func(object string) string { return lineBreak.ReplaceAllString(object, " ") })
}

// codeBlock returns a text between fences that it does not contain.
func codeBlock(language, text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + language + "\n" + strings.TrimSuffix(text, "\n") + "\n" + fence + "\n"
}
