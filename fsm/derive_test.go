package fsm_test

import (
	"reflect"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	twoWay  = fsm.HalfConfig{Mode: link.ModeBidirectional}
	working = fsm.HalfState{Health: fsm.Healthy}
)

func configOf(pairs ...string) fsm.HalfConfig {
	return fsm.HalfConfigOf(link.NewCreateRequest(pairs...).Configs)
}

func TestHalfConfigOf(t *testing.T) {
	const threshold = "availability.check.consecutive.failure.threshold"
	for name, c := range map[string]struct{ got, want fsm.HalfConfig }{
		"defaults": {configOf(), fsm.HalfConfig{Mode: link.ModeDestination}},
		"all": {
			configOf("link.mode", " SOURCE", "cluster.link.prefix", "east. ", "cluster.link.paused", " TRUE", threshold, "2"),
			fsm.HalfConfig{Mode: link.ModeSource, Prefix: "east.", Paused: true, Threshold: 2},
		},
		"the last entry counts": {configOf("cluster.link.paused", "true", "cluster.link.paused"), fsm.HalfConfig{Mode: link.ModeDestination}},
		"not a number":          {configOf(threshold, "99999999999999999999"), fsm.HalfConfig{Mode: link.ModeDestination}},
	} {
		if c.got != c.want {
			t.Errorf("%s: %+v, want %+v", name, c.got, c.want)
		}
	}
}

func TestDeriveLinkEvent(t *testing.T) {
	for name, c := range map[string]struct {
		state  fsm.HalfState
		event  fsm.Event
		config fsm.HalfConfig
		seen   fsm.LinkObservation
		want   link.LinkState
		code   link.Code
	}{
		"not validated":  {event: "create", code: "not-validated"},
		"created":        {event: "create", seen: fsm.LinkObservation{Validated: true}, want: "ACTIVE"},
		"created paused": {event: "create", config: fsm.HalfConfig{Paused: true}, seen: fsm.LinkObservation{Validated: true}, want: "PAUSED"},
		"maybe in use":   {state: working, event: "delete", want: "ACTIVE", code: "live-mirrors"},
		"unused":         {state: working, event: "delete", seen: fsm.LinkObservation{Unused: true}},
		"by force":       {state: working, event: "delete", seen: fsm.LinkObservation{Force: true}},
		"first probe":    {state: working, event: "probe-failed", want: "ACTIVE"},
		"low threshold":  {state: working, event: "probe-failed", config: fsm.HalfConfig{Threshold: 1}, want: "UNAVAILABLE"},
	} {
		next, v := fsm.StepLink(c.state, fsm.DeriveLinkEvent(fsm.LinkEvent{Name: c.event}, c.config, c.seen))
		if got := fsm.DisplayLink(next); got != c.want || v.Code != c.code {
			t.Errorf("%s: %q with the code %q, want %q with %q", name, got, v.Code, c.want, c.code)
		}
	}
}

