package drivertest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/link"
)

// driver is the index of a driver.
type driver int

const (
	onHalves driver = iota
	onWorkers
	onSimulated
	driverCount
)

var driverNames = [driverCount]string{"script.Halves", "fsm/work", "simulated clusters"}

func newDrivers(t *testing.T) [driverCount]script.Clusters {
	return [...]script.Clusters{script.NewHalves(fsm.SafePolicy()), &workers{t: t}, newSimulated(t)}
}

// comparison plays one procedure on all drivers.
type comparison struct {
	t       *testing.T
	drivers [driverCount]script.Clusters
	played  []string
	history history
	// met has the names of the intended differences that the procedure has met.
	met []string
	// hasParted is set once the drivers are in different states. Later commands are skipped.
	hasParted bool
}

func newComparison(t *testing.T) *comparison { return &comparison{t: t, drivers: newDrivers(t)} }

// restart resets the drivers, and plays a procedure.
func (c *comparison) restart(procedure string) {
	c.t.Helper()
	*c = comparison{t: c.t, drivers: c.drivers}
	for _, d := range c.drivers {
		if err := d.Reset(); err != nil {
			c.t.Fatal(err)
		}
	}
	c.playAll(procedure)
}

// playAll plays commands that are separated by semicolons.
func (c *comparison) playAll(commands string) {
	c.t.Helper()
	for command := range strings.SplitSeq(commands, ";") {
		c.play(strings.TrimSpace(command))
	}
}

// play gives a command to each driver, and fails the test if the outcomes differ in a way that is not intended.
func (c *comparison) play(command string) (isAccepted bool) {
	c.t.Helper()
	if c.hasParted {
		return false
	}
	c.played = append(c.played, command)

	played := c.beginTurn(command)
	for d, clusters := range c.drivers {
		var err error
		played.after[d].rejection, err = apply(clusters, strings.Fields(command), played.at)
		if err == nil {
			played.after[d].Shown, err = clusters.Show()
		}
		if err != nil {
			c.t.Fatalf("%s\nfails on %s: %v", strings.Join(c.played, "; "), driverNames[d], err)
		}
	}

	c.judge(played)
	c.history.note(&played)
	return played.after[onHalves].rejection == ""
}

// beginTurn notes the state before a command. The drivers agree so far, so it asks only one.
func (c *comparison) beginTurn(command string) turn {
	w := c.drivers[onWorkers].(*workers)
	t := turn{command: command, isCut: !w.settings["net"], history: c.history}
	if slices.Contains(strings.Fields(command), "R") {
		t.at = script.Right
	}
	for at, p := range w.planes {
		s, other := p.topic.State, p.other.topic.State
		t.stored[at] = s.Status
		t.hasFailedOver[at] = s.Verb == fsm.FailingOver || s.Cause == fsm.FailedOver
		t.wasReleased[at] = s.Status == fsm.Regular && s.Attempt == other.Attempt
	}
	return t
}

// judge fails the test unless intended differences explain all in which the outcomes differ.
func (c *comparison) judge(played turn) {
	c.t.Helper()
	aligned := played
	for _, d := range differences {
		if aligned.agrees() || !d.applies(&aligned) {
			continue
		}
		c.met = append(c.met, d.name)
		if d.align == nil {
			c.hasParted = true
			return
		}
		d.align(&aligned)
	}

	if !aligned.agrees() {
		c.t.Fatalf("the drivers differ after\n%s%s", strings.Join(c.played, "; "), &played)
	}
}

// apply does a command of a script, but returns a rejection instead of failing.
func apply(clusters script.Clusters, words []string, at script.Half) (link.Code, error) {
	switch words[0] {
	case "do":
		return clusters.Do(at, fsm.Event(words[2]))
	case "link":
		return clusters.Link(at, fsm.Event(words[2]))
	case "set":
		return "", clusters.Set(words[1], words[2] == "on")
	case "write":
		if isAccepted, err := clusters.Write(at); !isAccepted {
			return "not writable", err
		}
		return "", nil
	case "settle":
		return "", advance(clusters, "")
	case "pass":
		return "", advance(clusters, words[1])
	}
	return "", fmt.Errorf("unknown command %q", words[0])
}

// advance lets the clusters work until they show these statuses, or until nothing changes.
func advance(clusters script.Clusters, topics string) error {
	const maxRounds = 100
	for range maxRounds {
		if changed, err := clusters.Advance(); err != nil || !changed {
			return err
		}
		if shown, err := clusters.Show(); err != nil || shown.Topics() == topics {
			return err
		}
	}
	return fmt.Errorf("the clusters still change after %d rounds", maxRounds)
}
