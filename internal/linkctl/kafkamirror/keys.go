// Package kafkamirror lists the settings of cluster mirrors, Apache Kafka's own replication between
// clusters (KIP-1279), and checks their values. A mirror lives on its destination, like a
// link of mode DESTINATION.
//
// EARLY ACCESS: mirrors are planned for Apache Kafka 4.5, which is not released yet. They will be switched off by
// default, and their settings, states and tools may still change. This package will follow.
package kafkamirror

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

// EarlyAccess warns that the feature is not final; every output about mirrors contains it.
const EarlyAccess = "early access: cluster mirrors are planned for Apache Kafka 4.5, switched off by default, and may still change"

// The sections of the reference.
const (
	categoryMirror   link.Category = "mirror"
	categorySecurity link.Category = "mirror-security"
)

// keyTable has all rows in the order of the reference.
var keyTable = slices.Concat(complete(categoryMirror, mirrorKeys), complete(categorySecurity, securityKeys), complete("", clusterKeys))

// complete sets the fields that all rows of a category share. The source is KTRUNK for settings in Apache's
// repository, and KPROTO for those that only the authors' prototype has.
func complete(c link.Category, rows []link.Key) []link.Key {
	for i := range rows {
		k := &rows[i]
		k.Category = cmp.Or(k.Category, c)
		k.HasDefault = k.HasDefault || k.Default != ""
		k.Modes, k.Connections, k.Products = []link.Mode{link.ModeDestination}, []link.ConnectionMode{link.ConnectionOutbound}, []link.Product{link.Kafka}
		k.Since = "planned for Apache Kafka 4.5, early access"
		k.Source = cmp.Or(k.Source, map[link.Category]link.Source{
			categoryMirror: "KTRUNK ClusterMirrorConfig.java", categorySecurity: "KTRUNK ClusterMirrorConfig.java; APACHE SaslConfigs.java and SslConfigs.java",
		}[k.Category], "KTRUNK ClusterMirrorBrokerConfig.java")

		k.Confidence = link.Documented
		if strings.HasPrefix(string(k.Source), "KPROTO") {
			k.Confidence = link.Inferred
		}
	}
	return rows
}

func atLeast(low float64) link.Bounds { return link.Bounds{Min: low, HasMin: true} }

func between(low, high float64) link.Bounds {
	return link.Bounds{Min: low, Max: high, HasMin: true, HasMax: true}
}

// Keys returns all settings for mirrors: those of a mirror itself, in the categories mirror and
// mirror-security, and those of brokers, topics and the cluster. The result belongs to the caller.
func Keys() []link.Key {
	keys := slices.Clone(keyTable)
	for i := range keys {
		keys[i].Values = slices.Clone(keys[i].Values)
	}
	return keys
}

var keysByName = func() map[string]*link.Key {
	byName := make(map[string]*link.Key, len(keyTable))
	for i := range keyTable {
		byName[keyTable[i].Name] = &keyTable[i]
	}
	return byName
}()

// LookupKey returns the setting with this name. All callers share the result and must not modify it.
func LookupKey(name string) (*link.Key, bool) {
	k, ok := keysByName[name]
	return k, ok
}

// ofMirror reports whether the file of a mirror can have the setting.
func ofMirror(k *link.Key) bool {
	return k != nil && (k.Category == categoryMirror || k.Category == categorySecurity)
}

// marks are the settings that only mirrors have, so a file with one of them configures a mirror.
var marks = []string{"topics.include", "topics.exclude", "groups.include", "acls.include", "acls.exclude", "topic.properties.exclude"}

// Marks reports whether a file with this setting, or with its older name, configures a mirror.
func Marks(name string) bool { return slices.Contains(marks, strings.TrimPrefix(name, oldPrefix)) }

// oldPrefix is the prefix that settings had in older versions.
const oldPrefix = "mirror."

