package contract

import (
	"maps"
	"slices"
	"strings"
)

// Setting is a setting of MirrorMaker 2 (APACHE connect/mirror, versions 2.4 to 4.0).
//
// For a flow from cluster A to B, MirrorMaker looks up a setting of its connectors as A->B.NAME and
// then as NAME; B.NAME has no effect (MirrorMakerConfig.java). A setting of the client that reads
// from A has more names: see [SourceClient].
type Setting struct {
	Name, Default string
	// Config is the config of a link with the same meaning. Note describes the difference or, if
	// there is no such config, the closest one.
	Config, Note string
	// Last is the last version with the setting.
	Last string
}

const (
	noCounterpart = ""
	ownTopics     = "a link needs no internal topics"
)

// settings are in the order of the connectors: all, source, checkpoint, heartbeat.
var settings = []Setting{
	{"enabled", "false", "", "a link can't be switched off: create it only if it is needed", ""},
	{"replication.policy.class", "DefaultReplicationPolicy", "cluster.link.prefix", "", ""},
	{"replication.policy.separator", ".", "cluster.link.prefix", "", ""},
	{"replication.policy.internal.topic.separator.enabled", "true", "", ownTopics, ""},
	{"source.cluster.alias", "", "cluster.link.prefix", "", ""},
	{"admin.timeout.ms", "60000", "", "the closest config is default.api.timeout.ms", ""},
	{"forwarding.admin.class", "ForwardingAdmin", "", noCounterpart, ""},
	{"tasks.max", "1", "", "the closest config is num.cluster.link.fetchers", ""},
	{"topics", ".*", "auto.create.mirror.topics.filters", "", ""},
	{"topics.exclude", `mm2.*\.internal,.*\.replica,__.*`, "auto.create.mirror.topics.filters", "", ""},
	{"topics.blacklist", "", "auto.create.mirror.topics.filters", "", "3.9"},
	{"topic.filter.class", "DefaultTopicFilter", "", "a custom class may ignore topics and topics.exclude", ""},
	{"refresh.topics.enabled", "true", "", "a link always searches for new topics that its filters select", ""},
	{"refresh.topics.interval.seconds", "600", "", "a link searches for new topics automatically", ""},
	{"sync.topic.configs.enabled", "true", "", "a link always copies the configs of the source topics", ""},
	{"sync.topic.configs.interval.seconds", "600", "topic.config.sync.ms", "", ""},
	{"config.properties.exclude", "", "", "a link has topic.config.sync.include instead, which lists the configs to copy", ""},
	{"config.properties.blacklist", "", "", "a link has topic.config.sync.include instead, which lists the configs to copy", "3.9"},
	{"config.property.filter.class", "DefaultConfigPropertyFilter", "", noCounterpart, ""},
	{"use.defaults.from", "target", "", noCounterpart, ""},
	{"use.incremental.alter.configs", "requested", "", noCounterpart, "3.9"},
	{"add.source.alias.to.metrics", "false", "", noCounterpart, "3.9"},
	{"sync.topic.acls.enabled", "true", "acl.sync.enable", "", ""},
	{"sync.topic.acls.interval.seconds", "600", "acl.sync.ms", "", ""},
	{"replication.factor", "2", "", "set replication_factor in the request that creates a mirror topic", ""},
	{"consumer.poll.timeout.ms", "1000", "", noCounterpart, ""},
	{"offset.lag.max", "100", "", noCounterpart, ""},
	{"offset-syncs.topic.location", "source", "", ownTopics, ""},
	{"offset-syncs.topic.replication.factor", "3", "", ownTopics, ""},
	{"emit.offset-syncs.enabled", "true", "", noCounterpart, ""},
	{"groups", ".*", "consumer.offset.group.filters", "", ""},
	{"groups.exclude", `console-consumer-.*,connect-.*,__.*`, "consumer.offset.group.filters", "", ""},
	{"groups.blacklist", "", "consumer.offset.group.filters", "", "3.9"},
	{"group.filter.class", "DefaultGroupFilter", "", noCounterpart, ""},
	{"sync.group.offsets.enabled", "false", "consumer.offset.sync.enable", "", ""},
	{"sync.group.offsets.interval.seconds", "60", "consumer.offset.sync.ms", "", ""},
	{"refresh.groups.enabled", "true", "", noCounterpart, ""},
	{"refresh.groups.interval.seconds", "600", "", noCounterpart, ""},
	{"emit.checkpoints.enabled", "true", "", "a mirror topic has the offsets of its source, so a link needs no checkpoints", ""},
	{"emit.checkpoints.interval.seconds", "60", "", "a mirror topic has the offsets of its source, so a link needs no checkpoints", ""},
	{"checkpoints.topic.replication.factor", "3", "", ownTopics, ""},
	{"emit.heartbeats.enabled", "true", "", "a link needs no heartbeats", ""},
	{"emit.heartbeats.interval.seconds", "1", "", "a link needs no heartbeats", ""},
	{"heartbeats.replication.enabled", "true", "", "a link needs no heartbeats", ""},
	{"heartbeats.topic.replication.factor", "3", "", ownTopics, ""},
	{"clusters", "", "", "", ""},
	{"config.providers", "", "", "the API does not resolve references to a config provider: write the values themselves", ""},
	{"dedicated.mode.enable.internal.rest", "false", "", noCounterpart, ""},
}

// MirrorMaker returns the setting of that name, or false if the table lacks it.
func MirrorMaker(name string) (Setting, bool) {
	if i := slices.IndexFunc(settings, func(s Setting) bool { return s.Name == name }); i >= 0 {
		return settings[i], true
	}
	return Setting{}, false
}

// consumerConfigs are the configs of a link with the meaning of settings of MirrorMaker's consumer.
var consumerConfigs = map[string]string{
	"auto.offset.reset": "mirror.start.offset.spec", "client.id": "client.id",
	"fetch.max.bytes": "replica.fetch.response.max.bytes", "fetch.min.bytes": "replica.fetch.min.bytes",
	"fetch.max.wait.ms": "replica.fetch.wait.max.ms", "max.partition.fetch.bytes": "replica.fetch.max.bytes",
}

// ConsumerSettings returns the names of the consumer's own settings that a link has a config for, sorted.
func ConsumerSettings() []string { return slices.Sorted(maps.Keys(consumerConfigs)) }

// SourceClient is about a setting of the client that reads from the source. It returns the config of a
// link with the same meaning, empty if there is none, and the prefixes with which MirrorMaker looks up
// the setting, in order of precedence. Only settings for addresses and security can have the prefix of a
// cluster or none.
func SourceClient(setting, source, target string) (config string, prefixes []string) {
	flow := source + "->" + target + "."
	if setting == "bootstrap.servers" || setting == "security.protocol" || strings.HasPrefix(setting, "ssl.") || strings.HasPrefix(setting, "sasl.") {
		return setting, []string{flow + "source.consumer.", source + ".consumer.", source + ".", "", flow + "consumer.", flow + "source.cluster."}
	}
	return consumerConfigs[setting], []string{flow + "source.consumer.", source + ".consumer.", flow + "consumer."}
}
