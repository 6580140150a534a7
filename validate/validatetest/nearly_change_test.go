package validatetest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestANearlyValidChangeHasItsError(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		created := linktest.CreateRequest().Draw(t, "half")
		n := validatetest.NearlyValidChange(created).Draw(t, "change")
		problems := validate.Alter(&validate.Current{Configs: created.Configs}, link.DecodeAlterConfigsRequest(n.Request.AppendJSON(nil)), nil)
		isWanted := func(p validate.Problem) bool {
			return validatetest.Found(&p) == n.Want && p.Severity == validate.SeverityError
		}
		if !slices.ContainsFunc(problems, isWanted) {
			t.Fatalf("got %v, want the error %s", problems, n.Want)
		}
	})
}

func TestANearlyValidPairBetweenGivenClustersHasItsProblem(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := validatetest.NearlyValidPairBetween("dr", "west", "east").Draw(t, "pair")
		_, problems := validate.CheckPair(&n.A, &n.B)
		if !slices.ContainsFunc(problems, func(p validate.Problem) bool { return p.Code == n.Want.Code }) || n.A.LocalCluster != "west" {
			t.Fatalf("got %v on %q, want %s on west", problems, n.A.LocalCluster, n.Want)
		}
	})
}

func TestDrawnValuesPrintWithoutSecrets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pair := validatetest.NearlyValidPairBetween("dr", "west", "east").Draw(t, "pair")
		change := validatetest.NearlyValidChange(pair.A.Request).Draw(t, "change")
		secret := link.NewSecret("hunter2") // a drawn secret can be the value of another config too
		for _, configs := range [][]link.Config{pair.A.Request.Configs, pair.B.Request.Configs} {
			for i := range configs {
				if key, _ := link.LookupKey(configs[i].Name); key.Sensitive {
					configs[i].Value = secret
				}
			}
		}
		change.Request.Changes = append(change.Request.Changes, link.SetConfig("sasl.jaas.config", secret.Reveal()))

		printed := fmt.Sprintf("%#v %#v %#v", pair, change, pair.A.Request)
		if strings.Contains(printed, "hunter2") || strings.Contains(printed, "struct {}") || !strings.Contains(printed, `on "west"`) {
			t.Fatalf("the values print as %s", printed)
		}
	})
}
