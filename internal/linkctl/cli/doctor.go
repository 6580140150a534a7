package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const doctorHelp = `FILE holds answers of the REST API or output of tools about one cluster: lists and descriptions of
links, mirror topics, configs and tasks, in JSON from the API, as table, json or yaml from the
confluent command, or from kafka-cluster-links, kafka-mirrors, kafka-configs and
kafka-replica-status. It can be copied from a terminal, a ticket or a log. doctor also reads
kafka-cluster-mirrors.sh --list and --describe, with --failed or --json, for the cluster mirrors
planned for Apache Kafka 4.5 (early access). All files together describe the cluster.

  confluent kafka link list -o json | linkctl doctor -

It prints problems and unusual states, with hints and with codes that linkctl explain knows.
--wanted adds the differences from link definitions; linkctl plan --to turns those into steps.

A list of mirror topics lacks their reasons, such as lost records. To see those of one topic:

  confluent kafka mirror state-transition-error list orders --link dr --cluster lkc-west -o json |
    linkctl doctor -

The exit code is 1 if something is in error or differs, 2 for a usage error or a file that
can't be read. A listing can have at most 64 MiB, or 4 MiB in YAML.
` + comparisonReference

func runDoctor(e *env, fs *flag.FlagSet) action {
	format := oneOf(fs, "format", "print as", formatText, formatJSON)
	wanted := wantedFlag(fs, "wanted")
	goal := goalFlag(fs)
	cluster := fs.String("cluster", "", "`ID` of the cluster in the listings, which decides which definitions are compared")
	ids := resolveFlag(fs)
	return func(files []string) int {
		if len(files) == 0 {
			return e.misuse("name a file with a listing, or - for standard input")
		}
		w, err := e.way(files, *wanted, *goal, *cluster, &doctor.Options{ClusterIDs: ids, OnlyCompare: true})
		if err != nil {
			return e.fail(err)
		}
		w.findings = append(doctor.Examine(w.from), w.findings...)
		for i := range w.findings {
			w.findings[i].ReferToPlan()
			if !slices.Contains(files, lint.StdinName) {
				w.findings[i].NameListings(shellWords(files))
			}
		}
		if *format == formatJSON {
			e.printWay(w)
			if text := w.nothingRead(); text != "" {
				e.tell("%s", text)
			}
		} else {
			e.print(w.text())
		}
		return max(w.exitCode(), invalidIf(len(w.steps) > 0))
	}
}

func (w *way) text() string {
	var b strings.Builder
	// A line break in a listing must not begin a line of the output, which a CI system may read as a command.
	line := func(format string, args ...any) { b.WriteString(clean(fmt.Sprintf(format, args...)) + "\n") }
	for _, m := range w.from.ClusterMirrors.Mirrors {
		line("mirror %s: %s", m.Name, plural(m.Topics, "topic"))
	}
	states := doctor.States(w.from)
	for _, s := range states {
		if len(s.Mirrors) == 0 && w.from.ClusterMirrors.Has(s.Link) {
			continue // already printed above
		}
		line("%s", stateText(&s, w.from.ClusterMirrors.Has(s.Link)))
	}
	findings := combine(w.findings)
	for _, f := range findings {
		of := about(f.Link, f.Topic)
		if w.from.ClusterMirrors.Has(f.Link) {
			of = "mirror " + strings.TrimPrefix(of, "link ")
		}
		line("%s: %s%s [%s]", f.Severity, of, f.Text, f.Code)
		if f.Cure != "" {
			line("  hint: %s", f.Cure)
		}
	}
	steps := 0
	for step := range strings.Lines(doctor.Outline(w.steps)) {
		line("to do: %s", strings.TrimSuffix(step, "\n"))
		steps++
	}
	for _, s := range w.from.Skipped {
		line("not read: %s", s)
	}
	counts := plural(len(w.from.Links), "link") + ", " + plural(w.countMirrors(states), "mirror topic")
	if n := len(w.from.Configs); n > 0 {
		counts += ", " + plural(n, "config")
	}
	counts += ": " + plural(len(findings), "finding")
	if steps > 0 {
		counts += ", " + plural(steps, "step") + " to do"
	}
	if len(findings) == 0 && steps == 0 && w.countMirrors(states) > 0 {
		counts += "; an outage of the other cluster shows only after 5 minutes"
	}
	if text := w.nothingRead(); text != "" {
		counts += "; " + text
	}
	line("%s", counts)
	return b.String()
}

