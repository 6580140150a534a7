package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"sync"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/provision"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// plane is a control plane that owns both clusters of its links.
type plane struct {
	hosts map[string]*host.Host
	// ping connects as an OUTBOUND half says, and returns the id of the cluster that answers.
	ping func(context.Context, store.Link) (clusterID string, err error)
}

func (p *plane) Dial(ctx context.Context, l store.Link) (_ store.Peer, err error) {
	id := l.RemoteClusterID // an INBOUND half has no address
	if l.ConnectionMode == link.ConnectionOutbound {
		if id, err = p.ping(ctx, l); err != nil {
			return nil, err
		}
	}
	if p.hosts[id] == nil {
		return nil, store.ErrPeerUnreachable
	}
	return p.hosts[id].Cluster(), nil
}

func (p *plane) send(ctx context.Context, id, method, path string, body []byte) (int, []byte, error) {
	if p.hosts[id] == nil {
		return 0, nil, store.ErrClusterNotFound
	}
	return p.hosts[id].Cluster().Send(ctx, id, method, path, body)
}

// start opens the clusters, and probes their links until stop is called.
func (p *plane) start(options *store.Options, ids ...string) (stop func(), err error) {
	p.hosts = map[string]*host.Host{}
	for _, id := range ids {
		if p.hosts[id], err = host.New(id, "plane", memstore.New(nil), host.LinksOnly(p), options); err != nil {
			return nil, err
		}
	}

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for _, h := range p.hosts {
		running.Go(func() {
			if err := h.Run(ctx, nil); err != nil {
				log.Fatal(err) // without its host, a link would stay ACTIVE in an outage
			}
		})
	}
	return func() {
		cancel()
		running.Wait()
	}, nil
}

// pingExpected stands for a Kafka client whose address is right.
func pingExpected(_ context.Context, l store.Link) (string, error) { return l.RemoteClusterID, nil }

var hooks = &store.Options{
	AdmitLink: func(_ context.Context, e store.WatchEvent) error {
		if e.Transition().Event == fsm.EventDeleteLink && e.Actor != "oncall" {
			return errors.New("only oncall may delete a link")
		}
		return nil
	},
	Changed: func(_ context.Context, e store.WatchEvent) {
		if t := e.Transition(); t.From != t.To {
			fmt.Println(cmp.Or(e.NewLink, e.OldLink).ClusterID, e.Link, t)
		}
	},
}

func Example_checkPair() {
	half := func(cluster string, configs ...string) *validate.Definition {
		options := validate.Options{Name: "dr", LocalCluster: cluster, Edition: edition, Literal: true}
		return &validate.Definition{Request: link.NewCreateRequest(configs...), Options: options}
	}
	west := half("west", "connection.mode", "INBOUND")
	east := half("east", "link.mode", "SOURCE",
		"bootstrap.servers", "west.example.com:9092", "local.security.protocol", "PLAINTEXT")

	shape, problems := validate.CheckPair(west, east) // in the order of the creation
	fmt.Println(shape, problems.Err())
	// Output: source-initiated <nil>
}

func Example_apply() {
	p := &plane{ping: pingExpected} // your Kafka client
	stop, err := p.start(hooks, "east", "west")
	if err != nil {
		log.Fatal(err)
	}
	defer stop()

	ctx, links := context.Background(), provision.New(p.send)
	dr := provision.Link{Name: "dr", Halves: []provision.Half{
		{Cluster: "east", Request: link.NewCreateRequest("link.mode", "SOURCE",
			"bootstrap.servers", "west.example.com:9092", "local.security.protocol", "PLAINTEXT")},
		{Cluster: "west", Request: link.NewCreateRequest("connection.mode", "INBOUND")},
	}}
	fmt.Println("apply:", links.Apply(ctx, dr).Err())
	fmt.Println("bob is rejected:", links.Remove(store.WithActor(ctx, "bob"), dr).Err() != nil)
	fmt.Println("oncall:", links.Remove(store.WithActor(ctx, "oncall"), dr).Err())
	// Output:
	// west dr {create ABSENT ACTIVE}
	// east dr {create ABSENT ACTIVE}
	// apply: <nil>
	// bob is rejected: true
	// west dr {delete ACTIVE ABSENT}
	// east dr {delete ACTIVE ABSENT}
	// oncall: <nil>
}
