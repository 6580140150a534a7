package provision

import (
	"cmp"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm/internal/rest"
	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// retryTurns decides when a link repeats the creations of mirror topics that have failed. They may fail for ever, so they
// must not use up a rate limit that other creations need, on this link or on another.
type retryTurns struct {
	// failed has the source topics whose mirror topics could not be created. lastTurn is the highest turn among them.
	failed   map[nameOnCluster]failedCreation
	lastTurn int64
	// crowdedOut has the other links that have met a rate limit since this link has repeated failed creations. For each of
	// them, one pass of this link repeats none. So each link gets a turn, however many share the limit.
	crowdedOut []linkKey

	// The other fields describe one pass.

	// isYielding is set if the pass repeats no failed creation, and hasRepeated once it has repeated one.
	isYielding, hasRepeated bool
	// hasTried has the clusters on which the pass has requested a mirror topic.
	hasTried map[string]bool
}

// failedCreation is the last attempt to create a mirror topic. A later attempt has a higher turn, and the first has 1.
type failedCreation struct {
	turn int64
	wait procedure.Wait
}

// beginPass returns a copy for a pass to work on.
func (t *retryTurns) beginPass() retryTurns {
	failed := map[nameOnCluster]failedCreation{}
	maps.Copy(failed, t.failed)
	return retryTurns{failed: failed, lastTurn: t.lastTurn, isYielding: len(t.crowdedOut) > 0, hasTried: map[string]bool{}}
}

// endPass takes over the copy of a pass. It keeps the links that were crowded out meanwhile.
func (t *retryTurns) endPass(ofPass retryTurns) {
	ofPass.crowdedOut = t.crowdedOut
	if ofPass.isYielding && len(t.crowdedOut) > 0 {
		ofPass.crowdedOut = t.crowdedOut[1:]
	}
	*t = ofPass
}

// order moves the failed creations to the end, the oldest failure first, because a rate limit can end a pass at any request.
func (t *retryTurns) order(due []request) {
	slices.SortStableFunc(due, func(a, b request) int { return cmp.Compare(t.lastFailure(&a).turn, t.lastFailure(&b).turn) })
}

// lastFailure returns the last failure of a request that creates a mirror topic. It is zero if there is none.
func (t *retryTurns) lastFailure(q *request) failedCreation {
	return t.failed[nameOnCluster{q.half.Cluster, q.topic}]
}

// mustYield reports whether the pass skips a request, for the sake of other links.
func (t *retryTurns) mustYield(q *request) bool { return t.isYielding && t.lastFailure(q).turn > 0 }

// noteCreation notes the outcome of a request that creates a mirror topic; f is nil if it was accepted. A rate limit does not
// count as a failure. Nor does a lost answer after other creations, because the pass may only have run out of time.
func (t *retryTurns) noteCreation(q *request, f *rest.Failure) {
	isFirst := !t.hasTried[q.half.Cluster]
	t.hasTried[q.half.Cluster] = true
	if f != nil && f.Status == rest.StatusTooManyRequests {
		return
	}

	if t.lastFailure(q).turn > 0 {
		t.hasRepeated = true
	}
	if f != nil && (isFirst || !f.EndsByItself) {
		t.lastTurn++
		t.failed[nameOnCluster{q.half.Cluster, q.topic}] = failedCreation{t.lastTurn, q.half.wait(q.topic, f)}
	}
}

// noteRateLimit notes that a pass of another link has got status 429.
func (t *retryTurns) noteRateLimit(other linkKey) {
	if t.hasRepeated && !slices.Contains(t.crowdedOut, other) {
		t.crowdedOut = append(t.crowdedOut, other)
	}
}

// forget removes the failure of a topic whose mirror topic exists.
func (t *retryTurns) forget(topic nameOnCluster) { delete(t.failed, topic) }

// keepOnly removes the failures of the topics that are no longer declared.
func (t *retryTurns) keepOnly(declared map[nameOnCluster]bool) {
	maps.DeleteFunc(t.failed, func(topic nameOnCluster, _ failedCreation) bool { return !declared[topic] })
}
