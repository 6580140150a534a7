package doctor_test

import (
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
)

// A sync copies nothing if its filters are missing or select nothing. What a listing may hide is no finding.
func TestSyncs(t *testing.T) {
	const all = `{"groupFilters": [{"name": "*","patternType": "LITERAL","filterType": "INCLUDE"}]}`
	described := func(name string, configs ...string) string {
		text := "Dynamic configs for cluster-link " + name + " are:\n"
		for _, c := range configs {
			text += "  " + c + " sensitive=false synonyms={}\n"
		}
		return text
	}
	unnamed := func(enabled, filters string) string {
		return `[{"config_name":"acl.sync.enable","config_value":"` + enabled + `"},{"config_name":"acl.filters","config_value":"` + filters + `"}]`
	}
	for _, tt := range []struct{ name, text, want string }{
		{"empty", described("ferry", "acl.sync.enable=TRUE", "acl.filters="), "ferry: acl.sync.enable is true, but acl.filters is empty"},
		{"null", described("ferry", "acl.sync.enable=true", "acl.filters=null"), "ferry: acl.sync.enable is true, but acl.filters is empty"},
		{"no entries", described("ferry", "auto.create.mirror.topics.enable=true", `auto.create.mirror.topics.filters={"topicFilters": []}`), "ferry: auto.create.mirror.topics.enable is true, but auto.create.mirror.topics.filters selects nothing"},
		{"only an EXCLUDE", described("ferry", "consumer.offset.sync.enable=true", "consumer.offset.group.filters="+strings.Replace(all, "IN", "EX", 1)), "ferry: consumer.offset.sync.enable is true, but consumer.offset.group.filters selects nothing"},
		{"not in the whole list", described("ferry", "link.mode=DESTINATION", "consumer.offset.sync.enable=true"), "ferry: consumer.offset.sync.enable is true, but consumer.offset.group.filters is empty"},
		{"not in a part of the list", described("ferry", "consumer.offset.sync.enable=true"), ""},
		{"set", described("ferry", "consumer.offset.sync.enable=true", "consumer.offset.group.filters="+all), ""},
		{"disabled", described("ferry", "consumer.offset.sync.enable=false", "consumer.offset.group.filters="), ""},
		{"two lists without the names of their links", unnamed("true", "") + unnamed("false", ""), ": acl.sync.enable is true, but acl.filters is empty"},
		{"one link, whose name another list has", unnamed("true", "") + `[{"link_name":"barge","state":"ACTIVE"}]`, "barge: acl.sync.enable is true, but acl.filters is empty"},
	} {
		var l listing.Listing
		if err := l.Add([]byte(tt.text)); err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		got := ""
		for _, f := range doctor.Examine(&l) {
			got += f.Link + ": " + strings.TrimSuffix(f.Text, ", so nothing is synced")
		}
		if got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}
