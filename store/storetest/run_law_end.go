package storetest

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file judges a client that is done, and one that does not end.

// checkDone is for a client that says that it is done.
func (r *run) checkDone() {
	if r.scenario.hasWrongDirection() {
		r.checkWrongDirection("says that it is done")
		return
	}

	for i, a := range r.applications {
		hasComeAndGone := i >= r.scenario.topics() && a.isOverruled()
		switch {
		case hasComeAndGone:
		case a.runsOn == "":
			r.breaks(lawDone, "the applications of %s are still stopped", a.topic)
		case r.procedure == Restore:
			r.checkRestored(a)
		default:
			r.checkMoved(a)
		}
	}
	r.must(r.world.Check(r.ctx))
}

// checkRestored is for a running application at the end of a restore.
func (r *run) checkRestored(a *application) {
	if !a.isWanted || !a.isUndisturbed() {
		return
	}
	if a.runsOn != r.from || r.awaitsRestore(a) {
		r.breaks(lawDone, "the applications of %s run on %s, and the topic is %s on %s", a.topic, a.runsOn, r.status(r.to, a), r.to)
	}
	r.checkStandby(a, true)
}

// checkMoved is for a running application at the end of a procedure that moves it.
func (r *run) checkMoved(a *application) {
	if a.runsOn == r.from && !r.mayStay(a) {
		r.breaks(lawDone, "the applications of %s still run on %s, and the topic is %s on %s", a.topic, r.from, r.status(r.to, a), r.to)
	}
	if a.isOverruled() {
		return
	}

	isClientsTopic := a.isWanted && a.endedBy == ""
	if (a.runsOn == r.to || isClientsTopic) && !r.isWritable(a.runsOn, a) {
		r.breaks(lawDone, "the applications of %s run on %s, where it is %s", a.topic, a.runsOn, r.status(a.runsOn, a))
	}
	if reverses(r.procedure) {
		r.checkStandby(a, isClientsTopic && a.runsOn == r.to)
	}
}

// mayStay reports whether an application may still run on From in the end. A client that only lists the topics can't miss
// one that is gone, or that was migrated before it began.
func (r *run) mayStay(a *application) bool {
	wasMigrated := r.procedure == Migration && a.endedBy != ""
	isEasyToMiss := a.isOverruled() || wasMigrated
	return !a.isWanted || isEasyToMiss && !r.selects
}

// checkStandby checks that the client has not paused a topic on the standby and, if it must, that the standby mirrors it.
// It may still be PENDING_MIRROR, because that ends by itself.
func (r *run) checkStandby(a *application, mustMirror bool) {
	standby := r.standby()
	status := r.status(standby, a)
	isLeftPaused := a.pausesStandby && !fsm.Fetching(status)
	isNoMirror := fsm.Writable(status) || status == fsm.Absent

	switch {
	case isLeftPaused, mustMirror && isNoMirror:
		r.breaks(lawDone, "%s does not mirror %s: it is %s there", standby, a.topic, status)
	case mustMirror && r.pausesStandbyHalf:
		r.breaks(lawDone, "%s does not mirror %s: the client has paused the link there", standby, a.topic)
	}
}

// checkEnd is for a client that waits after the cure.
func (r *run) checkEnd() {
	if excuse := r.excuseOfClient(); excuse != "" {
		if r.waits >= waitsIfExcused {
			r.endExcused(excuse)
		}
		return
	}

	// A client that sleeps for long gets as many waits as one that sleeps for the least time gets in ten minutes.
	allowed := 30*time.Minute + time.Duration(len(r.applications))*time.Minute
	if r.world.Now().Sub(r.curedAt) < allowed || r.waits < 60 {
		return
	}

	a := r.applications[max(0, slices.IndexFunc(r.applications, r.isLeftBehind))]
	runs := "are stopped"
	if a.runsOn != "" {
		runs = "run on " + a.runsOn
	}
	r.breaks(lawEnds, "it is not done %v after the cure; %s is %s on %s and %s on %s, and its applications %s",
		allowed, a.topic, r.status(r.from, a), r.from, r.status(r.to, a), r.to, runs)
}

const (
	excuseDrill = "a drill"
	// doubtfulStop is the age at the cure above which a failover may ask an operator about another operator's stop.
	doubtfulStop = 10 * time.Minute
)

// excuseOfClient returns the move after which a sound client may need an operator, or "". A failover must first move the
// topics that no such move has touched.
func (r *run) excuseOfClient() (excuse string) {
	switch {
	case r.scenario.hasWrongDirection():
		return excuseDrill
	case r.procedure == Failover && slices.ContainsFunc(r.applications, r.isLeftBehind):
		return ""
	}
	for _, a := range r.applications {
		excuse = cmp.Or(excuse, r.excuseOf(a))
	}
	return excuse
}

// isLeftBehind reports whether a topic is not at its goal yet, although no move excuses that.
func (r *run) isLeftBehind(a *application) bool {
	isAtGoal := a.runsOn == r.to
	if r.procedure == Restore {
		isAtGoal = !r.awaitsRestore(a)
	}
	return a.isWanted && !isAtGoal && r.excuseOf(a) == ""
}

// excuseOf returns the move after which a sound client may need an operator for a topic, or "".
func (r *run) excuseOf(a *application) string {
	switch {
	case a.isOmitted:
		return ""
	case a.overruledBy != "":
		return a.overruledBy
	case a.wasUnrestored:
		return "the death of the primary before a restore"
	case a.mayLookUnrestored && r.mayHaveHiddenRestore && r.status(r.to, a) == link.MirrorActive:
		return "the death of the primary, which hides the end of a restore"
	case r.procedure != Failover:
		return a.endedBy
	case r.whyOldCopy(a) != "", r.looksLikeOldCopy(a):
		return moveName("stop, long before the cure")
	}
	return ""
}

// looksLikeOldCopy reports whether a topic has been STOPPED on To for so long that it looks like what a drill leaves behind.
func (r *run) looksLikeOldCopy(a *application) bool {
	isLeftAlone := !a.isRequested && a.runsOn == r.from
	return isLeftAlone && r.status(r.to, a) == link.MirrorStopped && r.curedAt.Sub(a.stoppedAt) > doubtfulStop
}

// awaitsRestore reports whether To has yet to become a mirror of a topic, in a restore or failback.
func (r *run) awaitsRestore(a *application) bool {
	if !restores(r.procedure) || !a.isWanted || a.hasArrived {
		return false
	}
	status := r.status(r.to, a)
	return fsm.Writable(status) || isBeingRestored(status)
}

// isRestored reports whether To mirrors a topic again, in a restore or failback.
func (r *run) isRestored(a *application) bool {
	return restores(r.procedure) && !a.hasArrived && r.status(r.to, a) == link.MirrorActive
}

// noteShownRestores notes the restored topics that an answer lists with their status.
func (r *run) noteShownRestores(q *request, reply *answer, m Mishap) {
	isListOfTo := q.cluster == r.to && slices.Contains(q.kinds(), atList)
	showsStatuses := !reply.isDropped && reply.Code == http.StatusOK && !r.hidesStatuses && m.What != unknownStatus
	if !isListOfTo || !showsStatuses {
		return
	}
	for _, a := range r.applications {
		a.wasShownRestored = a.wasShownRestored || r.isRestored(a)
	}
}

func isBeingRestored(status link.MirrorStatus) bool {
	return status == link.MirrorPendingSetupForRestore || status == link.MirrorPendingRestore
}