// nothingRead returns a remark for listings that show nothing, because "0 findings" sounds like a healthy cluster.
func (w *way) nothingRead() string {
	l := w.from
	items := len(l.Links) + len(l.Mirrors) + len(l.Configs) + len(l.Tasks) + len(l.TransitionErrors) + len(l.Altered) + len(l.Errors) +
		len(l.ClusterMirrors.Mirrors) + len(l.ClusterMirrors.Partitions)
	if items > 0 {
		return ""
	}
	return "nothing was read: the input has no link and no mirror topic. " +
		"The confluent command describes nothing for a topic without known lags, so list the mirror topics too"
}

// countMirrors returns the number of mirror topics; several listings may have the same one.
func (w *way) countMirrors(states []doctor.State) (n int) {
	for _, s := range states {
		if !w.from.ClusterMirrors.Has(s.Link) {
			for _, of := range s.Mirrors {
				n += of
			}
		}
	}
	return n
}

func stateText(s *doctor.State, ofKafka bool) string {
	text := "link " + cmp.Or(s.Link, "without a name") + ": " + cmp.Or(string(s.LinkState), "state not listed")
	sign := "; mirror topics: "
	if ofKafka {
		text, sign = "mirror "+s.Link+": ", "partitions: "
	}
	for _, status := range slices.Sorted(maps.Keys(s.Mirrors)) {
		text += fmt.Sprintf("%s%d %s", sign, s.Mirrors[status], cmp.Or(status, "of unknown status"))
		sign = ", "
	}
	return text
}

// exitCode returns the exit code for a list of findings.
func (w *way) exitCode() int {
	return invalidIf(slices.ContainsFunc(w.findings, func(f doctor.Finding) bool { return f.Severity == validate.SeverityError }))
}

func about(linkName, topic string) string {
	ofTopic := "topic " + topic
	if strings.Contains(topic, ", ") {
		ofTopic = "topics " + topic
	}
	switch {
	case topic != "" && linkName != "":
		return "link " + linkName + ", " + ofTopic + ": "
	case topic != "":
		return ofTopic + ": "
	case linkName != "":
		return "link " + linkName + ": "
	}
	return ""
}

func wantedFlag(fs *flag.FlagSet, name string) *[]string {
	files := &[]string{}
	fs.Func(name, "compare with the link definitions in `FILE`, in a format that check reads; may be repeated", appendTo(files))
	return files
}

// resolveFlag declares the flag for the ids of clusters. The result has them after the flags were parsed.
func resolveFlag(fs *flag.FlagSet) map[string]string {
	ids := map[string]string{}
	fs.Func("resolve", "`EXPRESSION=ID` of a cluster that the definitions name by an expression or an address; may be repeated", func(s string) error {
		at := strings.LastIndexByte(s, '=')
		if at <= 0 || !clusterID.MatchString(s[at+1:]) {
			return errors.New("want an expression or an address, = and the id of its cluster, such as var.dr_cluster=lkc-abc123")
		}
		spelled, id := s[:at], s[at+1:]
		if before, given := ids[spelled]; given && before != id {
			return fmt.Errorf("%s already has the id %s", spelled, before)
		}
		ids[spelled] = id
		return nil
	})
	return ids
}

var clusterID = regexp.MustCompile(`^[\w.-]+$`)

func goalFlag(fs *flag.FlagSet) *fsm.Goal {
	goal := new(fsm.Goal)
	choice(fs, goal, "goal", "print the steps that lead every listed mirror topic to `GOAL`, one of the goals of plan", fsm.Goals())
	return goal
}

