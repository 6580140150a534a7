package contract

import (
	"slices"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/link"
)

// Flag is a flag of a command. The zero value is no flag.
type Flag struct {
	// Name begins with its dashes. Short is a flag of one letter with the same meaning.
	Name, Short string
	// Value is set if the flag has a value.
	Value bool
	// Versions are the versions of the tool with the flag, if they differ from those of the command.
	Versions
	// Instead is the flag that replaced this one.
	Instead string
}

// Command is a command of a tool for cluster links and mirror topics. The zero value is no command.
type Command struct {
	// Words follow the name of the tool: "kafka mirror promote" of confluent, or the flag that
	// chooses the action, such as "--promote" of kafka-mirrors.
	Words string
	// Operation is the operation of the API that the command calls, or one with the same effect.
	Operation link.Operation
	// Versions are the versions of the tool with the command. For the tools of Kafka, these are
	// versions of Confluent Platform.
	Versions
	// CloudOnly is set if the command needs a login at Confluent Cloud.
	CloudOnly bool
	// Several is set if the command accepts several links or topics.
	Several bool
	// Either are flags that exclude each other.
	Either []string
	// Instead is the command that replaced this one.
	Instead string
	Flags   []Flag
}

// Flag returns the flag of that name, long or short.
func (c *Command) Flag(name string) (Flag, bool) {
	i := slices.IndexFunc(c.Flags, func(f Flag) bool { return f.Name == name || f.Short == name && name != "" })
	if i < 0 {
		return Flag{}, false
	}
	return c.Flags[i], true
}

// DeleteTopic is the operation of Kafka's REST API that deletes a topic, which can be a mirror topic.
const DeleteTopic link.Operation = "deleteKafkaTopic"

// Commands lists the commands of a tool: confluent, kafka-cluster-links, kafka-mirrors,
// kafka-configs, kafka-topics or kafka-cluster-mirrors. For curl, it returns a single command without words,
// with the flags that matter here. The result must not be changed.
func Commands(tool string) []Command { return commands[tool] }

// Find returns the newest command of a tool for an operation, or false.
func Find(tool string, op link.Operation) (Command, bool) {
	for _, c := range commands[tool] {
		if c.Operation == op && c.Last == "" {
			return c, true
		}
	}
	return Command{}, false
}

// Mistaken are flags that don't exist, but that people often use, with the right ones.
var Mistaken = map[string]string{
	"--link-mode": "--config link.mode=MODE", "--connection-mode": "--config connection.mode=MODE",
	"--resume": "--unpause", "--stop": "--promote",
}

// flags parses lists of flags. A flag is its NAME, with = if it has a value; ,SHORT, @VERSIONS and
// >INSTEAD may follow.
func flags(lists ...string) (all []Flag) {
	for _, word := range strings.Fields(strings.Join(lists, " ")) {
		var f Flag
		word, f.Instead, _ = strings.Cut(word, ">")
		word, versions, _ := strings.Cut(word, "@")
		f.Versions = parseVersions(versions)
		word, f.Short, _ = strings.Cut(word, ",")
		f.Name, f.Value = strings.CutSuffix(word, "=")
		all = append(all, f)
	}
	return all
}

// Flags of the Confluent CLI that many commands have (CLI).
const (
	rootFlags = "--help,-h --verbose,-v --unsafe-trace --version "
	// cloudFlags and platformFlags are for commands after a login at Confluent Cloud, or at a
	// Confluent Platform.
	cloudFlags    = rootFlags + "--cluster= --context= --environment= --kafka-endpoint=@4.33 "
	platformFlags = `--url= --prompt --no-authentication@2.38 --no-auth@..2.37>--no-authentication --client-cert-path= --client-key-path=
		--certificate-authority-path=@4.0 --ca-cert-path=@..3.65>--certificate-authority-path `
	bothFlags   = cloudFlags + platformFlags
	outputFlag  = "--output=,-o "
	configFlags = "--config= --config-file= "
	mirrorFlags = cloudFlags + "--link= --link-name=@..1.34>--link "
)

// configEither are flags that the CLI does not accept together.
var configEither = []string{"--config", "--config-file"}

