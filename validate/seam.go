package validate

import (
	hiddenfield "github.com/clusterlink-go/clusterlink/internal/lib/hidden"
	"github.com/clusterlink-go/clusterlink/link"
)

// partSeam gives package internal/lib/partcheck the parts of checks that mislead by themselves. A [Definition] carries it,
// which adds no name to the API.
type partSeam struct{}

type seamField = hiddenfield.Field[partSeam]

var _ seamField = Definition{}.seamField // only partcheck reads the field

func (partSeam) Between(a, b *Definition) (Shape, Problems) { return checkBetween(a, b) }
func (partSeam) Findings(list []link.Finding) Problems      { return problemsOfFindings(list) }
