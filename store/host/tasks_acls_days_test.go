package host_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
)

// aclDays are ways to run a link that copies ACLs. See [aclDay] for the notation, and for the letters of a verdict. An
// upper-case verdict is a limit that the manual names.
var aclDays = []struct {
	name, verdict string
	start         aclStart
	play          func(*aclDay)
}{
	{"the first sync", "", withoutTopics, func(d *aclDay) { d.west.createMirrors("orders", "payments"); d.check() }},
	{"a link only for ACLs", "", withoutTopics, (*aclDay).changeOnEast},
	{"steady, managed on the source", "", oneWay, (*aclDay).changeOnEast},
	{"steady, managed on both", "", oneWay, (*aclDay).changeOnBoth},
	{"steady, managed on the destination", "WT", oneWay, (*aclDay).changeOnWest},
	{"an outage without a failover", "", oneWay, func(d *aclDay) {
		d.loseEast()
		time.Sleep(10 * time.Minute)
		d.order(d.east, "+carol@orders", "+alice@orders")
		d.eastReturns()
	}},
	{"one of two topics is retired, and left FAILED for a while", "rg", oneWay, func(d *aclDay) {
		d.retirePayments()
		d.changeOnEast()
		d.endHold(func() { d.deleteOnWest("payments") })
	}},
	{"one of two topics is retired, and deleted on both", "", oneWay, func(d *aclDay) {
		d.retirePayments()
		d.deleteOnWest("payments")
		d.changeOnEast()
	}},
	{"a topic is paused and resumed", "", oneWay, func(d *aclDay) {
		for _, grant := range []string{"+carol@orders", "+dan@orders"} {
			d.alter(d.west, link.Pause, "orders")
			time.Sleep(1500 * time.Millisecond)
			d.step(func() { d.west.alter(link.Resume, "orders"); d.order(d.east, grant, "") })
		}
	}},
	{"a drill of one topic", "rg", oneWay, func(d *aclDay) { d.drill(d.changeOnEast, "payments") }},
	{"a drill of all topics", "rg", oneWay, func(d *aclDay) { d.drill(d.changeOnEast, "orders", "payments") }},
	{"a drill with a test user", "n", oneWay, func(d *aclDay) {
		d.drill(func() {
			d.step(func() { d.order(d.west, "+tester@payments", "") })
			d.step(func() { d.order(d.west, "", "+tester@payments") })
		}, "payments")
	}},

	{"a migration, managed on the source", "rg", oneWay, func(d *aclDay) { d.migrate(); d.changeOnEast() }},
	{"a migration, managed on the destination", "n", oneWay, func(d *aclDay) { d.migrate(); d.changeOnWest() }},
	{"a migration, managed on both", "", oneWay, func(d *aclDay) { d.migrate(); d.changeOnBoth() }},
	{"a migration, cleaned at once", "n", oneWay, func(d *aclDay) {
		d.migrate()
		d.step(func() { d.east.changeACLs("", aclsOfBoth) })
		d.step(func() { d.east.remove("orders"); d.east.remove("payments") })
	}},
	{"a migration, cleaned user by user", "n", oneWay, func(d *aclDay) {
		d.migrate()
		d.step(func() { d.east.changeACLs("", "+alice@orders +alice@payments +alice@#shop") })
	}},
	{"a migration, closed", "n", oneWay, func(d *aclDay) { d.migrate(); d.closeEast("-*@orders -*@payments") }},
	{"a migration, closed while the promotion waits", "n", oneWay, func(d *aclDay) {
		d.west.on(failing("remote configs", errBackendDown))
		d.alter(d.west, link.Promote, "orders", "payments")
		d.west.wantStatus(link.MirrorPendingStopped, "orders")
		d.closeEast("-*@orders -*@payments")
		d.west.hook.Store(nil)
		d.check()
	}},
	{"a migration, closed before the promotion", "T", oneWay, func(d *aclDay) {
		d.east.changeACLs("-*@orders", "")
		time.Sleep(time.Minute)
		d.migrate()
		d.check()
	}},

	{"waves, managed on the source", "rg", oneWay, func(d *aclDay) {
		d.promotePayments()
		d.changeOnEast()
		d.step(func() { d.order(d.east, "", "+alice@payments") })
	}},
	{"waves, managed on the destination", "n", oneWay, func(d *aclDay) {
		d.promotePayments()
		d.step(func() { d.order(d.west, "+carol@payments +carol@#billing", "") })
		d.step(func() { d.order(d.west, "-mallory@payments", "+alice@payments +audit@pay*") })
	}},
	{"waves, managed on both", "", oneWay, func(d *aclDay) { d.promotePayments(); d.changeOnBoth() }},
	{"waves, cleaned", "n", oneWay, func(d *aclDay) {
		d.promotePayments()
		d.step(func() { d.east.changeACLs("", aclsOfPayments) })
	}},
	{"waves, closed", "n", oneWay, func(d *aclDay) { d.promotePayments(); d.closeEast("-*@payments") }},
	{"waves, a second link copies the ACLs", "", oneWay, func(d *aclDay) {
		d.promotePayments()
		d.moveSyncToSecondLink()
		d.changeOnEast()
	}},

	{"a failover with a grant", "n", oneWay, func(d *aclDay) {
		d.failOver("orders", "payments")
		d.order(d.west, "+carol@orders", "")
		d.eastReturns()
	}},
	{"a failover with a lock-out", "n", oneWay, func(d *aclDay) { d.failOver("orders", "payments"); d.lockOut(); d.eastReturns() }},
	{"a failover of one topic", "n", oneWay, func(d *aclDay) { d.failOver("orders"); d.lockOut(); d.eastReturns() }},
	{"a failback, after the lock-out was repeated", "n", bothWays, func(d *aclDay) {
		d.failOver("orders", "payments")
		d.lockOut()
		d.eastReturns()
		d.east.replaceACLs(d.ordered)
		d.failBack()
		d.changeOnEast()
	}},
	{"a failback, although the alarm was ignored", "Wn", bothWays, func(d *aclDay) {
		d.failOver("orders", "payments")
		d.lockOut()
		d.eastReturns()
		d.failBack()
	}},
	{"a switch-over, managed on the source", "rg", bothWays, func(d *aclDay) { d.switchOver(); d.changeOnEast(); d.switchBack() }},
	{"a switch-over, managed on the destination", "n", bothWays, func(d *aclDay) { d.switchOver(); d.changeOnWest() }},
	{"a switch-over whose way back waits", "n", bothWays, func(d *aclDay) {
		d.switchOver()
		d.lockOut()
		d.check()
		d.east.on(failing("remote configs", errBackendDown))
		d.alter(d.east, link.ReverseAndStart, "orders", "payments")
		d.west.wantStatus(link.MirrorPendingMirror, "orders")
		d.check()
	}},

	{"a rebuilt source after a failover", "n", oneWay, func(d *aclDay) { d.failOver("orders", "payments"); d.rebuildEast(10 * time.Minute) }},
	{"a rebuilt source without a failover", "n", oneWay, func(d *aclDay) { d.rebuildEast(10 * time.Minute) }},
	{"a source that is rebuilt within a minute", "n", oneWay, func(d *aclDay) { d.rebuildEast(47 * time.Second) }},
	{"a source that is rebuilt while the topics are paused", "n", oneWay, func(d *aclDay) {
		d.alter(d.west, link.Pause, "orders", "payments")
		d.rebuildEast(10 * time.Minute)
	}},
	{"a new topic of a rebuilt source is mirrored", "n", oneWay, func(d *aclDay) {
		d.rebuildEast(10 * time.Minute)
		d.west.createMirrors("new")
		d.check()
	}},
	{"a store from before the failover", "W", oneWay, func(d *aclDay) {
		load := d.backUpWest()
		d.alter(d.west, link.Failover, "orders", "payments")
		d.lockOut()
		load()
		d.check()
	}},

	{"a standby with a deleted source topic", "", asStandby, func(d *aclDay) { d.changeBeside(func() { d.east.remove("t3") }) }},
	{"a standby whose first source topic is deleted", "", asStandby, func(d *aclDay) { d.changeBeside(func() { d.east.remove("orders") }) }},
	{"a standby with a source topic that is created again", "", asStandby, func(d *aclDay) {
		d.changeBeside(func() { d.east.remove("t3"); d.east.produce("t3", 0) })
	}},
	{"a standby mirrors a new first topic of a rebuilt source", "n", asStandby, func(d *aclDay) { d.rebuildEastWith("audit") }},
	{"a standby mirrors a new last topic of a rebuilt source", "n", asStandby, func(d *aclDay) { d.rebuildEastWith("users") }},
	{"a paused standby mirrors a new first topic of a rebuilt source", "n", asStandby, func(d *aclDay) {
		d.alter(d.west, link.Pause, standbyTopics...)
		d.rebuildEastWith("audit")
	}},
	{"a paused standby mirrors a new last topic of a rebuilt source", "n", asStandby, func(d *aclDay) {
		d.alter(d.west, link.Pause, standbyTopics...)
		d.rebuildEastWith("users")
	}},
	{"a standby is paused and resumed beside a rebuilt source", "n", asStandby, func(d *aclDay) {
		d.east.rebuild()
		time.Sleep(time.Minute)
		d.west.createMirrors("audit")
		d.alter(d.west, link.Pause, standbyTopics...)
		d.alter(d.west, link.Resume, standbyTopics...)
		d.check()
	}},
}

func TestTheACLSyncDoesNoSilentHarm(t *testing.T) {
	for i, c := range aclDays {
		for j, interruption := range []aclInterruption{uninterrupted, byRestart, byPause} {
			if interruption != uninterrupted && !testsize.Includes(i+j, 4) {
				continue
			}
			bubbleRun(t, fmt.Sprint(c.name, "/", interruption), func(t *testing.T) {
				d := newACLDay(t, c.start, interruption)
				c.play(d)
				d.obeyAlarm()
				if got := d.verdict(); got != c.verdict {
					t.Errorf("the verdict is %q, want %q", got, c.verdict)
				}
			})
		}
	}
}
