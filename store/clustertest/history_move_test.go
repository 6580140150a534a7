package clustertest_test

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// worldForMoves has the link dr, over which west mirrors the topics a and b of east. Each has one record.
func worldForMoves(t *testing.T, mode string) *clustertest.T {
	w := clustertest.NewT(t, "east", "west")
	w.Link("dr", "east", "west", "link.mode", mode)
	for _, topic := range []string{"b", "a"} {
		w.CreateTopic("east", topic, 1)
		w.Produce("east", topic, 1)
		w.Mirror("west", "dr", topic)
	}
	w.Settle()
	return w
}

// describeTopic returns the status of a topic, its end offset, and whether the history's consumers run.
func describeTopic(t *testing.T, w *clustertest.T, cluster, topic string) string {
	if _, err := w.World.Writable(t.Context(), cluster, topic); errors.Is(err, kv.ErrClosed) && strings.Contains(err.Error(), "has crashed") {
		return "crashed"
	}
	status := "ordinary"
	if m, err := w.Cluster(cluster).FindMirror(clustertest.Onlooker(t.Context()), topic); err == nil {
		status = string(m.Status)
	}

	text := fmt.Sprint(status, " ", w.EndOffsets(cluster, topic)[0])
	if w.GroupActive(cluster, "history-"+topic) {
		text += fmt.Sprint(" consumed ", w.Offsets(cluster, "history-"+topic, topic))
	}
	return text
}

// onTopicB returns moves on topic b. "produce" has 4 records, and "wait" lasts until everything has happened.
func onTopicB(kinds string) (h clustertest.History) {
	for kind := range strings.FieldsSeq(kinds) {
		m := clustertest.Move{Kind: clustertest.MoveKind(kind), Topic: 3}
		switch m.Kind {
		case clustertest.MoveProduce:
			m.Count = 4
		case clustertest.MoveWait:
			m.Topic, m.Seconds = 0, 900
		}
		h = append(h, m)
	}
	return h
}