// way is the state in listings, and the steps that lead from there to the wanted
// definitions.
type way struct {
	from     *listing.Listing
	wanted   []*reader.File
	steps    []doctor.Step
	findings []doctor.Finding
}

// way reads listings and finds the steps to the wanted definitions and to a goal. It returns
// an error if the listings name another cluster than the argument, which may be empty.
func (e *env) way(listings, wanted []string, goal fsm.Goal, cluster string, o *doctor.Options) (*way, error) {
	from, err := e.listings(listings)
	if err != nil {
		return nil, err
	}
	if cluster != "" && from.LocalCluster != "" && from.LocalCluster != cluster {
		return nil, fmt.Errorf("the listing is of cluster %s, not of %s", from.LocalCluster, cluster)
	}
	from.LocalCluster = cmp.Or(from.LocalCluster, cluster)
	definitions, err := e.wanted(wanted)
	if err != nil {
		return nil, err
	}
	w := &way{from: from, wanted: definitions}
	w.steps, w.findings = doctor.Plan(from, definitions, goal, o)
	w.noteConditions()

	secrets := lint.SecretsOf(definitions)
	for i := range w.findings {
		if f := &w.findings[i]; strings.HasPrefix(string(f.Code), "wanted-") { // it quotes a definition
			f.Link, f.Topic = secrets.HideName(f.Link), secrets.HideName(f.Topic)
			f.Text, f.Cure = secrets.Hide(f.Text), secrets.Hide(f.Cure)
		}
	}
	return w, nil
}

// noteConditions adds a warning for each link and mirror topic that gets a step, although its script may skip it.
func (w *way) noteConditions() {
	type name struct{ link, topic string }
	isConditional := map[name]bool{}
	prefixes := w.prefixes()
	for _, f := range w.wanted {
		for i := range f.Items {
			if item := &f.Items[i]; !item.ValidateOnly {
				isConditional[name{item.Name, ""}] = isConditional[name{item.Name, ""}] || item.Context().Conditional
			}
		}
		for i := range f.Operations {
			if o := &f.Operations[i]; o.CreateMirror != nil && !o.ValidateOnly {
				topic := name{o.Link, cmp.Or(o.CreateMirror.MirrorTopicName, o.CreateMirror.SourceTopicName)}
				isConditional[topic] = isConditional[topic] || o.Context().Conditional
			}
		}
	}

	for i := range w.steps {
		step := &w.steps[i]
		defined := name{step.Link, ""} // the link may define the topic itself
		for _, prefix := range slices.Concat(prefixes[step.Link], prefixes[""], []string{""}) {
			source, hasPrefix := strings.CutPrefix(step.Topic, prefix)
			if _, found := isConditional[name{step.Link, source}]; found && hasPrefix {
				defined.topic = source
				break
			}
		}
		if isConditional[defined] {
			isConditional[defined] = false
			w.findings = append(w.findings, doctor.Finding{
				Severity: validate.SeverityWarning, Code: "wanted-unresolved", Link: step.Link, Topic: step.Topic,
				Text: "the script creates it only under a condition, and the steps assume that the condition holds",
				Cure: "Check the condition before you run the steps, unless it only tests whether the link or the topic exists.",
			})
		}
	}
}

// prefixes returns the prefixes that listings and definitions show, by the name of the link. Each half may have its
// own, and a definition without a name may be of any link.
func (w *way) prefixes() map[string][]string {
	all := map[string][]string{}
	add := func(linkName, prefix string) {
		if prefix != "" && !slices.Contains(all[linkName], prefix) {
			all[linkName] = append(all[linkName], prefix)
		}
	}

	for i := range w.from.Mirrors {
		d := &w.from.Mirrors[i]
		if prefix, found := strings.CutSuffix(d.MirrorTopicName, d.SourceTopicName); found && d.SourceTopicName != "" {
			add(d.LinkName, prefix)
		}
	}
	for _, f := range w.wanted {
		for i := range f.Items {
			prefix, _ := f.Items[i].Request.Value("cluster.link.prefix")
			add(f.Items[i].Name, prefix)
		}
	}
	return all
}

