package controlplane_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

// The one link and the one topic of these tests.
const dr, orders = "dr", "orders"

func newCluster(id string) *controlplane.Cluster {
	table := controlplane.Table{Links: map[string]controlplane.LinkRow{}, Topics: map[string]controlplane.TopicRow{}}
	return &controlplane.Cluster{ID: id, Table: table}
}

// restarted returns a cluster that knows only what c has stored.
func restarted(c *controlplane.Cluster) (*controlplane.Cluster, error) {
	stored, err := json.Marshal(c.Table)
	if err != nil {
		return nil, err
	}
	next := &controlplane.Cluster{ID: c.ID, Brokers: c.Brokers, Peer: c.Peer}
	return next, json.Unmarshal(stored, &next.Table)
}

// world is two clusters with slow brokers and a bad network.
type world struct {
	sides [2]*side
	// fault is that of the present move.
	fault fsmtest.Fault
	// produced counts the records, which are their own numbers. acknowledged are those that must not be lost.
	produced     int
	acknowledged []int
	// abandoned is the former source after a promotion or a failover, until it is a mirror topic. The operator has then
	// chosen two writers, and given up the records that only this side has.
	abandoned *side
	// broken is the first violation that the brokers have noticed.
	broken error
	// lasting is the move of the lasting fault, if there was one.
	lasting fsmtest.Move
}

// side is a cluster. It is also its brokers, and its transport to the other one.
type side struct {
	*controlplane.Cluster
	world *world
	other *side
	log   []int
	// accepts is set while the slowest broker accepts producers. It may still have to confirm the fence asked.
	accepts, isAsked bool
	asked, confirmed uint32
	// inbox has every message that was sent to this side.
	inbox []fsm.MirrorEvent
	// stop is the last promotion or failover that was accepted, until it ends. owed is how many records were acknowledged
	// before a promotion, all of which it must keep.
	stop link.Verb
	owed int
	// hasWithdrawn is set from the withdrawal of a restore until the next one is requested.
	hasWithdrawn bool
	// waits is the last error of Work.
	waits error
}

// newWorld returns the beginning of a fsmtest.History.
func newWorld() (*world, error) {
	w := &world{}
	ids := [2]string{"east", "west"}
	for i, id := range ids {
		s := &side{Cluster: newCluster(id), world: w}
		s.Brokers, s.Peer = s, transport{s}
		w.sides[i] = s

		request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", ids[1-i]+".example.com:9092")
		request.RemoteClusterID = ids[1-i]
		if err := s.CreateLink(dr, request.AppendJSON(nil)); err != nil {
			return nil, err
		}
	}

	east, west := w.sides[0], w.sides[1]
	east.other, west.other = west, east
	east.CreateTopic(orders)
	return w, west.CreateMirror(dr, []byte(`{"source_topic_name": "orders"}`))
}

func (s *side) status() link.MirrorStatus { return s.State(dr, orders).Status }

// play makes a move. A rejected request is no error.
func (w *world) play(m fsmtest.Move) (err error) {
	s := w.sides[m.At]
	w.fault = m.Fault
	switch m.Kind {
	case fsmtest.MoveRequest:
		err = s.request(link.Verb(m.Event))
	case fsmtest.MoveLink:
		err = s.FireLink(dr, fsm.LinkEvent{Name: m.Event})
	case fsmtest.MoveProduce:
		s.produce()
	case fsmtest.MoveWork:
		stored := maps.Clone(s.Table.Topics)
		s.waits = s.Work(dr, orders)
		if m.Fault == fsmtest.FaultCrash {
			s.Table.Topics = stored
			s.Cluster, err = restarted(s.Cluster)
		}
	case fsmtest.MoveConfirmFence:
		if s.isAsked {
			s.accepts, s.isAsked, s.confirmed = false, false, s.asked
		}
	case fsmtest.MoveDeliverLate:
		if len(s.inbox) > 0 {
			err = s.Fire(dr, orders, s.inbox[0], fsm.Observation{})
			s.inbox = s.inbox[1:]
		}
	case fsmtest.MoveRestart:
		s.Cluster, err = restarted(s.Cluster)
	case fsmtest.MoveLastingFault:
		w.lasting = m
		return s.suffer(m.Fault)
	}
	return unlessRejected(err)
}

func unlessRejected(err error) error {
	if errors.Is(err, fsm.ErrRejected) {
		return nil
	}
	return err
}

func (s *side) request(verb link.Verb) error {
	err := s.Request(dr, orders, verb)
	switch {
	case err != nil:
	case verb == link.Failover:
		s.stop, s.owed = verb, 0
		s.hasWithdrawn = s.State(dr, orders).Interrupted()
	case verb == link.TruncateAndRestore && s.hasWithdrawn: // the operator chooses the other topic after all
		s.hasWithdrawn = false
		s.world.abandoned, s.world.acknowledged = s, slices.Clone(s.other.log)
	case verb == link.Promote && s.stop == "":
		s.stop, s.owed = verb, len(s.world.acknowledged)
	}
	return err
}

func (s *side) produce() {
	if fsm.Writable(s.status()) {
		s.accepts, s.confirmed = true, 0
	}
	if !s.accepts {
		return
	}

	w := s.world
	w.produced++
	s.log = append(s.log, w.produced)
	if s != w.abandoned {
		w.acknowledged = append(w.acknowledged, w.produced)
	}
}

func (s *side) Fetch(_, _ string) bool {
	source := s.other.log
	switch {
	case s.world.fault == fsmtest.FaultLostMessage, s.other.status() == fsm.Absent:
		return false
	case len(s.log) > len(source) || !slices.Equal(s.log, source[:len(s.log)]):
		s.world.broken = fmt.Errorf("diverged logs: the mirror topic on %s has %v, and its source %v%s", s.ID, s.log, source, s.cause())
		return false
	case len(s.log) < len(source):
		s.log = append(s.log, source[len(s.log)])
	}
	return len(s.log) == len(source)
}

func (s *side) Fence(_ string, number uint32) bool {
	s.isAsked, s.asked = true, number
	return !s.accepts && s.confirmed == number
}

func (s *side) Truncate(_ string, offsets []int64) error {
	if len(offsets) != 1 {
		return fmt.Errorf("%d offsets to truncate to, want 1", len(offsets))
	}
	s.log = slices.Clone(s.log[:min(int(offsets[0]), len(s.log))])
	return nil
}

func (s *side) Ends(string) []int64 { return []int64{int64(len(s.log))} }

// transport leads from a side to the other one.
type transport struct{ from *side }

func (t transport) View(linkName, topic string) fsm.PeerView {
	if fault := t.from.world.fault; fault == fsmtest.FaultLostMessage || fault == fsmtest.FaultLostAnswer {
		return fsm.PeerView{}
	}
	return t.from.other.View(linkName, topic)
}

func (t transport) Send(linkName, topic string, e fsm.MirrorEvent) error {
	to, fault := t.from.other, t.from.world.fault
	to.inbox = append(to.inbox, e)
	if fault == fsmtest.FaultLostMessage {
		return errors.New("the message was lost")
	}

	err := unlessRejected(to.Fire(linkName, topic, e, fsm.Observation{}))
	if fault == fsmtest.FaultLostAnswer {
		return errors.New("the answer was lost")
	}
	return err
}
