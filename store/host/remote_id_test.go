package host_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// A wrong entry in the DNS leads to another cluster for a while.
func TestALinkKeepsToTheFirstClusterThatAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		configs []string
		// learn lets the link find east, which is down for the first probe.
		learn func(west *broker)
	}{
		"in a probe":              {[]string{"acl.sync.ms", "3600000"}, func(*broker) { time.Sleep(2 * time.Minute) }},
		"at a new mirror topic":   {slices.Concat(rareProbes, []string{"acl.sync.ms", "3600000"}), func(west *broker) { west.createMirrors("a") }},
		"before an ACL is copied": {rareProbes, func(*broker) { time.Sleep(time.Minute) }},
	} {
		bubbleRun(t, name, func(t *testing.T) {
			east, west := newBrokers(t)
			east.acls = annMayRead("a")
			request := link.NewCreateRequest(slices.Concat([]string{"bootstrap.servers", "east:9092"}, syncACLsOfAnn, c.configs)...)
			_, err := west.cluster.CreateLink(asAdmin(t.Context()), "dr", request, &store.CreateLinkOptions{SkipRemote: true})
			west.must(err)
			west.peer.Store(new(store.Peer(&fake.Peer{Peer: east.cluster, IDErr: store.ErrPeerUnreachable})))
			west.run()
			time.Sleep(100 * time.Millisecond)
			west.peer.Store(nil)
			c.learn(west)

			if l, err := west.cluster.GetLink(asAdmin(t.Context()), "dr"); err != nil || l.RemoteClusterID != "east" {
				t.Fatalf("the link expects the cluster %q, want east; %v", l.RemoteClusterID, err)
			}
			west.alterLink("acl.sync.ms", "5000")
			time.Sleep(time.Minute)
			west.wantACLs("a")

			west.peer.Store(new(store.Peer(&fake.Peer{Peer: east.cluster, ID: new("staging")})))
			east.with(func() { east.acls = annMayRead("*") })
			time.Sleep(2 * time.Minute)
			west.wantACLs("a")
		})
	}
}

func TestAMirrorTopicOfALinkWithoutAnIDOutlastsAnotherCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		staging, _ := newCopying(t, nil)
		staging.produce("t", 0, "other")
		var isAstray atomic.Bool
		east, west := newCopying(t, func(_, west *copying) {
			west.onDial = func(_ context.Context, other store.Peer) (store.Peer, error) {
				if isAstray.Load() {
					return &fake.Peer{Peer: staging.links.Load(), ID: new("staging")}, nil
				}
				return other, nil
			}
			west.line.onDescribe = func(ctx context.Context, r host.DescribeRequest, next func() (host.DescribeAnswer, error)) (host.DescribeAnswer, error) {
				if !isAstray.Load() {
					return next()
				}
				answer, err := staging.source.Load().Source().Describe(ctx, r)
				answer.ClusterID = "staging"
				for name, topic := range answer.Topics {
					topic.ID = "another"
					answer.Topics[name] = topic
				}
				return answer, err
			}
		})
		east.produce("t", 0, "a")
		west.mirrorWithoutID("t")

		isAstray.Store(true)
		time.Sleep(3 * time.Minute)
		isAstray.Store(false)
		east.produce("t", 0, "b")
		time.Sleep(3 * time.Minute)
		west.awaitStatus("t", link.MirrorActive, 0)
		west.wantValues("t", "a", "b")
	})
}

// mirrorWithoutID mirrors a topic over a new one-way link that is not validated.
func (s *copying) mirrorWithoutID(topic string, configs ...string) {
	s.t.Helper()
	ctx, request := asAdmin(s.t.Context()), link.NewCreateRequest(append(configs, "bootstrap.servers", s.other.id+":9092")...)
	_, err := s.host.Cluster().CreateLink(ctx, "blind", request, &store.CreateLinkOptions{SkipRemote: true})
	s.must(err)
	s.createMirror("blind", &link.CreateMirrorRequest{SourceTopicName: topic})
	settle()
}
