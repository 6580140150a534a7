package migrate_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

const (
	oneFlow   = "clusters=a,b\na.bootstrap.servers=a:1\nb.bootstrap.servers=b:1\na->b.enabled=true\n"
	sameNames = "replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy\n"
	// exactFlow has a counterpart for everything.
	exactFlow = oneFlow + sameNames + "sync.topic.acls.enabled=false\ntopics=orders\n"

	noFilter     = "a link's filters match only whole names and prefixes, so "
	topicFilters = "auto.create.mirror.topics.filters"
	absent       = "(absent)"
)

// outcome is what a conversion must return.
type outcome struct {
	// configs are whole values.
	configs map[string]string
	// notes are the beginnings of all notes, as "setting: detail".
	notes []string
}

func (want outcome) check(t *testing.T, r *link.CreateRequest, notes []migrate.Note) {
	t.Helper()
	for name, value := range want.configs {
		got, ok := r.Value(name)
		if !ok {
			got = absent
		}
		if got != value {
			t.Errorf("%s is %q, want %q", name, got, value)
		}
	}

	var got []string
	for _, n := range notes {
		got = append(got, n.Setting+": "+n.Detail)
	}
	slices.Sort(got)
	if !slices.EqualFunc(got, slices.Sorted(slices.Values(want.notes)), strings.HasPrefix) {
		t.Errorf("notes\n\t%s\nwant\n\t%s", strings.Join(got, "\n\t"), strings.Join(want.notes, "\n\t"))
	}
}

// filters returns the JSON of filters such as +name, -name and +prefix*.
func filters(member string, short ...string) string {
	var list []string
	for _, s := range short {
		name, pattern := s[1:], "LITERAL"
		if name != "*" && strings.HasSuffix(name, "*") {
			name, pattern = strings.TrimSuffix(name, "*"), "PREFIXED"
		}
		kind := map[byte]string{'+': "INCLUDE", '-': "EXCLUDE"}[s[0]]
		list = append(list, fmt.Sprintf(`{"name":%q,"patternType":%q,"filterType":%q}`, name, pattern, kind))
	}
	return fmt.Sprintf(`{%q:[%s]}`, member, strings.Join(list, ","))
}

func topics(short ...string) map[string]string {
	return map[string]string{topicFilters: filters("topicFilters", short...)}
}

func off(config string) map[string]string { return map[string]string{config: absent} }

