package lint

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	doc "github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// configReader reads the text of a configuration file. It keeps the first error, and reads the rest all the same.
type configReader struct {
	text []byte
	err  error
}

// fail records an error at a place in the file.
func (r *configReader) fail(at link.Offset, format string, args ...any) {
	if r.err == nil {
		line := bytes.Count(r.text[:min(at.Index(), len(r.text))], []byte("\n")) + 1
		r.err = fmt.Errorf("%w (line %d)", fmt.Errorf(format, args...), line)
	}
}

// read fills c with the settings of the file.
func (r *configReader) read(c *config) {
	for _, part := range doc.SplitYAML(r.text) {
		top, findings, bad := doc.ParseYAML(new(int), part)
		if bad != nil {
			findings = append(findings, *bad)
		}
		for _, f := range findings {
			r.fail(f.Offset, "%s", f.Detail)
		}
		if top != nil {
			r.settings(top, &c.Settings, "files", func(list *doc.Node) { r.files(list, c) })
		}
	}
}

// settings reads an object with settings, and with another member that only this object has.
func (r *configReader) settings(n *doc.Node, s *Settings, other string, readOther func(*doc.Node)) {
	if n.Kind != doc.MapKind {
		r.fail(n.At, "it contains %s, want settings such as edition: cloud", n.Kind)
		return
	}
	for _, f := range n.Fields {
		switch f.Name {
		case "edition":
			var err error
			if s.Edition, err = link.ParseEdition(r.word(f)); err != nil {
				r.fail(f.At, "edition: %w", err)
			}
		case "local-cluster":
			s.LocalCluster = r.word(f)
		case "rules":
			s.Rules = r.rules(f)
		case other:
			readOther(f.Value)
		default:
			names := []string{"edition", "local-cluster", "rules", other}
			if near := spelling.Nearest(f.Name, names...); near != "" {
				r.fail(f.At, "there is no setting %q; did you mean %q?", f.Name, near)
			} else {
				r.fail(f.At, "there is no setting %q; want one of %s", f.Name, join(names, ", "))
			}
		}
	}
}

// word returns the text of a setting.
func (r *configReader) word(f doc.Field) string {
	if !f.Value.Scalar() {
		r.fail(f.At, "%s is %s, want a text", f.Name, f.Value.Kind)
	}
	return f.Value.String()
}

// rules reads the severity for each code. Invalid entries are errors, and not in the result.
func (r *configReader) rules(f doc.Field) map[link.Code]validate.Severity {
	if f.Value.Kind != doc.MapKind {
		r.fail(f.At, "rules is %s, want a severity for each code, such as unknown-key: off", f.Value.Kind)
		return nil
	}
	severities := []validate.Severity{validate.SeverityError, validate.SeverityWarning, validate.SeverityInfo, severityOff}
	rules := map[link.Code]validate.Severity{}
	for _, rule := range f.Value.Fields {
		code, severity := link.Code(rule.Name), validate.Severity(strings.ToLower(rule.Value.String()))
		if severity == "false" { // other programs write off like this
			severity = severityOff
		}
		if err := KnownCode(code); err != nil {
			r.fail(rule.At, "rules: %w", err)
		} else if !slices.Contains(severities, severity) {
			r.fail(rule.At, "rules: %s: %q is not valid: want one of %s", code, rule.Value.String(), join(severities, ", "))
		} else {
			rules[code] = severity
		}
	}
	return rules
}

// files reads the settings that count for some files.
func (r *configReader) files(list *doc.Node, c *config) {
	if list.Kind != doc.ListKind {
		r.fail(list.At, "files is %s, want a list of objects with match and rules", list.Kind)
		return
	}
	for _, n := range list.Items {
		entry := pathSettings{}
		r.settings(n, &entry.Settings, "match", func(match *doc.Node) {
			for _, pattern := range match.Each() {
				glob := PathPattern(pattern.String())
				if glob == nil {
					r.fail(pattern.At, "files: match: %q is not a pattern", pattern.String())
					continue
				}
				entry.patterns = append(entry.patterns, glob)
			}
		})
		if len(entry.patterns) == 0 {
			r.fail(n.At, "files: an entry has no match, such as match: [examples/], so it counts for no file")
		}
		c.Files = append(c.Files, entry)
	}
}
