package oncall

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/link"
)

// platformTools are the tools of Confluent Platform that a printed script calls.
var platformTools = []string{"kafka-mirrors", "kafka-cluster-links", "kafka-configs", "kafka-topics"}

// platform is a small interpreter of these tools. The address of a cluster is its id.
func platform(tool string, args []string, out io.Writer) error {
	flags := map[string]string{}
	for i := 0; i < len(args); i++ {
		name := args[i]
		if name, value, ok := strings.Cut(name, "="); ok {
			flags[name] = value
			continue
		}
		if i+1 < len(args) && !strings.HasPrefix(args[i+1], "--") {
			i++
			flags[name] = args[i]
			continue
		}
		flags[name] = ""
	}
	var action contract.Command
	if _, lists := flags["--list"]; lists && tool == "kafka-topics" { // the tables have only its commands about links
		action, _ = contract.Find(tool, contract.DeleteTopic)
		action.Words = "--list"
	}
	for _, c := range contract.Commands(tool) {
		if _, ok := flags[c.Words]; ok {
			action = c
		}
	}
	for name := range flags {
		if _, ok := action.Flag(name); !ok && name != action.Words {
			return fmt.Errorf("%s is not a recognized option", name)
		}
	}
	c := &call{Command: contract.Command{Words: "kafka mirror"}, flags: map[string][]string{"--cluster": {flags["--bootstrap-server"]}, "--link": {flags["--link"] + flags["--links"] + flags["--cluster-link"]}}}
	if flags["--topics"] != "" {
		c.args = strings.Split(flags["--topics"], ",")
	}
	if err := c.platform(tool, action, flags, out); err != nil {
		fmt.Fprintln(out, "Error while executing command: "+err.Error())
		return err
	}
	return nil
}