func TestDeriveTaskFacts(t *testing.T) {
	for name, c := range map[string]struct {
		task    link.TaskName
		configs []string
		want    fsm.Facts
	}{
		"off":         {link.TaskACLSync, nil, 0},
		"no filters":  {link.TaskACLSync, []string{"acl.sync.enable", "True"}, fsm.Enabled},
		"offsets":     {link.TaskConsumerOffsetSync, []string{"consumer.offset.sync.enable", "true", "consumer.offset.group.filters", "{}"}, fsm.Enabled | fsm.Filtered},
		"filters":     {link.TaskAutoCreateMirror, []string{"auto.create.mirror.topics.filters", "{}"}, fsm.Filtered},
		"always on":   {link.TaskTopicConfigsSync, nil, fsm.Enabled | fsm.Filtered},
		"source half": {link.TaskTopicConfigsSync, []string{"link.mode", "SOURCE"}, 0},
		"source ACLs": {link.TaskACLSync, []string{"link.mode", "SOURCE", "acl.sync.enable", "true"}, 0},
		"unknown":     {"Newer", nil, 0},
	} {
		if got := fsm.DeriveTaskFacts(c.task, link.NewCreateRequest(c.configs...).Configs); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestNeedsLink(t *testing.T) {
	for status, want := range map[link.MirrorStatus]bool{
		fsm.Absent: false, fsm.Regular: false, "STOPPED": false, "ACTIVE": true, "FAILED": true, "PENDING_MIRROR": true, "NEWER": true,
	} {
		if got := (fsm.MirrorState{Status: status}).NeedsLink(); got != want {
			t.Errorf("%s: %t", status, got)
		}
	}
	if !(fsm.MirrorState{Status: "STOPPED", PeerWaits: true}).NeedsLink() {
		t.Error("a stop that the peer does not know leaves the link unused")
	}
}

func TestInterrupted(t *testing.T) {
	for status, want := range map[link.MirrorStatus]bool{"FAILED": true, "PENDING_STOPPED": true, "STOPPED": false} {
		s := fsm.MirrorState{Status: status, Error: link.MirrorIllegalState, Transition: link.TaskInvalidRequest}
		if got := s.Interrupted(); got != want {
			t.Errorf("%s with the error of an interrupted restore: %t, want %t", status, got, want)
		}
	}
}

// answer returns the answer of a bidirectional half about a topic, after edits.
func answer(topic fsm.MirrorState, edits ...func(*fsm.Observation)) fsm.Observation {
	seen := fsm.Observation{Topic: "t", SourceTopic: "t", Peer: fsm.PeerView{Answered: true, Half: twoWay, Topic: topic, Readable: true}}
	for _, edit := range edits {
		edit(&seen)
	}
	return seen
}

func TestDeriveMirrorEvent(t *testing.T) {
	type state = fsm.MirrorState
	var (
		absent, regular, active = state{Status: fsm.Absent}, state{Status: fsm.Regular}, state{Status: "ACTIVE"}

		stopped   = state{Status: "STOPPED", Sequence: 3, Attempt: 5, StopOffsets: []int64{7}}
		reversing = state{Status: "PENDING_SYNCHRONIZE", Verb: fsm.ReversingToStart, Attempt: 2, PeerWaits: true}
		promoting = state{Status: "PENDING_STOPPED", Verb: fsm.Promoting}
		restoring = state{Status: "PENDING_SETUP_FOR_RESTORE", Verb: fsm.Restoring, Attempt: 3}

		ofThis = func(o *fsm.Observation) { o.Peer.MirroredThis = true }
		idle   = func(o *fsm.Observation) { o.GroupsIdle = true }
	)
	for name, c := range map[string]struct {
		state   state
		event   fsm.Event
		offsets []int64
		half    fsm.HalfState
		config  fsm.HalfConfig
		seen    fsm.Observation
		// code is that of the rejection, and want the next state if there is none.
		code link.Code
		want state
	}{
		"create":                  {state: absent, event: "create", seen: answer(stopped), want: state{Status: "ACTIVE", Sequence: 5}},
		"create without names":    {state: absent, event: "create", code: "topic-renaming"},
		"create without answer":   {state: absent, event: "create", seen: answer(regular, func(o *fsm.Observation) { o.Peer.Answered = false }), code: "source-unreadable"},
		"create of no source":     {state: absent, event: "create", seen: answer(absent), code: "source-unreadable"},
		"create without access":   {state: absent, event: "create", seen: answer(regular, func(o *fsm.Observation) { o.Peer.Readable = false }), code: "source-unreadable"},
		"create on a source half": {state: absent, event: "create", config: configOf("link.mode", "SOURCE"), seen: answer(regular), code: "source-half"},
		"create without prefix":   {state: absent, event: "create", config: configOf("cluster.link.prefix", "e."), seen: answer(regular), code: "topic-renaming"},
		"create with prefix":      {state: absent, event: "create", config: configOf("cluster.link.prefix", "e."), seen: answer(regular, func(o *fsm.Observation) { o.Topic = "e.t" }), want: active},
		"create, another prefix":  {state: absent, event: "create", config: configOf("cluster.link.prefix", "e."), seen: answer(regular, func(o *fsm.Observation) { o.Topic = "w.t" }), code: "topic-renaming"},
		"create, another name":    {state: absent, event: "create", seen: answer(regular, func(o *fsm.Observation) { o.Topic = "u" }), code: "topic-renaming"},
		"create a cycle":          {state: absent, event: "create", seen: answer(active), code: "two-cycle"},
		"cycle over another link": {state: absent, event: "create", seen: answer(state{}), code: "two-cycle"},
		"create a chain":          {state: absent, event: "create", seen: answer(active, func(o *fsm.Observation) { o.Peer.MirrorsAnother = true }), want: active},

		"reverse":                {state: active, event: "reverse-and-start-mirror", config: twoWay, seen: answer(state{Status: fsm.Regular, Attempt: 1}), want: reversing},
		"reverse one way":        {state: active, event: "reverse-and-start-mirror", config: configOf(), seen: answer(regular), code: "not-bidirectional"},
		"reverse without a half": {state: active, event: "reverse-and-start-mirror", config: twoWay, seen: answer(regular, func(o *fsm.Observation) { o.Peer.Half = fsm.HalfConfig{} }), code: "not-bidirectional"},
		"reverse, prefix there":  {state: active, event: "reverse-and-start-mirror", config: twoWay, seen: answer(regular, func(o *fsm.Observation) { o.Peer.Half.Prefix = "w." }), code: "prefixed-link"},
		"reverse, prefix here":   {state: active, event: "reverse-and-start-mirror", config: configOf("link.mode", "BIDIRECTIONAL", "cluster.link.prefix", "e."), seen: answer(regular), code: "prefixed-link"},
		"reverse without answer": {state: active, event: "reverse-and-start-mirror", config: twoWay, code: "peer-unreachable"},
		"reverse another link's": {state: active, event: "reverse-and-start-mirror", config: twoWay, seen: answer(state{}), code: "peer-not-writable"},

		"fence done":       {state: reversing, event: "peer-fenced", seen: answer(state{Status: "PENDING_MIRROR", Attempt: 2}), want: state{Status: "PENDING_SYNCHRONIZE", Verb: fsm.ReversingToStart, Attempt: 2, PeerWaits: true, PeerFenced: true}},
		"fence not done":   {state: reversing, event: "peer-fenced", seen: answer(state{Status: "PENDING_MIRROR", Attempt: 2, Unfenced: true}), code: "peer-not-fenced"},
		"fence released":   {state: reversing, event: "peer-fenced", seen: answer(state{Status: fsm.Regular, Attempt: 2}), code: "peer-not-fenced"},
		"an earlier fence": {state: reversing, event: "peer-fenced", seen: answer(state{Status: "PENDING_MIRROR", Attempt: 1}), code: "stale-request"},
		"pause a reverse":  {state: reversing, event: "pause", half: working, code: "mirror-pending"},
		"give a reverse up": {
			state: reversing, event: "pause", half: fsm.HalfState{Health: fsm.Healthy, Failures: 1}, want: state{Status: "PAUSED", Attempt: 2, PeerWaits: true},
		},

		"drained, nothing seen": {state: promoting, event: "drained", offsets: []int64{4}, code: "not-caught-up"},
		"drained, not synced":   {state: promoting, event: "drained", offsets: []int64{4}, seen: fsm.Observation{CaughtUp: true}, code: "not-synced"},
		"drained, groups":       {state: promoting, event: "drained", offsets: []int64{4}, seen: fsm.Observation{CaughtUp: true, Synced: true}, code: "group-in-use"},
		"drained, no offsets":   {state: promoting, event: "drained", seen: fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true}, code: "incomplete-report"},
		"drained, unknown end":  {state: promoting, event: "drained", offsets: []int64{4, -1}, seen: fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true}, code: "incomplete-report"},
		"drained": {
			state: promoting, event: "drained", offsets: []int64{0}, seen: fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true},
			want: state{Status: "STOPPED", Cause: fsm.Promoted, Sequence: 1, StopOffsets: []int64{0}},
		},

		"restore":                {state: regular, event: "truncate-and-restore", config: twoWay, seen: answer(stopped, ofThis), want: state{Status: "PENDING_SETUP_FOR_RESTORE", Verb: fsm.Restoring, Attempt: 3, Unfenced: true}},
		"restore another topic":  {state: regular, event: "truncate-and-restore", config: twoWay, seen: answer(stopped), code: "peer-not-stopped"},
		"restore the later stop": {state: state{Status: "STOPPED", Sequence: 4}, event: "truncate-and-restore", config: twoWay, seen: answer(stopped, ofThis), code: "peer-not-ahead"},
		"offsets of the stop":    {state: restoring, event: "offsets-agreed", seen: answer(stopped, ofThis, idle), want: state{Status: "PENDING_RESTORE", Verb: fsm.Restoring, Attempt: 3, Sequence: 3, StopOffsets: []int64{7}}},
		"offsets of another":     {state: restoring, event: "offsets-agreed", seen: answer(stopped, idle), code: "incomplete-report"},
		"offsets without number": {state: restoring, event: "offsets-agreed", offsets: []int64{7}, seen: fsm.Observation{GroupsIdle: true}, code: "incomplete-report"},
	} {
		t.Run(name, func(t *testing.T) {
			e := fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: c.event, Offsets: c.offsets}, c.state, c.half, c.config, c.seen)
			next, v := fsm.StepMirror(c.state, e, fsm.SafePolicy())
			if c.code != "" {
				c.want = c.state
			}
			if v.Code != c.code || !reflect.DeepEqual(next, c.want) {
				t.Errorf("%+v with the code %q, want %+v with %q", next, v.Code, c.want, c.code)
			}
			if byTable := fsm.Mirror().Next(fsm.State(c.state.Status), e.Name, fsm.MirrorFacts(c.state, e, fsm.SafePolicy())); byTable != v {
				t.Errorf("the table says %+v under MirrorFacts, the step %+v", byTable, v)
			}
		})
	}
}

