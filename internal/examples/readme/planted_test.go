package readme_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
)

// failureLog keeps the failure that rapid reports, instead of failing the test.
type failureLog struct {
	*testing.T
	text, log string
}

func (f *failureLog) Logf(format string, args ...any) { f.log += fmt.Sprintf(format, args...) }

func (f *failureLog) Failed() bool { return f.text != "" }

func (f *failureLog) FailNow() {}

func (f *failureLog) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

// setFlag changes a flag until the test ends.
func setFlag(t *testing.T, name, value string) {
	set := func(value string) {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	before := flag.Lookup(name).Value.String()
	set(value)
	t.Cleanup(func() { set(before) })
}

// drawAsForThePage is for the failures that the page on testing shows. With another seed, a failure can shrink to another
// case that is as small.
func drawAsForThePage(t *testing.T) {
	setFlag(t, "rapid.nofailfile", "true")
	setFlag(t, "rapid.seed", "1")
}

func TestThePropertyFindsABrokerThatIgnoresAStatus(t *testing.T) {
	setFlag(t, "rapid.nofailfile", "true")

	for _, ignored := range []link.MirrorStatus{"PENDING_SETUP_FOR_RESTORE", "PENDING_MIRROR", "STOPPED"} {
		t.Run(string(ignored), func(t *testing.T) {
			faulty := func(wasOpen bool, s link.MirrorStatus) bool {
				if s == ignored {
					return wasOpen
				}
				return myBroker(wasOpen, s)
			}

			failure := &failureLog{T: t}
			rapid.Check(failure, func(t *rapid.T) { checkBroker(t, faulty) })
			if want := "the topic is " + string(ignored); !strings.Contains(failure.text, want) {
				t.Errorf("the property reports %q, want a failure with %q", failure.text, want)
			}
		})
	}
}

func TestThePropertyFindsAClientThatSkipsPausedTopics(t *testing.T) {
	drawAsForThePage(t)
	skipsPausedTopics = true
	defer func() { skipsPausedTopics = false }()

	var shrunk clustertest.History
	failure := &failureLog{T: t}
	rapid.Check(failure, func(t *rapid.T) {
		shrunk = storetest.Histories().Draw(t, "history") // rapid runs the shrunk failure last
		checkEvacuate(t, shrunk)
	})
	if want := "orders is not writable after Evacuate"; !strings.Contains(failure.text, want) {
		t.Errorf("the property reports %q, want a failure with %q", failure.text, want)
	}
	if len(shrunk) != 1 || shrunk[0].Kind != clustertest.MovePause {
		t.Errorf("the failure shrinks to %#v, want one pause", shrunk)
	}
}

func TestTheKitFindsAStandbyThatKeepsReversals(t *testing.T) {
	drawAsForThePage(t)
	keepsReversals = true
	defer func() { keepsReversals = false }()

	failure := &failureLog{T: t}
	storetest.CheckClient(failure, openStandby, storetest.Failover)
	if want := `the failover breaks the law "it ends"`; !strings.Contains(failure.text, want) {
		t.Errorf("the kit reports %q, want a failure with %q", failure.text, want)
	}
	if want := `storetest.Scenario{Procedure: "failover", Unfinished: "reverse-and-start-mirror"}.Check(t, open)`; !strings.Contains(failure.log, want) {
		t.Errorf("the kit logs %s, want %s", failure.log, want)
	}
}
