package clustertest_test

import (
	"cmp"
	"context"
	"errors"
	"os"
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

// withStoredLink returns clusters that an earlier release has stored, of which west keeps one link. Its name says what
// is wrong with its configs. East has the topic orders with five records.
func withStoredLink(t *testing.T, name string) *clustertest.T {
	t.Helper()
	w := withStoredLinks(t)
	page, err := w.Cluster("west").ListLinks(t.Context(), store.PageQuery{})
	for _, l := range page.Links {
		if l.Name != name {
			err = errors.Join(err, w.Cluster("west").DeleteLink(t.Context(), l.Name, nil))
		}
	}
	if err != nil {
		t.Fatal(err)
	}

	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 5)
	return w
}

func withStoredLinks(t *testing.T) *clustertest.T {
	t.Helper()
	snapshot, err := os.ReadFile("testdata/snapshot-not-followed.json")
	if err != nil {
		t.Fatal(err)
	}
	w := clustertest.NewT(t, "east", "west")
	w.Restore(snapshot)
	return w
}

// Each rejection is earned: a stored link with the value does not do what its configs were meant to say. That link can
// still be changed, failed over and deleted.
func TestTheStoreRejectsWhatItDoesNotFollow(t *testing.T) {
	copiesNoOffset := func(w *clustertest.T) bool { return len(w.Groups("west")) == 0 }
	copiesNoRecord := func(w *clustertest.T) bool { return !slices.Equal(w.EndOffsets("west", "orders"), []int64{5}) }
	copiesNoACL := func(w *clustertest.T) bool { return len(w.ACLs("west")) == 0 }
	copiesRetention := func(w *clustertest.T) bool {
		return w.World.TopicConfigs("west", "orders")["retention.ms"] == "86400000"
	}
	copiesNoRetention := func(w *clustertest.T) bool { return !copiesRetention(w) }
	copiesCards := func(w *clustertest.T) bool { return slices.Contains(w.Topics("west"), "pii.cards") }

	const notFollowed = "value-not-followed"
	for name, c := range map[string]struct {
		code   link.Code
		effect func(*clustertest.T) bool
	}{
		"reference-in-a-switch":      {notFollowed, copiesNoOffset},
		"control-in-a-switch":        {notFollowed, copiesNoOffset},
		"placeholder-in-a-group":     {notFollowed, copiesNoOffset}, // read as a name, it would not exclude app-prod
		"placeholder-in-a-principal": {notFollowed, copiesNoACL},
		"placeholder-as-the-list":    {notFollowed, copiesNoRetention},
		"empty-list":                 {notFollowed, copiesRetention},
		"placeholder-as-the-start":   {notFollowed, copiesNoRecord},
		"timestamp-with-a-word":      {notFollowed, copiesNoRecord},
		"unknown-member":             {notFollowed, copiesCards},
		"exclude-of-a-pattern":       {"filter-copies-excluded", copiesCards},
	} {
		t.Run(name, func(t *testing.T) {
			w := withStoredLink(t, name)
			west := w.Cluster("west")
			_, err := west.CreateLink(t.Context(), "new", &link.CreateRequest{Configs: w.LinkConfigs("west", name)}, nil)
			if !errors.Is(err, &validate.Problem{Code: c.code}) {
				t.Errorf("a new link with these configs gets %v, want %s", err, c.code)
			}

			w.SetTopicConfig("east", "orders", "retention.ms", "86400000")
			w.CommitOffsets("east", "app-prod", "orders", 2)
			w.SetACL("east", readerOfOrders("User:ann"), true)
			w.Mirror("west", name, "orders")
			w.CreateTopic("east", "pii.cards", 1)
			w.Advance(10 * time.Minute)
			if !c.effect(w) {
				t.Error("the stored link does not have the effect that the error names")
			}

			w.SetLinkConfig("west", name, "availability.check.ms", "7000")
			for _, topic := range w.Topics("west") {
				w.Alter("west", name, topic, link.Failover)
				w.Eventually("west", topic, link.MirrorStopped)
			}
			if err := west.DeleteLink(t.Context(), name, nil); err != nil {
				t.Error(err)
			}
		})
	}
}

// The changelog has this query.
func TestAQueryFindsTheStoredLinksWithARejectedValue(t *testing.T) {
	w := withStoredLinks(t)
	w.Link("right", "east", "west", append(allGroupsBut(`{"name":"test","patternType":"LITERAL","filterType":"EXCLUDE"}`),
		"security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", plainLoginWith("winter"))...)

	found := linksWithRejectedValues(t.Context(), t, w.Cluster("west"))
	if len(found) != 14 || slices.Contains(found, "right") {
		t.Errorf("the query finds %v, want the 14 stored links", found)
	}
}

func linksWithRejectedValues(ctx context.Context, t *testing.T, cluster *store.Cluster) (names []string) {
	for query := (store.PageQuery{}); ; {
		page, err := cluster.ListLinks(ctx, query)
		if err != nil {
			t.Fatal(err)
		}
		for _, l := range page.Links {
			for _, p := range validate.Create(&link.CreateRequest{Configs: l.Configs}, &validate.Options{Literal: true}) {
				if p.Code == "value-not-followed" || p.Code == "filter-copies-excluded" {
					names = append(names, l.Name)
				}
			}
		}
		if page.Next == "" {
			break
		}
		query.After = page.Next
	}
	return names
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
		stored    string
		topic     string
		wantStart int64
	}{
		"the retention is synced": {"", "", 3},
		"null":                    {"", null, 0},
		"for ever, and null":      {"", forEver + "," + null, 0},
		"a control in the list":   {"control-in-the-list", "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := linkedWith(t)
			if c.stored != "" {
				w = withStoredLink(t, c.stored)
			}
			request := link.DecodeCreateMirrorRequest([]byte(`{"source_topic_name":"orders","configs":[` + c.topic + `]}`))
			if _, err := w.Cluster("west").CreateMirror(t.Context(), cmp.Or(c.stored, "dr"), request, nil); err != nil {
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
