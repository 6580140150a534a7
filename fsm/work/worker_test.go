package work_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/link"
)

// wantWaiting also demands that further work writes nothing: a new revision in each round would keep a slow fence from ending.
func (c *cluster) wantWaiting(status link.MirrorStatus, reason link.TaskErrorCode) {
	c.world.t.Helper()
	before := c.row(orders)
	if err := c.work(); err == nil || before.State.Status != status || before.State.Transition != reason || c.row(orders).Revision != before.Revision {
		c.world.fatalf("want %s to stay %s with the reason %s and an error; the error is %v", c.name, status, reason, err)
	}
}

// edit changes the stored state of the topic without calling the worker.
func (c *cluster) edit(edit func(*fsm.MirrorState)) {
	row := c.row(orders)
	edit(&row.State)
	c.topics[orders] = row
}

func (w *world) wantCode(err error, code link.Code) {
	w.t.Helper()
	if !errors.Is(err, &fsm.TransitionError{Code: code}) {
		w.fatalf("the error is %v, want %s", err, code)
	}
}

func TestAWaitingReversalCanBeGivenUp(t *testing.T) {
	const early, late = link.MirrorPendingSynchronize, link.MirrorPendingStopped
	deleteDuringSync := func(w *world, isCreatedAgain bool) {
		w.before("west.SyncMetadata", func() {
			half := w.east.half
			w.must(w.east.deleteLink(true))
			if isCreatedAgain {
				w.east.half = half
			}
		})
	}
	for name, tc := range map[string]struct {
		fault  func(*world)
		status link.MirrorStatus
		reason link.TaskErrorCode
	}{
		"stuck fence":                 {func(w *world) { w.fail("Fence", errInjected) }, early, link.TaskErrorUnknown},
		"no answers":                  {func(w *world) { w.fail("View", errInjected) }, early, link.TaskInternalError},
		"empty answers":               {func(w *world) { w.fail("View", nil) }, early, link.TaskInternalError},
		"never caught up":             {func(w *world) { w.fail("Fetch", nil) }, early, link.TaskErrorUnknown},
		"failing sync":                {func(w *world) { w.fail("SyncMetadata", errInjected) }, late, link.TaskInternalError},
		"no ends":                     {func(w *world) { w.fail("Describe", nil) }, late, link.TaskInternalError},
		"group joins during the sync": {func(w *world) { w.before("west.SyncMetadata", func() { w.west.isGroupActive = true }) }, late, link.TaskConsumerGroupInUse},
		"one-way half":                {func(w *world) { w.east.half.Config.Mode = link.ModeSource }, early, link.TaskInvalidRequest},
		"half with a prefix":          {func(w *world) { w.east.half.Config.Prefix = "west." }, early, link.TaskInvalidRequest},
		"half deleted":                {func(w *world) { deleteDuringSync(w, false) }, early, link.TaskRemoteLinkNotFound},
		"half created again":          {func(w *world) { deleteDuringSync(w, true) }, early, link.TaskInvalidRequest},
	} {
		t.Run(name, func(t *testing.T) {
			w := mirroring(t)
			w.must(w.west.request(link.ReverseAndStart))
			tc.fault(w)
			w.rest()
			w.west.wantWaiting(tc.status, tc.reason)
			w.play(w.west.settles(link.Pause, paused, fsm.Regular))
		})
	}
}

func TestAReversalSaysWhyItsSourceIsNotFenced(t *testing.T) {
	for name, tc := range map[string]struct {
		fault  func(*world)
		reason link.TaskErrorCode
	}{
		"no messages":   {func(w *world) { w.fail("Send", errInjected) }, link.TaskInternalError},
		"topic deleted": {func(w *world) { w.must(w.east.fire(fsm.EventDeleteTopic)) }, link.TaskRemoteMirrorNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			w := mirroring(t)
			w.isQuiet = true
			w.must(w.west.request(link.ReverseAndStart))
			tc.fault(w)
			w.rest()
			w.west.wantWaiting(link.MirrorPendingSynchronize, tc.reason)
		})
	}
}

