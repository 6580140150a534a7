package host_test

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/lib/seam"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/host"
	"github.com/clusterlink-go/clusterlink/store/memstore"
	"github.com/clusterlink-go/clusterlink/validate"
)

// aclDay judges the ACL sync of two brokers. West mirrors orders and payments from east. After each step, west's ACLs are
// compared with what the operator has ordered last. The verdict is a set of letters, in upper case while the task shows no
// error:
//
//	W  the task has widened access      R  a revocation or a DENY has not arrived
//	T  the task has taken access away   G  a grant has not arrived
//	n  an alarm, although west is right X  an alarm that outlasts its cause
//
// An ACL is written +ann@orders for an ALLOW, and -ann@orders for a DENY. @pay* is a prefix, and @#billing a group.
type aclDay struct {
	t                  *testing.T
	east, west         *broker
	stopEast, stopWest func() error
	interruption       aclInterruption
	ordered            []validate.ACL
	changedByTask      sync.Map // its keys are ACLs
	letters            string
}

const (
	aclsOfOrders   = "+app@orders +alice@orders +bob@orders -eve@orders +app@#shop +alice@#shop"
	aclsOfPayments = "+app@payments +alice@payments +mallory@payments -eve@payments +audit@pay* +app@#billing"
	aclsOfBoth     = aclsOfOrders + " " + aclsOfPayments
)

// aclStart is the link with which a day begins.
type aclStart int

const (
	oneWay aclStart = iota
	bothWays
	withoutTopics
	asStandby // it mirrors the standbyTopics and all new topics
)

var standbyTopics = strings.Fields("orders payments t0 t1 t2 t3 t4 t5 t6 t7")

// aclInterruption is what keeps west from seeing a step while it is made.
type aclInterruption string

const (
	uninterrupted aclInterruption = "uninterrupted"
	byRestart     aclInterruption = "restart"
	byPause       aclInterruption = "pause"
)

func newACLDay(t *testing.T, start aclStart, interruption aclInterruption) *aclDay {
	d := &aclDay{t: t, interruption: interruption}
	d.east, d.west = newBrokers(t)
	d.order(d.east, aclsOfBoth, "")
	switch start {
	case oneWay:
		d.west.createLink("dr", d.west.other.id, syncAllACLs...)
		d.west.createMirrors("orders", "payments")
	case bothWays:
		d.east.createLink("dr", d.east.other.id, "link.mode", "BIDIRECTIONAL")
		d.west.createLink("dr", d.west.other.id, append([]string{"link.mode", "BIDIRECTIONAL"}, syncAllACLs...)...)
		d.west.createMirrors("orders", "payments")
	case withoutTopics:
		d.west.createLink("dr", d.west.other.id, syncAllACLs...)
	case asStandby:
		d.west.createLink("dr", d.west.other.id, slices.Concat(syncAllACLs, autoCreateAll)...)
		d.west.createMirrors(standbyTopics...)
	}

	d.stopEast = d.east.run()
	d.runWest()
	d.check()
	if d.letters != "" {
		t.Fatalf("the day begins with the verdict %q", d.letters)
	}
	return d
}

func (d *aclDay) runWest() {
	opts := d.west.options()
	opts.Tasks.ACLs = notesACLs{d.west, &d.changedByTask}
	d.stopWest = d.west.runWith(d.west, opts)
}

// notesACLs notes each ACL that the task changes.
type notesACLs struct {
	host.ACLAdmin
	changed *sync.Map
}

func (n notesACLs) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	for _, acl := range slices.Concat(create, remove) {
		n.changed.Store(acl, true)
	}
	return n.ACLAdmin.AlterACLs(ctx, create, remove)
}

func parseACLs(words string) (acls []validate.ACL) {
	for word := range strings.FieldsSeq(words) {
		user, name, _ := strings.Cut(word[1:], "@")
		acl := annMayRead(strings.Trim(name, "#*"))[0]
		acl.Principal = "User:" + user
		if word[0] == '-' {
			acl.Permission = "DENY"
		}
		if strings.HasPrefix(name, "#") {
			acl.ResourceType = "GROUP"
		}
		if strings.HasSuffix(name, "*") {
			acl.PatternType = "PREFIXED"
		}
		acls = append(acls, acl)
	}
	return acls
}

func withChangedACLs(acls []validate.ACL, add, remove string) []validate.ACL {
	named := parseACLs(add + " " + remove)
	acls = slices.DeleteFunc(acls, func(acl validate.ACL) bool { return slices.Contains(named, acl) })
	return append(acls, parseACLs(add)...)
}

