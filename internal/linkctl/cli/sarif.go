package cli

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/release"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// SARIF 2.1.0 (OASIS, sections 3.13 to 3.59), for code-scanning services.

const homepage = "https://github.com/clusterlink-go/clusterlink"

// rulePage returns the address of a rule's section in the reference.
func rulePage(code link.Code) string {
	return homepage + "/blob/main/validate/RULES.md#" + string(code)
}

// fingerprintName names the one partial fingerprint, with its version.
const fingerprintName = "linkctlProblem/v1"

// maxResults is the greatest number of results in a log; GitHub rejects a log with more.
const maxResults = 25_000

type object map[string]any

// with adds an optional member, unless it is empty.
func (o object) with(name, value string) object {
	if value != "" {
		o[name] = value
	}
	return o
}

// sarif collects the results and rules of a log.
type sarif struct {
	rules []object
	// results are kept as text, which needs much less memory than objects.
	results []json.RawMessage
	// index maps the code of a rule to its index; met counts equal problems.
	index map[link.Code]int
	met   map[lint.Identity]int
	// identify recognises problems in later runs.
	identify lint.Identifier
}

// sarifReport returns the log of all definitions, with the catalogue of rules.
func sarifReport(list []*lint.Definition, identify lint.Identifier) object {
	s := &sarif{results: []json.RawMessage{}, index: map[link.Code]int{}, met: map[lint.Identity]int{}, identify: identify}
	for _, r := range validate.Rules() {
		s.rule(&r)
	}
	const failures = "toolExecutionNotifications"
	problems, invocation := 0, object{"executionSuccessful": true}
	tell := func(what string, n object) {
		told, _ := invocation[what].([]object)
		invocation[what] = append(told, n)
	}
	for _, d := range list {
		if d.Err != nil {
			invocation["executionSuccessful"] = false
			tell(failures, notification("error", d.Err.Error(), location(d.Name, nil)))
			continue
		}
		for i := range d.Problems {
			if problems++; problems <= maxResults {
				s.problem(d, &d.Problems[i])
			}
		}
		for _, n := range d.Notices() {
			tell("toolConfigurationNotifications", notification("warning", n.Text, location(d.Name, object{"startLine": n.Line})))
		}
	}
	if more := problems - maxResults; more > 0 {
		tell(failures, notification("warning", fmt.Sprintf("%d more problems are not listed.", more)))
	}
	run := object{
		"tool":        object{"driver": object{"name": "linkctl", "informationUri": homepage, "rules": s.rules}.with("version", release.Version())},
		"invocations": []object{invocation}, "columnKind": "unicodeCodePoints", "results": s.results,
	}
	if n := leftOut(list); n != (jsonLeftOut{}) {
		run["properties"] = n
	}
	return object{"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0", "runs": []object{run}}
}

func notification(level, text string, at ...object) object {
	n := object{"level": level, "message": messageObject(clean(text))}
	if at != nil {
		n["locations"] = at
	}
	return n
}

// rule adds a rule and returns its index.
func (s *sarif) rule(r *validate.Rule) int {
	help := strings.TrimSpace(r.Cure + " " + r.Why)
	text, markdown := help, help
	if r.Source != "" {
		text += " Source: " + string(r.Source) + "."
		markdown += "\n\nConfidence: " + string(r.Confidence) + ". Source: " + string(r.Source) + "."
	}
	s.index[r.Code] = len(s.rules)
	s.rules = append(s.rules, object{
		"id": r.Code, "name": pascal(r.Code),
		"shortDescription": object{"text": r.Title}, "fullDescription": object{"text": strings.TrimSpace(r.Title + " " + r.Why)},
		"help":                 object{"text": text, "markdown": markdown},
		"helpUri":              rulePage(r.Code),
		"defaultConfiguration": object{"level": level(r.Severity)},
		"properties":           object{"confidence": r.Confidence}.with("source", string(r.Source)),
	})
	return s.index[r.Code]
}

// pascal turns a code into a name: unknown-key is UnknownKey.
func pascal(code link.Code) string {
	var b strings.Builder
	for part := range strings.SplitSeq(string(code), "-") {
		if part != "" {
			b.WriteString(strings.ToUpper(part[:1]) + part[1:])
		}
	}
	return b.String()
}

// level returns SARIF's name for a severity.
func level(s validate.Severity) string {
	if s == validate.SeverityInfo {
		return "note"
	}
	return string(s)
}

func (s *sarif) problem(d *lint.Definition, p *validate.Problem) {
	index, ok := s.index[p.Code]
	if !ok { // the catalogue has no rule for this code
		index = s.rule(&validate.Rule{Code: p.Code, Severity: p.Severity, Confidence: p.Confidence, Title: string(p.Code), Why: "The file can't be read as a link definition."})
	}
	at := location(d.Place(p).File, regionOf(d, p))
	if p.Pointer != "" {
		at["logicalLocations"] = []object{{"fullyQualifiedName": clean(string(p.Pointer))}}
	}
	result, _ := json.Marshal(object{ // can't fail for strings and numbers
		"ruleId": p.Code, "ruleIndex": index, "level": level(p.Severity),
		"message":             messageObject(message(p)),
		"locations":           []object{at},
		"partialFingerprints": object{fingerprintName: s.fingerprint(d, p)},
		"properties": object{"item": d.Item.Index}.with("key", p.Key).with("parameter", p.Parameter).
			with("pointer", string(p.Pointer)).with("confidence", string(p.Confidence)),
	})
	s.results = append(s.results, result)
}

// messageObject returns a text as a message of SARIF, where a single brace belongs to a placeholder (SARIF 2.1.0, 3.11.5).
func messageObject(text string) object { return object{"text": doubledBraces.Replace(text)} }

var doubledBraces = strings.NewReplacer("{", "{{", "}", "}}")

// message returns the message and the hint of a problem.
func message(p *validate.Problem) string {
	text := sentence(p)
	if !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") {
		text += "."
	}
	return clean(strings.TrimSpace(text + " " + p.Hint))
}

// regionOf returns the position of a problem, which some services require. If it is
// unknown, the result is the beginning of the definition or of the file.
func regionOf(d *lint.Definition, p *validate.Problem) object {
	if at := d.Place(p); at.Line > 0 {
		return object{"startLine": at.Line, "startColumn": at.Column}
	}
	line, _ := d.Item.Position(d.Start())
	return object{"startLine": max(line, 1)}
}

// fingerprint identifies a problem in later runs, by the same parts as the baseline. Equal
// problems are numbered.
func (s *sarif) fingerprint(d *lint.Definition, p *validate.Problem) string {
	id := s.identify(d.Name, d.Item.Index, p)
	s.met[id]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", id, s.met[id]))
	return hex.EncodeToString(sum[:])
}

// location names a file and, if there is one, a position in it.
func location(file string, region object) object {
	physical := object{"artifactLocation": object{"uri": uri(file)}}
	if region != nil {
		physical["region"] = region
	}
	return object{"physicalLocation": physical}
}

// uri returns the reference to a file, which is relative if the file's name is.
func uri(file string) string {
	u := url.URL{Path: lint.CleanName(file)}
	if filepath.IsAbs(file) {
		u.Scheme = "file"
		u.Path = "/" + strings.TrimPrefix(u.Path, "/") // the path C:/x lacks the slash
	}
	return u.String()
}
