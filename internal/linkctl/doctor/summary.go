package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// summary is what a script tells a person, in its first lines and at the end of a run.
type summary struct {
	groups     []*group
	onlyCounts bool
	// isForCount is set if the script's output is the input of the next plan, even if there is nothing to count.
	isForCount bool
	// checks follow the steps, and compare the selected topics with their goal.
	checks []Step
	// leftOut has the selected links and topics that have no steps to the goal, which makes the script fail. remarks
	// are about things that the plan could not compare, leaves unchanged, or leaves to the next plan.
	leftOut, remarks []*note
	// warnings are about what was planned. They change no exit code.
	warnings []*note
}

// note is a finding about a link, or equal findings about several of its topics.
type note struct {
	Finding
	topics names
}

func newSummary(all []*group, findings []Finding) *summary {
	s := &summary{groups: all, onlyCounts: slices.ContainsFunc(all, func(g *group) bool { return g.kind == countLoss })}
	isCounted := map[linkTopic]bool{}
	var leftOut, remarks, warnings []Finding
	for _, g := range all {
		for _, member := range g.members {
			isCounted[linkTopic{member.Link, member.Topic}] = s.onlyCounts
		}
	}

	for _, f := range findings {
		switch {
		case f.Code == codeLosesRecords && isCounted[linkTopic{f.Link, f.Topic}]:
			// The script makes the count that this finding asks for.
		case f.Severity == validate.SeverityError, f.Severity == validate.SeverityWarning && slices.Contains(incomplete, f.Code):
			leftOut = append(leftOut, f)
		case slices.Contains(incomplete, f.Code), f.Topic != "" && (f.Code == codeNotDefined || f.Code == codeInvalid):
			remarks = append(remarks, f)
		case slices.Contains(warnedOf, f.Code):
			warnings = append(warnings, f)
		}
	}
	s.warnings = notesOf(warnings)
	s.leftOut = notesOf(leftOut)
	s.remarks = notesOf(remarks)
	return s
}

// emptyCount returns the command that prints an empty result for the next plan, if a script that should count has no
// steps.
func (s *summary) emptyCount() string {
	if s.isForCount {
		return "echo '[]'\n"
	}
	return ""
}

// withChecks returns the groups, and then one for each check.
func (s *summary) withChecks() []*group {
	all := slices.Clone(s.groups)
	for i := range s.checks {
		all = append(all, &group{Step: s.checks[i]})
	}
	return all
}

// warnedOf has the codes of the findings that a script repeats as warnings.
var warnedOf = []link.Code{codeDamaged, codeSourceAnswers, codeNotApplied, codeNextPage, codeLateInbound, codeStartsACLSync}

// incomplete has the codes of findings which say that something was not planned. As a warning or an error, such a
// finding makes the script fail; as an info, it is only a remark.
var incomplete = []link.Code{codeNotListed, codeUnresolved, codeWhichLink, codeNotCompared, codeCountsFirst}

// notesOf combines the findings that differ only in their topic.
func notesOf(findings []Finding) (notes []*note) {
	known := map[Finding]*note{}
	for _, f := range findings {
		topic := f.Topic
		f.Topic = ""
		if known[f] == nil {
			known[f] = &note{Finding: f}
			notes = append(notes, known[f])
		}
		if topic != "" {
			known[f].topics = append(known[f].topics, topic)
		}
	}
	return notes
}

// about returns a text after the link and the topics that it is about. Both may be empty.
func about(linkName, topics, text string) string {
	switch {
	case linkName != "" && topics != "":
		return "link " + linkName + ", " + topics + ": " + text
	case linkName != "":
		return "link " + linkName + ": " + text
	case topics != "":
		return topics + ": " + text
	}
	return text
}

// listOf returns a noun with the names that fit in a line, and with their number if not all do.
func listOf(noun string, all []string) string {
	const width = 70
	if len(all) == 0 {
		return ""
	}

	shown, length := 1, len(all[0])
	for shown < len(all) && length+len(all[shown]) < width {
		length += len(all[shown]) + len(", ")
		shown++
	}
	if shown == len(all) {
		return allOf(noun, all)
	}
	return fmt.Sprintf("%d %ss: %s and %d more", len(all), noun, strings.Join(all[:shown], ", "), len(all)-shown)
}

