package hosttest_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/host/hosttest"
)

// These names look like leftovers, but the user pages show them. A break needs a gain and a step in the
// changelog.
func TestNamesThatThePagesShow(*testing.T) {
	_ = (*work.Worker).SetDeleteLog                // USING.md
	_ = (*host.Tasks).SetConfigs                   // SERVER.md
	_ = hosttest.Options{Host: true}               // SERVER.md
	_ = store.Options{MaxBatch: 100}               // store/README.md
	_, _ = (*store.Cluster).Done, store.New        // PLANE.md, internal/examples/twohosts
	_, _ = fsm.NewMachine, (*fsm.Machine).Fire     // fsm/README.md
	_ = host.Options{ChecksGaps: true, Timeout: 0} // PLANE.md, NETWORK.md
}
