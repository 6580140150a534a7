package replicator

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	apache "github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// unguarded are brokers that admit every writer. That will do where no producer writes.
type unguarded struct{}

func (unguarded) Know(context.Context, string, kv.Revision) error { return nil }

// Apache Kafka is the destination here, because what matters is how it expires offsets and stores ACLs. Of two sources,
// one stays and one dies. The groups and the topics have the names of their sources.
func TestDeepKafkaOffsetsExpire(t *testing.T) {
	apache.SkipUnlessDeep(t)
	brokers := apache.NewForTest(t, &apache.Options{Settings: []string{
		"offsets.retention.minutes=1", "offsets.retention.check.interval.ms=500",
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
	}})
	ctx, w := t.Context(), &world{T: t}
	h, err := New(Options{
		ClusterID: brokers.ID(), Name: "host", Backend: memstore.New(nil), Brokers: unguarded{}, Log: logger(t),
		Client: []kgo.Opt{kgo.SeedBrokers(brokers.Bootstrap())}, Peers: func(string) store.Peer { return nil },
	})
	must(t, err)
	t.Cleanup(h.Close)
	w.until(func() bool { // the first request creates the topic of offsets, which the broker must then load
		return h.own.FetchManyOffsets(ctx, "stays", "dies").Error() == nil
	}, func() string { return "the groups have no coordinator" })
	var running sync.WaitGroup
	running.Go(func() { h.Run(ctx) })
	t.Cleanup(running.Wait)

	sources := map[string]*kfake.Cluster{}
	for _, name := range []string{"stays", "dies"} {
		sources[name], err = kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID(name), kfake.SeedTopics(1, name))
		must(t, err)
		t.Cleanup(sources[name].Close)
		client, err := connect(kgo.SeedBrokers(sources[name].ListenAddrs()...))
		must(t, err)
		t.Cleanup(client.Close)
		must(t, client.cl.ProduceSync(ctx, &kgo.Record{Topic: name}, &kgo.Record{Topic: name}).FirstErr())
		offsets := kadm.Offsets{}
		offsets.AddOffset(name, 0, 2, -1)
		must(t, client.CommitAllOffsets(ctx, name, offsets))

		_, err = h.Store.CreateLink(ctx, name, link.NewCreateRequest(append(syncsGroup(name), "bootstrap.servers", sources[name].ListenAddrs()[0])...), nil)
		must(t, err)
		_, err = h.Store.CreateMirror(ctx, name, &link.CreateMirrorRequest{SourceTopicName: name}, nil)
		must(t, err)
		w.until(func() bool { return offsetOf(t, h.own, name, name) == 2 }, func() string { return "the offset is not copied" })
	}

	// The copy of "stays" is the older one, so it would expire first.
	sources["dies"].Close()
	for began := time.Now(); offsetOf(t, h.own, "dies", "dies") >= 0; time.Sleep(50 * time.Millisecond) {
		if offsetOf(t, h.own, "stays", "stays") != 2 {
			t.Fatal("an offset has expired while its source has it")
		}
		if time.Since(began) > 5*time.Minute {
			t.Fatal("Kafka does not expire offsets")
		}
	}

	_, err = h.Store.AlterMirror(ctx, "dies", "dies", link.Failover, nil)
	must(t, err)
	w.until(func() bool {
		m, err := h.Store.FindMirror(ctx, "dies")
		return err == nil && m.Status == link.MirrorStopped
	}, func() string { return "the failover does not end" })
	if got := offsetOf(t, h.own, "dies", "dies"); got != 2 {
		t.Errorf("after the failover, the group has the offset %d instead of 2", got)
	}

	t.Run("TWO_PHASE_COMMIT", func(t *testing.T) {
		newest := []validate.ACL{{ResourceType: "TRANSACTIONAL_ID", PatternType: "LITERAL", Name: "payments", Principal: "User:shop", Host: "*", Operation: "TWO_PHASE_COMMIT", Permission: "ALLOW"}}
		for _, c := range []struct{ create, remove []validate.ACL }{{create: newest}, {create: newest}, {remove: newest}, {remove: newest}} {
			must(t, h.AlterACLs(ctx, c.create, c.remove))
			w.until(func() bool {
				got, err := h.ACLs(ctx, nil)
				return err == nil && slices.Equal(got, c.create)
			}, func() string { return "the ACL is not read as it was written" })
		}
	})
}
