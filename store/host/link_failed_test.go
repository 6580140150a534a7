package host_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestAFailedLinkIsProbedAgainAfterItsAddressHasChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, west := mirroring(t, runOptions{})
		failure := fsm.LinkEvent{Name: fsm.EventLinkFailed, Error: link.LinkUnresolvableBootstrap}
		_, err := west.cluster.ReportLink(t.Context(), "dr", failure, nil)
		west.must(err)
		time.Sleep(2 * time.Minute)
		west.wantLinkStates(link.LinkFailed)

		correction := link.NewAlterConfigsRequest(link.SetConfig("bootstrap.servers", "corrected.example.com:9092"))
		_, err = west.cluster.AlterLinkConfigs(asAdmin(t.Context()), "dr", correction, nil)
		west.must(err)
		time.Sleep(2 * time.Minute)
		west.wantLinkStates(link.LinkActive)
	})
}
