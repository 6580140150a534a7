package provision_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// This file follows the recoveries of OUTAGE.md. A loop of Apply runs before and after each step.

var offsetSync = []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups}

type outage struct{ *rig }

// newOutage returns clusters of which east is down. West has 100 of its 104 records, and the offset 60 of the group shop.
func newOutage(t *testing.T, shape string, onEast ...string) outage {
	o := outage{newRig(t, declare(shape, "hunter1", offsetSync...), "east", "west")}
	o.declareOn("east", onEast...)
	o.w.UseKafkaLogs()
	o.w.CreateTopic("east", "orders", 1)
	o.w.Produce("east", "orders", 100)
	o.w.CommitOffsets("east", "shop", "orders", 60)
	o.settle()
	o.loop(2)

	o.w.Cut("east", "west")
	o.w.Produce("east", "orders", 4)
	o.w.Crash("east")
	o.loop(1)
	return o
}

func setting(configs []string) (changes []link.ConfigChange) {
	for pair := range slices.Chunk(configs, 2) {
		changes = append(changes, link.SetConfig(pair[0], pair[1]))
	}
	return changes
}

func (o outage) declareOn(cluster string, configs ...string) {
	request := o.half(cluster).Request
	request.Configs = validate.ApplyChanges(request.Configs, setting(configs))
}

func (o outage) setByHand(cluster string, configs ...string) {
	o.t.Helper()
	if _, err := o.w.Cluster(cluster).AlterLinkConfigs(o.t.Context(), "dr", link.NewAlterConfigsRequest(setting(configs)...), nil); err != nil {
		o.t.Fatalf("%v", err)
	}
	o.loop(1)
}

// loop makes a pass each minute.
func (o outage) loop(minutes int) {
	for range minutes {
		o.apply()
		o.w.Advance(time.Minute)
	}
}

func (o outage) request(cluster string, verb link.Verb) {
	o.t.Helper()
	o.w.Alter(cluster, "dr", "orders", verb)
	o.loop(2)
}

// restore also waits until the topic has caught up.
func (o outage) restore(cluster string) {
	o.t.Helper()
	o.request(cluster, link.TruncateAndRestore)
	o.loop(1)
}

// failOver also lets the applications run on west, which then has 120 records and the offset 110.
func (o outage) failOver() {
	o.request("west", link.Failover)
	o.w.Produce("west", "orders", 20)
	o.w.CommitOffsets("west", "shop", "orders", 110)
	o.loop(1)
}

func (o outage) mend() {
	o.w.Mend()
	o.loop(3)
}

// beginStage2 fails over, restores east, and begins a reversal that takes long. West then has 1 120 records.
func (o outage) beginStage2() {
	o.t.Helper()
	o.failOver()
	o.mend()
	o.restore("east")
	o.w.SetFetchMax(1)
	o.w.Produce("west", "orders", 1000)
	o.request("east", link.ReverseAndStart)
	if status := o.status("west", "orders"); status != link.MirrorPendingMirror {
		o.t.Fatalf("orders is %s on west, want a reversal", status)
	}
}

func (o outage) giveUpReversal() {
	o.request("east", link.Pause)
	o.request("east", link.Resume)
}

func (o outage) deleteTopic(cluster string) {
	o.w.DeleteTopic(cluster, "orders")
	o.loop(3)
}

func (o outage) describe(cluster string) string {
	p := o.w.Partitions(cluster, "orders")[0]
	role := string(p.Status)
	if o.w.Writable(cluster, "orders") {
		role = "writable"
	}
	return fmt.Sprintf("%s %d-%d, group at %v", role, p.Start, p.End, o.w.Offsets(cluster, "shop", "orders"))
}

func (o outage) wantTopics(east, west string) {
	o.t.Helper()
	o.loop(2)
	if gotEast, gotWest := o.describe("east"), o.describe("west"); gotEast != east || gotWest != west {
		o.t.Fatalf("orders is %q on east, and %q on west; want %q and %q. The waits are %v", gotEast, gotWest, east, west, o.apply().Waits)
	}
}

