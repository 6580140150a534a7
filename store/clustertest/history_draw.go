package clustertest

import "encoding/binary"

// The limits of a drawn history.
const (
	maxDrawnMoves    = 40
	maxDrawnRecords  = 200
	maxDrawnSeconds  = 20 * 60
	maxDrawnFailures = 3
)

// nearTopics is the number of first topics on which most drawn moves meet. As many others lie further back.
const nearTopics = 6

// HistoryOf makes a history from the bytes of a fuzzer, a move from each two. Its moves are of these kinds. If you name
// none, they are of all but [MoveCreateSource] and [MoveDeleteMirror]. An unknown kind is drawn like the others, and
// [World.Play] rejects it. Most moves select one of the first six topics, and the others can select any.
//
// So that a sound client passes, the history has at most:
//   - 40 moves;
//   - 200 records and 20 minutes of waits, in all;
//   - three failed requests in a row, so a client needs four attempts for each request.
//
// Later versions may read the same bytes as other moves. So keep a failure as the code that [History.GoString] prints.
func HistoryOf(data []byte, kinds ...MoveKind) History {
	if len(kinds) == 0 {
		for _, info := range kindInfos {
			if !info.onlyIfNamed {
				kinds = append(kinds, info.kind)
			}
		}
	}
	var weighted []*kindInfo
	for _, kind := range kinds {
		info := kind.info()
		for range info.weight {
			weighted = append(weighted, info)
		}
	}

	if len(data) < 2 {
		return nil
	}
	skipped := nearTopics * int(binary.BigEndian.Uint16(data))

	var h History
	var drawn totals
	for ; len(data) >= 2 && len(h) < maxDrawnMoves; data = data[2:] {
		m := weighted[int(data[0])%len(weighted)].move(data[1])
		if m.Topic >= nearTopics {
			m.Topic += skipped
		}
		if next := drawn.with(m); next.areWithinLimits() {
			h = append(h, m)
			drawn = next
		}
	}
	return h
}

// move returns a move of this kind. The low four bits choose its value, and the high four its topic.
func (k *kindInfo) move(b byte) Move {
	pick := func(values []int) int {
		if values == nil {
			return 0
		}
		return values[int(b&15)%len(values)]
	}
	m := Move{Kind: k.kind, Count: pick(k.counts), Seconds: pick(k.seconds), Status: pick(k.statuses)}
	if m.usesTopic() {
		m.Topic = max(0, int(b>>4)-4) // the first topic is the most frequent, so that moves meet
	}
	return m
}

// totals count the things that are limited in a drawn history.
type totals struct{ records, seconds, failuresInARow int }

func (t totals) with(m Move) totals {
	switch m.Kind {
	case MoveProduce:
		t.records += m.Count
	case MoveWait:
		t.seconds += m.Seconds
	case MoveFailRequest, MoveLoseAnswer:
		t.failuresInARow++
	case MoveRequests:
		t.failuresInARow = 0
	}
	return t
}

func (t totals) areWithinLimits() bool {
	return t.records <= maxDrawnRecords && t.seconds <= maxDrawnSeconds && t.failuresInARow <= maxDrawnFailures
}