// definesLink reports whether a file has a link definition that can be read.
func definesLink(file string, data []byte) bool {
	f := reader.FormatOf(file, data)
	return f != "" && reader.AboutLinks(file, data, f) && slices.ContainsFunc(reader.ReadFile(file, data, f).Links(), func(i reader.Item) bool {
		return !slices.ContainsFunc(i.Findings, func(f link.Finding) bool { return f.Code.Malformed() })
	})
}

// wanted reads the files with the wanted definitions. It returns an error if a file can't be
// read completely.
func (e *env) wanted(names []string) (files []*reader.File, err error) {
	linter := e.linter()
	linter.Overlays = true
	list, _ := linter.Read(names)
	for _, d := range list {
		switch {
		case errors.Is(d.Err, lint.ErrNoFormat):
			return nil, fmt.Errorf("%s: unknown file format. %s", d.Name, cureFormat)
		case d.Err != nil:
			return nil, fmt.Errorf("%s: %w", d.Name, d.Err)
		case d.Defines() && !d.Legible():
			for i := range d.Item.Findings {
				if f := &d.Item.Findings[i]; f.Code == codes.MalformedNoLink {
					f.Cure = cmp.Or(f.Cure, cureFormat)
				}
			}
			e.dropped(d)
			return nil, fmt.Errorf("%s: can't be read completely; see the messages above", d.Name)
		case slices.Contains(files, d.Read):
		case d.Read.HasLostBytes():
			return nil, fmt.Errorf("%s: a value has bytes that are not UTF-8. %s", d.Name, d.Read.CureLostBytes())
		default:
			files = append(files, d.Read)
		}
	}
	return files, nil
}

// cureFormat replaces the hints about --input, which plan and doctor lack.
const cureFormat = "Pass a file that defines a link, with the extension of its format: " +
	".json, .properties, .yaml, .tf, .sh or .md."

// combine joins the findings that differ only in their topic, so that the text of an outage is as long
// for a thousand topics as for one. A command in the hint names the first.
func combine(findings []doctor.Finding) []doctor.Finding {
	const most = 3
	var list []doctor.Finding
	topics, places := [][]string{}, map[doctor.Finding]int{}
	for _, f := range findings {
		key := f
		if f.Topic != "" {
			key.Topic = "TOPIC"
			key.Text, key.Cure = strings.ReplaceAll(f.Text, f.Topic, "TOPIC"), strings.ReplaceAll(f.Cure, f.Topic, "TOPIC")
		}
		at, known := places[key]
		if !known {
			at, places[key] = len(list), len(list)
			list, topics = append(list, f), append(topics, nil)
		}
		topics[at] = append(topics[at], f.Topic)
	}
	for i, names := range topics {
		if len(names) > most {
			names = append(names[:most:most], fmt.Sprintf("and %d more", len(names)-most))
		}
		list[i].Topic = strings.Replace(strings.Join(names, ", "), ", and ", " and ", 1)
	}
	return list
}

// shellWords returns the names of files for a command.
func shellWords(names []string) string {
	words := make([]string, len(names))
	for i, name := range names {
		words[i] = quote.Literal(name)
	}
	return strings.Join(words, " ")
}

// jsonDoctor is the JSON output of doctor and of plan --to: a contract.
type jsonDoctor struct {
	Cluster  string           `json:"cluster,omitempty"`
	Links    int              `json:"links"`
	Mirrors  int              `json:"mirrors"`
	Configs  int              `json:"configs"`
	State    []doctor.State   `json:"state"`
	Findings []doctor.Finding `json:"findings"`
	Steps    []doctor.Step    `json:"steps"`
	NotRead  []string         `json:"not_read,omitempty"`
}

// printWay prints a [jsonDoctor].
func (e *env) printWay(w *way) {
	l, states := w.from, doctor.States(w.from)
	e.printJSON(jsonDoctor{
		l.LocalCluster, len(l.Links), w.countMirrors(states), len(l.Configs),
		append([]doctor.State{}, states...), append([]doctor.Finding{}, w.findings...),
		append([]doctor.Step{}, w.steps...),
		l.Skipped,
	})
}
