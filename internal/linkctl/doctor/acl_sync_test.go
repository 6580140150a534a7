package doctor_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
)

const allACLs = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`

// wantsACLSync returns a definition of the link old with the ACL sync on or off, and with another config.
func wantsACLSync(enable string) string {
	return fmt.Sprintf(`{"link_name":"old","request":{"source_cluster_id":"east","configs":[{"name":"bootstrap.servers","value":"east.example.com:9092"},
		{"name":"consumer.offset.sync.ms","value":"5000"},{"name":"acl.sync.enable","value":%q},{"name":"acl.filters","value":%q}]}}`, enable, allACLs)
}

func TestAPlanKeepsTheACLSyncOffWhileProductionMayHaveMoved(t *testing.T) {
	const (
		dynamic = `,"source":"DYNAMIC_CLUSTER_LINK_CONFIG"}`
		address = `{"link_name":"old","name":"bootstrap.servers","value":"east.example.com:9092"` + dynamic
		off     = `{"link_name":"old","name":"acl.sync.enable","value":"false"` + dynamic
		on      = `{"link_name":"old","name":"acl.sync.enable","value":"true"` + dynamic
		names   = `[{"link_name":"old","cluster_link_id":"x","link_state":"ACTIVE","topic_names":["users","orders"]}]`
		// The confluent command prints these, the second with --include-topics.
		links = `[{"link_name":"old","link_id":"x","state":"ACTIVE"}]`
		rows  = `[{"link_name":"old","link_id":"x","state":"ACTIVE","topic_name":"orders"},{"link_name":"old","link_id":"x","state":"ACTIVE","topic_name":"users"}]`

		unknown = "no listing shows which mirror topics the link has"
	)
	topic := func(linkName, name, status string) string {
		return fmt.Sprintf(`[{"link_name":%q,"mirror_topic_name":%q,"mirror_status":%q}]`, linkName, name, status)
	}
	users := topic("old", "users", "ACTIVE")

	for name, c := range map[string]struct {
		listed []string
		doubt  string
	}{
		"a STOPPED topic":            {[]string{off, users, topic("old", "orders", "STOPPED")}, "the topic orders is STOPPED"},
		"a PAUSED topic":             {[]string{off, topic("old", "orders", "PAUSED")}, "the topic orders is PAUSED"},
		"a source that is down":      {[]string{off, topic("old", "orders", "SOURCE_UNAVAILABLE")}, "the topic orders is SOURCE_UNAVAILABLE"},
		"a sync that is not listed":  {[]string{topic("old", "orders", "STOPPED")}, "the topic orders is STOPPED"},
		"no list of mirror topics":   {[]string{off, names}, "the topic users has no listed status"},
		"a list of only some topics": {[]string{off, names, users}, "the topic orders has no listed status"},
		"a link without its topics":  {[]string{off, links}, unknown},
		"an empty, filtered list":    {[]string{off, links, `[]`}, unknown},
		"only another link's topics": {[]string{off, links, topic("other", "orders", "ACTIVE")}, unknown},
		"a row for each topic":       {[]string{off, rows}, "the topic orders has no listed status"},
		"rows, and only some topics": {[]string{off, rows, users}, "the topic orders has no listed status"},
		"names, and a later list":    {[]string{off, names, links, users}, "the topic orders has no listed status"},

		"rows of ACTIVE topics":         {[]string{off, rows, users, topic("old", "orders", "ACTIVE")}, ""},
		"only ACTIVE topics are listed": {[]string{off, links, users}, ""},
		"ACTIVE topics":                 {[]string{off, names, users, topic("old", "orders", "ACTIVE")}, ""},
		"no topic":                      {[]string{off, `[{"link_name":"old","cluster_link_id":"x","link_state":"ACTIVE","topic_names":[]}]`}, ""},
		"a topic of another link":       {[]string{off, users, topic("other", "orders", "STOPPED")}, ""},
		"a sync that is on already":     {[]string{on, topic("old", "orders", "STOPPED")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			findings, commands := findingsOf(t, wantsACLSync("true"), append(c.listed, address)...)
			staysOff := c.doubt != ""
			if strings.Contains(commands, "acl.") == staysOff || !strings.Contains(commands, "consumer.offset.sync.ms=5000") {
				t.Errorf("want the other change, and those of the ACL sync left out: %t; the commands are\n%s", staysOff, commands)
			}
			if strings.Contains(findings, "error old: acl.sync.enable and acl.filters are not set: "+c.doubt) != staysOff {
				t.Errorf("want an error with %q: %t; the findings are\n%s", c.doubt, staysOff, findings)
			}
		})
	}

	t.Run("the sync can be turned off", func(t *testing.T) {
		findings, commands := findingsOf(t, wants("acl.sync.enable", "false"), address, on, topic("old", "orders", "STOPPED"))
		if !strings.Contains(commands, "acl.sync.enable=false") || strings.Contains(findings, "error") {
			t.Errorf("%s%s", findings, commands)
		}
	})

	t.Run("the hint names the listing that is missing", func(t *testing.T) {
		l := listed(t, address, off, links)
		l.LocalCluster = "west"
		_, findings := doctor.Plan(l, []*reader.File{reader.ReadFile("x.json", []byte(wantsACLSync("true")), reader.JSON)}, "", nil)
		if said := fmt.Sprint(findings); !strings.Contains(said, "Add the output of: confluent kafka mirror list --link old --cluster west") {
			t.Error(said)
		}
	})

	t.Run("the finding names the cluster and the command", func(t *testing.T) {
		l := listed(t, address, off, topic("old", "orders", "STOPPED"))
		l.LocalCluster = "west"
		_, findings := doctor.Plan(l, []*reader.File{reader.ReadFile("x.json", []byte(wantsACLSync("true")), reader.JSON)}, "", nil)
		said := fmt.Sprint(findings)
		for _, want := range []string{"production may run on west, whose ACLs", "confluent kafka link configuration update old --config acls.config --cluster west"} {
			if !strings.Contains(said, want) {
				t.Errorf("the findings lack %q: %s", want, said)
			}
		}
	})
}

func TestAScriptThatCreatesALinkWithTheACLSyncWarns(t *testing.T) {
	l := listed(t, `[{"link_name":"other","cluster_link_id":"x","link_state":"ACTIVE"}]`)
	for enable, warns := range map[string]bool{"true": true, "false": false} {
		files := []*reader.File{reader.ReadFile("x.json", []byte(wantsACLSync(enable)), reader.JSON)}
		script := doctor.PlanScript(l, files, "", nil)
		if !strings.Contains(script, "acl.sync.enable="+enable) || strings.Contains(script, "LEFT OUT") ||
			strings.Contains(script, "WARNING: link old: the link is created with acl.sync.enable") != warns {
			t.Errorf("want the whole link with the sync %s, and a warning: %t; the script is\n%s", enable, warns, script)
		}
	}
}
