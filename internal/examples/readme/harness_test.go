package readme_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
)

func TestFailoverAndFailback(t *testing.T) {
	const outage = "do R create; settle; set net off; do R failover; settle; "
	for name, steps := range map[string]string{
		"failover":  outage + "write R; expect REGULAR:STOPPED",
		"too early": outage + "deny L truncate-and-restore peer-unreachable",
		"failback": outage + "set net on; settle; do L truncate-and-restore; settle; " +
			"do L reverse-and-start-mirror; settle; write L; deny-write R; expect STOPPED:ACTIVE",
	} {
		t.Run(name, func(t *testing.T) {
			s, errs := script.Parse(strings.ReplaceAll(steps, ";", "\n"))
			if len(errs) > 0 {
				t.Fatal(errs)
			}
			if err := s.Run(script.NewHalves(fsm.SafePolicy()), nil); err != nil {
				t.Error(err)
			}
		})
	}
}
