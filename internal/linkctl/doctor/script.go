package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	shell "github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor/internal/shellparts"
	"github.com/clusterlink-go/clusterlink/link"
)

// ScriptWithFindings returns the results of [Plan] as a script for a POSIX shell, for the confluent command, or for
// Kafka's own tools if only they printed the listing. It is empty if there are no steps and nothing was left out.
//
// Its first lines name the cluster, the links and topics, what can't be undone, what is lost, the [Effects], and
// what the plan left out. Before its first step on a link, it compares the link's id and other cluster with those in the listing. If
// the listing has neither the link's id nor that of its own cluster, the selected topics must be as listed instead,
// unless a variable has the link's id; see [ScriptWarnings].
//
// The script has one command for many topics. Before each, it lists the topics again, and skips those that are done or
// not listed. So it can be run again. A state that the plan does not expect stops it, unless it has begun to change topics.
// Before a step that loses records, it stops if the topics have got their listed status anew, as after a failback.
// Before a truncation it counts the records again, and stops if a topic would lose more than the step's Lag. Before a
// reversal it waits until the topic's lag is known and at most the step's MaxLag. It leaves a topic that is still behind
// when no lag has fallen for a minute. With the step's AnyLag, it does not wait. Before it turns the ACL sync of an
// existing link on, it stops if a mirror topic of the link is not ACTIVE.
//
// A topic that is rejected, has FAILED, or waits for something that can't end gets no further step: the script finishes
// the other topics, and names that topic at the end. The script withdraws a restore that has found the two logs to
// differ below the offsets of its truncation.
//
// Failovers come first, and are all tried. Otherwise the script stops at the first failed command. Its exit code is 0 only if all
// steps are done for all their topics, and no finding says that a link or topic was left out. It reports its progress on
// standard error. A script with dry runs has no other steps, and only it writes to standard output.
func ScriptWithFindings(steps []Step, findings []Finding) string {
	return newSummary(groups(steps), findings).script()
}

func (s *summary) script() string {
	all := s.withChecks()
	if len(all) == 0 && len(s.leftOut) == 0 {
		return ""
	}
	if len(s.groups) == 0 && len(s.leftOut) > 0 {
		return s.header() + "(\n" + s.emptyCount() + "printf '%s\\n' 'NOT DONE: the plan has no steps.' >&2\n" + s.closingCommands() + "exit 1\n)\n"
	}

	w := &scriptWriter{used: map[string]bool{"finish": true}, listers: map[listerKey]string{}, checked: map[linkCheck]bool{}, required: map[string]bool{}}
	others := slices.IndexFunc(s.groups, func(g *group) bool { return !g.isUrgentFailover() })
	if others < 0 {
		others = len(s.groups)
	}
	w.section(s.groups[:others])
	w.section(s.groups[others:])
	w.section(all[len(s.groups):])

	var b strings.Builder
	b.WriteString(s.header())
	b.WriteString("(set -euf\nsteps() {\n")
	b.WriteString(w.body.String())
	b.WriteString("}\n\n# The steps use these functions.\n")
	b.WriteString(w.definitions.String())
	fmt.Fprintf(&b, "total=%d left_out=%d result=%s\n", len(s.groups), len(s.leftOut), sentence(s.result()))
	fmt.Fprintf(&b, "remarks() {\n%s}\n", cmp.Or(s.closingCommands(), ":\n"))
	b.WriteString(shellparts.Functions(w.used, all[0].at.platform))
	b.WriteString("steps\nfinished=1\n)\n")
	return b.String()
}

type scriptWriter struct {
	body, definitions strings.Builder
	// steps is the number of steps in the body.
	steps int
	// used has the shell functions that the body calls.
	used map[string]bool
	// listers has the names of the shell functions, written to definitions, that list links or topics.
	listers map[listerKey]string
	// checked has the links, and required the variables, that the body already checks.
	checked  map[linkCheck]bool
	required map[string]bool
	// names is the value that the script's variable $names has at the end of the body so far.
	names names
	// orGoOn is appended to each statement, so that the script goes on after a failure. It is empty if a failure ends
	// the script at once.
	orGoOn string
}

