package cli

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// report prints definitions with their problems in the format of the flag. Each command
// supplies its own JSON object, and the last lines of its text output.
func (e *env) report(o *options, list []*lint.Definition, object func() any, end func(*text)) {
	switch *o.format {
	case formatJSON:
		e.printJSON(object())
	case formatSARIF:
		e.printJSON(sarifReport(list, o.Identify))
	case formatGitHub:
		printGitHub(e.out, list)
	case formatJUnit:
		e.printJUnit(o, list)
	default:
		t := newText(e)
		if t.list(o, list); !o.Quiet {
			end(t)
		}
	}
}

// printGitHub prints workflow commands, which GitHub's runner shows as annotations of the
// lines.
func printGitHub(w io.Writer, list []*lint.Definition) {
	for _, d := range list {
		file := "file=" + workflowProperty(filename(d.Name))
		if d.Err != nil {
			fmt.Fprintf(w, "::error %s::%s\n", file, workflowText(d.Err.Error()))
		}
		for i := range d.Problems {
			p := &d.Problems[i]
			at := d.Place(p)
			command, place := string(p.Severity), "file="+workflowProperty(filename(at.File))
			if p.Severity == validate.SeverityInfo {
				command = "notice"
			}
			if at.Line > 0 {
				place += fmt.Sprintf(",line=%d,col=%d", at.Line, at.Column)
			}
			text := strings.TrimSuffix(sentence(p)+"\n"+p.Hint, "\n")
			fmt.Fprintf(w, "::%s %s,title=%s::%s\n", command, place, workflowProperty(string(p.Code)), workflowText(text))
		}
	}
}

// workflowText escapes the text of a workflow command, workflowProperty the value of one of its
// properties.
func workflowText(s string) string { return textEscapes.Replace(cleanLines(s)) }

func workflowProperty(s string) string { return propertyEscapes.Replace(workflowText(s)) }

var (
	textEscapes     = strings.NewReplacer("%", "%25", "\n", "%0A")
	propertyEscapes = strings.NewReplacer(":", "%3A", ",", "%2C")
)

// The elements of a JUnit report that all its readers support.
type (
	junitReport struct {
		XMLName xml.Name     `xml:"testsuites"`
		Suites  []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name     string      `xml:"name,attr"`
		Tests    int         `xml:"tests,attr"`
		Failures int         `xml:"failures,attr"`
		Errors   int         `xml:"errors,attr"`
		Cases    []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Class   string        `xml:"classname,attr"`
		Name    string        `xml:"name,attr"`
		Failure *junitFailure `xml:"failure,omitempty"`
		Error   *junitFailure `xml:"error,omitempty"`
		Out     string        `xml:"system-out,omitempty"`
	}
	junitFailure struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",chardata"`
	}
)

// printJUnit prints a test case for each definition. It fails if the definition is not
// valid; other problems are its output.
func (e *env) printJUnit(o *options, list []*lint.Definition) {
	suite := junitSuite{Name: "linkctl " + e.command.name, Tests: len(list)}
	for _, d := range list {
		c := junitCase{Class: clean(filename(d.Name)), Name: title(d)}
		var b strings.Builder
		t := newText(&env{out: &output{w: &b}})
		t.excerpts = maxExcerpts // no excerpts: the text becomes the name of the failure
		problems := slices.Concat(d.Problems, d.Repeated)
		t.add(&lint.Definition{Problems: problems})
		for i := range problems {
			t.problem(d, &problems[i])
		}
		text := strings.TrimSuffix(b.String(), "\n")
		switch {
		case d.Err != nil:
			suite.Errors++
			c.Error = &junitFailure{Message: clean(d.Err.Error()), Type: "unreadable"}
		case !o.Valid(d):
			suite.Failures++
			c.Failure = &junitFailure{Message: t.counts.String(), Type: "not-valid", Text: text}
		default:
			c.Out = text
		}
		suite.Cases = append(suite.Cases, c)
	}
	fmt.Fprint(e.out, xml.Header)
	enc := xml.NewEncoder(e.out)
	enc.Indent("", "  ")
	if enc.Encode(junitReport{Suites: []junitSuite{suite}}) == nil { // otherwise run reports the error
		fmt.Fprintln(e.out)
	}
}

func title(d *lint.Definition) string {
	switch {
	case d.CountOperations() > 0:
		return plural(d.CountOperations(), "operation")
	case d.Item.Name != "" && !link.Secretive(d.Item.Name):
		return clean(d.Secrets().HideName(d.Item.Name))
	}
	return fmt.Sprintf("definition %d", d.Item.Index)
}

func (e *env) notify(list []*lint.Definition) {
	for _, d := range list {
		for _, n := range d.Notices() {
			e.tell("%s:%d: %s", d.Name, n.Line, n.Text)
		}
	}
}