func (c *call) platform(tool string, action contract.Command, flags map[string]string, out io.Writer) error {
	if verb, isVerb := action.Operation.Verb(); isVerb {
		all, err := c.mirrors()
		if err != nil {
			return err
		}
		for _, topic := range c.args {
			path := c.link()
			for _, d := range all {
				if d.MirrorTopicName == topic {
					path = "/links/" + url.PathEscape(d.LinkName)
				}
			}
			answer, err := c.request("POST", path+"/mirrors:"+string(verb), (&link.AlterMirrorsRequest{Names: []string{topic}}).AppendJSON(nil))
			var list link.List[link.AlterMirrorData]
			if err == nil {
				err = list.UnmarshalJSON(answer)
			}
			if err != nil {
				return err
			}
			if len(list.Data) != 1 || list.Data[0].Failed() {
				return errors.New(list.Data[0].ErrorMessage)
			}
			fmt.Fprintf(out, "Request for stopping topic %s's mirror was successfully scheduled.\n", topic)
		}
		return nil
	}
	switch tool + " " + action.Words {
	case "kafka-mirrors --create":
		_, err := c.request("POST", c.link()+"/mirrors", (&link.CreateMirrorRequest{SourceTopicName: flags["--mirror-topic"]}).AppendJSON(nil))
		return err
	case "kafka-mirrors --describe":
		return c.describeMirrors(out)
	case "kafka-cluster-links --list":
		return c.listLinks(flags["--link"], out)
	case "kafka-configs --describe":
		return c.describeConfigs(out)
	case "kafka-configs --alter":
		pairs := strings.Split(flags["--add-config"], ",")
		if name := flags["--add-config-file"]; name != "" {
			file, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			pairs = strings.Split(strings.TrimSpace(string(file)), "\n")
		}
		changes := []link.ConfigChange{}
		for _, pair := range pairs {
			name, value, _ := strings.Cut(pair, "=")
			changes = append(changes, link.SetConfig(name, value))
		}
		_, err := c.request("PUT", c.link()+"/configs:alter", link.NewAlterConfigsRequest(changes...).AppendJSON(nil))
		return err
	case "kafka-topics --list":
		return c.listTopics(out)
	case "kafka-topics --delete":
		_, err := c.request("DELETE", "/topics/"+url.PathEscape(strings.ReplaceAll(flags["--topic"], `\`, "")), nil)
		return err
	}
	return fmt.Errorf("%s %s is not known here", tool, action.Words)
}

func (c *call) describeConfigs(out io.Writer) error {
	answer, err := c.request("GET", c.link()+"/configs", nil)
	if err != nil {
		return err
	}
	var list link.List[link.LinkConfigData]
	if err := list.UnmarshalJSON(answer); err != nil {
		return err
	}

	fmt.Fprintf(out, "Dynamic configs for cluster-link %s are:\n", c.flags["--link"][0])
	for _, d := range list.Data {
		if d.Source == link.SourceDynamicClusterLink && d.Value != nil {
			fmt.Fprintf(out, "  %s=%s sensitive=%t synonyms={}\n", d.Name, *d.Value, d.IsSensitive)
		}
	}
	return nil
}

func (c *call) mirrors() ([]link.MirrorData, error) {
	answer, err := c.request("GET", c.link()+"/mirrors", nil)
	var list link.List[link.MirrorData]
	if err == nil {
		err = list.UnmarshalJSON(answer)
	}
	return list.Data, err
}

func (c *call) listTopics(out io.Writer) error {
	answer, err := c.request("GET", "/topics", nil)
	if err != nil {
		return err
	}
	var list struct {
		Data []struct {
			Name string `json:"topic_name"`
		}
	}
	if err := json.Unmarshal(answer, &list); err != nil {
		return err
	}
	for _, topic := range list.Data {
		fmt.Fprintln(out, topic.Name)
	}
	return nil
}

// describeMirrors shows STOPPED topics only if they are named. What the tool does with a name that is no mirror topic is
// undocumented, so this fails.
func (c *call) describeMirrors(out io.Writer) error {
	all, err := c.mirrors()
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(d link.MirrorData) bool {
		if len(c.args) == 0 {
			return d.MirrorStatus == link.MirrorStopped
		}
		return !slices.Contains(c.args, d.MirrorTopicName)
	})
	if len(all) < len(c.args) {
		return errors.New("a topic is no mirror topic")
	}

	if len(all) == 0 {
		fmt.Fprintln(out, "No mirror topics found.")
	}
	for _, d := range all {
		fmt.Fprintf(out, "Topic: %s\tLinkName: %s\tSourceTopic: %s\tState: %s\tStateTime: %s\n", d.MirrorTopicName, d.LinkName, d.SourceTopicName, d.MirrorStatus, time.UnixMilli(d.StateTimeMS).UTC().Format(time.DateTime))
		for _, lag := range d.MirrorLags {
			fmt.Fprintf(out, "\tPartition: %d\tState: %s\tLastFetchSourceHighWatermark: %d\tLag: %d\tTimeSinceLastFetchMs: 7\n", lag.Partition, d.MirrorStatus, lag.LastSourceFetchOffset, lag.Lag)
		}
	}
	return nil
}

func (c *call) listLinks(name string, out io.Writer) error {
	answer, err := c.request("GET", "/links", nil)
	var list link.List[link.LinkData]
	if err == nil {
		err = list.UnmarshalJSON(answer)
	}
	for _, d := range list.Data {
		if name == "" || d.LinkName == name {
			fmt.Fprintf(out, "Link name: '%s', link ID: '%s', remote cluster ID: '%s', local cluster ID: '%s', remote cluster available: '%t', link state: '%s'\n", d.LinkName, d.ClusterLinkID, cmp.Or(d.RemoteClusterID, d.SourceClusterID), c.cluster(), d.LinkError.Healthy(), d.LinkState)
		}
	}
	return err
}

// Who lists with Kafka's own tools gets a plan for these: the confluent command has no commands for the
// mirror topics of Confluent Platform.
func TestPlatform(t *testing.T) {
	p := start(t, "calm", "west", "east", "quiet")
	p.link("dr", "west", "east")
	for _, topic := range []string{"orders", "users"} {
		p.topic(topic, "dr", "east", "west", 10)
	}
	p.control("settle")
	const list = `(kafka-cluster-links --bootstrap-server west --list; kafka-mirrors --bootstrap-server west --describe --links dr) > now.txt`
	p.must(list)
	p.must("linkctl plan --goal writable --topic orders --format commands now.txt > promote.sh")
	if _, stderr, code := p.sh("sh promote.sh"); code == 0 || !strings.Contains(stderr, "BOOTSTRAP_SERVER") {
		t.Errorf("without an address: exit code %d, %s", code, stderr)
	}
	p.must("BOOTSTRAP_SERVER=west sh promote.sh")
	p.is("west", "dr", "orders", link.MirrorStopped, 10)
	p.is("west", "dr", "users", link.MirrorActive, 10)
	p.must("BOOTSTRAP_SERVER=west sh promote.sh") // it can be run again

	// The tool stops at a topic that is done, so the script must not name it.
	p.topic("prices", "dr", "east", "west", 10)
	p.topic("stock", "dr", "east", "west", 10)
	p.control("settle")
	p.must(list + "; linkctl plan --goal writable --topic prices --topic stock --format commands now.txt > two.sh")
	p.must("kafka-mirrors --bootstrap-server west --promote --topics prices")
	p.control("settle")
	p.must("BOOTSTRAP_SERVER=west sh two.sh")
	p.is("west", "dr", "stock", link.MirrorStopped, 10)

	p.control("cut", "from", "east", "to", "west")
	p.control("step")
	p.must(list)
	p.must("linkctl plan --goal writable --unreachable --format commands now.txt > failover.sh")
	if script := p.file("failover.sh"); !strings.Contains(script, "--failover --topics users ") {
		t.Errorf("the link shows an outage, and the plan is\n%s", script)
	}
	p.must("BOOTSTRAP_SERVER=west COMMAND_CONFIG='my file' sh failover.sh")
	p.is("west", "dr", "users", link.MirrorStopped, 10)
	if calls, _ := os.ReadFile(p.dir + "/calls"); !strings.Contains(string(calls), "--command-config my file --failover") {
		t.Errorf("the credentials are not used:\n%s", calls)
	}
}

// Scripts see the STOPPED topics that the list of a link lacks, and notice the address of another cluster.
func TestPlatformStoppedTopics(t *testing.T) {
	p := start(t, "west", "east")
	p.link("dr", "west", "east")
	p.topic("orders", "dr", "east", "west", 10)
	p.control("settle")
	const plan = `(kafka-cluster-links --bootstrap-server west --list; kafka-mirrors --bootstrap-server west --describe --topics orders) |
		linkctl plan --format commands - > plan.sh --goal `

	p.must(plan + "source")
	if _, stderr, code := p.sh("sh plan.sh", "BOOTSTRAP_SERVER=west", "OTHER_BOOTSTRAP_SERVER_DR=west"); code == 0 || !strings.Contains(stderr, "its own cluster is west, not east") {
		t.Errorf("with a wrong address: exit code %d, %s", code, stderr)
	}
	p.is("west", "dr", "orders", link.MirrorActive, 10)
	p.must("sh plan.sh", "BOOTSTRAP_SERVER=west", "OTHER_BOOTSTRAP_SERVER_DR=east")
	p.is("east", "dr", "orders", link.MirrorActive, 10)

	p.must(plan + "gone")
	p.must("sh plan.sh", "BOOTSTRAP_SERVER=west")
	p.is("west", "dr", "orders", "", -1)
}
