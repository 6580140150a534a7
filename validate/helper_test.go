package validate

import (
	"encoding/json"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// Values that many tests share.
const (
	brokerA = "broker-a.example.com:9092"
	brokerB = "broker-b.example.com:9092"

	plainLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="wonder";`
	scramLogin = `org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="wonder";`
	cloudLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="ABCDEFGHIJ234567" password="wonder";`
	oauthLogin = `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="link" clientSecret="wonder";`

	allGroups = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	allACLs   = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
)

// asTemplate checks a request whose placeholders are filled in later.
var asTemplate = &Options{Template: true}

// syncingACLs are the configs of a half that copies all ACLs.
var syncingACLs = []string{
	"acl.sync.enable", "true", "acl.filters",
	`{"aclFilters":[{"resourceFilter":{"resourceType":"ANY","patternType":"ANY"},"accessFilter":{"operation":"ANY","permissionType":"ANY"}}]}`,
}

// The sets of all topics and all groups.
var (
	everyTopic = topicFilter(filterRule{Name: "*"})
	everyGroup = groupFilter(filterRule{Name: "*"})
)

// pairOf is CheckBetween for two requests of which nothing else is known.
func pairOf(a, b *link.CreateRequest) (Shape, Problems) {
	if b == nil {
		return CheckBetween(&Definition{Request: a}, nil)
	}
	return CheckBetween(&Definition{Request: a}, &Definition{Request: b})
}

// topicFilter and groupFilter are sets of the names that rules select.
func topicFilter(rules ...filterRule) *FilterSet { return newFilterSet(rules, false) }

func groupFilter(rules ...filterRule) *FilterSet { return newFilterSet(rules, true) }

// dest is the configs of a half that dials broker-a and has these too.
func dest(pairs ...string) []string {
	return append([]string{"bootstrap.servers", brokerA}, pairs...)
}

// bodyWith is the body of a request with these configs.
func bodyWith(pairs ...string) []byte { return link.NewCreateRequest(pairs...).AppendJSON(nil) }

// example is that of a rule, as far as tests of this package look at it.
type example struct {
	Edition string
	Body    json.RawMessage
	Act     json.RawMessage
	Other   json.RawMessage
	Alone   bool
}

func exampleOf(t testing.TB, r *Rule) (e example) {
	t.Helper()
	if r.Example != "" {
		if err := json.Unmarshal([]byte(r.Example), &e); err != nil {
			t.Fatalf("%s: %v", r.Code, err)
		}
	}
	return e
}

// exampleRequests are the requests of the examples about one half.
func exampleRequests(t testing.TB) (list []*link.CreateRequest) {
	t.Helper()
	for _, r := range rules {
		if e := exampleOf(t, r); e.Body != nil && e.Act == nil && e.Other == nil {
			if req := link.DecodeCreateRequest(e.Body); req != nil {
				list = append(list, req)
			}
		}
	}
	return list
}
