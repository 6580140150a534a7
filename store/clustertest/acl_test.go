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
	for name, want := range map[string]string{"acls-of-an-empty-name": "resourceFilter.name is blank", "acls-with-a-misspelt-member": "principle"} {
		t.Run(name, func(t *testing.T) {
			w := withStoredLink(t, name)
			own := clustertest.ACL{ResourceType: "TOPIC", PatternType: "PREFIXED", Name: "payroll", Principal: "User:hr", Host: "*", Operation: "READ", Permission: "ALLOW"}
			w.SetACL("west", own, true)
			w.Advance(time.Minute)

			if !slices.Contains(w.World.ACLs("west"), own) {
				t.Error("the sync has removed an ACL of the destination")
			}
			l, err := w.Cluster("west").GetLink(t.Context(), name)
			task := l.Tasks[slices.Index(link.TaskNames(), link.TaskACLSync)]
			if err != nil || task.Error != link.TaskMisconfigurationError || !strings.Contains(task.Message, want) {
				t.Errorf("the task is %+v, %v", task, err)
			}
		})
	}
}
