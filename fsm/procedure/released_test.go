package procedure_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
)

// moment is a procedure of the release af48c7ce after one call of its Env, as if the process had died there. Never change
// the files: users have the same bytes.
type moment struct {
	After, Value string
	// World is the index of the simulator's snapshot.
	World int
	Apps  map[string]string
	// Dead is set if From does not answer.
	Dead bool
	// Answers has the Spec, and how that release ended the procedure "at once" and "after an hour".
	Answers map[string]string
}

// With an operator who agrees to everything, each value reaches the end that the release reached. The questions may
// differ, and -v lists those.
func TestTheValuesOfAReleaseReachTheirEnds(t *testing.T) {
	files, err := filepath.Glob("testdata/af48c7ce/*.json")
	if len(files) != 12 {
		t.Fatalf("there are %d files, want 12: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			r := newRig(t, 0)
			var story struct {
				Moments []moment
				Worlds  []json.RawMessage
			}
			text, err := os.ReadFile(file)
			r.must(err)
			r.must(json.Unmarshal(text, &story))

			for i, m := range story.Moments {
				r.load([]byte(m.Value))
				if got, err := r.p.Value(); !bytes.Equal(topicsOfValue.Find(got), topicsOfValue.Find([]byte(m.Value))) {
					t.Errorf("moment %d is written as %s, %v; want the topics of %s", i, got, err, m.Value)
				}
				for when, delay := range map[string]time.Duration{"at once": 0, "after an hour": time.Hour} {
					r.enter(m, story.Worlds[m.World])
					if got := describeSpec(r.p); got != m.Answers["spec"] {
						t.Errorf("moment %d has the Spec %s, want %s", i, got, m.Answers["spec"])
					}
					if delay > 0 {
						r.w.Advance(delay)
					}

					isDone, asked := r.agreeToEverything()
					r.w.Advance(period)
					got := fmt.Sprintf("done=%t given-up=%t harm=[] %s", isDone, r.p.GivenUp(), r.describeEnd())
					recorded := recordedAnswer.FindStringSubmatch(m.Answers[when])
					if want := recorded[1] + recorded[3]; got != want {
						t.Errorf("moment %d, %s:\ngot  %s\nwant %s\nThe waits are %v", i, when, got, want, r.waits)
					}
					if fmt.Sprint(asked) != recorded[2] {
						t.Logf("moment %d, %s: it asks %v, and the release asked %s", i, when, asked, recorded[2])
					}
				}
			}
		})
	}
}

var (
	recordedAnswer = regexp.MustCompile(`^(.*) asked=(map\[.*?\])( .*)$`)
	topicsOfValue  = regexp.MustCompile(`"topics":.*\]`)
)

func (r *rig) enter(m moment, snapshot []byte) {
	r.w.Restore(snapshot)
	r.runsOn = maps.Clone(m.Apps)
	r.load([]byte(m.Value))
	r.intercept = nil
	if m.Dead {
		r.failAll("/clusters/" + r.p.Spec().From + "/")
	}
}

func describeSpec(p *procedure.Procedure) string {
	s := p.Spec()
	return fmt.Sprintf("%s %s %s %s topics=%v all=%t lag=%d ignore=%t given-up=%t",
		s.Kind, s.Link, s.From, s.To, s.Topics, s.AllTopics, s.MaxLag, s.IgnoreOffsets, p.GivenUp())
}

// agreeToEverything makes steps while no application writes, and returns the questions that it has answered.
func (r *rig) agreeToEverything() (isDone bool, asked map[string]bool) {
	for _, cluster := range []string{east, west} {
		if r.w.Offsets(cluster, "stranger", "a") != nil { // this consumer has held up a verb
			r.w.SetGroupActive(cluster, "stranger", false)
		}
	}

	asked = map[string]bool{}
	for range 40 {
		if r.step() {
			return true, asked
		}
		isOutdated := false
		for _, w := range r.waits {
			question := strings.TrimSpace(string(w.Code) + " " + w.Topic)
			switch w.Code {
			case procedure.CodeLosesRecords:
				asked[fmt.Sprint(question, " ", w.Loss)] = true
				r.must(r.p.AcceptLoss(w.Topic, w.Loss))
			case procedure.CodeNotRestored, procedure.CodeMaybeFailedOver:
				asked[question] = true
				r.must(r.p.AcceptAsIs(w.Topic))
			case procedure.CodeOutdated:
				asked[question] = true
				isOutdated = true
			}
		}
		if isOutdated {
			r.revise(r.p.Spec().Kind)
		}
		r.w.Advance(period)
	}
	return false, asked
}

func (r *rig) describeEnd() string {
	var parts []string
	for _, cluster := range []string{east, west} {
		for _, name := range []string{"a", "b", "east.a", "east.b"} {
			if len(r.w.Partitions(cluster, name)) > 0 {
				parts = append(parts, fmt.Sprint(cluster, " ", name, " ", r.status(cluster, name), " ", r.w.EndOffsets(cluster, name)))
			}
		}
	}
	return strings.Join(slices.Concat(parts, []string{fmt.Sprint("applications ", r.runsOn)}), "; ")
}
