package fsm_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	looplab "github.com/looplab/fsm"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/internal/observed"
	"github.com/clusterlink-go/clusterlink/link"
)

func twoWayHalf() fsm.Half {
	return fsm.Half{Name: "dr", Config: fsm.HalfConfig{Mode: link.ModeBidirectional}, State: fsm.HalfState{Health: fsm.Healthy}}
}

func ordersIn(s fsm.MirrorState) fsm.Topic {
	if s.Status == fsm.Absent || s.Status == fsm.Regular {
		return fsm.Topic{Name: "orders", State: s}
	}
	return fsm.Topic{Name: "orders", Link: "dr", Source: "orders", State: s}
}

func TestHalfGuardsEveryEvent(t *testing.T) {
	other := twoWayHalf()
	other.Name = "other"
	for _, status := range fsm.Mirror().States() {
		topic := ordersIn(fsm.MirrorState{Status: link.MirrorStatus(status)})
		for _, event := range fsm.Mirror().Events() {
			in := observed.Favourable(topic.State, event)
			rejects := func(h fsm.Half, code link.Code) {
				if next, err := h.Fire(topic, in.Event, in.Seen); !errors.Is(err, &fsm.TransitionError{Code: code}) || !reflect.DeepEqual(next, topic) {
					t.Errorf("%s in %s through %q gives %+v and %v, want no change and %s", event, status, h.Name, next, err, code)
				}
			}

			if event != fsm.EventDeleteTopic {
				rejects(fsm.Half{}, "no-such-link")
			} else if next, err := (fsm.Half{}).Fire(topic, in.Event, in.Seen); next.State.Status != fsm.Absent || next.Link != "" {
				t.Errorf("the deletion in %s without a link gives %+v and %v, want an absent topic", status, next, err)
			}
			switch {
			case topic.Link == "":
			case event == fsm.EventCreate:
				rejects(other, "topic-exists")
			default:
				rejects(other, "not-a-mirror")
			}
		}
	}
}

func TestHalfNamesTheCause(t *testing.T) {
	absent, active := fsm.MirrorState{Status: fsm.Absent}, fsm.MirrorState{Status: link.MirrorActive}
	withdrawn := fsm.MirrorState{Status: link.MirrorStopped, Attempt: 1, StopOffsets: []int64{3, 3}}
	type topic = *fsm.Topic
	type input = *observed.Input
	for name, tc := range map[string]struct {
		state  fsm.MirrorState
		event  fsm.Event
		change func(topic, input)
		want   string
	}{
		"an empty observation":  {absent, fsm.EventCreate, func(_ topic, in input) { in.Seen = fsm.Observation{} }, "Observation.SourceTopic is not set"},
		"no name":               {absent, fsm.EventCreate, func(t topic, _ input) { t.Name = "" }, "Topic.Name is not set"},
		"no offsets":            {fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.FailingOver}, fsm.EventDrained, func(_ topic, in input) { in.Event.Offsets = nil }, "MirrorEvent.Offsets"},
		"another name":          {absent, fsm.EventCreate, func(t topic, _ input) { t.Name = "sales" }, "topic-renaming (not name-matches)"},
		"no answer":             {absent, fsm.EventCreate, func(_ topic, in input) { in.Seen.Peer = fsm.PeerView{} }, "peer-unreachable"},
		"claimed facts":         {absent, fsm.EventCreate, func(_ topic, in input) { in.Seen.Peer.Readable, in.Event.Facts = false, fsm.SourceReadable }, "source-unreadable"},
		"a zero topic":          {absent, fsm.EventPause, func(t topic, _ input) { *t = fsm.Topic{} }, "unknown-state: the Status is empty"},
		"a stored loss":         {active, fsm.EventPromote, func(t topic, in input) { t.Loss, in.Seen.Loss = link.LossProved, link.LossAccepted }, "open-loss"},
		"a new loss":            {active, fsm.EventPromote, func(t topic, in input) { t.Loss, in.Seen.Loss = link.LossAccepted, link.LossProved }, "open-loss"},
		"a newly accepted loss": {active, fsm.EventReverseAndStart, func(_ topic, in input) { in.Seen.Loss = link.LossAccepted }, "accepted-loss"},
		"another link":          {active, fsm.EventCreate, func(t topic, _ input) { t.Link = "other" }, "Topic.Link"},
		"a former prefix":       {active, fsm.EventReverseAndStart, func(t topic, _ input) { t.Name = "east.orders" }, "prefixed"},
		"an unasked cluster":    {active, fsm.EventReverseAndStart, func(t topic, in input) { t.Loss, in.Seen.Peer = link.LossProved, fsm.PeerView{} }, "open-loss (loss-open)"},
		"a silent cluster":      {withdrawn, fsm.EventTruncateAndRestore, func(_ topic, in input) { in.Seen.Peer = fsm.PeerView{} }, "peer-unreachable (not peer-reachable)"},
		"a replaced topic":      {withdrawn, fsm.EventTruncateAndRestore, func(_ topic, in input) { in.Seen.Peer.MirroredThis = false }, "MirroredThis"},
		"an earlier stop":       {withdrawn, fsm.EventTruncateAndRestore, func(t topic, _ input) { t.State.Sequence = 2 }, "peer-not-ahead (not peer-ahead)"},
		"no ends":               {withdrawn, fsm.EventTruncateAndRestore, func(_ topic, in input) { in.Seen.EndOffsets = nil }, "Observation.EndOffsets"},
		"an unknown end":        {withdrawn, fsm.EventTruncateAndRestore, func(_ topic, in input) { in.Seen.EndOffsets = []int64{3, -1} }, "Observation.EndOffsets"},
		"new records":           {withdrawn, fsm.EventTruncateAndRestore, func(_ topic, in input) { in.Seen.EndOffsets = []int64{3, 4} }, "written-again"},
	} {
		t.Run(name, func(t *testing.T) {
			orders, in := ordersIn(tc.state), observed.Favourable(tc.state, tc.event)
			tc.change(&orders, &in)
			if _, err := twoWayHalf().Fire(orders, in.Event, in.Seen); !errors.Is(err, fsm.ErrRejected) || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("the error is %v, want a rejection with %q", err, tc.want)
			}
		})
	}
}

