package bench

import (
	"context"
	"errors"

	"github.com/clusterlink-go/clusterlink/fsm"
	looplab "github.com/looplab/fsm"
	"github.com/qmuntal/stateless"
)

// errRefused is what the rivals without a library give for an event that is not
// allowed.
var errRefused = errors.New("bench: refused")

// numbers are the states and arrows of the mirror machine as numbers, for the
// rivals that have no names.
type numbers struct {
	states []fsm.State
	arrows []string
	state  map[fsm.State]uint8
	arrow  map[string]uint8
}

// newNumbers numbers states in the order of the table, arrows in the order of
// its rows.
func newNumbers() *numbers {
	n := &numbers{states: fsm.Mirror().States(), state: map[fsm.State]uint8{}, arrow: map[string]uint8{}}
	for i, s := range n.states {
		n.state[s] = uint8(i)
	}
	n.arrows, _ = arrows()
	for i, a := range n.arrows {
		n.arrow[a] = uint8(i)
	}
	return n
}

// none marks a move that isn't there.
const none = 0xff

// bareTable is the least that a machine can be: a table of numbers and a state.
type bareTable struct {
	moves [16][64]uint8
	state uint8
}

// newBareTable has the moves of the mirror machine.
func newBareTable(n *numbers) *bareTable {
	b := &bareTable{}
	for i := range b.moves {
		for j := range b.moves[i] {
			b.moves[i][j] = none
		}
	}
	for _, e := range edges() {
		b.moves[n.state[e.From]][n.arrow[arrow(e)]] = n.state[e.To]
	}
	return b
}

// fire takes an arrow.
//
//go:noinline
func (b *bareTable) fire(arrow uint8) error {
	to := b.moves[b.state&15][arrow&63]
	if to == none {
		return errRefused
	}
	b.state = to
	return nil
}

// newLooplab is the machine in looplab/fsm, without callbacks.
func newLooplab() *looplab.FSM {
	var events looplab.Events
	names, moves := arrows()
	for _, name := range names {
		for from, to := range moves[name] {
			events = append(events, looplab.EventDesc{Name: name, Src: []string{string(from)}, Dst: string(to)})
		}
	}
	return looplab.NewFSM(string(fsm.Mirror().Initial()), events, nil)
}

// fireLooplab takes an arrow; staying is not an error.
func fireLooplab(m *looplab.FSM, arrow string) error {
	err := m.Event(context.Background(), arrow)
	if err == nil {
		return nil
	}
	if _, stays := err.(looplab.NoTransitionError); stays {
		return nil
	}
	return err
}

// newStateless is the machine in qmuntal/stateless, in its fastest mode, with
// its state where the machine keeps it.
func newStateless() *stateless.StateMachine {
	m := stateless.NewStateMachineWithMode(string(fsm.Mirror().Initial()), stateless.FiringImmediate)
	configure(m)
	return m
}

// newStatelessIn is the machine with its state in a variable.
func newStatelessIn(state *string) *stateless.StateMachine {
	m := stateless.NewStateMachineWithExternalStorage(
		func(context.Context) (stateless.State, error) { return *state, nil },
		func(_ context.Context, to stateless.State) error {
			*state = to.(string)
			return nil
		}, stateless.FiringImmediate)
	configure(m)
	return m
}

func configure(m *stateless.StateMachine) {
	names, moves := arrows()
	for _, name := range names {
		for from, to := range moves[name] {
			if from == to {
				m.Configure(string(from)).PermitReentry(name)
			} else {
				m.Configure(string(from)).Permit(name, string(to))
			}
		}
	}
}
