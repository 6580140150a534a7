package validate

import (
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/keyvalue"
	"github.com/clusterlink-go/clusterlink/internal/text"
	"github.com/clusterlink-go/clusterlink/link"
)

// topicTypes has the configs of topics that Kafka parses as numbers or booleans (Apache Kafka, LogConfig.java).
var topicTypes = byName(map[link.KeyType]string{
	link.TypeInt: `compression.gzip.level compression.lz4.level compression.zstd.level index.interval.bytes
		max.message.bytes min.insync.replicas segment.bytes segment.index.bytes`,
	link.TypeLong: `delete.retention.ms file.delete.delay.ms flush.messages flush.ms local.retention.bytes
		local.retention.ms max.compaction.lag.ms message.timestamp.after.max.ms message.timestamp.before.max.ms
		min.compaction.lag.ms retention.bytes retention.ms segment.jitter.ms segment.ms`,
	link.TypeDouble: `min.cleanable.dirty.ratio`,
	link.TypeBoolean: `preallocate remote.log.copy.disable remote.log.delete.on.disable remote.storage.enable
		unclean.leader.election.enable`,
})

// topicValues has the configs of topics that have a closed list of values, from the same source.
var topicValues = map[string][]string{
	"cleanup.policy":         {"compact", "delete"},
	"compression.type":       {"uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"},
	"message.timestamp.type": {"CreateTime", "LogAppendTime"},
}

func byName(names map[link.KeyType]string) map[string]link.KeyType {
	types := map[string]link.KeyType{}
	for kind, list := range names {
		for name := range strings.FieldsSeq(list) {
			types[name] = kind
		}
	}
	return types
}

// checkTopicValue reports the value of a topic's config that Kafka's parser refuses.
func checkTopicValue(r *report, e *link.Config, at place) {
	v := text.Trim(e.Value.Reveal())
	if e.Null || r.replacedLater(v) {
		return
	}

	refuse := func(rule *Rule, what string, hint ...string) {
		r.add(rule, at, e.Name+" is "+show(v)+", which "+what, hint...)
	}
	switch kind, typed := topicTypes[e.Name]; {
	case !typed:
		if !isTopicValue(e.Name, v) {
			refuse(ruleValueNotAllowed, "is not one of its known values", oneOf(v, topicValues[e.Name]))
		}
	case kind == link.TypeBoolean:
		if !keyvalue.IsBoolean(v) {
			refuse(ruleNotBoolean, "is neither true nor false")
		}
	case kind == link.TypeDouble:
		if _, ok := keyvalue.Number(kind, v); !ok {
			refuse(ruleNotNumber, "is not a number")
		}
	default:
		if _, ok := keyvalue.Number(kind, v); !ok {
			refuse(ruleNotNumber, "is not a whole number of "+strconv.Itoa(keyvalue.Bits(kind))+" bits")
		}
	}
}

// isTopicValue reports whether a config of a topic has no list of values, or v is in it.
func isTopicValue(name, v string) bool {
	values, closed := topicValues[name]
	isList := name == "cleanup.policy"
	if !closed || (isList && v == "") {
		return true
	}

	for item := range text.Items(v, isList) {
		if !slices.Contains(values, item) {
			return false
		}
	}
	return true
}
