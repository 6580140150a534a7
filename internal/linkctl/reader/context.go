package reader

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// Context is what a file shows about where and when a request is sent. The zero value means that it shows nothing.
type Context struct {
	_ struct{}

	// Cluster stands for the cluster that gets the request, and is empty if that is unknown. It is an id, a list of
	// addresses, or a symbol, which begins with $. Equal symbols in one file mean the same cluster; different ones may, too.
	Cluster string
	// Intended is like Cluster, but also stands for a cluster that is only probable: the one that a script has just
	// selected, or that of a resource which may not exist.
	Intended string
	// Other stands for the cluster at the other end of a link, like Intended. It is empty for an operation.
	Other string
	// Name stands for the name of a link, and is empty if that is [Item.Name]. Like the next fields, it is empty for an
	// operation.
	Name string
	// Endpoint stands for the rest_endpoint or the KafkaRestClass through which a link is created, and Address for its
	// bootstrap.servers. Each is a value or a symbol, and is empty if it is unknown.
	Endpoint, Address string
	// Key and LocalKey are symbols for the API keys of the other cluster and of the link's own. They are empty unless the
	// key is an expression.
	Key, LocalKey string
	// Module is equal for the links that one root module of Terraform creates, itself or by its calls, and empty unless
	// the file was read with its folder. Their symbols can be compared.
	Module string
	// Resource is the namespace and the name of a resource of Kubernetes, with a slash between them.
	Resource string
	// Types are those that the cluster of a link can have, if the link's Terraform module creates that cluster. With
	// for_each, they are those of an instance whose cluster can't have links, if any. They must not be changed.
	Types []link.ClusterType
	// Named is the cluster as a script spells it without --cluster: the value of --bootstrap-server, or the argument
	// of the last "confluent kafka cluster use". It is empty if there is neither.
	Named string
	// Stretch numbers the parts of the file in which the commands run one after the other, and nothing else happens. A new
	// one begins at a branch, a function, a job, a command that was not understood, and a block of a guide that does
	// not continue the one before. It is 0 if nothing of that precedes the request.
	Stretch int
	// Declared is set for a resource of Terraform: its place in the file does not say when it is applied.
	Declared bool
	// Planned is set if that resource was read from a plan or a state, and not from the files of its module.
	Planned bool
	// Optional is set for a resource of Terraform that may not exist: its count, or that of its module's call, is
	// 0 or unknown, or its for_each has a condition.
	Optional bool
	// Conditional is set for a command that a script may skip: it is in a branch or a loop, after a return, or in a
	// function that is only called there. The condition may only test whether the link or the topic exists. It is also
	// set for a ClusterLink in a task of Ansible that has a condition.
	Conditional bool
	// Guide is set in a Markdown document, whose blocks may be alternatives.
	Guide bool
	// Excerpt is set if the definition or command may be only a part of the real one.
	Excerpt bool
	// FileGuessed is set if the command that creates a link may get another file than the one that was read, because the
	// script has changed its folder or moved files.
	FileGuessed bool
	// GuessedFile names the file that was read if the command may get another one: the file has only the name in common with
	// the path in the command, or the script has changed its folder, or has copied a folder over the file.
	GuessedFile string
	// ChangedBy is set if a tool may change or drop the request before it is sent, in a way that the reader does not follow.
	// It names the cause for a message: a template, a command that edits the config file, or in Terraform an override
	// file, or ignore_changes for all configs. After [Folder.MarkKustomized], it may be a
	// kustomization. It also applies to the mirror topics in a link's definition.
	ChangedBy string
	// TopicsChangedBy is like ChangedBy, but only for [Item.MirrorTopics]. [MarkOverlays] sets it.
	TopicsChangedBy string
	// NotApplied names, for a message, what arguments or other files might add to the request: the overlays of
	// Kustomize or ytt, other values for those in terraform.tfvars, or edits by an unknown command.
	NotApplied string
	// FileEditedBy is set if ChangedBy or NotApplied is about the config file. It names the command or the rule of make.
	FileEditedBy string
	// AllLinesRead is set if a config file counts as partly read only because an unknown command gets it as an
	// argument. That accounts for one finding with the code defined-elsewhere.
	AllLinesRead bool
	// IgnoredConfigs names the configs that Terraform sets only for a new link, because of ignore_changes. They must
	// not be changed.
	IgnoredConfigs []string
	// StatusIgnored is set if the same holds for the status of the mirror topic of an operation. For a link,
	// IgnoredStates has the indexes of such [Item.MirrorTopics], and must not be changed.
	StatusIgnored bool
	IgnoredStates []int
	// Links are, for a mirror topic of a Terraform module, the links in all files of the module that have the name
	// of its link. They must not be changed.
	Links []*Item
}

