package doctor

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	shell "github.com/clusterlink-go/clusterlink/internal/lib/quote"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor/internal/shellparts"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file turns steps into commands, and script.go commands into a script.

// quote returns a word quoted for a shell, in one line; an empty one stays empty.
func quote(word string) string {
	if word == "" {
		return ""
	}
	return shell.Literal(text.Printable(word))
}

// sentence returns a text quoted for a shell. It uses double quotes if that is safe, because an apostrophe is hard to
// read within single quotes.
func sentence(s string) string {
	if strings.ContainsAny(s, "\"$`\\!") {
		return quote(s)
	}
	return `"` + text.Printable(s) + `"`
}

// required returns the shell expansion of a variable that must be set: otherwise the shell stops before the command.
func required(name string) string { return `"${` + name + `:?}"` }

// flag returns a flag with a value that no tool mistakes for another flag.
func flag(name, value string) string {
	if strings.HasPrefix(value, "-") {
		return " " + name + "=" + quote(value)
	}
	return " " + name + " " + cmp.Or(quote(value), "''")
}

// variableName returns the name of a script's variable for this cluster, such as CLUSTER. For the other cluster of a
// link, the name has a prefix and a suffix.
func (s site) variableName(name string) string {
	if s.otherOf == "" {
		return name
	}
	return "OTHER_" + name + "_" + s.otherOf
}

// flags returns the flags that direct a command to this cluster.
func (s site) flags() string {
	optional := func(flag, name string) string { return ` ${` + name + `:+` + flag + ` "$` + name + `"}` }
	if s.platform {
		return " --bootstrap-server " + required(s.variableName("BOOTSTRAP_SERVER")) + optional("--command-config", s.variableName("COMMAND_CONFIG"))
	}

	flags := " --cluster " + required(s.variableName("CLUSTER"))
	if s.cluster != "" {
		flags = flag("--cluster", s.cluster)
	}
	switch environment := s.variableName("ENVIRONMENT"); {
	case s.otherOf != "" && s.environment != "":
		flags += ` --environment "${` + environment + `:-` + notName.ReplaceAllString(s.environment, "_") + `}"`
	case s.otherOf != "":
		flags += optional("--environment", environment)
	case s.environment != "":
		flags += flag("--environment", s.environment)
	}
	return flags
}

var notName = regexp.MustCompile(`[^\w.-]`)

// variables returns the shell variables that the flags of this cluster use: the required ones, and the optional ones.
func (s site) variables(linkName string) (needed, optional []*variable) {
	cluster := "the cluster"
	if s.otherOf != "" {
		cluster = "the other cluster of link " + linkName
	}
	named := func(name, meaning string) []*variable {
		return []*variable{{name: s.variableName(name), meaning: meaning}}
	}
	if s.platform {
		return named("BOOTSTRAP_SERVER", "an address of "+cluster+", such as broker:9092"),
			named("COMMAND_CONFIG", "a file with the credentials for "+cluster+", if it needs any")
	}

	if s.cluster == "" {
		needed = named("CLUSTER", "the id of "+cluster+", such as lkc-abc123, which no listing has")
	}
	if s.otherOf != "" {
		optional = named("ENVIRONMENT", "the environment of "+cluster+", unless that is "+cmp.Or(s.environment, "the active one"))
	}
	return needed, optional
}

// names are the topics or the link that a command is about. Nil stands for the topics that still need the command when
// the script runs, which it keeps in $left.
type names []string

// confluent returns a command line of the confluent tool. If a name may begin with a dash, the names come last, after
// "--".
func confluent(words string, about names, flags string) string {
	if about == nil {
		return "confluent kafka " + words + flags + " -- $left"
	}
	list := ""
	for _, name := range about {
		list += " " + quote(name)
	}
	if slices.ContainsFunc(about, func(name string) bool { return strings.HasPrefix(name, "-") }) {
		return "confluent kafka " + words + flags + " --" + list
	}
	return "confluent kafka " + words + list + flags
}

// verbMode says how a verb is requested.
type verbMode struct {
	dryRun bool
	// parsed is set if a program reads the answer.
	parsed bool
}

// verb returns the command that requests a verb for topics.
func (s site) verb(verb link.Verb, topics names, linkName string, mode verbMode) string {
	// The tools omit "-mirror" from the names of the two reversals.
	word := strings.TrimSuffix(string(verb), "-mirror")
	if !s.platform {
		flags := flag("--link", linkName) + s.flags()
		if mode.dryRun {
			flags += " --dry-run" // with --include-partitions, a topic without listed lags would have no row
		}
		if mode.parsed {
			flags += " -o json"
		}
		return confluent("mirror "+word, topics, flags)
	}

	if verb == link.Resume {
		word = "unpause"
	}
	list := flag("--topics", strings.Join(topics, ","))
	if topics == nil {
		list = ` --topics="$(printf %s "$left" | tr ' ' ,)"`
	}
	command := "kafka-mirrors" + s.flags() + " --" + word + list
	if verb == link.TruncateAndRestore {
		command += flag("--link", linkName)
	}
	if mode.dryRun {
		command += " --validate-only"
	}
	return command
}

