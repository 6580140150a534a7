package controlplane_test

import (
	"bytes"
	"errors"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

func TestFollowsTheTables(t *testing.T) {
	var c *controlplane.Cluster
	var s fsmtest.Setup
	fsmtest.RunControlPlane(t, fsmtest.ControlPlane{
		Start: func(setup fsmtest.Setup) error {
			c, s = newCluster("west"), setup
			if s.Exists {
				c.CreateTopic(s.Topic)
			}
			return c.CreateLink(s.Link, s.Body)
		},
		Fire:     func(e fsm.MirrorEvent, seen fsm.Observation) error { return c.Fire(s.Link, s.Topic, e, seen) },
		FireLink: func(e fsm.LinkEvent) error { return c.FireLink(s.Link, e) },
		State: func() (_ fsm.MirrorState, _ fsm.HalfState, err error) {
			if c, err = restarted(c); err != nil {
				return fsm.MirrorState{}, fsm.HalfState{}, err
			}
			return c.State(s.Link, s.Topic), c.Table.Links[s.Link].State, nil
		},
	})
}

// An invariant of one's own, in any state and for any event.
func TestOnlyAStopMakesAMirrorTopicWritable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		state := fsmtest.MirrorStates().Draw(t, "state")
		o := fsmtest.MirrorEvents(state).Draw(t, "event")
		c := newCluster("west")
		c.Table.Links[dr] = controlplane.LinkRow{Body: twoWay, State: fsmtest.HalfStates().Draw(t, "link")}
		c.Table.Topics[orders] = controlplane.TopicRow{Link: dr, State: state}

		err := c.Fire(dr, orders, o.Event, o.Seen)
		isStop := o.Event.Name == fsm.EventDrained || o.Event.Name == fsm.EventLinkDeleted
		if fsm.Fetching(state.Status) && fsm.Writable(c.State(dr, orders).Status) && !isStop {
			t.Fatalf("%s makes the topic writable: %v", o.Event.Name, err)
		}
	})
}

var twoWay = link.NewCreateRequest("link.mode", "BIDIRECTIONAL").AppendJSON(nil)

func TestAcceptsOnlyValidRequests(t *testing.T) {
	validatetest.CheckAccepts(t, accepts, &validatetest.Options{Draws: testsize.Of(200, 3000)})
}

func accepts(c *validatetest.Case) (bool, error) {
	if !c.Literal || c.Act != nil || c.Other != nil || c.Alone || c.Edition != "" || c.SkipRemote {
		return false, errors.ErrUnsupported // not a request that this server can get
	}
	name := "dr"
	if c.LinkName != nil {
		name = *c.LinkName
	}
	return newCluster(c.LocalCluster).CreateLink(name, c.Document()) == nil, nil
}

func FuzzCreateLink(f *testing.F) {
	for _, body := range validatetest.BodySeeds() {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		c := newCluster("west")
		if err := c.CreateLink(dr, body); err != nil {
			if !errors.Is(err, validate.ErrInvalid) || len(c.Table.Links) > 0 {
				t.Fatalf("a rejection with %d stored links: %v", len(c.Table.Links), err)
			}
			return
		}

		c, err := restarted(c)
		if err != nil {
			t.Fatal(err)
		}
		sent, stored := link.DecodeCreateRequest(body), link.DecodeCreateRequest(c.Table.Links[dr].Body)
		if !bytes.Equal(stored.AppendJSON(nil), sent.AppendJSON(nil)) {
			t.Fatalf("the stored request has lost a secret or another value: %v", stored.Configs)
		}
	})
}

func TestNullConfigIsNoHiddenSecret(t *testing.T) {
	c := newCluster("west")
	const body = `{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"},{"name":"sasl.jaas.config","value":null}]}`
	if err := c.CreateLink(dr, []byte(body)); err != nil {
		t.Fatal(err)
	}

	change := link.DecodeAlterConfigsRequest([]byte(`{"data":[{"name":"security.protocol","value":"SASL_SSL"},{"name":"sasl.mechanism","value":"PLAIN"}]}`))
	if validate.Alter(c.Current(dr), change, &validate.Options{Literal: true}).Err() == nil {
		t.Error("SASL without a login is accepted, want it rejected")
	}
}
