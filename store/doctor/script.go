package doctor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// Script returns steps of [Plan] as a script for a POSIX shell, for the confluent command, or for Kafka's own tools
// if only they printed the listing. It is empty if there are no steps.
//
// The script has one command for many topics. Before each, it lists the topics again: it skips those that are done or
// gone, and stops if one is in a state that the plan does not expect. So it can be run again. Before a truncation it
// counts the records again, and stops if a topic would lose more than the step's Lag.
//
// Failovers come first, and are all tried. Otherwise the script stops at the first error. Its exit code is 0 only if
// all steps are done. Only dry runs write to standard output.
//
// Steps that were read from JSON lack the expected states and the rank of failovers: they run in their order, and only
// their waits and the numbers of records are checked.
func Script(steps []Step) string {
	all := groups(steps)
	if len(all) == 0 {
		return ""
	}

	w := &scriptWriter{used: map[string]bool{}, listers: map[listerKey]string{}}
	others := slices.IndexFunc(all, func(g *group) bool { return !g.isUrgentFailover() })
	if others < 0 {
		others = len(all)
	}
	w.section(all[:others])
	w.section(all[others:])

	var b strings.Builder
	b.WriteString(scriptTitle)
	needed, optional := variablesOf(all)
	for _, v := range slices.Concat(needed, optional) {
		fmt.Fprintf(&b, "# Set %s to %s.\n", v.name, text.Printable(v.meaning))
	}
	b.WriteString("(set -euf\n")
	b.WriteString(shellFunctions(w.used, all[0].at.platform))
	b.WriteString(w.definitions.String())
	b.WriteString(w.body.String())
	b.WriteString(")\n")
	return b.String()
}

const scriptTitle = "# Save this, read it, and run it with sh. It checks the state before each step, stops at an error, and can be run again.\n"

type scriptWriter struct {
	body, definitions strings.Builder
	// used has the shell functions that the body calls.
	used map[string]bool
	// listers has the names of the functions in definitions.
	listers map[listerKey]string
	// orGoOn follows each statement. It is empty if a failure ends the script at once.
	orGoOn string
	// unfinished is set if the statements so far may have set the script's variable failed.
	unfinished bool
}

// listerKey says what a function of the script lists.
type listerKey struct {
	// link is empty for the list of links.
	link        string
	here, there site
	both        bool
}

func (w *scriptWriter) line(format string, args ...any) { fmt.Fprintf(&w.body, format+"\n", args...) }

// statement writes a command whose failure is noticed.
func (w *scriptWriter) statement(command string) { w.line("%s%s", command, w.orGoOn) }

// call writes a statement that calls a function of the script.
func (w *scriptWriter) call(function string, arguments ...string) {
	w.used[function] = true
	w.statement(strings.Join(append([]string{function}, arguments...), " "))
}

// section writes groups, after a check of their variables: a missing one must not stop the script half way.
func (w *scriptWriter) section(all []*group) {
	needed, _ := variablesOf(all)
	if len(needed) > 0 {
		w.line("")
	}
	for _, v := range needed {
		if v.fallback != "" {
			w.line(`: "${%s:=${%s:-}}"`, v.name, v.fallback)
		}
		w.line(`: "${%s:?see the top of this script}"`, v.name)
	}

	for _, g := range all {
		if g.isUrgentFailover() {
			w.orGoOn, w.unfinished = " || failed=1", true
		}
		w.group(g)
	}
	if w.unfinished {
		w.used["failed"] = true
		w.line("\n" + `[ -z "$failed" ] || exit 1`)
	}
	w.orGoOn, w.unfinished = "", false
}

// variablesOf returns the variables of groups, each once: those that must be set, and those that may be.
func variablesOf(all []*group) (needed, optional []*variable) {
	seen := map[string]bool{}
	add := func(list *[]*variable, more []*variable) {
		for _, v := range more {
			if !seen[v.name] {
				seen[v.name] = true
				*list = append(*list, v)
			}
		}
	}
	for _, g := range all {
		if g.kind == byHand {
			continue
		}
		sites := []site{g.at}
		if g.guard.both {
			sites = []site{g.guard.here, g.guard.there}
		}
		for _, s := range sites {
			must, may := s.variables(g.Link)
			add(&needed, must)
			add(&optional, may)
		}
		add(&needed, g.variables())
		for _, s := range g.members {
			add(&needed, s.variables())
		}
	}
	return needed, optional
}

func (w *scriptWriter) group(g *group) {
	w.line("\n# %s", text.Printable(g.title()))
	if loses := g.loses(); loses != "" {
		w.line("# It loses %s.", text.Printable(loses))
	}
	for _, need := range g.Needs {
		w.line("# It needs: %s", text.Printable(need))
	}

	switch g.kind {
	case byHand:
		w.line("echo %s >&2", quote("do this yourself, and plan again: "+g.title()))
		w.line("exit 1")
	case verbatim:
		w.statement(g.Command)
	case createLink:
		w.line("if ! %s; then", g.at.linkExists(g.Link))
		w.withConfigs(&g.Step)
		w.line("fi")
	case setConfigs:
		w.withConfigs(&g.Step)
		if g.Event == fsm.EventResumeLink {
			w.awaitLink(g)
		}
	case awaitLink:
		w.awaitLink(g)
	case awaitTopic:
		w.await(g, g.guard.done)
	case countLoss:
		w.dryRun(g)
	default:
		w.act(g)
	}
}

