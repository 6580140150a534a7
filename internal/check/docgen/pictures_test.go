package docgen

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/script"
	"github.com/clusterlink-go/clusterlink/link"
)

// The pictures of topics show only the main paths, so they are not generated, but tested against the tables.

const lifecyclePage = "internal/docs/LIFECYCLE.md"

// In the pictures, east is the half L of package script, and west is R.
var (
	clusterOf = map[script.Half]string{script.Left: "east", script.Right: "west"}
	halfOf    = map[string]string{"east": "L", "west": "R"}
)

// pictureAfter returns the lines of the first Mermaid block after a heading, without the line that names its kind.
func pictureAfter(t *testing.T, page, heading string) (lines []string) {
	t.Helper()
	_, pages := readPages(t)
	_, section, _ := strings.Cut(pages[page], heading+"\n")
	for _, m := range fencedBlock.FindAllStringSubmatch(section, -1) {
		if m[1] != "mermaid" {
			continue
		}
		for line := range strings.Lines(m[2]) {
			lines = append(lines, strings.TrimSpace(line))
		}
		return lines[1:]
	}
	t.Fatalf("%s has no picture after %q", page, heading)
	return nil
}

// play resets the halves, and runs steps of package script that are separated by semicolons.
func play(t *testing.T, halves *script.Halves, steps string) script.Shown {
	t.Helper()
	s, errs := script.Parse(strings.ReplaceAll(steps, ";", "\n"))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	if err := s.Run(halves, nil); err != nil {
		t.Fatalf("%s: %v", steps, err)
	}

	shown, err := halves.Show()
	if err != nil {
		t.Fatal(err)
	}
	return shown
}

// Each verb of an arrow takes two clusters to the roles in the box to which the arrow points.
func TestPictureOfALife(t *testing.T) {
	box := regexp.MustCompile(`^(\w+)\["(.*)"\]$`)
	arrow := regexp.MustCompile(`^(\w+) -- "(.*)<br>on (east|west)" --> (\w+)$`)
	roles := map[link.MirrorStatus]string{fsm.Regular: "writable", link.MirrorStopped: "writable", link.MirrorActive: "read-only"}

	texts, stepsTo := map[string]string{}, map[string]string{"mirrored": "do R create; settle"}
	for _, line := range pictureAfter(t, "README.md", "## The life of a topic") {
		if m := box.FindStringSubmatch(line); m != nil {
			texts[m[1]] = m[2]
			continue
		}
		m := arrow.FindStringSubmatch(line)
		if m == nil {
			t.Fatalf("%q is neither a box nor an arrow", line)
		}

		from, verbs, cluster, to := m[1], m[2], m[3], m[4]
		for verb := range strings.SplitSeq(verbs, " or ") {
			stepsTo[to] = fmt.Sprintf("%s; do %s %s; settle", stepsTo[from], halfOf[cluster], verb)
			shown := play(t, script.NewHalves(fsm.SafePolicy()), stepsTo[to])

			got := "east: " + roles[shown.Topic[script.Left]] + "<br>west: " + roles[shown.Topic[script.Right]]
			if got != texts[to] {
				t.Errorf("%s on %s leads to %s, but the picture shows %q", verb, cluster, shown.Topics(), texts[to])
			}
		}
	}
}

// Each event of an arrow is an accepting row of the table, and each state of the table is in the picture.
func TestPictureOfStates(t *testing.T) {
	arrow := regexp.MustCompile(`^(\w+) --> (\w+): (.*)$`)
	drawn := map[fsm.State]bool{}
	for _, line := range pictureAfter(t, lifecyclePage, "## States") {
		m := arrow.FindStringSubmatch(strings.Replace(line, "[*]", string(fsm.Absent), 1))
		if m == nil {
			t.Fatalf("%q is no arrow", line)
		}

		from, to := fsm.State(m[1]), fsm.State(m[2])
		drawn[from], drawn[to] = true, true
		for event := range strings.SplitSeq(m[3], ", ") {
			isArrow := func(o fsm.Outcome) bool { return o.Verdict == fsm.Accept && o.To == to }
			if !slices.ContainsFunc(fsm.Mirror().Cell(from, fsm.Event(event)), isArrow) {
				t.Errorf("the table has no row by which %s leads from %s to %s", event, from, to)
			}
		}
	}

	for _, state := range fsm.Mirror().States() {
		if !drawn[state] {
			t.Errorf("the picture lacks %s", state)
		}
	}
}

// The requests and the notes of a sequence diagram are the verbs and the statuses of two clusters, in their order.
func TestPicturesOfTwoClusters(t *testing.T) {
	const mirror, reverse = "do R create; settle; ", "do R reverse-and-start-mirror; settle; "
	isChecked := regexp.MustCompile(`^(Operator->>|Note over )\w+:`)

	for heading, c := range map[string]struct{ before, steps string }{
		"## A reversal": {mirror, reverse},
		"## A failback": {mirror + reverse, "set net off; do L failover; settle; set net on; settle; do R truncate-and-restore; settle; " + reverse},
	} {
		t.Run(heading, func(t *testing.T) {
			got := slices.DeleteFunc(pictureAfter(t, lifecyclePage, heading), func(line string) bool { return !isChecked.MatchString(line) })
			if want := sequenceOf(t, c.before, c.steps); !slices.Equal(got, want) {
				t.Errorf("the picture has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		})
	}
}

// sequenceOf returns the lines of a sequence diagram for the first statuses, and for each verb and new status of steps.
func sequenceOf(t *testing.T, before, steps string) (lines []string) {
	t.Helper()
	halves := script.NewHalves(fsm.SafePolicy())
	halves.Note = func(e script.Taken) {
		if e.Link || e.Verdict.To == e.From {
			return
		}
		if link.Verb(e.Event).Known() {
			lines = append(lines, fmt.Sprintf("Operator->>%s: %s", clusterOf[e.At], e.Event))
		}
		lines = append(lines, statusNote(e.At, link.MirrorStatus(e.Verdict.To)))
	}

	first := play(t, halves, before).Topic
	earlier := len(lines)
	lines = nil
	play(t, halves, before+steps)
	return append([]string{statusNote(script.Left, first[script.Left]), statusNote(script.Right, first[script.Right])}, lines[earlier:]...)
}

func statusNote(at script.Half, status link.MirrorStatus) string {
	access := "read-only"
	if fsm.Writable(status) {
		access = "writable"
	}
	return fmt.Sprintf("Note over %s: %s, %s", clusterOf[at], status, access)
}