// A rejection names each fact that is in the way, and a table of a user may ask for it. So a fact must be true where it is
// set, also if it does not decide the event.
func TestDerivedFactsAreTrue(t *testing.T) {
	type state = fsm.MirrorState
	var (
		reversing = state{Status: "PENDING_STOPPED", Verb: fsm.ReversingToStart, Attempt: 2, Transition: link.TaskConsumerGroupInUse}
		promoting = state{Status: "PENDING_STOPPED", Verb: fsm.Promoting, Transition: link.TaskConsumerGroupInUse}
		reversed  = state{Status: "STOPPED", Cause: fsm.Reversed, Sequence: 2, Attempt: 2, StopOffsets: []int64{7}}
	)
	for name, c := range map[string]struct {
		state, peer state
		fact        fsm.Facts
		want        bool
	}{
		"a reversal waits":        {reversing, stored(fsm.Regular), fsm.Stalled, true},
		"a promotion waits":       {promoting, stored(fsm.Regular), fsm.Stalled, false},
		"this reversal's fence":   {reversing, state{Status: "PENDING_MIRROR", Attempt: 2}, fsm.PeerReadOnly, true},
		"an earlier fence":        {reversing, state{Status: "PENDING_MIRROR", Attempt: 1}, fsm.PeerReadOnly, false},
		"a source that mirrors":   {stored(fsm.Absent), stored("ACTIVE"), fsm.PeerMirrors, true},
		"no source":               {stored(fsm.Absent), stored(fsm.Absent), fsm.PeerMirrors, false},
		"records, withdrawn":      {withdrawnAt(7), stoppedWith(2), fsm.WrittenAgain, true},
		"records after a reverse": {reversed, state{Status: "ACTIVE", Sequence: 2, Attempt: 2}, fsm.WrittenAgain, false},
	} {
		t.Run(name, func(t *testing.T) {
			seen := answer(c.peer, func(o *fsm.Observation) { o.EndOffsets = []int64{8} })
			if facts := fsm.DeriveMirrorEvent(fsm.MirrorEvent{}, c.state, working, twoWay, seen).Facts; facts.Has(c.fact) != c.want {
				t.Errorf("the facts are %s, want %s to be %t", facts, c.fact, c.want)
			}
		})
	}
}

