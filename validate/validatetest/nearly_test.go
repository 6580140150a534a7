package validatetest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestNearlyValid(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		n := validatetest.NearlyValid().Draw(t, "nearly")
		for _, p := range validate.Create(n.Valid, nil) {
			if p.Severity != validate.SeverityInfo {
				t.Fatalf("the valid request has a problem: %v", &p)
			}
		}
		for _, p := range validate.Create(n.Request, nil) {
			if validatetest.Found(&p) == n.Want {
				return
			}
		}
		t.Fatalf("no %v: %v", n.Want, validate.Create(n.Request, nil))
	})
}

// Every fault is drawn, and so is every mode.
func TestNearlyValidDistribution(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("draws many requests")
	}

	codes, modes := map[link.Code]bool{}, map[link.Mode]bool{}
	batch := rapid.SliceOfN(validatetest.NearlyValid(), 60, 60)
	for seed := range 15 {
		for _, n := range batch.Example(seed) {
			codes[n.Want.Code] = true
			modes[n.Valid.Mode()] = true
		}
	}
	if len(codes) < 95 || len(modes) != len(link.Modes()) {
		t.Errorf("%d codes and %d modes were drawn", len(codes), len(modes))
	}
}

// Every fault of a pair is drawn and found.
func TestNearlyValidPair(t *testing.T) {
	testsize.Checks(t, 40)
	testsize.Soak(t, 2000)
	rapid.Check(t, func(t *rapid.T) {
		for range 10 {
			n := validatetest.NearlyValidPair().Draw(t, "nearly")
			_, ps := validate.CheckBetween(&n.A, &n.B)
			if !slices.ContainsFunc(ps, func(p validate.Problem) bool { return validatetest.Found(&p) == n.Want }) {
				t.Fatalf("no %v: %v", n.Want, ps)
			}
		}
	})

	codes := map[link.Code]bool{}
	for seed := range 500 {
		codes[validatetest.NearlyValidPair().Example(seed).Want.Code] = true
	}
	if len(codes) != 15 {
		t.Errorf("%d codes were drawn: %v", len(codes), codes)
	}
}

// TestPrinted: what was drawn can be read where rapid prints it.
func TestPrinted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n, pair, halves := validatetest.NearlyValid().Draw(t, "nearly"), validatetest.NearlyValidPair().Draw(t, "pair"), linktest.Pair().Draw(t, "halves")
		for text, want := range map[string]string{
			fmt.Sprintf("%#v", n): string(n.Want.Code), fmt.Sprintf("%#v", pair): string(pair.Want.Code), fmt.Sprintf("%#v", halves): halves.ClusterB,
		} {
			if !strings.Contains(text, want) || !strings.Contains(text, `"configs":[`) || strings.Contains(text, "(0x") {
				t.Errorf("%s", text)
			}
		}
	})
}
