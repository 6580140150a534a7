package lint

import (
	"regexp"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/evidence"
	"github.com/clusterlink-go/clusterlink/validate"
)

// withRemark matches one word and a remark after it, in parentheses or as a comment.
var withRemark = regexp.MustCompile(`^\S+\s+(?:\([^()]+\)$|#\s)`)

// weighRemarks weighs the problems of values that a guide explains on their own line. That applies only to a list of
// configs that no command reads.
func (d *Definition) weighRemarks(problems validate.Problems) (weighed validate.Problems) {
	if !d.Item.Context().Guide || d.Item.Name != "" {
		return problems
	}

	for _, p := range problems {
		doubt := evidence.None
		if value, _ := d.Item.Request.Value(p.Key); withRemark.MatchString(value) {
			doubt = evidence.Remark
		}
		weighed = append(weighed, evidence.Weigh(validate.Problems{p}, doubt)...)
	}
	return weighed
}
