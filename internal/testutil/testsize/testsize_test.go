package testsize

import (
	"flag"
	"os"
	"testing"

	"pgregory.net/rapid"
)

func TestSizes(t *testing.T) {
	for name, tc := range map[string]struct {
		variable     string
		size         string
		second       bool
		drawn, short int
	}{
		"quick": {variable: "", size: "quick", drawn: 3, short: 1},
		"full":  {variable: "1", size: "full", second: true, drawn: 100, short: 20},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("RAPID_CHECKS") != "" {
				t.Skip("the environment sets the number of checks")
			}
			t.Setenv(Variable, tc.variable)
			if got := Of("quick", "full"); got != tc.size {
				t.Errorf("the size is %s", got)
			}
			if !Includes(0, 2) || Includes(1, 2) != tc.second {
				t.Errorf("includes the first case: %t, the second: %t", Includes(0, 2), Includes(1, 2))
			}
			if OmitsIfShort(0, 2) || OmitsIfShort(1, 2) != (testing.Short() && !tc.second) {
				t.Errorf("omits the first case: %t, the second: %t", OmitsIfShort(0, 2), OmitsIfShort(1, 2))
			}
			ran := false
			t.Run("only at full size", func(t *testing.T) { NeedsFull(t); ran = true })
			if ran != tc.second {
				t.Errorf("a test that needs the full size has run: %t", ran)
			}

			Checks(t, 3)
			drawn, want := 0, tc.drawn
			if testing.Short() {
				want = tc.short
			}
			rapid.Check(t, func(*rapid.T) { drawn++ })
			if drawn != want {
				t.Errorf("%d cases, want %d", drawn, want)
			}
		})
	}
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() != checks.DefValue {
		t.Errorf("later tests draw %s cases", checks.Value)
	}
}

func TestSoak(t *testing.T) {
	if os.Getenv("RAPID_CHECKS") != "" {
		t.Skip("the environment sets the number of checks")
	}
	for name, tc := range map[string]struct {
		variable            string
		limit, drawn, short int
	}{
		"in another job":       {variable: "", limit: 10, drawn: 100, short: 20},
		"in the job soak":      {variable: "1", limit: 10, drawn: 10, short: 2},
		"with a greater limit": {variable: "1", limit: 500, drawn: 100, short: 20},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(SoakVariable, tc.variable)
			Soak(t, tc.limit)

			drawn, want := 0, tc.drawn
			if testing.Short() {
				want = tc.short
			}
			rapid.Check(t, func(*rapid.T) { drawn++ })
			if drawn != want {
				t.Errorf("%d cases, want %d", drawn, want)
			}
		})
	}
}

func TestThreeSizes(t *testing.T) {
	for name, tc := range map[string]struct{ gate, full, want string }{
		"go test":            {"", "", "quick"},
		"the gate":           {"1", "", "gate"},
		"a long job":         {"1", "1", "full"},
		"only the full size": {"", "1", "full"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(GateVariable, tc.gate)
			t.Setenv(Variable, tc.full)
			if got := OfThree("quick", "gate", "full"); got != tc.want {
				t.Errorf("the size is %s, want %s", got, tc.want)
			}
		})
	}
}
