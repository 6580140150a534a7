package main

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

var quiet = &store.Options{Logger: slog.New(slog.DiscardHandler)}

// declare returns a drawn link without tasks, which LinksOnly rejects, and with the default probes.
func declare(pair linktest.Halves) provision.Link {
	l := provision.Link{Name: pair.Name, Halves: []provision.Half{{Cluster: pair.ClusterA, Request: pair.A}}}
	if pair.B != nil {
		l.Halves = append(l.Halves, provision.Half{Cluster: pair.ClusterB, Request: pair.B})
	}
	for _, h := range l.Halves {
		h.Request.Configs = validate.ApplyChanges(h.Request.Configs, []link.ConfigChange{
			link.DeleteConfig("acl.sync.enable"), link.DeleteConfig("consumer.offset.sync.enable"),
			link.DeleteConfig("auto.create.mirror.topics.enable"), link.DeleteConfig("availability.check.ms"),
			link.DeleteConfig("availability.check.consecutive.failure.threshold"),
		})
	}
	return l
}

func TestEachHalfFollowsAnOutage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pair := linktest.Pair().Draw(t, "pair")
		dr := declare(pair)
		rapid.SyncTest(t, func(t *rapid.T) {
			var isDown atomic.Bool
			p := &plane{ping: func(_ context.Context, l store.Link) (string, error) {
				if isDown.Load() {
					return "", store.ErrPeerUnreachable
				}
				return l.RemoteClusterID, nil
			}}
			stop, err := p.start(quiet, pair.ClusterA, pair.ClusterB)
			if err != nil {
				t.Fatal(err)
			}
			defer stop()
			if err := provision.New(p.send).Apply(t.Context(), dr).Err(); err != nil {
				t.Fatal(err)
			}

			for _, want := range []link.LinkState{link.LinkUnavailable, link.LinkActive} {
				isDown.Store(want == link.LinkUnavailable)
				time.Sleep(7 * time.Minute) // virtual time
				for _, h := range dr.Halves {
					l, err := p.hosts[h.Cluster].Cluster().GetLink(t.Context(), dr.Name)
					if err != nil || l.Displayed() != want {
						t.Fatalf("the half on %s is %s (%v), want %s", h.Cluster, l.Displayed(), err, want)
					}
				}
			}
		})
	})
}

func FuzzApply(f *testing.F) {
	inbound := link.NewCreateRequest("connection.mode", "INBOUND").AppendJSON(nil)
	f.Add(link.NewCreateRequest("link.mode", "SOURCE", "bootstrap.servers", "west.example.com:9092").AppendJSON(nil), inbound)
	for _, body := range validatetest.BodySeeds() {
		f.Add(body, inbound)
	}

	f.Fuzz(func(t *testing.T, ofEast, ofWest []byte) {
		p := &plane{ping: pingExpected}
		stop, err := p.start(quiet, "east", "west")
		if err != nil {
			t.Fatal(err)
		}
		defer stop()

		result := provision.New(p.send).Apply(t.Context(), provision.Link{Name: "dr", Halves: []provision.Half{
			{Cluster: "east", Request: link.DecodeCreateRequest(ofEast)},
			{Cluster: "west", Request: link.DecodeCreateRequest(ofWest)},
		}})
		east, errOfEast := p.hosts["east"].Cluster().GetLink(t.Context(), "dr")
		west, errOfWest := p.hosts["west"].Cluster().GetLink(t.Context(), "dr")
		isWhole := errOfEast == nil && errOfWest == nil && east.ID == west.ID
		isAbsent := errors.Is(errOfEast, store.ErrLinkNotFound) && errors.Is(errOfWest, store.ErrLinkNotFound)

		switch err := result.Err(); {
		case err == nil && !isWhole:
			t.Fatalf("Apply has succeeded, but the halves have the ids %s and %s", east.ID, west.ID)
		case err != nil && result.Waits[0].Code == procedure.CodeInvalid && !isAbsent:
			t.Fatalf("an invalid pair has left a half: %v", err)
		}
	})
}
