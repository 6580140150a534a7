package work_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

func (c *cluster) DeleteLog(ctx context.Context, t fsm.Topic) error {
	if t.State.Status != fsm.Absent || t.Revision == 0 {
		c.world.fatalf("DeleteLog gets %+v, which is no stored deletion", t)
	}
	return c.callLog(ctx, "DeleteLog", t, func() { c.records = nil })
}

func (c *cluster) deleteTopic() error { return c.worker.DeleteTopic(c.world.t.Context(), orders) }

func (c *cluster) createTopic(name string) error {
	_, err := c.worker.CreateTopic(c.world.t.Context(), name)
	return err
}

// creations create the topic on west.
var creations = map[string]func(*world) error{
	"mirror topic":   func(w *world) error { return w.create(orders).request() },
	"ordinary topic": func(w *world) error { return w.west.createTopic(orders) },
}

// afterDrill returns a world whose topics have diverged after a failover. The operator has given up west's records.
func afterDrill(t *testing.T) *world {
	w := failedOver(t)
	w.rest()
	w.isQuiet = true
	w.promised = nil
	w.west.worker.SetDeleteLog(w.west.DeleteLog)
	return w
}

// halfDeleted returns a world in which west has stored the deletion of its topic, but still has the log.
func halfDeleted(t *testing.T) *world {
	w := afterDrill(t)
	w.fail("DeleteLog", errInjected)
	if err := w.west.deleteTopic(); !errors.Is(err, errInjected) || !w.west.is(fsm.Absent)() {
		w.fatalf("the error is %v, want that of DeleteLog, and a stored deletion", err)
	}
	w.intercept = nil
	w.calls = nil
	return w
}

func (w *world) wantNoCall(name string) {
	w.t.Helper()
	if slices.Contains(w.calls, name) {
		w.fatalf("want no call of %s", name)
	}
}

func TestARepeatedDeletionOnlyDeletesTheLog(t *testing.T) {
	w := halfDeleted(t)
	w.must(w.west.deleteTopic())
	w.wantNoCall("west.SaveTopic")
	if len(w.west.records) > 0 || w.west.revision != w.west.row(orders).Revision {
		w.fatalf("the log has %v at revision %d, want nothing at the row's revision", w.west.records, w.west.revision)
	}
}

func TestADeletionThatIsNotStoredKeepsTheLog(t *testing.T) {
	w := afterDrill(t)
	w.fail("SaveTopic", errInjected)
	if err := w.west.deleteTopic(); !errors.Is(err, errInjected) {
		w.fatalf("the error is %v, want that of SaveTopic", err)
	}
	w.wantNoCall("west.DeleteLog")
}

func TestAnOrdinaryTopicWithoutARowCanBeDeleted(t *testing.T) {
	w := newWorld(t)
	w.east.worker.SetDeleteLog(w.east.DeleteLog)
	w.wantCode(w.east.createTopic(orders), "topic-exists")
	w.must(w.east.deleteTopic())
	if !w.east.is(fsm.Absent)() || len(w.east.records) > 0 {
		w.fatalf("the log has %v, want a stored deletion and no records", w.east.records)
	}
}

func TestNoTopicBeginsInAnOldLog(t *testing.T) {
	for name, create := range creations {
		t.Run(name, func(t *testing.T) {
			w := halfDeleted(t)
			w.fail("DeleteLog", errInjected)
			if err := create(w); !errors.Is(err, errInjected) {
				w.fatalf("the error is %v, want that of DeleteLog", err)
			}
			w.wantNoCall("west.SaveTopic")

			w.intercept = nil
			w.must(create(w))
			if len(w.west.records) > 0 {
				w.fatalf("the new topic begins with %v", w.west.records)
			}
			w.rest() // each Fetch compares the logs
		})
	}
}

func TestALateDeletionOfTheLogSparesANewTopic(t *testing.T) {
	for name, request := range map[string]func(*world) error{
		"deletion":       func(w *world) error { return w.west.deleteTopic() },
		"mirror topic":   creations["mirror topic"],
		"ordinary topic": creations["ordinary topic"],
	} {
		t.Run(name, func(t *testing.T) {
			w := halfDeleted(t)
			w.before("west.DeleteLog", func() {
				w.play(w.create(orders))
				w.rest()
			})
			if err := request(w); !errors.Is(err, errOutdated) || !slices.Equal(w.west.records, w.east.records) {
				w.fatalf("got %v and the log %v, want an outdated call and %v", err, w.west.records, w.east.records)
			}
		})
	}
}

func TestARejectedCreationDeletesNoLog(t *testing.T) {
	w := afterDrill(t)
	for _, create := range creations {
		w.wantCode(create(w), "topic-exists")
	}
	w.wantCode(w.west.createTopic(""), "not-validated")

	w.must(w.west.fire(fsm.EventDeleteTopic)) // Fire calls only the database
	w.fail("View", errInjected)
	w.wantCode(w.create(orders).request(), "peer-unreachable")
	w.must(w.west.deleteLink(false))
	w.wantCode(w.create(orders).request(), "no-such-link")
	w.wantNoCall("west.DeleteLog")
}

func TestNoLogIsDeletedForANameWithoutARow(t *testing.T) {
	for name, create := range creations {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.isQuiet = true
			w.west.worker.SetDeleteLog(w.west.DeleteLog)
			w.wantCode(w.west.deleteTopic(), "no-such-topic")
			w.must(create(w))
			w.wantNoCall("west.DeleteLog")
		})
	}
}

func TestCreateTopicContinuesTheNumbersOfADeletedTopic(t *testing.T) {
	w := halfDeleted(t)
	got, err := w.west.worker.CreateTopic(t.Context(), orders)
	w.must(err)
	for _, row := range []fsm.Topic{got, w.west.row(orders)} {
		if row.Name != orders || row.State.Status != fsm.Regular || row.State.Sequence != 1 || row.Revision != 5 {
			w.fatalf("the row is %+v, want an ordinary topic with the sequence 1 and the revision 5", row)
		}
	}
}

func TestWithoutAFunctionNothingIsCreatedInAnOldLog(t *testing.T) {
	for name, unset := range map[string]func(*cluster){
		"never set": func(c *cluster) { c.worker = work.New(c, c, c) },
		"nil":       func(c *cluster) { c.worker.SetDeleteLog(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			w := afterDrill(t)
			unset(w.west)
			w.calls = nil
			for _, err := range []error{w.west.deleteTopic(), w.west.createTopic("invoices")} {
				if err == nil || !strings.Contains(err.Error(), "SetDeleteLog") {
					w.fatalf("the error is %v, want one that names SetDeleteLog", err)
				}
			}
			w.wantNoCall("west.SaveTopic")

			w.must(w.west.fire(fsm.EventDeleteTopic))
			w.calls = nil
			if err := w.create(orders).request(); err == nil || !strings.Contains(err.Error(), "SetDeleteLog") {
				w.fatalf("a mirror topic with the deleted name gets the error %v, want one that names SetDeleteLog", err)
			}
			w.wantNoCall("west.SaveTopic")
		})
	}
}