func TestDerivingDoesNotAllocate(t *testing.T) {
	seen := answer(fsm.MirrorState{Status: fsm.Regular})
	allocs := testing.AllocsPerRun(10, func() {
		fsm.DeriveMirrorEvent(fsm.MirrorEvent{Name: fsm.EventCreate}, fsm.MirrorState{Status: fsm.Absent}, working, twoWay, seen)
	})
	if allocs != 0 {
		t.Errorf("%v allocations", allocs)
	}
}

// One broker of the source learns of the fence late, and acknowledges a record until the duty Fence is done. The mirror
// topic reports the peer's fence at each answer, so only the machine can keep that record.
func TestReversalWaitsForASlowFence(t *testing.T) {
	mirror, source := fsm.MirrorState{Status: link.MirrorActive}, fsm.MirrorState{Status: fsm.Regular}
	mirrorEnd, sourceEnd := int64(10), int64(10)
	step := func(s *fsm.MirrorState, e fsm.MirrorEvent, seen fsm.Observation) (v fsm.Verdict) {
		*s, v = fsm.StepMirror(*s, fsm.DeriveMirrorEvent(e, *s, working, twoWay, seen), fsm.SafePolicy())
		return v
	}
	finish := func() {
		step(&mirror, fsm.MirrorEvent{Name: fsm.EventPeerFenced, Sequence: mirror.Attempt}, answer(source))
		if fsm.Fetching(mirror.Status) {
			mirrorEnd = sourceEnd
		}
		step(&mirror, fsm.MirrorEvent{Name: fsm.EventSynchronized}, fsm.Observation{CaughtUp: true})
		step(&mirror, fsm.MirrorEvent{Name: fsm.EventDrained, Offsets: []int64{mirrorEnd}}, fsm.Observation{CaughtUp: true, Synced: true, GroupsIdle: true})
	}

	step(&mirror, fsm.MirrorEvent{Name: fsm.EventReverseAndStart}, answer(source))
	step(&source, fsm.MirrorEvent{Name: fsm.EventPeerReverse, Sequence: mirror.Attempt}, fsm.Observation{})
	finish()
	sourceEnd++ // the slow broker's last record
	step(&source, fsm.MirrorEvent{Name: fsm.EventFenced, Sequence: source.Attempt}, fsm.Observation{})
	finish()
	step(&source, fsm.MirrorEvent{Name: fsm.EventPeerStopped, Sequence: mirror.Sequence, Offsets: mirror.StopOffsets}, fsm.Observation{})

	if mirror.Status != link.MirrorStopped || source.Status != link.MirrorActive || mirrorEnd != 11 {
		t.Errorf("the new source is %s with %d records, and its mirror topic %s with %d", mirror.Status, mirrorEnd, source.Status, sourceEnd)
	}
}

func TestPlansNeedNoCompleteReports(t *testing.T) {
	for _, goal := range fsm.Goals() {
		from := fsm.LikelyPair(link.MirrorActive, "")
		want, wantErr := fsm.Plan(from, goal, fsm.Conditions{AcceptLoss: true, Policy: fsm.Policy{AwaitFence: true}})
		got, err := fsm.Plan(from, goal, fsm.Conditions{AcceptLoss: true, Policy: fsm.SafePolicy()})
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(err, wantErr) {
			t.Errorf("%s: %v, %v; want %v, %v", goal, got, err, want, wantErr)
		}
	}
}
