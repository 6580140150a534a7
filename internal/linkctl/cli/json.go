package cli

import (
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// jsonProblem is a problem in the JSON output. Scripts rely on its members, so they never change.
type jsonProblem struct {
	Code       link.Code         `json:"code"`
	Severity   validate.Severity `json:"severity"`
	Pointer    link.Pointer      `json:"pointer,omitempty"`
	Parameter  string            `json:"parameter,omitempty"`
	Key        string            `json:"key,omitempty"`
	Message    string            `json:"message"`
	Hint       string            `json:"hint,omitempty"`
	Confidence link.Confidence   `json:"confidence,omitempty"`
	Line       int               `json:"line,omitempty"`
	Column     int               `json:"column,omitempty"`
	// Origin is where the value stands, if line and column are those of a reference to it.
	Origin *jsonPlace `json:"origin,omitempty"`
}

type jsonPlace struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`
}

// jsonLeftOut counts the problems that are hidden by the baseline or by comments.
type jsonLeftOut struct {
	Baselined  int `json:"baselined,omitempty"`
	Suppressed int `json:"suppressed,omitempty"`
}

func leftOut(list []*lint.Definition) (n jsonLeftOut) {
	for _, d := range list {
		n.Baselined += d.Baselined
		n.Suppressed += d.Suppressed
	}
	return n
}

type jsonDefinition struct {
	File     string        `json:"file"`
	Item     int           `json:"item"`
	Valid    bool          `json:"valid"`
	Problems []jsonProblem `json:"problems"`
	// Operations is set if the object does not stand for a definition, but for a file's
	// operations on existing links: it is their number.
	Operations int `json:"operations,omitempty"`
	// MostlyUnknown is set if few of its configs were read, so that little was checked.
	MostlyUnknown bool `json:"mostly_unknown,omitempty"`
	jsonLeftOut
}

type jsonUnreadable struct {
	File  string `json:"file"`
	Valid bool   `json:"valid"`
	Error string `json:"error"`
}

// filename returns a file's name for reports, with slashes on every system.
func filename(file string) string { return filepath.ToSlash(file) }

func (o *options) jsonDefinitions(list []*lint.Definition) []any {
	objects := make([]any, len(list))
	for i, d := range list {
		if d.Err != nil {
			objects[i] = jsonUnreadable{File: filename(d.Name), Error: d.Err.Error()}
			continue
		}
		objects[i] = jsonDefinition{filename(d.Name), d.Item.Index, o.Valid(d), jsonProblems(d, slices.Concat(d.Problems, d.Repeated)), d.CountOperations(), d.MostlyUnknown(), jsonLeftOut{d.Baselined, d.Suppressed}}
	}
	return objects
}

// jsonProblems renders problems with their positions in the definition's file.
func jsonProblems(d *lint.Definition, ps validate.Problems) []jsonProblem {
	list := make([]jsonProblem, len(ps))
	for i := range ps {
		p := &ps[i]
		line, column := d.Position(p)
		list[i] = jsonProblem{p.Code, p.Severity, p.Pointer, p.Parameter, p.Key, p.Message, p.Hint, p.Confidence, line, column, nil}
		if at, elsewhere := d.PlaceElsewhere(p); elsewhere {
			list[i].Origin = &jsonPlace{filename(at.File), at.Line, at.Column}
		}
	}
	return list
}
