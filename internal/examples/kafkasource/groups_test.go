package kafkasource_test

import (
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// commit commits an offset of the group billing for each topic.
func commit(t *testing.T, c *kafkasource.Cluster, topics ...string) {
	t.Helper()
	var offsets kadm.Offsets
	for _, topic := range topics {
		offsets.AddOffset(topic, 0, 7, -1)
	}
	must(t, c.Admin.CommitAllOffsets(t.Context(), "billing", offsets))
}

func wantCommitted(t *testing.T, c *kafkasource.Cluster, want ...string) {
	t.Helper()
	offsets, err := c.NamedOffsets(t.Context(), []string{"billing"})
	must(t, err)

	var topics []string
	for _, o := range offsets {
		topics = append(topics, o.Topic)
	}
	slices.Sort(topics)
	if !slices.Equal(topics, want) {
		t.Errorf("the group has offsets for %q, want %q", topics, want)
	}
}

// The client drops the older topics from its cache whenever another goroutine describes a topic.
func TestOffsetsAreReadWhileTheClientForgetsATopic(t *testing.T) {
	fake := newFake(t, kfake.SeedTopics(1, "orders", "payments"))
	commit(t, connect(t, fake), "orders", "payments")
	c := connect(t, fake)
	describe(t, c)

	fake.ControlKey(kmsg.Metadata.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if len(r.(*kmsg.MetadataRequest).Topics) > 0 {
			fake.DropControl()
			fake.SleepControl(func() { c.Client.PurgeTopicsFromClient("orders") })
		}
		return nil, nil, false
	})
	wantCommitted(t, c, "orders", "payments")
}

func TestOffsetsAreCommittedForATopicThatWasCreatedAgain(t *testing.T) {
	fake := newFake(t, kfake.SeedTopics(1, "orders"))
	c := connect(t, fake, kgo.MetadataMinAge(time.Minute))
	describe(t, c)

	_, err := connect(t, fake).Admin.DeleteTopic(t.Context(), "orders")
	must(t, err)
	must(t, fake.CreateTopic("orders", 1, nil))

	commit(t, c, "orders")
	wantCommitted(t, c, "orders")
}
