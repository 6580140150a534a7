package replicator

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func syncsGroup(name string) []string {
	return []string{
		"consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "1000",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"` + name + `","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	}
}

// newCutOver lets west mirror the topic orders with 20 records, and copy the offset 10 of the group billing.
func newCutOver(t *testing.T, configs ...string) (w *world, east, west *cluster) {
	w = newWorldWithoutLink(t, nil)
	east, west = w.clusters["east"], w.clusters["west"]
	east.createTopic("orders", 1)
	w.check((&ledger{}).produce(east, "orders", 0, 20))
	east.commitOffset(10)

	_, err := west.store.CreateLink(t.Context(), "dr", link.NewCreateRequest(slices.Concat(east.configs(), syncsGroup("*"), configs)...), nil)
	w.check(err)
	west.mirror("orders")
	west.run(west.newHost("host"))
	w.same("orders")
	w.until(func() bool { return offsetOf(t, west.client, "billing", "orders") == 10 }, func() string { return "the offset is not copied" })
	return w, east, west
}

func (c *cluster) commitOffset(at int64) {
	c.w.Helper()
	offsets := kadm.Offsets{}
	offsets.AddOffset("orders", 0, at, -1)
	c.w.check(c.client.CommitAllOffsets(c.w.Context(), "billing", offsets))
}

// offsetOf returns the offset of a group for partition 0, or -1.
func offsetOf(t *testing.T, k *kafka, group, topic string) int64 {
	t.Helper()
	fetched, err := k.FetchOffsets(t.Context(), group)
	if err != nil && err != kerr.GroupIDNotFound {
		t.Fatal(err)
	}
	if o, ok := fetched.Lookup(topic, 0); ok {
		return o.At
	}
	return -1
}

func (c *cluster) stopsAt(offset int64) {
	c.w.Helper()
	c.status("orders", link.MirrorStopped)
	if got := offsetOf(c.w.T, c.client, "billing", "orders"); got != offset {
		c.w.Errorf("the group goes on at %d instead of %d", got, offset)
	}
}

// hasReason waits until the reason of the topic orders has a code and contains a text.
func (c *cluster) hasReason(code link.TaskErrorCode, text string) {
	c.w.Helper()
	var m store.Mirror
	c.w.until(func() bool {
		var err error
		m, err = c.store.FindMirror(c.w.Context(), "orders")
		return err == nil && m.Reason.ErrorCode == code && strings.Contains(m.Reason.ErrorMessage, text)
	}, func() string { return fmt.Sprintf("the topic is %s with the reason %v", m.Status, m.Reason) })
}

func (c *cluster) taskMessage(name link.TaskName) string {
	l, err := c.store.GetLink(c.w.Context(), "dr")
	c.w.check(err)
	return l.Tasks[slices.Index(link.TaskNames(), name)].Message
}

func TestConfigsBeforeRecords(t *testing.T) {
	w := newWorld(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	w.check(east.fake.CreateTopic("orders", 1, map[string]string{"retention.ms": "-1"}))
	w.check((&ledger{}).produce(east, "orders", 0, 3))
	denial := east.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed, Count: -1})
	west.mirror("orders")
	west.run(west.newHost("host"))

	west.hasTask(link.TaskTopicConfigsSync, link.TaskAuthorizationError)
	if west.fake.TopicInfo("orders") != nil {
		t.Fatal("the topic is created without its configs")
	}

	west.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.IncrementalAlterConfigs}, Err: kerr.PolicyViolation, Count: -1, When: func(r kmsg.Request) bool {
		return slices.ContainsFunc(r.(*kmsg.IncrementalAlterConfigsRequest).Resources[0].Configs, func(c kmsg.IncrementalAlterConfigsRequestResourceConfig) bool {
			return c.Value != nil // so only the creation can set it
		})
	}})
	denial.Remove()
	w.same("orders")
	west.hasConfig("orders", "retention.ms", "-1")
}

func TestLastSyncFindsAGroupThatIsNotListed(t *testing.T) {
	_, east, west := newCutOver(t)
	east.fake.ControlKey(kmsg.ListGroups.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		east.fake.KeepControl()
		return r.ResponseKind(), nil, true
	})
	east.commitOffset(20)
	west.verb("orders", link.Promote)
	west.stopsAt(20)
}

func TestPromotionWaitsForPendingOffsets(t *testing.T) {
	w, east, west := newCutOver(t)
	app, err := connect(append(east.options(), kgo.TransactionalID("app"), kgo.TransactionTimeout(10*time.Minute))...)
	w.check(err)
	defer app.Close()
	id, epoch, err := app.cl.ProducerID(t.Context())
	w.check(err)

	send := &kmsg.TxnOffsetCommitRequest{
		TransactionalID: "app", ProducerID: id, ProducerEpoch: epoch, Group: "billing", Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{
			Topic: "orders", TopicID: east.fake.TopicInfo("orders").TopicID, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: 20, LeaderEpoch: -1}},
		}},
	}
	sent, err := send.RequestWith(t.Context(), app.cl)
	w.check(err)
	w.check(kerr.ErrorForCode(sent.Topics[0].Partitions[0].ErrorCode))

	west.verb("orders", link.Promote)
	west.hasReason(link.TaskConsumerGroupInUse, "open transaction")
	ended, err := (&kmsg.EndTxnRequest{TransactionalID: "app", ProducerID: id, ProducerEpoch: epoch, Commit: true}).RequestWith(t.Context(), app.cl)
	w.check(err)
	w.check(kerr.ErrorForCode(ended.ErrorCode))
	west.stopsAt(20)
}

