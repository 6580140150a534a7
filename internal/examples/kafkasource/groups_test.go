package kafkasource_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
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

func TestGroupsOfAllCoordinatorsAreRead(t *testing.T) {
	t.Parallel()
	fake := newFake(t, kfake.NumBrokers(3), kfake.SeedTopics(2, "orders"))
	var want []string
	for i := range 10 {
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 1, int64(i), -1)
		must(t, connect(t, fake).Admin.CommitAllOffsets(t.Context(), fmt.Sprint("group-", i), offsets))
		want = append(want, fmt.Sprintf("group-%d orders/1=%[1]d", i))
	}

	for version, opts := range map[string][]kgo.Opt{"newest": nil, "2.8": {kgo.MaxVersions(kversion.V2_8_0())}} {
		expect := func(offsets []host.GroupOffset, err error) {
			t.Helper()
			var got []string
			for _, o := range offsets {
				got = append(got, fmt.Sprintf("%s %s/%d=%d", o.Group, o.Topic, o.Partition, o.Offset))
			}
			slices.Sort(got)
			if !slices.Equal(got, want) || err != nil {
				t.Errorf("%s: read %q, %v; want %q", version, got, err, want)
			}
		}
		c := connect(t, fake, opts...)
		expect(c.GroupOffsets(t.Context(), func(string) bool { return true }))
		expect(c.PartitionOffsets(t.Context(), func(string) []string { return []string{"orders", "missing"} }))
	}
}

func TestCoordinatorThatIsLoadingIsNamed(t *testing.T) {
	t.Parallel()
	fake := newFake(t)
	fake.ControlKey(kmsg.ListGroups.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		answer := request.ResponseKind().(*kmsg.ListGroupsResponse)
		answer.ErrorCode = kerr.CoordinatorLoadInProgress.Code
		return answer, nil, true
	})

	_, err := connect(t, fake).GroupOffsets(t.Context(), func(string) bool { return true })
	if err == nil || !strings.Contains(err.Error(), "broker 0 does not list its groups at "+fake.ListenAddrs()[0]+": COORDINATOR_LOAD_IN_PROGRESS") {
		t.Errorf("the error is %v", err)
	}
}
