package link

import "strings"

// Owners of names that are not config keys of a link.
const (
	brokerSetting   = "It is a broker config, not one of a link; set it in the broker's configuration."
	topicSetting    = "It is a topic config; topic.config.sync.include lists the topic configs that links copy."
	consumerSetting = "It is a Kafka consumer config; a link has no use for it."
	producerSetting = "It is a Kafka producer config; a link has no use for it."
	streamsSetting  = "It is a Kafka Streams config; a link has no use for it."
	librdkafka      = "It is a librdkafka config; links use the names of the Java client."
	connectSetting  = "It is a Kafka Connect config; a link has no use for it."
	mirrorMaker     = "It is a MirrorMaker config."
	replicator      = "It is a Confluent Replicator config; a link has no use for it."
	bodyField       = "It is a field of the create request, not a config; move it beside configs."
)

// foreignLists maps well-known names that are not config keys of a link to the tools
// that own them. A name that ends in a dot is a prefix. The confluent.* names occur in public
// sources about links; the others come from the documentation of the tools.
var foreignLists = map[string]string{
	brokerSetting: `
		confluent.cluster.link.enable confluent.cluster.link.metadata.topic.replication.factor
		confluent.cluster.link.metadata.topic.enable confluent.cluster.link.io.max.bytes.per.second
		confluent.cluster.link.fetch.response.min.bytes confluent.cluster.link.fetch.response.total.bytes
		password.encoder.secret password.encoder.old.secret advertised.listeners broker.id default.replication.factor
		inter.broker.listener.name inter.broker.protocol.version listener.security.protocol.map listeners log.dirs
		log.retention.ms message.max.bytes node.id num.partitions process.roles sasl.enabled.mechanisms
		security.inter.broker.protocol ssl.client.auth zookeeper.connect authorizer.class.name super.users
		unclean.leader.election.enable confluent.license confluent.cluster.link. listener.name. confluent.license.
		confluent.metadata. confluent.balancer. kafka.rest. transaction.state.log. offsets.topic. log.`,
	topicSetting: `
		cleanup.policy compression.type delete.retention.ms max.compaction.lag.ms max.message.bytes
		message.timestamp.difference.max.ms message.timestamp.type min.compaction.lag.ms min.insync.replicas retention.bytes
		retention.ms segment.bytes segment.ms`,
	consumerSetting: `
		allow.auto.create.topics auto.commit.interval.ms check.crcs enable.auto.commit exclude.internal.topics group.id
		group.instance.id heartbeat.interval.ms isolation.level key.deserializer max.poll.interval.ms max.poll.records
		partition.assignment.strategy session.timeout.ms value.deserializer interceptor.classes`,
	producerSetting: `
		acks batch.size buffer.memory delivery.timeout.ms enable.idempotence key.serializer linger.ms max.block.ms
		max.in.flight.requests.per.connection max.request.size partitioner.class transaction.timeout.ms transactional.id
		value.serializer`,
	streamsSetting: `
		application.id default.key.serde default.value.serde num.stream.threads processing.guarantee state.dir`,
	librdkafka: `
		api.version.request broker.address.family broker.address.ttl broker.version.fallback debug enable.partition.eof
		log.connection.close log_level queue.buffering.max.messages queued.min.messages sasl.oauthbearer.method
		socket.keepalive.enable statistics.interval.ms`,
	connectSetting: `
		connector.class errors.tolerance header.converter key.converter offset.flush.interval.ms offset.flush.timeout.ms
		plugin.path tasks.max transforms value.converter topic.creation. key.converter. value.converter. transforms.
		errors.deadletterqueue. consumer.override. producer.override. admin.override. confluent.topic. config.storage.
		offset.storage. status.storage.`,
	mirrorMaker: `
		admin.timeout.ms checkpoints.topic.replication.factor emit.heartbeats.enabled heartbeats.topic.replication.factor
		refresh.groups.enabled source.cluster.alias target.cluster.alias target.cluster.bootstrap.servers
		config.properties.exclude config.property.filter.class forwarding.admin.class offset.lag.max offset-syncs.topic.
		refresh. emit. heartbeats.topic. checkpoints.topic.`,
	replicator: `
		topic.preserve.partitions dest.zookeeper.connect provenance.header.enable src.zookeeper.connect topic.poll.interval.ms
		topic.timestamp.type src.kafka. src.consumer. dest.kafka. offset.translator. offset.timestamps.`,
	bodyField: "cluster_link_id destination_cluster_id remote_cluster_id source_cluster_id",

	"It is a broker config; the link's own is auto.create.mirror.topics.enable.":                                     "auto.create.topics.enable",
	"It is a topic config; set it on the topic.":                                                                     "confluent.cluster.link.allow.legacy.message.format",
	"It is a field of the create-mirror request, not a link config.":                                                 "replication.factor replication_factor",
	"It is a Kafka consumer config; use mirror.start.offset.spec to say where mirrors begin.":                        "auto.offset.reset",
	"It is a Kafka consumer config; the link's own is replica.fetch.response.max.bytes.":                             "fetch.max.bytes",
	"It is a Kafka consumer config; the link's own is replica.fetch.wait.max.ms.":                                    "fetch.max.wait.ms",
	"It is a Kafka consumer config; the link's own is replica.fetch.min.bytes.":                                      "fetch.min.bytes",
	"It is a Kafka consumer config; the link's own is replica.fetch.max.bytes.":                                      "max.partition.fetch.bytes",
	"It is a config of older Kafka tools; rename it to bootstrap.servers.":                                           "broker.list",
	"It is a librdkafka config; an empty ssl.endpoint.identification.algorithm turns off the host name check alone.": "enable.ssl.certificate.verification",
	"It is a librdkafka config; rename it to bootstrap.servers.":                                                     "metadata.broker.list",
	"It is a librdkafka config; set the key tab in sasl.jaas.config.":                                                "sasl.kerberos.keytab",
	"It is a librdkafka config; set the principal in sasl.jaas.config.":                                              "sasl.kerberos.principal",
	"It is a librdkafka config; rename it to sasl.mechanism.":                                                        "sasl.mechanisms",
	"It is a librdkafka config; set the client in sasl.jaas.config.":                                                 "sasl.oauthbearer.client.id",
	"It is a librdkafka config; set the secret in sasl.jaas.config.":                                                 "sasl.oauthbearer.client.secret",
	"It is a librdkafka config; set user name and password in sasl.jaas.config.":                                     "sasl.password sasl.username",
	"It is a librdkafka config; the link's own is replica.socket.timeout.ms.":                                        "socket.timeout.ms",
	"It is a librdkafka config; use ssl.truststore.location, or ssl.truststore.certificates for PEM text.":           "ssl.ca.location",
	"It is a librdkafka config; rename it to ssl.truststore.certificates.":                                           "ssl.ca.pem",
	"It is a librdkafka config; use ssl.keystore.location, or ssl.keystore.certificate.chain for PEM text.":          "ssl.certificate.location",
	"It is a librdkafka config; rename it to ssl.keystore.certificate.chain.":                                        "ssl.certificate.pem",
	"It is a librdkafka config; use ssl.keystore.location, or ssl.keystore.key for PEM text.":                        "ssl.key.location",
	"It is a librdkafka config; rename it to ssl.keystore.key.":                                                      "ssl.key.pem",
	"It is a librdkafka config; the link's own is metadata.max.age.ms.":                                              "topic.metadata.refresh.interval.ms",
	"It is a MirrorMaker config; rename it to consumer.offset.sync.enable.":                                          "emit.checkpoints.enabled sync.group.offsets.enabled",
	"It is a MirrorMaker config; use consumer.offset.group.filters.":                                                 "groups.exclude group.filter.class",
	"It is not a link config; use cluster.link.prefix.":                                                              "mirror.topic.prefix",
	"It is a MirrorMaker config; rename it to auto.create.mirror.topics.enable.":                                     "refresh.topics.enabled",
	"It is a MirrorMaker config; use cluster.link.prefix to rename mirrors.":                                         "replication.policy.class",
	"It is a MirrorMaker config; add the separator at the end of cluster.link.prefix.":                               "replication.policy.separator",
	"It is a MirrorMaker config; rename it to bootstrap.servers.":                                                    "source.cluster.bootstrap.servers",
	"It is a MirrorMaker config; rename it to acl.sync.enable.":                                                      "sync.topic.acls.enabled",
	"It is a MirrorMaker config; use topic.config.sync.include.":                                                     "sync.topic.configs.enabled",
	"It is a MirrorMaker config; use consumer.offset.sync.ms, in milliseconds.":                                      "sync.group.offsets.interval.seconds",
	"It is a MirrorMaker config; use acl.sync.ms, in milliseconds.":                                                  "sync.topic.acls.interval.seconds",
	"It is a MirrorMaker config; use topic.config.sync.ms, in milliseconds.":                                         "sync.topic.configs.interval.seconds",
	"It is a MirrorMaker config; use auto.create.mirror.topics.filters.":                                             "topic.filter.class topics.exclude",
	"It is a Confluent Replicator config; use auto.create.mirror.topics.enable.":                                     "topic.auto.create",
	"It is a Confluent Replicator config; use auto.create.mirror.topics.filters.":                                    "topic.blacklist topic.regex topic.whitelist",
	"It is a Confluent Replicator config; use topic.config.sync.include.":                                            "topic.config.sync",
	"It is a Confluent Replicator config; use cluster.link.prefix.":                                                  "topic.rename.format",
	"It is a Schema Registry client config; schemas are not copied by a cluster link.":                               "basic.auth.credentials.source basic.auth.user.info schema.registry.",
	"It is not a config; move it to destination_cluster_id, beside configs.":                                         "destination.cluster.id",
	"It is not a config; move it to remote_cluster_id, beside configs.":                                              "remote.cluster.id",
	"It is not a config; move it to source_cluster_id, beside configs.":                                              "source.cluster.id",
}

var foreignNames = byName(foreignLists)

// byName inverts a map from a sentence to its names.
func byName(lists map[string]string) map[string]string {
	names := map[string]string{}
	for said, list := range lists {
		for name := range strings.FieldsSeq(list) {
			names[name] = said
		}
	}
	return names
}

// NonLinkKey returns one sentence about a well-known name that is often mistaken for a
// config key of a link: its owner, and the key to use instead. It returns false for
// link settings and for unknown names. The case of letters matters.
func NonLinkKey(name string) (reason string, ok bool) {
	if _, known := LookupKey(name); known || strings.HasSuffix(name, ".") {
		return "", false
	}
	if reason, ok = foreignNames[name]; ok {
		return reason, true
	}
	for i := range min(len(name), maxSuggestName) {
		if name[i] == '.' && foreignNames[name[:i+1]] != "" {
			return foreignNames[name[:i+1]], true
		}
	}
	return "", false
}