// withConfigs writes the commands of a step that may need a file with configs.
func (w *scriptWriter) withConfigs(s *Step) {
	writes, command := s.configCommands()
	for _, write := range writes {
		w.statement(write)
	}
	w.statement(command + " >&2")
	if writes != nil {
		w.used["configs"] = true
		w.statement(`rm "$configs"`)
	}
}

func (w *scriptWriter) awaitLink(g *group) {
	w.line("names=%s", quote(g.Link))
	w.call("wait_for", string(link.LinkActive), w.lister(listerKey{here: g.at}))
}

// await writes a wait for all topics of a group.
func (w *scriptWriter) await(g *group, states string) {
	var lines []string
	for _, batch := range batches(g.members, maxTopics) {
		lines = append(lines, strings.Trim(text.Printable(strings.Join(topicsOf(batch), " ")), " "))
	}
	w.line("names='%s'", strings.ReplaceAll(strings.Join(lines, "\n"), `'`, `'\''`))
	w.call("wait_for", quote(states), w.topicLister(g))
}

func (w *scriptWriter) dryRun(g *group) {
	for _, batch := range batches(g.members, maxTopics) {
		command := g.at.verb(link.TruncateAndRestore, topicsOf(batch), g.Link, verbMode{dryRun: true, parsed: true})
		if g.at.platform { // older versions have no dry run, and nothing may be truncated by mistake
			w.line("# In Confluent Platform 8.4: %s", command)
			continue
		}
		w.statement(command)
	}
	if g.at.platform {
		w.line("echo %s >&2", quote("count the records yourself: see the comments in this script"))
		w.line("exit 1")
	}
}

// act writes the commands of an action on topics, each for the topics that are still due.
func (w *scriptWriter) act(g *group) {
	size := maxTopics
	if g.kind == createMirror || g.kind == deleteTopic && g.at.platform {
		size = 1
	}
	deletesRecords := g.kind == deleteTopic || g.Event == fsm.EventTruncateAndRestore

	for i, batch := range batches(g.members, size) {
		topics := topicsOf(batch)
		if i == 0 || deletesRecords {
			w.call("look", w.topicLister(g))
		}
		w.line("names=%s", quote(strings.Join(topics, " ")))
		w.call("choose", quote(g.guard.from), quote(g.guard.done))
		if g.guard.outage {
			w.call("still_broken", quote(g.Link), g.at.listLinks())
		}
		if g.Event == fsm.EventTruncateAndRestore {
			w.recount(g, batch)
		}

		w.line(`if [ "$left" = "$names" ]; then`)
		w.action(g, batch[0], topics)
		if len(batch) > 1 {
			w.line(`elif [ -n "$left" ]; then`)
			w.action(g, batch[0], nil)
		}
		w.line("fi")
	}
	if g.guard.then != "" {
		w.await(g, g.guard.then)
	}
}

// action writes the command of a group for some of its topics, of which first is the step of the first.
func (w *scriptWriter) action(g *group, first *Step, topics names) {
	switch g.kind {
	case createMirror:
		w.withConfigs(first)
	case deleteTopic:
		w.statement(g.at.deleteTopics(topics) + " >&2")
	default:
		w.request(g, topics, verbMode{parsed: true})
	}
}

func (w *scriptWriter) request(g *group, topics names, mode verbMode) {
	command := g.at.verb(link.Verb(g.Event), topics, g.Link, mode) + ` > "$answer"`
	if g.at.platform { // the tool writes its errors to standard output
		w.statement(command + ` 2>&1 || echo "Error: exit code $?" >> "$answer"`)
	} else {
		w.statement(command)
	}
	w.call("accepted")
}

// recount writes a dry run of a truncation, and the check of its numbers.
func (w *scriptWriter) recount(g *group, batch []*Step) {
	var limits []string
	for _, s := range batch {
		limits = append(limits, strconv.FormatInt(s.Lag, 10))
	}
	w.line(`if [ -n "$left" ]; then`)
	w.request(g, nil, verbMode{dryRun: true, parsed: true})
	w.call("loses_at_most", quote(strings.Join(limits, " ")))
	w.line("fi")
}

func (w *scriptWriter) topicLister(g *group) string {
	return w.lister(listerKey{g.Link, g.guard.here, g.guard.there, g.guard.both})
}

// lister returns the name of a function of the script that lists links or mirror topics.
func (w *scriptWriter) lister(key listerKey) string {
	if name, defined := w.listers[key]; defined {
		return name
	}
	name := "list_" + strconv.Itoa(len(w.listers)+1)
	w.listers[key] = name

	fmt.Fprintf(&w.definitions, "%s() {\n", name)
	if key.both { // first, so that a reverse in between does not look like two writable topics
		fmt.Fprintf(&w.definitions, "  %s > \"$work/there\" || return\n", key.there.listMirrors(key.link))
	}
	list := key.here.listLinks()
	if key.link != "" {
		list = key.here.listMirrors(key.link)
	}
	fmt.Fprintf(&w.definitions, "  %s > \"$work/here\"\n}\n", list)
	return name
}

// maxCommand is how long the names of topics in one command may be: Windows accepts 8191
// bytes in a line. maxTopics keeps the request far below any limit of the API.
const (
	maxCommand = 6000
	maxTopics  = 200
)

// batches cuts the steps of a group into parts for one command each, with at most that many topics.
func batches(steps []*Step, most int) (parts [][]*Step) {
	size := 0
	for _, s := range steps {
		if last := len(parts) - 1; last < 0 || size+len(s.Topic) > maxCommand || len(parts[last]) == most {
			parts = append(parts, nil)
			size = 0
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], s)
		size += len(s.Topic) + 1
	}
	return parts
}
