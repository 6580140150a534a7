package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/testutil/kafka"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const plainLogin = "org.apache.kafka.common.security.plain.PlainLoginModule required "

// kafkaUser is a client of Apache Kafka with all rights.
type kafkaUser struct {
	*kafkasource.Cluster
	t       *testing.T
	brokers *kafka.Cluster
}

func newKafkaUser(t *testing.T, brokers *kafka.Cluster) *kafkaUser {
	c, err := kafkasource.Connect(kgo.SeedBrokers(strings.Split(brokers.Bootstrap(), ",")...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(t, err)
	t.Cleanup(c.Close)
	return &kafkaUser{c, t, brokers}
}

func (u *kafkaUser) client(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(strings.Split(u.brokers.Bootstrap(), ",")...), kgo.MetadataMinAge(50*time.Millisecond))...)
	must(u.t, err)
	u.t.Cleanup(client.Close)
	return client
}

// retry repeats what fails while brokers learn of a change.
func (u *kafkaUser) retry(do func(ctx context.Context) error) {
	u.t.Helper()
	var err error
	await(u.t, func() bool {
		if err = do(u.t.Context()); err != nil {
			time.Sleep(200 * time.Millisecond)
		}
		return err == nil
	}, func() string { return err.Error() })
}

// fill creates a topic with one partition and records that are a month old.
func (u *kafkaUser) fill(topic string, records int) {
	u.t.Helper()
	_, err := u.Admin.CreateTopic(u.t.Context(), 1, int16(len(u.brokers.Brokers())), nil, topic)
	must(u.t, err)
	u.retry(func(ctx context.Context) error {
		info, err := u.Topic(ctx, topic)
		if err == nil && !slices.Equal(info.EndOffsets, []int64{0}) {
			err = fmt.Errorf("%s is %+v", topic, info)
		}
		return err
	})

	var list []*kgo.Record
	for i := range records {
		list = append(list, &kgo.Record{Topic: topic, Value: fmt.Append(nil, i), Timestamp: time.Now().AddDate(0, -1, 0)})
	}
	must(u.t, u.Client.ProduceSync(u.t.Context(), list...).FirstErr())
}

func (u *kafkaUser) commit(group, topic string, offset int64) {
	u.t.Helper()
	offsets := kadm.Offsets{}
	offsets.AddOffset(topic, 0, offset, -1)
	u.retry(func(ctx context.Context) error { return u.Admin.CommitAllOffsets(ctx, group, offsets) })
}

func (u *kafkaUser) setACL(a validate.ACL) {
	u.t.Helper()
	creation, err := kafkasource.EncodeACL(a)
	must(u.t, err)
	answer, err := (&kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{creation}}).RequestWith(u.t.Context(), u.Client)
	must(u.t, err)
	must(u.t, kerr.ErrorForCode(answer.Results[0].ErrorCode))
	u.retry(func(ctx context.Context) error {
		all, err := u.ACLs(ctx)
		if err == nil && !slices.Contains(all, a) {
			err = fmt.Errorf("the ACLs lack %v", a)
		}
		return err
	})
}

// poll reads so many records.
func (u *kafkaUser) poll(member *kgo.Client, n int) (records []*kgo.Record) {
	u.t.Helper()
	ctx, cancel := context.WithTimeout(u.t.Context(), 2*time.Minute)
	defer cancel()
	for len(records) < n {
		fetched := member.PollRecords(ctx, n-len(records))
		must(u.t, fetched.Err())
		records = append(records, fetched.Records()...)
	}
	return records
}

// syncsGroups returns the configs that copy the offsets of one group, or of all for *.
func syncsGroups(name, period string) []string {
	return []string{
		"consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", period,
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"` + name + `","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
	}
}

// offsets returns the offsets of a topic with one partition, by group. The name of a share group ends in "/share".
func (d *destination) offsets(topic string) map[string]int64 {
	list, err := d.GroupOffsets(d.t.Context(), nil, func(string) bool { return true })
	must(d.t, err)
	offsets := map[string]int64{}
	for _, o := range list {
		if o.Topic == topic {
			offsets[strings.TrimSuffix(o.Group+"/"+string(o.Kind), "/")] = o.Offset
		}
	}
	return offsets
}

func (d *destination) wantOffsets(topic string, want map[string]int64) {
	d.t.Helper()
	if got := d.offsets(topic); !maps.Equal(got, want) {
		d.t.Errorf("%s has the offsets %v, want %v", topic, got, want)
	}
}

