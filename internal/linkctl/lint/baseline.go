package lint

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Identity identifies a problem in a later version of the file. It has no line and no index
// among the configs, because these change when something is added above the problem.
type Identity struct {
	// file is the name of the file in reports, or the side of a pair.
	file string
	item int
	code link.Code
	// place is the key that has the problem or, if there is none, the pointer; parameter is
	// the problem's Parameter.
	place, parameter string
}

// Identifier is a function that returns the identity of a problem; item is the index of the
// definition in its file.
type Identifier func(file string, item int, p *validate.Problem) Identity

// Identify is the identifier of check.
func Identify(file string, item int, p *validate.Problem) Identity {
	return Identity{CleanName(file), item, p.Code, cmp.Or(p.Key, string(p.Pointer)), p.Parameter}
}

// CleanName returns the cleaned name of a file, with slashes.
func CleanName(file string) string { return path.Clean(filepath.ToSlash(file)) }

// IdentifySide is the identifier of pair, whose pointers begin with the side and whose
// output names no files.
func IdentifySide(_ string, _ int, p *validate.Problem) Identity {
	q, n := *p, min(len(Sides[0]), len(p.Pointer))
	q.Pointer = p.Pointer[n:]
	return Identify(string(p.Pointer[:n]), 0, &q)
}

// IdentifyGraph is the identifier of graph, whose pointers begin with the index among all
// definitions.
func IdentifyGraph(file string, item int, p *validate.Problem) Identity {
	q := *p
	q.Pointer = ""
	return Identify(file, item, &q)
}

// Baseline has the number of earlier problems by identity.
type Baseline map[Identity]int

// ReadBaseline reads the output of check, pair or graph with --format json.
func ReadBaseline(file string) (Baseline, error) {
	data, err := readFile(file, maxBaseline)
	if err != nil {
		return nil, err
	}

	list := make([]struct {
		File     string
		Item     int
		Problems []struct {
			File           string
			Item           int
			Code           link.Code
			Pointer        link.Pointer
			Parameter, Key string
		}
	}, 1)
	var output any = &list // check prints a list, pair and graph print one object
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) {
		output = &list[0]
	}
	err = json.Unmarshal(data, output)
	b := Baseline{}
	for _, d := range list {
		if d.File == "" && d.Problems == nil {
			err = cmp.Or(err, errors.New("it has no problems"))
		}
		for _, k := range d.Problems {
			p := &validate.Problem{Code: k.Code, Pointer: k.Pointer, Parameter: k.Parameter, Key: k.Key}
			switch {
			case d.File != "":
				b[Identify(d.File, d.Item, p)]++
			case k.File != "":
				b[IdentifyGraph(k.File, k.Item, p)]++
			default:
				b[IdentifySide("", 0, p)]++
			}
		}
	}
	if err != nil {
		return nil, fmt.Errorf("it is not an output of --format json: %w", err)
	}
	return b, nil
}

// drop removes the problems of a definition that are in the baseline, and counts them. Each
// entry of the baseline removes one problem.
func (b Baseline) drop(d *Definition, identityOf Identifier) {
	if b == nil {
		return
	}

	known := func(p validate.Problem) bool {
		id := identityOf(d.Name, d.Item.Index, &p)
		if b[id] == 0 {
			return false
		}
		b[id]--
		d.Baselined++
		return true
	}
	d.Problems = slices.DeleteFunc(d.Problems, known)
	d.Repeated = slices.DeleteFunc(d.Repeated, known)
}

// String returns the identity in a form that never changes, because fingerprints are made of it.
func (id Identity) String() string {
	return fmt.Sprintf("%q %d %q %q %q", id.file, id.item, id.code, id.place, id.parameter)
}
