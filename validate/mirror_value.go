package validate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/text"
	"github.com/clusterlink-go/clusterlink/internal/lib/topicconfig"
	"github.com/clusterlink-go/clusterlink/link"
)

var (
	ruleTopicConfigUnknown = &Rule{
		Code: "mirror-config-unknown", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE LogConfig.java; KBROKER",
		Title:   "Topics of Apache Kafka have no such config.",
		Why:     `Kafka answers "Unknown topic config name", and creates no topic.`,
		Cure:    "Correct the name, or remove the config.",
		Example: `{"act":{"current":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"}],"of":"mirror"},"body":{"source_topic_name":"orders","configs":[{"name":"min.insync.replica","value":"2"}]}}`,
	}
	ruleTopicValueNewer = &Rule{
		Code: "mirror-config-refused-by-newer", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE LogConfig.java; KBROKER",
		Title:   "Apache Kafka 4 rejects this value of a topic's config.",
		Why:     "It creates no topic; older releases accept the value.",
		Cure:    "Use a value that the message allows.",
		Example: `{"act":{"current":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"}],"of":"mirror"},"body":{"source_topic_name":"orders","configs":[{"name":"segment.bytes","value":"100000"}]}}`,
	}
	ruleTopicLags = &Rule{
		Code: "mirror-compaction-lags", Severity: SeverityError, Confidence: link.Observed, Source: "APACHE LogConfig.java; KBROKER",
		Title:   "min.compaction.lag.ms is greater than max.compaction.lag.ms.",
		Why:     "Kafka creates no topic.",
		Cure:    "Lower the minimum, or raise the maximum.",
		Example: `{"act":{"current":[{"name":"bootstrap.servers","value":"broker-a.example.com:9092"},{"name":"topic.config.sync.include","value":"retention.ms"}],"of":"mirror"},"body":{"source_topic_name":"orders","configs":[{"name":"min.compaction.lag.ms","value":"2000"},{"name":"max.compaction.lag.ms","value":"1000"}]}}`,
	}
)

// valueOf returns the place of the value of config i.
func (m *mirrorCheck) valueOf(i int) place {
	e := &m.req.Configs[i]
	return place{pointer: link.ConfigsPointer.Index(i) + "/value", offset: e.ValueOffset, key: e.Name}
}

// configName reports a name that no topic has. Confluent's servers have more configs than their documents show.
func (m *mirrorCheck) configName(e *link.Config, at place) {
	config, known := topicconfig.Lookup(e.Name)
	switch {
	case known && config.Removed && !m.edition.Before(8, 0):
		m.add(ruleTopicConfigUnknown, at, "topics have no config "+e.Name+" since Apache Kafka 4, which Confluent Platform 8 contains", "Remove it.")
	case known, strings.HasPrefix(e.Name, "confluent."), e.Name == "", m.isTemplate(e.Name):
	default:
		at.key = bareName(e.Name)
		hint := ruleTopicConfigUnknown.Cure
		if near := nearest(strings.TrimPrefix(e.Name, "log."), topicconfig.Names()); near != "" {
			hint = "Rename it to " + near + ", or remove it."
		}
		m.add(ruleTopicConfigUnknown, at, "unknown config of a topic: "+showName(e.Name), hint)
	}
}

