package readme_test

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/clustertest"
	"github.com/clusterlink-go/clusterlink/store/storetest"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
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

func TestThePropertyFindsAnAlertThatIgnoresAResume(t *testing.T) {
	drawAsForThePage(t)
	setFlag(t, "rapid.shrinktime", "0s")
	faulty := func(wasFiring bool, before, after fsm.HalfState) bool {
		before.Paused = false
		return myAlert(wasFiring, before, after)
	}

	failure := &failureLog{T: t}
	rapid.Check(failure, func(t *rapid.T) { checkAlert(t, faulty) })
	if want := "but firing is false"; !strings.Contains(failure.text, want) {
		t.Errorf("the property reports %q, want a failure with %q", failure.text, want)
	}
}

func TestTheSeedsFindAServerThatAnswersWrongly(t *testing.T) {
	for name, fault := range map[string]struct {
		status, replacement int
		want                string
	}{
		"it fails on a bad request":   {http.StatusBadRequest, http.StatusInternalServerError, "the creation gets 500"},
		"it confirms a bad request":   {http.StatusBadRequest, http.StatusCreated, "the creation gets 201, but a read gets 404"},
		"it can't show a stored link": {http.StatusOK, http.StatusInternalServerError, "but a read gets 500"},
	} {
		t.Run(name, func(t *testing.T) {
			failure := &failureLog{T: t}
			for _, body := range validatetest.BodySeeds() {
				send := myServer(t)
				faulty := func(ctx context.Context, cluster, method, path string, body []byte) (int, []byte, error) {
					status, answer, err := send(ctx, cluster, method, path, body)
					if status == fault.status {
						status = fault.replacement
					}
					return status, answer, err
				}
				checkCreation(failure, faulty, body)
				if failure.Failed() {
					break
				}
			}
			if !strings.Contains(failure.text, fault.want) {
				t.Errorf("the target reports %q, want %q", failure.text, fault.want)
			}
		})
	}
}