// The source's row changes just before the last look at it, as when its cluster is loaded from a backup.
func TestAReversalEndsOnlyBehindItsOwnFence(t *testing.T) {
	for name, edit := range map[string]func(*fsm.MirrorState){
		"unconfirmed fence":         func(s *fsm.MirrorState) { s.Unfenced = true },
		"fence of another reversal": func(s *fsm.MirrorState) { s.Attempt-- },
	} {
		t.Run(name, func(t *testing.T) {
			w := mirroring(t)
			w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))
			w.east.edit(edit)
			w.before("west.View", func() { w.fail("SaveTopic", errInjected) })
			if err := w.west.work(); !errors.Is(err, errInjected) {
				w.fatalf("the error is %v, want that of SaveTopic", err)
			}

			w.intercept = nil
			if err := w.west.work(); err == nil || !w.west.is(link.MirrorPendingSynchronize)() {
				w.fatalf("the error is %v, want one, and a reversal that asks for its fence again", err)
			}
			w.workUntil(w.west.is(stopped))
		})
	}
}

func TestAStoredLossEndsAReversalBeforeItsFence(t *testing.T) {
	w := mirroring(t)
	w.isQuiet = true
	w.rest()
	w.must(w.west.request(link.ReverseAndStart))
	w.west.reportedLoss = link.LossProved
	w.before("west.Fetch", func() { w.failCall(1, true) })
	if err := w.west.work(); !errors.Is(err, errInjected) || w.west.row(orders).Loss != link.LossProved {
		w.fatalf("the error is %v, want a crash just after the loss was stored", err)
	}

	if err := w.west.work(); err == nil || !w.west.is(active)() || !w.east.is(fsm.Regular)() {
		w.fatalf("the error is %v, want one, an ACTIVE mirror topic and a writable source", err)
	}
}

func TestTheSourceOfAReversalShowsOnlyItsOwnReasons(t *testing.T) {
	fenced := func() *world {
		w := mirroring(t)
		w.play(w.west.reaches(link.ReverseAndStart, func() bool { return w.west.state().PeerFenced }))
		return w
	}

	w := fenced()
	w.fail("Fence", errInjected) // the fence is confirmed, so it needs no further call
	if err := w.east.work(); err != nil || w.east.state().Transition != "" {
		w.fatalf("the error is %v, want a source that waits without a reason", err)
	}

	for reason, fault := range map[link.TaskErrorCode]func(*world){
		link.TaskInternalError: func(w *world) { w.fail("View", errInjected) },
		link.TaskRemoteMirrorNotFound: func(w *world) {
			w.east.worker = work.New(w.east, w.east, viewWithoutTopic{w.east})
		},
	} {
		w := fenced()
		fault(w)
		if w.east.work() == nil {
			w.fatalf("the source does not say that it waits")
		}
		w.east.wantWaiting(link.MirrorPendingMirror, reason)
	}
}

// viewWithoutTopic answers without a status, and does not say that the topic belongs to another link.
type viewWithoutTopic struct{ *cluster }

func (v viewWithoutTopic) View(context.Context, string, string) (fsm.PeerView, error) {
	return fsm.PeerView{Answered: true, Half: v.other.half.Config}, nil
}

// A paused half asks nothing, so only the message can free its topic.
func TestAHalfThatIsNoLongerReversibleAcceptsTheEndOfAReversal(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, func() bool { return w.west.state().PeerFenced }))
	w.east.half.Config.Prefix, w.east.half.State.Paused = "west.", true
	w.play(w.west.settles(link.Pause, paused, fsm.Regular))
}

func TestAReversalWhoseCallUsesUpTheContextCanBeGivenUp(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w.before("west.Fetch", cancel)
	if err := w.west.worker.Work(ctx, orders); !errors.Is(err, context.Canceled) {
		w.fatalf("the error is %v, want the context's", err)
	}
	w.play(w.west.settles(link.Pause, paused, fsm.Regular))
}

