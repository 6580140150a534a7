package testutil

import "testing"

func TestApplies(t *testing.T) {
	for _, c := range []struct {
		gogc, arg string
		want      bool
	}{{"", "-test.run=Bench", true}, {"100", "-test.v", false}, {"", "-test.bench=.", false}, {"", "--test.bench", false}} {
		if got := applies(c.gogc, []string{"x.test", c.arg}); got != c.want {
			t.Errorf("GOGC=%q and %s: %t", c.gogc, c.arg, got)
		}
	}
}