// Context returns what the file shows about where and when the link is created.
func (i *Item) Context() Context {
	c := i.context.or(i.LocalCluster)
	c.Planned = i.planned
	if !i.context.placed && i.Request != nil {
		c.Other = cmp.Or(c.Other, symbolOf(i.otherCluster()))
	}
	return c
}

// otherCluster returns the id of the cluster at the other end, empty if the definition does not show it.
func (i *Item) otherCluster() string {
	if i.Request.Lookup("link.mode") == nil && i.Unknown() == "*" {
		return cmp.Or(i.Request.SourceClusterID, i.Request.RemoteClusterID)
	}
	return otherID(i.Request)
}

// Context returns what the file shows about where and when the request is sent.
func (o *Operation) Context() Context { return o.context.or(o.LocalCluster) }

// context is a [Context] that is being built.
type context struct {
	Context
	// placed is set if Cluster was decided. Otherwise it follows from the id in the request.
	placed bool
	// selectedAt is the offset of the command that has selected the intended cluster, if any.
	selectedAt link.Offset
	// isNamedBySelection is set if Named is from "confluent kafka cluster use".
	isNamedBySelection bool
}

func (c *context) nameSelected(name string) {
	if c.isNamedBySelection {
		c.Named = name
	}
}

func (c *context) place(cluster string) { c.Cluster, c.placed = cluster, true }

func (c *context) or(id string) Context {
	result := c.Context
	if !c.placed && !text.Templated(id) {
		result.Cluster = id
	}
	result.Intended = cmp.Or(result.Intended, result.Cluster, symbolOf(id))
	return result
}

// symbolOf returns an id, or a symbol for an expression that a program fills in. It is empty for a placeholder that a
// person fills in, each time differently.
func symbolOf(id string) string {
	switch {
	case !text.Templated(id):
		return id
	case strings.Contains(id, "${"), strings.Contains(id, "{{"):
		return "$" + id
	}
	return ""
}

// loopback matches the host of an address that depends on where the command runs.
var loopback = regexp.MustCompile(`\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0):`)

var numberedArgument = regexp.MustCompile(`\$\{([1-9])\}`)

// symbol returns a text with the certain values of its variables. The others get the number of their assignments.
func (s *script) symbol(text string) string {
	text = text[:min(len(text), maxPath)]
	if s.shifts > 0 {
		text = numberedArgument.ReplaceAllString(text, fmt.Sprintf("$${$1#%d}", s.shifts))
	}
	return variables.ReplaceAllStringFunc(text, func(v string) string {
		v = strings.Trim(v, "${}")
		mayChange := s.cmd != nil && s.cmd.runsLater && s.assignments[v] > 1
		if s.certain[v] != "" && !mayChange {
			return s.certain[v]
		}
		return fmt.Sprintf("${%s#%d}", v, s.assigned[v])
	})
}

// cluster returns the [Context.Cluster] for the id or the addresses in the current command.
func (s *script) cluster(name string) string {
	name = s.symbol(name)
	switch {
	case strings.Contains(name, "${{"), text.Templated(name) && !strings.Contains(name, "$"):
		return "" // a person or a template may fill in each one differently
	case strings.Contains(name, "$"), loopback.MatchString(name) && s.runner != "", s.isLocalService(name):
		return "$" + name + " " + s.runner
	}
	return loopback.ReplaceAllString(name, "localhost:")
}

// otherCluster returns the [Context.Other] for an id or addresses in the current command. Unless they are an argument,
// they may have been written when their variables had other values.
func (s *script) otherCluster(name string, isArgument bool) string {
	changed := func(v string) bool { return s.assigned[strings.Trim(v, "${}")] > 1 }
	if !isArgument && slices.ContainsFunc(variables.FindAllString(name, -1), changed) {
		return ""
	}
	return cmp.Or(s.cluster(name), symbolOf(name))
}

// describeLink sets the symbols of the name and the address of the link that the current command creates.
func (s *script) describeLink(i *Item, addressIsArgument bool) {
	if strings.Contains(i.Name, "$") {
		i.context.Name = s.symbol(i.Name)
	}
	if address := exact(i.Request, "bootstrap.servers"); !changingValue.MatchString(address) {
		i.context.Address = s.otherCluster(address, addressIsArgument)
	}
}

// changingValue matches a substitution or a parameter, which may have another value at each use.
var changingValue = regexp.MustCompile("`|\\$(?:\\{?[(0-9@*!]|\\{\\w+[^\\w}])")

// keySymbol returns the [Context.Key] for the value of a flag.
func (s *script) keySymbol(key *document.Fragment) string {
	name := variableOf(key)
	if name == "" || changingValue.Match(key.Text) {
		return ""
	}
	return fmt.Sprintf("${%s#%d}", name, s.assigned[name])
}

