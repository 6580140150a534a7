package validatetest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterlink-go/clusterlink/validate"
)

// Options say what is compared. A nil *Options is the zero value. It is only read.
type Options struct {
	_ struct{}

	// Severity also compares the severity of each problem with [Want.Severity]. Set it if your validator has
	// severities: one that takes warnings for errors rejects requests that the service accepts.
	Severity bool
	// Draws is the number of cases that [Check] and [CheckAccepts] draw. 0 means 3000, and a negative number none.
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
	checkCases(tb, opts, func(c *Case, want []Want) error {
		problems, err := validator(c)
		if err != nil {
			return err
		}
		return opts.mismatch(problems, want)
	})
}

// CheckAccepts is [Check] for a validator that only accepts or rejects, such as a server. It must reject exactly the
// cases that have a problem of severity error; warnings and infos are accepted.
//
// For a case that it can't judge, such as one with an Act or another edition, the validator returns an error that matches
// [errors.ErrUnsupported]. A server also returns that for a case without Literal, whose values may be templates. The test
// fails unless that leaves a case to accept and one to reject.
func CheckAccepts(tb TB, accepts func(*Case) (bool, error), opts *Options) {
	tb.Helper()
	var valid, invalid int
	finished := checkCases(tb, cmp.Or(opts, &Options{}), func(c *Case, want []Want) error {
		accepted, err := accepts(c)
		switch {
		case errors.Is(err, errors.ErrUnsupported):
			return nil
		case err != nil:
			return err
		}

		wrong := slices.DeleteFunc(want, func(w Want) bool { return w.Severity() != validate.SeverityError })
		if len(wrong) == 0 {
			valid++
		} else {
			invalid++
		}
		switch {
		case accepted && len(wrong) > 0:
			return fmt.Errorf("accepted, want it rejected: %v", wrong)
		case !accepted && len(wrong) == 0:
			return errors.New("rejected, want it accepted: it has no error")
		}
		return nil
	})
	if finished && (valid == 0 || invalid == 0) {
		tb.Errorf("too little was checked: the validator judged %d valid and %d invalid cases", valid, invalid)
	}
}

// checkCases reports the cases for which judge returns an error, and whether it came to the last one.
func checkCases(tb TB, opts *Options, judge func(c *Case, want []Want) error) (finished bool) {
	tb.Helper()
	failures := 0
	check := func(name string, c Case) bool {
		tb.Helper()
		given, err := json.Marshal(c) // before the validator can change it
		if err == nil {
			err = judge(&c, slices.Clone(c.Want))
		}
		if err != nil {
			failures++
			tb.Errorf("%s: %v\n%.4000s", name, err, given)
		}
		return failures < 10
	}

	for name, c := range Cases() {
		if !check("case "+name, c) {
			return false
		}
	}
	cases := AnyCase()
	for seed := range cmp.Or(opts.Draws, 3000) {
		if !check(fmt.Sprintf("AnyCase().Example(%d)", seed), cases.Example(seed)) {
			return false
		}
	}
	return true
}