// awaitTask waits until a task has an error whose message contains a text.
func (d *destination) awaitTask(name link.TaskName, code link.TaskErrorCode, text string) {
	d.t.Helper()
	var l store.Link
	await(d.t, func() bool {
		var err error
		l, err = d.links.GetLink(d.t.Context(), linkName)
		task := l.Tasks[slices.Index(link.TaskNames(), name)]
		return err == nil && task.Error == code && strings.Contains(task.Message, text)
	}, func() string { return fmt.Sprintf("%s lacks %s with %q: %+v", name, code, text, l.Tasks) })
}

func (d *destination) promote(topic string) {
	d.t.Helper()
	d.request(link.Promote, topic)
	d.awaitStatus(topic, link.MirrorStopped)
}

// The broker keeps records for ever by its default, and has an authorizer.
func TestDeepKafkaCutOver(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	password := rand.Text()
	users := ""
	for _, user := range linkUsers() {
		users += fmt.Sprintf(`user_%s="%s" `, user, password)
	}
	brokers := kafka.NewForTest(t, &kafka.Options{Listeners: map[string]string{"LINK": "SASL_PLAINTEXT"}, Settings: []string{
		"log.retention.ms=-1", "sasl.enabled.mechanisms=PLAIN", "listener.name.link.plain.sasl.jaas.config=" + plainLogin + users + ";",
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
	}})

	for name, test := range map[string]func(*testing.T, *kafkaUser){
		"kinds of groups": testKindsOfGroups,
		"transaction":     testReadProcessWrite,
		"configs":         testDefaultsAndTimestamps,
		"rights":          func(t *testing.T, u *kafkaUser) { testRights(t, u, password) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newKafkaUser(t, brokers))
		})
	}
}

func testKindsOfGroups(t *testing.T, u *kafkaUser) {
	ctx := t.Context()
	u.fill("jobs", 100)
	d := newDestination(t, u.brokers.Bootstrap(), slog.LevelWarn, syncsGroups("*", "3600000")...)
	d.mirror("jobs")

	for group, c := range map[string]struct {
		records int
		opts    []kgo.Opt
	}{"classic": {10, nil}, "consumer": {20, []kgo.Opt{kgo.ServerSideBalancer()}}} {
		member := u.client(append(c.opts, kgo.ConsumerGroup(group), kgo.ConsumeTopics("jobs"), kgo.DisableAutoCommit())...)
		must(t, member.CommitRecords(ctx, u.poll(member, c.records)...))
	}
	u.commitAsStreams("streams", "jobs", 30)
	u.acknowledge("share", "jobs", 40)

	listed, err := u.Admin.ListGroups(ctx)
	must(t, err)
	for _, kind := range []string{"classic", "consumer", "streams", "share"} {
		if got := listed[kind].GroupType; got != kind {
			t.Errorf("the group %s has the type %q", kind, got)
		}
	}
	named, err := u.NamedOffsets(ctx, []string{"absent", "classic", "consumer", "share", "streams"})
	if err != nil || len(named) != 4 {
		t.Errorf("by name, Kafka returns %v, %v", named, err)
	}

	d.promote("jobs")
	d.wantOffsets("jobs", map[string]int64{"classic": 10, "consumer": 20, "streams": 30, "share/share": 40})
}

// commitAsStreams joins a group by the protocol of Kafka Streams, and commits an offset as its member.
func (u *kafkaUser) commitAsStreams(group, topic string, offset int64) {
	u.t.Helper()
	join := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	join.Group, join.MemberID, join.ProcessID, join.RebalanceTimeoutMillis = group, "member", new("process"), 60_000
	join.ActiveTasks, join.StandbyTasks, join.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
	join.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{
		Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{topic}}},
	}

	u.retry(func(ctx context.Context) error {
		coordinator := u.Admin.FindGroupCoordinators(ctx, group)[group]
		if coordinator.Err != nil {
			return coordinator.Err
		}
		broker := u.Client.Broker(int(coordinator.NodeID))
		joined, err := join.RequestWith(ctx, broker)
		if err != nil {
			return err
		}
		if err := kerr.ErrorForCode(joined.ErrorCode); err != nil {
			return fmt.Errorf("%w: %s", err, *cmp.Or(joined.ErrorMessage, new("")))
		}
		described, err := u.Describe(ctx, topic, nil)
		if err != nil {
			return err
		}

		commit := kmsg.NewPtrOffsetCommitRequest()
		commit.Group, commit.MemberID, commit.Generation = group, join.MemberID, joined.MemberEpoch
		commit.Topics = []kmsg.OffsetCommitRequestTopic{{
			Topic: topic, TopicID: described.UUID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}},
		}}
		answer, err := commit.RequestWith(ctx, broker)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode)
	})
}