// configValue reports the value of a topic's config that Kafka's parser refuses.
func (m *mirrorCheck) configValue(e *link.Config, at place) {
	v := text.Trim(e.Value.Reveal())
	config, known := topicconfig.Lookup(e.Name)
	if !known || e.Null || m.replacedLater(v) {
		return
	}

	refuse := func(rule *Rule, what, hint string) {
		if !m.literal && rule != ruleOutOfBounds && rule != ruleTopicValueNewer {
			rule = ruleValueUnknown // in a file, any text can be a placeholder
		}
		m.add(rule, at, e.Name+" is "+showWordOrNumber(v)+", which "+what, hint)
	}
	switch config.Type {
	case link.TypeBoolean:
		if !linkconfig.IsBoolean(v) {
			refuse(ruleNotBoolean, "is neither true nor false", ruleNotBoolean.Cure)
		}
	case link.TypeInt, link.TypeLong, link.TypeDouble:
		n, ok := linkconfig.Number(config.Type, v)
		switch {
		case !ok && config.Type == link.TypeDouble:
			refuse(ruleNotNumber, "is not a number", "Use a number such as 0.5.")
		case !ok:
			refuse(ruleNotNumber, "is not a whole number of "+strconv.Itoa(linkconfig.Bits(config.Type))+" bits", "Use digits only."+unitHint(e.Name))
		case config.Accepts(n):
		case config.AcceptedBefore4(n) && m.edition.Major < 8:
			refuse(ruleTopicValueNewer, "Apache Kafka 4 rejects", "Use a number that is "+config.Range()+".")
		default:
			refuse(ruleOutOfBounds, "is not "+config.Range(), "Use a number that is "+config.Range()+".")
		}
	default:
		if strings.HasSuffix(e.Name, ".throttled.replicas") && !throttledReplicas.MatchString(v) {
			refuse(ruleValueNotAllowed, "is no list of replicas", "Use * or PARTITION:BROKER,PARTITION:BROKER, such as 0:1,1:2.")
		} else if !isTopicValue(config, v) {
			refuse(ruleValueNotAllowed, "is not one of its known values", oneOf(v, config.Values))
		}
	}
}

var throttledReplicas = regexp.MustCompile(`^(?:[\s,]*\*[\s,]*|(?:\d+:\d+)?(?:\s*,\s*(?:\d+:\d+)?)*)$`)

// isTopicValue reports whether a config of a topic has no list of values, or v is in it.
func isTopicValue(config *topicconfig.Config, v string) bool {
	isList := config.Type == link.TypeList
	if config.Values == nil || (isList && v == "") {
		return true
	}

	for item := range text.Items(v, isList) {
		if !slices.Contains(config.Values, item) {
			return false
		}
	}
	return true
}

// combinations checks the configs of the topic that Kafka compares with each other.
func (m *mirrorCheck) combinations() {
	if i, least := m.number("min.compaction.lag.ms"); i >= 0 {
		if k, most := m.number("max.compaction.lag.ms"); k >= 0 && most > 0 && least > most {
			m.add(ruleTopicLags, m.valueOf(i), "min.compaction.lag.ms is greater than max.compaction.lag.ms")
		}
	}
	if _, tiered := m.lookup("remote.storage.enable"); !text.EqualFold(tiered, "true") {
		return
	}

	if i, policy := m.lookup("cleanup.policy"); strings.Contains(policy, "compact") {
		m.add(ruleTopicValueNewer, m.valueOf(i), "a compacted topic can't have remote.storage.enable=true", "Remove remote.storage.enable.")
	}
	for _, total := range [...]string{"retention.ms", "retention.bytes"} {
		i, local := m.number("local." + total)
		if k, limit := m.number(total); i >= 0 && k >= 0 && limit >= 0 && (local == -1 || local > limit) {
			m.add(ruleTopicValueNewer, m.valueOf(i), "local."+total+" is greater than "+total, "Use at most "+number(limit)+".")
		}
	}
}

// lookup returns the index and the trimmed value of the last config with this name. The index is -1 if there is none.
func (m *mirrorCheck) lookup(name string) (int, string) {
	for i, e := range slices.Backward(m.req.Configs) {
		if e.Name == name {
			return i, text.Trim(e.Value.Reveal())
		}
	}
	return -1, ""
}

// number is lookup for a whole number.
func (m *mirrorCheck) number(name string) (int, float64) {
	if i, v := m.lookup(name); i >= 0 {
		if n, ok := linkconfig.Number(link.TypeLong, v); ok {
			return i, n
		}
	}
	return -1, 0
}
