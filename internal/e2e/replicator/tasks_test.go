package replicator

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// onlyLastSync copies the offsets of all groups, but with rounds so rare that only the last sync can do it in time.
var onlyLastSync = []string{
	"consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "3600000",
	"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`,
}

// consume lets a member of a group read and commit n records, and leave.
func (c *cluster) consume(group, topic string, n int) (values []string) {
	c.w.Helper()
	member, err := connect(append(c.options(), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())...)
	c.w.check(err)
	defer member.Close()

	for len(values) < n {
		fetched := member.cl.PollRecords(c.w.Context(), n-len(values))
		c.w.check(fetched.Err())
		c.w.check(member.cl.CommitRecords(c.w.Context(), fetched.Records()...))
		for _, r := range fetched.Records() {
			values = append(values, string(r.Value))
		}
	}
	return values
}

// wantRest checks that a group which has read some records elsewhere gets exactly the others, and new ones.
func (c *cluster) wantRest(group, topic string, first []string) {
	c.w.Helper()
	c.w.check((&ledger{}).produce(c, topic, 0, len(first))) // so that a group which skips records does not wait

	all := slices.Concat(c.read(topic)...)
	var offsets map[string]kadm.Offsets
	var err error
	c.w.until(func() bool {
		offsets, err = c.client.committed(c.w.Context(), topic, nil)
		return err == nil
	}, func() string { return err.Error() })

	done := 0
	offsets[group].Each(func(o kadm.Offset) { done += int(o.At) })
	if done != len(first) {
		c.w.Fatalf("%s has read %d records of %s, but its offsets in %s are %v", group, len(first), topic, c.id, offsets[group])
	}

	got := slices.Concat(first, c.consume(group, topic, len(all)-len(first)))
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(all))) {
		c.w.Errorf("%s has read %q of %q", group, got, all)
	}
}

func TestGroupGoesOnAtTheOtherCluster(t *testing.T) {
	w := newWorld(t, nil, onlyLastSync...)
	east, west := w.clusters["east"], w.clusters["west"]
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))

	verbs := []link.Verb{link.Promote, link.ReverseAndStart}
	first := map[link.Verb][]string{}
	for _, verb := range verbs {
		topic := string(verb)
		east.createTopic(topic, 2)
		w.check((&ledger{}).produce(east, topic, 0, 20))
		w.check((&ledger{}).produce(east, topic, 1, 20))
		west.mirror(topic)
		w.same(topic)
		first[verb] = east.consume("of-"+topic, topic, 20)
		west.verb(topic, verb)
	}
	for _, verb := range verbs {
		west.status(string(verb), link.MirrorStopped)
		west.wantRest("of-"+string(verb), string(verb), first[verb])
	}
}

