package lint

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/dryrun"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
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
		if certain[identity(p)] || p.Code == codes.GraphTooLarge {
			doubt = evidence.None
		}
		weighed = append(weighed, evidence.Weigh(validate.Problems{p}, doubt)...)
	}
	return weighed
}

// MirrorConflicts returns the mirror topics that the operations of a file create beside one of another link with the same
// or a colliding name. [validate.Graph] can't find them: it does not know which exist at the same time.
func (l *Linter) MirrorConflicts(d *Definition) validate.Problems {
	if d.Kind != Operations || len(d.Read.Operations) == 0 {
		return nil
	}
	return slices.DeleteFunc(dryrun.Check(d.Read, l.editionOf(d)), func(p validate.Problem) bool { return p.Code != "mirror-of-two-links" })
}
