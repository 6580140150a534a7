package servertest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/servertest"
	"github.com/clusterlink-go/clusterlink/store/trace"
)

// server stands for your own; a test checks it by servertest.Run(t, &server{}, nil). One
// behind HTTP has a [servertest.Client] for Do.
type server struct{ *clustertest.World }

func (s *server) Reset(context.Context) error {
	s.World = clustertest.New()
	_, east := s.AddCluster("east", nil)
	_, west := s.AddCluster("west", nil)
	return errors.Join(east, west)
}

func (s *server) Settle(ctx context.Context) error {
	_, err := s.World.Settle(ctx)
	return err
}

// Do answers the operations on topics itself, and leaves the API of links to the store.
func (s *server) Do(ctx context.Context, call store.Call) store.Reply {
	var err error
	switch call.Operation {
	case trace.OpCreateTopic:
		var topic struct {
			Name       string `json:"topic_name"`
			Partitions int    `json:"partitions_count"`
		}
		if err = json.Unmarshal(call.Body, &topic); err == nil {
			err = s.CreateTopic(call.Cluster, topic.Name, topic.Partitions)
		}
	case trace.OpDeleteTopic:
		err = s.DeleteTopic(ctx, call.Cluster, call.Topic)
	case trace.OpProduce:
		err = s.Produce(ctx, call.Cluster, call.Topic, 1)
	default:
		return s.Cluster(call.Cluster).Do(ctx, call)
	}
	if err != nil {
		return store.Reply{Status: 400, Err: err}
	}
	return store.Reply{Status: 200}
}

// neverPauses is a server with a fault: it accepts the pause of a link, and does nothing.
type neverPauses struct{ server }

func (s *neverPauses) Do(ctx context.Context, call store.Call) store.Reply {
	if call.Operation == link.OpAlterConfig && call.Config == "cluster.link.paused" {
		return store.Reply{Status: 204}
	}
	return s.server.Do(ctx, call)
}

// What [servertest.Run] found is kept as a test of its own.
func ExampleReplay() {
	const found = `
{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"PUT","path":"/clusters/east/links/L/configs/cluster.link.paused","body":{"value":"true"}}`
	err := servertest.Replay(context.Background(), &neverPauses{}, strings.NewReader(found), nil)
	if d := (*servertest.Difference)(nil); errors.As(err, &d) {
		fmt.Printf("%s\nbecause %s\n", d.What, d.Why)
	}
	// Output:
	// GET /clusters/east/links: link_state of link "L" is "ACTIVE", want "PAUSED"
	// because create changed it from ABSENT to ACTIVE, allowed by L1 (documented: OAS 7464; CLI command_link_create.go:107; L2); pause changed it from ACTIVE to PAUSED, allowed by L16 (observed: LAB4:337-343; LAB15; OAS 20771)
}
