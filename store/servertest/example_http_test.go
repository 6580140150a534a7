package servertest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/resttest"
	"github.com/clusterlink-go/clusterlink/store/servertest"
)

// unfinishedServer is a [servertest.System] for a server over HTTP that answers 501 to what it lacks.
type unfinishedServer struct {
	servertest.Client
	server *httptest.Server
	world  *clustertest.World
}

// Do turns a 501 into a skip, but only for the operations that are known to be unfinished.
func (s *unfinishedServer) Do(ctx context.Context, call store.Call) store.Reply {
	maySkip := []link.Operation{link.OpCreateLink, link.OpAlterConfigs, link.Operation(link.Promote)}
	reply := s.Client.Do(ctx, call)
	if reply.Status == http.StatusNotImplemented && slices.Contains(maySkip, call.Operation) {
		reply.Err = errors.ErrUnsupported
	}
	return reply
}

// Reset starts a new server with two empty clusters.
func (s *unfinishedServer) Reset(context.Context) error {
	s.Close()
	s.world = clustertest.New()
	s.server = httptest.NewServer(unfinishedHandler(s.world))
	s.Client = servertest.Client{Base: s.server.URL + "/kafka/v3", HTTP: s.server.Client()}

	_, east := s.world.AddCluster("east", nil)
	_, west := s.world.AddCluster("west", nil)
	return errors.Join(east, west)
}

// Settle waits until the server has no work left.
func (s *unfinishedServer) Settle(ctx context.Context) error {
	_, err := s.world.Settle(ctx)
	return err
}

// Close stops the server.
func (s *unfinishedServer) Close() {
	if s.server != nil {
		s.server.Close()
	}
}

// unfinishedHandler stands for your own. It has no bidirectional links, no batches of configs and no promotion.
func unfinishedHandler(world *clustertest.World) http.Handler {
	do := func(ctx context.Context, call store.Call) store.Reply {
		isBidirectional := call.Operation == link.OpCreateLink && bytes.Contains(call.Body, []byte(link.ModeBidirectional))
		if isBidirectional || call.Operation == link.OpAlterConfigs || call.Operation == link.Operation(link.Promote) {
			return store.Reply{Status: http.StatusNotImplemented}
		}
		return resttest.Do(world, ctx, call)
	}
	return resttest.Handler(world, &resttest.Options{Do: do})
}

// A test checks this server by servertest.Run(t, system, nil). An example has no t, so it replays a few calls.
func ExampleClient_unfinished() {
	system := &unfinishedServer{}
	defer system.Close()

	// The promotion is skipped on both sides, so the failover finds an active mirror topic on both.
	const calls = `
{"method":"POST","path":"/clusters/west/topics","body":{"topic_name":"T","partitions_count":1}}
{"method":"POST","path":"/clusters/east/links?link_name=L","body":{"source_cluster_id":"west","configs":[{"name":"bootstrap.servers","value":"west.example.com:9092"}]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors","body":{"source_topic_name":"T"}}
{"method":"POST","path":"/clusters/east/links/L/mirrors:promote","body":{"mirror_topic_names":["T"]}}
{"method":"POST","path":"/clusters/east/links/L/mirrors:failover","body":{"mirror_topic_names":["T"]}}`
	fmt.Println(servertest.Replay(context.Background(), system, strings.NewReader(calls), nil))

	// Skips alone are no pass.
	const onlySkips = `
{"method":"POST","path":"/clusters/east/links/L/mirrors:promote","body":{"mirror_topic_names":["T"]}}`
	fmt.Println(servertest.Replay(context.Background(), system, strings.NewReader(onlySkips), nil))
	// Output:
	// <nil>
	// servertest: skips left too little to compare: the system has answered no call of the trace that is about links or mirror topics
	// promote: 1 of 1 calls skipped, 0 succeeded
}