// isLocalService reports whether an address has a host without a domain and is used in a pod, where it names a service of
// the pod's own namespace.
func (s *script) isLocalService(address string) bool {
	inPod := strings.HasPrefix(s.runner, "kubectl ") || strings.HasPrefix(s.runner, "oc ")
	return inPod && strings.Contains(address, ":") && !strings.Contains(address, ".")
}

// currentCluster begins the symbol for the cluster that the Confluent CLI uses without --cluster.
const currentCluster = "$current"

// target returns the [Context.Cluster] of a command of a tool.
func (c *cli) target() string {
	if name := c.value("--cluster", "--bootstrap-server"); name != nil {
		return c.script.cluster(name.String())
	}
	if !c.confluentCLI {
		return ""
	}
	return fmt.Sprintf("%s#%d %s %s %s %s", currentCluster, c.script.logins, c.value("--context"), c.value("--environment"), c.value("--url"), c.script.runner)
}

// intend sets the [Context.Intended] of a command that goes to the selected cluster.
func (c *cli) intend() {
	if c.confluentCLI && c.value("--cluster", "--context", "--environment", "--url") == nil && c.script.selected.runner == c.script.runner {
		c.context.Intended, c.context.selectedAt = c.script.selected.cluster, c.script.selected.at
	}
}

// selection is the last "confluent kafka cluster use" of a script.
type selection struct {
	// name is its argument, and cluster the [Context.Cluster] for that.
	name, cluster string
	runner        string
	at            link.Offset
	effect
	// in is the branch that has the command, or nil. After that branch, the cluster is unknown.
	in *branch
}

// named returns the [Context.Named] of a command of a tool.
func (c *cli) named() string {
	if c.confluentCLI {
		return c.script.selected.name
	}
	return c.value("--bootstrap-server").String()
}

// selectedCluster returns the argument of "confluent kafka cluster use", empty for any other command.
func selectedCluster(words []*document.Fragment) string {
	if len(words) < 5 || words[1].String() != "kafka" || words[2].String() != "cluster" || words[3].String() != "use" {
		return ""
	}
	for _, a := range toolFlags["confluent"].arguments(words[4:]) {
		if a.flag == "" {
			return a.value.String()
		}
	}
	return ""
}

// remoteRunners are the commands that run another one in a container or on another computer.
var remoteRunners = strings.Fields("docker podman nerdctl docker-compose kubectl oc ssh")

// runnerOf returns a name for the place where the words before a command make it run, empty if that is the script's
// own computer.
func runnerOf(words []*document.Fragment) string {
	first := slices.IndexFunc(words, func(w *document.Fragment) bool { return slices.Contains(remoteRunners, w.String()) })
	if first < 0 {
		return ""
	}

	const most, longest = 12, 128
	var names []string
	for _, w := range words[first:min(len(words), first+most)] {
		word := w.String()
		if slices.Contains(shells, word) {
			break
		}
		if strings.HasPrefix(word, "-") {
			_, word, _ = strings.Cut(word, "=")
		}
		if word != "" {
			names = append(names, text.Clip(word, longest))
		}
	}
	for _, w := range words[:first] {
		if switchesPlace.Match(w.Text) {
			names = append(names, text.Clip(w.String(), longest))
		}
	}
	return strings.Join(names, " ")
}

var (
	// bystanders are commands that change no link and no topic.
	bystanders = strings.Fields(`[ [[ : test true false set shift export local readonly declare typeset unset trap exit return cd pushd popd pwd
		echo printf log info warn die cat tee envsubst sleep wait date seq ls mkdir mktemp touch chmod cp mv rm grep sed awk cut tr head tail sort wc jq yq base64`)
	// clientTools matches the tools of Kafka that change no link and delete no topic.
	clientTools = regexp.MustCompile(`\bkafka-(?:(?:[a-z-]+-)?console-(?:producer|consumer)|(?:producer|consumer)-perf-test|consumer-groups|configs|acls|get-offsets|broker-api-versions|cluster(?:\.sh)?$)`)
	// byHandWords matches a prompt at which somebody may change links or topics by hand.
	byHandWords = regexp.MustCompile(`(?i)\b(?:promot|fail|stop|paus|delet|remov|console|ui\b)`)
	// runsScript matches a substitution that runs another script.
	runsScript = regexp.MustCompile(`\$\(\s*(?:(?:bash|sh|python3?)\s+)?(?:\./[\w./-]+|[\w./-]+\.(?:sh|py)\b)`)
	// onlyRead are the commands that add no lines to a file that they are given. Any other may.
	onlyRead = slices.Concat(remoteRunners, copiers, strings.Fields("less more diff chown stat file helm source ."))
	// selectsCluster matches the commands of the Confluent CLI after which another cluster may be the current one.
	selectsCluster = regexp.MustCompile(`\b(?:login|logout|(?:cluster|context|environment) use)\b`)
)

