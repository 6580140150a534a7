package tasksync_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

func mayRead(topics ...string) (acls []validate.ACL) {
	for _, topic := range topics {
		acls = append(acls, validate.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: topic, Principal: "User:ann", Host: "*", Operation: "READ", Permission: "ALLOW"})
	}
	return acls
}

func TestACLsChangeOnlyForAConfirmedCluster(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*process)
		code    link.TaskErrorCode
	}{
		"the local read fails":          {func(p *process) { p.fail("acls", errDenied) }, link.TaskAuthorizationError},
		"the remote read fails":         {func(p *process) { p.fail("remote acls", errDenied) }, link.TaskAuthorizationError},
		"the other half is missing":     {func(p *process) { p.fail("remote Half", store.ErrLinkNotFound) }, link.TaskRemoteLinkNotFound},
		"the other half has another id": {func(p *process) { p.otherHalf = link.ID{2} }, link.TaskRemoteLinkNotFound},
		"the other half is not read":    {func(p *process) { p.fail("remote Half", errBroken) }, ""},
	} {
		run(t, aclTask, name, func(_ *testing.T, p *process) {
			p.local.acls = mayRead("old")
			c.prepare(p)
			p.start()
			p.wantCalls("alter acls")
			p.wantTask(aclTask, c.code, "")
		})
	}

	run(t, aclTask, "one confirmation serves all steps", func(_ *testing.T, p *process) {
		p.local.acls, p.remote.acls = mayRead("old"), mayRead("new")
		p.start()
		p.wantCalls("alter acls", "+new", "-old")
		p.wantCount("remote Half", 1)
	})
}

func TestAChangeOfTheLinkEndsARoundOfACLs(t *testing.T) {
	for name, change := range map[string]func(*process){
		"paused":        func(p *process) { p.link.State.Paused = true },
		"created again": func(p *process) { p.link.ID = link.ID{2} },
		"deleted":       func(p *process) { p.fail("ReadLink", store.ErrLinkNotFound) },
		"other filters": func(p *process) { p.setConfig("acl.filters", `{"aclFilters":[]}`) },
		"switched off":  func(p *process) { p.task(aclTask).State = link.TaskNotConfigured },
	} {
		run(t, aclTask, name, func(_ *testing.T, p *process) {
			p.local.acls, p.remote.acls = mayRead("old"), mayRead("new")
			p.delays["alter acls"] = time.Second
			p.start()
			change(p)
			p.pass(period)
			p.wantCalls("alter acls", "+new")
			p.wantFailing()
		})
	}
}

func TestSearchForRejectedACLs(t *testing.T) {
	run(t, aclTask, "it halves a call", func(_ *testing.T, p *process) {
		p.remote.acls = mayRead("a", "b", "c", "d", "e")
		p.failFor("alter acls", errDenied, "+c")
		p.start()
		p.wantCalls("alter acls", "+a +b +c +d +e", "+a +b +c", "+a +b", "+c", "+d +e")
		p.wantTask(aclTask, link.TaskAuthorizationError, "'c' from host * can't be created: denied")
	})
	run(t, aclTask, "a rejected ACL is last in the next round", func(_ *testing.T, p *process) {
		p.remote.acls = mayRead("a")
		p.failFor("alter acls", errDenied, "+a")
		p.start()
		p.remote.acls = mayRead("a", "b")
		p.pass(period)
		p.wantCalls("alter acls", "+a", "+b +a", "+b", "+a")
	})
	run(t, aclTask, "it ends after 16 splits", func(_ *testing.T, p *process) {
		p.remote.acls = mayRead(numbered("t", 32)...)
		p.fail("alter acls", errDenied)
		p.start()
		p.wantCount("alter acls", 33)
		p.wantTask(aclTask, link.TaskAuthorizationError, "'t0000' from host * can't be created, and others fail too")
	})
	run(t, aclTask, "it ends after 10 seconds", func(_ *testing.T, p *process) {
		p.remote.acls = mayRead(numbered("t", 16)...)
		p.fail("alter acls", errDenied)
		p.delays["alter acls"] = 4 * time.Second
		p.start()
		p.pass(period)
		p.wantSizes("alter acls", 16, 8, 4, 2, 2, 4, 8)
		p.wantTask(aclTask, link.TaskAuthorizationError, "2 ACLs, beginning with")
	})
}