func TestAPromotionSyncsOnlyWhenCaughtUpAndIdle(t *testing.T) {
	w := mirroring(t)
	w.must(w.west.request(link.Promote))
	w.fail("Fetch", nil)
	w.rest()
	w.west.wantWaiting(link.MirrorPendingStopped, "")

	w.intercept, w.isQuiet, w.west.isGroupActive = nil, true, true
	w.rest()
	w.west.wantWaiting(link.MirrorPendingStopped, link.TaskConsumerGroupInUse)

	w.west.isGroupActive, w.west.reportedLoss = false, link.LossSuspected
	w.rest()
	w.west.wantWaiting(link.MirrorPendingStopped, link.TaskInvalidRequest)
	if slices.Contains(w.calls, "west.SyncMetadata") {
		w.fatalf("the last sync has come too early")
	}
}

func TestAFailoverWaitsForTheEndsOfTheLog(t *testing.T) {
	w := mirroring(t)
	w.must(w.west.request(link.Failover))
	w.fail("StopMirroring", nil)
	w.rest()
	w.west.wantWaiting(link.MirrorPendingStopped, link.TaskInternalError)
}

// The reason of a restore decides whether a failover may withdraw it, and a paused half can't find it again.
func TestOnlyAPausedRestoreKeepsItsEarlierReason(t *testing.T) {
	pausedLink, failedLink := fsm.HalfState{Health: fsm.Healthy, Paused: true}, fsm.HalfState{Health: fsm.Failed}
	for name, tc := range map[string]struct {
		cluster *cluster
		verb    link.Verb
		half    fsm.HalfState
		reason  link.TaskErrorCode
	}{
		"restore, paused link":   {failedOver(t).east, link.TruncateAndRestore, pausedLink, link.TaskConsumerGroupInUse},
		"restore, failed link":   {failedOver(t).east, link.TruncateAndRestore, failedLink, link.TaskErrorUnknown},
		"promotion, paused link": {mirroring(t).west, link.Promote, pausedLink, link.TaskErrorUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			c, w := tc.cluster, tc.cluster.world
			w.t, c.isGroupActive = t, true
			w.play(c.reaches(tc.verb, func() bool { return c.state().Transition == link.TaskConsumerGroupInUse }))

			status := c.state().Status
			c.half.State = tc.half
			w.rest()
			c.wantWaiting(status, tc.reason)
		})
	}
}

func TestAVerbSaysThatItWaitsForAPausedLink(t *testing.T) {
	for verb, c := range map[link.Verb]*cluster{
		link.Promote: mirroring(t).west, link.ReverseAndStart: mirroring(t).west, link.TruncateAndRestore: failedOver(t).east,
	} {
		c.half.State.Paused = true
		c.world.must(c.request(verb))
		if err := c.work(); err == nil || err.Error() != "the link is PAUSED" || c.state().Transition != link.TaskErrorUnknown {
			t.Errorf("%s waits with %v and the reason %q, want the paused link and UNKNOWN", verb, err, c.state().Transition)
		}
	}
}

func TestRejectionsNameTheirCause(t *testing.T) {
	alone, restoring := mirroring(t), failedOver(t)
	alone.must(alone.east.deleteLink(false))
	restoring.must(restoring.east.request(link.TruncateAndRestore))

	for want, err := range map[string]error{
		"The other cluster has no link 'dr'":            alone.west.request(link.ReverseAndStart),
		`topic "orders" needs the link`:                 alone.west.deleteLink(false),
		"the name of the source topic is empty":         alone.create("").request(),
		"request the restore on the other one":          failedOver(t).west.request(link.TruncateAndRestore),
		"once the link is paused or a probe has failed": restoring.east.request(link.Failover),
	} {
		if !errors.Is(err, fsm.ErrRejected) || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want a rejection with %q", err, want)
		}
	}
}

func TestAnUnavailableLinkFencesNothing(t *testing.T) {
	w := mirroring(t)
	w.must(w.west.request(link.ReverseAndStart))
	w.west.half.State.Health = fsm.Unavailable
	w.rest()
	if !w.east.produce() {
		w.fatalf("the source is read-only, although nothing is fetched")
	}
}

