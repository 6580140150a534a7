package reader

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/lib/kafkaname"
	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// This file checks the flags that are for the tool itself, and so become no part of a request.

// flagMeanings says what the values of these flags stand for.
var flagMeanings = []struct {
	flag    string
	meaning contract.Meaning
}{
	{"--cluster", contract.ClusterID},
	{"--environment", contract.EnvironmentID},
	{"--bootstrap-server", contract.Brokers},
	{"--link", contract.LinkName},
	{"--cluster-link", contract.LinkName},
	{"--mirror-topic", contract.TopicName},
	{"--source-topic", contract.TopicName},
	{"--topics", contract.TopicName},
}

var (
	// cloudID matches an id of Confluent Cloud, and has its kind.
	cloudID = regexp.MustCompile(`^(lkc|env|pkc|lsrc|sa)-[a-z0-9]{4,8}$`)
	// cloudKinds has what an id of each kind stands for.
	cloudKinds = map[string]contract.Meaning{
		"lkc": contract.ClusterID, "env": contract.EnvironmentID,
		"pkc": "the beginning of a host name", "lsrc": "the id of a Schema Registry", "sa": "the id of a service account",
	}
)

// checkValues reports the values that the tool rejects, or that stand for something else than their flags need.
func (c *cli) checkValues(does *contract.Command) {
	c.checkSharedVariable(does)
	for _, f := range flagMeanings {
		isCheckedWithLink := does.Operation == link.OpCreateLink && (f.meaning == contract.ClusterID || f.meaning == contract.Brokers)
		if value := c.value(f.flag); value != nil {
			c.checkValue(f.flag, value, f.meaning, !isCheckedWithLink)
		}
	}
	if _, isVerb := does.Operation.Verb(); c.confluentCLI && len(c.words) > 0 && (isVerb || does.Operation == link.OpCreateMirror || does.Operation == link.OpGetMirror) {
		c.checkValue("the command", c.words[0], contract.TopicName, true)
	}

	if n := c.value("--replication-factor"); n != nil && !text.Templated(n.String()) {
		if factor, err := strconv.Atoi(n.String()); err != nil || factor == 0 && !c.confluentCLI {
			c.reject(codes.StrayArgument, n.From, "--replication-factor is no number of replicas", "Use a number such as 3.")
		}
	}
	formats, output := []string{"human", "json", "yaml"}, c.value("--output")
	if output != nil && kafkaname.IsPlain(output.String()) && !text.Templated(output.String()) && !slices.Contains(formats, output.String()) {
		c.reject(codes.StrayArgument, output.From, "the tool does not accept this value of --output", "Use "+alternatives(formats)+".")
	}
	if status := c.value("--mirror-status"); status != nil && !link.MirrorStatus(strings.ToUpper(status.String())).Known() {
		if meant := spelling.Nearest(status.String(), "active", "failed", "paused", "stopped", "pending_stopped"); meant != "" {
			c.reject(codes.StrayArgument, status.From, "--mirror-status names no status", "Use "+meant+".")
		}
	}
}

// checkSharedVariable reports a variable that a command uses for two things that can't be equal, unless its name shows
// which use is wrong: [cli.checkValue] reports that. A link and a topic may have one name.
func (c *cli) checkSharedVariable(does *contract.Command) {
	takesLinkAsWord := slices.Contains([]link.Operation{link.OpCreateLink, link.OpGetLink, link.OpDeleteLink, link.OpAlterConfigs}, does.Operation)
	first := map[string]contract.Meaning{}
	for _, f := range flagMeanings {
		value := c.value(f.flag)
		if f.flag == "--link" && c.confluentCLI && takesLinkAsWord && len(c.words) > 0 {
			value = c.words[0]
		}
		if value == nil || variableOf(value) == "" {
			continue
		}

		v := useOf(value.String(), value.From)
		other, isShared := first[v.name]
		_, isWrongHere := v.contradicts(f.meaning)
		_, isWrongThere := v.contradicts(other)
		switch {
		case !isShared && v.name != "":
			first[v.name] = f.meaning
		case isShared && other != f.meaning && other != contract.LinkName && !isWrongHere && !isWrongThere:
			c.reject(codes.WrongReference, v.at, v.name+" is used both as "+string(other)+" and as "+string(f.meaning), "Use a variable for each.")
		}
	}
}

