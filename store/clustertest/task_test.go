package clustertest_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// Filters that select everything.
const (
	allTopics = `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	allGroups = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	allACLs   = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
)

// oneWay is a world in which west may mirror the topics of east.
func oneWay(t *testing.T, configs ...string) *clustertest.T {
	t.Helper()
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", append([]string{"link.mode", "DESTINATION"}, configs...)...)
	return w
}

// task demands how a task of west's link shows.
func task(t *testing.T, w *clustertest.T, name link.TaskName, state link.TaskState, code link.TaskErrorCode) {
	t.Helper()
	l, err := w.Cluster("west").GetLink(t.Context(), "dr")
	if err != nil {
		t.Fatal(err)
	}
	for _, task := range l.TaskList() {
		var got link.TaskErrorCode
		if len(task.Errors) > 0 {
			got = task.Errors[0].ErrorCode
		}
		if task.TaskName == name && (task.State != state || got != code) {
			t.Errorf("%s is %s with %q, want %s with %q", name, task.State, got, state, code)
		}
	}
}

func TestAutoCreate(t *testing.T) {
	w := oneWay(t, "auto.create.mirror.topics.enable", "true", "cluster.link.prefix", "east.", "auto.create.mirror.topics.filters",
		`{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"},{"name":"tmp","patternType":"PREFIXED","filterType":"EXCLUDE"}]}`)
	for _, topic := range []string{"orders", "tmp-1", "_confluent-metrics", "__consumer_offsets"} {
		w.CreateTopic("east", topic, 2)
		w.Produce("east", topic, 5)
	}
	w.Settle()
	if got := w.Topics("west"); !slices.Equal(got, []string{"east.orders"}) || !w.Prefix("east", "orders", "west", "east.orders") {
		t.Errorf("west has %q", got)
	}
	task(t, w, link.TaskAutoCreateMirror, link.TaskActive, "")
	w.CreateTopic("east", "later", 1)
	w.Settle()
	w.Eventually("west", "east.later", link.MirrorActive)

	// A name that is taken is told of, and the others go on (T2).
	w.CreateTopic("west", "east.taken", 1)
	w.CreateTopic("east", "taken", 1)
	w.CreateTopic("east", "zulu", 1)
	w.Settle()
	w.Eventually("west", "east.zulu", link.MirrorActive)
	task(t, w, link.TaskAutoCreateMirror, link.TaskInError, link.TaskTopicExists)
	w.DeleteTopic("west", "east.taken")
	w.Settle()
	w.Eventually("west", "east.taken", link.MirrorActive)
	task(t, w, link.TaskAutoCreateMirror, link.TaskActive, "")
}

// What mirrors itself over a link does not come back over it.
func TestAutoCreateBothWays(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", allTopics)
	w.CreateTopic("east", "orders", 1)
	w.CreateTopic("west", "bills", 1)
	w.Settle()
	w.Eventually("west", "orders", link.MirrorActive)
	w.Eventually("east", "bills", link.MirrorActive)
	task(t, w, link.TaskAutoCreateMirror, link.TaskActive, "")
	if !w.Writable("east", "orders") || !w.Writable("west", "bills") {
		t.Error("a source became a mirror")
	}
}

func TestOffsetSync(t *testing.T) {
	w := oneWay(t, "consumer.offset.sync.enable", "true", "cluster.link.prefix", "e.", "consumer.group.prefix.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"app","patternType":"PREFIXED","filterType":"INCLUDE"}]}`)
	w.CreateTopic("east", "orders", 2)
	w.Produce("east", "orders", 10)
	w.CommitOffsets("east", "app-1", "orders", 4, 2)
	w.CommitOffsets("east", "other", "orders", 4, 2)
	w.Mirror("west", "dr", "orders")
	w.SetFetchMax(3)
	want := func(offsets ...int64) {
		t.Helper()
		if got := w.Offsets("west", "e.app-1", "e.orders"); !slices.Equal(got, offsets) {
			t.Errorf("west has %v, want %v", got, offsets)
		}
	}
	w.Step()
	want(3, 2) // no further than the mirror goes
	w.Step()
	want(4, 2)
	if got := w.Groups("west"); !slices.Equal(got, []string{"e.app-1"}) {
		t.Errorf("west has the groups %q", got)
	}

	// A group that runs here keeps its own, and says so (K8).
	w.SetGroupActive("west", "e.app-1", true)
	w.CommitOffsets("east", "app-1", "orders", 5, 5)
	w.Settle()
	want(4, 2)
	task(t, w, link.TaskConsumerOffsetSync, link.TaskActive, link.TaskConsumerGroupInUse)
	w.Alter("west", "dr", "e.orders", link.Promote)
	w.Settle()
	w.Eventually("west", "e.orders", link.MirrorPendingStopped) // T24
	w.SetGroupActive("west", "e.app-1", false)
	w.Eventually("west", "e.orders", link.MirrorStopped)
	want(5, 5) // and nothing was lost
	task(t, w, link.TaskConsumerOffsetSync, link.TaskActive, "")
}

// The rounds must not raise an offset again that each attempt of the last sync lowers.
func TestWaitingPromotionSettlesWithoutClamping(t *testing.T) {
	w := oneWay(t, "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups, "consumer.offset.sync.clamp.offsets", "false")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 10)
	w.CommitOffsets("east", "ahead", "orders", 99)
	w.CommitOffsets("east", "busy", "orders", 1)
	w.Mirror("west", "dr", "orders")
	want := func(offset int64) {
		t.Helper()
		if got := w.Offsets("west", "ahead", "orders"); !slices.Equal(got, []int64{offset}) {
			t.Errorf("west has %v, want %d", got, offset)
		}
	}
	w.Settle()
	want(99)

	w.SetGroupActive("west", "busy", true)
	w.Alter("west", "dr", "orders", link.Promote)
	w.Settle()
	w.Eventually("west", "orders", link.MirrorPendingStopped)
	want(10)
}

// On a bidirectional link groups can be chosen for one side's mirrors.
func TestOffsetSyncOfOneSide(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "consumer.offset.sync.enable", "true", "consumer.offset.group.filters", `{"groupFilters":[
		{"name":"here","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]},
		{"name":"both","patternType":"LITERAL","filterType":"INCLUDE"},
		{"name":"there","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["REMOTE_MIRROR"]}]}`)
	w.CreateTopic("east", "orders", 1)
	w.CommitOffsets("east", "here", "orders")
	w.CommitOffsets("east", "both", "orders")
	w.CommitOffsets("east", "there", "orders")
	w.Mirror("west", "dr", "orders")
	w.Settle()
	task(t, w, link.TaskConsumerOffsetSync, link.TaskActive, "")
	if got := w.Groups("west"); !slices.Equal(got, []string{"both", "here"}) {
		t.Errorf("west has the groups %q", got)
	}
	w.Produce("east", "orders", 3)
	w.Settle()
	w.CommitOffsets("east", "here", "orders", 2)
	if done := w.Step(); len(done) != 1 || done[0].Detail != "1 changed" {
		t.Errorf("a step with the offsets of one group to copy does %v", done)
	}
}

func TestConfigSync(t *testing.T) {
	w := oneWay(t)
	w.CreateTopic("east", "orders", 1)
	w.SetTopicConfig("east", "orders", "retention.ms", "1000")
	w.SetTopicConfig("east", "orders", "min.insync.replicas", "2")
	w.Mirror("west", "dr", "orders")
	if got := w.TopicConfigs("west", "orders"); got["retention.ms"] != "1000" || len(got) != 1 {
		t.Errorf("a new mirror topic has %v", got)
	}
	want := func(configs map[string]string) {
		t.Helper()
		w.Settle()
		if got := w.TopicConfigs("west", "orders"); !maps.Equal(got, configs) {
			t.Errorf("west has %v, want %v", got, configs)
		}
	}
	want(map[string]string{"retention.ms": "1000"})
	w.SetTopicConfig("east", "orders", "retention.ms", "2000")
	if done := w.Step(); len(done) != 1 || done[0].What != string(link.TaskTopicConfigsSync) || done[0].Detail != "1 changed" {
		t.Errorf("a step with one config to copy does %v", done)
	}
	w.SetTopicConfig("east", "orders", "retention.ms", "1000")
	w.SetTopicConfig("west", "orders", "retention.ms", "5")
	w.SetTopicConfig("west", "orders", "segment.ms", "7")
	want(map[string]string{"retention.ms": "1000", "segment.ms": "7"})
	w.SetTopicConfig("east", "orders", "retention.ms", "")
	want(map[string]string{"segment.ms": "7"})
	w.SetReadable("east", "orders", false)
	w.Settle()
	task(t, w, link.TaskTopicConfigsSync, link.TaskInError, link.TaskAuthorizationError)
	w.SetReadable("east", "orders", true)
	w.Settle()
	task(t, w, link.TaskTopicConfigsSync, link.TaskActive, "")
}

// A mirror topic has the configs that it was asked for, beside those that links copy.
func TestConfigsOfARequest(t *testing.T) {
	w := oneWay(t)
	w.CreateTopic("east", "orders", 1)
	req := &link.CreateMirrorRequest{SourceTopicName: "orders", Configs: link.NewCreateRequest("segment.ms", "7", "segment.bytes").Configs}
	if _, err := w.Cluster("west").CreateMirror(t.Context(), "dr", req, nil); err != nil {
		t.Fatal(err)
	}
	w.Settle()
	if got := w.TopicConfigs("west", "orders"); !maps.Equal(got, map[string]string{"segment.ms": "7"}) {
		t.Errorf("west has %v", got)
	}
}

func TestACLSync(t *testing.T) {
	w := oneWay(t, "acl.sync.enable", "true", "acl.filters",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"any"},"accessFilter":{"principal":"User:ann","operation":"any","permissionType":"any"}}]}`)
	acl := func(resource, principal string) clustertest.ACL {
		return clustertest.ACL{
			ResourceType: resource, PatternType: "LITERAL", Name: "orders", Principal: principal, Host: "*", Operation: "READ", Permission: "ALLOW",
		}
	}
	w.SetACL("east", acl("TOPIC", "User:ann"), true)
	w.SetACL("east", acl("TOPIC", "User:bob"), true)
	w.SetACL("east", acl("GROUP", "User:ann"), true)
	w.SetACL("west", acl("TOPIC", "User:eve"), true)
	w.Settle()
	if got, want := w.ACLs("west"), []clustertest.ACL{acl("TOPIC", "User:ann"), acl("TOPIC", "User:eve")}; !slices.Equal(got, want) {
		t.Errorf("west has %v, want %v", got, want)
	}
	w.SetACL("east", acl("TOPIC", "User:ann"), false)
	if done := w.Step(); len(done) != 1 || done[0].Detail != "1 changed" {
		t.Errorf("a step with one ACL to take away does %v", done)
	}
	if got := w.ACLs("west"); len(got) != 1 {
		t.Errorf("west still has %v", got)
	}
}

// Over a link that goes both ways ACLs are synced to its destination, which does not lose
// them to the other half's sync.
func TestACLSyncBothWays(t *testing.T) {
	w := mirrored(t, "acl.sync.enable", "true", "acl.filters",
		`{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`)
	acl := clustertest.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "orders", Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW"}
	w.SetACL("east", acl, true)
	w.Settle()
	if east, west := w.ACLs("east"), w.ACLs("west"); !slices.Equal(east, []clustertest.ACL{acl}) || !slices.Equal(west, east) {
		t.Errorf("east has %v, west %v", east, west)
	}
}

// A task that has no filters does nothing and says so; one whose period is an hour
// does its work within the hour (K4).
func TestTaskStates(t *testing.T) {
	w := oneWay(t, "acl.sync.enable", "true", "consumer.offset.sync.enable", "true", "consumer.offset.sync.ms", "3600000",
		"consumer.offset.group.filters", allGroups)
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 3)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	task(t, w, link.TaskACLSync, link.TaskInError, link.TaskMisconfigurationError)
	task(t, w, link.TaskAutoCreateMirror, link.TaskNotConfigured, "")
	w.CommitOffsets("east", "app", "orders", 2)
	w.Advance(30 * time.Minute)
	if got := w.Offsets("west", "app", "orders"); got != nil {
		t.Errorf("after half an hour west has %v", got)
	}
	w.Settle()
	if got := w.Offsets("west", "app", "orders"); !slices.Equal(got, []int64{2}) {
		t.Errorf("west has %v", got)
	}
	w.SetLinkConfig("west", "dr", "acl.filters", allACLs)
	w.Settle()
	task(t, w, link.TaskACLSync, link.TaskActive, "")
}

// Halves with different names are halves of no link: the tasks say so, and data flows
// (G18, K5).
func TestRemoteLinkNotFound(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	for cluster, name := range map[string]string{"west": "dr", "east": "rd"} {
		remote := map[string]string{"east": "west", "west": "east"}[cluster]
		req := link.NewCreateRequest("bootstrap.servers", remote+".example.com:9092", "link.mode", "BIDIRECTIONAL")
		req.RemoteClusterID = remote
		if _, err := w.Cluster(cluster).CreateLink(t.Context(), name, req, nil); err != nil {
			t.Fatal(err)
		}
	}
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 3)
	w.Mirror("west", "dr", "orders")
	w.Settle()
	task(t, w, link.TaskTopicConfigsSync, link.TaskInError, link.TaskRemoteLinkNotFound)
	if !w.Prefix("east", "orders", "west", "orders") {
		t.Error("data does not flow")
	}
}

func TestStartOffset(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 3)
	w.Advance(time.Hour)
	since := w.Now().Format(time.RFC3339)
	w.Produce("east", "orders", 4)
	w.Advance(time.Hour)
	for spec, begin := range map[string]int64{"earliest": 0, "latest": 7, since: 3} {
		name := "from-" + spec[:4]
		w.Link(name, "east", "west", "link.mode", "DESTINATION", "mirror.start.offset.spec", spec, "cluster.link.prefix", spec[:4]+".")
		m := w.Mirror("west", name, "orders")
		w.Settle()
		got := w.Partitions("west", m.Topic)
		if len(got) != 1 || got[0].Start != begin || got[0].End != 7 || got[0].Lag != 0 || got[0].Status != link.MirrorActive {
			t.Errorf("%s: %+v, want it to begin at %d", spec, got, begin)
		}
		// A mirror of the mirror has what that one has, from the same times on.
		w.AddCluster("north"+spec[:4], nil)
		w.Link("on", "west", "north"+spec[:4], "link.mode", "DESTINATION", "mirror.start.offset.spec", since)
		on := w.Mirror("north"+spec[:4], "on", m.Topic)
		w.Settle()
		if got := w.Partitions("north"+spec[:4], on.Topic); len(got) != 1 || got[0].Start != max(begin, 3) || got[0].End != 7 || !w.Prefix("north"+spec[:4], on.Topic, "west", m.Topic) {
			t.Errorf("%s, mirrored on: %+v", spec, got)
		}
	}
}

// A filter selects ACLs as Kafka's AclBindingFilter does.
func TestACLFilters(t *testing.T) {
	acls := map[string]clustertest.ACL{}
	for _, a := range []clustertest.ACL{
		{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "orders", Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW"},
		{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "ord", Principal: "User:ann", Host: "10.0.0.1", Operation: "WRITE", Permission: "ALLOW"},
		{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "*", Principal: "User:bob", Host: "*", Operation: "READ", Permission: "DENY"},
		{ResourceType: "GROUP", PatternType: "LITERAL", Name: "orders", Principal: "User:bob", Host: "*", Operation: "READ", Permission: "ALLOW"},
		{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "bills", Principal: "User:bob", Host: "*", Operation: "READ", Permission: "ALLOW"},
	} {
		acls[strings.ToLower(a.ResourceType+" "+a.PatternType+" "+a.Name)] = a
	}
	const topic, any = `"resourceType":"topic"`, `"operation":"any","permissionType":"any"`
	for _, row := range []struct {
		resource, access string
		want             []string
	}{
		{`"resourceType":"any","patternType":"any"`, any, slices.Sorted(maps.Keys(acls))},
		{topic + `,"patternType":"any"`, any, []string{"topic literal *", "topic literal orders", "topic prefixed bills", "topic prefixed ord"}},
		{topic + `,"patternType":"literal","name":"orders"`, any, []string{"topic literal orders"}},
		{topic + `,"patternType":"prefixed"`, any, []string{"topic prefixed bills", "topic prefixed ord"}},
		{topic + `,"patternType":"match","name":"orders"`, any, []string{"topic literal *", "topic literal orders", "topic prefixed ord"}},
		{topic + `,"patternType":"any"`, any + `,"principal":"User:bob"`, []string{"topic literal *", "topic prefixed bills"}},
		{topic + `,"patternType":"any"`, any + `,"host":"10.0.0.1"`, []string{"topic prefixed ord"}},
		{topic + `,"patternType":"any"`, `"operation":"write","permissionType":"any"`, []string{"topic prefixed ord"}},
		{topic + `,"patternType":"any"`, `"operation":"any","permissionType":"deny"`, []string{"topic literal *"}},
	} {
		w := oneWay(t, "acl.sync.enable", "true", "acl.filters", `{"aclFilters":[{"resourceFilter":{`+row.resource+`},"accessFilter":{`+row.access+`}}]}`)
		for _, a := range acls {
			w.SetACL("east", a, true)
		}
		w.Settle()
		var got []string
		for name, a := range acls {
			if slices.Contains(w.ACLs("west"), a) {
				got = append(got, name)
			}
		}
		if slices.Sort(got); !slices.Equal(got, row.want) {
			t.Errorf("%s, %s select %q, want %q", row.resource, row.access, got, row.want)
		}
	}
}

// What can't be mirrored the task tells of, with the reason that the API would give (T2).
func TestAutoCreateOverALimit(t *testing.T) {
	w := clustertest.NewT(t, "east")
	w.AddCluster("west", &clustertest.ClusterOptions{Store: store.Options{Limits: store.Limits{Mirrors: 1}}})
	w.Link("dr", "east", "west", "link.mode", "DESTINATION", "auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", allTopics)
	w.CreateTopic("east", "bills", 1)
	w.Settle()
	task(t, w, link.TaskAutoCreateMirror, link.TaskActive, "")
	w.CreateTopic("east", "orders", 1)
	w.Settle()
	task(t, w, link.TaskAutoCreateMirror, link.TaskInError, link.TaskInvalidRequest)
}

// A mirror topic is mirrored on over another link, but not by one with a prefix.
func TestAutoCreateOfMirrors(t *testing.T) {
	for prefix, want := range map[string][]string{"": {"orders"}, "w.": nil} {
		w := mirrored(t)
		w.AddCluster("north", nil)
		configs := []string{"link.mode", "DESTINATION", "auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", allTopics}
		if prefix != "" {
			configs = append(configs, "cluster.link.prefix", prefix)
		}
		w.Link("on", "west", "north", configs...)
		w.Settle()
		if got := w.Topics("north"); !slices.Equal(got, want) {
			t.Errorf("with the prefix %q north has %q, want %q", prefix, got, want)
		}
	}
}
