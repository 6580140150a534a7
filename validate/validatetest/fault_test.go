package validatetest_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/internal/mistakes"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// Each fault fits some of the valid requests, and is found in all of them.
func TestEachFaultIsFound(t *testing.T) {
	testsize.Checks(t, 10)
	testsize.Soak(t, 3000)
	list := mistakes.Faults
	fits := func(f *mistakes.Fault, valid *link.CreateRequest) bool { return f.Fits == nil || f.Fits(valid) }
	rapid.Check(t, func(t *rapid.T) {
		valid := mistakes.CleanRequest(t)
		for _, f := range list {
			if !fits(&f, valid) {
				continue
			}
			broken := valid.Clone()
			want := validatetest.Want{Code: f.Code, Pointer: f.Make(t, broken)}
			if ps := validate.Create(broken, nil); !slices.ContainsFunc(ps, func(p validate.Problem) bool { return validatetest.Found(&p) == want }) {
				t.Errorf("no %v: %v", want, ps)
			}
		}
	})
	same := make([]*link.CreateRequest, 300) // each time
	for seed := range same {
		same[seed] = rapid.Custom(mistakes.CleanRequest).Example(seed)
	}
	for _, f := range list {
		n := 0
		for _, valid := range same {
			if fits(&f, valid) {
				n++
			}
		}
		if n < 3 {
			t.Errorf("%s fits %d requests", f.Code, n)
		}
	}
}