// reject adds a finding that does not change what the command means.
func (c *cli) reject(code link.Code, at link.Offset, detail, cure string) {
	c.script.addRest(code, at, detail, cure)
}

// checkValue compares a value, and the name of its variable if byName is set, with what it must stand for.
func (c *cli) checkValue(place string, value *document.Fragment, wanted contract.Meaning, byName bool) {
	written := value.String()
	isName := wanted == contract.LinkName || wanted == contract.TopicName
	if v := useOf(written, value.From); v.name != "" {
		if f, differs := v.contradicts(wanted); differs && byName {
			c.script.rest = append(c.script.rest, f)
		}
		return
	}

	switch m := cloudID.FindStringSubmatch(written); {
	case isName || text.Templated(written) || written == "":
	case m != nil && cloudKinds[m[1]] != wanted:
		c.reject(codes.WrongReference, value.From, place+" needs "+string(wanted)+", but "+written+" is "+string(cloudKinds[m[1]]), "Use "+string(wanted)+".")
	case wanted == contract.Brokers:
		c.checkServers(value)
	case strings.Contains(written, ".confluent.cloud"):
		c.reject(codes.WrongReference, value.From, place+" needs "+string(wanted)+", but gets an address", "Use "+string(wanted)+".")
	}
}

// checkServers reports an address in --bootstrap-server that Kafka's client rejects (APACHE ClientUtils.java), or that is not
// one of brokers.
func (c *cli) checkServers(value *document.Fragment) {
	const greatestPort = 65535
	for address := range strings.SplitSeq(value.String(), ",") {
		host, port := address, ""
		if i := strings.LastIndexByte(address, ':'); i >= 0 {
			host, port = address[:i], address[i+1:]
		}

		n, err := strconv.Atoi(port)
		isWord := port == "" && !strings.ContainsAny(host, ".-") && host != "localhost" // it may stand for an address
		switch {
		case isWord || address == "..." || strings.ToUpper(host) == host && port == "":
		case port == "" || err == nil && n > greatestPort || err != nil && text.IsDigit(port[0]):
			c.reject(codes.WrongReference, value.From, "--bootstrap-server has an address without a valid port, which the tool rejects", "Write each address as HOST:PORT.")
			return
		case strings.HasSuffix(host, ".confluent.cloud") && n == 443:
			c.reject(codes.WrongReference, value.From, "--bootstrap-server has the port of the REST API of Confluent Cloud", "Use the port 9092.")
			return
		}
	}
}

// checkRepeated reports a flag that an earlier one of its name contradicts.
func (c *cli) checkRepeated(a *argument) {
	earlier := c.flags[a.flag]
	mayRepeat := strings.HasSuffix(a.flag, "-config") && a.flag != "--command-config" || a.flag == "--topic" || strings.HasPrefix(a.flag, "--entity-")
	if earlier != nil && a.takes && !mayRepeat && earlier.value.String() != a.value.String() {
		c.reject(codes.StrayArgument, a.at, "the command has "+a.flag+" twice, with different values", "Remove one of them, or correct its name.")
	}
}

// checkAction reports a second action of a tool of Confluent Platform, and flags that don't fit the action.
func (c *cli) checkAction(tool string, does *contract.Command) {
	for _, other := range contract.Commands(tool) {
		if other.Words != does.Words && c.has(other.Words) {
			c.reject(codes.StrayArgument, c.flags[other.Words].at, "the command has both "+does.Words+" and "+other.Words+", but the tool takes one action", "Remove one of them.")
			return
		}
	}

	_, takesTopics := does.Flag("--topics")
	change := cmp.Or(c.flags["--add-config"], c.flags["--add-config-file"], c.flags["--delete-config"])
	switch {
	case takesTopics && c.flags["--mirror-topic"] != nil:
		c.reject(codes.StrayArgument, c.flags["--mirror-topic"].at, "--mirror-topic belongs to --create, not to "+does.Words, "Use --topics.")
	case tool == "kafka-configs" && change != nil && does.Operation != link.OpAlterConfigs && !c.script.getsMore:
		c.reject(codes.MissingField, change.at, "the command has "+change.flag+", but no --alter", "Use --alter as the action.")
	}
}
