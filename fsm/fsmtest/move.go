package fsmtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/uniform"
	"pgregory.net/rapid"
)

// History is what happens to one topic on two clusters, for a test with invariants of your own. At its beginning the
// clusters have a working bidirectional link, cluster 0 has an ordinary topic, and cluster 1 its ACTIVE mirror topic.
// Your test plays each move on your control plane and its fake brokers. A history does not know their states, so many
// requests are rejected, and many moves have nothing to do.
//
// Faults end, and no move deletes a topic or a link, except in [HistoriesWithLastingFault]. No move removes records by
// retention, or lets a duty outlast its move. Test those yourself.
type History []Move

// String returns the moves with commas between them.
func (h History) String() string {
	texts := make([]string, len(h))
	for i, m := range h {
		texts[i] = m.String()
	}
	return strings.Join(texts, ", ")
}

// GoString is [History.String], which makes the failures of rapid readable.
func (h History) GoString() string { return h.String() }

// Move is one step of a [History]. The zero Move is invalid. It is a comparable value.
type Move struct {
	// At is the cluster, 0 or 1.
	At   int
	Kind MoveKind
	// Event is the verb of [MoveRequest], or the event of [MoveLink].
	Event fsm.Event
	// Fault is for [MoveRequest], [MoveWork] and [MoveLastingFault]; the empty one is none.
	Fault Fault
}

// String returns a move in words, such as "1 work lost-answer".
func (m Move) String() string {
	return strings.Join(strings.Fields(fmt.Sprintln(m.At, m.Kind, m.Event, m.Fault)), " ")
}

// MoveKind is what a [Move] does. Later versions may draw more kinds, so skip those that you don't know.
type MoveKind string

// The kinds of moves.
const (
	// MoveRequest: an operator requests one of the seven verbs.
	MoveRequest MoveKind = "request"
	// MoveLink: the half gets a link event: a probe fails or succeeds, or it is paused or resumed.
	MoveLink MoveKind = "link"
	// MoveProduce: a producer sends one record, which the brokers acknowledge or reject.
	MoveProduce MoveKind = "produce"
	// MoveWork: the cluster does each of its duties once. Let a fetch copy only a record or two, so that lags occur.
	MoveWork MoveKind = "work"
	// MoveConfirmFence: the slowest broker learns of the fence that was asked for, if there is one. Until then it
	// acknowledges records.
	MoveConfirmFence MoveKind = "confirm-fence"
	// MoveDeliverLate: the oldest message to the cluster that has not been delivered late arrives now, whether or not it
	// was lost before. Nobody gets the answer.
	MoveDeliverLate MoveKind = "deliver-late"
	// MoveRestart: the control plane starts again, and knows only what it has stored.
	MoveRestart MoveKind = "restart"
	// MoveLastingFault: the cluster gets a fault that never ends. Only [HistoriesWithLastingFault] draws it.
	MoveLastingFault MoveKind = "lasting-fault"
)

// Fault is what goes wrong during a [Move].
type Fault string

// The faults that end with their move.
const (
	// FaultLostMessage: no call reaches the other cluster, and neither does a fetch.
	FaultLostMessage Fault = "lost-message"
	// FaultLostAnswer: calls reach the other cluster and have their effect, but no answer comes back.
	FaultLostAnswer Fault = "lost-answer"
	// FaultCrash: the process dies after its calls to brokers and to the other cluster, before it stores a result, and
	// starts again.
	FaultCrash Fault = "crash"
)

// The faults of [MoveLastingFault].
const (
	// FaultDead: the cluster does nothing any more, and answers no call.
	FaultDead Fault = "dead"
	// FaultHalfDeleted: its half of the link is deleted with force.
	FaultHalfDeleted Fault = "half-deleted"
	// FaultTopicDeleted: its topic is deleted.
	FaultTopicDeleted Fault = "topic-deleted"
	// FaultStuckFence: its slowest broker never confirms a fence.
	FaultStuckFence Fault = "stuck-fence"
)