func TestEachKindOfMove(t *testing.T) {
	cases := []struct {
		moves string
		// east and west describe topic b. oneWay is west's on a link that can't be reversed, if that differs.
		east, west, oneWay string
		// a is the status of the other mirror topic, unless it is ACTIVE.
		a link.MirrorStatus
	}{
		{moves: "produce", east: "ordinary 5", west: "ACTIVE 1"},
		{moves: "produce wait", east: "ordinary 5", west: "ACTIVE 5"},
		{moves: "produce start-consumers", east: "ordinary 5 consumed [5]", west: "ACTIVE 1"},
		{moves: "start-consumers stop-consumers", east: "ordinary 1", west: "ACTIVE 1"},
		{moves: "recreate-source wait", east: "ordinary 0", west: "FAILED 1"},
		{moves: "pause produce wait", east: "ordinary 5", west: "PAUSED 1"},
		{moves: "pause produce resume wait", east: "ordinary 5", west: "ACTIVE 5"},
		{moves: "produce promote wait", east: "ordinary 5", west: "STOPPED 5"},
		{moves: "produce failover wait", east: "ordinary 5", west: "STOPPED 1"},
		{moves: "pause-link produce wait", east: "ordinary 5", west: "LINK_PAUSED 1", a: "LINK_PAUSED"},
		{moves: "pause-link produce resume-link wait", east: "ordinary 5", west: "ACTIVE 5"},
		{moves: "cut produce wait", east: "ordinary 5", west: "SOURCE_UNAVAILABLE 1", a: "SOURCE_UNAVAILABLE"},
		{moves: "refuse-login produce wait", east: "ordinary 5", west: "SOURCE_UNAVAILABLE 1", a: "SOURCE_UNAVAILABLE"},
		{moves: "crash-source wait", east: "crashed", west: "SOURCE_UNAVAILABLE 1", a: "SOURCE_UNAVAILABLE"},
		{moves: "crash-source produce start-consumers recreate-source heal wait", east: "ordinary 1", west: "ACTIVE 1"},
		{moves: "produce cut refuse-login crash-source wait heal wait", east: "ordinary 5", west: "ACTIVE 5"},

		{moves: "reverse wait", east: "ACTIVE 1", west: "STOPPED 1", oneWay: "ACTIVE 1"},
		{moves: "reverse-and-pause wait", east: "PAUSED 1", west: "STOPPED 1", oneWay: "ACTIVE 1"},
		{moves: "reverse wait produce wait", east: "ACTIVE 5", west: "STOPPED 5", oneWay: "ACTIVE 5"},
		{moves: "reverse wait reverse wait", east: "STOPPED 1", west: "ACTIVE 1", oneWay: "ACTIVE 1"},
		{moves: "reverse wait recreate-source wait", east: "ACTIVE 1", west: "STOPPED 1", oneWay: "FAILED 1"},
		{moves: "reverse wait promote wait produce", east: "STOPPED 1", west: "STOPPED 5", oneWay: "STOPPED 1"},
		{moves: "start-consumers reverse wait", east: "PENDING_MIRROR 1 consumed [1]", west: "PENDING_STOPPED 1", oneWay: "ACTIVE 1"},
		{moves: "start-consumers reverse wait stop-consumers wait", east: "ACTIVE 1", west: "STOPPED 1", oneWay: "ACTIVE 1"},
		{moves: "produce failover wait restore wait", east: "ACTIVE 1", west: "STOPPED 1", oneWay: "STOPPED 1"},
		{moves: "reverse wait crash-source", east: "crashed", west: "STOPPED 1", oneWay: "ACTIVE 1"},
	}

	played := onTopicB("requests fail-request lose-answer create-source delete-mirror") // by other tests
	for _, c := range cases {
		played = append(played, onTopicB(c.moves)...)
		for _, mode := range []string{"BIDIRECTIONAL", "DESTINATION", "SOURCE"} {
			t.Run(mode+" "+c.moves, func(t *testing.T) {
				w := worldForMoves(t, mode)
				w.Play(onTopicB(c.moves))

				east, west := describeTopic(t, w, "east", "b"), describeTopic(t, w, "west", "b")
				switch {
				case mode != "BIDIRECTIONAL" && c.oneWay != "":
					if west != c.oneWay {
						t.Errorf("topic b is %s on west, want %s", west, c.oneWay)
					}
				case east != c.east || west != c.west:
					t.Errorf("topic b is %s on east and %s on west, want %s and %s", east, west, c.east, c.west)
				}

				want := fmt.Sprint(cmp.Or(c.a, link.MirrorActive), " 1")
				if got := describeTopic(t, w, "west", "a"); got != want {
					t.Errorf("topic a is %s, want %s", got, want)
				}
			})
		}
	}

	for _, kind := range clustertest.MoveKinds() {
		if !slices.ContainsFunc(played, func(m clustertest.Move) bool { return m.Kind == kind }) {
			t.Errorf("no case plays %s", kind)
		}
	}
}

func TestMovesThatChangeTheTopics(t *testing.T) {
	for moves, want := range map[string]string{
		"create-source create-source":     "[a b b-2 b-3] [a b]",
		"reverse wait create-source":      "[a b] [a b b-2]",
		"crash-source create-source":      "[a b] [a b]",
		"delete-mirror":                   "[a b] [a]",
		"reverse wait delete-mirror wait": "[a] [a b]",
	} {
		t.Run(moves, func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			w.Play(onTopicB(moves))
			if got := fmt.Sprint(w.Topics("east"), w.Topics("west")); got != want {
				t.Errorf("east and west have the topics %s, want %s", got, want)
			}
			w.Check()
		})
	}
}

func TestPlayedHasOnlyTheMovesThatTookEffect(t *testing.T) {
	for moves, want := range map[string]string{
		"pause pause resume resume":                          "pause resume",
		"restore failover wait failover promote restore":     "failover wait restore",
		"heal cut heal stop-consumers resume-link":           "cut heal",
		"crash-source crash-source produce recreate-source":  "crash-source",
		"start-consumers stop-consumers pause-link produce":  "start-consumers stop-consumers pause-link produce",
		"reverse wait recreate-source fail-request failover": "reverse wait",
	} {
		t.Run(moves, func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			w.Play(onTopicB("produce"))
			h := onTopicB(moves)
			if i := slices.IndexFunc(h, func(m clustertest.Move) bool { return m.Kind == clustertest.MoveFailRequest }); i >= 0 {
				h[i].Topic = 0
			}
			w.Play(h)
			w.Cure()
			if got := w.Played(); !slices.Equal(got, onTopicB(want)) {
				t.Errorf("played %#v, want %s", got, want)
			}
		})
	}
}

