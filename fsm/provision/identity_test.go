package provision_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/resttest"
)

// This file tests which half counts as the declared one if it shows no remote cluster id.

// createWithoutRemote creates the declared half with another address and no cluster id, as another client would.
func (g *rig) createWithoutRemote(cluster, address string) {
	g.t.Helper()
	request := g.half(cluster).Request.Clone()
	request.SourceClusterID = ""
	request.Lookup("bootstrap.servers").Value = link.NewSecret(address)
	g.w.Cut("east", "west")
	if _, err := g.w.Cluster(cluster).CreateLink(g.t.Context(), "dr", request, &store.CreateLinkOptions{SkipRemote: true}); err != nil {
		g.t.Fatalf("%v", err)
	}
}

func TestAHalfWithoutARemoteIDAndWithAnotherAddressIsLeftAlone(t *testing.T) {
	for name, c := range map[string]struct{ shape, cluster, address string }{
		"another host":  {linktest.DestinationInitiated, "west", "north.example.com:9092"},
		"another port":  {linktest.DestinationInitiated, "west", "east.example.com:9093"},
		"SOURCE":        {linktest.SourceInitiated, "east", "north.example.com:9092"},
		"BIDIRECTIONAL": {linktest.BidirectionalOutbound, "west", "north.example.com:9092"},
	} {
		t.Run(name, func(t *testing.T) {
			g := newStory(t, c.shape)
			g.createWithoutRemote(c.cluster, c.address)
			g.want(g.apply(), 0, "other-link!")

			result := g.remove()
			g.want(result, 0)
			if warnings := result.Warnings[c.cluster]; len(warnings) != 1 || warnings[0].Code != provision.CodeOtherLink {
				t.Errorf("got the warnings %v, want other-link", result.Warnings)
			}
			g.want(g.removeHalf(c.cluster), 0)
		})
	}
}

func TestAHalfWithoutARemoteIDIsKnownByADeclaredAddress(t *testing.T) {
	for _, address := range []string{"east.example.com:9092", "SASL_SSL://EAST.example.com:9092", "b.example.com:9092, east.example.com:9092"} {
		t.Run(address, func(t *testing.T) {
			g := newStory(t, linktest.DestinationInitiated)
			g.setQuirks(resttest.RespeltAddress)
			g.createWithoutRemote("west", address)
			g.want(g.remove(), 1)
		})
	}
}

func TestAHalfWithItsRemoteIDIsKnownDespiteAnotherAddress(t *testing.T) {
	g := newStory(t, linktest.DestinationInitiated)
	g.half("west").Topics = nil
	g.settle()

	g.w.SetLinkConfig("west", "dr", "bootstrap.servers", "typo.example.com:9092")
	g.restart()
	g.settle().wantConfig("west", "bootstrap.servers", "east.example.com:9092")

	g.w.SetLinkConfig("west", "dr", "bootstrap.servers", "typo.example.com:9092")
	g.want(g.remove(), 1)
}

func TestAServerThatShowsNoRemoteIDNeedsTheOldAddressBesideANewOne(t *testing.T) {
	g := newStory(t, linktest.DestinationInitiated)
	g.editAnswers(`"(source|remote)_cluster_id":"east"`, `"${1}_cluster_id":null`)
	g.settle()

	address := g.half("west").Request.Lookup("bootstrap.servers")
	address.Value = link.NewSecret("east.example.com:9093")
	g.want(g.apply(), 0, "other-link!")

	address.Value = link.NewSecret("east.example.com:9092,east.example.com:9093")
	g.settle()
	address.Value = link.NewSecret("east.example.com:9093")
	g.settle().wantConfig("west", "bootstrap.servers", "east.example.com:9093")
}
