package validatetest

import (
	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate/internal/mistakes"
)

// Nearly is a request with one fault. The zero value has none.
type Nearly struct {
	// Valid is the request before the fault was made, Request the one with it.
	Valid, Request *link.CreateRequest
	// Want is the problem that the fault causes. It may cause others too. It is not always an error: see [Want.Severity].
	Want Want
}

// GoString returns the fault and the request as rapid prints them.
func (n Nearly) GoString() string { return n.Want.String() + " of " + linktest.Text(n.Request) }

// NearlyValid draws a valid request of any shape and puts one fault into it. To fuzz, use linktest.MakeFuzz.
func NearlyValid() *rapid.Generator[Nearly] {
	return rapid.Custom(func(t *rapid.T) Nearly {
		f := uniform.Pick(t, "fault", mistakes.Faults...)
		valid := mistakes.CleanRequest(t)
		for tries := 1; f.Fits != nil && !f.Fits(valid); tries++ {
			if tries == 100 {
				t.Skip("no request fits the fault")
			}
			valid = mistakes.CleanRequest(t)
		}

		broken := valid.Clone()
		pointer := f.Make(t, broken)
		return Nearly{Valid: valid, Request: broken, Want: Want{Code: f.Code, Pointer: pointer}}
	})
}
