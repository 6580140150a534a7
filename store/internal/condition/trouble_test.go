package condition_test

import (
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

// Stores of earlier releases, and other clusters, have these texts. Add rows, but change none.
func TestKindsOfStoredTexts(t *testing.T) {
	const hang = `cluster "west" does not answer: Log.Append has not returned; check that cluster's disk and network`
	for text, want := range map[string]condition.Kind{
		hang:                                 condition.KindHang,
		"partition 0 is not copied: " + hang: condition.KindHang,

		"the topic was neither read nor compared with its source for almost a minute; check the disk, the store and the network": condition.KindSilence,

		"the reversal has kept the source topic read-only for more than a minute; wait for its end":     condition.KindLongFence,
		"the reversal has kept the source topic read-only for more than a minute, if the source's link": condition.KindLongFence,
		"the reversal has kept the source topic read-only for more than a minute, but the other":        condition.KindLongFence,

		"the source throttles the link, so the copy advances slowly":                             condition.KindStall,
		"a transaction is open in partition 3":                                                   condition.KindStall,
		"partition 12 is not copied: its leader does not answer":                                 condition.KindStall,
		"partition 0 has a lag and stays at offset 7; check the network and the source's leader": condition.KindStall,

		"": condition.KindOther,
		`topic "t" is skipped while a call of its log has not returned`: condition.KindOther,
	} {
		if got := condition.KindOf(text); got != want {
			t.Errorf("%q has the kind %d, want %d", text, got, want)
		}
	}
}

func TestRankOfTroubles(t *testing.T) {
	hangs := times(1, after(45*second), awaits("Log.Append", 0))
	obstacle := times(1, fail, check(9, 3), after(10*second))
	scripts{
		"a hang before an obstacle":        {obstacle, wantReason("broken"), hangs, wantReason("Log.Append"), wantAlarm("Log.Append")},
		"a hang before a stored reason":    {storedReason("UNKNOWN", "no right"), wantAlarm("no right"), hangs, wantAlarm("Log.Append"), wantNew(runs, "Log.Append")},
		"a stored hang before an obstacle": {obstacle, call, storedReason("INTERNAL_ERROR", appendHangs), wantReason("Log.Append")},
		"an obstacle before a silence":     {obstacle, after(60 * second), wantReason("broken"), wantAlarm("neither read")},
	}.run(t, answer, check(9, 9))
}

func TestHoldUps(t *testing.T) {
	wantHoldUp := func(text string) step {
		return wantText(func(v condition.View) string {
			if err := v.HoldUp(); err != nil {
				return err.Error()
			}
			return ""
		}, text)
	}
	isPast, lasts := want(condition.View.IsPastHoldUp, true), want(condition.View.IsPastHoldUp, false)
	loss := stored(link.MirrorActive, fsm.Idle, store.CopyState{Loss: "records are gone"})
	readsFail := times(7, fail, check(9, 3), after(10*second))
	stall := storedReason("INTERNAL_ERROR", "partition 0 is not copied: broken")
	outage := stored(link.MirrorSourceUnavailable, fsm.Idle, begun)
	scripts{
		"reads fail":            {stall, readsFail, wantHoldUp("10.0.0.7"), lasts, noCause, check(9, 9), resume, isPast},
		"a transaction is none": {stall, times(9, check(9, 3, 3), after(10*second)), wantHoldUp(""), isPast},
		"a loss is none":        {loss, wantAlarm("are gone"), wantHoldUp(""), isPast},
		"a loss hides none":     {loss, readsFail, wantHoldUp("10.0.0.7")},
		"a reason, no alarm":    {stall, wantHoldUp(""), lasts},
		"a pause ends one":      {stall, readsFail, pause, isPast},
		"an outage does not":    {stall, readsFail, outage, lasts},
	}.run(t, answer, check(9, 9))
}
