package tasksync_test

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// grantBeside lets the source grant a permission. The link has these mirror topics, whose sources exist.
func (p *process) grantBeside(topics ...string) {
	p.mirrored, p.remote.acls = topics, mayRead("new")
	for _, name := range topics {
		p.newTopic(name)
	}
}

func TestWhichMirrorTopicsCopy(t *testing.T) {
	exists := store.PeerTopic{Exists: true, ID: "id"}
	for name, c := range map[string]struct {
		status   link.MirrorStatus
		sourceID string
		isRecent bool
		source   store.PeerTopic
		copies   bool
	}{
		"active":                       {status: link.MirrorActive, sourceID: "id", source: exists, copies: true},
		"paused just now":              {status: link.MirrorPaused, sourceID: "id", isRecent: true, source: exists, copies: true},
		"its source has no ids":        {status: link.MirrorActive, source: store.PeerTopic{Exists: true}, copies: true},
		"its source has lost its ids":  {status: link.MirrorActive, sourceID: "id", source: store.PeerTopic{Exists: true}, copies: true},
		"active just now":              {status: link.MirrorActive, sourceID: "id", isRecent: true, source: exists},
		"it has not seen its source":   {status: link.MirrorActive, source: exists},
		"its source was created again": {status: link.MirrorActive, sourceID: "old", source: exists},
		"its source is missing":        {status: link.MirrorActive, sourceID: "id"},
		"failed":                       {status: link.MirrorFailed, sourceID: "id", source: exists},
	} {
		run(t, aclTask, name, func(_ *testing.T, p *process) {
			p.grantBeside("a-stopped", "b")
			p.remote.topics["b"] = c.source
			p.editMirror = func(m *store.Mirror) {
				m.State.Status, m.SourceID = c.status, c.sourceID
				if m.Topic == "a-stopped" {
					m.State.Status = link.MirrorStopped
				}
				if c.isRecent {
					m.StateTime = time.Now()
				}
			}
			p.start()
			if c.copies {
				p.wantCalls("alter acls", "+new")
				return
			}
			p.wantCalls("alter acls")
			p.wantTask(aclTask, link.TaskUnknownTopicOrPartition, "only removes ALLOWs")
		})
	}
}

func TestNoGrantArrivesWhileItIsUnknownWhetherATopicCopies(t *testing.T) {
	for _, call := range []string{"ReadMirrors", "remote PeerTopic"} {
		run(t, aclTask, call, func(_ *testing.T, p *process) {
			p.grantBeside("a")
			p.fail(call, errDenied)
			p.start()
			p.wantCalls("alter acls")
			p.wantTask(aclTask, link.TaskAuthorizationError, "denied")

			p.fail(call, nil)
			p.pass(period)
			p.wantCalls("alter acls", "+new")
		})
	}

	run(t, aclTask, "unless another topic answers", func(_ *testing.T, p *process) {
		p.grantBeside("a", "b")
		p.failFor("remote PeerTopic", errDenied, "a")
		p.start()
		p.wantCalls("alter acls", "+new")
	})
}

func TestAnErrorDoesNotEndAHoldOfACLs(t *testing.T) {
	run(t, aclTask, "it is logged", func(_ *testing.T, p *process) {
		p.grantBeside("a")
		delete(p.remote.topics, "a")
		p.start()
		p.fail("remote acls", errDenied)
		p.pass(period)
		p.wantTask(aclTask, link.TaskUnknownTopicOrPartition, "only removes ALLOWs")
		p.wantLogged("can't be compared", 1)
	})
}