// listerKey says what a function of the script lists.
type listerKey struct {
	// link is empty for the list of links.
	link        string
	here, there site
	both        bool
	// deletes is set if the function also lists all topics, to tell a deleted topic from a STOPPED one that the list of
	// mirror topics omits.
	deletes bool
}

func (w *scriptWriter) line(format string, args ...any) { fmt.Fprintf(&w.body, format+"\n", args...) }

// statement writes a command whose failure either ends the script, or is recorded by orGoOn.
func (w *scriptWriter) statement(command string) { w.line("%s%s", command, w.orGoOn) }

// call writes a statement that calls a function of the script.
func (w *scriptWriter) call(function string, arguments ...string) {
	w.used[function] = true
	w.statement(strings.Join(append([]string{function}, arguments...), " "))
}

// section writes groups of steps. It first checks all their variables and links, so that a mistake there can't stop the
// script half way. Failovers and dry runs are all tried, so a failure ends the script only after the last of them.
func (w *scriptWriter) section(all []*group) {
	if len(all) == 0 {
		return
	}
	if all[0].kind == checkGoal {
		w.line("\nstep='the last check'")
	}
	needed, _ := variablesOf(all)
	for _, v := range needed {
		if w.required[v.name] {
			continue
		}
		w.required[v.name] = true
		if v.fallback != "" {
			w.line(`: "${%s:=${%s:-}}"`, v.name, v.fallback)
		}
		w.line(`: "${%s:?see the top of this script}"`, v.name)
	}

	w.orGoOn = ""
	if all[0].isUrgentFailover() { // a wrong link does not stop the failover of the others
		w.orGoOn = orGoOn
	}
	w.checkLinks(all)
	if all[0].kind == countLoss {
		w.orGoOn = orGoOn
	}
	for _, g := range all {
		w.group(g)
	}
	if w.orGoOn != "" {
		w.line("\n" + `[ -z "$failed" ] || exit 1`)
	}
}

const orGoOn = " || go_on"

// checkLinks writes the checks that the script talks to the right clusters, for the links that the body does not check
// yet. It lists the links once for each cluster.
func (w *scriptWriter) checkLinks(all []*group) {
	var sites []site
	checks := map[site][]linkCheck{}
	for _, g := range all {
		for _, c := range []linkCheck{g.checkHere, g.checkThere} {
			if c.link == "" || g.kind == byHand || w.checked[c] {
				continue
			}
			w.checked[c] = true
			if c.topics != nil {
				w.checkWithoutID(c)
				continue
			}
			if checks[c.at] == nil {
				sites = append(sites, c.at)
			}
			checks[c.at] = append(checks[c.at], c)
		}
	}

	for _, at := range sites {
		w.checkSite(at, checks[at]...)
	}
}

func (w *scriptWriter) checkSite(at site, checks ...linkCheck) {
	w.line("# Is this the cluster that the plan means?")
	w.call("look", w.lister(listerKey{here: at}))
	for _, c := range checks {
		for _, v := range c.asked() {
			w.used["lacks_id"] = true
			w.statement(fmt.Sprintf(`[ -n "${%[1]s:-}" ] || lacks_id %[2]s %[1]s`, v.name, quote(c.link)))
		}
		w.call("same_link", quote(c.link), c.id.word(), c.other.word(), c.local.word())
	}
}