func TestTheSourceFindsTheEndOfAReversalWithoutAMessage(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(stopped)))
	w.fail("Send", errInjected)
	w.workUntil(w.east.is(active))
	w.wantCode(w.west.deleteLink(false), "live-mirrors")
}

// PeerView.MirrorsAnother is for a creation. If it ended the fence, the reversal could miss the source's next records.
func TestASourceStaysFencedWhileTheOtherTopicIsPending(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))
	w.west.mirrorsAnother = true
	if err := w.east.work(); err != nil || !w.east.is(link.MirrorPendingMirror)() {
		w.fatalf("the error is %v, want none, and a source that is still PENDING_MIRROR", err)
	}
}

func TestARestoreWaitsBeforeItTruncates(t *testing.T) {
	editStop := func(edit func(*fsm.MirrorState)) func(*world) {
		return func(w *world) { w.west.edit(edit) }
	}
	deleteHalfInOutage := func(w *world) {
		w.must(w.west.deleteLink(false))
		w.east.half.State.Health = fsm.Unavailable
	}
	restoreTheStop := func(w *world) {
		w.west.edit(func(s *fsm.MirrorState) { s.Status, s.Verb = link.MirrorPendingRestore, fsm.Restoring })
		w.fail("west.Truncate", errInjected)
	}
	for name, tc := range map[string]struct {
		fault  func(*world)
		reason link.TaskErrorCode
	}{
		"stuck fence":      {func(w *world) { w.fail("Fence", errInjected) }, link.TaskErrorUnknown},
		"no answers":       {func(w *world) { w.fail("View", errInjected) }, link.TaskInternalError},
		"active group":     {func(w *world) { w.east.isGroupActive = true }, link.TaskConsumerGroupInUse},
		"half deleted":     {func(w *world) { w.must(w.west.deleteLink(false)) }, link.TaskRemoteLinkNotFound},
		"topic deleted":    {func(w *world) { w.must(w.west.fire(fsm.EventDeleteTopic)) }, link.TaskRemoteMirrorNotFound},
		"topic replaced":   {func(w *world) { w.west.mirroredAnother = true }, link.TaskRemoteMirrorNotFound},
		"new partition":    {func(w *world) { w.east.hasExtraPartition = true }, link.TaskRemoteMirrorNotFound},
		"stop of a backup": {editStop(func(s *fsm.MirrorState) { s.Sequence = 2 }), link.TaskRemoteMirrorNotFound},
		"unknown offset":   {editStop(func(s *fsm.MirrorState) { s.StopOffsets = []int64{-1} }), link.TaskRemoteMirrorNotFound},
		"no half, outage":  {deleteHalfInOutage, link.TaskRemoteLinkNotFound},
		"stop is restored": {restoreTheStop, link.TaskRemoteMirrorNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			w := failedOver(t)
			editStop(func(s *fsm.MirrorState) { s.Sequence = 3 })(w)
			w.must(w.east.request(link.TruncateAndRestore))
			tc.fault(w)
			w.rest()
			w.east.wantWaiting(link.MirrorPendingSetupForRestore, tc.reason)
		})
	}
}

func TestARestoreThatGoesOnDoesNotBlameAnUnavailableLink(t *testing.T) {
	w := failedOver(t)
	w.must(w.east.request(link.TruncateAndRestore))
	w.east.half.State.Health = fsm.Unavailable
	if err := w.east.work(); err != nil || !w.east.is(link.MirrorPendingRestore)() || w.east.state().Transition != "" {
		w.fatalf("the error is %v, want none, and agreed offsets without a reason", err)
	}
}

func TestARestoreKeepsNoSliceOfThePeer(t *testing.T) {
	w := failedOver(t)
	w.play(w.east.reaches(link.TruncateAndRestore, w.east.is(link.MirrorPendingRestore)))
	answered := w.west.state().StopOffsets // View has passed on this very slice
	want := slices.Clone(answered)
	clear(answered)
	if got := w.east.state().StopOffsets; !slices.Equal(got, want) {
		w.fatalf("the log will be cut at %v, want %v", got, want)
	}
}

