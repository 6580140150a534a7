package kafkasource_test

import (
	"testing"
	"testing/synctest"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFake(t *testing.T, opts ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	fake, err := kfake.NewCluster(append([]kfake.Opt{kfake.NumBrokers(1), kfake.ClusterID("east")}, opts...)...)
	must(t, err)
	t.Cleanup(fake.Close)
	return fake
}

// inVirtualTime runs a test that waits for a timeout, with a fake cluster and a client of it. In real time, a busy
// machine would let other timeouts end too.
func inVirtualTime(t *testing.T, opts []kfake.Opt, test func(*testing.T, *kfake.Cluster, *kafkasource.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		fake := newFake(t, append(opts, kfake.ListenFn(network.Listen))...)
		test(t, fake, connect(t, fake, kgo.Dialer(network.DialContext)))
	})
}

// newLink returns a link with alternating names and values of configs.
func newLink(configs ...string) store.Link {
	return store.Link{Configs: link.NewCreateRequest(configs...).Configs}
}

func newPool(t *testing.T) *kafkasource.Pool {
	pool := &kafkasource.Pool{}
	t.Cleanup(pool.Close)
	return pool
}

func connect(t *testing.T, fake *kfake.Cluster, opts ...kgo.Opt) *kafkasource.Cluster {
	t.Helper()
	c, err := kafkasource.Connect(append(opts, kgo.SeedBrokers(fake.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

// produce appends a batch for each value to a partition of the topic orders. The value is also the key.
func produce(t *testing.T, c *kafkasource.Cluster, partition int32, values ...string) {
	t.Helper()
	for _, value := range values {
		must(t, c.Client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Partition: partition, Key: []byte(value), Value: []byte(value)}).FirstErr())
	}
}

func describe(t *testing.T, c *kafkasource.Cluster, epochs ...int32) *kafkasource.Topic {
	t.Helper()
	topic, err := c.Describe(t.Context(), "orders", epochs)
	must(t, err)
	return &topic
}

func jaas(module, user, password string) string {
	return "org.apache.kafka.common.security." + module + ` required username="` + user + `" password="` + password + `";`
}
