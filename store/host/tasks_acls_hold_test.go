package host_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

var syncAllACLs = []string{"acl.sync.enable", "true", "acl.filters", `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`}

// setAccess replaces the ACLs. They are words such as +ann for an ALLOW, and -bob for a DENY, all on the topic a.
func (b *broker) setAccess(words string) {
	var acls []validate.ACL
	for word := range strings.FieldsSeq(words) {
		acl := annMayRead("a")[0]
		acl.Principal = "User:" + word[1:]
		if word[0] == '-' {
			acl.Permission = "DENY"
		}
		acls = append(acls, acl)
	}
	b.with(func() { b.acls = acls })
}

// wantAccess waits for some rounds. It then checks the ACLs, and that the task and the health check have an alarm with
// these words, or none.
func (b *broker) wantAccess(words, alarm string) {
	b.t.Helper()
	time.Sleep(2 * time.Minute)
	var got []string
	b.with(func() {
		for _, a := range b.acls {
			got = append(got, map[string]string{"ALLOW": "+", "DENY": "-"}[a.Permission]+strings.TrimPrefix(a.Principal, "User:"))
		}
	})
	if slices.Sort(got); strings.Join(got, " ") != words {
		b.t.Errorf("%s has the ACLs %q, want %q", b.id, got, words)
	}

	if alarm == "" {
		b.wantTask(link.TaskACLSync, link.TaskActive, "")
		return
	}
	b.wantTask(link.TaskACLSync, link.TaskInError, link.TaskUnknownTopicOrPartition)
	b.wantMessage(link.TaskACLSync, alarm)
	if b.monitor.Status().Err() == nil {
		b.t.Error("the health check passes")
	}
}

const onlyRevokes, changesNothing = "only removes ALLOWs", "no ACL is changed"

// withAccess returns a running west that mirrors the topic a, and has copied these ACLs.
func withAccess(t *testing.T, words string) (east, west *broker, restart func(down func())) {
	east, west = newBrokers(t)
	east.setAccess(words)
	west.link(syncAllACLs...)
	west.mirror("a")
	stop := west.run()
	west.wantAccess(words, "")
	return east, west, func(down func()) {
		west.must(stop())
		down()
		stop = west.run()
	}
}

func TestEveryChangeOfACLsArrivesWhileATopicCopies(t *testing.T) {
	beside := func(verb link.Verb) func(east, west *broker) {
		return func(_, west *broker) {
			west.mirror("A", "z")
			settle()
			west.alter(verb, "A", "z")
		}
	}
	for name, before := range map[string]func(east, west *broker){
		"alone":                   func(_, _ *broker) {},
		"while it is paused":      func(_, west *broker) { west.alter(link.Pause, "a") },
		"beside promoted ones":    beside(link.Promote),
		"beside failed over ones": beside(link.Failover),
		"after a teardown of newer ones": func(east, west *broker) {
			newer := numberedTopics("A", 20)
			west.mirror(newer...)
			settle()
			for _, topic := range newer {
				east.remove(topic)
			}
		},
	} {
		for _, restarts := range []bool{false, true} {
			bubbleRun(t, fmt.Sprint(name, "/restarts: ", restarts), func(t *testing.T) {
				east, west, restart := withAccess(t, "+ann +bob")
				before(east, west)
				settle()
				for _, words := range []string{"+bob", "+bob +cat -eve", "+bob +cat", ""} {
					if restarts {
						restart(func() { east.setAccess(words) })
					} else {
						east.setAccess(words)
					}
					west.wantAccess(words, "")
				}
			})
		}
	}
}

func TestACLsAfterTheLastTopicHasStopped(t *testing.T) {
	const before = "+ann +bob -eve"
	for name, c := range map[string]struct{ source, want, alarm string }{
		"a revocation":                 {"+bob -eve", "+bob -eve", ""},
		"a grant":                      {"+ann +bob +cat -eve", before, onlyRevokes},
		"a grant beside a revocation":  {"+bob +cat -eve", "+bob -eve", "differences: 1, such as ALLOW User:cat READ on LITERAL TOPIC 'a' from host *, which only the other cluster has"},
		"the old cluster is closed":    {"+ann +bob -* -eve", before, onlyRevokes},
		"the old cluster is cleared":   {"", before, changesNothing},
		"a DENY and an ALLOW are gone": {"+bob", before, "differences: 2, such as ALLOW User:ann READ on LITERAL TOPIC 'a' from host *, which only this cluster has"},
	} {
		for when, change := range map[string]func(east *broker, restart func(func())){
			"the source topic exists": func(east *broker, _ func(func())) { east.setAccess(c.source) },
			"it was deleted first": func(east *broker, _ func(func())) {
				east.remove("a")
				time.Sleep(time.Minute)
				east.setAccess(c.source)
			},
			"during a restart": func(east *broker, restart func(func())) {
				east.remove("a")
				restart(func() { east.setAccess(c.source) })
			},
		} {
			bubbleRun(t, name+"/"+when, func(t *testing.T) {
				east, west, restart := withAccess(t, before)
				west.alter(link.Promote, "a")
				settle()
				change(east, restart)
				west.wantAccess(c.want, c.alarm)
			})
		}
	}
}