// These causes share their codes, but each needs another action of the user. So no two have the same message.
func TestHalfTellsCausesApart(t *testing.T) {
	type call struct {
		half fsm.Half
		observed.Input
	}
	peerIs := func(status link.MirrorStatus) func(*call) { return func(c *call) { c.Seen.Peer.Topic.Status = status } }
	noHalf := func(c *call) { c.Seen.Peer.Half = fsm.HalfConfig{} }
	const create, reverse, restore = fsm.EventCreate, fsm.EventReverseAndStart, fsm.EventTruncateAndRestore
	messageOf := func(status link.MirrorStatus, event fsm.Event, change func(*call)) string {
		c := call{twoWayHalf(), observed.Favourable(stored(status), event)}
		change(&c)
		_, err := c.half.Fire(ordersIn(stored(status)), c.Event, c.Seen)
		rejected, ok := errors.AsType[*fsm.TransitionError](err)
		if !ok {
			t.Fatalf("%s in %s gives %v, want a rejection", event, status, err)
		}
		return rejected.Message("orders", "dr")
	}

	for name, messages := range map[string][2]string{
		"no half there, or a one-way half there": {
			messageOf("ACTIVE", reverse, noHalf),
			messageOf("ACTIVE", reverse, func(c *call) { c.Seen.Peer.Half.Mode = link.ModeSource }),
		},
		"no half there, or a one-way half here that has not asked": {
			messageOf("ACTIVE", reverse, noHalf),
			messageOf("ACTIVE", reverse, func(c *call) { c.half.Config.Mode, c.Seen.Peer = link.ModeDestination, fsm.PeerView{} }),
		},
		"no half there, or no source topic for a link that needs no half": {
			messageOf("ACTIVE", reverse, noHalf),
			messageOf(fsm.Absent, create, func(c *call) { c.Seen.Peer = fsm.PeerView{Answered: true, Topic: stored(fsm.Absent)} }),
		},
		"the stop of another topic, or no stop": {
			messageOf(fsm.Regular, restore, func(c *call) { c.Seen.Peer.MirroredThis = false }),
			messageOf(fsm.Regular, restore, peerIs("ACTIVE")),
		},
		"a restore on the wrong cluster, or beside a mirror topic": {
			messageOf("STOPPED", restore, peerIs(fsm.Regular)),
			messageOf("STOPPED", restore, peerIs("ACTIVE")),
		},
		"a restore on the wrong cluster, or of two ordinary topics": {
			messageOf("STOPPED", restore, peerIs(fsm.Regular)),
			messageOf(fsm.Regular, restore, peerIs(fsm.Regular)),
		},
		"a restore that can be withdrawn later, or never": {
			messageOf("PENDING_SETUP_FOR_RESTORE", fsm.EventFailover, func(*call) {}),
			messageOf("PENDING_RESTORE", fsm.EventFailover, func(*call) {}),
		},
	} {
		if messages[0] == messages[1] {
			t.Errorf("%s: both get the message %q", name, messages[0])
		}
	}

	if got := messageOf(fsm.Absent, create, func(c *call) { c.Seen.SourceTopic = "" }); !strings.Contains(got, "SourceTopic") {
		t.Errorf("the message is %q, want one that names the missing field", got)
	}
}

