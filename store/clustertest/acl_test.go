package clustertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

func TestDoubtfulFilterRemovesNoACL(t *testing.T) {
	for name, c := range map[string]struct{ resource, access, want string }{
		"empty name":      {`,"name":""`, "", "resourceFilter.name is blank"},
		"misspelt member": {"", `,"principle":"User:orders"`, "principle"},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.NewT(t, "east", "west")
			own := clustertest.ACL{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "payroll", Principal: "User:hr", Host: "*", Operation: "READ", Permission: "ALLOW"}
			w.SetACL("west", own, true)
			w.Link("dr", "east", "west", "acl.sync.enable", "true", "acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"prefixed"`+
				c.resource+`},"accessFilter":{"operation":"any","permissionType":"any"`+c.access+`}}]}`)
			w.Advance(time.Minute)

			if !slices.Contains(w.World.ACLs("west"), own) {
				t.Error("the sync has removed an ACL of the destination")
			}
			l, err := w.Cluster("west").GetLink(t.Context(), "dr")
			task := l.Tasks[slices.Index(link.TaskNames(), link.TaskACLSync)]
			if err != nil || task.Error != link.TaskMisconfigurationError || !strings.Contains(task.Message, c.want) {
				t.Errorf("the task is %+v, %v", task, err)
			}
		})
	}
}