// allOf returns a noun with at least one name.
func allOf(noun string, all []string) string {
	if len(all) == 1 {
		return noun + " " + all[0]
	}
	return noun + "s " + strings.Join(all, ", ")
}

// distinct returns the texts of the steps of groups, each once and without the empty one.
func distinct(all []*group, textOf func(*Step) string) (texts []string) {
	seen := map[string]bool{"": true}
	for _, g := range all {
		steps := g.members
		if steps == nil {
			steps = []*Step{&g.Step}
		}
		for _, s := range steps {
			if text := textOf(s); !seen[text] {
				seen[text] = true
				texts = append(texts, text)
			}
		}
	}
	return texts
}

func topicOf(s *Step) string { return s.Topic }

// header returns the comment that a script begins with. What matters most comes first, and stays short however large the plan is.
func (s *summary) header() string {
	var lines []string
	add := func(most int, label string, texts ...string) {
		for i, text := range texts {
			if i == most {
				lines = append(lines, fmt.Sprintf("%s and %d more, see below", label, len(texts)-most))
				break
			}
			lines = append(lines, label+" "+text)
		}
	}
	abouts := func(notes []*note) (texts []string) {
		for _, n := range notes {
			texts = append(texts, about(n.Link, listOf("topic", n.topics), n.Text))
		}
		return texts
	}

	all := s.withChecks()
	switch {
	case len(s.groups) > 0:
		lines = append(lines, "Save this, read it, and run it with sh. It checks the state before each step, stops if a command fails, and can be run again.", "")
		lines = append(lines, subjects(s.groups)...)
		lines = append(lines, s.risks()...)
	case len(s.leftOut) == 0:
		lines = append(lines, "nothing to do, as far as the listings show. This script changes nothing, and fails if the topics are not at the goal.", "")
		lines = append(lines, subjects(all)...)
	default:
		lines = append(lines, "The plan has no steps, and does not reach its goal. This script only says so, and fails.")
		add(3, "WARNING:", abouts(s.warnings)...)
		add(3, "LEFT OUT:", abouts(s.leftOut)...)
		return comment(lines)
	}
	add(3, "WARNING:", abouts(s.warnings)...)
	add(3, "LEFT OUT:", abouts(s.leftOut)...)
	if len(s.leftOut) > 0 {
		lines = append(lines, "So the script ends with exit code 1, even if all its steps succeed.")
	}
	lines = append(lines, effects(s.groups)...)
	if unchecked := distinct(all, linkWithoutIDs); len(unchecked) > 0 {
		lines = append(lines, "NO STEP RUNS for "+listOf("link", unchecked)+" until you set the ids below. Or add the list of links to the listings, and plan again.")
	}
	if unproven := distinct(all, linkKnownByTopics); len(unproven) > 0 {
		lines = append(lines, "NO STEP RUNS for "+listOf("link", unproven)+" unless the topics are as listed, or you set the ids below. Check the cluster.")
	}
	add(1, "Note:", abouts(s.remarks)...)

	needed, optional := variablesOf(all)
	for _, v := range slices.Concat(needed, optional) {
		lines = append(lines, "Set "+v.name+" to "+v.meaning+".")
	}
	var titles []string
	for i, g := range s.groups {
		titles = append(titles, fmt.Sprintf("%d. %s", i+1, g.title()))
	}
	if titles != nil {
		lines = append(lines, "")
	}
	add(8, " ", titles...)
	return comment(lines)
}

func comment(lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(strings.TrimSpace("# "+text.Printable(line)) + "\n")
	}
	return b.String()
}

// linkWithoutIDs returns the link of a step if its check needs ids that no listing has.
func linkWithoutIDs(s *Step) string {
	if s.kind == byHand || s.checkHere.asked() == nil || s.checkHere.topics != nil {
		return ""
	}
	return s.Link
}

// linkKnownByTopics returns the link of a step if a script can recognize it only by its topics.
func linkKnownByTopics(s *Step) string {
	if s.kind == byHand || s.checkHere.topics == nil {
		return ""
	}
	return s.Link
}