func TestFlowToLink(t *testing.T) {
	const (
		ordersACL  = `{"resourceFilter":{"resourceType":"topic","patternType":"literal","name":"orders"},"accessFilter":`
		ordersACLs = `{"aclFilters":[` + ordersACL + `{"operation":"read","permissionType":"allow"}},` +
			ordersACL + `{"operation":"describe","permissionType":"allow"}},` +
			ordersACL + `{"operation":"describe_configs","permissionType":"allow"}},` +
			ordersACL + `{"operation":"any","permissionType":"deny"}}]}`
		syncACLs    = "sync.topic.acls.enabled=true\n"
		syncOffsets = "sync.group.offsets.enabled=true\n"
		inexact     = "topics.exclude: a link's filters match only whole names and prefixes, so it "
		internal    = inexact + "does not skip the internal topics"
	)
	for _, test := range []struct {
		name, file string
		want       outcome
	}{
		{"exact", exactFlow, outcome{configs: topics("+orders", "-__*")}},
		{"overridden setting", exactFlow + "a->b.topics=bills", outcome{configs: topics("+bills", "-__*")}},

		{"ACLs by default", oneFlow + sameNames + "topics=orders", outcome{off("acl.sync.enable"), []string{"sync.topic.acls.enabled: MirrorMaker adds the ACLs"}}},
		{"ACLs of named topics", exactFlow + syncACLs + "topics=orders,tmp-1\ntopics.exclude=tmp.*", outcome{
			map[string]string{"acl.sync.enable": "true", "acl.filters": ordersACLs},
			[]string{"sync.topic.acls.enabled: only the ACLs that allow READ", "sync.topic.acls.enabled: MirrorMaker only adds ACLs, but a link also deletes"},
		}},
		{"ACLs of a prefix", exactFlow + syncACLs + "topics=orders.*\ntopics.exclude=", outcome{off("acl.sync.enable"), []string{"sync.topic.acls.enabled: a link's filters for ACLs"}}},
		{"ACLs of all but one topic", exactFlow + syncACLs + "topics=.*\ntopics.exclude=salaries", outcome{
			off("acl.sync.enable"), []string{internal, "sync.topic.acls.enabled: a link's filters for ACLs"},
		}},
		{"ACLs with a negative interval", exactFlow + syncACLs + "sync.topic.acls.interval.seconds=-1", outcome{configs: off("acl.sync.enable")}},

		{"offsets", exactFlow + syncOffsets + "groups=shop\ngroups.exclude=", outcome{configs: map[string]string{"consumer.offset.group.filters": filters("groupFilters", "+shop")}}},
		{"offsets with a negative interval", exactFlow + syncOffsets + "sync.group.offsets.interval.seconds=-5", outcome{configs: off("consumer.offset.sync.enable")}},
		{"offsets without checkpoints", exactFlow + syncOffsets + "emit.checkpoints.enabled=false", outcome{configs: off("consumer.offset.sync.enable")}},
		{"offsets of no group", exactFlow + syncOffsets + "groups=", outcome{configs: off("consumer.offset.sync.enable")}},
		{"interval beyond an int", exactFlow + "sync.topic.configs.interval.seconds=2147484", outcome{off("topic.config.sync.ms"), []string{"sync.topic.configs.interval.seconds: the value is not"}}},
		{"configs with a negative interval", exactFlow + "sync.topic.configs.interval.seconds=-1", outcome{notes: []string{"sync.topic.configs.enabled: a link always copies"}}},
		{"no boolean", exactFlow + "sync.group.offsets.enabled=yes", outcome{notes: []string{"sync.group.offsets.enabled: the value is neither"}}},

		{"empty client setting", exactFlow + "ssl.endpoint.identification.algorithm=https\na.ssl.endpoint.identification.algorithm=", outcome{
			configs: map[string]string{"ssl.endpoint.identification.algorithm": ""},
		}},
		{"offset reset without a counterpart", exactFlow + "a.consumer.auto.offset.reset=none", outcome{off("mirror.start.offset.spec"), []string{"a.consumer.auto.offset.reset: only earliest"}}},
		{"own alias", exactFlow + "replication.policy.class=DefaultReplicationPolicy\na->b.source.cluster.alias=west", outcome{configs: map[string]string{"cluster.link.prefix": "west."}}},
		{"empty alias", exactFlow + "replication.policy.class=DefaultReplicationPolicy\nsource.cluster.alias=\nreplication.policy.separator=", outcome{configs: off("cluster.link.prefix")}},

		{"exclude beats blacklist", exactFlow + "a->b.topics.blacklist=scratch\ntopics.exclude=salaries", outcome{topics("+orders", "-salaries", "-__*"), []string{"topics.blacklist: MirrorMaker ignores it"}}},
		{"expression excludes a name", exactFlow + "topics=orders,pay-secret\ntopics.exclude=.*-secret", outcome{configs: topics("+orders", "-__*")}},
		{"expression excludes from a prefix", exactFlow + "topics=orders,pay.*\ntopics.exclude=.*-secret", outcome{topics("+orders", "-__*"), []string{inexact + "can't skip .*-secret"}}},
		{"expression with a prefix", exactFlow + "topics=pay.*\ntopics.exclude=pay-[0-9]+", outcome{topics("+pay*", "-pay-*", "-__*"), []string{inexact + "skips all names that begin with pay-"}}},
		{"expression of Java", exactFlow + "topics.exclude=(?!keep).*", outcome{off(topicFilters), []string{"topics.exclude: the expression (?!keep).* can't be evaluated, because it is not in the syntax of Go"}}},
		{"expression that leaves no topic", exactFlow + "topics=.*\ntopics.exclude=.*connect.*", outcome{off(topicFilters), []string{
			inexact + "can't skip .*connect.*, and includes only whole names; add the names that it should copy, because now the exclusions leave no topic",
		}}},
		{"no expression with a filter", exactFlow + "topics=(?!tmp).*", outcome{off(topicFilters), []string{"topics: " + noFilter + "(?!tmp).* was not converted, and the link copies no topic"}}},
		{"no expression of groups with a filter", exactFlow + syncOffsets + "groups=a[bc]\ngroups.exclude=", outcome{
			off("consumer.offset.sync.enable"), []string{"groups: " + noFilter + "a[bc] was not converted, and the link syncs the offsets of no group"},
		}},
		{"exclusion of everything", exactFlow + "topics.exclude=.*", outcome{off(topicFilters), []string{"topics.exclude: the exclusions leave no topic"}}},
		{"exclusion of the only name", exactFlow + "topics.exclude=.*ers", outcome{off(topicFilters), []string{"topics.exclude: the exclusions leave no topic"}}},
		{"exclusion of the only prefix", exactFlow + "topics=pay-.*\ntopics.exclude=pay.*", outcome{notes: []string{"topics.exclude: the exclusions leave no topic"}}},
		{"anchors and escapes", exactFlow + `topics=^a\\-b$`, outcome{configs: topics("+a-b", "-__*")}},
		{"bare dot that excludes a name", exactFlow + "topics=orders,hr-pay\ntopics.exclude=hr.pay", outcome{topics("+orders", "-hr.pay", "-__*"), []string{"topics.exclude: a dot in hr.pay"}}},
		{"bare dot", exactFlow + "topics=shop.eu", outcome{topics("+shop.eu", "-__*"), []string{"topics: a dot in shop.eu"}}},
		{"custom filter", exactFlow + "topic.filter.class=com.example.Own", outcome{off(topicFilters), []string{"topic.filter.class: a custom class"}}},

		{"transformation", exactFlow + "a->b.transforms=mask", outcome{notes: []string{"a->b.transforms: a link copies records unchanged"}}},
		{"isolation", exactFlow + "a.consumer.isolation.level=read_committed", outcome{notes: []string{"a.consumer.isolation.level: a link copies all records"}}},
		{"other address of the target", exactFlow + "a->b.producer.bootstrap.servers=c:1", outcome{notes: []string{"a->b.producer.bootstrap.servers: a link runs on its target"}}},
		{"flow with a comment", exactFlow + "b->a.enabled=true # standby", outcome{notes: []string{"b->a.enabled: the value is neither true nor false"}}},
		{"flow that is off", exactFlow + "b->a.topics=x", outcome{notes: []string{"b->a.topics: the flow is not enabled"}}},
		{"password on its own line", exactFlow + "Xk7Qp2Lm9Zr4Tw8Vb", outcome{notes: []string{"a setting: unknown setting"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			items, notes, err := migrate.MirrorMaker("f", []byte(test.file))
			if err != nil {
				t.Fatal(err)
			}
			test.want.check(t, items[0].Request, notes)
		})
	}
}

func TestFlowToMirror(t *testing.T) {
	const (
		noACLs    = "sync.topic.acls.enabled: acls.exclude=.* keeps the mirror from copying ACLs"
		noOffsets = "sync.group.offsets.enabled: MirrorMaker doesn't sync offsets"
	)
	for _, test := range []struct {
		name, file string
		want       outcome
	}{
		{"internal topics stay excluded", exactFlow + "topics.exclude=scratch", outcome{
			map[string]string{"topics.exclude": `scratch,__.*,mm2.*\.internal`, "acls.exclude": ".*", "groups.exclude": ".*"}, []string{noACLs, noOffsets},
		}},
		{"no group", exactFlow + "sync.group.offsets.enabled=true\ngroups=", outcome{map[string]string{"groups.exclude": ".*"}, []string{noACLs}}},
		{"older list of configs", exactFlow + "config.properties.blacklist=retention.ms", outcome{
			map[string]string{"topic.properties.exclude": "retention.ms"}, []string{noACLs, noOffsets, "config.properties.blacklist: MirrorMaker has this setting only up to"},
		}},
		{"ACLs", oneFlow + sameNames + "topics=a,b.*\ntopics.exclude=bad", outcome{
			map[string]string{
				"acls.include": "TOPIC;a|b.*;.*;READ;ALLOW||TOPIC;a|b.*;.*;DESCRIBE;ALLOW||TOPIC;a|b.*;.*;DESCRIBE_CONFIGS;ALLOW||TOPIC;a|b.*;.*;ANY;DENY",
				"acls.exclude": `TOPIC;bad|__.*|mm2.*\.internal`,
			},
			[]string{noOffsets, "sync.topic.acls.enabled: only the ACLs", "sync.topic.acls.enabled: a rule of a mirror", "sync.topic.acls.enabled: a mirror also removes"},
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			items, notes, err := migrate.MirrorMakerToMirrors("f", []byte(test.file))
			if err != nil {
				t.Fatal(err)
			}
			if items[0].LocalCluster != "b:1" {
				t.Errorf("the destination is %q", items[0].LocalCluster)
			}
			test.want.check(t, items[0].Request, notes)
		})
	}
}

func TestTooManyFlows(t *testing.T) {
	var aliases []string
	for i := range 5000 {
		aliases = append(aliases, fmt.Sprint("c", i))
	}
	_, _, err := migrate.MirrorMaker("f", []byte("enabled=true\nclusters="+strings.Join(aliases, ",")))
	if err == nil || !strings.Contains(err.Error(), "flows; split it") {
		t.Errorf("error %v", err)
	}
}

// linkSelects reports whether a link creates a mirror topic for a name.
func linkSelects(item *reader.Item, name string) bool {
	text, _ := item.Request.Value(topicFilters)
	selected := false
	for _, f := range oneFilter.FindAllStringSubmatch(text, -1) {
		if f[1] != "*" && f[1] != name && (f[2] != "PREFIXED" || !strings.HasPrefix(name, f[1])) {
			continue
		}
		if f[3] == "EXCLUDE" {
			return false
		}
		selected = true
	}
	return selected
}

var oneFilter = regexp.MustCompile(`"name":"([^"]*)","patternType":"(\w+)","filterType":"(\w+)"`)

// A link copies no topic that MirrorMaker skips. Without a note, it copies the same topics.
func TestTopicsNeverWiden(t *testing.T) {
	expression := rapid.SampledFrom([]string{".*", "a", "ab", "a.*", "ab.*", "b.*", ".*b", "a[bc]", "a+", "(a|b)c", "a|b", "^a$", "(?i)A.*", "ab?", "a.*c"})
	list := rapid.Map(rapid.SliceOfN(expression, 0, 3), func(s []string) string { return strings.Join(s, ",") })
	rapid.Check(t, func(t *rapid.T) {
		includes, excludes := list.Draw(t, "topics"), list.Draw(t, "topics.exclude")
		items, notes, err := migrate.MirrorMaker("f", []byte(exactFlow+"topics="+includes+"\ntopics.exclude="+excludes))
		if err != nil {
			t.Fatal(err)
		}

		whole := func(list string) *regexp.Regexp {
			return regexp.MustCompile("^(?:" + strings.ReplaceAll(list, ",", "|") + ")$")
		}
		in, out := whole(includes), whole(excludes)
		for _, name := range strings.Fields("a b c aa ab ac bb bc abb abc cb __x") {
			before := in.MatchString(name) && !out.MatchString(name) && !strings.HasPrefix(name, "__")
			if after := linkSelects(&items[0], name); after && !before || after != before && len(notes) == 0 {
				t.Fatalf("%s: MirrorMaker %t, the link %t; notes %v", name, before, after, notes)
			}
		}
	})
}
