package migrate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

func readProperties(text string) *reader.Item {
	return &reader.ReadFile("f", []byte(text), reader.Properties).Links()[0]
}

func TestLinkToMirror(t *testing.T) {
	const (
		noACLs      = "acl.sync.enable: acls.exclude=.* keeps the mirror from copying ACLs"
		syncOffsets = "consumer.offset.sync.enable=true\nconsumer.offset.group.filters="
		syncACLs    = "acl.sync.enable=true\nacl.filters="
	)
	base := "bootstrap.servers=a:1\nauto.create.mirror.topics.enable=true\n" + topicFilters + "=" + filters("topicFilters", "+shop.*", "-shop.lab") + "\n"
	noGroups := map[string]string{"groups.exclude": ".*", "groups.include": absent}

	for _, test := range []struct {
		name, configs string
		want          outcome
	}{
		{"topics and renamed configs", "replica.fetch.max.bytes=5", outcome{
			map[string]string{"topics.include": `shop\..*`, "topics.exclude": `__.*,shop\.lab`, "fetch.max.bytes": "5", "acls.exclude": ".*"}, []string{noACLs},
		}},
		{"group with separators", syncOffsets + filters("groupFilters", "+a,b"), outcome{map[string]string{"groups.include": `a\x2cb`}, []string{noACLs}}},
		{"only exclusions of groups", syncOffsets + filters("groupFilters", "-a"), outcome{noGroups, []string{noACLs}}},
		{"unreadable filters of groups", syncOffsets + "{", outcome{noGroups, []string{noACLs, "consumer.offset.group.filters: the filters can't be read"}}},
		{"misspelled filter type", syncOffsets + `{"groupFilters":[{"name":"a","patternType":"LITERAL","filterType":"EXCLUDED"}]}`, outcome{
			noGroups, []string{noACLs, "consumer.offset.group.filters: the filters can't be read"},
		}},
		{"types of topics", syncOffsets + `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE","topicTypes":["LOCAL_MIRROR"]}]}`, outcome{
			map[string]string{"groups.include": ".*"}, []string{noACLs, "consumer.offset.group.filters: a mirror selects only by name"},
		}},
		{"idle filters", "acl.filters={}", outcome{notes: []string{noACLs, "acl.filters: the link does not use these filters"}}},
		{"ACLs", syncACLs + `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"any","name":"a.b"},"accessFilter":{"principal":"User:x","operation":"read","permissionType":"allow"}}]}`, outcome{
			map[string]string{"acls.include": `TOPIC;a\.b;.*;READ;ALLOW;User:x`, "acls.exclude": absent}, []string{"acl.sync.enable: a mirror also removes"},
		}},
		{"ACLs without an operation", syncACLs + `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"any"},"accessFilter":{"permissionType":"allow"}}]}`, outcome{
			map[string]string{"acls.exclude": ".*"}, []string{noACLs, "acl.filters: the filters can't be read"},
		}},
		{"unreadable filters of ACLs", syncACLs + "[", outcome{map[string]string{"acls.exclude": ".*"}, []string{noACLs, "acl.filters: the filters can't be read"}}},
		{"source half", "link.mode=SOURCE", outcome{off("bootstrap.servers"), []string{noACLs, "link.mode: the source can't start", "bootstrap.servers: it is not for a connection"}}},
		{"setting of a mirror in a link", "groups.include=.*", outcome{noGroups, []string{noACLs, "groups.include: a mirror has no counterpart"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			out, notes := migrate.LinkToMirror(readProperties(base + test.configs))
			test.want.check(t, out.Request, notes)
		})
	}
}

func TestLinkToMirrorTakesOneClusterID(t *testing.T) {
	const noACLs = "acl.sync.enable: "
	for _, test := range []struct {
		source, remote string
		notes          []string
	}{
		{"lkc-a", "", []string{noACLs}},
		{"", "lkc-a", []string{noACLs}},
		{"lkc-a", "lkc-a", []string{noACLs}},
		{"lkc-a", "lkc-b", []string{noACLs, "remote_cluster_id: it differs from source_cluster_id"}},
	} {
		item := readProperties("bootstrap.servers=a:1")
		item.MirrorTopics = []reader.MirrorTopic{{Name: "orders"}}
		item.Request.SourceClusterID, item.Request.RemoteClusterID = test.source, test.remote

		out, notes := migrate.LinkToMirror(item)
		outcome{map[string]string{"source.cluster.id": "lkc-a"}, test.notes}.check(t, out.Request, notes)
	}
}

func TestLinkToMirrorNotesWhatIsNoConfig(t *testing.T) {
	item := readProperties("bootstrap.servers=a:1")
	item.LocalCluster = "lkc-here"
	item.ValidateOnly = true
	item.Request.ClusterLinkID = "AAAAAAAAAAAAAAAAAAAAAA"
	item.MirrorTopics = []reader.MirrorTopic{{Name: "live"}, {Name: "gone", State: "PROMOTE"}}

	out, notes := migrate.LinkToMirror(item)
	outcome{map[string]string{"topics.include": "live"}, []string{
		"acl.sync.enable: ", "cluster_link_id: ", "mirror topic gone: it is left out", "validate_only: ", "the definition: the cluster that the request goes to is left out",
	}}.check(t, out.Request, notes)
}

func TestMirrorToLink(t *testing.T) {
	const deletes = "acls.include: a link also deletes"
	syncOff := map[string]string{"acl.sync.enable": "false"}
	for _, test := range []struct {
		name, settings string
		want           outcome
	}{
		{"defaults", "", outcome{
			map[string]string{
				topicFilters: filters("topicFilters", "+*", "-__*"), "consumer.offset.group.filters": filters("groupFilters", "+*"), "acl.sync.enable": "true",
			},
			[]string{deletes},
		}},
		{"nothing", "topics.include=\ngroups.exclude=.*\nacls.exclude=.*", outcome{configs: map[string]string{
			"auto.create.mirror.topics.enable": absent, "consumer.offset.sync.enable": absent, "acl.sync.enable": absent,
		}}},
		{"some ACLs excluded", "acls.exclude=TOPIC;salaries", outcome{syncOff, []string{"acls.exclude: a link's filters for ACLs can't exclude"}}},
		{"expression in a rule", "acls.include=TOPIC;shop-.*", outcome{map[string]string{"acl.sync.enable": "false", "acl.filters": absent}, []string{"acls.include: no filter of a link"}}},
		{"semicolons in a principal", "acls.include=TOPIC;a;;READ;ALLOW;User:CN=x;OU=y", outcome{
			map[string]string{"acl.filters": `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"any","name":"a"},` +
				`"accessFilter":{"principal":"User:CN=x;OU=y","operation":"read","permissionType":"allow"}}]}`},
			[]string{deletes},
		}},
		{"groups excluded by an expression", "groups.exclude=.*-test", outcome{off("consumer.offset.sync.enable"), []string{deletes, "groups.exclude: a link's filters"}}},
		{"config of a link in a mirror", "cluster.link.prefix=a.", outcome{off("cluster.link.prefix"), []string{deletes, "cluster.link.prefix: a mirror has no such setting"}}},
		{"older name", "mirror.topics.include=a", outcome{notes: []string{deletes, "mirror.topics.include: a mirror has no such setting"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			out, notes := migrate.MirrorToLink(readProperties("bootstrap.servers=a:1\n" + test.settings))
			test.want.check(t, out.Request, notes)
		})
	}
}

// Each setting either changes the result or is named in a note.
func TestNoSettingIsDroppedSilently(t *testing.T) {
	for _, test := range []struct {
		name    string
		keys    []link.Key
		convert func(*reader.Item) (reader.Item, []migrate.Note)
	}{
		{"link", link.Keys(), migrate.LinkToMirror},
		{"mirror", kafkamirror.Keys(), migrate.MirrorToLink},
	} {
		t.Run(test.name, func(t *testing.T) {
			empty, _ := test.convert(readProperties("x=1"))
			for _, k := range test.keys {
				if k.Name == "connection.mode" { // any value but INBOUND is the default
					continue
				}
				out, notes := test.convert(readProperties(k.Name + "=other"))
				named := slices.ContainsFunc(notes, func(n migrate.Note) bool { return n.Setting == k.Name })
				if !named && string(out.Request.AppendJSON(nil)) == string(empty.Request.AppendJSON(nil)) {
					t.Errorf("%s is dropped without a note", k.Name)
				}
			}
		})
	}
}

func FuzzMirrorAndLink(f *testing.F) {
	f.Add("topics.include=a.*,b\ntopics.exclude=a[0-9]\nacls.include=TOPIC;a||.*\n")
	f.Add("acl.sync.enable=true\nacl.filters={\"aclFilters\":[{}]}\n")
	f.Fuzz(func(t *testing.T, text string) {
		item := readProperties(text + "\nssl.key.password=Hunter2hunter3")
		asLink, notes := migrate.MirrorToLink(item)
		_, back := migrate.LinkToMirror(&asLink)
		_, direct := migrate.LinkToMirror(item)

		password, _ := item.Request.Value("ssl.key.password")
		for _, n := range slices.Concat(notes, back, direct) {
			if password == "Hunter2hunter3" && !strings.Contains(text, password) && strings.Contains(n.Setting+n.Detail, password) {
				t.Errorf("a note has the password: %v", n)
			}
		}
	})
}