func TestPlayedCountsTheRequestsThatWereMade(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	w.Play(clustertest.History{{Kind: clustertest.MoveFailRequest}, {Kind: clustertest.MoveRequests, Count: 5}, {Kind: clustertest.MoveCut}})
	for range 3 {
		send(t, w, "resume")
	}
	want := clustertest.History{{Kind: clustertest.MoveFailRequest}, {Kind: clustertest.MoveRequests, Count: 2}}
	if got := w.Played(); !slices.Equal(got, want) {
		t.Errorf("played %#v, want %#v", got, want)
	}
}

func TestEachTopicHasItsOwnConsumers(t *testing.T) {
	w := worldForMoves(t, "DESTINATION")
	w.Play(clustertest.History{
		{Kind: clustertest.MoveStartConsumers}, {Kind: clustertest.MoveStartConsumers, Topic: 1}, {Kind: clustertest.MoveStopConsumers},
	})
	if a, b := w.GroupActive("east", "history-a"), w.GroupActive("east", "history-b"); a || !b {
		t.Errorf("the consumers of a run: %t, and those of b: %t; want only those of b", a, b)
	}
}

func TestResumeLinkResumesEachPausedHalfAndNoOther(t *testing.T) {
	w := worldForMoves(t, "BIDIRECTIONAL")
	w.SetLinkConfig("east", "dr", "cluster.link.paused", "true")
	before := w.LinkConfigs("west", "dr")
	w.Play(onTopicB("resume-link"))

	if east, err := w.Cluster("east").GetLink(t.Context(), "dr"); err != nil || east.State.Paused {
		t.Errorf("east's half is still paused; error %v", err)
	}
	if after := w.LinkConfigs("west", "dr"); !reflect.DeepEqual(before, after) {
		t.Errorf("west's configs have changed from %v to %v", before, after)
	}
}

// The mirror topics have one name, and so have their links.
func TestTopicSelectsEachMirrorTopic(t *testing.T) {
	for place, want := range []string{"east", "north", "west", "east"} {
		w := clustertest.NewT(t, "east", "north", "south", "west")
		w.Link("dr", "east", "west", "cluster.link.prefix", "copy.")
		w.Link("dr", "south", "north", "link.mode", "DESTINATION", "cluster.link.prefix", "copy.")
		for _, cluster := range []string{"east", "south", "west"} {
			w.CreateTopic(cluster, "a", 1)
		}
		destinations := []string{"east", "north", "west"}
		for _, cluster := range destinations {
			w.Mirror(cluster, "dr", "a")
		}

		w.Play(clustertest.History{{Kind: clustertest.MovePause, Topic: place}})
		paused := slices.DeleteFunc(destinations, func(cluster string) bool { return describeTopic(t, w, cluster, "copy.a") != "PAUSED 0" })
		if !slices.Equal(paused, []string{want}) {
			t.Errorf("Topic %d has paused the topic on %v, want on %s", place, paused, want)
		}
	}
}

func TestMovesWithNothingToActOn(t *testing.T) {
	const all = "produce start-consumers stop-consumers recreate-source create-source pause resume reverse reverse-and-pause restore promote failover " +
		"pause-link resume-link cut refuse-login crash-source delete-mirror heal wait"
	for name, prepare := range map[string]func(*clustertest.T){
		"no mirror topics": func(w *clustertest.T) { w.DeleteTopic("west", "a"); w.DeleteTopic("west", "b") },
		"no source":        func(w *clustertest.T) { w.DeleteTopic("east", "b") },
		"no leader":        func(w *clustertest.T) { w.UseKafkaLogs(); w.SetLeader("east", "b", 0, false) },
		"west has crashed": func(w *clustertest.T) { w.Crash("west") },
	} {
		t.Run(name, func(t *testing.T) {
			w := worldForMoves(t, "BIDIRECTIONAL")
			prepare(w)
			if err := w.World.Play(t.Context(), onTopicB(all)); err != nil {
				t.Error(err)
			}
			w.Check()
		})
	}
}