// checkWithoutID writes the check of a link whose id no listing has. It lists the links only if there is an id to
// compare, because an account may lack the right to do that.
func (w *scriptWriter) checkWithoutID(c linkCheck) {
	w.line("# Is this the cluster that the plan means?")
	arguments := []string{quote(c.link), c.id.word(), c.other.word(), c.local.word()}
	if c.local.value != "" {
		arguments = append(arguments, "optional") // not all versions of the tool list that id
	}
	isKnown := c.other.value != "" || c.local.value != ""
	if !isKnown {
		w.line("if [ -n %s%s ]; then", c.id.word(), c.other.word())
	}
	w.call("look", w.lister(listerKey{here: c.at}))
	w.call("same_link", arguments...)
	if !isKnown {
		w.line("fi")
	}
	if c.topics.names == nil && c.topics.stamps == nil {
		return
	}

	w.setNames(c.topics.names)
	w.line("if [ -z %s ]; then", c.id.word())
	w.call("look", w.lister(listerKey{link: c.link, here: c.at}))
	w.call("as_listed", quote(c.link), c.id.variable, inLines(c.topics.stamps))
	w.line("fi")
}

// variablesOf returns the shell variables that groups use, each once: those that must be set, and the optional ones.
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
	for _, g := range all {
		if g.kind != byHand {
			add(&optional, g.checkHere.asked())
		}
	}
	return needed, optional
}

func (w *scriptWriter) group(g *group) {
	if g.kind == checkGoal {
		w.checkGoal(g)
		return
	}
	w.steps++
	w.line("\nstep %d %s", w.steps, sentence(g.title()))
	if loses := g.loses(); loses != "" {
		w.line("# It loses %s.", text.Printable(loses))
	}
	for _, need := range g.Needs {
		w.line("# It needs: %s", text.Printable(need))
	}

	switch g.kind {
	case byHand:
		w.line("say 'Do this yourself, and plan again.'")
		w.line("exit 1")
	case createLink:
		w.line("if ! %s; then", g.at.linkExists(g.Link))
		w.withConfigs(&g.Step)
		if g.checkExisting.link != "" {
			w.line("else")
			w.checkSite(g.at, g.checkExisting)
		}
		w.line("fi")
	case setConfigs:
		if g.aclSync != nil {
			w.checkBeforeACLSync(g)
		}
		w.withConfigs(&g.Step)
		if g.Event == fsm.EventResumeLink {
			w.awaitLink(g)
		}
	case awaitLink:
		w.awaitLink(g)
	case awaitTopic:
		w.setNames(topicsOf(g.members))
		w.await(g, g.guard.done)
	case countLoss:
		w.dryRun(g)
	default:
		w.act(g)
	}
}

func (w *scriptWriter) checkGoal(g *group) {
	w.line("# The listing may be old or partial: are all selected topics at the goal?")
	w.setNames(g.atGoal)
	w.call("look", w.topicLister(g))
	w.call("at_goal", quote(g.guard.done), inLines(g.patterns), inLines(g.listedStatuses))
	w.names = nil // at_goal changes $names
}

// checkBeforeACLSync writes an [aclSyncCheck]. It is skipped if the sync is on, so that a script which goes on to pause or
// stop topics can be run again.
func (w *scriptWriter) checkBeforeACLSync(g *group) {
	w.line("# After a failover, the ACL sync would replace the ACLs of production.")
	w.setNames(g.aclSync.topics)
	w.used["syncs_acls"] = true
	w.line("if ! syncs_acls %s; then", g.at.listConfigs(g.Link))
	w.call("look", w.topicLister(g))
	w.call("may_sync_acls")
	w.line("fi")
}

// withConfigs writes the commands of a step that may need a file with configs.
func (w *scriptWriter) withConfigs(s *Step) {
	writes, command := s.configCommands()
	for _, write := range writes {
		w.statement(write)
	}
	w.statement(command + " >&2")
	if writes != nil {
		w.statement(`rm "$configs"`)
	}
}

func (w *scriptWriter) awaitLink(g *group) {
	w.setNames(names{g.Link})
	w.call("wait_for", string(link.LinkActive), w.lister(listerKey{here: g.at}), quote("new link"))
}