func TestARestoreOfMorePartitionsIsRejected(t *testing.T) {
	w := failedOver(t)
	w.east.hasExtraPartition = true
	w.wantCode(w.east.request(link.TruncateAndRestore), "incomplete-report")
}

func TestLocalVerbsCallOnlyTheDatabase(t *testing.T) {
	w := mirroring(t)
	w.calls = nil
	for _, verb := range []link.Verb{link.Pause, link.Resume, link.Promote, link.Failover} {
		w.must(w.west.request(verb))
	}
	w.wantCode(w.west.request(link.ReverseAndStart), "mirror-pending")
	w.wantCode(w.west.request("delete-topic"), "unknown-event")

	slices.Sort(w.calls)
	if got, want := slices.Compact(w.calls), []string{"west.LoadLink", "west.LoadTopic", "west.SaveTopic"}; !slices.Equal(got, want) {
		t.Errorf("the calls are %v, want %v", got, want)
	}
}

func TestARequestStartsAgainAfterAConflict(t *testing.T) {
	w := mirroring(t)
	w.fail("SaveTopic", work.ErrConflict)
	if err := w.west.request(link.Failover); !errors.Is(err, work.ErrConflict) {
		w.fatalf("endless conflicts give %v, want ErrConflict", err)
	}

	w.before("west.SaveTopic", func() { w.must(w.west.request(link.Pause)) })
	w.play(w.west.settles(link.Failover, stopped, fsm.Regular))
}

func TestReceiveTakesOnlyTheProtocol(t *testing.T) {
	w := mirroring(t)
	receive := func(c *cluster, event fsm.Event, sequence uint32) error {
		return c.worker.Receive(t.Context(), work.Message{Link: dr, Topic: orders, Event: event, Sequence: sequence})
	}

	w.fail("SaveTopic", errInjected)
	for _, event := range fsm.Mirror().Events() {
		if err := receive(w.west, event, 1); event == fsm.EventPeerReverse || event == fsm.EventPeerStopped || event == fsm.EventPeerAbort {
			w.must(err)
		} else {
			w.wantCode(err, "unknown-event")
		}
	}
	w.wantCode(receive(w.east, fsm.EventPeerReverse, 0), "incomplete-report")
	w.wantCode(receive(w.east, fsm.EventPeerReverse, 1<<31), "out-of-place")
	if err := receive(w.east, fsm.EventPeerReverse, 1); !errors.Is(err, errInjected) {
		w.fatalf("a failed save is answered with %v, want its error", err)
	}

	w.intercept = nil
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))
	w.must(receive(w.east, fsm.EventPeerStopped, 2))
	if w.east.produce() {
		w.fatalf("a message about another stop has ended the fence")
	}
}

func TestDeleteLinkMissesNoNewTopic(t *testing.T) {
	w := newWorld(t)
	w.before("west.RemoveLink", func() { w.must(w.create(orders).request()) })
	w.wantCode(w.west.deleteLink(false), "live-mirrors")

	w.before("west.SaveTopic", func() { w.must(w.west.deleteLink(true)) })
	w.wantCode(w.create("sales").request(), "no-such-link")
}

func TestAForcedDeletionFreesEveryTopicWhileTheBrokersFail(t *testing.T) {
	w := mirroring(t)
	w.play(w.create("invoices"))
	w.fail("StopMirroring", errInjected)
	if err := w.west.deleteLink(true); !errors.Is(err, errInjected) || !w.west.produce() || !w.west.half.State.Exists() {
		w.fatalf("the error is %v, want that of StopMirroring, a writable topic, and a link for the next attempt", err)
	}
}