// acknowledge lets a share consumer accept the first records of a topic, release the others and leave.
func (u *kafkaUser) acknowledge(group, topic string, records int64) {
	u.t.Helper()
	start := kadm.Offsets{}
	start.AddOffset(topic, 0, 0, -1)
	u.retry(func(ctx context.Context) error {
		answer, err := u.Admin.AlterShareGroupOffsets(ctx, group, start)
		return errors.Join(err, answer.Error())
	})

	member := u.client(kgo.ShareGroup(group), kgo.ConsumeTopics(topic))
	for _, r := range u.poll(member, int(records)) {
		r.Ack(kgo.AckAccept)
	}
	must(u.t, member.FlushAcks(u.t.Context()))
	member.Close()
	u.retry(func(ctx context.Context) error {
		list, err := u.NamedOffsets(ctx, []string{group})
		if err == nil && (len(list) != 1 || list[0].Offset != records) {
			err = fmt.Errorf("the share group has %v", list)
		}
		return err
	})
}

// A program reads 10 records in each transaction, and writes a result for each. The promotion meets one of them open.
func testReadProcessWrite(t *testing.T, u *kafkaUser) {
	for _, before := range []int64{1, 0} {
		input, output, group := fmt.Sprint("input", before), fmt.Sprint("output", before), fmt.Sprint("app", before)
		u.fill(input, 100)
		u.fill(output, 0)
		d := newDestination(t, u.brokers.Bootstrap(), slog.LevelError, syncsGroups(group, "1000")...)
		d.mirror(input)
		d.mirror(output)

		app := u.client(kgo.TransactionalID(group), kgo.TransactionTimeout(10*time.Minute), kgo.ConsumeTopics(input))
		for range before {
			u.process(app, group, output)
			must(t, app.EndTransaction(t.Context(), kgo.TryCommit))
		}
		u.process(app, group, output)

		d.request(link.Promote, input)
		d.request(link.Promote, output)
		d.awaitReason(input, "'"+group+"' has offsets in an open transaction")
		must(t, app.EndTransaction(t.Context(), kgo.TryCommit))

		d.awaitStatus(input, link.MirrorStopped)
		d.awaitStatus(output, link.MirrorStopped)
		results, err := d.records(output, 0, kafkasource.Committed)
		if err != nil || int64(len(results)) != 10*(before+1) {
			t.Errorf("%s has %d results, %v", output, len(results), err)
		}
		d.wantOffsets(input, map[string]int64{group: 10 * (before + 1)})
	}
}

// process does a transaction up to its commit.
func (u *kafkaUser) process(app *kgo.Client, group, output string) {
	u.t.Helper()
	records := u.poll(app, 10)
	must(u.t, app.BeginTransaction())
	for _, r := range records {
		must(u.t, app.ProduceSync(u.t.Context(), &kgo.Record{Topic: output, Value: r.Value}).FirstErr())
	}

	u.retry(func(ctx context.Context) error {
		id, epoch, err := app.ProducerID(ctx)
		input, describeErr := u.Describe(ctx, records[0].Topic, nil)
		if err := errors.Join(err, describeErr); err != nil {
			return err
		}
		send := kmsg.NewPtrTxnOffsetCommitRequest()
		send.TransactionalID, send.ProducerID, send.ProducerEpoch, send.Group = group, id, epoch, group
		send.Topics = []kmsg.TxnOffsetCommitRequestTopic{{
			Topic: input.Name, TopicID: input.UUID, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: records[9].Offset + 1, LeaderEpoch: -1}},
		}}
		answer, err := send.RequestWith(ctx, app)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(answer.Topics[0].Partitions[0].ErrorCode)
	})
}