// weights say how many of 128 bytes stand for each move of a cluster. A reversal needs about ten moves of work, and a
// promotion or a failover allows only a restore afterwards, so these two are rare.
var weights = []struct {
	bytes int
	move  Move
}{
	{44, Move{Kind: MoveWork}},
	{16, Move{Kind: MoveProduce}},
	{12, Move{Kind: MoveConfirmFence}},
	{6, Move{Kind: MoveDeliverLate}},
	{2, Move{Kind: MoveRestart}},
	{4, Move{Kind: MoveWork, Fault: FaultLostMessage}},
	{5, Move{Kind: MoveWork, Fault: FaultLostAnswer}},
	{4, Move{Kind: MoveWork, Fault: FaultCrash}},
	{10, Move{Kind: MoveRequest, Event: fsm.EventReverseAndStart}},
	{2, Move{Kind: MoveRequest, Event: fsm.EventReverseAndPause}},
	{7, Move{Kind: MoveRequest, Event: fsm.EventTruncateAndRestore}},
	{2, Move{Kind: MoveRequest, Event: fsm.EventPause}},
	{4, Move{Kind: MoveRequest, Event: fsm.EventResume}},
	{1, Move{Kind: MoveRequest, Event: fsm.EventPromote}},
	{1, Move{Kind: MoveRequest, Event: fsm.EventFailover, Fault: FaultLostMessage}},
	{2, Move{Kind: MoveLink, Event: fsm.EventProbeFailed}},
	{2, Move{Kind: MoveLink, Event: fsm.EventProbeOK}},
	{1, Move{Kind: MoveLink, Event: fsm.EventPauseLink}},
	{3, Move{Kind: MoveLink, Event: fsm.EventResumeLink}},
}

// moves has the move of each byte.
var moves = func() (list []Move) {
	for _, w := range weights {
		here, there := w.move, w.move
		there.At = 1
		list = append(list, slices.Repeat([]Move{here, there}, w.bytes)...)
	}
	return list
}()

// Histories draws histories of about 130 moves, which shrink to the few that a failure needs. About half have a whole
// reversal. A fifth have a run of failed probes that makes a link unavailable at the default threshold.
//
// A failover after a failed probe may withdraw a restore. That topic is not restored again, because a control plane need
// not find [fsm.WrittenAgain], and would then lose acknowledged records. A result of [HistoryOf] can have such a request.
// To fuzz, use linktest.MakeFuzz.
func Histories() *rapid.Generator[History] {
	// A slice of rapid is short unless it has a least length, below which it can't shrink. So it shrinks to gaps instead.
	const length = 150
	withGaps := slices.Concat(make([]Move, 32), moves)
	move := rapid.Custom(func(t *rapid.T) Move { return uniform.Pick(t, "move", withGaps...) })

	runLengths := append(make([]int, 14), 2, 4, 5, 5, 6, 8)

	return rapid.Custom(func(t *rapid.T) History {
		list := rapid.SliceOfN(move, length, length).Draw(t, "moves")

		failed := Move{At: uniform.Pick(t, "probing cluster", 0, 1), Kind: MoveLink, Event: fsm.EventProbeFailed}
		run := slices.Repeat([]Move{failed}, uniform.Pick(t, "failed probes", runLengths...))
		list = slices.Insert(list, drawPlace(t, list), run...)
		return withoutRestoresAfterWithdrawal(slices.DeleteFunc(list, func(m Move) bool { return m.Kind == "" }))
	})
}

// withoutRestoresAfterWithdrawal removes a cluster's requests for a restore after its failover with a failed probe.
func withoutRestoresAfterWithdrawal(h History) (kept History) {
	var isCutOff, mayHaveWithdrawn [2]bool
	for _, m := range h {
		switch m.Event {
		case fsm.EventProbeFailed, fsm.EventProbeOK:
			isCutOff[m.At] = m.Event == fsm.EventProbeFailed
		case fsm.EventFailover:
			mayHaveWithdrawn[m.At] = mayHaveWithdrawn[m.At] || isCutOff[m.At]
		case fsm.EventTruncateAndRestore:
			if mayHaveWithdrawn[m.At] {
				continue
			}
		}
		kept = append(kept, m)
	}
	return kept
}

// drawPlace draws a place at which to insert moves. It shrinks to the end.
func drawPlace(t *rapid.T, h History) int {
	places := make([]int, len(h)+1)
	for i := range places {
		places[i] = len(h) - i
	}
	return uniform.Pick(t, "place", places...)
}

