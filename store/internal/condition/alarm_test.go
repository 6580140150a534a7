package condition

import (
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestTheAlarmOfAHangOutlastsTheRequestOfAVerb(t *testing.T) {
	version := func(state fsm.MirrorState) Stored {
		return Stored{Mirror: &store.Mirror{Status: state.Status, State: state}, Copies: state.Status != link.MirrorStopped}
	}
	hanging, well := version(fsm.MirrorState{Status: link.MirrorActive}), version(fsm.MirrorState{Status: link.MirrorActive})
	hanging.Mirror.Reason = link.LinkTaskError{ErrorCode: link.TaskInternalError, ErrorMessage: Call{Name: "Log.Read"}.Reason().Text}
	requested := version(fsm.MirrorState{Status: link.MirrorPendingStopped, Verb: fsm.Promoting})

	for name, c := range map[string]struct {
		versions []Stored
		after    time.Duration
		isRed    bool
	}{
		"the verb has just begun":   {[]Stored{hanging, requested, requested}, 14 * time.Second, true},
		"the verb meets no hang":    {[]Stored{hanging, requested}, 15 * time.Second, false},
		"the verb has ended":        {[]Stored{hanging, requested, version(fsm.MirrorState{Status: link.MirrorStopped})}, 0, false},
		"the hang has ended before": {[]Stored{hanging, well, requested}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			var topic Condition
			now := time.Unix(1000, 0)
			for _, e := range c.versions {
				topic.Step(now, e)
			}
			if v := topic.View(now.Add(c.after)); (v.IsTroubled() && v.Alarm(true).Err != nil) != c.isRed {
				t.Errorf("IsTroubled is %v, with the alarm %v; want %v", v.IsTroubled(), v.Alarm(true).Err, c.isRed)
			}
		})
	}
}
