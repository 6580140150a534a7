package fsmtest_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/fsmtest"
	"github.com/clusterlink-go/clusterlink/fsm/script"
)

// Without a promotion or a failover, two clusters never both accept records. Here they are those of package script; put your
// control plane and its fake brokers in their place.
func ExampleHistories() {
	for seed := range 10 {
		history := fsmtest.Histories().Example(seed) // in rapid.Check: Draw(t, "history")
		if err := keepsOneWriter(history); err != nil {
			fmt.Println(err)
			return
		}
	}
	fmt.Println("never two writers")
	// Output: never two writers
}

func keepsOneWriter(history fsmtest.History) error {
	halves := script.NewHalves(fsm.SafePolicy())
	if _, err := halves.Do(script.Right, fsm.EventCreate); err != nil {
		return err
	}

	for i, m := range history {
		if err := playMove(halves, m); err != nil {
			return err
		}
		left, leftErr := halves.Write(script.Left)
		right, rightErr := halves.Write(script.Right)
		if err := errors.Join(leftErr, rightErr); err != nil {
			return err
		}
		if left && right {
			return fmt.Errorf("two writers after %v", history[:i+1])
		}
	}
	return nil
}

// playMove ignores rejections, which are common, and skips the kinds of moves that it does not know.
func playMove(halves *script.Halves, m fsmtest.Move) error {
	if err := halves.Set("net", m.Fault != fsmtest.FaultLostMessage); err != nil {
		return err
	}

	var err error
	switch {
	case m.Kind == fsmtest.MoveRequest && m.Event != fsm.EventPromote && m.Event != fsm.EventFailover:
		_, err = halves.Do(script.Half(m.At), m.Event)
	case m.Kind == fsmtest.MoveLink:
		_, err = halves.Link(script.Half(m.At), m.Event)
	case m.Kind == fsmtest.MoveWork:
		_, err = halves.Advance()
	}
	return err
}