var commands = map[string][]Command{
	// The Confluent CLI, versions 1.17 to 4.73 (CLI). If a flag's first version depends on the
	// login, it is the one for Confluent Cloud.
	"confluent": {
		{Words: "kafka link create", Operation: link.OpCreateLink, Versions: Versions{"1.17", ""}, Either: configEither, Flags: flags(bothFlags, configFlags, `--dry-run --no-validate@1.19 --validate@..1.18
			--source-cluster=@2.38 --source-cluster-id=@1.28..2.37>--source-cluster --source-bootstrap-server=@1.28 --source_cluster=@..1.27>--source-bootstrap-server
			--source-api-key=@1.28 --source-api-secret=@1.28
			--destination-cluster=@2.38 --destination-cluster-id=@2.6..2.37>--destination-cluster --destination-bootstrap-server=@2.6
			--destination-api-key=@2.11 --destination-api-secret=@2.11
			--remote-cluster=@3.22 --remote-bootstrap-server=@3.22 --remote-api-key=@3.22 --remote-api-secret=@3.22
			--local-api-key=@3.22 --local-api-secret=@3.22`)},
		{Words: "kafka link update", Operation: link.OpAlterConfigs, Versions: Versions{"1.17", "2.37"}, Instead: "kafka link configuration update", Either: configEither, Flags: flags(bothFlags, configFlags)},
		{Words: "kafka link configuration update", Operation: link.OpAlterConfigs, Versions: Versions{"2.38", ""}, Either: configEither, Flags: flags(bothFlags, configFlags)},
		{Words: "kafka link configuration list", Operation: link.OpListConfigs, Versions: Versions{"2.38", ""}, Flags: flags(bothFlags, outputFlag)},
		{Words: "kafka link delete", Operation: link.OpDeleteLink, Versions: Versions{"1.17", ""}, Several: true, Flags: flags(bothFlags, "--force@2.38")},
		{Words: "kafka link describe", Operation: link.OpGetLink, Versions: Versions{"1.17", ""}, Flags: flags(bothFlags, outputFlag, "--force@3.20..3.33")},
		{Words: "kafka link list", Operation: link.OpListLinks, Versions: Versions{"1.17", ""}, Flags: flags(bothFlags, outputFlag, "--include-topics")},
		{Words: "kafka link task list", Operation: link.OpGetLink, Versions: Versions{"3.48", ""}, Flags: flags(bothFlags, outputFlag)},
		{Words: "kafka mirror create", Operation: link.OpCreateMirror, Versions: Versions{"1.28", ""}, CloudOnly: true, Either: configEither, Flags: flags(mirrorFlags, configFlags, "--replication-factor= --source-topic=@2.18")},
		{Words: "kafka mirror describe", Operation: link.OpGetMirror, Versions: Versions{"1.28", ""}, CloudOnly: true, Flags: flags(mirrorFlags, outputFlag)},
		{Words: "kafka mirror list", Operation: link.OpListMirrors, Versions: Versions{"1.28", ""}, CloudOnly: true, Flags: flags(mirrorFlags, outputFlag, "--mirror-status=")},
		{Words: "kafka mirror state-transition-error list", Operation: link.OpGetMirror, Versions: Versions{"3.48", ""}, CloudOnly: true, Flags: flags(mirrorFlags, outputFlag)},
		{Words: "kafka topic delete", Operation: DeleteTopic, Several: true, Flags: flags(bothFlags, "--force")},
		confluentVerb("promote", link.Promote, "1.28"),
		confluentVerb("failover", link.Failover, "1.28"),
		confluentVerb("pause", link.Pause, "1.28"),
		confluentVerb("resume", link.Resume, "1.28"),
		confluentVerb("reverse-and-start", link.ReverseAndStart, "3.46"),
		confluentVerb("reverse-and-pause", link.ReverseAndPause, "3.46"),
		confluentVerb("truncate-and-restore", link.TruncateAndRestore, "4.7", "--include-partitions"),
	},
	// The tools of Confluent Platform, from scripts and captured output (LAB1, KCP, CFKX) and the
	// beginning of their documentation; there is no public list of all flags. --force,
	// --exclude-validate-link and --alter of kafka-cluster-links have no public source.
	"kafka-cluster-links": {
		{Words: "--create", Operation: link.OpCreateLink, Flags: flags(toolFlags, `--link= --link-name=@..6.2>--link --config= --config-file= --cluster-id=
			--consumer-group-filters-json= --consumer-group-filters-json-file= --acl-filters-json= --acl-filters-json-file= --topic-filters-json= --topic-filters-json-file=
			--validate-only --exclude-validate-link`)},
		{Words: "--list", Operation: link.OpListLinks, Flags: flags(toolFlags, "--link= --link-name=@..6.2>--link --include-topics")},
		{Words: "--describe", Operation: link.OpGetLink, Flags: flags(toolFlags, "--link= --link-name=@..6.2>--link --include-topics")},
		{Words: "--delete", Operation: link.OpDeleteLink, Flags: flags(toolFlags, "--link= --link-name=@..6.2>--link --force")},
		{Words: "--alter", Operation: link.OpAlterConfigs, Flags: flags(toolFlags, "--link= --link-name=@..6.2>--link --config= --config-file= --add-config= --add-config-file= --delete-config=")},
	},
	"kafka-mirrors": {
		{Words: "--create", Operation: link.OpCreateMirror, Flags: flags(toolFlags, "--mirror-topic= --source-topic= --link= --link-name= --replication-factor= --config= --config-file=")},
		{Words: "--list", Operation: link.OpListMirrors, Flags: flags(toolFlags, "--link= --links= --include-topics")},
		{Words: "--describe", Operation: link.OpGetMirror, Flags: flags(toolFlags, "--links= --link= --topics= --pending-stopped-only --pedantic")},
		mirrorsVerb("--promote", link.Promote, "", "--force"), // a public script skips the question for a whole link with it
		mirrorsVerb("--failover", link.Failover, ""),
		mirrorsVerb("--pause", link.Pause, ""),
		mirrorsVerb("--unpause", link.Resume, ""),
		mirrorsVerb("--reverse-and-start", link.ReverseAndStart, "7.7"),
		mirrorsVerb("--reverse-and-pause", link.ReverseAndPause, "7.7"),
		mirrorsVerb("--truncate-and-restore", link.TruncateAndRestore, "", "--include-partition-data"),
	},
	// Apache Kafka's tool for cluster mirrors, early access (KPROTO ClusterMirrorCommand.java).
	"kafka-cluster-mirrors": {
		{Words: "--create", Flags: flags(toolFlags, "--mirror= --mirror-config=")},
		{Words: "--start", Flags: flags(toolFlags, "--mirror= --topics=")},
		{Words: "--stop", Flags: flags(toolFlags, "--mirror= --topics=")},
		{Words: "--pause", Flags: flags(toolFlags, "--mirror= --topics=")},
		{Words: "--resume", Flags: flags(toolFlags, "--mirror= --topics=")},
		{Words: "--recover", Flags: flags(toolFlags, "--mirror= --topics=")},
		{Words: "--delete", Flags: flags(toolFlags, "--mirror=")},
		{Words: "--list", Flags: flags(toolFlags)},
		{Words: "--describe", Flags: flags(toolFlags, "--mirror= --json --failed")},
	},
	"kafka-topics": {{Words: "--delete", Operation: DeleteTopic, Flags: flags(toolFlags, "--topic= --if-exists")}},
	// Only the flags of kafka-configs that are about links or have a value.
	"kafka-configs": {
		{Words: "--describe", Operation: link.OpListConfigs, Flags: flags(toolFlags, entityFlags, "--all")},
		{Words: "--alter", Operation: link.OpAlterConfigs, Flags: flags(toolFlags, entityFlags, "--add-config= --add-config-file= --delete-config=")},
	},
	// Only the flags of curl with one letter, and long ones whose value could be mistaken for another argument.
	"curl": {{Flags: flags(`-0 -1 -2 -3 -4 -5 -6 -: -# -B -I -J -L -M -N -O -R -S -V -Z -a -f -g -h -i -j -k -l -n -p -q -s -v
		-A= -C= -D= -E= -P= -Q= -U= -W= -Y= -b= -c= -e= -m= -r= -t= -w= -x= -y= -z= --get,-G --request=,-X --url= --header=,-H --user=,-u --output=,-o
		--data=,-d --data-raw= --data-binary= --data-ascii= --data-urlencode= --json= --upload-file=,-T --form=,-F --config=,-K`)}},
}

