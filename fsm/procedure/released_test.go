package procedure_test

import (
	"bytes"
	"cmp"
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

// moment is a procedure of a release after one call of its Env, as if the process had died there. Never change the files:
// users have the same bytes.
type moment struct {
	After, Value string
	// World is the index of the simulator's snapshot.
	World int
	Apps  map[string]string
	// Dead is set if From does not answer.
	Dead bool
	// Answers has the Spec, and how that release ended the procedure "at once" and "after an hour". Since a4c380ae, it
	// has the topics after Load too.
	Answers map[string]string
}

// changedQuestions has the moments at which the operator is no longer asked what the release asked, with today's questions.
var changedQuestions = map[string]string{
	// The migration has requested the promotion.
	"af48c7ce/migration-failed-over.json 5 at once":       "map[]",
	"af48c7ce/migration-failed-over.json 5 after an hour": "map[]",
	"af48c7ce/migration-failed-over.json 6 at once":       "map[]",
	"af48c7ce/migration-failed-over.json 6 after an hour": "map[]",
	"af48c7ce/migration-failed-over.json 7 at once":       "map[]",
	"af48c7ce/migration-failed-over.json 7 after an hour": "map[]",
	// The link syncs no offsets, and Stop has not been called.
	"af48c7ce/migration.json 0 at once":       "map[offsets:true]",
	"af48c7ce/migration.json 0 after an hour": "map[offsets:true]",
	"af48c7ce/migration.json 1 at once":       "map[offsets:true]",
	"af48c7ce/migration.json 1 after an hour": "map[offsets:true]",
	"af48c7ce/migration.json 2 at once":       "map[offsets:true]",
	"af48c7ce/migration.json 2 after an hour": "map[offsets:true]",
	// An outdated procedure that is given up looks for a failover by hand.
	"a4c380ae/switch-over-taken-back.json 2 after an hour": "map[both-writable a:true outdated:true]",
}

// With an operator who agrees to everything, each value reaches the end that the release reached, after the same questions.
// So a stored consent is not asked for again, and no other question is skipped.
func TestTheValuesOfAReleaseReachTheirEnds(t *testing.T) {
	for release, want := range map[string]int{"af48c7ce": 12, "a4c380ae": 7, "7bb8dc0a": 5} {
		files, err := filepath.Glob("testdata/" + release + "/*.json")
		if len(files) != want {
			t.Fatalf("%s has %d files, want %d: %v", release, len(files), want, err)
		}
		for _, file := range files {
			name := release + "/" + filepath.Base(file)
			t.Run(name, func(t *testing.T) {
				r := newRig(t, 0)
				var story struct {
					Moments []moment
					Worlds  []json.RawMessage
				}
				text, err := os.ReadFile(file)
				r.must(err)
				r.must(json.Unmarshal(text, &story))

				for i, m := range story.Moments {
					r.checkLoaded(fmt.Sprint(name, " ", i), m)
					r.checkEnds(fmt.Sprint(name, " ", i), m, story.Worlds[m.World])
				}
			})
		}
	}
}

func (r *rig) checkLoaded(name string, m moment) {
	r.load([]byte(m.Value))
	if got, err := r.p.Value(); !bytes.Equal(topicsOfValue.Find(got), topicsOfValue.Find([]byte(m.Value))) {
		r.t.Errorf("%s is written as %s, %v; want the topics of %s", name, got, err, m.Value)
	}
	if got := describeSpec(r.p); got != m.Answers["spec"] {
		r.t.Errorf("%s has the Spec %s, want %s", name, got, m.Answers["spec"])
	}
	if want, isRecorded := m.Answers["topics"]; isRecorded && describeTopics(r.p) != want {
		r.t.Errorf("%s has the topics %s, want %s", name, describeTopics(r.p), want)
	}
}

func (r *rig) checkEnds(name string, m moment, snapshot []byte) {
	for when, delay := range map[string]time.Duration{"at once": 0, "after an hour": time.Hour} {
		r.enter(m, snapshot)
		if delay > 0 {
			r.w.Advance(delay)
		}
		isDone, asked := r.agreeToEverything()
		r.w.Advance(period)

		recorded := recordedAnswer.FindStringSubmatch(m.Answers[when])
		got := fmt.Sprintf("done=%t given-up=%t harm=[] %s", isDone, r.p.GivenUp(), r.describeEnd())
		if want := recorded[1] + recorded[3]; got != want {
			r.t.Errorf("%s %s:\ngot  %s\nwant %s\nThe waits are %v", name, when, got, want, r.waits)
		}
		if want := cmp.Or(changedQuestions[name+" "+when], recorded[2]); fmt.Sprint(asked) != want {
			r.t.Errorf("%s %s asks %v, want %s", name, when, asked, want)
		}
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

func describeTopics(p *procedure.Procedure) (text string) {
	for _, t := range p.Topics() {
		text += fmt.Sprintf("%s %s %s loss=%d; ", t.NameOnFrom, t.NameOnTo, t.Phase, t.Loss)
	}
	return text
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
		spec, revises := r.p.Spec(), false
		for _, w := range r.waits {
			question := strings.TrimSpace(string(w.Code) + " " + w.Topic)
			switch w.Code {
			case procedure.CodeLosesRecords:
				asked[fmt.Sprint(question, " ", w.Loss)] = true
				r.must(r.p.AcceptLoss(w.Topic, w.Loss))
			case procedure.CodeNotRestored, procedure.CodeMaybeFailedOver:
				asked[question] = true
				r.must(r.p.AcceptAsIs(w.Topic))
			case procedure.CodeOutdated, procedure.CodeBothWritable:
				asked[question] = true
				revises = true
			case procedure.CodeOffsets:
				if len(r.waits) == 1 { // Revise forgets consents, so it comes after a restore
					asked[question] = true
					spec.IgnoreOffsets, revises = true, true
				}
			case procedure.CodeMissing:
				asked[question] = true
				spec.Topics = slices.DeleteFunc(spec.Topics, func(name string) bool { return name == w.Topic })
				revises = true
			}
		}
		if revises {
			r.must(r.p.Revise(r.t.Context(), r, spec, r.w.Now()))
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