func TestOnlyARepeatedRestoreNeedsEndOffsets(t *testing.T) {
	for name, tc := range map[string]struct {
		state fsm.MirrorState
		event fsm.Event
		ends  []int64
	}{
		"a repeated restore":               {withdrawnAt(7, 3), fsm.EventTruncateAndRestore, []int64{7, 3}},
		"one with an empty partition":      {withdrawnAt(7, 0), fsm.EventTruncateAndRestore, []int64{7, 0}},
		"one without stop offsets":         {withdrawnAt(), fsm.EventTruncateAndRestore, nil},
		"a deletion after the withdrawal":  {withdrawnAt(7, 3), fsm.EventDeleteTopic, nil},
		"the restore of an ordinary stop":  {stoppedWith(1), fsm.EventTruncateAndRestore, nil},
		"the restore of an ordinary topic": {fsm.MirrorState{Status: fsm.Regular, Attempt: 2}, fsm.EventTruncateAndRestore, []int64{-1}},
	} {
		t.Run(name, func(t *testing.T) {
			seen := fsm.Observation{EndOffsets: tc.ends, Peer: twoWayHalf().View(ordersIn(stoppedWith(2)), true, true)}
			if _, err := twoWayHalf().Fire(ordersIn(tc.state), fsm.MirrorEvent{Name: tc.event}, seen); err != nil {
				t.Errorf("%s with the ends %v is rejected: %v", tc.event, tc.ends, err)
			}
		})
	}
}

func TestHalfCountsChangesAndDoesNotAllocate(t *testing.T) {
	half, statuses := twoWayHalf(), map[link.MirrorStatus]bool{}
	var walk func(from fsm.Topic, depth int)
	walk = func(from fsm.Topic, depth int) {
		statuses[from.State.Status] = true
		for _, event := range fsm.Mirror().Events() {
			in := observed.Favourable(from.State, event)
			next, err := half.Fire(from, in.Event, in.Seen)
			if err != nil {
				continue
			}
			if n := testing.AllocsPerRun(5, func() { next, err = half.Fire(from, in.Event, in.Seen) }); n != 0 {
				t.Fatalf("%s in %s allocates %v times, want 0", event, from.State.Status, n)
			}

			unchanged := from
			unchanged.Revision = next.Revision
			isChanged := !reflect.DeepEqual(next, unchanged)
			if rise := next.Revision - from.Revision; isChanged && rise != 1 || !isChanged && rise != 0 {
				t.Fatalf("%s makes %+v of %+v, want a new revision just for a change", event, next, from)
			}
			if isChanged && depth > 0 {
				walk(next, depth-1)
			}
		}
	}
	walk(ordersIn(fsm.MirrorState{Status: fsm.Absent}), 3)
	walk(ordersIn(fsm.MirrorState{Status: fsm.Regular}), 3)
	if want := len(fsm.Mirror().States()); len(statuses) != want {
		t.Errorf("the walk sees %d statuses, want %d", len(statuses), want)
	}

	var err error
	if n := testing.AllocsPerRun(5, func() { half, err = half.FireLink(fsm.LinkEvent{Name: fsm.EventConfigChange}, fsm.LinkObservation{}) }); n != 0 || err != nil {
		t.Errorf("an event of the link allocates %v times (%v), want 0", n, err)
	}
	if n := reflect.TypeFor[fsm.MirrorState]().NumField(); n != 11 {
		t.Errorf("MirrorState has %d fields, but Topic.equals compares 11", n)
	}
}

// A server's own code may have stored a field that the status does not have. A worker saves only a new revision.
func TestClearingAStrayFieldRaisesTheRevision(t *testing.T) {
	activeWith := func(s fsm.MirrorState) fsm.Topic {
		s.Status = link.MirrorActive
		topic := ordersIn(s)
		topic.Loss = link.LossAccepted
		return topic
	}
	for name, tc := range map[string]struct {
		topic fsm.Topic
		event fsm.Event
	}{
		"error":        {activeWith(fsm.MirrorState{Error: link.MirrorErrorUnknown}), fsm.EventAcceptLoss},
		"cause":        {activeWith(fsm.MirrorState{Cause: fsm.Promoted}), fsm.EventAcceptLoss},
		"stop offsets": {activeWith(fsm.MirrorState{StopOffsets: []int64{3}}), fsm.EventAcceptLoss},
		"source":       {fsm.Topic{Name: "orders", Source: "orders", State: fsm.MirrorState{Status: fsm.Regular}}, fsm.EventLinkDeleted},
	} {
		t.Run(name, func(t *testing.T) {
			next, err := twoWayHalf().Fire(tc.topic, fsm.MirrorEvent{Name: tc.event}, fsm.Observation{Loss: link.LossProved})
			if err != nil || next.Revision != tc.topic.Revision+1 {
				t.Errorf("the result is %+v (%v), want the next revision", next, err)
			}
		})
	}
}

