// Package partcheck has parts of the checks of package validate, for callers that run the rest themselves. A result
// without problems does not mean that a request is valid.
package partcheck

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/hidden"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Between is [validate.CheckPair] without the problems of each half. It finds none if a half is malformed.
func Between(a, b *validate.Definition) (validate.Shape, validate.Problems) {
	return hidden.Of(new(validate.Definition)).Between(a, b)
}

// Findings returns the findings of a reader as problems, in the same order. A code without a rule is an error.
func Findings(list []link.Finding) validate.Problems {
	return hidden.Of(new(validate.Definition)).Findings(list)
}
