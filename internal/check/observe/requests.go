package main

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
)

// The requests are drawn here, not by package linktest, whose draws may change between commits.

// entry is a config in the body of a request. A nil value is null.
type entry struct {
	Name      string  `json:"name"`
	Value     *string `json:"value"`
	Operation string  `json:"operation,omitempty"`
}

func entries(pairs ...string) []entry {
	var list []entry
	for pair := range slices.Chunk(pairs, 2) {
		list = append(list, entry{Name: pair[0], Value: &pair[1]})
	}
	return list
}

const (
	plainLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="k7Qm" password="b9Zh2w";`
	scramLogin = `org.apache.kafka.common.security.scram.ScramLoginModule required username="k7Qm" password="n4Vd8s";`
	allGroups  = `{"groupFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	allTopics  = `{"topicFilters":[{"name":"*","patternType":"LITERAL","filterType":"INCLUDE"}]}`
	allACLs    = `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`
)

var logins = [][]entry{
	nil,
	entries("security.protocol", "SASL_SSL", "sasl.mechanism", "PLAIN", "sasl.jaas.config", plainLogin),
	entries("security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", scramLogin),
	entries("security.protocol", "SSL", "ssl.keystore.location", "/etc/kafka/a.jks", "ssl.keystore.password", "h6Wq3j"),
}

var features = [][]entry{
	entries("consumer.offset.sync.enable", "true", "consumer.offset.group.filters", allGroups),
	entries("auto.create.mirror.topics.enable", "true", "auto.create.mirror.topics.filters", allTopics),
	entries("acl.sync.enable", "true", "acl.filters", allACLs),
	entries("cluster.link.retry.timeout.ms", "60000"),
	entries("availability.check.consecutive.failure.threshold", "2"),
	entries("cluster.link.prefix", "p."),
}

// edits are values that users give to single configs, right and wrong ones.
var edits = slices.Concat(slices.Concat(logins...), slices.Concat(features...), entries(
	"cluster.link.paused", "true", "cluster.link.paused", "false", "cluster.link.paused", "False", "cluster.link.paused", "yes",
	"consumer.offset.sync.enable", "false", "auto.create.mirror.topics.enable", "false", "acl.sync.enable", "false",
	"sasl.mechanism", "SCRAM-SHA-512", "ssl.keystore.location", "/etc/kafka/b.jks", "security.protocol", "PLAINTEXT",
	"bootstrap.servers", "other.example.com:9093", "bootstrap.servers", "no-port", "link.mode", "SOURCE", "cluster.link.prefix", "q.",
	"consumer.offset.sync.ms", "2000", "consumer.offset.sync.ms", "5", "topic.config.sync.ms", "1e3", "acl.filters", "{",
	"no.such.config", "1", "sasl.jaas.config", "", "ssl.endpoint.identification.algorithm", "",
))

// createBody draws a request for a half on any cluster, whose other half is on remote.
func (s *scenario) createBody(remote string, mode link.Mode, connection link.ConnectionMode) []byte {
	configs := entries("link.mode", string(mode), "connection.mode", string(connection))
	if connection == link.ConnectionOutbound {
		configs = slices.Concat(configs, entries("bootstrap.servers", remote+".example.com:9092"), pick(s, logins...))
	}
	for _, feature := range features {
		if mode != link.ModeSource && s.oneIn(8) {
			configs = append(configs, feature...)
		}
	}
	if s.oneIn(10) {
		configs = append(configs, pick(s, edits...))
	}
	if s.oneIn(40) {
		configs[s.IntN(len(configs))].Value = nil
	}

	member := map[link.Mode]string{
		link.ModeDestination: "source_cluster_id", link.ModeSource: "destination_cluster_id", link.ModeBidirectional: "remote_cluster_id",
	}[mode]
	return s.maybeDamaged(marshal(map[string]any{member: remote, "configs": configs}))
}

// anyCreateBody draws a request for a half of any kind.
func (s *scenario) anyCreateBody(remote string) []byte {
	return s.createBody(remote, pick(s, link.Modes()...), pick(s, link.ConnectionOutbound, link.ConnectionOutbound, link.ConnectionInbound))
}

// alterBody draws a batch of changes.
func (s *scenario) alterBody() []byte {
	var changes []entry
	for range 1 + s.IntN(3) {
		change := pick(s, edits...)
		change.Operation = pick(s, "", "SET", "SET", "DELETE")
		changes = append(changes, change)
	}
	if s.oneIn(4) {
		changes = pick(s, slices.Concat(logins[1:], features)...)
	}
	return s.maybeDamaged(marshal(map[string][]entry{"data": changes}))
}

// maybeDamaged sometimes removes a byte.
func (s *scenario) maybeDamaged(body []byte) []byte {
	if !s.oneIn(30) {
		return body
	}
	i := s.IntN(len(body))
	return slices.Delete(body, i, i+1)
}

func (s *scenario) edition() link.Edition {
	name := pick(s, "", "", "cloud", "platform:7.4", "platform:7.7", "platform:8.0")
	if name == "" {
		return link.Edition{}
	}

	edition, err := link.ParseEdition(name)
	must(err)
	return edition
}