func TestAReturningSourceUndoesNoLockOut(t *testing.T) {
	for words, alarm := range map[string]string{"+bob +cat -eve": changesNothing, "+bob": onlyRevokes} {
		bubbleRun(t, words, func(t *testing.T) {
			_, west, _ := withAccess(t, "+ann +bob +eve")
			west.loseSource()
			west.failOver("a")
			west.setAccess(words)
			time.Sleep(10 * time.Minute)

			west.peer.Store(nil)
			west.hook.Store(nil)
			time.Sleep(5 * time.Minute)
			west.wantAccess(words, alarm)
		})
	}
}

func TestARebuiltSourceThatIsFilledSlowlyRemovesNoACL(t *testing.T) {
	for _, failsOver := range []bool{false, true} {
		bubbleRun(t, fmt.Sprint("failed over: ", failsOver), func(t *testing.T) {
			const all = "+ann +bob +cat"
			east, west, restart := withAccess(t, all)
			if failsOver {
				west.failOver("a")
			}
			east.rebuild()
			for _, words := range []string{"", "+ann", "+ann +bob"} {
				restart(func() { east.setAccess(words) })
				west.wantAccess(all, changesNothing)
			}
			east.setAccess(all)
			west.wantAccess(all, "")
		})
	}
}

func TestACLsBetweenTwoWaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, _ := withAccess(t, "+ann +bob +cat")
		west.alter(link.Promote, "a")
		settle()
		east.setAccess("+bob +cat +dan")
		west.wantAccess("+bob +cat", onlyRevokes)

		west.mirror("second")
		time.Sleep(time.Minute)
		east.setAccess("+cat +dan")
		west.wantAccess("+cat", onlyRevokes)

		west.setAccess("+cat +dan")
		time.Sleep(time.Minute)
		east.setAccess("+dan +fay -eve")
		west.wantAccess("+dan +fay -eve", "")
	})
}

func TestTheSyncOfACLsGoesOnAfterAFailback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newBrokers(t)
		east.setAccess("+ann -bob")
		east.link("link.mode", "BIDIRECTIONAL")
		west.link(append([]string{"link.mode", "BIDIRECTIONAL"}, syncAllACLs...)...)
		west.mirror("a")
		east.run()
		west.run()
		west.wantAccess("+ann -bob", "")

		west.alter(link.ReverseAndStart, "a")
		time.Sleep(time.Minute)
		east.setAccess("+ann +cat")
		west.wantAccess("+ann -bob", changesNothing)

		east.alter(link.ReverseAndStart, "a")
		west.wantAccess("+ann +cat", "")
	})
}

func TestOnlyRevocationsArriveWhileTheSourceDescribesNoTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, _ := withAccess(t, "+ann +bob")
		west.alter(link.Pause, "a")
		west.peer.Store(new(store.Peer(&fake.Peer{Peer: east.cluster, BeforeTopic: func(ctx context.Context, _ string) error {
			return wait(ctx, time.Hour)
		}})))
		east.setAccess("+bob +cat")
		time.Sleep(5 * time.Minute)
		west.wantACLs("a")
		west.wantTask(link.TaskACLSync, link.TaskInError, link.TaskInternalError)

		west.peer.Store(nil)
		west.wantAccess("+bob +cat", "")
	})
}

func TestEqualACLsCostNoQuestionAboutATopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west, _ := withAccess(t, "+ann")
		west.alter(link.Pause, "a")
		settle()
		var asked atomic.Int64
		west.peer.Store(new(store.Peer(&fake.Peer{Peer: east.cluster, BeforeTopic: func(context.Context, string) error {
			asked.Add(1)
			return nil
		}})))
		time.Sleep(10 * time.Minute)
		if asked.Load() != 0 {
			t.Errorf("east was asked %d times", asked.Load())
		}
	})
}
