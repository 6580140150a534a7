package readme_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/validate"
)

func TestACLFilterOfTheManualCopiesAndDeletes(t *testing.T) {
	page, err := os.ReadFile("../../../validate/README.md")
	if err != nil {
		t.Fatal(err)
	}
	filter := regexp.MustCompile(`\{"aclFilters":[^\]]*\]\}`).Find(page)
	if filter == nil {
		t.Fatal("the page has no ACL filter")
	}
	mayRead := func(principal, topic string) validate.ACL {
		return validate.ACL{
			ResourceType: "TOPIC", PatternType: "LITERAL", Name: topic, Principal: principal, Host: "*", Operation: "READ", Permission: "ALLOW",
		}
	}

	w := clustertest.NewT(t, "east", "west")
	w.SetACL("east", mayRead("User:shop", "orders"), true)
	w.SetACL("east", mayRead("User:billing", "orders"), true)
	w.SetACL("west", mayRead("User:shop", "users"), true)
	w.SetACL("west", mayRead("User:audit", "users"), true)
	w.Link("dr", "east", "west", "link.mode", "DESTINATION", "acl.sync.enable", "true", "acl.filters", string(filter))
	w.Settle()

	got := w.ACLs("west")
	if len(got) != 2 || !slices.Contains(got, mayRead("User:shop", "orders")) || !slices.Contains(got, mayRead("User:audit", "users")) {
		t.Errorf("west has %v, want shop on orders and audit on users", got)
	}
}

func TestOffsetsAreNotCopiedBackToASourceTopic(t *testing.T) {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "consumer.offset.sync.enable", "true",
		"consumer.offset.group.filters", `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`)
	w.CreateTopic("east", "orders", 1)
	w.Produce("east", "orders", 10)
	w.Mirror("west", "dr", "orders")
	w.Settle()

	w.CommitOffsets("east", "on-east", "orders", 3)
	w.CommitOffsets("west", "on-west", "orders", 7)
	w.Settle()
	copied, copiedBack := w.Offsets("west", "on-east", "orders"), w.Offsets("east", "on-west", "orders")
	if !slices.Equal(copied, []int64{3}) || slices.Contains(copiedBack, 7) {
		t.Errorf("west got the offsets %v and east got %v, want 3 and none", copied, copiedBack)
	}
}
