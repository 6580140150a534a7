package lint

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A link needs a metadata topic, which has three copies by default, so links fail on a cluster with
// KRaft and a single broker (vdesabou/kafka-docker-playground issue 7419).
const (
	copiesVariable = "KAFKA_CONFLUENT_CLUSTER_LINK_METADATA_TOPIC_REPLICATION_FACTOR"
	copiesProperty = "cluster.link.metadata.topic.replication.factor"
)

var (
	// serverImage matches the image of a broker of Confluent Platform.
	serverImage = regexp.MustCompile(`(?:^|/)(?:cp-server|confluent-server)(?:[:@].*)?$`)
	// runsContainer matches a command that starts a container; variableFlag one variable of it.
	runsContainer = regexp.MustCompile(`(?m)^[^#\n]*\b(?:docker|podman) run\b.*$`)
	variableFlag  = regexp.MustCompile(`(?:\s-e|\s--env)[ =]?["']?(\w+)=([^\s"']*)`)
	nameFlag      = regexp.MustCompile(`\s--name[ =]["']?([\w.-]+)`)
	continuedLine = regexp.MustCompile(`\\\r?\n`)
)

// container is a container that a file starts.
type container struct {
	// name is that of its service.
	name          string
	Image         string
	Hostname      string
	ContainerName string `yaml:"container_name"`
	Ports         []any
	Environment   any
	// These may set more variables, or start more containers.
	EnvFile any `yaml:"env_file"`
	Extends any
	Scale   any
	Deploy  struct{ Replicas any }
}

// brokerFile is what a file says about brokers.
type brokerFile struct {
	// single maps the names and published addresses of its brokers to whether links fail on them.
	single map[string]bool
	// hasSetting is set if the file has the setting elsewhere than in the environment of a broker.
	hasSetting bool
}

func mentionsServer(data []byte) bool { return mentions(data, "cp-server", "confluent-server") }

// readBrokers finds the brokers that a file of Docker Compose or a script starts.
func readBrokers(data []byte) brokerFile {
	if !mentionsServer(data) {
		return brokerFile{hasSetting: mentions(data, copiesProperty, copiesVariable)}
	}

	clusters := map[string][]container{}
	for _, c := range containers(data) {
		variables := c.variables()
		if serverImage.MatchString(c.Image) && strings.TrimSpace(variables["KAFKA_PROCESS_ROLES"]) != "controller" && (len(variables) > 0 || c.hasMore()) {
			id := cmp.Or(variables["CLUSTER_ID"], variables["KAFKA_CONTROLLER_QUORUM_VOTERS"])
			clusters[id] = append(clusters[id], c)
		}
	}

	f := brokerFile{single: map[string]bool{}, hasSetting: mentions(data, copiesProperty)}
	for _, brokers := range clusters {
		for _, c := range brokers {
			for _, name := range c.names() {
				f.single[name] = len(brokers) == 1 && c.lacksSetting()
			}
		}
	}
	return f
}

func (c *container) hasMore() bool {
	return c.EnvFile != nil || c.Extends != nil || c.Scale != nil || c.Deploy.Replicas != nil
}

// lacksSetting reports whether a container is a broker with KRaft that certainly has the default number of copies.
func (c *container) lacksSetting() bool {
	variables := c.variables()
	copies, set := variables[copiesVariable]
	hasPeers := strings.Contains(variables["KAFKA_CONTROLLER_QUORUM_VOTERS"], ",")
	return strings.Contains(variables["KAFKA_PROCESS_ROLES"], "broker") && !c.hasMore() && !hasPeers && (!set || copies == "3")
}

// names returns the host names of a container, and the addresses that it publishes.
func (c *container) names() []string {
	names := []string{c.name, c.Hostname, c.ContainerName}
	for _, published := range c.Ports {
		if parts := strings.Split(fmt.Sprint(published), ":"); len(parts) > 1 {
			names = append(names, "localhost:"+parts[len(parts)-2])
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// brokerFiles are the documents that say something about brokers.
type brokerFiles []*Document

func brokersOf(docs []*Document) brokerFiles {
	return slices.DeleteFunc(slices.Clone(docs), func(d *Document) bool { return d.brokers.single == nil && !d.brokers.hasSetting })
}

// singleFor returns the name of the file that starts the cluster of a link with a single broker. It is empty unless
// that is certain: the command has the broker's address, the file is beside the script or above it, and no other file
// near them has such a broker with another set-up, or the setting.
func (all brokerFiles) singleFor(d *Definition) (file string) {
	address := d.Item.Context().Cluster
	host, _, isAddress := strings.Cut(address, ":")
	if d.Kind != Link || !isAddress || strings.Contains(address, ",") {
		return ""
	}

	for _, other := range all {
		above := contains(filepath.Dir(other.Name), d.Name)
		if !above && !contains(filepath.Dir(d.Name), other.Name) {
			continue
		}

		single, known := other.brokers.single[host]
		if !known {
			single, known = other.brokers.single[address]
		}
		if other.brokers.hasSetting || (known && !single) {
			return ""
		}
		if known && above {
			file = other.Name
		}
	}
	return file
}

func contains(dir, file string) bool {
	rel, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(rel)
}

func (d *Definition) brokerProblems() validate.Problems {
	if d.singleBroker == "" {
		return nil
	}
	return validate.ProblemsOf([]link.Finding{{
		Code: codes.SingleBroker, Offset: d.Item.Start,
		Detail: "the link is created on a single broker, which can't have the 3 replicas of the links' metadata topic",
		Cure:   fmt.Sprintf("Set %s to 1 in %s.", copiesVariable, filepath.ToSlash(d.singleBroker)),
	}})
}

// containers returns the containers that a file of Docker Compose or the commands in a script start.
func containers(data []byte) (list []container) {
	var compose struct{ Services map[string]container }
	if yaml.Load(data, &compose) == nil {
		for name, c := range compose.Services {
			c.name = name
			list = append(list, c)
		}
		return list
	}
	for _, command := range runsContainer.FindAllString(continuedLine.ReplaceAllString(string(data), " "), -1) {
		c := container{}
		if strings.Contains(command, "--env-file") {
			c.EnvFile = true
		}
		for word := range strings.FieldsSeq(command) {
			if word = strings.Trim(word, `"'`); serverImage.MatchString(word) {
				c.Image = word
			}
		}
		if m := nameFlag.FindStringSubmatch(command); m != nil {
			c.name = m[1]
		}
		var variables []any
		for _, m := range variableFlag.FindAllStringSubmatch(command, -1) {
			variables = append(variables, m[1]+"="+m[2])
		}
		c.Environment = variables
		list = append(list, c)
	}
	return list
}

// variables returns the environment of a container, which is a map or a list of NAME=VALUE.
func (c *container) variables() map[string]string {
	all := map[string]string{}
	switch environment := c.Environment.(type) {
	case map[string]any:
		for name, value := range environment {
			all[name] = fmt.Sprint(value)
		}
	case []any:
		for _, entry := range environment {
			name, value, _ := strings.Cut(fmt.Sprint(entry), "=")
			all[name] = value
		}
	}
	return all
}