func testDefaultsAndTimestamps(t *testing.T, u *kafkaUser) {
	u.fill("old", 100)
	_, err := u.Admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "message.timestamp.type", Value: new("LogAppendTime")}}, "old")
	must(t, err)
	u.retry(func(ctx context.Context) error {
		all, err := u.TopicConfigs(ctx, []string{"absent", "old"})
		if c := all["old"]; err == nil && (len(c.Set) != 1 || c.Defaults["retention.ms"] != "-1" || c.Defaults["message.timestamp.type"] != "CreateTime") {
			err = fmt.Errorf("the configs are %v", all)
		}
		return err
	})
	must(t, u.Client.ProduceSync(t.Context(), &kgo.Record{Topic: "old"}).FirstErr())

	d := newDestination(t, u.brokers.Bootstrap(), slog.LevelWarn)
	d.mirror("old")
	d.awaitOffsets("old", "[0] [101]")
	if got := d.configs("old")["retention.ms"]; got != "-1" {
		t.Errorf("the records have met retention.ms=%s", got)
	}
	d.promote("old")
	if got, want := d.configs("old"), map[string]string{"retention.ms": "-1", "message.timestamp.type": "LogAppendTime"}; !maps.Equal(got, want) {
		t.Errorf("the configs are %v, want %v", got, want)
	}

	copies, err := d.records("old", 0, kafkasource.Committed)
	must(t, err)
	if !slices.EqualFunc(copies, u.poll(u.client(kgo.ConsumeTopics("old")), 101), sameRecord) {
		t.Error("the records or their timestamps differ")
	}
}

func (d *destination) configs(topic string) map[string]string {
	all, err := d.topicConfigs(d.t.Context(), nil, []string{topic})
	must(d.t, err)
	return all[topic].Set
}

func userWithout(r doctor.Right) string { return "no_" + r.Operation + "_on_" + r.ResourceType }

// linkUsers returns a user with the listed rights, one for each right that lacks it, and one who may only see topics.
func linkUsers() []string {
	users := []string{"all", "only_topics"}
	for _, r := range doctor.Rights() {
		users = append(users, userWithout(r))
	}
	return users
}

func testRights(t *testing.T, u *kafkaUser, password string) {
	u.fill("orders", 5)
	u.commit("billing", "orders", 2)
	for _, user := range linkUsers() {
		for _, r := range doctor.Rights() {
			if user != userWithout(r) && (user != "only_topics" || r.ResourceType == "TOPIC") {
				name := map[string]string{"TOPIC": "orders", "GROUP": "billing", "CLUSTER": "kafka-cluster"}[r.ResourceType]
				u.setACL(validate.ACL{ResourceType: r.ResourceType, PatternType: "LITERAL", Name: name, Principal: "User:" + user, Host: "*", Operation: r.Operation, Permission: "ALLOW"})
			}
		}
	}
	newest := validate.ACL{ResourceType: "TRANSACTIONAL_ID", PatternType: "LITERAL", Name: "payments", Principal: "User:shop", Host: "*", Operation: "TWO_PHASE_COMMIT", Permission: "ALLOW"}
	u.setACL(newest)

	as := func(t *testing.T, user, groups string) *destination {
		return newDestination(t, u.brokers.Addresses("LINK")[0], slog.LevelError, append(syncsGroups(groups, "1000"),
			"security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config", plainLogin+`username="`+user+`" password="`+password+`";`,
			"acl.sync.enable", "true", "acl.sync.ms", "1000", "topic.config.sync.ms", "1000", "acl.filters",
			`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"two_phase_commit","permissionType":"any"}}]}`)...)
	}
	waitsForTheGroup := func(d *destination) {
		d.mirror("orders")
		d.request(link.Promote, "orders")
		d.awaitTask(link.TaskConsumerOffsetSync, link.TaskAuthorizationError, "group '")
		d.await("orders", func(m store.Mirror) bool { return m.State.Transition == link.TaskAuthorizationError })
	}

	tests := map[string]func(*testing.T, string){
		"all": func(t *testing.T, user string) {
			d := as(t, user, "billing")
			d.mirror("orders")
			await(t, func() bool { // no ACL arrives after the promotion
				_, has := d.acls.Load(newest)
				return has
			}, func() string { return "the ACL is not copied" })
			d.promote("orders")
			d.awaitOffsets("orders", "[0] [5]")
			d.wantOffsets("orders", map[string]int64{"billing": 2})
			for _, task := range []link.TaskName{link.TaskConsumerOffsetSync, link.TaskTopicConfigsSync, link.TaskACLSync} {
				d.awaitTask(task, "", "")
			}
		},
		"no_READ_on_TOPIC": func(t *testing.T, user string) {
			d := as(t, user, "billing")
			_, err := d.links.CreateMirror(t.Context(), linkName, &link.CreateMirrorRequest{SourceTopicName: "orders"}, nil)
			if err == nil {
				t.Error("the mirror topic is accepted")
			}
			names, topicsErr := d.source.TopicNames(t.Context())
			offsets, offsetsErr := d.source.NamedOffsets(t.Context(), []string{"billing"})
			if len(names) > 0 || len(offsets) > 0 || topicsErr != nil || offsetsErr != nil {
				t.Errorf("Kafka does not hide the topic and its offsets: %v, %v, %v, %v", names, topicsErr, offsets, offsetsErr)
			}
		},
		"no_DESCRIBE_CONFIGS_on_TOPIC": func(t *testing.T, user string) {
			d := as(t, user, "billing")
			d.mirror("orders")
			d.awaitTask(link.TaskTopicConfigsSync, link.TaskAuthorizationError, "topic 'orders'")
			d.awaitReason("orders", string(link.TaskAuthorizationError))
			if log := d.log("orders"); log.Exists {
				t.Errorf("the topic exists without its configs: %+v", log)
			}
		},
		"no_DESCRIBE_on_GROUP": func(t *testing.T, user string) { waitsForTheGroup(as(t, user, "*")) },
		"no_DESCRIBE_on_CLUSTER": func(t *testing.T, user string) {
			d := as(t, user, "*")
			d.mirror("orders")
			d.awaitTask(link.TaskACLSync, link.TaskAuthorizationError, "ACLs")
			d.promote("orders")
			d.wantOffsets("orders", map[string]int64{"billing": 2})
		},
		"only_topics": func(t *testing.T, user string) {
			d := as(t, user, "billing")
			if list, err := d.source.GroupOffsets(t.Context(), func(string) bool { return true }); len(list) > 0 || err != nil {
				t.Errorf("Kafka does not hide the groups: %v, %v", list, err)
			}
			waitsForTheGroup(d)
		},
	}
	var running sync.WaitGroup
	for _, user := range linkUsers() {
		running.Go(func() { t.Run(user, func(t *testing.T) { tests[user](t, user) }) })
	}
	running.Wait()
}