func TestAPrefixMakesAChainAndNoCycle(t *testing.T) {
	w := mirroring(t)
	w.must(w.east.fire(fsm.EventDeleteTopic))
	_, err := w.east.worker.CreateMirror(t.Context(), dr, orders)
	w.wantCode(err, "two-cycle")

	w.east.half.Config.Prefix = "west."
	w.east.topics["west.orders"] = fsm.Topic{State: fsm.MirrorState{Status: fsm.Absent}}
	if topic, err := w.east.worker.CreateMirror(t.Context(), dr, orders); err != nil || topic.Name != "west.orders" || topic.Source != orders {
		t.Errorf("the topic is %+v (%v), want west.orders with the source orders", topic, err)
	}
}

func TestAFailedFetchEndsAReversal(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))
	w.fail("Fetch", fmt.Errorf("partition 0: %w", work.Failed(link.MirrorSourceTopicIDChanged)))
	w.rest()
	if s := w.west.state(); s.Status != link.MirrorFailed || s.Error != link.MirrorSourceTopicIDChanged || !w.east.produce() {
		w.fatalf("want a FAILED mirror topic with its reason, and a writable source")
	}
}

func TestKindsOfLosses(t *testing.T) {
	for _, tc := range []struct{ stored, found, want link.LossKind }{
		{"", link.LossSuspected, link.LossSuspected},
		{link.LossProved, "", link.LossProved},
		{link.LossProved, link.LossSuspected, link.LossProved},
		{link.LossProved, link.LossAccepted, link.LossProved},
		{link.LossProved, "gone", link.LossProved},
		{link.LossProved, link.LossPassed, link.LossPassed},
		{link.LossSuspected, link.LossPassed, link.LossSuspected},
		{link.LossSuspected, link.LossProved, link.LossProved},
		{link.LossAccepted, link.LossProved, link.LossProved},
	} {
		t.Run(fmt.Sprint(tc.found, " after ", tc.stored), func(t *testing.T) {
			w := mirroring(t)
			row := w.west.row(orders)
			row.Loss = tc.stored
			w.west.topics[orders], w.west.reportedLoss = row, tc.found
			if err := w.west.work(); w.west.row(orders).Loss != tc.want {
				w.fatalf("want the loss %q; the error is %v", tc.want, err)
			}

			w.play(w.west.settles(link.Failover, stopped, fsm.Regular))
			if w.west.row(orders).Loss != "" {
				w.fatalf("a stopped topic keeps its loss")
			}
		})
	}
}

func TestMistakesOfADatabaseAreNamed(t *testing.T) {
	for want, damage := range map[string]func(*cluster){
		"a topic without a row is fsm.Absent": func(c *cluster) { c.topics[orders] = fsm.Topic{} },
		"has no Config":                       func(c *cluster) { c.half.Config = fsm.HalfConfig{} },
		`its link "" does not exist`:          func(c *cluster) { c.topics[orders] = fsm.Topic{State: c.state()} },
		"stalled in ACTIVE":                   func(c *cluster) { c.edit(func(s *fsm.MirrorState) { s.Verb = fsm.Promoting }) },
		errInjected.Error(): func(c *cluster) { // LoadLink fails after it has read a part of the row
			c.half.Config = fsm.HalfConfig{}
			c.world.failCall(2, true)
		},
	} {
		w := mirroring(t)
		damage(w.west)
		if err := w.west.work(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func TestAnUnknownKindOfLossIsNamed(t *testing.T) {
	w := mirroring(t)
	w.west.reportedLoss = "vanished"
	if err := w.west.work(); err == nil || !strings.Contains(err.Error(), "vanished") {
		w.fatalf("the error is %v, want one that names the kind", err)
	}
}

func TestDeleteLinkRejectsAnUnknownStatus(t *testing.T) {
	w := mirroring(t)
	w.west.edit(func(s *fsm.MirrorState) { s.Status = "BRAND_NEW" })
	w.wantCode(w.west.deleteLink(true), "unknown-state")
}

// The name is the key of the row, so a Database need not store it again.
func TestALoadedHalfNeedsNoName(t *testing.T) {
	w := newWorld(t)
	w.east.half.Name, w.west.half.Name = "", ""
	w.play(w.create(orders), w.west.settles(link.ReverseAndStart, stopped, active))
}

type truncateSpy struct {
	*cluster
	offsets *[]int64
}

func (s truncateSpy) Truncate(ctx context.Context, t fsm.Topic, offsets []int64) error {
	*s.offsets = offsets
	return s.cluster.Truncate(ctx, t, offsets)
}

func TestARestoreCutsEachPartitionWhereTheMirrorTopicStopped(t *testing.T) {
	w := mirroring(t)
	w.isQuiet = true
	w.west.hasExtraPartition = true // and east has fewer partitions
	w.rest()
	want := w.west.ends()
	var got []int64
	w.east.worker = work.New(w.east, truncateSpy{w.east, &got}, w.east)
	w.play(w.west.settles(link.Failover, stopped, fsm.Regular))
	w.play(w.east.settles(link.TruncateAndRestore, active, stopped))
	if !slices.Equal(got, want) || want[0] == want[1] {
		t.Errorf("the log is cut at %v, want %v", got, want)
	}
}

func TestAReversalDoesNotEndWithoutItsLastView(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, w.west.is(link.MirrorPendingStopped)))
	w.fail("west.View", errInjected)
	w.rest()
	w.west.wantWaiting(link.MirrorPendingStopped, link.TaskInternalError)
}

func TestASourceDoesNotFollowAFailoverAfterAReversalWasGivenUp(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, func() bool { return w.west.state().PeerFenced }))
	w.fail("Send", errInjected)
	w.must(w.west.request(link.Pause))
	w.must(w.west.request(link.Failover))
	if err := w.west.work(); !w.west.is(stopped)() {
		w.fatalf("the failover has not ended: %v", err)
	}
	w.workUntil(func() bool { return !w.east.is(link.MirrorPendingMirror)() })
	if !w.east.is(fsm.Regular)() {
		w.fatalf("the source has become a mirror topic without a comparison")
	}
}

