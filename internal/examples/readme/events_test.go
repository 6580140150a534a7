package readme_test

import (
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// guideCluster is a cluster that fires events by the tables of "What each event needs" in fsm/README.md.
type guideCluster struct {
	t     *testing.T
	guide string
	half  fsm.Half
	topic fsm.Topic
	other *guideCluster
}

func newGuideClusters(t *testing.T) (east, west *guideCluster) {
	guide, err := os.ReadFile("../../../fsm/README.md")
	if err != nil {
		t.Fatal(err)
	}
	half := fsm.Half{Name: "dr", Config: fsm.HalfConfig{Mode: link.ModeBidirectional}, State: fsm.HalfState{Health: fsm.Healthy}}
	east = &guideCluster{t: t, guide: string(guide), half: half, topic: fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Regular}}}
	west = &guideCluster{t: t, guide: string(guide), half: half, topic: fsm.Topic{Name: "orders", State: fsm.MirrorState{Status: fsm.Absent}}}
	east.other, west.other = west, east
	return east, west
}

// fire applies an event with the fields that a row of the guide lists, and with no others. The row is the first whose
// first cell has the name. Each listed field of the observation must be needed.
func (c *guideCluster) fire(name string, event fsm.Event, duty fsm.Duty) {
	c.t.Helper()
	row := regexp.MustCompile("(?m)^\\|[^|\n]*`" + name + "`.*\\|([^|\n]*)\\|([^|\n]*)\\|$").FindStringSubmatch(c.guide)
	if row == nil {
		c.t.Fatalf("the guide has no row for %s", name)
	}

	ends := []int64{100}
	e := onlyListed(row[2], fsm.MirrorEvent{Offsets: ends, Sequence: duty.Sequence, Pause: duty.Pause})
	e.Name = event
	all := fsm.Observation{
		SourceTopic: "orders", Peer: c.other.half.View(c.other.topic, true, true),
		CaughtUp: true, Synced: true, GroupsIdle: true, EndOffsets: ends,
	}

	for _, field := range regexp.MustCompile("`\\w+`").FindAllString(row[1], -1) {
		_, err := c.half.Fire(c.topic, e, onlyListed(strings.Replace(row[1], field, "", 1), all))
		if err == nil && field != "`EndOffsets`" { // only the repetition of a withdrawn restore needs those
			c.t.Errorf("%s is accepted without %s", event, field)
		}
	}

	next, err := c.half.Fire(c.topic, e, onlyListed(row[1], all))
	if err != nil || next.Revision == c.topic.Revision {
		c.t.Fatalf("%s in %s changes nothing: %v", event, c.topic.State.Status, err)
	}
	c.topic = next
}

// onlyListed returns a struct with the fields of all that a cell names.
func onlyListed[T any](cell string, all T) (listed T) {
	for field, value := range reflect.ValueOf(all).Fields() {
		if strings.Contains(cell, "`"+field.Name+"`") {
			reflect.ValueOf(&listed).Elem().FieldByName(field.Name).Set(value)
		}
	}
	return listed
}

// duty returns a duty that must be due.
func (c *guideCluster) duty(kind fsm.DutyKind) fsm.Duty {
	c.t.Helper()
	duties := fsm.MirrorDuties(c.topic.State, c.half.State)
	i := slices.IndexFunc(duties, func(d fsm.Duty) bool { return d.Kind == kind })
	if i < 0 {
		c.t.Fatalf("the duties in %s are %v, want %s", c.topic.State.Status, duties, kind)
	}
	return duties[i]
}

func (c *guideCluster) want(status link.MirrorStatus) {
	c.t.Helper()
	if got := c.topic.State.Status; got != status {
		c.t.Fatalf("the topic is %s, want %s", got, status)
	}
}

func TestTheGuideListsWhatEachEventNeeds(t *testing.T) {
	mirrored := func(t *testing.T) (east, west *guideCluster) {
		east, west = newGuideClusters(t)
		west.fire("EventCreate", fsm.EventCreate, fsm.Duty{})
		return east, west
	}

	t.Run("pause and promotion", func(t *testing.T) {
		_, west := mirrored(t)
		west.fire("EventPause", fsm.EventPause, fsm.Duty{})
		west.fire("EventResume", fsm.EventResume, fsm.Duty{})
		west.fire("EventPromote", fsm.EventPromote, fsm.Duty{})
		west.fire("Drain", fsm.EventDrained, west.duty(fsm.Drain))
		west.want(link.MirrorStopped)
		west.fire("EventDeleteTopic", fsm.EventDeleteTopic, fsm.Duty{})
	})

	t.Run("reversal", func(t *testing.T) {
		east, west := mirrored(t)
		west.fire("EventReverseAndStart", fsm.EventReverseAndStart, fsm.Duty{})
		east.fire("EventPeerReverse", fsm.EventPeerReverse, west.duty(fsm.AskPeerToReverse))
		east.fire("Fence", fsm.EventFenced, east.duty(fsm.Fence))
		west.fire("AskPeerToReverse", fsm.EventPeerFenced, west.duty(fsm.AskPeerToReverse))
		west.fire("Synchronize", fsm.EventSynchronized, west.duty(fsm.Synchronize))
		west.fire("Drain", fsm.EventDrained, west.duty(fsm.Drain))
		east.fire("EventPeerStopped", fsm.EventPeerStopped, west.duty(fsm.TellPeerStopped))
		west.fire("TellPeerStopped", fsm.EventPeerTold, west.duty(fsm.TellPeerStopped))
		west.want(link.MirrorStopped)
		east.want(link.MirrorActive)
	})

	t.Run("failover and restore", func(t *testing.T) {
		east, west := mirrored(t)
		west.fire("EventFailover", fsm.EventFailover, fsm.Duty{})
		west.fire("StopLocally", fsm.EventDrained, west.duty(fsm.StopLocally))
		east.fire("EventTruncateAndRestore", fsm.EventTruncateAndRestore, fsm.Duty{})
		east.fire("Fence", fsm.EventFenced, east.duty(fsm.Fence))
		east.fire("FindTruncationOffsets", fsm.EventOffsetsAgreed, east.duty(fsm.FindTruncationOffsets))
		east.fire("Truncate", fsm.EventTruncated, east.duty(fsm.Truncate))
		west.want(link.MirrorStopped)
		east.want(link.MirrorActive)
	})
}