// skip records the effect of a command that is not about links. If the command is unknown, so is the state after it.
func (s *script) skip(cmd *shellCommand) {
	words := cmd.words
	for _, w := range words {
		if script := runsScript.Find(w.Text); script != nil && !clientTools.Match(script) {
			s.turn(w.From)
		}
	}
	words = withoutAssignments(words)
	if len(words) == 0 {
		return
	}

	if s.makefile != nil {
		s.makefile.skip(words[0])
	}
	switch name := words[0].String(); {
	case slices.Contains(printCommands, name):
		s.printed = joinWords(words)
		return
	case name == "read" && !byHandWords.MatchString(s.printed+joinWords(words)):
		s.printed = ""
		return
	case slices.Contains(bystanders, name):
		if name != "sed" && editsInPlace.MatchString(joinWords(words)) { // [script.writeFiles] follows sed
			s.passFiles(words[0], words[1:])
		}
		return
	}
	s.printed = ""

	for i, w := range words {
		switch {
		case clientTools.Match(w.Text):
			return
		case toolOf(w) == "confluent":
			if selectsCluster.MatchString(joinWords(words[i:])) {
				s.logins++
				name := selectedCluster(words[i:])
				s.selected = selection{name: name, cluster: s.cluster(name), runner: s.runner + runnerOf(words[:i]), at: w.From, effect: effect{len(s.turns), cmd.until}}
				if n := len(s.entered); n > 0 && s.entered[n-1].function == "" {
					s.selected.in = s.entered[n-1]
				}
			}
			return
		}
	}
	s.turn(words[0].From)
	if words[0].String() == "sudo" && len(words) > 1 {
		words = words[1:]
	}
	if !onlyReads(words[0].String()) && !isInspector(toolOf(words[0]), words[1:]) {
		s.passFiles(words[0], words[1:])
		s.mayAddTo(words[1:])
	}
}

// onlyReads reports whether a program changes no file that it is given, except as [script.writeFiles] records.
func onlyReads(program string) bool {
	return slices.Contains(onlyRead, program) || slices.Contains(bystanders, program)
}

var assignment = regexp.MustCompile(`^\w+\+?=`)

func joinWords(words []*document.Fragment) string {
	var b strings.Builder
	for _, w := range words {
		b.Write(w.Text)
		b.WriteByte(' ')
	}
	return b.String()
}

// markChangedBy sets [Context.ChangedBy] for the items and operations from these indexes on, unless it is set.
func (f *found) markChangedBy(cause string, firstItem, firstOperation int) {
	for i := firstItem; i < len(f.items); i++ {
		f.items[i].context.ChangedBy = cmp.Or(f.items[i].context.ChangedBy, cause)
	}
	for i := firstOperation; i < len(f.operations); i++ {
		f.operations[i].context.ChangedBy = cmp.Or(f.operations[i].context.ChangedBy, cause)
	}
}

// markNotApplied is like [found.markChangedBy] for [Context.NotApplied].
func (f *found) markNotApplied(what string, firstItem, firstOperation int) {
	for i := firstItem; i < len(f.items); i++ {
		f.items[i].context.NotApplied = cmp.Or(f.items[i].context.NotApplied, what)
	}
	for i := firstOperation; i < len(f.operations); i++ {
		f.operations[i].context.NotApplied = cmp.Or(f.operations[i].context.NotApplied, what)
	}
}

// turn records offsets at which another [Context.Stretch] begins.
func (f *found) turn(at ...link.Offset) { f.turns = append(f.turns, at...) }

// numberStretches sets the [Context.Stretch] of all requests. Turns are those that reading has found.
func (f *File) numberStretches(turns []link.Offset) {
	if len(f.Items) < 2 && len(f.Operations)+len(f.Mirrors) == 0 && !slices.ContainsFunc(f.Items, func(i Item) bool { return i.context.selectedAt.IsValid() }) {
		return
	}

	all := sync.OnceValue(func() []link.Offset { return slices.Sorted(slices.Values(append(f.Turns(), turns...))) })
	stretchAt := func(at link.Offset) int {
		n, _ := slices.BinarySearch(all(), at+1)
		return n
	}
	number := func(c *context, start link.Offset) {
		if !c.Declared || c.Guide {
			c.Stretch = stretchAt(start)
		}
		if c.selectedAt.IsValid() && stretchAt(c.selectedAt) != c.Stretch { // another cluster may be selected by now
			c.Intended = ""
		}
	}
	for i := range f.Items {
		number(&f.Items[i].context, f.Items[i].Start)
	}
	for i := range f.Operations {
		number(&f.Operations[i].context, f.Operations[i].Start)
	}
	for i := range f.Mirrors {
		number(&f.Mirrors[i].context, f.Mirrors[i].Start)
	}
}