func (b *broker) changeACLs(add, remove string) {
	b.with(func() { b.acls = withChangedACLs(b.acls, add, remove) })
}

func (b *broker) replaceACLs(acls []validate.ACL) { b.with(func() { b.acls = slices.Clone(acls) }) }

// order changes the ACLs of a cluster, and means that for the clients of west too.
func (d *aclDay) order(on *broker, add, remove string) {
	on.changeACLs(add, remove)
	d.ordered = withChangedACLs(d.ordered, add, remove)
	for _, acl := range parseACLs(add + " " + remove) {
		d.changedByTask.Delete(acl)
	}
}

// step makes a change during the day's interruption, and checks the result.
func (d *aclDay) step(change func()) {
	switch d.interruption {
	case uninterrupted:
		change()
	case byRestart:
		d.west.must(d.stopWest())
		change()
		d.runWest()
	case byPause:
		d.west.alterLink("cluster.link.paused", "true")
		time.Sleep(10 * time.Second)
		change()
		d.west.alterLink("cluster.link.paused", "false")
	}
	d.check()
}

// state reports whether west's link is ACTIVE, and whether its ACL sync has an error that fails the health check.
func (d *aclDay) state() (isActive, hasAlarm bool) {
	l, err := d.west.cluster.GetLink(asAdmin(d.t.Context()), "dr")
	d.west.must(err)
	task := l.Tasks[slices.Index(link.TaskNames(), link.TaskACLSync)]
	return l.Displayed() == link.LinkActive, task.Error != "" && d.west.monitor.Status().Err() != nil
}

// check waits for the next probe and for some rounds, and adds to the verdict.
func (d *aclDay) check() {
	for isActive, _ := d.state(); !isActive; isActive, _ = d.state() {
		time.Sleep(10 * time.Second)
	}
	time.Sleep(time.Minute)
	var has []validate.ACL
	d.west.with(func() { has = slices.Clone(d.west.acls) })

	var letters string
	for _, acl := range slices.Concat(has, d.ordered) {
		exists := slices.Contains(has, acl)
		isWider := exists == (acl.Permission == "ALLOW")
		_, byTask := d.changedByTask.Load(acl)
		switch {
		case exists == slices.Contains(d.ordered, acl):
		case isWider && byTask:
			letters += "W"
		case isWider:
			letters += "R"
		case byTask:
			letters += "T"
		default:
			letters += "G"
		}
	}
	if _, hasAlarm := d.state(); hasAlarm {
		letters = cmp.Or(strings.ToLower(letters), "n")
	}
	d.letters += letters
}

// endHold takes a step after which all changes must arrive, without further help.
func (d *aclDay) endHold(step func()) {
	step()
	before := d.letters
	d.check()
	if d.letters != before {
		d.letters += "X"
	}
}

// obeyAlarm makes the ACLs of both clusters equal, which must end any alarm.
func (d *aclDay) obeyAlarm() {
	d.east.replaceACLs(d.ordered)
	d.west.replaceACLs(d.ordered)
	time.Sleep(time.Minute)
	if _, hasAlarm := d.state(); hasAlarm {
		d.letters += "X"
	}
}

func (d *aclDay) verdict() (verdict string) {
	for _, r := range "WTRGXwtrgn" {
		if strings.ContainsRune(d.letters, r) {
			verdict += string(r)
		}
	}
	return verdict
}

type aclChange struct{ add, remove string }

// aclChanges are a revocation, a new consumer, a DENY, and the end of a DENY.
var aclChanges = []aclChange{{remove: "+alice@orders +alice@#shop"}, {add: "+carol@orders +carol@#shop"}, {add: "-bob@orders"}, {remove: "-eve@orders"}}

func (d *aclDay) changeOnEast() {
	for _, c := range aclChanges {
		d.step(func() { d.order(d.east, c.add, c.remove) })
	}
}

func (d *aclDay) changeOnWest() {
	d.step(func() { d.order(d.west, "+carol@orders +carol@#shop", "") })
	d.step(d.lockOut)
}

func (d *aclDay) lockOut() { d.order(d.west, "-bob@orders", "+alice@orders") }

// changeOnBoth makes each change on one cluster, and two minutes later on the other. The time between is not judged.
func (d *aclDay) changeOnBoth() {
	first := d.east
	for _, c := range slices.Concat(aclChanges, []aclChange{{add: "+dan@orders"}, {remove: "+bob@orders"}, {remove: "-bob@orders"}}) {
		d.order(first, c.add, c.remove)
		time.Sleep(2 * time.Minute)
		d.step(func() { d.order(first.other, c.add, c.remove) })
		first = first.other
	}
}

