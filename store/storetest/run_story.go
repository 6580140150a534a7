package storetest

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/store/clustertest"
)

// story is what has happened in a run, for the report of a failure.
type story struct {
	began time.Time
	lines []storyLine
	// repeatable has the index of each line since the last change, by its text.
	repeatable map[string]int
}

type storyLine struct {
	at    time.Duration
	text  string
	times int
}

// markChange gives each later call a new line.
func (s *story) markChange() { clear(s.repeatable) }

func (s *story) add(at time.Time, text string) {
	if i, ok := s.repeatable[text]; ok {
		s.lines[i].times++
		return
	}
	if s.repeatable == nil {
		s.repeatable = map[string]int{}
	}
	s.repeatable[text] = len(s.lines)
	s.lines = append(s.lines, storyLine{at.Sub(s.began), text, 1})
}

// text returns the latest lines.
func (s *story) text() string {
	const most = 200
	var b strings.Builder
	if len(s.lines) > most {
		fmt.Fprintf(&b, "(%d earlier lines)\n", len(s.lines)-most)
	}
	for _, l := range s.lines[max(0, len(s.lines)-most):] {
		fmt.Fprintf(&b, "%02d:%02d  %s", int(l.at.Minutes()), int(l.at.Seconds())%60, l.text)
		if l.times > 1 {
			fmt.Fprintf(&b, " ×%d", l.times)
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// note adds a change to the story.
func (r *run) note(format string, args ...any) {
	r.log.markChange()
	r.noteOnce(format, args...)
}

// noteOnce adds a line, or counts it if nothing has changed since the same line.
func (r *run) noteOnce(format string, args ...any) {
	if !r.isOver {
		r.log.add(r.world.Now(), fmt.Sprintf(format, args...))
	}
}

// noteMoves adds the moves that have taken effect since its last call.
func (r *run) noteMoves() {
	played := r.world.Played()
	for _, m := range played[min(r.played, len(played)):] {
		if m.Kind != clustertest.MoveRequests {
			r.note("the history plays %s", describeMove(m))
			r.unobserved = append(r.unobserved, m)
		}
	}
	r.played = len(played)
}

// noteRequest adds a request, after the moves that came before it.
func (r *run) noteRequest(q *request, outcome string) {
	r.noteMoves()
	r.noteOnce("%s: %s", q, outcome)
}

// describe returns the status of an answer, and its first error.
func describe(q *request, reply *answer) string {
	var body struct {
		Message string `json:"message"`
		Data    []struct {
			Name  string `json:"mirror_topic_name"`
			Error string `json:"error_message"`
		} `json:"data"`
	}
	text := fmt.Sprint(reply.Code)
	if q.verb == "" && reply.Code < 300 || json.Unmarshal(reply.Body.Bytes(), &body) != nil { // it may be HTML
		return text
	}

	for _, topic := range body.Data {
		if topic.Error != "" {
			return fmt.Sprintf("%s, but for %s: %s", text, topic.Name, topic.Error)
		}
	}
	return strings.TrimSpace(text + " " + body.Message)
}

func describeMove(m clustertest.Move) string {
	return strings.TrimSuffix(strings.TrimPrefix(clustertest.History{m}.GoString(), "clustertest.History{"), "}")
}

// noteEvents adds a line for each change of a status, with all topics that have made it.
func (r *run) noteEvents(events []clusterEvent) {
	var changes []string
	topics := map[string][]string{}
	for i := range events {
		e := &events[i]
		status := "no mirror topic"
		if e.NewMirror != nil {
			status = string(e.NewMirror.State.Status)
		}
		if e.OldMirror != nil && string(e.OldMirror.State.Status) == status {
			continue
		}

		change := fmt.Sprintf("%s on %s, by %s", status, e.cluster, e.Name)
		if topics[change] == nil {
			changes = append(changes, change)
		}
		topics[change] = append(topics[change], e.Topic)
	}
	for _, change := range changes {
		r.note("    => %s: %s", someOf(topics[change]), change)
	}
}

// someOf returns the first names of a list.
func someOf(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
