package validatetest

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/clusterlink-go/clusterlink/validate"
)

// Options say what is compared. A nil *Options is the zero value. It is only read.
type Options struct {
	_ struct{}

	// Severity also compares the severity of each problem with [Want.Severity]. Set it if your validator has
	// severities: one that takes warnings for errors rejects requests that the service accepts.
	Severity bool
	// Draws is the number of cases that [Check] draws. 0 means 3000, and a negative number none.
	Draws int
}

// Match is the function [Match], with these options.
func (o *Options) Match(tb TB, problems validate.Problems, want ...Want) {
	tb.Helper()
	if err := o.mismatch(problems, want); err != nil {
		tb.Errorf("%v", err)
	}
}

// Check gives a validator the corpus and then drawn cases, which are the same in each run. It reports the cases whose
// problems differ from Want, and stops after ten.
func Check(tb TB, validator func(*Case) (validate.Problems, error), opts *Options) {
	tb.Helper()
	opts = cmp.Or(opts, &Options{})

	failures := 0
	check := func(name string, c Case) bool {
		tb.Helper()
		given, err := json.Marshal(c) // before the validator can change it
		var problems validate.Problems
		want := append([]Want(nil), c.Want...)
		if err == nil {
			problems, err = validator(&c)
		}
		if err == nil {
			err = opts.mismatch(problems, want)
		}

		if err != nil {
			failures++
			tb.Errorf("%s: %v\n%.4000s", name, err, given)
		}
		return failures < 10
	}

	for name, c := range Cases() {
		if !check("case "+name, c) {
			return
		}
	}
	cases := AnyCase()
	for seed := range cmp.Or(opts.Draws, 3000) {
		if !check(fmt.Sprintf("AnyCase().Example(%d)", seed), cases.Example(seed)) {
			return
		}
	}
}