// Each topic is promoted while a broker stops or returns, and its groups have just committed for the last time.
func TestDeepKafkaMovingCoordinators(t *testing.T) {
	kafka.SkipUnlessDeep(t)
	brokers := kafka.NewForTest(t, &kafka.Options{Brokers: 3, Settings: []string{"log.retention.ms=-1", "offsets.topic.num.partitions=12"}})
	u := newKafkaUser(t, brokers)
	d := newDestination(t, brokers.Bootstrap(), slog.LevelError, syncsGroups("*", "3600000")...)

	var topics []string
	for i := range 12 {
		topics = append(topics, fmt.Sprint("t", i))
		u.fill(topics[i], 10)
	}
	want := map[string]int64{}
	commitAll := func(offset int64) {
		offsets := kadm.Offsets{}
		for _, topic := range topics {
			offsets.AddOffset(topic, 0, offset, -1)
		}
		for g := range 20 {
			group := fmt.Sprint("g", g)
			u.retry(func(ctx context.Context) error { return u.Admin.CommitAllOffsets(ctx, group, offsets) })
			want[group] = offset
		}
	}
	commitAll(1)
	for _, topic := range topics {
		d.mirror(topic)
	}
	for _, topic := range topics {
		d.awaitOffsets(topic, "[0] [10]")
	}

	// A change of the link begins a round at once, and no other follows.
	_, err := d.links.AlterLinkConfigs(t.Context(), linkName, link.NewAlterConfigsRequest(link.SetConfig("consumer.offset.sync.ms", "3600001")), nil)
	must(t, err)
	for _, topic := range topics {
		d.await(topic, func(store.Mirror) bool { return maps.Equal(d.offsets(topic), want) })
	}
	commitAll(7)

	coordinators := func() (ids []int32) {
		for _, c := range u.Admin.FindGroupCoordinators(t.Context(), slices.Collect(maps.Keys(want))...).Sorted() {
			ids = append(ids, c.NodeID)
		}
		return ids
	}
	promoteDuring := func(topics []string, move func() error) {
		before := coordinators()
		moved := make(chan error)
		go func() { moved <- move() }()
		for _, topic := range topics {
			d.request(link.Promote, topic)
			time.Sleep(200 * time.Millisecond)
		}
		must(t, <-moved)
		await(t, func() bool { return !slices.Equal(coordinators(), before) }, func() string { return "no coordinator has moved" })
		for _, topic := range topics {
			d.awaitStatus(topic, link.MirrorStopped)
			d.wantOffsets(topic, want)
		}
	}

	promoteDuring(topics[:6], brokers.Brokers()[0].Stop)
	must(t, brokers.Start(t.Context()))
	promoteDuring(topics[6:], func() error {
		u.retry(func(ctx context.Context) error {
			results, err := u.Admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
			for _, result := range results["__consumer_offsets"] {
				err = errors.Join(err, result.Err)
			}
			return err
		})
		return nil
	})
}
