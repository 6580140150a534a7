package validatetest

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Each fault fits some of the valid requests, and is found in all of them.
func TestEachFaultIsFound(t *testing.T) {
	testsize.Checks(t, 25)
	list := allFaults
	fits := func(f *fault, valid *link.CreateRequest) bool { return f.fits == nil || f.fits(valid) }
	rapid.Check(t, func(t *rapid.T) {
		valid := cleanRequest(t)
		for _, f := range list {
			if !fits(&f, valid) {
				continue
			}
			broken := valid.Clone()
			want := Want{Code: f.code, Pointer: f.make(t, broken)}
			if ps := validate.Create(broken, nil); !slices.ContainsFunc(ps, func(p validate.Problem) bool { return Found(&p) == want }) {
				t.Errorf("no %v: %v", want, ps)
			}
		}
	})
	same := make([]*link.CreateRequest, 300) // each time
	for seed := range same {
		same[seed] = rapid.Custom(cleanRequest).Example(seed)
	}
	for _, f := range list {
		n := 0
		for _, valid := range same {
			if fits(&f, valid) {
				n++
			}
		}
		if n < 3 {
			t.Errorf("%s fits %d requests", f.code, n)
		}
	}
}
