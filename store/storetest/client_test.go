package storetest_test

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// opener returns the whole of what a user writes for the service.
func opener(p plant) storetest.Open {
	return func(env *storetest.Env) (storetest.Pass, error) {
		env.DemandMaxLag(maxLag)
		s, err := openService(env, p)
		return s.Pass, err
	}
}

func TestASoundServicePasses(t *testing.T) {
	testsize.Checks(t, 50)
	testsize.Soak(t, 2000)
	storetest.CheckClient(t, opener(""), storetest.SwitchOver, storetest.Migration, storetest.Failover, storetest.Failback)
}

// reportOf returns what CheckClient reports.
func reportOf(t *testing.T, open storetest.Open, procedures ...storetest.Procedure) *rapidReport {
	t.Helper()
	setFlag(t, "rapid.nofailfile", "true")
	report := &rapidReport{T: t}
	storetest.CheckClient(report, open, procedures...)
	return report
}

// setChecks sets the number of rapid's checks, also for -short.
func setChecks(t *testing.T, n int) {
	if testing.Short() {
		n *= 5
	}
	setFlag(t, "rapid.checks", strconv.Itoa(n))
}

// At full size, two of three seeds must find each fault.
func TestPlantedFaultsAreFound(t *testing.T) {
	setChecks(t, 100)
	setFlag(t, "rapid.shrinktime", "0s")
	for i, p := range slices.Sorted(maps.Keys(plants)) {
		t.Run(string(p), func(t *testing.T) {
			if testsize.OmitsIfShort(i, 4) {
				t.Skip("-short")
			}

			found, wanted := 0, testsize.Of(1, 2)
			for _, seed := range []string{"1", "1000001", "2000001"} {
				setFlag(t, "rapid.seed", seed)
				failure, _, _ := strings.Cut(reportOf(t, opener(p), plants[p]).text, "\n")
				t.Logf("seed %s: %s", seed, cmp.Or(failure, "missed"))
				if strings.Contains(failure, "breaks the law") {
					found++
				}
				if found == wanted && !testsize.Full() {
					break
				}
			}
			if found < wanted {
				t.Errorf("%d of 3 seeds find the fault, want %d", found, wanted)
			}
		})
	}
}
