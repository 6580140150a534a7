package main

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// In this file, a broker stays in its cluster, but does not answer the link. It leads no mirrored partition.

func TestOffsetsAreCopiedBesideASilentBroker(t *testing.T) {
	for _, brokers := range []int{2, 3, 6} {
		t.Run(fmt.Sprint(brokers, " brokers"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSilentSource(t, brokers)
				groups := s.groupsOn(s.answering...)
				s.commit(1, groups...)
				s.awaitOffset(1, groups...)

				s.isSilent.Store(true)
				for offset := range int64(3) {
					time.Sleep(time.Minute)
					groups = append(groups, s.groupsOn(0)...) // the client does not know its coordinator
					s.commit(5+offset, groups...)
					s.awaitOffset(5+offset, groups...)
				}

				s.request(link.Failover, "orders")
				s.awaitStatus("orders", link.MirrorStopped)
				s.awaitOffset(7, groups...)
			})
		})
	}
}

func TestPromotionWaitsForTheGroupsOfASilentBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSilentSource(t, 3)
		s.awaitOffsets("orders", "[0] [10]")
		s.isSilent.Store(true)
		unseen := s.groupsOn(2)
		s.commit(7, unseen...)

		s.request(link.Promote, "orders")
		time.Sleep(5 * time.Minute)
		if m := s.state("orders"); m.Status != link.MirrorPendingStopped || !strings.Contains(s.shown("orders"), "broker 2 does not list its groups at "+s.address) {
			t.Fatalf("the promotion must wait, and name the broker: %s", s.shown("orders"))
		}

		s.isSilent.Store(false)
		s.awaitStatus("orders", link.MirrorStopped)
		s.awaitOffset(7, unseen...)
	})
}

// silentSource is a fake cluster with the topic orders on broker 0, and a server that mirrors it with the offsets of all
// groups.
type silentSource struct {
	*destination
	fake    *kfake.Cluster
	network kfake.VirtualNetwork
	admin   *kadm.Client
	groups  int

	// The last broker has this address. While isSilent is set, it accepts the link's connections, but gets no request.
	address   string
	isSilent  atomic.Bool
	answering []int32
}

func newSilentSource(t *testing.T, brokers int) *silentSource {
	t.Cleanup(func() { time.Sleep(2 * time.Minute) }) // for the requests under way
	s := &silentSource{destination: &destination{server: &server{}, t: t}}
	var err error
	s.fake, err = kfake.NewCluster(kfake.Ports([]int{9092, 9093, 9094, 9095, 9096, 9097}[:brokers]...), kfake.ClusterID("east"),
		kfake.ListenFn(s.network.Listen), kfake.SeedTopics(1, "orders"))
	must(t, err)
	t.Cleanup(s.fake.Close)
	must(t, s.fake.MoveTopicPartition("orders", 0, 0))
	seed := kgo.SeedBrokers(s.fake.ListenAddrs()[0])
	s.address = s.fake.ListenAddrs()[brokers-1]
	for broker := range int32(brokers - 1) {
		s.answering = append(s.answering, broker)
	}

	client, err := kgo.NewClient(seed, kgo.Dialer(s.network.DialContext))
	must(t, err)
	t.Cleanup(client.Close)
	s.admin = kadm.NewClient(client)
	for range 10 {
		must(t, client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
	}

	s.source, err = kafkasource.Connect(seed, kgo.Dialer(s.dial), kgo.RequestTimeoutOverhead(30*time.Second)) // as ClientOptions has it
	must(t, err)
	t.Cleanup(s.source.Close)
	s.Copier = host.NewCopier(&s.storage, func(context.Context, *store.Link) (host.Source, error) {
		return s.source.Source(kafkasource.Everything), nil
	})
	s.host, err = host.New("west", "one", memstore.New(nil), virtualServer{s.server, s.source}, &store.Options{Logger: slog.New(slog.DiscardHandler)})
	must(t, err)
	s.links = s.host.Cluster()
	s.Bind(s.links)

	request := link.NewCreateRequest("bootstrap.servers", "east:9092", "consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "5000",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	request.SourceClusterID = "east"
	_, err = s.links.CreateLink(t.Context(), linkName, request, nil)
	must(t, err)
	s.mirror("orders")
	s.startHost()
	t.Cleanup(s.stopHost)
	return s
}

// groupsOn returns a new name of a group for each coordinator.
func (s *silentSource) groupsOn(coordinators ...int32) (names []string) {
	for len(names) < len(coordinators) {
		s.groups++
		if name := fmt.Sprint("group-", s.groups); s.fake.CoordinatorFor(name) == coordinators[len(names)] {
			names = append(names, name)
		}
	}
	return names
}

func (s *silentSource) commit(offset int64, groups ...string) {
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, offset, -1)
	for _, group := range groups {
		must(s.t, s.admin.CommitAllOffsets(s.t.Context(), group, offsets))
	}
}

func (s *silentSource) awaitOffset(offset int64, groups ...string) {
	s.t.Helper()
	began := time.Now()
	s.within(2*time.Minute, "orders", func() bool {
		hasAll := true
		s.storage.with("orders", func(t *topic) {
			for _, group := range groups {
				hasAll = hasAll && t.offsets[position{group, 0}].Offset == offset
			}
		})
		return hasAll && s.end("orders", 0) > 0
	})
	s.t.Logf("the offset %d is copied after %v", offset, time.Since(began))
}

func (s *silentSource) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := s.network.DialContext(ctx, network, address)
	if err == nil && address == s.address {
		c = silentConn{c, &s.isSilent}
	}
	return c, err
}

type silentConn struct {
	net.Conn
	isSilent *atomic.Bool
}

func (c silentConn) Write(data []byte) (int, error) {
	if c.isSilent.Load() {
		return len(data), nil
	}
	return c.Conn.Write(data)
}

// virtualServer uses one client in place of the pool, which can't dial a virtual network. It is also the [store.Peer].
type virtualServer struct {
	*server
	source *kafkasource.Cluster
}

func (s virtualServer) Tasks() *host.Tasks {
	return &host.Tasks{Offsets: s, Own: []link.TaskName{link.TaskTopicConfigsSync}}
}

func (s virtualServer) GroupOffsets(ctx context.Context, remote *store.Link, selects func(string) bool) ([]host.GroupOffset, error) {
	if remote != nil {
		return s.source.GroupOffsets(ctx, selects)
	}
	return s.server.GroupOffsets(ctx, nil, selects)
}

func (s virtualServer) Dial(context.Context, store.Link) (store.Peer, error) { return s, nil }
func (s virtualServer) ClusterID(ctx context.Context) (string, error)        { return s.source.ID(ctx) }

func (virtualServer) Half(context.Context, string) (store.Half, error) {
	return store.Half{}, store.ErrLinkNotFound
}

func (virtualServer) Inbound(context.Context, store.PeerRequest) (store.PeerReply, error) {
	return store.PeerReply{}, store.ErrLinkNotFound
}

func (s virtualServer) PeerTopic(ctx context.Context, _ link.ID, name string) (store.PeerTopic, error) {
	t, err := s.source.Describe(ctx, name, nil)
	return store.PeerTopic{
		ID: t.ID, Exists: t.Exists, Readable: true, Status: fsm.Regular, Partitions: t.Partitions, StartOffsets: t.StartOffsets, EndOffsets: t.EndOffsets,
	}, err
}
