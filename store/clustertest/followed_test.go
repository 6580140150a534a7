package clustertest_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// allGroupsBut returns the configs of a link that syncs the offsets of all groups, except those of an entry.
func allGroupsBut(entry string) []string {
	return []string{
		"consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"},` + entry + `]}`,
	}
}

func aclsOfPrincipal(principal string) []string {
	return []string{"acl.sync.enable", "true", "acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},` +
		`"accessFilter":{"operation":"any","permissionType":"any","principal":` + strconv.Quote(principal) + `}}]}`}
}

// linkedWith returns two clusters of which west has the link dr, and the store's answer to its request. East has the
// topic orders with five records.
func linkedWith(t *testing.T, configs ...string) (*clustertest.T, store.LinkResult) {
	t.Helper()
	w := clustertest.NewT(t, "east", "west")
	w.UseKafkaLogs()
	request := link.NewCreateRequest(append([]string{"bootstrap.servers", w.Address("east")}, configs...)...)
	created, err := w.Cluster("west").CreateLink(t.Context(), "dr", request, nil)
	if err != nil {
		t.Fatal(err)
	}

	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 5)
	return w, created
}

// warningCodes returns the codes of the problems that are no infos.
func warningCodes(problems validate.Problems) (codes []link.Code) {
	for _, p := range problems {
		if p.Severity != validate.SeverityInfo {
			codes = append(codes, p.Code)
		}
	}
	return codes
}

// Each warning is true: the link does not do what its configs were meant to say.
func TestTheStoreWarnsOfWhatItDoesNotFollow(t *testing.T) {
	copiesNoOffset := func(w *clustertest.T) bool { return len(w.Groups("west")) == 0 }
	copiesNoRecord := func(w *clustertest.T) bool { return !slices.Equal(w.EndOffsets("west", "orders"), []int64{5}) }
	copiesNoACL := func(w *clustertest.T) bool { return len(w.ACLs("west")) == 0 }
	copiesRetention := func(w *clustertest.T) bool {
		return w.World.TopicConfigs("west", "orders")["retention.ms"] == "86400000"
	}
	copiesNoRetention := func(w *clustertest.T) bool { return !copiesRetention(w) }
	switchedBy := func(value string) []string {
		configs := allGroupsBut(`{"name":"other","patternType":"LITERAL","filterType":"EXCLUDE"}`)
		configs[1] = value
		return configs
	}

	for name, c := range map[string]struct {
		configs []string
		code    link.Code
		effect  func(*clustertest.T) bool
	}{
		"reference in a switch": {switchedBy("${file:/etc/link:sync}"), "value-not-followed", copiesNoOffset},
		"control in a switch":   {switchedBy("true\x01"), "value-not-followed", copiesNoOffset},
		// Read as a name, this would not exclude app-prod.
		"placeholder in a group":     {allGroupsBut(`{"name":"app-${ENV}","patternType":"LITERAL","filterType":"EXCLUDE"}`), "value-not-followed", copiesNoOffset},
		"placeholder in a principal": {aclsOfPrincipal("User:<id>"), "value-not-followed", copiesNoACL},
		"placeholder as the list":    {[]string{"topic.config.sync.include", "${CONFIGS}"}, "value-not-followed", copiesNoRetention},
		"empty list":                 {[]string{"topic.config.sync.include", ""}, "value-not-followed", copiesRetention},
		"placeholder as the start":   {[]string{"mirror.start.offset.spec", "${START}"}, "value-not-followed", copiesNoRecord},
		"timestamp with a word":      {[]string{"mirror.start.offset.spec", "2025-01-31T08:00:00 UTC"}, "start-offset-unknown", copiesNoRecord},
	} {
		t.Run(name, func(t *testing.T) {
			w, created := linkedWith(t, c.configs...)
			if got := warningCodes(created.Problems); !slices.Equal(got, []link.Code{c.code}) {
				t.Errorf("the warnings are %v, want %s", got, c.code)
			}

			w.SetTopicConfig("east", "orders", "retention.ms", "86400000")
			w.CommitOffsets("east", "app-prod", "orders", 2)
			w.SetACL("east", readerOfOrders("User:ann"), true)
			w.Mirror("west", "dr", "orders")
			w.Settle()
			if !c.effect(w) {
				t.Error("the link does not have the effect that the warning names")
			}
		})
	}
}

func readerOfOrders(principal string) clustertest.ACL {
	return clustertest.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: "orders", Principal: principal, Host: "*", Operation: "READ", Permission: "ALLOW"}
}