func TestAChangeOfOtherConfigsKeepsALinkPaused(t *testing.T) {
	half := twoWayHalf()
	for _, event := range []fsm.Event{fsm.EventPauseLink, fsm.EventConfigChange} {
		var err error
		if half, err = half.FireLink(fsm.LinkEvent{Name: event}, fsm.LinkObservation{}); err != nil || !half.State.Paused {
			t.Fatalf("after %s the half is %+v (%v), want it paused", event, half, err)
		}
	}
}

func TestHalfNeedsAName(t *testing.T) {
	half, err := fsm.Half{}.FireLink(fsm.LinkEvent{Name: fsm.EventCreateLink}, fsm.LinkObservation{Validated: true})
	if !errors.Is(err, fsm.ErrRejected) || half.State.Exists() {
		t.Errorf("a link without a name is %+v (%v), want it rejected", half, err)
	}

	half = fsm.Half{State: working} // from a row whose key is the name
	if _, err := half.FireLink(fsm.LinkEvent{Name: fsm.EventProbeFailed}, fsm.LinkObservation{}); err != nil {
		t.Errorf("a probe of an existing link needs a name: %v", err)
	}
}

func TestViewHidesTheStopOfAnotherLink(t *testing.T) {
	stopped := ordersIn(fsm.MirrorState{Status: link.MirrorStopped, Sequence: 2, StopOffsets: []int64{7}})
	want := fsm.PeerView{Answered: true, Topic: fsm.MirrorState{Sequence: 2}, Readable: true, MirrorsAnother: true}
	if got := (fsm.Half{Name: "other"}).View(stopped, true, true); !reflect.DeepEqual(got, want) {
		t.Errorf("the view is %+v, want %+v", got, want)
	}
}

// The source of a topic with a prefix has another name, so the asking topic of the same name must not be restored from it.
func TestViewOfATopicWithAPrefix(t *testing.T) {
	stopped := ordersIn(stoppedWith(2))
	stopped.Name = "east.orders"
	if got := twoWayHalf().View(stopped, true, true); got.MirroredThis || !got.MirrorsAnother {
		t.Errorf("the view is %+v, want the mirror of another topic", got)
	}
}

func TestATopicThatStoppedUnderAFormerPrefixIsRestored(t *testing.T) {
	stopped := ordersIn(stoppedWith(2))
	stopped.Name = "east.orders"
	in := observed.Favourable(stopped.State, fsm.EventTruncateAndRestore)
	half := twoWayHalf()
	if next, err := half.Fire(stopped, in.Event, in.Seen); err != nil || next.Source != "east.orders" {
		t.Errorf("the restore gives the source %q and %v, want the topic of the same name", next.Source, err)
	}

	in.Seen.Peer.MirroredThis = false
	if _, err := half.Fire(stopped, in.Event, in.Seen); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("the restore from an unrelated topic gives %v, want a rejection", err)
	}

	in.Seen.Peer.MirroredThis, half.Config.Prefix = true, "east."
	if _, err := half.Fire(stopped, in.Event, in.Seen); !errors.Is(err, fsm.ErrRejected) {
		t.Errorf("the restore on a link that still has the prefix gives %v, want a rejection", err)
	}
}

// BenchmarkFire takes a topic through the same six events with Half.Fire, and with looplab/fsm without guards or callbacks.
func BenchmarkFire(b *testing.B) {
	half, topic := twoWayHalf(), ordersIn(fsm.MirrorState{Status: fsm.Absent})
	var inputs []observed.Input
	var arrows looplab.Events
	for _, event := range []fsm.Event{fsm.EventCreate, fsm.EventPause, fsm.EventResume, fsm.EventPromote, fsm.EventDrained, fsm.EventDeleteTopic} {
		in := observed.Favourable(topic.State, event)
		next, err := half.Fire(topic, in.Event, in.Seen)
		if err != nil {
			b.Fatal(err)
		}
		inputs = append(inputs, in)
		arrows = append(arrows, looplab.EventDesc{Name: string(event), Src: []string{string(topic.State.Status)}, Dst: string(next.State.Status)})
		topic = next
	}

	b.Run("half", func(b *testing.B) {
		b.ReportAllocs()
		orders := topic
		for i := 0; b.Loop(); i++ {
			var err error
			in := &inputs[i%len(inputs)]
			if orders, err = half.Fire(orders, in.Event, in.Seen); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("looplab", func(b *testing.B) {
		b.ReportAllocs()
		ctx, machine := context.Background(), looplab.NewFSM(string(fsm.Absent), arrows, nil)
		for i := 0; b.Loop(); i++ {
			if err := machine.Event(ctx, arrows[i%len(arrows)].Name); err != nil {
				b.Fatal(err)
			}
		}
	})
}