func TestViewPassesOnTheACLs(t *testing.T) {
	if view, err := newWorld(t).east.worker.View(t.Context(), dr, orders, false, true); err != nil || view.Readable {
		t.Errorf("the view is %+v (%v), want an unreadable topic", view, err)
	}
}

func TestALossHoldsAfterItsAcceptanceAndEndsWithTheTopic(t *testing.T) {
	w := mirroring(t)
	w.play(step{w.outrun, w.hasHole})
	w.must(w.west.fire(fsm.EventAcceptLoss))
	w.wantCode(w.west.request(link.ReverseAndStart), "accepted-loss")
	w.must(w.west.fire(fsm.EventDeleteTopic))
	if w.west.row(orders).Loss != "" {
		w.fatalf("a deleted topic keeps its loss")
	}
}

func TestTheCallThatStoresALossReturnsAnError(t *testing.T) {
	for loss, want := range map[link.LossKind]string{
		link.LossProved:    "has removed records",
		link.LossSuspected: "may have removed a tombstone",
		link.LossPassed:    "<nil>",
	} {
		t.Run(string(loss), func(t *testing.T) {
			w := mirroring(t)
			w.west.reportedLoss = loss
			err := w.west.work()
			if w.west.row(orders).Loss != loss || !strings.Contains(fmt.Sprint(err), want) {
				w.fatalf("the error is %v, want %q and a stored loss", err, want)
			}
			w.must(w.west.work())
		})
	}
}

func TestASourceIsReleasedIfTheMirrorTopicNowBelongsToAnotherLink(t *testing.T) {
	w := mirroring(t)
	w.play(w.west.reaches(link.ReverseAndStart, func() bool { return w.west.state().PeerFenced }))

	other := w.west.half
	other.Name = "other"
	w.must(w.west.deleteLink(true))
	reversal := fsm.MirrorEvent{Name: fsm.EventPeerReverse, Sequence: 9}
	moved, err := other.Fire(w.west.row(orders), reversal, fsm.Observation{})
	w.must(err)
	w.west.topics[orders] = moved

	w.must(w.east.work())
	if moved.Link != "other" || !w.east.produce() {
		w.fatalf("want a writable source, and a mirror topic of the other link")
	}
}
