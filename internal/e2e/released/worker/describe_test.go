package worker

import (
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

// The answers name the Go constants, so they change if a stored number or word gets another meaning.
var (
	verbs = map[fsm.Underway]string{
		fsm.Idle: "Idle", fsm.Promoting: "Promoting", fsm.FailingOver: "FailingOver", fsm.Restoring: "Restoring",
		fsm.ReversingToStart: "ReversingToStart", fsm.ReversingToPause: "ReversingToPause",
	}
	causes = map[fsm.StopCause]string{
		fsm.NotStopped: "NotStopped", fsm.Promoted: "Promoted", fsm.FailedOver: "FailedOver",
		fsm.Reversed: "Reversed", fsm.LinkDeleted: "LinkDeleted",
	}
	events = map[fsm.Event]string{
		fsm.EventPeerReverse: "EventPeerReverse",
		fsm.EventPeerStopped: "EventPeerStopped",
		fsm.EventPeerAbort:   "EventPeerAbort",
	}
)

func describeConfig(c fsm.HalfConfig) string {
	return fmt.Sprintf("mode=%s prefix=%s paused=%t threshold=%d", c.Mode, c.Prefix, c.Paused, c.Threshold)
}

func describeHalf(h fsm.Half) string {
	s := h.State
	return fmt.Sprintf("%s %s health=%s paused=%t failures=%d error=%s since=%s",
		h.Name, describeConfig(h.Config), s.Health, s.Paused, s.Failures, s.Error, s.Since.UTC().Format(time.RFC3339Nano))
}

func describeState(s fsm.MirrorState) string {
	return fmt.Sprintf("%s error=%s reason=%s stops=%v sequence=%d attempt=%d unfenced=%t peerFenced=%t peerWaits=%t %s %s",
		s.Status, s.Error, s.Transition, s.StopOffsets, s.Sequence, s.Attempt, s.Unfenced, s.PeerFenced, s.PeerWaits,
		verbs[s.Verb], causes[s.Cause])
}

func describeTopic(t fsm.Topic) string {
	return fmt.Sprintf("%s link=%s source=%s loss=%s revision=%d %s",
		t.Name, t.Link, t.Source, t.Loss, t.Revision, describeState(t.State))
}

func describeView(v fsm.PeerView) string {
	return fmt.Sprintf("answered=%t readable=%t another=%t this=%t %s %s",
		v.Answered, v.Readable, v.MirrorsAnother, v.MirroredThis, describeConfig(v.Half), describeState(v.Topic))
}

func describeMessage(m work.Message) string {
	return fmt.Sprintf("%s %s %s sequence=%d pause=%t", m.Link, m.Topic, events[m.Event], m.Sequence, m.Pause)
}

// describeOutcome omits revisions and reasons, which a later version may choose in another way.
func describeOutcome(c *cluster) string {
	t := c.row()
	s := t.State
	return fmt.Sprintf("%s link=%s error=%s loss=%s stops=%v sequence=%d %s %s writable=%t records=%v",
		s.Status, t.Link, s.Error, t.Loss, s.StopOffsets, s.Sequence, verbs[s.Verb], causes[s.Cause],
		fsm.Writable(s.Status), c.Log.Records)
}
