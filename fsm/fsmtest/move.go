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
// No move deletes a topic or a link, removes records by retention, or lets a duty outlast its move. Test those yourself.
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
	// Fault is for [MoveRequest] and [MoveWork]; the empty one is none.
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
)

// Fault is what goes wrong during a [Move].
type Fault string

// The faults.
const (
	// FaultLostMessage: no call reaches the other cluster, and neither does a fetch.
	FaultLostMessage Fault = "lost-message"
	// FaultLostAnswer: calls reach the other cluster and have their effect, but no answer comes back.
	FaultLostAnswer Fault = "lost-answer"
	// FaultCrash: the process dies after its calls to brokers and to the other cluster, before it stores a result, and
	// starts again.
	FaultCrash Fault = "crash"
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

// Histories draws histories of about 130 moves, which shrink to the few that a failure needs. About half have a whole reversal.
func Histories() *rapid.Generator[History] {
	// A slice of rapid is short unless it has a least length, below which it can't shrink. So it shrinks to gaps instead.
	const length = 150
	withGaps := slices.Concat(make([]Move, 32), moves)
	move := rapid.Custom(func(t *rapid.T) Move { return uniform.Pick(t, "move", withGaps...) })

	return rapid.Map(rapid.SliceOfN(move, length, length), func(list []Move) History {
		return slices.DeleteFunc(list, func(m Move) bool { return m.Kind == "" })
	})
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