// Flags that the commands of Confluent Platform share.
const (
	toolFlags   = "--bootstrap-server= --command-config= --help --version "
	entityFlags = `--cluster-link= --cluster-link-name= --entity-type= --entity-name=
		--bootstrap-controller= --topic= --client= --user= --broker= --broker-defaults= `
)

func confluentVerb(name string, verb link.Verb, first string, more ...string) Command {
	return Command{
		Words: "kafka mirror " + name, Operation: link.Operation(verb), Versions: Versions{First: first}, CloudOnly: true, Several: true,
		Flags: flags(append(more, mirrorFlags, outputFlag, "--dry-run")...),
	}
}

func mirrorsVerb(name string, verb link.Verb, first string, more ...string) Command {
	c := Command{
		Words: name, Operation: link.Operation(verb), Versions: Versions{First: first}, Several: true,
		Flags: flags(append(more, toolFlags, "--topics= --link= --validate-only")...),
	}
	if verb != link.TruncateAndRestore { // this verb needs both flags
		c.Either = []string{"--topics", "--link"}
	}
	return c
}

// names has the names of all tools, commands, flags and fields. The value is true for fields whose values are not secrets.
var names = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	add := func(text string) {
		for _, word := range strings.Fields(text) {
			all[word] = false
		}
	}
	for tool, list := range commands {
		add(tool)
		for _, c := range list {
			add(c.Words)
			for _, f := range c.Flags {
				add(f.Name + " " + f.Short)
			}
		}
	}
	var addFields func(list []Field, plain bool)
	addFields = func(list []Field, plain bool) {
		for _, f := range list {
			all[f.Name] = all[f.Name] || plain && (f.Type == "" || f.Type == "boolean" || f.Type == "integer")
			addFields(f.Fields, plain)
		}
	}
	addFields(ClusterLink().Fields, true) // it only refers to secrets
	addFields(TerraformLink().Fields, false)
	addFields(TerraformMirror().Fields, false)
	return all
})

// Named reports whether a word is the name of a tool, command, flag or field, and whether it is a field whose values are
// not secrets.
func Named(word string) (known, plain bool) {
	plain, known = names()[word]
	return known, plain
}
