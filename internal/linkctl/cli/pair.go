package cli

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/validate"
)

const pairHelp = `A and B are the two halves of one link, each as the request to its own cluster; one file with two
definitions is a pair too. FILE may also define a single half: a destination-initiated link has only one, and the first
half of a bidirectional link works before the second one exists. It reports the problems that check finds, with pointers
that begin with /a or /b, and then those between the halves. Their order only matters for rules about the order of
creation: A is created before B. Unlike check, pair takes your word that the two belong together.

For known problems and .linkctl.yaml, see linkctl help check.
` + halvesReference

func runPair(e *env, fs *flag.FlagSet) action {
	o := checkOptions(e, fs, true, ", or one for each half with a comma between", "the ids `A,B` of the clusters that the halves go to; default: the ones in the definitions")
	o.Identify = lint.IdentifySide
	return func(files []string) int {
		localA, localB, _ := strings.Cut(o.local, ",")
		switch {
		case len(files) == 0 || len(files) > 2:
			return e.misuse("name one or two files")
		case strings.Contains(localB, ","):
			return e.misuse("--local-cluster accepts at most two ids")
		}
		list, _ := o.Read(files)
		halves := lint.Links(list)
		if bad := unfit(halves, files); bad != nil {
			e.tell("%s: %v", bad.Name, bad.Err)
			if *o.format != formatText {
				e.report(o, []*lint.Definition{bad}, func() any {
					return jsonPair{Shape: validate.NoShape, Problems: []jsonProblem{}, Error: bad.Name + ": " + bad.Err.Error()}
				}, nil)
			}
			return exitUsage
		}
		e.notify(halves)
		shape, joint := o.pair(halves, [2]string{localA, localB})
		list = slices.Concat(halves, joint)
		lint.HideSecrets(list)
		code := o.exitCode(list)
		o.Identify = lint.Identify // these formats report files, not sides
		e.report(o, list, func() any { return newJSONPair(shape, halves, joint, code == exitOK) }, func(t *text) {
			t.unknown(halves)
			kind := string(shape)
			if shape == validate.NoShape {
				kind = "no pair"
			}
			t.printf("%s: %s, %s\n", kind, map[bool]string{true: "valid", false: "not valid"}[code == exitOK], &t.counts)
		})
		return code
	}
}

// unfit returns an error if the definitions can't be the halves of one link.
func unfit(list []*lint.Definition, files []string) *lint.Definition {
	if i := slices.IndexFunc(list, func(d *lint.Definition) bool { return d.Err != nil }); i >= 0 {
		return list[i]
	}
	switch n := len(list); {
	case n == 0:
		return lint.NewUnreadable(files[0], errors.New("no definition found"))
	case n > 2 || n != 2 && len(files) == 2:
		return lint.NewUnreadable(files[0], fmt.Errorf("%s in %s: a pair has two halves, one in each file or both in one", plural(n, "definition"), plural(len(files), "file")))
	}
	return nil
}

// pair finds the problems of each half, and those between the halves. joint has a copy of each
// half, with only those problems between the halves that point at it.
func (o *options) pair(halves []*lint.Definition, locals [2]string) (shape validate.Shape, joint []*lint.Definition) {
	var pair [2]*validate.Definition
	for i, d := range halves {
		half := *o.Linter
		half.Edition, half.LocalCluster = o.editions[i], locals[i]
		half.CheckHalf(d, lint.Sides[i])
		pair[i] = half.ForValidate(d, locals[i])
	}
	explainSwapped(halves, locals)
	shape, problems := lint.Pair(halves, pair)
	for _, d := range halves {
		joint = append(joint, &lint.Definition{Document: d.Document, Kind: d.Kind, Item: d.Item})
	}
	for _, p := range problems {
		half := joint[0]
		if strings.HasPrefix(string(p.Pointer), string(lint.Sides[1])) {
			half = joint[len(joint)-1]
		}
		half.Problems = append(half.Problems, p)
	}
	for _, d := range joint {
		o.Suppress(d)
	}
	return shape, joint
}

// explainSwapped adds a hint if both halves are links to their own cluster because the ids
// in --local-cluster are swapped.
func explainSwapped(halves []*lint.Definition, locals [2]string) {
	if len(halves) != len(locals) || locals[0] == "" || locals[1] == "" {
		return
	}
	var own [2]int // the problem of each half
	for i, d := range halves {
		if own[i] = slices.IndexFunc(d.Problems, func(p validate.Problem) bool { return p.Code == "self-link" }); own[i] < 0 {
			return
		}
	}
	for i, d := range halves {
		d.Problems[own[i]].Hint = "If the two ids are swapped, use --local-cluster " + locals[1] + "," + locals[0] + "; otherwise correct the id of the other cluster."
	}
}

type jsonPair struct {
	Valid    bool           `json:"valid"`
	Shape    validate.Shape `json:"shape"`
	Problems []jsonProblem  `json:"problems"`
	Unknown  []jsonUnknown  `json:"unknown,omitempty"`
	jsonLeftOut
	Error string `json:"error,omitempty"`
}

func newJSONPair(shape validate.Shape, halves, joint []*lint.Definition, valid bool) jsonPair {
	list := slices.Concat(halves, joint)
	object := jsonPair{Valid: valid, Shape: shape, Problems: []jsonProblem{}, Unknown: unknowns(halves), jsonLeftOut: leftOut(list)}
	for _, d := range list {
		object.Problems = append(object.Problems, jsonProblems(d, d.Problems)...)
	}
	return object
}