// deleteTopics returns the command that deletes topics. For Kafka's tools it must be one topic.
func (s site) deleteTopics(topics names) string {
	if s.platform {
		// The tool reads the name as a regular expression.
		return "kafka-topics" + s.flags() + " --delete" + flag("--topic", regexp.QuoteMeta(topics[0]))
	}
	return confluent("topic delete", topics, s.flags())
}

// listMirrors returns the command that lists the mirror topics of a link.
func (s site) listMirrors(linkName string) string {
	if s.platform {
		return s.describeMirrors() + flag("--links", linkName)
	}
	return "confluent kafka mirror list" + flag("--link", linkName) + s.flags() + " -o json"
}

// listAllMirrors returns, as text for a hint, the commands that list all mirror topics of a link. Kafka's tool probably
// shows a STOPPED topic only if the command names it.
func (s site) listAllMirrors(linkName string) string {
	if s.platform {
		return s.listMirrors(linkName) + "; for STOPPED ones: " + s.describeMirrors() + " --topics TOPIC,TOPIC"
	}
	return s.listMirrors(linkName)
}

// describeMirrors returns the command of Kafka's tool that describes mirror topics, without the flag that selects them.
func (s site) describeMirrors() string { return "kafka-mirrors" + s.flags() + " --describe" }

// listTopics returns the command of Kafka's tool that prints the names of all topics.
func (s site) listTopics() string { return "kafka-topics" + s.flags() + " --list" }

// onTopic returns a command of confluent kafka mirror for the topic $1, the first argument of a shell function.
func (s site) onTopic(words, linkName string) string {
	return "confluent kafka mirror " + words + flag("--link", linkName) + s.flags() + ` -o json -- "$1"`
}

// name returns a quoted shell word that names this cluster in the script's messages.
func (s site) name() string {
	switch {
	case s.platform:
		return `"the cluster at $` + s.variableName("BOOTSTRAP_SERVER") + `"`
	case s.cluster == "":
		return `"cluster $` + s.variableName("CLUSTER") + `"`
	}
	return quote("cluster " + s.cluster)
}

// listLinks returns the command that lists links.
func (s site) listLinks() string {
	if s.platform {
		return "kafka-cluster-links" + s.flags() + " --list"
	}
	return "confluent kafka link list" + s.flags() + " -o json"
}

// describeLink returns the command that describes a link.
func (s site) describeLink(linkName string) string {
	if s.platform {
		return "kafka-cluster-links" + s.flags() + " --list" + flag("--link", linkName)
	}
	return confluent("link describe", names{linkName}, s.flags())
}

// linkExists returns a command that succeeds if a link exists.
func (s site) linkExists(linkName string) string {
	if s.platform {
		return s.describeLink(linkName) + " 2> /dev/null | grep -q '^Link name: '"
	}
	return s.describeLink(linkName) + " > /dev/null 2>&1"
}

// listConfigs returns the command that lists the configs of a link.
func (s site) listConfigs(linkName string) string {
	if s.platform {
		return "kafka-configs" + s.flags() + " --describe" + flag("--cluster-link", linkName)
	}
	return confluent("link configuration list", names{linkName}, s.flags()+" -o json")
}

// setConfigs returns the command that changes a link. configs is the flag that has the configs or their file.
func (s site) setConfigs(linkName, configs string) string {
	if s.platform {
		return "kafka-configs" + s.flags() + " --alter" + flag("--cluster-link", linkName) + configs
	}
	return confluent("link configuration update", names{linkName}, configs+s.flags())
}

// configFileFlag returns the flag of [site.setConfigs] for a file.
func (s site) configFileFlag() string {
	if s.platform {
		return "--add-config-file"
	}
	return "--config"
}

// listTransitionErrors returns the command that shows why a mirror topic stays pending.
func listTransitionErrors(topic, linkName, cluster string) string {
	flags := flag("--link", linkName)
	if cluster != "" {
		flags += flag("--cluster", cluster)
	}
	return confluent("mirror state-transition-error list", names{topic}, flags)
}

// command returns a step as one command, empty if it has none.
func (s *Step) command() string {
	switch s.kind {
	case requestVerb, countLoss:
		return s.at.verb(link.Verb(s.Event), names{s.Topic}, s.Link, verbMode{dryRun: s.kind == countLoss})
	case deleteTopic:
		return s.at.deleteTopics(names{s.Topic})
	case createLink, setConfigs, createMirror:
		writes, command := s.configCommands()
		if writes == nil {
			return command
		}
		return `(configs=$(mktemp) && trap 'rm -f "$configs"' EXIT && trap 'exit 1' HUP INT TERM && ` + strings.Join(writes, " && ") + " && " + command + ")"
	}
	return ""
}