// HistoriesWithLastingFault is [Histories] with one [MoveLastingFault], and at most 20 moves after it. Its fault is one of
// the arguments, or of all four if there are none. A fault that does not last fails the test.
//
// Work need not end after such a history. Demand instead that an operator gets a writable topic, by the request that
// [Ways out] names. Pass the moves that you add for that through [History.After]. To fuzz, use linktest.MakeFuzz.
//
// [Ways out]: https://github.com/clusterlink-go/clusterlink/blob/main/fsm/STATES.md#ways-out
func HistoriesWithLastingFault(faults ...Fault) *rapid.Generator[History] {
	const movesAfter = 20

	lasting := []Fault{FaultStuckFence, FaultDead, FaultHalfDeleted, FaultTopicDeleted}
	chosen := lasting
	if len(faults) > 0 {
		chosen = slices.Clone(faults)
	}

	histories := Histories()
	return rapid.Custom(func(t *rapid.T) History {
		fault := Move{At: uniform.Pick(t, "cluster", 0, 1), Kind: MoveLastingFault, Fault: uniform.Pick(t, "fault", chosen...)}
		if !slices.Contains(lasting, fault.Fault) {
			t.Fatalf("fsmtest: the fault %q does not last: want one of %v", fault.Fault, lasting)
		}

		h := histories.Draw(t, "history")
		at := drawPlace(t, h)
		return slices.Concat(h[:at], History{fault}, h[at:min(at+movesAfter, len(h))].After(fault))
	})
}

// After returns a copy of the moves as they happen after a [MoveLastingFault]. A dead cluster makes no move, and each call
// or probe of it fails. A stuck fence is not confirmed.
func (h History) After(fault Move) History {
	var after History
	for _, m := range h {
		isDead, isHit := fault.Fault == FaultDead, m.At == fault.At
		switch {
		case isHit && isDead, isHit && fault.Fault == FaultStuckFence && m.Kind == MoveConfirmFence:
			continue
		case isDead && m.Event == fsm.EventProbeOK:
			m.Event = fsm.EventProbeFailed
		case isDead && (m.Kind == MoveWork || m.Kind == MoveRequest):
			m.Fault = FaultLostMessage
		}
		after = append(after, m)
	}
	return after
}

// HistoryOf returns the history that the bytes of a fuzzer stand for: a move for each of the first 1000.
//
//	for _, seed := range fsmtest.HistorySeeds() {
//		f.Add(seed)
//	}
//	f.Fuzz(func(t *testing.T, data []byte) { play(t, fsmtest.HistoryOf(data)) })
func HistoryOf(data []byte) History {
	h := make(History, min(len(data), 1000))
	for i := range h {
		h[i] = moves[data[i]]
	}
	return h
}

// HistorySeeds returns a seed corpus for [HistoryOf]: reversals with a slow fence, with faults and given up, a
// promotion, and a failover with its restore. The slices belong to the caller.
func HistorySeeds() [][]byte {
	const (
		settle  = "0 work, 1 work, 0 confirm-fence, 1 confirm-fence, 0 produce, 1 produce, "
		reverse = "0 produce, 1 request reverse-and-start-mirror, 1 work, 0 work, "
		restore = "0 request truncate-and-restore, 0 work, 0 produce, "
	)
	ends := strings.Repeat(settle, 6)

	texts := strings.Split(History(moves).String(), ", ")
	var seeds [][]byte
	for _, story := range []string{
		reverse + strings.Repeat("1 work, ", 5) + "0 produce, " + ends,
		reverse + ends + "0 request reverse-and-pause-mirror, " + ends + "1 request resume, 0 deliver-late, 1 deliver-late, " + ends,
		reverse + "0 confirm-fence, 0 work crash, 0 work, 1 work lost-answer, 1 restart, 1 work lost-message, " + ends,
		reverse + "1 link probe-failed, 1 request pause, 1 work, 0 deliver-late, 1 request resume, " + reverse + ends,
		"0 produce, 0 produce, 0 produce, 1 request promote, " + ends + restore + ends,
		reverse + ends + "1 produce, 0 request failover lost-message, " + ends + restore + "1 request truncate-and-restore, " + ends,
	} {
		var seed []byte
		for text := range strings.SplitSeq(strings.TrimSuffix(story, ", "), ", ") {
			seed = append(seed, byte(slices.Index(texts, text)))
		}
		seeds = append(seeds, seed)
	}
	return seeds
}
