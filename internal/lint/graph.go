package lint

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/evidence"
	"github.com/clusterlink-go/clusterlink/validate"
)

// GraphProblems returns the problems between links. Those that need a link with assumed modes are only probable.
func GraphProblems(links []validate.GraphLink, isAssumed func(validate.GraphLink) bool) (weighed validate.Problems) {
	all := validate.Graph(links)
	read := slices.DeleteFunc(slices.Clone(links), isAssumed)
	if len(read) == len(links) {
		return all
	}

	identity := func(p validate.Problem) [3]string { return [3]string{string(p.Code), string(p.Pointer), p.Message} }
	certain := map[[3]string]bool{}
	for _, p := range validate.Graph(read) {
		certain[identity(p)] = true
	}
	for _, p := range all {
		doubt := evidence.Mode
		if certain[identity(p)] {
			doubt = evidence.None
		}
		weighed = append(weighed, evidence.Weigh(validate.Problems{p}, doubt)...)
	}
	return weighed
}