func TestOutageFailOverAndBack(t *testing.T) {
	for _, shape := range []string{linktest.BidirectionalOutbound, linktest.BidirectionalInbound} {
		t.Run(shape, func(t *testing.T) {
			o := newOutage(t, shape)
			o.failOver()
			o.mend()
			o.wantTopics("writable 0-104, group at [60]", "writable 0-120, group at [110]")
			o.want(o.apply(), 0, "already-stopped!")

			o.setByHand("east", offsetSync...)
			o.w.CreateTopic("west", "payments", 1) // during the outage
			o.w.Mirror("east", "dr", "payments")
			o.restore("east")
			o.wantTopics("ACTIVE 0-120, group at [110]", "writable 0-120, group at [110]")
			o.request("east", link.ReverseAndStart)
			o.wantTopics("writable 0-120, group at [110]", "ACTIVE 0-120, group at [110]")
			o.w.Eventually("east", "payments", link.MirrorActive)
			o.want(o.apply(), 0, "undeclared!", "undeclared!")
		})
	}
}

// Step 2 of stage 1 sets configs. The loop takes them back only if they are declared otherwise, or pruned.
func TestOutageWithConfigsThatAreSetByHand(t *testing.T) {
	const key = "topic.config.sync.include"
	const kept, lost = "ACTIVE 0-120, group at [110]", "ACTIVE 70-120, group at [60]"
	otherwise := []string{key, withoutRetention + ",retention.bytes,retention.ms", "consumer.offset.sync.enable", "false"}
	wanted := append([]string{key, withoutRetention}, offsetSync...)
	for name, c := range map[string]struct {
		declared                   []string
		prunes, changesDeclaration bool
		want                       string
	}{
		"undeclared":              {want: kept},
		"declared otherwise":      {declared: otherwise, want: lost},
		"pruned":                  {prunes: true, want: lost},
		"declared as they're set": {declared: otherwise, prunes: true, changesDeclaration: true, want: kept},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOutage(t, linktest.BidirectionalOutbound, c.declared...)
			o.declared.Prune = c.prunes
			o.failOver()
			o.mend()
			if c.changesDeclaration {
				o.declareOn("east", wanted...)
			}
			o.setByHand("east", wanted...)
			o.restore("east")
			o.w.DeleteRecords("west", "orders", 0, 70) // as by a shorter retention
			o.wantTopics(c.want, "writable 70-120, group at [110]")
			if c.want == lost {
				wantAdvice(t, "Stage 1: let lkc-east catch up")
			}
		})
	}
}

// wantAdvice checks that a section of OUTAGE.md says to change the declaration or to stop the loop.
func wantAdvice(t *testing.T, heading string) {
	t.Helper()
	page, err := os.ReadFile("../../internal/docs/OUTAGE.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	if !strings.Contains(section, "PROVISION.md#change-a-link-by-hand") {
		t.Errorf("the section %q of OUTAGE.md does not link the advice for changes by hand", heading)
	}
}

func TestOutageWithADivergedTopic(t *testing.T) {
	diverge := func(t *testing.T) outage {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		o.failOver()
		o.mend()
		o.w.ElectUnclean("east", "orders", 0, 60)
		o.w.Produce("east", "orders", 30)
		return o
	}
	t.Run("east is given up", func(t *testing.T) {
		o := diverge(t)
		o.deleteTopic("east")
		o.w.Mirror("east", "dr", "orders")
		o.wantTopics("ACTIVE 0-120, group at [110]", "writable 0-120, group at [110]")
		o.want(o.apply(), 0)
	})
	t.Run("west is given up", func(t *testing.T) {
		o := diverge(t)
		o.deleteTopic("west")
		o.wantTopics("writable 0-90, group at [60]", "ACTIVE 0-90, group at [60]")
		o.want(o.apply(), 0)
	})
}

