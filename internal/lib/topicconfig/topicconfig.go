// Package topicconfig lists the known configs of topics. The value of an unknown one may be a secret.
package topicconfig

import (
	"math"
	"strconv"

	"github.com/clusterlink-go/clusterlink/link"
)

// Config is a config of topics, as Apache Kafka 4.4 reads it (LogConfig.java).
type Config struct {
	Name string
	// Type is empty for the configs of Confluent Platform, whose values are not checked.
	Type link.KeyType
	// Values is the closed list of values, if there is one.
	Values []string
	// Removed means that only releases before Apache Kafka 4.0 have the config.
	Removed bool

	bounds link.Bounds
	// lowerBefore4 is the distance between the minimum and the lowest one of the releases 2.6 to 3.9.
	lowerBefore4 float64
	// usual is the default, unless Confluent Cloud has another.
	usual string
}

const (
	gzipLevel = "compression.gzip.level"
	never     = "9223372036854775807"
)

var configs = []Config{
	{Name: "cleanup.policy", Type: link.TypeList, Values: []string{"compact", "delete"}, usual: "delete"},
	{Name: gzipLevel, Type: link.TypeInt, bounds: between(1, 9)},
	{Name: "compression.lz4.level", Type: link.TypeInt, bounds: between(1, 17)},
	{Name: "compression.type", Type: link.TypeString, Values: []string{"uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"}, usual: "producer"},
	{Name: "compression.zstd.level", Type: link.TypeInt, bounds: between(-131072, 22)},
	{Name: "delete.retention.ms", Type: link.TypeLong, bounds: atLeast(0), usual: "86400000"},
	{Name: "errors.deadletterqueue.group.enable", Type: link.TypeBoolean},
	{Name: "file.delete.delay.ms", Type: link.TypeLong, bounds: atLeast(0), usual: "60000"},
	{Name: "flush.messages", Type: link.TypeLong, bounds: atLeast(1), lowerBefore4: 1, usual: never},
	{Name: "flush.ms", Type: link.TypeLong, bounds: atLeast(0), usual: never},
	{Name: "follower.replication.throttled.replicas", Type: link.TypeList},
	{Name: "index.interval.bytes", Type: link.TypeInt, bounds: atLeast(0), usual: "4096"},
	{Name: "leader.replication.throttled.replicas", Type: link.TypeList},
	{Name: "local.retention.bytes", Type: link.TypeLong, bounds: atLeast(-2)},
	{Name: "local.retention.ms", Type: link.TypeLong, bounds: atLeast(-2)},
	{Name: "max.compaction.lag.ms", Type: link.TypeLong, bounds: atLeast(1), usual: never},
	{Name: "max.decompressed.message.bytes", Type: link.TypeInt, bounds: between(1, 2147483639)},
	{Name: "max.message.bytes", Type: link.TypeInt, bounds: atLeast(0)},
	{Name: "message.downconversion.enable", Removed: true},
	{Name: "message.format.version", Removed: true},
	{Name: "message.timestamp.after.max.ms", Type: link.TypeLong, bounds: atLeast(0)},
	{Name: "message.timestamp.before.max.ms", Type: link.TypeLong, bounds: atLeast(0)},
	{Name: "message.timestamp.difference.max.ms", Removed: true},
	{Name: "message.timestamp.type", Type: link.TypeString, Values: []string{"CreateTime", "LogAppendTime"}, usual: "CreateTime"},
	{Name: "min.cleanable.dirty.ratio", Type: link.TypeDouble, bounds: between(0, 1), usual: "0.5"},
	{Name: "min.compaction.lag.ms", Type: link.TypeLong, bounds: atLeast(0), usual: "0"},
	{Name: "min.insync.replicas", Type: link.TypeInt, bounds: atLeast(1)},
	{Name: "preallocate", Type: link.TypeBoolean, usual: "false"},
	{Name: "remote.copy.lag.bytes", Type: link.TypeLong, bounds: atLeast(-1)},
	{Name: "remote.copy.lag.ms", Type: link.TypeLong, bounds: atLeast(-1)},
	{Name: "remote.log.copy.disable", Type: link.TypeBoolean},
	{Name: "remote.log.delete.on.disable", Type: link.TypeBoolean},
	{Name: "remote.storage.enable", Type: link.TypeBoolean},
	{Name: "retention.bytes", Type: link.TypeLong, usual: "-1"},
	{Name: "retention.ms", Type: link.TypeLong, bounds: atLeast(-1), usual: "604800000"},
	{Name: "segment.bytes", Type: link.TypeInt, bounds: atLeast(1 << 20), lowerBefore4: 1<<20 - 14},
	{Name: "segment.index.bytes", Type: link.TypeInt, bounds: atLeast(4), lowerBefore4: 4, usual: "10485760"},
	{Name: "segment.jitter.ms", Type: link.TypeLong, bounds: atLeast(0), usual: "0"},
	{Name: "segment.ms", Type: link.TypeLong, bounds: atLeast(1), usual: "604800000"},
	{Name: "unclean.leader.election.enable", Type: link.TypeBoolean, usual: "false"},

	{Name: "confluent.key.schema.validation"},
	{Name: "confluent.key.subject.name.strategy"},
	{Name: "confluent.placement.constraints"},
	{Name: "confluent.tier.enable"},
	{Name: "confluent.tier.local.hotset.bytes"},
	{Name: "confluent.tier.local.hotset.ms"},
	{Name: "confluent.value.schema.validation"},
	{Name: "confluent.value.subject.name.strategy"},
}

func atLeast(low float64) link.Bounds { return link.Bounds{Min: low, HasMin: true} }

func between(low, high float64) link.Bounds {
	return link.Bounds{Min: low, Max: high, HasMin: true, HasMax: true}
}

// Lookup returns the config with this name. It must not be modified.
func Lookup(name string) (*Config, bool) {
	for i := range configs {
		if configs[i].Name == name {
			return &configs[i], true
		}
	}
	return nil, false
}

// Known reports whether the values of a topic's config may be shown.
func Known(name string) bool {
	_, known := Lookup(name)
	return known
}

// Names returns the names of the configs that today's releases have.
func Names() []string {
	names := make([]string, 0, len(configs))
	for i := range configs {
		if !configs[i].Removed {
			names = append(names, configs[i].Name)
		}
	}
	return names
}

// Defaults returns the known defaults by config.
func Defaults() map[string]string {
	defaults := map[string]string{}
	for i := range configs {
		if c := &configs[i]; c.usual != "" {
			defaults[c.Name] = c.usual
		}
	}
	return defaults
}

// Accepts reports whether a number is within the bounds of the config. NaN is: Kafka finds it neither too low nor too high.
func (c *Config) Accepts(n float64) bool {
	b := &c.bounds
	return math.IsNaN(n) || c.Name == gzipLevel && n == -1 || (!b.HasMin || n >= b.Min) && (!b.HasMax || n <= b.Max)
}

// AcceptedBefore4 reports whether a number is too low only for newer releases.
func (c *Config) AcceptedBefore4(n float64) bool {
	return n < c.bounds.Min && n >= c.bounds.Min-c.lowerBefore4
}

// Range describes the bounds of a number, such as "at least 1".
func (c *Config) Range() string {
	number := func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
	switch b := &c.bounds; {
	case c.Name == gzipLevel:
		return "between 1 and 9, or -1"
	case b.HasMax:
		return "between " + number(b.Min) + " and " + number(b.Max)
	default:
		return "at least " + number(b.Min)
	}
}