// The service would set the group back, unless it is excluded (K9).
func TestMovedGroupKeepsItsOffsetOnceExcluded(t *testing.T) {
	w, _, west := newCutOver(t)
	member, err := connect(append(west.options(), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	w.check(err)
	defer member.Close()
	for n := 0; n < 10; {
		fetched := member.cl.PollFetches(t.Context())
		w.check(fetched.Err())
		n += fetched.NumRecords()
	}
	w.check(member.cl.CommitUncommittedOffsets(t.Context()))

	west.verb("orders", link.Promote)
	west.hasReason(link.TaskConsumerGroupInUse, "exclude it in consumer.offset.group.filters")
	filters := syncsGroup("others")[5]
	_, err = west.store.AlterLinkConfigs(t.Context(), "dr", link.NewAlterConfigsRequest(link.SetConfig("consumer.offset.group.filters", filters)), nil)
	w.check(err)
	west.stopsAt(20)
}

func TestShareGroupIsNamed(t *testing.T) {
	w, east, west := newCutOver(t)
	start := kadm.Offsets{}
	start.AddOffset("orders", 0, 4, -1)
	admin, err := connect(east.options()...)
	w.check(err)
	defer admin.Close()
	answer, err := admin.AlterShareGroupOffsets(t.Context(), "workers", start)
	w.check(err)
	w.check(answer.Error())

	west.verb("orders", link.Promote)
	west.hasReason(link.TaskInvalidRequest, "share group 'workers'")
	west.hasTask(link.TaskConsumerOffsetSync, link.TaskInvalidRequest)
}

func TestRejectedACLBlocksNoRevocation(t *testing.T) {
	w, east, west := newCutOver(t, "acl.sync.enable", "true", "acl.sync.ms", "1000", "acl.filters",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`)
	mayRead := func(user string) []validate.ACL {
		return []validate.ACL{{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "salaries", Principal: user, Host: "*", Operation: "READ", Permission: "ALLOW"}}
	}
	has := func(want []validate.ACL) {
		t.Helper()
		w.until(func() bool {
			got, err := west.client.cluster.ACLs(t.Context())
			return err == nil && slices.Equal(got, want)
		}, func() string { return fmt.Sprint("the ACLs are not ", want) })
	}
	w.check(east.client.createACLs(t.Context(), mayRead("User:former")))
	has(mayRead("User:former"))

	west.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.CreateACLs}, Err: kerr.InvalidRequest, Count: -1})
	w.check(east.client.createACLs(t.Context(), mayRead("User:new")))
	west.hasTask(link.TaskACLSync, link.TaskInternalError)
	if message := west.taskMessage(link.TaskACLSync); !strings.Contains(message, "User:new") {
		t.Errorf("the message does not name the ACL: %s", message)
	}
	w.check(east.client.deleteACLs(t.Context(), mayRead("User:former")))
	has(nil)
}

func TestRestoreWaitsForConsumers(t *testing.T) {
	for protocol, opts := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		t.Run(protocol, func(t *testing.T) {
			w := newWorld(t, nil)
			east, west := w.clusters["east"], w.clusters["west"]
			east.run(east.newHost("host"))
			west.run(west.newHost("host"))
			east.createTopic("orders", 1)
			w.check((&ledger{}).produce(east, "orders", 0, 3))
			west.mirror("orders")
			w.same("orders")
			west.verb("orders", link.Failover)
			west.status("orders", link.MirrorStopped)
			w.check((&ledger{}).produce(east, "orders", 0, 2))

			member, err := connect(slices.Concat(east.options(), opts, []kgo.Opt{kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit()})...)
			w.check(err)
			defer member.Close()
			w.check(member.cl.CommitRecords(t.Context(), member.cl.PollFetches(t.Context()).Records()...))

			var deleted atomic.Bool
			east.fake.ControlKey(kmsg.DeleteTopics.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
				deleted.Store(true)
				return nil, nil, false
			})
			east.verb("orders", link.TruncateAndRestore)
			w.until(func() bool {
				m, err := east.store.FindMirror(t.Context(), "orders")
				return deleted.Load() || err == nil && m.State.Transition == link.TaskConsumerGroupInUse
			}, func() string { return "the restore shows no reason" })
			if deleted.Load() {
				t.Fatal("the topic was deleted under a running consumer")
			}
		})
	}
}