// plainValue matches the values that all tools read unchanged from an argument, which they split at commas.
var plainValue = regexp.MustCompile(`^[^",\\\[\]\x00-\x1f]+$`)

// configCommands returns the command of a step that sends configs. writes has the commands that must first write the
// configs to the file $configs; it is nil if the configs can be passed as an argument.
func (s *Step) configCommands() (writes []string, command string) {
	at := s.at
	inFile := at.platform && s.kind != setConfigs || slices.ContainsFunc(s.configs, func(c config) bool {
		return c.variable != nil || !plainValue.MatchString(c.value) || c.value != text.Printable(c.value) || at.platform && strings.Contains(c.value, "=")
	})
	configs := func(argumentFlag, fileFlag string) string {
		if len(s.configs) == 0 {
			return ""
		}
		if inFile {
			writes = at.writeConfigs(s.configs)
			return " " + fileFlag + ` "$configs"`
		}
		var pairs []string
		for _, c := range s.configs {
			pairs = append(pairs, c.name+"="+c.value)
		}
		return flag(argumentFlag, strings.Join(pairs, ","))
	}

	switch {
	case s.kind == createLink && at.platform:
		command = "kafka-cluster-links" + at.flags() + " --create" + flag("--link", s.Link) + s.remote.flag(at) + configs("", "--config-file")
	case s.kind == createLink:
		command = confluent("link create", names{s.Link}, s.remote.flag(at)+configs("--config", "--config")+at.flags())
	case s.kind == setConfigs && at.platform:
		command = at.setConfigs(s.Link, configs("--add-config", at.configFileFlag()))
	case s.kind == setConfigs:
		command = at.setConfigs(s.Link, configs("--config", at.configFileFlag()))
	case at.platform:
		command = "kafka-mirrors" + at.flags() + " --create" + flag("--mirror-topic", s.Topic) + s.mirrorFlags() + configs("", "--config-file")
	default:
		command = confluent("mirror create", names{s.Topic}, s.mirrorFlags()+configs("--config", "--config")+at.flags())
	}
	return writes, command
}

// mirrorFlags returns the flags that both tools have for a new mirror topic.
func (s *Step) mirrorFlags() (flags string) {
	if s.source != "" && s.source != s.Topic {
		flags = flag("--source-topic", s.source)
	}
	flags += flag("--link", s.Link)
	if s.replicationFactor > 0 {
		flags += flag("--replication-factor", strconv.Itoa(s.replicationFactor))
	}
	return flags
}

// flag returns the flag with the id of a new link's other cluster. The confluent command silently ignores the flags
// for other modes.
func (r remote) flag(at site) string {
	name := "--source-cluster"
	switch {
	case at.platform:
		name = "--cluster-id"
	case r.mode == link.ModeSource:
		name = "--destination-cluster"
	case r.mode == link.ModeBidirectional:
		name = "--remote-cluster"
	}

	switch {
	case r.variable != nil:
		return " " + name + "=" + required(r.variable.name)
	case r.id != "":
		return flag(name, r.id)
	}
	return ""
}

// writeConfigs returns the commands that write configs to the file $configs. The value of a variable is never the
// argument of a program, where other users could see it.
func (s site) writeConfigs(configs []config) []string {
	var lines string
	var appends []string
	for _, c := range configs {
		if c.variable == nil {
			line, _ := s.configLine(c) // the planner has checked it
			lines += " " + shell.Literal(line)
			continue
		}
		escape := shellparts.Text("config_line.sh", s.platform)
		appends = append(appends, `printf '%s\n' "`+c.name+"=${"+c.variable.name+`:?}" | `+escape+` >> "$configs"`)
	}
	return append([]string{`printf '%s\n'` + lines + ` > "$configs"`}, appends...)
}

var (
	// replacedPair matches the escape sequences that the confluent tool replaces in a value.
	replacedPair = regexp.MustCompile(`\\[nrt]`)
	// jsonEscapes rewrites those sequences in a JSON value as \u escapes, which the tool leaves alone. It does the same
	// for escaped backslashes, which could look like the start of such a sequence.
	jsonEscapes = strings.NewReplacer(`\\`, `\u005c`, `\n`, `\u000a`, `\r`, `\u000d`, `\t`, `\u0009`)
	lineEscapes = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)
)

// configLine returns a config as a line of the tool's file. Ok is false if the tool would change the value, or if a
// script can't show it.
func (s site) configLine(c config) (line string, ok bool) {
	if s.platform {
		var b bytes.Buffer
		shell.Property(&b, c.value, false)
		line = c.name + "=" + b.String()
		return line, line == text.Printable(line)
	}

	value := c.value
	if replacedPair.MatchString(value) && strings.HasPrefix(value, "{") && json.Valid([]byte(value)) {
		value = jsonEscapes.Replace(value)
	}
	line = c.name + "=" + lineEscapes.Replace(value)
	if strings.HasSuffix(line, `\`) {
		line += " "
	}
	return line, !replacedPair.MatchString(value) && line == text.Printable(line)
}