// The halves are the bidirectional examples of the API, with the addresses and the login of the test.
func TestAutoCreateMakesOneMirrorTopic(t *testing.T) {
	w := newWorldWithoutLink(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	east.createTopic("orders", 2)
	w.check((&ledger{}).produce(east, "orders", 1, 3))

	for _, ends := range [][2]*cluster{{west, east}, {east, west}} { // the example of west has the id
		c, other := ends[0], ends[1]
		body, err := os.ReadFile("../../../validate/testdata/seed/bidirectional_link_" + c.id + ".json")
		w.check(err)
		r := link.DecodeCreateRequest(body)

		own := link.NewCreateRequest(append(other.configs(), "metadata.max.age.ms", "1000", "auto.create.mirror.topics.enable", "true",
			"auto.create.mirror.topics.filters", `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)...).Configs
		r.Configs = slices.DeleteFunc(r.Configs, func(c link.Config) bool {
			return slices.ContainsFunc(own, func(o link.Config) bool { return o.Name == c.Name })
		})
		r.Configs, r.RemoteClusterID = append(r.Configs, own...), other.id
		_, err = c.store.CreateLink(t.Context(), "dr", r, nil)
		w.check(err)
	}
	east.run(east.newHost("host"))
	west.run(west.newHost("host"))
	west.status("east.orders", link.MirrorActive)
	w.until(func() bool {
		ends, _ := west.client.ends(t.Context(), "east.orders")
		return slices.Equal(ends, []int64{0, 3})
	}, func() string { return "the records are not copied" })

	// A round that creates the mirror topic of a later topic has seen the echo, whose name is lower.
	west.createTopic("later", 1)
	east.status("west.later", link.MirrorActive)
	time.Sleep(2500 * time.Millisecond)
	for c, want := range map[*cluster][]string{east: {"orders", "west.later"}, west: {"east.orders", "later"}} {
		topics, err := c.client.ListTopics(t.Context())
		if err != nil || !slices.Equal(topics.Names(), want) {
			t.Errorf("%s has %q, %v; want %q", c.id, topics.Names(), err, want)
		}
		c.hasTask(link.TaskAutoCreateMirror, "")
	}
}

func TestConfigsAndACLs(t *testing.T) {
	w := newWorldWithoutLink(t, nil)
	east, west := w.clusters["east"], w.clusters["west"]
	acl := func(name, user string) validate.ACL {
		return validate.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: name, Principal: user, Host: "*", Operation: "ALTER_CONFIGS", Permission: "ALLOW"}
	}
	w.check(east.client.createACLs(t.Context(), []validate.ACL{acl("kept", "User:ann"), acl("new", "User:ann"), acl("new", "User:bob")}))
	w.check(west.client.createACLs(t.Context(), []validate.ACL{acl("kept", "User:ann"), acl("*", "User:ann"), acl("*", "User:eve")}))
	w.check(east.fake.CreateTopic("orders", 1, map[string]string{"retention.ms": "86400000", "max.message.bytes": "2000000"}))

	_, err := west.store.CreateLink(t.Context(), "dr", link.NewCreateRequest(append(east.configs(), "acl.sync.enable", "true", "acl.sync.ms", "1000", "acl.filters",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"principal":"User:ann","operation":"any","permissionType":"any"}}]}`)...), nil)
	w.check(err)
	west.mirror("orders")
	h := west.newHost("host")
	west.run(h)

	want := []validate.ACL{acl("kept", "User:ann"), acl("new", "User:ann"), acl("*", "User:eve")}
	hasACLs := func() bool {
		got, err := h.ACLs(t.Context(), nil)
		return err == nil && len(got) == len(want) && !slices.ContainsFunc(want, func(a validate.ACL) bool { return !slices.Contains(got, a) })
	}
	w.until(hasACLs, func() string { return "the ACLs are not copied" })
	west.hasConfig("orders", "retention.ms", "86400000")

	_, err = east.client.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "retention.ms"}}, "orders")
	w.check(err)
	west.hasConfig("orders", "retention.ms", "")
	west.hasConfig("orders", "max.message.bytes", "2000000")

	east.fake.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeACLs}, Err: kerr.ClusterAuthorizationFailed, Count: -1})
	west.hasTask(link.TaskACLSync, link.TaskAuthorizationError)
	if !hasACLs() {
		t.Error("ACLs are removed after a failed read")
	}
}

func (c *cluster) hasConfig(topic, name, want string) {
	c.w.Helper()
	c.w.until(func() bool {
		all, err := (&Host{own: c.client}).topicConfigs(c.w.Context(), nil, []string{topic})
		return err == nil && all[topic].Set != nil && all[topic].Set[name] == want
	}, func() string { return fmt.Sprintf("%s of %s is not %q", name, topic, want) })
}

func (c *cluster) hasTask(name link.TaskName, want link.TaskErrorCode) {
	c.w.Helper()
	c.w.until(func() bool {
		l, err := c.store.GetLink(c.w.Context(), "dr")
		return err == nil && l.Tasks[slices.Index(link.TaskNames(), name)].Error == want
	}, func() string { return fmt.Sprintf("the error of %s is not %q", name, want) })
}