// setNames writes the assignment of topics or a link to the variable names. A long list is not repeated.
func (w *scriptWriter) setNames(list names) {
	if slices.Equal(list, w.names) && !fitsInLine(list) {
		w.line("# The same names as above.")
		return
	}
	w.names = list
	w.line("names=%s", inLines(list))
}

// listWidth is how many characters of a list a line of a script has.
const listWidth = 100

// inLines returns a list as one word of the shell, in short lines.
func inLines(words []string) string {
	var list strings.Builder
	column := 0
	for i, word := range words {
		switch {
		case column+len(word) > listWidth && i > 0:
			list.WriteString("\n  ")
			column = 0
		case i > 0:
			list.WriteByte(' ')
		}
		list.WriteString(text.Printable(word))
		column += len(word) + 1
	}
	return shell.Literal(list.String())
}

// fitsInLine reports whether a command spells topics out. A longer list stands only once, in the variable names.
func fitsInLine(topics names) bool {
	return len(topics) == 1 || len(strings.Join(topics, " ")) <= listWidth
}

// await writes a wait for the topics in the variable names.
func (w *scriptWriter) await(g *group, states string) {
	options := string(g.guard.inVain)
	if g.guard.absence == created {
		options = strings.TrimSpace("new " + options)
	}
	arguments := []string{quote(states), w.topicLister(g)}
	if options != "" {
		arguments = append(arguments, quote(options))
	}
	w.call("wait_for", arguments...)
}

func (w *scriptWriter) dryRun(g *group) {
	for _, batch := range batches(g.members, maxTopics) {
		topics := topicsOf(batch)
		if !fitsInLine(topics) && !g.at.platform {
			w.line("left=%s", inLines(topics))
			topics = nil
		}
		command := g.at.verb(link.TruncateAndRestore, topics, g.Link, verbMode{dryRun: true, parsed: true})
		if g.at.platform { // older versions have no dry run, and nothing may be truncated by mistake
			w.line("# In Confluent Platform 8.4: %s", command)
			continue
		}
		w.statement(command + ` > "$answer"`)
		w.statement(`cat "$answer"`)
		w.call("accepted")
	}
	if g.at.platform {
		w.line("say 'Count the records yourself: see the comments in this script.'")
		w.line("go_on")
	}
}

// act writes the commands of an action on topics, each for the topics that are still due.
func (w *scriptWriter) act(g *group) {
	size := maxTopics
	if g.kind == createMirror || g.kind == deleteTopic && g.at.platform {
		size = 1
	}
	deletesRecords := g.kind == deleteTopic || g.Event == fsm.EventTruncateAndRestore

	all := batches(g.members, size)
	sharesList := len(all) > 1 && !deletesRecords && !g.isReversal()
	if sharesList {
		w.setNames(topicsOf(g.members))
		w.call("look", w.topicLister(g))
	}
	for _, batch := range all {
		topics := topicsOf(batch)
		w.setNames(topics)
		switch {
		case g.isReversal() && !g.AnyLag:
			w.awaitSmallLag(g)
		case !sharesList:
			w.call("look", w.topicLister(g))
		}
		w.call("choose", quote(g.guard.from), quote(g.guard.done))
		if stamps := stampsOf(batch); stamps != nil {
			w.call("same_time", inLines(stamps))
		}
		if g.guard.outage {
			w.call("still_broken", quote(g.Link), g.at.listLinks())
		}
		if g.Event == fsm.EventTruncateAndRestore {
			w.recount(g, batch)
		}

		w.actOnLeft(g, batch)
	}

	if g.guard.then == "" {
		return
	}
	if len(all) > 1 {
		w.setNames(topicsOf(g.members))
	}
	w.await(g, g.guard.then)
}

func stampsOf(steps []*Step) (stamps []string) {
	for _, s := range steps {
		if s.stamp != "" {
			stamps = append(stamps, s.stamp)
		}
	}
	return stamps
}

