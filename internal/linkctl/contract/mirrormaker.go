package contract

import (
	"maps"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/spelling"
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

// workerSettings are those of the worker of Kafka Connect that runs each flow, by the note for them (APACHE 4.4
// WorkerConfig, DistributedConfig, RestServerConfig). Their defaults don't matter for a link.
var workerSettings = map[string][]string{
	ownTopics: strings.Fields(`offset.storage.topic offset.storage.partitions offset.storage.replication.factor
		config.storage.topic config.storage.replication.factor
		status.storage.topic status.storage.partitions status.storage.replication.factor internal.topics.automatic.creation.enable`),
	"a link copies records unchanged, so it needs no converter": strings.Fields(`key.converter value.converter header.converter
		internal.key.converter internal.value.converter`),
	"a link runs in the brokers, so it needs no worker of Kafka Connect": strings.Fields(`group.id session.timeout.ms rebalance.timeout.ms
		heartbeat.interval.ms worker.sync.timeout.ms worker.unsync.backoff.ms connect.protocol scheduled.rebalance.max.delay.ms
		exactly.once.source.support offset.flush.interval.ms offset.flush.timeout.ms task.shutdown.graceful.timeout.ms
		plugin.path plugin.discovery connector.client.config.override.policy topic.creation.enable topic.tracking.enable topic.tracking.allow.reset
		metrics.sample.window.ms metrics.num.samples metrics.recording.level metric.reporters
		inter.worker.key.generation.algorithm inter.worker.key.size inter.worker.key.ttl.ms inter.worker.signature.algorithm inter.worker.verification.algorithms
		listeners admin.listeners rest.advertised.host.name rest.advertised.port rest.advertised.listener rest.extension.classes
		access.control.allow.origin access.control.allow.methods response.http.headers.config`),
}

// byName has the settings of the connectors and of the worker.
var byName = func() map[string]Setting {
	all := map[string]Setting{}
	for _, s := range settings {
		all[s.Name] = s
	}
	for note, names := range workerSettings {
		for _, name := range names {
			all[name] = Setting{Name: name, Note: note}
		}
	}
	return all
}()

// MirrorMaker returns the setting of that name, or false if the tables lack it.
func MirrorMaker(name string) (Setting, bool) {
	if s, known := byName[name]; known {
		return s, true
	}

	// The worker passes these on, to its internal topics and to its converters. A misspelling of its own is not meant so.
	for _, topic := range []string{"offset.storage.", "config.storage.", "status.storage."} {
		if config, has := strings.CutPrefix(name, topic); has && spelling.Nearest(config, "topic", "partitions", "replication.factor") == "" {
			return Setting{Name: name, Note: ownTopics}, true
		}
	}
	if converter, _, has := strings.Cut(name, ".converter."); has {
		if s, known := byName[converter+".converter"]; known {
			return Setting{Name: name, Note: s.Note}, true
		}
	}
	return Setting{}, false
}

// MirrorMakerNames returns the names of the settings, sorted.
func MirrorMakerNames() []string { return slices.Sorted(maps.Keys(byName)) }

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