// clusterText names a site in a comment.
func clusterText(at site) string {
	switch {
	case at.platform && at.cluster != "":
		return at.cluster + " at $" + at.variableName("BOOTSTRAP_SERVER")
	case at.platform:
		return "at $" + at.variableName("BOOTSTRAP_SERVER")
	}
	return cmp.Or(at.cluster, "$"+at.variableName("CLUSTER"))
}

// subjects returns the lines that name the clusters, links and topics of the steps.
func subjects(all []*group) []string {
	clusters := distinct(all, func(s *Step) string {
		if s.Peer && !s.guard.both && s.kind != countLoss {
			return ""
		}
		return clusterText(s.guard.here)
	})
	links := distinct(all, func(s *Step) string {
		switch {
		case s.checkHere.link == s.Link && s.checkHere.other.value != "":
			return s.Link + " (other cluster " + s.checkHere.other.value + ")"
		case s.kind == countLoss:
			return s.Link + " (other cluster " + clusterText(s.at) + ")"
		}
		return s.Link
	})

	var lines []string
	for _, line := range []string{listOf("cluster", clusters), listOf("link", links), listOf("topic", distinct(all, topicOf))} {
		if line != "" {
			lines = append(lines, strings.ToUpper(line[:1])+line[1:])
		}
	}
	return lines
}

// risks returns the lines that say what can't be undone, and which records are lost.
func (s *summary) risks() []string {
	if s.onlyCounts {
		return []string{"This script only counts records. It changes nothing."}
	}

	var kinds []*group // for each event and cluster, its irreversible steps
	for _, g := range s.groups {
		if !g.Irreversible || g.kind == byHand {
			continue
		}
		at := slices.IndexFunc(kinds, func(kind *group) bool { return kind.Event == g.Event && kind.Peer == g.Peer })
		if at < 0 {
			at = len(kinds)
			kinds = append(kinds, &group{Step: g.Step})
		}
		kinds[at].members = append(kinds[at].members, g.members...)
	}

	var lines, losses []string
	for _, kind := range kinds {
		lines = append(lines, strings.TrimSuffix("CAN'T BE UNDONE: "+kind.Text+", "+listOf("topic", topicsOf(kind.members)), ", "))
		switch {
		case kind.kind == deleteTopic:
			losses = append(losses, "LOST: all records of the deleted topics")
		case kind.loses() != "":
			losses = append(losses, "LOST: "+kind.loses())
		}
	}
	if lines == nil {
		lines = []string{"No step is irreversible."}
	}
	if losses == nil {
		losses = []string{"No records are lost."}
	}
	if slices.ContainsFunc(kinds, func(g *group) bool { return g.Event == fsm.EventFailover || g.Event == fsm.EventTruncateAndRestore }) {
		losses = append(losses, "FOR ONE OUTAGE: delete this script afterwards. It can't always tell a later outage from this one.")
	}
	return append(lines, losses...)
}

// result returns what a run has done if all its steps succeed.
func (s *summary) result() string {
	if len(s.groups) == 0 {
		return "the selected topics of " + listOf("link", distinct(s.withChecks(), func(s *Step) string { return s.Link })) + " are at the goal; nothing was changed"
	}

	subjects := listOf("link", distinct(s.groups, func(s *Step) string { return s.Link }))
	if topics := listOf("topic", distinct(s.groups, topicOf)); topics != "" {
		subjects += ", " + topics
	}
	if s.onlyCounts {
		return "counted for " + subjects + "; no topic was changed"
	}
	return "all steps for " + subjects
}

// closingCommands returns the commands that print the notes with all their topics.
func (s *summary) closingCommands() string {
	var b strings.Builder
	say := func(line string) { fmt.Fprintf(&b, "printf '%%s\\n' %s >&2\n", sentence(line)) }
	sayAll := func(label string, n *note) {
		if len(n.topics) == 0 {
			say(label + about(n.Link, "", n.Text))
		}
		for topics := range slices.Chunk(n.topics, 10) {
			say(label + about(n.Link, allOf("topic", topics), n.Text))
		}
		if n.Cure != "" {
			say("    hint: " + n.Cure)
		}
	}

	for _, n := range s.remarks {
		say("  note: " + about(n.Link, listOf("topic", n.topics), n.Text))
	}
	for _, n := range s.warnings {
		sayAll("  warning: ", n)
	}
	for _, n := range s.leftOut {
		sayAll("  left out: ", n)
	}
	return b.String()
}