// awaitSmallLag writes the wait before a reversal of the topics in the variable names. It ends with a new list.
func (w *scriptWriter) awaitSmallLag(g *group) {
	lister, side := w.topicLister(g), "here"
	if g.at != g.guard.here {
		side = "there"
	}

	if describers := lister + "_describe"; !g.at.platform && !w.used[describers] {
		w.used[describers] = true
		fmt.Fprintf(&w.definitions, "%s_here() { %s; }\n", describers, g.guard.here.onTopic("describe", g.Link))
		if g.guard.both {
			fmt.Fprintf(&w.definitions, "%s_there() { %s; }\n", describers, g.guard.there.onTopic("describe", g.Link))
		}
	}
	w.call("wait_for_lag", quote(g.guard.from), lister, side, strconv.FormatInt(g.maxLag(), 10))
}

// actOnLeft writes the command for the topics of a batch that are still due.
func (w *scriptWriter) actOnLeft(g *group, batch []*Step) {
	if topics := topicsOf(batch); fitsInLine(topics) {
		w.line(`if [ "$left" = "$names" ]; then`)
		w.action(g, batch[0], topics)
		if len(batch) > 1 {
			w.line(`elif [ -n "$left" ]; then`)
			w.action(g, batch[0], nil)
		}
	} else {
		w.line(`if [ -n "$left" ]; then # those of the names above that are still due`)
		w.action(g, batch[0], nil)
	}
	w.line("fi")
}

// action writes the command of a group for some of its topics. first is the step of the first of these topics.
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

// recount writes a dry run of a truncation, and a check that no topic would lose more records than the plan has
// counted.
func (w *scriptWriter) recount(g *group, batch []*Step) {
	var limits []string
	for _, s := range batch {
		limits = append(limits, strconv.FormatInt(s.Lag, 10))
	}
	w.line(`if [ -n "$left" ]; then`)
	w.request(g, nil, verbMode{dryRun: true, parsed: true})
	w.call("loses_at_most", inLines(limits))
	w.line("fi")
}

func (w *scriptWriter) topicLister(g *group) string {
	return w.lister(listerKey{g.Link, g.guard.here, g.guard.there, g.guard.both, g.at.platform && g.guard.absence == deleted})
}

// lister returns the name of a function of the script that lists links or mirror topics.
func (w *scriptWriter) lister(key listerKey) string {
	if name, defined := w.listers[key]; defined {
		return name
	}
	name := "list_" + strconv.Itoa(len(w.listers)+1)
	w.listers[key] = name

	define := func(format string, args ...any) { fmt.Fprintf(&w.definitions, format+"\n", args...) }
	define("%s() {", name)
	define("  link=%s here=%s", quote(key.link), key.here.name())
	// List the other cluster first, so that a reversal between the two lists does not look like two writable topics.
	if key.both {
		define("  there=%s", key.there.name())
		define(`  %s > "$work/there" || return`, key.there.listMirrors(key.link))
	}
	if key.deletes {
		define(`  %s > "$work/topics" || return`, key.here.listTopics())
	}
	switch {
	case key.link == "":
		define(`  %s > "$work/here"`, key.here.listLinks())
	case key.here.platform:
		w.used["add_unlisted"] = true
		define(`  %s > "$work/here" || return`, key.here.listMirrors(key.link))
		define("  add_unlisted %s --topics", key.here.describeMirrors())
	default:
		define(`  %s > "$work/here"`, key.here.listMirrors(key.link))
	}
	define("}")

	// The errors show why a mirror topic stays pending, and a failover cancels a pending restore.
	if key.link != "" && !key.here.platform {
		define("%s_errors_here() { %s; }", name, key.here.onTopic("state-transition-error list", key.link))
	}
	if key.both && !key.here.platform {
		define("%s_errors_there() { %s; }", name, key.there.onTopic("state-transition-error list", key.link))
		define("%s_withdraw() { %s; } # ends a restore that has found other records", name, key.there.onTopic("failover", key.link))
	}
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
