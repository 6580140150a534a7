package controlplane_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/work"
	"github.com/clusterlink-go/clusterlink/internal/examples/controlplane"
	"github.com/clusterlink-go/clusterlink/link"
)

// The one link and the one topic of these tests.
const dr, orders = "dr", "orders"

// newCluster returns a cluster that has no other one.
func newCluster(id string) *controlplane.Cluster {
	unanswered := func(context.Context, string, []byte) ([]byte, error) { return nil, errNoAnswer }
	return controlplane.NewServer(id, unanswered).Cluster
}

// newServers returns two clusters that reach each other, without a link.
func newServers() (east, west *controlplane.Server) {
	east = controlplane.NewServer("east", func(ctx context.Context, path string, request []byte) ([]byte, error) {
		return west.Serve(ctx, path, request)
	})
	west = controlplane.NewServer("west", east.Serve)
	return east, west
}

// silentPeer counts its calls, and answers none.
type silentPeer struct{ calls int }

func (p *silentPeer) View(context.Context, string, string) (fsm.PeerView, error) {
	p.calls++
	return fsm.PeerView{}, errNoAnswer
}

func (p *silentPeer) Send(context.Context, work.Message) error {
	p.calls++
	return errNoAnswer
}

var errNoAnswer = errors.New("no answer")

// restart leaves a cluster only what it has stored as JSON.
func restart(c *controlplane.Cluster) error {
	stored, err := json.Marshal(c.Table)
	if err != nil {
		return err
	}
	c.Table.Links, c.Table.Topics = nil, nil
	return json.Unmarshal(stored, c.Table)
}

func linkTo(cluster string) []byte {
	request := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "bootstrap.servers", cluster+".example.com:9092")
	request.RemoteClusterID = cluster
	return request.AppendJSON(nil)
}

func requestAt(c *controlplane.Cluster, linkName, topic string, verb link.Verb) error {
	_, err := c.Worker.Request(context.Background(), linkName, topic, verb)
	return err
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

// side is a cluster. It is also its brokers, and its transport to the other one. A history has no late call of
// the brokers, so these check no revision; TestConformance tests the real ones.
type side struct {
	*controlplane.Cluster
	world *world
	other *side
	log   []int
	// accepts is set while the slowest broker accepts producers. It may still have to confirm the fence asked.
	accepts, isAsked bool
	asked, confirmed uint32
	// inbox has every message that was sent to this side.
	inbox []work.Message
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
		s := &side{world: w}
		s.Cluster = controlplane.New(id, controlplane.NewTable(func(string) bool { return false }), s, transport{s})
		w.sides[i] = s
		if err := s.CreateLink(dr, linkTo(ids[1-i])); err != nil {
			return nil, err
		}
	}

	east, west := w.sides[0], w.sides[1]
	east.other, west.other = west, east
	ctx := context.Background()
	_, err := east.Worker.CreateTopic(ctx, orders)
	return w, errors.Join(err, west.CreateMirror(ctx, dr, []byte(`{"source_topic_name": "orders"}`)))
}

func (s *side) state() fsm.MirrorState { return s.Table.Topics[orders].State }

func (s *side) status() link.MirrorStatus { return s.state().Status }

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
		s.waits = s.Worker.Work(context.Background(), orders)
		if m.Fault == fsmtest.FaultCrash {
			s.Table.Topics = stored
			err = restart(s.Cluster)
		}
	case fsmtest.MoveConfirmFence:
		if s.isAsked {
			s.accepts, s.isAsked, s.confirmed = false, false, s.asked
		}
	case fsmtest.MoveDeliverLate:
		if len(s.inbox) > 0 {
			err = s.Worker.Receive(context.Background(), s.inbox[0])
			s.inbox = s.inbox[1:]
		}
	case fsmtest.MoveRestart:
		err = restart(s.Cluster)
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
	err := requestAt(s.Cluster, dr, orders, verb)
	switch {
	case err != nil:
	case verb == link.Failover:
		s.stop, s.owed = verb, 0
		s.hasWithdrawn = s.state().Interrupted()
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

func (s *side) Fetch(context.Context, fsm.Topic) (bool, link.LossKind, error) {
	source := s.other.log
	switch {
	case s.world.fault == fsmtest.FaultLostMessage, s.other.status() == fsm.Absent:
		return false, "", errNoAnswer
	case len(s.log) > len(source) || !slices.Equal(s.log, source[:len(s.log)]):
		s.world.broken = fmt.Errorf("diverged logs: the mirror topic on %s has %v, and its source %v%s", s.ID, s.log, source, s.cause())
		return false, "", s.world.broken
	case len(s.log) < len(source):
		s.log = slices.Clone(source[:min(len(s.log)+2, len(source))]) // few records, so that a mirror topic is often behind
	}
	return len(s.log) == len(source), "", nil
}

func (s *side) Fence(_ context.Context, t fsm.Topic) error {
	s.isAsked, s.asked = true, t.State.Attempt
	if s.accepts || s.confirmed != s.asked {
		return errors.New("a broker has not confirmed the fence")
	}
	return nil
}

func (s *side) Truncate(_ context.Context, _ fsm.Topic, offsets []int64) error {
	if len(offsets) != 1 {
		return fmt.Errorf("%d offsets to truncate to, want 1", len(offsets))
	}
	s.log = slices.Clone(s.log[:min(int(offsets[0]), len(s.log))])
	return nil
}

func (s *side) DeleteLog(context.Context, fsm.Topic) error {
	s.log = nil
	return nil
}

func (s *side) SyncMetadata(context.Context, fsm.Topic) error { return nil }

func (s *side) Describe(context.Context, fsm.Topic) ([]int64, bool, error) {
	return s.ends(), true, nil
}

func (s *side) StopMirroring(context.Context, fsm.Topic) ([]int64, error) { return s.ends(), nil }

func (s *side) ends() []int64 { return []int64{int64(len(s.log))} }

// transport leads from a side to the other one.
type transport struct{ from *side }

func (t transport) View(ctx context.Context, linkName, topic string) (fsm.PeerView, error) {
	if fault := t.from.world.fault; fault == fsmtest.FaultLostMessage || fault == fsmtest.FaultLostAnswer {
		return fsm.PeerView{}, errNoAnswer
	}
	return t.from.other.Worker.View(ctx, linkName, topic, true, true)
}

func (t transport) Send(ctx context.Context, m work.Message) error {
	to, fault := t.from.other, t.from.world.fault
	to.inbox = append(to.inbox, m)
	if fault == fsmtest.FaultLostMessage {
		return errors.New("the message was lost")
	}

	err := to.Worker.Receive(ctx, m)
	if fault == fsmtest.FaultLostAnswer {
		return errors.New("the answer was lost")
	}
	return err
}