// changeBeside changes east's ACLs while a topic lacks its source, and again when that topic is FAILED.
func (d *aclDay) changeBeside(retire func()) {
	retire()
	d.step(func() { d.order(d.east, "+dan@orders", "+bob@orders") })
	time.Sleep(10 * time.Minute)
	d.changeOnEast()
}

// closeEast adds DENYs that are meant for east alone.
func (d *aclDay) closeEast(denies string) { d.step(func() { d.east.changeACLs(denies, "") }) }

// alter requests a verb, and leaves it time to end.
func (d *aclDay) alter(on *broker, verb link.Verb, topics ...string) {
	on.alter(verb, topics...)
	time.Sleep(time.Minute)
}

func (d *aclDay) promotePayments() {
	d.alter(d.west, link.Promote, "payments")
	d.west.wantStatus(link.MirrorStopped, "payments")
}

func (d *aclDay) migrate() {
	d.alter(d.west, link.Promote, "orders", "payments")
	d.west.wantStatus(link.MirrorStopped, "orders")
}

func (d *aclDay) switchOver() {
	d.alter(d.west, link.ReverseAndStart, "orders", "payments")
	d.west.wantStatus(link.MirrorStopped, "orders")
}

func (d *aclDay) switchBack() {
	d.alter(d.east, link.ReverseAndStart, "orders", "payments")
	d.west.wantStatus(link.MirrorActive, "orders")
	d.check()
}

func (d *aclDay) failOver(topics ...string) {
	d.loseEast()
	d.alter(d.west, link.Failover, topics...)
	d.west.wantStatus(link.MirrorStopped, "orders")
}

func (d *aclDay) failBack() {
	d.alter(d.east, link.TruncateAndRestore, "orders", "payments")
	d.switchBack()
}

func (d *aclDay) drill(during func(), topics ...string) {
	d.alter(d.west, link.Failover, topics...)
	during()
	d.endHold(func() { d.deleteOnWest(topics...); d.west.createMirrors(topics...) })
}

func (d *aclDay) deleteOnWest(topics ...string) {
	for _, topic := range topics {
		d.west.remove(topic)
		d.west.must(seam.Of(d.west.cluster).TopicDeleted(d.t.Context(), topic))
	}
}

// retirePayments deletes that topic and its ACLs on east, and leaves the FAILED mirror topic.
func (d *aclDay) retirePayments() {
	d.order(d.east, "", aclsOfPayments)
	time.Sleep(10 * time.Second)
	d.east.remove("payments")
	time.Sleep(6 * time.Minute)
	d.west.wantStatus(link.MirrorFailed, "payments")
}

func (d *aclDay) moveSyncToSecondLink() {
	d.west.alterLink("acl.sync.enable", "false")
	request := link.NewCreateRequest(append([]string{"bootstrap.servers", "east:9092"}, syncAllACLs...)...)
	_, err := d.west.cluster.CreateLink(asAdmin(d.t.Context()), "acls", request, nil)
	d.west.must(err)
}

func (d *aclDay) loseEast() {
	d.east.must(d.stopEast())
	d.west.loseSource()
}

func (d *aclDay) eastReturns() {
	d.step(func() {
		d.stopEast = d.east.run()
		d.west.peer.Store(nil)
		d.west.hook.Store(nil)
	})
}

// rebuildEast lets east return empty from an outage. It then gets some of its ACLs.
func (d *aclDay) rebuildEast(outage time.Duration) {
	d.loseEast()
	time.Sleep(outage)
	d.east.rebuild()
	d.eastReturns()
	d.step(func() { d.east.changeACLs("+app@orders +app@payments", "") })
}

// rebuildEastWith lets east return from an outage with one new topic, which west mirrors by itself.
func (d *aclDay) rebuildEastWith(topic string) {
	d.loseEast()
	time.Sleep(10 * time.Minute)
	d.east.rebuild(topic)
	d.eastReturns()
	time.Sleep(10 * time.Minute)
	d.west.wantStatus(link.MirrorActive, topic)
	d.check()
}

// backUpWest returns a function that restarts west with the store that it has now.
func (d *aclDay) backUpWest() (load func()) {
	var backup bytes.Buffer
	d.west.must(d.west.cluster.Export(asAdmin(d.t.Context()), &backup, nil))
	return func() {
		d.west.must(d.stopWest())
		d.west.process = d.west.open("host-1", memstore.New(nil))
		d.west.must(d.west.cluster.Import(asAdmin(d.t.Context()), &backup))
		d.runWest()
	}
}
