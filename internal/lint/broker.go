package lint

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// A link needs a metadata topic, which has three copies by default, so links fail on a cluster with a
// single broker (vdesabou/kafka-docker-playground issue 7419).
const (
	copiesVariable = "KAFKA_CONFLUENT_CLUSTER_LINK_METADATA_TOPIC_REPLICATION_FACTOR"
	copiesProperty = "cluster.link.metadata.topic.replication.factor"
)

// maxCompose is the length of the longest file that is searched for brokers.
const maxCompose = 1 << 20

var (
	// serverImage matches the image of a broker of Confluent Platform.
	serverImage = regexp.MustCompile(`(?:^|/)(?:cp-server|confluent-server)(?:[:@].*)?$`)
	// runsContainer matches a command that starts a container; variableFlag one variable of it.
	runsContainer = regexp.MustCompile(`(?m)^[^#\n]*\b(?:docker|podman) run\b.*$`)
	variableFlag  = regexp.MustCompile(`(?:\s-e|\s--env)[ =]?["']?(\w+)=([^\s"']*)`)
	continuedLine = regexp.MustCompile(`\\\r?\n`)
)

// container is a container that a file starts.
type container struct {
	Image       string
	Environment any
	// These may set more variables, or start more containers.
	EnvFile any `yaml:"env_file"`
	Extends any
	Scale   any
	Deploy  struct{ Replicas any }
}

// hasLoneBroker reports whether a file of Docker Compose or a script starts a cluster of one broker on which links fail.
func hasLoneBroker(data []byte) bool {
	if len(data) > maxCompose || !bytes.Contains(data, []byte("cp-server")) && !bytes.Contains(data, []byte("confluent-server")) {
		return false
	}
	sizes, lacks := map[string]int{}, map[string]bool{}
	for _, c := range containers(data) {
		if !serverImage.MatchString(c.Image) {
			continue
		}
		if c.EnvFile != nil || c.Extends != nil || c.Scale != nil || c.Deploy.Replicas != nil {
			return false
		}
		variables := c.variables()
		if strings.TrimSpace(variables["KAFKA_PROCESS_ROLES"]) == "controller" {
			continue
		}
		cluster := ""
		for _, name := range []string{"CLUSTER_ID", "KAFKA_ZOOKEEPER_CONNECT", "KAFKA_CONTROLLER_QUORUM_VOTERS", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"} {
			cluster += variables[name] + "\n"
		}
		copies, set := variables[copiesVariable]
		sizes[cluster]++
		lacks[cluster] = lacks[cluster] || !set || copies == "3"
	}
	for cluster, size := range sizes {
		if size == 1 && lacks[cluster] {
			return true
		}
	}
	return false
}

// setsCopies reports whether a file or a command has the setting as a property.
func setsCopies(data []byte) bool { return bytes.Contains(data, []byte(copiesProperty)) }

// containers returns the containers that a file of Docker Compose or the commands in a script start.
func containers(data []byte) (list []container) {
	var compose struct{ Services map[string]container }
	if yaml.Load(data, &compose) == nil {
		for _, c := range compose.Services {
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

// LoneBrokers returns a notice for each file that starts a single broker, if other files define links and none has
// the setting.
func LoneBrokers(list []*Definition, passed []*Document) (notices []string) {
	for _, d := range list {
		passed = append(passed, d.Document)
	}
	for _, d := range passed {
		if d.setsCopies {
			return nil
		}
	}
	reported := map[*Document]bool{}
	for _, d := range passed {
		if d.loneBroker && !reported[d] && len(list) > 0 {
			reported[d] = true
			notices = append(notices, d.Name+": a single broker can't have 3 replicas of the links' metadata topic, so links fail; set "+copiesVariable+" to 1")
		}
	}
	return notices
}