// mirrorKeys are the settings that only mirrors have, without those of every Kafka client.
var mirrorKeys = []link.Key{
	{Name: "bootstrap.servers", Type: link.TypeList, Doc: "Source brokers to connect to. Kafka accepts a file without it, but then the mirror can't connect."},
	{Name: "source.cluster.id", Type: link.TypeString, Doc: "ID of the source cluster. If it is missing, the mirror stores the ID that the source reports. If the source later reports another ID, every partition becomes FAILED and stays so."},
	{Name: "request.timeout.ms", Type: link.TypeInt, Default: "30000", Bounds: atLeast(0), Doc: "How long to wait for an answer from the source."},
	{Name: "socket.connection.setup.timeout.ms", Type: link.TypeLong, Default: "10000", Bounds: atLeast(0), Doc: "How long to wait for a TCP connection to the source."},
	{Name: "socket.connection.setup.timeout.max.ms", Type: link.TypeLong, Default: "30000", Bounds: atLeast(0), Doc: "Longest wait for a TCP connection, after repeated failures."},
	{Name: "connections.max.idle.ms", Type: link.TypeLong, Default: "600000", Doc: "Idle connections are closed after this time."},
	{Name: "fetch.wait.max.ms", Type: link.TypeInt, Default: "1000", Bounds: atLeast(0), Doc: "How long the source may wait for new records before it answers a fetch."},
	{Name: "fetch.backoff.ms", Type: link.TypeLong, Default: "1000", Bounds: atLeast(0), Doc: "How long to wait after a failed fetch."},
	{Name: "fetch.min.bytes", Type: link.TypeInt, Default: "1", Bounds: atLeast(0), Doc: "Bytes that the source should gather before it answers."},
	{Name: "fetch.response.max.bytes", Type: link.TypeInt, Default: "10485760", Bounds: atLeast(0), Doc: "Largest answer to a fetch. A single batch may be larger."},
	{Name: "fetch.max.bytes", Type: link.TypeInt, Default: "1048576", Bounds: atLeast(0), Doc: "Largest part of the answer for one partition."},
	{Name: "socket.timeout.ms", Type: link.TypeLong, Default: "30000", Bounds: atLeast(0), Doc: "Socket timeout of the fetchers. Type was INT in older versions."},
	{Name: "socket.receive.buffer.bytes", Type: link.TypeInt, Default: "65536", Pattern: `-1|0*[1-9][0-9]*`, Doc: "Receive buffer; -1 uses the default of the operating system. The prototype rejects -1."},
	{Name: "topic.properties.exclude", Type: link.TypeList, Default: "follower.replication.throttled.replicas,leader.replication.throttled.replicas,message.timestamp.difference.max.ms,message.timestamp.before.max.ms,message.timestamp.after.max.ms,message.timestamp.type,unclean.leader.election.enable,min.insync.replicas,mirror.replication.throttled.replicas,mirror.unclean.leader.election.enable", Doc: "Topic configs that are not copied from the source. Commas separate regular expressions (RE2/J), each for the whole name."},
	{Name: "topics.include", Type: link.TypeList, Default: ".*", Doc: "Source topics for which mirror topics are created automatically; empty switches this off. The default selects every topic. Commas separate regular expressions (RE2/J), each for the whole name."},
	{Name: "topics.exclude", Type: link.TypeList, Default: "__.*", Doc: "Topics to exclude. It has precedence over topics.include and over the patterns of the command --start. Commas separate regular expressions (RE2/J), each for the whole name."},
	{Name: "groups.include", Type: link.TypeList, Default: ".*", Doc: "Consumer and share groups whose offsets are copied. An empty value means all groups, not none. Commas separate regular expressions (RE2/J), each for the whole name."},
	{Name: "groups.exclude", Type: link.TypeList, HasDefault: true, Doc: "Groups to exclude. It has precedence over groups.include. Commas separate regular expressions (RE2/J), each for the whole name."},
	{Name: "acls.include", Type: link.TypeString, Default: ".*", Doc: "ACLs to copy: rules separated by ||, each resourceType;resourceName;host;operation;permissionType;principal. Fields that are missing at the end match everything; .* alone matches every ACL."},
	{Name: "acls.exclude", Type: link.TypeString, HasDefault: true, Doc: "ACLs to exclude, in the syntax of acls.include, over which it has precedence."},
	{Name: "security.protocol", Type: link.TypeString, Default: "PLAINTEXT", Values: []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, FoldCase: true, Doc: "Protocol of the connection to the source."},
	{Name: "security.providers", Type: link.TypeString, Doc: "Extra Java security provider classes."},
}

