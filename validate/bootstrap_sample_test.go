package validate

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestASampleAddressIsReportedOnlyWhereNothingReplacesIt(t *testing.T) {
	for _, value := range []string{
		"host:port", "east.example.com:PORT", "a.example.com:9092,b.example.com:port2", "BOOTSTRAP_SERVER", "east.example.com:<port>",
	} {
		t.Run(value, func(t *testing.T) {
			for _, isLiteral := range []bool{true, false} {
				problems := Create(link.NewCreateRequest("bootstrap.servers", value), &Options{Template: !isLiteral})
				isReported := slices.ContainsFunc(problems, func(p Problem) bool { return p.Code == "bootstrap-odd-host" })
				if isReported != isLiteral {
					t.Errorf("with Template %t, the problems are %v", !isLiteral, problems)
				}
			}
		})
	}
}