func TestOutageWithAReversalThatTakesTooLong(t *testing.T) {
	o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
	o.beginStage2()
	o.giveUpReversal()
	o.w.SetFetchMax(0)
	o.wantTopics("ACTIVE 0-1120, group at [110]", "writable 0-1120, group at [110]")
	o.request("east", link.ReverseAndStart)
	o.wantTopics("writable 0-1120, group at [110]", "ACTIVE 0-1120, group at [110]")
	o.want(o.apply(), 0)
}

func TestOutageOfEastDuringTheFailback(t *testing.T) {
	// forceWest does steps 3 and 4. West then has 1 200 records.
	forceWest := func(o outage) {
		o.t.Helper()
		o.beginStage2()
		o.w.Crash("east")
		o.loop(7)
		o.deleteHalf("west", true)
		o.loop(2)
		o.w.Produce("west", "orders", 80)

		o.w.SetFetchMax(0)
		o.mend()
		o.loop(4)
		if waits := o.apply().Waits; len(waits) == 0 || waits[0].Code != "broken-pair" || !o.w.Writable("west", "orders") {
			o.t.Fatalf("orders is %s on west, and the waits are %v", o.describe("west"), waits)
		}
		o.giveUpReversal()
	}

	t.Run("OUTBOUND", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		forceWest(o)
		o.wantTopics("ACTIVE 0-1200, group at [110]", "writable 0-1200, group at [110]")
		o.request("east", link.ReverseAndStart)
		o.wantTopics("writable 0-1200, group at [110]", "ACTIVE 0-1200, group at [110]")
		o.want(o.apply(), 0)
	})
	t.Run("INBOUND", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalInbound, offsetSync...)
		forceWest(o)
		o.request("east", link.Promote)
		o.wantTopics("writable 0-1200, group at [110]", "writable 0-1200, group at [110]")
		o.deleteHalf("east", false)
		o.loop(2)
		o.want(o.apply(), 1, "rejected!")
		o.deleteTopic("west")
		o.wantTopics("writable 0-1200, group at [110]", "ACTIVE 0-1200, group at [110]")
		o.want(o.apply(), 0)
	})
	t.Run("the new half lacks a config that was set by hand", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		o.setByHand("west", "acl.sync.ms", "9000")
		forceWest(o)
		o.wantConfig("west", "acl.sync.ms", "")
		wantAdvice(t, "If lkc-east fails during the failback")
	})
}

func TestOutageOfWestDuringTheFailback(t *testing.T) {
	t.Run("in the restore", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		o.failOver()
		o.mend()
		o.w.Alter("east", "dr", "orders", link.TruncateAndRestore)
		o.w.Crash("west")
		o.loop(2)
		o.setByHand("east", "cluster.link.paused", "true")
		o.request("east", link.Failover)
		o.setByHand("east", "cluster.link.paused", "false")
		o.mend()
		o.wantTopics("writable 0-104, group at [60]", "writable 0-120, group at [110]")

		o.deleteTopic("west") // the operator keeps the topic on east
		o.wantTopics("writable 0-104, group at [60]", "ACTIVE 0-104, group at [60]")
		o.want(o.apply(), 0)
	})
	t.Run("after the restore", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		o.failOver()
		o.mend()
		o.restore("east")
		o.w.Crash("west")
		o.loop(2)
		o.request("east", link.Failover)
		o.w.Produce("east", "orders", 5)
		o.mend()
		o.restore("west")
		o.wantTopics("writable 0-125, group at [110]", "ACTIVE 0-125, group at [110]")
		o.want(o.apply(), 0)
	})
	t.Run("in the reversal", func(t *testing.T) {
		o := newOutage(t, linktest.BidirectionalOutbound, offsetSync...)
		o.beginStage2()
		o.w.Crash("west")
		o.loop(2)
		copied := o.w.EndOffsets("east", "orders")[0]
		o.request("east", link.Pause)
		o.request("east", link.Failover)
		o.mend()
		o.wantTopics(fmt.Sprintf("writable 0-%d, group at [110]", copied), "writable 0-1120, group at [110]")
	})
}