// clusterKeys are settings of brokers and topics, and the feature that switches mirrors on.
var clusterKeys = []link.Key{
	{Name: "mirror.coordinator.threads", Type: link.TypeInt, Default: "1", Bounds: atLeast(1), Doc: "Threads that handle events of the mirror state coordinator.", Category: "mirror-broker"},
	{Name: "mirror.coordinator.write.timeout.ms", Type: link.TypeLong, Default: "5000", Bounds: atLeast(1), Doc: "How long a write to __mirror_state may take.", Category: "mirror-broker"},
	{Name: "mirror.coordinator.append.linger.ms", Type: link.TypeInt, Default: "10", Bounds: atLeast(0), Doc: "How long records for __mirror_state are collected for one batch.", Category: "mirror-broker"},
	{Name: "mirror.coordinator.load.buffer.size", Type: link.TypeInt, Default: "5242880", Bounds: atLeast(1), Doc: "Bytes read at a time when a __mirror_state partition is loaded.", Category: "mirror-broker"},
	{Name: "mirror.state.topic.num.partitions", Type: link.TypeInt, Default: "50", Bounds: atLeast(1), Doc: "Partitions of __mirror_state. Don't change it later: mirror partitions would move to another coordinator.", Category: "mirror-broker"},
	{Name: "mirror.state.topic.replication.factor", Type: link.TypeShort, Default: "3", Bounds: atLeast(1), Doc: "Replication factor of __mirror_state. With fewer brokers, the topic can't be created and no mirror starts.", Category: "mirror-broker"},
	{Name: "mirror.state.topic.min.isr", Type: link.TypeInt, Default: "2", Bounds: atLeast(1), Doc: "The min.insync.replicas of __mirror_state.", Category: "mirror-broker"},
	{Name: "mirror.state.topic.segment.bytes", Type: link.TypeInt, Default: "104857600", Bounds: atLeast(1), Doc: "Segment size of __mirror_state.", Category: "mirror-broker"},
	{Name: "mirror.num.replica.fetchers", Type: link.TypeInt, Default: "1", Bounds: atLeast(1), Doc: "Fetcher threads for each source broker and mirror. Each destination broker has this number x source brokers x mirrors.", Category: "mirror-broker"},
	{Name: "mirror.metadata.refresh.interval.ms", Type: link.TypeLong, Default: "60000", Bounds: atLeast(0), Doc: "How often topics, topic configs, ACLs and group offsets are read from the source. New and deleted topics are noticed after this time.", Category: "mirror-broker"},
	{Name: "mirror.failed.retry.initial.backoff.ms", Type: link.TypeLong, Default: "100", Bounds: atLeast(1), Doc: "Wait before the first retry of a FAILED partition; it doubles with each retry.", Category: "mirror-broker"},
	{Name: "mirror.failed.retry.max.backoff.ms", Type: link.TypeLong, Default: "300000", Bounds: atLeast(1), Doc: "Longest wait between two retries.", Category: "mirror-broker"},
	{Name: "mirror.failed.retry.max.attempts", Type: link.TypeInt, Default: "20", Bounds: between(0, 32767), Doc: "Number of automatic retries; 0 switches them off. After the last one, an operator must restart the partition. Type was SHORT in the prototype.", Category: "mirror-broker"},
	{Name: "mirror.replication.throttled.rate", Type: link.TypeLong, Default: "9223372036854775807", Bounds: atLeast(0), Doc: "Bytes per second that mirror fetchers of this broker may receive for throttled partitions.", Source: "KPROTO QuotaConfig.java", Category: "mirror-broker"},
	{Name: "mirror.replication.throttled.replicas", Type: link.TypeList, HasDefault: true, Doc: "Replicas that mirror.replication.throttled.rate applies to.", Source: "KPROTO QuotaConfig.java", Category: "mirror-topic"},
	{Name: "mirror.unclean.leader.election.enable", Type: link.TypeBoolean, Default: "false", Doc: "Lets a mirror topic continue after an unclean leader election at the source (state ULE_RECOVERY). Its older name is mirror.support.unclean.leader.election.", Source: "KPROTO MirrorMetadataManager.java", Category: "mirror-topic"},
	{Name: "unstable.api.versions.enable", Type: link.TypeBoolean, Default: "false", Doc: "Enables unreleased API versions on brokers and controllers. All requests of this feature are still unreleased.", Source: "KTRUNK StopMirrorTopicsRequest.json", Category: "mirror-broker"},
	{Name: "unstable.feature.versions.enable", Type: link.TypeBoolean, Default: "false", Doc: "Allows mirror.version 1 before it is ready for production.", Source: "KTRUNK StopMirrorTopicsRequest.json", Category: "mirror-broker"},
	{Name: "mirror.version", Type: link.TypeEnum, Default: "0", Values: []string{"0", "1"}, Doc: "Switches cluster mirrors on (1) or off (0). 1 needs metadata.version 4.5-IV1.", Source: "KTRUNK MirrorVersion.java", Category: "mirror-feature"},
}