func TestAPrincipalWithSignsIsFollowedWithoutAWarning(t *testing.T) {
	for _, principal := range []string{`User:CN=app [prod],O=Acme`, `User:CORP\svc$prod`, `User:ann@example.com@REALM`} {
		t.Run(principal, func(t *testing.T) {
			w, created := linkedWith(t, aclsOfPrincipal(principal)...)
			w.SetACL("east", readerOfOrders(principal), true)
			w.Settle()
			if acls, warnings := w.ACLs("west"), warningCodes(created.Problems); len(acls) != 1 || len(warnings) > 0 {
				t.Errorf("west has the ACLs %v, after the warnings %v; want the copy, and no warning", acls, warnings)
			}
		})
	}
}

func TestAnExclusionIsFollowed(t *testing.T) {
	for name, c := range map[string]struct{ group, entry string }{
		"topicTypes in small letters": {"moved", `{"name":"moved","patternType":"LITERAL","filterType":"EXCLUDE","topicTypes":["local_mirror"]}`},
		"shortened as the hint says":  {"[prod]billing", `{"name":"[prod","patternType":"PREFIXED","filterType":"EXCLUDE"}`},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := linkedWith(t, allGroupsBut(c.entry)...)
			w.CommitOffsets("east", c.group, "orders", 2)
			w.CommitOffsets("east", "other", "orders", 2)
			w.Mirror("west", "dr", "orders")
			w.Settle()
			if groups := w.Groups("west"); !slices.Equal(groups, []string{"other"}) {
				t.Errorf("west has the groups %v, want only other", groups)
			}
		})
	}
}

func TestALongIsReadWithAllItsBits(t *testing.T) {
	_, created := linkedWith(t, "connections.max.idle.ms", "2592000000")
	if got := created.Duration("connections.max.idle.ms"); got != 30*24*time.Hour || len(created.Problems) > 0 {
		t.Errorf("the duration is %v, with the problems %v; want 30 days, and none", got, created.Problems)
	}
}

// The following tests keep the meaning of values that stored links may have.

func TestANoBreakSpaceStopsNoLink(t *testing.T) {
	w, _ := linkedWith(t, "mirror.start.offset.spec", "earliest\u00a0")
	w.Mirror("west", "dr", "orders")
	w.Settle()
	if ends := w.EndOffsets("west", "orders"); !slices.Equal(ends, []int64{5}) {
		t.Errorf("the mirror topic ends at %v, want [5]", ends)
	}
}

func TestAMirrorTopicWithoutTheRetentionOfItsSourceKeepsItsRecords(t *testing.T) {
	const null, forEver = `{"name":"retention.ms","value":null}`, `{"name":"retention.ms","value":"-1"}`
	for name, c := range map[string]struct {
		link      []string
		topic     string
		wantStart int64
	}{
		"the retention is synced": {nil, "", 3},
		"null":                    {nil, null, 0},
		"for ever, and null":      {nil, forEver + "," + null, 0},
		"a control in the list":   {[]string{"topic.config.sync.include", "cleanup.policy,retention.bytes,retention.ms\x01"}, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := linkedWith(t, c.link...)
			request := link.DecodeCreateMirrorRequest([]byte(`{"source_topic_name":"orders","configs":[` + c.topic + `]}`))
			if _, err := w.Cluster("west").CreateMirror(t.Context(), "dr", request, nil); err != nil {
				t.Fatal(err)
			}
			w.Settle()

			w.DeleteRecords("east", "orders", 0, 3)
			w.Settle()
			if start := w.Logs("west", "orders")[0].Start; start != c.wantStart {
				t.Errorf("the mirror topic starts at %d, want %d", start, c.wantStart)
			}
		})
	}
}

// A transport that reads ValueOrDefault must go on checking host names.
func TestAnEmptyValueSwitchesNoCheckOff(t *testing.T) {
	for _, key := range []string{"ssl.endpoint.identification.algorithm", "local.ssl.endpoint.identification.algorithm"} {
		request := link.NewCreateRequest(key, "")
		if got := (&store.Link{Configs: request.Configs}).ValueOrDefault(key); got != "https" {
			t.Errorf("%s is %q, want https", key, got)
		}
		if value, isSet := request.Value(key); value != "" || !isSet {
			t.Errorf("in the request, %s is %q and %t, want it empty and set", key, value, isSet)
		}
	}
}
