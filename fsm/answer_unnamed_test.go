package fsm_test

import (
	"regexp"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

func answerWithoutNames(code link.Code, state fsm.State) string {
	verdict := fsm.Verdict{Outcome: fsm.Outcome{Verdict: fsm.Reject, To: state, Code: code}}
	_, body := link.AnswerTo(verdict.Err(fsm.Mirror(), fsm.EventPromote))
	return body.Message
}

func TestAnAnswerWithoutNamesIsASentence(t *testing.T) {
	for code, want := range map[link.Code]string{
		"live-mirrors":    "The cluster link still has mirror topics that are not stopped.",
		"not-validated":   "Unable to validate the cluster link.",
		"no-such-topic":   "The topic does not exist.",
		"no-such-mirror":  "The mirror topic doesn't exist.",
		"not-a-mirror":    "The topic is not a mirror of the cluster link.",
		"mirror-paused":   "The mirror topic is paused.",
		"peer-not-fenced": "The other cluster has not yet made the topic read-only.",
	} {
		if got := answerWithoutNames(code, "ACTIVE"); got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}

func TestNoAnswerRepeatsANoun(t *testing.T) {
	wrong := regexp.MustCompile(`(?i)(topic|link):? the (mirror |cluster )?(topic|link)|the the|[{}]|''`)
	for _, code := range fsm.Codes() {
		for _, state := range fsm.Mirror().States() {
			if got := answerWithoutNames(code, state); wrong.MatchString(got) {
				t.Errorf("%s in %s: %q", code, state, got)
			}
		}
	}
}
